import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterRole, ElectionState } from '../../protocol/mod.ts';
import { Ballot } from './ballot.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type CoreState, LONG_AGO_NS } from './core-state.ts';
import { ElectionRecord, type ElectionStart, type Transition } from './election-record.ts';
import type { LocalEvent, Prepared, Tick } from './events.ts';
import { FollowerElection } from './follower-election.ts';
import type { Followership } from './followership.ts';
import type { Invariants } from './invariants.ts';
import { LeaderElection } from './leader-election.ts';
import { type Leadership, OTHER_HISTORY } from './leadership.ts';
import type {
  CanvassPosition,
  CommitPosition,
  LogPurged,
  NewLeadershipTerm,
  RequestVote,
  TakeOver,
  Vote,
} from './messages.ts';
import type { Limit } from './patience.ts';
import { WAITS, type Wait } from './waits.ts';

export interface ElectionParts {
  readonly core: CoreState;
  readonly leadership: Leadership;
  readonly followership: Followership;
  readonly invariants: Invariants;
  /** Called when this member has become the leader or a follower of a term. */
  readonly onComplete: (record: ElectionRecord) => void;
}

/**
 * The election of a leader, up to the point where this member leads or follows with the same log. Upstream:
 * `io.aeron.cluster.Election`.
 *
 *     Ballot ──▶ LeaderElection       each phase works on the ElectionRecord, and returns the next state, to which this
 *        └─────▶ FollowerElection     class alone switches
 */
export class Election {
  readonly #p: ElectionParts;
  readonly #record: ElectionRecord;
  readonly #ballot: Ballot;
  readonly #asLeader: LeaderElection;
  readonly #asFollower: FollowerElection;
  #isFirstInit = true;
  #isPreparing = false;
  #isPrepared = false;
  /** The time before which the election does not start over after an error. */
  #retryNs = LONG_AGO_NS;
  /** Whether the election starts over only when the disk, which was full, has space again. */
  #awaitsRoom = false;
  #isReplayFailureReported = false;
  /** The request of a candidate for a vote that arrived while this member was still leaving its last term. */
  #waitingRequest: RequestVote | undefined = undefined;

  constructor(parts: ElectionParts, start: ElectionStart) {
    this.#p = parts;
    this.#record = new ElectionRecord(parts.core, start);
    this.#asLeader = new LeaderElection(this.#record, parts.leadership);
    this.#asFollower = new FollowerElection(this.#record, parts.followership);
    this.#ballot = new Ballot(this.#record, this.#asLeader, parts.invariants);
  }

  /** Checks the invariants of this election. @throws AgentTerminationError */
  check(): void {
    this.#p.invariants.check(this.#record);
  }

  get state(): ElectionState {
    return this.#record.state;
  }

  get isAwaitingRoom(): boolean {
    return this.#awaitsRoom && this.#isPrepared;
  }

  get leader(): ClusterMember | undefined {
    return this.#record.leader;
  }

  get leadershipTermId(): number {
    return this.#record.electionTermId;
  }

  /** Takes the first step at once: an election that is in INIT ignores messages. */
  begin(): void {
    this.#init();
  }

  onTick(tick: Tick): void {
    if (this.state === ElectionState.INIT) {
      this.#init();
    } else {
      this.#switch(this.#ballot.onTick() ?? this.#asLeader.onTick() ?? this.#asFollower.onTick(tick));
      this.#checkProgress();
    }
  }

