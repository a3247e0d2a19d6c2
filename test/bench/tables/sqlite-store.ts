import { createRequire } from 'node:module';
import { addOrder, type Order, orderOf } from './orders.ts';
import { RANGE_LENGTH, type Store } from './store.ts';

/** The types of Node.js 20 lack `node:sqlite`. */
interface Database {
  exec(sql: string): void;
  prepare<Row = Order>(
    sql: string,
  ): {
    run(...values: unknown[]): void;
    get(...values: unknown[]): Row;
    all(...values: unknown[]): Row[];
    iterate(): Iterable<Row>;
  };
  serialize(): Uint8Array;
  deserialize(bytes: Uint8Array): void;
}

export function sqliteStore(rows: number): Store {
  const open = (): Database => new (createRequire(import.meta.url)('node:sqlite').DatabaseSync)(':memory:');
  const database = open();
  database.exec(`
    pragma temp_store = memory;
    create table orders (id integer primary key, owner text, at integer, price integer, quantity integer, status text);
    create index byOwner on orders (owner, at);
    create index byPrice on orders (price)`);
  const get = database.prepare('select * from orders where id = ?');
  const insert = database.prepare('insert into orders values (?, ?, ?, ?, ?, ?)');
  const setQuantity = database.prepare('update orders set quantity = ? where id = ?');
  const setPrice = database.prepare('update orders set price = ? where id = ?');
  const range = database.prepare(`select * from orders where owner = ? order by at limit ${RANGE_LENGTH}`);
  const count = database.prepare<{ n: number }>('select count(*) n from orders where owner = ?');
  const store: Store = {
    get: (id) => addOrder(0, get.get(id)),
    insert: ({ id, owner, at, price, quantity, status }) => insert.run(id, owner, at, price, quantity, status),
    setQuantity: (id, quantity) => setQuantity.run(quantity, id),
    setPrice: (id, price) => setPrice.run(price, id),
    range: (owner) => range.all(owner).reduce(addOrder, 0),
    count: (owner) => count.get(owner).n,
    scan() {
      let sum = 0;
      for (const order of database.prepare('select * from orders').iterate()) {
        sum = addOrder(sum, order);
      }
      return sum;
    },
    buildIndex() {
      database.exec('create index byStatus on orders (status, price)');
      return database.prepare<{ n: number }>("select count(*) n from orders where status = 'open'").get().n;
    },
    save() {
      const bytes = database.serialize();
      return () => {
        const loaded = open();
        loaded.deserialize(bytes);
        return loaded.prepare<{ n: number }>('select count(*) n from orders').get().n;
      };
    },
  };
  database.exec('begin');
  for (let i = 0; i < rows; i++) {
    store.insert(orderOf(i, rows));
  }
  database.exec('commit');
  return store;
}
