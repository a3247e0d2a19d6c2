import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, watch } from '../../../src/kit/mod.ts';
import { mockCluster, simulate } from '../../../src/kit/testing/mod.ts';
import { depot, type Item, items } from '../history/depot.ts';

const SHORT = { seeds: 1, clients: 1, steps: 2, members: 1, faults: [] };
const item = (id: number, count = 0): Item => ({ id, count, pin: '' });

describe('A table in mockCluster()', () => {
  it('belongs to one mock, and can be compared', () => {
    const [first, second] = [mockCluster(depot), mockCluster(depot)];
    first.toggle([0, 3]);
    assert.deepEqual([first.state.items.size, second.state.items.size], [3, 0]);
    assert.notDeepEqual(first.state, second.state);
    second.toggle([0, 3]);
    assert.deepEqual(first.state, second.state);
    assert.throws(() => first.add(3), { code: 'ROW_NOT_FOUND' });
  });

  it('updates live queries', async () => {
    const mock = mockCluster(depot);
    mock.toggle([0, 3]);
    const top = watch(mock).top();
    assert.deepEqual((await top.next()).value, [2, 1]);
    mock.add(0);
    assert.deepEqual((await top.next()).value, [0, 2]);
  });
});

describe('A table in simulate()', () => {
  it('survives restarts, and answers slow queries', () =>
    simulate(depot, {
      seeds: 1,
      clients: 2,
      steps: 6,
      faults: ['restart', 'slow queries'],
      async workload(client, draw) {
        await client.toggle([draw.between(0, 20), draw.between(20, 50)]);
        await client.top();
        await client.add(draw.between(0, 50));
      },
      invariant: (state) => state.items.byCount.count() === state.items.size,
    }));

  it('is checked by the invariant', () =>
    assert.rejects(
      simulate(depot, {
        ...SHORT,
        workload: (client) => client.toggle([0, 3]),
        invariant: (state) => !state.items.has(2),
      }),
      /does not hold after command toggle/,
    ));

  it('has the row named in which a member differs', () => {
    let outside = 0;
    const leaky = defineService({
      name: 'leaky',
      state: () => ({ items: items.from([item(1), item(2)]) }),
      commands: { set: (state) => void state.items.update(2, { count: ++outside }) },
    });
    return assert.rejects(
      simulate(leaky, { ...SHORT, workload: (client) => client.set() }),
      /state\.items\.get\(2\)\.count is \d+ instead of \d+/,
    );
  });

  const withMap = defineService({
    name: 'list',
    state: () => ({ items: new Map<number, Item>() }),
    commands: { push: ({ items }) => void items.set(items.size, item(items.size)) },
  });
  const withTable = defineService({
    name: 'list',
    version: 2,
    state: () => ({ items }),
    migrate: { 1: (old: { items: Map<number, Item> }) => ({ items: items.from(old.items) }) },
    commands: { push: ({ items }) => void items.insert(item(items.size)) },
  });
  for (const [name, previous, deploy] of [
    ['a deploy that converts a Map', withMap, true],
    ['a deploy without a migration', withTable, true],
    ['a restart with new code', withTable, false],
  ] as const) {
    it(`keeps its rows in ${name}`, async () => {
      let [pushed, size] = [0, 0];
      await simulate(withTable, {
        ...SHORT,
        previous,
        deploy,
        workload: (client) => client.push().then(() => pushed++),
        invariant: (state) => (size = state.items.size),
      });
      assert.equal(size, pushed);
    });
  }
});
