import { type CsvError, parse } from 'csv-parse';
import { show } from '../../kit/encoding/mod.ts';
import type { ImportStatus } from '../../kit/host/mod.ts';
import type { Cell, FileTraits } from '../../kit/transfer/mod.ts';
import { findHeader, type Header, MAX_HEADER_LINE } from './csv-header.ts';
import { countLineBreaks, type FileRow, LineError, MAX_ROW_TEXT } from './text-file.ts';

type CsvRecord = readonly [line: number, cells: readonly string[], raw: string];

/**
 * Reads CSV as spreadsheets and databases write it.
 * @throws LineError
 */
export async function* csvRows(
  pieces: AsyncGenerator<string>,
  table: ImportStatus,
  traits: FileTraits,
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
  traits.quotesAll = /^"\w+"(?!")/.test(lines[header.line - 1]!);
  for await (const record of recordsOf(lines.slice(header.line).join(''), pieces, header)) {
    const [, cells, raw] = record;
    if (cells.some((cell) => cell.trim() !== '') || (raw.includes('""') && !traits.quotesAll)) {
      yield rowOf(record, header);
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

async function* recordsOf(first: string, rest: AsyncIterable<string>, header: Header): AsyncGenerator<CsvRecord> {
  const records: CsvRecord[] = [];
  let line = header.line + 1;
  const parser = parse({
    delimiter: header.delimiter,
    record_delimiter: ['\r\n', '\n', '\r'],
    ltrim: header.isPadded,
    relax_column_count: true,
    raw: true,
    max_record_size: MAX_ROW_TEXT,
    // As a stream, the parser would discard the records before an error. It also counts a quoted \r\n as two lines.
    on_record(parsed: unknown): null {
      const { record: cells, raw } = parsed as { record: string[]; raw: string };
      records.push([line, cells, raw]);
      line += 1 + countLineBreaks(cells.join());
      return null;
    },
  }).on('error', () => {}); // The callbacks below get it too.
  async function* feed(text?: string): AsyncGenerator<CsvRecord> {
    const error = await new Promise<unknown>((done) =>
      text === undefined ? parser.end(done as () => void) : parser.write(text, done),
    );
    yield* records.splice(0);
    if (error) {
      const problem = /NOT_CLOSED|MAX_RECORD/.test((error as CsvError).code) ? 'is not closed' : 'is inside a cell';
      throw new LineError(line, `a quote ${problem}; put the whole cell in quotes, and double each quote in it`);
    }
  }
  yield* feed(first);
  for await (const text of rest) {
    yield* feed(text);
  }
  yield* feed();
}

function rowOf([line, cells, raw]: CsvRecord, { columns, delimiter }: Header): FileRow {
  const width = 1 + columns.findLastIndex((name) => name !== undefined);
  if (cells.length < width) {
    throw new LineError(line, `it has ${cells.length} of ${width} cells; add the others, even if empty, or remove it`);
  }
  // The parser tells which cells were quoted only at a cost for each one. It matters only for empty ones.
  const written = raw.includes('""') ? raw.replace(/(?:"[^"]*")+/g, '"').split(delimiter) : [];
  const named = new Map<string, Cell>();
  for (const [i, text] of cells.entries()) {
    const name = columns[i];
    // Even an empty extra cell may mean that a delimiter in a value has shifted the others.
    if (i >= columns.length || (name === undefined && text.trim() !== '')) {
      const advice = `name or remove that column, and quote cells that contain ${JSON.stringify(delimiter)}`;
      throw new LineError(line, `cell ${i + 1} has no name in the header; ${advice}`);
    }
    if (name !== undefined) {
      named.set(name, { text, isQuoted: written[i]?.includes('"') === true });
    }
  }
  return { line, cells: named };
}
