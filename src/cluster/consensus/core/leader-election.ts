import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ElectionState } from '../../protocol/mod.ts';
import type { ClusterMember } from './cluster-member.ts';
import { LONG_AGO_NS } from './core-state.ts';
import { type ElectionRecord, enter, type Transition } from './election-record.ts';
import type { LocalEvent } from './events.ts';
import type { Leadership } from './leadership.ts';
import type { CanvassPosition } from './messages.ts';
import { hasQuorumAtPosition, quorumThreshold } from './quorum.ts';

/** The second half of an election for the winner of the ballot, up to the first entry of its term in the log. */
export class LeaderElection {
  readonly #record: ElectionRecord;
  readonly #leadership: Leadership;
  #lastPublishedCommitPosition = 0;
  #timeOfLastCommitPositionNs = LONG_AGO_NS;
  #isReplaying = false;
  #isJoining = false;
  /** Whether entries of earlier terms are committed as soon as a quorum has recorded them. */
  #isTailSafe = false;

  constructor(record: ElectionRecord, leadership: Leadership) {
    this.#record = record;
    this.#leadership = leadership;
  }

  begin(): void {
    const { core, appendPosition, logPosition } = this.#record;
    this.#lastPublishedCommitPosition = 0;
    this.#isJoining = false;
    for (const member of core.members) {
      member.timeOfLastProgressNs = core.nowNs;
    }
    if (!core.membership.isAlone) {
      // The others may enter the term as soon as it is announced.
      this.#enterTermAlone();
    }
    // Applied entries were committed.
    this.#isTailSafe = logPosition >= appendPosition || this.#isOnlyCandidate;
    core.actions.push({ type: 'addLogPublication', position: appendPosition });
  }

  /** Called when the election has entered another state. All periodic messages are then due at once. */
  onStateChange(): void {
    this.#timeOfLastCommitPositionNs = LONG_AGO_NS;
  }

  onTick(): Transition | undefined {
    if (this.#record.core.isLeader && this.#leadership.isFollowed()) {
      this.#record.noteProgress();
    }
    switch (this.#record.state) {
      case ElectionState.LEADER_LOG_REPLICATION:
        return this.#logReplication();
      case ElectionState.LEADER_REPLAY:
        return this.#replay();
      case ElectionState.LEADER_INIT:
        this.#joinLog();
        return undefined;
      case ElectionState.LEADER_READY:
        this.#ready();
        return undefined;
    }
    return undefined;
  }

  onEvent(event: LocalEvent): Transition | undefined {
    const record = this.#record;
    const { state } = record;
    if (event.type === 'logPublicationAdded' && state === ElectionState.LEADER_LOG_REPLICATION) {
      record.logSessionId = event.sessionId;
      record.timeOfLastUpdateNs = LONG_AGO_NS;
    } else if (event.type === 'replayDone' && state === ElectionState.LEADER_REPLAY && this.#isReplaying) {
      this.stopReplay();
      record.logPosition = record.appendPosition;
      return enter(ElectionState.LEADER_INIT);
    } else if (event.type === 'joinedLogAsLeader' && state === ElectionState.LEADER_INIT && this.#isJoining) {
      return this.#onJoined(event.recordingId);
    }
    return undefined;
  }

  /** Called when the first entry of the new term is in the log. */
  onTermEventAppended(): Transition | undefined {
    return this.#record.state === ElectionState.LEADER_READY ? enter(ElectionState.CLOSED) : undefined;
  }

