import { fromJson } from '../wire/mod.ts';
import type { Json } from './json-value.ts';

const INTEGER = /^-?(?:0|[1-9]\d*)$/;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[-+]?\d+)?$/i;
const NOT_FINITE = /^(?:NaN|-?Infinity)$/;
/** Older versions of mongoexport write the offset without a colon. */
const OLD_DATE = /^([-\d]+T[\d:]+(?:\.\d{1,3})?[-+]\d\d)(\d\d)$/;

/** An object of MongoDB's Extended JSON, such as `{"$oid":"..."}`. It is also an ordinary object, which a schema may want. */
export class MongoValue extends Map<string, Json> {
  /** What it stands for. */
  readonly value: Json;

  constructor(fields: ReadonlyMap<string, Json>, value: Json) {
    super(fields);
    this.value = value;
  }
}

/**
 * Reads an object with one key. Returns undefined unless it is one of MongoDB's ids, numbers or own forms of dates.
 * @throws SyntaxError; CallError INVALID_JSON
 */
export function mongoValueOf(key: string, content: Json): Json | undefined {
  if (key === '$date' && typeof content === 'string' && OLD_DATE.test(content)) {
    return { tagged: fromJson(JSON.stringify({ $date: content.replace(OLD_DATE, '$1:$2') })) };
  }
  if (key === '$date') {
    return content instanceof MongoValue && content.has('$numberLong') ? { tagged: dateOf(content) } : undefined;
  }
  const value = typeof content === 'string' ? scalarOf(key, content) : undefined;
  return value === undefined ? undefined : new MongoValue(new Map([[key, content]]), value);
}

function scalarOf(key: string, text: string): Json | undefined {
  switch (key) {
    case '$oid':
      // A plain string of digits could also be read as a number.
      return /^[\da-f]{24}$/i.test(text) ? { tagged: text } : undefined;
    case '$numberInt':
    case '$numberLong':
      return INTEGER.test(text) ? { digits: text } : undefined;
    case '$numberDouble':
    case '$numberDecimal':
      return NUMBER.test(text) ? { digits: text } : NOT_FINITE.test(text) ? { tagged: Number(text) } : undefined;
    default:
      return undefined;
  }
}

function dateOf(milliseconds: MongoValue): Date {
  const date = new Date(Number(milliseconds.get('$numberLong')));
  if (Number.isNaN(date.getTime())) {
    throw new SyntaxError('a $date is more than 8.64e15 ms from 1970, the limit of a Date; write null or another date');
  }
  return date;
}
