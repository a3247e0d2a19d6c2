import { AeronError } from '../../platform/mod.ts';
import { printable } from '../errors/printable.ts';
import { fileDecoder } from '../file-text.ts';

/**
 * A line that is probably meant to set an option, but has a prefix that properties files do not allow: `export`, Java's
 * `-D`, the quotes of JSON, or the element of Java's XML format.
 */
const MISTAKEN_LINE = /^(?:\{(?=\s*(?:"|$))|(?:[^\w[]+D?|(?:export|set|env)\s+"?|<entry key=\W+)aeron(?![a-z]))/i;

/** The beginning of a section in YAML, TOML or HOCON. */
const SECTION = /^\[?aeron\]?$/i;

/**
 * Returns the entries of a Java properties file, as `java.util.Properties.load` reads them: `key=value`, `key: value`
 * or `key value`. Comments begin with `#` or `!`. A backslash at the end of a line continues it on the next one. There
 * are the escapes `\t`, `\n`, `\r`, `\f` and `\uXXXX`; before any other character, a backslash is ignored.
 */
export function parseProperties(text: string): Map<string, string> {
  return new Map(logicalLines(text).map(({ text }) => entryOf(text)));
}

/**
 * Returns the properties of a file that was written by hand: in UTF-8, and with optional spaces or quotes
 * around values.
 * @throws AeronError CONFIGURATION with the first line that seems to set an option in another format
 */
export function parsePropertiesFile(content: Uint8Array): Map<string, string> {
  const properties = new Map<string, string>();
  let section: LogicalLine | undefined;
  for (const line of logicalLines(fileDecoder('it')(content))) {
    const [name, value] = entryOf(line.text);
    if (MISTAKEN_LINE.test(line.text)) {
      throw otherFormat(line);
    }
    section ??= SECTION.test(name) ? line : undefined;
    properties.set(name, value.trim().replace(/^(["'])(.*)\1$/s, '$2'));
  }
  if (section !== undefined && ![...properties.keys()].some((name) => /^aeron[._]/i.test(name))) {
    throw otherFormat(section);
  }
  return properties;
}

function otherFormat({ text, number }: LogicalLine): AeronError {
  const shown = text.length > 60 ? `${text.slice(0, 60)}…` : text;
  return new AeronError(
    'CONFIGURATION',
    `line ${number}, '${printable(shown)}', sets no property; write each as name=value, such as aeron.dir=/dev/shm/aeron`,
  );
}

function entryOf(line: string): readonly [name: string, value: string] {
  const [, name, value] = /^((?:\\.|[^\\:= \t\f])*)(?:[ \t\f]*[:=][ \t\f]*|[ \t\f]+|$)(.*)$/s.exec(line)!;
  return [unescaped(name!), unescaped(value!)];
}

/** A line joined with its continuation lines, and the number of the first one. */
interface LogicalLine {
  readonly text: string;
  readonly number: number;
}

function logicalLines(text: string): LogicalLine[] {
  const lines: LogicalLine[] = [];
  let pending: string | undefined;
  let number = 0;
  for (const [index, natural] of text
    .replace(/^\ufeff/, '')
    .split(/\r\n|\n|\r/)
    .entries()) {
    const line = natural.trimStart();
    if (pending === undefined && (line === '' || line.startsWith('#') || line.startsWith('!'))) {
      continue;
    }
    number = pending === undefined ? index + 1 : number;
    const joined: string = (pending ?? '') + line;
    if (endsWithOddBackslashes(line)) {
      pending = joined.slice(0, -1);
      continue;
    }
    lines.push({ text: joined, number });
    pending = undefined;
  }
  if (pending !== undefined) {
    lines.push({ text: pending, number });
  }
  return lines;
}

function endsWithOddBackslashes(line: string): boolean {
  return /\\*$/.exec(line)![0].length % 2 === 1;
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescaped(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|(.)|$)/gs, (_, unicode?: string, character?: string) => {
    if (unicode !== undefined) {
      return String.fromCharCode(Number.parseInt(unicode, 16));
    }
    return character === undefined ? '' : (ESCAPES[character] ?? character);
  });
}
