import { execFileSync } from 'node:child_process';
import type { Stage } from '../../interop/stage.ts';
import { startPostgres } from '../peers/postgres.ts';
import { CATALOG, type Order, STOCK } from './orders.ts';
import type { Shop } from './phases.ts';

/** Further calls in flight wait for one of these. */
const CONNECTIONS = 64;
/** Free space in each page keeps updates out of the index. Locking the lower sku first prevents deadlocks. */
const SCHEMA = `
  CREATE TABLE counter (count bigint NOT NULL);
  INSERT INTO counter VALUES (0);
  CREATE TABLE blocks (bytes bytea NOT NULL);
  ALTER TABLE blocks ALTER bytes SET STORAGE EXTERNAL;
  CREATE TABLE items (sku int PRIMARY KEY, name text NOT NULL, price int NOT NULL, stock int NOT NULL CHECK (stock >= 0))
    WITH (fillfactor = 50);
  INSERT INTO items VALUES ${CATALOG.map(({ sku, name, price, stock }) => `(${sku}, '${name}', ${price}, ${stock})`)};
  CREATE TABLE orders (
    id serial PRIMARY KEY, customer varchar(64) NOT NULL, address varchar(200) NOT NULL, lines json NOT NULL,
    at float8 NOT NULL, total int NOT NULL, status text NOT NULL CHECK (status IN ('open', 'paid')));
  CREATE INDEX ON orders (customer, at);
  CREATE INDEX ON orders (status, at);
  ANALYZE items;
  CREATE FUNCTION place(who text, place text, lines json) RETURNS int LANGUAGE plpgsql AS $$
  DECLARE
    line record;
    cost int;
    total int := 0;
  BEGIN
    FOR line IN SELECT * FROM json_to_recordset(lines) AS given(sku int, quantity int) ORDER BY sku LOOP
      UPDATE items SET stock = stock - line.quantity WHERE sku = line.sku RETURNING price INTO STRICT cost;
      total := total + cost * line.quantity;
    END LOOP;
    INSERT INTO orders (customer, address, lines, at, total, status)
      VALUES (who, place, lines, 1000 * date_part('epoch', now()), total, 'open');
    RETURN total;
  END $$`;

/** Each operation is one prepared statement. */
export async function postgresShop(stage: Stage, program: string): Promise<Shop & AsyncDisposable> {
  const { pool, close } = await startPostgres(stage, program, CONNECTIONS);
  await pool.query(SCHEMA);
  // Otherwise the files of the new databases would be written back during the measurement.
  execFileSync('sync');
  const rows = async (name: string, text: string, ...values: unknown[]) =>
    (await pool.query({ name, text, values })).rows;
  let isAnalyzed = false;
  return {
    add: () => rows('add', 'UPDATE counter SET count = count + 1 RETURNING count'),
    place: async ({ customer, address, lines }) =>
      (await rows('place', 'SELECT place($1, $2, $3)', customer, address, JSON.stringify(lines)))[0].place,
    async latest(customer): Promise<Order[]> {
      if (!isAnalyzed) {
        isAnalyzed = true;
        await pool.query('ANALYZE orders');
      }
      return rows('latest', 'SELECT * FROM orders WHERE customer = $1 ORDER BY at DESC LIMIT 20', customer);
    },
    store: async (bytes) =>
      (await rows('store', 'INSERT INTO blocks VALUES ($1) RETURNING octet_length(bytes)', bytes))[0].octet_length,
    totals: async () =>
      (
        await rows(
          'totals',
          `SELECT count::int, (SELECT count(*) FROM orders)::int AS orders, (SELECT sum(${STOCK} - stock) FROM items)::int AS sold FROM counter`,
        )
      )[0],
    [Symbol.asyncDispose]: close,
  };
}
