import { messageOf } from '../../agrona/internal.ts';
import { type FileTraits, type Json, parseJson } from '../../kit/transfer/mod.ts';
import { JsonObjects, type ObjectText } from './json-objects.ts';
import { countLineBreaks, type FileRow, LineError } from './text-file.ts';

/** A string, or what stands between strings and punctuation. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[^\s,:[\]{}"]+/g;
const VALID_TOKEN = /^(?:"|(?:true|false|null|-?\d[-+.\deE]*)$)/;

/**
 * Reads a sequence or an array of objects, in any layout.
 * @throws LineError
 */
export async function* jsonRows(pieces: AsyncIterable<string>, traits: FileTraits): AsyncGenerator<FileRow> {
  const objects = new JsonObjects();
  for await (const piece of pieces) {
    for (const object of objects.take(piece)) {
      yield { line: object.name, cells: cellsIn(object) };
    }
  }
  objects.end();
  traits.hasFloats = objects.isOfSqlite;
}

function cellsIn(object: ObjectText): FileRow['cells'] {
  let row: Json;
  try {
    row = parseJson(object.text, true);
  } catch (error) {
    const isJson = !(error instanceof SyntaxError && /JSON/.test(error.message));
    throw isJson ? new LineError(object.name, messageOf(error)) : syntaxErrorIn(object, error.message);
  }
  if (!(row instanceof Map)) {
    throw new LineError(object.name, 'it is a tagged value; write an object with the fields of the row');
  }
  return new Map(Array.from(row, ([name, json]) => [name, { json }]));
}

/** @param message of the engine. It is not passed on, because it quotes the text, which may have hidden fields. */
function syntaxErrorIn({ text, firstLine, name }: ObjectText, message: string): LineError {
  const stray = Array.from(text.matchAll(TOKEN)).find(([token]) => !VALID_TOKEN.test(token));
  const position = Number(/ at position (\d+)/.exec(message)?.[1] ?? stray?.index ?? Number.NaN);
  const below = countLineBreaks(text.slice(0, position || 0));
  const line = below === 0 ? name : firstLine + below;
  const [word = ''] = stray !== undefined && position <= stray.index + 1 && position >= stray.index ? stray : [];
  if (/^(?:NaN|-?Infinity)$/.test(word)) {
    const advice = `write null if the value is missing, or else {"$number":"${word}"}`;
    return new LineError(line, `it has ${word}, which Python writes, but which is not JSON; ${advice}`);
  }
  const where = below > 0 ? ` in the object from line ${name}` : position >= 0 ? ` at position ${position}` : '';
  const advice = text.includes('\\\\"')
    ? 'COPY of Postgres doubles each backslash; use psql -At instead'
    : 'Check its quotes, commas and brackets';
  return new LineError(line, `the JSON is not valid${where}. ${advice}`);
}
