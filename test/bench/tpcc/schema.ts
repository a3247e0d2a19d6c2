/** The rows and the inputs of a workload modelled on TPC-C 5.11. Money is in cents, and rates are in 1/10,000. */
import { z } from 'zod';

export const DISTRICTS = 10;

export interface Scale {
  readonly warehouses: number;
  readonly items: number;
  /** In each district, which also begins with one order of each. */
  readonly customers: number;
}

/** What the specification sets for each warehouse. With only one, all payments would wait for the same lock in Postgres. */
export const FULL_SCALE: Scale = { warehouses: 2, items: 100_000, customers: 3000 };

/** The number of orders of a district that are delivered before the first transaction. */
export function deliveredOrders({ customers }: Scale): number {
  return Math.round(0.7 * customers);
}

const int = z.number().int();
const text = (length: number): z.ZodString => z.string().max(length);
const address = { street1: text(20), street2: text(20), city: text(20), state: text(2), zip: text(9) };

/** The field of a stock row for each district. */
export const INFOS = [
  'dist1',
  'dist2',
  'dist3',
  'dist4',
  'dist5',
  'dist6',
  'dist7',
  'dist8',
  'dist9',
  'dist10',
] as const;

export function infosOf<T>(make: () => T): Record<(typeof INFOS)[number], T> {
  return Object.fromEntries(INFOS.map((name) => [name, make()])) as Record<(typeof INFOS)[number], T>;
}

/** `w`, `d`, `c` and `o` are the ids of a warehouse, a district, a customer and an order. `cw` and `cd` are a customer's home. */
export const ROWS = {
  items: z.object({ id: int, image: int, name: text(24), price: int, data: text(50) }),
  warehouses: z.object({ id: int, name: text(10), ...address, tax: int, ytd: int }),
  districts: z.object({ w: int, id: int, name: text(10), ...address, tax: int, ytd: int, next: int }),
  stock: z.object({
    w: int,
    item: int,
    quantity: int,
    ...infosOf(() => text(24)),
    ytd: int,
    orders: int,
    remotes: int,
    data: text(50),
  }),
  customers: z.object({
    w: int,
    d: int,
    id: int,
    first: text(16),
    middle: text(2),
    last: text(16),
    ...address,
    phone: text(16),
    since: int,
    credit: z.enum(['GC', 'BC']),
    ceiling: int,
    discount: int,
    balance: int,
    ytd: int,
    payments: int,
    deliveries: int,
    data: text(500),
  }),
  history: z.object({ id: int, cw: int, cd: int, c: int, w: int, d: int, at: int, amount: int, data: text(24) }),
  orders: z.object({
    w: int,
    d: int,
    id: int,
    c: int,
    at: int,
    carrier: int.nullable(),
    size: int,
    local: z.boolean(),
  }),
  pending: z.object({ w: int, d: int, o: int }),
  lines: z.object({
    w: int,
    d: int,
    o: int,
    number: int,
    item: int,
    supplier: int,
    delivered: int.nullable(),
    quantity: int,
    amount: int,
    info: text(24),
  }),
};
export type TableName = keyof typeof ROWS;
export type Row<Name extends TableName> = z.infer<(typeof ROWS)[Name]>;

/** A customer is named either by id or by last name. */
const who = { c: int.optional(), last: text(16).optional() };

export const INPUTS = {
  newOrder: z.object({
    w: int,
    d: int,
    c: int,
    lines: z.array(z.object({ item: int, supplier: int, quantity: int.positive() })).max(15),
  }),
  payment: z.object({ w: int, d: int, cw: int, cd: int, ...who, amount: int.positive() }),
  orderStatus: z.object({ w: int, d: int, ...who }),
  delivery: z.object({ w: int, carrier: int }),
  stockLevel: z.object({ w: int, d: int, threshold: int }),
};
export type Input<Name extends keyof typeof INPUTS> = z.infer<(typeof INPUTS)[Name]>;
export type Transaction = {
  [Name in keyof typeof INPUTS]: { readonly name: Name; readonly input: Input<Name> };
}[keyof typeof INPUTS];

/** The code with which a new order is rolled back. */
export const UNKNOWN_ITEM = 'UNKNOWN_ITEM';

/** The number of rows in a message of up to about 80 kB. */
export function batchSize(table: TableName): number {
  return table === 'customers' || table === 'stock' ? 120 : 500;
}

/** The workload on one system. A write resolves when two machines have synced it. */
export interface Database {
  load(table: TableName, rows: readonly object[]): Promise<unknown>;
  /** Called between the load and the first transaction. */
  prepare?(): Promise<unknown>;
  /** Resolves with `UNKNOWN_ITEM` after a rollback. */
  run(transaction: Transaction): Promise<unknown>;
  read<Name extends TableName>(table: Name): Promise<Row<Name>[]>;
}
