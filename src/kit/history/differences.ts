import { areEqual } from '../encoding/mod.ts';
import { type CallNotes, NO_VALUE, type Places } from '../state/mod.ts';
import { differingRows, type Key, type Row, storeOf } from '../table/mod.ts';
import { selectBy } from './index-paths.ts';
import { type Path, pathTo } from './path.ts';
import { type Selection, storedKey } from './table-rows.ts';
import { containerOf, Hidden, isObject, keyIn, typeOf, Values } from './values.ts';

/** Receives a value that differs. A side on which it does not exist is NO_VALUE. */
export type OnDifference = (path: string, before: unknown, after: unknown) => void;

/** The number of elements by which a queue may have moved, and still be recognized. */
const MAX_SHIFT = 64;
const EVERYTHING = new Values();

/** Reports the smallest parts in which two values differ. The order of keys does not count. */
export function compare(values: Values, path: string, before: unknown, after: unknown, report: OnDifference): void {
  const type = typeOf(before);
  if (type === 'table' && typeOf(after) === 'table') {
    compareRows(values, path, [], after, changedRows(before, after), report);
    return;
  }
  const isComparable = type === typeOf(after) || (type === 'map' && typeOf(after) === 'table');
  if (!isComparable || !(type === 'array' || type === 'object' || type === 'map' || type === 'set')) {
    if (!isSame(before, after)) {
      report(path, before, after);
    }
    return;
  }
  if (type === 'array') {
    compareArrays(values, path, before as unknown[], after as unknown[], report);
    return;
  }
  for (const key of values.keys(before)) {
    const [old, now] = [values.child(before, key), values.child(after, key)];
    if (!isSame(old, now)) {
      compare(values, pathTo(path, before, key), old, now, report);
    }
  }
  for (const key of values.keys(after)) {
    if (values.child(before, key) === NO_VALUE) {
      report(pathTo(path, after, key), NO_VALUE, values.child(after, key));
    }
  }
}

type RowChange = readonly [key: unknown, before: unknown, after: unknown];

function* changedRows(before: unknown, after: unknown): Generator<RowChange> {
  const [a, b] = [storeOf(before)!, storeOf(after)!];
  for (const [old, now] of differingRows(a, b)) {
    if (!isSame(old, now)) {
      yield [old ? a.keyIn(old) : b.keyIn(now!), old ?? NO_VALUE, now ?? NO_VALUE];
    }
  }
}

/** Yields the rows of a table that a call has changed, in key order; only one of them if the rest of a path names it. */
function* writtenRows(table: unknown, notes: CallNotes, rest: Path): Generator<RowChange> {
  const store = storeOf(table)!;
  const replaced = notes.replaced.get(table as object)!;
  const keys = rest.length === 0 ? [...replaced.keys()].sort() : [storedKey(store, rest[0])];
  for (const key of keys.filter((each) => replaced.has(each))) {
    const [old, now] = [replaced.get(key), store.get(key as Key)];
    if (!isSame(old, now ?? NO_VALUE)) {
      yield [store.keyIn(now ?? (old as Record<string, unknown>)), old, now ?? NO_VALUE];
    }
  }
}

/** Keeps the changes to rows that were selected before the change or are after it. */
function* selectedRows(
  values: Values,
  table: unknown,
  selection: Selection | Hidden,
  changes: Iterable<RowChange>,
): Generator<RowChange> {
  if (selection instanceof Hidden) {
    return;
  }
  for (const [key, ...versions] of changes) {
    const isSelected = (row: unknown): boolean =>
      typeOf(values.asChild(table, key, row)) === 'object' && selection.hasPrefix(row as Row);
    if (versions.some(isSelected)) {
      yield [key, ...versions];
    }
  }
}

function compareRows(
  values: Values,
  text: string,
  rest: Path,
  table: unknown,
  rows: Iterable<RowChange>,
  report: OnDifference,
): void {
  for (const [key, old, now] of rows) {
    compareAt(
      values,
      pathTo(text, table, key),
      rest,
      values.asChild(table, key, old),
      values.asChild(table, key, now),
      report,
    );
  }
}

/** Reports insertions and removals as such, and not as changes of all elements that have moved. */
function compareArrays(values: Values, path: string, before: unknown[], after: unknown[], report: OnDifference): void {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && isSame(before[start], after[start])) {
    start++;
  }
  let tail = 0;
  while (start + tail < shorter && isSame(before.at(-1 - tail), after.at(-1 - tail))) {
    tail++;
  }
  const old = before.slice(start, before.length - tail);
  const now = after.slice(start, after.length - tail);
  const splice = (index: number, removed: unknown[], inserted: unknown[]) => {
    if (removed.length + inserted.length > 0) {
      const call = `${path === '' ? '' : '.'}splice(${start + index}, ${removed.length})`;
      report(path + call, removed.length === 0 ? NO_VALUE : removed, inserted.length === 0 ? NO_VALUE : inserted);
    }
  };
  const [left, right] = [shiftOf(old, now), shiftOf(now, old)];
  if (left > 0) {
    splice(0, old.slice(0, left), []);
    splice(old.length - left, [], now.slice(old.length - left));
  } else if (right > 0) {
    splice(0, [], now.slice(0, right));
    splice(now.length, old.slice(now.length - right), []);
  } else if (old.length === now.length) {
    old.forEach((element, index) => {
      if (!isSame(element, now[index])) {
        compare(values, pathTo(path, before, start + index), element, now[index], report);
      }
    });
  } else {
    splice(0, old, now);
  }
}

