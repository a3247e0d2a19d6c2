/** A gateway with default options. It prints its address. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import { options } from '../program.ts';
import type { shop } from './shop.ts';

process.env['AERON_DIR'] = options['driver'];
const client = await connect<typeof shop>({ members: options['members']!.split(',') });
const server: Server = createServer({ keepAliveTimeout: 0 }, nodeListener(handler(client)));
await once(server.listen(0, '127.0.0.1'), 'listening');
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
