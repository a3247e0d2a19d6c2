/** An HTTP server for the tally: the gateway with its defaults, or with `kind=plain` the least code that makes the same call. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import { options } from '../program.ts';
import type { tally } from './tally.ts';

const client = await connect<typeof tally>({ members: [options['member']!], timeouts: 'upstream' });

const plain: RequestListener = (request, response) => {
  let body = '';
  request.on('data', (chunk) => {
    body += chunk;
  });
  request.on('end', async () => {
    const result = await client.add(JSON.parse(body));
    response.setHeader('Content-Type', 'application/json');
    response.end(JSON.stringify(result));
  });
};

const server = createServer(
  { keepAliveTimeout: 0 },
  options['kind'] === 'plain' ? plain : nodeListener(handler(client)),
);
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
await once(process.stdin.resume(), 'end');
await client.close();
process.exit();
