import { AeronError } from '../../platform/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { storeOf } from '../table/mod.ts';
import { gridOf, type TablePlace } from './grid.ts';
import { indexNamed, pathOfRows, selectBy, visibleIndexes } from './index-paths.ts';
import { describeMoment } from './member-log.ts';
import { isName, literalOf, OBJECT_KEYS, type Path, parseSteps, pathTo } from './path.ts';
import type { LookOptions, Moment, Page } from './results.ts';
import { LONG, SHORT, showValue } from './show-value.ts';
import { fieldsIn, Selection } from './table-rows.ts';
import { valuesIn } from './typed-keys.ts';
import { Hidden, keyIn, sizeOf, typeOf, type Values } from './values.ts';

/** The number of fields of a missing key for which other types are tried. */
const MAX_GUESSED_FIELDS = 8;

/** A value, and the usual form of its path. Rows that an index selects also have their table. */
type Found = readonly [value: unknown, path: string, place?: TablePlace];

/** Parses a path. It may begin with `state`, as those in error messages of the kit do, unless the state has such a field. */
export function pathIn(values: Values, state: unknown, text: string): Path {
  const given = parseSteps(text);
  const steps = given[0]?.key === 'state' && values.child(state, 'state') === NO_VALUE ? given.slice(1) : given;
  // `users.get("byName")` is a row, even if an index has that name.
  return steps.map(({ key, isCall }, depth) =>
    depth === 1 && isCall && indexNamed(values.child(state, steps[0]!.key), key) ? [key] : key,
  );
}

/**
 * Returns the value at a path.
 * @throws AeronError UNKNOWN_STATE_PATH
 */
export function find(values: Values, value: unknown, path: Path, at: Moment, text: string = ''): Found {
  if (path.length === 0) {
    return [value, text];
  }
  const selected = selectBy(values, value, path);
  if (selected === undefined) {
    const key = keyIn(value, path[0]);
    const child = values.child(value, key);
    if (child === NO_VALUE) {
      throw value instanceof Hidden
        ? unknownPath(`${text} is hidden by the definition of the service, with everything in it`)
        : missing(values, [value, text], pathTo(text, value, key), at, path.slice(0, 1));
    }
    return find(values, child, path.slice(1), at, pathTo(text, value, key));
  }
  const { rows, rest } = selected;
  if (rows instanceof Hidden) {
    const index = pathTo(text, undefined, path[0]);
    throw unknownPath(`${index} is hidden, because it would reveal a field that the definition of the service hides`);
  }
  const own = pathOfRows(text, rows.index, rows.prefix);
  if (rows.size === 0 && rows.prefix.length > 0) {
    throw missing(values, [value, text], own, at, path.slice(0, path.length - rest.length));
  }
  if (rest.length === 0 && !rows.isUnique) {
    return [rows, own, { table: value, path: text }];
  }
  const row = rows.at(0)!;
  const first = pathTo(text, value, rows.store.keyIn(row));
  if (rows.size > 1) {
    throw unknownPath(
      `${own} has ${rows.size} rows; list them with that path, or name one by its key, such as ${first}`,
    );
  }
  return find(values, row, rest, at, first);
}

function unknownPath(message: string): AeronError {
  return new AeronError('UNKNOWN_STATE_PATH', message);
}

function missing(values: Values, [container, text]: Found, path: string, at: Moment, steps: Path): AeronError {
  const content = showValue(values, container, SHORT / 2).text;
  const advice = storeOf(container) === undefined ? '' : adviceFor(values, container, text, steps);
  return unknownPath(`${path} does not exist at ${describeMoment(at)}: ${text || 'the state'} is ${content}${advice}`);
}

