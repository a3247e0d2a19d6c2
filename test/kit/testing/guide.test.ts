import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { mockCluster, simulate } from '../../../src/kit/testing/mod.ts';
import { ledger } from '../ledger.ts';

describe('The ledger', () => {
  it('reminds of a transfer after a day', () => {
    const bank = mockCluster(ledger);
    bank.deposit({ account: 'ada', amount: 5n });
    bank.transfer({ from: 'ada', to: 'bob', amount: 2n });
    assert.deepEqual(bank.published('transfers'), [{ from: 'ada', to: 'bob', amount: 2n }]);
    bank.advance('1d');
    assert.equal(bank.state.reminded.length, 1);
    assert.throws(() => bank.transfer({ from: 'ada', to: 'bob', amount: 9n }), { code: 'INSUFFICIENT_FUNDS' });
  });

  it('never lends money, whatever fails', () =>
    simulate(ledger, {
      seeds: 1, // more of them find more, and take longer
      workload: async (client, draw) => {
        const [from, to] = draw.some(['ada', 'bob', 'eve'], 2) as [string, string];
        await client.deposit({ account: from, amount: 5n });
        await client.transfer({ from, to, amount: BigInt(draw.between(1, 20)) });
        assert((await client.balance(to)) >= 0n);
      },
      invariant: ({ accounts }) => [...accounts.values()].every((balance) => balance >= 0n),
    }));
});

describe('docs/build/testing.md', () => {
  it('has the tests above', () => {
    const own = readFileSync(join(ROOT, 'test', 'kit', 'testing', 'guide.test.ts'), 'utf8');
    const program = own.slice(own.indexOf("describe('The ledger'"), own.indexOf("\n\ndescribe('docs"));
    assert(readFileSync(join(ROOT, 'docs/build/testing.md'), 'utf8').includes(program));
  });
});
