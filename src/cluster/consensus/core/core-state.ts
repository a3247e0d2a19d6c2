import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterRole, ConsensusModuleState } from '../../protocol/mod.ts';
import { ActionQueue } from './action-queue.ts';
import type { ChangeEnded } from './actions.ts';
import type { ClusterMember } from './cluster-member.ts';
import { determineMember } from './cluster-members.ts';
import { Commit } from './commit.ts';
import type { Tick } from './events.ts';
import { Health } from './health.ts';
import { healthUnitNs } from './health-reports.ts';
import { Invariants } from './invariants.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { MemberList } from './member-list.ts';
import { Membership } from './membership.ts';
import type { ConsensusMessage, Hello } from './messages.ts';
import { Tenure, type TenureStart } from './tenure.ts';
import { type TermEntry, TermLog } from './term-log.ts';

/** The options of the core, named like those of the consensus module. All times are in nanoseconds. */
export interface ConsensusConfig {
  readonly memberId: number;
  /** All members, including this one, until the log has a list of them. The core updates them when messages arrive. */
  readonly members: readonly ClusterMember[];
  /** The only member that may become a candidate; -1 when every member may. */
  readonly appointedLeaderId: number;
  /** Whether sessions stay open when this member wins its first election. Clients of Java do not notice that they were closed. */
  readonly keepsSessions?: boolean;
  readonly startupCanvassTimeoutNs: number;
  readonly electionTimeoutNs: number;
  readonly electionStatusIntervalNs: number;
  readonly leaderHeartbeatTimeoutNs: number;
  readonly leaderHeartbeatIntervalNs: number;
  /** The time that a follower has for joining the log of a leader from which it receives heartbeats. */
  readonly joinTimeoutNs: number;
  readonly terminationTimeoutNs: number;
  /** The leader takes a snapshot when the log since the last one is this long, in bytes; 0 for never. */
  readonly snapshotLogLength: number;
  /** The leader takes a snapshot when the last one is this old; 0 for never. */
  readonly snapshotIntervalNs: number;
  /** The age by which old data must be gone; 0 or undefined for no limit. */
  readonly retentionSeconds?: number;
  /** Returns a random number from 0 to below 1, which determines the delay before this member becomes a candidate. */
  readonly random: () => number;
}

/** The state that a member recovers from its files: from the recovery plan, the recording log and the node state. */
export interface RecoveredState {
  /** The last term of the recording log; -1 when the log is empty. It begins at `termBaseLogPosition`. */
  readonly logLeadershipTermId: number;
  readonly termBaseLogPosition: number;
  /**
   * The term of the loaded snapshot; -1 without a snapshot. `commitPosition` is the position of the snapshot; 0 without
   * one.
   */
  readonly snapshotLeadershipTermId: number;
  readonly commitPosition: number;
  /** The age of the loaded snapshot, or of the log without one; negative when the clock was set back. */
  readonly snapshotAgeNs: number;
  /** The position at which the recording of the log ends. */
  readonly appendPosition: number;
  /** The recording of the log in the archive; -1 when there is none. */
  readonly logRecordingId: number;
  /** The newest term in which this member has voted, from the node state file; -1 when it has never voted. */
  readonly candidateTermId: number;
  /** The highest position that this member knew to be committed before its start. */
  readonly knownCommitPosition?: number;
  /** The valid terms of the recording log. */
  readonly terms: readonly TermEntry[];
  /** The list of members in the loaded snapshot, and those in the log after it. */
  readonly memberLists?: readonly MemberList[];
  /** Set when the log could not be searched for them. */
  readonly isUnread?: boolean;
  /** The last term of the cluster from which the files were restored. Its lists of members do not count. */
  readonly restoredTermId?: number | undefined;
}

