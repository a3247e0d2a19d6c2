import { defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const account = z.string().min(1).max(50);
const amount = z.bigint().positive().max(1_000_000n);

/**
 * A bank of play money that anybody may use; the lobby sample has a login. A handler without `access` would be denied. The
 * validators also describe the inputs in /openapi.json.
 */
export const bank = defineService({
  name: 'bank',
  state: () => ({ accounts: new Map<string, bigint>() }),
  commands: {
    deposit: {
      access: 'anyone',
      input: z.object({ account, amount }),
      handle(state, { account, amount }, ctx) {
        const balance = (state.accounts.get(account) ?? 0n) + amount;
        state.accounts.set(account, balance);
        ctx.publish('balances', { account, balance });
        return { balance };
      },
    },
    withdraw: {
      access: 'anyone',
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
  queries: {
    balance: { access: 'anyone', input: account, handle: (state, account) => state.accounts.get(account) ?? 0n },
  },
  topics: { balances: topic<{ account: string; balance: bigint }>({ access: 'anyone', history: 100_000 }) },
});
