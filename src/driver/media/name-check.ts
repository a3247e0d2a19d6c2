const MIN_INTERVAL_NS = 5_000_000_000;
/** Longer than common DNS caches keep an outdated record. */
const PROBATION_NS = 600_000_000_000;

/**
 * Decides when to resolve the name of a destination again.
 *
 * A silent destination is resolved every five seconds. But an answer does not prove that the address is right: machines that
 * restart with each other's addresses answer for each other until DNS catches up. So the name of a new receiver is also resolved
 * during a probation, at growing intervals.
 */
export class NameCheck {
  #probationStartNs: number;
  #lastLookUpNs: number;

  constructor(nowNs: number) {
    this.#probationStartNs = nowNs;
    this.#lastLookUpNs = nowNs;
  }

  /** Restarts the probation, because another machine may be answering. */
  onNewReceiver(nowNs: number): void {
    this.#probationStartNs = nowNs;
  }

  /** Returns true once for each lookup that is due. */
  poll(nowNs: number, isSilent: boolean): boolean {
    if (isSilent) {
      this.onNewReceiver(nowNs);
    }
    const ageNs = nowNs - this.#probationStartNs;
    if (ageNs > PROBATION_NS || nowNs - this.#lastLookUpNs <= Math.max(MIN_INTERVAL_NS, ageNs / 8)) {
      return false;
    }
    this.#lastLookUpNs = nowNs;
    return true;
  }
}
