/** The five transactions as the guides teach them: Zod, tables and indexes. functions.sql has the same in PL/pgSQL. */
import { defineService, Rejection, table } from 'aeron-ts/kit';
import { batchSize, INFOS, INPUTS, type Input, ROWS, type Row, type TableName, UNKNOWN_ITEM } from './schema.ts';

const tables = {
  items: table(ROWS.items, { key: 'id' }),
  warehouses: table(ROWS.warehouses, { key: 'id' }),
  districts: table(ROWS.districts, { key: ['w', 'id'] }),
  stock: table(ROWS.stock, { key: ['w', 'item'] }),
  customers: table(ROWS.customers, { key: ['w', 'd', 'id'], indexes: { byName: ['w', 'd', 'last', 'first'] } }),
  history: table(ROWS.history, { key: 'id' }),
  orders: table(ROWS.orders, { key: ['w', 'd', 'id'], indexes: { byCustomer: ['w', 'd', 'c'] } }),
  pending: table(ROWS.pending, { key: ['w', 'd', 'o'] }),
  lines: table(ROWS.lines, { key: ['w', 'd', 'o', 'number'] }),
};
type State = typeof tables;

export const service = defineService({
  name: 'tpcc',
  state: () => ({ ...tables }),
  commands: {
    load(state, { name, rows }: { name: TableName; rows: readonly object[] }) {
      for (const row of rows) {
        // The table validates it.
        state[name].insert(row as never);
      }
    },
    newOrder: { input: INPUTS.newOrder, handle: (state, input, ctx) => newOrder(state, input, ctx.now) },
    payment: { input: INPUTS.payment, handle: (state, input, ctx) => payment(state, input, ctx.now) },
    delivery: {
      input: INPUTS.delivery,
      handle: (state, input, ctx) => INFOS.map((_, index) => deliverOldest(state, input, index + 1, ctx.now)),
    },
  },
  queries: {
    orderStatus: { input: INPUTS.orderStatus, handle: (state, input) => orderStatus(state, input) },
    stockLevel: { input: INPUTS.stockLevel, handle: (state, input) => stockLevel(state, input) },
    page: (state, { name, after }: { name: TableName; after: string | undefined }) =>
      state[name].page({ limit: batchSize(name), after }),
  },
});

function newOrder(state: State, { w, d, c, lines }: Input<'newOrder'>, at: number): object {
  const warehouse = state.warehouses.get(w)!;
  const district = state.districts.get([w, d])!;
  const { last, credit, discount } = state.customers.get([w, d, c])!;
  const o = district.next;
  const local = lines.every(({ supplier }) => supplier === w);
  state.districts.update([w, d], { next: o + 1 });
  state.orders.insert({ w, d, id: o, c, at, carrier: null, size: lines.length, local });
  state.pending.insert({ w, d, o });
  let sum = 0;
  const shown = lines.map(({ item, supplier, quantity }, index) => {
    const found = state.items.get(item);
    if (found === undefined) {
      throw new Rejection(UNKNOWN_ITEM);
    }
    const stock = state.stock.get([supplier, item])!;
    const amount = quantity * found.price;
    const left = stock.quantity - quantity + (stock.quantity - quantity < 10 ? 91 : 0);
    state.stock.update([supplier, item], {
      quantity: left,
      ytd: stock.ytd + quantity,
      orders: stock.orders + 1,
      remotes: stock.remotes + (supplier === w ? 0 : 1),
    });
    const info = stock[INFOS[d - 1]!];
    state.lines.insert({ w, d, o, number: index + 1, item, supplier, delivered: null, quantity, amount, info });
    sum += amount;
    const brand = found.data.includes('ORIGINAL') && stock.data.includes('ORIGINAL') ? 'B' : 'G';
    return { name: found.name, price: found.price, left, brand, amount };
  });
  const total = Math.floor((sum * (10_000 - discount) * (10_000 + warehouse.tax + district.tax)) / 1e8);
  return { o, at, last, credit, discount, taxes: [warehouse.tax, district.tax], total, lines: shown };
}

function payment(state: State, input: Input<'payment'>, at: number): object {
  const { w, d, cw, cd, amount } = input;
  const warehouse = state.warehouses.update(w, { ytd: state.warehouses.get(w)!.ytd + amount });
  const district = state.districts.update([w, d], { ytd: state.districts.get([w, d])!.ytd + amount });
  const { id: c, balance, ytd, payments, credit, data } = customerOf(state, cw, cd, input);
  const note = credit === 'BC' ? `${c} ${cd} ${cw} ${d} ${w} ${amount} ${data}`.slice(0, 500) : undefined;
  const customer = state.customers.update([cw, cd, c], {
    balance: balance - amount,
    ytd: ytd + amount,
    payments: payments + 1,
    data: note,
  });
  const id = state.history.size + 1;
  state.history.insert({ id, cw, cd, c, w, d, at, amount, data: `${warehouse.name}    ${district.name}` });
  const { first, middle, last, phone, since, ceiling, discount } = customer;
  return {
    c,
    at,
    first,
    middle,
    last,
    phone,
    since,
    credit,
    ceiling,
    discount,
    balance: customer.balance,
    data: note?.slice(0, 200) ?? null,
    addresses: [warehouse, district, customer].map((row) => [row.street1, row.street2, row.city, row.state, row.zip]),
  };
}

/** Returns the id of the order; null if the district has no pending one. */
function deliverOldest(state: State, { w, carrier }: Input<'delivery'>, d: number, at: number): number | null {
  const [oldest] = state.pending.range({ prefix: [w, d], limit: 1 });
  if (oldest === undefined) {
    return null;
  }
  const { o } = oldest;
  state.pending.delete([w, d, o]);
  const { c } = state.orders.update([w, d, o], { carrier });
  let sum = 0;
  for (const { number, amount } of state.lines.range({ prefix: [w, d, o] })) {
    state.lines.update([w, d, o, number], { delivered: at });
    sum += amount;
  }
  const { balance, deliveries } = state.customers.get([w, d, c])!;
  state.customers.update([w, d, c], { balance: balance + sum, deliveries: deliveries + 1 });
  return o;
}

function orderStatus(state: State, input: Input<'orderStatus'>): object {
  const { w, d, id: c, first, middle, last, balance } = customerOf(state, input.w, input.d, input);
  const { id: o, at, carrier } = state.orders.byCustomer.range({ prefix: [w, d, c], reverse: true, limit: 1 })[0]!;
  const lines = state.lines
    .range({ prefix: [w, d, o] })
    .map(({ item, supplier, quantity, amount, delivered }) => ({ item, supplier, quantity, amount, delivered }));
  return { c, first, middle, last, balance, o, at, carrier, lines };
}

function stockLevel(state: State, { w, d, threshold }: Input<'stockLevel'>): number {
  const { next } = state.districts.get([w, d])!;
  const items = new Set(state.lines.range({ prefix: [w, d], gte: next - 20, lt: next }).map(({ item }) => item));
  return [...items].filter((item) => state.stock.get([w, item])!.quantity < threshold).length;
}

function customerOf(state: State, w: number, d: number, { c, last }: Input<'orderStatus'>): Row<'customers'> {
  if (c !== undefined) {
    return state.customers.get([w, d, c])!;
  }
  const namesakes = state.customers.byName.range({ prefix: [w, d, last!] });
  return namesakes[Math.ceil(namesakes.length / 2) - 1]!;
}
