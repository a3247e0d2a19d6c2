import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import type { Send } from './actions.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type CoreState, LONG_AGO_NS } from './core-state.ts';
import type { AppendPosition, CanvassPosition, CatchupPosition, CommitPosition } from './messages.ts';
import { hasActiveQuorum, quorumThreshold } from './quorum.ts';

/** Advice for members whose logs have diverged. */
export const OTHER_HISTORY =
  'Most members were probably started with empty or wrong directories. Before clients write more, stop all members, and start ' +
  'them with their right directories, or with copies of those that have the data';

/** The longest time for which a leader keeps its log for a member that copies a snapshot. That member may never come back. */
const KEEP_LOG_NS = 600 * SECOND_NS;

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** The duties of a leader: it sends the commit position, which is its heartbeat, and helps followers to catch up. */
export class Leadership {
  readonly #state: CoreState;
  readonly #commitPosition: Mutable<CommitPosition>;
  #sends: readonly Send[] = [];
  /** The members for which `#sends` was made. */
  #peers: readonly ClusterMember[] | undefined;
  /** The members that were told to copy a snapshot and have not caught up since, with the time of that. */
  readonly #referred = new Map<ClusterMember, number>();
  #timeOfLastCommitPositionNs = LONG_AGO_NS;
  #backtrackedPosition = NULL_VALUE;
  /**
   * The time at which a member with a newer log first asked for the log of this leader; Infinity after that was
   * reported.
   */
  #timeOfNewerLogNs: number | undefined;