/** Returns the number of elements after which the greater part of one list is the beginning of another; otherwise 0. */
function shiftOf(list: readonly unknown[], other: readonly unknown[]): number {
  for (let shift = Math.max(1, list.length - other.length); shift <= MAX_SHIFT && 2 * shift < list.length; shift++) {
    if (list.every((element, index) => index < shift || isSame(element, other[index - shift]))) {
      return shift;
    }
  }
  return 0;
}

function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) {
    return true;
  }
  const type = typeOf(a);
  if (!isObject(a) || type !== typeOf(b)) {
    return false;
  }
  switch (type) {
    case 'hidden':
      return isSame((a as Hidden).value, (b as Hidden).value);
    case 'table':
      return changedRows(a, b).next().done === true;
    case 'date':
      return Object.is((a as Date).getTime(), (b as Date).getTime());
    case 'bytes':
      return areEqual(a as Uint8Array, b as Uint8Array);
    default: {
      const others = EVERYTHING.keys(b);
      for (const key of EVERYTHING.keys(a)) {
        if (others.next().done || !isSame(EVERYTHING.child(a, key), EVERYTHING.child(b, key))) {
          return false;
        }
      }
      return others.next().done === true;
    }
  }
}

/**
 * Reports what a committed call has changed at a path of the state, or below it. It compares only the places that the call
 * has written to, so the size of the state does not matter.
 */
export function changesOf(values: Values, state: unknown, notes: CallNotes, path: Path, report: OnDifference): void {
  const visit = ({ below }: Places, text: string, depth: number, old: unknown, now: unknown): void => {
    if (storeOf(now) !== undefined) {
      const steps = path.slice(depth);
      const selected = selectBy(values, now, steps);
      const rows = selected
        ? selectedRows(values, now, selected.rows, writtenRows(now, notes, []))
        : writtenRows(now, notes, steps);
      compareRows(values, text, selected?.rest ?? steps.slice(1), now, rows, report);
      return;
    }
    if (now instanceof Hidden && storeOf(now.value) !== undefined) {
      const rows = [...writtenRows(now.value, notes, [])];
      const side = (index: 1 | 2): Hidden =>
        new Hidden(rows.map((row) => (row[index] === NO_VALUE ? row[0] : row[index])));
      compareAt(values, text, path.slice(depth), side(1), side(2), report);
      return;
    }
    if (below === undefined || now instanceof Hidden) {
      compareAt(values, text, path.slice(depth), earlier(old, notes), now, report);
      return;
    }
    const replaced = notes.replaced.get(now as object);
    for (const key of depth < path.length ? [keyIn(now, path[depth])] : [...below.keys()].reverse()) {
      const place = below.get(key);
      if (place !== undefined) {
        const child = values.child(now, key);
        const oldChild = replaced?.has(key) ? values.asChild(now, key, replaced.get(key)) : child;
        visit(place, pathTo(text, now, key), depth + 1, oldChild, child);
      }
    }
  };
  visit(notes.places, '', 0, state, state);
}

function compareAt(values: Values, text: string, rest: Path, old: unknown, now: unknown, report: OnDifference): void {
  if (rest.length === 0) {
    compare(values, text, old, now, report);
    return;
  }
  const childOf = (container: unknown) => values.child(container, keyIn(container, rest[0]));
  const container = childOf(now) === NO_VALUE ? old : now;
  const below = pathTo(text, container, keyIn(container, rest[0]));
  compareAt(values, below, rest.slice(1), childOf(old), childOf(now), report);
}

/** Returns a stored value as it was before a call. It shares the parts that have not changed. */
function earlier(value: unknown, notes: CallNotes): unknown {
  if (value instanceof Hidden) {
    return new Hidden(earlier(value.value, notes));
  }
  if (!isObject(value) || !notes.changed.has(value)) {
    return value;
  }
  const stored = notes.copies.get(value) ?? value;
  const type = typeOf(stored);
  if (type === 'date' || type === 'bytes') {
    return stored;
  }
  if (stored !== value) {
    return (stored as unknown[]).map((element) => earlier(element, notes));
  }
  const entries = new Map<unknown, unknown>(
    type === 'object' ? Object.entries(stored) : (stored as Set<unknown>).entries(),
  );
  for (const [key, old] of notes.replaced.get(value) ?? []) {
    if (old === NO_VALUE) {
      entries.delete(key);
    } else {
      entries.set(key, old);
    }
  }
  return containerOf(
    type,
    Array.from(entries, ([key, child]) => [earlier(key, notes), earlier(child, notes)]),
  );
}
