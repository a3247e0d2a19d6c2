import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterRole, ElectionState } from '../../protocol/mod.ts';
import { Ballot } from './ballot.ts';
import type { CoreState } from './core-state.ts';
import { ElectionRecord, type ElectionStart, type Transition } from './election-record.ts';
import type { LocalEvent, Prepared, Tick } from './events.ts';
import { FollowerElection } from './follower-election.ts';
import type { Followership } from './followership.ts';
import { LeaderElection } from './leader-election.ts';
import type { Leadership } from './leadership.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { CanvassPosition, LogPurged, NewLeadershipTerm, RequestVote, TakeOver, Vote } from './messages.ts';
import type { Limit } from './patience.ts';
import { hasTail, truncateTail } from './truncation.ts';
import { WAITS, type Wait } from './waits.ts';

export interface ElectionParts {
  readonly core: CoreState;
  readonly leadership: Leadership;
  readonly followership: Followership;
  /** Called when this member has become the leader or a follower of a term. */
  readonly onComplete: (record: ElectionRecord) => void;
  /** Passes a message through the term gate again. */
  readonly retake: (request: RequestVote) => void;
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
    this.#ballot = new Ballot(this.#record);
  }

  /** Checks the invariants of this election. @throws AgentTerminationError */
  check(): void {
    this.#p.core.invariants.check(this.#record);
  }

  get state(): ElectionState {
    return this.#record.state;
  }

  get isAwaitingRoom(): boolean {
    return this.#awaitsRoom && this.#isPrepared;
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
    if (wait === undefined || stalledNs <= 0) {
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
    const record = this.#record;
    return this.state === ElectionState.FOLLOWER_CATCHUP
      ? Math.min(appendPosition, record.tenure.commitPosition)
      : record.logPosition;
  }

  onCanvassPosition(message: CanvassPosition): void {
    const record = this.#record;
    const { core } = record;
    const member = core.member(message.followerMemberId);
    if (this.state === ElectionState.INIT || member === undefined || member === core.thisMember) {
      return;
    }
    record.noteAlive(member.id);
    if (core.isLeading) {
      this.#switch(this.#asLeader.onCanvassPosition(member, message));
    } else if (member === record.leader && message.leadershipTermId >= record.electionTermId) {
      // It may have waited for this member in vain.
      record.patience.onExpiry('joinTimeoutNs');
      this.#fail(`leader has begun another election: leaderMemberId=${member.id}`);
    } else {
      this.#switch(this.#ballot.onCanvassPosition(member, message));
    }
  }

  /** Called with a request of a newer term, while this member has no tenure. */
  onRequestVote(message: RequestVote): void {
    if (this.state === ElectionState.INIT) {
      this.#waitingRequest = message;
    } else {
      this.#switch(this.#ballot.onRequestVote(message));
    }
  }

  /** Called with a request of a term in which this member has taken part, or of an earlier one. */
  refuseVote(message: RequestVote): void {
    if (this.state !== ElectionState.INIT) {
      this.#ballot.placeVote(message, false);
    }
  }

  /** Called when the last leader has named its successor. That counts only before the first ballot. */
  onTakeOver({ successorMemberId }: TakeOver): void {
    if (!this.#record.isNodeStartup && this.state <= ElectionState.NOMINATE) {
      this.#ballot.prefer(successorMemberId);
    }
  }

  onVote(message: Vote): void {
    this.#ballot.onVote(message);
  }

  /** Called when a leader of a term before the last vote offers its log. */
  onOlderLeader(message: NewLeadershipTerm | LogPurged): void {
    if (!this.#hears(message) || this.state !== ElectionState.CANVASS) {
      return;
    }
    if (this.#ballot.givesInTo(message)) {
      this.onLeader(message);
    } else if (message.isNonVoter !== true) {
      this.#switch(this.#ballot.challenge());
    }
  }

  /** Called when a leader that this member may follow offers its log. */
  onLeader(message: NewLeadershipTerm | LogPurged): void {
    const record = this.#record;
    // On a slow link, a winner's call to all members overtakes its answer: this member may already be trying to follow.
    if (!this.#hears(message) || !(record.isUndecided || message.type === 'logPurged')) {
      return;
    }
    record.noteWinner(message.leadershipTermId);
    if (message.type === 'logPurged') {
      this.#onLogPurged(message);
    } else if (!this.#isAboutOwnLog(message)) {
      // The canvass reports to the leader which log this member has.
      this.#enter(ElectionState.CANVASS);
    } else if (hasTail(record, message)) {
      truncateTail(record, message, (reason, pauseNs) => this.#fail(reason, pauseNs));
    } else {
      this.#switch(this.#asFollower.follow(record.core.member(message.leaderMemberId)!, message));
    }
  }

  /** Returns whether a message is from another member, and this one has left its last term. */
  #hears({ leaderMemberId }: NewLeadershipTerm | LogPurged): boolean {
    const { core } = this.#record;
    const isOfOther = ![undefined, core.thisMember].includes(core.member(leaderMemberId));
    if (isOfOther && this.state !== ElectionState.INIT) {
      this.#record.noteAlive(leaderMemberId);
      return true;
    }
    return false;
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
   * Called when a leader cannot continue the log of this member. The message may be the answer to an earlier log, which this
   * member has replaced since then.
   */
  #onLogPurged(message: LogPurged): void {
    const { appendPosition, core } = this.#record;
    if (message.followerLogPosition === appendPosition) {
      core.actions.push({ type: 'restartFromSnapshot', message });
    }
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
   * elected.
   */
  #stepDown(): void {
    const { core, state } = this.#record;
    const isReplaying = state === ElectionState.LEADER_REPLAY || state === ElectionState.FOLLOWER_REPLAY;
    if (isReplaying && !this.#isReplayFailureReported && !core.membership.isAlone) {
      this.#isReplayFailureReported = true;
      core.report(
        'this member could not replay its log, and lets others lead for now. If it cannot after a restart' +
          ' either, and the others have a leader: stop it, run `aeron repair`, and start it again',
      );
    }
    this.abstain();
  }

  /** Lets the others lead, if one of them can be elected in time. */
  abstain(turns?: number): void {
    this.#ballot.abstention.begin(turns);
  }

  get turnsToAbstain(): number {
    return this.#ballot.abstention.turnsLeft;
  }

  /** Starts over if this member is about to lead or to follow. */
  leaveTenure(reason: string): void {
    if (this.#record.core.tenure !== undefined) {
      this.#fail(reason);
    }
  }

  #fail(reason: string, pauseNs = 0): void {
    const { core } = this.#record;
    core.report(reason);
    this.#retryNs = core.nowNs + pauseNs;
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
    }
    if (isRestart || !this.#record.isNodeStartup) {
      this.#prepareForNewLeadership();
    } else {
      this.#proceed();
    }
  }

  #prepareForNewLeadership(): void {
    const { core, followership } = this.#p;
    this.#isPreparing = true;
    core.setRole(ClusterRole.FOLLOWER);
    followership.removeDestinations();
    core.actions.push({ type: 'prepareForNewLeadership', logPosition: this.#record.logPosition });
  }

  #onPrepared({ appendPosition, isUnread, logPosition, terms }: Prepared): void {
    if (!this.#isPreparing) {
      return;
    }
    const record = this.#record;
    const { core, followership } = this.#p;
    this.#isPreparing = false;
    core.commit.advanceTo(logPosition);
    record.logPosition = core.commitPosition;
    if (appendPosition !== NULL_VALUE) {
      record.appendPosition = appendPosition;
      core.recordingStopPosition = appendPosition;
      followership.onLogJoined(appendPosition);
      core.membership.truncate(appendPosition, core.nowNs);
    }
    core.membership.isUncertain = isUnread === true;
    if (terms !== undefined) {
      core.terms.load(terms);
    }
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
    record.logTermId = core.terms.last?.leadershipTermId ?? record.initial.leadershipTermId;
    if (core.membership.isAlone) {
      core.proposeCandidateTermId(core.candidateTermId + 1, record.logPosition);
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
      this.#p.retake(request);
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
    core.invariants.onTransition(from, state);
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
      candidateTermId: core.candidateTermId,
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
    if (state === ElectionState.INIT) {
      core.tenure = undefined;
    } else if (core.isLeading) {
      // All periodic messages are due at once.
      record.tenure.timeOfLastHeartbeatNs = LONG_AGO_NS;
    }
  }

  #onEnter(state: ElectionState): void {
    const { core } = this.#record;
    switch (state) {
      case ElectionState.CANVASS:
        core.tenure = undefined;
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
  }

  toString(): string {
    return this.#record.toString();
  }
}
