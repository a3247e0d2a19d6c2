import { escapedKey } from '../wire/mod.ts';
import type { JsonForm } from './plain-json.ts';

export type Schema = Record<string, unknown>;

/** The keyword with which the description of a validator names a value that JSON does not have. */
export const SPECIAL = 'x-aeron-special';

export type Special =
  | { readonly kind: 'bigint' | 'date' | 'bytes' }
  | { readonly kind: 'set'; readonly member: Schema }
  | { readonly kind: 'map'; readonly key: Schema; readonly value: Schema; readonly hasSimpleKeys: boolean };

/** The place of a schema in its document. */
export interface SchemaPlace {
  readonly form: JsonForm;
  /** Converts a reference within the validator's own schema to one within the document. */
  locate(reference: string): string;
  /** Makes a schema a component of the document, and returns a reference to it. */
  share(name: string, schema: Schema): Schema;
}

/** The keywords of JSON Schema that contain a schema, a list of schemas, or schemas by name. */
const WITH_ONE = ['items', 'contains', 'additionalProperties', 'propertyNames', 'not', 'if', 'then', 'else'];
const WITH_LIST = ['anyOf', 'oneOf', 'allOf', 'prefixItems'];
const WITH_NAMES = ['properties', 'patternProperties', 'dependentSchemas'];

const SCALARS = {
  bigint: ['TaggedBigInt', { type: 'string', pattern: '^-?\\d+$' }],
  date: ['TaggedDate', { type: 'string', format: 'date-time' }],
  bytes: ['TaggedBytes', { type: 'string', format: 'byte' }],
} as const;

/**
 * Converts the schema of a value to that of its JSON, and spells out what generators of clients would otherwise guess wrongly:
 * the width of numbers, the type of constants and the items of arrays.
 */
export function portable(described: Schema, place: SchemaPlace): Schema {
  // In OpenAPI, `readOnly` would mean that a request must not have the value.
  const { [SPECIAL]: special, readOnly: _, ...schema } = described;
  const inner = (each: unknown): unknown => (typeof each === 'object' ? portable(each as Schema, place) : each);
  for (const [keyword, content] of Object.entries(schema)) {
    if (WITH_ONE.includes(keyword)) {
      schema[keyword] = inner(content);
    } else if (WITH_LIST.includes(keyword)) {
      schema[keyword] = (content as unknown[]).map(inner);
    } else if (WITH_NAMES.includes(keyword)) {
      schema[keyword] = Object.fromEntries(Object.entries(content as Schema).map(([key, each]) => [key, inner(each)]));
    } else if (keyword === '$ref') {
      schema[keyword] = place.locate(content as string);
    }
  }
  if (special !== undefined) {
    // A library writes a default with `JSON.stringify`, which knows no tags.
    const { default: _default, ...annotations } = schema;
    return { ...annotations, ...schemaOfSpecial(special as Special, place) };
  }
  return {
    ...schema,
    ...typeOfConstants(schema),
    ...formatOfNumber(schema),
    ...itemsOfArray(schema),
    ...(place.form === 'tagged' && escapedKeys(schema)),
  };
}

function schemaOfSpecial(special: Special, { form, share }: SchemaPlace): Schema {
  const written = (content: Schema): Schema => (form === 'plain' ? content : tag(`$${special.kind}`, content));
  if (special.kind === 'set') {
    // No `uniqueItems`, because distinct objects may have the same JSON.
    return written({ type: 'array', items: special.member });
  }
  if (special.kind === 'map') {
    const pair = { type: 'array', prefixItems: [special.key, special.value], items: {}, minItems: 2, maxItems: 2 };
    const pairs = { type: 'array', items: pair };
    const object = { type: 'object', additionalProperties: special.value };
    return form === 'tagged' ? written(pairs) : special.hasSimpleKeys ? object : { anyOf: [object, pairs] };
  }
  const [name, content] = SCALARS[special.kind];
  return form === 'plain' ? content : share(name, written(content));
}

function tag(name: string, content: Schema): Schema {
  return { type: 'object', properties: { [name]: content }, required: [name], additionalProperties: false };
}

function typesOf(schema: Schema): unknown[] {
  return [{ ...schema, ...typeOfConstants(schema) }['type']].flat();
}

function typeOfConstants(schema: Schema): Schema {
  const constants = 'const' in schema ? [schema['const']] : ((schema['enum'] as unknown[] | undefined) ?? []);
  const [type, ...others] = new Set(constants.map((each) => typeof each));
  return 'type' in schema || type === undefined || type === 'object' || others.length > 0 ? {} : { type };
}

/** Without a format, Go and Java clients have only 32 bits for a number. */
function formatOfNumber(schema: Schema): Schema {
  const types = typesOf(schema);
  if ('format' in schema || !(types.includes('number') || types.includes('integer'))) {
    return {};
  }
  const isShort =
    Number(schema['minimum'] ?? schema['exclusiveMinimum']) >= -(2 ** 31) &&
    Number(schema['maximum'] ?? schema['exclusiveMaximum']) < 2 ** 31;
  return { format: types.includes('number') ? 'double' : isShort ? 'int32' : 'int64' };
}

function itemsOfArray(schema: Schema): Schema {
  if (!typesOf(schema).includes('array') || typeof schema['items'] === 'object') {
    return {};
  }
  const length = (schema['prefixItems'] as unknown[] | undefined)?.length ?? 0;
  return schema['items'] === false ? { items: {}, maxItems: length } : { items: {} };
}

function escapedKeys(schema: Schema): Schema {
  const { properties, required, propertyNames } = schema as Record<string, Schema | undefined>;
  const entries = Object.entries(properties ?? {}).map(([key, each]) => [escapedKey(key), each]);
  const limitsKeys = Object.keys(propertyNames ?? {}).some((keyword) => keyword !== 'type');
  return {
    ...(properties && { properties: Object.fromEntries(entries) }),
    ...(Array.isArray(required) && { required: required.map(escapedKey) }),
    ...(limitsKeys && { propertyNames: { anyOf: [propertyNames, { type: 'string', pattern: '^\\$\\$' }] } }),
  };
}
