import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';

const counter = (step: number, more = {}) =>
  defineService({
    name: 'counter',
    state: () => ({ count: 0 }),
    commands: { add: (state) => (state.count += step) },
    ...more,
  });
const rehearse = (next: ReturnType<typeof counter>, more = {}) =>
  simulate(next, {
    previous: counter(1),
    deploy: true,
    seeds: 1,
    clients: 1,
    steps: 1,
    faults: [],
    workload: (client) => client.add(),
    ...more,
  });

describe('A deploy in simulate()', () => {
  it('switches under faults, without another version', async () => {
    let highest = 0;
    const invariant = ({ count }: { count: number }) => (highest = count);
    await rehearse(counter(1000), { seeds: 2, clients: 2, steps: 8, faults: undefined, invariant });
    assert(highest > 1000 && highest % 1000 > 0, `${highest}`);
  });

  it('lets the new code change rows that a query of the old code has scanned', async () => {
    const rows = (step: number) =>
      defineService({
        name: 'rows',
        state: () => ({ added: [] as object[], rows: Array.from({ length: 120 }, () => ({ count: 0 })) }),
        commands: {
          add(state, index: number) {
            state.added.push({});
            return (state.rows[index]!.count += step);
          },
        },
        queries: { all: (state) => state },
      });
    let highest = 0;
    await simulate(rows(1000), {
      previous: rows(1),
      deploy: true,
      seeds: 1,
      clients: 1,
      steps: 8,
      faults: [],
      async workload(client) {
        highest = await client.add(110);
        assert.equal((await client.all()).rows[110]!.count, highest);
      },
    });
    assert(highest > 2000 && highest % 1000 > 0, `${highest}`);
  });

  it('fails if the cluster would refuse it', () =>
    assert.rejects(rehearse(counter(1, { state: () => ({ sum: 0 }) })), /state\.count is stored/));

  it('checks the invariant after the migration', () =>
    assert.rejects(
      rehearse(counter(1, { version: 2, migrate: { 1: () => ({ count: -1 }) }, drops: { 1: ['count'] } }), {
        invariant: ({ count }: { count: number }) => count >= 0,
      }),
      /does not hold after the migration to version 2/,
    ));
});
