import { hashOfFields, hashVersions, type Layout } from '../encoding/mod.ts';
import type { Key } from './page.ts';
import type { EncodedFields, Row } from './row-codec.ts';

/*
 * These objects live until their call ends, so in a bulk load they survive a garbage collection. V8 would then allocate all later
 * ones of the same literal or `new Array` in the old generation, which makes ordinary calls 40 % slower. It does not do that for
 * instances of classes, or for the results of `slice` and `map`.
 */

const hashes = new Int32Array(2);

/** One version of a row, for the time of a call. Only `row` is ever given to a handler, and is frozen then. */
export class Version implements EncodedFields {
  readonly layout: Layout;
  readonly values: readonly unknown[];
  readonly bytes: Uint8Array;
  /** Its key in each index of the table, or its packed keys: see `each.ts`. */
  readonly keys: readonly Key[];
  private made: Row | undefined = undefined;

  constructor({ layout, values, bytes }: EncodedFields, keys: readonly Key[]) {
    this.layout = layout;
    this.values = values;
    this.bytes = bytes;
    this.keys = keys;
  }

  get row(): Row {
    this.made ??= this.layout.make(this.values);
    return this.made;
  }
}

/** A write that has passed all checks, with what is needed to undo it. */
export class Change {
  readonly before: Version | undefined;
  readonly after: Version | undefined;
  /** The hash of the table before the write, and after it. */
  readonly oldHash: number;
  readonly newHash: number;
  /** The hash of `after`. */
  readonly rowHash: number | undefined;
  readonly oldShapeCount: number;

  constructor(before: Version | undefined, after: Version | undefined, oldHash: number, oldShapeCount: number) {
    if (before !== undefined && before.layout === after?.layout) {
      hashVersions(before.layout, before.values, after.values, hashes);
    } else {
      hashes[0] = before === undefined ? 0 : hashOfFields(before.layout, before.values, 0);
      hashes[1] = after === undefined ? 0 : hashOfFields(after.layout, after.values, 0);
    }
    this.before = before;
    this.after = after;
    this.oldHash = oldHash;
    this.newHash = (oldHash - spread(hashes[0]!) + spread(hashes[1]!)) | 0;
    this.rowHash = after && spread(hashes[1]!);
    this.oldShapeCount = oldShapeCount;
  }
}

/** Without this step, the sum would often miss that two rows have swapped a value. It leaves 0 as it is. */
function spread(hash: number): number {
  return Math.imul(hash ^ (hash >>> 15), 0x85eb_ca6b) ^ (hash >>> 7);
}
