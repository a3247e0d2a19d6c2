import { JsonText } from '../encoding/mod.ts';
import { base64Of, toJson } from '../wire/mod.ts';

/** The form of JSON in responses: 'tagged' keeps the type of every value, and 'plain' uses only the types of JSON. */
export type JsonForm = 'tagged' | 'plain';

export const JSON_WRITERS: Readonly<Record<JsonForm, (value: unknown) => string>> = {
  tagged: (value) => (value instanceof JsonText ? value.text : toJson(value)),
  plain: (value) => (value instanceof JsonText ? value.text : JSON.stringify(value ?? null, plain)),
};

/** The replacer for the values that `JSON.stringify` would refuse or lose. */
function plain(this: Record<string, unknown>, key: string, value: unknown): unknown {
  // `value` is the result of `toJSON`, which a Buffer has too.
  const original = this[key];
  if (original instanceof Uint8Array) {
    return base64Of(original);
  }
  if (value instanceof Map) {
    return objectOf(value) ?? [...value];
  }
  return value instanceof Set ? [...value] : typeof value === 'bigint' ? `${value}` : value;
}

/** Returns undefined if the keys cannot be distinct property names, such as 1 and '1'. */
function objectOf(map: ReadonlyMap<unknown, unknown>): object | undefined {
  if ([...map.keys()].some((key) => typeof key === 'object' && key !== null)) {
    return undefined;
  }
  const object = Object.fromEntries(map);
  return Object.keys(object).length === map.size ? object : undefined;
}
