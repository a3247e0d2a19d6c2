import { type GridQuery, type Look, MAX_FIND_LENGTH, MAX_LOOKS, type Question, type When } from './view/mod.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns the question in the body of a request, without anything else that the body has.
 * @throws Error that names the field which is wrong
 */
export function questionIn(body: Fields): Question {
  const directory = textIn(body, 'directory');
  const optional = (name: string) => (body[name] === undefined ? undefined : textIn(body, name));
  switch (body['kind']) {
    case 'state':
      return { kind: 'state', directory, at: whenIn(body['at']), looks: looksIn(body['looks']) };
    case 'sql':
      return { kind: 'sql', directory, at: whenIn(body['at']), statement: textIn(body, 'statement') };
    case 'history':
      return { kind: 'history', directory, path: optional('path'), before: optional('before') };
    case 'call':
      return { kind: 'call', directory, id: textIn(body, 'id') };
    default:
      throw new Error("The kind of a question is 'state', 'sql', 'history' or 'call'.");
  }
}

function looksIn(looks: unknown): Look[] {
  if (!Array.isArray(looks) || looks.length > MAX_LOOKS) {
    throw new Error(`The field looks has to be a list of at most ${MAX_LOOKS} entries.`);
  }
  return looks.map((given) => {
    const look = { search: '', offset: 0, ...given };
    const grid = look.grid === undefined ? {} : { grid: gridIn({ by: '', find: [], offset: 0, ...look.grid }) };
    return { path: textIn(look, 'path'), search: textIn(look, 'search'), offset: countIn(look, 'offset'), ...grid };
  });
}

function gridIn(grid: Fields): GridQuery {
  const { find } = grid;
  if (!Array.isArray(find) || !find.every((text) => typeof text === 'string' && text.length <= MAX_FIND_LENGTH)) {
    throw new Error(`The field find has to be a list of texts, each with at most ${MAX_FIND_LENGTH} characters.`);
  }
  return { by: textIn(grid, 'by'), find, offset: countIn(grid, 'offset') };
}

function whenIn(at: unknown): When | undefined {
  if (at === undefined) {
    return undefined;
  }
  const fields: Fields = { ...(at as object) };
  return 'position' in fields ? { position: countIn(fields, 'position') } : { timeMs: countIn(fields, 'timeMs') };
}

function textIn(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value !== 'string') {
    throw new Error(`The field ${name} has to be a text.`);
  }
  return value;
}

function countIn(fields: Fields, name: string): number {
  const value = fields[name] as number;
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new Error(`The field ${name} has to be a whole number from 0.`);
  }
  return value;
}
