import { AeronError, MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { addUndoPoint, MemberDirectory, type UndoPoint } from '../../../cluster/files/mod.ts';
import { answerLater, ClusterRole } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { hashOfDefinition } from '../../code/definition/mod.ts';
import { hasNewestRules, isReplayOnly, type UpgradeFacts } from '../../encoding/mod.ts';
import { maxWrittenRows } from '../../state/mod.ts';
import type { Leader } from '../leader/leader.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import {
  CANCELLED,
  type Deploy,
  type DeployFailure,
  INTERRUPTED,
  isNewerBuild,
  NOT_SECURED,
  nameOfRelease,
  type ReleaseStep,
} from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { hasMigration } from '../machine/snapshot.ts';
import type { HostParts } from '../parts.ts';
import { Agreement } from './agreement.ts';
import type { SwitchEvent } from './entries.ts';
import { FormatChoice } from './format-choice.ts';
import { ImageInstall } from './image-install.ts';
import { reportIn } from './migration-report.ts';
import { TablePreparation } from './table-preparation.ts';
import { type EarlierTrial, Trial } from './trial.ts';

/** How long an attempt to deploy counts as a request for the newest format. */
const WANTED_MS = 5000;
/** The pause from which a migration is announced to clients. */
const LONG_PAUSE_MS = 100;
/** The part of a duty cycle that the check in a pause may take, so that heartbeats and reads continue. */
const CHECK_SLICE_NS = 10 * MILLISECOND_NS;
/** A deploy uses the work of its dry run within this time. It scans the rows again if calls have written more than so many since. */
const DRY_RUN_NS = 600 * SECOND_NS;
const MAX_ROWS_SINCE_DRY_RUN = 250_000;
const UPLOAD_TIMEOUT_MS = 15_000;
const MEMBERS_TOO_OLD: DeployFailure = {
  code: 'DEPLOY_REFUSED',
  message:
    'a member is stopped or runs an earlier aeron-ts, which could not load this release. Start all members with this aeron-ts, ' +
    'or build the release with the earlier one',
};

/**
 * On the leader: offers the log entries that move `Switch` from phase to phase on all members.
 *
 *     previous:  agreement ───────────┐
 *     image:     agreement ─▶ upload ─┼─▶ trial ─▶ conversion on all members ─▶ pause ─▶ check ─▶ resume
 *     deploy:                 upload ─┘
 */
export class Coordinator {
  readonly format: FormatChoice;
  /** Undefined unless this is a member, and has a version after the one in use, or was started with a new release. */
  agreement: Agreement | undefined;
  readonly #p: HostParts;
  readonly #leader: Leader;
  readonly #knownFormat: () => number;
  /** Undefined unless this member was started with a release. */
  readonly #image: ImageInstall | undefined;
  #trial: Trial | undefined;
  readonly #tables: TablePreparation | undefined;
  /** The last deploy, if its trial has passed and it has ended for a review. */
  #dryRun: { readonly deploy: Deploy; readonly endNs: number; trial: EarlierTrial | undefined } | undefined;
  /** False for a service without background work. */
  #isPolled: boolean = false;
  /** While background work continues the check in a pause: the cluster time of the last entry. */
  #checkingAtMs: number | undefined;

  /** @param knownFormat returns the newest log format that all members support */
  constructor(parts: HostParts, leader: Leader, knownFormat: () => number) {
    this.#knownFormat = knownFormat;
    this.#p = parts;
    this.#leader = leader;
    const image = parts.upgrade.code.source?.image;
    this.#image = image && new ImageInstall(image, parts, leader.messages);
    this.format = new FormatChoice(parts.upgrade, parts.role);
    this.#tables = parts.upgrade.code.source && new TablePreparation(parts);
  }

  get isUnderWay(): boolean {
    const { phase, core } = this.#p.upgrade;
    const { isPending, isRecordOnly } = this.#image?.request ?? {};
    const isAsked = this.agreement?.hasFailed === false || isPending === true || isRecordOnly === true;
    return isAsked || this.format.isOverdue || phase === 'paused' || core.releases.pending !== undefined;
  }

  /** For the digest of this member. */
  get conversionState(): number | undefined {
    return this.#tables?.state;
  }

  get facts(): UpgradeFacts | undefined {
    return this.#image?.request.facts ?? this.agreement?.facts;
  }

  /** Whether the leader needs the digest of each member, to learn that all support the newest format. */
  needsFormats(nowMs: number): boolean {
    const { format, releases } = this.#p.upgrade.core;
    return this.format.isOverdue || (!hasNewestRules(format) && nowMs - releases.wantedMs < WANTED_MS);
  }

