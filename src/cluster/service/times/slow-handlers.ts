import { dateAndTime, type ErrorHandler, formatDuration, MILLISECOND_NS } from '../../../agrona/internal.ts';
import { ClusterEvent, type SlowHandler, secondsText } from '../../protocol/mod.ts';
import type { HandlerCounters } from './handler-counters.ts';

/** The interval between the first two reports about a handler. It doubles with each report. */
const FIRST_INTERVAL_MS = 60_000;

const ADVICE = 'Make it smaller, or do its work in parts, by timers';
const ADVICE_FOR_SNAPSHOTS = 'Keep less state, or let others run in between, by `cluster.idleStrategy.idle(0)`';

/** Consecutive runs of a handler that took longer than its budget. */
export interface SlowRow {
  readonly handler: string;
  readonly elapsedNs: number;
  readonly runs: number;
  /** The length of the last input, in bytes. */
  readonly inputLength: number | undefined;
}

/** The names that a service uses for its handlers and their options. */
export interface HandlerNames {
  /** Whether work that has exceeded the budget is nevertheless normal. */
  readonly isExpected?: (handler: string, elapsedNs: number) => boolean;
  /** The name of the service, such as "service 'reports'". */
  readonly service: string;
  /** The option that sets the budget. */
  readonly option: string;
  /** Returns the length of an input, in bytes. */
  readonly lengthOf: (input: unknown) => number;
}

/** The measurements of a slow handler. */
interface Known {
  slow: SlowHandler;
  readonly sinceMs: number;
  reportedMs: number;
  nextReportMs: number;
  intervalMs: number;
}

/** Reports the slow handlers of a service: in the error log at growing intervals, and in counters. */
export class SlowHandlers {
  readonly #budgetNs: number;
  readonly #counters: HandlerCounters;
  readonly #report: ErrorHandler;
  readonly #known = new Map<string, Known>();
  #unshown = new Set<Known>();

  constructor(budgetNs: number, counters: HandlerCounters, report: ErrorHandler) {
    this.#budgetNs = budgetNs;
    this.#counters = counters;
    this.#report = report;
  }

  add(row: SlowRow, names: HandlerNames, nowMs: number): void {
    const { handler } = row;
    const elapsedMs = row.elapsedNs / MILLISECOND_NS;
    let known = this.#known.get(handler);
    if (known === undefined) {
      const slow = { handler, slowRuns: 0, longestMs: 0, lastMs: 0 };
      known = { slow, sinceMs: nowMs, reportedMs: 0, nextReportMs: 0, intervalMs: FIRST_INTERVAL_MS };
      this.#known.set(handler, known);
    }
    const { slowRuns, longestMs } = known.slow;
    known.slow = { handler, slowRuns: slowRuns + 1, longestMs: Math.max(longestMs, elapsedMs), lastMs: nowMs };
    this.#unshown.add(known);
    if (nowMs >= known.nextReportMs || elapsedMs >= 2 * known.reportedMs) {
      known.reportedMs = elapsedMs;
      known.nextReportMs = nowMs + known.intervalMs;
      known.intervalMs *= 2;
      this.#report(new ClusterEvent(this.#describe(row, names, known)));
    }
  }

  /** Updates the counters. Returns false if some of them do not exist yet: call this again. */
  show(): boolean {
    for (const known of this.#unshown) {
      if (this.#counters.show(known.slow)) {
        this.#unshown.delete(known);
      }
    }
    return this.#unshown.size === 0;
  }

  close(): void {
    this.#counters.close();
  }

  #describe({ handler, elapsedNs, inputLength, runs }: SlowRow, names: HandlerNames, { sinceMs, slow }: Known): string {
    const who = `${runs > 1 ? `${runs} runs in a row of ` : ''}${handler} of ${names.service}`;
    const input = inputLength === undefined ? '' : ` for an input of ${inputLength} bytes`;
    return (
      `${who} took ${secondsText(elapsedNs / MILLISECOND_NS)}${input}, and all others waited for it. ` +
      `${handler === 'onTakeSnapshot' ? ADVICE_FOR_SNAPSHOTS : ADVICE}. Runs over ${formatDuration(this.#budgetNs)} (${names.option}) since ` +
      `${dateAndTime(sinceMs)}: ${slow.slowRuns}`
    );
  }
}
