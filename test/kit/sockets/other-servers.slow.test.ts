import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import websocket from '@fastify/websocket';
import fastify from 'fastify';
import { WebSocket, WebSocketServer } from 'ws';
import { acceptSockets, handler, nodeListener } from '../../../src/kit/http/mod.ts';
import type { ServiceClient } from '../../../src/kit/mod.ts';
import { socketClient } from '../../../src/kit/remote/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { board } from './board.ts';
import { keepRunning } from './gateways.ts';

const urlOf = (server: Server): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
const greet = (socket: WebSocket): void => socket.close(1000, 'hello');

async function checkBoth(server: Server): Promise<void> {
  const client = socketClient<typeof board>(`${urlOf(server)}/api`);
  try {
    assert.equal(await client.echo(1), 1);
    const [, reason] = await once(new WebSocket(`${urlOf(server)}/chat`), 'close');
    assert.equal(String(reason), 'hello');
  } finally {
    await client.close();
  }
}

describe('The socket of a gateway', () => {
  let client: ServiceClient<typeof board>;
  let stop: () => Promise<void>;
  before(async () => {
    const service = new SimulatedService(board, { seed: 3, memberCount: 1 });
    client = await service.connect<typeof board>();
    stop = keepRunning(service);
  });
  after(() => stop());

  for (const order of ['before', 'after']) {
    for (const path of ['/chat', undefined]) {
      it(`can be added ${order} a ws server for ${path ?? 'all paths'}`, async (test) => {
        const handle = handler(client, { basePath: '/api' });
        const server = createServer(nodeListener(handle));
        test.after(() => handle.drain().then(() => server.close()));
        order === 'before' && acceptSockets(server, handle);
        new WebSocketServer({ server, path }).on('connection', greet);
        order === 'after' && acceptSockets(server, handle);
        await once(server.listen(0, '127.0.0.1'), 'listening');
        await checkBoth(server);

        const headers = { Connection: 'Upgrade', Upgrade: 'h2c', 'Content-Type': 'application/json' };
        const [response] = await once(
          request(`${urlOf(server)}/api/echo`, { method: 'POST', headers }).end('2'),
          'response',
        );
        assert.equal(await text(response), '2');
      });
    }

    it(`can be added ${order} @fastify/websocket`, async (test) => {
      const handle = handler(client, { basePath: '/api' });
      const app = fastify();
      test.after(() => handle.drain().then(() => app.close()));
      order === 'before' && acceptSockets(app.server, handle);
      await app.register(websocket);
      app.get('/chat', { websocket: true }, greet);
      order === 'after' && acceptSockets(app.server, handle);
      await app.listen({ port: 0, host: '127.0.0.1' });
      await checkBoth(app.server);
    });
  }
});
