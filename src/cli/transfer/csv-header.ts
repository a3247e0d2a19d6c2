import { parse } from 'csv-parse/sync';
import type { ImportStatus } from '../../kit/host/mod.ts';
import { nameIn } from '../../kit/transfer/mod.ts';
import { LineError } from './text-file.ts';

export const MAX_HEADER_LINE = 30;
const DELIMITERS = [',', ';', '\t', '|'];

export interface Header {
  readonly line: number;
  readonly delimiter: string;
  /** Whether a space follows each delimiter, and is therefore not part of the cells. */
  readonly isPadded: boolean;
  /** The field of each column; undefined for one without a name. */
  readonly columns: ReadonlyArray<string | undefined>;
}

/**
 * Finds the line and delimiter that give the primary key and the most other fields of the table.
 * @throws LineError
 */
export function findHeader(lines: readonly string[], { key, fields }: ImportStatus): Header {
  const declared = /^"?sep=(.)/i.exec(lines[0] ?? '')?.[1];
  const score = ({ columns }: Header): number => fields.filter((field) => columns.includes(field)).length;
  const candidates = lines
    .flatMap((text, i) =>
      (declared ? [declared] : DELIMITERS).map((delimiter) => ({
        line: i + 1,
        delimiter,
        isPadded: text.includes(delimiter) && text.split(delimiter).length === text.split(`${delimiter} `).length,
        columns: columnsOf(cellsIn(text, delimiter), fields),
      })),
    )
    .sort((a, b) => score(b) - score(a));
  const header = candidates.find(({ columns }) => key.every((field) => columns.includes(field)));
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

function columnsOf(cells: readonly string[], fields: readonly string[]): Header['columns'] {
  const names = cells.map((cell) => (cell.trim() === '' ? undefined : nameIn(cell)));
  const unused = fields.filter((field) => !names.includes(field));
  return names.map((name) => {
    const similar = name && !fields.includes(name) ? unused.filter((field) => folded(field) === folded(name)) : [];
    return similar.length === 1 ? similar[0] : name;
  });
}

function folded(name: string): string {
  return name
    .normalize()
    .toLowerCase()
    .replace(/[\s_-]/g, '');
}
