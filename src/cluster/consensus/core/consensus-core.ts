import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterRole, ConsensusModuleState, ElectionState } from '../../protocol/mod.ts';
import type { ActionExecutor } from './action-queue.ts';
import type { ConsensusAction } from './actions.ts';
import { type ConsensusConfig, CoreState, type RecoveredState } from './core-state.ts';
import { Election } from './election.ts';
import type { ElectionRecord } from './election-record.ts';
import type { Change, ConsensusEvent, LocalEvent, LogImageClosed, LogRecordingStopped, Tick } from './events.ts';
import { Followership } from './followership.ts';
import { HandOver } from './hand-over.ts';
import type { Health, HealthCheck } from './health.ts';
import { Introductions } from './introductions.ts';
import { Invariants } from './invariants.ts';
import { Leadership } from './leadership.ts';
import { MemberChange } from './member-change.ts';
import type { Membership } from './membership.ts';
import type { TakeOver } from './messages.ts';
import {
  type AppendPosition,
  type CanvassPosition,
  type CommitPosition,
  type ConsensusMessage,
  MAX_MISSED_TERMS,
  type NewLeadershipTerm,
  newestTermOf,
  type RequestVote,
} from './messages.ts';
import { hasQuorumRoom } from './quorum.ts';
import { Resignation } from './resignation.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { Termination } from './termination.ts';

const LEFT_ALONE = 'this leader has become the only member';

/** How a leader treats new work. */
export type Intake = 'take' | 'hold' | 'refuse';

/**
 * # The consensus core
 *
 * Elections, quorum, commit position, liveness and termination of one member, as a state machine: it takes an event and
 * the time, and returns actions. It has no clock, no I/O, and no source of randomness except the one in its
 * configuration.
 *
 *      messages of members --+                             +--> messages to members
 *      recorded position ----+-> step(nowNs, event)        +--> recording log, node state, counters
 *      completions ----------+   perform(executor) --------+--> archive, log, services: answered by events later
 *      tick -----------------+
 *
 * How an agent uses it:
 *
 *      const core = new ConsensusCore(config, recovered);
 *
 *      step(event) {
 *        core.step(nowNs, event);
 *        core.perform(this);             // calls execute(action) for each action, in order
 *      }
 *
 *      step({ type: 'started' });        // once: begins the first election
 *      doWork() {
 *        consensusAdapter.poll(message => step(message));
 *        report completions (image there, replay done, ...) => step(...)
 *        tick.appendPosition = ...; tick.logPosition = ...; step(tick);
 *      }
 *
 *      execute(action): boolean          // false: a `send` or `appendNewLeadershipTermEvent` was not possible now
 *
 * `step` may be called from within `execute`, when an action completes at once and has an answer; the resulting actions
 * are performed after the others. When `execute` throws, the remaining actions are dropped, and `perform` throws the
 * error. If an election is running, the agent then passes the event `failed`, and the election starts over.
 *
 * The core owns role, leadership term, leader, commit position, quorum and the election. The agent owns the state of
 * the module (active, suspended, snapshot, ...), sessions, timers, log and services. On a follower, also during an
 * election, the agent applies the log up to `logLimit(appendPosition)`.
 *
 * The core may reuse the object of an action and the message of a `send`: do not keep them after `execute`.
 *
 * Upstream: `io.aeron.cluster.Election`, and the part of `io.aeron.cluster.ConsensusModuleAgent` that concerns the
 * members.
 */
export class ConsensusCore {
  readonly #leadership: Leadership;
  readonly #followership: Followership;
  readonly #state: CoreState;
  readonly #invariants: Invariants;
  readonly #recovered: RecoveredState;
  readonly #termination: Termination;
  readonly #snapshots: SnapshotSchedule;
  readonly #handOver: HandOver;
  readonly #resignation: Resignation;
  readonly #memberChange: MemberChange;
  readonly #introductions: Introductions;
  /** Whether this leader was elected as the only member. Only then does its log advance without a receiver. */
  #wasElectedAlone = false;
  /** The last message of a leader that steps down, until this follower has applied its log. */
  #takeOver: TakeOver | undefined = undefined;
  #election: Election | undefined = undefined;
  /** The session id of the log that this member publishes as leader. */
  #logSessionId = 0;
  #timeOfLastStepNs: number | undefined = undefined;
  #pausedNs = 0;
  /** Whether a vote was written since the last step. */
  #hasSynced = false;

