/* The paths that select rows of a table by an index, or by the first fields of the key: `seats.byOwner.get("ada")`. */
import { type Index, storeOf, type TableStore } from '../table/mod.ts';
import { literalOf, type Path, pathTo } from './path.ts';
import { fieldsIn, Selection, storedKey } from './table-rows.ts';
import { Hidden, type Values } from './values.ts';

export interface SelectingSteps {
  /** Hidden if the index is. */
  readonly rows: Selection | Hidden;
  /** The steps that lead on from each row. */
  readonly rest: Path;
}

export function indexNamed(table: unknown, name: unknown): Index | undefined {
  return name === '' ? undefined : storeOf(table)?.indexes.find((index) => index.name === name);
}

/** Returns the key and the indexes that may be used. The others would reveal a hidden field by their order, or confirm a guess. */
export function visibleIndexes({ hidden }: Values, { indexes }: TableStore): Index[] {
  return indexes.filter(({ name, fields }) => ![name, ...fields].some((each) => hidden.includes(each)));
}

/** Reads the steps after a table. Returns undefined for other values, and for steps that name one row by its key. */
export function selectBy(values: Values, table: unknown, steps: Path): SelectingSteps | undefined {
  const store = storeOf(table);
  if (store === undefined || steps.length === 0) {
    return undefined;
  }
  const index = indexNamed(table, steps[0]) ?? store.primary;
  const own = index === store.primary ? steps : steps.slice(1);
  const prefix = own.length === 0 ? [] : fieldsIn(own[0]);
  if (index === store.primary && prefix.length >= index.fields.length) {
    return undefined;
  }
  if (!visibleIndexes(values, store).includes(index)) {
    return { rows: new Hidden(undefined), rest: [] };
  }
  // A row whose key is a hidden name is masked as a whole, like such an entry of a Map.
  const masked = values.hidden
    .map((name) => store.get(storedKey(store, name) ?? ''))
    .filter((row) => row !== undefined);
  return { rows: new Selection(store, index, prefix, masked), rest: own.slice(1) };
}

/** Returns the usual form of the path of some rows. */
export function pathOfRows(table: string, { name }: Index, prefix: readonly unknown[]): string {
  const index = name === '' ? table : pathTo(table, undefined, name);
  return prefix.length === 0 ? index : `${index}.get(${literalOf(prefix.length === 1 ? prefix[0] : prefix)})`;
}

/** Returns the part of a path at which calls write. A write names the key of its row, and no index. */
export function writtenPart(state: unknown, path: Path): Path {
  const table = (state as Record<string, unknown> | undefined)?.[path[0] as string];
  return path.length > 1 && indexNamed(table, path[1]) !== undefined ? path.slice(0, 1) : path;
}
