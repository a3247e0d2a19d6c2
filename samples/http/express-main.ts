/** A gateway in an application of Express: `node samples/http/express-main.ts 8080`. */
import { connect } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import express from 'express';
import { bank } from './bank.ts';
import { members } from './members.ts';

const port = Number(process.argv[2] ?? 8080);

await using client = await connect<typeof bank>({ members, service: 'bank' });
const handle = handler(client, { service: bank, basePath: '/api' });
const app = express();
// The gateway reads bodies itself, so it comes before the parser that other routes need.
app.use('/api', nodeListener(handle));
app.use(express.json());
const server = app.listen(port, '127.0.0.1', (error) => {
  if (error) throw error;
  console.log(`listening at http://localhost:${port}/api`);
});
// Longer than the idle timeout of the load balancer, which must be the one to close a connection.
server.keepAliveTimeout = 620_000;

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => handle.drain().then(client.close));
await client.closed;
server.close();
server.closeAllConnections();