/** The state that elections, leaders and followers share, and the queue of their actions. */
export class CoreState {
  readonly config: ConsensusConfig;
  readonly membership: Membership;
  readonly thisMember: ClusterMember;
  readonly actions = new ActionQueue();
  readonly terms: TermLog;
  readonly health: Health;
  readonly commit: Commit;
  readonly invariants: Invariants;
  /** The leader and term that this member follows or is about to; undefined while it looks for a leader. */
  tenure: Tenure | undefined = undefined;
  nowNs = 0;
  /** The time for which this member was blocked when it last wrote a vote to its disk. */
  syncNs = 0;
  role: ClusterRole = ClusterRole.FOLLOWER;
  /** The leader of the last completed election; undefined before the first. */
  leader: ClusterMember | undefined = undefined;
  appliedTermId: number;
  /** The position at which the last term began. It is used when the recording log does not have that term. */
  readonly recoveredTermBaseLogPosition: number;
  /** The newest term in which this member has voted or followed, as stored on the disk. */
  candidateTermId: number;
  /** The newest term that a canvass has named. A candidate must stand in a later one, or that member would not follow it. */
  canvassedTermId = NULL_VALUE;
  /** The part of the recovered log that is committed, although it may not be applied yet. */
  readonly recoveredCommitPosition: number;
  logRecordingId: number;
  /** The position of the log publication of this member when it leads; -1 otherwise. */
  publicationPosition = NULL_VALUE;
  /** The position up to which the archive has recorded the log; -1 while it is not being recorded. */
  recordedPosition = NULL_VALUE;
  /** The position at which the recording ended when it last stopped. */
  recordingStopPosition: number;
  /** See `Tick`. */
  logStartPosition = 0;
  earlySnapshotLength = 0;
  deferredSnapshotLength: number = 0;
  moduleState: ConsensusModuleState = ConsensusModuleState.INIT;
  /** The time of the last message from a leader of this term or a newer one. */
  timeOfLastLeaderUpdateNs = LONG_AGO_NS;
  hasCatchupDestination = false;
  hasLiveDestination = false;
  /** The timestamp for terms that are being added to the recording log. */
  #termTimestamp: bigint | undefined = undefined;

  constructor(config: ConsensusConfig, recovered: RecoveredState) {
    this.config = config;
    this.health = new Health(this, healthUnitNs(config));

    this.thisMember = determineMember(config.members, config.memberId, '');
    this.membership = new Membership(config.members, this.thisMember, recovered.restoredTermId ?? NULL_VALUE);
    for (const list of recovered.memberLists ?? []) {
      this.membership.add(list, LONG_AGO_NS);
    }
    this.membership.isUncertain = recovered.isUnread === true;
    this.appliedTermId = recovered.snapshotLeadershipTermId;
    this.recoveredTermBaseLogPosition = recovered.termBaseLogPosition;
    // Java's members and earlier versions store only the terms in which they vote.
    this.candidateTermId = Math.max(recovered.candidateTermId, recovered.logLeadershipTermId, this.appliedTermId);
    this.commit = new Commit(this, recovered.commitPosition);
    this.recoveredCommitPosition = Math.min(recovered.knownCommitPosition ?? 0, recovered.appendPosition);
    this.logRecordingId = recovered.logRecordingId;
    this.recordingStopPosition = recovered.appendPosition;
    this.terms = new TermLog(recovered.terms, {
      appendTerm: ({ leadershipTermId, termBaseLogPosition }) =>
        this.actions.push({
          type: 'appendTerm',
          recordingId: this.logRecordingId,
          leadershipTermId,
          termBaseLogPosition,
          timestamp: this.#termTimestamp,
        }),
      commitTerm: (leadershipTermId, logPosition) =>
        this.actions.push({ type: 'commitTerm', leadershipTermId, logPosition }),
    });
    this.invariants = new Invariants(this);
  }

  get commitPosition(): number {
    return this.commit.position;
  }

  /** The members that count for a quorum. This one need not be among them. */
  get members(): readonly ClusterMember[] {
    return this.membership.voters;
  }

  /** This member or one of its peers. */
  member(id: number): ClusterMember | undefined {
    return this.membership.find(id);
  }

  /** Whether an entry of the applied term is committed. */
  get hasCommittedOwnTerm(): boolean {
    return this.commitPosition > (this.terms.find(this.appliedTermId)?.termBaseLogPosition ?? Number.POSITIVE_INFINITY);
  }

  get isLeader(): boolean {
    return this.role === ClusterRole.LEADER;
  }

  /** Whether this member has won the term of its tenure. Its role changes a little later than this when it steps down. */
  get isLeading(): boolean {
    return this.tenure?.leader === this.thisMember;
  }

  /** On a leader: whether a member has reported its position within the heartbeat timeout. */
  readonly isActive = (member: ClusterMember): boolean =>
    this.isLeading && this.#isRecent(this.tenure!.follower(member).timeOfLastReportNs);

  /** On a leader: whether a member receives the live log. */
  readonly isLive = (member: ClusterMember): boolean => this.isActive(member) && this.tenure!.follower(member).isLive;

  /** On a leader: whether a member follows, or has come closer to that within the heartbeat timeout. A canvass is neither. */
  readonly isProgressing = (member: ClusterMember): boolean =>
    this.#isRecent(this.tenure!.follower(member).timeOfLastProgressNs);