  /**
   * Waits until a quorum has replicated the log of this member up to its end. Then the entries of earlier leaders are
   * committed before any new ones.
   */
  #logReplication(): Transition | undefined {
    const { appendPosition, logSessionId } = this.#record;
    this.#noteOwnPosition();
    const quorumPosition = this.#publish();
    const isReplicated = quorumPosition >= appendPosition && logSessionId !== undefined;
    return isReplicated ? enter(ElectionState.LEADER_REPLAY) : undefined;
  }

  #replay(): Transition | undefined {
    const record = this.#record;
    const { appendPosition, core, isNodeStartup, logPosition } = record;
    if (!this.#isReplaying) {
      record.isLeaderStartup = isNodeStartup;
      this.#noteOwnPosition();
      if (logPosition >= appendPosition) {
        return enter(ElectionState.LEADER_INIT);
      }
      this.#isReplaying = true;
      core.actions.push({ type: 'startReplay', position: logPosition, stopPosition: appendPosition });
    }
    this.#publish();
    return undefined;
  }

  stopReplay(): void {
    if (this.#isReplaying) {
      this.#isReplaying = false;
      this.#record.core.actions.push({ type: 'stopReplay' });
    }
  }

  #joinLog(): void {
    const { core, isLeaderStartup, electionTermId, logPosition, logSessionId } = this.#record;
    this.#noteOwnPosition();
    if (!this.#isJoining) {
      this.#isJoining = true;
      core.setLeadershipTermId(electionTermId);
      core.actions.push({
        type: 'joinLogAsLeader',
        leadershipTermId: electionTermId,
        logPosition,
        logSessionId: logSessionId!,
        isStartup: isLeaderStartup,
      });
    }
    this.#publish();
  }

  #onJoined(recordingId: number): Transition {
    const { core } = this.#record;
    core.logRecordingId = recordingId;
    this.#enterTermAlone();
    return enter(ElectionState.LEADER_READY);
  }

  #ready(): void {
    const { appendPosition, core, electionTermId, logPosition } = this.#record;
    const quorumPosition = core.boundedQuorumPosition(appendPosition);
    this.#leadership.updatePosition(appendPosition, quorumPosition);
    this.#sendNewLeadershipTermOnInterval();
    const timeoutNs = core.config.leaderHeartbeatTimeoutNs;
    const joined = core.members.filter((member) => member === core.thisMember || member.isLive);
    if (
      joined.length >= quorumThreshold(core.members.length) &&
      hasQuorumAtPosition(core.members, electionTermId, logPosition, core.nowNs, timeoutNs)
    ) {
      this.#record.enterTerm(logPosition);
      core.actions.push({
        type: 'appendNewLeadershipTermEvent',
        leadershipTermId: electionTermId,
        termBaseLogPosition: logPosition,
      });
    }
  }

  /**
   * Enters the new term before a quorum has, where that is necessary. In general, a leader adds the new term to its
   * recording log when a quorum has done so. Upstream's leader does it earlier. But a log with a term that no other
   * member knows counts as newer than the logs of members that have continued without it: this member could win a later
   * ballot although it lacks entries that they have committed.
   *
   * There are two exceptions, because the cluster could not continue without this member: it is the only member, or the
   * appointed leader. The appointed leader must not enter the term later than the others: they would then never vote
   * for it again.
   */
  #enterTermAlone(): void {
    if (this.#isOnlyCandidate) {
      this.#record.enterTerm(this.#record.appendPosition);
    }
  }

  get #isOnlyCandidate(): boolean {
    const { config, membership, thisMember } = this.#record.core;
    return membership.isAlone || config.appointedLeaderId === thisMember.id;
  }

  #noteOwnPosition(): void {
    const { core, appendPosition, electionTermId } = this.#record;
    core.thisMember.logTermId = electionTermId;
    core.thisMember.logPosition = appendPosition;
    core.thisMember.timeOfLastAppendPositionNs = core.nowNs;
  }

  /**
   * The position that can be committed; 0 while that is uncertain.
   *
   * Entries of earlier terms are not committed as soon as a quorum has them (Raft paper, figure 8): a member that lacks
   * them, but has entered a term in between, could still win. That is impossible as soon as a quorum has entered this
   * term after them. Upstream only looks at the positions.
   */
  #quorumPosition(): number {
    this.#isTailSafe ||= this.#enterTermWithQuorum();
    return this.#isTailSafe ? this.#record.core.boundedQuorumPosition(this.#record.appendPosition) : 0;
  }

  #enterTermWithQuorum(): boolean {
    const record = this.#record;
    const { appendPosition, core, electedLogTermId, electionTermId } = record;
    const { config, members, nowNs } = core;
    if (!hasQuorumAtPosition(members, electionTermId, appendPosition, nowNs, config.leaderHeartbeatTimeoutNs)) {
      return false;
    }
    record.enterTerm(appendPosition);
    for (const member of members) {
      // They must apply the rest of the log before they join the live log, and then report again that they are in this
      // term.
      member.logTermId = Math.min(member.logTermId, electedLogTermId);
    }
    return true;
  }

  /** Announces the term and the commit position. Returns the position that a quorum has recorded. */
  #publish(): number {
    const quorumPosition = this.#quorumPosition();
    this.#sendNewLeadershipTermOnInterval();
    this.#publishCommitPositionOnInterval(quorumPosition);
    return quorumPosition;
  }

  #sendNewLeadershipTermOnInterval(): void {
    const record = this.#record;
    const { core } = record;
    if (!record.isUpdateDue(core.config.leaderHeartbeatIntervalNs)) {
      return;
    }
    record.timeOfLastUpdateNs = core.nowNs;
    for (const member of core.members) {
      this.#sendNewLeadershipTerm(member, record.electedLogTermId);
      this.#letReplicate(member);
    }
  }

  /**
   * Lets a member continue its replication. Upstream's members replicate one term after the other, and wait until each
   * is committed. That is safe, because they apply nothing before they have the whole log.
   */
  #letReplicate(member: ClusterMember): void {
    const { appendPosition, core, electionTermId } = this.#record;
    const { isHeard, logPosition } = member;
    if (!this.#isTailSafe && member.isStatic === true && isHeard && logPosition < appendPosition) {
      const leaderMemberId = core.thisMember.id;
      core.send(member, { type: 'commitPosition', leadershipTermId: electionTermId, logPosition, leaderMemberId });
    }
  }

  /** Tells a member how to get the log of this leader. */
  answerCanvass(member: ClusterMember, canvass: CanvassPosition): void {
    const { appendPosition, electionTermId } = this.#record;
    if (!this.#leadership.refersToSnapshot(member, canvass, electionTermId, appendPosition)) {
      this.#sendNewLeadershipTerm(member, canvass.logLeadershipTermId);
    }
  }

  /**
   * Announces this leader to a member whose log ends in the term `logLeadershipTermId`, with the next term of the log.
   */
  #sendNewLeadershipTerm(member: ClusterMember, logLeadershipTermId: number): void {
    const record = this.#record;
    const { core, electionTermId, appendPosition, logSessionId } = record;
    if (member === core.thisMember || logSessionId === undefined) {
      return;
    }
    const next = core.terms.after(logLeadershipTermId);
    const nextLogPosition = next === undefined || next.logPosition !== NULL_VALUE ? next?.logPosition : appendPosition;
    core.send(member, {
      type: 'newLeadershipTerm',
      logLeadershipTermId,
      nextLeadershipTermId: next?.leadershipTermId ?? electionTermId,
      nextTermBaseLogPosition: next?.termBaseLogPosition ?? appendPosition,
      nextLogPosition: nextLogPosition ?? NULL_VALUE,
      leadershipTermId: electionTermId,
      termBaseLogPosition: appendPosition,
      logPosition: appendPosition,
      commitPosition: this.#quorumPosition(),
      leaderRecordingId: core.logRecordingId,
      leaderMemberId: core.thisMember.id,
      logSessionId,
      isStartup: record.isLeaderStartup,
    });
  }

  /**
   * Sends the commit position when it is due. A position that is lower than the last one is not sent: the announcement
   * of the term is a sufficient heartbeat.
   */
  #publishCommitPositionOnInterval(quorumPosition: number): void {
    const record = this.#record;
    const { core } = record;
    const isAgain =
      this.#lastPublishedCommitPosition === quorumPosition &&
      core.nowNs - this.#timeOfLastCommitPositionNs >= core.config.leaderHeartbeatIntervalNs;
    if (this.#lastPublishedCommitPosition < quorumPosition || isAgain) {
      this.#timeOfLastCommitPositionNs = core.nowNs;
      this.#lastPublishedCommitPosition = quorumPosition;
      this.#leadership.publishCommitPosition(quorumPosition, record.electionTermId);
    }
  }
}
