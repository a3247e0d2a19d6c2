import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ElectionState } from '../../protocol/mod.ts';
import { MAX_SUCCESSOR_LAG_NS } from './backlogs.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type ElectionRecord, enter, fail, type Transition } from './election-record.ts';
import type { LocalEvent } from './events.ts';
import type { Leadership } from './leadership.ts';
import { LONG_AGO_NS } from './long-ago.ts';
import type { CanvassPosition } from './messages.ts';
import { isQuorum } from './quorum.ts';

/** The second half of an election for the winner of the ballot, up to the first entry of its term in the log. */
export class LeaderElection {
  readonly #record: ElectionRecord;
  readonly #leadership: Leadership;
  #isReplaying = false;
  #isJoining = false;

  constructor(record: ElectionRecord, leadership: Leadership) {
    this.#record = record;
    this.#leadership = leadership;
  }

  begin(): void {
    const { core, appendPosition } = this.#record;
    this.#isJoining = false;
    if (!core.membership.isAlone) {
      // The others may enter the term as soon as it is announced.
      this.#enterTermAlone();
    }
    core.actions.push({ type: 'addLogPublication', position: appendPosition });
  }

  onTick(): Transition | undefined {
    if (!this.#record.core.isLeading) {
      return undefined;
    }
    this.#publish();
    if (this.#leadership.isFollowed()) {
      this.#record.noteProgress();
    }
    switch (this.#record.state) {
      case ElectionState.LEADER_LOG_REPLICATION:
        return this.#passOnLog();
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
      record.tenure.logSessionId = event.sessionId;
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

  /** Called when a member that does not follow yet reports the end of its log. */
  onCanvassPosition(member: ClusterMember, message: CanvassPosition): Transition | undefined {
    // Binding votes prove that a newer log is not committed. After the first turn, its owner may be a member that cannot lead.
    const isCautious = this.#record.hasUnstampedVoter || this.#record.turns === 1;
    if (
      isCautious &&
      message.isNonVoter !== true &&
      this.#record.core.members.includes(member) &&
      this.#isNewerLog(member, message)
    ) {
      return fail(`member ${member.id} has a newer log, up to ${message.logPosition}, which it must not drop`);
    }
    this.#leadership.onCanvassPosition(message, this.#record.appendPosition);
    return undefined;
  }

  /**
   * Whether a member would have to drop entries that may be committed if it followed this leader. That can happen when a voter
   * has followed an older leader after its vote, as Java's members do. In upstream, the member drops them.
   */
  #isNewerLog(member: ClusterMember, { logLeadershipTermId, logPosition }: CanvassPosition): boolean {
    const { appendPosition, core, electedLogTermId, electionTermId } = this.#record;
    const end = core.terms.endOf(logLeadershipTermId);
    return (
      // The entries belong to a later term than the last one in the log with which this member was elected. Or they
      // belong to that same term and are in the log of a voter, which has followed an older leader since then ...
      (logLeadershipTermId > electedLogTermId || (logLeadershipTermId === electedLogTermId && member.vote === true)) &&
      // ... and they belong to an earlier term than the one that it leads, so another member led that term.
      logLeadershipTermId < electionTermId &&
      // The log continues after the end that this leader knows for the term: the member would drop those entries.
      logPosition > (end === NULL_VALUE ? appendPosition : end)
    );
  }

  /**
   * A member with a long backlog wins if only it has the whole log. It lets a quicker one copy that, and then starts over, so
   * that the other can win. It does so only in the first turn, and only if the copy is done in time.
   */
  #passOnLog(): Transition | undefined {
    const { core, tenure, turns } = this.#record;
    const { config, health, members } = core;
    const quicker = members.filter(
      (other) =>
        health.backlogs.lagNs(other.id) < -MAX_SUCCESSOR_LAG_NS && other.vote === true && health.isPreferable(other),
    );
    const isFree = turns === 1 && config.appointedLeaderId === NULL_VALUE;
    if (quicker.length === 0 || !isFree || this.#record.isStateOlderThan(MAX_SUCCESSOR_LAG_NS)) {
      return this.#logReplication();
    }
    return quicker.some((other) => tenure.follower(other).matchPosition !== NULL_VALUE)
      ? { ...fail('a member with a shorter backlog has the log now'), isExpected: true }
      : undefined;
  }

