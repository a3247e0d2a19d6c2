import { NULL_VALUE } from '../../../agrona/internal.ts';
import { Complaint, type HealthReport } from './health-reports.ts';

// In multiples of `healthUnitNs`.
const MAX_STANDSTILL = 3;
const MAX_UNREACHABLE = 2;
/** A change of leader has helped when there was no complaint for this long. */
const HELPED_AFTER = 8;

const MAX_DOUBLINGS = 4;

/** What a member knows besides the report of the leader. */
export interface Observation {
  /** The position up to which this member has recorded the log; -1 while it does not. */
  readonly logPosition: number;
  /** Whether it copies or replays earlier terms. */
  readonly isCopying: boolean;
  /** The time that its own disk, service and thread have recently cost, with a margin. Another leader would lose it too. */
  readonly allowanceNs: number;
  /** Whether a client reaches other members, while none reaches the leader. */
  readonly isShutOut: boolean;
  /** Whether the leader is out of reach for a second host too. One alone may have a bad network of its own. */
  readonly hasSecondWitness: boolean;
}

/**
 * Judges a leader by its outcome, whatever the cause: do calls arrive, and are they committed and applied?
 *
 * A standstill does not count while this member is still getting the entry that the leader waits for. Overload only lengthens the
 * queue, and never stops its head. Each step forgives only half of the limit, or a leader could crawl just below it for ever. If the
 * next leader does no better, the fault is elsewhere, and each limit doubles.
 */
export class LeaderOutcome {
  /** A `Complaint`. */
  complaint: number = Complaint.NONE;
  readonly #unitNs: number;
  #servedPosition = NULL_VALUE;
  #logPosition = NULL_VALUE;
  #standstillNs = 0;
  #unreachableNs = 0;
  #calmNs = 0;
  #doublings = 0;

  constructor(unitNs: number) {
    this.#unitNs = unitNs;
  }

  /** @param leader its current report; undefined if there is none */
  update(elapsedNs: number, leader: HealthReport | undefined, own: Observation): void {
    const servedPosition = leader?.servedPosition ?? NULL_VALUE;
    const isLeading = servedPosition !== NULL_VALUE;
    const hasGrown = this.#logPosition !== NULL_VALUE && this.#logPosition < own.logPosition;
    const isCatchingUp = own.isCopying || (hasGrown && this.#logPosition <= servedPosition);
    const standsStill = isLeading && servedPosition === this.#servedPosition && servedPosition < leader!.logPosition;
    const limitNs = MAX_STANDSTILL * this.#unitNs * 2 ** this.#doublings;
    const unforgivenNs = Math.max(0, Math.min(this.#standstillNs - own.allowanceNs, limitNs) - limitNs / 2);
    this.#servedPosition = servedPosition;
    this.#logPosition = own.logPosition;
    this.#standstillNs = !isLeading || isCatchingUp ? 0 : standsStill ? this.#standstillNs + elapsedNs : unforgivenNs;
    this.#unreachableNs = isLeading && own.isShutOut ? this.#unreachableNs + elapsedNs : 0;

    const complaint = this.#judge(own);
    if (this.complaint !== Complaint.NONE && !isLeading) {
      this.#doublings = Math.min(this.#doublings + 1, MAX_DOUBLINGS);
    }
    const isCalm = isLeading && this.#standstillNs < this.#unitNs && !own.hasSecondWitness;
    this.#calmNs = isCalm ? this.#calmNs + elapsedNs : 0;
    if (this.#calmNs >= HELPED_AFTER * this.#unitNs) {
      this.#doublings = 0;
    }
    this.complaint = complaint;
  }

  #judge({ allowanceNs, hasSecondWitness }: Observation): number {
    const unitNs = this.#unitNs * 2 ** this.#doublings;
    if (this.#standstillNs > MAX_STANDSTILL * unitNs + allowanceNs) {
      return Complaint.STANDSTILL;
    }
    return hasSecondWitness && this.#unreachableNs > MAX_UNREACHABLE * unitNs ? Complaint.UNREACHABLE : Complaint.NONE;
  }
}
