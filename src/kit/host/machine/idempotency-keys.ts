import { parseSlotKey, type SlotKey } from '../../encoding/mod.ts';
import { type Outage, timeAtAge, withOutage } from './outages.ts';
import { UNKNOWN_OUTCOME } from './outcome-encoding.ts';
import { PackedKeys, type StoredCall } from './packed-keys.ts';

/** A command that was called with an idempotency key. */
export interface KeyedCall extends StoredCall {
  /** The key, after the principal of the client: see `scopedKey`. */
  readonly key: string;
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
 * The outcomes of commands by their idempotency keys. All of it is replicated.
 *
 *     0                keyTimeoutMs                          lifetimeMs
 *     ├──── promised ────┼──── spare: gives way to new data ────┤
 *
 * A promised key is never forgotten to make room, because its command could then be applied twice: new keys are refused instead.
 * Only its client can release it: see `slot-key.ts`. Only packed keys become spare.
 */
export class IdempotencyKeys implements Iterable<KeyedCall> {
  /** The explicit keys since log format 5. Only the other keys are objects, and are iterated. */
  packed = new PackedKeys();
  /** They do not count towards the age of a key. */
  outages: readonly Outage[] = [];
  /** The age at which a packed key is forgotten even if there is room. */
  lifetimeMs: number;
  readonly #limits: KeyLimits;
  readonly #byKey = new Map<string, KeyedCall>();
  /** The call that was added last for each slot. */
  readonly #bySlot = new Map<string, KeyedCall>();
  /** The keys, oldest first, including released ones. Finding the first entry of the Map would pass over all deleted ones. */
  #queue: Array<string | undefined> = [];
  /** The number of unused elements at the start of the queue. */
  #forgotten = 0;
  #length = 0;

  constructor(limits: KeyLimits) {
    this.#limits = limits;
    this.lifetimeMs = limits.keyTimeoutMs;
  }

  get size(): number {
    return this.#byKey.size + this.packed.size;
  }

  /** The approximate memory of all keys and their outcomes, in bytes. */
  get length(): number {
    return this.#length + this.packed.length;
  }

  get isFull(): boolean {
    return this.length >= this.#limits.maxKeysLength;
  }

  get(key: string): StoredCall | undefined {
    return this.#byKey.get(key) ?? this.packed.get(key);
  }

  add(call: KeyedCall): void {
    this.#byKey.set(call.key, call);
    this.#queue.push(call.key);
    this.#length += lengthOf(call);
    const slot = parseSlotKey(call.key)?.slot;
    if (slot !== undefined) {
      this.#bySlot.set(slot, call);
    }
  }

  /** Whether the client has released a key, by using a later one of its slot. */
  isReleased({ slot, sequence }: SlotKey): boolean {
    return Number(this.#bySlot.get(slot)?.key.slice(slot.length)) > sequence;
  }

  /** Forgets the call of a slot. Add its successor next. */
  release({ slot }: SlotKey): void {
    const call = this.#bySlot.get(slot);
    if (call !== undefined) {
      this.#remove(call);
    }
  }

  /** Notes a time without a leader. */
  addOutage(startMs: number, endMs: number): void {
    const outages = this.size === 0 ? [] : withOutage(this.outages, startMs, endMs);
    const limitMs = timeAtAge(outages, endMs, this.lifetimeMs);
    this.outages = outages.filter((outage) => outage.endMs > limitMs);
  }

  /** Returns the approximate memory of the spare keys, in bytes. */
  spareLength(nowMs: number): number {
    return this.packed.lengthUpTo(this.#promisedAfterMs(nowMs));
  }

  /** Forgets the oldest spare keys, until this many bytes are free. Returns whether they were enough. */
  giveWay(length: number, nowMs: number): boolean {
    const keptLength = this.packed.length - length;
    this.packed.expire(this.#promisedAfterMs(nowMs), Infinity, keptLength);
    return this.packed.length <= keptLength;
  }

  /** Makes room for a new key if that is possible. */
  makeRoom(nowMs: number): void {
    if (this.isFull) {
      this.giveWay(this.length - this.#limits.maxKeysLength + 1, nowMs);
    }
  }

  /** Forgets keys whose time is over. */
  expire(nowMs: number, maxCount = MAX_FORGOTTEN): void {
    this.packed.expire(timeAtAge(this.outages, nowMs, this.lifetimeMs), maxCount);
    const limitMs = this.#promisedAfterMs(nowMs);
    for (let count = 0; count < maxCount; count++) {
      const oldest = this.#oldest();
      if (oldest === undefined || oldest.timeMs > limitMs) {
        break;
      }
      this.#queue[this.#forgotten++] = undefined;
      this.#remove(oldest);
    }
    if (this.#queue.length > 2 * this.#byKey.size) {
      this.#queue = [...this.#byKey.keys()];
      this.#forgotten = 0;
    }
  }

  /** Deletes the outcomes of calls up to `limitMs`. Their keys stay until the timeout, so no command is applied twice. */
  expireOutcomes(limitMs: number, nowMs: number): void {
    this.expire(nowMs, Number.POSITIVE_INFINITY);
    this.packed.eraseOutcomes(limitMs);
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

  #promisedAfterMs(nowMs: number): number {
    return timeAtAge(this.outages, nowMs, this.#limits.keyTimeoutMs);
  }

  #oldest(): KeyedCall | undefined {
    for (; this.#forgotten < this.#queue.length; this.#forgotten++) {
      const call = this.#byKey.get(this.#queue[this.#forgotten]!);
      if (call !== undefined) {
        return call;
      }
    }
    return undefined;
  }

  #remove(call: KeyedCall): void {
    this.#byKey.delete(call.key);
    this.#length -= lengthOf(call);
    const slot = parseSlotKey(call.key)?.slot;
    if (slot !== undefined && this.#bySlot.get(slot) === call) {
      this.#bySlot.delete(slot);
    }
  }
}

/** Gives each principal its own keys, so that one cannot get the outcomes of another. */
export function scopedKey(principal: Uint8Array, key: string): string {
  return `${principal.join()} ${key}`;
}

function lengthOf({ key, outcome }: KeyedCall): number {
  return KEY_OVERHEAD + key.length + outcome.length;
}
