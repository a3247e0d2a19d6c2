import { CallError, Rejection, type WatchOptions } from '../definition/mod.ts';
import { bytesKey, decode, encode, MAX_WATCHES, OutcomeCode, WATCH_LATER, WATCH_REFRESH_MS } from '../encoding/mod.ts';
import { type Outcome, settle } from './calls.ts';
import { WatchReader } from './watch-reader.ts';

/** The limits for the runs of one query that are in flight, which leave room for commands and their results. */
const MAX_IN_FLIGHT = 32;
const MAX_IN_FLIGHT_LENGTH = 64 * 1024;
/** The maximum number of iterators, including those that share a watch. */
const MAX_READERS = 4 * MAX_WATCHES;
/** The delay before a failed run is repeated. It doubles each time, because such a run may be expensive. */
const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 30_000;
/** Failures of the member or the standby, which say nothing about the query. */
const TEMPORARY: ReadonlySet<unknown> = new Set(['MEMORY_FULL', 'QUERY_FAILED', 'STANDBY_LATE', 'THREAD_ENDED']);
/** Limits that refuse a new watch. One that has had a result may meet them under load, or after a failover. */
const LIMITS: ReadonlySet<unknown> = new Set(['QUERY_TIMEOUT', 'TOO_MANY_WATCHES']);

export interface WatchedQuery {
  readonly id: number;
  readonly name: string;
  /** The encoded call, including its user. */
  readonly call: Uint8Array;
  /** Keeps equal calls apart, such as those with different credentials in a mock. */
  readonly scope: string | undefined;
}

/** Where live queries are run: a cluster, a standby or a mock. */
export interface QuerySource {
  /** Runs a query, and calls one of the functions, possibly at once. */
  run(query: WatchedQuery, answer: (outcome: Outcome) => void, fail: (error: unknown) => void): void;
  unwatch(id: number): void;
  after(delayMs: number, action: () => void): { cancel(): void };
}

interface Watch extends WatchedQuery {
  readonly key: string;
  readonly readers: Set<WatchReader>;
  /** The last result, encoded. It is replaced only by a different one. */
  result: Uint8Array | undefined;
  isStale: boolean;
  isRunning: boolean;
  /** Whether the last run has failed, and the next one waits for `invalidate`. */
  isBackingOff: boolean;
  retryMs: number;
  refresh: { cancel(): void } | undefined;
}

/** The watches of one query that are due. */
interface Lane {
  readonly due: Set<Watch>;
  inFlight: number;
  inFlightLength: number;
  /** The length of the last result, as an estimate for new watches. */
  usualLength: number;
  pause: { cancel(): void } | undefined;
  isPumping: boolean;
}

/**
 * The live queries of a client. No value is buffered: a reader gets the result of a query that was sent after it asked for
 * the next value. So values include all earlier writes and never go backwards, and a reader that does not ask costs nothing.
 */
export class LiveQueries {
  readonly #source: QuerySource;
  readonly #byKey = new Map<string, Watch>();
  readonly #byId = new Map<number, Watch>();
  readonly #lanes = new Map<string, Lane>();
  #lastId = 0;
  #readerCount = 0;

  constructor(source: QuerySource) {
    this.#source = source;
  }

  get isEmpty(): boolean {
    return this.#readerCount === 0;
  }

  /** @param encodeCall called when the iteration starts, which throws what this function throws */
  watch(
    name: string,
    encodeCall: () => Uint8Array,
    options?: WatchOptions,
    scope?: string,
  ): AsyncIterableIterator<unknown> {
    let watch: Watch | undefined;
    const reader: WatchReader = new WatchReader(options?.signal, {
      want: () => {
        watch ??= this.#join(name, encodeCall(), scope, reader);
        if (watch.isStale || reader.last !== watch.result) {
          this.#schedule(watch);
        }
      },
      end: () => {
        if (watch?.readers.delete(reader)) {
          this.#readerCount--;
          this.#review(watch, false);
        }
      },
    });
    return reader;
  }

  /** Repeats these watches, or all, as soon as a reader waits for them. */
  invalidate(ids: Iterable<number> = this.#byId.keys()): void {
    for (const id of ids) {
      const watch = this.#byId.get(id);
      if (watch !== undefined) {
        watch.isStale = true;
        watch.isBackingOff = false;
        this.#review(watch);
      }
    }
  }

  /** Ends all iterations; with an error if there is a `reason`. */
  close(reason: unknown): void {
    for (const { readers } of this.#byId.values()) {
      for (const reader of readers) {
        reader.finish(reason);
      }
    }
    for (const { pause } of this.#lanes.values()) {
      pause?.cancel();
    }
  }

