/** Serves the page, the login and the calls without `aeron dev`: `node src/web-server.ts`. Put a proxy with TLS in front. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'aeron-ts/kit';
import { acceptSockets, handler, nodeListener } from 'aeron-ts/kit/http';
import { authenticate, routes } from './gateway.ts';
import { keyOf, members } from './members.ts';
import { shop } from './shop.ts';

const { HOST = '127.0.0.1', PORT = '8080', ORIGIN } = process.env;
const files = new Map([
  ['/', file('index.html', 'text/html')],
  ['/main.js', file('main.js', 'text/javascript')],
  ['/main.css', file('main.css', 'text/css')],
]);

const client = await connect<typeof shop>({ members, service: 'shop', credentials: keyOf('gateway') });
const api = handler(client, {
  service: shop,
  basePath: '/api',
  authenticate,
  origins: ORIGIN ? ORIGIN.split(',') : [],
});
const server = createServer(
  nodeListener(
    async (request) => files.get(new URL(request.url).pathname)?.() ?? (await routes(request)) ?? api(request),
  ),
);
acceptSockets(server, api);
// A proxy must close an idle connection first, or it may answer 502.
server.keepAliveTimeout = 620_000;
server.listen(Number(PORT), HOST, () => console.log(`open http://${HOST}:${PORT}`));

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => api.drain().then(client.close));
await client.closed;
server.close();
server.closeAllConnections();

function file(name: string, type: string): () => Response {
  const text = readFileSync(new URL(`../build/public/${name}`, import.meta.url), 'utf8');
  return () => new Response(text, { headers: { 'Content-Type': `${type}; charset=utf-8` } });
}
