import type { ElectionRecord } from './election-record.ts';
import { quorumThreshold } from './quorum.ts';

/**
 * A member that has failed to lead would probably fail again. It leaves as many turns to other winners as members may be
 * broken. So broken members cannot take turns among themselves, and one that has recovered gets another turn.
 */
export class Abstention {
  readonly #record: ElectionRecord;
  /** The value of `ElectionRecord.turns` at which the abstention ends. */
  #endTurn = 0;
  /** The time of the first canvass after the failure. Leaving the log before it may take several syncs. */
  #startNs = Number.POSITIVE_INFINITY;

  constructor(record: ElectionRecord) {
    this.#record = record;
  }

  begin(turns: number = this.#minority): void {
    this.#endTurn = this.#record.turns + turns;
    this.#startNs = Number.POSITIVE_INFINITY;
  }

  get turnsLeft(): number {
    return Math.max(0, this.#endTurn - this.#record.turns);
  }

  get isActive(): boolean {
    return this.turnsLeft > 0;
  }

  /**
   * Called during a canvass. Returns whether the others still have time to take the next turn: two join timeouts, in which they
   * notice that nobody leads and elect one of them. That shrinks with each turn, so the member that failed first stands first.
   */
  isWaiting(): boolean {
    const { core, patience, turns } = this.#record;
    this.#startNs = Math.min(this.#startNs, core.nowNs);
    const waitNs = (2 * patience.of('joinTimeoutNs') * (this.#endTurn - turns)) / this.#minority;
    return core.nowNs < Math.max(this.#startNs, core.timeOfLastLeaderUpdateNs) + waitNs && this.isActive;
  }

  get #minority(): number {
    const { length } = this.#record.core.members;
    return Math.max(1, length - quorumThreshold(length));
  }
}
