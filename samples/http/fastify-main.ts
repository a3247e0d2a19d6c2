/** A gateway in an application of Fastify: `node samples/http/fastify-main.ts 8080`. */
import { connect } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import fastify from 'fastify';
import { bank } from './bank.ts';
import { members } from './members.ts';

const port = Number(process.argv[2] ?? 8080);

await using client = await connect<typeof bank>({ members, service: 'bank' });
const handle = handler(client, { service: bank, basePath: '/api' });
const gateway = nodeListener(handle);
// The keep-alive is longer than the idle timeout of the load balancer, which must be the one to close a connection.
const app = fastify({ keepAliveTimeout: 620_000, forceCloseConnections: true });
app.register(async (scope) => {
  // The gateway reads bodies itself. Routes outside of this scope keep their parsers.
  scope.removeAllContentTypeParsers();
  scope.addContentTypeParser('*', (_request, _body, done) => done(null));
  scope.all('/api/*', (request, reply) => gateway(request.raw, reply.hijack().raw));
});
await app.listen({ port, host: '127.0.0.1' });
console.log(`listening at http://localhost:${port}/api`);

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => handle.drain().then(client.close));
await client.closed;
await app.close();
