import { AeronError } from '../../platform/mod.ts';
import {
  checkNames,
  type Following,
  type FollowOptions,
  parseCursor,
  Rejection,
  type RowChange,
  type Topic,
  type WithTopics,
} from '../definition/mod.ts';
import { type Feed, tableFeed, topicFeed, type Wait } from './feeds.ts';
import type { ProjectionOptions, ProjectionStore, TableProjectionOptions } from './options.ts';

const MAX_BATCH = 500;
const FIRST_DELAY_MS = 100;
const LAST_DELAY_MS = 5000;
/** Errors that another attempt would repeat. */
const FINAL_CODES = ['CONFIGURATION', 'FORBIDDEN_CALL', 'UNAUTHENTICATED', 'UNKNOWN_TOPIC', 'RESULT_TOO_LONG'];

interface Source<Topic> {
  follow(topic: Topic, options?: FollowOptions): Following<unknown>;
  readonly closed?: Promise<unknown>;
}

type RowOf<Declared> = Declared extends Topic<RowChange<infer Row>> ? Row : never;

const REQUIRED = {
  topic: ['topic', 'load', 'store', 'clear', 'write'],
  table: ['table', 'store', 'clear', 'write', 'remove'],
} as const;

/**
 * Keeps a table of another database equal to a table of the service. It is rebuilt at first, after a gap and after a restore. It
 * retries while the database is down, and several processes may run the same projection. Resolves when it is stopped or the
 * client is closed.
 *
 * @throws Rejection or CallError if the service refuses the topic; AeronError CONFIGURATION, UNKNOWN_TOPIC
 */
export function project<Topics, Db, Table extends keyof Topics & string>(
  client: WithTopics<Topics> & Source<NoInfer<Table>>,
  options: TableProjectionOptions<RowOf<Topics[Table]>, Db, Table>,
): Promise<void>;
/**
 * Does the same for other data, from a query and a topic on which handlers publish each changed row.
 *
 * @throws Rejection or CallError if the service refuses the query or the topic; AeronError CONFIGURATION
 */
export function project<Row, Db, Key, Topic extends string>(
  client: Source<NoInfer<Topic>>,
  options: ProjectionOptions<Row, Db, Key, Topic>,
): Promise<void>;
export async function project<Db>(
  client: Source<string>,
  options: ProjectionOptions<unknown, Db, unknown> | TableProjectionOptions<unknown, Db>,
): Promise<void> {
  const required = REQUIRED['table' in options ? 'table' : 'topic'];
  checkNames('project', options, Object.fromEntries([...required, 'onError', 'signal'].map((name) => [name, true])));
  const missing = required.filter((name) => !Reflect.get(options, name));
  if (missing.length > 0) {
    throw new AeronError('CONFIGURATION', `project() needs these options as well: ${missing.join(', ')}`);
  }
  const ending = new AbortController();
  const wait: Wait = (call) => unlessAborted(call, ending.signal);
  const feed = 'table' in options ? tableFeed(client, options, wait) : topicFeed(options, wait);
  const { onError = (error) => console.error(`The projection of '${feed.topic}' will try again after:`, error) } =
    options;
  const stop = () => ending.abort();
  let failure: unknown;
  // A client for HTTP takes any name for a call.
  void (typeof client.closed === 'function' ? undefined : client.closed)?.then((reason) => {
    failure = reason;
    stop();
  });
  options.signal?.addEventListener('abort', stop, { signal: ending.signal });
  const projection = new Projection(client, feed, options.store, ending.signal);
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

class Projection<Db> {
  /** The number of attempts since the last batch was written. */
  failures = 0;
  readonly #client: Source<string>;
  readonly #feed: Feed<Db>;
  readonly #store: ProjectionStore<Db>;
  readonly #signal: AbortSignal;
  /** A cursor after which the topic cannot be followed. */
  #lostAt: string | undefined;

  constructor(client: Source<string>, feed: Feed<Db>, store: ProjectionStore<Db>, signal: AbortSignal) {
    this.#client = client;
    this.#feed = feed;
    this.#store = withSuffix(store, feed.suffix);
    this.#signal = signal;
  }

  /** Returns when the cursor has become unusable, or another process has advanced it. */
  async run(): Promise<void> {
    const stored = await this.#store.read();
    const isUsable = stored !== undefined && stored !== this.#lostAt && parseCursor(stored) !== undefined;
    const lostAt = stored === this.#lostAt ? stored : undefined;
    const cursor = isUsable ? stored : await this.#store.advance(stored, (db) => this.#feed.rebuild(db, lostAt));
    if (cursor !== undefined) {
      this.failures = lostAt === undefined || cursor === lostAt ? this.failures : 0;
      await this.#feed.check();
      this.#signal.throwIfAborted();
      await this.#follow(cursor).catch(async (error) => {
        await unlessAborted(this.#feed.check(), this.#signal); // It says better why a topic has disappeared.
        throw error;
      });
    }
  }

  async #follow(after: string): Promise<void> {
    const { topic, apply } = this.#feed;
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
        cursor = await this.#store.advance(cursor, async (db) => {
          for (const { message } of batch) {
            await apply(db, message);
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

/** A cursor without the suffix is passed on as one that cannot be parsed, which causes a rebuild. */
function withSuffix<Db>(store: ProjectionStore<Db>, suffix: string): ProjectionStore<Db> {
  const FOREIGN = '?';
  const own = (stored: string | undefined): string | undefined => {
    if (stored?.endsWith(suffix) === false && stored.includes(' ')) {
      throw new AeronError(
        'CONFIGURATION',
        `the store of the projection${suffix} has the cursor ${stored}; give each projection a store with its own name`,
      );
    }
    return stored && (stored.endsWith(suffix) ? stored.slice(0, -suffix.length) : FOREIGN + stored);
  };
  const stored = (cursor: string | undefined): string | undefined =>
    cursor && (cursor.startsWith(FOREIGN) ? cursor.slice(1) : cursor + suffix);
  return suffix === ''
    ? store
    : {
        read: async () => own(await store.read()),
        advance: async (from, write) =>
          own(await store.advance(stored(from), async (db) => (await write(db)) + suffix)),
      };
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
