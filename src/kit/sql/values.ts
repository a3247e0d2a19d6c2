import { printable } from '../../agrona/internal.ts';
import { base64Of } from '../wire/mod.ts';

/** A value as SQLite holds it. A number is a REAL, and a bigint an INTEGER. */
export type SqlValue = null | number | bigint | string | Uint8Array;

/** The kinds of values, as bits. Those of a column decide its type. */
export const Kind = {
  null: 1,
  integer: 2,
  real: 4,
  bigint: 8,
  /** A bigint beyond 64 bits. */
  wide: 16,
  boolean: 32,
  text: 64,
  date: 128,
  bytes: 256,
  nested: 512,
} as const;

/** A column gets the first type that covers its kinds. SQLite takes the affinity from the words INT, REAL and TEXT. */
const TYPES: ReadonlyArray<readonly [kinds: number, type: string]> = [
  [0, ''],
  [Kind.bigint, 'BIGINT'],
  [Kind.integer | Kind.bigint, 'INTEGER'],
  [Kind.integer | Kind.real, 'REAL'],
  [Kind.integer | Kind.bigint | Kind.wide, 'DECIMAL_TEXT COLLATE decimal'],
  [Kind.boolean, 'BOOLEAN'],
  [Kind.text, 'TEXT'],
  [Kind.date, 'DATE_TEXT COLLATE date'],
  [Kind.nested, 'JSON_TEXT'],
];

const DATE = /^(?:[+-]\d\d)?\d{4}(?:-\d\d(?:-\d\d([T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?)?)?(Z|[+-]\d\d:\d\d)?$/;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/g;
export const INTEGER = /^-?\d+$/;

export function kindOf(value: unknown): number {
  switch (typeof value) {
    case 'string':
      return Kind.text;
    case 'number':
      return Number.isSafeInteger(value) ? Kind.integer : Kind.real;
    case 'bigint':
      return BigInt.asIntN(64, value) === value ? Kind.bigint : Kind.wide;
    case 'boolean':
      return Kind.boolean;
    default:
      if (value === null || value === undefined) {
        return Kind.null;
      }
      return value instanceof Date ? Kind.date : value instanceof Uint8Array ? Kind.bytes : Kind.nested;
  }
}

/** Returns the declared type of a column with values of these kinds; '' if SQLite is to keep each as it is. */
export function typeFor(kinds: number): string {
  return TYPES.find(([covered]) => (kinds & ~covered & ~Kind.null) === 0)?.[1] ?? '';
}

/** @param hidden the fields and Map keys that nested values lose, at any depth */
export function sqlValueOf(value: unknown, hidden: ReadonlySet<unknown>): SqlValue {
  switch (kindOf(value)) {
    case Kind.null:
      return null;
    case Kind.integer:
    case Kind.boolean:
      return BigInt(value as number | boolean);
    case Kind.wide:
      return String(value);
    case Kind.date:
      // The form of SQLite's `datetime()`, so that the two compare as text.
      return (
        (value as Date)
          .toJSON()
          ?.replace('T', ' ')
          .replace(/(?:\.000)?Z$/, '') ?? null
      );
    case Kind.nested:
      return jsonOf(value, hidden);
    default:
      return value as SqlValue;
  }
}

/** Writes JSON without tags, from which `->>` takes the value that a column would have. */
function jsonOf(value: unknown, hidden: ReadonlySet<unknown>): string {
  const inner = (each: unknown): string => jsonOf(each, hidden);
  const kind = kindOf(value);
  if (kind === Kind.integer || kind === Kind.bigint || kind === Kind.boolean) {
    return String(value);
  }
  if (kind !== Kind.nested) {
    return JSON.stringify(kind === Kind.bytes ? base64Of(value as Uint8Array) : sqlValueOf(value, hidden));
  }
  if (Array.isArray(value) || value instanceof Set) {
    return `[${Array.from(value, inner)}]`;
  }
  const all: Array<[unknown, unknown]> = value instanceof Map ? [...value] : Object.entries(value as object);
  const entries = all.filter(([key]) => !hidden.has(key));
  const names = new Set(entries.map(([key]) => (typeof key === 'object' ? undefined : String(key))));
  return names.has(undefined) || names.size < entries.length
    ? inner(entries)
    : `{${entries.map(([key, each]) => `${JSON.stringify(String(key))}:${inner(each)}`)}}`;
}

/** Reads a date of SQLite or ISO 8601, which is in UTC unless it has a zone. Returns NaN for other text. */
export function timeMsIn(text: string): number {
  const match = DATE.exec(text);
  return match === null ? Number.NaN : Date.parse(text.replace(' ', 'T') + (match[1] && !match[2] ? 'Z' : ''));
}

/**
 * Converts a value of a result to plain data.
 * @param type the declared type, if the result has a column of a table. A union can add values of other types to it.
 */
export function plainValueOf(value: SqlValue, type: string | null): unknown {
  if (typeof value === 'bigint') {
    if (type === 'BOOLEAN' && (value === 0n || value === 1n)) {
      return value === 1n;
    }
    return type !== 'BIGINT' && Number.isSafeInteger(Number(value)) ? Number(value) : value;
  }
  if (typeof value !== 'string') {
    return value;
  }
  if (type === 'DATE_TEXT') {
    const timeMs = timeMsIn(value);
    return Number.isNaN(timeMs) ? value : new Date(timeMs);
  }
  if (type === 'DECIMAL_TEXT' && INTEGER.test(value)) {
    return BigInt(value);
  }
  return type === 'JSON_TEXT' ? nestedIn(value) : value;
}

/** Integers that `JSON.parse` would round become strings. */
function nestedIn(json: string): unknown {
  const exact = (token: string): string =>
    INTEGER.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}"` : token;
  try {
    return JSON.parse(json.replace(JSON_TOKEN, exact));
  } catch {
    return json;
  }
}

/** A value of a result for people: one line without control characters. */
export interface CellText {
  readonly type: 'null' | 'number' | 'other';
  readonly text: string;
}

/** @param maxLength the number of characters after which the text is cut, and ends with an ellipsis */
export function cellText(value: unknown, maxLength: number): CellText {
  const kind = kindOf(value);
  const isNumber = typeof value === 'number' || typeof value === 'bigint';
  let text: string;
  if (kind === Kind.nested) {
    text = JSON.stringify(value);
  } else if (kind === Kind.date) {
    text = sqlValueOf(value, new Set()) as string;
  } else if (kind === Kind.bytes) {
    text = `x'${Buffer.from((value as Uint8Array).subarray(0, maxLength)).toString('hex')}'`;
  } else {
    // Without an exponent, a rounded number would look like an exact integer.
    text = kind === Kind.real && Number.isInteger(value) ? (value as number).toExponential() : String(value);
  }
  return {
    type: kind === Kind.null ? 'null' : isNumber ? 'number' : 'other',
    text: printable(text.length > maxLength ? `${text.slice(0, maxLength)}…` : text),
  };
}
