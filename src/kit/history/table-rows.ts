import { AeronError } from '../../platform/mod.ts';
import type { Key, TableStore } from '../table/mod.ts';

/** Encodes the first fields of a primary key; undefined if no row can have them. */
function prefixOf(store: TableStore, fields: readonly unknown[]): Key | undefined {
  try {
    return store.encodeKey(store.primary, fields);
  } catch (error) {
    if (!AeronError.hasCode(error, 'INVALID_KEY')) {
      throw error;
    }
    return undefined;
  }
}

/** Encodes a step of a path as a primary key; undefined if no row can have it. */
export function storedKey(store: TableStore, step: unknown): Key | undefined {
  const fields = Array.isArray(step) ? step : [step];
  return fields.length === store.primary.fields.length ? prefixOf(store, fields) : undefined;
}

/**
 * Yields the keys from a rank on, each with its rank. It reads no other rows.
 * @param search unless it is empty, the first field of a key must begin with this text, or be this number
 */
export function* keysFrom(store: TableStore, from: number, search: string): Generator<[rank: number, key: unknown]> {
  const { tree } = store.primary;
  for (const prefix of search === '' ? [''] : prefixesOf(store, search)) {
    const end = tree.rankOf(`${prefix}\xff`);
    let rank = Math.max(from, tree.rankOf(prefix));
    for (const rows = store.rows(rank); rank < end; rank++) {
      yield [rank, store.keyIn(rows.next().value)];
    }
  }
}

/** The result is in key order. An encoded string ends with a terminator, which longer ones do not share. */
function prefixesOf(store: TableStore, search: string): Key[] {
  return [
    /^-?\d+(\.\d+)?$/.test(search) ? prefixOf(store, [Number(search)]) : undefined,
    /^-?\d{1,100}$/.test(search) ? prefixOf(store, [BigInt(search)]) : undefined,
    prefixOf(store, [search])?.slice(0, -1),
  ].filter((prefix) => prefix !== undefined);
}
