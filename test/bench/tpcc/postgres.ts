import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import type { Stage } from '../../interop/stage.ts';
import { until } from '../peers/peer.ts';
import { startPostgres } from '../peers/postgres.ts';
import { type Database, type Transaction, UNKNOWN_ITEM } from './schema.ts';

/** All rows fit into the buffers, no checkpoint falls into the run, and no statement is planned twice. None affects durability. */
const SETTINGS = [
  'shared_buffers=1GB',
  'max_wal_size=8GB',
  'checkpoint_timeout=1h',
  'jit=off',
  'plan_cache_mode=force_generic_plan',
  'random_page_cost=1.1',
];

/** Each transaction is one prepared call of a stored function. */
export async function postgresDatabase(
  stage: Stage,
  program: string,
  connections: number,
): Promise<Database & AsyncDisposable> {
  const { pool, close } = await startPostgres(stage, program, connections, SETTINGS);
  const runFile = (name: string) => pool.query(readFileSync(join(ROOT, 'test/bench/tpcc', name), 'utf8'));
  await runFile('tables.sql');
  return {
    load: (table, rows) =>
      pool.query(`INSERT INTO ${table} SELECT * FROM json_populate_recordset(NULL::${table}, $1)`, [
        JSON.stringify(rows),
      ]),
    async prepare() {
      await runFile('indexes.sql');
      await runFile('functions.sql');
      // Otherwise the load would be vacuumed, replayed and written back during the measurement.
      await pool.query('VACUUM ANALYZE');
      await until('the replay of the load', async () => {
        const { rowCount } = await pool.query(
          'SELECT 1 FROM pg_stat_replication WHERE replay_lsn = pg_current_wal_lsn()',
        );
        return rowCount === 2 || undefined;
      });
      execFileSync('sync');
    },
    async run(transaction) {
      const { name } = transaction;
      const values = valuesOf(transaction);
      const text = `SELECT "${name}"(${values.map((_, index) => `$${index + 1}`)}) AS result`;
      // `pool.query` would reconnect after each rollback.
      const connection = await pool.connect();
      try {
        return (await connection.query({ name, text, values })).rows[0].result;
      } catch (error) {
        if (error instanceof Error && error.message === UNKNOWN_ITEM) {
          return UNKNOWN_ITEM;
        }
        throw error;
      } finally {
        connection.release();
      }
    },
    // In JSON, 64-bit integers arrive as numbers.
    read: async (table) =>
      (await pool.query(`SELECT to_json(${table}.*) AS row FROM ${table}`)).rows.map(({ row }) => row),
    [Symbol.asyncDispose]: close,
  };
}

function valuesOf({ name, input }: Transaction): unknown[] {
  switch (name) {
    case 'newOrder': {
      const columns = (['item', 'supplier', 'quantity'] as const).map((field) =>
        input.lines.map((line) => line[field]),
      );
      return [input.w, input.d, input.c, ...columns];
    }
    case 'payment':
      return [input.w, input.d, input.cw, input.cd, input.c, input.last, input.amount];
    case 'orderStatus':
      return [input.w, input.d, input.c, input.last];
    case 'delivery':
      return [input.w, input.carrier];
    case 'stockLevel':
      return [input.w, input.d, input.threshold];
  }
}
