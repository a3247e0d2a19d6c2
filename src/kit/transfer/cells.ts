import { toJson, tryFromJson } from '../wire/mod.ts';
import { type DecimalMark, exactNumber } from './numbers.ts';

/*
 * The spelling of an export. A CSV cell has no type: `42` may be a number, a bigint or text, and the schema of the table chooses.
 * Where that would give another value than the exported one, `exactCell` has a spelling whose first reading is right: an
 * apostrophe before text, and tagged JSON for the rest.
 *
 * Existing exports rely on what `valuesOf` reads before the text of a cell. Any further spelling must come after the text.
 */

const FORMULA = /^(?:[\t\r\n]|\s*[-+=@－＋＝＠])/;
/** Text that UTF-8 files cannot hold, or that has a formula if a spreadsheet splits the line at other separators. */
const NEEDS_JSON = /[\p{Surrogate}\0]|[;\t\r\n][ "]*[-+=@]/u;
/** Spreadsheets drop leading zeros, and shorten long numbers. */
const FRAGILE_DIGITS = /^(?:0\d+|\d{12,})$/;
const INTEGER = /^[-+]?(?:0|[1-9]\d*)$/;
const DECIMAL = /^[-+]?(?:(?:0|[1-9]\d*)(?:\.\d+)?|\.\d+)(?:e[-+]?\d+)?$/i;
export const MAYBE_THOUSANDS = /^[-+]?[1-9]\d{0,2}\.\d{3}$/;
const DAY = /^\d{4}-\d\d-\d\d/;

/** Returns the name of the field in a cell of the header. */
export function nameIn(cell: string): string {
  return jsonTextIn(cell) ?? unescaped(cell.trim());
}

export function headerCell(name: string): string {
  return /^$|^\s|\s$|[\r\n"]/.test(name) ? jsonCell(name) : exactCell(name);
}

/** Whether a cell is what spreadsheets make of a long number, such as 1.23457E+15. */
export function isRounded(cell: string): boolean {
  return /^-?\d(?:[.,]\d+)?E\+[1-9]\d$/.test(cell);
}

/** Returns the spelling that other programs expect. */
export function plainCell(value: unknown): string {
  if (typeof value === 'string') {
    const isSafe = value[0] !== "'" && !isFragile(value) && !NEEDS_JSON.test(value);
    return isSafe ? value : exactCell(value);
  }
  return value === null ? '' : typeof value === 'bigint' ? `${value}` : exactCell(value);
}

/** Returns a spelling whose first reading is the value. */
export function exactCell(value: unknown): string {
  if (typeof value === 'string') {
    return NEEDS_JSON.test(value) ? jsonCell(value) : needsApostrophe(value) ? `'${value}` : value;
  }
  if (value instanceof Date && DAY.test(value.toJSON())) {
    return value.toJSON();
  }
  return value === undefined ? '' : jsonCell(value);
}

/** Returns what a trimmed cell stands for before it stands for text. */
export function valuesOf(text: string, mark: DecimalMark): unknown[] {
  if (/^(?:true|false|null|NULL|TRUE|FALSE|True|False)$/.test(text)) {
    return [JSON.parse(text.toLowerCase())];
  }
  if (INTEGER.test(text)) {
    const number = Number(text);
    const booleans = text === '0' || text === '1' ? [text === '1'] : [];
    return Number.isSafeInteger(number) ? [number, BigInt(text), ...booleans] : [BigInt(text)];
  }
  const value = /^[[{]/.test(text) ? tryFromJson(text) : DAY.test(text) ? dateIn(text) : numberIn(text, mark);
  return value === undefined ? [] : [value];
}

function dateIn(text: string): unknown {
  return tryFromJson(JSON.stringify({ $date: text.length === 10 ? `${text}T00:00:00Z` : text }));
}

function numberIn(given: string, mark: DecimalMark): number | undefined {
  const isDoubtful = mark === 'comma' ? given.includes('.') : mark === undefined && MAYBE_THOUSANDS.test(given);
  const text = mark === 'comma' ? given.replace(',', '.') : given;
  return isDoubtful || !DECIMAL.test(text) ? undefined : exactNumber(text);
}

/** An apostrophe before other text, as in 'tis, is part of it. */
export function unescaped(cell: string): string {
  if (cell[0] === "'") {
    return needsApostrophe(cell) ? cell.slice(1) : cell;
  }
  const text = jsonTextIn(cell);
  return text !== undefined && NEEDS_JSON.test(text) ? text : cell;
}

function needsApostrophe(given: string): boolean {
  const text = given.replace(/^'+/, '');
  return isFragile(text) || text.trim() === '' || valuesOf(text.trim(), 'point').length > 0 || unescaped(text) !== text;
}

function isFragile(text: string): boolean {
  return FORMULA.test(text) || FRAGILE_DIGITS.test(text) || isRounded(text);
}

function jsonTextIn(cell: string): string | undefined {
  return cell[0] === '"' ? (tryFromJson(cell) as string | undefined) : undefined;
}

function jsonCell(value: unknown): string {
  return toJson(value).replaceAll(';', '\\u003b');
}
