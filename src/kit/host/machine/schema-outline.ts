import type { TableStore } from '../../table/mod.ts';
import { chooseRow } from './row-choice.ts';

const MAX_DEPTH = 8;
/** In characters of names, so that an outline fits into a result. */
const MAX_LENGTH = 16 * 1024;

/** The fields that a schema declares for the objects at one path, in which '*' stands for the elements of an array. */
export interface DeclaredObject {
  readonly path: readonly string[];
  readonly fields: readonly string[];
  /** Those that get a value if they are missing. Listed only if the object keeps unknown fields without declaring that. */
  readonly defaults: readonly string[];
}

interface JsonSchema {
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly additionalProperties?: unknown;
  readonly items?: JsonSchema;
  readonly anyOf?: readonly JsonSchema[];
  readonly oneOf?: readonly JsonSchema[];
  readonly allOf?: readonly JsonSchema[];
  readonly default?: unknown;
}

/**
 * Asks a validator for its fields through Standard JSON Schema, and a function for those that it adds to an empty row. Only names
 * are returned, because members compare results, and the rest may change with the version of a library.
 */
export function outlineOf({ schema }: TableStore): DeclaredObject[] {
  const objects: DeclaredObject[] = [];
  const keepsUnknown = Object(Object(schema)['~standard']).vendor === 'arktype';
  let room = MAX_LENGTH;
  const visit = (node: JsonSchema, path: readonly string[], isVariant: boolean): void => {
    if (path.length > MAX_DEPTH) {
      return;
    }
    const properties = Object.entries(node.properties ?? {});
    const fields = properties.map(([name]) => name);
    room -= fields.length > 0 ? [...path, ...fields, ...fields].join().length + 32 : 0;
    if (fields.length > 0 && room >= 0) {
      const defaults = properties.filter(([, each]) => each.default !== undefined).map(([name]) => name);
      const isLenient = keepsUnknown && !isVariant && node.additionalProperties === undefined;
      objects.push({ path, fields, defaults: isLenient ? defaults : [] });
    }
    const variants = node.anyOf ?? node.oneOf ?? node.allOf ?? [];
    for (const each of variants) {
      visit(each, path, isVariant || variants.filter((it) => it.properties ?? it.items).length > 1);
    }
    for (const [step, each] of node.items ? [['*', node.items] as const] : properties) {
      visit(each, [...path, step], isVariant);
    }
  };
  try {
    if (schema !== undefined && !('~standard' in schema)) {
      return [{ path: [], fields: Object.keys(schema({} as never) as object).slice(0, 1000), defaults: [] }];
    }
    // Zod and ArkType each need an option to pass over what JSON lacks, such as dates.
    const libraryOptions = { unrepresentable: 'any', fallback: (context: { base: unknown }): unknown => context.base };
    visit(Object(schema?.['~standard']).jsonSchema.input({ target: 'draft-2020-12', libraryOptions }), [], false);
  } catch {
    // The schema cannot describe itself. Each row is still compared with what it makes of it.
  }
  return objects;
}

/** Returns the fields that a schema misses in an empty row. */
export function requiredFieldsOf(store: TableStore): string[] {
  try {
    const choice = chooseRow(store, {}, {}, []);
    return 'problems' in choice ? choice.problems.flatMap(({ path }) => path.slice(0, 1)) : [];
  } catch {
    return []; // A default such as `new Date()` fails in a member, but a file that has the column does not need it.
  }
}
