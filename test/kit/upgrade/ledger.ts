import { defineService } from '../../../src/kit/mod.ts';
import { ledger1 } from './ledger-1.ts';

interface State {
  accounts: Map<string, { balance: bigint; deposits: number }>;
}

export const ledger = defineService({
  name: 'ledger',
  version: 2,
  previous: ledger1,
  state: (): State => ({ accounts: new Map() }),
  commands: {
    deposit(state, { account, amount }: { account: string; amount: bigint }) {
      const { balance, deposits } = state.accounts.get(account) ?? { balance: 0n, deposits: 0 };
      state.accounts.set(account, { balance: balance + amount, deposits: deposits + 1 });
      return { balance: balance + amount };
    },
  },
  queries: {
    balance: (state, account: string) => state.accounts.get(account)?.balance ?? 0n,
    deposits: (state, account: string) => state.accounts.get(account)?.deposits ?? 0,
  },
  migrate: {
    // Version 1 had the balance of each account, and nothing else.
    1: ({ accounts }: { accounts: Map<string, bigint> }): State => ({
      accounts: new Map([...accounts].map(([name, balance]) => [name, { balance, deposits: 0 }])),
    }),
  },
});
