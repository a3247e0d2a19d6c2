import { JsonText } from '../encoding/mod.ts';
import { base64Of, isOrdinary, tagged, toJson } from '../wire/mod.ts';

/** The form of JSON in responses: 'tagged' keeps the type of every value, and 'plain' uses only the types of JSON. */
export type JsonForm = 'tagged' | 'plain';

/** A request can also ask for 'openapi': the tagged form without the tags for which a schema has no place. */
export type ReplyForm = JsonForm | 'openapi';

/** What a client that follows the OpenAPI document of a gateway with tagged JSON accepts, and gets. */
export const OPENAPI_TYPE = 'application/json; json=openapi';

export const JSON_WRITERS: Readonly<Record<ReplyForm, (value: unknown) => string>> = {
  tagged: (value) => (value instanceof JsonText ? value.text : toJson(value)),
  plain: (value) => (value instanceof JsonText ? value.text : JSON.stringify(value ?? null, plain)),
  openapi: (value) => (value instanceof JsonText ? value.text : described(value)),
};

/** Omits undefined properties, writes other undefined values as null, and every finite number as a number. */
function described(value: unknown): string {
  if (isOrdinary(value)) {
    return JSON.stringify(value);
  }
  const text = JSON.stringify(tagged(value, 'value', 0), (_key, each) =>
    each?.$undefined ? undefined : Number.isFinite(Number(each?.$number)) ? Number(each.$number) : each,
  );
  return text ?? 'null';
}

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
