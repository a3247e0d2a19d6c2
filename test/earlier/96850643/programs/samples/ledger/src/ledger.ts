import { defineService, Rejection, topic } from 'aeron-ts/kit';
import * as z from 'zod';

export interface Transfer {
  from: string;
  to: string;
  amount: bigint;
}

/** A deploy is refused if the stored data does not match. */
const stateSchema = z.object({ accounts: z.map(z.string(), z.bigint()) });

/** A bank. Every member runs it, and all have the same accounts. */
export const ledger = defineService({
  name: 'ledger',
  stateSchema,
  state: (): z.infer<typeof stateSchema> => ({ accounts: new Map() }),
  commands: {
    deposit(state, { account, amount }: { account: string; amount: bigint }) {
      checkAccounts(account);
      checkAmount(amount);
      const balance = (state.accounts.get(account) ?? 0n) + amount;
      state.accounts.set(account, balance);
      return { balance };
    },
    transfer(state, { from, to, amount }: Transfer, ctx) {
      checkAccounts(from, to);
      checkAmount(amount);
      const balance = state.accounts.get(from) ?? 0n;
      if (balance < amount) throw new Rejection('INSUFFICIENT_FUNDS', { balance });
      state.accounts.set(from, balance - amount);
      state.accounts.set(to, (state.accounts.get(to) ?? 0n) + amount);
      ctx.publish('transfers', { from, to, amount });
    },
  },
  queries: {
    balance: (state, account: string) => state.accounts.get(account) ?? 0n,
  },
  topics: { transfers: topic<Transfer>() },
  // A migration that loses data is refused unless it is listed here, as in { 1: ['accounts[]'] }.
  drops: {},
});

/** Types are gone when the program runs, and a client may send anything. */
function checkAmount(amount: unknown): void {
  if (typeof amount !== 'bigint' || amount <= 0n) throw new Rejection('INVALID_AMOUNT', 'must be a bigint above 0');
}

function checkAccounts(...names: unknown[]): void {
  if (names.some((name) => typeof name !== 'string')) throw new Rejection('INVALID_ACCOUNT', 'must be a string');
}
