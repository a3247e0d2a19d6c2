import { type Database, deliveredOrders, type Row, type Scale } from './schema.ts';

const NAMES = ['warehouses', 'districts', 'customers', 'history', 'orders', 'pending', 'lines'] as const;
export type Tables = { readonly [Name in (typeof NAMES)[number]]: Row<Name>[] };

/** What the client was told: the numbers of committed new orders and payments. */
export interface Acknowledged {
  orders: number;
  payments: number;
}

/** Reads the tables that the conditions are about, so that the same code judges every system. */
export async function readTables(database: Database): Promise<Tables> {
  return Object.fromEntries(await Promise.all(NAMES.map(async (name) => [name, await database.read(name)]))) as Tables;
}

/**
 * Returns the consistency conditions of clause 3.3.2 that the rows break, by number, and 'acknowledged' if transactions are missing
 * or were applied twice. Condition 11 is adjusted for deliveries: as specified, it only holds before the first.
 */
export function brokenConditions(tables: Tables, scale: Scale, acknowledged: Acknowledged): string[] {
  const initialCount = tables.districts.length * scale.customers;
  const holds = {
    ...checkWarehouses(tables),
    ...checkDistricts(tables, scale),
    ...checkOrders(tables),
    ...checkCustomers(tables),
    acknowledged:
      tables.orders.length === initialCount + acknowledged.orders &&
      tables.history.length === initialCount + acknowledged.payments,
  };
  return Object.entries(holds).flatMap(([condition, isTrue]) => (isTrue ? [] : condition));
}

type Verdicts = Record<number, boolean>;

function checkWarehouses({ warehouses, districts, history }: Tables): Verdicts {
  const districtsOf = grouped(districts, ({ w }) => keyOf(w));
  const paymentsOf = grouped(history, ({ w }) => keyOf(w));
  return {
    1: warehouses.every(({ id, ytd }) => ytd === sum(districtsOf(id), 'ytd')),
    8: warehouses.every(({ id, ytd }) => ytd === sum(paymentsOf(id), 'amount')),
  };
}

function checkDistricts(tables: Tables, scale: Scale): Verdicts {
  const byDistrict = <T extends { w: number; d: number }>(rows: T[]) => grouped(rows, ({ w, d }) => keyOf(w, d));
  const [ordersOf, pendingOf, linesOf] = [
    byDistrict(tables.orders),
    byDistrict(tables.pending),
    byDistrict(tables.lines),
  ];
  const [paymentsOf, customersOf] = [byDistrict(tables.history), byDistrict(tables.customers)];
  const all = tables.districts.map(({ w, id, next, ytd }) => ({
    lastId: next - 1,
    ytd,
    orders: ordersOf(w, id).sort((a, b) => a.id - b.id),
    pending: pendingOf(w, id)
      .map(({ o }) => o)
      .sort((a, b) => a - b),
    lineCount: linesOf(w, id).length,
    paid: sum(paymentsOf(w, id), 'amount'),
    deliveries: sum(customersOf(w, id), 'deliveries'),
  }));
  return {
    2: all.every(
      ({ lastId, orders, pending }) => orders.at(-1)?.id === lastId && (pending.at(-1) ?? lastId) === lastId,
    ),
    3: all.every(({ pending }) => pending.every((o, index) => o === pending[0]! + index)),
    4: all.every(({ lineCount, orders }) => sum(orders, 'size') === lineCount),
    9: all.every(({ paid, ytd }) => ytd === paid),
    11: all.every(
      ({ deliveries, orders, pending }) => orders.length - pending.length === deliveredOrders(scale) + deliveries,
    ),
  };
}

function checkOrders({ orders, pending, lines }: Tables): Verdicts {
  const pendingOf = grouped(pending, ({ w, d, o }) => keyOf(w, d, o));
  const linesOf = grouped(lines, ({ w, d, o }) => keyOf(w, d, o));
  return {
    5: orders.every(({ w, d, id, carrier }) => pendingOf(w, d, id).length === (carrier === null ? 1 : 0)),
    6: orders.every(({ w, d, id, size }) => linesOf(w, d, id).length === size),
    7: orders.every(({ w, d, id, carrier }) =>
      linesOf(w, d, id).every(({ delivered }) => (delivered === null) === (carrier === null)),
    ),
  };
}

function checkCustomers({ customers, history, orders, lines }: Tables): Verdicts {
  const paymentsOf = grouped(history, ({ cw, cd, c }) => keyOf(cw, cd, c));
  const ordersOf = grouped(orders, ({ w, d, c }) => keyOf(w, d, c));
  const deliveredOf = grouped(
    lines.filter(({ delivered }) => delivered !== null),
    ({ w, d, o }) => keyOf(w, d, o),
  );
  const all = customers.map(({ w, d, id, balance, ytd }) => ({
    balance,
    ytd,
    paid: sum(paymentsOf(w, d, id), 'amount'),
    received: sum(
      ordersOf(w, d, id).flatMap((order) => deliveredOf(w, d, order.id)),
      'amount',
    ),
  }));
  return {
    10: all.every(({ balance, paid, received }) => balance === received - paid),
    12: all.every(({ balance, ytd, received }) => balance + ytd === received),
  };
}

function keyOf(w: number, d: number = 0, id: number = 0): number {
  return (id * 100 + d) * 1000 + w;
}

/** Returns a function that finds the rows of a warehouse, of one of its districts, or of an id in that. */
function grouped<T>(rows: readonly T[], keyOfRow: (row: T) => number): (w: number, d?: number, id?: number) => T[] {
  const groups = new Map<number, T[]>();
  for (const row of rows) {
    const key = keyOfRow(row);
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    group.push(row);
  }
  return (w, d, id) => groups.get(keyOf(w, d, id)) ?? [];
}

function sum<Field extends string>(rows: readonly Record<Field, number>[], field: Field): number {
  return rows.reduce((total, row) => total + row[field], 0);
}
