import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, Rejection, topicCursor, watch } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';
import { UpgradedCluster } from '../upgrade/upgraded-cluster.ts';
import { collect } from './watched.ts';

let runs = 0;
const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0, other: 0 }),
  commands: {
    add(state, _input: undefined, ctx) {
      ctx.publish('counts', ++state.count);
      return state.count;
    },
    touch: (state) => ++state.other,
  },
  queries: {
    count(state) {
      runs++;
      return state.count;
    },
    plus: (state, n: number) => state.count + n,
    small(state) {
      if (state.count > 1) {
        throw new Rejection('TOO_BIG', state.count);
      }
    },
    time: (_state, _input: undefined, ctx) => ctx.now,
    page: (state, _input: undefined, ctx) => ({ count: state.count, cursor: topicCursor(ctx, 'counts') }),
  },
});

async function start(options: ConstructorParameters<typeof UpgradedCluster>[1]) {
  const cluster = new UpgradedCluster(counter, options);
  const { simulated } = cluster;
  const client = await simulated.connect<typeof counter>();
  return { cluster, simulated, client };
}

describe('live queries in a cluster', () => {
  it('share their work, cost nothing while unaffected, and resume after a failover', async () => {
    const { cluster, simulated, client } = await start({});
    const other = await simulated.connect<typeof counter>();
    const watches = [client, other].map((each) => collect(watch(each).count()));
    const small = collect(watch(client).small());
    const until = (count: number) =>
      simulated.until(`count ${count}`, () => watches.every(({ values }) => values.at(-1) === count));
    await until(0);
    runs = 0;
    await simulated.settled(client.add());
    await until(1);
    await simulated.settled(client.touch());
    await cluster.run(2000);
    assert.equal(runs, 1);

    cluster.kill(cluster.leader);
    await simulated.settled(client.add());
    await until(2);
    await assert.rejects(simulated.settled(small.ended), { code: 'TOO_BIG', details: 2 });
    const times = collect(watch(client).time());
    await simulated.until('the time advances', () => times.values.length === 3);
    await simulated.settled(other.close());
    await watches[1]!.ended;
    assert.deepEqual(watches[1]!.values, [0, 1, 2]);
  });

  it('stay current when a copy answers them', async () => {
    const { cluster, simulated, client } = await start({ hasCopies: true, memberCount: 1 });
    const watches = Array.from({ length: 12 }, (_, n) => collect(watch(client).plus(n)));
    for (let count = 2; count <= 10; count += 2) {
      await simulated.settled(client.add());
      await cluster.run(20);
      await simulated.settled(client.add());
      await cluster.run(2500);
      assert.deepEqual(
        watches.map(({ values }, n) => values.at(-1)! - n),
        new Array(12).fill(count),
      );
    }
    assert.deepEqual(cluster.errors, []);
  });

  it('rerun with new code, and end if it lacks their query or makes it a command', async () => {
    const { cluster, simulated, client } = await start({});
    const [count, small, plus] = [
      collect(watch(client).count()),
      collect(watch(client).small()),
      collect(watch(client).plus(1)),
    ];
    await simulated.settled(client.add());
    const next = defineService({
      name: 'counter',
      version: 2,
      previous: counter,
      state: counter.state,
      commands: { plus: (state) => ++state.count },
      queries: { count: (state) => 100 * state.count },
    });
    await cluster.replace(next);
    await cluster.untilVersion(2);
    await cluster.run(500);
    assert.equal(count.values.at(-1), 100);
    await assert.rejects(simulated.settled(small.ended), { code: 'UNKNOWN_CALL' });
    await assert.rejects(simulated.settled(plus.ended), { code: 'UNKNOWN_CALL' });
    assert.deepEqual(cluster.stateOf(0), { count: 1, other: 0 });
  });

  it('get a cursor after which the topic continues the result', async () => {
    const { simulated, client } = await start({ memberCount: 1 });
    const [, page] = await simulated.settled(Promise.all([client.add(), client.page(), client.add()]));
    assert.match(page.cursor, /^1~/);
    const { values } = collect(client.follow('counts', { after: page.cursor }));
    await simulated.until('a message', () => values.length > 0);
    assert.deepEqual([page.count, values], [1, [2]]);
  });

  it('include own writes and never go backwards under faults', () =>
    simulate(counter, {
      seeds: 1,
      steps: 5,
      async workload(client) {
        let least = (await client.page()).count;
        let left = 4;
        for await (const count of watch(client).count()) {
          assert(count >= least, `${count} after ${least}`);
          least = await client.add();
          if (--left === 0) {
            break;
          }
        }
      },
    }));
});
