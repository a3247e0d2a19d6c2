import type { BuiltInRejections } from '../../src/kit/definition/rejection.ts';
import { table } from './markdown.ts';

type Row = readonly [details: string, cause: string];

const OF_INDEX = '`{ table, fields }`';

/** The rejections of a service's own calls. The type keeps `RejectionOf` in step with this table. */
const OF_CALLS: Readonly<Record<keyof BuiltInRejections, Row>> = {
  DUPLICATE_KEY: [
    OF_INDEX,
    'A write would give two rows of a table the same key, or the same values in a unique index.',
  ],
  INVALID_CURSOR: [OF_INDEX, 'The cursor in `after` is not from this range of a table. Start again without one.'],
  INVALID_INPUT: [
    '`[{ message, path }]`',
    "The handler's validator has refused the input. A `path` is text, such as `'items.0.price'`.",
  ],
  ROW_NOT_FOUND: [OF_INDEX, '`update` has found no row with this key.'],
};

const OF_IMPORTS: Readonly<Record<string, string>> = {
  CONCURRENT_IMPORT: 'Another process is importing the same file.',
  DRY_RUN: '`--replace` has previewed its changes. This is not an error.',
  INVALID_CELL: "A value does not fit the table's schema.",
  INVALID_ROW: 'A row or its key cannot be stored.',
  ROW_CHANGED: 'A row has changed since `--replace` previewed it.',
  UNKNOWN_FIELD: "The table's schema would drop a field of the row.",
  UNKNOWN_TABLE: 'The state has no table of this name.',
};

/** The codes of all rejections that aeron-ts itself throws. `npm run check` compares them with the sources. */
export const REJECTION_CODES: readonly string[] = [...Object.keys(OF_CALLS), ...Object.keys(OF_IMPORTS)];

/** Renders the section of docs/reference/errors.md. */
export function rejections(): string {
  const ofCalls = Object.entries(OF_CALLS).map(([code, row]) => [`\`${code}\``, ...row]);
  const ofImports = Object.entries(OF_IMPORTS).map(([code, cause]) => [`\`${code}\``, cause]);
  return `## Rejections

A kit call can have these [rejections](../build/validation.md#typed-rejections) besides those of its handler. It has then changed nothing.

${table(['code', 'details', 'what happened'], ofCalls)}

\`aeron import\` explains the following ones itself. They appear in the history and in metrics.

${table(['code', 'what happened'], ofImports)}`;
}
