import type { ProjectionStore } from './options.ts';

/** A connection in a transaction, as the package `pg` provides it. */
export interface SqlConnection {
  query(text: string, values?: unknown[]): Promise<{ readonly rows: Array<Record<string, unknown>> }>;
}

interface Pooled extends SqlConnection {
  on(event: 'error', listener: () => void): unknown;
  off(event: 'error', listener: () => void): unknown;
  release(destroy?: boolean): void;
}

interface Pool {
  connect(): Promise<Pooled>;
  on(event: 'error', listener: () => void): unknown;
}

/**
 * Stores the cursor of a projection in the table `aeron_projections`, which it creates.
 * @param pool a `Pool` of the package `pg`
 * @param name identifies the projection. A new name causes a rebuild.
 */
export function postgresStore(pool: Pool, name: string): ProjectionStore<SqlConnection> {
  pool.on('error', ignore);
  const lockedCursor = async (db: SqlConnection) => {
    await db.query('INSERT INTO aeron_projections (name) VALUES ($1) ON CONFLICT DO NOTHING', [name]);
    const { rows } = await db.query('SELECT cursor FROM aeron_projections WHERE name = $1 FOR UPDATE', [name]);
    return (rows[0]?.cursor ?? undefined) as string | undefined;
  };
  return {
    read: async () => {
      await inTransaction(pool, async (db) => {
        // Concurrent creations would collide despite IF NOT EXISTS.
        await db.query("SELECT pg_advisory_xact_lock(hashtext('aeron_projections'))");
        await db.query('CREATE TABLE IF NOT EXISTS aeron_projections (name text PRIMARY KEY, cursor text)');
      });
      return inTransaction(pool, lockedCursor);
    },
    advance: (from, write) =>
      inTransaction(pool, async (db) => {
        if ((await lockedCursor(db)) !== from) {
          return undefined;
        }
        const cursor = await write(db);
        await db.query('UPDATE aeron_projections SET cursor = $2 WHERE name = $1', [name, cursor]);
        return cursor;
      }),
  };
}

async function inTransaction<Result>(pool: Pool, work: (db: SqlConnection) => Promise<Result>): Promise<Result> {
  const db = await pool.connect();
  db.on('error', ignore);
  try {
    await db.query('BEGIN');
    const result = await work(db);
    await db.query('COMMIT');
    db.off('error', ignore);
    db.release();
    return result;
  } catch (error) {
    db.release(true); // Closing the connection rolls back.
    throw error;
  }
}

/** A lost connection fails its next query. Without a listener, it would crash the process instead. */
function ignore(): void {}
