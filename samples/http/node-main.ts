/** A gateway and a page that uses it, with node:http: `node samples/http/node-main.ts 8080`. */
import { createServer } from 'node:http';
import { connect } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import { bank } from './bank.ts';
import { members } from './members.ts';
import { pageFiles } from './page-files.ts';

const port = Number(process.argv[2] ?? 8080);

await using client = await connect<typeof bank>({ members, service: 'bank' });
const handle = handler(client, { service: bank, basePath: '/api' });
const gateway = nodeListener(handle);
const server = createServer((request, response) => {
  const file = pageFiles.get(request.url!);
  if (file === undefined) {
    gateway(request, response);
  } else {
    response.writeHead(200, { 'Content-Type': `${file.type}; charset=utf-8` }).end(file.text);
  }
});
server.listen(port, '127.0.0.1', () => console.log(`open http://localhost:${port}`));
// Longer than the idle timeout of the load balancer, which must be the one to close a connection.
server.keepAliveTimeout = 620_000;

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => handle.drain().then(client.close));
await client.closed;
server.close();
server.closeAllConnections();