  /** Somebody who has edited the definition and restarted expects the edit to run. */
  warnOfUnusedProgram(): void {
    const { cluster, role, upgrade } = this.#p;
    const { active } = upgrade.core.releases;
    if (active !== undefined && this.#image === undefined && role.proposesCode) {
      const text =
        'this member runs the deployed release, not the definition given to serve(); change its code with `aeron deploy`';
      unguarded(() => cluster.aeron.context.platform.environment.warn(text));
    }
  }

  poll(nowNs: number): number {
    this.#isPolled = true;
    this.#expireDryRun();
    const workCount = this.#continueCheck() + (this.#tables?.poll() ?? 0) + (this.#trial?.poll(nowNs) ?? 0);
    const result = this.#trial?.deploy ? undefined : this.#trial?.result;
    if (result?.failure !== undefined) {
      this.endTrial();
      this.agreement?.fail(
        `${result.elapsedMs === undefined ? '' : 'on a copy of the state, '}${result.failure.message}`,
      );
    }
    return workCount;
  }

  /** @param keepsConversions whether a deploy of the same release follows */
  endTrial(keepsConversions: boolean = false): void {
    this.#trial?.close();
    this.#trial = undefined;
    this.#dryRun?.trial?.written.close();
    this.#dryRun = undefined;
    this.#tables?.reset(keepsConversions);
  }

  /** Forgets what the members have shown and what has failed: in a new term, and in a new version. */
  reset(keepsConversions: boolean = false): void {
    const { role, upgrade } = this.#p;
    this.endTrial(keepsConversions);
    this.#checkingAtMs = undefined;
    if (!role.proposesCode) {
      return;
    }
    if (this.#image === undefined) {
      const next = upgrade.nextDefinition;
      this.agreement = next && this.#agreeOn(next.version, hashOfDefinition(next));
    } else {
      this.#agreeOnImage();
    }
  }

  /** Called before this member takes a digest. */
  beforeCheck(): void {
    if (this.#image?.isOutdated) {
      this.#agreeOnImage();
    }
  }

