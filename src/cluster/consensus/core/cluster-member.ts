import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { MemberEndpoints } from '../../protocol/mod.ts';

export type { MemberEndpoints };

/**
 * One member of a cluster: its endpoints, and its part in the ballots. A leader keeps the rest in its `Tenure`. Upstream:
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
  /** Whether the disk of the member has space for more of the log, as far as this member knows. */
  hasRoom = true;
  /** See `AppendPosition.isStatic`; undefined until the member has followed this one. */
  isStatic: boolean | undefined = undefined;

  constructor(id: number, endpoints: MemberEndpoints) {
    this.id = id;
    this.endpoints = endpoints;
  }

  /** Clears the state from earlier elections. */
  reset(): void {
    this.isLeader = false;
    this.hasTerminated = false;
    this.vote = undefined;
    this.isNonVoter = false;
    this.candidateTermId = NULL_VALUE;
    this.logTermId = NULL_VALUE;
    this.logPosition = NULL_VALUE;
  }

  /** Updates the end of the member's log. */
  updateLogPosition(leadershipTermId: number, logPosition: number): void {
    this.logTermId = leadershipTermId;
    this.logPosition = logPosition;
  }

  /** Whether the member has reported the end of its log in this election. */
  get isHeard(): boolean {
    return this.logPosition !== NULL_VALUE;
  }

  /**
   * Whether the member would vote for a candidate, whose log must be at least as long as its own. The last known end of
   * its log is used even while the member is silent: otherwise no member would be nominated while one of them is down.
   */
  willVoteFor(candidate: ClusterMember): boolean {
    return this.isHeard && compareLogs(this, candidate) <= 0;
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