  #join(name: string, call: Uint8Array, scope: string | undefined, reader: WatchReader): Watch {
    const key = bytesKey(call) + (scope ?? '');
    let watch = this.#byKey.get(key);
    if (this.#readerCount >= MAX_READERS || (watch === undefined && this.#byId.size >= MAX_WATCHES)) {
      throw new CallError(
        'TOO_MANY_WATCHES',
        `'${name}' cannot be watched: a client can have ${MAX_WATCHES} different watches and ${MAX_READERS} in all; ` +
          'end those that are no longer needed, with break or their signal',
        { outcome: 'not applied' },
      );
    }
    if (watch === undefined) {
      const id = ++this.#lastId;
      const readers = new Set<WatchReader>();
      watch = {
        id,
        name,
        call,
        scope,
        key,
        readers,
        result: undefined,
        isStale: true,
        isRunning: false,
        isBackingOff: false,
        retryMs: FIRST_RETRY_MS,
        refresh: undefined,
      };
      this.#byKey.set(key, watch);
      this.#byId.set(id, watch);
    }
    watch.readers.add(reader);
    this.#readerCount++;
    return watch;
  }

  /** Removes a watch without readers, and schedules one that a reader waits for. */
  #review(watch: Watch, maySchedule = true): void {
    if (watch.isRunning) {
      return; // A resent query would register the watch again.
    }
    if (watch.readers.size === 0) {
      watch.refresh?.cancel();
      this.#lanes.get(watch.name)?.due.delete(watch);
      this.#byKey.delete(watch.key);
      this.#byId.delete(watch.id);
      this.#source.unwatch(watch.id);
    } else if (
      maySchedule &&
      [...watch.readers].some(({ isWaiting, last }) => isWaiting && (watch.isStale || last !== watch.result))
    ) {
      this.#schedule(watch);
    }
  }

  #schedule(watch: Watch): void {
    if (watch.isRunning || watch.isBackingOff) {
      return;
    }
    const lane = this.#lanes.get(watch.name) ?? {
      due: new Set(),
      inFlight: 0,
      inFlightLength: 0,
      usualLength: MAX_IN_FLIGHT_LENGTH,
      pause: undefined,
      isPumping: false,
    };
    this.#lanes.set(watch.name, lane);
    lane.due.add(watch);
    this.#pump(watch.name, lane);
  }

  #pump(name: string, lane: Lane): void {
    if (lane.isPumping) {
      return;
    }
    lane.isPumping = true;
    for (const watch of lane.due) {
      if (lane.pause !== undefined || lane.inFlight >= MAX_IN_FLIGHT || lane.inFlightLength >= MAX_IN_FLIGHT_LENGTH) {
        break;
      }
      lane.due.delete(watch);
      this.#run(watch, lane);
    }
    lane.isPumping = false;
    if (lane.due.size === 0 && lane.inFlight === 0 && lane.pause === undefined) {
      this.#lanes.delete(name);
    }
  }

  #run(watch: Watch, lane: Lane): void {
    const readers = [...watch.readers].filter(({ isWaiting }) => isWaiting);
    const length = watch.result?.length ?? lane.usualLength;
    watch.isStale = false;
    watch.isRunning = true;
    watch.refresh?.cancel();
    lane.inFlight++;
    lane.inFlightLength += length;
    const end = () => {
      watch.isRunning = false;
      lane.inFlight--;
      lane.inFlightLength -= length;
      this.#review(watch);
      this.#pump(watch.name, lane);
    };
    const fail = (error: unknown) => {
      watch.isStale = true;
      if (isTemporary(error, watch)) {
        watch.isBackingOff = true;
        watch.refresh = this.#source.after(watch.retryMs, () => this.invalidate([watch.id]));
        watch.retryMs = Math.min(2 * watch.retryMs, LAST_RETRY_MS);
      } else {
        for (const reader of readers) {
          reader.finish(error);
        }
      }
      end();
    };
    const answer = (outcome: Outcome) => {
      const [code, value, refreshMs = WATCH_REFRESH_MS] = outcome;
      if (code === OutcomeCode.RESULT) {
        watch.retryMs = FIRST_RETRY_MS;
        lane.usualLength = deliver(watch, value, readers);
        watch.refresh = refreshMs > 0 ? this.#source.after(refreshMs, () => this.invalidate([watch.id])) : undefined;
        end();
      } else if (code === WATCH_LATER) {
        watch.isStale = true;
        lane.pause ??= this.#source.after(Number(value), () => {
          lane.pause = undefined;
          this.#pump(watch.name, lane);
        });
        end();
      } else {
        settle({ isQuery: true, resolve: end, reject: fail }, outcome);
      }
    };
    this.#source.run(watch, answer, fail);
  }
}

function isTemporary(error: unknown, { result }: Watch): boolean {
  const code = Rejection.is(error) ? undefined : (error as Partial<CallError> | undefined)?.code;
  return TEMPORARY.has(code) || (result !== undefined && LIMITS.has(code));
}

/** Gives each reader its own copy of a result, unless it equals the last one that it got. Returns the encoded length. */
function deliver(watch: Watch, value: unknown, readers: readonly WatchReader[]): number {
  const encoded = encode(value);
  const result = watch.result !== undefined && isEqual(watch.result, encoded) ? watch.result : encoded;
  watch.result = result;
  for (const reader of readers) {
    if (reader.last === undefined || !isEqual(reader.last, result)) {
      reader.push(reader === readers[0] ? value : decode(result));
    }
    reader.last = result;
  }
  return result.length;
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a === b || (a.length === b.length && a.every((byte, index) => byte === b[index]));
}

export function notAQuery(name: string, queries: readonly string[]): CallError {
  const text = `'${name}' cannot be watched, because it is not a query of the service; watch one of: ${queries.join(', ')}`;
  return new CallError('UNKNOWN_CALL', text, { outcome: 'not applied' });
}
