import { AeronError } from '../../platform/mod.ts';
import { checkNames } from '../../platform/options/mod.ts';
import type { AnyHandler, Context } from './handler.ts';
import type { Topic } from './topic.ts';
import { topicCursor } from './topic-cursor.ts';

const ROWS_QUERY = 'aeron:rows:';
const IS_OF_TABLE: unique symbol = Symbol.for('aeron-ts.table-topic');
/** The key of the method of a context that answers a `RowsQuestion`. */
export const TABLE_ROWS: unique symbol = Symbol.for('aeron-ts.table-rows');

/** A write to a table. After a delete, `row` is the row as it was. */
export interface RowChange<Row> {
  readonly kind: 'insert' | 'update' | 'delete';
  readonly row: Readonly<Row>;
}

/** The place of a copy that is being filled: it has the rows up to the encoded key `after`, as they were at `cursor`. */
export interface RowsQuestion {
  readonly cursor: string;
  readonly after: string;
}

/** The changes that bring a copy to its next place. Null if the topic no longer has those since its cursor. */
export type RowsAnswer<Row> =
  (RowsQuestion & { readonly changes: readonly RowChange<Row>[]; readonly isComplete: boolean }) | null;

/**
 * Declares a topic that publishes every write to the table of the same name, for `project` and `follow`.
 *
 *     topics: { orders: tableTopic<Order>({ access: 'client' }) }
 *
 * @param options `history` is 10,000 by default, of which at most 32 MiB are kept. A subscriber may read all rows, so there is no `when`.
 * @throws AeronError INVALID_DEFINITION
 */
export function tableTopic<Row>(options: Partial<Pick<Topic, 'access' | 'history'>> = {}): Topic<RowChange<Row>> {
  checkNames('tableTopic()', options, { access: true, history: true }, 'INVALID_DEFINITION');
  return Object.assign({ history: 10_000, ...options }, { [IS_OF_TABLE]: true });
}

export function isTableTopic(topic: Topic | undefined): boolean {
  return IS_OF_TABLE in Object(topic);
}

/** The query that gives a new subscriber the rows of a table. */
export function rowsQueryOf(table: string): string {
  return ROWS_QUERY + table;
}

export function isRowsQuery(name: unknown): boolean {
  return typeof name === 'string' && name.startsWith(ROWS_QUERY);
}

/** Returns queries with one more for each table that can be followed, under its topic's access rule; undefined if none can. */
export function withRowsQueries(queries: object, topics: Readonly<Record<string, Topic>>): object | undefined {
  const added = Object.entries(topics)
    .filter(([, topic]) => isTableTopic(topic))
    .map(([name, { access }]): [string, AnyHandler] => {
      const handle = (_state: unknown, input: unknown, context: Context): unknown =>
        Reflect.get(context, TABLE_ROWS).call(context, name, topicCursor(context, name), input);
      return [rowsQueryOf(name), access === undefined ? handle : { access, handle }];
    });
  return added.length === 0 ? undefined : { ...queries, ...Object.fromEntries(added) };
}

export function notFollowed(table: string): AeronError {
  return new AeronError(
    'UNKNOWN_TOPIC',
    `table '${table}' cannot be followed; add \`topics: { ${table}: tableTopic() }\` to the service, and deploy it. The client must be one of connect() or standby(), not of a gateway`,
  );
}
