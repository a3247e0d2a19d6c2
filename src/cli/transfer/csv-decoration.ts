import { foldedName } from '../../kit/host/mod.ts';
import { nameIn } from '../../kit/transfer/mod.ts';
import type { Header } from './csv-header.ts';
import type { CsvRecord } from './csv-records.ts';
import { LineError } from './text-file.ts';

/** A line below the header that is not data. */
export type Decoration = 'header' | 'underline';

/** As sqlcmd, psql and Markdown write it. */
const UNDERLINE = /^(?=.*-)[-+:|,;\s]+$/;

/**
 * Marks the repetitions of the header, and the dashes below each.
 * @param mayBeExport whether a row may equal the header, which it then does at its place in key order
 * @throws LineError for a line that makes the rows below it unreadable
 */
export async function* withDecorations(
  records: AsyncIterable<CsvRecord>,
  header: Header,
  mayBeExport: boolean,
): AsyncGenerator<readonly [CsvRecord, Decoration?]> {
  const [first = ''] = header.columns;
  const keyOf = ({ cells }: CsvRecord): string => (/^\s/.test(cells[0]!) ? cells[0]! : nameIn(cells[0]!));
  let previous: CsvRecord | undefined;
  let undecided: CsvRecord | undefined;
  let isBelowHeader = true;
  for await (const record of records) {
    if (undecided !== undefined) {
      isBelowHeader = keyOf(record) < first || repeats(record, header);
      yield isBelowHeader ? [undecided, 'header'] : [undecided];
      undecided = undefined;
    }
    if (!repeats(record, header)) {
      // An export puts an apostrophe before a dash, but not before text such as :-
      const mayUnderline = isBelowHeader && (!mayBeExport || record.raw[0] === '-');
      const isUnderline = mayUnderline && record.quoted.length === 0 && UNDERLINE.test(record.cells.join());
      if (isUnderline && header.isPadded && header.delimiter === '|') {
        throw new LineError(
          record.line,
          'the columns are aligned with spaces, which would become text; export the table as CSV',
        );
      }
      yield isUnderline ? [record, 'underline'] : [record];
      isBelowHeader = false;
    } else if (mayBeExport && record.raw[0] !== '\ufeff' && (previous === undefined || keyOf(previous) <= first)) {
      undecided = record;
    } else {
      yield [record, 'header'];
      isBelowHeader = true;
    }
    previous = record;
  }
  if (undecided !== undefined) {
    yield [undecided];
  }
}

/** Whether a line is the header of another file that was appended. */
export function resembles({ cells, quoted }: CsvRecord, { columns, text }: Header): boolean {
  if (cells.length !== columns.length || (quoted.includes(true) && !text.includes('"'))) {
    return false;
  }
  const isName = (cell: string): boolean => columns.some((name) => foldedName(name ?? '') === foldedName(cell.trim()));
  return cells.every(isName) && new Set(cells).size === cells.length;
}

/** Quotes that the header lacks make a line data. */
function repeats({ cells, quoted, raw }: CsvRecord, { columns, text }: Header): boolean {
  const hasNames = cells.length === columns.length && cells.every((cell, i) => nameIn(cell) === (columns[i] ?? ''));
  return hasNames ? text.includes('"') || !quoted.includes(true) : raw.trim() === text.trim();
}
