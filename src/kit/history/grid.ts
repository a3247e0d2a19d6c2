import { NO_VALUE } from '../state/mod.ts';
import type { Row } from '../table/mod.ts';
import { visibleIndexes } from './index-paths.ts';
import { isName, literalOf, pathTo } from './path.ts';
import type { Grid } from './results.ts';
import { SHORT, showValue } from './show-value.ts';
import type { Selection } from './table-rows.ts';
import { Hidden, type Values } from './values.ts';

/** Rows whose fields are named by users could otherwise make a grid of any width. */
const MAX_COLUMNS = 100;

/** A table of the state, and its path. */
export interface TablePlace {
  readonly table: unknown;
  readonly path: string;
}

/** Returns a page of some rows, in columns. It reads no other rows. */
export function gridOf(
  values: Values,
  { table, path }: TablePlace,
  rows: Selection,
  find: readonly string[],
  wanted: number,
  limit: number,
): Grid {
  const { store, index, prefix } = rows;
  const found = rows.search(find.slice(0, index.fields.length));
  // A shared address may point beyond rows that were deleted since.
  const offset = wanted < found.size ? wanted : Math.max(0, Math.ceil(found.size / limit) - 1) * limit;
  const page = found.page(offset, limit);
  const own = new Set([...store.primary.fields, ...page.flatMap((row) => Object.keys(row))]);
  // The shapes keep the columns in place from page to page.
  const all = [...new Set([...store.primary.fields, ...store.codec.shapes.flat(), ...own])];
  const names = all.length > MAX_COLUMNS ? [...own] : all;
  const visible = names.filter((name) => !values.hidden.includes(name));
  const columns = visible.slice(0, MAX_COLUMNS);
  const lineOf = (row: Row): Grid['rows'][number] => {
    const key = store.keyIn(row);
    const shown = values.asChild(table, key, row);
    const cells = columns.map((name, i) => {
      const cell = shown instanceof Hidden ? (i === 0 ? key : shown) : values.child(row, name);
      return cell === NO_VALUE ? null : showValue(values, cell, SHORT);
    });
    return { path: pathTo(path, table, key), cells };
  };
  return {
    table: path,
    size: store.size,
    indexes: visibleIndexes(values, store).map(({ name, fields }) => ({ name, fields: fields.map(labelOf) })),
    by: index.name,
    find: prefix.length > 0 ? prefix.map(literalOf) : find.slice(0, index.fields.length),
    columns: columns.map(labelOf),
    hiddenColumns: names.filter((name) => values.hidden.includes(name)).map(labelOf),
    moreColumns: visible.length - columns.length,
    count: found.size,
    offset,
    limit,
    rows: page.map(lineOf),
  };
}

function labelOf(name: string): string {
  const text = isName(name) ? name : literalOf(name);
  return text.length > SHORT ? `${text.slice(0, SHORT)}…` : text;
}
