import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { locks } from './locks.ts';

describe('The lock service', () => {
  it('gives a lock to one owner at a time, with a greater token for each', () => {
    const store = mockCluster(locks);
    const lease = store.acquire({ lock: 'report', owner: 'ada', leaseMs: 1000 });
    assert.deepEqual(lease, { lock: 'report', token: 1 });
    const bob = { lock: 'report', owner: 'bob', leaseMs: 1000 };
    assert.throws(() => store.acquire(bob), { code: 'LOCKED', details: { owner: 'ada', revision: 1 } });
    store.release(lease);
    assert.equal(store.acquire(bob).token, 2);
  });

  it('frees a lock when its lease ends, unless it was renewed', () => {
    const store = mockCluster(locks);
    const lease = store.acquire({ lock: 'report', owner: 'ada', leaseMs: 1000 });
    store.advance(900);
    store.renew({ lease, leaseMs: 1000 });
    store.advance(999);
    assert.equal(store.state.locks.get('report')?.owner, 'ada');
    store.advance(1);
    assert.equal(store.state.locks.size, 0);
    assert.throws(() => store.renew({ lease, leaseMs: 1000 }), { code: 'LEASE_LOST' });
    assert.deepEqual(store.published('changes').at(-1), { lock: 'report', holder: null });
  });

  it('refuses what the owner before writes under its lease', () => {
    const store = mockCluster(locks);
    const old = store.acquire({ lock: 'report', owner: 'ada', leaseMs: 1000 });
    store.advance(1000);
    const lease = store.acquire({ lock: 'report', owner: 'bob', leaseMs: 1000 });
    store.set({ key: 'page', value: '1', lease });
    assert.throws(() => store.set({ key: 'page', value: '2', lease: old }), { code: 'LEASE_LOST' });
    assert.throws(() => store.release(old), { code: 'LEASE_LOST' });
    assert.equal(store.get('page').value, '1');
  });

  it('writes a key only if it still has the version that the writer has read', () => {
    const store = mockCluster(locks);
    assert.deepEqual(store.set({ key: 'color', value: 'red', version: 0 }), { version: 1 });
    assert.throws(() => store.set({ key: 'color', value: 'blue', version: 0 }), {
      code: 'CHANGED',
      details: { version: 1 },
    });
    store.set({ key: 'color', value: null, version: 1 });
    assert.deepEqual(store.get('color'), { value: null, version: 2 });
    assert.equal(store.all().revision, store.published('changes').length);
  });

  it('rejects a lease without an end', () => {
    const store = mockCluster(locks);
    for (const leaseMs of [0, Infinity, 1e9]) {
      assert.throws(() => store.acquire({ lock: 'report', owner: 'ada', leaseMs }), { code: 'INVALID_LEASE' });
    }
    assert.equal(store.state.locks.size, 0);
  });

  it('loses no step of a counter that is written under a lock, whichever members fail', () =>
    simulate(locks, {
      // More seeds find more, and take longer.
      seeds: 1,
      workload: async (store, draw) => {
        const lease = await store.acquire({ lock: 'counter', owner: 'somebody', leaseMs: draw.between(1, 30) });
        const { value } = await store.get('counter');
        // Some leases end before the work is done.
        for (let reads = draw.between(0, 20); reads > 0; reads--) await store.get('other');
        await store.set({ key: 'counter', value: String(Number(value) + 1), lease });
        await store.release(lease);
      },
      invariant: ({ entries }) => {
        const { value, version } = entries.get('counter') ?? { value: '0', version: 0 };
        assert.equal(value, String(version));
      },
    }));
});
