import { DAY_MS, type DateSpelling, dateSpellingOf } from './dates.ts';

export const DATE_UNITS = ['seconds', 'milliseconds', 'yyyymmdd', 'serial1900', 'serial1904'] as const;

/** What a number in a date column counts: time since 1970, or the days of one of the two date systems of spreadsheets. */
export type DateUnit = (typeof DATE_UNITS)[number];

/** Leaves out 46.053 and 46,053, whose separator may be one of thousands. */
const NUMBER = /^(?!-?[1-9]\d{0,2}[.,]\d{3}$)(-?)(0|[1-9]\d{0,18})(?:[.,](\d{1,20}))?$/;
/** Excel counts a 29 February 1900 and other spreadsheets do not, so they agree only from serial 61. */
const SERIALS = {
  serial1900: { zeroMs: Date.UTC(1899, 11, 30), first: 61 },
  serial1904: { zeroMs: Date.UTC(1904, 0, 1), first: 0 },
};
const FIRST_MS = Date.parse('0001-01-01');
const LAST_MS = Date.parse('9999-12-31T23:59:59.999Z');

export function isDateNumber(text: string): boolean {
  return NUMBER.test(text);
}

/** Returns the unit of a number that is a plausible date in only one. Ten digits may also be a day and an hour. */
export function evidentUnitOf(text: string): DateUnit | 'secondsOrHours' | undefined {
  const isDay = (): boolean => /^(?:1[89]|2[01])/.test(text) && dayIn(text.slice(0, 8)) !== undefined;
  if (/^\d{8}$/.test(text)) {
    return isDay() ? 'yyyymmdd' : undefined;
  }
  // From September 2001 to October 2096.
  const digits = /^([1-3]\d+)(?:[.,]\d+)?$/.exec(text)?.[1]?.length;
  if (digits === 10) {
    return /^\d{8}(?:[01]\d|2[0-3])$/.test(text) && isDay() ? 'secondsOrHours' : 'seconds';
  }
  return digits === 13 ? 'milliseconds' : undefined;
}

/**
 * Returns undefined if the number is not a date of the years 1 to 9999.
 * @param hasTimes whether a whole serial is midnight on a clock, rather than a day
 */
export function dateOfNumber(text: string, unit: DateUnit, hasTimes: boolean): DateSpelling | undefined {
  if (unit === 'yyyymmdd') {
    return dayIn(text.replace(/\.0+$/, '')); // pandas writes a column with gaps as floats.
  }
  const [, sign, whole, fraction = ''] = NUMBER.exec(text) ?? [];
  if (unit === 'seconds' || unit === 'milliseconds') {
    const places = unit === 'seconds' ? 3 : 0;
    const ms = Number(`${sign}${whole}${fraction.padEnd(places, '0').slice(0, places)}`);
    return spellingAt(ms, 0, /[1-9]/.test(fraction.slice(places)));
  }
  const { zeroMs, first } = SERIALS[unit];
  const days = Number(`${sign}${whole}.${fraction}`);
  // Most times are not a finite decimal fraction of a day, so the digits below a millisecond mean nothing.
  return days >= first ? spellingAt(zeroMs + Math.round(days * DAY_MS), hasTimes ? undefined : 0, false) : undefined;
}

function dayIn(text: string): DateSpelling | undefined {
  return /^\d{8}$/.test(text) ? dateSpellingOf(text.replace(/(....)(..)/, '$1-$2-')) : undefined;
}

function spellingAt(ms: number, offsetMs: number | undefined, isTooPrecise: boolean): DateSpelling | undefined {
  return ms >= FIRST_MS && ms <= LAST_MS ? { wallMs: { dmy: ms, mdy: ms }, offsetMs, isTooPrecise } : undefined;
}
