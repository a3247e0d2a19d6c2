import { AeronError, messageOf, type Procedure } from '../../../agrona/internal.ts';
import { guarded, inTimeZone, unguarded } from '../../../platform/guard/mod.ts';
import { maxWrittenRows } from '../../state/mod.ts';
import { request } from '../copied-state.ts';
import type { Origin } from '../copies.ts';
import type { Deploy, DeployFailure } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import type { Copy } from '../service-thread.ts';
import { MigrationCheck } from './migration-check.ts';
import { hasLargeTable, WrittenRows } from './row-check.ts';
import { switchFailure } from './state-check.ts';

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

/** On the leader: loads the next code, migrates a copy of the state and checks it, before any call has to wait. */
export class Trial {
  /** Undefined for the next definition of the program. */
  readonly deploy: Deploy | undefined;
  /** Undefined while the trial is under way, or until `runHere`. */
  result: TrialResult | undefined;
  readonly #p: HostParts;
  readonly #written: WrittenRows;
  /** Whether `#written` goes back to a dry run of the same release, which has checked all other rows. */
  #areRowsChecked: boolean;
  #origin: Origin | undefined;
  #copy: Copy | undefined;
  #procedure: Procedure | undefined;
  /** Whether the next code has passed all checks but those of large tables, and the comparison of the states. */
  #isTried: boolean = false;
  #nowNs = 0;

  /** @param sinceDryRun what `endDryRun` has returned for the same release and core */
  constructor(parts: HostParts, deploy: Deploy | undefined, position: number, sinceDryRun?: WrittenRows) {
    this.#p = parts;
    this.deploy = deploy;
    const { copies, upgrade } = parts;
    const { code, core } = upgrade;
    this.#areRowsChecked = sinceDryRun !== undefined;
    this.#written =
      sinceDryRun ??
      new WrittenRows(core, () =>
        deploy ? code.load(deploy.hash, core.releases.bytesOf(deploy)) : upgrade.nextDefinition!,
      );
    if (copies === undefined || deploy?.onCopy === false) {
      return;
    }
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
    const hasSucceeded = this.result !== undefined && this.result.failure === undefined;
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
    return isBehind || (this.#procedure !== undefined && this.#copy === undefined) ? 1 : 0;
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

  /** Like `close`. If the trial has succeeded, it returns the rows to check since, which it keeps recording. */
  endDryRun(): WrittenRows | undefined {
    const written = this.writtenSince;
    this.close(written !== undefined);
    return written;
  }

  close(keepsRecording: boolean = false): void {
    this.#stop();
    if (!keepsRecording) {
      this.#written.close();
    }
    this.#p.upgrade.rowScan = undefined;
    this.#p.upgrade.migration?.cancel();
  }

  /** Their keys are in the heap of the leader. */
  get #maxWrittenRows(): number {
    return maxWrittenRows(this.#p.upgrade.core.state.tableLimits);
  }

  #stop(): void {
    unguarded(() => this.#copy?.close());
    this.#origin?.release();
    this.#origin = undefined;
    this.#copy = undefined;
    this.#procedure = undefined;
  }

  *#runInThread(): Procedure {
    const { upgrade } = this.#p;
    this.#written.open();
    const tried =
      this.#within(() => ({ failure: upgrade.try(this.deploy?.id, this.#areRowsChecked) })) ??
      this.#tooSlow(IN_THREAD_MS);
    this.#isTried = tried.failure === undefined;
    const step = (): DeployFailure | boolean => this.#within(() => upgrade.checkRows(PAGES_IN_THREAD)) ?? SLOW_SCHEMA;
    let verdict = tried.failure ?? (upgrade.rowScan === undefined && step());
    while (verdict === false) {
      yield;
      verdict = step();
    }
    yield* this.#finish({ failure: this.#failureOf(verdict) });
  }

  *#runOnCopy(copy: Copy, position: number): Procedure {
    try {
      const limit = { ms: ON_COPY_MS, nowNs: () => this.#nowNs };
      const question = { trialOf: this.deploy?.id, ...(this.#areRowsChecked && { areRowsChecked: true as const }) };
      const reply = yield* request(copy, question, position, limit);
      if (reply === undefined) {
        this.result = this.#tooSlow(ON_COPY_MS);
        return;
      }
      this.#isTried = reply.answer === undefined;
      let verdict: DeployFailure | boolean = reply.answer ?? false;
      while (verdict === false) {
        verdict = (yield* request(copy, { pagesToCheck: PAGES_ON_COPY }, position, limit))?.answer ?? SLOW_SCHEMA;
      }
      yield* this.#finish({ failure: this.#failureOf(verdict), elapsedMs: reply.elapsedMs });
    } catch (error) {
      this.#written.close();
      this.#areRowsChecked = false;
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

  #failureOf(verdict: DeployFailure | true): DeployFailure | undefined {
    const { upgrade } = this.#p;
    return verdict === true
      ? undefined
      : (upgrade.migration ??= new MigrationCheck()).verdictOn(verdict, upgrade.core, this.deploy);
  }

  *#finish(result: TrialResult): Procedure {
    while (result.failure === undefined && this.#written.isBehind) {
      yield;
    }
    this.result = result;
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
    if (this.deploy === undefined) {
      return task();
    }
    let result: Result | undefined;
    // An interruption skips the cleanup of the guards inside, so this one restores the state of the thread.
    guarded('migrate', () =>
      this.#p.upgrade.code.source?.runWithin(IN_THREAD_MS, () => {
        result = inTimeZone(this.#p.upgrade.core.timeZone, task);
      }),
    )();
    return result;
  }

  #tooSlow(limitMs: number): TrialResult {
    const tooLong = `takes more than ${limitMs / 1000} s, for which all calls would wait`;
    return this.#overLimit(
      hasLargeTable(this.#p.upgrade.core)
        ? `migrating and building new indexes ${tooLong}; add one index at a time, or declare a second table and move the rows to it in batches, with a command`
        : `the migration ${tooLong}; let the handlers convert each entry when they use it`,
    );
  }

  #overLimit(message: string): TrialResult {
    return { failure: switchFailure(this.deploy ? message : `${message}, or upgrade with a stop, without 'previous'`) };
  }
}
