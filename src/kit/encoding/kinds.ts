import { MAX_BIGINT_BYTES, MAX_DEPTH } from './format.ts';
import { NotPlain } from './not-plain.ts';

/** The kinds of objects that plain data may contain, and tables, which only the top level of a state may. */
export type Kind = 'object' | 'array' | 'map' | 'set' | 'date' | 'bytes' | 'table';

/** The key under which a table has its rows. It is the same in all copies of this package. */
export const TABLE = Symbol.for('aeron-ts.table');

/** What a table keeps up to date, so that hashing and measuring it take no time. */
export interface TableSummary {
  readonly size: number;
  readonly length: number;
  readonly hash: number;
}

export function summaryOf(value: object): TableSummary | undefined {
  return (value as { [TABLE]?: TableSummary })[TABLE];
}

export function misplacedTable(): NotPlain {
  return new NotPlain(
    'is a table, which must stay a top-level field of the state; use the rows of its page() or range()',
  );
}

/** The key under which a stand-in for a Map or a Set has its kind. */
export const KIND = Symbol('kind');

/**
 * The key under which the proxy of a plain object returns an ordinary object with the same properties, which is faster
 * than reading each one through the proxy.
 */
export const PROPERTIES = Symbol('properties');

export function propertiesOf(object: object): Record<string, unknown> {
  return ((object as { [PROPERTIES]?: object })[PROPERTIES] ?? object) as Record<string, unknown>;
}

/** Stored once, because the determinism guard replaces `Date` by a proxy, and reading its prototype would dominate the time. */
const DATE: unknown = Date.prototype;

/** Unlike `instanceof`, it works while the fake timers of a test have replaced `Date`. */
export function isDate(value: unknown): value is Date {
  return Object.prototype.toString.call(value) === '[object Date]';
}

/** @throws NotPlain if it is an object of another kind */
export function kindOf(value: object): Kind {
  switch (Object.getPrototypeOf(value)) {
    case Object.prototype:
      return 'object';
    case Array.prototype:
      return 'array';
    case Map.prototype:
      return 'map';
    case Set.prototype:
      return 'set';
    case DATE:
      return 'date';
    case Uint8Array.prototype:
      return 'bytes';
    default:
      return unusualKindOf(value);
  }
}

const KINDS: Readonly<Record<string, Kind>> = {
  Object: 'object',
  Array: 'array',
  Map: 'map',
  Set: 'set',
  Date: 'date',
};

/**
 * Handles objects without a prototype, Buffers, and objects from another realm, such as those of test runners that give
 * each file its own globals.
 */
function unusualKindOf(value: object): Kind {
  if (TABLE in value) {
    return 'table';
  }
  if (KIND in value) {
    return value[KIND] as Kind;
  }
  const name = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (name === 'Uint8Array') {
    return 'bytes';
  }
  const prototype = Object.getPrototypeOf(value);
  if (prototype === null) {
    return 'object';
  }
  // Only for the built-in classes of the language does `constructor.name` match the kind of the object.
  const maker = Object.hasOwn(prototype, 'constructor') ? prototype.constructor : undefined;
  if (maker?.name === name && Object.hasOwn(KINDS, name)) {
    return KINDS[name]!;
  }
  // The fake timers of Jest and Vitest replace `Date` by a subclass with this mark.
  if (name === 'Date' && maker?.isFake === true) {
    return 'date';
  }
  throw new NotPlain(
    name === 'Promise'
      ? 'is a Promise; await it before, and write no async handlers'
      : name.includes('Iterator')
        ? 'is an iterator; call toArray() on it'
        : `is an instance of ${maker?.name || 'a class'}; use a plain object with its data instead`,
  );
}

/** Creates the error for a value that is not plain data. */
export function notPlain(value: unknown): NotPlain {
  return new NotPlain(`is a ${typeof value}; only data can be stored and sent`);
}

/** @throws NotPlain if a container at this depth is nested too deeply, which also detects circular references */
export function checkDepth(depth: number): void {
  if (depth > MAX_DEPTH) {
    throw new NotPlain(`is nested more than ${MAX_DEPTH} levels deep, or contains itself; refer to objects by an id`);
  }
}

const BIGINT_LIMIT = 1n << BigInt(8 * MAX_BIGINT_BYTES);
const NEGATIVE_LIMIT = -BIGINT_LIMIT;

/** @throws NotPlain if it has more than `MAX_BIGINT_BYTES` */
export function checkBigint(value: bigint): void {
  if (BigInt.asIntN(64, value) !== value && (value >= BIGINT_LIMIT || value < NEGATIVE_LIMIT)) {
    throw new NotPlain(`is a bigint of more than ${MAX_BIGINT_BYTES} bytes; use bytes or text for large numbers`);
  }
}

/**
 * Returns an element of any array. In code that sees arrays of all kinds, `array[index]` would make V8 convert each array of
 * numbers to the general layout, which needs three times the memory.
 *
 * @throws NotPlain if the array has no element at an index below its length
 */
export function elementAt(array: readonly unknown[], index: number): unknown {
  const element = at.call(array, index);
  if (element === undefined && !(index in array)) {
    throw new NotPlain('is a hole in an array; use null or undefined, or a Map');
  }
  return element;
}

const { at } = Array.prototype;
