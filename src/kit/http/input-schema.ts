import type { AnyHandler } from '../definition/mod.ts';
import { escapedKey } from './json.ts';

export type Schema = Record<string, unknown>;

/** The part of https://standardschema.dev/json-schema that describes what a validator takes. */
interface Describing {
  readonly vendor: string;
  readonly jsonSchema?: { input(options: { target: string; libraryOptions?: object }): Schema };
}

const tag = (name: string, content: Schema): Schema => ({
  type: 'object',
  properties: { [name]: content },
  required: [name],
  additionalProperties: false,
});

/** The values that JSON does not have, in the form of json.ts, by zod's names of their types. */
const TAGGED: Readonly<Record<string, Schema>> = {
  bigint: tag('$bigint', { type: 'string', pattern: '^-?\\d+$' }),
  date: tag('$date', { type: 'string', format: 'date-time' }),
  set: tag('$set', { type: 'array', uniqueItems: true }),
  map: tag('$map', { type: 'array', items: { type: 'array', minItems: 2, maxItems: 2 } }),
};

/** The standard has no way to describe such values, so each library needs its own options. */
const ZOD_OPTIONS = {
  unrepresentable: 'any',
  override({ zodSchema, jsonSchema }: { zodSchema: { _zod: { def: { type: string } } }; jsonSchema: Schema }): void {
    const { properties, required } = jsonSchema as { properties?: Schema; required?: string[] };
    const { type } = zodSchema._zod.def;
    if (type === 'object' && properties !== undefined) {
      jsonSchema['properties'] = Object.fromEntries(
        Object.entries(properties).map(([key, each]) => [escapedKey(key), each]),
      );
      jsonSchema['required'] = required?.map(escapedKey);
    }
    Object.assign(jsonSchema, TAGGED[type]);
  },
};

/**
 * Returns the JSON Schema of a handler's input. If there is none, it allows everything, and its description says why.
 * @param location where the schema will be in its document, for the references in it: '#/components/schemas/hold'
 */
export function inputSchemaOf(handler: AnyHandler, location: string): Schema {
  if (typeof handler === 'function') {
    return { description: 'The handler has no validator that describes its input.' };
  }
  const { vendor, jsonSchema } = handler.input['~standard'] as Describing;
  if (jsonSchema === undefined) {
    return { description: `The validator, of ${vendor}, does not implement Standard JSON Schema.` };
  }
  try {
    const libraryOptions = vendor === 'zod' ? ZOD_OPTIONS : undefined;
    const { $schema: _, ...schema } = jsonSchema.input({ target: 'draft-2020-12', libraryOptions });
    return JSON.parse(JSON.stringify(schema), (key, value) =>
      key === '$ref' && typeof value === 'string' ? value.replace(/^#(?=\/|$)/, location) : value,
    );
  } catch (error) {
    return { description: `The validator, of ${vendor}, cannot describe its input: ${(error as Error).message}` };
  }
}
