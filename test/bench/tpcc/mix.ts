import { Draws, LAST_NAMES, lastName } from './draws.ts';
import { DISTRICTS, type Input, type Scale, type Transaction } from './schema.ts';

/** Draws the same transactions in every run: 45 % new orders, 43 % payments, and 4 % of each of the others. */
export class Mix {
  readonly #scale: Scale;
  readonly #draws = new Draws(2);

  constructor(scale: Scale) {
    this.#scale = scale;
  }

  next(): Transaction {
    const draws = this.#draws;
    const [w, d, share] = [
      draws.between(1, this.#scale.warehouses),
      draws.between(1, DISTRICTS),
      draws.between(1, 100),
    ];
    if (share <= 45) {
      return { name: 'newOrder', input: { w, d, c: this.#customerId(), lines: this.#lines(w) } };
    }
    if (share <= 88) {
      const home = draws.happens(85) ? { cw: w, cd: d } : { cw: this.#other(w), cd: draws.between(1, DISTRICTS) };
      return { name: 'payment', input: { w, d, ...home, ...this.#customer(), amount: draws.between(100, 500_000) } };
    }
    if (share <= 92) {
      return { name: 'orderStatus', input: { w, d, ...this.#customer() } };
    }
    return share <= 96
      ? { name: 'delivery', input: { w, carrier: draws.between(1, 10) } }
      : { name: 'stockLevel', input: { w, d, threshold: draws.between(10, 20) } };
  }

  #lines(w: number): Input<'newOrder'>['lines'] {
    const draws = this.#draws;
    const { items } = this.#scale;
    const lines = Array.from({ length: draws.between(5, 15) }, () => ({
      item: draws.skewed(8191, 7911, 1, items),
      supplier: draws.happens(1) ? this.#other(w) : w,
      quantity: draws.between(1, 10),
    }));
    // A database with locks would otherwise deadlock.
    lines.sort((a, b) => a.supplier - b.supplier || a.item - b.item);
    if (draws.happens(1)) {
      // This order is rolled back after all its other work.
      lines.at(-1)!.item = items + 1;
    }
    return lines;
  }

  #customer(): { c: number } | { last: string } {
    const names = Math.min(LAST_NAMES, this.#scale.customers);
    return this.#draws.happens(60)
      ? { last: lastName(this.#draws.skewed(255, 223, 0, names - 1)) }
      : { c: this.#customerId() };
  }

  #customerId(): number {
    return this.#draws.skewed(1023, 259, 1, this.#scale.customers);
  }

  #other(w: number): number {
    const { warehouses } = this.#scale;
    return ((w - 1 + this.#draws.between(1, Math.max(1, warehouses - 1))) % warehouses) + 1;
  }
}
