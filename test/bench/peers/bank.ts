import { defineService } from 'aeron-ts/kit';
import { ALL_ACCOUNTS, OPENING_BALANCE, type Transfer } from './workload.ts';

export const bank = defineService({
  name: 'bank',
  state: () => ({ accounts: new Map(ALL_ACCOUNTS.map((account) => [account, OPENING_BALANCE])) }),
  commands: {
    transfer({ accounts }, { from, to, amount }: Transfer) {
      const balance = accounts.get(from)!;
      if (balance < amount) {
        throw new Error('insufficient funds');
      }
      accounts.set(from, balance - amount);
      accounts.set(to, accounts.get(to)! + amount);
    },
  },
  queries: {
    balance: ({ accounts }, account: number) => accounts.get(account)!,
    balances: ({ accounts }) => [...accounts.values()],
  },
});
