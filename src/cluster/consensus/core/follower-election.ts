import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ConsensusModuleState, ElectionState } from '../../protocol/mod.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type ElectionRecord, enter, fail, type Transition } from './election-record.ts';
import type { LocalEvent, Tick } from './events.ts';
import type { Followership } from './followership.ts';
import type { NewLeadershipTerm } from './messages.ts';

/** The part of the leader's log that this member is replicating: the rest of a term, or all of it. */
interface Replication {
  readonly leadershipTermId: number;
  /** The position at which the term begins; -1 when the recording log already has the term. */
  readonly termBaseLogPosition: number;
  readonly stopPosition: number;
}

/** The second half of an election for a member that knows the leader, until it follows with the same log. */
export class FollowerElection {
  readonly #record: ElectionRecord;
  readonly #followership: Followership;
  /**
   * The position up to which the leader replays its log before this member joins the live log; -1 when no replay is
   * needed.
   */
  catchupJoinPosition = NULL_VALUE;
  #leaderRecordingId = NULL_VALUE;
  #replication: Replication | undefined = undefined;
  #isReplicating = false;
  #replicatedPosition = NULL_VALUE;
  #isReplicationDone = false;
  #isReplaying = false;
  #hasSubscription = false;
  #catchupEndpoint: string | undefined = undefined;
  #image: { readonly joinPosition: number; readonly liveAddWindow: number } | undefined = undefined;
  #isJoining = false;
  /** Whether the live log is received in addition to the leader's replay. */
  #isLive = false;

  constructor(record: ElectionRecord, followership: Followership) {
    this.#record = record;
    this.#followership = followership;
  }

  onTick(tick: Tick): Transition | undefined {
    if (this.#record.isFollowing && this.#followership.hasLeaderEnded(tick)) {
      // The others need the vote of this member, however much of the log it lacks. Upstream waits for one of its
      // timeouts.
      return fail('leader has ended: nothing listens at its consensus endpoint');
    }
    switch (this.#record.state) {
      case ElectionState.FOLLOWER_LOG_REPLICATION:
        return this.#logReplication();
      case ElectionState.FOLLOWER_REPLAY:
        return this.#replay();
      case ElectionState.FOLLOWER_CATCHUP_INIT:
        this.#catchupInit();
        return undefined;
      case ElectionState.FOLLOWER_CATCHUP_AWAIT:
        return this.#awaitImage();
      case ElectionState.FOLLOWER_CATCHUP:
        return this.#catchup(tick);
      case ElectionState.FOLLOWER_LOG_INIT:
        return this.#logInit();
      case ElectionState.FOLLOWER_LOG_AWAIT:
        return this.#awaitImage();
      case ElectionState.FOLLOWER_READY:
        this.#sendAppendPosition(this.#record.logPosition);
        return undefined;
    }
    return undefined;
  }

  onEvent(event: LocalEvent): Transition | undefined {
    const record = this.#record;
    const { core, initial, state } = record;
    switch (event.type) {
      case 'replicationProgress':
        this.#onReplicationProgress(event.recordingId, event.position);
        return undefined;
      case 'replicationDone':
        this.#isReplicationDone = this.#isReplicating;
        this.#onReplicationProgress(event.recordingId, event.position);
        return undefined;
      case 'replayDone':
        return state === ElectionState.FOLLOWER_REPLAY && this.#isReplaying
          ? this.#onReplayDone(event.position)
          : undefined;
      case 'termReplayed':
        if (state === ElectionState.FOLLOWER_CATCHUP || state === ElectionState.FOLLOWER_REPLAY) {
          const { leadershipTermId, termBaseLogPosition, timestamp } = event;
          core.ensureTerms(initial, leadershipTermId, termBaseLogPosition, NULL_VALUE, timestamp);
          record.logPosition = event.logPosition;
          // The recorded log may have later terms than the applied one. Upstream's member forgets them here: it reports
          // to the leader that all its entries belong to this term, and drops those after the end of that term, even if
          // they are committed.
          record.logTermId = Math.max(record.logTermId, leadershipTermId);
        }
        return undefined;
      case 'catchupEndpointResolved':
        this.#catchupEndpoint = event.endpoint;
        return undefined;
      case 'logImageAvailable':
        this.#image = this.#hasSubscription ? event : undefined;
        return undefined;
      case 'logDestinationAdded':
        this.#isLive = core.hasLiveDestination;
        return undefined;
      case 'joinedLogAsFollower':
        return this.#isJoining ? this.#onJoined(event.recordingId) : undefined;
      case 'logImageClosed':
        return state === ElectionState.FOLLOWER_CATCHUP
          ? fail(`unexpected image close during catchup: position=${core.commitPosition}`)
          : undefined;
    }
    return undefined;
  }

