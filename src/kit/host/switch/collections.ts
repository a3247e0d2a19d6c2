import { AeronError } from '../../../platform/mod.ts';
import { hashOf, kindOf } from '../../encoding/mod.ts';
import { storeOf, type TableStore } from '../../table/mod.ts';

/** An object with more keys is a dictionary: its keys are data, and not the names of fields. */
const MAX_FIELDS = 64;
/** Further collections, and deeper ones, count as values among the other fields. */
const MAX_COLLECTIONS = 200;
const MAX_DEPTH = 3;
const NAME = /^[\p{L}_$][\p{L}\p{N}_$-]{0,63}$/u;

export type Fields = Readonly<Record<string, unknown>>;

export interface Entry {
  /** In an array, the index. */
  readonly key: unknown;
  readonly value: unknown;
}

/** A part of a state that has rows. 'fields' has one, with everything that is in no other collection. */
export interface Collection {
  readonly path: string;
  readonly kind: 'table' | 'Map' | 'Set' | 'array' | 'object' | 'fields';
  readonly size: number;
  readonly isHidden: boolean;
  readonly store?: TableStore;
  readonly hash: number;
  at(rank: number): Entry;
  entries(): Iterable<Entry>;
  /** Missing unless the rows have keys. */
  find?(key: unknown): Entry | undefined;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && kindOf(value) === 'object';
}

export function isDictionary(keys: readonly string[]): boolean {
  return keys.length > MAX_FIELDS || !keys.every((key) => NAME.test(key));
}

/**
 * Divides a state into collections. The last one is 'fields'.
 * @param initials the initial states of this version and of the other one. An empty object in them is a dictionary.
 */
export function collectionsOf(state: unknown, initials: readonly unknown[], hidden: readonly string[]): Collection[] {
  const found: Collection[] = [];
  const divide = (value: unknown, steps: readonly string[], declared: readonly unknown[]): unknown => {
    const isTop = steps.length === 0;
    if (typeof value !== 'object' || value === null || steps.length > MAX_DEPTH || found.length >= MAX_COLLECTIONS) {
      return value;
    }
    const isHidden = steps.some((step) => hidden.includes(step));
    if (!isFields(value) || isUsedAsDictionary(value, isTop ? declared.slice(0, 1) : declared, isTop)) {
      const rows = rowsOf(value);
      if (rows === undefined) {
        return value;
      }
      found.push({ ...rows, path: isTop ? 'state' : steps.join('.'), isHidden, hash: hashOf(value, 0) });
      return undefined;
    }
    if (isHidden) {
      return value; // Its keys must not appear in a path.
    }
    const childrenAt = (key: string): unknown[] => declared.map((each) => (isFields(each) ? each[key] : undefined));
    return Object.fromEntries(
      Object.entries(value).map(([key, child]) => [key, divide(child, [...steps, key], childrenAt(key))]),
    );
  };
  const rest = divide(state, [], initials);
  return [...found, { ...listOf([rest]), kind: 'fields', path: '', isHidden: false, hash: hashOf(rest, 0) }];
}

function isUsedAsDictionary(value: Fields, declared: readonly unknown[], isTop: boolean): boolean {
  const keys = Object.keys(value);
  if (isTop && keys.some((key) => storeOf(value[key]) !== undefined)) {
    return false;
  }
  const known = declared.filter(isFields);
  return (
    known.some((each) => Object.keys(each).length === 0) ||
    isDictionary(isTop ? keys.filter((key) => !known.some((each) => Object.hasOwn(each, key))) : keys)
  );
}

type Rows = Omit<Collection, 'path' | 'isHidden' | 'hash'>;

function rowsOf(value: object): Rows | undefined {
  switch (kindOf(value)) {
    case 'table':
      return tableOf(storeOf(value)!);
    case 'array':
      return listOf(value as unknown[]);
    case 'map': {
      const map = value as Map<unknown, unknown>;
      return keyed('Map', [...map.keys()], map.has.bind(map), map.get.bind(map));
    }
    case 'set': {
      const set = value as Set<unknown>;
      return keyed('Set', [...set], set.has.bind(set), (element) => element);
    }
    case 'object': {
      const has = (key: unknown): boolean => typeof key !== 'object' && Object.hasOwn(value, String(key));
      return keyed('object', Object.keys(value), has, (key) => (value as Fields)[String(key)]);
    }
    default:
      return undefined;
  }
}

function listOf(values: readonly unknown[]): Rows {
  return ranked('array', values.length, (key) => ({ key, value: values[key] }));
}

function keyed(
  kind: Rows['kind'],
  keys: readonly unknown[],
  has: (key: unknown) => boolean,
  get: (key: unknown) => unknown,
): Rows {
  const entryOf = (key: unknown): Entry => ({ key, value: get(key) });
  return {
    ...ranked(kind, keys.length, (rank) => entryOf(keys[rank])),
    find: (key) => (has(key) ? entryOf(key) : undefined),
  };
}

function ranked(kind: Rows['kind'], size: number, at: Rows['at']): Rows {
  return {
    kind,
    size,
    at,
    *entries() {
      for (let rank = 0; rank < size; rank++) {
        yield at(rank);
      }
    },
  };
}

/** Returns a table of the state as it is now. */
export function collectionOf(store: TableStore, hidden: readonly string[]): Collection {
  return { ...tableOf(store), path: store.field!, isHidden: hidden.includes(store.field!), hash: store.hash };
}

function tableOf(store: TableStore): Rows {
  return {
    kind: 'table',
    size: store.size,
    store,
    at: (rank) => entryIn(store, store.rows(rank).next().value),
    *entries() {
      for (const row of store.rows()) {
        yield entryIn(store, row);
      }
    },
    find(key) {
      const values = Array.isArray(key) ? key : [key];
      try {
        const row = values.length === store.primary.fields.length && store.get(store.encodeKey(store.primary, values));
        return row ? { key, value: row } : undefined;
      } catch (error) {
        if (!AeronError.hasCode(error, 'INVALID_KEY')) {
          throw error;
        }
        return undefined;
      }
    },
  };
}

export function entryIn(store: TableStore, row: Fields): Entry {
  return { key: store.keyIn(row), value: row };
}
