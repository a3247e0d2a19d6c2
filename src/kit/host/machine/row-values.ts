import { areEqual, encode, kindOf, show } from '../../encoding/mod.ts';

/** The fields, indexes and keys of Maps that lead to a part of a row. */
export type Path = readonly string[];

/** Why a part of a row cannot be stored as it is given. */
export interface Problem {
  readonly path: Path;
  /** 'unfit': one variant of a union has refused it. 'misnamed': the schema adds a field with nearly the same name. */
  readonly kind: 'refused' | 'unfit' | 'changed' | 'dropped' | 'misnamed';
  /** The message of the validator, the changed value or the other name. Empty if it is hidden. */
  readonly text: string;
}

/** A value that differs between two rows. Both sides are text, and undefined where a row has none. */
export type FieldChange = readonly [path: Path, before: string | undefined, after: string | undefined];

/**
 * Compares a given value with what a schema has made of it, at every depth. The schema may only add fields.
 * @param mayChange whether the values of a field of the row may become others of the same type, and missing ones get defaults
 */
export function lossesOf(given: unknown, kept: unknown, path: Path, mayChange: (field: string) => boolean): Problem[] {
  if (Object.is(given, kept)) {
    return [];
  }
  const isFree = path.length > 0 && mayChange(path[0]!);
  const isSameType = typeOf(given) === typeOf(kept);
  const [parts, keptParts] = [partsOf(given), partsOf(kept)];
  const hasGrown = typeOf(given) !== 'object' && parts !== undefined && (keptParts?.size ?? 0) > parts.size;
  if (!isSameType || parts === undefined || hasGrown) {
    const isKept = isSameType ? isFree || areEqual(encode(given), encode(kept)) : isFree && given === undefined;
    // A container may have hidden fields.
    const text = keptParts === undefined ? show(kept) : `another ${typeOf(kept)}`;
    return isKept ? [] : [{ path, kind: 'changed', text }];
  }
  const added = [...keptParts!.keys()].filter((step) => !parts.has(step));
  return [...parts].flatMap(([step, part]): Problem[] => {
    const inner = [...path, step];
    if (!keptParts!.has(step)) {
      return part === undefined ? [] : [{ path: inner, kind: 'dropped', text: '' }];
    }
    const twin = added.find((name) => foldedName(name) === foldedName(step));
    return twin === undefined || mayChange(inner[0]!)
      ? lossesOf(part, keptParts!.get(step), inner, mayChange)
      : [{ path: inner, kind: 'misnamed', text: twin }];
  });
}

/** Lists the innermost values in which two rows differ. */
export function changesOf(
  before: unknown,
  after: unknown,
  path: Path,
  isHidden: (path: Path) => boolean,
): FieldChange[] {
  const [parts, newParts] = [partsOf(before), partsOf(after)];
  const steps = new Set([...(parts?.keys() ?? []), ...(newParts?.keys() ?? [])]);
  const inner = [...steps].flatMap((step) =>
    changesOf(parts?.get(step), newParts?.get(step), [...path, step], isHidden),
  );
  const isEqual = typeOf(before) === typeOf(after) && (parts !== undefined || areEqual(encode(before), encode(after)));
  if (isEqual && inner.length === 0) {
    return [];
  }
  // The keys in a hidden field are hidden too.
  const hides = path.length > 0 && isHidden(path);
  if (!hides && inner.length > 0 && (isEqual || before === undefined || after === undefined)) {
    return inner;
  }
  // `show` cuts long text, so it has to begin near the difference.
  let start = 0;
  while (typeof before === 'string' && typeof after === 'string' && before[start] === after[start]) {
    start++;
  }
  const textOf = (value: unknown): string | undefined => {
    if (value === undefined || hides) {
      return value === undefined ? undefined : '(hidden)';
    }
    return partsOf(value)?.size
      ? `(${typeOf(value)})`
      : show(start > 100 ? `...${(value as string).slice(start - 20)}` : value);
  };
  return [[path, textOf(before), textOf(after)], ...(hides ? [] : inner)];
}

/** Returns the same text for names that differ only in case, spaces, `_` and `-`. */
export function foldedName(name: string): string {
  return name
    .normalize()
    .toLowerCase()
    .replace(/[\s_-]/g, '');
}

export function typeOf(value: unknown): string {
  return value === null ? 'null' : typeof value === 'object' ? kindOf(value) : typeof value;
}

function partsOf(value: unknown): Map<string, unknown> | undefined {
  switch (typeOf(value)) {
    case 'object':
      return new Map(Object.entries(value as object));
    case 'array':
    case 'set':
      return new Map(Array.from(value as Iterable<unknown>, (each, i) => [`${i}`, each]));
    case 'map':
      return new Map(
        Array.from(value as Map<unknown, unknown>, (entry, i) =>
          typeof entry[0] === 'string' ? [entry[0], entry[1]] : [`(entry ${i})`, entry],
        ),
      );
    default:
      return undefined;
  }
}
