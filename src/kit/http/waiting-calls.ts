import { notApplied } from '../wire/mod.ts';

/** The bytes that each call may hold outside of the shared limit, so that large calls cannot lock out small ones. */
const OWN_LENGTH = 8 * 1024;

/** The share of one call in the gateway's limits. */
export class Slot {
  readonly #calls: WaitingCalls;
  #held: number = 0;

  constructor(calls: WaitingCalls) {
    this.#calls = calls;
  }

  /**
   * Sets the number of bytes that the call holds.
   * @throws CallError GATEWAY_BUSY
   */
  hold(length: number): void {
    const wanted = Math.max(0, length - OWN_LENGTH);
    this.#calls.resize(this.#held, wanted);
    this.#held = wanted;
  }

  release(): void {
    this.hold(0);
    this.#calls.leave();
  }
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
    return new Slot(this);
  }

  /**
   * Changes the bytes that a slot holds.
   * @throws CallError GATEWAY_BUSY
   */
  resize(held: number, wanted: number): void {
    const others = this.#length - held;
    // A call that exceeds the limit alone is admitted, because no retry could succeed.
    if (wanted > held && others > 0 && others + wanted > this.#maxLength) {
      throw notApplied(
        'GATEWAY_BUSY',
        `waiting calls hold ${others} bytes, this one needs ${wanted} more, and maxWaitingLength of the gateway is ` +
          `${this.#maxLength}; call again later`,
      );
    }
    this.#length = others + wanted;
  }

  /** Called when a slot is released. */
  leave(): void {
    this.#count--;
    while (this.#count === 0 && this.#onEmpty.length > 0) {
      this.#onEmpty.pop()!();
    }
  }

  /** Resolves when no call is in progress. */
  empty(): Promise<void> {
    return new Promise((resolve) => (this.#count === 0 ? resolve() : this.#onEmpty.push(resolve)));
  }
}
