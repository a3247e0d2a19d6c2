import { type CsvError, parse } from 'csv-parse';
import type { Header } from './csv-header.ts';
import { countLineBreaks, LineError, MAX_ROW_TEXT } from './text-file.ts';

export interface CsvRecord {
  readonly line: number;
  readonly cells: readonly string[];
  /** Whether each cell is in quotes. Empty if the record has no quote. */
  readonly quoted: readonly boolean[];
  readonly raw: string;
}

/** In a cell without quotes around it: an escaped quote, a late opening one, a formula, or a closing one that is not inches. */
const BROKEN_QUOTE = /["\\]"|^\s*=?"|^[^"]*[^"\d]"\s*$/;

/**
 * Splits the text below the header.
 * @throws LineError
 */
export async function* recordsOf(
  first: string,
  rest: AsyncIterable<string>,
  header: Header,
): AsyncGenerator<CsvRecord> {
  const records: Array<Omit<CsvRecord, 'quoted'>> = [];
  let line = header.line + 1;
  const parser = parse({
    delimiter: header.delimiter,
    record_delimiter: ['\r\n', '\n', '\r'],
    ltrim: header.isPadded,
    relax_column_count: true,
    // For 27" monitor. It also lets broken cells through, which `quotesIn` refuses.
    relax_quotes: true,
    raw: true,
    max_record_size: MAX_ROW_TEXT,
    // As a stream, the parser would discard the records before an error. It also counts a quoted \r\n as two lines.
    on_record(parsed: unknown): null {
      const { record: cells, raw } = parsed as { record: string[]; raw: string };
      records.push({ line, cells, raw });
      line += 1 + countLineBreaks(cells.join());
      return null;
    },
  }).on('error', () => {}); // The callbacks below get it too.
  async function* feed(text?: string): AsyncGenerator<CsvRecord> {
    const error = await new Promise<unknown>((done) =>
      text === undefined ? parser.end(done as () => void) : parser.write(text, done),
    );
    for (const record of records.splice(0)) {
      // Where files were joined, a byte order mark may stand before the opening quote of a header.
      const isJoint = record.raw.startsWith('\ufeff"') && record.raw.trim() === header.text.trim();
      yield { ...record, quoted: record.raw.includes('"') && !isJoint ? quotesIn(record, header) : [] };
    }
    if (error) {
      throw badQuote(
        line,
        /NOT_CLOSED|MAX_RECORD/.test((error as CsvError).code) ? 'is not closed' : 'is inside a cell',
      );
    }
  }
  yield* feed(first);
  for await (const text of rest) {
    yield* feed(text);
  }
  yield* feed();
}

/** The parser would tell which cells were quoted only at a cost for each one, and not whether they were well formed. */
function quotesIn({ line, cells, raw }: Omit<CsvRecord, 'quoted'>, { delimiter, isPadded }: Header): boolean[] {
  let at = 0;
  return cells.map((cell) => {
    // The raw text has only the first byte of a skipped character, such as a no-break space.
    while (isPadded && raw[at] !== delimiter && /[\s\ufffd]/.test(raw[at] ?? '')) {
      at++;
    }
    const isQuoted = raw[at] === '"';
    const written = isQuoted ? `"${cell.replaceAll('"', '""')}"` : cell;
    if (isQuoted ? !raw.startsWith(written, at) : cell.includes('"') && BROKEN_QUOTE.test(cell)) {
      throw badQuote(line, isQuoted && /[\r\n]/.test(cell) ? 'is not closed, or is inside a cell' : 'is inside a cell');
    }
    at += written.length + 1;
    return isQuoted;
  });
}

function badQuote(line: number, problem: string): LineError {
  return new LineError(line, `a quote ${problem}; put the whole cell in quotes, and double each quote in it`);
}
