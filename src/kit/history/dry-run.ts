import { didYouMean, printable } from '../../agrona/internal.ts';
import { guarded, localTimeZone } from '../../platform/guard/mod.ts';
import { AeronError, type LogLine } from '../../platform/mod.ts';
import { type Report, runWithin } from '../../threads/mod.ts';
import { decode, isFirstFormat, NEWEST_FORMAT } from '../encoding/mod.ts';
import { type Answers, type CallObserver, isResult, type ServiceCore, type Timer } from '../host/mod.ts';
import { type CallNotes, NO_VALUE } from '../state/mod.ts';
import { type Key, storeOf } from '../table/mod.ts';
import { AppliedCall, type EncodedOutput } from './applied-call.ts';
import type { Code } from './code.ts';
import { changesOf, compare } from './differences.ts';
import type { MemberLog } from './member-log.ts';
import { Replay } from './replay.ts';
import type { Call, Moment, Output, Progress, Shown } from './results.ts';
import { LONG, showValue } from './show-value.ts';
import type { Values } from './values.ts';

export interface DryRunOptions {
  readonly name: string;
  /** From `encodeCallFor`. */
  readonly call: Uint8Array;
  /** That of the session which would make the real call. */
  readonly principal: Uint8Array;
  /** The maximum number of changes, of outputs, of timers and of log lines that are listed. All are counted. */
  readonly limit: number;
  /** For the handler alone. */
  readonly timeoutMs: number;
}

/** What a call would do after the last entry of a log, whose moment it has. */
export interface DryRun extends Moment, Pick<Call, 'name' | 'input' | 'answer' | 'changes' | 'moreChanges'> {
  readonly rows: readonly RowCounts[];
  readonly outputs: readonly Output[];
  readonly moreOutputs: number;
  readonly timers: readonly TimerChange[];
  readonly moreTimers: number;
  readonly logs: readonly LogLine[];
  readonly moreLogs: number;
  readonly warnings: readonly string[];
}

interface RowCounts {
  readonly table: string;
  readonly inserted: number;
  readonly updated: number;
  readonly deleted: number;
}

/** A timer that is replaced by its key is cancelled, and set again. */
export interface TimerChange extends Pick<Timer, 'name' | 'key' | 'deadlineMs' | 'intervalMs'> {
  readonly kind: 'set' | 'cancel';
  readonly payload: Shown;
}

/**
 * Applies a call to a copy of the service, which is then discarded. A copy has no workers and no subscribers.
 * @throws AeronError UNKNOWN_CALL, OTHER_VERSION, DEPLOY_IN_PROGRESS, CALL_TIMEOUT; as `Replay`
 */
export function applyToCopy(log: MemberLog, code: Code, options: DryRunOptions, report: Report<Progress>): DryRun {
  const { last } = log;
  using replay = new Replay(log, code, last.position);
  const start = replay.position;
  replay.advance(last.position, () => report(() => ({ done: replay.position - start, total: last.position - start })));
  const { upgrade } = replay.service.kit;
  const asMember = <Result>(action: () => Result): Result =>
    code.determinismGuard ? guarded('a dry run', action)() : action();
  const version = asMember(() => upgrade.follow());
  if (version !== undefined) {
    throw new AeronError(
      'OTHER_VERSION',
      `the cluster runs version ${version}, and ${code.module} has version ${code.service.version}; give the module of version ${version} with --service`,
    );
  }
  if (upgrade.isNew && isFirstFormat(upgrade.core.format)) {
    // The leader does this when its first client connects.
    upgrade.core.useFormat(NEWEST_FORMAT, localTimeZone());
  }
  checkCallable(upgrade.core, options.name);
  const nowMs = Math.max(last.timeMs, log.platform.clock.epochTimeMs());
  let trial!: Trial;
  const run = (): void => {
    // What overdue timers do is not part of the call.
    upgrade.core.instructGuard();
    upgrade.core.runOverdueTimers({ position: last.position + 1, nowMs, isLeader: false });
    trial = new Trial(upgrade.core, code.values, options);
    trial.run(last.position + 1, nowMs);
  };
  if (!asMember(() => runWithin(options.timeoutMs, run))) {
    throw new AeronError(
      'CALL_TIMEOUT',
      `'${options.name}' was still running after ${options.timeoutMs} ms (--timeout), and would block the cluster as long; ` +
        'look for an endless loop, or change fewer rows in one call',
    );
  }
  return trial.describe(last, [...code.warnings, ...log.warningsAbout(last)]);
}

function checkCallable({ service, pausedAt }: ServiceCore, name: string): void {
  if (pausedAt !== 0) {
    throw new AeronError(
      'DEPLOY_IN_PROGRESS',
      'the cluster is switching to other code; try again when it has finished',
    );
  }
  const names = [...Object.keys(service.commands), ...Object.keys(service.queries)];
  if (!names.includes(name)) {
    const advice = didYouMean(name, names) || `; it has ${names.join(', ')}`;
    throw new AeronError('UNKNOWN_CALL', printable(`the service has no command or query '${name}'${advice}`));
  }
}

