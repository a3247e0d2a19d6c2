import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { handler } from '../../src/kit/http/mod.ts';
import { type CallError, connect, Rejection, type ServiceClient, type ServiceLimits } from '../../src/kit/mod.ts';
import { httpClient } from '../../src/kit/remote/mod.ts';
import { Place } from '../robustness/place.ts';
import type { greedy } from './greedy.ts';
import { MemberProcesses } from './member-processes.ts';

type Client = ServiceClient<typeof greedy>;

/** One member with a heap of 96 MB, a client that exceeds its limits, and another one that must not notice. */
class CappedMember implements AsyncDisposable {
  readonly #place = new Place();
  readonly cluster = new MemberProcesses(this.#place, 1);
  client!: Client;
  #other!: Client;

  async start(limits: Partial<ServiceLimits> = {}, variables: NodeJS.ProcessEnv = {}): Promise<this> {
    await this.cluster.start(0, 'greedy-main', {
      NODE_OPTIONS: '--max-old-space-size=96',
      LIMITS: JSON.stringify(limits),
      ...variables,
    });
    this.client = await this.connect();
    this.#other = await this.connect();
    return this;
  }

  async connect(): Promise<Client> {
    const client = await connect<typeof greedy>({ members: this.cluster.members, giveUpAfter: '1m' });
    this.#place.onClear(() => client.close());
    return client;
  }

  async servesOthers(): Promise<void> {
    assert.equal((await this.#other.add()) + 1, await this.#other.add());
  }

  async refuses(call: Promise<unknown>, code: string, message: RegExp): Promise<void> {
    await assert.rejects(call, { code, message }).catch((cause) => {
      throw new Error(`expected ${code}; the member printed: ${this.cluster.processes[0]!.output.slice(-2000)}`, {
        cause,
      });
    });
    await this.servesOthers();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#place.clear();
  }
}

const times = <T>(length: number, call: () => Promise<T>) => Array.from({ length }, call);
const withNewKey = () => ({ idempotencyKey: crypto.randomUUID() });

/** Repeats a call, `width` at a time, until one fails. */
async function repeat(width: number, call: () => Promise<unknown>): Promise<never> {
  for (;;) {
    const calls = times(width, call);
    await Promise.allSettled(calls);
    await Promise.all(calls);
  }
}

describe('A member with a small heap serves other clients while it enforces', () => {
  const member = new CappedMember();
  before(() =>
    member.start({
      maxStateLength: 20e6,
      maxKeysLength: 2e5,
      maxTimers: 10_000,
      maxInFlight: 64,
      maxClients: 3,
      queryTimeoutMs: 3000,
    }),
  );
  after(() => member[Symbol.asyncDispose]());

  const nested = Array.from({ length: 300 }).reduce((inner) => [inner], 0);
  const refusals: Record<string, [code: string, message: RegExp, call: (client: Client) => Promise<unknown>]> = {
    maxMessageLength: ['MESSAGE_TOO_LONG', /131072/, (client) => client.keep('x'.repeat(200_000))],
    'the depth of data': ['NOT_PLAIN_DATA', /256/, (client) => client.keep(nested)],
    'the length of a bigint': ['NOT_PLAIN_DATA', /8192|65536/, (client) => client.keep(1n << 70_000n)],
    'the length of a key': [
      'INVALID_IDEMPOTENCY_KEY',
      /255/,
      (client) => client.add(undefined, { idempotencyKey: 'k'.repeat(256) }),
    ],
    maxResultLength: ['RESULT_TOO_LONG', /maxResultLength is 16778240/, (client) => client.text(17e6)],
    'the length of a rejection': ['REFUSED', /limit is 122880/, (client) => client.reject(5e6, withNewKey())],
    maxStateLength: ['STATE_TOO_LARGE', /maxStateLength/, (client) => client.keepBytes(21e6)],
    maxKeysLength: [
      'TOO_MANY_KEYS',
      /maxKeysLength/,
      (client) => repeat(50, () => client.add(undefined, withNewKey())),
    ],
    maxTimers: ['TOO_MANY_TIMERS', /maxTimers, 10000/, (client) => client.remind(1e9)],
    maxTopics: ['TOO_MANY_TOPICS', /maxTopics, 1000/, (client) => client.announce([1e9, 1])],
    'the history of a topic': [
      'TOPIC_GAP',
      /longer history/,
      async (client) => {
        await client.announce([1, 20_000]);
        await client.follow('topic 0', { after: 1 })[Symbol.asyncIterator]().next();
      },
    ],
  };
  for (const [limit, [code, message, call]] of Object.entries(refusals)) {
    it(limit, () => member.refuses(call(member.client), code, message));
  }

  it('the number of validator issues', async () => {
    const error = await member.client.upload(new Array(30_000).fill('7')).catch((error: unknown) => error);
    assert(Rejection.is<unknown[]>(error, 'INVALID_INPUT'));
    assert.deepEqual(error.details.slice(20), [{ message: 'and 29980 more', path: '' }]);
    await member.servesOthers();
  });

  it('maxInFlight, by delaying calls', async () => {
    assert.equal(new Set(await Promise.all(times(200, () => member.client.add()))).size, 200);
    await member.servesOthers();
  });

  it('the size of unconfirmed results, by delaying calls', async () => {
    const lengths = await Promise.all(times(60, async () => (await member.client.write(120_000)).length));
    assert.deepEqual(new Set(lengths), new Set([120_000]));
    await member.servesOthers();
  });

  it('the order of a slow query among the commands of its client', async () => {
    const { client } = member;
    const slow = () => client.slowCount({ steps: 1e8 });
    const results = await Promise.all([client.add(), slow(), client.add(), slow(), client.add()]);
    assert.deepEqual(
      results.map((count) => count - results[0]),
      [0, 0, 1, 1, 2],
    );
    const unlogged = slow();
    await sleep(0);
    assert.equal(await client.add(), (await unlogged) + 1);
  });

  it('queryTimeoutMs, and the length of waiting slow queries', async () => {
    const { client } = member;
    const endless = member.refuses(client.slowCount({ steps: Infinity }), 'QUERY_TIMEOUT', /queryTimeoutMs/);
    const padded = { steps: Infinity, padding: new Array(27_000).fill(0) };
    const answers = await Promise.all(
      times(80, () => client.slowCount(padded).catch(({ message }: CallError) => message)),
    );
    assert.match(answers.join(), /limits for slow queries are 1000 and 16777216 bytes/);
    await endless;
  });

  it('maxClients, by forgetting the idle ones', async () => {
    await Promise.all(times(3, () => member.connect()));
    await member.servesOthers();
  });
});

describe('A member with a small heap and two sessions serves other clients while it enforces', () => {
  const member = new CappedMember();
  before(() => member.start({ keyTimeoutMs: 500, queryTimeoutMs: 3000 }, { MAX_SESSIONS: '2' }));
  after(() => member[Symbol.asyncDispose]());

  it('maxConcurrentSessions', () =>
    member.refuses(
      connect({ members: member.cluster.members, giveUpAfter: '5s' }),
      'SESSION_REFUSED',
      /maxConcurrentSessions = 2/,
    ));

  it('keyTimeoutMs, by applying a late retry', async () => {
    const key = withNewKey();
    const first = await member.client.add(undefined, key);
    while ((await member.client.add(undefined, key)) === first) {
      await sleep(100);
    }
    await member.servesOthers();
  });

  it('the number of waiting slow queries', async () => {
    const { client } = member;
    const endless = member.refuses(client.slowCount({ steps: Infinity }), 'QUERY_TIMEOUT', /queryTimeoutMs/);
    const waiting = times(1010, () => client.slowCount({ steps: Infinity }));
    await member.refuses(Promise.all(waiting), 'QUERY_FAILED', /limits for slow queries are 1000/);
    await Promise.allSettled(waiting);
    await endless;
  });
});

describe('A member with the default limits refuses calls before its memory is full of', () => {
  const fillers: Record<string, (client: Client) => Promise<never>> = {
    'automatic idempotency keys': (client) =>
      repeat(1000, () => client.add(undefined, { idempotencyKey: `aeron-slot:${crypto.randomUUID()}:1` })),
    timers: (client) => repeat(1, () => client.remind(500)),
    'topic messages': (client) => repeat(1, () => client.announce([1000, 1])),
  };
  for (const [data, fill] of Object.entries(fillers)) {
    it(`${data}, and restarts from a snapshot`, async () => {
      await using member = await new CappedMember().start();
      await member.refuses(fill(member.client), 'MEMORY_FULL', /max-old-space-size/);
      await member.cluster.takeSnapshot();
      await member.cluster.processes[0]!.kill();
      await member.start();
      await member.servesOthers();
    });
  }

  it('byte arrays in a container, also without a worker thread, and lets an HTTP client delete', async () => {
    await using member = await new CappedMember().start({}, { IN_THREAD: '1', CONTAINER_LENGTH: '400e6' });
    await member.client.keep('small');
    let megabytes = 0;
    await member.refuses(
      repeat(1, async () => {
        megabytes = await member.client.keepBytes(1e6);
      }),
      'MEMORY_FULL',
      /memory/,
    );
    assert(megabytes > 20 && megabytes < 250, `${megabytes} MB`);
    const gateway = handler(member.client);
    const web = httpClient<typeof greedy>('http://localhost', {
      fetch: (url, init) => gateway(new Request(url, init)),
    });
    assert.equal(await web.shift(), 'small');
  });
});
