import { show } from '../../kit/encoding/mod.ts';
import type { ImportStatus } from '../../kit/host/mod.ts';
import { type Cell, type FileTraits, UNNAMED } from '../../kit/transfer/mod.ts';
import { resembles, withDecorations } from './csv-decoration.ts';
import { findHeader, type Header, MAX_HEADER_LINE } from './csv-header.ts';
import { type CsvRecord, recordsOf } from './csv-records.ts';
import { RowIndex } from './row-index.ts';
import { countLineBreaks, type FileRow, LineError } from './text-file.ts';

/**
 * Reads CSV as spreadsheets and databases write it.
 * @throws LineError
 */
export async function* csvRows(
  pieces: AsyncGenerator<string>,
  table: ImportStatus,
  traits: FileTraits,
  skip: readonly string[],
  note: (sentence: string) => void,
): AsyncGenerator<FileRow> {
  const lines = await firstLines(pieces);
  const header = findHeader(lines.slice(0, MAX_HEADER_LINE), table);
  for (const [i, text] of lines.slice(0, header.line - 1).entries()) {
    if (!/^"?sep=|^[\s,;|"]*$/i.test(text)) {
      note(`Skipped line ${i + 1}, which is above the header: ${show(text.trim())}`);
    }
  }
  traits.hasCommas = header.delimiter === ',';
  traits.quotesAll = /^(?:"".)?"\w+"(?!")/.test(header.text);
  traits.hasUnnamedColumn = header.columns[0] === undefined;
  const mayBeExport =
    traits.hasByteOrderMark === true && traits.hasCommas && header.line === 1 && header.text.endsWith('\r\n');
  const records = filled(recordsOf(lines.slice(header.line).join(''), pieces, header), traits);
  const index = new RowIndex(note);
  let hasRepeated = false;
  for await (const [record, decoration] of withDecorations(records, header, mayBeExport)) {
    const { line, cells } = record;
    if (decoration === undefined) {
      if (traits.hasUnnamedColumn && !skip.includes(UNNAMED)) {
        index.check(record);
      }
      if (resembles(record, header)) {
        if (!mayBeExport) {
          const advice = 'split the file there, or quote its cells if it is a row';
          throw new LineError(line, `it has the names of the header, in another spelling or order; ${advice}`);
        }
        note(`Line ${line} has the names of the header, and is read as a row. If it is none, delete that row.`);
      }
      yield { line, cells: cellsOf(record, header) };
      continue;
    }
    if (!hasRepeated) {
      const what = decoration === 'header' ? 'repeats the header, and any later such line' : 'underlines the header';
      note(`Skipped line ${line}, which ${what}. If it is a row, quote its cells and not those of the header.`);
    }
    hasRepeated ||= decoration === 'header';
    index.restart();
    const named = header.columns.flatMap((name, i) =>
      name === undefined ? [] : [[name, { text: cells[i] ?? '' }] as const],
    );
    yield { line, cells: new Map(named), isDecoration: true };
  }
}

async function* filled(records: AsyncIterable<CsvRecord>, { quotesAll }: FileTraits): AsyncGenerator<CsvRecord> {
  for await (const record of records) {
    if (record.cells.some((cell) => cell.trim() !== '') || (record.raw.includes('""') && !quotesAll)) {
      yield record;
    }
  }
}

/** Returns enough lines to contain the header, with their line breaks. */
async function firstLines(pieces: AsyncIterator<string>): Promise<string[]> {
  let text = '';
  while (countLineBreaks(text) < MAX_HEADER_LINE) {
    const { done, value } = await pieces.next();
    if (done) {
      break;
    }
    text += value;
  }
  return text.split(/(?<=\n|\r(?!\n))/);
}

function cellsOf({ line, cells, quoted }: CsvRecord, { columns, delimiter }: Header): FileRow['cells'] {
  const width = 1 + columns.findLastIndex((name) => name !== undefined);
  if (cells.length < width) {
    throw new LineError(line, `it has ${cells.length} of ${width} cells; add the others, even if empty, or remove it`);
  }
  const named = new Map<string, Cell>();
  for (const [i, text] of cells.entries()) {
    const name = columns[i];
    // Even an empty extra cell may mean that a delimiter in a value has shifted the others.
    if (i >= columns.length || (name === undefined && i > 0 && text.trim() !== '')) {
      const advice = `name or remove that column, and quote cells that contain ${JSON.stringify(delimiter)}`;
      throw new LineError(line, `cell ${i + 1} has no name in the header; ${advice}`);
    }
    if (name !== undefined) {
      named.set(name, { text, isQuoted: quoted[i] === true });
    }
  }
  return named;
}
