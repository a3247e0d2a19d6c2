import type { Validator } from '../definition/mod.ts';
import { type Schema, SPECIAL, type Special } from './portable-schema.ts';

export type Side = 'input' | 'output';

/** The parts of a zod 4 schema that its JSON Schema leaves out. */
interface ZodSchema extends Validator {
  readonly _zod: {
    readonly bag: { readonly Class?: { readonly name: string } };
    readonly def: {
      readonly type: string;
      readonly shape?: Readonly<Record<string, ZodSchema>>;
      readonly catchall?: ZodSchema;
      readonly element?: ZodSchema;
      readonly items?: readonly ZodSchema[];
      readonly rest?: ZodSchema | null;
      readonly keyType?: ZodSchema;
      readonly valueType?: ZodSchema;
      readonly values?: readonly unknown[];
    };
  };
}

/** The keys of a Map that plain JSON always writes as the names of properties. */
const SIMPLE_KEYS = ['string', 'number', 'bigint', 'boolean'];

/**
 * The options with which zod describes the values that JSON does not have. The standard has no way to do that.
 * @param refer returns a reference to the schema of the members of a Set, or the keys or values of a Map
 */
export function zodOptions(side: Side, refer: (part: Validator) => Schema): object {
  const partOf = (part: ZodSchema): Schema => (side === 'output' ? asElement(refer(part), part) : refer(part));
  return {
    unrepresentable: 'any',
    override({ zodSchema, jsonSchema }: { zodSchema: ZodSchema; jsonSchema: Schema }): void {
      const special = specialOf(zodSchema, partOf);
      if (special !== undefined) {
        // zod describes a literal bigint as a number.
        Object.assign(jsonSchema, { [SPECIAL]: special, type: undefined, const: undefined, enum: undefined });
      } else if (side === 'output') {
        Object.assign(jsonSchema, asResult(zodSchema, jsonSchema));
      }
    },
  };
}

/** Whether a validator is `z.void()` or `z.undefined()`. */
export function isNothing(validator: Validator | undefined): boolean {
  return ['void', 'undefined'].includes((validator as Partial<ZodSchema> | undefined)?._zod?.def.type ?? '');
}

/** Whether a validator of any library lets undefined through unchanged. */
export function keepsUndefined(validator: Validator): boolean {
  try {
    const result = validator['~standard'].validate(undefined);
    if (result instanceof Promise) {
      result.catch(() => {});
      return false;
    }
    return result.issues === undefined && result.value === undefined;
  } catch {
    return false;
  }
}

function specialOf({ _zod: { def, bag } }: ZodSchema, partOf: (part: ZodSchema) => Schema): Special | undefined {
  switch (def.type) {
    case 'bigint':
    case 'date':
      return { kind: def.type };
    case 'literal':
      return def.values!.every((each) => typeof each === 'bigint') ? { kind: 'bigint' } : undefined;
    case 'custom':
      return bag.Class?.name === 'Uint8Array' ? { kind: 'bytes' } : undefined;
    case 'set':
      return { kind: 'set', member: partOf(def.valueType!) };
    case 'map': {
      const hasSimpleKeys = SIMPLE_KEYS.includes(def.keyType!._zod.def.type);
      return { kind: 'map', key: partOf(def.keyType!), value: partOf(def.valueType!), hasSimpleKeys };
    }
    default:
      return undefined;
  }
}

/** Results are not parsed, so they keep the properties that zod would strip. They lose those that are undefined. */
function asResult({ _zod: { def } }: ZodSchema, schema: Schema): Schema {
  const { required, items, prefixItems } = schema as { required?: string[]; items?: Schema; prefixItems?: Schema[] };
  switch (def.type) {
    case 'object':
      return {
        required: required?.filter((key) => !keepsUndefined(def.shape![key]!)),
        ...(def.catchall === undefined && { additionalProperties: undefined }),
      };
    case 'record':
      return keepsUndefined(def.valueType!) ? { required: undefined } : {};
    case 'array':
      return { items: items && asElement(items, def.element!) };
    case 'tuple':
      return {
        prefixItems: prefixItems?.map((each, index) => asElement(each, def.items![index]!)),
        ...(items && def.rest && { items: asElement(items, def.rest) }),
      };
    default:
      return {};
  }
}

/** In an array, undefined is written as null. */
function asElement(schema: Schema, validator: ZodSchema): Schema {
  const isAny = ['any', 'unknown'].includes(validator._zod.def.type);
  return !isAny && keepsUndefined(validator) ? { anyOf: [schema, { type: 'null' }] } : schema;
}
