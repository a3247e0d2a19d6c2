import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { IdentityRecord } from '../../files/mod.ts';
import { isForking, lacksTimelineOf, type MemberStamp } from './member-stamp.ts';
import { quorumThreshold } from './quorum.ts';

type MemberIds = ReadonlyArray<{ readonly id: number }>;

/** What a member knows of itself and the others, as of now. */
export interface Voter {
  readonly view: { readonly memberId: number; readonly nowNs: number };
  readonly roster: { readonly voters: MemberIds; readonly peers: MemberIds };
  readonly context: { readonly members: MemberIds; readonly leaderHeartbeatTimeoutNs: number };
}

/**
 * Decides whether this member may vote, whose ballots count, and which leader it may follow.
 *
 * Safety: two quorums share a member, and Raft relies on that member to remember its entries and votes. One that has lost
 * storage does not, so it is part of no quorum until it has the log of a current leader (Raft dissertation, 3.8). A leader is
 * current if enough members that do remember know of no later term. Log positions compare only within one timeline, so members
 * of different ones exchange no ballots.
 *
 * An empty member cannot tell a lost disk from a first start. It votes until it hears of a member with data.
 */
export class VotingRight {
  /** Whether this member has started without a log, and has neither founded a cluster nor caught up since. */
  isNew = false;
  /** Whether the others know of newer storage for this member. */
  isSuperseded = false;
  /** Whether its directory is a copy of that of another member, which knows nothing of this one's entries and votes. */
  isClone: boolean = false;
  /** Whether the log ends before a position that this member knew to be committed. */
  isShortened = false;
  /** Whether a copy of a leader's log is unfinished. It has to survive a restart. */
  isCopying = false;
  readonly #base: Voter;
  readonly #stamps: ReadonlyMap<number, MemberStamp>;
  /** The time at which each member has last reported a log with entries. */
  readonly #logReportsNs = new Map<number, number>();
  /** The same, for the reports that show nothing which this member lacks. */
  readonly #levelReportsNs: Map<number, number> = new Map();

  /** @param stamps the latest stamps of the other members */
  constructor(base: Voter, stamps: ReadonlyMap<number, MemberStamp>) {
    this.#base = base;
    this.#stamps = stamps;
  }

  get hasLostStorage(): boolean {
    return this.isNew || this.isCopying || this.isSuperseded || this.isClone;
  }

