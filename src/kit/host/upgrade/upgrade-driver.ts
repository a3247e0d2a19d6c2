import { type LogFormat, NEWEST_FORMAT } from '../../encoding/mod.ts';
import type { Leader } from '../leader/leader.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { HostParts } from '../parts.ts';
import { hashOfDefinition } from './definition-hash.ts';
import { FormatChoice } from './format-choice.ts';
import { upgradeFailed, VersionChoice } from './version-choice.ts';

/** The first log format that can switch to another version of the service. */
const SWITCH_FORMAT: LogFormat = 4;

/** On the leader: offers the log entries that move `Upgrade` from phase to phase on all members. */
export class UpgradeDriver {
  readonly format: FormatChoice;
  /** Undefined unless this is a member, and has a version after the one in use. */
  version: VersionChoice | undefined;
  readonly #p: HostParts;
  readonly #leader: Leader;

  constructor(parts: HostParts, leader: Leader) {
    this.#p = parts;
    this.#leader = leader;
    this.format = new FormatChoice(parts.upgrade);
  }

  get isUnderWay(): boolean {
    return this.version?.hasFailed === false || this.#p.upgrade.phase === 'paused';
  }

  /** Forgets what the members have shown and what has failed: in a new term, and in a new version. */
  reset(): void {
    const { members, report, thread, upgrade } = this.#p;
    const next = members.given.length === 0 ? undefined : upgrade.switch.nextAfter(upgrade.core);
    this.version?.close();
    this.version =
      next &&
      new VersionChoice(
        { nextVersion: next.version, nextHash: hashOfDefinition(next) },
        () => members.ids,
        thread,
        (reason) => report(upgradeFailed(upgrade.core.service, reason)),
      );
    if (this.version !== undefined) {
      this.version.onCopyDiffers = report;
    }
  }

  /** Offers the newest format when all members are ready for it. */
  chooseFormat({ isLeader, nowMs }: LogEntry, others: { readonly knownFormat: number } | undefined): void {
    const isOld = isLeader && this.#p.upgrade.core.format !== NEWEST_FORMAT;
    if (isOld && this.format.isTimeForNewest(nowMs, others?.knownFormat ?? NEWEST_FORMAT)) {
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
    if (!this.version.hear(digest, position) || upgrade.phase === 'paused') {
      return;
    }
    if (upgrade.core.format < SWITCH_FORMAT) {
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
    this.endPause(entry);
  }

  /** Tells all members whether they continue with the version that they have prepared. */
  endPause({ isLeader, nowMs }: LogEntry): void {
    const { upgrade } = this.#p;
    if (isLeader && upgrade.phase === 'paused') {
      this.#leader.messages.useVersion(nowMs, upgrade.switch.preparedVersion, upgrade.core.pausedAt);
    }
  }
}
