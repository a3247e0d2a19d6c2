import type { Platform, ScheduledCall } from '../../platform/mod.ts';
import {
  MAX_WATCH_IDS,
  OutcomeCode,
  WATCH_HEARTBEAT_MS,
  WATCH_LATER,
  WATCH_REFRESH_MS,
  withElement,
} from '../encoding/mod.ts';
import type { Call, Outcome } from './calls.ts';
import { LiveQueries, notAQuery, type QuerySource, type WatchedQuery } from './live-queries.ts';

/** Without a `StaleWatches` for this time, the leader may have forgotten the watches. */
const SILENCE_NS = 3 * WATCH_HEARTBEAT_MS * 1e6;

interface Connection {
  facts(): {
    readonly commands: readonly string[];
    readonly queries: readonly string[];
    readonly awaitedVersion?: number | undefined;
  };
  /** Queues a call, if there is one, and sends what is due. */
  send(call?: Call): void;
}

/** Runs live queries in a cluster, and repeats all of them whenever a notice of the leader may have been lost. */
export class ClusterWatches implements QuerySource {
  readonly queries: LiveQueries = new LiveQueries(this);
  readonly #platform: Platform;
  readonly #connection: Connection;
  readonly #ended: number[] = [];
  #lastNumber = 0;
  #heardNs = 0;

  constructor(platform: Platform, connection: Connection) {
    this.#platform = platform;
    this.#connection = connection;
  }

  run({ id, name, call }: WatchedQuery, answer: (outcome: Outcome) => void, fail: (error: unknown) => void): void {
    const { commands, queries, awaitedVersion } = this.#connection.facts();
    if (commands.includes(name)) {
      fail(notAQuery(name, queries));
      return;
    }
    this.#connection.send({
      name,
      bytes: withElement(call, id),
      isQuery: true,
      isRaw: true,
      resolve: (outcome: Outcome) => {
        // The query may belong to the next version.
        const isEarly = awaitedVersion !== undefined && outcome[0] === OutcomeCode.FAILURE && !queries.includes(name);
        answer(isEarly ? [WATCH_LATER, WATCH_REFRESH_MS] : outcome);
      },
      // The query got no answer, as after a restore or with a full disk.
      reject: () => answer([WATCH_LATER, WATCH_REFRESH_MS]),
    });
  }

  unwatch(id: number): void {
    this.#ended.push(id);
    this.#connection.send();
  }

  after(delayMs: number, action: () => void): ScheduledCall {
    return this.#platform.scheduler.after(delayMs, action);
  }

  /** Returns the ids for the next `Unwatch`; undefined if there are none. */
  takeEnded(): number[] | undefined {
    return this.#ended.length === 0 ? undefined : this.#ended.splice(0, MAX_WATCH_IDS);
  }

  onStale(number: number, ids: readonly number[] | undefined): void {
    const isNext = number === this.#lastNumber + 1;
    this.#lastNumber = number;
    this.#heardNs = this.#platform.clock.nanoTime();
    this.queries.invalidate(isNext ? ids : undefined);
  }

  onLeader(): void {
    this.onStale(0, undefined);
  }

  onTick(nowNs: number): void {
    if (nowNs - this.#heardNs >= SILENCE_NS) {
      this.onStale(this.#lastNumber, undefined);
    }
  }
}
