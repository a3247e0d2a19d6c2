import { type FormatRule, MIN_STORED_ROWS, noteStoredRows, type StoredRow, ViewIterator } from '../encoding/mod.ts';
import type { Change } from './change.ts';
import type { Key } from './page.ts';
import { continueAfter, invalidRange, type Range, type RangeReader, type Span } from './range.ts';
import type { Row } from './row-codec.ts';
import type { TableStore } from './store.ts';
import { Place } from './tree.ts';

/** The heap that a decoded row takes besides its values, in bytes. */
const ROW_OVERHEAD = 100;
/** A query that reads more rows at once is more likely to sum them up than to return them. */
const MAX_STORED_ROWS = 10_000;
/** The estimated heap of a page, in bytes. Its rows then also fit into the result of a query. */
const MAX_PAGE_LENGTH = 32 * 1024 ** 2;

/** Connects a table to the call that uses it. */
export interface TableAccess extends RangeReader {
  /** The estimated heap that one array of rows may take, in bytes. */
  readonly maxReadLength: number;
  /** True in a query, whose result is likely to contain the rows that it reads. */
  readonly isReadOnly?: boolean;
  /** True if `onRead` has no effect. */
  readonly ignoresReads?: boolean;
  /** Throws if the table must not be used any more. */
  check(): void;
  /** @param rule one that the log format must have */
  checkWritable(rule?: FormatRule): void;
  apply(change: Change): void;
  /**
   * Sees each row that the caller gets, if it may have parts that cannot be frozen.
   * @param isRead false for the result of a write
   */
  onCopy?(key: Key, row: Row, isRead: boolean): void;
  /**
   * Sees what the caller has passed for a row of such a table, after `apply`.
   * @param isWhole whether it replaces the whole row
   */
  onWrite?(change: Change, given: unknown, isWhole: boolean): void;
}

/*
 * A long scan creates nothing from a literal. V8 may take one for long-lived during a garbage collection, and would then fill the
 * old generation with all further rows: see `Layout`.
 */
const NO_ROWS: readonly Row[] = [{}].slice(1);
const Yielded = function (this: IteratorYieldResult<Row>, value: Row): void {
  this.done = false;
  this.value = value;
} as unknown as { new (value: Row): IteratorYieldResult<Row>; prototype: object };
Yielded.prototype = Object.prototype;

/** Reads a range row by row, while the table may change. */
export class Scan extends ViewIterator<Row> {
  /** The number of unread rows, whatever the limit. */
  remaining: number = Infinity;
  private readonly store: TableStore;
  private readonly access: TableAccess;
  /** What is left of it. */
  private readonly range: Range;
  private readonly read: Span;
  private place: Place = new Place();
  private rank: number = 0;
  private taken: number = 0;
  private revision: number = -1;
  private lastKey: Key | undefined;

  constructor(store: TableStore, access: TableAccess, range: Range) {
    super();
    this.store = store;
    this.access = access;
    this.range = range;
    const start = range.isReverse ? range.high : range.low;
    this.read = { index: range.index, low: start, high: start };
    access.onRead(this.read, true);
  }

  next(): IteratorResult<Row, undefined> {
    const value = this.nextRows(1)[0];
    return value === undefined ? { done: true, value } : new Yielded(value);
  }

  override take(limit: number): IteratorObject<Row, undefined> {
    return this.access.rules?.scanHelpers === false ? (this.nextRows(limit) as never) : super.take(limit);
  }