  /** @throws AeronError when `memberId` is not among the members */
  constructor(config: ConsensusConfig, recovered: RecoveredState) {
    this.#recovered = recovered;
    this.#state = new CoreState(config, recovered);
    this.#invariants = new Invariants(this.#state);
    this.#leadership = new Leadership(this.#state);
    this.#followership = new Followership(this.#state);
    this.#termination = new Termination(this.#state);
    this.#handOver = new HandOver(this.#state);
    this.#resignation = new Resignation(this.#state);
    this.#memberChange = new MemberChange(this.#state, this.#leadership);
    this.#introductions = new Introductions(this.#state);
    this.#snapshots = new SnapshotSchedule(this.#state, recovered.commitPosition);
  }

  get role(): ClusterRole {
    return this.#state.role;
  }

  /** The last term in the applied log; -1 before the first. */
  get leadershipTermId(): number {
    return this.#state.appliedTermId;
  }

  /** The leader of the last completed election; -1 before the first. */
  get leaderMemberId(): number {
    return this.#state.leader?.id ?? NULL_VALUE;
  }

  /** The leader whose log this member has, or is about to receive in an election; -1 when there is none. */
  get followedMemberId(): number {
    const leader = this.#election === undefined ? this.#state.leader : this.#election.leader;
    return leader?.id ?? NULL_VALUE;
  }

  get health(): Health {
    return this.#state.health;
  }

  /** See `Termination.unconfirmedIds`. */
  get unterminatedIds(): readonly number[] {
    return this.#termination.unconfirmedIds;
  }

  get commitPosition(): number {
    return this.#state.commitPosition;
  }

  /** The recording of the log in the archive of this member; -1 when there is none yet. */
  get logRecordingId(): number {
    return this.#state.logRecordingId;
  }

  get isInElection(): boolean {
    return this.#election !== undefined;
  }

  /** Whether this member takes part in no election until its disk has space. */
  get isAwaitingRoom(): boolean {
    return this.#election?.isAwaitingRoom === true;
  }

  /** The state of the current election; CLOSED when there is none. */
  get electionState(): ElectionState {
    return this.#election?.state ?? ElectionState.CLOSED;
  }

  /**
   * How a leader treats new work. It takes it; holds it back because another member may lead soon, while it hands over or
   * only its own disk seems to be full; or refuses it, because no quorum has space.
   */
  get intake(): Intake {
    return this.#handOver.isDraining ? 'hold' : this.#intakeByRoom;
  }

  /** Whether this member is handing the leadership over, or waits for its successor. */
  get isHandingOver(): boolean {
    return this.#handOver.isUnderWay;
  }

  /** Who the members are. The agent connects to them whenever its `version` has changed. */
  get membership(): Membership {
    return this.#state.membership;
  }

  /** What the addition or the removal of a member waits for; '' when there is none. */
  get changeProgress(): string {
    return this.#memberChange.progress;
  }

