import { NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import type { Send } from './actions.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { CoreState } from './core-state.ts';
import type { AppendPosition, CanvassPosition, CatchupPosition, CommitPosition } from './messages.ts';
import { Patience } from './patience.ts';
import { isQuorum, quorumThreshold } from './quorum.ts';
import { rateShare } from './rate-share.ts';
import type { Follower, Tenure } from './tenure.ts';
import { adviceForDiverged } from './truncation.ts';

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

  constructor(state: CoreState) {
    this.#state = state;
    this.#commitPosition = {
      type: 'commitPosition',
      leadershipTermId: NULL_VALUE,
      logPosition: 0,
      leaderMemberId: state.thisMember.id,
    };
  }

  /** Only while this member leads. */
  get #tenure(): Tenure {
    return this.#state.tenure!;
  }

  /** The time at which the next commit position is due if nothing new is committed. */
  get heartbeatDeadlineNs(): number {
    return this.#tenure.timeOfLastHeartbeatNs + this.#state.config.leaderHeartbeatIntervalNs;
  }

  onElectionComplete(): void {
    this.#referred.clear();
  }

  /** Counts the leader itself for its quorum. */
  noteOwnPosition(appendPosition: number): void {
    const { nowNs, thisMember } = this.#state;
    const tenure = this.#tenure;
    tenure.follower(thisMember).onAppend(tenure.termId, appendPosition, true, nowNs);
  }

  /**
   * Called in every duty cycle. Sends the position that a quorum has recorded when it has grown, or when an interval has
   * passed. Returns that position, whether it was sent or not.
   */
  announceCommitPosition(appendPosition: number): number {
    const { commit, nowNs } = this.#state;
    const tenure = this.#tenure;
    const before = tenure.commitPosition;
    const quorumPosition = commit.takeQuorum(tenure, appendPosition);
    if (tenure.commitPosition > before || nowNs >= this.heartbeatDeadlineNs) {
      tenure.timeOfLastHeartbeatNs = nowNs;
      this.#publish(tenure.commitPosition, tenure.termId);
    }
    return quorumPosition;
  }

  /** Called in every duty cycle after the election. Commits the entries that a quorum has recorded. */
  updatePosition(appendPosition: number): void {
    this.noteOwnPosition(appendPosition);
    const quorumPosition = this.announceCommitPosition(appendPosition);
    this.#state.commit.advanceTo(this.#tenure.commitPosition);
    this.#reportBacktrack(quorumPosition);
  }

  /**
   * Reports once that a quorum has recorded less than is committed. No data is lost, because the commit position does
   * not go back.
   */
  #reportBacktrack(quorumPosition: number): void {
    const { commitPosition, config, nowNs } = this.#state;
    const tenure = this.#tenure;
    const isHeartbeat = tenure.timeOfLastHeartbeatNs === nowNs;
    if (isHeartbeat && quorumPosition < commitPosition && commitPosition > tenure.backtrackedPosition) {
      tenure.backtrackedPosition = commitPosition;
      const why = this.hasActiveQuorum()
        ? 'a member that was ahead is silent, or has come back with a shorter log'
        : `fewer than a quorum were heard of within leaderHeartbeatTimeoutNs=${config.leaderHeartbeatTimeoutNs}, as` +
          ' when they are down, replay their logs, or get no processor time';
      this.#state.report(
        `quorum position went backwards: leaderCommitPosition=${commitPosition} quorumPosition=${quorumPosition}:` +
          ` ${why}; nothing more is committed until a quorum has as much again`,
      );
    }
  }

  #publish(logPosition: number, leadershipTermId: number): void {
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
    return isQuorum(this.#state.members, this.#state.isActive);
  }

  /** Whether a quorum follows this leader, or is on its way to that. */
  isFollowed(): boolean {
    const { isProgressing, members, membership } = this.#state;
    return membership.isAlone || isQuorum(members, isProgressing);
  }

  /**
   * Whether a quorum may still join, although it is silent. In another term, its members would have to copy this one first, and
   * might never arrive. A member is silent between a copy and the join, for which it gets as long as from a winner. And the
   * first syncs of a leader may block it until its followers lose the log, and have to stop and extend their recordings again.
   */
  awaitsJoin(): boolean {
    const { members, nowNs } = this.#state;
    const tenure = this.#tenure;
    const patience = new Patience(this.#state);
    const limitNs = this.#silenceLimitNs;
    return isQuorum(members, (member) => {
      const { hasCopied, timeOfLastProgressNs } = tenure.follower(member);
      return nowNs - timeOfLastProgressNs < limitNs + (hasCopied ? patience.of('joinTimeoutNs') : 0);
    });
  }

  /**
   * Whether the first entry of the term waits for a Java member that waits for it. While that member catches up, it names the
   * term of the last entry that it has applied, so its position cannot count until that entry is committed.
   */
  isDeadlocked(): boolean {
    const { isNew, timeOfUncountedCatchupNs: sinceNs } = this.#tenure;
    return isNew && sinceNs !== undefined && this.#state.nowNs - sinceNs >= this.#silenceLimitNs;
  }

  get #silenceLimitNs(): number {
    const syncsNs = this.#tenure.isNew ? 2 * new Patience(this.#state).forSyncsNs : 0;
    return this.#state.config.leaderHeartbeatTimeoutNs + syncsNs;
  }

  /**
   * Whether this leader steps down for a canvass of a newer term. It does not for a member that it would not lead, nor for a
   * newer log that may be of another history: that log must neither win nor be truncated. If a newer leader has written the
   * log, this one loses its quorum anyway.
   */
  yieldsTo(message: CanvassPosition, isInElection: boolean): boolean {
    if (this.#state.membership.findFollower(message.followerMemberId) === undefined) {
      return false;
    }
    if (message.logLeadershipTermId <= this.#tenure.termId || (isInElection && message.isNonVoter !== true)) {
      return true;
    }
    this.#reportNewerLog(message);
    return false;
  }

  /**
   * Called when a member is in an election while this one leads. Sends that member the term, and how to get its log.
   * @param logPosition the end of the log of this leader
   */
  onCanvassPosition(message: CanvassPosition, logPosition: number): void {
    const state = this.#state;
    const member = state.membership.findFollower(message.followerMemberId);
    if (member === undefined || member === state.thisMember) {
      return;
    }
    const follower = this.#tenure.follower(member);
    this.#endCatchup(member, follower);
    follower.onCanvass(message.logLeadershipTermId, message.logPosition, logPosition, state.nowNs);
    if (message.isNonVoter === true && state.members.includes(member)) {
      this.#tenure.forget(member);
    }
    if (!this.#refersToSnapshot(member, message, logPosition)) {
      this.announceTerm(member, message.logLeadershipTermId, logPosition);
    }
  }

  /**
   * Announces this leader to a member whose log ends in the term `logLeadershipTermId`, with the next term of the log. Does
   * nothing until there is a live log to join.
   */
  announceTerm(member: ClusterMember, logLeadershipTermId: number, logPosition: number): void {
    const state = this.#state;
    const { commitPosition, isStartup, logSessionId, termBaseLogPosition, termId } = this.#tenure;
    if (member === state.thisMember || logSessionId === undefined) {
      return;
    }
    const ownTerm = { leadershipTermId: termId, termBaseLogPosition, logPosition: NULL_VALUE };
    const next = logLeadershipTermId === termId ? undefined : (state.terms.after(logLeadershipTermId) ?? ownTerm);
    // The stored end of a term has no checksum, unlike the start of the following one.
    const end = next && (state.terms.find(next.leadershipTermId + 1)?.termBaseLogPosition ?? next.logPosition);
    // The last term of a winner is open until it has entered its own.
    const isOpen = end === NULL_VALUE && next!.leadershipTermId !== termId;
    state.send(member, {
      type: 'newLeadershipTerm',
      logLeadershipTermId,
      nextLeadershipTermId: next?.leadershipTermId ?? NULL_VALUE,
      nextTermBaseLogPosition: next?.termBaseLogPosition ?? NULL_VALUE,
      nextLogPosition: isOpen ? termBaseLogPosition : (end ?? NULL_VALUE),
      leadershipTermId: termId,
      termBaseLogPosition,
      logPosition,
      commitPosition,
      leaderRecordingId: state.logRecordingId,
      leaderMemberId: state.thisMember.id,
      logSessionId,
      isStartup,
    });
  }

  /** Tells a member to copy a snapshot if the log that it needs is purged. Returns whether it is. */
  #refersToSnapshot(follower: ClusterMember, canvass: CanvassPosition, logPosition: number): boolean {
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
      leadershipTermId: this.#tenure.termId,
      logPosition,
      logStartPosition,
      followerLogPosition: canvass.logPosition,
      leaderMemberId: thisMember.id,
    });
    return true;
  }

  /** See `rateShare`. */
  rateShare(): number {
    const { health, isActive, members, membership } = this.#state;
    const followers = membership.peers.map((member) => ({
      lagNs: health.backlogs.lagNs(member.id),
      pace: health.backlogs.paceOf(member.id),
      countsForQuorum: isActive(member) && members.includes(member),
    }));
    return rateShare(followers, quorumThreshold(members.length) - 1);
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
    const { config, nowNs } = this.#state;
    const tenure = this.#tenure;
    tenure.timeOfNewerLogNs ??= nowNs;
    if (nowNs - tenure.timeOfNewerLogNs >= 2 * config.leaderHeartbeatTimeoutNs) {
      tenure.timeOfNewerLogNs = Number.POSITIVE_INFINITY;
      this.#state.report(
        `member ${followerMemberId} cannot follow: its log is of term ${logLeadershipTermId}, and this leader is of term ` +
          `${tenure.termId}. ${adviceForDiverged(followerMemberId)}`,
      );
    }
  }

  /** Called when a member has recorded the log up to a position. */
  onAppendPosition(member: ClusterMember, message: AppendPosition): void {
    const { commitPosition, nowNs, publicationPosition } = this.#state;
    const { isCatchup, leadershipTermId, logPosition } = message;
    const follower = this.#tenure.follower(member);
    follower.onAppend(leadershipTermId, logPosition, !isCatchup && message.isReplaying !== true, nowNs);
    if (isCatchup && message.isStatic === true && leadershipTermId < this.#tenure.termId) {
      this.#tenure.timeOfUncountedCatchupNs ??= nowNs;
    }
    if (this.#referred.size > 0 && !isCatchup && logPosition >= commitPosition) {
      this.#referred.delete(member);
    }
    if ((follower.catchup !== 'none' || isCatchup) && publicationPosition >= 0 && logPosition >= publicationPosition) {
      this.#stopCatchupReplay(member, follower);
      this.#state.send(member, { type: 'stopCatchup', leadershipTermId, followerMemberId: member.id });
    }
  }

  onStopCatchupSent(member: ClusterMember): void {
    if (this.#state.isLeading) {
      this.#tenure.follower(member).catchup = 'none';
    }
  }

  /** Called when a follower requests a replay of the missing part of its log. */
  onCatchupPosition(message: CatchupPosition): void {
    const state = this.#state;
    const member = state.membership.findFollower(message.followerMemberId);
    const follower = member && this.#tenure.follower(member);
    if (member === undefined || follower?.catchup !== 'none') {
      return;
    }
    follower.catchup = 'replaying';
    state.actions.push({
      type: 'startCatchupReplay',
      memberId: member.id,
      position: message.logPosition,
      endpoint: atHostOf(member.endpoints.catchup, message.catchupEndpoint),
    });
  }

  onCatchupReplayFailed(memberId: number): void {
    const member = this.#state.member(memberId);
    if (member !== undefined && this.#state.isLeading) {
      this.#tenure.follower(member).catchup = 'none';
    }
  }

  /** Ends the replay to a member that no longer follows. All replays end with the action `prepareForNewLeadership`. */
  stopCatchup(memberId: number): void {
    for (const member of this.#state.membership.known) {
      if (member.id === memberId) {
        this.#endCatchup(member, this.#tenure.follower(member));
        this.#referred.delete(member);
      }
    }
  }

  #endCatchup(member: ClusterMember, follower: Follower): void {
    this.#stopCatchupReplay(member, follower);
    follower.catchup = 'none';
  }

  #stopCatchupReplay(member: ClusterMember, follower: Follower): void {
    if (follower.catchup === 'replaying') {
      follower.catchup = 'ending';
      this.#state.actions.push({ type: 'stopCatchupReplay', memberId: member.id });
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