  /** With two members, every quorum includes the other one, which therefore has all entries and knows all votes. */
  get isPair(): boolean {
    const { context, roster } = this.#base;
    const lists = [context.members, roster.voters, ...[...this.#stamps.values()].map(({ voters }) => voters)];
    return lists.every(({ length }) => length === 2);
  }

  /** Whether an operator has restored another member, whose data is therefore the one to continue with. */
  get knowsOfRestore(): boolean {
    return [...this.#stamps.values()].some((stamp) => isForking(stamp) && !stamp.isEmpty);
  }

  /** Why this member must not vote; undefined if it may. */
  get obstacle(): string | undefined {
    if (!(this.hasLostStorage || this.isShortened) || this.isPair) {
      return undefined;
    }
    if (this.isSuperseded) {
      return 'runs on storage that has been replaced since';
    }
    if (this.isClone) {
      return 'runs on a copy of the directory of another member';
    }
    if (!this.hasLostStorage) {
      // After a power cut without fsync, all logs may be short. The longest one wins once all members are there.
      return this.#areAllHeard(this.#logReportsNs) ? undefined : 'has lost committed entries at the end of its log';
    }
    const holder = this.#base.roster.peers.find(({ id }) => this.hasData(id));
    if (holder !== undefined) {
      return `has started without data, while member ${holder.id} has data`;
    }
    return this.isCopying && !this.knowsOfRestore ? 'has not finished its copy of the log' : undefined;
  }

  onLogReport(memberId: number, { logPosition }: { readonly logPosition: number }): void {
    if (logPosition > 0) {
      this.#logReportsNs.set(memberId, this.#base.view.nowNs);
    }
  }

  /**
   * Called on a clone with each canvass. Returns whether it has caught up without a leader: all other voters canvass, and none
   * knows of an entry or a term that it lacks. That is so when all members were started from one copy.
   */
  isLevelAfter(memberId: number, isAhead: boolean): boolean {
    this.#levelReportsNs.set(memberId, isAhead ? Number.NEGATIVE_INFINITY : this.#base.view.nowNs);
    return !this.isCopying && !this.isSuperseded && this.#areAllHeard(this.#levelReportsNs);
  }

  /** Whether to exchange ballots with the sender of a stamp. `own` and `isEmpty` describe the storage of this member. */
  mayBallotWith(stamp: MemberStamp | undefined, own: IdentityRecord, isEmpty: boolean): boolean {
    if (this.obstacle !== undefined) {
      return false;
    }
    if (stamp === undefined || (this.isPair && (stamp.isEmpty || isEmpty || stamp.timeline === own.timeline))) {
      return true;
    }
    const wouldIgnoreRestore = stamp.isEmpty && isEmpty && this.knowsOfRestore;
    const isOtherTimeline = lacksTimelineOf(stamp, own) || lacksTimelineOf(own, stamp);
    const isSuperseded = (stamp.generations?.[stamp.memberId] ?? 0) < (own.generations?.[stamp.memberId] ?? 0);
    return !(stamp.isNonVoter || isSuperseded || isOtherTimeline || wouldIgnoreRestore);
  }

  /** What to do about a leader whose log ends at a position. To 'copy', set `isCopying` first. */
  judgeLeader(
    stamp: MemberStamp | undefined,
    logPosition: number,
    own: IdentityRecord,
  ): 'ignore' | 'follow' | 'copy' | 'found' {
    if (stamp !== undefined && lacksTimelineOf(stamp, own)) {
      return 'ignore';
    }
    if (!this.hasLostStorage) {
      return 'follow';
    }
    const isFounding = this.obstacle === undefined && (logPosition === 0 || (stamp !== undefined && isForking(stamp)));
    if (!isFounding && stamp !== undefined && !this.#isConfirmed(stamp)) {
      return 'ignore';
    }
    return logPosition > 0 ? 'copy' : isFounding ? 'found' : 'follow';
  }

  onCaughtUp(): void {
    this.isCopying = false;
    this.isNew = false;
    this.isClone = false;
    this.isSuperseded = false;
    this.isShortened = false;
  }

  /**
   * Whether a leader is current. This member may have helped to elect a later one. So every quorum with this member must
   * contain another one that has its storage, and knows of no later term. Members without stamps cannot be asked.
   */
  #isConfirmed(leader: MemberStamp): boolean {
    const { termId, unstamped, voters } = leader;
    const { memberId } = this.#base.view;
    const witnesses = voters.filter((id) => {
      const stamp = this.#stamps.get(id);
      return stamp === undefined
        ? id !== memberId && unstamped.includes(id)
        : !stamp.isEmpty && !stamp.isNonVoter && !lacksTimelineOf(stamp, leader) && stamp.termId <= termId;
    });
    const isEnough = witnesses.length > voters.length - quorumThreshold(voters.length);
    return leader.leaderId !== NULL_VALUE && (isEnough || !voters.includes(memberId));
  }

  hasData(memberId: number): boolean {
    const stamp = this.#stamps.get(memberId);
    if (stamp !== undefined && isForking(stamp)) {
      return false;
    }
    return stamp?.timeline !== undefined || this.#logReportsNs.has(memberId);
  }

  #areAllHeard(timesNs: ReadonlyMap<number, number>): boolean {
    const { context, roster, view } = this.#base;
    const sinceNs = view.nowNs - context.leaderHeartbeatTimeoutNs;
    return roster.voters.every(({ id }) => id === view.memberId || (timesNs.get(id) ?? sinceNs) > sinceNs);
  }
}