  #isRecent(timeNs: number): boolean {
    return this.nowNs - timeNs < this.config.leaderHeartbeatTimeoutNs;
  }

  /** On a leader: the end of a member's log; -1 if it has not reported that in this term. */
  logPositionOf(member: ClusterMember): number {
    return this.tenure?.follower(member).logPosition ?? NULL_VALUE;
  }

  /** Whether the log of this member is a part of the leader's, with all of the earlier terms. */
  hasEntered({ termBaseLogPosition, termId }: Tenure): boolean {
    return termBaseLogPosition === 0 || this.terms.last?.leadershipTermId === termId;
  }

  /** Begins to lead or to follow. The term is written first, so that this member never returns to an earlier leader. */
  beginTenure(start: TenureStart, logPosition: number): Tenure {
    this.invariants.hold(
      start.termId >= this.candidateTermId ||
        start.isUnstamped === true ||
        this.config.appointedLeaderId !== NULL_VALUE,
      'a member follows no leader before its last vote',
    );
    this.proposeCandidateTermId(start.termId, logPosition);
    this.tenure = new Tenure(start, this.nowNs);
    return this.tenure;
  }

  /** Whether the log may be applied. Followers continue to apply it while the cluster is suspended. */
  get isActiveOrSuspended(): boolean {
    return this.moduleState === ConsensusModuleState.ACTIVE || this.moduleState === ConsensusModuleState.SUSPENDED;
  }

  /** The position up to which the log is recorded, even when the recording has stopped. */
  get appendPosition(): number {
    return this.recordedPosition !== NULL_VALUE ? this.recordedPosition : this.recordingStopPosition;
  }

  observe(tick: Tick): void {
    this.moduleState = tick.moduleState;
    this.recordedPosition = tick.appendPosition;
    this.publicationPosition = tick.publicationPosition;
    this.thisMember.hasRoom = tick.hasRoom;
    this.logStartPosition = tick.logStartPosition;
    this.earlySnapshotLength = tick.earlySnapshotLength;
    this.deferredSnapshotLength = tick.deferredSnapshotLength ?? 0;
  }

  sendHello(to: ClusterMember, kind: Hello['kind']): void {
    const { commitPosition, membership, thisMember } = this;
    const list = membership.latest ?? {
      leadershipTermId: NULL_VALUE,
      logPosition: 0,
      origin: membership.origin,
      members: '',
    };
    this.send(to, {
      type: 'hello',
      kind,
      memberId: thisMember.id,
      endpoints: membership.ownEndpoints,
      receiverMemberId: to.id,
      ...list,
      isCommitted: membership.isCommitted(commitPosition),
    });
  }

  send(to: ClusterMember, message: ConsensusMessage): void {
    if (message.type === 'canvassPosition' && this.membership.latest !== undefined) {
      // The receiver may not know this member.
      this.sendHello(to, 'NEWS');
    }
    this.actions.push({ type: 'send', to: to.id, message });
  }

  sendToOthers(message: ConsensusMessage): void {
    for (const member of this.membership.peers) {
      this.send(member, message);
    }
  }

  report(reason: string): void {
    this.actions.push({ type: 'report', reason });
  }

  endChange(status: ChangeEnded['status'], text: string): void {
    this.actions.push({ type: 'changeEnded', status, text });
  }

  setRole(role: ClusterRole): void {
    if (role !== this.role) {
      this.actions.push({ type: 'setRole', from: this.role, to: role });
      this.role = role;
    }
  }

  setLeadershipTermId(leadershipTermId: number): void {
    if (leadershipTermId !== this.appliedTermId) {
      this.appliedTermId = leadershipTermId;
      this.actions.push({ type: 'setLeadershipTermId', leadershipTermId });
    }
  }

  setLeader(leader: ClusterMember): void {
    this.leader = leader;
    for (const member of this.membership.known) {
      member.isLeader = member === leader;
    }
  }

  /**
   * Records that this member takes part in the ballot of a term. The action that writes the term to the disk is queued
   * before any message about it. Returns the newest known term.
   */
  proposeCandidateTermId(candidateTermId: number, logPosition: number): number {
    if (candidateTermId > this.candidateTermId) {
      this.candidateTermId = candidateTermId;
      this.actions.push({ type: 'persistCandidateTerm', candidateTermId, logPosition });
    }
    return this.candidateTermId;
  }

  noteCanvassedTerm(termId: number): void {
    this.canvassedTermId = Math.max(this.canvassedTermId, termId);
  }

  /** Adds the terms up to this one to the recording log. Does nothing while there is no recording of the log. */
  ensureTerms(
    initial: { readonly leadershipTermId: number; readonly termBaseLogPosition: number },
    leadershipTermId: number,
    termBaseLogPosition: number,
    logPosition: number,
    timestamp?: bigint,
  ): void {
    if (this.logRecordingId === NULL_VALUE) {
      return;
    }
    const base = termBaseLogPosition !== NULL_VALUE ? termBaseLogPosition : initial.termBaseLogPosition;
    this.#termTimestamp = timestamp;
    this.terms.ensureCoherent(initial, leadershipTermId, base, logPosition);
    this.actions.push({ type: 'forceRecordingLog' });
  }
}
