import { AeronError } from '../../platform/mod.ts';
import {
  notFollowed,
  parseCursor,
  type RowChange,
  type RowsAnswer,
  type RowsQuestion,
  rowsQueryOf,
} from '../definition/mod.ts';
import type { ProjectionOptions, TableProjectionOptions } from './options.ts';

/** Follows every encoded key. */
const AFTER_ALL_ROWS = '\xff';

/** Ends the wait for a call when the projection is stopped. */
export type Wait = <Result>(call: Promise<Result>) => Promise<Result>;

/** Where a projection gets its rows. */
export interface Feed<Db> {
  readonly topic: string;
  /** Follows the cursor in the store, so that no projection of another table continues there. */
  readonly suffix: string;
  /** Throws unless the messages of the topic are those that `apply` expects. */
  check(): Promise<unknown>;
  /**
   * Brings all rows up to date, and returns the cursor after which the topic continues.
   * @param lostAt the cursor of the present rows, if the subscription has had a gap there
   */
  rebuild(db: Db, lostAt: string | undefined): Promise<string>;
  apply(db: Db, message: unknown): Promise<unknown>;
}

/** Later pages may be newer than the first, but the messages in between lead to the same rows. */
export function topicFeed<Row, Db, Key>(
  { topic, load, clear, write }: ProjectionOptions<Row, Db, Key>,
  wait: Wait,
): Feed<Db> {
  const rebuild = async (db: Db): Promise<string> => {
    let page = await wait(load(undefined));
    const cursor = page?.cursor;
    if (typeof cursor !== 'string' || parseCursor(cursor) === undefined) {
      throw new AeronError(
        'CONFIGURATION',
        `load() of a projection has returned the cursor ${cursor}; return { rows, cursor: topicCursor(ctx, '${topic}') } from the query`,
      );
    }
    await clear(db);
    for (;;) {
      for (const row of page.rows) {
        await write(db, row);
      }
      if (page.next === undefined || page.next === null) {
        return cursor;
      }
      page = await wait(load(page.next));
    }
  };
  return { topic, suffix: '', check: async () => {}, rebuild, apply: (db, message) => write(db, message as Row) };
}

/** A rebuild ends with exactly the rows that the table had at its cursor. */
export function tableFeed<Row, Db>(
  client: object,
  { table, clear, write, remove }: TableProjectionOptions<Row, Db>,
  wait: Wait,
): Feed<Db> {
  const ask = async (question?: RowsQuestion): Promise<RowsAnswer<Row>> => {
    const query = Reflect.get(client, rowsQueryOf(table));
    if (query === undefined) {
      throw notFollowed(table);
    }
    return wait<RowsAnswer<Row>>(query(question)).catch((error) => {
      throw AeronError.hasCode(error, 'UNKNOWN_CALL') ? notFollowed(table) : error;
    });
  };
  const apply = (db: Db, change: unknown): Promise<unknown> => {
    const { kind, row } = change as RowChange<Row>;
    return kind === 'delete' ? remove(db, row) : write(db, row);
  };
  const rebuild = async (db: Db, lostAt: string | undefined): Promise<string> => {
    // A row that is too long for a message of the topic still fits into the result of a query.
    let answer = lostAt === undefined ? null : await ask({ cursor: lostAt, after: AFTER_ALL_ROWS });
    if (answer === null) {
      answer = await ask();
      await clear(db);
    }
    while (answer !== null) {
      const { changes, cursor, after, isComplete } = answer;
      for (const change of changes) {
        await apply(db, change);
      }
      if (isComplete) {
        return cursor;
      }
      answer = await ask({ cursor, after });
    }
    throw new AeronError(
      'TOPIC_GAP',
      `table '${table}' was migrated or restored during a rebuild, or had more writes between two pages than its topic keeps; ` +
        'if this repeats, raise `history` of its tableTopic',
    );
  };
  return { topic: table, suffix: ` of table '${table}'`, check: ask, rebuild, apply };
}
