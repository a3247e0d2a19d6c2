/** The data and the rules of an order, as the guides teach them. */
import { Rejection, type table } from 'aeron-ts/kit';
import { z } from 'zod';

const Line = z.object({ sku: z.number().int(), quantity: z.number().int().positive() });
export const Input = z.object({
  customer: z.string().max(64),
  address: z.string().max(200),
  lines: z.array(Line).max(50),
});
const Order = Input.extend({ id: z.number(), at: z.number(), total: z.number(), status: z.enum(['open', 'paid']) });
const Item = z.object({ sku: z.number(), name: z.string(), price: z.number(), stock: z.number() });

export type Input = z.infer<typeof Input>;
export type Order = z.infer<typeof Order>;

export const CUSTOMERS = 500;
export const STOCK = 1e9;
export const CATALOG = Array.from({ length: 1000 }, (_, sku) => ({
  sku,
  name: `Item number ${sku}`,
  price: 100 + sku,
  stock: STOCK,
}));

/** @param declare `table` of the package or of its modules */
export function initialState(declare: typeof table) {
  return {
    items: declare(Item, { key: 'sku' }).from(CATALOG),
    orders: declare(Order, { key: 'id', indexes: { byCustomer: ['customer', 'at'], byStatus: ['status', 'at'] } }),
    lastId: 0,
    count: 0,
  };
}

/** Returns the total. */
export function place(state: ReturnType<typeof initialState>, input: Input, at: number): number {
  let total = 0;
  for (const { sku, quantity } of input.lines) {
    const item = state.items.get(sku);
    if (item === undefined || item.stock < quantity) {
      throw new Rejection('OUT_OF_STOCK');
    }
    state.items.update(sku, { stock: item.stock - quantity });
    total += item.price * quantity;
  }
  return state.orders.insert({ ...input, id: ++state.lastId, at, total, status: 'open' }).total;
}

/** Each order takes two pieces of three items. */
export function nthOrder(n: number): Input {
  return {
    customer: `customer-${n % CUSTOMERS}`,
    address: `${n} Harbour Street, Second Floor, 12345 Northtown`,
    lines: [1, 7, 31].map((step) => ({ sku: (n * step) % CATALOG.length, quantity: 2 })),
  };
}

export function totalOf({ lines }: Input): number {
  return lines.reduce((sum, { sku, quantity }) => sum + quantity * CATALOG[sku]!.price, 0);
}
