import { AeronError } from '../../platform/mod.ts';
import { areEqual, isOwn, setProperty, show, TABLE } from '../encoding/mod.ts';
import type { Change, Version } from './change.ts';
import { checkReadable } from './declarations.ts';
import { END } from './keys.ts';
import type { Key } from './page.ts';
import { cursorAt, invalidRange, rangeOf } from './range.ts';
import { deleteRange } from './range-delete.ts';
import type { Row } from './row-codec.ts';
import { invalidRow, isRow } from './row-schema.ts';
import { Scan, type TableAccess } from './scan.ts';
import { emptyIndexes, type Index, TableStore } from './store.ts';
import type { TablePage } from './types.ts';

const DEFAULT_PAGE_LIMIT = 50;
const ROWS = Symbol.for('aeron-ts.rows');

/** Implements `TableIndex`. */
class IndexView {
  readonly #store: TableStore;
  readonly #index: Index;
  readonly #access: TableAccess;

  constructor(store: TableStore, index: Index, access: TableAccess) {
    this.#store = store;
    this.#index = index;
    this.#access = access;
  }

  get(key: unknown): Row | undefined {
    return this.range({ prefix: valuesOf(this.#store, this.#index, key), limit: 1 })[0];
  }

  range(options?: unknown): Row[] {
    return this.scan(options).nextRows(Infinity);
  }

  scan(options?: unknown): Scan {
    return new Scan(this.#store, this.#access, rangeOf(this.#store, this.#index, this.#access, options));
  }

  page(options?: unknown): TablePage<Row> {
    return this.#page(options, false);
  }

  /** See `unreadRowsOf`. Methods of an instance would take names away from indexes. */
  static unread(view: IndexView, method: 'range' | 'page', options: unknown): unknown {
    return method === 'page' ? view.#page(options, true) : view.scan(options).nextRows(Infinity, true);
  }

  #page(options: unknown, isUnread: boolean): TablePage<Row> {
    const range = rangeOf(this.#store, this.#index, this.#access, options, DEFAULT_PAGE_LIMIT);
    if (range.limit === 0) {
      throw invalidRange(this.#store, 'limit is 0; a page needs at least 1');
    }
    const scan = new Scan(this.#store, this.#access, range);
    const rows = scan.nextRows(Infinity, isUnread, true);
    const key = scan.finishPage();
    return { rows, next: key === undefined ? null : cursorAt(this.#store, range, key) };
  }

  count(options?: unknown): number {
    this.#access.check();
    const range = rangeOf(this.#store, this.#index, this.#access, options);
    const { tree } = this.#index;
    this.#access.onRead(range, false);
    return Math.min(range.limit, Math.max(0, tree.rankOf(range.high) - tree.rankOf(range.low)));
  }

  deleteRange(options?: Row): number {
    this.#access.checkWritable('tableRemovals');
    return deleteRange(this.#store, this.#access, rangeOf(this.#store, this.#index, this.#access, options), options);
  }

  [Symbol.iterator](): Scan {
    return this.scan();
  }
}

/** Implements `Table`. The state has one for each table, and each call gets its own. */
export class TableView extends IndexView {
  readonly #store: TableStore;
  readonly #access: TableAccess;

  constructor(store: TableStore, access: TableAccess) {
    super(store, store.primary, access);
    this.#store = store;
    this.#access = access;
    for (let i = 1; i < store.indexes.length; i++) {
      const index = store.indexes[i]!;
      (this as Record<string, unknown>)[index.name] = new IndexView(store, index, access);
    }
  }

  get [TABLE](): TableStore {
    return this.#store;
  }

  get size(): number {
    this.#access.check();
    this.#access.onRead({ index: this.#store.primary, low: '', high: END }, false);
    return this.#store.size;
  }

  override get(key: unknown): Row | undefined {
    const encoded = this.#read(key, true);
    const row = this.#store.getBeforeWrite(encoded);
    return row && this.#copy(encoded, row, true);
  }

  has(key: unknown): boolean {
    return this.#store.primary.tree.find(this.#read(key, false)).slot >= 0;
  }

  insert(row: unknown): Row {
    this.#access.checkWritable();
    return this.#write(this.#store.prepare(undefined, row, this.#access.rules), row, true);
  }

  upsert(row: unknown): Row {
    this.#access.checkWritable('tableAdditions');
    return this.#write(this.#store.prepare(undefined, row, this.#access.rules, true), row, true);
  }

  update(key: unknown, changes: unknown): Row {
    const store = this.#store;
    const replaces = typeof changes === 'function';
    this.#access.checkWritable(replaces ? 'tableRemovals' : undefined);
    const shown = replaces ? this.#existing(key) : undefined;
    const given: unknown = replaces ? changes(this.#copy(shown!.keys[0]!, Object.freeze(shown!.row), true)) : changes;
    if (!isRow(given)) {
      throw invalidRow(
        store.title,
        'update() needs the key and an object with the changed fields, or a function that returns the whole row',
      );
    }
    const names = Object.keys(given);
    const values = Object.values(given);
    const before = this.#existing(key);
    if (shown !== undefined && !areEqual(shown.bytes, before.bytes)) {
      throw invalidRow(store.title, 'the function of update() has written to the same row; return that change instead');
    }
    const edit = replaces ? undefined : store.prepareEdit(before, names, values, this.#access.rules);
    if (edit !== undefined) {
      return this.#write(edit, given, false);
    }
    const merged = replaces ? {} : before.layout.make(before.values);
    for (let i = 0; i < names.length; i++) {
      // An optional input that is passed on must not reset its field to the default.
      if (values[i] !== undefined) {
        setProperty(merged, names[i]!, values[i]);
      }
    }
    const change = store.prepare(before, merged, this.#access.rules);
    const { row } = change.after!;
    for (let i = 0; i < names.length; i++) {
      if (values[i] !== undefined && !isOwn(row, names[i]!)) {
        throw invalidRow(store.title, `its schema has no field '${names[i]}'`);
      }
    }
    return this.#write(change, given, replaces);
  }

  delete(key: unknown): boolean {
    this.#access.checkWritable();
    const before = this.#store.versionAt(this.#read(key, true));
    if (before !== undefined) {
      this.#access.apply(this.#store.changeOf(before, undefined));
    }
    return before !== undefined;
  }

  from(source: Iterable<unknown>, convert = (value: unknown, _key: unknown): unknown => value): TableView {
    const store = new TableStore(undefined, this.#store.schema, emptyIndexes([this.#store.primary]));
    const isMap = Object.prototype.toString.call(source) === '[object Map]';
    for (const each of source) {
      const [key, value] = isMap ? (each as unknown[]) : [store.size, each];
      store.apply(store.prepare(undefined, convert(value, key)));
    }
    return viewOf(store.withIndexes(store.schema, this.#store.indexes));
  }

  toJSON(): Row[] {
    return this.range();
  }

  [Symbol.for('nodejs.util.inspect.custom')](): unknown {
    return { size: this.size, firstRows: this.range({ limit: 10 }) };
  }

  #write(change: Change, given: unknown, isWhole: boolean): Row {
    const { keys, row } = change.after!;
    this.#access.apply(change);
    if (this.#store.codec.hasUnfrozenParts) {
      this.#access.onWrite?.(change, given, isWhole);
    }
    return this.#copy(keys[0]!, Object.freeze(row), false);
  }

  #copy(key: Key, row: Row, isRead: boolean): Row {
    if (this.#store.codec.hasUnfrozenParts) {
      this.#access.onCopy?.(key, row, isRead);
    }
    return row;
  }

  #existing(key: unknown): Version {
    const store = this.#store;
    const version = store.versionAt(this.#read(key, true));
    if (version === undefined) {
      throw store.rejection('ROW_NOT_FOUND', store.primary, `has no row with the key ${show(key)}`);
    }
    return version;
  }

  #read(given: unknown, readsRow: boolean): Key {
    const { primary } = this.#store;
    this.#access.check();
    const key =
      primary.fields.length === 1 && !Array.isArray(given)
        ? this.#store.extendKey('', primary.fields[0]!, given, this.#access.rules)
        : this.#store.encodeKey(primary, valuesOf(this.#store, primary, given), this.#access.rules);
    if (!this.#access.ignoresReads) {
      this.#access.onRead({ index: primary, low: key, high: `${key}\0` }, readsRow);
    }
    return key;
  }
}

/**
 * Returns `range` or `page` of a table or its index, for a result that only the encoder gets, so that the rows need no decoding.
 * Returns undefined if there is no such table or index.
 */
export function unreadRowsOf(
  table: unknown,
  index: string | undefined,
  method: 'range' | 'page',
): ((options: unknown) => unknown) | undefined {
  if (!(table instanceof TableView) || (index !== undefined && !isOwn(table, index))) {
    return undefined;
  }
  const view: IndexView = index === undefined ? table : Reflect.get(table, index);
  return (options) => IndexView.unread(view, method, options);
}

/** Returns a table for use outside of calls. One that is only declared cannot be changed, because modules may share it. */
export function viewOf(store: TableStore): TableView {
  const view = new TableView(store, {
    maxReadLength: Infinity,
    check: () => checkReadable(store),
    onRead() {},
    apply: (change) => store.apply(change),
    checkWritable() {
      if (store.field === undefined) {
        throw new AeronError(
          'READ_ONLY_STATE',
          'this table is only a declaration; write to the one in `state`, or create one with rows by its from(rows)',
        );
      }
    },
  });
  // Otherwise, `assert.deepEqual` would find all tables equal.
  return Object.defineProperty(view, ROWS, { enumerable: true, get: () => view.range() });
}

function valuesOf({ title }: TableStore, { fields, name }: Index, key: unknown): readonly unknown[] {
  const values = Array.isArray(key) ? key : [key];
  if (values.length !== fields.length) {
    throw new AeronError(
      'INVALID_KEY',
      `${name || 'the key'} of ${title} needs a value for each field; pass [${fields.join(', ')}], or use range({ prefix })`,
    );
  }
  return values;
}
