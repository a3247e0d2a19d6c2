import { areEqual, decode, difference, show } from '../encoding/mod.ts';
import { END } from './keys.ts';
import type { Key, Page } from './page.ts';
import type { Row } from './row-codec.ts';
import { loadTables, type StoredTable, type Tables, tablesIn } from './state-tables.ts';
import type { TableStore } from './store.ts';
import { Place } from './tree.ts';

/** Walks through the rows of a table, and decodes only those that are taken. */
class Walk {
  readonly place: Place = new Place();
  readonly #store: TableStore;
  #rank: number = 0;

  constructor(store: TableStore) {
    this.#store = store;
    this.skip(0);
  }

  get key(): Key {
    return this.#rank < this.#store.size ? this.place.page.keyAt(this.place.slot) : END;
  }

  get bytes(): Uint8Array {
    const { page, slot } = this.place;
    return page.bytes.subarray(page.valueStart(slot), page.valueEnd(slot));
  }

  take(): Row {
    const row = this.#store.rowAt(this.#store.primary, this.place);
    this.skip(1);
    return row;
  }

  skip(count: number): void {
    this.#rank += count;
    this.place.slot += count;
    if (this.place.slot >= this.place.page.count && this.#rank < this.#store.size) {
      this.#store.primary.tree.seek(this.#rank, this.place);
    }
  }
}

/** Yields the rows that may differ between two tables, paired by key. Shared pages and equal bytes are passed over. */
export function* differingRows(mine: TableStore, other: TableStore): Generator<[Row | undefined, Row | undefined]> {
  if (mine.size === other.size && mine.hash === other.hash) {
    return;
  }
  const hasSameShapes = mine.codec.shapes.every(
    (shape, i) => JSON.stringify(shape) === JSON.stringify(other.codec.shapes[i] ?? shape),
  );
  const [a, b] = [new Walk(mine), new Walk(other)];
  for (let left = a.key, right = b.key; left !== END || right !== END; left = a.key, right = b.key) {
    if (left === right && hasSameShapes && areEqual(a.bytes, b.bytes)) {
      const count = a.place.page === b.place.page ? a.place.page.count - a.place.slot : 1;
      a.skip(count);
      b.skip(count);
    } else {
      yield [left <= right ? a.take() : undefined, right <= left ? b.take() : undefined];
    }
  }
}

/** An encoded snapshot. Without its pages, a difference names the table instead of the row. */
export interface ComparedSnapshot {
  readonly bytes: Uint8Array;
  readonly pages?: readonly Page[] | undefined;
}

interface Content {
  readonly tables?: readonly StoredTable[];
}

/** Describes the first difference between two snapshots of a service; undefined if they are equal. */
export function snapshotDifference(mine: ComparedSnapshot, other: ComparedSnapshot): string | undefined {
  const [a, b] = [decode(mine.bytes) as Content, decode(other.bytes) as Content];
  const load = ({ tables = [] }: Content, pages: readonly Page[]): Tables => tablesIn(loadTables({}, tables, pages));
  for (const { field, size, hash } of a.tables ?? []) {
    const theirs = b.tables?.find((each) => each.field === field);
    if (theirs !== undefined && (theirs.size !== size || theirs.hash !== hash)) {
      const row =
        mine.pages && other.pages && rowDifference(load(a, mine.pages).get(field)!, load(b, other.pages).get(field)!);
      return (
        row ?? `state.${field} has ${size} rows with hash ${hash} instead of ${theirs.size} with hash ${theirs.hash}`
      );
    }
  }
  return difference(a, b, '')?.slice(1);
}

function rowDifference(mine: TableStore, other: TableStore): string | undefined {
  for (const [a, b] of differingRows(mine, other)) {
    const found = difference(a, b, `state.${mine.field}.get(${show(mine.keyIn((a ?? b)!))})`);
    if (found !== undefined) {
      return found;
    }
  }
  return undefined;
}
