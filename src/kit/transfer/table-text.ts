import { didYouMean, printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { chooseRow } from '../host/mod.ts';
import { type TableStore, tablesIn } from '../table/mod.ts';
import { toJson } from '../wire/mod.ts';
import { exactCell, headerCell, plainCell } from './cells.ts';
import { Column } from './column.ts';

const CHUNK_LENGTH = 256 * 1024;

type Row = Readonly<Record<string, unknown>>;

export interface TextOptions {
  readonly table: string;
  readonly format: 'csv' | 'jsonl';
  readonly withHidden?: boolean | undefined;
}

export interface TextChunk {
  readonly text: string;
  /** The number of rows so far. */
  readonly done: number;
  readonly total: number;
  /** The hidden fields that were left out so far. */
  readonly omitted: readonly string[];
}

/**
 * Yields the file for a table in at least one chunk, in key order. The state must not change meanwhile.
 * @throws AeronError CONFIGURATION
 */
export function* tableText(state: unknown, hiddenNames: readonly string[], options: TextOptions): Generator<TextChunk> {
  const tables = tablesIn(state);
  const store = tables.get(options.table);
  const hidden = new Set<unknown>(options.withHidden ? [] : hiddenNames);
  if (store === undefined) {
    throw unknownTable(options.table, [...tables.keys()]);
  }
  if (hidden.has(options.table)) {
    throw new AeronError('CONFIGURATION', `${store.title} is hidden by the service; to export it, add --with-hidden`);
  }
  const columns = options.format === 'csv' ? columnsOf(store).filter((name) => !hidden.has(name)) : undefined;
  const omitted = new Set<string>();
  // Without a byte order mark, Excel does not read a file as UTF-8.
  let text = columns ? `\ufeff${csvLine(columns.map(headerCell))}` : '';
  let done = 0;
  for (const stored of store.rows()) {
    const row = hidden.size === 0 ? stored : (without(hidden, stored, omitted) as Row);
    text += columns ? csvLine(cellsOf(store, columns, row, stored)) : `${toJson(row)}\n`;
    done++;
    if (text.length >= CHUNK_LENGTH) {
      yield { text, done, total: store.size, omitted: [...omitted] };
      text = '';
    }
  }
  yield { text, done, total: store.size, omitted: [...omitted] };
}

export function unknownTable(name: string, known: readonly string[]): AeronError {
  const advice = didYouMean(name, known) || `; it has ${known.join(', ') || 'none at this position of the log'}`;
  return new AeronError('CONFIGURATION', printable(`the service has no table '${name}'${advice}`));
}

function columnsOf(store: TableStore): string[] {
  const names = new Set(store.primary.fields);
  for (const row of store.rows()) {
    for (const name of Object.keys(row)) {
      names.add(name);
    }
  }
  return [...names];
}

/**
 * Uses plain cells if an import would read them back as this row.
 * @param stored also has the hidden fields, which the schema may require
 */
function cellsOf(store: TableStore, columns: readonly string[], row: Row, stored: Row): string[] {
  const valuesIn = (each: Row): unknown[] =>
    columns.map((name) => (Object.hasOwn(each, name) ? each[name] : undefined));
  const values = valuesIn(row);
  const exact = values.map(exactCell);
  const plain = values.map(plainCell);
  // An import skips blank rows.
  if (plain.every((cell, i) => cell === exact[i]) || plain.every((cell) => cell.trim() === '')) {
    return exact;
  }
  try {
    const column = new Column('', { dialect: 'spreadsheet', hasCommas: true, isTyped: '~standard' in store.schema! });
    const open = Object.fromEntries(columns.map((name, i) => [name, column.placeOf({ text: plain[i]! })]));
    const choice = chooseRow(store, open, stored, []);
    const isSame = (value: unknown, i: number): boolean => Object.is(value, values[i]) || exactCell(value) === exact[i];
    return 'row' in choice && valuesIn(choice.row).every(isSame) ? plain : exact;
  } catch {
    return exact;
  }
}

export function csvLine(cells: readonly string[]): string {
  return `${cells.map((cell) => (/[",;\t\r\n]|^\s|\s$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join()}\r\n`;
}

/** Copies a value without the hidden fields and Map keys at any depth, and adds their names to `omitted`. */
function without(hidden: ReadonlySet<unknown>, value: unknown, omitted: Set<string>): unknown {
  const inner = (each: unknown): unknown => without(hidden, each, omitted);
  if (typeof value !== 'object' || value === null || value instanceof Date || value instanceof Uint8Array) {
    return value;
  }
  if (Array.isArray(value) || value instanceof Set) {
    return Array.isArray(value) ? value.map(inner) : new Set(Array.from(value, inner));
  }
  const entries: Array<[unknown, unknown]> = [];
  for (const [key, each] of value instanceof Map ? value : Object.entries(value)) {
    if (hidden.has(key)) {
      omitted.add(key);
    } else {
      entries.push([inner(key), inner(each)]);
    }
  }
  return value instanceof Map ? new Map(entries) : Object.fromEntries(entries);
}
