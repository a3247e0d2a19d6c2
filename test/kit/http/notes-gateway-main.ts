/** A gateway with the default limits, whose `authorize` never answers a request with the header `Stall`. */
import { createServer } from 'node:http';
import { handler, nodeListener, type RequestedCall } from '../../../src/kit/http/mod.ts';
import { connect } from '../../../src/kit/mod.ts';

const [members, port, deadline] = process.argv.slice(2) as [string, string, '5m' | '1s'];
const client = await connect({ members: members.split(','), timeouts: 'upstream' });
const authorize = ({ headers, signal }: Request, call: RequestedCall) =>
  !headers.has('Stall') ||
  new Promise<boolean>((resolve) => signal.addEventListener('abort', () => resolve(call.name === '')));
createServer({ keepAliveTimeout: 620_000 }, nodeListener(handler(client, { authorize, deadline }))).listen(
  Number(port),
  '127.0.0.1',
  2048,
  () => console.log('listening'),
);