  get #intakeByRoom(): Intake {
    const { config, members, nowNs, thisMember } = this.#state;
    if (!hasQuorumRoom(members, nowNs, config.leaderHeartbeatTimeoutNs)) {
      return 'refuse';
    }
    return thisMember.hasRoom ? 'take' : 'hold';
  }

  /** Whether this leader has to take a snapshot, because the log since the last one has become too long or too old. */
  get isSnapshotDue(): boolean {
    return this.#snapshots.isDue;
  }

  /**
   * Whether backups and other members may copy from this one. In an election, they may only when a member has to: the
   * election may need that member to end.
   */
  get offersCopies(): boolean {
    return this.#election === undefined ? !this.membership.needsList : this.#leadership.hasReferred;
  }

  /** See `Leadership.keepsLog`. */
  get keepsLog(): boolean {
    return this.#leadership.keepsLog;
  }

  /** The position at which the cluster terminates; -1 when no termination was requested. */
  get terminationPosition(): number {
    return this.#termination.position;
  }

  /**
   * The time at which the next tick is due outside of elections, on the clock of `step`: for the next heartbeat of this
   * leader, or to check whether the leader has sent one.
   */
  get nextDeadlineNs(): number {
    const { isLeader } = this.#state;
    return this.#pausedNs + (isLeader ? this.#leadership.heartbeatDeadlineNs : this.#followership.heartbeatDeadlineNs);
  }

  /**
   * The position up to which the log may be applied: it is recorded here, and the leader has announced it as committed.
   * @param appendPosition the position up to which the log is recorded; -1 when it is not being recorded
   */
  logLimit(appendPosition: number): number {
    const recorded = appendPosition !== NULL_VALUE ? appendPosition : this.#state.recordingStopPosition;
    return this.#election !== undefined
      ? this.#election.logLimit(recorded)
      : Math.min(recorded, this.#followership.notifiedCommitPosition);
  }

  /**
   * Processes an event. `perform` then performs the resulting actions.
   * @param nowNs a monotonic time: it never goes back
   * @throws AgentTerminationError when this member has broken a rule: see `Invariants`
   */
  step(nowNs: number, event: ConsensusEvent): void {
    this.#state.nowNs = this.#withoutPauses(nowNs);
    this.#take(event);
    if (this.#election === undefined) {
      this.#invariants.check(undefined);
    } else {
      this.#election.check();
    }
  }

  #take(event: ConsensusEvent): void {
    switch (event.type) {
      case 'tick':
        this.#onTick(event);
        return;
      case 'started':
        this.#onStarted();
        return;
      case 'canvassPosition':
      case 'requestVote':
      case 'vote':
      case 'newLeadershipTerm':
      case 'logPurged':
      case 'appendPosition':
      case 'commitPosition':
      case 'catchupPosition':
      case 'stopCatchup':
      case 'takeOver':
      case 'hello':
      case 'terminationPosition':
      case 'terminationAck':
        if (this.#isOfPossibleTerm(event)) {
          this.#onMessage(event);
        }
        return;
      default:
        this.#onLocalEvent(event);
        return;
    }
  }

  /**
   * Returns the time for which this member has been running. While it is paused, it can neither receive nor send
   * heartbeats. So a pause counts as one heartbeat interval at most, and the member reads all waiting messages before
   * it considers another member dead. Upstream counts the whole pause, and a follower that was paused for the heartbeat
   * timeout begins an election.
   */
  #withoutPauses(nowNs: number): number {
    const gapNs = nowNs - (this.#timeOfLastStepNs ?? nowNs);
    this.#timeOfLastStepNs = nowNs;
    const pauseNs = Math.max(0, gapNs - this.#state.config.leaderHeartbeatIntervalNs);
    this.#pausedNs += pauseNs;
    if (this.#hasSynced) {
      this.#hasSynced = false;
      this.#state.syncNs = pauseNs;
    }
    return nowNs - this.#pausedNs;
  }

  /**
   * Refuses messages of terms that no cluster can have reached. This member would adopt the term of a message, and
   * never vote in an earlier one again: a single forged message could exclude it from all elections.
   */
  #isOfPossibleTerm(message: ConsensusMessage): boolean {
    const { candidateTermId, appliedTermId } = this.#state;
    const newestTermId = Math.max(candidateTermId, appliedTermId);
    const termId = newestTermOf(message);
    if (termId <= newestTermId + MAX_MISSED_TERMS) {
      return true;
    }
    this.#state.report(
      `${message.type} of term ${termId} refused: the newest known here is ${newestTermId},` +
        ` and no member misses more than ${MAX_MISSED_TERMS}`,
    );
    return false;
  }

  #onMessage(event: ConsensusMessage): void {
    if (
      (event.type === 'commitPosition' || event.type === 'newLeadershipTerm') &&
      this.#rejects(event.leaderMemberId)
    ) {
      return;
    }
    switch (event.type) {
      case 'canvassPosition':
        this.#onCanvassPosition(event);
        return;
      case 'requestVote':
        this.#onRequestVote(event);
        return;
      case 'vote':
        this.#election?.onVote(event);
        return;
      case 'newLeadershipTerm':
        this.#onNewLeadershipTerm(event);
        return;
      case 'logPurged':
        this.#election?.onLogPurged(event);
        return;
      case 'appendPosition':
        this.#onAppendPosition(event);
        return;
      case 'commitPosition':
        this.#onCommitPosition(event);
        return;
      case 'catchupPosition':
        this.#leadership.onCatchupPosition(event);
        return;
      case 'stopCatchup':
        this.#followership.onStopCatchup(event);
        return;
      case 'takeOver':
        this.#onTakeOver(event);
        return;
      case 'hello':
        this.#memberChange.onHello(event);
        this.#introductions.onHello(event, this.#election !== undefined);
        return;
      case 'terminationPosition':
        if (this.#termination.onTerminationPosition(event)) {
          this.#followership.onLeaderActivity(0);
        }
        return;
      case 'terminationAck':
        this.#termination.onTerminationAck(event);
        return;
    }
  }

  /** Performs the waiting actions in their order. Does nothing when it is called from within an action. */
  perform(executor: ActionExecutor): void {
    this.#state.actions.perform(executor, this.#onPerformed);
  }

  readonly #onPerformed = (action: ConsensusAction, isTaken: boolean): void => {
    if (action.type === 'send') {
      this.#onSent(action.to, action.message, isTaken);
    } else if (action.type === 'appendNewLeadershipTermEvent' && isTaken) {
      this.#election?.onTermEventAppended();
    } else if (action.type === 'persistCandidateTerm') {
      this.#hasSynced = true;
    }
  };

  #onSent(to: number, message: ConsensusMessage, isTaken: boolean): void {
    switch (message.type) {
      case 'requestVote':
        this.#state.member(to)!.isBallotSent = isTaken;
        break;
      case 'appendPosition':
        if (isTaken) {
          this.#election?.onSent('appendPosition');
        } else {
          this.#followership.onAppendPositionNotSent();
          this.#election?.onAppendPositionNotSent();
        }
        break;
      case 'catchupPosition':
        if (isTaken) {
          this.#election?.onSent('catchupPosition');
        }
        break;
      case 'stopCatchup':
        if (isTaken) {
          this.#leadership.onStopCatchupSent(this.#state.member(to)!);
        }
        break;
      case 'terminationPosition':
        if (!isTaken) {
          this.#state.report(`failed to send termination position to member=${to}`);
        }
        break;
    }
  }

  #onLocalEvent(event: Exclude<LocalEvent, { type: 'tick' | 'started' }>): void {
    switch (event.type) {
      case 'healthCheck':
        this.#onHealthCheck(event);
        return;
      case 'healthReport':
        this.health.reports.add(event);
        return;
      case 'logPublicationAdded':
        this.#logSessionId = event.sessionId;
        this.#election?.onEvent(event);
        return;
      case 'termReplayed':
        this.#state.setLeadershipTermId(event.leadershipTermId);
        this.#election?.onEvent(event);
        return;
      case 'replayDone':
        this.#state.proposeCommitPosition(event.position);
        this.#election?.onEvent(event);
        return;
      case 'logImageClosed':
        this.#onLogImageClosed(event);
        return;
      case 'logRecordingStopped':
        this.#onLogRecordingStopped(event);
        return;
      case 'catchupReplayFailed':
        this.#leadership.onCatchupReplayFailed(event.memberId);
        return;
      case 'failed':
        this.#election?.onError(event.reason);
        return;
      case 'snapshotEnded':
        this.#snapshots.onSnapshotEnded(event.logPosition);
        return;
      case 'handOver':
      case 'addMember':
      case 'removeMember':
        this.#onChange(event);
        return;
      case 'changeAbandoned':
        this.#memberChange.end('REFUSED', event.reason);
        return;
      case 'memberList':
        if (this.#state.isLeader && this.#election === undefined) {
          this.#invariants.onOwnList(event.list);
        }
        this.membership.add(event.list, this.#state.nowNs);
        return;
      case 'clientsPaused':
        this.#handOver.onClientsPaused();
        return;
      case 'terminateCluster':
        this.#termination.begin(event.logPosition);
        return;
      case 'servicesTerminating':
        this.#termination.onServicesTerminating();
        return;
      case 'servicesTerminated':
        this.#termination.onServicesTerminated(event.logPosition);
        return;
      default:
        this.#election?.onEvent(event);
        return;
    }
  }

  #onChange(change: Change): void {
    const state = this.#state;
    if (!state.isLeader || this.#election !== undefined) {
      state.endChange('NOT_LEADER', `member ${state.thisMember.id} does not lead`);
    } else if (change.type !== 'handOver' && !state.members.includes(state.thisMember)) {
      state.endChange('NOT_LEADER', `member ${state.thisMember.id} is not listed, and hands over`);
    } else if (this.#handOver.isUnderWay || this.#memberChange.isUnderWay) {
      state.endChange('REFUSED', 'another change is under way');
    } else if (change.type === 'handOver') {
      this.#handOver.begin(change.memberId);
    } else {
      const refusal = this.#memberChange.refusal(change);
      if (refusal !== undefined) {
        state.endChange('REFUSED', refusal);
      } else if (change.type === 'removeMember' && change.memberId === state.thisMember.id) {
        this.#handOver.begin(NULL_VALUE, 'NOT_LEADER');
      } else {
        this.#memberChange.begin(change);
      }
    }
  }

  #onTakeOver(message: TakeOver): void {
    if (this.#election !== undefined) {
      this.#election.onTakeOver(message);
    } else if (message.leadershipTermId === this.#state.appliedTermId && this.#isLeader(message.leaderMemberId)) {
      this.#takeOver = message;
    }
  }

  #onStarted(): void {
    const { logLeadershipTermId, termBaseLogPosition, appendPosition, snapshotAgeNs } = this.#recovered;
    this.#snapshots.onStarted(snapshotAgeNs);
    this.#startElection('node started', true, NULL_VALUE, logLeadershipTermId, termBaseLogPosition, appendPosition);
  }

  /** @param isLeaderGone whether the leader has terminated, so that the election does not wait for it */
  #enterElection(reason: string, isLeaderGone = false): void {
    const state = this.#state;
    const { appliedTermId } = state;
    const termBaseLogPosition = state.terms.find(appliedTermId)?.termBaseLogPosition;
    this.#startElection(
      reason,
      false,
      isLeaderGone ? this.leaderMemberId : NULL_VALUE,
      appliedTermId,
      termBaseLogPosition ?? state.recoveredTermBaseLogPosition,
      state.appendPosition,
    );
  }

  #startElection(
    reason: string,
    isNodeStartup: boolean,
    gracefulClosedLeaderId: number,
    leadershipTermId: number,
    termBaseLogPosition: number,
    appendPosition: number,
  ): void {
    const state = this.#state;
    const logPosition = state.commitPosition;
    const takeOver = this.#takeOver;
    this.#takeOver = undefined;
    this.#handOver.onElectionStarted();
    this.#resignation.onElectionStarted();
    this.#memberChange.end('NOT_LEADER', 'an election has begun meanwhile');
    state.setRole(ClusterRole.FOLLOWER);
    state.actions.push({
      type: 'electionStarted',
      leadershipTermId,
      logPosition,
      appendPosition,
      reason,
      isNodeStartup,
      ...((takeOver !== undefined || this.#handOver.isUnderWay || reason === LEFT_ALONE) && { isPlanned: true }),
    });
    this.#election = new Election(
      {
        core: state,
        leadership: this.#leadership,
        followership: this.#followership,
        invariants: this.#invariants,
        onComplete: (record) => this.#onElectionComplete(record),
      },
      { isNodeStartup, gracefulClosedLeaderId, leadershipTermId, termBaseLogPosition, logPosition, appendPosition },
    );
    if (takeOver !== undefined) {
      this.#election.onTakeOver(takeOver);
    }
    this.#election.begin();
  }

  #onElectionComplete({ isLeaderStartup, leader, electionTermId, logPosition }: ElectionRecord): void {
    const state = this.#state;
    state.setLeadershipTermId(electionTermId);
    state.setLeader(leader!);
    this.#wasElectedAlone = state.membership.isAlone;
    state.membership.onElectionComplete(state.nowNs);
    if (state.membership.latest === undefined) {
      // The log of the leader has no list, so this member has missed none.
      state.membership.expire(Number.POSITIVE_INFINITY, leader);
    }
    state.proposeCommitPosition(logPosition);
    this.#leadership.onElectionComplete();
    this.#followership.onElectionComplete(logPosition);
    this.#termination.onElectionComplete(electionTermId);
    state.actions.push({
      type: 'electionComplete',
      role: state.role,
      leaderMemberId: leader!.id,
      leadershipTermId: electionTermId,
      logPosition,
      isStartup: isLeaderStartup,
    });
    this.#election = undefined;
    this.#handOver.onElectionComplete(leader!);
  }

  #onTick(tick: Tick): void {
    const state = this.#state;
    state.observe(tick);
    if (this.#election !== undefined) {
      state.proposeCommitPosition(tick.logPosition);
      this.#election.onTick(tick);
    } else if (state.isLeader) {
      this.#lead(tick);
    } else {
      this.#follow(tick);
    }
    this.#introductions.onTick(this.#election !== undefined);
    this.#termination.onTick();
  }

  #lead(tick: Tick): void {
    const state = this.#state;
    if (tick.appendPosition !== NULL_VALUE) {
      this.#leadership.updatePosition(tick.appendPosition, state.boundedQuorumPosition(tick.appendPosition));
    }
    if (this.#needsQuorum && !this.#leadership.isFollowed()) {
      // Members that are heard, but cannot follow, may be able to follow another one.
      const isHeard = this.#leadership.hasActiveQuorum();
      this.#enterElection('inactive follower quorum');
      if (isHeard) {
        this.#election?.abstain();
      }
    } else if (this.#handOver.onTick()) {
      this.#enterElection('this leader hands over');
      this.#election?.abstain();
    } else {
      this.#changeMembers();
      this.#resignIfUnhealthy();
    }
  }

  #changeMembers(): void {
    const { members, membership, moduleState, thisMember } = this.#state;
    if (this.#handOver.isUnderWay) {
      return;
    }
    this.#memberChange.onTick();
    const isLeftAlone = membership.isAlone && !this.#wasElectedAlone;
    if (!isLeftAlone && members.includes(thisMember)) {
      return;
    }
    if (moduleState === ConsensusModuleState.ACTIVE && this.#memberChange.isSettled && !this.#memberChange.isUnderWay) {
      isLeftAlone ? this.#enterElection(LEFT_ALONE) : this.#handOver.begin(NULL_VALUE);
    }
  }

  #resignIfUnhealthy(): void {
    if (this.isInElection || this.#termination.isRequested) {
      return;
    }
    const reason = this.#resignation.reasonToStepDown(this.#intakeByRoom === 'hold');
    if (reason !== undefined) {
      this.#enterElection(reason);
      this.#election?.abstain();
    } else if (!this.#handOver.isUnderWay && !this.#memberChange.isUnderWay && this.#resignation.isHandOverDue()) {
      this.#handOver.begin(NULL_VALUE);
    }
  }

  #onHealthCheck(check: HealthCheck): void {
    const { health, isActiveOrSuspended } = this.#state;
    const leaderId = this.followedMemberId;
    health.onCheck(check, leaderId, this.isInElection);
    if (!isActiveOrSuspended || !this.#rejects(leaderId)) {
      return;
    }
    const reason = `the leader, member ${leaderId}, is unresponsive: it is blocked by its disk or a handler, gets no CPU, or loses messages`;
    if (this.#election === undefined) {
      this.#enterElection(reason, true);
    } else {
      this.#election.leaveLeader(reason);
    }
  }

  #rejects(leaderId: number): boolean {
    const { config, health } = this.#state;
    return health.rejects(leaderId) && config.appointedLeaderId === NULL_VALUE && !this.#termination.isRequested;
  }

  /**
   * Whether this leader steps down when it has no quorum. It does not while it takes a snapshot, because Java's members
   * are silent until they have taken theirs. But no member takes a snapshot before the request for it is committed: a
   * leader that was cut off before that would wait forever. Upstream's leader does wait then, and also while it is
   * suspended.
   */
  get #needsQuorum(): boolean {
    const { commitPosition, isActiveOrSuspended, moduleState, publicationPosition } = this.#state;
    return (
      isActiveOrSuspended || (moduleState === ConsensusModuleState.SNAPSHOT && publicationPosition > commitPosition)
    );
  }

  #follow(tick: Tick): void {
    const state = this.#state;
    this.#followership.updatePosition(state.leader!, state.appliedTermId, state.appendPosition, false);
    state.proposeCommitPosition(tick.logPosition);
    if (!state.isActiveOrSuspended) {
      return;
    }
    this.#termination.onFollowerPosition(tick.logPosition);
    // A leader that has ended before this member received the whole log can no longer terminate the cluster. Upstream's
    // members wait for it.
    if (this.#termination.isRequested && tick.logPosition >= this.#termination.position) {
      return;
    }
    if (this.#takeOver !== undefined && tick.logPosition >= this.#takeOver.logPosition) {
      this.#enterElection('the leader hands over');
    } else if (this.#followership.isLeaderSilent()) {
      this.#enterElection('leader heartbeat timeout');
    } else if (this.#followership.hasLeaderEnded(tick)) {
      // The process of the leader has ended. Upstream notices that after the heartbeat timeout.
      this.#enterElection('leader has ended: nothing listens at its consensus endpoint', true);
    }
  }

  #onCanvassPosition(message: CanvassPosition): void {
    this.health.reports.forgetIfOutdated(message.followerMemberId);
    if (this.#election !== undefined) {
      this.#election.onCanvassPosition(message);
    } else if (this.#state.isLeader) {
      this.#leadership.onCanvassPosition(message, this.#logSessionId);
    }
  }

  #onRequestVote(message: RequestVote): void {
    const { appliedTermId } = this.#state;
    if (this.#election !== undefined) {
      this.#election.onRequestVote(message);
    } else if (message.candidateTermId > appliedTermId) {
      this.#enterElection(
        `unexpected vote request: this.leadershipTermId=${appliedTermId} candidateTermId=${message.candidateTermId}`,
      );
      this.#election!.onRequestVote(message);
    }
  }

  #onNewLeadershipTerm(message: NewLeadershipTerm): void {
    const { appliedTermId } = this.#state;
    this.#noteLeader(message.leadershipTermId);
    if (this.#election !== undefined) {
      this.#election.onNewLeadershipTerm(message);
    } else if (message.leadershipTermId > appliedTermId) {
      this.#enterElection(
        'unexpected new leadership term event:' +
          ` this.leadershipTermId=${appliedTermId} newLeadershipTermId=${message.leadershipTermId}`,
      );
    } else if (message.leadershipTermId === appliedTermId && this.#isLeader(message.leaderMemberId)) {
      this.#followership.onLeaderActivity(message.commitPosition);
    }
  }

  #isLeader(memberId: number): boolean {
    return !this.#state.isLeader && memberId === this.leaderMemberId;
  }

  #onAppendPosition(message: AppendPosition): void {
    const election = this.#election;
    if (election !== undefined) {
      if (election.state !== ElectionState.INIT) {
        this.#leadership.onAppendPosition(message, election.leadershipTermId);
      }
    } else if (this.#state.isLeader) {
      this.#leadership.onAppendPosition(message, this.#state.appliedTermId);
    }
  }

  #onCommitPosition(message: CommitPosition): void {
    const state = this.#state;
    this.#noteLeader(message.leadershipTermId);
    if (this.#election !== undefined) {
      this.#election.onCommitPosition(message);
    } else if (message.leadershipTermId > state.appliedTermId) {
      this.#enterElection(
        `unexpected commit position from new leader: memberId=${state.thisMember.id}` +
          ` leadershipTermId=${state.appliedTermId} leaderMemberId=${this.leaderMemberId}` +
          ` commitPosition=${state.commitPosition} appendPosition=${state.appendPosition}` +
          ` newLeadershipTermId=${message.leadershipTermId} newLeaderMemberId=${message.leaderMemberId}` +
          ` newCommitPosition=${message.logPosition}`,
      );
    } else if (message.leadershipTermId === state.appliedTermId && this.#isLeader(message.leaderMemberId)) {
      this.#followership.onLeaderActivity(message.logPosition);
    }
  }

  #noteLeader(leadershipTermId: number): void {
    if (leadershipTermId >= this.#state.appliedTermId) {
      this.#state.timeOfLastLeaderUpdateNs = this.#state.nowNs;
    }
  }

  #onLogImageClosed(event: LogImageClosed): void {
    if (this.#election !== undefined) {
      this.#election.onEvent(event);
    } else if (!this.#state.isLeader && this.#state.isActiveOrSuspended) {
      this.#enterElection(`log disconnected from leader: eos=${event.isEndOfStream}`, event.isEndOfStream);
    }
  }

  #onLogRecordingStopped({ position, isEndOfStream }: LogRecordingStopped): void {
    this.#state.recordingStopPosition = position;
    if (this.#election === undefined && this.#state.moduleState === ConsensusModuleState.ACTIVE) {
      this.#enterElection(`log recording stopped: eos=${isEndOfStream}`, isEndOfStream);
    }
  }
}
