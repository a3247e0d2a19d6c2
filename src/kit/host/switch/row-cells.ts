import { hashOf, kindOf } from '../../encoding/mod.ts';
import { type Collection, type Entry, type Fields, isDictionary } from './collections.ts';

/** Small dictionaries look like fields, so rows can have any number of them. The others share the column `*`. */
const MAX_COLUMNS = 256;
const MAX_PATH_LENGTH = 200;
const ISO_DATE = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/** A field of rows, at any depth. All elements of a nested collection are in one column. */
export interface Column {
  /** Such as `items.qty`. The keys of a Map are in `$key`, and rows that are no objects in `$value`. */
  readonly path: string;
  readonly isHidden: boolean;
  readonly children: Map<string, Column>;
}

export interface Cell {
  readonly values: unknown[];
  /** Equal for values that differ only in their type, such as 5, 5n and '5'. */
  readonly tokens: string[];
}

/** The values of one row, except for null and undefined. */
export type Cells = Map<Column, Cell>;

/** Flattens the rows of an old collection, and those with which they are compared. */
export class Columns {
  readonly key: Column;
  readonly #root: Column = { path: '', isHidden: false, children: new Map() };
  readonly #value: Column;
  readonly #others: Column;
  readonly #hidden: readonly string[];
  #count: number = 0;

  constructor(hidden: readonly string[]) {
    this.#hidden = hidden;
    this.key = this.#child(this.#root, '$key');
    this.#value = this.#child(this.#root, '$value');
    this.#others = this.#child(this.#root, '*');
  }

  /** Returns the columns that identify a row; none for an array. */
  keyOf({ kind, store }: Collection): Column[] {
    if (store !== undefined) {
      return store.primary.fields.map((field) => this.#child(this.#root, field));
    }
    return kind === 'Map' || kind === 'object' ? [this.key] : [];
  }

  cellsOf(collection: Collection, entry: Entry): Cells {
    const cells: Cells = new Map();
    this.addRow(collection, entry, cells);
    return cells;
  }

  /** Without `cells`, it only creates the columns of the row, which decides the names that fall under `*`. */
  addRow({ kind }: Collection, { key, value }: Entry, cells?: Cells): void {
    if (kind === 'Map' || kind === 'object') {
      this.#addEntry(cells, this.#root, key, value);
    } else {
      this.#add(cells, this.#root, value);
    }
  }

  #add(cells: Cells | undefined, column: Column, value: unknown): void {
    if (value === null || value === undefined) {
      return;
    }
    const kind = typeof value === 'object' ? kindOf(value) : undefined;
    if (kind === 'object') {
      const keys = Object.keys(value);
      const hasDataKeys = column !== this.#root && isDictionary(keys);
      for (const key of keys) {
        if (hasDataKeys) {
          this.#addEntry(cells, column, key, (value as Fields)[key]);
        } else {
          this.#add(cells, this.#child(column, key), (value as Fields)[key]);
        }
      }
    } else if (kind === 'map') {
      for (const [key, child] of value as Map<unknown, unknown>) {
        this.#addEntry(cells, column, key, child);
      }
    } else if (kind === 'array' || kind === 'set' || kind === 'table') {
      for (const child of value as Iterable<unknown>) {
        this.#add(cells, column, child);
      }
    } else if (cells !== undefined) {
      const own = column === this.#root ? this.#value : column;
      const cell = cells.get(own);
      if (cell === undefined) {
        cells.set(own, { values: [value], tokens: [tokenOf(value)] });
      } else {
        cell.values.push(value);
        cell.tokens.push(tokenOf(value));
      }
    }
  }

  #addEntry(cells: Cells | undefined, column: Column, key: unknown, value: unknown): void {
    this.#add(cells, this.#child(column, '$key'), key);
    this.#add(cells, typeof key === 'string' && this.#hidden.includes(key) ? this.#child(column, key) : column, value);
  }

  #child(parent: Column, name: string): Column {
    // The names within a hidden value are hidden too.
    const known = parent.isHidden ? parent : parent.children.get(name);
    if (known !== undefined) {
      return known;
    }
    const isHidden = this.#hidden.includes(name);
    if (this.#count >= MAX_COLUMNS && !isHidden) {
      return this.#others;
    }
    const path = (parent.path === '' ? name : `${parent.path}.${name}`).slice(0, MAX_PATH_LENGTH);
    const column = { path, isHidden, children: new Map() };
    parent.children.set(name, column);
    this.#count++;
    return column;
  }
}

function tokenOf(value: unknown): string {
  if (typeof value === 'string') {
    return value.length === 24 && ISO_DATE.test(value) ? String(Date.parse(value) || value) : value;
  }
  if (typeof value !== 'object') {
    return String(value);
  }
  return kindOf(value as object) === 'date'
    ? String((value as Date).getTime() || (value as Date).toJSON())
    : `\0${hashOf(value, 0)},${hashOf(value, 1)}`;
}

/** Returns the size of the intersection of two multisets. */
export function countShared(mine: readonly string[], others: readonly string[]): number {
  if (mine.length === 1) {
    return (others.length === 1 ? others[0] === mine[0] : others.includes(mine[0]!)) ? 1 : 0;
  }
  const left = new Map<string, number>();
  for (const token of others) {
    left.set(token, (left.get(token) ?? 0) + 1);
  }
  let count = 0;
  for (const token of mine) {
    const available = left.get(token) ?? 0;
    if (available > 0) {
      left.set(token, available - 1);
      count++;
    }
  }
  return count;
}

/** Returns the columns in which two rows differ, if only in the type of a value. */
export function changedColumns(before: Cells, after: Cells): Column[] {
  const changed: Column[] = [];
  for (const [column, { values, tokens }] of before) {
    const other = after.get(column);
    const isSame = (token: string, i: number): boolean =>
      token === other!.tokens[i] && typeof values[i] === typeof other!.values[i];
    if (other?.tokens.length !== tokens.length || !tokens.every(isSame)) {
      changed.push(column);
    }
  }
  for (const column of after.keys()) {
    if (!before.has(column)) {
      changed.push(column);
    }
  }
  return changed;
}

export function tokensOf(cells: Cells, columns: Iterable<Column> = cells.keys()): string[] {
  const all: string[] = [];
  for (const column of columns) {
    for (const token of cells.get(column)?.tokens ?? []) {
      all.push(token);
    }
  }
  return all;
}
