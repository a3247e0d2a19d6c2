import { messageOf } from '../../agrona/internal.ts';
import { type FileTraits, parseJson } from '../../kit/transfer/mod.ts';
import { type FileRow, LINE_BREAK, LineError } from './text-file.ts';

/**
 * Reads JSON Lines, and skips blank lines. It also reads what `sqlite3 -json` writes: an array with an object on each line.
 * @throws LineError
 */
export async function* jsonRows(pieces: AsyncIterable<string>, traits: FileTraits): AsyncGenerator<FileRow> {
  let first = 1;
  let isArray: boolean | undefined;
  let last = { line: 0, text: '' };
  for await (const piece of pieces) {
    const lines = piece.split(LINE_BREAK).map((text) => text.trim());
    for (const [i, text] of lines.entries()) {
      if (text !== '') {
        isArray ??= text.startsWith('[{');
        traits.hasFloats = isArray;
        last = { line: first + i, text };
        yield { line: last.line, cells: cellsIn(isArray ? text.replace(/^\[|[,\]]$/g, '') : text, last.line) };
      }
    }
    first += lines.length - 1;
  }
  if (isArray && !last.text.endsWith(']')) {
    throw new LineError(last.line, 'the array does not end; the file may be incomplete');
  }
}

function cellsIn(text: string, line: number): FileRow['cells'] {
  const advice = "write one on each line. To convert an array: jq -c '.[]'";
  let row: ReturnType<typeof parseJson>;
  try {
    row = text[0] === '{' ? parseJson(text) : null;
  } catch (error) {
    // The message of the engine quotes the line, which may have hidden fields.
    const isJson = !(error instanceof SyntaxError && /JSON/.test(error.message));
    const position = / at position \d+/.exec(messageOf(error))?.[0] ?? '';
    const ofCopy = text.includes('\\\\"') ? '. COPY of Postgres doubles each backslash; use psql -At instead' : '';
    throw new LineError(line, isJson ? messageOf(error) : `it is not one JSON object${position}; ${advice}${ofCopy}`);
  }
  if (!(row instanceof Map)) {
    throw new LineError(line, `it is not a JSON object; ${advice}`);
  }
  return new Map(Array.from(row, ([name, json]) => [name, { json }]));
}