  /** Offers another log format when it is time. @param isNeeded whether other code is waiting for the newest one */
  chooseFormat({ isLeader, nowMs }: LogEntry, isNeeded: boolean = false): void {
    if (isLeader && !hasNewestRules(this.#p.upgrade.core.format)) {
      const format = this.format.next(nowMs, this.#knownFormat(), isNeeded || this.needsFormats(nowMs));
      if (format !== undefined) {
        this.#leader.messages.useFormat(nowMs, format);
      }
    }
  }

  /** Begins the switch when the digests show that all members are ready for it. */
  chooseVersion(digest: Digest, entry: LogEntry): void {
    const { isLeader, nowMs, position } = entry;
    const { cluster, members, upgrade } = this.#p;
    this.#tables?.hear(digest, nowMs);
    if (!isLeader || this.agreement === undefined) {
      return;
    }
    // A member that has just been added needs the next version as well.
    members.read(cluster);
    const stage = this.agreement.hear(digest, position);
    if (stage === undefined || upgrade.phase === 'paused' || upgrade.core.releases.pending) {
      return;
    }
    const { format } = upgrade.core;
    // The next code may use what only the newest format can do.
    if (
      isReplayOnly(format) ||
      (stage === 'agreed' && !hasNewestRules(format) && hasNewestRules(this.#knownFormat()))
    ) {
      this.chooseFormat(entry, true);
      return;
    }
    if (this.#image !== undefined) {
      if (stage === 'agreed') {
        this.#image.begin(nowMs);
      }
      return;
    }
    const result = this.#try(undefined, position);
    if (result === undefined || result.failure !== undefined || stage !== 'agreed') {
      return;
    }
    this.#leader.messages.prepareVersion(nowMs, this.agreement.next.nextVersion);
  }

  /** Applies an event to the switch. Announces a long pause before it, and reports a failure after it. */
  apply(event: SwitchEvent, entry: LogEntry): void {
    const { report, role, upgrade } = this.#p;
    const { pending } = upgrade.core.releases;
    const isForDefinition = event.kind === 'pause' && event.deploy === undefined;
    if (isForDefinition && entry.isLeader && event.version === this.agreement?.next.nextVersion) {
      this.#announcePause(event.version);
    }
    const { service: before, pausedAt } = upgrade.core;
    upgrade.apply(event, entry);
    const { service } = upgrade.core;
    if (role.isMember && !pending?.isFirst && hasMigration(before, service)) {
      this.#keepUndoPoint({ position: pausedAt - 1, timeMs: entry.nowMs });
    }
    for (const notice of (service !== before && upgrade.migration?.takeNotices(upgrade.core)) || []) {
      unguarded(() => this.#p.cluster.aeron.context.platform.environment.warn(notice));
    }
    if (pending !== undefined && pending.operator === undefined && upgrade.core.releases.pending === undefined) {
      this.#image?.onEnd(pending, before, entry);
    }
    const { prepared } = upgrade;
    if (isForDefinition && !(prepared instanceof ServiceCore) && prepared !== INTERRUPTED) {
      this.endTrial();
      this.agreement?.fail(prepared.message);
    } else if (event.kind === 'step' && event.step.kind === 'end' && event.step.id === pending?.id) {
      const { failure } = event.step;
      const isReviewed = pausedAt === 0 && (failure === undefined ? pending.dryRun : reportIn(failure) !== undefined);
      const isTried = isReviewed && this.#trial?.deploy?.id === pending.id;
      const trial = isTried ? this.#trial!.end() : undefined;
      this.#trial = isTried ? undefined : this.#trial;
      this.reset(trial !== undefined && upgrade.core.releases.reviewOf(pending)?.reviews === 'then deploys');
      this.#dryRun = trial && { deploy: pending, endNs: this.#nowNs() + DRY_RUN_NS, trial };
      if (failure !== undefined && pending.operator === undefined && role.proposesCode) {
        const message = `${nameOfRelease(pending.hash)} was refused, and the previous code keeps serving: ${failure.message}`;
        report(new AeronError(failure.code, message));
      }
    }
  }

  /** Offers the next step of a deploy, or the end of a pause. */
  advance(entry: LogEntry): void {
    if (!entry.isLeader) {
      return;
    }
    const { role, upgrade } = this.#p;
    const { pending, cancelledId } = upgrade.core.releases;
    const dryRun = this.#dryRun;
    if (dryRun !== undefined && cancelledId === dryRun.deploy.id) {
      this.endTrial();
    } else if (dryRun?.trial !== undefined && dryRun.trial.written.size > this.#maxRowsSinceDryRun) {
      dryRun.trial.written.close();
      dryRun.trial = undefined;
    }
    if (!this.#isPolled) {
      this.#expireDryRun();
      this.#tables?.poll();
    }
    if (upgrade.phase === 'paused' && this.#checkingAtMs !== undefined) {
      this.#checkingAtMs = entry.nowMs;
    } else if (upgrade.phase === 'paused') {
      this.#decide(entry.nowMs);
    } else if (isReplayOnly(upgrade.core.format) && (this.format.isOverdue || upgrade.awaitsRelease)) {
      this.chooseFormat(entry);
    } else if (pending !== undefined && role.isMember) {
      const step = this.#nextStep(pending, entry);
      if (step !== undefined) {
        this.#leader.messages.releaseStep(entry.nowMs, step);
      }
    } else if (upgrade.awaitsRelease || this.#image?.request.isRecordOnly) {
      this.#image?.begin(entry.nowMs);
    }
  }

  #expireDryRun(): void {
    if (this.#dryRun !== undefined && this.#nowNs() > this.#dryRun.endNs) {
      this.endTrial();
    }
  }

  #nowNs(): number {
    return unguarded(() => this.#p.cluster.aeron.context.platform.clock.nanoTime());
  }

  /** The next trial needs room for the rows that are written during it. */
  get #maxRowsSinceDryRun(): number {
    return Math.min(MAX_ROWS_SINCE_DRY_RUN, maxWrittenRows(this.#p.upgrade.core.state.tableLimits) / 2);
  }

  #agreeOnImage(): void {
    const { file, isRecordOnly } = this.#image!.update();
    this.agreement =
      file === undefined || isRecordOnly
        ? undefined
        : this.#agreeOn(file.version, Number.parseInt(file.hash.slice(0, 7), 16), nameOfRelease(file.hash));
  }

  #agreeOn(nextVersion: number, nextHash: number, title?: string): Agreement {
    const { members, report, upgrade } = this.#p;
    const { name, version } = upgrade.core.service;
    const onFailure = (reason: string): void =>
      report(
        new AeronError(
          'UPGRADE_FAILED',
          `service '${name}' stays at version ${version}: ${reason.replace(/\n\s*/g, '; ')}`,
        ),
      );
    return new Agreement({ nextVersion, nextHash }, () => members.ids, onFailure, title);
  }

  #nextStep(deploy: Deploy, entry: LogEntry): ReleaseStep | undefined {
    const { code, core, isNew } = this.#p.upgrade;
    const { id, hash } = deploy;
    const { nowMs, position } = entry;
    // Without its first release, a new cluster would have no code.
    if (core.releases.cancelledId === id && !isNew) {
      return { kind: 'end', id, failure: CANCELLED };
    }
    if (deploy.stage === 'requested') {
      return code.trustsLog ? { kind: 'accept', id } : { kind: 'end', id, failure: NOT_SECURED };
    }
    const ofImage = this.#image?.nextStep(deploy);
    if (ofImage !== undefined) {
      return ofImage;
    }
    if (deploy.received < deploy.length) {
      return nowMs - deploy.heardMs < UPLOAD_TIMEOUT_MS ? undefined : { kind: 'end', id, failure: INTERRUPTED };
    }
    if (
      !hasNewestRules(core.format) &&
      deploy.operator !== undefined &&
      !deploy.dryRun &&
      isNewerBuild(deploy.chunks[0])
    ) {
      return this.needsFormats(nowMs) ? undefined : { kind: 'end', id, failure: MEMBERS_TOO_OLD };
    }
    const isActive = hash === core.releases.active?.hash;
    const result = isNew || (isActive && deploy.length === 0) ? { failure: undefined } : this.#try(deploy, position);
    if (result === undefined) {
      return this.#tables?.stepInTrial(deploy, nowMs);
    }
    if (result.failure || deploy.dryRun || isActive) {
      return { kind: 'end', id, ...result };
    }
    const plan = isNew ? undefined : this.#trial?.tried?.plan;
    const step = plan === undefined ? 'ready' : this.#tables!.nextStep(deploy, plan, entry);
    return step === 'ready' ? { kind: 'prepare', id, hash } : step;
  }

  /** Returns undefined while the trial is under way. */
  #try(deploy: Deploy | undefined, position: number): Trial['result'] {
    if (this.#trial === undefined || this.#trial.deploy?.id !== deploy?.id) {
      const dryRun = this.#dryRun;
      const isSame =
        dryRun !== undefined &&
        dryRun.deploy.hash === deploy?.hash &&
        dryRun.deploy.dropUnusedFields === deploy.dropUnusedFields;
      this.#dryRun = isSame ? undefined : dryRun;
      this.endTrial(isSame);
      this.#trial = new Trial(this.#p, this.#tables?.runner, deploy, position, isSame ? dryRun.trial : undefined);
    }
    return this.#trial.runHere();
  }

  #keepUndoPoint(point: UndoPoint): void {
    const { aeron, context } = this.#p.cluster;
    try {
      unguarded(addUndoPoint, MemberDirectory.ofCluster(aeron.context.platform.files, context.clusterDir), point);
    } catch (error) {
      this.#p.report(error as AeronError); // The switch must not depend on this disk.
    }
  }

