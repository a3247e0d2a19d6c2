/**
 * # kit/table
 *
 * Tables: sorted, indexed rows in copy-on-write pages outside the heap.
 *
 *     table.ts, types.ts   what users declare
 *     views.ts             the methods that handlers call, with range.ts, scan.ts, range-delete.ts and declarations.ts
 *     store.ts             rows and their indexes, with change.ts, row-codec.ts, keys.ts and each.ts
 *     row-schema.ts        validation, with zod-shortcut.ts, zod-tests.ts and same-schema.ts
 *     tree.ts, page.ts     sorted bytes, with guide.ts and index-builder.ts
 *     page-arena.ts        pages in memory that other threads can read
 *     conversion.ts        builds the next version of a table while calls write to it, with shape-order.ts
 *     differences.ts       the rows in which two tables differ
 *     state-tables.ts      copying, storing and redefining the tables of a state
 *
 * `kit/state` adds transactions and live queries. Nothing that members compare or count depends on the layout of pages.
 */
export type { Change, Version } from './change.ts';
export {
  lacksIndexedField,
  needsConversion,
  type PairObserver,
  type RowConverter,
  rewritesRows,
  type TableChange,
  TableConversion,
} from './conversion.ts';
export { asRowStep, declareTables, refuseDeclarations } from './declarations.ts';
export { type ComparedSnapshot, differingRows, snapshotDifference } from './differences.ts';
export { each, keysOnlyIn, unpackKeys } from './each.ts';
export { END } from './keys.ts';
export { type Key, MAX_PAGE_LENGTH, Page } from './page.ts';
export { borrowPages, PageArena, type PageHome, PageSlabs, type SharedPages, sharePages } from './page-arena.ts';
export type { Span } from './range.ts';
export type { Row } from './row-codec.ts';
export { checkStoredRow, filledRow, isIdentity } from './row-schema.ts';
export { acceptsSameRows } from './same-schema.ts';
export type { TableAccess } from './scan.ts';
export {
  copyState,
  describeTables,
  holdPages,
  lengthOfTables,
  loadTables,
  mapTables,
  misfitKey,
  type StoredTable,
  storeOf,
  type Tables,
  tablesIn,
  withDeclaredTables,
  withOpenTables,
} from './state-tables.ts';
export { type Index, type IndexSpec, TableStore } from './store.ts';
export { table } from './table.ts';
export { Place } from './tree.ts';
export type { Table, TableIndex, TablePage, TableRemovals } from './types.ts';
export { TableView, unreadRowsOf, viewOf } from './views.ts';
