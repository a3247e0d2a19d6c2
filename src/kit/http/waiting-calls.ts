import { notApplied } from '../wire/mod.ts';

/** The bytes that each call may hold outside of the shared limit, so that large calls cannot lock out small ones. */
const OWN_LENGTH = 8 * 1024;

/** The share of one call in the gateway's limits. */
export interface Slot {
  /**
   * Sets the number of bytes that the call holds.
   * @throws CallError GATEWAY_BUSY
   */
  hold(length: number): void;
  release(): void;
}

/** Limits the calls in progress, by number and by memory. */
export class WaitingCalls {
  readonly #maxCalls: number;
  readonly #maxLength: number;
  #count = 0;
  #length = 0;
  readonly #onEmpty: Array<() => void> = [];

  constructor(maxCalls: number, maxLength: number) {
    this.#maxCalls = maxCalls;
    this.#maxLength = maxLength;
  }

  get count(): number {
    return this.#count;
  }

  /** @throws CallError GATEWAY_BUSY */
  enter(): Slot {
    if (this.#count >= this.#maxCalls) {
      throw notApplied(
        'GATEWAY_BUSY',
        `the gateway has ${this.#maxCalls} calls under way (maxCalls); call again later`,
      );
    }
    this.#count++;
    let held = 0;
    const hold = (length: number) => {
      const wanted = Math.max(0, length - OWN_LENGTH);
      const others = this.#length - held;
      // A call that exceeds the limit alone is admitted, because no retry could succeed.
      if (wanted > held && others > 0 && others + wanted > this.#maxLength) {
        throw notApplied(
          'GATEWAY_BUSY',
          `waiting calls hold ${others} bytes, this one needs ${wanted} more, and maxWaitingLength of the gateway is ` +
            `${this.#maxLength}; call again later`,
        );
      }
      held = wanted;
      this.#length = others + wanted;
    };
    const release = () => {
      hold(0);
      this.#count--;
      while (this.#count === 0 && this.#onEmpty.length > 0) {
        this.#onEmpty.pop()!();
      }
    };
    return { hold, release };
  }

  /** Resolves when no call is in progress. */
  empty(): Promise<void> {
    return new Promise((resolve) => (this.#count === 0 ? resolve() : this.#onEmpty.push(resolve)));
  }
}