  #checkProgress(): void {
    const { core, patience, state, timeOfLastProgressNs } = this.#record;
    const wait = WAITS[state];
    const stalledNs = core.nowNs - timeOfLastProgressNs;
    if (wait === undefined || stalledNs === 0) {
      return;
    }
    if (wait.limit !== undefined && stalledNs >= patience.of(wait.limit)) {
      this.#onStall(wait, wait.limit);
    } else if (wait.needsLeader && this.#p.followership.isLeaderSilent(patience.of('leaderHeartbeatTimeoutNs'))) {
      this.#onStall(wait, 'leaderHeartbeatTimeoutNs');
    }
  }

  #onStall({ outcome, reason }: Wait, limit: Limit): void {
    if (outcome === 'lose the ballot') {
      this.#switch(this.#ballot.onTimeout());
      return;
    }
    this.#record.patience.onExpiry(limit);
    if (outcome === 'step down') {
      this.abstain();
    }
    this.#fail(reason);
  }

  /**
   * Called when an action was performed. In INIT, only the answer to `prepareForNewLeadership` belongs to this
   * election.
   */
  onEvent(event: LocalEvent): void {
    if (event.type === 'prepared') {
      this.#onPrepared(event);
    } else if (this.state !== ElectionState.INIT) {
      this.#switch(this.#asLeader.onEvent(event));
      this.#switch(this.#asFollower.onEvent(event));
    }
  }

  /** Called when the first entry of the new term is in the log. */
  onTermEventAppended(): void {
    this.#switch(this.#asLeader.onTermEventAppended());
  }

  onSent(type: 'catchupPosition' | 'appendPosition'): void {
    this.#switch(this.#asFollower.onSent(type));
  }

  onAppendPositionNotSent(): void {
    this.#record.timeOfLastUpdateNs = LONG_AGO_NS;
  }

  /** The position up to which the log may be applied now. */
  logLimit(appendPosition: number): number {
    const { logPosition, notifiedCommitPosition } = this.#record;
    return this.state === ElectionState.FOLLOWER_CATCHUP
      ? Math.min(appendPosition, notifiedCommitPosition)
      : logPosition;
  }

  onCanvassPosition(message: CanvassPosition): void {
    if (this.state !== ElectionState.INIT) {
      this.#record.noteAlive(message.followerMemberId);
      this.#switch(this.#ballot.onCanvassPosition(message));
    }
  }

  onRequestVote(message: RequestVote): void {
    if (this.state === ElectionState.INIT) {
      this.#waitingRequest = message;
    } else {
      this.#switch(this.#ballot.onRequestVote(message));
    }
  }

  /** Called when the last leader has named its successor. That counts only before the first ballot. */
  onTakeOver({ leadershipTermId, successorMemberId }: TakeOver): void {
    const { candidateTermId, core, isNodeStartup } = this.#record;
    const isCurrent = leadershipTermId === candidateTermId && leadershipTermId >= core.candidateTermId;
    if (isCurrent && !isNodeStartup && this.state <= ElectionState.NOMINATE) {
      this.#ballot.prefer(successorMemberId);
    }
  }

  onVote(message: Vote): void {
    this.#ballot.onVote(message);
  }

  onNewLeadershipTerm(message: NewLeadershipTerm): void {
    const record = this.#record;
    const { core } = record;
    const leader = core.member(message.leaderMemberId);
    const isOwn = leader === core.thisMember && message.leadershipTermId === record.electionTermId;
    if (this.state === ElectionState.INIT || leader === undefined || isOwn) {
      return;
    }
    record.noteAlive(message.leaderMemberId);
    if (this.#isOvertaken(message.leadershipTermId)) {
      this.#fail(`new leader detected: ${describeTerm(message)}, this.leadershipTermId=${record.electionTermId}`);
      return;
    }
    if (this.#ballot.isAwaitingTerm(message)) {
      if (!this.#isAboutOwnLog(message)) {
        // The message is about a log that differs from that of this member. The canvass reports to the leader which one
        // this member has.
        this.#enter(ElectionState.CANVASS);
      } else if (!this.#hasUncommittedTail(message)) {
        this.#switch(this.#asFollower.follow(leader, message));
      } else if (message.leadershipTermId > record.logTermId) {
        // A log that has entered the term is a part of the leader's. The message is then a late answer about a shorter one.
        this.#truncate(message);
      }
    } else if (this.state === ElectionState.CANVASS) {
      this.#switch(this.#ballot.challenge());
    }
    this.#asFollower.onNewLeadershipTerm(message);
  }

  /**
   * Whether a message of a leader refers to the log of this member. Until a leader has begun its term, it sends the
   * previous one, even to a member that has already entered the new term.
   */
  #isAboutOwnLog({ leadershipTermId, logLeadershipTermId, termBaseLogPosition }: NewLeadershipTerm): boolean {
    const record = this.#record;
    return (
      logLeadershipTermId === record.logTermId ||
      (leadershipTermId === record.logTermId && termBaseLogPosition === record.appendPosition)
    );
  }

  /**
   * Whether the next term begins before the end of this member's log. The entries after that position were never
   * committed.
   */
  #hasUncommittedTail({ nextTermBaseLogPosition }: NewLeadershipTerm): boolean {
    return nextTermBaseLogPosition !== NULL_VALUE && nextTermBaseLogPosition < this.#record.appendPosition;
  }

  #truncate(message: NewLeadershipTerm): void {
    const record = this.#record;
    const { appendPosition, candidateTermId, core, electionTermId, logPosition, state } = record;
    const commitPosition = Math.max(core.commitPosition, core.recoveredCommitPosition);
    const { logLeadershipTermId, nextTermBaseLogPosition: newPosition } = message;
    const positions =
      `commitPosition=${commitPosition} appendPosition=${appendPosition}` +
      ` nextTermBaseLogPosition=${newPosition} logLeadershipTermId=${logLeadershipTermId}` +
      ` leaderMemberId=${message.leaderMemberId}`;
    if (newPosition < commitPosition) {
      // Committed entries are never dropped, whatever a leader sends; upstream would drop them.
      const reason = `the log of the leader lacks what is committed here: ${positions}. ${OTHER_HISTORY}`;
      core.report(reason);
      // This may repeat until an operator intervenes.
      this.#retryNs = core.nowNs + core.config.leaderHeartbeatTimeoutNs;
      this.#beginAgain(reason);
      return;
    }
    this.#fail(`truncating the log: ${positions}`);
    // The truncation must happen, so it is queued after the failure, which cancels everything that the election has
    // begun.
    core.actions.push({
      type: 'truncateLog',
      oldPosition: appendPosition,
      newPosition,
      state,
      logLeadershipTermId,
      leadershipTermId: electionTermId,
      candidateTermId,
      commitPosition,
      logPosition,
    });
    for (const removedTermId of core.terms.truncate(newPosition)) {
      core.actions.push({ type: 'removeTerm', leadershipTermId: removedTermId });
    }
    core.actions.push({ type: 'forceRecordingLog' });
    core.recordingStopPosition = newPosition;
    record.appendPosition = newPosition;
  }

  /**
   * Called when a leader cannot continue the log of this member. The message may be the answer to an earlier log, which this
   * member has replaced since then.
   */
  onLogPurged(message: LogPurged): void {
    const { appendPosition, core, isUndecided, logTermId } = this.#record;
    const isAboutOwnLog = message.followerLogPosition === appendPosition && message.leadershipTermId >= logTermId;
    const isOfOther = ![undefined, core.thisMember].includes(core.member(message.leaderMemberId));
    if (this.state !== ElectionState.INIT && isUndecided && isAboutOwnLog && isOfOther) {
      core.actions.push({ type: 'restartFromSnapshot', message });
    }
  }

  onCommitPosition(message: CommitPosition): void {
    const record = this.#record;
    if (this.state === ElectionState.INIT) {
      return;
    }
    // Until Java 1.47 leads, it names the last term that it has applied.
    if (
      record.isFollowing &&
      record.leader?.id === message.leaderMemberId &&
      message.leadershipTermId <= record.electionTermId
    ) {
      record.notifiedCommitPosition = Math.max(record.notifiedCommitPosition, message.logPosition);
      this.#asFollower.onLeaderActivity();
    } else if (this.#isOvertaken(message.leadershipTermId)) {
      this.#fail(
        `new leader detected due to commit position: ${describeTerm(message)}` +
          `, this.leadershipTermId=${record.electionTermId}`,
      );
    }
  }

  /** Whether the others have elected a leader of a newer term while this member was about to lead an older one. */
  #isOvertaken(leadershipTermId: number): boolean {
    return this.#record.core.isLeader && leadershipTermId > this.#record.electionTermId;
  }

  /**
   * Called after an error of this member, which may recur at each attempt: the election starts over after a pause. When
   * the disk is full, the others continue without this member until it has space.
   */
  onError(reason: string): void {
    const { nowNs, config, isLeader, thisMember } = this.#record.core;
    this.#retryNs = nowNs + config.leaderHeartbeatIntervalNs;
    this.#awaitsRoom = !thisMember.hasRoom;
    if (isLeader || this.state === ElectionState.FOLLOWER_REPLAY) {
      this.#stepDown();
    }
    this.#beginAgain(reason);
  }

  /**
   * Steps down after a failure. A member that cannot read its log, or cannot begin to lead, would fail each time it is
   * elected. The others may need one heartbeat timeout to notice that it does not lead, and another one to elect one of
   * them: it abstains for both.
   */
  #stepDown(): void {
    const { core, state } = this.#record;
    const isReplaying = state === ElectionState.LEADER_REPLAY || state === ElectionState.FOLLOWER_REPLAY;
    if (isReplaying && !this.#isReplayFailureReported && !core.membership.isAlone) {
      this.#isReplayFailureReported = true;
      core.report(
        'this member could not replay its log, and lets others lead for now. If it cannot after a restart' +
          ' either, and the others have a leader: stop it, remove its archive and cluster directories, and start it again',
      );
    }
    this.abstain();
  }

  /** Lets the others lead, if one of them can be elected in time. */
  abstain(): void {
    this.#ballot.abstain(2 * this.#record.core.config.leaderHeartbeatTimeoutNs);
  }

  /** Starts over if this member is about to follow a leader. */
  leaveLeader(reason: string): void {
    if (this.#record.isFollowing) {
      this.#fail(reason);
    }
  }

  #fail(reason: string): void {
    this.#record.core.report(reason);
    this.#beginAgain(reason);
  }

  #beginAgain(reason: string): void {
    this.#record.logPosition = this.#record.core.commitPosition;
    this.#isPreparing = false;
    this.#isPrepared = false;
    this.#enter(ElectionState.INIT, reason);
  }

  #init(): void {
    if (this.#isPreparing) {
      return;
    }
    if (this.#isPrepared) {
      this.#proceedInTime();
      return;
    }
    const isRestart = !this.#isFirstInit;
    this.#isFirstInit = false;
    if (isRestart) {
      this.#asFollower.stopReplication();
      this.#p.leadership.stopAllCatchups();
    }
    if (isRestart || !this.#record.isNodeStartup) {
      this.#prepareForNewLeadership();
    } else {
      this.#proceed();
    }
  }

  #prepareForNewLeadership(): void {
    const { core, followership, leadership } = this.#p;
    this.#isPreparing = true;
    core.setRole(ClusterRole.FOLLOWER);
    followership.removeDestinations();
    leadership.onPrepareForNewLeadership();
    core.actions.push({ type: 'prepareForNewLeadership', logPosition: this.#record.logPosition });
  }

  #onPrepared({ appendPosition, isUnread, logPosition }: Prepared): void {
    if (!this.#isPreparing) {
      return;
    }
    const record = this.#record;
    const { core, followership } = this.#p;
    this.#isPreparing = false;
    core.proposeCommitPosition(logPosition);
    record.logPosition = core.commitPosition;
    if (appendPosition !== NULL_VALUE) {
      record.appendPosition = appendPosition;
      core.recordingStopPosition = appendPosition;
      followership.onLogJoined(appendPosition);
      core.membership.truncate(appendPosition, core.nowNs);
    }
    core.membership.isUncertain = isUnread === true;
    record.logSessionId = undefined;
    this.#asLeader.stopReplay();
    this.#asFollower.closeSubscription();
    this.#isPrepared = true;
    this.#proceedInTime();
  }

  #proceedInTime(): void {
    const { nowNs, thisMember } = this.#record.core;
    this.#awaitsRoom &&= !thisMember.hasRoom;
    if (nowNs >= this.#retryNs && !this.#awaitsRoom) {
      this.#isPrepared = false;
      this.#proceed();
    }
  }

  #proceed(): void {
    const record = this.#record;
    const { core } = record;
    record.notifiedCommitPosition = 0;
    record.logTermId = core.terms.last?.leadershipTermId ?? record.logTermId;
    record.candidateTermId = Math.max(core.candidateTermId, record.electionTermId);
    if (core.membership.isAlone) {
      record.candidateTermId = core.proposeCandidateTermId(record.candidateTermId + 1, record.logPosition);
      this.#switch(this.#ballot.win('single-node cluster leader'));
    } else {
      this.#enter(ElectionState.CANVASS);
      this.#answerWaitingRequest();
    }
  }

  #answerWaitingRequest(): void {
    const request = this.#waitingRequest;
    if (request !== undefined) {
      this.#waitingRequest = undefined;
      this.#switch(this.#ballot.onRequestVote(request));
    }
  }

  #switch(transition: Transition | undefined): void {
    if (transition === undefined) {
      return;
    }
    const { to, reason } = transition;
    if (to === ElectionState.INIT) {
      transition.isExpected ? this.#beginAgain(reason) : this.#fail(reason);
      return;
    }
    if (to === ElectionState.CLOSED) {
      this.#p.onComplete(this.#record);
    }
    this.#enter(to, reason);
  }

  #enter(state: ElectionState, reason = ''): void {
    const record = this.#record;
    const { core } = record;
    const from = record.state;
    if (state === from) {
      return;
    }
    this.#p.invariants.onTransition(from, state);
    if (from === ElectionState.CANVASS) {
      this.#ballot.onCanvassEnd();
    }
    if (state > ElectionState.NOMINATE) {
      this.#ballot.forgetSuccessor();
    }
    this.#onEnter(state);
    core.actions.push({
      type: 'electionStateChanged',
      from,
      to: state,
      leaderMemberId: record.leader?.id ?? NULL_VALUE,
      candidateTermId: record.candidateTermId,
      leadershipTermId: record.electionTermId,
      logPosition: record.logPosition,
      logLeadershipTermId: record.logTermId,
      appendPosition: record.appendPosition,
      catchupPosition: this.#asFollower.catchupJoinPosition,
      reason,
    });
    record.state = state;
    record.timeOfLastStateChangeNs = core.nowNs;
    record.noteProgress();
    record.timeOfLastUpdateNs = LONG_AGO_NS;
    this.#asLeader.onStateChange();
  }

  #onEnter(state: ElectionState): void {
    const { core } = this.#record;
    switch (state) {
      case ElectionState.CANVASS:
        this.#forgetMembers();
        core.setRole(ClusterRole.FOLLOWER);
        break;
      case ElectionState.CANDIDATE_BALLOT:
        core.setRole(ClusterRole.CANDIDATE);
        break;
      case ElectionState.LEADER_LOG_REPLICATION:
        core.setRole(ClusterRole.LEADER);
        this.#asLeader.begin();
        break;
      case ElectionState.FOLLOWER_LOG_REPLICATION:
      case ElectionState.FOLLOWER_REPLAY:
        core.setRole(ClusterRole.FOLLOWER);
        break;
    }
  }

  /** Clears the state of the members from earlier elections, which must not influence this canvass. */
  #forgetMembers(): void {
    const record = this.#record;
    const { membership, thisMember } = record.core;
    for (const member of membership.known) {
      member.reset();
    }
    thisMember.logTermId = record.logTermId;
    thisMember.logPosition = record.appendPosition;
    record.leader = undefined;
    record.logSessionId = undefined;
    record.notifiedCommitPosition = 0;
  }

  toString(): string {
    return this.#record.toString();
  }
}

function describeTerm({ leadershipTermId, leaderMemberId, logPosition }: NewLeadershipTerm | CommitPosition): string {
  return `leadershipTermId=${leadershipTermId} leaderMemberId=${leaderMemberId} logPosition=${logPosition}`;
}
