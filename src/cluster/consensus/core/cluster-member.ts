import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { MemberEndpoints } from '../../protocol/mod.ts';

export type { MemberEndpoints };

/**
 * One member of a cluster: its endpoints, and its state as far as this member knows it. Upstream:
 * `io.aeron.cluster.ClusterMember`.
 */
export class ClusterMember {
  readonly id: number;
  /** They change when the id is used again for another machine. */
  endpoints: MemberEndpoints;
  isLeader = false;
  /** Whether the member has acknowledged the end of the cluster. */
  hasTerminated = false;
  /** Whether the member was asked for its vote in the current ballot. */
  isBallotSent = false;
  /** The member's vote in the ballot of `candidateTermId`; undefined until it has answered. */
  vote: boolean | undefined = undefined;
  /** Whether the member is running, but takes no part in the ballots of this one. */
  isNonVoter = false;
  candidateTermId = NULL_VALUE;
  /** The last term of the member's log; -1 when it is unknown. `logPosition` is the end of that log. */
  logTermId = NULL_VALUE;
  logPosition = NULL_VALUE;
  /** The time at which the member last sent its position; the lowest safe integer before the first one. */
  timeOfLastAppendPositionNs = Number.MIN_SAFE_INTEGER;
  /** The time at which the member has last reported that it follows this leader, or that its copy of the log has grown. */
  timeOfLastProgressNs = Number.MIN_SAFE_INTEGER;
  /** Whether the disk of the member has space for more of the log, as far as this member knows. */
  hasRoom = true;
  /** Whether the member receives the live log of this leader. */
  isLive = false;
  /** See `AppendPosition.isStatic`; undefined until the member has followed this one. */
  isStatic: boolean | undefined = undefined;
  /** Whether the member receives the log from a replay, or has not yet been told that it no longer needs one. */
  isCatchingUp = false;
  /**
   * Whether the member records a replay that it has requested from this leader. Its log is then the same as the
   * leader's.
   */
  isLogReplayed = false;
  /** Whether the archive of this leader replays the log to the member. */
  hasCatchupReplay = false;

  constructor(id: number, endpoints: MemberEndpoints) {
    this.id = id;
    this.endpoints = endpoints;
  }

  /** Clears the state from earlier elections. */
  reset(): void {
    this.isLeader = false;
    this.hasTerminated = false;
    this.isLive = false;
    this.isLogReplayed = false;
    this.vote = undefined;
    this.isNonVoter = false;
    this.candidateTermId = NULL_VALUE;
    this.logTermId = NULL_VALUE;
    this.logPosition = NULL_VALUE;
  }

  /** Updates the end of the member's log. */
  updateLogPosition(leadershipTermId: number, logPosition: number, nowNs: number): void {
    this.logTermId = leadershipTermId;
    this.logPosition = logPosition;
    this.timeOfLastAppendPositionNs = nowNs;
  }

  /** Called when the member must not count for any quorum until it reports a position again. */
  discount(): void {
    this.updateLogPosition(NULL_VALUE, NULL_VALUE, Number.MIN_SAFE_INTEGER);
  }

  /** Whether the member has reported the end of its log in this election. */
  get isHeard(): boolean {
    return this.logPosition !== NULL_VALUE;
  }

  isActive(nowNs: number, timeoutNs: number): boolean {
    return nowNs - this.timeOfLastAppendPositionNs < timeoutNs;
  }

  /**
   * Whether the member would vote for a candidate, whose log must be at least as long as its own. The last known end of
   * its log is used even while the member is silent: otherwise no member would be nominated while one of them is down.
   */
  willVoteFor(candidate: ClusterMember): boolean {
    return this.isHeard && compareLogs(this, candidate) <= 0;
  }

  hasReached(leadershipTermId: number, position: number, nowNs: number, timeoutNs: number): boolean {
    return this.isActive(nowNs, timeoutNs) && this.logTermId === leadershipTermId && this.logPosition >= position;
  }
}

/**
 * Compares the ends of two logs: first by term, then by position. Returns a negative number when the first log ends
 * earlier, 0 when both end at the same place.
 */
export function compareLog(termId: number, position: number, otherTermId: number, otherPosition: number): number {
  return termId === otherTermId ? position - otherPosition : termId - otherTermId;
}

function compareLogs(a: ClusterMember, b: ClusterMember): number {
  return compareLog(a.logTermId, a.logPosition, b.logTermId, b.logPosition);
}
