import { toJson, tryFromJson } from '../wire/mod.ts';

/*
 * A CSV cell has no type: `42` may be a number, a bigint or text. `readingsOf` lists what it may be, and the schema of the
 * table chooses. Where that would give another value than the exported one, `exactCell` has a spelling whose first reading
 * is right: an apostrophe before text, and tagged JSON for the rest.
 */

/** Undefined if the file may be from a locale that writes a thousand as 1.000. */
export type DecimalMark = 'point' | 'comma' | undefined;

/** Longer text does not fit into a row. */
const MAX_TEXT_LENGTH = 65_535;
const FORMULA = /^(?:[\t\r\n]|\s*[-+=@－＋＝＠])/;
/** Text that UTF-8 files cannot hold, or that has a formula if a spreadsheet splits the line at other separators. */
const NEEDS_JSON = /[\p{Surrogate}\0]|[;\t\r\n][ "]*[-+=@]/u;
/** Spreadsheets drop leading zeros, and shorten long numbers. */
const FRAGILE_DIGITS = /^(?:0\d+|\d{12,})$/;
const INTEGER = /^[-+]?(?:0|[1-9]\d*)$/;
const DECIMAL = /^[-+]?(?:(?:0|[1-9]\d*)(?:\.\d+)?|\.\d+)(?:e[-+]?\d+)?$/i;
const MAYBE_THOUSANDS = /^[-+]?[1-9]\d{0,2}\.\d{3}$/;
const DAY = /^\d{4}-\d\d-\d\d/;

/** Returns the values that a cell may stand for, most likely first. Undefined stands for a missing field. */
export function readingsOf(cell: string, mark: DecimalMark): unknown[] {
  const text = unescaped(cell);
  if (text !== cell) {
    return [text];
  }
  const values = valuesOf(cell.trim(), mark);
  // Blanks and 'NULL' are text wherever text is allowed.
  if (/^(?:\s+|NULL)$/.test(cell)) {
    return [cell, ...values];
  }
  return values.length > 0 && cell.length > MAX_TEXT_LENGTH ? values : [...values, cell];
}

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

/** Says how to write a cell that resembles a number or a date, but was not read as one. */
export function adviceFor(cell: string, mark: DecimalMark): string | undefined {
  const text = cell.trim();
  if (valuesOf(text, mark).some((value) => typeof value !== 'bigint')) {
    return undefined;
  }
  if (/^\d{1,4}([-/. ])(?:\d\d?|[a-z]{3,})\1\d{1,4}/i.test(text)) {
    return 'Write a date as 2026-01-31, or with a time and zone as 2026-01-31T18:00:00Z';
  }
  if (/^-?(?:0\d+|[\d.]{16,})$/.test(text)) {
    return 'As a number, it would lose digits; shorten it, or make the field a string';
  }
  return /^[-+]?\d[\d\s.,']*$/.test(text)
    ? 'Write numbers without thousands separators, and name their decimal mark with --decimal comma or --decimal point'
    : undefined;
}

function valuesOf(text: string, mark: DecimalMark): unknown[] {
  if (text === '') {
    return [undefined, null];
  }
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
  if (isDoubtful || !DECIMAL.test(text)) {
    return undefined;
  }
  const number = Number(text);
  const digits = digitsOf(text);
  const isExact =
    digits === digitsOf(`${number}`) || digits === digitsOf(number.toPrecision(Math.min(digits.length || 1, 100)));
  return isExact ? number : undefined;
}

function digitsOf(number: string): string {
  return number.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
}

/** An apostrophe before other text, as in 'tis, is part of it. */
function unescaped(cell: string): string {
  if (cell[0] === "'") {
    return needsApostrophe(cell) ? cell.slice(1) : cell;
  }
  const text = jsonTextIn(cell);
  return text !== undefined && NEEDS_JSON.test(text) ? text : cell;
}

function needsApostrophe(given: string): boolean {
  const text = given.replace(/^'+/, '');
  return isFragile(text) || valuesOf(text.trim(), 'point').length > 0 || unescaped(text) !== text;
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
