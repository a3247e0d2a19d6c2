import { AeronError } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { type LogFormat, NEWEST_FORMAT, type UpgradeFacts } from '../../encoding/mod.ts';
import type { Leader } from '../leader/leader.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { nameOfRelease, type ReleaseStep } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import { hashOfDefinition } from './definition-hash.ts';
import { DeployDriver } from './deploy-driver.ts';
import { FormatChoice } from './format-choice.ts';
import { upgradeFailed, VersionChoice } from './version-choice.ts';

/** The first log format that can switch to another version of the service. */
const SWITCH_FORMAT: LogFormat = 4;
/** How long an attempt to deploy counts as a request for the newest format. */
const WANTED_MS = 5000;

/** On the leader: offers the log entries that move `Upgrade` from phase to phase on all members. */
export class UpgradeDriver {
  readonly format: FormatChoice;
  /** Undefined unless this is a member, and has a version after the one in use, or was started with a new release. */
  version: VersionChoice | undefined;
  readonly #p: HostParts;
  readonly #leader: Leader;
  readonly #deploys: DeployDriver;

  constructor(parts: HostParts, leader: Leader) {
    this.#p = parts;
    this.#leader = leader;
    this.#deploys = new DeployDriver(parts, leader.messages);
    this.format = new FormatChoice(parts.upgrade);
  }

  get isUnderWay(): boolean {
    const { phase, core } = this.#p.upgrade;
    return this.version?.hasFailed === false || phase === 'paused' || core.releases.pending !== undefined;
  }

  get facts(): UpgradeFacts | undefined {
    const { code, core } = this.#p.upgrade;
    const own = code.source?.own;
    const { refused } = core.releases.table;
    if (own === undefined || own.hash !== refused?.hash || refused.isSuperseded) {
      return this.version?.facts;
    }
    return {
      version: own.version,
      stage: 'stuck',
      reason: `${nameOfRelease(own.hash)} was refused; the error log of the members says why`,
    };
  }

  /** Whether the leader needs the digest of each member, to learn that all support the newest format. */
  needsFormats(nowMs: number): boolean {
    const { format, releases } = this.#p.upgrade.core;
    return format < NEWEST_FORMAT && nowMs - releases.wantedMs < WANTED_MS;
  }

  /** Somebody who has edited the definition and restarted expects the edit to run. */
  warnOfUnusedProgram(): void {
    const { cluster, members, upgrade } = this.#p;
    const { active } = upgrade.core.releases;
    if (active !== undefined && upgrade.code.source?.own === undefined && members.given.length > 0) {
      const text =
        'this member runs the deployed release, not the definition given to serve(); change its code with `aeron deploy`';
      unguarded(() => cluster.aeron.context.platform.environment.warn(text));
    }
  }

  poll(nowNs: number): void {
    this.version?.poll(nowNs);
    this.#deploys.poll(nowNs);
  }

  closeCopies(): void {
    this.version?.close();
    this.#deploys.close();
  }

  /** Forgets what the members have shown and what has failed: in a new term, and in a new version. */
  reset(): void {
    const { members, report, thread, upgrade } = this.#p;
    const isMember = members.given.length > 0;
    const onFailure = (reason: string) => report(upgradeFailed(upgrade.core.service, reason));
    this.closeCopies();
    if (isMember && upgrade.code.source?.own !== undefined) {
      // The members only have to agree here. The deploy that follows has the trial.
      const { image } = this.#deploys;
      const next = image && { nextVersion: image.version, nextHash: Number.parseInt(image.hash.slice(0, 7), 16) };
      this.version =
        next && new VersionChoice(next, () => members.ids, undefined, onFailure, nameOfRelease(image.hash));
      return;
    }
    const next = isMember ? upgrade.switch.nextAfter(upgrade.core) : undefined;
    this.version =
      next &&
      new VersionChoice(
        { nextVersion: next.version, nextHash: hashOfDefinition(next) },
        () => members.ids,
        thread,
        onFailure,
      );
    if (this.version !== undefined) {
      this.version.onCopyDiffers = report;
    }
  }

