import { encode } from './encode.ts';
import { summaryOf } from './kinds.ts';

/** The maximum number of characters of a printed value. */
const MAX_LENGTH = 160;

/** Formats plain data as source code, in one line. */
export function show(value: unknown): string {
  const text = written(value);
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}...` : text;
}

function written(value: unknown): string {
  if (typeof value === 'string') {
    return `'${value}'`;
  }
  if (typeof value === 'bigint') {
    return `${value}n`;
  }
  if (typeof value !== 'object' || value === null) {
    return String(value);
  }
  if (value instanceof Date) {
    return Number.isNaN(value.getTime()) ? 'an invalid date' : value.toISOString();
  }
  const table = summaryOf(value);
  if (table !== undefined) {
    return `Table(${table.size}) [${firstRows(value as Iterable<unknown>)}]`;
  }
  if (value instanceof Map) {
    return `Map {${[...value].map(([key, entry]) => `${written(key)} => ${written(entry)}`).join(', ')}}`;
  }
  if (Array.isArray(value) || value instanceof Set || value instanceof Uint8Array) {
    const kind = Array.isArray(value) ? '' : `${value.constructor.name} `;
    return `${kind}[${Array.from<unknown>(value).map(written).join(', ')}]`;
  }
  return `{${Object.entries(value)
    .map(([key, entry]) => `${key}: ${written(entry)}`)
    .join(', ')}}`;
}

/** Reads only the rows that `show` has room for. */
function firstRows(rows: Iterable<unknown>): string {
  let text = '';
  for (const row of rows) {
    text += `${text && ', '}${written(row)}`;
    if (text.length > MAX_LENGTH) {
      break;
    }
  }
  return text;
}

/** Describes the first difference between two values; undefined if they are equal. For tables, see `snapshotDifference`. */
export function difference(mine: unknown, other: unknown, path: string): string | undefined {
  const mineBytes = encode(mine);
  const otherBytes = encode(other);
  if (areEqual(mineBytes, otherBytes)) {
    return undefined;
  }
  const [mineParts, otherParts] = [partsOf(mine), partsOf(other)];
  if (mineParts !== undefined && otherParts !== undefined) {
    for (const name of new Set([...mineParts.keys(), ...otherParts.keys()])) {
      const found = difference(mineParts.get(name), otherParts.get(name), `${path}${name}`);
      if (found !== undefined) {
        return found;
      }
    }
  }
  return `${path} is ${show(mine)} instead of ${show(other)}`;
}

function partsOf(value: unknown): Map<string, unknown> | undefined {
  if (value instanceof Map) {
    return new Map([...value].map(([key, entry]) => [`.get(${written(key)})`, entry]));
  }
  if (Array.isArray(value)) {
    return new Map(value.map((entry, index) => [`[${index}]`, entry]));
  }
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
    ? new Map(Object.entries(value).map(([key, entry]) => [`.${key}`, entry]))
    : undefined;
}

export function areEqual(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}
