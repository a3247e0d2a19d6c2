export type DateOrder = 'dmy' | 'mdy';

/** A date as it is written. It has a day for each order in which it exists. */
export interface DateSpelling {
  /** The milliseconds of its day and time if they were in UTC. */
  readonly wallMs: { readonly [Order in DateOrder]: number | undefined };
  /** Undefined for a time without a zone. A day without a time begins at midnight UTC. */
  readonly offsetMs: number | undefined;
  /** Whether it has digits below milliseconds, which a `Date` cannot hold. */
  readonly isTooPrecise: boolean;
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');
export const DAY_MS = 86_400_000;
const MAX_LENGTH = 64;
const DAYS = [
  /^(?<year>\d{4})([-/.])(?<month>\d\d?)\2(?<day>\d\d?)/,
  /^(?<first>\d\d?)([-/.]) ?(?<second>\d\d?)\2 ?(?<year>\d{4})/,
  /^(?<day>\d\d?)(?:st|nd|rd|th|\.)?[-/ ](?<name>[a-z]{3,9})\.?,?[-/ ](?<year>\d{4})/i,
  /^(?<name>[a-z]{3,9})\.? (?<day>\d\d?)(?:st|nd|rd|th)?,? (?<year>\d{4})/i,
];
const SHORT_DAYS = [
  /^(?<first>\d\d?)([-/.])(?<second>\d\d?)\2(?<year>\d\d)(?!\d)/,
  /^(?<day>\d\d?)([-/ ])(?<name>[a-z]{3,9})\2(?<year>\d\d)(?!\d)/i,
];
/** Postgres writes offsets as +00, +05:30 and, for old dates, +00:53:28. */
const TIME =
  /^(?:T|,? )(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?(?:\s?([ap])m)? ?(?:(Z|UTC|GMT)|([-+])([01]\d|2[0-3])(?::?([0-5]\d)(?::([0-5]\d))?)?)?$/i;

const clocks = new Map<string, Intl.DateTimeFormat>();

/**
 * Returns undefined for other text, and for a day that does not exist.
 * @param firstYear reads only dates whose year has two digits, as this year or one of the next 99
 */
export function dateSpellingOf(text: string, firstYear?: number): DateSpelling | undefined {
  const days = firstYear === undefined ? DAYS : SHORT_DAYS;
  const match = text.length > MAX_LENGTH ? undefined : days.map((day) => day.exec(text)).find(Boolean);
  const time = match && timeIn(text.slice(match[0].length));
  if (!match || !time) {
    return undefined;
  }
  const { year, name, first, second, ...parts } = match.groups!;
  const month = name ? 1 + MONTHS.findIndex((each) => each.startsWith(name.toLowerCase())) : parts['month'];
  const fullYear =
    firstYear === undefined ? Number(year) : firstYear + ((Number(year) + 100 - (firstYear % 100)) % 100);
  const msOf = (monthNumber: unknown, dayNumber: unknown): number | undefined => {
    const date = new Date(0);
    date.setUTCFullYear(fullYear, Number(monthNumber) - 1, Number(dayNumber));
    return date.getUTCMonth() === Number(monthNumber) - 1 ? date.getTime() + time.ms : undefined;
  };
  const wallMs = {
    dmy: msOf(month ?? second, parts['day'] ?? first),
    mdy: msOf(month ?? first, parts['day'] ?? second),
  };
  const { offsetMs, isTooPrecise } = time;
  const exists = wallMs.dmy !== undefined || wallMs.mdy !== undefined;
  return exists ? { wallMs, offsetMs, isTooPrecise } : undefined;
}

/**
 * Returns the moments at which the clocks of a zone show a time: none or two when they are changed.
 * @throws RangeError if the zone is unknown
 */
export function momentsIn(timeZone: string, wallMs: number): number[] {
  const clock = clocks.get(timeZone) ?? new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  clocks.set(timeZone, clock);
  const offsetAt = (ms: number): number => {
    const [, sign, ...parts] = /GMT([-+−])(\d+):(\d+)(?::(\d+))?/.exec(clock.format(ms)) ?? [];
    return sign === undefined ? 0 : (sign === '+' ? 1 : -1) * lengthMs(parts);
  };
  const offsets = new Set([offsetAt(wallMs - DAY_MS), offsetAt(wallMs + DAY_MS)]);
  return [...offsets].filter((offset) => offsetAt(wallMs - offset) === offset).map((offset) => wallMs - offset);
}

function timeIn(text: string): { ms: number; offsetMs: number | undefined; isTooPrecise: boolean } | undefined {
  if (text === '') {
    return { ms: 0, offsetMs: 0, isTooPrecise: false };
  }
  const [match, hour, minute, second, fraction = '', half, utc, sign, ...offset] = TIME.exec(text) ?? [];
  if (match === undefined || Number(hour) > (half ? 12 : 23)) {
    return undefined;
  }
  const hours = half ? (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0) : hour;
  return {
    ms: lengthMs([hours, minute, second]) + Number(fraction.padEnd(3, '0').slice(0, 3)),
    offsetMs: utc ? 0 : sign === undefined ? undefined : (sign === '+' ? 1 : -1) * lengthMs(offset),
    isTooPrecise: /[1-9]/.test(fraction.slice(3)),
  };
}

function lengthMs([hours = 0, minutes = 0, seconds = 0]: ReadonlyArray<string | number | undefined>): number {
  return 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}
