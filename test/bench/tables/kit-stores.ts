import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import type { ExclusivePublication } from '../../../src/client/mod.ts';
import { decode, encodeState, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { snapshotOf, writeSnapshot } from '../../../src/kit/host/machine/snapshot-stream.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import {
  describeTables,
  holdPages,
  loadTables,
  mapTables,
  type StoredTable,
  table,
  withDeclaredTables,
} from '../../../src/kit/table/mod.ts';
import { addOrder, KEYS, type Order, orderOf } from './orders.ts';
import { RANGE_LENGTH, type Store } from './store.ts';

export function tableStore(rows: number): Store {
  const initial = { orders: table((row: Order) => row, KEYS) };
  const state = new TrackedState(initial);
  for (let i = 0; i < rows; i++) {
    state.raw.orders.insert(orderOf(i, rows));
  }
  return {
    get: (id) => query(state, ({ orders }) => addOrder(0, orders.get(id)!)),
    insert: (order) => command(state, ({ orders }) => orders.insert(order)),
    setQuantity: (id, quantity) => command(state, ({ orders }) => orders.update(id, { quantity })),
    setPrice: (id, price) => command(state, ({ orders }) => orders.update(id, { price })),
    range: (owner) =>
      query(state, ({ orders }) => sumOf(orders.byOwner.range({ prefix: [owner], limit: RANGE_LENGTH }))),
    count: (owner) => query(state, ({ orders }) => orders.byOwner.count({ prefix: [owner] })),
    scan: () => query(state, ({ orders }) => sumOf(orders)),
    buildIndex() {
      const indexes = { ...KEYS.indexes, byStatus: ['status', 'price'] } as const;
      const next = { orders: table((row: Order) => row, { key: 'id', indexes }) };
      return (withDeclaredTables(state.raw, next) as typeof next).orders.byStatus.count({ prefix: ['open'] });
    },
    save: () => save(state, initial),
  };
}

/** Its indexes are Maps of Sets, so a range has to sort. */
export function mapStore(rows: number): Store {
  const plain = {
    orders: new Map<number, Order>(),
    byOwner: new Map<string, Set<number>>(),
    byPrice: new Map<number, Set<number>>(),
  };
  const insert = ({ orders, byOwner, byPrice }: typeof plain, order: Order): void => {
    orders.set(order.id, order);
    addTo(byOwner, order.owner, order.id);
    addTo(byPrice, order.price, order.id);
  };
  for (let i = 0; i < rows; i++) {
    insert(plain, orderOf(i, rows));
  }
  const state = new TrackedState(plain, NEWEST_FORMAT, true);
  return {
    get: (id) => query(state, ({ orders }) => addOrder(0, orders.get(id)!)),
    insert: (order) => command(state, (all) => insert(all, order)),
    setQuantity: (id, quantity) =>
      command(state, ({ orders }) => {
        orders.get(id)!.quantity = quantity;
      }),
    setPrice: (id, price) =>
      command(state, ({ orders, byPrice }) => {
        const order = orders.get(id)!;
        byPrice.get(order.price)!.delete(id);
        order.price = price;
        addTo(byPrice, price, id);
      }),
    range: (owner) =>
      query(state, ({ orders, byOwner }) => {
        const owned = Array.from(byOwner.get(owner)!, (id) => orders.get(id)!);
        return sumOf(owned.sort((a, b) => a.at - b.at).slice(0, RANGE_LENGTH));
      }),
    count: (owner) => query(state, ({ byOwner }) => byOwner.get(owner)!.size),
    scan: () => query(state, ({ orders }) => sumOf(orders.values())),
    buildIndex() {
      const byStatus = new Map<string, Set<number>>();
      for (const { id, status, price } of plain.orders.values()) {
        addTo(byStatus, `${status} ${price}`, id);
      }
      return [...byStatus].reduce((sum, [key, { size }]) => sum + (key.startsWith('open') ? size : 0), 0);
    },
    save: () => save(state, {}),
  };
}

function addTo<Key>(index: Map<Key, Set<number>>, key: Key, id: number): void {
  if (index.get(key)?.add(id) === undefined) {
    index.set(key, new Set([id]));
  }
}

function sumOf(orders: Iterable<Order>): number {
  let sum = 0;
  for (const order of orders) {
    sum = addOrder(sum, order);
  }
  return sum;
}

function query<State>(state: TrackedState<State>, handler: (state: State) => number): number {
  const result = state.query(handler);
  state.rollback();
  return result;
}

function command<State>(state: TrackedState<State>, handler: (state: State) => unknown): void {
  handler(state.writable);
  state.commit();
}

function save<State extends { orders: { size: number } }>(
  { raw, tables }: TrackedState<State>,
  initial: object,
): () => number {
  const messages: Uint8Array[] = [];
  const publication = {
    maxMessageLength: 1 << 20,
    offer: (buffer: AtomicBuffer, offset: number, length: number) => messages.push(buffer.copyBytes(offset, length)),
  } as unknown as ExclusivePublication;
  const header = { format: NEWEST_FORMAT, service: 'orders', serviceVersion: 1 };
  const encoded = encodeState([mapTables(raw, () => null), describeTables(tables)]);
  Array.from(writeSnapshot(header, encoded, publication, holdPages(tables.values())));
  return () => {
    const { bytes, pages } = snapshotOf(messages);
    const [rest, stored] = decode(bytes) as [unknown, StoredTable[]];
    return (withDeclaredTables(loadTables(rest, stored, pages), initial, true) as State).orders.size;
  };
}