  #announcePause(version: number): void {
    const pauseMs = this.#trial?.result?.elapsedMs;
    if (pauseMs === undefined || pauseMs >= LONG_PAUSE_MS) {
      const duration = pauseMs === undefined ? '' : `, for about ${Math.round(pauseMs)} ms`;
      const reason = `calls wait while the state is migrated to version ${version}${duration}`;
      this.#leader.describeToAll({ version, stage: 'pausing', reason }, false);
      this.#p.cluster.idleStrategy.idle(0); // The driver may run in this thread.
    }
  }

  #continueCheck(): number {
    const { cluster, upgrade } = this.#p;
    const nowMs = this.#checkingAtMs;
    this.#checkingAtMs = undefined;
    if (nowMs === undefined || upgrade.phase !== 'paused' || cluster.role !== ClusterRole.LEADER) {
      return 0;
    }
    answerLater(cluster, () => this.#decide(nowMs));
    return 1;
  }

  /** Tells all members whether they continue with the code that they have prepared. */
  #decide(nowMs: number): void {
    const { role, upgrade } = this.#p;
    const { core, prepared } = upgrade;
    const deploy = core.releases.prepared;
    let endNs: number | undefined;
    const hasTime = (): boolean => !this.#isPolled || (endNs ??= this.#nowNs() + CHECK_SLICE_NS) > this.#nowNs();
    const failure = role.isMember ? upgrade.judge(this.#trial?.writtenSince, hasTime) : undefined;
    if (failure === 'pending') {
      this.#checkingAtMs = nowMs;
      return;
    }
    if (failure !== undefined && deploy !== undefined) {
      this.#leader.messages.releaseStep(nowMs, { kind: 'end', id: deploy.id, failure });
      return;
    }
    if (failure !== undefined && failure !== INTERRUPTED) {
      this.endTrial();
      this.agreement?.fail(failure.message);
    }
    const version = failure === undefined && prepared instanceof ServiceCore ? prepared.service.version : 0;
    this.#leader.messages.useVersion(nowMs, version, core.pausedAt);
  }
}
