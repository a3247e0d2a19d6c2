import { AeronError } from '../../platform/mod.ts';
import { Rejection } from '../definition/mod.ts';
import { emptyCopy, fillCopy, TABLE } from '../encoding/mod.ts';
import { repairedSizes } from './index-sizes.ts';
import { Page } from './page.ts';
import type { Shape } from './row-codec.ts';
import { isRow } from './row-schema.ts';
import { type IndexSpec, TableStore } from './store.ts';
import { Tree } from './tree.ts';
import { viewOf } from './views.ts';

/** The tables of a state, by field. */
export type Tables = ReadonlyMap<string, TableStore>;

/** A table in a snapshot. The pages of its indexes follow the encoded state, in this order. */
export interface StoredTable {
  readonly field: string;
  /** An index has a size of its own if it has `each`, or stale entries: see `index-sizes.ts`. */
  readonly indexes: ReadonlyArray<IndexSpec & { readonly size?: number }>;
  readonly shapes: readonly Shape[];
  readonly size: number;
  readonly hash: number;
}

/** Returns undefined unless the value is a table. */
export function storeOf(value: unknown): TableStore | undefined {
  return typeof value === 'object' && value !== null ? (value as { [TABLE]?: TableStore })[TABLE] : undefined;
}

/** A service may import another installation of the package, whose tables lack the methods that this one has added. */
function adopted(store: TableStore): TableStore {
  if (store.constructor !== TableStore) {
    const indexes = store.indexes.map((index) => {
      const held: Page[] = [];
      index.tree.hold(held);
      const pages = held.map(({ bytes }) => new Page(bytes.slice()));
      return { ...index, tree: Tree.load(pages.values(), index.tree.size) };
    });
    return new TableStore(store.field, store.schema, indexes, store.codec.shapes, store.hash);
  }
  return store;
}

export function tablesIn(state: unknown): Tables {
  const tables = new Map<string, TableStore>();
  for (const field of isRow(state) ? Object.keys(state) : []) {
    const store = storeOf((state as Record<string, unknown>)[field]);
    if (store !== undefined) {
      tables.set(field, store);
    }
  }
  return tables;
}

/** Returns a shallow copy of a state with other values in place of its tables; the state itself if it has none. */
export function mapTables(
  state: unknown,
  map: (store: TableStore, field: string) => unknown,
  tables: Tables = tablesIn(state),
): unknown {
  const mapped = Array.from(tables, ([field, store]) => [field, map(store, field)]);
  return tables.size === 0 ? state : { ...(state as object), ...Object.fromEntries(mapped) };
}

/**
 * Returns a deep copy of a state. Its tables share their pages with the original ones.
 * @throws NotPlain
 */
export function copyState(state: unknown): unknown {
  const tables = tablesIn(state);
  const rest = mapTables(state, () => null, tables) as object;
  const copy = emptyCopy(rest);
  fillCopy(copy, rest, 1);
  return mapTables(copy, (store, field) => viewOf(adopted(store).copyAs(field, store.schema)), tables);
}

/** Prepares a state for a step of a migration: its tables can be changed, and accept rows of any schema. */
export function withOpenTables(state: unknown): unknown {
  return mapTables(state, (store, field) => viewOf(adopted(store).copyAs(field, undefined)));
}

/**
 * Gives the tables of a state the schemas, keys and indexes that an initial state declares.
 * @param isOwned whether nothing else uses the tables of `state`, so that their pages need no copy at the next write
 * @param hidden the fields whose values no error may name
 * @param convert returns the table for the next code, or undefined if it only needs the declared schema, key and indexes
 * @throws AeronError STATE_MISMATCH
 */
export function withDeclaredTables(
  state: unknown,
  initial: unknown,
  isOwned: boolean = false,
  hidden: readonly string[] = [],
  convert?: (field: string, stored: TableStore, declared: TableStore) => TableStore | undefined,
): unknown {
  const declared = tablesIn(initial);
  return mapTables(state, (given, field) => {
    const store = adopted(given);
    const { schema, indexes } = declared.get(field) ?? { schema: undefined, indexes: store.indexes };
    const converted = declared.has(field) ? convert?.(field, store, declared.get(field)!) : undefined;
    if (converted !== undefined) {
      return viewOf(converted);
    }
    try {
      const copy = store.copyAs(field, schema, indexes);
      for (const page of isOwned ? holdPages([store]) : []) {
        page.holders -= 2; // This hold, and that of the original.
      }
      return viewOf(copy);
    } catch (cause) {
      throw misfitKey(field, cause, hidden);
    }
  });
}

/** Explains the DUPLICATE_KEY or INVALID_KEY of a new key or index. */
export function misfitKey(field: string, cause: unknown, hidden: readonly string[]): AeronError {
  const fields = Rejection.is(cause) ? (cause.details as { fields: string[] }).fields : undefined;
  const problem =
    fields && [field, ...fields].some((name) => hidden.includes(name))
      ? `table '${field}' has several rows with the same ${fields.join(', ')}`
      : (cause as Error).message;
  const remedy = /with each\(/.test(problem) ? '' : '. Fix the rows first, with a command or a migration';
  const message = `a new key or index does not fit the stored rows: ${problem}${remedy}`;
  return new AeronError('STATE_MISMATCH', message);
}

export function lengthOfTables(tables: Tables): number {
  return [...tables.values()].reduce((sum, { length }) => sum + length, 0);
}

/** The result does not depend on the layout of the pages. */
export function describeTables(tables: Tables): StoredTable[] {
  return Array.from(tables, ([field, { indexes, codec, size, hash }]) => ({
    field,
    indexes: indexes.map(({ name, fields, isUnique, each, tree }) => ({
      name,
      fields,
      isUnique,
      ...(each !== undefined && { each }),
      ...((each !== undefined || tree.size !== size) && { size: tree.size }),
    })),
    shapes: codec.shapes,
    size,
    hash,
  }));
}

/** Returns the present pages of tables. Later writes go to copies of them. */
export function holdPages(stores: Iterable<TableStore>): Page[] {
  const pages: Page[] = [];
  for (const { tree } of [...stores].flatMap(({ indexes }) => indexes)) {
    tree.hold(pages);
  }
  return pages;
}

/**
 * Puts stored tables into a decoded state. They have no schema, and take over one hold of each page.
 * @throws AeronError MALFORMED_DATA
 */
export function loadTables(state: unknown, stored: readonly StoredTable[], pages: readonly Page[]): unknown {
  const stated = stored.flatMap(({ indexes, size: rows }) =>
    indexes.map(({ size }, i) => ({ size: size ?? rows, isExact: i === 0 || size !== undefined })),
  );
  const sizes = repairedSizes(stated, pages) ?? stated.map(({ size }) => size);
  const rest = pages.values();
  const tables = new Map<string, TableStore>();
  for (const { field, indexes, shapes, hash } of stored) {
    const loaded = indexes.map(({ size: _, ...spec }) => ({ ...spec, tree: Tree.load(rest, sizes.shift()!) }));
    tables.set(field, new TableStore(field, undefined, loaded, shapes, hash));
  }
  if (!rest.next().done) {
    throw new AeronError('MALFORMED_DATA', 'a page belongs to no table');
  }
  return mapTables(state, viewOf, tables);
}
