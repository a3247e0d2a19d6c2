import { printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import type { Report } from '../../threads/mod.ts';
import { hashOf } from '../encoding/mod.ts';
import { placeOf } from '../host/mod.ts';
import { type AppliedCall, BRIEF, FULL } from './applied-call.ts';
import { CallProbe } from './call-probe.ts';
import type { Code } from './code.ts';
import { find, pathIn } from './look.ts';
import type { MemberLog, Stretch } from './member-log.ts';
import type { Path } from './path.ts';
import { Replay } from './replay.ts';
import type { Call, History, HistoryOptions, HistoryProgress, Moment, Progress } from './results.ts';

const MAX_PREVIEW = 20;

/**
 * Parses the id of a call.
 * @throws AeronError INVALID_POSITION
 */
function parseId(id: string): { readonly position: number; readonly index: number } {
  const match = /^(\d{1,15})\.(\d{1,9})$/.exec(id);
  if (match === null) {
    throw new AeronError('INVALID_POSITION', `'${printable(id.slice(0, 40))}' is not the id of a call, such as 8352.0`);
  }
  return { position: Number(match[1]), index: Number(match[2]) };
}

/**
 * Returns one call with everything that it has changed.
 * @throws AeronError INVALID_POSITION; as `Replay`
 */
export function findCall(log: MemberLog, code: Code, id: string, report: Report<Progress>): Call {
  const { position, index } = parseId(id);
  const { from, to } = log.resolve({ from: { position }, to: { position } });
  using replay = new Replay(log, code, from.position);
  const start = replay.position;
  const onStep = () => report(() => ({ done: replay.position - start, total: to.position - start }));
  let found: Call | undefined;
  replay.advance(from.position, onStep);
  replay.service.watcher = {
    path: undefined,
    detail: FULL,
    onCall: (call) => {
      found = call.facts.index === index ? call.describe() : found;
    },
  };
  const { core } = replay.service.kit;
  const probe = new CallProbe(placeOf(position, index), core, () =>
    report(() => ({ done: 1, total: 1, isWaiting: true }), true),
  );
  core.observers = [...core.observers, probe];
  replay.advance(to.position, onStep);
  if (probe.failure !== undefined) {
    throw probe.failure;
  }
  if (found === undefined) {
    throw new AeronError('INVALID_POSITION', `the log has no command or timer ${id}; take the id from the history`);
  }
  return probe.lines.length === 0 ? found : { ...found, logs: probe.lines };
}

/** Searches a log for calls, from snapshot to snapshot, the latest stretch first. */
export class CallSearch {
  readonly #log: MemberLog;
  readonly #code: Code;
  readonly #options: HistoryOptions;
  readonly #report: Report<HistoryProgress>;
  readonly #limit: number;
  readonly #before: ReturnType<typeof parseId> | undefined;
  /** The calls of the finished stretches, newest first. One more than the limit shows that there are more. */
  readonly #calls: Call[] = [];
  #reported = 0;
  readonly #warnings: string[] = [];
  #done = 0;
  #total = 0;
  /** The snapshot at which the next stretch ends, with the hash of its state, if the code has the version that wrote it. */
  #snapshot: { readonly version: number; readonly hash: number } | undefined;
  /** The explanation why the path does not exist at the end. */
  #missing: string | undefined;

  constructor(log: MemberLog, code: Code, options: HistoryOptions, report: Report<HistoryProgress>) {
    this.#log = log;
    this.#code = code;
    this.#options = options;
    this.#report = report;
    this.#limit = options.limit ?? 100;
    this.#before = options.before === undefined ? undefined : parseId(options.before);
  }

  /** @throws as `MemberLog.resolve` and `Replay`, if no stretch can be searched */
  run(): History {
    const log = this.#log;
    const { from, to, warnings } = log.resolve({ ...this.#options, ...(this.#before && { to: this.#before }) });
    const stretches = log.stretches(from.position, to.position);
    const startOf = (position: number) => log.snapshots.findLast((each) => each.position <= position)?.position ?? 0;
    this.#total = stretches.length === 0 ? 0 : to.position - startOf(from.position);
    const failures: AeronError[] = [];
    for (const stretch of stretches) {
      if (this.#calls.length >= this.#limit) {
        break;
      }
      try {
        this.#search(stretch, to);
      } catch (error) {
        if (!(AeronError.is(error) && ['OTHER_VERSION', 'LOG_PURGED', 'MISSING_RELEASE'].includes(error.code))) {
          throw error;
        }
        failures.push(error);
        this.#snapshot = undefined;
        this.#warnings.push(`The calls from position ${stretch[0]} to ${stretch[1]} are missing: ${error.message}.`);
      }
      this.#done = to.position - startOf(stretch[0]);
    }
    if (failures.length > 0 && failures.length === stretches.length) {
      throw failures[0];
    }
    const hasMore = this.#calls.length > this.#limit || this.#done < this.#total;
    const missing = this.#calls.length === 0 && this.#missing !== undefined ? [`${this.#missing}.`] : [];
    return {
      calls: this.#calls.slice(0, this.#limit),
      hasMore,
      warnings: [
        ...missing,
        ...this.#code.warnings,
        ...this.#warnings,
        ...warnings.filter((each) => !hasMore || each !== log.purgeWarning),
      ],
    };
  }

  #search([from, to]: Stretch, end: Moment): void {
    using replay = new Replay(this.#log, this.#code, from);
    const { service } = replay;
    const start = replay.position;
    const expected = this.#snapshot;
    const isComparable = start === from && service.snapshotVersion === service.kit.version;
    const isLast = this.#done + to - start >= this.#total;
    this.#snapshot =
      isComparable && !isLast ? { version: service.kit.version, hash: hashOf(service.state, 0) } : undefined;
    const given = this.#options.path;
    const path = given === undefined ? undefined : pathIn(this.#code.values, service.state, given);
    const wanted = this.#limit + 1 - this.#calls.length;
    const found: AppliedCall[] = [];
    const onStep = () => this.#report(() => this.#progress(replay.position - start, found));
    replay.advance(from, onStep);
    service.watcher = {
      path,
      detail: BRIEF,
      onCall: (call) => {
        const { position, index } = call.facts;
        const isLater = position === this.#before?.position && index >= this.#before.index;
        if (!isLater && found.push(call) > 2 * wanted + MAX_PREVIEW) {
          found.splice(0, wanted);
        }
      },
    };
    replay.advance(to, onStep);
    for (const call of found.slice(-wanted).reverse()) {
      this.#calls.push(call.describe());
    }
    if (path !== undefined && to === end.position) {
      this.#notePath(service.state, path, end);
    }
    if (expected?.version === service.kit.version && expected.hash !== hashOf(service.state, 0)) {
      this.#warnings.push(
        `The calls from position ${from} to ${to} may have had other effects than those shown: with ${this.#code.module}, they ` +
          'do not lead to the state in the next snapshot. The code was changed without a new version, or is not deterministic.',
      );
    }
  }

  #notePath(state: unknown, path: Path, at: Moment): void {
    try {
      find(this.#code.values, state, path, at);
    } catch (error) {
      this.#missing = (error as Error).message;
    }
  }

  #progress(doneInStretch: number, found: readonly AppliedCall[]): HistoryProgress {
    const calls = this.#calls.slice(this.#reported, this.#limit);
    this.#reported += calls.length;
    return {
      done: this.#done + doneInStretch,
      total: this.#total,
      calls,
      preview: found
        .slice(-MAX_PREVIEW)
        .reverse()
        .map((call) => call.describe()),
    };
  }
}
