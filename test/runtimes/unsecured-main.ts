/** Calls two clusters without credentials: `unsecured-main.js <key> <member of counter> <member of the dice service>`. */
import assert from 'node:assert/strict';
import { connectCluster } from 'aeron-ts';
import { connect } from 'aeron-ts/kit';
import { httpClient } from 'aeron-ts/kit/browser';
import { handler } from 'aeron-ts/kit/http';
import { nativePlatform } from 'aeron-ts/platform/native';
import { SocketAddress } from '../../src/platform/socket-address.ts';
import type { counter } from './counter.ts';

declare const Bun: { serve(options: object): { port: number; stop(isForced: boolean): Promise<void> } };
declare const Deno: { serve(options: object): { addr: { port: number }; shutdown(): Promise<void> } };

const [key, kitMember, plainMember] = process.argv.slice(2) as [string, string, string];
await using kit = await connect<typeof counter>({ members: [kitMember] });
await using plain = await connectCluster({ members: [plainMember] });
await plain.send('echo');
const { value } = await plain.messages().next();
console.log(`${await kit.add(key)} ${new TextDecoder().decode(value!.data)} ${nativePlatform().environment.userName}`);

const local = { hostname: '127.0.0.1', port: 0 };
const server =
  'Bun' in globalThis
    ? Bun.serve({ ...local, fetch: handler(kit) })
    : Deno.serve({ ...local, handler: handler(kit), onListen() {} });
const { port } = 'addr' in server ? server.addr : server;
assert.equal(await httpClient<typeof counter>(`http://127.0.0.1:${port}`).add(key), 2n);
await ('stop' in server ? server.stop(true) : server.shutdown());

const { network } = nativePlatform();
const socket = network.openUdp({ bind: SocketAddress.of('127.0.0.1', 0) });
assert.throws(() => network.openUdp({ bind: socket.localAddress }), {
  code: 'EADDRINUSE',
  message: /Address already in use/,
});
socket.close();
