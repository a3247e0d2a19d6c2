import { type WatchOptions, watch } from '../definition/mod.ts';
import { fromJson, toJson } from '../wire/mod.ts';
import { Store } from './store.ts';

/** Undefined while the query is loading. */
type Shown = { readonly data?: unknown; readonly error?: Error } | undefined;

const MIN_RETRY_MS = 1000;
const MAX_RETRY_MS = 10_000;
/** How long a command waits for a query. After that, the query shows that it is loading instead of older data. */
export const CATCH_UP_MS = 5000;

/** The mounted queries of each client, by their `queryKey`. */
const mounted = new WeakMap<object, Map<string, SharedQuery>>();

export function queryKey(name: string, input: unknown): string {
  return toJson([name, input]);
}

export function findQuery(client: object, key: string | undefined): SharedQuery | undefined {
  return mounted.get(client)?.get(key ?? '');
}

/**
 * Returns one component's view of a query, which stays empty without a key. It shows only values that were read after it has
 * subscribed, because earlier ones may be those of another user.
 */
export function viewQuery(client: object, key: string | undefined): Pick<Store<Shown>, 'get' | 'subscribe'> {
  let joined: SharedQuery | undefined;
  return {
    get: () => joined?.shown.get(),
    subscribe(listener) {
      if (key === undefined) {
        return () => {};
      }
      const queries = mounted.get(client) ?? new Map<string, SharedQuery>();
      const query = queries.get(key) ?? new SharedQuery(client, key);
      mounted.set(client, queries.set(key, query));
      const unsubscribe = query.shown.subscribe(listener);
      const cancel = query.join(() => {
        joined = query;
      });
      return () => {
        joined = undefined;
        cancel();
        unsubscribe();
        if (!query.shown.hasListeners) {
          queries.delete(key);
          query.close();
        }
      };
    },
  };
}

/** Resolves when no query of the client shows data from before the calls that it has finished so far. */
export async function catchUp(client: object): Promise<void> {
  await Promise.all([...(mounted.get(client)?.values() ?? [])].map((query) => query.catchUp()));
}

/**
 * One watch for all components with the same query. A watch is silent when a command leaves its value as it is, so only the first
 * value of a new watch proves that the data is current.
 */
class SharedQuery {
  readonly shown = new Store<Shown>(undefined);
  readonly #client: object;
  readonly #key: string;
  #watch = new AbortController();
  /** The commands and new components that wait for the first value of the current watch. Undefined once it has come. */
  #waiting: Set<() => void> | undefined;
  /** Those that came after that watch began. Restarting for each would starve the query under continuous commands. */
  readonly #later = new Set<() => void>();
  #retry: ReturnType<typeof setTimeout> | undefined;
  #retryMs = MIN_RETRY_MS;
  /** Whether the current watch began in this turn. */
  #isNew = false;

  constructor(client: object, key: string) {
    this.#client = client;
    this.#key = key;
    void this.#read();
  }

  restart(): void {
    this.shown.set(undefined);
    void this.#read();
  }

  close(): void {
    this.#stop();
    this.#release([...(this.#waiting ?? []), ...this.#later]);
    this.#later.clear();
  }

  /** Calls back just before it shows a value that was read from now on. Returns a function that cancels that. */
  join(onCurrent: () => void): () => void {
    this.#waiting === undefined && void this.#read();
    const waiting = this.#isNew ? this.#waiting : this.#later;
    waiting === undefined ? onCurrent() : waiting.add(onCurrent);
    return () => {
      this.#waiting?.delete(onCurrent);
      this.#later.delete(onCurrent);
    };
  }

  catchUp(): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        clearTimeout(timer);
        this.#waiting?.delete(done);
        resolve();
      };
      const timer = setTimeout(() => {
        this.shown.set(undefined);
        this.#later.has(done) && void this.#read();
        done();
      }, CATCH_UP_MS);
      this.#later.add(done);
      this.#waiting === undefined && void this.#read();
    });
  }

  #stop(): void {
    clearTimeout(this.#retry);
    this.#watch.abort();
  }

  #release(commands: Iterable<() => void>): void {
    for (const done of commands) {
      done();
    }
  }

  async #read(): Promise<void> {
    this.#stop();
    this.#watch = new AbortController();
    this.#waiting = new Set([...(this.#waiting ?? []), ...this.#later]);
    this.#later.clear();
    this.#isNew = true;
    queueMicrotask(() => {
      this.#isNew = false;
    });
    const { signal } = this.#watch;
    try {
      const [name, input] = fromJson(this.#key) as [string, unknown];
      const start: (input: unknown, options: WatchOptions) => AsyncIterable<unknown> = Reflect.get(
        watch(this.#client),
        name,
      );
      for await (const data of start(input, { signal })) {
        signal.throwIfAborted();
        this.#onData(data);
      }
      signal.aborted || this.#show(this.shown.get());
    } catch (error) {
      signal.aborted || this.#onError(error as Error);
    }
  }

  #onData(data: unknown): void {
    const shown = this.shown.get();
    const isRepeated = this.#waiting && shown && !shown.error && toJson(shown.data) === toJson(data);
    this.#retryMs = MIN_RETRY_MS;
    this.#show(isRepeated ? shown : { data });
  }

  /** A deploy, a login or a change of the state may remove the cause, and nothing announces that. */
  #onError(error: Error): void {
    if (Reflect.get(Object(error), 'code') !== 'CLOSED') {
      this.#retry = setTimeout(() => void this.#read(), this.#retryMs * (1 + Math.random() / 2));
      this.#retryMs = Math.min(2 * this.#retryMs, MAX_RETRY_MS);
    }
    // An effect that reports the error must not run for each attempt.
    const shown = this.shown.get();
    this.#show(shown?.error !== undefined && `${shown.error}` === `${error}` ? shown : { error });
  }

  #show(shown: Shown): void {
    this.#release(this.#waiting ?? []);
    this.#waiting = undefined;
    this.shown.set(shown);
    this.#later.size > 0 && void this.#read();
  }
}
