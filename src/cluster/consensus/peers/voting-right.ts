import { NULL_VALUE } from '../../../agrona/internal.ts';
import type { MemberDirectory } from '../../files/mod.ts';
import type { CanvassPosition, RequestVote } from '../core/messages.ts';
import { quorumThreshold } from '../core/quorum.ts';
import type { MemberBase } from '../member/member-base.ts';
import { isForking, lacksTimelineOf, type MemberStamp } from './member-stamp.ts';

/**
 * Decides whether this member may vote. One that has lost storage may have acknowledged entries and given votes that it
 * no longer knows of, so it must first catch up from a leader that the others have elected (Raft dissertation, 3.8).
 *
 * An empty member cannot tell a lost disk from a first start. It votes until it hears of a member with data.
 */
export class VotingRight {
  /** Whether this member has started without a log, and has neither founded a cluster nor caught up since. */
  isNew = false;
  /** Whether the others know of newer storage for this member. */
  isSuperseded = false;
  /** Whether the log ends before a position that this member knew to be committed. */
  isShortened = false;
  readonly #base: MemberBase;
  readonly #directory: MemberDirectory;
  readonly #stamps: ReadonlyMap<number, MemberStamp>;
  /** The time at which each member has last reported a log with entries. */
  readonly #logReportsNs = new Map<number, number>();
  #isCopying: boolean;

  /** @param stamps the latest stamps of the other members */
  constructor(base: MemberBase, directory: MemberDirectory, stamps: ReadonlyMap<number, MemberStamp>) {
    this.#base = base;
    this.#directory = directory;
    this.#stamps = stamps;
    this.#isCopying = directory.has('joining');
  }

  get hasLostStorage(): boolean {
    return this.isNew || this.#isCopying || this.isSuperseded;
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
    if (!this.hasLostStorage) {
      // After a power cut without fsync, all logs may be short. The longest one wins once all members are there.
      return this.#areAllLogsKnown ? undefined : 'has lost committed entries at the end of its log';
    }
    const holder = this.#base.roster.peers.find(({ id }) => this.#hasData(id));
    if (holder !== undefined) {
      return `has started without data, while member ${holder.id} has data`;
    }
    return this.#isCopying && !this.knowsOfRestore ? 'has not finished its copy of the log' : undefined;
  }

  onLogReport(memberId: number, { logPosition }: CanvassPosition | RequestVote): void {
    if (logPosition > 0) {
      this.#logReportsNs.set(memberId, this.#base.view.nowNs);
    }
  }

  /** Called before this member takes the log of a leader, so that a restart in between does not give it a vote. */
  beginCopy(): void {
    if (!this.#isCopying) {
      this.#directory.replace('joining', '');
      this.#isCopying = true;
    }
  }

  onCaughtUp(): void {
    this.#directory.replace('joining', undefined);
    this.#isCopying = false;
    this.isNew = false;
    this.isSuperseded = false;
    this.isShortened = false;
  }

  /**
   * Whether a leader is current. This member may have helped to elect a later one. So every quorum with this member must
   * contain another one that has its storage, and knows of no later term. Members without stamps cannot be asked.
   */
  isConfirmed(leader: MemberStamp): boolean {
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

  #hasData(memberId: number): boolean {
    const stamp = this.#stamps.get(memberId);
    if (stamp !== undefined && isForking(stamp)) {
      return false;
    }
    return stamp?.timeline !== undefined || this.#logReportsNs.has(memberId);
  }

  get #areAllLogsKnown(): boolean {
    const { context, roster, view } = this.#base;
    const sinceNs = view.nowNs - context.leaderHeartbeatTimeoutNs;
    return roster.voters.every(({ id }) => id === view.memberId || (this.#logReportsNs.get(id) ?? sinceNs) > sinceNs);
  }
}
