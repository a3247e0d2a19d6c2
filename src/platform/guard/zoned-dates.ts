import { unguarded } from './guarded.ts';
import { fromWallTime, RELEASE_ZONE, type TimeZone, toWallTime } from './time-zone.ts';

/** Does what a function of `Date` would do on a machine in `zone`. */
export type ZonedCall<Result = number> = (zone: TimeZone, self: Date, given: readonly unknown[]) => Result;

const ISO_DAY = '(?:\\d{4}|[+-]\\d{6})(?:-(?:0[1-9]|1[0-2])(?:-(?:0[1-9]|[12]\\d|3[01]))?)?';
/** A date without a time is in UTC. */
const ISO_ABSOLUTE = new RegExp(`^${ISO_DAY}(?:T[\\d:.]+[Z+-][\\d:]*)?$`, 'i');
const ISO_LOCAL = new RegExp(`^${ISO_DAY}T[\\d:.]+$`, 'i');
/** For V8, all characters from 'A' on are letters, except for white space. */
const TOKENS = /\d+|[^\0-@\s]+|[\s\S]/g;
const ZONE_NAME = /^(?:z|utc?|gmt|[cemp][sd]t)$/i;
const MONTH_NAME = /^(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i;

const parse = (text: string): number => unguarded(Date.parse, text);

/** The functions that depend on the time zone and are not refused, by their path from `Date`. */
export const ZONED_CALLS: Readonly<Record<string, ZonedCall>> = {
  parse: (zone, _, [text]) => parseIn(zone, `${text}`),
  'prototype.getSeconds': (zone, date) => wallOf(date, zone).getUTCSeconds(),
  'prototype.getYear': (zone, date) => wallOf(date, zone).getUTCFullYear() - 1900,
  'prototype.setSeconds': setter((wall, given) => wall.setUTCSeconds(...(given as [number]))),
  'prototype.setMilliseconds': setter((wall, [ms]) => wall.setUTCMilliseconds(ms as number)),
  'prototype.setYear': setter((wall, [given]) => {
    const year = Math.trunc(given as number);
    return wall.setUTCFullYear(year >= 0 && year <= 99 ? 1900 + year : year);
  }),
};

/** The functions of a date that use local time and are refused to a definition's own code, by name. */
export const LOCAL_CALLS: Readonly<Record<string, ZonedCall<unknown>>> = {
  ...Object.fromEntries(
    (['Date', 'FullYear', 'Hours', 'Minutes', 'Month'] as const).flatMap((unit) => {
      const [get, set] = [Date.prototype[`getUTC${unit}`], Date.prototype[`setUTC${unit}`]];
      const getter: ZonedCall = (zone, date) => get.call(zone === RELEASE_ZONE ? date : wallOf(date, zone));
      return [
        [`get${unit}`, getter],
        [`set${unit}`, setter((wall, given) => Reflect.apply(set, wall, given))],
      ];
    }),
  ),
  getDay: (zone, date) => wallOf(date, zone).getUTCDay(),
  getTimezoneOffset: minutesWest,
  toString: (zone: TimeZone, date: Date) => textsOf(zone, date).join(' '),
  toDateString: (zone, date) => textsOf(zone, date)[0],
  toTimeString: (zone, date) => textsOf(zone, date).at(-1),
};

function minutesWest(zone: TimeZone, date: Date): number {
  return Math.trunc((Date.prototype.getTime.call(date) - wallOf(date, zone).getTime()) / 60_000);
}

/** The date and the time as `toString` writes them. The name of a zone would depend on the locale. */
function textsOf(zone: TimeZone, date: Date): string[] {
  const [weekday, day, month, year, time] = wallOf(date, zone).toUTCString().split(/,? /);
  if (time === undefined) {
    return ['Invalid Date'];
  }
  const west = minutesWest(zone, date);
  const offset = String(Math.abs(100 * Math.trunc(west / 60) + (west % 60))).padStart(4, '0');
  const name = zone === RELEASE_ZONE || zone === 0 ? ' (Coordinated Universal Time)' : '';
  return [`${weekday} ${month} ${day} ${year}`, `${time} GMT${west > 0 ? '-' : '+'}${offset}${name}`];
}

/** Replaces the argument of `new Date(value)` by one that means the same on every machine. */
export function dateArgumentIn(zone: TimeZone, value: unknown): unknown {
  const primitive = Object(value) !== value || value instanceof Date ? value : primitiveOf(value as object);
  return typeof primitive === 'string' ? parseIn(zone, primitive) : primitive;
}

/** The engine still parses the text, so that the same formats are valid as without the guard. */
function parseIn(zone: TimeZone, given: string): number {
  const text = given.split('\0', 1)[0]!;
  if (ISO_LOCAL.test(text)) {
    return fromWallTime(parse(`${text}Z`), zone);
  }
  const timeMs = parse(text);
  if (Number.isNaN(timeMs) || ISO_ABSOLUTE.test(text)) {
    return timeMs;
  }
  const suffix = utcSuffixOf(text);
  return suffix === undefined ? timeMs : fromWallTime(parse(text + suffix), zone);
}

/** Returns what makes a text such as 'March 1, 2027 10:00' a time in UTC; undefined if it has a zone or an offset. */
function utcSuffixOf(text: string): string | undefined {
  const tokens = text.match(TOKENS) ?? [];
  let commentDepth = 0;
  let hasNumber = false;
  let hasTime = false;
  let isInTime = false;
  /** A hyphen directly after a day, month or year is a separator, and not the sign of an offset. */
  let separatorAt = -1;
  for (const [i, token] of tokens.entries()) {
    if (token === '(' || commentDepth > 0) {
      commentDepth += token === '(' ? 1 : token === ')' ? -1 : 0;
    } else if (/^\d/.test(token)) {
      separatorAt = isInTime ? -1 : i + 1;
      isInTime = tokens[i + 1] === ':' || (isInTime && tokens[i + 1] === '.');
      hasTime ||= isInTime;
      hasNumber = true;
    } else if (MONTH_NAME.test(token)) {
      separatorAt = i + 1;
    } else if (ZONE_NAME.test(token) ? hasNumber : hasTime && (token === '+' || (token === '-' && i !== separatorAt))) {
      return undefined;
    }
  }
  return `${')'.repeat(commentDepth)} UTC`;
}

function wallOf(date: Date, zone: TimeZone): Date {
  return new Date(toWallTime(Date.prototype.getTime.call(date), zone));
}

function setter(change: (wall: Date, given: readonly unknown[]) => number): ZonedCall {
  return (zone, date, given) =>
    Date.prototype.setTime.call(date, fromWallTime(change(wallOf(date, zone), given), zone));
}

function primitiveOf(value: { [Symbol.toPrimitive]?: (hint: string) => unknown }): unknown {
  const convert = value[Symbol.toPrimitive];
  // With this hint, the method of Date does the ordinary conversion of any object: valueOf, then toString.
  return convert ? convert.call(value, 'default') : Date.prototype[Symbol.toPrimitive].call(value, 'number');
}
