import { fileDecoder, messageOf, printable } from '../../agrona/internal.ts';
import type { Cells, FileTraits } from '../../kit/transfer/mod.ts';
import { UsageError } from '../arguments.ts';

/** The maximum characters of a row. It bounds the memory for a file without line breaks, or with an unclosed quote. */
export const MAX_ROW_TEXT = 2 ** 21;
const LINE_BREAK = /\r\n|\r|\n/g;

/** Identifies a row after the word "line". One that shares its line with an earlier row also has its number in the file. */
export type LineName = number | `${number}, object ${number}`;

/** A row of a file, with the line on which it begins. */
export interface FileRow {
  readonly line: LineName;
  readonly cells: Cells;
  /** Whether it only repeats or underlines the header. */
  readonly isDecoration?: boolean;
}

export class LineError extends UsageError {
  constructor(line: LineName, problem: string) {
    super(printable(`line ${line}: ${problem}`));
  }
}

export class EncodingError extends LineError {}

export function countLineBreaks(text: string): number {
  return text.match(LINE_BREAK)?.length ?? 0;
}

/**
 * Decodes UTF-8, and yields pieces. Those of CSV consist of whole lines.
 * @throws LineError, EncodingError
 */
export async function* textOf(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  traits: FileTraits,
): AsyncGenerator<string> {
  const decoder = fileDecoder('the file');
  let line = 1;
  let rest = '';
  const decode = (chunk?: Uint8Array): string => {
    try {
      return decoder(chunk, { stream: chunk !== undefined });
    } catch (error) {
      throw new EncodingError(
        line + countLineBreaks(rest + validStartOf(chunk)),
        `${messageOf(error)}. In a spreadsheet, choose "CSV UTF-8". For a blob of SQLite, select nullif(quote(column), 'NULL')`,
      );
    }
  };
  for await (const chunk of chunks) {
    traits.hasByteOrderMark ??= chunk[0] === 0xef && chunk[1] === 0xbb;
    const text = rest + decode(chunk);
    // A final \r may be the first half of \r\n.
    const end = traits.isJson
      ? text.length - Number(text.endsWith('\r'))
      : 1 + Math.max(text.lastIndexOf('\n'), text.slice(0, -1).lastIndexOf('\r'));
    const lines = text.slice(0, end);
    rest = text.slice(end);
    line += countLineBreaks(lines);
    yield lines;
    if (rest.length > MAX_ROW_TEXT) {
      throw new LineError(line, `it has more than ${MAX_ROW_TEXT} characters; put each row on a line of its own`);
    }
  }
  yield rest + decode();
}

/** Locates an error, which the decoder does not. A chunk may begin within a character. */
function validStartOf(chunk: Uint8Array = new Uint8Array()): string {
  return /^\ufffd{0,3}[^\ufffd\0]*/.exec(Buffer.from(chunk).toString())![0];
}