/** Suggests the same value with another type, or else names the fields by which rows can be found. */
function adviceFor(values: Values, table: unknown, text: string, steps: Path): string {
  const key = fieldsIn(steps.at(-1));
  const others = key
    .slice(0, MAX_GUESSED_FIELDS)
    .flatMap((field, i) => valuesIn(field instanceof Object ? '' : String(field)).map((other) => key.with(i, other)));
  for (const other of others.filter((each) => !each.includes(''))) {
    const rows = selectBy(values, table, steps.with(-1, other))?.rows;
    if (rows instanceof Selection ? rows.size > 0 : values.child(table, other) !== NO_VALUE) {
      const index = rows instanceof Selection ? rows.index : storeOf(table)!.primary;
      return `; did you mean ${pathOfRows(text, index, other)}?`;
    }
  }
  const ways = visibleIndexes(values, storeOf(table)!).map((index) => {
    const fields = index.fields.map((field) => labelOf({}, field)).join(', ');
    return `${pathOfRows(text, index, [])}.get(${index.fields.length > 1 ? `[${fields}]` : fields})`;
  });
  return `; its rows are at ${ways.join(', ')}`;
}

/**
 * Returns a value of the state, and a page of its children. It formats only those.
 * @throws AeronError INVALID_STATE_PATH, UNKNOWN_STATE_PATH
 */
export function look(values: Values, state: unknown, given: string, at: Moment, options: LookOptions): Page {
  const { offset = 0, limit = 100, search = '', grid } = options;
  const steps = pathIn(values, state, given);
  const [value, path, place = { table: value, path }] = find(values, state, steps, at);
  const shown = showValue(values, value, sizeOf(value) === undefined || values.withData ? LONG : SHORT);
  const store = storeOf(place.table);
  let rows = value instanceof Selection ? value : store && new Selection(store, store.primary);
  if (rows !== undefined && grid !== undefined) {
    const isWhole = value === place.table;
    if (isWhole && grid.by !== '') {
      if (indexNamed(value, grid.by) === undefined) {
        throw missing(values, [value, path], pathTo(path, undefined, grid.by), at, ['']);
      }
      rows = find(values, value, [grid.by], at, path)[0] as Selection;
    }
    const page = gridOf(values, place, rows, isWhole ? grid.find : [], grid.offset, grid.limit);
    return { at, path, value: shown, children: [], grid: page };
  }
  const keys: unknown[] = [];
  let next: number | undefined;
  for (const [position, key] of rows ? rowKeys(rows, offset, search) : matchingKeys(values, value, offset, search)) {
    if (keys.length === limit) {
      next = position;
      break;
    }
    keys.push(key);
  }
  const children = keys.map((key) => ({
    key: labelOf(place.table, key),
    path: pathTo(place.path, place.table, key),
    value: showValue(values, values.child(place.table, key), SHORT),
  }));
  return { at, path, value: shown, children, ...(next !== undefined && { next }) };
}

/** Yields the primary keys of the matching rows from an offset on, each with its own offset. */
function* rowKeys(rows: Selection, offset: number, search: string): Generator<[number, unknown]> {
  const found = rows.search(search === '' ? [] : [search]);
  for (let position = offset; position < found.size; position++) {
    yield [position, rows.store.keyIn(found.at(position)!)];
  }
}

/** Yields the keys from an offset on, each with its own offset. With a search, the exact key has the offset 0. */
function* matchingKeys(
  values: Values,
  container: unknown,
  offset: number,
  search: string,
): Generator<[number, unknown]> {
  const exact = search === '' ? undefined : exactKey(values, container, search);
  if (exact !== undefined && offset === 0) {
    yield [0, exact];
  }
  const pattern = new RegExp(RegExp.escape(search), 'i');
  let place = exact === undefined ? 0 : 1;
  for (const key of values.keys(container)) {
    if (place >= offset && (search === '' || (key !== exact && key !== OBJECT_KEYS && pattern.test(String(key))))) {
      yield [place, key];
    }
    place++;
  }
}

/** Returns the key of a container that a user means by a text, without a pass over all of them. */
function exactKey(values: Values, container: unknown, search: string): unknown {
  const numbers = /^-?\d{1,100}$/.test(search) ? [Number(search), BigInt(search)] : [];
  return [search, ...numbers].find((key) => values.child(container, key) !== NO_VALUE);
}

function labelOf(container: unknown, key: unknown): string {
  if (key === OBJECT_KEYS) {
    return '(keys that are objects)';
  }
  const text = typeOf(container) === 'object' && isName(key) ? key : literalOf(key);
  return text.length > SHORT ? `${text.slice(0, SHORT)}…` : text;
}
