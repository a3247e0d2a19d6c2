import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { ClusterMember } from './cluster-member.ts';
import { Complaint, type HealthReports } from './health-reports.ts';
import { quorumThreshold } from './quorum.ts';

// In multiples of `healthUnitNs`.
const MAX_OVERDUE = 2.5;
const SUSPECT_FOR = 10;
const PAUSE_MEMORY = 60;

/** A new leader may be blocked by this many syncs in a row, as it begins to record. */
const SYNCS_OF_NEW_LEADER = 10;

const PUNCTUAL_WEIGHT = 0.15;
const OTHERS_WEIGHT = 2;

/**
 * Detects a leader that cannot notice its own failure, because its thread is blocked or starved, or its messages are lost. The time
 * for which its reports are overdue adds up. The sum falls slowly while they are punctual, and quickly while the members that
 * would replace it are overdue.
 *
 * A slow command blocks every member, and a slow query blocks whichever one leads. Another leader would not help in either case, so
 * a follower allows the leader twice the time for which it has recently been blocked itself. The same holds for slow disks.
 */
export class LeaderSuspicion {
  readonly #reports: HealthReports;
  #leaderId = NULL_VALUE;
  #overdueNs = 0;
  #ownPausesNs = 0;
  #suspectId = NULL_VALUE;
  #complaint: number = Complaint.NONE;
  #suspectUntilNs = 0;

  constructor(reports: HealthReports) {
    this.#reports = reports;
  }

  /** The current or former leader against which this member has recently had a complaint; -1 for none. */
  get suspectId(): number {
    return this.#reports.nowNs < this.#suspectUntilNs ? this.#suspectId : NULL_VALUE;
  }

  get complaint(): number {
    return this.suspectId === NULL_VALUE ? Complaint.NONE : this.#complaint;
  }

  /** The member that this one follows, or has last followed. */
  get leaderId(): number {
    return this.#leaderId;
  }

  /** The time for which a leader may be blocked, because this member has recently been. */
  get forOwnPausesNs(): number {
    return 2 * this.#ownPausesNs;
  }

  /** Suspects the leader for a while. */
  complain(complaint: number): void {
    const { nowNs, unitNs } = this.#reports;
    this.#suspectId = this.#leaderId;
    this.#complaint = complaint;
    this.#suspectUntilNs = nowNs + SUSPECT_FOR * unitNs;
  }

  onOwnPause(pauseNs: number): void {
    this.#overdueNs = Math.max(0, this.#overdueNs - pauseNs);
    this.#ownPausesNs = Math.min(this.#ownPausesNs + pauseNs, PAUSE_MEMORY * this.#reports.unitNs);
  }

  /**
   * @param leaderId the member that this one follows; -1 while it canvasses, in which case the last leader is still observed
   * @param members all voters, including this one
   * @param syncNs the last sync of a vote of this member, as far as it was slow
   */
  update(elapsedNs: number, leaderId: number, members: readonly ClusterMember[], syncNs: number): void {
    const reports = this.#reports;
    const { unitNs } = reports;
    this.#ownPausesNs *= 1 - elapsedNs / (PAUSE_MEMORY * unitNs);
    if (leaderId !== NULL_VALUE && leaderId !== this.#leaderId) {
      this.#leaderId = leaderId;
      this.#overdueNs = 0;
    }
    let punctual = 0;
    for (const { id } of members) {
      punctual += id === this.#leaderId || reports.isOverdue(id) ? 0 : 1;
    }
    const leaderWeight = reports.isOverdue(this.#leaderId) ? 1 : -PUNCTUAL_WEIGHT;
    const weight = punctual < quorumThreshold(members.length) ? leaderWeight - OTHERS_WEIGHT : leaderWeight;
    const limitNs = MAX_OVERDUE * unitNs + this.forOwnPausesNs + SYNCS_OF_NEW_LEADER * Math.min(syncNs, unitNs);
    this.#overdueNs = Math.max(0, Math.min(this.#overdueNs + weight * elapsedNs, limitNs));
    if (weight > 0 && this.#overdueNs === limitNs) {
      this.complain(Complaint.UNRESPONSIVE);
    }
  }
}
