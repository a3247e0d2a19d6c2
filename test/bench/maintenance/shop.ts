/** What differs between the releases of the shop. */
export interface Variant {
  readonly fee: number;
  /** Each version after the first rewrites all orders in its migration. */
  readonly version?: number;
  readonly hasThirdIndex?: boolean;
}

/** Returns the source of a service with short rows in random order, long rows, timers and a slow query. */
export function shopSource({ fee, version = 1, hasThirdIndex = false }: Variant): string {
  const migration = `(old) => ({ ...old, orders: orders.from(old.orders, (row) => ({ ...row, status: 'v${version}' })) })`;
  return `import { defineService, table } from 'aeron-ts/kit';
    import * as z from 'zod';
    const int = z.number().int();
    const orders = table(z.object({ id: int, owner: z.string(), at: int, price: int, quantity: int, status: z.string() }), {
      key: 'id',
      indexes: { byOwner: ['owner', 'at'], byPrice: 'price', ${hasThirdIndex ? "byTime: 'at'" : ''} },
    });
    const notes = table(z.object({ id: int, text: z.string() }), { key: 'id' });
    const idOf = (number) => Math.imul(number, 0x9e3779b1) >>> 0;
    export const shop = defineService({
      name: 'shop',
      version: ${version},
      migrate: { ${version > 1 ? `${version - 1}: ${migration}` : ''} },
      limits: { maxStateLength: 2 ** 33 },
      state: () => ({ orders, notes, sold: 0 }),
      commands: {
        fill({ orders }, count) {
          for (let number = orders.size; count-- > 0; number++) {
            const id = idOf(number);
            orders.insert({ id, owner: 'user-' + (id % 50000), at: 1.8e12 + number, price: id % 49999, quantity: 1, status: 'open' });
          }
        },
        note: ({ notes }, text) => void notes.insert({ id: notes.size, text }),
        remind(_state, count, ctx) {
          while (count-- > 0) ctx.after('30d', 'expire', count);
        },
        sell(state, _input, ctx) {
          const id = idOf(Math.floor(ctx.random() * state.orders.size));
          state.orders.update(id, { quantity: state.orders.get(id).quantity + 1 });
          return ++state.sold + ${fee};
        },
      },
      timers: { expire() {} },
      queries: {
        /** The quantities exceed the number of orders by what was sold. */
        audit({ orders, sold }) {
          let quantity = 0;
          for (const order of orders) quantity += order.quantity;
          return quantity - orders.size - sold;
        },
        sizes: ({ orders, notes, sold }) => ({ orders: orders.size, notes: notes.size, sold }),
      },
    });`;
}
