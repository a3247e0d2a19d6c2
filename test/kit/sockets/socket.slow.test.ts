import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { WebSocket } from 'ws';
import type { ServiceClient } from '../../../src/kit/mod.ts';
import { httpClient, Rejection, socketClient, watch } from '../../../src/kit/remote/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { board } from './board.ts';
import { keepRunning, listen, until } from './gateways.ts';

const HELLO = { type: 'hello' };
const range = (length: number) => Array.from({ length }, (_, i) => i);
const iterate = <T>(iterable: AsyncIterable<T>) => iterable[Symbol.asyncIterator]();
const next = async <T>(iterator: AsyncIterator<T>) => (await iterator.next()).value;

function authenticate({ headers }: Request) {
  const id = headers.get('authorization')?.slice('Bearer '.length) ?? headers.get('cookie');
  if (id === 'forged') {
    throw Object.assign(new Error('bad token'), { code: 'UNAUTHENTICATED' });
  }
  return id === null ? undefined : { id, expiresAt: id === 'brief' ? Date.now() + 1500 : undefined };
}

describe('one connection to a gateway', () => {
  let first: ServiceClient<typeof board>;
  let second: ServiceClient<typeof board>;
  let stop: () => Promise<void>;
  before(async () => {
    const service = new SimulatedService(board, { seed: 3, memberCount: 1 });
    first = await service.connect<typeof board>();
    second = await service.connect<typeof board>();
    stop = keepRunning(service);
  });
  after(() => stop());

  describe('over a WebSocket', () => {
    it('carries calls, topics and watches, with the types and errors of connect', async (test) => {
      const gateway = await listen(test, first);
      let connections = 0;
      gateway.server.on('connection', () => connections++);
      const client = gateway.client();
      const topics = range(10).map(() => iterate(client.follow('said')));
      await client.say({ text: 'hi' });
      assert.deepEqual(await Promise.all(topics.map(next)), Array(10).fill('hi'));
      for (const value of [undefined, null, new Map([[new Date(1), 2n ** 70n]])]) {
        assert.deepEqual(await client.echo(value), value);
      }
      const items = watch(client).items('a');
      assert.deepEqual(await next(items), []);
      await client.append(['a', 1]);
      await client.append(['a', 2]);
      assert.deepEqual(await next(items), [1, 2]);
      await assert.rejects(client.refuse(), new Rejection('NO', 1n));
      await assert.rejects(watch(client).refuse().next(), new Rejection('NO', 1n));
      const [waiting, unanswered] = [items.next(), client.echo(1)];
      void client.close();
      await assert.rejects(unanswered, { code: 'CLOSED', outcome: 'unknown' });
      await assert.rejects(client.echo(1), { code: 'CLOSED', outcome: 'not applied' });
      assert.deepEqual([(await waiting).done, connections], [true, 1]);
    });

    it('applies commands once and in order while it is cut and moves between gateways', async (test) => {
      let checks = 0;
      const authorize = async () => checks++ % 3 > 0 || setImmediate(true);
      const gateways = [await listen(test, first), await listen(test, second, { authorize, maxCalls: 40 })];
      let connections = 0;
      const client = gateways[0]!.client({
        webSocket(_, protocol) {
          const socket = new WebSocket(`${gateways[connections++ % 2]!.url}/socket`, protocol);
          let frames = 0;
          socket.on('message', () => ++frames === 60 && socket.removeAllListeners('message').terminate());
          return socket;
        },
      });
      const said = iterate(client.follow('said'));
      const lengths = Promise.all(
        range(150).map(
          async (i) => (await Promise.all([client.append(['b', i]), client.say({ text: `${i}` })]))[0] - 1,
        ),
      );
      let seen = -1;
      for await (const { length } of watch(client).items('b')) {
        assert.ok(length > seen);
        seen = length;
        if (length === 150) break;
      }
      assert.deepEqual([await lengths, await first.items('b')], [range(150), range(150)]);
      for (const i of range(150)) {
        assert.equal(await next(said), `${i}`);
      }
      assert.ok(connections > 5);
    });

    it('answers its calls and moves on when the gateway drains', async (test) => {
      const [old, other] = [await listen(test, first), await listen(test, second)];
      const urls = [old.url];
      const client = other.client({
        webSocket: (url) => new WebSocket(urls.length > 0 ? `${urls.pop()}/socket` : url),
      });
      const reasons: string[] = [];
      client.on('disconnected', ({ reason }) => reasons.push(reason.code));
      const calls = range(200).map((i) => client.append(['c', i]));
      await calls[0];
      await Promise.all([old.handle.drain(), ...calls]);
      assert.deepEqual([await client.items('c'), reasons], [range(200), ['CLOSED']]);
    });

    it('checks origin, login, access rules and authorize like HTTP', async (test) => {
      const gateway = await listen(test, first, {
        origins: ['https://app.example'],
        authenticate,
        authorize: (_, { name }) => (name === 'echo' ? assert.fail('a secret') : name !== 'items' && name !== 'said'),
      });
      const from = (headers: Record<string, string>) =>
        gateway.client({ webSocket: (url) => new WebSocket(url, { headers: { cookie: 'ada', ...headers } }) });
      assert.equal(await from({ origin: 'https://app.example' }).me(), 'ada');
      await assert.rejects(from({ origin: 'https://other.example' }).me(), { code: 'FORBIDDEN_ORIGIN' });
      await assert.rejects(from({ host: 'rebound.example' }).me(), { code: 'FORBIDDEN_ORIGIN' });
      for (const open of [gateway.client, (options: object) => httpClient<typeof board>(gateway.url, options)]) {
        const [bob, visitor] = [open({ token: 'bob\n' }), open({})];
        const me = watch(bob).me();
        assert.deepEqual([await bob.me(), await next(me)], ['bob', 'bob']);
        await me.return?.();
        const refusal = { code: 'UNAUTHENTICATED', outcome: 'not applied' };
        await assert.rejects(open({ token: 'forged' }).say({ text: '' }), refusal);
        await assert.rejects(visitor.me(), refusal);
        await assert.rejects(watch(visitor).me().next(), refusal);
        await assert.rejects(iterate(visitor.follow('private')).next(), refusal);
        await assert.rejects(bob.items('a'), { code: 'FORBIDDEN_CALL' });
        await assert.rejects(watch(bob).items('a').next(), { code: 'FORBIDDEN_CALL' });
        await assert.rejects(iterate(bob.follow('said')).next(), { code: 'FORBIDDEN_CALL' });
        await assert.rejects(bob.echo(1), { code: 'GATEWAY_FAILED', outcome: 'not applied', message: /see its log$/ });
        const offline = { token: () => assert.fail('no refresh'), giveUpAfter: 20, webSocket: () => assert.fail() };
        await assert.rejects(open(offline).me(), { ...refusal, message: /no refresh/ });
      }
      const { frames } = await gateway.raw(HELLO, { type: 'call', id: 1, name: 'me', user: { id: 'bob' } });
      await until(() => frames.length === 2);
      assert.equal(frames[1]!.value!.code, 'UNAUTHENTICATED');
      assert.match(`${gateway.errors}`, /a secret/);
    });

    it('asks for a new token when the login expires, as an event stream does', async (test) => {
      const gateway = await listen(test, first, { authenticate });
      const tokens = (...list: string[]) => ({ token: () => list.shift() });
      const clients = [
        gateway.client(tokens('brief', 'forged')),
        httpClient<typeof board>(gateway.url, tokens('brief', 'forged')),
      ];
      await Promise.all(
        clients.map((client) => assert.rejects(iterate(client.follow('private')).next(), { code: 'UNAUTHENTICATED' })),
      );
    });

    it('does not resend a call for another user', async (test) => {
      const tokens = ['ada', 'bob'];
      const client = (await listen(test, first, { authenticate })).client({
        token: () => tokens.shift(),
        webSocket(url) {
          const socket = new WebSocket(url);
          const isFirst = tokens.length > 0;
          return {
            send: (frame) => socket.send(frame),
            close: () => socket.close(),
            addEventListener: (type: string, listener: (event: { data: unknown }) => void) =>
              socket.on(type, (data) =>
                isFirst && `${data}`.includes('"result"') ? socket.close() : listener({ data }),
              ),
          };
        },
      });
      await assert.rejects(client.append(['g', 1]), { code: 'UNAUTHENTICATED', outcome: 'unknown' });
      assert.deepEqual(await client.items('g'), [1]);
    });

    it('disconnects a silent peer after a minute, but not an idle one', async (test) => {
      const { raw } = await listen(test, first);
      const intervals = test.mock.method(globalThis, 'setInterval');
      const [silent, idle] = [await raw(), await raw(HELLO)];
      await until(() => idle.frames.length > 0);
      for (const _ of range(6)) {
        for (const {
          arguments: [heartbeat],
        } of intervals.mock.calls)
          heartbeat?.();
        await once(idle.socket, 'ping');
        idle.socket.ping();
        await once(idle.socket, 'pong');
      }
      assert.deepEqual([await silent.closed, idle.socket.readyState], [1006, WebSocket.OPEN]);
    });

    it('fails only the request that is too long, too deep or unknown', async (test) => {
      const client = (await listen(test, first, { maxBodyLength: 2000 })).client();
      client.on('disconnected', () => assert.fail('disconnected'));
      await assert.rejects(client.echo('€'.repeat(700)), { code: 'MESSAGE_TOO_LONG', outcome: 'not applied' });
      await assert.rejects(client.echo(range(220).reduce<unknown>((inner) => [inner], 0)), { code: 'INVALID_JSON' });
      await assert.rejects(Reflect.get(client, 'aeron:effects.take')(), { code: 'UNKNOWN_CALL' });
      await assert.rejects(Reflect.get(watch(client), 'append')(['d', 1]).next(), { code: 'UNKNOWN_CALL' });
      await assert.rejects(iterate(client.follow('said', { after: 'x' })).next(), { code: 'INVALID_REQUEST' });
      assert.deepEqual(await client.items('d'), []);
      await assert.rejects(client.me(undefined, { user: { id: 'bob' } }), { code: 'CONFIGURATION' });
      assert.throws(() => socketClient('localhost:8080'), { code: 'CONFIGURATION' });
    });

    it('closes a connection that breaks the protocol', async (test) => {
      const { raw } = await listen(test, first, { maxBodyLength: 2000 });
      const call = { type: 'call', id: 1, name: 'append', input: ['e', 1] };
      for (const sent of [
        ['{'],
        ['null'],
        [call],
        [HELLO, HELLO],
        [HELLO, { ...call, id: 'x' }],
        [{ ...HELLO, token: '\n' }],
      ]) {
        const { frames, closed } = await raw(...sent, call);
        assert.equal(await closed, 1008);
        assert.match(frames.at(-1)!.value!.code!, /^INVALID_(JSON|REQUEST)$/);
      }
      assert.equal(await (await raw(HELLO, 'x'.repeat(2001))).closed, 1009);
      const { frames } = await raw(HELLO, { ...call, name: 'close' }, { ...call, key: 5 });
      await until(() => frames.length === 3);
      assert.deepEqual(
        frames.map(({ value }) => value?.code),
        [undefined, 'UNKNOWN_CALL', 'INVALID_IDEMPOTENCY_KEY'],
      );
      assert.deepEqual(await first.items('e'), []);
    });

    it('limits subscriptions and connections, and frees those that end', async (test) => {
      const gateway = await listen(test, first, {
        maxSubscriptionsPerConnection: 2,
        maxSubscriptions: 3,
        maxSockets: 2,
      });
      const [greedy, other, late] = [gateway.client(), gateway.client(), gateway.client()];
      const watches = [watch(greedy).echo(0), watch(greedy).echo(1)];
      await Promise.all(watches.map(next));
      await assert.rejects(watch(greedy).echo(2).next(), /allows 2 .*maxSubscriptionsPerConnection/);
      assert.equal(await next(watch(other).echo(3)), 3);
      await assert.rejects(watch(other).echo(4).next(), /allows 3 .*maxSubscriptions/);
      await watches[0]!.return?.();
      await assert.rejects(watch(greedy).echo(Array(10_000).fill({})).next(), /for their inputs/);
      assert.equal(await next(watch(greedy).echo(5)), 5);
      const admitted = next(watch(late).echo(6));
      assert.match(
        await new Promise((resolve) => late.on('disconnected', ({ reason }) => resolve(reason.message))),
        /maxSockets/,
      );
      await greedy.close();
      assert.equal(await admitted, 6);
    });

    it('pauses a topic that is not read, without holding up the others', async (test) => {
      let received = 0;
      const client = (await listen(test, first)).client({
        webSocket: (url) => new WebSocket(url).on('message', (data) => (received += `${data}`.includes('xxx') ? 1 : 0)),
      });
      const [slow, fast] = [client.follow('said'), client.follow('said')].map(iterate);
      await client.say({ text: 'x'.repeat(4096), times: 150 });
      for (const _ of range(150)) await fast!.next();
      assert.ok(received <= 150 + 64, `${received}`);
      for (const _ of range(150)) await slow!.next();
      assert.equal(received, 300);
    });

    it('stops serving clients that never read, and drops the largest when memory runs out', async (test) => {
      let calls = 0;
      const large = { follow: first.follow, closed: first.closed, items: async () => `${++calls}`.padEnd(500_000) };
      const gateway = await listen(test, large, { maxWaitingLength: 10_000 });
      let dropped = 0;
      gateway.server.on('connection', (socket) => socket.on('close', () => dropped++));
      for (const _ of range(3)) {
        const { socket } = await gateway.raw(HELLO, ...range(2000).map((id) => ({ type: 'call', id, name: 'items' })));
        socket.pause();
      }
      await until(() => dropped >= 2);
      assert.equal((await gateway.client().items('')).length, 500_000);
      assert.ok(calls < 1000, `${calls}`);
    });

    it('reports whether a call that it gives up was sent', async (test) => {
      const silent = {
        follow: first.follow,
        closed: first.closed,
        echo: async (_: unknown, { signal }: { signal: AbortSignal }) => Promise.reject(await once(signal, 'abort')),
      };
      const gateway = await listen(test, silent, { deadline: 20 });
      const client = gateway.client();
      const cancel = new AbortController();
      client.on('disconnected', ({ reason }) => cancel.abort(reason.code));
      await assert.rejects(client.echo(1, cancel), { code: 'CANCELLED', outcome: 'unknown', cause: 'CALL_TIMEOUT' });
      const offline = gateway.client({ giveUpAfter: 20, webSocket: () => assert.fail('offline') });
      await assert.rejects(offline.echo(1), { code: 'GATEWAY_UNREACHABLE', outcome: 'not applied' });
    });

    it('leaves HTTP calls that offer another upgrade to the server', async (test) => {
      const { url } = await listen(test, first);
      const headers = { Connection: 'Upgrade', Upgrade: 'h2c', 'Content-Type': 'application/json' };
      const [response] = await once(request(`${url}/echo`, { method: 'POST', headers }).end('"é"'), 'response');
      assert.equal(await text(response), '"é"');
    });
  });

  describe('with server-sent events', () => {
    /** Follows `said`, and resolves once the subscription has started. */
    const follow = (client: Pick<typeof first, 'follow'>) =>
      new Promise<{ messages: AsyncIterator<string>; first: Promise<string> }>((resolve) => {
        const messages = iterate(client.follow('said', { onStart: () => resolve({ messages, first: pending }) }));
        const pending = next(messages);
      });

    it('is shared by the topics and watches of all clients, and loses nothing when they change', async (test) => {
      const { url, server } = await listen(test, first);
      let streams = 0;
      server.on('request', (_, response) => ++streams && response.on('close', () => streams--));
      const client = () => httpClient<typeof board>(url);
      const items = watch(client()).items('f');
      const readers = [];
      for (const i of range(12)) {
        readers.push(await follow(client()));
        await Promise.all([client().say({ text: `${i}` }), client().append(['f', i])]);
        assert.deepEqual(await next(items), range(i + 1));
      }
      await assert.rejects(watch(client()).refuse().next(), new Rejection('NO', 1n));
      await until(() => streams === 1);
      for (const [i, { first, messages }] of readers.entries()) {
        assert.equal(await first, `${i}`);
        for (const later of range(12).slice(i + 1)) assert.equal(await next(messages), `${later}`);
        await messages.return?.();
      }
      await items.return?.();
      await until(() => streams === 0);
    });

    it('drops a topic from the stream while it is not read', async (test) => {
      const { url, server } = await listen(test, first);
      const client = httpClient<typeof board>(url);
      const readers = await Promise.all([follow(client), follow(client)]);
      let isAlone = false;
      server.on('request', ({ method }) => (isAlone ||= method === 'GET'));
      await client.say({ text: 'x'.repeat(4096), times: 300 });
      await client.say({ text: 'end' });
      for (const { messages } of readers) {
        for (const _ of range(299)) await messages.next();
        assert.equal(await next(messages), 'end');
        await until(() => isAlone);
        await messages.return?.();
      }
    });

    it('falls back to a stream for each topic with an older gateway', async (test) => {
      const client = httpClient<typeof board>((await listen(test, first)).url, {
        fetch: async (url, init) => (url.endsWith('*') ? new Response('', { status: 405 }) : fetch(url, init)),
      });
      const readers = await Promise.all([follow(client), follow(client)]);
      await client.say({ text: 'old' });
      assert.deepEqual(await Promise.all(readers.map(({ first }) => first)), ['old', 'old']);
      await Promise.all(readers.map(({ messages }) => messages.return?.()));
    });
  });
});
