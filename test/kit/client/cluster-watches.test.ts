import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Call } from '../../../src/kit/client/calls.ts';
import { ClusterWatches } from '../../../src/kit/client/cluster-watches.ts';
import { encodeCallFor, OutcomeCode } from '../../../src/kit/encoding/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';
import { collect, turn } from './watched.ts';

function setUp(facts: { queries: string[]; awaitedVersion?: number } = { queries: ['count'] }) {
  const world = new SimulatedWorld({ seed: 1 });
  const { platform } = world.host('client').process('client');
  const sent: Call[] = [];
  const watches = new ClusterWatches(platform, {
    facts: () => ({ commands: [], ...facts }),
    send: (call) => call && sent.push(call),
  });
  const open = (input = 0) =>
    collect(watches.queries.watch('count', () => encodeCallFor(undefined, 'count', input, undefined)));
  const answer = (value: unknown) => {
    sent.shift()!.resolve([OutcomeCode.RESULT, value, 0]);
    return turn();
  };
  return { world, platform, sent, watches, open, answer };
}

describe('the watches of a client', () => {
  it('recover from a lost notice, a silent leader and a query without an answer', async () => {
    const { world, platform, sent, watches, open, answer } = setUp();
    const { values } = open();
    await answer(1);
    watches.onStale(1, []);
    assert.equal(sent.length, 0);
    watches.onStale(3, []);
    await answer(2);
    watches.onTick(platform.clock.nanoTime() + 16e9);
    sent.shift()!.reject(new Error('another timeline'));
    await world.settleUntil(() => sent.length > 0, 2e9);
    await answer(3);
    assert.deepEqual(values, [1, 2, 3]);
  });

  for (const code of ['QUERY_FAILED', 'MEMORY_FULL', 'QUERY_TIMEOUT', 'TOO_MANY_WATCHES']) {
    it(`repeat a run that fails with ${code} ever more rarely, but end with a rejection`, async () => {
      const { world, sent, open, answer } = setUp();
      const { values, ended } = open();
      await answer(1);
      const joined = open();
      for (const delayMs of [500, 1000, 2000]) {
        const startNs = world.now;
        sent.shift()!.resolve([OutcomeCode.FAILURE, [code, 'not now'], 0]);
        await world.settleUntil(() => sent.length > 0, 60e9);
        assert.equal(Math.round((world.now - startNs) / 1e8) * 100, delayMs);
      }
      await answer(2);
      assert.deepEqual([values, joined.values], [[1, 2], [2]]);
      open();
      sent.shift()!.resolve([OutcomeCode.REJECTION, [code], 0]);
      await assert.rejects(ended, { code });
    });
  }

  it('wait for the version that may have their query', async () => {
    const { world, sent, open, answer } = setUp({ queries: [], awaitedVersion: 2 });
    const { values } = open();
    sent.shift()!.resolve([OutcomeCode.FAILURE, ['UNKNOWN_CALL', 'no such query']]);
    await world.settleUntil(() => sent.length > 0, 2e9);
    await answer(1);
    assert.deepEqual(values, [1]);
  });

  it('give a new reader no result that was requested before it came', async () => {
    const { open, answer } = setUp();
    const [early, late] = [open(), open()];
    await answer('old');
    await answer('new');
    await answer('new');
    assert.deepEqual([early.values, late.values], [['old', 'new'], ['new']]);
  });

  it('leave room for commands by limiting the results in flight', async () => {
    for (const [length, inFlight] of [
      [1, 32],
      [40_000, 2],
    ] as const) {
      const { sent, open, answer } = setUp();
      Array.from({ length: 100 }, (_, input) => open(input));
      await answer('x'.repeat(length));
      assert.equal(sent.length, inFlight);
    }
  });
});