  /** Follows a leader. Its log either continues at the end of this member's log, or has a part that is missing here. */
  follow(leader: ClusterMember, message: NewLeadershipTerm): Transition | undefined {
    const record = this.#record;
    const { appendPosition } = record;
    const { isUnstamped, leadershipTermId: termId, termBaseLogPosition } = message;
    const hasEarlierTerms = appendPosition >= termBaseLogPosition;
    const transition = hasEarlierTerms ? enter(ElectionState.FOLLOWER_REPLAY) : this.#replicate(message);
    if (transition === undefined || transition.to === ElectionState.INIT) {
      return transition;
    }
    const tenure = record.beginTenure({ isUnstamped, leader, termBaseLogPosition, termId });
    tenure.isStartup = message.isStartup;
    tenure.logSessionId = message.logSessionId;
    this.#leaderRecordingId = message.leaderRecordingId;
    this.catchupJoinPosition = appendPosition < message.logPosition ? message.logPosition : NULL_VALUE;
    if (hasEarlierTerms) {
      // The term must be entered before this member reports to the leader that it has everything, and before it applies
      // any of that.
      record.enterTerm(termBaseLogPosition);
    }
    this.#followership.onLeaderActivity(message.commitPosition);
    return transition;
  }

  /**
   * Replicates the rest of the last term in this log. When that is complete, replicates the next terms, one at a time.
   */
  #replicate(message: NewLeadershipTerm): Transition | undefined {
    const { appendPosition } = this.#record;
    if (message.nextLeadershipTermId === NULL_VALUE) {
      return fail(
        `invalid new leadership term: appendPosition=${appendPosition} is less than` +
          ` termBaseLogPosition=${message.termBaseLogPosition}, and no next term is given`,
      );
    }
    if (appendPosition < message.nextTermBaseLogPosition) {
      this.#replication = {
        leadershipTermId: message.logLeadershipTermId,
        termBaseLogPosition: NULL_VALUE,
        stopPosition: message.nextTermBaseLogPosition,
      };
    } else if (message.nextLogPosition !== NULL_VALUE) {
      this.#replication = {
        leadershipTermId: message.nextLeadershipTermId,
        termBaseLogPosition: message.nextTermBaseLogPosition,
        stopPosition: message.nextLogPosition,
      };
    } else {
      return undefined;
    }
    return enter(ElectionState.FOLLOWER_LOG_REPLICATION);
  }

  #logReplication(): Transition | undefined {
    const record = this.#record;
    const { core } = record;
    const { stopPosition } = this.#replication!;
    if (!this.#isReplicating) {
      if (record.appendPosition >= stopPosition) {
        return this.#enterReplicatedTerm();
      }
      this.#startReplication(stopPosition);
      return undefined;
    }
    const isDone = this.#isReplicationDone;
    if (this.#replicatedPosition > record.appendPosition || this.#replicatedPosition >= stopPosition) {
      record.noteProgress();
    }
    this.#sendReplicatedPosition();
    if (!isDone) {
      return undefined;
    }
    record.appendPosition = this.#replicatedPosition;
    core.recordingStopPosition = record.appendPosition;
    this.stopReplication();
    return this.#enterReplicatedTerm();
  }

  #startReplication(stopPosition: number): void {
    const { core, leader } = this.#record;
    this.#isReplicating = true;
    this.#isReplicationDone = false;
    this.#replicatedPosition = NULL_VALUE;
    core.actions.push({
      type: 'startReplication',
      leaderMemberId: leader!.id,
      leaderRecordingId: this.#leaderRecordingId,
      recordingId: core.logRecordingId,
      stopPosition,
    });
  }

  #onReplicationProgress(recordingId: number, position: number): void {
    if (!this.#isReplicating) {
      return;
    }
    const record = this.#record;
    const { core, initial } = record;
    if (recordingId !== NULL_VALUE && this.#replicatedPosition === NULL_VALUE) {
      const { leadershipTermId, termBaseLogPosition } = this.#replication!;
      core.logRecordingId = recordingId;
      core.ensureTerms(initial, leadershipTermId, termBaseLogPosition, NULL_VALUE);
      record.logTermId = leadershipTermId;
      // The leader's archive has answered. This member's archive syncs several times before it records anything.
      record.noteProgress(record.patience.forSyncsNs);
    }
    this.#replicatedPosition = Math.max(this.#replicatedPosition, position);
  }

  #sendReplicatedPosition(): void {
    const record = this.#record;
    const { core } = record;
    const position = this.#replicatedPosition;
    const isDue = position === record.appendPosition && record.isUpdateDue(core.config.leaderHeartbeatIntervalNs);
    if (position > record.appendPosition || isDue) {
      this.#sendAppendPosition(position);
      record.appendPosition = position;
      record.timeOfLastUpdateNs = core.nowNs;
    }
  }

  /** Ends the replication of a term. The canvass that follows leads to the next term, or to the live log. */
  #enterReplicatedTerm(): Transition {
    const record = this.#record;
    const { leadershipTermId, termBaseLogPosition, stopPosition } = this.#replication!;
    record.core.ensureTerms(record.initial, leadershipTermId, termBaseLogPosition, stopPosition);
    record.logTermId = leadershipTermId;
    return enter(ElectionState.CANVASS);
  }

  stopReplication(): void {
    if (this.#isReplicating) {
      this.#isReplicating = false;
      this.#record.core.actions.push({ type: 'stopReplication' });
    }
  }

  /** Applies the recorded log up to the commit position, because the rest could still be dropped. */
  #replay(): Transition | undefined {
    if (this.#isReplaying) {
      this.#onReplayRunning();
      return undefined;
    }
    const { appendPosition, core, logPosition, tenure } = this.#record;
    const notifiedCommitPosition = tenure.commitPosition;
    if (logPosition >= appendPosition) {
      return this.#joinLog('nothing to replay');
    }
    if (notifiedCommitPosition === 0) {
      this.#reportReplayOnInterval();
      return undefined;
    }
    if (logPosition >= notifiedCommitPosition) {
      const relation = logPosition > notifiedCommitPosition ? 'greater than' : 'equal to';
      const reason = `log replay rejected: logPosition=${logPosition} is ${relation} quorumPosition=${notifiedCommitPosition}`;
      return enter(ElectionState.CANVASS, reason);
    }
    this.#isReplaying = true;
    this.#record.noteProgress();
    this.#record.timeOfLastUpdateNs = core.nowNs;
    const stopPosition = Math.min(appendPosition, notifiedCommitPosition);
    core.actions.push({ type: 'startReplay', position: logPosition, stopPosition });
    return undefined;
  }

  /** Keeps the leader waiting during a long replay. One of Java's would take the report for that of a member that has joined. */
  #onReplayRunning(): void {
    this.#record.noteProgress();
    if (!this.#record.tenure.isUnstamped) {
      this.#reportReplayOnInterval();
    }
  }

  #onReplayDone(position: number): Transition {
    const record = this.#record;
    const { appendPosition } = record;
    record.logPosition = position;
    this.#stopReplay();
    return position === appendPosition
      ? this.#joinLog('log replay done')
      : enter(ElectionState.CANVASS, `incomplete log replay: logPosition=${position} appendPosition=${appendPosition}`);
  }

  #joinLog(reason: string): Transition {
    const mustCatchUp = this.catchupJoinPosition !== NULL_VALUE;
    return enter(mustCatchUp ? ElectionState.FOLLOWER_CATCHUP_INIT : ElectionState.FOLLOWER_LOG_INIT, reason);
  }

  #stopReplay(): void {
    if (this.#isReplaying) {
      this.#isReplaying = false;
      this.#record.core.actions.push({ type: 'stopReplay' });
    }
  }

  #reportReplayOnInterval(): void {
    const record = this.#record;
    const { core, appendPosition } = record;
    if (record.isUpdateDue(core.config.leaderHeartbeatIntervalNs)) {
      this.#sendAppendPosition(appendPosition);
      record.timeOfLastUpdateNs = core.nowNs;
    }
  }

  /**
   * Sends the recorded position to the leader. The leader counts this member for its term only when that term is in the
   * recording log here. Upstream's members send the term of the leader even while they still replicate its log. After a
   * restart, they vote for a candidate that does not know that term, and two logs diverge after the same position.
   */
  #sendAppendPosition(logPosition: number): void {
    const { core, leader, logTermId, state } = this.#record;
    core.send(leader!, {
      type: 'appendPosition',
      leadershipTermId: logTermId,
      logPosition,
      followerMemberId: core.thisMember.id,
      isCatchup: false,
      ...(state === ElectionState.FOLLOWER_REPLAY && { isReplaying: true }),
      ...(!core.thisMember.hasRoom && { lacksRoom: true }),
    });
  }

  #catchupInit(): void {
    const { core, leader, electionTermId, logPosition } = this.#record;
    if (!this.#hasSubscription) {
      this.#subscribe('catchup');
    }
    if (this.#catchupEndpoint !== undefined) {
      core.send(leader!, {
        type: 'catchupPosition',
        leadershipTermId: electionTermId,
        logPosition,
        followerMemberId: core.thisMember.id,
        catchupEndpoint: this.#catchupEndpoint,
      });
    }
  }

  #subscribe(destination: 'catchup' | 'live'): void {
    const { core, tenure } = this.#record;
    this.#hasSubscription = true;
    this.#catchupEndpoint = undefined;
    this.#isLive = false;
    core.hasCatchupDestination = destination === 'catchup';
    core.hasLiveDestination = destination === 'live';
    core.actions.push({ type: 'addLogSubscription', logSessionId: tenure.logSessionId!, destination });
  }

  onSent(type: 'catchupPosition' | 'appendPosition'): Transition | undefined {
    const { state } = this.#record;
    if (type === 'catchupPosition' && state === ElectionState.FOLLOWER_CATCHUP_INIT) {
      this.#followership.onCatchupInitiated();
      return enter(ElectionState.FOLLOWER_CATCHUP_AWAIT);
    }
    return type === 'appendPosition' && state === ElectionState.FOLLOWER_READY
      ? enter(ElectionState.CLOSED)
      : undefined;
  }

  #awaitImage(): Transition | undefined {
    if (this.#image === undefined) {
      return undefined;
    }
    this.#record.noteProgress();
    return this.#isJoining ? undefined : this.#join(this.#image.joinPosition);
  }

  #join(joinPosition: number): Transition | undefined {
    const { core, logPosition, tenure } = this.#record;
    if (joinPosition !== logPosition) {
      const relation = joinPosition < logPosition ? 'less than' : 'greater than';
      const failure = fail(`log joined at joinPosition=${joinPosition}, ${relation} logPosition=${logPosition}`);
      // The leader appends as soon as it has a quorum, so a follower that joins later has to catch up first.
      const isLate = joinPosition > logPosition && this.#record.state === ElectionState.FOLLOWER_LOG_AWAIT;
      return { ...failure, isExpected: isLate };
    }
    this.#isJoining = true;
    core.actions.push({ type: 'joinLogAsFollower', joinPosition, isStartup: tenure.isStartup });
    return undefined;
  }

  #onJoined(recordingId: number): Transition {
    const record = this.#record;
    this.#isJoining = false;
    record.core.logRecordingId = recordingId;
    this.#followership.onLogJoined(record.logPosition);
    // When this is the first log of a member, there was no recording before.
    record.enterTerm(record.tenure.termBaseLogPosition);
    const isCatchup = record.state === ElectionState.FOLLOWER_CATCHUP_AWAIT;
    return enter(isCatchup ? ElectionState.FOLLOWER_CATCHUP : ElectionState.FOLLOWER_READY);
  }

  #catchup(tick: Tick): Transition | undefined {
    const record = this.#record;
    const { core } = record;
    const reportedPosition = this.#followership.lastAppendPosition;
    if (core.isActiveOrSuspended) {
      if (tick.appendPosition === NULL_VALUE) {
        return fail(`unexpected recording stop during catchup: position=${core.commitPosition}`);
      }
      this.#catchUpTo(tick.appendPosition);
    }
    // This member's archive syncs several times before it records anything.
    const isStarting = !record.isStateOlderThan(record.patience.forSyncsNs);
    if (
      isStarting ||
      this.#followership.lastAppendPosition > reportedPosition ||
      core.moduleState !== ConsensusModuleState.ACTIVE
    ) {
      record.noteProgress();
    }
    const position = core.commitPosition;
    if (
      position >= this.catchupJoinPosition &&
      position >= record.tenure.commitPosition &&
      !core.hasCatchupDestination &&
      core.moduleState !== ConsensusModuleState.SNAPSHOT
    ) {
      record.appendPosition = position;
      record.logPosition = position;
      return enter(ElectionState.FOLLOWER_LOG_INIT);
    }
    return undefined;
  }

  /**
   * Reports the recorded position to the leader. The leader stops its replay when everything is recorded, and an image
   * ends with the last of its sources. So this member subscribes to the live log before it reports that. Upstream's
   * member requests the live log at the same time, and may lose its image when its driver is slow.
   */
  #catchUpTo(recordedPosition: number): void {
    const { core, tenure } = this.#record;
    const endPosition = Math.max(this.catchupJoinPosition, tenure.commitPosition);
    if (!core.hasLiveDestination && recordedPosition >= endPosition - (this.#image?.liveAddWindow ?? 0)) {
      core.hasLiveDestination = true;
      core.actions.push({ type: 'addLogDestination', destination: 'live' });
    }
    const mayEnd = this.#isLive || recordedPosition < endPosition;
    const position = mayEnd ? recordedPosition : this.#followership.lastAppendPosition;
    this.#followership.updatePosition(position, true);
  }

  #logInit(): Transition {
    if (this.#hasSubscription) {
      return enter(ElectionState.FOLLOWER_READY);
    }
    this.#subscribe('live');
    return enter(ElectionState.FOLLOWER_LOG_AWAIT);
  }

  /** Cancels everything that an attempt to follow a leader has left running. */
  closeSubscription(): void {
    this.#stopReplay();
    this.catchupJoinPosition = NULL_VALUE;
    this.#isJoining = false;
    this.#image = undefined;
    if (this.#hasSubscription) {
      this.#hasSubscription = false;
      this.#record.core.actions.push({ type: 'closeLogSubscription' });
    }
  }
}
