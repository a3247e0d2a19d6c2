import { NULL_VALUE } from '../../../agrona/internal.ts';
import { type ClusterMember, compareLog } from './cluster-member.ts';
import { LONG_AGO_NS } from './long-ago.ts';

/** After this many fruitless attempts in one state, another one is no progress. */
const MAX_ATTEMPTS = 2;

/**
 * A follower as its leader sees it. A canvass leads back to the first state.
 *
 *     searching ─▶ copying ──────▶ joining ───────▶ live
 *                  earlier terms   has entered the  receives the
 *                                  leader's term    live log
 */
type FollowerState = 'searching' | 'copying' | 'joining' | 'live';

/** What is fixed when a member wins a term, or begins to follow its leader. */
export interface TenureStart {
  readonly leader: ClusterMember;
  readonly termId: number;
  readonly termBaseLogPosition: number;
  /** See `NewLeadershipTerm.isUnstamped`. */
  readonly isUnstamped?: boolean | undefined;
}

/**
 * Everything that a member has learned under one leader in one term, as that leader or as its follower. None of it is valid
 * under another, so the whole object is dropped when the member leaves either.
 */
export class Tenure {
  readonly leader: ClusterMember;
  readonly termId: number;
  readonly termBaseLogPosition: number;
  readonly isUnstamped: boolean;
  /** The session id of the live log; undefined until it exists. */
  logSessionId: number | undefined = undefined;
  /** Whether the term is the first after the start of the leader. */
  isStartup = false;
  /** The position that the leader has announced as committed. Only `Commit` changes it. */
  commitPosition = 0;
  /** The time at which the leader has last sent a heartbeat, or this follower has received one. */
  timeOfLastHeartbeatNs = LONG_AGO_NS;
  /** On a leader: the commit position of which it has last reported that no quorum has it. */
  backtrackedPosition = NULL_VALUE;
  /** On a leader: the time at which a member with a newer log first canvassed; Infinity after that was reported. */
  timeOfNewerLogNs: number | undefined = undefined;
  /** On a leader: the time at which a Java member first caught up without having applied anything of this term. */
  timeOfUncountedCatchupNs: number | undefined = undefined;
  readonly #followers = new Map<ClusterMember, Follower>();
  readonly #startNs: number;

  constructor({ isUnstamped, leader, termBaseLogPosition, termId }: TenureStart, nowNs: number) {
    this.leader = leader;
    this.termId = termId;
    this.termBaseLogPosition = termBaseLogPosition;
    this.isUnstamped = isUnstamped === true;
    this.#startNs = nowNs;
  }

  /** Whether nothing of this term is committed yet. Until then, the members sync often, and may be blocked meanwhile. */
  get isNew(): boolean {
    return this.commitPosition <= this.termBaseLogPosition;
  }

  /** On a leader: what it knows of a member, which may be itself. */
  follower(member: ClusterMember): Follower {
    let follower = this.#followers.get(member);
    if (follower === undefined) {
      follower = new Follower(this, this.#startNs);
      this.#followers.set(member, follower);
    }
    return follower;
  }

  /** Called when a member may have lost what it has reported. */
  forget(member: ClusterMember): void {
    this.#followers.delete(member);
  }
}

/** What a leader knows of one member in its term. */
export class Follower {
  /** The end of the member's log, as it has last reported it; -1 before the first report. */
  logTermId = NULL_VALUE;
  logPosition = NULL_VALUE;
  /** The position up to which it certainly has the log of the leader; -1 until it has entered the term. */
  matchPosition = NULL_VALUE;
  timeOfLastReportNs = LONG_AGO_NS;
  /** The time at which it has last shown that it follows, or that its log has grown. */
  timeOfLastProgressNs: number;
  state: FollowerState = 'searching';
  /** The leader's archive is replaying the log to it, or has ended that and the member has yet to be told. */
  catchup: 'none' | 'replaying' | 'ending' = 'none';
  /** Whether it has reached the leader's archive to copy an earlier term, and has not had the live log since. */
  hasCopied = false;
  /** How often in a row it has left each state for another election, without a longer log or, from a join, without the live log. */
  readonly #attempts: Record<FollowerState, number> = { searching: MAX_ATTEMPTS, copying: 0, joining: 0, live: 0 };
  /** The newest log that it has reported. It passes empty terms again at each attempt, which is no progress. */
  #bestTermId = NULL_VALUE;
  #bestPosition = NULL_VALUE;
  readonly #tenure: Tenure;

  constructor(tenure: Tenure, startNs: number) {
    this.#tenure = tenure;
    this.timeOfLastProgressNs = startNs;
  }

  get isLive(): boolean {
    return this.state === 'live';
  }

  /** Called when the member reports the end of its log while it follows. */
  onAppend(logTermId: number, logPosition: number, hasJoined: boolean, nowNs: number): void {
    if (this.isLive && hasJoined && logPosition > this.logPosition) {
      this.#attempts.live = 0;
    }
    this.#onReport(logTermId, logPosition, nowNs);
    const state = this.#stateAt(logTermId, hasJoined);
    this.state = state;
    if (state === 'live') {
      this.#attempts.joining = 0;
    }
    this.hasCopied = state === 'copying' || (this.hasCopied && state !== 'live');
    // A copy counts although it does not grow, because an archive syncs several times at its start and at its end.
    if (this.#attempts[state] < MAX_ATTEMPTS) {
      this.#noteProgress(nowNs);
    }
  }

  /** Called when the member reports the end of its log while it looks for a leader. */
  onCanvass(logTermId: number, logPosition: number, leaderPosition: number, nowNs: number): void {
    if (!this.isLive || logPosition < leaderPosition) {
      this.#attempts[this.state]++;
    }
    this.state = 'searching';
    this.#onReport(logTermId, logPosition, nowNs);
  }

  /** A member that never gets the live log does not count as following, although it catches up between its attempts. */
  #noteProgress(nowNs: number): void {
    if (this.#attempts.live < MAX_ATTEMPTS) {
      this.timeOfLastProgressNs = nowNs;
    }
  }

  #stateAt(logTermId: number, hasJoined: boolean): FollowerState {
    if (logTermId < this.#tenure.termId) {
      return 'copying';
    }
    if (this.matchPosition === NULL_VALUE) {
      return 'searching';
    }
    return hasJoined ? 'live' : 'joining';
  }

  /**
   * Only a position in the leader's term can raise the match. A log of an earlier term may have other entries there, and
   * even equal ones could still be replaced (Raft paper, figure 8). Such a report does not undo a match, though: Java's
   * members name the leader's term while they copy, and their own in the canvass after that.
   */
  #onReport(logTermId: number, logPosition: number, nowNs: number): void {
    const { termBaseLogPosition, termId } = this.#tenure;
    const position = logTermId === termId ? logPosition : Math.min(logPosition, this.matchPosition);
    this.matchPosition = position >= termBaseLogPosition ? position : NULL_VALUE;
    if (compareLog(logTermId, logPosition, this.#bestTermId, this.#bestPosition) > 0) {
      this.#bestTermId = logTermId;
      this.#bestPosition = logPosition;
      this.#noteProgress(nowNs);
    } else if (logPosition > this.logPosition) {
      this.#noteProgress(nowNs); // It copies an earlier term, after it has dropped its own tail.
    }
    this.#attempts.copying = logPosition > this.logPosition ? 0 : this.#attempts.copying;
    this.logTermId = logTermId;
    this.logPosition = logPosition;
    this.timeOfLastReportNs = nowNs;
  }
}
