import { show } from '../encoding/mod.ts';
import { END, NULL } from './keys.ts';
import type { Key } from './page.ts';
import { invalidRange, type Range } from './range.ts';
import type { Row } from './row-codec.ts';
import { Scan, type TableAccess } from './scan.ts';
import type { TableStore } from './store.ts';
import { Place } from './tree.ts';

const BATCH_SIZE = 64;

/**
 * Deletes the rows of a range, and returns their number.
 * @param options those of `range`, as the handler gave them
 * @throws AeronError INVALID_RANGE
 */
export function deleteRange(store: TableStore, access: TableAccess, range: Range, options: Row | undefined): number {
  checkBounds(store, range, options);
  const scan = new Scan(store, access, range);
  let count = 0;
  const nextBatch = (): Row[] => scan.nextRows(BATCH_SIZE, false, true);
  for (let rows = nextBatch(); rows.length > 0; rows = nextBatch()) {
    for (const row of rows) {
      // An index with `each` may name a row several times.
      const stored = store.versionAt(store.fieldsOf(store.primary, row));
      if (stored !== undefined) {
        access.apply(store.changeOf(stored, undefined));
        count++;
      }
    }
  }
  return count;
}

/** A read may ignore an undefined bound, and finds every number below any text. For a delete, both would be accidents. */
function checkBounds(store: TableStore, range: Range, options: Row | undefined): void {
  if (options === undefined) {
    throw invalidRange(store, 'deleteRange() has no options; to delete all rows, pass {}');
  }
  if ('offset' in options && options['offset'] === undefined) {
    throw invalidRange(store, 'offset of deleteRange() is undefined; pass a number, or leave it out');
  }
  const { index, prefix } = range;
  const field = index.fields[(options['prefix'] as unknown[] | undefined)?.length ?? 0]!;
  // Values sort by type first, so the first and the last row tell enough.
  const typesBetween = (low: Key, high: Key): string[] => {
    const [first, end] = [index.tree.rankOf(low), index.tree.rankOf(high)];
    const rows = (first < end ? [first, end - 1] : []).map((rank) =>
      store.entryAt(index, index.tree.seek(rank, new Place())),
    );
    return rows.filter((row) => row[field] !== null).map((row) => typeOf(row[field]));
  };
  for (const name of ['gt', 'gte', 'lt', 'lte'].filter((each) => each in options)) {
    const type = typeOf(options[name]);
    const stored = typesBetween(prefix + NULL + END, prefix + END);
    const other = (stored.includes(type) ? typesBetween(range.low, range.high) : stored).find((each) => each !== type);
    if (options[name] === undefined || other !== undefined) {
      const advice = other ? `pass a ${other}, as field '${field}' has` : 'pass a value, or leave it out';
      throw invalidRange(store, `${name} of deleteRange() is ${show(options[name])}; ${advice}`);
    }
  }
}

function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}
