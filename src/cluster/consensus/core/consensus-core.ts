import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterRole, ConsensusModuleState, ElectionState } from '../../protocol/mod.ts';
import type { ActionExecutor } from './action-queue.ts';
import type { ConsensusAction } from './actions.ts';
import { AppendLimit } from './append-limit.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type ConsensusConfig, CoreState, type RecoveredState } from './core-state.ts';
import { Election } from './election.ts';
import type { ElectionRecord } from './election-record.ts';
import type { Change, ConsensusEvent, LocalEvent, LogImageClosed, LogRecordingStopped, Tick } from './events.ts';
import { Followership } from './followership.ts';
import { HandOver } from './hand-over.ts';
import type { Health, HealthCheck } from './health.ts';
import { Complaint } from './health-reports.ts';
import { Introductions } from './introductions.ts';
import { Leadership } from './leadership.ts';
import { MemberChange } from './member-change.ts';
import type { Membership } from './membership.ts';
import {
  type AppendPosition,
  type CanvassPosition,
  type CommitPosition,
  type ConsensusMessage,
  claimsLead,
  type LogPurged,
  MAX_MISSED_TERMS,
  type NewLeadershipTerm,
  newestTermOf,
  senderOf,
  type TakeOver,
} from './messages.ts';
import { hasQuorumRoom } from './quorum.ts';
import { Resignation } from './resignation.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';
import { judgeTerm, termOf } from './term-gate.ts';
import { Termination } from './termination.ts';

const LEFT_ALONE = 'this leader has become the only member';
/** The reasons for leaving a term, in upstream's words where it has them. */
const NEWER_TERM: Partial<Record<ConsensusMessage['type'], string>> = {
  canvassPosition: 'a member has taken part in a newer term',
  commitPosition: 'unexpected commit position from new leader',
  newLeadershipTerm: 'unexpected new leadership term event',
  requestVote: 'unexpected vote request',
};

const COMPLAINTS: Readonly<Record<number, string>> = {
  [Complaint.UNRESPONSIVE]: 'is unresponsive: it is blocked by its disk or a handler, gets no CPU, or loses messages',
  [Complaint.STANDSTILL]: 'does not commit or apply its log: check its disk, its service and its network',
  [Complaint.UNREACHABLE]: 'cannot be reached by clients: check the firewall of its ingress port',
};

/** How a leader treats new work. */
export type Intake = 'take' | 'hold' | 'refuse';

/** Whether a member follows a leader, or has lost the last one. It is 'other' while it starts, leads or terminates. */
export type LeaderContact = 'following' | 'lost' | 'other';

