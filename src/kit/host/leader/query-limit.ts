import { AeronError } from '../../../agrona/internal.ts';
import { guardedPart, ignoringRejections, unguarded } from '../../../platform/guard/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import { type Asked, Deadlines, Overruns } from './overruns.ts';

/** Runs a task, possibly twice. Returns false if it was interrupted after `limitMs`. */
export type RunWithin = (limitMs: number, task: () => void) => boolean;

/** How long a query may block a leader, in milliseconds. Together with the short runs after it, this must not cause an election. */
export const MAX_BLOCK_MS = 1500;
/** The same for a cluster of one member. */
export const MAX_BLOCK_ALONE_MS = 5000;
/** The limit of a query that has exceeded its full limit, for `PROBATION` times as long as that. */
const PROBATION_MS = 100;
const PROBATION = 15;

/** Limits how long queries and the rules of topics block the thread of the service, each by itself and when they are repeated. */
export class QueryLimit {
  readonly within: RunWithin;
  /** The longest time for which one query may block the service. */
  readonly maxMs: () => number;
  readonly #clock: Clock;
  readonly #overruns: Overruns;
  readonly #probations: Deadlines;
  /** Until then, all queries have the short limit, so that loops in different ones do not add up. */
  #recoveredNs = -Infinity;

  /** @param watchdog called at the first run. A simulation has none, because real time must not affect it. */
  constructor(watchdog: (() => RunWithin) | undefined, clock: Clock, maxMs: () => number) {
    let runWithin: RunWithin | undefined;
    // Declared to the determinism guard as one part, because the guard would not notice the interruption.
    this.within = guardedPart('a query', (limitMs, task) => {
      if (watchdog === undefined) {
        task();
        return true;
      }
      runWithin ??= unguarded(watchdog);
      // The second call ends the recording of promises that an interrupted validator has begun.
      return runWithin(limitMs, task) || ignoringRejections(() => false, 0, 0, 0);
    });
    this.maxMs = maxMs;
    this.#clock = clock;
    this.#overruns = new Overruns(clock);
    this.#probations = new Deadlines(clock);
  }

  /** Runs a query that cannot move to a copy. Returns why it has no result, or undefined if it has completed. */
  tryRun(asked: Asked, limitMs: number, task: () => void): string | undefined {
    const { name } = asked;
    const probationMs = this.#probations.remainingMs(name);
    if (probationMs > 0 || this.#clock.nanoTime() < this.#recoveredNs) {
      const shortMs = Math.min(limitMs, PROBATION_MS);
      return this.#overruns.attempt(asked, shortMs, () => this.within(shortMs, task))
        ? undefined
        : `an earlier call was ended at the limit of ${limitMs} ms, so for up to ${Math.ceil((PROBATION * limitMs) / 1000)} s, ` +
            `calls get ${shortMs} ms, and are refused if they keep exceeding that`;
    }
    if (this.within(limitMs, task)) {
      return undefined;
    }
    this.#probations.extend(name, PROBATION * limitMs);
    this.#recoveredNs = this.#clock.nanoTime() + limitMs * 1e6;
    return `it was ended, because it blocked all other calls for ${limitMs} ms or was filling the memory`;
  }

  /** Like `tryRun`, with the longest limit. @throws AeronError QUERY_TIMEOUT */
  readonly run = (asked: Asked, task: () => void): void => {
    const reason = this.tryRun(asked, this.maxMs(), task);
    if (reason !== undefined) {
      throw new AeronError(
        'QUERY_TIMEOUT',
        `${reason}. Check its handler, validator and access rule for an endless loop, or ask for less. With the option module of ` +
          'serve, the handler of a slow query runs in another thread, for up to limits.queryTimeoutMs',
      );
    }
  };
}