  constructor(state: CoreState) {
    this.#state = state;
    this.#commitPosition = {
      type: 'commitPosition',
      leadershipTermId: NULL_VALUE,
      logPosition: 0,
      leaderMemberId: state.thisMember.id,
    };
  }

  /** The time at which the next commit position is due if nothing new is committed. */
  get heartbeatDeadlineNs(): number {
    return this.#timeOfLastCommitPositionNs + this.#state.config.leaderHeartbeatIntervalNs;
  }

  /** Called when a new election begins. After that, a lower quorum position may be reported again. */
  onPrepareForNewLeadership(): void {
    this.#backtrackedPosition = NULL_VALUE;
    this.#timeOfNewerLogNs = undefined;
  }

  onElectionComplete(): void {
    this.#referred.clear();
    this.#timeOfLastCommitPositionNs = LONG_AGO_NS;
  }

  /**
   * Called in every duty cycle. Commits the entries that a quorum has recorded, and sends the commit position when it
   * has changed, or when an interval has passed.
   */
  updatePosition(appendPosition: number, quorumPosition: number): void {
    const state = this.#state;
    const { nowNs, thisMember } = state;
    thisMember.logPosition = appendPosition;
    thisMember.timeOfLastAppendPositionNs = nowNs;
    const isDue = nowNs >= this.heartbeatDeadlineNs;
    if (quorumPosition <= state.commitPosition && !isDue) {
      return;
    }
    this.#reportBacktrack(quorumPosition);
    this.publishCommitPosition(quorumPosition, state.appliedTermId);
    state.proposeCommitPosition(quorumPosition);
    this.#timeOfLastCommitPositionNs = nowNs;
  }

  /**
   * Reports once that a quorum has recorded less than is committed. No data is lost, because the commit position does
   * not go back.
   */
  #reportBacktrack(quorumPosition: number): void {
    const { commitPosition, config } = this.#state;
    if (quorumPosition < commitPosition && commitPosition > this.#backtrackedPosition) {
      this.#backtrackedPosition = commitPosition;
      const why = this.hasActiveQuorum()
        ? 'a member has come back with a shorter log'
        : `fewer than a quorum were heard of within leaderHeartbeatTimeoutNs=${config.leaderHeartbeatTimeoutNs}, as` +
          ' when they are down, replay their logs, or get no processor time';
      this.#state.report(
        `quorum position went backwards: leaderCommitPosition=${commitPosition} quorumPosition=${quorumPosition}:` +
          ` ${why}; nothing more is committed until a quorum has as much again`,
      );
    }
  }

  publishCommitPosition(logPosition: number, leadershipTermId: number): void {
    const state = this.#state;
    if (!state.actions.isIdle) {
      const leaderMemberId = state.thisMember.id;
      state.sendToOthers({ type: 'commitPosition', leadershipTermId, logPosition, leaderMemberId });
      return;
    }
    if (this.#peers !== state.membership.peers) {
      this.#peers = state.membership.peers;
      this.#sends = this.#peers.map(({ id }): Send => ({ type: 'send', to: id, message: this.#commitPosition }));
    }
    this.#commitPosition.leadershipTermId = leadershipTermId;
    this.#commitPosition.logPosition = logPosition;
    for (const send of this.#sends) {
      state.actions.push(send);
    }
  }

  /** Whether a quorum of members has sent its position within the heartbeat timeout. */
  hasActiveQuorum(): boolean {
    const { members, membership, nowNs, config } = this.#state;
    return membership.isAlone || hasActiveQuorum(members, nowNs, config.leaderHeartbeatTimeoutNs);
  }

  /** Whether a quorum follows this leader, or has come closer to that within the heartbeat timeout. A canvass does not count. */
  isFollowed(): boolean {
    const { config, members, nowNs, thisMember } = this.#state;
    let count = 0;
    for (const member of members) {
      count += member === thisMember || nowNs - member.timeOfLastProgressNs < config.leaderHeartbeatTimeoutNs ? 1 : 0;
    }
    return count >= quorumThreshold(members.length);
  }

  /**
   * Called when a member is in an election while this one leads. Sends that member the term, and how to get its log.
   */
  onCanvassPosition(message: CanvassPosition, logSessionId: number): void {
    const state = this.#state;
    const follower = state.membership.findFollower(message.followerMemberId);
    if (follower === undefined) {
      return;
    }
    if (message.logLeadershipTermId > state.appliedTermId) {
      this.#reportNewerLog(message);
      return;
    }
    follower.updateLogPosition(message.logLeadershipTermId, message.logPosition, state.nowNs);
    if (message.isNonVoter === true && state.members.includes(follower)) {
      follower.discount();
    }
    follower.isLive = false;
    this.#stopCatchupReplay(follower);
    follower.isCatchingUp = false;
    follower.isLogReplayed = false;

    const { appliedTermId } = state;
    const logPosition = Math.max(state.publicationPosition, state.commitPosition);
    if (this.refersToSnapshot(follower, message, appliedTermId, logPosition)) {
      return;
    }
    const termBaseLogPosition = this.#termBaseLogPosition();
    const isBehind = message.logLeadershipTermId < appliedTermId;
    const next = isBehind ? state.terms.after(message.logLeadershipTermId) : undefined;
    state.send(follower, {
      type: 'newLeadershipTerm',
      logLeadershipTermId: message.logLeadershipTermId,
      nextLeadershipTermId: isBehind ? (next?.leadershipTermId ?? appliedTermId) : NULL_VALUE,
      nextTermBaseLogPosition: isBehind ? (next?.termBaseLogPosition ?? termBaseLogPosition) : NULL_VALUE,
      nextLogPosition: next?.logPosition ?? NULL_VALUE,
      leadershipTermId: appliedTermId,
      termBaseLogPosition,
      logPosition,
      commitPosition: state.commitPosition,
      leaderRecordingId: state.logRecordingId,
      leaderMemberId: state.thisMember.id,
      logSessionId,
      isStartup: false,
    });
  }

  /**
   * Tells a member to copy a snapshot if the log that it needs is purged. Returns whether it is.
   * @param leadershipTermId the term of this leader, whose log ends at `logPosition`
   */
  refersToSnapshot(
    follower: ClusterMember,
    canvass: CanvassPosition,
    leadershipTermId: number,
    logPosition: number,
  ): boolean {
    const state = this.#state;
    const { logStartPosition, terms, thisMember } = state;
    if (terms.canContinue(logStartPosition, canvass.logLeadershipTermId, canvass.logPosition)) {
      return false;
    }
    if (!this.#referred.has(follower) && canvass.logPosition > 0) {
      state.report(
        `member ${follower.id} has to copy the latest snapshot: its log ends at position ${canvass.logPosition} of term ` +
          `${canvass.logLeadershipTermId}, and that of the leader is purged up to ${logStartPosition}`,
      );
    }
    this.#referred.set(follower, state.nowNs);
    state.send(follower, {
      type: 'logPurged',
      leadershipTermId,
      logPosition,
      logStartPosition,
      followerLogPosition: canvass.logPosition,
      leaderMemberId: thisMember.id,
    });
    return true;
  }

  /** Whether a member was told to copy a snapshot from this one since the last election was completed. */
  get hasReferred(): boolean {
    return this.#referred.size > 0;
  }

  /** Whether a member is copying a snapshot, and will need the log after it. Without that log, it would have to copy again. */
  get keepsLog(): boolean {
    return [...this.#referred.values()].some((timeNs) => this.#state.nowNs - timeNs < KEEP_LOG_NS);
  }

  /**
   * Reports a member whose log is newer than this leader's. A leader that was only cut off from a newer one steps down
   * before that. Upstream does not report it.
   */
  #reportNewerLog({ followerMemberId, logLeadershipTermId }: CanvassPosition): void {
    const { config, appliedTermId, nowNs } = this.#state;
    this.#timeOfNewerLogNs ??= nowNs;
    if (nowNs - this.#timeOfNewerLogNs >= 2 * config.leaderHeartbeatTimeoutNs) {
      this.#timeOfNewerLogNs = Number.POSITIVE_INFINITY;
      this.#state.report(
        `member ${followerMemberId} cannot follow: its log is of term ${logLeadershipTermId}, and this leader is of term ` +
          `${appliedTermId}. ${OTHER_HISTORY}`,
      );
    }
  }

  #termBaseLogPosition(): number {
    const { terms, appliedTermId, recoveredTermBaseLogPosition } = this.#state;
    return terms.find(appliedTermId)?.termBaseLogPosition ?? recoveredTermBaseLogPosition;
  }

  /**
   * Called when a member has recorded the log up to a position.
   * @param newestTermId the term of this leader; in an election, the term for which it was elected
   */
  onAppendPosition(message: AppendPosition, newestTermId: number): void {
    const follower = this.#state.member(message.followerMemberId);
    if (follower === undefined || message.leadershipTermId > newestTermId) {
      return;
    }
    // A member that catches up sends the term of its applied log. But it has recorded the replay of this leader, so its
    // log is that of the newest term.
    const termId = message.isCatchup && follower.isLogReplayed ? newestTermId : message.leadershipTermId;
    if (termId === newestTermId || message.logPosition > follower.logPosition) {
      follower.timeOfLastProgressNs = this.#state.nowNs;
    }
    follower.updateLogPosition(termId, message.logPosition, this.#state.nowNs);
    follower.hasRoom = message.lacksRoom !== true;
    follower.isLive = !message.isCatchup && message.isReplaying !== true && message.leadershipTermId === newestTermId;
    follower.isStatic = message.isStatic === true;
    if (this.#referred.size > 0 && !message.isCatchup && message.logPosition >= this.#state.commitPosition) {
      this.#referred.delete(follower);
    }
    this.#trackCatchup(follower, message.leadershipTermId, message.isCatchup);
  }

  #trackCatchup(follower: ClusterMember, leadershipTermId: number, isCatchup: boolean): void {
    const { isLeader, publicationPosition } = this.#state;
    const isCatchingUp = follower.isCatchingUp || isCatchup;
    if (!isLeader || !isCatchingUp || publicationPosition < 0 || follower.logPosition < publicationPosition) {
      return;
    }
    this.#stopCatchupReplay(follower);
    this.#state.send(follower, { type: 'stopCatchup', leadershipTermId, followerMemberId: follower.id });
  }

  onStopCatchupSent(follower: ClusterMember): void {
    follower.isCatchingUp = false;
  }

  /** Called when a follower requests a replay of the missing part of its log. */
  onCatchupPosition(message: CatchupPosition): void {
    const state = this.#state;
    const follower = state.membership.findFollower(message.followerMemberId);
    if (
      follower === undefined ||
      follower.isCatchingUp ||
      !state.isLeader ||
      message.leadershipTermId > state.appliedTermId
    ) {
      return;
    }
    follower.isCatchingUp = true;
    follower.isLogReplayed = true;
    follower.hasCatchupReplay = true;
    state.actions.push({
      type: 'startCatchupReplay',
      memberId: follower.id,
      position: message.logPosition,
      endpoint: atHostOf(follower.endpoints.catchup, message.catchupEndpoint),
    });
  }

  onCatchupReplayFailed(memberId: number): void {
    const follower = this.#state.member(memberId);
    if (follower !== undefined) {
      follower.isCatchingUp = false;
      follower.isLogReplayed = false;
      follower.hasCatchupReplay = false;
    }
  }

  /** Ends the replay to a member that no longer follows. */
  stopCatchup(memberId: number): void {
    for (const member of this.#state.membership.known) {
      if (member.id === memberId) {
        this.#stopCatchupReplay(member);
        member.isCatchingUp = false;
        this.#referred.delete(member);
      }
    }
  }

  stopAllCatchups(): void {
    for (const member of this.#state.membership.known) {
      this.#stopCatchupReplay(member);
      member.isCatchingUp = false;
      member.isLogReplayed = false;
    }
  }

  #stopCatchupReplay(follower: ClusterMember): void {
    if (follower.hasCatchupReplay) {
      follower.hasCatchupReplay = false;
      this.#state.actions.push({ type: 'stopCatchupReplay', memberId: follower.id });
    }
  }
}

/**
 * Returns the endpoint of a message, but with the host that `clusterMembers` has for the member. Otherwise a forged
 * message could redirect the log to any host.
 */
function atHostOf(configuredEndpoint: string, endpoint: string): string {
  const [port = ''] = /:\d+$/.exec(endpoint) ?? [];
  return configuredEndpoint.replace(/:\d+$/, '') + port;
}
