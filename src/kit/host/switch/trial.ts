import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { maxWrittenRows } from '../../state/mod.ts';
import { FINDINGS, request } from '../copied-state.ts';
import type { Origin } from '../copies.ts';
import type { Deploy, DeployFailure } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import type { Copy } from '../service-thread.ts';
import type { ConversionRunner } from './conversion-runner.ts';
import { emptyReport, MigrationCheck, withComparisons } from './migration-check.ts';
import { isAccepted, type MigrationReport, reportIn } from './migration-report.ts';
import { hasLargeTable, WrittenRows } from './row-check.ts';
import { lengthProblem, switchFailure } from './state-check.ts';
import type { Findings, TrialProgress } from './trial-run.ts';

/** Half of the time for which the others wait for a member that is busy. */
const ON_COPY_MS = 30_000;
/** Calls wait during a trial in the leader's own thread. */
const IN_THREAD_MS = 8000;
/** The pages whose rows are checked in one step. The limits above apply to each step, and not to their sum. */
const PAGES_ON_COPY = 500;
const PAGES_IN_THREAD = 2;
const SLOW_SCHEMA: DeployFailure = {
  code: 'UPGRADE_FAILED',
  message: 'the schema of a table did not finish checking a batch of stored rows; look for an endless loop in it',
};

interface TrialResult {
  readonly failure: DeployFailure | undefined;
  /** The time that a copy needed, which predicts the pause. */
  readonly elapsedMs?: number;
}

/** What the next code has shown on a copy of the state. */
interface Tried extends Findings {
  readonly report: MigrationReport | undefined;
  /** The time for loading and migrating, and for comparing the states. */
  readonly elapsedMs: number;
  readonly comparedMs: number;
}

/** What a trial that has passed leaves to the next one of the same release and core. */
export interface EarlierTrial {
  readonly tried: Tried;
  /** It keeps recording. */
  readonly written: WrittenRows;
}

/**
 * On the leader: loads the next code, migrates a copy of the state and checks it, before any call has to wait.
 *
 *     migrate ─▶ scan the rows ─▶ compare the states ─▶ convert large tables, in the member ─▶ verdict
 */
export class Trial {
  /** Undefined for the next definition of the program. */
  readonly deploy: Deploy | undefined;
  /** Undefined while the trial is under way, or until `runHere`. */
  result: TrialResult | undefined;
  /** Set once the copy has finished. */
  tried: Tried | undefined;
  readonly #p: HostParts;
  /** Undefined in a service that cannot run releases. */
  readonly #runner: ConversionRunner | undefined;
  readonly #written: WrittenRows;
  /** Set while `#written` goes back to a dry run of the same release, which has checked all other rows. */
  #checked: Tried | undefined;
  #origin: Origin | undefined;
  #copy: Copy | undefined;
  #procedure: Procedure | undefined;
  /** Whether the next code has passed all checks but those of large tables, and the comparison of the states. */
  #isTried: boolean = false;
  #nowNs = 0;

  constructor(
    parts: HostParts,
    runner: ConversionRunner | undefined,
    deploy: Deploy | undefined,
    position: number,
    earlier?: EarlierTrial,
  ) {
    this.#p = parts;
    this.#runner = runner;
    this.deploy = deploy;
    const { copies, upgrade } = parts;
    const { code, core } = upgrade;
    this.#checked = earlier?.tried;
    this.#written =
      earlier?.written ??
      new WrittenRows(core, () =>
        deploy ? code.load(deploy.hash, core.releases.bytesOf(deploy)) : upgrade.nextDefinition!,
      );
    if (earlier !== undefined && this.#canRelyOn(earlier.tried)) {
      this.#written.open();
      this.#isTried = true;
      this.#procedure = this.#conclude(earlier.tried);
      return;
    }
    if (copies === undefined || deploy?.onCopy === false) {
      return;
    }
    // The switch would end the idle copy for queries anyway, and the trial needs its memory.
    copies.retire();
    const origin = copies.choose();
    if (typeof origin === 'string') {
      this.result = this.#overLimit(`the leader has no memory for a copy of the state: ${origin}. Give it more`);
      return;
    }
    this.#written.open();
    this.#origin = origin;
    this.#copy = unguarded(() => origin.open());
    this.#procedure = this.#runOnCopy(this.#copy, position);
  }

  /** The rows that the pause has yet to check. Undefined unless the trial has succeeded. */
  get writtenSince(): WrittenRows | undefined {
    const { result } = this;
    const hasSucceeded =
      result !== undefined && (result.failure === undefined || reportIn(result.failure) !== undefined);
    return hasSucceeded && this.#written.size <= this.#maxWrittenRows ? this.#written : undefined;
  }

