import { defineService, Rejection, topic } from 'aeron-ts/kit';
import * as z from 'zod';

/** Types are gone when the program runs, and a client may send anything, so each call has a validator. */
const account = z.string();
const amount = z.bigint().positive();
const transfer = z.object({ from: account, to: account, amount });
export type Transfer = z.infer<typeof transfer>;

/** A deploy is refused if the stored data does not match. */
const stateSchema = z.object({ accounts: z.map(z.string(), z.bigint()) });

/** A bank. Every member runs it, and all have the same accounts. */
export const ledger = defineService({
  name: 'ledger',
  stateSchema,
  state: (): z.infer<typeof stateSchema> => ({ accounts: new Map() }),
  commands: {
    deposit: {
      input: z.object({ account, amount }),
      output: z.object({ balance: z.bigint() }),
      handle(state, { account, amount }) {
        const balance = (state.accounts.get(account) ?? 0n) + amount;
        state.accounts.set(account, balance);
        return { balance };
      },
    },
    transfer: {
      input: transfer,
      output: z.void(),
      rejections: { INSUFFICIENT_FUNDS: z.object({ balance: z.bigint() }) },
      handle(state, { from, to, amount }, ctx) {
        const balance = state.accounts.get(from) ?? 0n;
        if (balance < amount) throw new Rejection('INSUFFICIENT_FUNDS', { balance });
        state.accounts.set(from, balance - amount);
        state.accounts.set(to, (state.accounts.get(to) ?? 0n) + amount);
        ctx.publish('transfers', { from, to, amount });
      },
    },
  },
  queries: {
    balance: {
      input: z.object({ account }),
      output: z.bigint(),
      handle: (state, { account }) => state.accounts.get(account) ?? 0n,
    },
  },
  topics: { transfers: topic<Transfer>() },
});
