import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';

/** How well a member would lead. */
export const Fitness = { UNABLE: 0, SLOW: 1, HEALTHY: 2 } as const;

/** Why a member wants another leader. */
export const Complaint = { NONE: 0, UNRESPONSIVE: 1, STANDSTILL: 2, UNREACHABLE: 3 } as const;

/** The clients that a follower has recently sent to the leader. */
export const Redirects = { NONE: 0, SOME: 1, SEVERAL_HOSTS_RETURN: 2 } as const;

/** Members send this many reports in each `healthUnitNs`. */
export const REPORTS_PER_UNIT = 10;

/** A peer outruns this member if it gets this many times as much processor time, for so many reports beyond that. */
const OUTRUN_FACTOR = 4;
const OUTRUN_REPORTS = 20;

/** The unit of all limits on health: the heartbeat timeout, but at least a second. */
export function healthUnitNs({ leaderHeartbeatTimeoutNs }: { readonly leaderHeartbeatTimeoutNs: number }): number {
  return Math.max(SECOND_NS, leaderHeartbeatTimeoutNs);
}

/**
 * What a member tells the others about its health. Unlike a heartbeat, it is never sent on behalf of a blocked thread. Java members
 * and earlier versions neither send nor read it.
 */
export interface HealthReport {
  readonly type: 'healthReport';
  readonly memberId: number;
  /** A `Fitness`. */
  readonly fitness: number;
  /** The end of the log of a leader; -1 from other members. */
  readonly logPosition: number;
  /** The leader that the sender wants to replace; -1 for none. */
  readonly suspectId: number;
  /** The longest recent delays of the sender. */
  readonly diskDelayNs: number;
  readonly serviceDelayNs: number;
  /** The position that a leader has committed and applied; -1 from other members. Earlier versions lack the fields from here on. */
  readonly servedPosition?: number;
  /** The `Complaint` against `suspectId`. */
  readonly complaint?: number;
  /** One of `Redirects`. */
  readonly redirects?: number;
  /** Whether a leader takes calls, and has recently heard from no client. */
  readonly lacksClients?: boolean;
}

interface Latest {
  readonly report: HealthReport;
  readonly timeNs: number;
  /** See `outruns`. */
  readonly surplus: number;
}

/** The latest report of each peer. */
export class HealthReports {
  /** The time for which this member has been running, without its pauses. */
  nowNs = 0;
  readonly unitNs: number;
  readonly #latest = new Map<number, Latest>();

  constructor(unitNs: number) {
    this.unitNs = unitNs;
  }

  add(report: HealthReport): void {
    const surplus = Math.min(this.#surplusOf(report.memberId) + 1, 2 * OUTRUN_REPORTS);
    this.#latest.set(report.memberId, { report, timeNs: this.nowNs, surplus });
  }

  /** Whether a member runs much more than this one. Its reports then come far too often by `nowNs`, which omits pauses. */
  outruns(memberId: number): boolean {
    return this.#surplusOf(memberId) >= OUTRUN_REPORTS;
  }

  #surplusOf(memberId: number): number {
    const expected = (OUTRUN_FACTOR * REPORTS_PER_UNIT * this.ageNs(memberId)) / this.unitNs;
    return Math.max(0, (this.#latest.get(memberId)?.surplus ?? expected) - expected);
  }

  /** Returns the report of a member, unless it is outdated. */
  of(memberId: number): HealthReport | undefined {
    return this.ageNs(memberId) < this.unitNs ? this.#latest.get(memberId)?.report : undefined;
  }

  isOverdue(memberId: number): boolean {
    return this.ageNs(memberId) > (2 * this.unitNs) / REPORTS_PER_UNIT;
  }

  /** Returns -1 for a member that sends no reports. */
  ageNs(memberId: number): number {
    const latest = this.#latest.get(memberId);
    return latest === undefined ? NULL_VALUE : this.nowNs - latest.timeNs;
  }

  /** Called when a member canvasses. If it does so without reporting, it was restarted with other software. */
  forgetIfOutdated(memberId: number): void {
    if (this.of(memberId) === undefined) {
      this.#latest.delete(memberId);
    }
  }
}
