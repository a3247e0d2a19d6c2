import { hashOf, NEWEST_FORMAT } from '../../encoding/mod.ts';
import { CHECK_TIMER_ID, setTimer } from '../cluster-timers.ts';
import type { HostParts } from '../parts.ts';
import { type NextVersion, NO_NEXT_VERSION } from '../upgrade/version-choice.ts';
import type { Digest } from './comparison.ts';
import { MemberWatch } from './member-watch.ts';

/** The delay between a change and the comparison of the members, in milliseconds. */
const CHECK_DELAY_MS = 250;

/** Takes the digests of this member, at log positions that are the same on all members. */
export class Checks {
  /** Undefined while there has never been another member. */
  watch: MemberWatch | undefined;
  readonly #p: HostParts;
  #isSet = false;
  /** The last snapshot that was taken or loaded. */
  #snapshot = { snapshotPosition: -1, snapshotHash: 0 };

  constructor(parts: HostParts) {
    this.#p = parts;
    this.readMembers();
  }

  readMembers(): void {
    const { cluster, members, program, report } = this.#p;
    members.read(cluster);
    if (members.isShared) {
      this.watch ??= new MemberWatch(cluster, program, members, report);
    }
  }

  poll(nowNs: number): number {
    if (this.#p.members.isDue(nowNs)) {
      this.readMembers();
    }
    return this.watch?.doBackgroundWork(nowNs) ?? 0;
  }

  onSnapshot(snapshotPosition: number, hash?: number): void {
    if (this.watch !== undefined) {
      this.#snapshot = { snapshotPosition, snapshotHash: hash ?? hashOf(this.#p.upgrade.core.state.raw, 0) >>> 0 };
    }
  }

  afterEntry(nowMs: number): void {
    if (this.watch !== undefined && !this.#isSet && this.#p.upgrade.core.state.hash !== 0) {
      this.schedule(nowMs);
    }
  }

  schedule(nowMs: number): void {
    this.#isSet = true;
    setTimer(this.#p.cluster, CHECK_TIMER_ID, nowMs + CHECK_DELAY_MS);
  }

  /** Starts a comparison. Services with nobody to compare with also reset the hash, because it is part of the snapshot. */
  take(next: NextVersion = NO_NEXT_VERSION): Digest {
    const { cluster, upgrade } = this.#p;
    const { service, state } = upgrade.core;
    const digest: Digest = {
      position: cluster.logPosition,
      token: 0,
      memberId: cluster.memberId,
      serviceVersion: service.version,
      hash: upgrade.isHashUnknown ? 0 : state.hash >>> 0,
      ...this.#snapshot,
      newestFormat: NEWEST_FORMAT,
      ...next,
    };
    state.hash = 0;
    upgrade.isHashUnknown = false;
    this.#isSet = false;
    this.watch?.check(digest);
    return digest;
  }
}
