import { AeronError } from '../../platform/mod.ts';
import { checkNames } from '../definition/mod.ts';
import { hashOf, type LogRules, show } from '../encoding/mod.ts';
import { END, isUnordered, MAX_KEY_LENGTH, NULL } from './keys.ts';
import type { Key } from './page.ts';
import { isRow } from './row-schema.ts';
import type { Index, TableStore } from './store.ts';
import { Place } from './tree.ts';

/** The keys of an index from `low` up to, but not including, `high`. */
export interface Span {
  readonly index: Index;
  low: Key;
  high: Key;
}

/** The call that reads a range. */
export interface RangeReader {
  /** Undefined outside of calls. */
  readonly rules?: LogRules;
  /**
   * Records what a live query depends on. The span may still grow during the call.
   * @param readsRows false if only the presence of keys counts
   */
  onRead(span: Span, readsRows: boolean): void;
}

export interface Range extends Span {
  readonly prefix: Key;
  readonly isReverse: boolean;
  readonly limit: number;
}

const EARLIER_OPTIONS = { prefix: 0, gt: 0, gte: 0, lt: 0, lte: 0, reverse: 0, limit: 0, after: 0 };
const OPTIONS = { ...EARLIER_OPTIONS, offset: 0 };
const CHECK_LENGTH = 8;
const MAX_CURSOR_LENGTH = CHECK_LENGTH + 4 * MAX_KEY_LENGTH;

/**
 * Converts the options of a handler. It is strict, because a condition that was ignored would disclose other rows.
 * @throws AeronError INVALID_RANGE, INVALID_KEY; Rejection INVALID_CURSOR
 */
export function rangeOf(
  store: TableStore,
  index: Index,
  access: RangeReader,
  options: unknown = {},
  defaultLimit: number = Infinity,
): Range {
  if (!isRow(options)) {
    throw invalidRange(store, 'its options are not an object; write { prefix: [value] }');
  }
  const { rules } = access;
  const hasOffset = rules === undefined || rules.tableAdditions;
  checkNames('a range', options, hasOffset ? OPTIONS : EARLIER_OPTIONS, 'INVALID_RANGE');
  const { prefix: values, gt, gte, lt, lte, reverse, limit = defaultLimit, after, offset = 0 } = options;
  const { fields } = index;
  const hasUpper = lt !== undefined || lte !== undefined;
  const hasLower = gt !== undefined || gte !== undefined;
  const most = fields.length - (hasUpper || hasLower ? 1 : 0);
  const given = 'prefix' in options ? values : [];
  if (!Array.isArray(given) || given.length > most) {
    throw invalidRange(store, `prefix must be an array with at most ${most} of the fields ${fields.join(', ')}`);
  }
  checkCount(store, 'limit', limit);
  checkCount(store, 'offset', offset);
  const prefix = store.encodeKey(index, given, rules);
  // As in SQL, null is not less than anything: `lt: now` must not find the rows that never expire.
  const low = hasUpper && !hasLower ? prefix + NULL + END : prefix;
  const range: Range = { index, prefix, low, high: prefix + END, isReverse: Boolean(reverse), limit };
  // NaN has no place in the order, so it is a mistake in a bound.
  const bound = (value: unknown, suffix: Key): Key | undefined =>
    value === undefined
      ? undefined
      : store.extendKey(prefix, fields[given.length]!, value, isUnordered(value) ? undefined : rules) + suffix;
  narrow(range, bound(gt, END), bound(lt, ''));
  narrow(range, bound(gte, ''), bound(lte, END));
  if (after !== undefined && after !== null) {
    const key = keyOfCursor(store, range, after);
    if (key === undefined) {
      throw store.rejection(
        'INVALID_CURSOR',
        index,
        'got a cursor that is not from this range; start again without one',
      );
    }
    continueAfter(range, key);
  }
  if (offset > 0) {
    // Which rows follow depends on the keys of the skipped ones.
    access.onRead(skip(range, offset), false);
  }
  return range;
}

function checkCount(store: TableStore, name: string, count: unknown): asserts count is number {
  if (typeof count !== 'number' || Math.floor(count) !== count || count < 0) {
    throw invalidRange(store, `${name} is ${show(count)}; use an integer from 0`);
  }
}

/** Removes the first entries of a range without reading them. Returns what it has removed. */
function skip(range: Range, count: number): Span {
  const { index, low, high, isReverse } = range;
  const [first, end] = [index.tree.rankOf(low), index.tree.rankOf(high)];
  if (count > end - first) {
    range.high = low;
    return { index, low, high };
  }
  const { page, slot } = index.tree.seek(isReverse ? end - count : first + count - 1, new Place());
  continueAfter(range, page.keyAt(slot));
  return isReverse ? { index, low: range.high, high } : { index, low, high: range.low };
}

/** Removes a key and those before it, in the direction of the range. */
export function continueAfter(range: Range, key: Key): void {
  narrow(range, range.isReverse ? undefined : `${key}\0`, range.isReverse ? key : undefined);
}

/**
 * A cursor is the key of a row after the prefix, and a checksum that detects mistakes. It needs no signature: whatever it
 * says, it can only narrow the range that the handler has chosen.
 */
export function cursorAt(store: TableStore, { index, prefix, isReverse }: Range, key: Key): string {
  const check = hashOf([store.field, store.primary.fields, index.fields, isReverse, prefix, key], 0) >>> 0;
  let cursor = check.toString(16).padStart(CHECK_LENGTH, '0');
  for (let i = prefix.length; i < key.length; i++) {
    cursor += key.charCodeAt(i).toString(16).padStart(2, '0');
  }
  return cursor;
}

export function invalidRange({ title }: TableStore, problem: string): AeronError {
  return new AeronError('INVALID_RANGE', `invalid range of ${title}: ${problem}`);
}

function keyOfCursor(store: TableStore, range: Range, cursor: unknown): Key | undefined {
  if (typeof cursor !== 'string' || cursor.length > MAX_CURSOR_LENGTH) {
    return undefined;
  }
  let key = range.prefix;
  for (let i = CHECK_LENGTH; i < cursor.length; i += 2) {
    key += String.fromCharCode(Number.parseInt(cursor.slice(i, i + 2), 16) & 0xff);
  }
  return cursorAt(store, range, key) === cursor ? key : undefined;
}

function narrow(span: Span, low: Key = span.low, high: Key = span.high): void {
  span.low = low > span.low ? low : span.low;
  span.high = high < span.high ? high : span.high;
}
