import { defineService, Rejection, topic } from 'aeron-ts/kit';

/** Sells the seats of one evening. A seat is held for two minutes, and free again if it is not paid by then. */
export const shop = defineService({
  name: 'shop',
  state: () => ({ seats: new Map<string, { customer: string; isPaid: boolean }>() }),
  commands: {
    hold(state, { seat, customer }: { seat: string; customer: string }, ctx) {
      const taken = state.seats.get(seat);
      if (taken !== undefined) throw new Rejection('TAKEN', { isPaid: taken.isPaid });
      state.seats.set(seat, { customer, isPaid: false });
      ctx.after('2m', 'expire', seat, { key: seat });
      ctx.publish('changes', { seat, isFree: false });
    },
    pay(state, { seat, customer }: { seat: string; customer: string }, ctx) {
      const held = state.seats.get(seat);
      if (held?.customer !== customer) throw new Rejection('NOT_HELD');
      held.isPaid = true;
      ctx.cancel(seat);
    },
  },
  queries: { isFree: (state, seat: string) => !state.seats.has(seat) },
  timers: {
    expire(state, seat: string, ctx) {
      state.seats.delete(seat);
      ctx.publish('changes', { seat, isFree: true });
    },
  },
  topics: { changes: topic<{ seat: string; isFree: boolean }>({ history: 10_000 }) },
});