/** Makes one call as a new client would, and records what it does. */
class Trial implements CallObserver {
  readonly #core: ServiceCore;
  readonly #values: Values;
  readonly #options: DryRunOptions;
  readonly #earlierTimers: ReadonlySet<Timer>;
  readonly #outputs: EncodedOutput[] = [];
  readonly #logs: LogLine[] = [];
  #logCount = 0;
  #hasRun = false;
  #notes: CallNotes | undefined;
  #error: unknown;
  #outcome!: Uint8Array;

  constructor(core: ServiceCore, values: Values, options: DryRunOptions) {
    this.#core = core;
    this.#values = values;
    this.#options = options;
    this.#earlierTimers = new Set(core.timers);
  }

  run(position: number, nowMs: number): void {
    const core = this.#core;
    core.observers = [this];
    core.callLog.lines = undefined;
    core.state.beforeCommit = () => {
      this.#notes = core.state.notesAbout([]);
    };
    const entry = { position, nowMs, isLeader: true };
    const sender = { id: 0, encodedPrincipal: this.#options.principal };
    const calls = [decode(this.#options.call, true, core.rules)];
    const answers: Answers = {
      sendResults: (_clientId, _sequence, outcomes) => {
        this.#outcome = outcomes.at(0);
      },
      sendResumeFrom() {},
      sendClientUnknown() {},
    };
    core.call(
      { clientId: core.openClient(sender, entry), firstSequence: 1, acknowledged: 0, calls },
      sender,
      entry,
      answers,
    );
  }

  onBegin(): void {
    // A handler runs again if the state had to be measured.
    this.#logs.length = this.#logCount = 0;
    this.#hasRun = true;
  }

  onEnd(error: unknown): void {
    this.#error = error;
  }

  onOutput(...output: EncodedOutput): void {
    this.#outputs.push(output);
  }

  onLog(line: LogLine): void {
    if (this.#logCount++ < this.#options.limit) {
      // No call with this id will be in the history.
      this.#logs.push({ ...line, call: undefined });
    }
  }

  describe(at: Moment, warnings: readonly string[]): DryRun {
    const [values, outcome, { limit, name, call: bytes }] = [this.#values, this.#outcome, this.#options];
    const state = this.#core.state.raw;
    const input = (): unknown => (decode(bytes) as unknown[])[1];
    const facts = { ...at, index: 0, name, caller: undefined, responseChannel: undefined, input, outcome };
    const call = new AppliedCall({ ...facts, error: this.#error }, values, { maxChanges: limit, maxLength: LONG });
    // A commit that has failed was rolled back.
    const notes = isResult(outcome) ? this.#notes : undefined;
    if (notes !== undefined) {
      changesOf(values, state, notes, [], (path, before, after) => call.addChange(path, before, after));
    }
    call.outputs = this.#outputs;
    const { id, kind, outputs = [], ...described } = call.describe();
    const timers = this.#timerChanges();
    const isRepeated = !this.#hasRun && described.answer.kind !== 'failure';
    return {
      ...described,
      rows: notes === undefined ? [] : countRows(values, state, notes),
      outputs,
      moreOutputs: this.#outputs.length - outputs.length,
      timers: timers.slice(0, limit).map(([change, timer]) => describeTimer(values, change, timer)),
      moreTimers: Math.max(0, timers.length - limit),
      logs: this.#logs,
      moreLogs: this.#logCount - this.#logs.length,
      warnings: isRepeated
        ? [...warnings, 'This key has been used, so the call would only get its stored answer.']
        : warnings,
    };
  }

  #timerChanges(): Array<readonly [TimerChange['kind'], Timer]> {
    const [before, after] = [this.#earlierTimers, new Set(this.#core.timers)];
    const only = (these: ReadonlySet<Timer>, others: ReadonlySet<Timer>, kind: TimerChange['kind']) =>
      [...these]
        .filter((timer) => !others.has(timer))
        .sort((a, b) => a.id - b.id)
        .map((timer) => [kind, timer] as const);
    return [...only(before, after, 'cancel'), ...only(after, before, 'set')];
  }
}

function describeTimer(values: Values, kind: TimerChange['kind'], timer: Timer): TimerChange {
  const { name, key, deadlineMs, intervalMs, payload, parked } = timer;
  return {
    kind,
    name,
    key,
    deadlineMs: parked?.deadlineMs ?? deadlineMs,
    intervalMs,
    payload: showValue(values, decode(payload), LONG),
  };
}

/** A row that was written, but is as before, does not count. */
function countRows(values: Values, state: unknown, notes: CallNotes): RowCounts[] {
  const all: RowCounts[] = [];
  for (const [table, value] of Object.entries(Object(state))) {
    const store = storeOf(value);
    const counts = { table, inserted: 0, updated: 0, deleted: 0 };
    for (const [key, before] of (store && notes.replaced.get(value as object)) ?? []) {
      const after = store!.get(key as Key) ?? NO_VALUE;
      let differs = false;
      compare(values, '', before, after, () => {
        differs = true;
      });
      counts[before === NO_VALUE ? 'inserted' : after === NO_VALUE ? 'deleted' : 'updated'] += Number(differs);
    }
    if (counts.inserted + counts.updated + counts.deleted > 0) {
      all.push(counts);
    }
  }
  return all;
}