  /** Returns 1 if this thread has checked rows. */
  poll(nowNs: number): number {
    this.#nowNs = nowNs;
    if (this.#written.size > this.#maxWrittenRows) {
      const message = `more than ${this.#maxWrittenRows} rows were written during the trial and await their check; try again under less load`;
      this.result = { failure: { code: 'UPGRADE_FAILED', message } };
      this.close();
    }
    const isBehind = this.#isTried && this.result?.failure === undefined && this.#written.isBehind;
    if (isBehind) {
      this.#catchUp();
    }
    if (this.result !== undefined || this.#procedure?.next().done) {
      this.#stop();
    }
    return isBehind || (this.#procedure !== undefined && this.#copy === undefined && !this.tried) ? 1 : 0;
  }

  /** Returns the result, after working on the trial in this thread if no copy can. Call it only for a log entry. */
  runHere(): TrialResult | undefined {
    if (this.#copy !== undefined || this.result !== undefined) {
      return this.result;
    }
    if (this.#procedure === undefined) {
      if (this.deploy === undefined && !hasLargeTable(this.#p.upgrade.core)) {
        // The pause checks a definition, so a trial would only double the wait.
        return { failure: undefined };
      }
      this.#procedure = this.#runInThread();
    } else if (this.#nowNs !== 0) {
      return undefined; // Background work continues it, so that the calls of one duty cycle wait for only one step.
    }
    this.poll(this.#nowNs);
    return this.result;
  }

  /** Like `close`. If the trial has passed, it returns what the next one can use. */
  end(): EarlierTrial | undefined {
    const { tried, writtenSince: written } = this;
    const earlier = tried && written && { tried, written };
    this.close(earlier !== undefined);
    return earlier;
  }

  close(keepsRecording: boolean = false): void {
    this.#stop();
    if (!keepsRecording) {
      this.#written.close();
    }
    this.#p.upgrade.trial = undefined;
    this.#p.upgrade.migration?.cancel();
  }

  /** Calls may have corrected the rows since, so an earlier report must not be shown again, or refuse the deploy. */
  #canRelyOn({ isLasting, report }: Tried): boolean {
    const accepted = this.#p.upgrade.core.releases.reviewOf(this.deploy)?.acceptedLosses ?? [];
    return isLasting && !this.deploy!.dryRun && (report === undefined || isAccepted(report, accepted));
  }

  /** Their keys are in the heap of the leader. */
  get #maxWrittenRows(): number {
    return maxWrittenRows(this.#p.upgrade.core.state.tableLimits);
  }

  #stop(): void {
    this.#closeCopy();
    this.#procedure = undefined;
  }

  #closeCopy(): void {
    unguarded(() => this.#copy?.close());
    this.#origin?.release();
    this.#origin = undefined;
    this.#copy = undefined;
  }

  *#runInThread(): Procedure {
    const { cluster, upgrade } = this.#p;
    const nowMs = (): number => unguarded(() => cluster.aeron.context.platform.clock.nanoTime()) / 1e6;
    this.#written.open();
    let startMs = nowMs();
    const { failure } =
      this.#within(() => ({ failure: upgrade.try(this.deploy?.id, this.#checked?.plan) })) ??
      this.#tooSlow(IN_THREAD_MS);
    const times = { elapsedMs: nowMs() - startMs, comparedMs: 0 };
    this.#isTried = failure === undefined;
    let progress: TrialProgress = failure ?? 'scanning';
    for (let isDue = !upgrade.trial?.isScanning; isUnderWay(progress); isDue = false) {
      if (!isDue) {
        yield;
      }
      startMs = nowMs();
      progress = this.#within(() => upgrade.checkRows(PAGES_IN_THREAD)) ?? SLOW_SCHEMA;
      times.comparedMs += progress === 'scanning' ? 0 : nowMs() - startMs;
    }
    const report = reportIn(progress);
    if (progress === true || report !== undefined) {
      yield* this.#conclude({ ...upgrade.findings, report, ...times });
    } else {
      this.result = { failure: progress };
    }
  }

