import { isIdentity, type RowSchema } from './row-schema.ts';
import { definitionOf, fieldTestsOf, type Part } from './zod-tests.ts';

/**
 * Whether the next schema of a table accepts every stored row that the present one accepts. False says nothing: a function may
 * depend on anything in its release.
 */
export function acceptsSameRows(present: RowSchema | undefined, next: RowSchema | undefined): boolean {
  if (isIdentity(next)) {
    return true;
  }
  const [before, after] = [present, next].map((schema) => schema && signatureOf(schema));
  return before !== undefined && before === after;
}

/** Returns undefined unless the definition of a Zod schema says all about it. */
function signatureOf(schema: RowSchema): string | undefined {
  try {
    const part = schema as Part;
    return fieldTestsOf(schema) && JSON.stringify([part._zod!.version, outlineOf(part)]);
  } catch {
    return undefined;
  }
}

/** Leaves out messages and default values, which decide nothing about a stored row. */
function outlineOf(part: Part): unknown {
  // The other fields of a strict object.
  if (/^(\$Zod|Zod|ZodMini)Never$/.test(part.constructor.name)) {
    return 'never';
  }
  const def = definitionOf(part);
  const { pattern, minimum, maximum, length, value, inclusive, coerce, entries = {}, values = [] } = def;
  const constants = [pattern, minimum, maximum, length, value, inclusive, coerce, ...Object.values(entries), ...values];
  return [
    [def.type, def.check, def.format],
    constants.map((each) => `${typeof each} ${each?.valueOf()}`),
    [def.innerType, def.element, def.catchall, ...(def.checks ?? [])].map((inner) => inner && outlineOf(inner)),
    Object.entries(def.shape ?? {}).map(([name, field]) => [name, outlineOf(field)]),
  ];
}
