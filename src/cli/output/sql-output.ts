import { printableLines } from '../../agrona/internal.ts';
import type { Moment } from '../../kit/history/mod.ts';
import { type CellText, cellText, type SqlResult } from '../../kit/sql/mod.ts';
import { csvLine, headerCell, plainCell } from '../../kit/transfer/mod.ts';
import { jsonLine, note } from './history-output.ts';

/** The longest text in a cell of a table. */
const MAX_CELL_LENGTH = 500;
/** A longer cell pushes the rest of its line aside, and does not widen the others. */
const MAX_COLUMN_WIDTH = 60;

/** Yields aligned columns, with numbers on the right. */
export function* tableLines({ columns, rows }: SqlResult): Generator<string> {
  const cells = rows.map((row) => row.map((value) => cellText(value, MAX_CELL_LENGTH)));
  const layout = columns.map((name, i) => ({
    width: cells.reduce((most, row) => Math.max(most, Math.min(row[i]!.text.length, MAX_COLUMN_WIDTH)), name.length),
    isRight: cells.every((row) => row[i]!.type !== 'other'),
  }));
  const pad = (text: string, i: number): string => text[layout[i]!.isRight ? 'padStart' : 'padEnd'](layout[i]!.width);
  const lineOf = (texts: readonly string[]): string => `${texts.map(pad).join('  ').trimEnd()}\n`;
  yield lineOf(columns);
  yield lineOf(layout.map(({ width }) => '-'.repeat(width)));
  for (const row of cells) {
    yield lineOf(row.map(({ text }) => text));
  }
  const isCut = ({ text }: CellText): boolean => text.length > MAX_CELL_LENGTH && text.endsWith('…');
  if (cells.some((row) => row.some(isCut))) {
    note(`Values were cut after ${MAX_CELL_LENGTH} characters. To see them whole, add --json or --csv.`);
  }
}

/** Yields CSV in the spelling of `aeron export`, in which no text is a formula. A terminal gets no control characters. */
export function* csvLines({ columns, rows }: SqlResult, isTerminal: boolean = process.stdout.isTTY): Generator<string> {
  const lineOf = (cells: readonly string[]): string =>
    isTerminal ? `${printableLines(csvLine(cells).slice(0, -2))}\n` : csvLine(cells);
  // Without a byte order mark, Excel does not read a file as UTF-8.
  yield (isTerminal ? '' : '\ufeff') + lineOf(columns.map(headerCell));
  for (const row of rows) {
    yield lineOf(row.map(plainCell));
  }
}

export function jsonResult(at: Moment, { columns, rows }: SqlResult): string {
  const data = rows.map((row) => Object.fromEntries(columns.map((name, i) => [name, row[i]])));
  return `${jsonLine({ ...at, columns, rows: { type: 'array', text: '', data } })}\n`;
}
