import { parse } from 'csv-parse/sync';
import type { ImportStatus } from '../../kit/host/mod.ts';
import { fieldsFor, fieldsIn, nameIn } from '../../kit/transfer/mod.ts';
import { LineError } from './text-file.ts';

export const MAX_HEADER_LINE = 30;
const DELIMITERS = [',', ';', '\t', '|'];

export interface Header {
  readonly line: number;
  /** With its line break. */
  readonly text: string;
  readonly delimiter: string;
  /** Whether a space follows each delimiter, and is therefore not part of the cells. */
  readonly isPadded: boolean;
  /** The name of each column; undefined for one without a name. */
  readonly columns: ReadonlyArray<string | undefined>;
}

/**
 * Finds the line and delimiter that give the primary key and the most other fields of the table.
 * @throws LineError
 */
export function findHeader(lines: readonly string[], table: ImportStatus): Header {
  const { key } = table;
  const fields = fieldsIn(table);
  const fieldsOf = ({ columns }: Header): string[] =>
    fieldsFor(
      columns.filter((name) => name !== undefined),
      fields,
    );
  const declared = /^"?sep=(.)/i.exec(lines[0] ?? '')?.[1];
  const score = (header: Header): number => new Set(fieldsOf(header).filter((field) => fields.includes(field))).size;
  const candidates = lines
    .flatMap((text, i) =>
      (declared ? [declared] : DELIMITERS).map((delimiter) => ({
        line: i + 1,
        text,
        delimiter,
        isPadded: text.includes(delimiter) && text.split(delimiter).length === text.split(`${delimiter} `).length,
        columns: cellsIn(text, delimiter).map((cell) => (cell.trim() === '' ? undefined : nameIn(cell))),
      })),
    )
    .sort((a, b) => score(b) - score(a));
  const header = candidates.find((each) => key.every((field) => fieldsOf(each).includes(field)));
  if (header === undefined) {
    throw new LineError(
      candidates[0]?.line ?? 1,
      `there is no header with the key (${key.join(', ')}) in the first ${MAX_HEADER_LINE} lines; begin the file with ` +
        `the names of its columns, such as ${fields.slice(0, 20).join()}`,
    );
  }
  const repeated = header.columns.find((name, i) => name !== undefined && header.columns.indexOf(name) < i);
  if (repeated !== undefined) {
    throw new LineError(header.line, `two columns are named '${repeated}'; remove or rename one`);
  }
  return header;
}

function cellsIn(text: string, delimiter: string): string[] {
  try {
    return parse(text, { delimiter, ltrim: true })[0] ?? [];
  } catch {
    return []; // A title, or another delimiter.
  }
}
