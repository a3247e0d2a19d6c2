import { Option } from '../../src/agrona/internal.ts';
import { COMPONENTS } from '../generate/generate.ts';
import { withoutComments } from './imports.ts';

const TABLE = /defineOptions\(\{[\s\S]*?\n\}\);/g;

/** Options that have no effect although their tables do not say so: their names occur only in the tables. */
export function unreadOptions(files: ReadonlyArray<{ readonly text: string }>): string[] {
  const words = new Set(
    files.flatMap(
      ({ text }) =>
        withoutComments(text)
          .replace(TABLE, '')
          .match(/\b\w+\b/g) ?? [],
    ),
  );
  return COMPONENTS.flatMap(([title, table]) =>
    Object.entries(table)
      .filter(([name, { type }]) => type !== Option.WITHOUT_EFFECT && !words.has(name))
      .map(([name]) => `${name} of ${title}`),
  );
}
