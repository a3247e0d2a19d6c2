import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import http2 from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import express from 'express';
import { handler, nodeListener } from '../../../src/kit/http/mod.ts';
import { until } from '../../robustness/place.ts';

async function listen(test: TestContext, listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  test.after(() => {
    server.close();
    server.closeAllConnections();
  });
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

/** Sends text as it is, and returns all that the server answers before it closes the connection. */
async function exchange(port: number, text: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(text);
  return (await socket.toArray()).join('');
}

const inputs: unknown[] = [];
const client = {
  closed: new Promise(() => {}),
  follow() {},
  echo: async (input: unknown) => inputs.push(input) && input,
};
const head = (more: string, host = 'localhost') =>
  `POST /echo HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\n${more}\r\n\r\n`;
const LAST = `${head('Connection: close\r\nContent-Length: 1')}7`;

describe('the adapter for node:http', () => {
  it('refuses a body that is too long, and answers the next request on the same connection', async (test) => {
    const port = await listen(test, nodeListener(handler(client, { maxBodyLength: 1000 })));
    const long = '1'.repeat(0x80000);
    const chunked = `${head('Transfer-Encoding: chunked')}80000\r\n${long}\r\n0\r\n\r\n`;
    const answers = await exchange(port, `${chunked}${head(`Content-Length: ${long.length}`)}${long}${LAST}`);
    assert.deepEqual(answers.match(/(?<=HTTP\/1.1 )\d+/g), ['413', '413', '200']);
  });

  it('does not call with the part of a body that has arrived before the connection ended', async (test) => {
    const handle = handler(client);
    const answers: Array<Promise<Response>> = [];
    const port = await listen(
      test,
      nodeListener((request) => answers[answers.push(handle(request)) - 1]!),
    );
    const socket = connect(port, '127.0.0.1');
    socket.write(`${head('Content-Length: 3')}12`);
    await until('the request has begun', () => answers.length);
    socket.destroy();
    assert.match(await (await answers[0]!).text(), /"outcome":"not applied"/);
    assert.equal(inputs.includes(12), false);
  });

  it('checks the host of each request to the same path', async (test) => {
    const port = await listen(test, nodeListener(handler(client)));
    const hosts = ['localhost', 'other.example', 'other.example', 'localhost/echo?'];
    const answers = await exchange(port, hosts.map((host) => `${head('Content-Length: 1', host)}7`).join('') + LAST);
    assert.deepEqual(answers.match(/(?<=HTTP\/1.1 )\d+/g), ['200', '403', '403', '400', '200']);
  });

  it('gives a wrapped client a standard signal, which is aborted when the connection ends', async (test) => {
    let given: AbortSignal | undefined;
    const wrapped = {
      ...client,
      echo(_: unknown, { signal }: { signal: AbortSignal }) {
        given = signal;
        return once(signal, 'abort').then(() => {});
      },
    };
    const socket = connect(await listen(test, nodeListener(handler(wrapped, { deadline: '1h' }))), '127.0.0.1');
    socket.write(LAST);
    assert.ok((await until('the call', () => given)) instanceof AbortSignal);
    socket.destroy();
    await until('the abort', () => given?.aborted);
  });

  it('refuses what a Request cannot express, and a path in the header Host', async (test) => {
    const port = await listen(
      test,
      nodeListener((request) => handler(client)(request)),
    );
    for (const text of [
      head('Connection: close', 'localhost/echo?'),
      head('Connection: close', '[:'),
      head('Connection: close').replace('POST', 'TRACE'),
    ]) {
      assert.match(await exchange(port, text), /^HTTP\/1.1 400 .*INVALID_REQUEST/s);
    }
  });

  it('does not call with the part of a body whose HTTP/2 connection was cut', async (test) => {
    const handle = handler(client);
    const server = http2.createServer(nodeListener(handle)).listen(0, '127.0.0.1');
    test.after(() => server.close());
    await once(server, 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    const session = http2.connect('http://localhost', { createConnection: () => socket }).on('error', () => {});
    const stream = session
      .request({ ':method': 'POST', ':path': '/echo', 'content-type': 'application/json' })
      .on('error', () => {});
    const [request] = await once(server, 'request');
    stream.write('34');
    await once(request, 'data');
    socket.destroy();
    await handle.drain();
    assert.equal(inputs.includes(34), false);
  });

  it('builds no Request, Response or web stream for a plain call', async (test) => {
    const port = await listen(test, nodeListener(handler(client)));
    for (const name of ['Request', 'Response', 'ReadableStream'] as const) {
      const original = globalThis[name];
      test.after(() => Reflect.set(globalThis, name, original));
      Reflect.set(globalThis, name, undefined);
    }
    assert.match(await exchange(port, LAST), /^HTTP\/1.1 200 .*Content-Length: 1\r\n.*7$/s);
  });

  it('says so when a parser of the framework has taken the body', async (test) => {
    const errors: unknown[] = [];
    const port = await listen(
      test,
      express().use(
        express.json(),
        nodeListener(handler(client), (error) => errors.push(error)),
      ),
    );
    assert.match(await exchange(port, LAST.replace(/1(\s+)7$/, '2$1[]')), /^HTTP\/1.1 500 /);
    assert.match(String(errors), /add the gateway before express.json/);
  });

  it('writes only what the reader takes, and ends a stream when either side ends', async (test) => {
    const streams: Array<{ source: ReadableStreamDefaultController; isCancelled: boolean }> = [];
    const listener = nodeListener(async () => {
      const body = new ReadableStream({
        start: (source) => void streams.push({ source, isCancelled: false }),
        pull: (source) => source.enqueue(new Uint8Array(1 << 16)),
        cancel() {
          streams.at(-1)!.isCancelled = true;
        },
      });
      return new Response(body);
    });
    let response: Parameters<RequestListener>[1] | undefined;
    const port = await listen(test, (incoming, outgoing) => listener(incoming, (response = outgoing)));
    const stalled = async () => {
      response = undefined;
      const socket = connect(port, '127.0.0.1').on('error', () => {});
      test.after(() => socket.destroy());
      socket.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
      await until('the connection is full', () => response?.writableNeedDrain);
      assert.ok(response!.writableLength < 1 << 18);
      return socket;
    };
    (await stalled()).destroy();
    await until('the stream is cancelled', () => streams[0]!.isCancelled);
    await stalled();
    streams[1]!.source.error(new Error('too slow'));
    await until('the connection is closed', () => response!.destroyed);
  });
});
