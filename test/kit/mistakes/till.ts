import assert from 'node:assert/strict';
import { defineService, topic } from '../../../src/kit/mod.ts';

/** `seal` depends on every sale so far, so equal seals mean equal pasts. */
export interface Receipt {
  readonly order: number;
  readonly number: number;
  readonly previous: number;
  readonly seal: number;
}

/** @param editedUpTo an edit of the code that changes the sales up to this number, as a stricter rule would */
export const defineTill = (editedUpTo = 0) =>
  defineService({
    name: 'till',
    state: () => ({ seals: [0], orders: new Set<number>() }),
    topics: { sales: topic<Receipt>({ history: 10_000 }) },
    commands: {
      sell({ seals, orders }, order: number, ctx): Receipt {
        const number = seals.length;
        const previous = seals[number - 1]!;
        const seal = (Math.imul(previous, 31) + order + (number <= editedUpTo ? 7 : 0)) >>> 0;
        seals.push(seal);
        orders.add(order);
        ctx.publish('sales', { order, number, previous, seal });
        return { order, number, previous, seal };
      },
    },
    queries: { audit: ({ seals, orders }) => ({ seals, orders: orders.size }) },
  });

export type Till = ReturnType<typeof defineTill>;

/** What clients were told on one timeline. Nothing may ever contradict it. */
export class Acknowledged {
  readonly #seals = new Map([[0, 0]]);
  /** The number of the newest sale that a client knows of. */
  last = 0;

  note(number: number, seal: number): void {
    assert.equal(seal, this.#seals.get(number) ?? seal, `the acknowledged sale ${number} was lost or rewritten`);
    this.#seals.set(number, seal);
    this.last = Math.max(this.last, number);
  }

  /** Returns what a restore has to keep. */
  upTo(last: number): Acknowledged {
    const kept = new Acknowledged();
    for (const [number, seal] of this.#seals) {
      if (number <= last) {
        kept.note(number, seal);
      }
    }
    return kept;
  }
}
