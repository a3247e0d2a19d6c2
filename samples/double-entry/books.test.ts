import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { books, type Transfer } from './books.ts';

const pay = (from: string, to: string, amount: bigint): Transfer => ({ from, to, amount, reference: '' });

/** Opens books in which ada has 100 cents. */
function opened() {
  const ledger = mockCluster(books);
  ledger.open({ account: 'bank', currency: 'EUR', isExternal: true });
  for (const account of ['ada', 'bob']) ledger.open({ account, currency: 'EUR' });
  ledger.post([pay('bank', 'ada', 100n)]);
  return ledger;
}

describe('The books', () => {
  it('book all transfers of a posting, or none', () => {
    const ledger = opened();
    assert.throws(() => ledger.post([pay('ada', 'bob', 60n), pay('ada', 'bank', 60n)]), { code: 'INSUFFICIENT_FUNDS' });
    assert.equal(ledger.account('bob').balance, 0n);
    assert.deepEqual(ledger.post([pay('ada', 'bob', 60n), pay('bob', 'bank', 10n)]), [2, 3]);
    assert.equal(ledger.account('bob').balance, 50n);
    assert.equal(ledger.published('journal').length, 3);
  });

  it('keep held money from being spent, and book what is captured once', () => {
    const ledger = opened();
    const { hold } = ledger.hold(pay('ada', 'bob', 80n));
    assert.throws(() => ledger.post([pay('ada', 'bank', 21n)]), { details: { account: 'ada', available: 20n } });
    assert.throws(() => ledger.capture({ hold, amount: 81n }), { code: 'MORE_THAN_HELD' });
    ledger.capture({ hold, amount: 70n });
    assert.throws(() => ledger.capture({ hold, amount: 1n }), { code: 'UNKNOWN_HOLD' });
    assert.deepEqual(ledger.account('ada'), { currency: 'EUR', isExternal: false, balance: 30n, held: 0n });
    assert.deepEqual(ledger.timers, []);
  });

  it('free a hold that is released, or not captured within a week', () => {
    const ledger = opened();
    ledger.release(ledger.hold(pay('ada', 'bob', 50n)));
    ledger.hold(pay('ada', 'bob', 80n));
    ledger.advance('7d');
    assert.deepEqual([ledger.account('ada').held, ledger.state.holds.size], [0n, 0]);
  });

  it('reject transfers that make no sense', () => {
    const ledger = opened();
    ledger.open({ account: 'eve', currency: 'USD' });
    assert.throws(() => ledger.open({ account: 'ada', currency: 'EUR', isExternal: true }), { code: 'ACCOUNT_EXISTS' });
    assert.throws(() => ledger.post([pay('bob', 'ada', -1n)]), { code: 'INVALID_INPUT' });
    assert.throws(() => ledger.post([pay('ada', 'ada', 1n)]), { code: 'INVALID_INPUT' });
    assert.throws(() => ledger.post([pay('ada', 'dan', 1n)]), { code: 'UNKNOWN_ACCOUNT' });
    assert.throws(() => ledger.hold(pay('ada', 'eve', 1n)), { code: 'DIFFERENT_CURRENCIES' });
  });

  it('add up to zero, and lend nothing, whichever members fail', () =>
    simulate(books, {
      // More seeds, steps and kinds of faults find more, and take longer.
      seeds: 1,
      faults: ['kill'],
      steps: 2,
      workload: async (ledger, draw) => {
        const [from, to] = draw.some(['bank', 'ada', 'bob'], 2) as [string, string];
        for (const account of ['bank', 'ada', 'bob']) {
          await ledger.open({ account, currency: 'EUR', isExternal: account === 'bank' });
        }
        await ledger.post([pay('bank', 'ada', 3n)]);
        const { hold } = await ledger.hold(pay(from, to, 5n));
        await ledger.capture({ hold, amount: BigInt(draw.between(1, 6)) });
      },
      invariant: ({ accounts }) =>
        [...accounts.values()].reduce((sum, { balance }) => sum + balance, 0n) === 0n &&
        [...accounts.values()].every(({ isExternal, balance, held }) => isExternal || balance >= held),
    }));
});
