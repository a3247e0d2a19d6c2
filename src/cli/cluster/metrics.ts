import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Observer, type Problem, renderMetrics } from '../../observe/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';

const DEFAULT_ADDRESS = { host: 'localhost', port: 7421 };
const MAX_CONNECTIONS = 64;

/** `aeron metrics [--listen address:port] [dir ...]`: serves metrics for Prometheus until a signal ends it. */
export async function metrics(line: CommandLine<{ listen: typeof DEFAULT_ADDRESS }>): Promise<number> {
  const { flags, words: directories, trapSignals } = line;
  const { host, port } = flags.listen ?? DEFAULT_ADDRESS;
  const barrier = await trapSignals();
  const server = newMetricsServer(new Observer(nativePlatform(), { directories }));
  await new Promise<void>((resolve, reject) => {
    server.once('error', ({ message }) =>
      reject(new UsageError(`${message}; choose another address and port with --listen address:port`)),
    );
    server.listen(port, host, resolve);
  });
  const { family, address: ip, port: chosenPort } = server.address() as AddressInfo;
  console.log(`Metrics are at http://${family === 'IPv6' ? `[${ip}]` : ip}:${chosenPort}/metrics`);
  await barrier.await();
  server.close();
  server.closeAllConnections();
  return 0;
}

function newMetricsServer(observer: Observer): Server {
  let reported: readonly string[] = [];
  const report = (problems: readonly Problem[]) => {
    const texts = problems.map(({ directory, reason }) => `${directory}: ${reason}`);
    for (const text of texts.filter((each) => !reported.includes(each))) {
      console.error(text);
    }
    reported = texts;
  };
  const server = createServer((request, response) => {
    if (!['GET', 'HEAD'].includes(request.method!) || !/^\/metrics(?:\?|$)/.test(request.url ?? '')) {
      response.writeHead(404, { 'content-type': 'text/plain' }).end('There is only GET /metrics here.\n');
      return;
    }
    const observation = observer.observe();
    report(observation.problems);
    const { contentType, text } = renderMetrics(observation, request.headers.accept);
    response.writeHead(200, { 'content-type': contentType }).end(text);
  });
  server.maxConnections = MAX_CONNECTIONS;
  return server;
}
