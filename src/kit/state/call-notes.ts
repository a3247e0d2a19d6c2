import { type Change, differingRows, TableStore } from '../table/mod.ts';
import { ArrayNode } from './array-node.ts';
import { CopyNode } from './copy-node.ts';
import type { EntriesNode } from './entries-node.ts';
import { TableNode } from './table-node.ts';
import { KEPT, type Note, type TrackedNode, type Transaction } from './transaction.ts';

/** The earlier value of a key that did not exist. */
export const NO_VALUE = Symbol('no value');

/** Places in the state, as a tree of their keys. At a leaf, anything may have changed. */
export interface Places {
  /** Undefined for a leaf. */
  below: Map<unknown, Places> | undefined;
}

/** What a call has changed. After the commit and until the next call, it shows what the stored objects were before. */
export interface CallNotes {
  readonly places: Places;
  /** The stored objects in which anything has changed, at any depth. */
  readonly changed: ReadonlySet<object>;
  /** The earlier values of the keys that have changed in a stored object. For a table, rows by their encoded keys. */
  readonly replaced: ReadonlyMap<object, ReadonlyMap<unknown, unknown>>;
  /** Shallow copies of the earlier content of dates, bytes, and arrays whose elements have moved. */
  readonly copies: ReadonlyMap<object, object>;
}

/**
 * Whether a transaction may have changed the value at a path. It does little, because it sees each call of a log.
 * @param path keys of objects and Maps, indexes and elements
 */
export function mayChange(transaction: Transaction, path: readonly unknown[]): boolean {
  for (let note = transaction.lastNote; note !== undefined; note = note.before) {
    if (depthBelow(note.node, note.key, path) >= 0) {
      return true;
    }
  }
  return transaction.unfinished?.some((node) => node instanceof CopyNode && depthOf(node, path) >= 0) === true;
}

/** Returns the depth of a node on a path; Infinity if it may be below its end, and -1 if it is elsewhere. */
function depthOf({ parent, key }: TrackedNode, path: readonly unknown[]): number {
  return parent === undefined ? 0 : depthBelow(parent, key, path);
}

function depthBelow(node: TrackedNode, key: unknown, path: readonly unknown[]): number {
  const depth = depthOf(node, path);
  if (depth < 0) {
    return -1;
  }
  if (depth >= path.length || typeof key === 'object') {
    return Infinity;
  }
  return String(node.hashedKey(key)) === String(path[depth]) ? depth + 1 : -1;
}

/** Collects the notes of a transaction that is about to be committed. */
export function notesOf(transaction: Transaction): CallNotes {
  const places: Places = { below: new Map() };
  const changed = new Set<object>();
  const replaced = new Map<object, Map<unknown, unknown>>();
  const copies = new Map<object, object>();
  const placeOf = (node: TrackedNode): Places => {
    changed.add(node.source);
    return node.parent === undefined ? places : placeBelow(placeOf(node.parent), node.parent, node.key);
  };
  const moved = new Set<TrackedNode>();
  // The list begins with the last note, so the first one of a key is what remains.
  for (let note = transaction.lastNote; note !== undefined; note = note.before) {
    const { node } = note;
    const values = replaced.get(node.source) ?? new Map();
    replaced.set(node.source, values);
    const place = placeOf(node);
    for (const [key, value] of node instanceof TableNode ? earlierRows(node, note) : [[note.key, earlierValue(note)]]) {
      placeBelow(place, node, key).below = undefined;
      values.set(key, value);
    }
    if (node instanceof ArrayNode && typeof note.key === 'object') {
      moved.add(node);
    }
  }
  for (const node of transaction.unfinished ?? []) {
    const { source } = node;
    if (node instanceof ArrayNode) {
      moved.add(node); // It has had holes.
    } else if (node.isChangedInPlace()) {
      placeOf(node).below = undefined;
      copies.set(source, source instanceof Uint8Array ? source.slice() : new Date(source as Date));
    }
  }
  for (const node of moved) {
    placeOf(node).below = undefined;
    replaced.delete(node.source);
    copies.set(node.source, earlierElements(transaction, node));
  }
  return { places, changed, replaced, copies };
}

/** Adds a key to a place. A key that is an object has no path, so its whole collection counts as changed. */
function placeBelow(place: Places, node: TrackedNode, key: unknown): Places {
  if (typeof key === 'object' && key !== null) {
    place.below = undefined;
  }
  if (place.below === undefined) {
    return place;
  }
  const step = node instanceof ArrayNode ? Number(node.hashedKey(key)) : key;
  const below = place.below.get(step) ?? { below: new Map() };
  place.below.set(step, below);
  return below;
}

/** Yields the rows that a note replaces, by their encoded keys. */
function* earlierRows({ store }: TableNode, { old }: Note): Generator<[key: unknown, row: unknown]> {
  if (old instanceof TableStore) {
    for (const [before, after] of differingRows(old, store)) {
      yield [store.fieldsOf(store.primary, (before ?? after)!), before ?? NO_VALUE];
    }
  } else {
    const { before, after } = old as Change;
    yield [(before ?? after)!.keys[0], before?.row ?? NO_VALUE];
  }
}

function earlierValue({ node, key, old }: Note): unknown {
  if (old === KEPT) {
    return (node as EntriesNode).storedAt(key, NO_VALUE);
  }
  return typeof old === 'symbol' ? NO_VALUE : old;
}

/** Rolls a copy of an array back. */
function earlierElements(transaction: Transaction, node: TrackedNode): unknown[] {
  const copy = new ArrayNode(transaction, (node.source as unknown[]).slice(), undefined, undefined);
  for (let note = transaction.lastNote; note !== undefined; note = note.before) {
    if (note.node === node) {
      copy.undo(note.key, note.old);
    }
  }
  return copy.source;
}
