import { AeronError } from '../../platform/mod.ts';
import { checkNames, type Following, type FollowOptions, parseCursor, Rejection } from '../definition/mod.ts';

const MAX_BATCH = 500;
const FIRST_DELAY_MS = 100;
const LAST_DELAY_MS = 5000;
/** Errors that another attempt would repeat. */
const FINAL_CODES = ['CONFIGURATION', 'FORBIDDEN_CALL', 'UNAUTHENTICATED', 'UNKNOWN_TOPIC', 'RESULT_TOO_LONG'];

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

interface Source<Topic> {
  follow(topic: Topic, options?: FollowOptions): Following<unknown>;
  readonly closed?: Promise<unknown>;
}

const OPTIONS = {
  topic: true,
  load: true,
  store: true,
  clear: true,
  write: true,
  onError: true,
  signal: true,
} as const;

/**
 * Keeps a table in step with a topic, and rebuilds it from a query at first, after a gap and after a restore. It retries while
 * the database is down, and several processes may run the same projection. Resolves when it is stopped or the client is closed.
 *
 * @throws Rejection or CallError if the service refuses the query or the topic; AeronError CONFIGURATION
 */
export async function project<Row, Db, Key, Topic extends string>(
  client: Source<NoInfer<Topic>>,
  options: ProjectionOptions<Row, Db, Key, Topic>,
): Promise<void> {
  checkNames('project', options, OPTIONS);
  const missing = (['topic', 'load', 'store', 'clear', 'write'] as const).filter((name) => !options[name]);
  if (missing.length > 0) {
    throw new AeronError('CONFIGURATION', `project() needs these options as well: ${missing.join(', ')}`);
  }
  const { topic, onError = (error) => console.error(`The projection of '${topic}' will try again after:`, error) } =
    options;
  const ending = new AbortController();
  const stop = () => ending.abort();
  let failure: unknown;
  void client.closed?.then((reason) => {
    failure = reason;
    stop();
  });
  options.signal?.addEventListener('abort', stop, { signal: ending.signal });
  const projection = new Projection(client, options, ending.signal);
  while (!ending.signal.aborted && !options.signal?.aborted) {
    try {
      await projection.run();
    } catch (error) {
      if (Rejection.is(error) || (AeronError.is(error) && FINAL_CODES.includes(error.code))) {
        failure = error;
        stop();
      } else if (!ending.signal.aborted) {
        onError(error);
      }
    }
    await sleep(Math.min(FIRST_DELAY_MS * 2 ** projection.failures++, LAST_DELAY_MS), ending.signal);
  }
  if (failure !== undefined) {
    throw failure;
  }
}

class Projection<Row, Db, Key, Topic extends string> {
  /** The number of attempts since the last batch was written. */
  failures = 0;
  readonly #client: Source<Topic>;
  readonly #options: ProjectionOptions<Row, Db, Key, Topic>;
  readonly #signal: AbortSignal;
  /** A cursor after which the topic cannot be followed. */
  #lostAt: string | undefined;

  constructor(client: Source<Topic>, options: ProjectionOptions<Row, Db, Key, Topic>, signal: AbortSignal) {
    this.#client = client;
    this.#options = options;
    this.#signal = signal;
  }

  /** Returns when the cursor has become unusable, or another process has advanced it. */
  async run(): Promise<void> {
    const { store } = this.#options;
    const stored = await store.read();
    const isUsable = stored !== undefined && stored !== this.#lostAt && parseCursor(stored) !== undefined;
    const cursor = isUsable ? stored : await store.advance(stored, (db) => this.#rebuild(db));
    if (cursor !== undefined) {
      this.#signal.throwIfAborted();
      await this.#follow(cursor);
    }
  }

  /** Returns the cursor of the first page. Later pages may be newer, but the messages in between lead to the same rows. */
  async #rebuild(db: Db): Promise<string> {
    const { topic, load, clear, write } = this.#options;
    let page = await unlessAborted(load(undefined), this.#signal);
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
      page = await unlessAborted(load(page.next), this.#signal);
    }
  }

  async #follow(after: string): Promise<void> {
    const { topic, store, write } = this.#options;
    const ending = new AbortController();
    const { signal } = ending;
    this.#signal.addEventListener('abort', () => ending.abort(), { signal });
    let cursor: string | undefined = after;
    let isLost = false;
    const lose = () => {
      isLost = true;
      ending.abort();
    };
    try {
      for await (const batch of batchesOf(this.#client.follow(topic, { after, signal, onGap: lose, onReset: lose }))) {
        signal.throwIfAborted();
        cursor = await store.advance(cursor, async (db) => {
          for (const { message } of batch) {
            await write(db, message as Row);
          }
          return batch.at(-1)!.cursor;
        });
        if (cursor === undefined) {
          return;
        }
        this.failures = 0;
      }
    } catch (error) {
      if (!isLost) {
        throw error;
      }
    } finally {
      this.#lostAt = isLost ? cursor : undefined;
      ending.abort();
    }
  }
}

/** Groups the messages that have already arrived, so that they share a transaction. */
async function* batchesOf(following: Following<unknown>) {
  const messages = following[Symbol.asyncIterator]();
  const read = () => {
    const next = messages
      .next()
      .then(({ done, value }) => (done ? undefined : { message: value, cursor: following.cursor! }));
    next.catch(() => {}); // It may fail while a batch is being written.
    return next;
  };
  let next = read();
  try {
    while ((await next) !== undefined) {
      const batch = [];
      const idle = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined)));
      for (let item = await next; item && batch.length < MAX_BATCH; item = await Promise.race([next, idle])) {
        batch.push(item);
        next = read();
      }
      yield batch;
    }
  } finally {
    // Not awaited, because it waits for the pending read, which the caller aborts afterwards.
    messages.return?.().catch(() => {});
  }
}

function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.addEventListener('abort', abort);
    void Promise.resolve(promise)
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
    signal.throwIfAborted();
  });
}

async function sleep(delayMs: number, signal: AbortSignal): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const elapsed = new Promise((resolve) => {
    timer = setTimeout(resolve, delayMs);
  });
  await unlessAborted(elapsed, signal).catch(() => clearTimeout(timer));
}