  /** Offers the newest format when all members are ready for it. */
  chooseFormat({ isLeader, nowMs }: LogEntry, others: { readonly knownFormat: number } | undefined): void {
    const isOld = isLeader && this.#p.upgrade.core.format !== NEWEST_FORMAT;
    if (isOld && this.format.isTimeForNewest(nowMs, others?.knownFormat ?? NEWEST_FORMAT, this.needsFormats(nowMs))) {
      this.#leader.messages.useFormat(nowMs, NEWEST_FORMAT);
    }
  }

  /** Begins the switch when the digests show that all members are ready for it. */
  chooseVersion(digest: Digest, { isLeader, nowMs, position }: LogEntry): void {
    const { cluster, members, upgrade } = this.#p;
    if (!isLeader || this.version === undefined) {
      return;
    }
    // A member that has just been added needs the next version as well.
    members.read(cluster);
    if (!this.version.hear(digest, position) || upgrade.phase === 'paused' || upgrade.core.releases.pending) {
      return;
    }
    if (upgrade.code.source?.own !== undefined) {
      this.#deploys.install(nowMs);
    } else if (upgrade.core.format < SWITCH_FORMAT) {
      // A release that does not know the switch exits at this entry, instead of continuing with the old version.
      this.#leader.messages.useFormat(nowMs, SWITCH_FORMAT);
    } else {
      this.#leader.messages.prepareVersion(nowMs, this.version.next.nextVersion);
    }
  }

  /** Applies `PrepareVersion`, after announcing a long pause to the clients. */
  prepare(version: number, entry: LogEntry): void {
    const { cluster, upgrade } = this.#p;
    const { core } = upgrade;
    const announcement = entry.isLeader ? this.version?.announcement : undefined;
    if (announcement?.version === version) {
      this.#leader.describeToAll(announcement, false);
      cluster.idleStrategy.idle(0); // The driver may run in this thread.
    }
    const failure = upgrade.switch.prepare(core, version, entry.position);
    if (failure !== undefined) {
      this.version?.fail(failure);
    }
    this.advance(entry);
  }

  /** Applies a step of a deploy. */
  applyStep(step: ReleaseStep, entry: LogEntry, beforeCode: () => void): void {
    const { report, upgrade, members } = this.#p;
    const { pending } = upgrade.core.releases;
    upgrade.applyStep(step, entry, beforeCode);
    if (step.kind !== 'end' || step.id !== pending?.id) {
      return;
    }
    this.reset();
    if (step.failure !== undefined && pending.operator === undefined && members.given.length > 0) {
      const { code, message } = step.failure;
      report(
        new AeronError(
          code,
          `${nameOfRelease(pending.hash)} was refused, and the previous code keeps serving: ${message}`,
        ),
      );
    }
  }

  /** Offers the next step of a deploy, or tells all members whether they continue with the code that they have prepared. */
  advance(entry: LogEntry): void {
    if (!entry.isLeader) {
      return;
    }
    const { cluster, upgrade } = this.#p;
    const { core } = upgrade;
    const { pending, prepared } = core.releases;
    if (upgrade.phase === 'paused') {
      const failure = prepared && cluster.memberId >= 0 && upgrade.switch.judgeRelease(core);
      if (failure) {
        this.#leader.messages.releaseStep(entry.nowMs, { kind: 'end', id: prepared.id, failure });
      } else {
        this.#leader.messages.useVersion(entry.nowMs, upgrade.switch.preparedVersion, core.pausedAt);
      }
    } else if (pending !== undefined && cluster.memberId >= 0) {
      this.#deploys.advance(pending, entry);
    } else if (upgrade.awaitsRelease) {
      this.#deploys.install(entry.nowMs);
    }
  }
}
