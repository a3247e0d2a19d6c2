import { fromJson } from '../wire/mod.ts';
import { dateSpellingOf } from './dates.ts';
import type { Json } from './json-value.ts';
import { mongoValueOf } from './mongo-values.ts';

/** The text of the elements of an array. Null is NULL. */
export type PostgresArray = Array<string | null | PostgresArray>;

const MAX_DEPTH = 256;
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]|[^\s,:[\]{}]+/g;
const TAG = /^\$(?:undefined|bigint|number|bytes|date|set|map)$/;
const ARRAY_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[^{},"\\]+|./gs;

/**
 * Reads JSON with the tags of the gateway. Other keys that begin with one `$`, such as `$ref`, are ordinary ones.
 * @param readsMongo whether it also reads the tags of MongoDB. In a cell of CSV, they are ordinary keys or text.
 * @throws SyntaxError; CallError INVALID_JSON
 */
export function parseJson(text: string, readsMongo: boolean = false): Json {
  JSON.parse(text);
  const tokens = new RegExp(JSON_TOKEN);
  const next = (): string => tokens.exec(text)![0];
  const read = (token: string, depth: number): Json => {
    if (depth > MAX_DEPTH) {
      throw new SyntaxError(`it is nested more than ${MAX_DEPTH} levels deep`);
    }
    if (token === '[') {
      const elements: Json[] = [];
      for (let each = next(); each !== ']'; each = next()) {
        elements.push(read(each, depth + 1));
      }
      return elements;
    }
    return token === '{' ? readObject(depth) : /^[-\d]/.test(token) ? { digits: token } : JSON.parse(token);
  };
  const readObject = (depth: number): Json => {
    const start = tokens.lastIndex - 1;
    const fields = new Map<string, Json>();
    let isTagged = false;
    let key = '';
    for (let each = next(); each !== '}'; each = next()) {
      key = JSON.parse(each);
      const name = key.replace(/^\$\$/, '$');
      if (fields.has(name)) {
        throw new SyntaxError(`an object has the key ${each} twice; remove one`);
      }
      isTagged ||= TAG.test(key);
      fields.set(name, read(next(), depth + 1));
    }
    const isOneTag = readsMongo && fields.size === 1 && fields.has(key);
    const ofMongo = isOneTag ? mongoValueOf(key, fields.get(key)!) : undefined;
    if (ofMongo !== undefined) {
      return ofMongo;
    }
    if (!isTagged) {
      return fields;
    }
    const date = fields.get('$date');
    if (typeof date === 'string' && dateSpellingOf(date)?.isTooPrecise) {
      throw new SyntaxError(`a $date holds only milliseconds; shorten ${date}, or write it as a string`);
    }
    return { tagged: fromJson(text.slice(start, tokens.lastIndex)) };
  };
  return read(next(), 0);
}

/** Reads an array as Postgres writes it, such as `{{1,NULL},{"a b",c}}`. Returns undefined for other text. */
export function parsePostgresArray(text: string): PostgresArray | undefined {
  const outermost: PostgresArray = [];
  const open = [outermost];
  let previous = ',';
  for (const [token] of text[0] === '{' ? text.matchAll(ARRAY_TOKEN) : []) {
    const isAtElement = previous === ',' || previous === '{';
    const fits =
      token === '}' ? previous !== ',' : token === ',' ? !isAtElement : isAtElement && !/^["\\]$/.test(token);
    if (!fits || (open.length === 1 && outermost.length > 0) || open.length > MAX_DEPTH) {
      return undefined;
    }
    if (token === '{') {
      const inner: PostgresArray = [];
      open.at(-1)!.push(inner);
      open.push(inner);
    } else if (token === '}') {
      open.pop();
    } else if (token !== ',') {
      const element = token[0] === '"' ? token.slice(1, -1).replace(/\\(.)/gs, '$1') : token;
      open.at(-1)!.push(token === 'NULL' ? null : element);
    }
    previous = token;
  }
  return open.length === 1 ? (outermost[0] as PostgresArray | undefined) : undefined;
}
