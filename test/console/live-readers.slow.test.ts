import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { afterEach, describe, it } from 'node:test';
import { LiveReaders } from '../../src/console/live-readers.ts';
import { type ConsoleView, difference } from '../../src/console/view/mod.ts';
import { NOW_MS, observation } from './observations.ts';

/** More than the system stores for a connection. */
const LARGE = 'x'.repeat(48 * 1024 * 1024);

function viewAt(second: number): ConsoleView {
  const problems = [LARGE, `${second}`].map((reason) => ({ directory: '/', reason }));
  return { timeMs: NOW_MS + second * 1_000, machines: [{ observation: observation({ problems }) }] };
}

describe('Browsers that receive the changes of the console', () => {
  const closing: (() => void)[] = [];
  afterEach(() => closing.splice(0).forEach((close) => void close()));

  /** Opens a connection, from which nothing is read yet. */
  async function open() {
    const server = createServer();
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1').pause();
    closing.push(() => {
      socket.destroy();
      server.close();
    });
    socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n');
    const [, response] = (await once(server, 'request')) as [unknown, ServerResponse];
    return { response, socket };
  }

  it('get nothing more while they do not read, and are disconnected after 30 s', async () => {
    const readers = new LiveReaders();
    const { response } = await open();
    readers.add(response, viewAt(0));
    const waiting = response.writableLength;
    for (let second = 1; second <= 30; second++) {
      readers.show(viewAt(second));
    }
    assert.ok(response.writableNeedDrain);
    assert.ok(response.writableLength <= waiting);
    assert.equal(readers.size, 1);
    const closed = once(response, 'close');
    readers.show(viewAt(31));
    await closed;
    assert.equal(readers.size, 0);
  });

  it('get all missed changes at once when they read again', async () => {
    const readers = new LiveReaders();
    const { response, socket } = await open();
    readers.add(response, viewAt(0));
    readers.show(viewAt(1));
    let end = '';
    socket.setEncoding('latin1').on('data', (part) => {
      end = (end + part).slice(-1_000);
    });
    socket.resume();
    await once(response, 'drain');
    readers.show(viewAt(2));
    const expected = `data: ${JSON.stringify(difference(viewAt(0), viewAt(2)))}\n\n`;
    while (!end.includes(expected)) {
      await once(socket, 'data');
    }
  });

  it('are limited to 32', async () => {
    const readers = new LiveReaders();
    const view = { timeMs: NOW_MS, machines: [] };
    for (let i = 0; i < 32; i++) {
      assert.equal(readers.add((await open()).response, view), true);
    }
    assert.equal(readers.add((await open()).response, view), false);
  });
});
