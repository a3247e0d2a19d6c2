import { quorumThreshold } from './quorum.ts';

export interface LeaderCheck {
  readonly leadershipTermId: number;
  readonly round: number;
  readonly memberId: number;
}

/** The place of a member in the cluster, as of now. */
export interface Standing {
  readonly memberId: number;
  readonly isLeader: boolean;
  readonly isInElection: boolean;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
}

/**
 * Decides when a leader may answer reads without logging them (Raft dissertation, 6.4).
 *
 * Safety: a read waits for a round that begins after it has arrived. A follower echoes a round only outside elections and in the
 * leader's term, so it has not voted in a later one. Any two quorums share a member. So when a quorum has echoed the round, no
 * later leader existed when the read arrived, and this leader's log has every acknowledged entry. No clock is involved.
 */
export class ReadQuorum {
  readonly #member: Standing;
  /** The last round that each follower has echoed. */
  readonly #echoed = new Map<number, number>();
  #round = 0;
  #termId: number | undefined;

  constructor(member: Standing) {
    this.#member = member;
  }

  /** Rounds are numbered across terms. */
  get round(): number {
    return this.#round;
  }

  /** The round that must be confirmed for a read that arrives now. */
  get nextRound(): number {
    return this.#round + 1;
  }

  begin(): void {
    this.#round++;
    this.#termId = this.#member.leadershipTermId;
  }

  /** Takes the check of a leader, or the echo of a follower. Returns whether to echo it. */
  onCheck({ leadershipTermId, round, memberId }: LeaderCheck): boolean {
    const member = this.#member;
    if (member.isInElection || leadershipTermId !== member.leadershipTermId) {
      return false;
    }
    if (member.isLeader && round === this.#round) {
      this.#echoed.set(memberId, round);
    }
    return !member.isLeader && memberId === member.leaderMemberId;
  }

  hasEchoed(memberId: number): boolean {
    return memberId === this.#member.memberId || this.#echoed.get(memberId) === this.#round;
  }

  isConfirmed(voters: ReadonlyArray<{ readonly id: number }>): boolean {
    const { isLeader, isInElection, leadershipTermId } = this.#member;
    if (!isLeader || isInElection || leadershipTermId !== this.#termId) {
      return false;
    }
    let count = 0;
    for (const { id } of voters) {
      count += this.hasEchoed(id) ? 1 : 0;
    }
    return count >= quorumThreshold(voters.length);
  }
}
