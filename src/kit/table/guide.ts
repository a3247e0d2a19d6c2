import type { Key } from './page.ts';

/** The number of bytes that fit into a number. */
const HEAD_LENGTH = 6;

/**
 * Searches sorted keys by an array of numbers: their first bytes after a common prefix. Comparing the strings themselves would
 * miss the processor's cache at each step. It is valid until the keys change.
 */
export class Guide {
  /** How far the key of the last `find` lies from its bound toward the next one, from 0 to 1. Negative if that is unknown. */
  share: number = -1;
  private readonly bounds: readonly Key[];
  private readonly prefix: readonly number[];
  private readonly heads: number[] = [0];

  /** @param bounds the first one counts as lower than any key */
  constructor(bounds: readonly Key[]) {
    const [first, last] = [bounds[1] ?? '', bounds.at(-1)!];
    let length = 0;
    while (length < first.length && first[length] === last[length]) {
      length++;
    }
    this.bounds = bounds;
    this.prefix = Array.from({ length }, (_, i) => first.charCodeAt(i));
    for (let i = 1; i < bounds.length; i++) {
      this.heads.push(headOf(bounds[i]!, length));
    }
  }

  /** Returns the index of the last bound that is not above a key. @param codes begins with its bytes */
  find(key: Key, codes: Uint8Array): number {
    const { bounds, prefix, heads } = this;
    const { length } = key;
    for (let i = 0; i < prefix.length; i++) {
      const order = i < length ? codes[i]! - prefix[i]! : -1;
      if (order !== 0) {
        this.share = -1;
        return order < 0 ? 0 : heads.length - 1;
      }
    }
    let head = 0;
    for (let i = prefix.length; i < prefix.length + HEAD_LENGTH; i++) {
      head = head * 256 + (i < length ? codes[i]! : 0);
    }
    let low = 0;
    for (let high = heads.length; high - low > 1;) {
      const middle = (low + high) >> 1;
      if (head === heads[middle] ? key < bounds[middle]! : head < heads[middle]!) {
        high = middle;
      } else {
        low = middle;
      }
    }
    const width = low > 0 && low + 1 < heads.length ? heads[low + 1]! - heads[low]! : 0;
    this.share = width > 0 ? (head - heads[low]!) / width : -1;
    return low;
  }
}

function headOf(key: Key, start: number): number {
  let head = 0;
  for (let i = start; i < start + HEAD_LENGTH; i++) {
    head = head * 256 + (i < key.length ? key.charCodeAt(i) : 0);
  }
  return head;
}
