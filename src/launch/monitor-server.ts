import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { AeronError, type ListenAddress, messageOf } from '../agrona/internal.ts';

const MAX_CONNECTIONS = 256;
/** Silent connections are closed after this time, so that they cannot keep probes out. */
const IDLE_MS = 10_000;

/** Answers GET and HEAD for one path, given the request's Accept and Authorization headers. */
export type MonitorRoute = (
  accept: string | undefined,
  authorization?: string,
) => {
  readonly status?: number;
  readonly contentType: string;
  readonly text: string;
};

export interface MonitorServer {
  /** The origin of the server, such as 'http://127.0.0.1:7421'. */
  readonly url: string;
  close(): void;
}

/**
 * Starts a read-only HTTP server for probes and metrics.
 * @param advice says how to choose another address
 * @throws AeronError CONFIGURATION if it cannot listen at the address
 */
export async function startMonitorServer(
  { host, port }: ListenAddress,
  routes: Readonly<Record<string, MonitorRoute>>,
  advice: string,
): Promise<MonitorServer> {
  const { createServer } = await import('node:http');
  const server = createServer(({ method, url = '', headers }, response) => {
    const path = url.split('?')[0]!;
    const send = ({ status = 200, contentType = 'text/plain', text }: Partial<ReturnType<MonitorRoute>>) =>
      response.writeHead(status, { 'content-type': contentType }).end(text);
    if ((method !== 'GET' && method !== 'HEAD') || !Object.hasOwn(routes, path)) {
      send({ status: 404, text: `There is only GET ${Object.keys(routes).join(', ')} here.\n` });
      return;
    }
    try {
      send(routes[path]!(headers.accept, headers.authorization));
    } catch (error) {
      send({ status: 500, text: `${messageOf(error)}\n` });
    }
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.timeout = IDLE_MS;
  await once(server.listen(port, host), 'listening').catch((cause) => {
    throw new AeronError('CONFIGURATION', `${messageOf(cause)}; ${advice}`, { cause });
  });
  // A connection that cannot be accepted, as when file descriptors run out, must not stop the process.
  server.on('error', () => {});
  const bound = server.address() as AddressInfo;
  return {
    url: `http://${bound.family === 'IPv6' ? `[${bound.address}]` : bound.address}:${bound.port}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
