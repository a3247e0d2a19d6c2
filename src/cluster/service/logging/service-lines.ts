import { LOG_LEVELS, SECOND_NS } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Clock, LogLevel, LogLine, ServiceLog, ServiceLogSink } from '../../../platform/mod.ts';
import { FieldCopier, type FieldRules } from './log-fields.ts';

/** For each level, so that a flood of one cannot displace the others. It is also the length of a burst. */
export const LINES_PER_SECOND = 5000;

/** Passes the lines of one service to its sink, at a limited rate, and reports how many it has dropped. */
export class ServiceLines {
  readonly #sink: ServiceLogSink | undefined;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #lowestRank: number;
  /** By rank: the time at which the lines so far would have been written at the permitted rate. */
  readonly #dueNs: number[] = LOG_LEVELS.map(() => -Infinity);
  #droppedCount = 0;
  #reportNs = 0;

  constructor(sink: ServiceLogSink | undefined, clock: Pick<Clock, 'nanoTime'>) {
    this.#sink = sink;
    this.#clock = clock;
    this.#lowestRank = LOG_LEVELS.indexOf(sink?.level ?? 'off');
  }

  /** Whether a line is to be written now. @param rank the index of its level in `LOG_LEVELS` */
  admits(rank: number): boolean {
    if (rank < this.#lowestRank) {
      return false;
    }
    const nowNs = this.#clock.nanoTime();
    const dueNs = Math.max(this.#dueNs[rank]!, nowNs) + SECOND_NS / LINES_PER_SECOND;
    if (dueNs > nowNs + SECOND_NS) {
      this.#drop();
      return false;
    }
    this.#dueNs[rank] = dueNs;
    return true;
  }

  write(line: LogLine): void {
    if (!this.#tryWrite(line)) {
      this.#drop();
    }
  }

  /** Reports dropped lines, a second after the first of them. */
  poll(nowNs: number): void {
    if (this.#droppedCount > 0 && nowNs >= this.#reportNs) {
      const dropped = this.#droppedCount;
      const message =
        `${dropped} log lines were dropped, because the service logs more than ${LINES_PER_SECOND} per second at one level, or ` +
        'more than the logger takes; log less, or raise logLevel';
      this.#reportNs = nowNs + SECOND_NS;
      this.#droppedCount = this.#tryWrite({ level: 'warn', message, fields: { dropped } }) ? 0 : dropped;
    }
  }

  #drop(): void {
    if (this.#droppedCount++ === 0) {
      this.#reportNs = this.#clock.nanoTime() + SECOND_NS;
    }
  }

  #tryWrite(line: LogLine): boolean {
    try {
      return unguarded(() => this.#sink!.write(line));
    } catch {
      return false; // An error would fail the handler on this member alone.
    }
  }
}

/** The side of a `ServiceLog` that knows the running handler. */
export interface LineSource {
  /** @param rank the index of the level in `LOG_LEVELS` */
  admits(rank: number): boolean;
  /** Calls `read`, which reads the arguments of the service, and writes the line. */
  write(read: (rules?: FieldRules) => Pick<LogLine, 'level' | 'message' | 'fields'>): void;
}

export function newServiceLog(source: LineSource): ServiceLog {
  const write = (level: LogLevel, first: unknown, second: unknown): void => {
    const [message, fields] = typeof first === 'string' ? [first, second] : [second, first];
    source.write((rules) => {
      const copier = new FieldCopier(rules);
      const text = typeof message === 'string' ? copier.text(message) : '';
      return { level, message: text, fields: copier.fields(fields) };
    });
  };
  const methodOf = (level: LogLevel) => {
    const rank = LOG_LEVELS.indexOf(level);
    return (first: unknown, second?: unknown): void => {
      if (source.admits(rank)) {
        unguarded(write, level, first, second);
      }
    };
  };
  return Object.freeze({
    debug: methodOf('debug'),
    info: methodOf('info'),
    warn: methodOf('warn'),
    error: methodOf('error'),
  });
}
