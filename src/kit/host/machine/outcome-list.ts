import { type CallRemark, encode, hashOfBytes, OutcomeCode } from '../../encoding/mod.ts';

/** The usual maximum length of an outcome, used for the initial capacity of a list. */
const USUAL_LENGTH = 32;
const MAX_INITIAL_LENGTH = 4096;
/** Room for a stamp, which would otherwise double the buffer of a long result. */
const ELEMENT_LENGTH = 9;

/**
 * The encoded outcomes of the calls of one message, concatenated. Creating an array for each outcome would take
 * longer than encoding it.
 */
export class OutcomeList implements Iterable<Uint8Array> {
  #bytes: Uint8Array;
  /** The end of each outcome in the buffer. */
  readonly #ends: number[] = [];
  /** By index. They are not part of the outcomes, which are replicated. */
  #remarks: Map<number, CallRemark> | undefined;

  /** @param count the expected number of outcomes */
  constructor(count = 1) {
    this.#bytes = new Uint8Array(Math.min(count * USUAL_LENGTH, MAX_INITIAL_LENGTH));
  }

  static of(...outcomes: readonly Uint8Array[]): OutcomeList {
    const list = new OutcomeList();
    for (const outcome of outcomes) {
      list.add(outcome);
    }
    return list;
  }

  get length(): number {
    return this.#ends.length;
  }

  add(source: Uint8Array, start = 0, end = source.length): void {
    const from = this.#startOf(this.length);
    const length = end - start;
    if (from + length > this.#bytes.length) {
      this.#resize(Math.max(from + length + ELEMENT_LENGTH, 2 * this.#bytes.length));
    }
    if (length <= USUAL_LENGTH) {
      for (let i = 0; i < length; i++) {
        this.#bytes[from + i] = source[start + i]!;
      }
    } else {
      this.#bytes.set(source.subarray(start, end), from);
    }
    this.#ends.push(from + length);
  }

  /** Appends an encoded element to the last outcome. */
  extendLast(element: Uint8Array): void {
    const last = this.length - 1;
    this.#bytes[this.#startOf(last)]!++; // The first byte of a short array contains its length.
    this.add(element);
    this.#ends[last] = this.#ends.pop()!;
  }

  /** Replaces the last outcome. `replace` may keep the one that it gets. */
  replaceLast(replace: (outcome: Uint8Array) => Uint8Array): void {
    const last = this.length - 1;
    // A view saves copying, but retains the whole buffer.
    const fillsBuffer = this.lengthOf(last) > 0.9 * this.#bytes.length;
    const outcome = replace(fillsBuffer ? this.joined(last, last + 1) : this.at(last));
    this.removeFrom(last);
    this.add(outcome);
  }

  remarkOnLast(remark: CallRemark): void {
    this.#remarks = (this.#remarks ?? new Map()).set(this.length - 1, remark);
  }

  /** Returns the outcomes as a client gets them. */
  withRemarks(): OutcomeList {
    if (this.#remarks === undefined) {
      return this;
    }
    const sent = new OutcomeList(this.length);
    for (let i = 0; i < this.length; i++) {
      const [start, remark] = [this.#startOf(i), this.#remarks.get(i)];
      sent.add(this.#bytes, start, this.#ends[i]);
      if (remark !== undefined && this.#bytes[start + 1] !== OutcomeCode.UNKNOWN) {
        sent.extendLast(encode(remark));
      }
    }
    return sent;
  }

  /** Removes an outcome and all later ones, and releases their memory. */
  removeFrom(index: number): void {
    if (index < this.length) {
      this.#resize(this.#startOf(index));
      this.#ends.length = index;
    }
  }

  /** Returns a copy of an outcome. */
  at(index: number): Uint8Array {
    return this.#bytes.slice(this.#startOf(index), this.#ends[index]);
  }

  /** The total length of the outcomes from `start` (inclusive) to `end` (exclusive), in bytes. */
  lengthOf(start: number, end = start + 1): number {
    return this.#startOf(end) - this.#startOf(start);
  }

  /** Adds the last outcome to a hash. */
  hashOfLast(hash: number): number {
    const last = this.length - 1;
    return hashOfBytes(this.#bytes, this.#startOf(last), this.#ends[last]!, hash);
  }

  /** Returns a view of the outcomes from `start` (inclusive) to `end` (exclusive). */
  joined(start: number, end: number): Uint8Array {
    return this.#bytes.subarray(this.#startOf(start), this.#startOf(end));
  }

  *[Symbol.iterator](): Generator<Uint8Array> {
    for (let i = 0; i < this.length; i++) {
      yield this.at(i);
    }
  }

  #startOf(index: number): number {
    return index === 0 ? 0 : this.#ends[index - 1]!;
  }

  #resize(length: number): void {
    const bytes = new Uint8Array(length);
    bytes.set(this.#bytes.subarray(0, length));
    this.#bytes = bytes;
  }
}