  /**
   * Returns up to this number of further rows.
   * @param isUnread whether only the encoder gets the array, before the table changes. Its elements may then be stand-ins.
   * @param isPage whether the caller continues after the array, which may therefore end early
   */
  nextRows(most: number, isUnread: boolean = false, isPage: boolean = false): Row[] {
    const { store, range, read } = this;
    const wanted = Math.min(most, range.limit - this.taken);
    const rows: Row[] = most === 1 ? NO_ROWS.slice() : [];
    this.access.check();
    if (wanted > 0 && this.revision !== store.revision) {
      this.locate();
    }
    const endsEarly = isPage && this.access.rules?.shortPages === true;
    let room = wanted > 1 ? (endsEarly ? MAX_PAGE_LENGTH : this.access.maxReadLength) : Infinity;
    const count = Math.min(wanted, this.remaining);
    const isSent = this.access.isReadOnly === true && count >= MIN_STORED_ROWS && count <= MAX_STORED_ROWS;
    const stored: Array<StoredRow | undefined> | undefined = isSent ? [] : undefined;
    while (rows.length < wanted && this.remaining > 0) {
      const place = store.placeOfRow(range.index, this.advance());
      room -= ROW_OVERHEAD + 2 * place.page.lengthAt(place.slot);
      if (room < 0) {
        // A live query must run again when there are fewer rows.
        this.access.onRead(range, true);
        if (endsEarly) {
          this.retreat();
          break;
        }
        if (this.access.rules?.boundedRanges) {
          throw invalidRange(
            store,
            `it has ${Math.min(wanted, rows.length + 1 + this.remaining)} rows, and only ${rows.length} of them fit into one array; use scan(), count(), deleteRange() or a limit`,
          );
        }
        room = Infinity;
      }
      const { page, slot } = place;
      const unread =
        isSent && isUnread ? store.codec.storedRow(undefined, page.bytes, page.valueStart(slot)) : undefined;
      const row = (unread as Row | undefined) ?? store.rowAt(store.primary, place);
      rows.push(row);
      if (store.codec.hasUnfrozenParts && this.access.isReadOnly === false) {
        this.access.onCopy?.(page.keyAt(slot), row, true);
      }
      stored?.push(unread ?? store.codec.storedRow(row, page.bytes, page.valueStart(slot)));
    }
    if (stored !== undefined) {
      noteStoredRows(rows, stored, store);
    }
    this.taken += rows.length;
    this.lastKey = rows.length > 0 ? this.place.page.keyAt(this.place.slot) : this.lastKey;
    if (rows.length < wanted) {
      read.low = range.isReverse ? range.low : read.low;
      read.high = range.isReverse ? read.high : range.high;
    } else if (rows.length > 0) {
      read.low = range.isReverse ? this.lastKey! : read.low;
      read.high = range.isReverse ? read.high : `${this.lastKey}\0`;
    }
    return rows;
  }

  /** Ends the scan after `nextRows`. Returns the last key that was read if more rows follow it. */
  finishPage(): Key | undefined {
    const { index, low, high } = this.range;
    if (this.remaining === 0) {
      this.access.onRead({ index, low, high }, false);
      return undefined;
    }
    const { page, slot } = this.advance();
    const next = page.keyAt(slot);
    this.access.onRead({ index, low: next, high: `${next}\0` }, false);
    return this.lastKey;
  }

  private advance(): Place {
    const { place, range } = this;
    const step = range.isReverse ? -1 : 1;
    this.rank += step;
    this.remaining--;
    place.slot += step;
    return place.slot >= 0 && place.slot < place.page.count ? place : range.index.tree.seek(this.rank, place);
  }

  private retreat(): void {
    this.rank -= this.range.isReverse ? -1 : 1;
    this.remaining++;
    this.range.index.tree.seek(this.rank, this.place);
  }

  private locate(): void {
    const { range } = this;
    if (this.lastKey !== undefined) {
      continueAfter(range, this.lastKey);
    }
    const first = range.index.tree.rankOf(range.low);
    const end = Math.max(first, range.index.tree.rankOf(range.high));
    // Such a loop might never end, and a command cannot be interrupted.
    if (end - first > this.remaining) {
      throw invalidRange(
        this.store,
        'a loop has added a row ahead of itself; loop over the array that range() returns',
      );
    }
    this.remaining = end - first;
    this.rank = range.isReverse ? end : first - 1;
    this.place = new Place();
    this.revision = this.store.revision;
  }
}
