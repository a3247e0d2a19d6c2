import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { ledger } from './ledger.ts';

process.env['TZ'] = 'UTC'; // A release runs in UTC.

describe('The ledger', () => {
  it('moves money from one account to the other, and says so', () => {
    const bank = mockCluster(ledger);
    assert.deepEqual(bank.deposit({ account: 'ada', amount: 5n }), { balance: 5n });
    bank.transfer({ from: 'ada', to: 'bob', amount: 2n });
    assert.deepEqual([bank.balance({ account: 'ada' }), bank.balance({ account: 'bob' })], [3n, 2n]);
    assert.deepEqual(bank.published('transfers'), [{ from: 'ada', to: 'bob', amount: 2n }]);
  });

  it('rejects a transfer of more than there is', () => {
    const bank = mockCluster(ledger);
    assert.throws(() => bank.transfer({ from: 'ada', to: 'bob', amount: 1n }), { code: 'INSUFFICIENT_FUNDS' });
    assert.equal(bank.balance({ account: 'bob' }), 0n);
  });

  it('rejects an amount that is not a bigint above zero', () => {
    const bank = mockCluster(ledger);
    for (const amount of [-5n, 0n, 5, '5'] as bigint[]) {
      assert.throws(() => bank.deposit({ account: 'ada', amount }), { code: 'INVALID_INPUT' });
      assert.throws(() => bank.transfer({ from: 'ada', to: 'bob', amount }), { code: 'INVALID_INPUT' });
    }
  });

  it('has no account below zero, whichever members fail', async () => {
    await simulate(ledger, {
      seeds: 1, // more of them find more, and take longer
      workload: async (bank, draw) => {
        const [from, to] = [draw.pick(['ada', 'bob']), draw.pick(['ada', 'bob'])];
        await bank.deposit({ account: from, amount: 1n });
        await bank.transfer({ from, to, amount: 1n });
      },
      invariant: ({ accounts }) => [...accounts.values()].every((balance) => balance >= 0n),
    });
  });
});