/** The end of a member's log, as far as this member knows it. */
export interface LogReport {
  readonly logTermId: number;
  readonly logPosition: number;
  /** The time since the member has reported it to this leader; undefined if it has not. */
  readonly ageNs?: number;
}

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
  readonly #recovered: RecoveredState;
  readonly #termination: Termination;
  readonly #snapshots: SnapshotSchedule;
  readonly #handOver: HandOver;
  readonly #resignation: Resignation;
  readonly #memberChange: MemberChange;
  readonly #introductions: Introductions;
  readonly #appendLimit: AppendLimit;
  #rateShare = 1;
  /** Whether this leader was elected as the only member. Only then does its log advance without a receiver. */
  #wasElectedAlone = false;
  /** The last message of a leader that steps down, until this follower has applied its log. */
  #takeOver: TakeOver | undefined = undefined;
  #election: Election | undefined = undefined;
  /** What was left of an abstention when the last election ended. It continues if the winner commits nothing. */
  #turnsToAbstain = 0;
  #timeOfLastStepNs: number | undefined = undefined;
  #pausedNs = 0;
  /** Whether a vote was written since the last step. */
  #hasSynced = false;
  #hasLeaderEnded: boolean = false;

  /** @throws AeronError when `memberId` is not among the members */
  constructor(config: ConsensusConfig, recovered: RecoveredState) {
    this.#recovered = recovered;
    this.#state = new CoreState(config, recovered);
    this.#leadership = new Leadership(this.#state);
    this.#followership = new Followership(this.#state);
    this.#termination = new Termination(this.#state);
    this.#handOver = new HandOver(this.#state);
    this.#resignation = new Resignation(this.#state);
    this.#memberChange = new MemberChange(this.#state, this.#leadership);
    this.#introductions = new Introductions(this.#state);
    this.#appendLimit = new AppendLimit(this.#state);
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
    return this.#state.tenure?.leader.id ?? NULL_VALUE;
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

  /** See `Commit.provenPosition`. */
  get provenPosition(): number {
    return this.#state.commit.provenPosition;
  }

  /** See `rateShare`. */
  get rateShare(): number {
    return this.#rateShare;
  }

  /** See `AppendLimit.update`. */
  updateAppendLimit(termBufferLength: number): number {
    return this.#appendLimit.update(termBufferLength);
  }

  /** The recording of the log in the archive of this member; -1 when there is none yet. */
  get logRecordingId(): number {
    return this.#state.logRecordingId;
  }

  get isInElection(): boolean {
    return this.#election !== undefined;
  }

  get leaderContact(): LeaderContact {
    if (this.#state.leader === undefined || this.#state.isLeader || this.#termination.isRequested) {
      return 'other';
    }
    return this.isInElection || this.#hasLeaderEnded || this.#followership.isLeaderSilent() ? 'lost' : 'following';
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
    const { isActive, members, thisMember } = this.#state;
    if (!hasQuorumRoom(members, isActive)) {
      return 'refuse';
    }
    return thisMember.hasRoom ? 'take' : 'hold';
  }

  /**
   * Whether this leader has to take a snapshot, because the log since the last one has become too long or too old. During a transfer,
   * that is left to the successor.
   */
  get isSnapshotDue(): boolean {
    return this.#snapshots.isDue && !this.#handOver.isUnderWay;
  }

  /** Whether a requested snapshot has to wait, because a transfer has waited for the previous one. */
  get defersSnapshots(): boolean {
    return this.#handOver.precedesSnapshots;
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
    const { isLeading } = this.#state;
    return this.#pausedNs + (isLeading ? this.#leadership.heartbeatDeadlineNs : this.#followership.heartbeatDeadlineNs);
  }

  reportOf(member: ClusterMember): LogReport {
    const { isLeading, nowNs, tenure } = this.#state;
    const follower = isLeading ? tenure!.follower(member) : undefined;
    if (follower === undefined || follower.logPosition === NULL_VALUE) {
      return member;
    }
    const { logPosition, logTermId, timeOfLastReportNs } = follower;
    return { logTermId, logPosition, ageNs: nowNs - timeOfLastReportNs };
  }

  /**
   * The position up to which the log may be applied: it is recorded here, and the leader has announced it as committed.
   * @param appendPosition the position up to which the log is recorded; -1 when it is not being recorded
   */
  logLimit(appendPosition: number): number {
    const recorded = appendPosition !== NULL_VALUE ? appendPosition : this.#state.recordingStopPosition;
    return this.#election !== undefined
      ? this.#election.logLimit(recorded)
      : Math.min(recorded, this.#state.tenure?.commitPosition ?? 0);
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
      this.#state.invariants.check(undefined);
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
          this.#gate(event);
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
    const newestTermId = this.#state.candidateTermId;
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

  /** Acts on the verdict of the term gate. */
  readonly #gate = (message: ConsensusMessage): void => {
    const state = this.#state;
    const senderId = senderOf(message);
    if (
      senderId === state.thisMember.id ||
      (senderId !== undefined && claimsLead(message) && this.#rejects(senderId))
    ) {
      return;
    }
    const verdict = judgeTerm(message, state);
    if (verdict === 'pass') {
      this.#onMessage(message);
    } else if (verdict === 'refuse' && message.type === 'requestVote') {
      this.#election?.refuseVote(message);
    } else if (verdict === 'challenge' && (message.type === 'newLeadershipTerm' || message.type === 'logPurged')) {
      this.#election?.onOlderLeader(message);
    } else if (verdict === 'leave') {
      this.#leaveFor(message);
    } else if (verdict === 'step down' && message.type === 'canvassPosition') {
      if (this.#leadership.yieldsTo(message, this.isInElection)) {
        state.noteCanvassedTerm(message.leadershipTermId);
        this.#leaveFor(message);
      }
    }
  };

  /** Leaves the tenure because of a message of a newer term, and then takes that. */
  #leaveFor(message: ConsensusMessage): void {
    const { leader, termId } = this.#state.tenure!;
    const reason =
      `${NEWER_TERM[message.type] ?? message.type}: this.leadershipTermId=${termId} leaderMemberId=${leader.id}` +
      ` newLeadershipTermId=${termOf(message)} memberId=${senderOf(message)}`;
    if (this.#election === undefined) {
      this.#enterElection(reason);
    } else {
      this.#election.leaveTenure(reason);
    }
    this.#gate(message);
  }

  /** Called with the messages that have passed the term gate. */
  #onMessage(event: ConsensusMessage): void {
    switch (event.type) {
      case 'canvassPosition':
        this.#onCanvassPosition(event);
        return;
      case 'requestVote':
        this.#election?.onRequestVote(event);
        return;
      case 'vote':
        this.#election?.onVote(event);
        return;
      case 'newLeadershipTerm':
      case 'commitPosition':
      case 'logPurged':
        this.#onLeaderMessage(event);
        return;
      case 'appendPosition':
        this.#onAppendPosition(event);
        return;
      case 'catchupPosition':
        if (this.#state.isLeading && this.#election === undefined) {
          this.#leadership.onCatchupPosition(event);
        }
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
      case 'backlogCheck':
        this.health.backlogs.onCheck(event);
        this.#rateShare = this.#state.isLeading ? this.#leadership.rateShare() : 1;
        return;
      case 'backlogReport':
        this.health.backlogs.add(event);
        return;
      case 'termReplayed':
        this.#state.setLeadershipTermId(event.leadershipTermId);
        this.#election?.onEvent(event);
        return;
      case 'replayDone':
        this.#state.commit.advanceTo(event.position);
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
          this.#state.invariants.onOwnList(event.list);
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
    } else if (message.leaderMemberId === this.followedMemberId) {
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
    const turnsToAbstain = state.tenure?.isNew === true ? this.#turnsToAbstain : 0;
    this.#takeOver = undefined;
    this.#handOver.onElectionStarted();
    this.#resignation.onElectionStarted();
    this.#memberChange.end('NOT_LEADER', 'an election has begun meanwhile');
    state.tenure = undefined;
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
        retake: this.#gate,
        onComplete: (record) => this.#onElectionComplete(record),
      },
      { isNodeStartup, gracefulClosedLeaderId, leadershipTermId, termBaseLogPosition, logPosition, appendPosition },
    );
    if (takeOver !== undefined) {
      this.#election.onTakeOver(takeOver);
    }
    this.#election.abstain(turnsToAbstain);
    this.#election.begin();
  }

  #onElectionComplete({ electionTermId, logPosition, tenure }: ElectionRecord): void {
    const state = this.#state;
    const { isStartup, leader } = tenure;
    state.setLeadershipTermId(electionTermId);
    state.setLeader(leader);
    this.#wasElectedAlone = state.membership.isAlone;
    state.membership.onElectionComplete(state.nowNs);
    if (state.membership.latest === undefined) {
      // The log of the leader has no list, so this member has missed none.
      state.membership.expire(Number.POSITIVE_INFINITY, leader);
    }
    state.commit.advanceTo(logPosition);
    state.commit.announcedPosition = tenure.commitPosition;
    tenure.timeOfLastHeartbeatNs = state.nowNs;
    // Members that join later find a running cluster.
    tenure.isStartup = false;
    this.#leadership.onElectionComplete();
    this.#followership.onElectionComplete();
    this.#termination.onElectionComplete(electionTermId);
    state.actions.push({
      type: 'electionComplete',
      role: state.role,
      leaderMemberId: leader.id,
      leadershipTermId: electionTermId,
      logPosition,
      isStartup,
    });
    this.#turnsToAbstain = this.#election?.turnsToAbstain ?? 0;
    this.#election = undefined;
    this.#handOver.onElectionComplete(leader);
  }

  #onTick(tick: Tick): void {
    const state = this.#state;
    state.observe(tick);
    if (this.#election !== undefined) {
      state.commit.advanceTo(tick.logPosition);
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
    if (tick.appendPosition !== NULL_VALUE) {
      this.#leadership.updatePosition(tick.appendPosition);
    }
    const leadership = this.#leadership;
    if (this.#needsQuorum && ((!leadership.isFollowed() && !leadership.awaitsJoin()) || leadership.isDeadlocked())) {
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
    const { electionState } = this;
    const isCopying =
      electionState === ElectionState.FOLLOWER_LOG_REPLICATION || electionState === ElectionState.FOLLOWER_REPLAY;
    health.onCheck(check, leaderId, this.isInElection, isCopying);
    if (!isActiveOrSuspended || !this.#rejects(leaderId)) {
      return;
    }
    const reason = `the leader, member ${leaderId}, ${COMPLAINTS[health.complaint]}`;
    if (this.#election === undefined) {
      this.#enterElection(reason, true);
    } else {
      this.#election.leaveTenure(reason);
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
    this.#followership.updatePosition(state.appendPosition, false);
    state.commit.advanceTo(tick.logPosition);
    this.#handOver.onFollowing(this.leaderMemberId);
    this.#hasLeaderEnded = this.#followership.hasLeaderEnded(tick);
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
    } else if (this.#hasLeaderEnded) {
      // The process of the leader has ended. Upstream notices that after the heartbeat timeout.
      this.#enterElection('leader has ended: nothing listens at its consensus endpoint', true);
    }
  }

  #onCanvassPosition(message: CanvassPosition): void {
    this.health.reports.forgetIfOutdated(message.followerMemberId);
    if (this.#election !== undefined) {
      this.#election.onCanvassPosition(message);
    } else if (this.#state.isLeading) {
      const { commitPosition, publicationPosition } = this.#state;
      this.#leadership.onCanvassPosition(message, Math.max(publicationPosition, commitPosition));
    }
  }

  #onLeaderMessage(message: NewLeadershipTerm | CommitPosition | LogPurged): void {
    const state = this.#state;
    state.timeOfLastLeaderUpdateNs = state.nowNs;
    if (message.type === 'newLeadershipTerm' && message.isUnstamped !== true) {
      state.commit.hear(message.commitPosition);
    }
    if (message.type === 'logPurged') {
      this.#election?.onLeader(message);
    } else if (message.leaderMemberId === this.followedMemberId) {
      this.#followership.onLeaderActivity(
        message.type === 'commitPosition' ? message.logPosition : message.commitPosition,
      );
    } else if (message.type === 'newLeadershipTerm') {
      this.#election?.onLeader(message);
    }
  }

  #onAppendPosition(message: AppendPosition): void {
    const member = this.#state.member(message.followerMemberId);
    if (member === undefined) {
      return;
    }
    member.hasRoom = message.lacksRoom !== true;
    member.isStatic = message.isStatic === true;
    if (this.#state.isLeading) {
      this.#leadership.onAppendPosition(member, message);
    } else if (this.electionState === ElectionState.CANVASS) {
      // The sender has not noticed yet that this member no longer leads. The position is as good as that of a canvass.
      member.updateLogPosition(message.leadershipTermId, message.logPosition);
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
