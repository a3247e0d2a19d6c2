/** All live queries together get one part in this number of the leader's time. */
const SHARE = 4;
/** The debt up to which a query may run again at once, which allows bursts of 5 ms. */
const MAX_DEBT_NS = 5e6 * SHARE;
/** The session that has had the last run waits this much longer, so that others get their turn. */
const TURN_MS = 5;

/** Limits the time of live queries. Each query has its own account, so an expensive one does not delay the others. */
export class WatchBudget {
  readonly #debts = new Map<string, { readonly untilNs: number; readonly sessionId: number }>();

  /** Returns how long a session must wait before it runs a query; 0 if it may do so now. */
  waitMs(name: string, sessionId: number, nowNs: number): number {
    const debt = this.#debts.get(name);
    return debt === undefined || debt.untilNs - nowNs <= MAX_DEBT_NS
      ? 0
      : Math.ceil((debt.untilNs - nowNs) / 1e6) + (debt.sessionId === sessionId ? TURN_MS : 0);
  }

  charge(name: string, sessionId: number, startNs: number, endNs: number): void {
    let queries = 1;
    for (const [other, { untilNs }] of this.#debts) {
      if (untilNs <= startNs) {
        this.#debts.delete(other);
      } else if (other !== name) {
        queries++;
      }
    }
    const fromNs = this.#debts.get(name)?.untilNs ?? startNs;
    this.#debts.set(name, { untilNs: fromNs + (endNs - startNs) * SHARE * queries, sessionId });
  }
}
