import type { CompositeType, Schema } from './schema.ts';
import { allTypes, messageFields } from './walk.ts';

/**
 * The composites whose decoders need the version of the message: those with members that were added after the first
 * version of the schema, those that were added as a whole, and the composites around and within them.
 */
export function versionedComposites(schema: Schema): ReadonlySet<CompositeType> {
  const found = new Set<CompositeType>();
  const add = (type: CompositeType) => {
    if (!found.has(type)) {
      found.add(type);
      for (const inner of compositesIn(type)) {
        add(inner);
      }
    }
  };
  for (const { type, sinceVersion } of messageFields(schema)) {
    if (type.kind === 'composite' && sinceVersion > 0) {
      add(type);
    }
  }
  // Repeats until nothing changes, since one pass may find a composite that an earlier one depends on.
  for (let before = -1; before !== found.size;) {
    before = found.size;
    for (const type of allTypes(schema)) {
      const isVersioned =
        type.kind === 'composite' &&
        (type.fields.some(({ sinceVersion }) => sinceVersion > 0) || compositesIn(type).some((one) => found.has(one)));
      if (isVersioned) {
        add(type);
      }
    }
  }
  return found;
}

function compositesIn(type: CompositeType): CompositeType[] {
  return type.fields.flatMap((field) => (field.type.kind === 'composite' ? [field.type] : []));
}
