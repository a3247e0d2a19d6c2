import { didYouMean } from '../../agrona/internal.ts';
import { inShellQuotes } from '../../platform/traits/mod.ts';
import { foldedName, type ImportStatus, type OpenRow, type Path, typeOf } from '../host/mod.ts';

/** What `--skip` calls a first column without a name. */
export const UNNAMED = 'unnamed';

/** Returns the names of the fields that a table is known to have. */
export function fieldsIn({ fields, checks }: ImportStatus, path: Path = []): string[] {
  const declared = checks.outline.filter((object) => matches(object.path, path)).flatMap((each) => each.fields);
  return [...new Set([...(path.length === 0 ? fields : []), ...declared])];
}

/** Returns the field for each name in a file. Case, spaces, `_` and `-` do not count, unless the file has the exact name too. */
export function fieldsFor(names: readonly string[], fields: readonly string[]): string[] {
  const unused = fields.filter((field) => !names.includes(field));
  return names.map((name) => {
    const similar = fields.includes(name) ? [] : unused.filter((field) => foldedName(field) === foldedName(name));
    return similar.length === 1 ? similar[0]! : name;
  });
}

/** Writes a name as a word for a shell. */
export function quoted(name: string): string {
  return /^[\w.-]+$/.test(name) ? name : inShellQuotes(name);
}

/** Says what to do about a field that the schema does not have. */
export function adviceForName(table: ImportStatus, path: Path): string {
  const known = fieldsIn(table, path.slice(0, -1));
  const similar = didYouMean(path.at(-1)!, known);
  const others = similar || (known.length > 0 ? `; it has ${known.slice(0, 20).join(', ')}.` : '.');
  return `the table has no field '${path.join('.')}'${others} Rename it, or`;
}

/**
 * Finds a field that the schema does not declare, beside a missing one that would get its default. A validator that keeps unknown
 * fields, as ArkType does, accepts such a slip.
 */
export function strayFieldIn(table: ImportStatus, row: OpenRow): { path: Path; missing: string } | undefined {
  for (const { path, defaults } of table.checks.outline) {
    for (const [at, object] of defaults.length > 0 ? objectsAt(row, path, []) : []) {
      const missing = defaults.find((field) => !Object.hasOwn(object, field));
      const known = missing === undefined ? undefined : fieldsIn(table, at);
      const stray = known && Object.keys(object).find((name) => !known.includes(name));
      if (stray !== undefined) {
        return { path: [...at, stray], missing: missing! };
      }
    }
  }
  return undefined;
}

function* objectsAt(reading: unknown, [step, ...rest]: Path, at: Path): Generator<[Path, object]> {
  if (step === undefined) {
    if (typeOf(reading) === 'object') {
      yield [at, reading as object];
    }
    return;
  }
  const isContainer = typeOf(reading) === (step === '*' ? 'array' : 'object');
  for (const [name, place] of isContainer ? Object.entries(reading as object) : []) {
    for (const each of step === '*' || step === name ? [place].flat() : []) {
      yield* objectsAt(each, rest, [...at, name]);
    }
  }
}

function matches(pattern: Path, path: Path): boolean {
  return pattern.length === path.length && pattern.every((step, i) => step === '*' || step === path[i]);
}
