import type { ServiceClient } from 'aeron-ts/kit';
import { defineService, Rejection } from 'aeron-ts/kit';
import type { Draw } from 'aeron-ts/simulation';

// Every member runs this service. Change it!
export const bank = defineService({
  name: 'bank',
  state: () => ({ coins: 20 }),
  commands: {
    deposit(state, amount: number) {
      state.coins += amount;
      return state.coins;
    },
    withdraw(state, amount: number) {
      if (state.coins < amount) throw new Rejection('TOO_FEW');
      state.coins -= amount;
      return state.coins;
    },
  },
});

type Bank = ServiceClient<typeof bank>;

// The client runs this again and again.
export async function workload(client: Bank, draw: Draw) {
  const amount = draw.between(1, 9);
  if (draw.chance(0.7)) await client.deposit(amount);
  else await client.withdraw(amount);
}
