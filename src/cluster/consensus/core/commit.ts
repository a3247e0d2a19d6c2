import type { ActionQueue } from './action-queue.ts';
import type { ClusterMember } from './cluster-member.ts';
import type { Invariants } from './invariants.ts';
import { quorumPosition, quorumThreshold } from './quorum.ts';
import type { Tenure } from './tenure.ts';

/** The part of `CoreState` that commits depend on. */
interface Core {
  readonly actions: ActionQueue;
  readonly invariants: Invariants;
  readonly members: readonly ClusterMember[];
  readonly tenure: Tenure | undefined;
  hasEntered(tenure: Tenure): boolean;
  isActive(member: ClusterMember): boolean;
}

/**
 * Decides what is committed. A position needs one of two proofs before `advanceTo` takes it:
 *
 *     a leader      a quorum has entered its term, and has reported the position in it     takeQuorum
 *     a follower    its log has entered the term, whose leader has announced the position   takeAnnouncement
 */
export class Commit {
  /** The most that a leader has announced as committed since the last election. The log of this member may end before it. */
  announcedPosition: number = 0;
  readonly #core: Core;
  #position: number;
  /** The highest position for which there was a proof. Services may still be on their way there when the tenure ends. */
  #provenPosition: number;
  #ranked: number[] = [];
  /** Reused for all steps: the commit position changes too often for a new object each time. */
  readonly #action = { type: 'setCommitPosition' as const, position: 0 };

  /** @param position that of the loaded snapshot */
  constructor(core: Core, position: number) {
    this.#core = core;
    this.#position = position;
    this.#provenPosition = position;
  }

  /** The position up to which the services may read the log, or have read it. */
  get position(): number {
    return this.#position;
  }

  /** The position up to which the log is known to be committed. This member may not have that much. */
  get provenPosition(): number {
    return this.#provenPosition;
  }

  /**
   * On a leader: the position that a quorum has recorded in its term; 0 before one has entered that.
   *
   * It is never beyond the leader's own recording. The archive of the leader may be slower than those of its followers; if
   * the leader committed entries that it has not recorded itself, it would lack them after a restart.
   */
  quorumPosition(leaderAppendPosition: number): number {
    const { members } = this.#core;
    const quorum = quorumThreshold(members.length);
    if (this.#ranked.length !== quorum) {
      this.#ranked = new Array<number>(quorum).fill(0);
    }
    return Math.min(quorumPosition(members, this.#ranked, this.#matchPosition), leaderAppendPosition);
  }

  readonly #matchPosition = (member: ClusterMember): number =>
    this.#core.isActive(member) ? this.#core.tenure!.follower(member).matchPosition : 0;

  /** Called on a leader, which may then announce more. Returns the `quorumPosition`. */
  takeQuorum(tenure: Tenure, leaderAppendPosition: number): number {
    const position = this.quorumPosition(leaderAppendPosition);
    // A winner that has applied its whole log needs no quorum for that.
    this.#prove(tenure, Math.max(position, this.#position));
    return position;
  }

  /** Called on a follower, with a position that the leader of its tenure has announced. */
  takeAnnouncement(tenure: Tenure, position: number): void {
    if (this.#core.hasEntered(tenure)) {
      this.#prove(tenure, position);
    }
  }

  /** Called with a position that is committed, although this member may be unable to tell whether its log has the same entries. */
  hear(position: number): void {
    this.announcedPosition = Math.max(this.announcedPosition, position);
  }

  /** Entries of earlier terms are committed all at once. A lower position only shows how far the members have copied. */
  #prove(tenure: Tenure, position: number): void {
    if (position > tenure.commitPosition && position >= tenure.termBaseLogPosition) {
      tenure.commitPosition = position;
      this.#provenPosition = Math.max(this.#provenPosition, position);
      this.hear(position);
    }
  }

  /**
   * Raises the commit position. Changes nothing when the given one is not higher: committed entries stay committed.
   * @throws AgentTerminationError if the position has no proof
   */
  advanceTo(position: number): void {
    if (position <= this.#position) {
      return;
    }
    const { actions, invariants } = this.#core;
    invariants.hold(position <= this.#provenPosition, 'nothing is applied before a quorum has it');
    this.#position = position;
    if (actions.isPerforming) {
      actions.push({ type: 'setCommitPosition', position });
    } else {
      this.#action.position = position;
      actions.push(this.#action);
    }
  }
}
