import type { HandlerReport } from '../../../cluster/protocol/mod.ts';
import { HandlerTime } from './handler-time.ts';
import { entryOf, Tally, timeUseOf } from './tally.ts';

/** The number of times from which the percentiles are taken. */
const KEPT_TIMES = 512;
/** About this many runs are timed between two reports, because reading the clock twice costs more than a short handler. */
const TIMES_PER_REPORT = 100;
const MAX_CODES = 20;
const MAX_CODE_LENGTH = 100;

const newTally = () => new Tally();

/** The runs of one handler: how many, how long, and how they were rejected. */
export class HandlerStatistics {
  readonly runs = new Tally();
  readonly time: HandlerTime = new HandlerTime();
  readonly usedNs: Tally = new Tally();
  /** The number of runs up to the next one that is timed. */
  untilTimed = 1;
  readonly kind: string;
  readonly #name: string;
  readonly #rejections = new Map<string, Tally>();
  readonly #timesNs = new Float32Array(KEPT_TIMES);
  #timed = 0;
  #timedAtReport = 0;
  #runsAtReport = 0;
  /** One in about this many runs is timed. */
  #stride = 1;
  #percentiles: Pick<HandlerReport, 'p50Ns' | 'p99Ns'> = {};

  constructor(kind: string, name: string) {
    this.kind = kind;
    this.#name = name;
  }

  addTime(elapsedNs: number): void {
    this.#timesNs[this.#timed++ % KEPT_TIMES] = elapsedNs;
    if ((this.#timed - this.#timedAtReport) % (2 * TIMES_PER_REPORT) === 0) {
      this.#stride *= 4; // The load has risen since the last report.
    }
    // The distance varies, so that a pattern in the calls does not decide which of them are timed.
    this.untilTimed = this.#stride === 1 ? 1 : this.#stride - 1 + (this.#timed % 4);
  }

  addRejection(code: string): void {
    entryOf(this.#rejections, code.slice(0, MAX_CODE_LENGTH), MAX_CODES, newTally).count++;
  }

  report(nowNs: number): HandlerReport {
    if (this.#timed > this.#timedAtReport) {
      const sorted = this.#timesNs.slice(0, this.#timed).sort();
      const at = (share: number) => Math.round(sorted[Math.ceil(share * sorted.length) - 1]!);
      this.#percentiles = { p50Ns: at(0.5), p99Ns: at(0.99) };
    }
    this.#stride = Math.max(1, Math.round((this.runs.count - this.#runsAtReport) / TIMES_PER_REPORT));
    this.untilTimed = Math.min(this.untilTimed, this.#stride);
    this.#timedAtReport = this.#timed;
    this.#runsAtReport = this.runs.count;
    return {
      kind: this.kind,
      name: this.#name,
      ...this.runs.report(nowNs),
      ...this.#percentiles,
      ...timeUseOf(this.usedNs, nowNs),
      rejections: [...this.#rejections].map(([code, tally]) => ({ code, ...tally.report(nowNs) })),
    };
  }
}
