import { printable } from '../../agrona/internal.ts';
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

export function countLineBreaks(text: string): number {
  return text.match(LINE_BREAK)?.length ?? 0;
}

/**
 * Decodes UTF-8 or UTF-16, and yields pieces. Those of CSV consist of whole lines.
 * @throws LineError
 */
export async function* textOf(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  traits: FileTraits,
): AsyncGenerator<string> {
  let decode: ((chunk?: Uint8Array) => string) | undefined;
  let line = 1;
  let rest = '';
  const notText = (before: string): LineError =>
    new LineError(
      line + countLineBreaks(rest + before),
      'this is not UTF-8 or UTF-16 text. Save the file as "CSV UTF-8", or convert it, as in: iconv -f windows-1252 -t utf-8. ' +
        "For a blob of SQLite, select nullif(quote(column), 'NULL')",
    );
  for await (const chunk of chunks) {
    traits.hasByteOrderMark ??= /^(?:239,187|255,254|254,255)$/.test(chunk.subarray(0, 2).join());
    decode ??= decoderFor(chunk, notText);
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
  yield rest + (decode?.() ?? '');
}

function decoderFor([first, second]: Uint8Array, notText: (before: string) => Error): (chunk?: Uint8Array) => string {
  const isLittle = (first === 0xff && second === 0xfe) || second === 0;
  const encoding = isLittle ? 'utf-16le' : (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
  // The strict one does not say where it failed.
  const [strict, lenient] = [new TextDecoder(encoding, { fatal: true }), new TextDecoder(encoding)];
  return (chunk) => {
    const options = { stream: chunk !== undefined };
    const text = lenient.decode(chunk, options);
    try {
      strict.decode(chunk, options);
    } catch {
      throw notText(text.split('\ufffd', 1)[0]!);
    }
    if (text.includes('\0')) {
      throw notText(text.split('\0', 1)[0]!);
    }
    return text;
  };
}
