import { show } from '../encoding/mod.ts';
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
  for (let rows = scan.take(BATCH_SIZE); rows.length > 0; rows = scan.take(BATCH_SIZE)) {
    for (const row of rows) {
      access.apply(store.changeOf(store.versionAt(store.fieldsOf(store.primary, row)), undefined));
    }
    count += rows.length;
  }
  return count;
}

/** A read may ignore an undefined bound, and finds every number below any text. For a delete, both would be accidents. */
function checkBounds(store: TableStore, { index, low, high }: Range, options: Row | undefined): void {
  if (options === undefined) {
    throw invalidRange(store, 'deleteRange() has no options; to delete all rows, pass {}');
  }
  const field = index.fields[(options['prefix'] as unknown[] | undefined)?.length ?? 0]!;
  const [first, end] = [index.tree.rankOf(low), index.tree.rankOf(high)];
  const ends =
    first < end ? [first, end - 1].map((rank) => store.rowAt(index, index.tree.seek(rank, new Place()))) : [];
  for (const name of ['gt', 'gte', 'lt', 'lte'].filter((each) => each in options)) {
    const bound = options[name];
    const other = ends.find((row) => row[field] !== null && typeOf(row[field]) !== typeOf(bound));
    if (bound === undefined || other !== undefined) {
      const advice = other
        ? `pass a ${typeOf(other[field])}, as field '${field}' has`
        : 'pass a value, or leave it out';
      throw invalidRange(store, `${name} of deleteRange() is ${show(bound)}; ${advice}`);
    }
  }
}

function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1);
}
