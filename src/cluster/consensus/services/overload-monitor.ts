import { type AtomicCounter, MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { ClusterRole } from '../../protocol/mod.ts';
import type { Backlog } from './backlog.ts';

/** Far below 1, because clients of the kit queue little at the leader, and even less when members lack CPU time. */
const HELD_SHARE = 0.25;
const WORK_SHARE = 0.9;
/** Work is committed in lumps, so this much of an excess counts for the next second. */
const MAX_CARRIED_NS = SECOND_NS / 2;
const WINDOW_SECONDS = 10;
const MIN_FULL_SECONDS = 8;

type Counters = Readonly<Record<'role' | 'heldTime' | 'commitPosition', Pick<AtomicCounter, 'getPlain'>>> & {
  readonly overloaded: Pick<AtomicCounter, 'setRelease'>;
};
type Costs = Pick<Backlog, 'nsOf' | 'finishedReadsLength'>;

/**
 * Defines "overloaded" for all tools: the leader was at capacity in 8 of the last 10 seconds. The member decides, because a tool
 * that looks once cannot tell a burst from lasting load. Nothing in the cluster acts on the result.
 *
 * A second counts if the leader has held back messages for 25 % of it, or has given its service work for 90 % of it. The latter
 * covers a few clients of the kit with slow handlers: they keep their queue at home, and leave the leader nothing to hold.
 */
export class OverloadMonitor {
  readonly #counters: Counters;
  readonly #costs: Costs;
  /** 1 for each recent second that counts, the latest first. */
  readonly #seconds = new Uint8Array(WINDOW_SECONDS);
  #sampledNs = Number.NEGATIVE_INFINITY;
  #heldMs = 0;
  #length = 0;
  #carriedNs = 0;

  constructor(counters: Counters, costs: Costs) {
    this.#counters = counters;
    this.#costs = costs;
  }

  poll(nowNs: number): void {
    const elapsedNs = nowNs - this.#sampledNs;
    if (elapsedNs < SECOND_NS) {
      return;
    }
    const { overloaded, role } = this.#counters;
    const isFull = this.#sample(elapsedNs) && role.getPlain() === ClusterRole.LEADER;
    // A slow handler in the same thread makes one sample cover several seconds.
    const count = Math.round(elapsedNs / SECOND_NS);
    this.#seconds.copyWithin(count, 0).fill(Number(isFull), 0, count);
    this.#sampledNs = nowNs;
    overloaded.setRelease(Number(this.#seconds.reduce((sum, each) => sum + each, 0) >= MIN_FULL_SECONDS));
  }

  /** Returns whether the member was at capacity since the last sample. */
  #sample(elapsedNs: number): boolean {
    const heldMs = this.#counters.heldTime.getPlain();
    const length = this.#counters.commitPosition.getPlain() + this.#costs.finishedReadsLength;
    const heldNs = (heldMs - this.#heldMs) * MILLISECOND_NS;
    const workNs = this.#carriedNs + this.#costs.nsOf(length - this.#length);
    this.#heldMs = heldMs;
    this.#length = length;
    this.#carriedNs = Math.min(Math.max(0, workNs - elapsedNs), MAX_CARRIED_NS);
    return heldNs >= HELD_SHARE * elapsedNs || workNs >= WORK_SHARE * elapsedNs;
  }
}
