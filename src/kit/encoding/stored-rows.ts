import { ARRAY, BYTES, MAP, TAG, TEXT } from './format.ts';
import type { Layout } from './layout.ts';

/** For shorter arrays, the bookkeeping costs more than it saves. */
export const MIN_STORED_ROWS = 4;
const MAX_ARRAYS = 4;

/** A frozen row, and where `encodeFields` has written its values. */
export interface StoredRow {
  /** Undefined if no handler can see the row. It is then not decoded, and this object takes its place in the array. */
  readonly row: Readonly<Record<string, unknown>> | undefined;
  readonly layout: Layout;
  readonly bytes: Uint8Array;
  readonly start: number;
}

interface Origin {
  readonly array: object;
  readonly rows: readonly (StoredRow | undefined)[];
  readonly table: { readonly revision: number };
  readonly revision: number;
}

/** The latest arrays of the running query. A WeakMap would keep their rows through a garbage collection. */
let origins: Origin[] = [];

/** Lets the encoder copy the bytes of the rows that are still at their place in an array, until the table changes. */
export function noteStoredRows(array: object, rows: Origin['rows'], table: Origin['table']): void {
  origins = [...origins.slice(1 - MAX_ARRAYS), { array, rows, table, revision: table.revision }];
}

export function forgetStoredRows(): void {
  if (origins.length > 0) {
    origins = [];
  }
}

export function storedRowsOf(array: object): Origin['rows'] | undefined {
  for (const origin of origins) {
    if (origin.array === array && origin.revision === origin.table.revision) {
      return origin.rows;
    }
  }
  return undefined;
}

/**
 * Returns the end of a valid item. It is `~end` if the item has bytes or a tag, because a handler can change a decoded date, Map,
 * Set or byte array.
 */
export function endOfFrozen(bytes: Uint8Array, start: number): number {
  let at = start;
  let isFrozen = true;
  for (let items = 1; items > 0; items--) {
    const head = bytes[at++]!;
    const major = head & 0xe0;
    let count = head & 0x1f;
    if (count >= 24) {
      const end = at + (1 << (count - 24));
      // A length in a row fits into the last three bytes, and the value of a number is not needed.
      count =
        count === 24
          ? bytes[at]!
          : (count === 25 ? 0 : bytes[end - 3]! << 16) | (bytes[end - 2]! << 8) | bytes[end - 1]!;
      at = end;
    }
    if (major === TEXT || major === BYTES) {
      at += count;
    } else {
      items += major === ARRAY ? count : major === MAP ? 2 * count : major === TAG ? 1 : 0;
    }
    isFrozen &&= major !== BYTES && major !== TAG;
  }
  return isFrozen ? at : ~at;
}
