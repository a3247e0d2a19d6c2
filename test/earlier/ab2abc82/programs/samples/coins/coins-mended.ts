import { defineService, Rejection } from 'aeron-ts/kit';

/** The service of coins.ts without its fault. */
export const coins = defineService({
  name: 'coins',
  state: () => ({ accounts: new Map<string, number>() }),
  commands: {
    grant({ accounts }, { to, amount }: { to: string; amount: number }) {
      accounts.set(to, (accounts.get(to) ?? 0) + amount);
    },
    pay({ accounts }, { from, to, amount }: { from: string; to: string; amount: number }) {
      const payer = accounts.get(from) ?? 0;
      if (payer < amount) throw new Rejection('TOO_FEW_COINS', { has: payer });
      accounts.set(from, payer - amount);
      accounts.set(to, (accounts.get(to) ?? 0) + amount);
    },
  },
});
