/** Keeps the orders in Postgres, for reports: `DATABASE_URL=postgres://localhost/shop node src/projection.ts`. */
import { connect, postgresStore, project } from 'aeron-ts/kit';
import pg from 'pg';
import { keyOf, members } from './members.ts';
import type { shop } from './shop.ts';

const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'] });
const client = await connect<typeof shop>({ members, service: 'shop', credentials: keyOf('client') });
console.log(`the projection has started: process ${process.pid}`);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, client.close);

await project(client, {
  table: 'orders',
  store: postgresStore(pool, 'orders'),
  clear: (db) =>
    db.query(`CREATE TABLE IF NOT EXISTS orders
                (id bigint PRIMARY KEY, customer text, seats text[], amount integer, status text, charge_id text);
              DELETE FROM orders`),
  write: (db, { id, user, seats, amount, status, chargeId }) =>
    db.query(
      `INSERT INTO orders VALUES ($1, $2, $3, $4, $5, $6)
       ON CONFLICT (id) DO UPDATE SET customer = $2, seats = $3, amount = $4, status = $5, charge_id = $6`,
      // Postgres refuses text that contains NUL, and one such name would block all later orders.
      [id, user.replaceAll('\0', '\uFFFD'), seats, amount, status, chargeId],
    ),
  remove: (db, { id }) => db.query('DELETE FROM orders WHERE id = $1', [id]),
});
await pool.end();
