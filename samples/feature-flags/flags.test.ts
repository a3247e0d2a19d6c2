import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster } from 'aeron-ts/kit/testing';
import { flagStore } from './flags.ts';
import { decide } from './reader.ts';

const change = (version: number, percent: number) => ({
  name: 'new',
  version,
  rule: { percent, users: [] },
  by: 'eve',
});

describe('The flag store', () => {
  it('refuses a change by an editor who has not seen the last one', () => {
    const store = mockCluster(flagStore);
    const { version } = store.set(change(0, 10));
    assert.throws(() => store.set(change(0, 50)), { code: 'CHANGED' });
    assert.throws(() => store.set(change(version, 101)), { code: 'INVALID_INPUT' });
    store.set({ ...change(version, 0), rule: null });
    store.set(change(0, 20));
    assert.throws(() => store.set(change(version, 50)), { code: 'CHANGED' });
    assert.deepEqual(store.published('flags'), [new Map([['new', { percent: 20, users: [], version: 3 }]])]);
  });

  it('takes a feature from nobody when its share grows', () => {
    const store = mockCluster(flagStore);
    const users = Array.from({ length: 1000 }, (_, number) => `user-${number}`);
    let before: string[] = [];
    for (const [version, percent] of [0, 10, 50, 100].entries()) {
      store.set(change(version, percent));
      const flags = store.all();
      const now = users.filter((user) => decide(flags, 'new', user));
      assert(Math.abs(now.length - 10 * percent) <= (percent % 100 === 0 ? 0 : 40), `${now.length} at ${percent}%`);
      assert(before.every((user) => now.includes(user)));
      before = now;
    }
    assert.equal(decide(store.all(), 'unknown', 'ada'), false);
  });

  it('can send all flags when it is full', () => {
    const store = mockCluster(flagStore);
    const add = (number: number) => {
      const users = Array.from({ length: 10 }, (_, user) => `${number}-${user}`.padEnd(40, 'x'));
      store.set({ name: String(number).padEnd(50, 'x'), version: 0, rule: { percent: 0.1, users }, by: 'eve' });
    };
    for (let number = 0; number < 200; number++) add(number);
    assert.throws(() => add(200), { code: 'TOO_MANY_FLAGS' });
    assert.equal(store.all().size, 200);
  });
});
