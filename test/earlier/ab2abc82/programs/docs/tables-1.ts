import { defineService, table } from 'aeron-ts/kit';
import { z } from 'zod';

const Order = z.object({
  id: z.number(),
  owner: z.string(),
  at: z.number(),
  status: z.enum(['open', 'paid']).default('open'),
  invoice: z.string().nullable().default(null),
});

export const orders = table(Order, {
  key: 'id',
  indexes: { byOwner: ['owner', 'at'], byStatus: ['status', 'at'] },
  unique: { byInvoice: 'invoice' },
});

export const sales = defineService({
  name: 'sales',
  state: () => ({ orders, lastId: 0 }),
  commands: {
    place: (state, owner: string, ctx) => state.orders.insert({ id: ++state.lastId, owner, at: ctx.now }),
    pay: (state, { id, invoice }: { id: number; invoice: string }) =>
      state.orders.update(id, { status: 'paid', invoice }),
  },
  queries: {
    ordersOf: (state, { owner, after }: { owner: string; after?: string }) =>
      state.orders.byOwner.page({ prefix: [owner], reverse: true, limit: 20, after }),
    unpaid: (state, before: number) => state.orders.byStatus.count({ prefix: ['open'], lt: before }),
  },
});
