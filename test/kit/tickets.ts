import { defineService } from 'aeron-ts/kit';

export function ticketsAt(price: number) {
  return defineService({
    name: 'tickets',
    state: () => ({ paid: 0 }),
    commands: { buy: (state, count: number) => (state.paid += count * price) },
    queries: { paid: (state) => state.paid },
  });
}
