import { AeronError } from '../../platform/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { storeOf } from '../table/mod.ts';
import { describeMoment } from './member-log.ts';
import { isName, literalOf, OBJECT_KEYS, type Path, parsePath, pathTo } from './path.ts';
import type { LookOptions, Moment, Page } from './results.ts';
import { LONG, SHORT, showValue } from './show-value.ts';
import { keysFrom } from './table-rows.ts';
import { Hidden, keyIn, sizeOf, typeOf, type Values } from './values.ts';

/** Parses a path. It may begin with `state`, as those in error messages of the kit do, unless the state has such a field. */
export function pathIn(values: Values, state: unknown, text: string): Path {
  const path = parsePath(text);
  return path[0] === 'state' && values.child(state, 'state') === NO_VALUE ? path.slice(1) : path;
}

/**
 * Returns the value at a path, with the usual form of that path.
 * @throws AeronError UNKNOWN_STATE_PATH
 */
export function find(values: Values, state: unknown, path: Path, at: Moment): readonly [value: unknown, path: string] {
  let value = state;
  let text = '';
  for (const step of path) {
    const key = keyIn(value, step);
    const child = values.child(value, key);
    if (child === NO_VALUE) {
      const content = showValue(values, value, SHORT / 2).text;
      throw new AeronError(
        'UNKNOWN_STATE_PATH',
        value instanceof Hidden
          ? `${text} is hidden by the definition of the service, with everything in it`
          : `${pathTo(text, value, key)} does not exist at ${describeMoment(at)}: ${text || 'the state'} is ${content}`,
      );
    }
    text = pathTo(text, value, key);
    value = child;
  }
  return [value, text];
}

/**
 * Returns a value of the state, and a page of its children. It formats only those.
 * @throws AeronError INVALID_STATE_PATH, UNKNOWN_STATE_PATH
 */
export function look(values: Values, state: unknown, given: string, at: Moment, options: LookOptions): Page {
  const { offset = 0, limit = 100, search = '' } = options;
  const [value, path] = find(values, state, pathIn(values, state, given), at);
  const store = storeOf(value);
  const keys: unknown[] = [];
  let next: number | undefined;
  for (const [place, key] of store ? keysFrom(store, offset, search) : matchingKeys(values, value, offset, search)) {
    if (keys.length === limit) {
      next = place;
      break;
    }
    keys.push(key);
  }
  const children = keys.map((key) => ({
    key: labelOf(value, key),
    path: pathTo(path, value, key),
    value: showValue(values, values.child(value, key), SHORT),
  }));
  const shown = showValue(values, value, sizeOf(value) === undefined || values.withData ? LONG : SHORT);
  return { at, path, value: shown, children, ...(next !== undefined && { next }) };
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
  const pattern = new RegExp(search.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'), 'i');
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
