import { defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const account = z.string().min(1).max(50);
const amount = z.bigint().positive().max(1_000_000n);

/** A bank that anybody can reach, so each handler has a validator. They also describe the inputs in /openapi.json. */
export const bank = defineService({
  name: 'bank',
  state: () => ({ accounts: new Map<string, bigint>() }),
  commands: {
    deposit: {
      input: z.object({ account, amount }),
      handle(state, { account, amount }, ctx) {
        const balance = (state.accounts.get(account) ?? 0n) + amount;
        state.accounts.set(account, balance);
        ctx.publish('balances', { account, balance });
        return { balance };
      },
    },
    withdraw: {
      input: z.object({ account, amount }),
      handle(state, { account, amount }, ctx) {
        const before = state.accounts.get(account) ?? 0n;
        if (before < amount) throw new Rejection('INSUFFICIENT_FUNDS', { balance: before });
        const balance = before - amount;
        state.accounts.set(account, balance);
        ctx.publish('balances', { account, balance });
        return { balance };
      },
    },
  },
  queries: { balance: { input: account, handle: (state, account) => state.accounts.get(account) ?? 0n } },
  topics: { balances: topic<{ account: string; balance: bigint }>({ history: 100_000 }) },
});