  /** Waits until the entries of earlier leaders are committed. */
  #logReplication(): Transition | undefined {
    const { appendPosition, tenure } = this.#record;
    const isReplicated = tenure.commitPosition >= appendPosition && tenure.logSessionId !== undefined;
    return isReplicated ? enter(ElectionState.LEADER_REPLAY) : undefined;
  }

  #replay(): Transition | undefined {
    const { appendPosition, core, isNodeStartup, logPosition, tenure } = this.#record;
    if (this.#isReplaying) {
      return undefined;
    }
    tenure.isStartup = isNodeStartup && core.config.keepsSessions !== true;
    if (logPosition >= appendPosition) {
      return enter(ElectionState.LEADER_INIT);
    }
    this.#isReplaying = true;
    core.actions.push({ type: 'startReplay', position: logPosition, stopPosition: appendPosition });
    return undefined;
  }

  stopReplay(): void {
    if (this.#isReplaying) {
      this.#isReplaying = false;
      this.#record.core.actions.push({ type: 'stopReplay' });
    }
  }

  #joinLog(): void {
    const { core, electionTermId, logPosition, tenure } = this.#record;
    if (!this.#isJoining) {
      this.#isJoining = true;
      core.setLeadershipTermId(electionTermId);
      core.actions.push({
        type: 'joinLogAsLeader',
        leadershipTermId: electionTermId,
        logPosition,
        logSessionId: tenure.logSessionId!,
        isStartup: tenure.isStartup,
      });
    }
  }

  #onJoined(recordingId: number): Transition {
    const { core } = this.#record;
    core.logRecordingId = recordingId;
    this.#enterTermAlone();
    return enter(ElectionState.LEADER_READY);
  }

  #ready(): void {
    const { core, electionTermId, logPosition } = this.#record;
    if (isQuorum(core.members, core.isLive)) {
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
    const { config, membership, thisMember } = this.#record.core;
    if (membership.isAlone || config.appointedLeaderId === thisMember.id) {
      this.#record.enterTerm(this.#record.appendPosition);
    }
  }

  /** Announces the term and the commit position, when they are due. */
  #publish(): void {
    const record = this.#record;
    const { appendPosition, core, tenure } = record;
    this.#leadership.noteOwnPosition(appendPosition);
    if (core.commitPosition < appendPosition && tenure.commitPosition < appendPosition) {
      this.#enterTermWithQuorum();
    }
    this.#leadership.announceCommitPosition(appendPosition);
    if (record.isUpdateDue(core.config.leaderHeartbeatIntervalNs)) {
      record.timeOfLastUpdateNs = core.nowNs;
      for (const member of core.members) {
        this.#leadership.announceTerm(member, record.electedLogTermId, appendPosition);
        this.#letReplicate(member);
      }
    }
  }

  /** The entries of earlier terms are about to be committed. This member is a part of that quorum, so it enters the term first. */
  #enterTermWithQuorum(): void {
    const record = this.#record;
    const { appendPosition, core, tenure } = record;
    if (core.membership.isAlone || core.commit.quorumPosition(appendPosition) < appendPosition) {
      return;
    }
    record.enterTerm(appendPosition);
    for (const member of core.members.filter(({ isStatic }) => isStatic === true)) {
      // Its reports do not show whether it has joined the live log, or has yet to apply the rest of its own.
      const follower = tenure.follower(member);
      follower.state = follower.isLive ? 'searching' : follower.state;
    }
  }

  /**
   * Lets one of Java's members continue its replication. They replicate one term after the other, and wait until each is
   * committed. That is safe, because they apply nothing before they have the whole log.
   */
  #letReplicate(member: ClusterMember): void {
    const { appendPosition, core, electionTermId, tenure } = this.#record;
    const { logPosition } = tenure.follower(member);
    if (member.isStatic === true && tenure.commitPosition === 0 && logPosition >= 0 && logPosition < appendPosition) {
      const leaderMemberId = core.thisMember.id;
      core.send(member, { type: 'commitPosition', leadershipTermId: electionTermId, logPosition, leaderMemberId });
    }
  }
}
