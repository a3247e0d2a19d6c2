import type { Validator } from '../definition/mod.ts';
import { escapedKey } from '../wire/mod.ts';
import type { JsonForm } from './plain-json.ts';

export type Schema = Record<string, unknown>;

type Side = 'input' | 'output';

/** The part of https://standardschema.dev/json-schema that describes what a validator takes and returns. */
interface Describing {
  readonly vendor: string;
  readonly jsonSchema?: Record<Side, (options: { target: string; libraryOptions?: object }) => Schema>;
}

const tag = (name: string, content: Schema): Schema => ({
  type: 'object',
  properties: { [name]: content },
  required: [name],
  additionalProperties: false,
});

const BIGINT = { type: 'string', pattern: '^-?\\d+$' };
const DATE = { type: 'string', format: 'date-time' };
const SET = { type: 'array', uniqueItems: true };
const PAIRS = { type: 'array', items: { type: 'array', minItems: 2, maxItems: 2 } };

/** The values that JSON does not have, in each form, by zod's names of their types. */
const SPECIAL: Readonly<Record<JsonForm, Record<string, Schema>>> = {
  tagged: { bigint: tag('$bigint', BIGINT), date: tag('$date', DATE), set: tag('$set', SET), map: tag('$map', PAIRS) },
  plain: { bigint: BIGINT, date: DATE, set: SET, map: { anyOf: [{ type: 'object' }, PAIRS] } },
};

/** The standard has no way to describe such values, so each library needs its own options. */
const zodOptions = (form: JsonForm) => ({
  unrepresentable: 'any',
  override({ zodSchema, jsonSchema }: { zodSchema: { _zod: { def: { type: string } } }; jsonSchema: Schema }): void {
    const { properties, required } = jsonSchema as { properties?: Schema; required?: string[] };
    const { type } = zodSchema._zod.def;
    if (form === 'tagged' && type === 'object' && properties !== undefined) {
      jsonSchema['properties'] = Object.fromEntries(
        Object.entries(properties).map(([key, each]) => [escapedKey(key), each]),
      );
      jsonSchema['required'] = required?.map(escapedKey);
    }
    Object.assign(jsonSchema, SPECIAL[form][type]);
  },
});

/**
 * Returns the JSON Schema of a validator. If there is none, it allows everything, and its description says why.
 * @param location where the schema will be in its document, for the references in it: '#/components/schemas/hold'
 */
export function schemaOf(validator: Validator, side: Side, form: JsonForm, location: string): Schema {
  const { vendor, jsonSchema } = (validator?.['~standard'] ?? { vendor: 'an unknown library' }) as Describing;
  if (jsonSchema === undefined) {
    return { description: `The validator, of ${vendor}, does not implement Standard JSON Schema.` };
  }
  try {
    const libraryOptions = vendor === 'zod' ? zodOptions(form) : undefined;
    const { $schema: _, ...schema } = jsonSchema[side]({ target: 'draft-2020-12', libraryOptions });
    return JSON.parse(JSON.stringify(schema), (key, value) =>
      key === '$ref' && typeof value === 'string' ? value.replace(/^#(?=\/|$)/, location) : value,
    );
  } catch (error) {
    return { description: `The validator, of ${vendor}, cannot describe its ${side}: ${(error as Error).message}` };
  }
}