  *#runOnCopy(copy: Copy, position: number): Procedure {
    try {
      const limit = { ms: ON_COPY_MS, nowNs: () => this.#nowNs };
      const reply = yield* request(copy, { trialOf: this.deploy?.id, checked: this.#checked?.plan }, position, limit);
      if (reply === undefined) {
        this.result = this.#tooSlow(ON_COPY_MS);
        return;
      }
      const times = { elapsedMs: reply.elapsedMs, comparedMs: 0 };
      this.#isTried = reply.answer === undefined;
      let progress: TrialProgress = reply.answer ?? 'scanning';
      while (isUnderWay(progress)) {
        const step = yield* request(copy, { pagesToCheck: PAGES_ON_COPY }, position, limit);
        progress = step?.answer ?? SLOW_SCHEMA;
        times.comparedMs += progress === 'scanning' ? 0 : (step?.elapsedMs ?? 0);
      }
      const report = reportIn(progress);
      if (progress !== true && report === undefined) {
        this.result = { failure: progress, elapsedMs: reply.elapsedMs };
        return;
      }
      const findings = (yield* request(copy, FINDINGS, position))!.answer;
      this.#closeCopy();
      yield* this.#conclude({ ...findings, report, ...times });
    } catch (error) {
      this.#written.close();
      this.#checked = undefined;
      if (!AeronError.hasCode(error, 'COPY_DIFFERS')) {
        const what = AeronError.hasCode(error, 'MEMORY_FULL')
          ? 'its trial needs more memory than the leader has'
          : 'the copy that tried it has exited';
        this.result = { failure: switchFailure(`${what}: ${messageOf(error)}`) };
      } else if (this.deploy === undefined) {
        // The module has changed on disk, so only this thread has the old code. Before a first deploy, that is normal.
        this.#p.report(error);
      }
    }
  }

  *#conclude(tried: Tried): Procedure {
    const { deploy } = this;
    const runner = this.#runner;
    this.tried = tried;
    this.#written.ignore(tried.rewritten);
    if (tried.plan.early.length > 0) {
      runner!.start(deploy!, tried.plan, true);
    } else {
      runner?.stop();
    }
    while (runner?.conversions?.isReady === false) {
      yield;
    }
    const failure = runner?.failure ?? this.#lengthFailure() ?? this.#verdictOn(tried);
    while (failure === undefined && this.#written.isBehind) {
      yield;
    }
    this.result = { failure, elapsedMs: tried.elapsedMs };
  }

  /** With a function of the state, only the pause knows the length. */
  #lengthFailure(): DeployFailure | undefined {
    const { growth = 0, next } = this.#runner?.conversions ?? {};
    const isKnown = growth > 0 && !this.tried!.isBlocking;
    const message = isKnown ? lengthProblem(next!, this.#p.upgrade.core.stateLength + growth) : undefined;
    return message === undefined ? undefined : { code: 'STATE_MISMATCH', message };
  }

  #verdictOn({ report: ofCopy, isBlocking, elapsedMs, comparedMs }: Tried): DeployFailure | undefined {
    const { deploy } = this;
    const { upgrade } = this.#p;
    const { core } = upgrade;
    const { conversions, workMs = 0 } = this.#runner ?? {};
    const isAsked = deploy?.dryRun === true && core.releases.reviewOf(deploy)?.reviews !== undefined;
    if (ofCopy === undefined && !isAsked) {
      return undefined;
    }
    const report = ofCopy && conversions ? withComparisons(ofCopy, conversions.comparisons, conversions.next) : ofCopy;
    const isRepeated = conversions?.dependsOnOrder === true;
    const pause = {
      pauseMs: Math.round(elapsedMs + comparedMs + (isRepeated ? workMs : 0)),
      isBlocking: isBlocking || isRepeated,
    };
    const check = (upgrade.migration ??= new MigrationCheck());
    return check.verdictOn({ ...(report ?? emptyReport(core.service)), ...pause }, core, deploy);
  }

  #catchUp(): void {
    try {
      const isInTime = this.#within(() => {
        this.#written.catchUp();
        return true;
      });
      this.result = isInTime ? this.result : { failure: SLOW_SCHEMA };
    } catch (error) {
      this.result = { failure: switchFailure(error) };
    }
  }

  /** Runs the next code in this thread. Returns undefined if it was interrupted. A definition has no time limit. */
  #within<Result>(task: () => Result): Result | undefined {
    return this.deploy === undefined ? task() : this.#p.upgrade.runWithin(IN_THREAD_MS, task);
  }

  #tooSlow(limitMs: number): TrialResult {
    const forTables = this.deploy
      ? 'convert tables with a step such as `{ orders: (row) => newRow }`, which has no limit'
      : 'move to releases, whose new indexes and row steps have no limit';
    const advice = hasLargeTable(this.#p.upgrade.core)
      ? forTables
      : 'let the handlers convert each entry when they use it';
    return this.#overLimit(
      `the migration takes more than ${limitMs / 1000} s, for which all calls would wait; ${advice}`,
    );
  }

  #overLimit(message: string): TrialResult {
    return { failure: switchFailure(this.deploy ? message : `${message}, or upgrade with a stop, without 'previous'`) };
  }
}

function isUnderWay(progress: TrialProgress): progress is false | 'scanning' {
  return progress === false || progress === 'scanning';
}
