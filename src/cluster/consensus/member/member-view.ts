import type { ClusterRole, ConsensusModuleState } from '../../protocol/mod.ts';
import type { ClusterMember } from '../core/cluster-member.ts';
import type { Intake, LogReport } from '../core/consensus-core.ts';

/** A read-only view of the member, for all of its components. */
export interface MemberView {
  readonly memberId: number;
  readonly role: ClusterRole;
  readonly isLeader: boolean;
  /** Whether an election is running. Also true until the member has recovered. */
  readonly isInElection: boolean;
  /** The leadership term of the applied log; -1 before the first. */
  readonly leadershipTermId: number;
  /** The id of the leader; that of this member while no leader is known. */
  readonly leaderMemberId: number;
  /** The ingress endpoints of all members, in the format for clients: `0=host0:9002,1=host1:9002`. */
  readonly ingressEndpoints: string;
  /** What the addition or the removal of a member waits for. */
  readonly changeProgress: string;
  /** How this member treats new work when it is the leader. */
  readonly intake: Intake;
  /** The share of its service's time that a leader may use, above 0 and up to 1. The rest lets followers catch up. */
  readonly rateShare: number;
  /** Whether this member has to take a snapshot by itself when it is the leader. */
  readonly isSnapshotDue: boolean;
  /** Whether this member is transferring the leadership. */
  readonly isHandingOver: boolean;
  /** Whether a requested snapshot has to wait for a transfer of the leadership. */
  readonly defersSnapshots: boolean;
  /** Whether backups and other members may copy from this one now. */
  readonly offersCopies: boolean;
  /** The state of the consensus module. */
  readonly state: ConsensusModuleState;
  /** The monotonic clock, in nanoseconds. */
  readonly nowNs: number;
  /** The cluster time, in the unit of `clusterClock`. */
  readonly time: bigint;
  reportOf(member: ClusterMember): LogReport;
}
