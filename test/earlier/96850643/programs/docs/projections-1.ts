import { connect, defineService, postgresStore, project, table, tableTopic } from 'aeron-ts/kit';
import pg from 'pg';

type Item = { name: string; count: number };

export const stock = defineService({
  name: 'stock',
  state: () => ({ items: table((item: Item) => item, { key: 'name' }) }),
  topics: { items: tableTopic<Item>() },
  commands: { add: (state, item: Item) => state.items.insert(item) },
});

const client = await connect<typeof stock>({ members: ['localhost:9000'] });
await project(client, {
  table: 'items',
  store: postgresStore(new pg.Pool(), 'items'),
  clear: (db) => db.query('CREATE TABLE IF NOT EXISTS items (name text PRIMARY KEY, count integer); DELETE FROM items'),
  write: (db, { name, count }) =>
    db.query('INSERT INTO items VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET count = $2', [name, count]),
  remove: (db, { name }) => db.query('DELETE FROM items WHERE name = $1', [name]),
});
