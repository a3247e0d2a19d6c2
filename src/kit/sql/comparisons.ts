/* The collations for what SQLite has no type for. Without them, `at >= '2026-01-31T14:03Z'` would compare a space with a T. */
import { printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { INTEGER, timeMsIn } from './values.ts';

/** Compares two texts in UTF-8, each given by its start and its length. */
export type Collation = (memory: Buffer, a: number, lengthOfA: number, b: number, lengthOfB: number) => number;

/** 'YYYY-MM-DD HH:MM:SS', and the same with '.SSS'. */
const SECONDS_LENGTH = 19;
const FULL_LENGTH = 23;
const NO_FRACTION = Buffer.from('.000'.padStart(FULL_LENGTH));

/** @throws AeronError SQL_FAILED for text that is not a date */
export const compareDates: Collation = (memory, a, lengthOfA, b, lengthOfB) => {
  if (!isStoredDate(memory, a, lengthOfA) || !isStoredDate(memory, b, lengthOfB)) {
    return Math.sign(
      dateIn(memory.toString('utf8', a, a + lengthOfA)) - dateIn(memory.toString('utf8', b, b + lengthOfB)),
    );
  }
  // Sorting a table takes this path millions of times.
  let difference = 0;
  for (let i = 0; i < FULL_LENGTH && difference === 0; i++) {
    difference =
      (i < lengthOfA ? memory[a + i]! : NO_FRACTION[i]!) - (i < lengthOfB ? memory[b + i]! : NO_FRACTION[i]!);
  }
  return difference;
};

/** Tells the stored form from the other spellings of a date that have its length. */
function isStoredDate(memory: Buffer, start: number, length: number): boolean {
  const hasLength = length === SECONDS_LENGTH || (length === FULL_LENGTH && memory[start + length - 1]! <= 0x39);
  return hasLength && memory[start + 10] === 0x20 && memory[start + 16] === 0x3a;
}

function dateIn(text: string): number {
  const timeMs = timeMsIn(text);
  if (Number.isNaN(timeMs)) {
    throw mismatch(text, "a date; write '2026-01-31', '2026-01-31 14:03' or datetime('now', '-7 days')");
  }
  return timeMs;
}

/** @throws AeronError SQL_FAILED for text that is not a number */
export const compareDecimals: Collation = (memory, a, lengthOfA, b, lengthOfB) => {
  const first = numberIn(memory.toString('utf8', a, a + lengthOfA));
  const second = numberIn(memory.toString('utf8', b, b + lengthOfB));
  return first < second ? -1 : first > second ? 1 : 0;
};

function numberIn(text: string): bigint | number {
  const number = INTEGER.test(text) ? BigInt(text) : Number(text || Number.NaN);
  if (Number.isNaN(number)) {
    throw mismatch(text, "a number; write its digits, as in '18446744073709551616'");
  }
  return number;
}

function mismatch(text: string, expected: string): AeronError {
  return new AeronError('SQL_FAILED', `cannot compare '${printable(text.slice(0, 100))}' with ${expected}`);
}
