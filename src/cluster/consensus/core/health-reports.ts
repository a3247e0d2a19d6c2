import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';

/** How well a member would lead. */
export const Fitness = { UNABLE: 0, SLOW: 1, HEALTHY: 2 } as const;

/** Members send this many reports in each `healthUnitNs`. */
export const REPORTS_PER_UNIT = 10;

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
  /** The leader that the sender finds unresponsive; -1 for none. */
  readonly suspectId: number;
  /** The longest recent delays of the sender. */
  readonly diskDelayNs: number;
  readonly serviceDelayNs: number;
}

/** The latest report of each peer. */
export class HealthReports {
  /** The time for which this member has been running, without its pauses. */
  nowNs = 0;
  readonly unitNs: number;
  readonly #latest = new Map<number, { readonly report: HealthReport; readonly timeNs: number }>();

  constructor(unitNs: number) {
    this.unitNs = unitNs;
  }

  add(report: HealthReport): void {
    this.#latest.set(report.memberId, { report, timeNs: this.nowNs });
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
