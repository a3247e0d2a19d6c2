import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { after, before, describe, it, type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { getRequestListener } from '@hono/node-server';
import compression from 'compression';
import express from 'express';
import fastify from 'fastify';
import { Hono } from 'hono';
import { type GatewayHandler, handler, nodeListener } from '../../../src/kit/http/mod.ts';
import { connect, type ServiceClient } from '../../../src/kit/mod.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { Child } from '../../interop/child.ts';
import { Place } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import { freeTcpPort } from './bank-processes.ts';
import { notes } from './notes.ts';
import { untilStatus } from './until-status.ts';

type Send = (path: string, init?: RequestInit) => Promise<Response>;

const NGINX = ['/usr/sbin', ...process.env['PATH']!.split(':')].map((folder) => `${folder}/nginx`).find(existsSync);
const place = new Place();

const fetchFrom =
  (port: number): Send =>
  (path, init) =>
    fetch(`http://127.0.0.1:${port}${path}`, init);

async function listen(test: TestContext, server: Server): Promise<number> {
  test.after(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Like `fetch`, which does not support HTTP/2 without TLS. */
function fetchOver(session: http2.ClientHttp2Session): Send {
  return async (path, { method = 'GET', headers, body, signal } = {}) => {
    const head = { ':method': method, ':path': path, ...Object.fromEntries(new Headers(headers)) };
    const stream = session.request(head, { signal: signal ?? undefined }).on('error', () => {});
    if (method === 'POST') stream.end(body as string | Uint8Array);
    // Iterating over the stream itself fails on Node.js 26.10 if the whole response has arrived before the first read.
    const chunks = Readable.from(on(stream, 'data', { close: ['end'] })).map(([chunk]) => chunk);
    const [{ ':status': status, ...rest }] = await once(stream, 'response');
    return new Response(status === 204 ? null : chunks, {
      status,
      headers: Object.entries<string>(rest),
    });
  };
}

const STACKS: Record<string, (test: TestContext, handle: GatewayHandler) => Promise<Send>> = {
  async nginx(test, handle) {
    assert(NGINX, 'nginx is not installed');
    const upstream = await listen(test, createServer(nodeListener(handle)));
    const [port, prefix] = [await freeTcpPort(), place.directory()];
    mkdirSync(prefix, { recursive: true });
    // Buffering is on by default.
    writeFileSync(
      `${prefix}/nginx.conf`,
      `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
      http {
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}
        access_log off; gzip on; gzip_types *; gzip_proxied any;
        server {
          listen 127.0.0.1:${port};
          location /api/ { proxy_pass http://127.0.0.1:${upstream}; proxy_set_header Host $http_host; }
        }
      }`,
    );
    const nginx = new Child('nginx', NGINX, ['-p', prefix, '-c', 'nginx.conf', '-e', 'stderr']);
    test.after(() => nginx.kill());
    return fetchFrom(port);
  },
  async 'Express with compression'(test, handle) {
    const app = express()
      .use(compression({ threshold: 0 }))
      .use('/api', nodeListener(handle));
    return fetchFrom(await listen(test, createServer(app)));
  },
  async 'Fastify with HTTP/2'(test, handle) {
    const app = fastify({ http2: true });
    const gateway = nodeListener(handle);
    app.removeAllContentTypeParsers();
    app.addContentTypeParser('*', (_request, _body, done) => done(null));
    app.all('/api/*', (request, reply) => gateway(request.raw, reply.hijack().raw));
    const session = http2.connect(await app.listen({ port: 0, host: '127.0.0.1' }));
    test.after(() => {
      session.destroy();
      return app.close();
    });
    return fetchOver(session);
  },
  async Hono(test, handle) {
    const app = new Hono().all('/api/*', ({ req }) => handle(req.raw));
    // Hono's adapter replaces these globals.
    for (const name of ['Request', 'Response'] as const) {
      const value = globalThis[name];
      test.after(() => Object.defineProperty(globalThis, name, { value }));
    }
    return fetchFrom(await listen(test, createServer(getRequestListener(app.fetch))));
  },
};

async function checkCalls(send: Send): Promise<void> {
  const client = httpClient<typeof notes>('/api', { fetch: send });
  const large = { text: 'é'.repeat(40_000), amount: 5n };
  assert.deepEqual(await client.echo(large), large);
  assert.equal(await client.add(5n, { idempotencyKey: 'once' }), 5n);
  await assert.rejects(client.refuse(1n), { code: 'NO', details: 1n });
  await assert.rejects(client.fail(), { code: 'FORBIDDEN_CALL' });
  const headers = { 'Content-Type': 'application/json', 'Content-Encoding': 'gzip' };
  const compressed = await send('/api/echo', { method: 'POST', headers, body: gzipSync('1') });
  assert.match(`${compressed.status} ${await compressed.text()}`, /^415 .*send the body uncompressed/);
  await assert.rejects(client.echo('x'.repeat(300_000)), { code: 'MESSAGE_TOO_LONG' });
}

async function checkEvents(send: Send): Promise<void> {
  const client = httpClient<typeof notes>('/api', { fetch: send });
  const head = () => send('/api/topics/said', { method: 'HEAD' });
  // Each message is published only after the previous event has arrived, so any buffering stalls the test.
  let published: Promise<unknown> | undefined;
  const seen = [];
  for await (const message of client.follow('said', { onStart: () => (published = client.say(['a'])) })) {
    await published;
    assert.equal((await head()).status, 503, 'the only stream is in use');
    if (seen.push(message) === 3) break;
    published = client.say([`${message}a`]);
  }
  assert.deepEqual(seen, ['a', 'aa', 'aaa']);
  await untilStatus(200, head);
}

describe('a gateway serves calls and events, frees aborted streams, and drains', () => {
  let client: ServiceClient<typeof notes>;
  before(async () => {
    const cluster = new MemberProcesses(place, 1);
    await cluster.start(0, 'http/notes-member-main');
    client = await connect<typeof notes>({ members: cluster.members });
  });
  after(async () => {
    await client?.close();
    await place.clear();
  });

  for (const [name, start] of Object.entries(STACKS)) {
    const skip = name === 'nginx' && NGINX === undefined && !process.env['CI'] && 'nginx is not installed';
    it(`behind ${name}`, { skip }, async (test) => {
      const authorize = ({ url }: Request) => !url.endsWith('/api/fail');
      const handle = handler(client, { service: notes, basePath: '/api', maxStreams: 1, deadline: '2m', authorize });
      const send = await start(test, handle);
      await untilStatus(200, () => send('/api/readyz'));
      await checkCalls(send);
      await checkEvents(send);
      const stream = await send('/api/topics/said');
      await handle.drain();
      assert.match(await stream.text(), /^retry: 1000\n/);
      await untilStatus(503, () => send('/api/readyz'));
    });
  }
});
