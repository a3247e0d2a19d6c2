import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { rolldown } from 'rolldown';
import { ROOT } from '../../../scripts/run.ts';
import type { FollowOptions } from '../../../src/kit/mod.ts';
import { CallError, type HttpClientOptions, httpClient, Rejection } from '../../../src/kit/remote/mod.ts';
import type { notes } from './notes.ts';
import { SimulatedGateway } from './simulated-gateway.ts';

type Fetch = NonNullable<HttpClientOptions['fetch']>;

const lost = () => Promise.reject(new TypeError('fetch failed'));
const failure = (status: number, code: string) => async () =>
  Response.json({ code, message: code, outcome: 'not applied' }, { status });

/** A client whose attempts get these answers, and then the last one again. */
function scripted(answers: readonly Fetch[], options: HttpClientOptions = {}) {
  let count = 0;
  const fetch: Fetch = (url, init) => answers[Math.min(count++, answers.length - 1)]!(url, init);
  return httpClient<typeof notes>('/', { fetch, ...options });
}

describe('the client for browsers', () => {
  let gateway: SimulatedGateway;
  const real: Fetch = (url, init) => gateway.settled(gateway.fetch(url, init));
  before(async () => {
    gateway = await SimulatedGateway.start();
  });

  it('has the types, results and errors of the client of connect', async () => {
    const client = await Promise.resolve(scripted([real]));
    const total: bigint = await client.add(2n ** 70n);
    assert.equal(total, 2n ** 70n);
    for (const value of [undefined, null, 0, '', new Map([[new Date(1), 2 ** 60]])]) {
      assert.deepEqual(await client.echo(value), value);
    }
    await assert.rejects(client.refuse({ outcome: 1n }), new Rejection('NO', { outcome: 1n }));
    // @ts-expect-error: the command takes a bigint
    await assert.rejects(client.add(1), (error) => Rejection.is(error, 'INVALID_INPUT'));
    await assert.rejects(client.fail(), (error) => error instanceof CallError && error.code === 'HANDLER_FAILED');
    await assert.rejects(client.echo(assert), { code: 'NOT_PLAIN_DATA', outcome: 'not applied' });
    await assert.rejects(client.add(1n, { idempotencyKey: '€' }), { code: 'INVALID_IDEMPOTENCY_KEY' });
  });

  it('repeats a call with the same key until it is answered', async () => {
    const before = await scripted([real]).total();
    const answerLost: Fetch = (url, init) => real(url, init).then(lost);
    const client = scripted([answerLost, async () => new Response('<h1>Bad Gateway', { status: 502 }), real]);
    assert.equal(await client.add(1n), before + 1n);
    assert.equal(await client.add(1n), before + 2n);
  });

  it('says that a call was not applied only if none of its attempts can have been', async () => {
    const [busy, failed] = [failure(503, 'GATEWAY_BUSY'), failure(500, 'HANDLER_FAILED')];
    const silent: Fetch = (_, { signal }) => new Promise((_, reject) => signal!.addEventListener('abort', reject));
    const page = (status: number) => async () => new Response('<html>', { status });
    for (const [answers, code, outcome, giveUpAfter] of [
      [[busy], 'GATEWAY_BUSY', 'not applied', 20],
      [[silent], 'GATEWAY_UNREACHABLE', 'unknown', 20],
      [[lost, failed], 'HANDLER_FAILED', 'unknown', '1m'],
      [[page(401)], 'HTTP_STATUS', 'not applied', '1m'],
      [[page(200)], 'HTTP_STATUS', 'unknown', '1m'],
    ] as const) {
      await assert.rejects(scripted(answers, { giveUpAfter }).add(1n), { code, outcome });
    }
    const controller = new AbortController();
    const { signal } = controller;
    const sent = scripted([silent]).add(1n, { signal });
    controller.abort();
    await assert.rejects(sent, { code: 'CANCELLED', outcome: 'unknown' });
    await assert.rejects(scripted([real]).add(1n, { signal }), { code: 'CANCELLED', outcome: 'not applied' });
  });

  it('does not repeat a call after the device has slept for longer than giveUpAfter', async (test) => {
    test.mock.timers.enable({ apis: ['Date'] });
    const sleep = () => {
      test.mock.timers.tick(7_200_000);
      return lost();
    };
    await assert.rejects(scripted([sleep, real]).add(1n), { code: 'GATEWAY_UNREACHABLE', outcome: 'unknown' });
  });

  it('follows a topic across connections that end in the middle of an event', async () => {
    const urls: string[] = [];
    const stream =
      (text: string): Fetch =>
      async (url) => {
        urls.push(url);
        const bytes = [...new TextEncoder().encode(text)];
        const body = new ReadableStream({
          pull: (to) => (bytes.length > 0 ? to.enqueue(Uint8Array.of(bytes.shift()!)) : to.error(new Error('cut'))),
        });
        return new Response(body, { headers: { 'Content-Type': 'text/event-stream' } });
      };
    const gap = 'event: gap\nid: 9\ndata: {"topic":"said","from":7,"to":9}\n\n';
    const said = scripted([
      stream('event: start\nid: 4\ndata: 4\n\nid: 5\nda'),
      failure(503, 'GATEWAY_BUSY'),
      stream('id: 5\ndata: "é: \u2028"\n\n:\n\nid: 6\ndata: "b"\n\n'),
      stream(gap),
    ]).follow('said');
    const messages: string[] = [];
    await assert.rejects(
      async () => {
        for await (const message of said) messages.push(message);
      },
      { code: 'TOPIC_GAP' },
    );
    assert.deepEqual([messages, said.lastNumber], [['é: \u2028', 'b'], 6]);
    assert.deepEqual(urls, ['/topics/said', '/topics/said?after=4', '/topics/said?after=6']);
    await assert.rejects(
      scripted([failure(403, 'FORBIDDEN_CALL')])
        .follow('said')
        [Symbol.asyncIterator]()
        .next(),
      {
        code: 'FORBIDDEN_CALL',
      },
    );
  });

  it('resumes at a cursor, and is reset by another cluster whose topic has overtaken it', async () => {
    const [first, other] = [await SimulatedGateway.start(), await SimulatedGateway.start({}, 6)];
    await first.settled(first.client.say(['a', 'b']));
    await other.settled(other.client.say(['x', 'y', 'z']));
    const next = async (at: SimulatedGateway, options: FollowOptions) => {
      const following = scripted([(url, init) => at.fetch(url, init)]).follow('said', options);
      const iterator = following[Symbol.asyncIterator]();
      const { value } = await at.settled(iterator.next());
      await iterator.return?.();
      return { value, cursor: following.cursor!, lastNumber: following.lastNumber };
    };
    const { cursor: after } = await next(first, { after: 0 });
    assert.match(after, /^1~\w+\.\w+$/);
    assert.deepEqual(await next(first, { after }), { value: 'b', cursor: after.replace('1', '2'), lastNumber: 2 });
    await assert.rejects(next(other, { after }), { code: 'TOPIC_RESET' });

    const resets: unknown[] = [];
    const { value, cursor } = await next(other, {
      after,
      onReset: (reset) => resets.push(reset) && other.client.say(['new']),
    });
    assert.deepEqual([value, resets], ['new', [{ topic: 'said', from: after, to: cursor.replace('4', '3') }]]);
  });

  it('has no lifecycle hooks for dependency injection to call, but methods for ordinary names', () => {
    const client = httpClient<typeof notes>('/api');
    const hooks = [
      'onModuleInit',
      'onModuleDestroy',
      'onApplicationBootstrap',
      'beforeApplicationShutdown',
      'ngOnDestroy',
      'getter',
    ];
    const commands = ['next', 'size', 'render', 'onboard', 'getters'];
    assert.deepEqual(
      [...hooks, ...commands].filter((name) => Reflect.get(client, name) !== undefined),
      commands,
    );
  });

  for (const name of ['httpClient', 'socketClient']) {
    it(`has less than 10 kB as ${name}, minified and gzipped`, async () => {
      const code = `export { ${name} } from ${JSON.stringify(join(ROOT, 'build/dist/kit-browser.js'))}`;
      const page = { name: 'page', resolveId: (id: string) => id, load: (id: string) => (id === 'page' ? code : null) };
      const bundle = await rolldown({ input: 'page', plugins: [page], platform: 'browser' });
      const { output } = await bundle.generate({ minify: true });
      await bundle.close();
      assert.deepEqual([output.length, output[0].imports], [1, []]);
      const { length } = gzipSync(output[0].code);
      assert.ok(length < 10_000, `${length} bytes`);
    });
  }
});
