import { AeronError, AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import { guarded, guardedPart, inTimeZone, type TimeZone, useTimeZone } from '../../../platform/guard/mod.ts';
import { type AnyService, versionsOf } from '../../definition/mod.ts';
import {
  FIRST_FORMAT,
  hashOf,
  isSupportedFormat,
  type LogRules,
  NEWEST_FORMAT,
  NEWEST_LOG_RULES,
} from '../../encoding/mod.ts';
import { lengthOfTables, type Page, refuseDeclarations } from '../../table/mod.ts';
import { fatal } from '../divergence/verifier.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { type Deploy, type DeployFailure, INTERRUPTED, nameOfRelease, type TablePlan } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { continueIn, decodeSnapshot, migratedCore, type Snapshot, type SnapshotHeader } from '../machine/snapshot.ts';
import type { TableWork } from '../machine/table-changes.ts';
import { Conversions } from './conversions.ts';
import type { SwitchEvent } from './entries.ts';
import { MigrationCheck } from './migration-check.ts';
import { ReleaseCode, sharesState } from './release-code.ts';
import { hasLargeTable, type WrittenRows } from './row-check.ts';
import type { Work } from './row-pairs.ts';
import { StartCheck } from './start-check.ts';
import { checkState, formatFailure, switchFailure } from './state-check.ts';
import { TablePlanner } from './table-planner.ts';
import { type Findings, type TrialProgress, TrialRun } from './trial-run.ts';
import {
  answeredByOther,
  cannotFollow,
  findVersion,
  namesVersion,
  otherVersion,
  versionInLogOf,
  versionInTerm,
} from './version-in-log.ts';

type Phase = { readonly name: 'new' | 'serving' } | { readonly name: 'migrated'; readonly before: ServiceCore };

const SERVING: Phase = { name: 'serving' };
const TRIAL_LOAD_MS = 5000;
/** Without a migration, the rows of a larger state are checked only in the trial. */
const MAX_RECHECKED_LENGTH = 64 * 1024;
/** Begins the title under which observers see the pause of a deploy. */
export const ACTIVATING = 'loading and activating';
/** The same for a trial. */
export const TRYING = 'loading and trying';
/** Between so many steps of conversions that have not finished before the pause, the rest of the node runs. */
const STEPS_PER_IDLE = 64;

/** What this member has made of the next code in a pause. */
interface Prepared {
  readonly next: ServiceCore | DeployFailure;
  readonly conversions?: Conversions | undefined;
  check?: Work<DeployFailure | undefined>;
  verdict?: { readonly failure: DeployFailure | undefined };
}

interface SwitchOptions {
  readonly code?: ReleaseCode;
  /** That of this service's container. */
  readonly appVersion?: number;
  /** Whether a program that lacks the next code stays with its own, instead of terminating. */
  readonly mayStay?: boolean;
  /** Whether a definition that does not fit a snapshot is refused; by default, it is. */
  readonly refusesStart?: boolean;
  readonly onCore?: (core: ServiceCore) => void;
  /** Lets the other components of the thread run. */
  readonly idle?: () => void;
}

/**
 * Keeps the core in the code and log format that the log prescribes. It depends on the log alone.
 *
 *     new ── first call ─▶ serving ── pause ─▶ paused ── resume ─▶ serving, with the next code or the old one
 *                          serving ── a term names a later version ─▶ migrated ── first call ─▶ serving
 *
 * The next code is the release of a deploy, or else the definition whose `previous` is in use. In the pause, calls and timers wait
 * while each member loads it, runs any function of `migrate` on a copy of its state, and finishes its `Conversions`. The leader
 * logs the outcome, so a replay takes the same path even if `migrate`
 * has been fixed since. After the first release, neither the program nor the versions in terms count.
 *
 * While the phase is `new` or `migrated`, the version in use has answered nothing, so the next term can name another one.
 */
export class Switch {
  core!: ServiceCore;
  readonly code: ReleaseCode;
  /** Whether the state was migrated without a switch since the last digest. Members do that at different positions. */
  isHashUnknown = false;
  /** Whether the state came from `state()` or such a migration, and no digest covers it yet. */
  isOrigin = true;
  /** What the last successful `try` has left to `checkRows`. */
  trial: TrialRun | undefined;
  /** The tables that this member is converting for the next pause. */
  conversions: Conversions | undefined;
  /** Undefined until this process has tried or judged a switch. */
  migration: MigrationCheck | undefined;
  readonly #program: AnyService;
  readonly #report: (error: AeronError) => void;
  readonly #options: SwitchOptions;
  /** Undefined outside a pause, and after a start from a snapshot of one. */
  #prepared: Prepared | undefined;
  #phase: Phase = { name: 'new' };
  /** The version that first applied the following log entries, in the encoding of `versionInLogOf`. */
  #versionInLog = 0;
  /** Whether a client of another log has called while this one was new. */
  #hadStrayCall = false;

  /** @param program the newest definition, with the earlier ones as `previous` */
  constructor(program: AnyService, report: (error: AeronError) => void, options: SwitchOptions = {}) {
    this.#program = program;
    this.#report = report;
    this.#options = options;
    this.code = options.code ?? new ReleaseCode(undefined, '', report);
  }

  /** `paused` is stored in the core, because snapshots contain it. */
  get phase(): Phase['name'] | 'paused' {
    return this.core.pausedAt === 0 ? this.#phase.name : 'paused';
  }

  /** Whether no code has answered a call yet, even during a pause. */
  get isNew(): boolean {
    return this.#phase.name === 'new';
  }

  /** Whether this member begins the log with a release, which has yet to become active. */
  get awaitsRelease(): boolean {
    return this.isNew && this.code.source?.image !== undefined && this.core.releases.table.refused === undefined;
  }

  /** The version that answered the current entries of the log, unless it is the one in use. */
  get otherVersion(): number | undefined {
    return this.core.releases.active ? undefined : otherVersion(this.core.service, this.#versionInLog);
  }

  /** The definition that follows the one in use; undefined if the program has none, or releases have replaced it. */
  get nextDefinition(): AnyService | undefined {
    const { service, releases } = this.core;
    return releases.active
      ? undefined
      : versionsOf(this.#program).find(({ previous }) => previous?.version === service.version);
  }

  /** Whether this thread has no other state than that of the core: no transaction, trial or switch is under way. */
  get hasOneState(): boolean {
    const isInTrial = this.trial?.isScanning === true || this.migration?.isComparing === true;
    return this.phase === 'serving' && !isInTrial && !this.core.state.isInTransaction;
  }

  /** In a pause: the next code with its state, or why this member has none. */
  get prepared(): Prepared['next'] {
    return this.#prepared?.next ?? INTERRUPTED;
  }

  /** A log starts in the first format, and with the oldest version unless its first term names another one. */
  startEmpty(): void {
    const oldest = versionsOf(this.#program).at(-1)!;
    this.use(new ServiceCore(oldest, initialStateOf(oldest), this.#report, FIRST_FORMAT));
  }

  /**
   * Loads a snapshot into its own version, or migrates it to the next one that the program has.
   * @param isLive whether it is the present state of a member with the same code
   * @throws AeronError INVALID_SNAPSHOT, STATE_MISMATCH, DATA_LOSS; as `ReleaseSource.load`
   */
  restore(
    header: SnapshotHeader,
    bytes: Uint8Array,
    onDecoded?: (hasRelease: boolean) => void,
    pages: readonly Page[] = [],
    isLive: boolean = false,
  ): void {
    const program = this.#program;
    const service = versionsOf(program).findLast(({ version }) => version >= header.serviceVersion) ?? program;
    const { refusesStart = true, idle } = this.#options;
    const start = { header, bytes, pages, service, isPrevious: service !== program, refuses: refusesStart, idle };
    const check = isLive ? undefined : new StartCheck(start);
    const activeIn = (snapshot: Snapshot): AnyService | undefined => {
      const { releases } = snapshot;
      const hash = releases?.activations[0]?.hash;
      onDecoded?.(hash !== undefined);
      if (hash !== undefined) {
        return this.code.load(hash, releases?.files.get(hash));
      }
      check?.onDefinition(snapshot);
      return undefined;
    };
    const core = decodeSnapshot(service, header, bytes, this.#report, activeIn, pages, check);
    check?.verify(core);
    this.use(core);
    this.#phase = SERVING;
    this.#versionInLog = versionInLogOf(header.serviceVersion);
    this.isHashUnknown = header.serviceVersion !== this.core.service.version;
    this.isOrigin = this.isHashUnknown;
  }

  use(core: ServiceCore): void {
    this.core = core;
    this.#options.onCore?.(core);
  }

  /** Whether a call to a new log is from a client of another one. It runs no code, so the log can still begin with a release. */
  noteIfStray(clientId: number): boolean {
    const isStray = this.isNew && this.core.clients.get(clientId) === undefined;
    this.#hadStrayCall ||= isStray;
    return isStray;
  }

  onTerm(appVersion: number): void {
    if (this.isNew && this.#hadStrayCall && this.core.releases.table.lastId === 0) {
      this.#phase = SERVING; // In a log without releases, any call settles the version.
    }
    if (this.#phase.name === 'migrated' && otherVersion(this.core.service, appVersion) !== undefined) {
      // Back to the version that answered the last call. Clients that were opened since then stay.
      const { service, state, stateLength } = this.#phase.before;
      this.#phase = SERVING;
      this.use(continueIn(new ServiceCore(service, state.raw, this.#report, this.core.format, stateLength), this.core));
    }
    const isNew = this.#phase.name === 'new';
    this.#versionInLog = versionInTerm(this.#versionInLog, appVersion, isNew ? undefined : this.core.service);
    if (isNew) {
      this.follow();
    }
  }

  /**
   * Continues with the version that a term has named. Returns that version if this program cannot.
   * @throws AgentTerminationError if the migration fails
   */
  follow(): number | undefined {
    const { core, otherVersion: other } = this;
    if (other === undefined) {
      return undefined;
    }
    const named = findVersion(this.#program, this.#versionInLog);
    if (named !== undefined && this.#phase.name === 'new') {
      this.use(continueIn(new ServiceCore(named, initialStateOf(named), this.#report), core));
      return undefined;
    }
    if (named === undefined || named.version < core.service.version) {
      return namesVersion(this.#options.appVersion ?? 0) ? other : undefined;
    }
    if (this.#phase.name !== 'migrated') {
      this.#phase = { name: 'migrated', before: core };
    }
    try {
      this.use(continueIn(migratedCore(core, named, this.#report), core));
    } catch (error) {
      throw new AgentTerminationError(
        `the log of service '${named.name}' continues with version ${named.version}, but on this member ${messageOf(error)}. ` +
          `Install the program that wrote that part of the log, with version ${core.service.version} as 'previous' in its definition`,
      );
    }
    this.isHashUnknown = true;
    this.isOrigin = true;
    return undefined;
  }

  /**
   * Returns the core for an entry that runs handlers.
   * @throws AgentTerminationError if the entry is for a version that this program lacks
   */
  serve(): ServiceCore {
    const other = this.follow();
    if (other !== undefined) {
      throw answeredByOther(this.core.service, other);
    }
    this.#phase = SERVING;
    return this.core;
  }

  /** @throws AgentTerminationError if this member cannot run the code to which the log switches */
  apply(event: SwitchEvent, entry: LogEntry): void {
    const { core } = this;
    if (event.kind === 'step') {
      const { prepared } = core.releases;
      core.releases.apply(event.step, entry.nowMs);
      if (prepared !== core.releases.prepared) {
        this.#resume(0, entry);
      }
    } else if (event.kind === 'resume') {
      this.#resume(event.version, entry);
    } else {
      const { deploy, version } = event;
      core.pausedAt = entry.position;
      if (deploy !== undefined) {
        deploy.isFirst = this.isNew;
        deploy.stage = 'prepared';
      }
      this.#prepared = deploy || this.nextDefinition?.version === version ? this.#prepare(deploy) : undefined;
    }
  }

  /**
   * Tries the deploy with this id, or else the next definition. Changes nothing.
   * @param checked the plan of a dry run that has scanned the rows for this release
   */
  try(deployId: number | undefined, checked?: TablePlan): DeployFailure | undefined {
    const { core } = this;
    const deploy = deployId === undefined ? undefined : core.releases.pending;
    if (deploy?.id !== deployId) {
      return INTERRUPTED;
    }
    this.trial = undefined;
    return this.#announced(TRYING, deploy, () => {
      const planner = deploy && new TablePlanner(core, checked?.filled);
      // The log adopts the newest format before the pause.
      const next = this.#migrate(deploy, planner, NEWEST_LOG_RULES, TRIAL_LOAD_MS);
      const failure = checkState(core, next, deploy, true, { planner });
      if (failure === undefined) {
        const isShared = sharesState(core, next.service, deploy);
        this.trial = new TrialRun(core, next, planner, isShared, checked !== undefined);
        (this.migration ??= new MigrationCheck()).begin(core, next);
      }
      return failure;
    });
  }

  /** Continues a trial with further pages of large tables, and then with the comparison of the states. */
  checkRows(pageCount: number): TrialProgress {
    return this.trial?.scan(pageCount) ?? this.migration?.step(pageCount) ?? true;
  }

  /** After `checkRows` has finished. */
  get findings(): Findings {
    return this.trial!.findings;
  }

  /** @throws as `ReleaseCode.load` */
  newConversions(deploy: Deploy, plan: TablePlan, isCompared: boolean): Conversions {
    const { code, core } = this;
    const next = code.load(deploy.hash, core.releases.bytesOf(deploy));
    const rules = deploy.dryRun ? NEWEST_LOG_RULES : core.rules;
    return guarded('migrate', () => new Conversions(core, next, deploy.hash, plan, isCompared, rules))();
  }

  /** Runs code of a release in this thread. Returns undefined if it was interrupted after the time limit. */
  runWithin<Result>(limitMs: number, task: () => Result): Result | undefined {
    let result: Result | undefined;
    // An interruption skips the cleanup of the guards inside, so this one restores the state of the thread.
    guarded('migrate', () =>
      this.code.source?.runWithin(limitMs, () => {
        result = inTimeZone(this.core.timeZone, task);
      }),
    )();
    refuseDeclarations(undefined);
    return result;
  }

  /**
   * In a pause: returns why the members must not use the next code. The state may have changed since the trial.
   * @param written undefined if this member has run no trial. With large tables, the switch then has to begin again.
   * @param hasTime asked after each row. If it returns false, the result is 'pending', and the next call continues.
   */
  judge(written: WrittenRows | undefined, hasTime: () => boolean): DeployFailure | 'pending' | undefined {
    const { prepared } = this;
    if (!(prepared instanceof ServiceCore)) {
      return prepared;
    }
    const pause = this.#prepared!;
    pause.check ??= this.#check(prepared, written, pause.conversions);
    while (pause.verdict === undefined) {
      const { done, value } = pause.check.next();
      if (done) {
        pause.verdict = { failure: value };
      } else if (!hasTime()) {
        return 'pending';
      }
    }
    return pause.verdict.failure;
  }

  /** @throws AgentTerminationError if this release does not support the format */
  useFormat(format: number, position: number, timeZone?: TimeZone, keepsStrictness = false): void {
    if (!isSupportedFormat(format)) {
      throw new AgentTerminationError(
        `the log has format ${format} starting at position ${position}, and this version of aeron-ts supports formats up to ` +
          `${NEWEST_FORMAT}; update aeron-ts on this member`,
      );
    }
    this.core.useFormat(format, timeZone, keepsStrictness);
    useTimeZone(this.core.timeZone);
    if (timeZone !== undefined && this.phase === 'new') {
      // The first initial state was created in the zone of this machine. If that made no difference, it stays: `aeron what-if`
      // may have migrated it.
      const { service } = this.core;
      const [local, zoned] = [undefined, timeZone].map((zone) => inTimeZone(zone, () => initialStateOf(service)));
      if (hashOf(local, 0) !== hashOf(zoned, 0)) {
        this.use(continueIn(new ServiceCore(service, zoned, this.#report), this.core));
      }
    }
  }

  *#check(
    next: ServiceCore,
    written: WrittenRows | undefined,
    conversions: Conversions | undefined,
  ): Work<DeployFailure | undefined> {
    const { core } = this;
    const deploy = core.releases.prepared;
    if (written === undefined && !deploy?.isFirst && hasLargeTable(core)) {
      return INTERRUPTED;
    }
    const isSmall = core.stateLength - lengthOfTables(core.state.tables) <= MAX_RECHECKED_LENGTH;
    try {
      return (
        (deploy?.isFirst ? undefined : formatFailure(core, next.service)) ??
        checkState(core, next, deploy, isSmall, { written }) ??
        (yield* (this.migration ??= new MigrationCheck()).verdictInPause(
          core,
          next,
          written !== undefined,
          conversions,
        ))
      );
    } catch (error) {
      return switchFailure(error); // After a throw, a generator returns undefined, which would allow the switch.
    }
  }

  #resume(version: number, { position, nowMs }: LogEntry): void {
    const { core: old, prepared } = this;
    const deploy = old.releases.prepared;
    this.#prepared = undefined;
    const undoPosition = old.rules.undoPositions ? old.pausedAt - 1 : undefined;
    old.pausedAt = 0;
    if (version === 0) {
      if (deploy !== undefined) {
        old.releases.end(INTERRUPTED, nowMs);
      }
      return;
    }
    const hasCode = deploy ? this.code.source !== undefined : this.nextDefinition?.version === version;
    let core = old;
    if (hasCode || !this.#options.mayStay) {
      if (!hasCode && deploy === undefined) {
        throw cannotFollow(old.service, version, position);
      }
      const next = prepared instanceof ServiceCore ? prepared : this.#prepare(deploy).next;
      if (!(next instanceof ServiceCore)) {
        throw deploy
          ? fatal(
              new AeronError(
                next.code,
                `the log switches to ${nameOfRelease(deploy.hash)} at position ${position}, but ${next.message}`,
              ),
            )
          : cannotFollow(old.service, version, position, next.message);
      }
      core = takeOver(next, old);
    }
    if (deploy !== undefined) {
      if (!deploy.isFirst && core.releases.active === undefined) {
        this.code.keepProgram();
      }
      core.releases.activate(deploy, version, position, nowMs, undoPosition);
      this.#phase = SERVING;
    }
    this.#versionInLog = versionInLogOf(version);
    if (core !== old) {
      this.use(core);
    }
  }

  #prepare(deploy: Deploy | undefined): Prepared {
    const begun = this.conversions;
    this.conversions = undefined;
    begun?.close();
    // Before format 9, only the leader has a plan.
    const plan = deploy?.plan ?? (begun?.hash === deploy?.hash ? begun?.plan : undefined);
    const conversions = plan?.early.length ? this.#finishConversions(deploy!, plan, begun) : undefined;
    if (conversions !== undefined && 'code' in conversions) {
      return { next: conversions };
    }
    const next = this.#announced(ACTIVATING, deploy, () => {
      const migrated = this.#migrate(deploy, conversions ?? { filled: plan?.filled ?? [] }, this.core.rules);
      if (!sharesState(this.core, migrated.service, deploy)) {
        migrated.state.hash = hashOf(migrated.state.raw, migrated.service.version);
      }
      return migrated;
    });
    return { next, conversions };
  }

  /** That takes long on a member that was down or slow, and in a replay. It keeps voting and recording the log meanwhile. */
  #finishConversions(deploy: Deploy, plan: TablePlan, begun: Conversions | undefined): Conversions | DeployFailure {
    const conversions = begun?.isFor(this.core, deploy.hash, plan)
      ? begun
      : this.#announced(ACTIVATING, deploy, () => this.newConversions(deploy, plan, false));
    if ('code' in conversions) {
      return conversions;
    }
    conversions.close();
    for (;;) {
      const hasMore = this.#announced(ACTIVATING, deploy, () => {
        let count = 0;
        while (conversions.step() && ++count < STEPS_PER_IDLE) {}
        return count === STEPS_PER_IDLE;
      });
      if (hasMore !== true) {
        return hasMore || conversions;
      }
      this.#options.idle?.();
    }
  }

  /** Runs the next code under its own title, or the last handler would be blamed for the time. */
  #announced<Result>(verb: string, deploy: Deploy | undefined, task: () => Result): Result | DeployFailure {
    const { observers, pausedAt } = this.core;
    const title = deploy
      ? `${verb} ${nameOfRelease(deploy.hash)}`
      : `the migration to version ${this.nextDefinition?.version}`;
    for (const observer of observers) {
      observer.onBegin?.(title, undefined, pausedAt, 0);
    }
    try {
      return task();
    } catch (error) {
      return switchFailure(error);
    } finally {
      for (const observer of observers) {
        observer.onEnd?.(undefined, false);
      }
    }
  }

  /** Returns the next code with a migrated copy of the state. */
  #migrate(
    deploy: Deploy | undefined,
    work: TableWork | undefined,
    rules: LogRules,
    loadTimeoutMs?: number,
  ): ServiceCore {
    const { core, code, nextDefinition } = this;
    if (deploy === undefined && nextDefinition === undefined) {
      throw new Error(`this program has no version whose previous one is ${core.service.version}`);
    }
    return guardedPart('migrate', () =>
      deploy
        ? code.migrate(core, deploy, work!, rules, loadTimeoutMs)
        : migratedCore(core, nextDefinition!, this.#report, undefined, undefined, rules),
    )();
  }
}

function takeOver(next: ServiceCore, old: ServiceCore): ServiceCore {
  // The members compare this, and so notice a migration that has had different results.
  old.state.hash = hashOf(next.state.hash, old.state.hash);
  continueIn(next, old);
  // Otherwise, the first write to each page that they share would copy it.
  for (const store of old.state.tables.values()) {
    store.release();
  }
  if (next.rules.keptOutcomes) {
    next.outbox.onNewCode();
  }
  return next;
}
