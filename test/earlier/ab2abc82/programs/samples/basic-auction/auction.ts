/**
 * One auction: the highest bid so far, and who made it. Only messages change it, so it has the same state on every
 * member. Amounts are in cents.
 */
export class Auction {
  #bestPrice = 0n;
  #currentWinningCustomerId = -1n;

  get bestPrice(): bigint {
    return this.#bestPrice;
  }

  /** The customer with the highest bid, or -1 before the first bid. */
  get currentWinningCustomerId(): bigint {
    return this.#currentWinningCustomerId;
  }

  /** Restores the state of a snapshot. */
  loadInitialState(price: bigint, customerId: bigint): void {
    this.#bestPrice = price;
    this.#currentWinningCustomerId = customerId;
  }

  /** Returns whether the bid is now the highest; an equal one is not. */
  attemptBid(price: bigint, customerId: bigint): boolean {
    if (price <= this.#bestPrice) {
      return false;
    }
    this.#bestPrice = price;
    this.#currentWinningCustomerId = customerId;
    return true;
  }

  toString(): string {
    return `Auction{bestPrice=${this.#bestPrice}, currentWinningCustomerId=${this.#currentWinningCustomerId}}`;
  }
}
