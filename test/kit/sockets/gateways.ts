import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { acceptSockets, type GatewayOptions, handler, nodeListener } from '../../../src/kit/http/mod.ts';
import { type SocketClientOptions, socketClient } from '../../../src/kit/remote/mod.ts';
import type { SimulatedService } from '../simulated-service.ts';
import { board } from './board.ts';

export async function until(condition: () => unknown): Promise<void> {
  while (!condition()) {
    await setTimeout(1);
  }
}

/** Lets a simulated cluster run beside real sockets. Returns a function that stops it. */
export function keepRunning({ world }: SimulatedService): () => Promise<void> {
  world.setLinks({ loss: 0 });
  let isRunning = true;
  const running = (async () => {
    while (isRunning) {
      await world.settleUntil(() => false, 2_000_000);
      await setImmediate();
    }
  })();
  return () => {
    isRunning = false;
    return running;
  };
}

/** Starts a gateway on a port of its own, until the end of the test. */
export async function listen(test: TestContext, client: Parameters<typeof handler>[0], options: GatewayOptions = {}) {
  const errors: unknown[] = [];
  const cleanUps: Array<() => unknown> = [];
  const handle = handler(client, { service: board, deadline: '1h', ...options });
  const server = createServer(nodeListener(handle, (error) => errors.push(error)));
  acceptSockets(server, handle, (error) => errors.push(error));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  test.after(async () => {
    await Promise.all(cleanUps.map((cleanUp) => cleanUp()));
    await handle.drain();
    server.closeAllConnections();
    await once(server.close(), 'close');
  });
  return {
    url,
    handle,
    server,
    errors,
    client(clientOptions: SocketClientOptions = {}) {
      const opened = socketClient<typeof board>(url, { giveUpAfter: '1h', ...clientOptions });
      cleanUps.push(opened.close);
      return opened;
    },
    /** Opens a WebSocket without a client, and sends frames. */
    async raw(...sent: unknown[]) {
      const socket = new WebSocket(`${url}/socket`);
      const frames: Array<{ type: string; id?: number; value?: { code?: string } }> = [];
      const closed = new Promise<number>((resolve) => socket.on('close', resolve));
      socket.on('message', (data) => `${data}`.includes('"heartbeat"') || frames.push(JSON.parse(`${data}`)));
      socket.on('error', () => {});
      cleanUps.push(() => socket.terminate());
      await once(socket, 'open');
      for (const frame of sent) {
        socket.send(typeof frame === 'string' ? frame : JSON.stringify(frame));
      }
      return { socket, frames, closed };
    },
  };
}
