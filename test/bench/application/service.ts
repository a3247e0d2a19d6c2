import { defineService, table } from 'aeron-ts/kit';
import { Input, initialState, place, STOCK } from './orders.ts';

const initial = initialState(table);

export const service = defineService({
  name: 'orders',
  state: () => ({ ...initial }),
  commands: {
    add: (state) => ++state.count,
    log(state, _: undefined, ctx) {
      ctx.log.debug('adding', { now: ctx.now });
      return ++state.count;
    },
    store: (_state, bytes: Uint8Array) => bytes.length,
    place: { input: Input, handle: (state, input, ctx) => place(state, input, ctx.now) },
  },
  queries: {
    latest: (state, customer: string) =>
      state.orders.byCustomer.range({ prefix: [customer], reverse: true, limit: 20 }),
    totals: (state) => ({
      count: state.count,
      orders: state.orders.size,
      sold: state.items.range().reduce((sum, { stock }) => sum + STOCK - stock, 0),
    }),
  },
});
