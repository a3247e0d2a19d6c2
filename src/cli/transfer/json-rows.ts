import { messageOf } from '../../agrona/internal.ts';
import { untagged } from '../../kit/wire/mod.ts';
import { type FileRow, LINE_BREAK, LineError } from './text-file.ts';

/**
 * Reads JSON Lines with the tags of the gateway, and skips blank lines.
 * @throws LineError
 */
export async function* jsonRows(pieces: AsyncIterable<string>): AsyncGenerator<FileRow> {
  let first = 1;
  for await (const piece of pieces) {
    const lines = piece.split(LINE_BREAK);
    for (const [i, text] of lines.entries()) {
      if (text.trim() !== '') {
        yield { line: first + i, row: rowIn(text.trim(), first + i) };
      }
    }
    first += lines.length - 1;
  }
}

function rowIn(text: string, line: number): FileRow['row'] {
  let row: unknown;
  try {
    row = text[0] === '{' ? untagged(JSON.parse(text), 'row') : undefined;
  } catch (error) {
    throw new LineError(
      line,
      `${error instanceof SyntaxError ? 'it is not one JSON object: ' : ''}${messageOf(error)}`,
    );
  }
  if (Object.prototype.toString.call(row) !== '[object Object]') {
    throw new LineError(line, "it is not a JSON object; write one on each line. To convert an array: jq -c '.[]'");
  }
  return row as FileRow['row'];
}
