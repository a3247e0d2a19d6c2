/*
 * What a person may mean by the text in a search field. A table does not know the types of its fields, so every reading is
 * looked up: 42 is a number, a bigint, text or bytes. The spelling of paths names one value: "42", 42n, Bytes(42).
 */
import { parseLiteral } from './path.ts';

const NUMBER = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i;
const INTEGER = /^[-+]?\d{1,2500}$/;
const TIME =
  /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,3}))?)?(?:Z| ?([-+])(\d\d):?(\d\d)?)?)?)?)?$/i;

/** Returns the values that a text may stand for. Those that no key can have, such as undefined, match nothing. */
export function valuesIn(typed: string): unknown[] {
  const text = typed.trim();
  const isInteger = INTEGER.test(text);
  const number = NUMBER.test(text) ? Number(text) : undefined;
  // Rounding would find the row of a neighbor.
  const isRounded = isInteger && !Number.isSafeInteger(number) && `${number}` !== text;
  return [
    typed,
    text || undefined,
    isRounded ? undefined : (number ?? parseLiteral(/^(?:true|false|null)$/i.test(text) ? text.toLowerCase() : text)),
    isInteger ? BigInt(text) : undefined,
    periodIn(text)?.[0],
    bytesBeginningIn(text),
  ];
}

/** Text in quotes is complete. */
export function textBeginningIn(typed: string): string | undefined {
  return typeof parseLiteral(typed.trim()) === 'string' ? undefined : typed.trim() || typed;
}

export function bytesBeginningIn(typed: string): Uint8Array | undefined {
  const hex = /^(?:0x|\\x)?((?:[\da-f]{2})+)$/i.exec(typed.trim())?.[1];
  return hex === undefined ? undefined : (parseLiteral(`Bytes(${hex.toLowerCase()})`) as Uint8Array);
}

/** Returns the start and the end of a year, month, day, minute, second or millisecond. Without a zone, it is in UTC, as dates are shown. */
export function periodIn(typed: string): [start: Date, end: Date] | undefined {
  const match = TIME.exec(typed.trim());
  if (match === null) {
    return undefined;
  }
  const [, year, month = '01', day = '01', hour = '00', minute = '00', second = '00', fraction = ''] = match;
  const [sign = '+', zoneHours = '00', zoneMinutes = '00'] = match.slice(8);
  const text = `${year}-${month}-${day}T${hour}:${minute}:${second}.${fraction.padEnd(3, '0')}Z`;
  const [start, end] = [new Date(text), new Date(text)];
  if (start.toJSON() !== text) {
    return undefined;
  }
  if (match[3] === undefined) {
    end.setUTCMonth(end.getUTCMonth() + (match[2] === undefined ? 12 : 1));
  } else {
    end.setTime(+end + (match[6] ? 10 ** (3 - fraction.length) : match[5] ? 60_000 : 86_400_000));
  }
  const zoneMs = Number(`${sign}60000`) * (60 * Number(zoneHours) + Number(zoneMinutes));
  return [new Date(+start - zoneMs), new Date(+end - zoneMs)];
}
