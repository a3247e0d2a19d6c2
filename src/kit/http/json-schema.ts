import type { Validator } from '../definition/mod.ts';
import type { JsonForm } from './plain-json.ts';
import { portable, type Schema, type SchemaPlace } from './portable-schema.ts';
import { type Side, zodOptions } from './zod-schema.ts';

/** The part of https://standardschema.dev/json-schema that describes what a validator takes and returns. */
interface Describing {
  readonly vendor: string;
  readonly jsonSchema?: Record<Side, (options: { target: string; libraryOptions?: object }) => Schema>;
}

export const SCHEMAS = '#/components/schemas';
/** Ends the search in a union that contains itself. */
const MAX_DEPTH = 8;

/** Names of components may have only a few kinds of characters. */
export function componentName(text: string): string {
  return text.replace(/\W/g, (character) => `-${character.charCodeAt(0)}-`);
}

/** The named schemas of an OpenAPI document. */
export class Components {
  readonly schemas: Record<string, Schema> = {};

  /** Adds a schema as it is, and returns a reference to it. */
  share(name: string, schema: Schema): Schema {
    this.schemas[name] = schema;
    return { $ref: `${SCHEMAS}/${name}` };
  }

  /**
   * Adds the JSON Schema of a validator, and returns a reference to it. If there is none, the schema allows everything, and its
   * description says why.
   */
  describe(name: string, validator: Validator, side: Side, form: JsonForm): Schema {
    // A Map or a Set may contain itself, so the schema of each part gets its name first.
    const references = new Map<Validator, Schema>();
    const refer = (part: Validator): Schema => {
      if (!references.has(part)) {
        const partName = references.size === 0 ? name : `${name}.${references.size}`;
        references.set(part, this.share(partName, {}));
        this.#add(partName, jsonSchemaOf(part, side, refer), form);
      }
      return references.get(part)!;
    };
    return refer(validator);
  }

  /** Whether a schema has only strings, and perhaps null, without being an enumeration. */
  isText(schema: Schema, depth = 0): boolean {
    const { $ref, anyOf, type } = schema as { $ref?: string; anyOf?: Schema[]; type?: unknown };
    const target = this.schemas[$ref?.slice(SCHEMAS.length + 1) ?? ''];
    const parts = target ? [target] : anyOf?.filter((each) => each['type'] !== 'null');
    if (parts !== undefined) {
      return depth < MAX_DEPTH && parts.every((each) => this.isText(each, depth + 1));
    }
    return (
      !('enum' in schema) &&
      [type]
        .flat()
        .filter((each) => each !== 'null')
        .join() === 'string'
    );
  }

  /** Generators follow references only to whole components, so each of the `$defs` becomes one. */
  #add(name: string, { $schema: _, $defs = {}, ...root }: Schema, form: JsonForm): void {
    const nameOfDefinition = (id: string): string => `${name}.${componentName(id)}`;
    const place: SchemaPlace = {
      form,
      share: (sharedName, schema) => this.share(sharedName, schema),
      locate(reference) {
        const id = /^#\/\$defs\/([^/]+)$/.exec(reference)?.[1]?.replaceAll('~1', '/').replaceAll('~0', '~');
        return id === undefined
          ? reference.replace(/^#(?=\/|$)/, `${SCHEMAS}/${name}`)
          : `${SCHEMAS}/${nameOfDefinition(id)}`;
      },
    };
    this.share(name, portable(root, place));
    for (const [id, schema] of Object.entries($defs as Record<string, Schema>)) {
      this.share(nameOfDefinition(id), portable(schema, place));
    }
  }
}

function jsonSchemaOf(validator: Validator, side: Side, refer: (part: Validator) => Schema): Schema {
  const { vendor, jsonSchema } = (validator?.['~standard'] ?? { vendor: 'an unknown library' }) as Describing;
  if (jsonSchema === undefined) {
    return { description: `The validator, of ${vendor}, does not implement Standard JSON Schema.` };
  }
  try {
    const libraryOptions = vendor === 'zod' ? zodOptions(side, refer) : undefined;
    return JSON.parse(JSON.stringify(jsonSchema[side]({ target: 'draft-2020-12', libraryOptions })));
  } catch (error) {
    return { description: `The validator, of ${vendor}, cannot describe its ${side}: ${(error as Error).message}` };
  }
}
