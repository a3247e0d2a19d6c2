/** A database that stores a cursor atomically with the rows. */
export interface ProjectionStore<Db> {
  /** Returns the stored cursor; undefined if there is none. */
  read(): Promise<string | undefined>;
  /**
   * In one transaction, runs `write` and stores the cursor that it returns. Returns that cursor; or undefined, without running
   * `write`, if the stored one is not `from`, because another process has advanced it.
   */
  advance(from: string | undefined, write: (db: Db) => Promise<string>): Promise<string | undefined>;
}

export interface ProjectionPage<Row, Key> {
  readonly rows: Iterable<Row>;
  /** `topicCursor(ctx, topic)` of the query. */
  readonly cursor: string;
  /** The input for the next page; undefined or null after the last one. */
  readonly next?: Key | null | undefined;
}

export interface ProjectionOptions<Row, Db, Key, Topic extends string = string> {
  /** The topic on which the service publishes the whole row after each change. */
  readonly topic: Topic;
  /** Queries a page of the current rows. The first call gets undefined. */
  readonly load: (next: Key | undefined) => Promise<ProjectionPage<Row, Key>>;
  /** Stores the rows and the cursor, such as `postgresStore`. */
  readonly store: ProjectionStore<Db>;
  /** Empties the table before a rebuild, and creates it if necessary. */
  readonly clear: (db: Db) => Promise<unknown>;
  /** Inserts or replaces a row. */
  readonly write: (db: Db, row: Row) => Promise<unknown>;
  /** Gets each error after which the projection tries again; `console.error` by default. */
  readonly onError?: (error: unknown) => void;
  /** Stops the projection. */
  readonly signal?: AbortSignal | undefined;
}

export interface TableProjectionOptions<Row, Db, Table extends string = string>
  extends Omit<ProjectionOptions<Row, Db, unknown>, 'topic' | 'load'> {
  /** A table of the state that has a `tableTopic`. It replaces `topic` and `load`; the other options stay. */
  readonly table: Table;
  /** Deletes a row. */
  readonly remove: (db: Db, row: Row) => Promise<unknown>;
}
