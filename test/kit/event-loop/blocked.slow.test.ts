import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { connect, watch } from 'aeron-ts/kit';
import { Observer } from '../../../src/observe/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import type { Child } from '../../interop/child.ts';
import { Place, until } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import type { feed } from './feed.ts';

/** Well above the timeouts of streams (1 s), and below that of sessions (5 s). */
const SHORT_MS = 2500;
/** Above the timeout of the Aeron client (10 s). */
const LONG_MS = 10_500;

function block(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}

/** Each test has a client with the default driver and one with a driver in a thread, which must behave the same. */
describe('A secured client on the event loop', () => {
  const place = new Place();
  let cluster: MemberProcesses;
  let keys: string;
  const readers: Awaited<ReturnType<typeof openReader>>[] = [];

  function startWriter(ending: string): Child {
    const variables = { AERON_CREDENTIALS: `${keys}/client.key`, AERON_DIR: `${keys}/driver` };
    return place.node('test/kit/event-loop/writer-main.js', [cluster.members.join(), ending], variables);
  }

  async function openReader(members: readonly string[]) {
    const client = await connect<typeof feed>({ members, credentials: `${keys}/client.key` });
    const reader = { client, losses: 0, counts: [] as number[], watched: 0 };
    client.on('disconnected', () => reader.losses++);
    const read = async <T>(from: AsyncIterable<T>, onValue: (value: T) => void): Promise<void> => {
      for await (const value of from) {
        onValue(value);
      }
    };
    void read(client.follow('counts'), (count) => reader.counts.push(count));
    void read(watch(client).count(), (count) => (reader.watched = count));
    place.onClear(() => client.close());
    return reader;
  }

  /** Blocks with more calls on their way than a window holds. Returns how often each client has lost its leader. */
  async function survive(blocking: () => unknown): Promise<number[]> {
    const text = 'x'.repeat(3000);
    for (const reader of readers) {
      reader.losses = 0;
    }
    const adds = readers.flatMap(({ client }) => Array.from({ length: 100 }, () => client.add()));
    const echoes = readers.flatMap(({ client }) => Array.from({ length: 100 }, () => client.echo(text)));
    await new Promise(setImmediate);
    await blocking();
    assert.equal(new Set(await Promise.all(adds)).size, adds.length);
    assert((await Promise.all(echoes)).every((echo) => echo === text));
    for (const reader of readers) {
      const last = await reader.client.add();
      await until('the topic and the live query', () => reader.counts.includes(last) && reader.watched >= last);
      assert(reader.counts.every((count, i) => count === reader.counts[0]! + i));
    }
    return readers.map(({ losses }) => losses);
  }

  before(async () => {
    keys = place.directory();
    assert.equal(await place.aeron(['credentials', 'init', '--dir', keys]).exit(), 0);
    cluster = new MemberProcesses(place, 3);
    const variables = { AERON_CREDENTIALS: `${keys}/member.key` };
    await Promise.all([0, 1, 2].map((member) => cluster.start(member, 'event-loop/feed-main', variables)));
    const observer = new Observer(nativePlatform(), { directories: [cluster.dir] });
    const joined = (): number => observer.observe().members.filter((each) => each.electionState === 'CLOSED').length;
    await until('all members have joined', () => cluster.leader >= 0 && joined() === 3);
    await startWriter('never').line(/^writing/);
    readers.push(await openReader(cluster.members));
    process.env['AERON_THREADING_MODE'] = 'SHARED';
    // Another list of members gets another driver.
    const others = cluster.members.map((member) => member.replace('localhost', '127.0.0.1'));
    readers.push(await openReader(others).finally(() => delete process.env['AERON_THREADING_MODE']));
  });
  after(() => place.clear());

  it('stays connected while the loop is blocked', async () => {
    assert.deepEqual(await survive(() => block(SHORT_MS)), [0, 0]);
  });

  it('stays connected while each turn of the loop is slow', async () => {
    const losses = await survive(async () => {
      for (const durationMs of [140, 280, 280, 600, 1200, 1200]) {
        block(durationMs);
        await new Promise(setImmediate);
      }
    });
    assert.deepEqual(losses, [0, 0]);
  });

  it('lets timers run between its calls', async () => {
    let ticks = 0;
    const timer = setInterval(() => ticks++, 1);
    const keepCalling = async (): Promise<void> => {
      while (ticks < 50) {
        await readers[0]!.client.count();
      }
    };
    await Promise.all(Array.from({ length: 1000 }, keepCalling)).finally(() => clearInterval(timer));
  });

  for (const ending of ['close', 'exit', 'terminate']) {
    it(`lets its process end after ${ending}`, async () => {
      const writer = startWriter(ending);
      assert.equal(await writer.exit(), 0, writer.output);
    });
  }

  it('reconnects and misses nothing after a block that ends its session', async () => {
    assert(!(await survive(() => block(LONG_MS))).includes(0));
  });

  it('misses nothing if the leader fails during a block', async () => {
    const losses = await survive(() => {
      const killed = cluster.processes[cluster.leader]!.kill();
      block(SHORT_MS);
      return killed;
    });
    assert(!losses.includes(0));
  });
});
