import { createServer, type Server } from 'node:http';
import type { ServiceClient } from 'aeron-ts/kit';
import { handler, nodeListener } from 'aeron-ts/kit/http';
import { lobby } from './lobby.ts';
import { playerOf } from './sessions.ts';

const MAX_OF_PLAYER = 10;

/**
 * Makes a web server on which players can act only in their own name, and none can crowd out the others.
 * @param origin the origin of both the page and the gateway, if they have a domain name: 'https://game.example'
 */
export function gatewayOf(client: ServiceClient<typeof lobby>, secret: string, origin?: string): Server {
  const gateway = nodeListener(
    handler(client, {
      service: lobby,
      origins: origin === undefined ? [] : [origin],
      authenticate: (request) => playerOf(request.headers.get('Authorization'), secret),
    }),
  );

  // A request counts until a second after its end, which limits both the open streams and the calls per second.
  const requests = new Map<string, number>();
  const count = (player: string, change: number) => {
    const total = (requests.get(player) ?? 0) + change;
    if (total === 0) requests.delete(player);
    else requests.set(player, total);
  };
  return createServer((request, response) => {
    const player = playerOf(request.headers.authorization, secret)?.id;
    if (player === undefined) {
      response.writeHead(401, { 'WWW-Authenticate': 'Bearer' }).end();
    } else if ((requests.get(player) ?? 0) >= MAX_OF_PLAYER) {
      response.writeHead(429, { 'Retry-After': '1' }).end();
    } else {
      count(player, 1);
      response.on('close', () => setTimeout(count, 1000, player, -1).unref());
      gateway(request, response);
    }
  });
}
