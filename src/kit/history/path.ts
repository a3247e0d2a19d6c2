import { printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { storeOf } from '../table/mod.ts';

/** The step `.entries()`, which leads to a list of those entries of a Map or a Set whose keys are objects. */
export const OBJECT_KEYS = Symbol('entries');

/** The keys that lead from the state to a value. Whether a key is a field, an index or that of a Map depends on the state. */
export type Path = readonly unknown[];

export interface Step {
  readonly key: unknown;
  readonly isCall: boolean;
}

const MAX_PATH_LENGTH = 10_000;
const NAME = String.raw`[\p{ID_Start}$_][\p{ID_Continue}$]*`;
const LITERAL = String.raw`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|-?\d+n|-?\d+(?:\.\d+)?(?:e[-+]?\d+)?|-?Infinity|NaN|true|false|null|undefined`;
const KEY_FIELD = String.raw`(?:${LITERAL}|Date\([-+\d]+(?:T[\d:.]+Z)?\)|Bytes\((?:[\da-f]{2})*\))`;
const KEY_FIELDS = new RegExp(KEY_FIELD, 'gu');
const WHOLE_FIELD = new RegExp(`^${KEY_FIELD}$`, 'u');
const KEY = String.raw`${KEY_FIELD}|\[\s*${KEY_FIELD}(?:\s*,\s*${KEY_FIELD})*\s*\]`;
const STEP = new RegExp(
  String.raw`\.(?:get|has)\(\s*(${KEY})\s*\)|\[\s*(${LITERAL})\s*\]|\.(entries\(\))|\.(${NAME})(?![\p{ID_Continue}$(])`,
  'uy',
);
const IS_NAME = new RegExp(`^${NAME}$`, 'u');
/** Printable ASCII without quotes and backslashes, which needs no escapes. */
const PLAIN_TEXT = /^[ !#-[\]-~]*$/;
const WORDS: Readonly<Record<string, unknown>> = { true: true, false: false, null: null, undefined: undefined };
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', f: '\f' };

/**
 * Parses a path such as `accounts.get("ada").history[0]`; '' is the whole state. Nothing is evaluated.
 * @throws AeronError INVALID_STATE_PATH
 */
export function parsePath(given: string): Path {
  return parseSteps(given).map(({ key }) => key);
}

/** Like `parsePath`, and tells `.get("a")` from `.a`. */
export function parseSteps(given: string): Step[] {
  const text = given.trim().replace(/^(?=[^.[])/, '.');
  if (text.length > MAX_PATH_LENGTH) {
    throw new AeronError(
      'INVALID_STATE_PATH',
      `the path has ${text.length} characters; the limit is ${MAX_PATH_LENGTH}`,
    );
  }
  const steps: Step[] = [];
  for (let start = 0; start < text.length; start = STEP.lastIndex) {
    STEP.lastIndex = start;
    const match = STEP.exec(text);
    if (match === null) {
      throw new AeronError(
        'INVALID_STATE_PATH',
        `the path cannot be read at ${printable(text.slice(start, start + 40))}: it is not code, and can only have the steps ` +
          '.field, ["field"], [3], .get("key"), .get(["compound", "key"]) and .has("element"), as in accounts.get("ada").balance',
      );
    }
    const [, key, index, entries, field] = match;
    steps.push({
      key: field ?? (entries === undefined ? valueOfLiteral((key ?? index)!) : OBJECT_KEYS),
      isCall: key !== undefined,
    });
  }
  return steps;
}

/** Reads one field of a key as a path spells it; undefined for other text. */
export function parseLiteral(text: string): unknown {
  return WHOLE_FIELD.test(text) ? valueOfLiteral(text) : undefined;
}

function valueOfLiteral(literal: string): unknown {
  if (literal.startsWith('[')) {
    return literal.match(KEY_FIELDS)!.map(valueOfLiteral);
  }
  const [, type, content = ''] = /^(Date|Bytes)\((.*)\)$/.exec(literal) ?? [];
  if (type !== undefined) {
    return type === 'Date'
      ? new Date(content)
      : Uint8Array.from(content.match(/../g) ?? [], (hex) => Number.parseInt(hex, 16));
  }
  if (/^["']/.test(literal)) {
    return literal
      .slice(1, -1)
      .replace(/\\(?:u([\da-f]{4})|x([\da-f]{2})|(.))/gi, (_, long?: string, short?: string, other?: string) =>
        other === undefined ? String.fromCharCode(Number.parseInt((long ?? short)!, 16)) : (ESCAPES[other] ?? other),
      );
  }
  if (Object.hasOwn(WORDS, literal)) {
    return WORDS[literal];
  }
  return literal.endsWith('n') ? BigInt(literal.slice(0, -1)) : Number(literal);
}

/** Formats a primitive value or a key of a table as source code without control characters. `parsePath` reads it again. */
export function literalOf(value: unknown): string {
  if (typeof value === 'string') {
    return PLAIN_TEXT.test(value) ? `"${value}"` : printable(JSON.stringify(value));
  }
  if (Array.isArray(value)) {
    return `[${value.map(literalOf).join(', ')}]`;
  }
  if (value instanceof Uint8Array) {
    return `Bytes(${value.toHex()})`;
  }
  if (typeof value === 'object' && value !== null) {
    return `Date(${(value as Date).toJSON() ?? 'invalid'})`;
  }
  return typeof value === 'bigint' ? `${value}n` : String(value);
}

export function isName(key: unknown): key is string {
  return typeof key === 'string' && IS_NAME.test(key);
}

/** Appends the step from a container to one of its children to the text of a path. */
export function pathTo(path: string, container: unknown, key: unknown): string {
  const dot = path === '' ? '' : '.';
  if (key === OBJECT_KEYS) {
    return `${path}${dot}entries()`;
  }
  if (container instanceof Map || container instanceof Set || storeOf(container) !== undefined) {
    return `${path}${dot}${container instanceof Set ? 'has' : 'get'}(${literalOf(key)})`;
  }
  return isName(key) ? `${path}${dot}${key}` : `${path}[${literalOf(key)}]`;
}
