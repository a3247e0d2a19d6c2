import { UNKNOWN_OUTCOME } from './outcome-encoding.ts';

/** A command that was called with an idempotency key. */
export interface KeyedCall {
  /** The key, after the principal of the client: see `scopedKey`. */
  readonly key: string;
  /** The hash of the command's name and input. */
  readonly callHash: number;
  /** The cluster time of the call, in milliseconds. */
  readonly timeMs: number;
  /** The encoded result or rejection. */
  outcome: Uint8Array;
}

export interface KeyLimits {
  readonly maxKeysLength: number;
  readonly keyTimeoutMs: number;
}

/** The approximate memory that a call needs besides its key and outcome, in bytes. */
export const KEY_OVERHEAD = 400;
/** The maximum number of keys that are forgotten per log entry, so that many of them do not delay everything else. */
const MAX_FORGOTTEN = 1000;

/**
 * The outcomes of commands by their idempotency keys. All of it is replicated. A key is never forgotten early to make room,
 * because its command could then be applied twice: new keys are refused instead.
 */
export class IdempotencyKeys implements Iterable<KeyedCall> {
  readonly #limits: KeyLimits;
  readonly #byKey = new Map<string, KeyedCall>();
  /** The calls, oldest first. Finding the first entry of the Map would pass over all that were deleted before it. */
  #queue: Array<KeyedCall | undefined> = [];
  /** The number of unused elements at the start of the queue. */
  #forgotten = 0;
  #length = 0;

  constructor(limits: KeyLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#byKey.size;
  }

  /** The approximate memory of all keys and their outcomes, in bytes. */
  get length(): number {
    return this.#length;
  }

  get isFull(): boolean {
    return this.#length >= this.#limits.maxKeysLength;
  }

  get(key: string): KeyedCall | undefined {
    return this.#byKey.get(key);
  }

  add(call: KeyedCall): void {
    this.#byKey.set(call.key, call);
    this.#queue.push(call);
    this.#length += lengthOf(call);
  }

  /** Forgets keys that are older than the timeout. */
  expire(nowMs: number, maxCount = MAX_FORGOTTEN): void {
    for (let count = 0; count < maxCount; count++) {
      const oldest = this.#queue[this.#forgotten];
      if (oldest === undefined || oldest.timeMs + this.#limits.keyTimeoutMs > nowMs) {
        break;
      }
      this.#queue[this.#forgotten++] = undefined;
      this.#byKey.delete(oldest.key);
      this.#length -= lengthOf(oldest);
    }
    if (this.#forgotten > this.size) {
      this.#queue = this.#queue.slice(this.#forgotten);
      this.#forgotten = 0;
    }
  }

  /** Deletes the outcomes of calls up to `limitMs`. Their keys stay until the timeout, so no command is applied twice. */
  expireOutcomes(limitMs: number, nowMs: number): void {
    this.expire(nowMs, Number.POSITIVE_INFINITY);
    for (const call of this.#byKey.values()) {
      if (call.timeMs <= limitMs) {
        this.#length += UNKNOWN_OUTCOME.length - call.outcome.length;
        call.outcome = UNKNOWN_OUTCOME;
      }
    }
  }

  [Symbol.iterator](): IterableIterator<KeyedCall> {
    return this.#byKey.values();
  }
}

/** Gives each principal its own keys, so that one cannot get the outcomes of another. */
export function scopedKey(principal: Uint8Array, key: string): string {
  return `${principal.join()} ${key}`;
}

function lengthOf({ key, outcome }: KeyedCall): number {
  return KEY_OVERHEAD + key.length + outcome.length;
}
