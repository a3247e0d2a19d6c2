/** Two players meet, through a gateway, on a cluster of one member: `node main.ts [directory] [address]`. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, serve } from 'aeron-ts/kit';
import { httpClient } from 'aeron-ts/kit/browser';
import { gatewayOf } from './gateway.ts';
import { lobby } from './lobby.ts';
import { tokenFor } from './sessions.ts';

const [dir = 'data', address = 'localhost:9000'] = process.argv.slice(2);
const members = [address];
await using _member = await serve(lobby, { member: 0, members, dir, module: new URL('./lobby.ts', import.meta.url) });
await using client = await connect<typeof lobby>({ members });

const secret = randomUUID();
const server = gatewayOf(client, secret).listen(0, '127.0.0.1');
await once(server, 'listening');
const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

/** Makes the client that the page of a player has. */
function pageOf(token: string) {
  return httpClient<typeof lobby>(url, { token });
}

const [ada, bob] = [pageOf(tokenFor('ada', secret)), pageOf(tokenFor('bob', secret))];
const { id } = await ada.create({ seats: 2 });
await bob.join({ room: id });
for await (const room of ada.follow('rooms', { after: 0 })) {
  if (room.id === id && room.seed !== null) {
    console.log(`${room.players.join(' and ')} play in room ${id}`);
    break;
  }
}
await Promise.all([ada.leave(), bob.leave()]);
server.close();
server.closeAllConnections();
