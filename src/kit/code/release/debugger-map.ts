import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Bundle } from './release-file.ts';

type Mappings = NonNullable<Bundle['map']>;

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** A piece of the bundle, at its position in a source. */
interface Piece {
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/**
 * Returns the comment that gives a debugger the sources of a bundle. A release does not contain them, so a source that is not below
 * `root` is rebuilt: it has the code that runs, on its original lines, without types and comments.
 * @param prefix the text before the bundle in its script
 */
export function debuggerMapOf(
  code: string,
  { sources, mappings }: Mappings,
  root: string | undefined,
  prefix: string,
): string {
  const pieces = piecesOf(code, mappings);
  const id = createHash('sha256').update(code).digest('hex').slice(0, 8);
  const files = sources.map((source, index) => {
    // The names come from the log, so only files of the project are read.
    const path = root === undefined || /(^|\/)\.\.\/|^\/|:/.test(source) ? undefined : resolve(root, source);
    return path !== undefined && /\.[cm]?[jt]sx?$/.test(path) && existsSync(path)
      ? { url: pathToFileURL(path).href, text: readFileSync(path, 'utf8') }
      : { url: `aeron://release-${id}/${source.replace(/^(\.\.?\/)+/, '')}`, text: layOut(pieces.get(index) ?? []) };
  });
  const map = {
    version: 3,
    sources: files.map(({ url }) => url),
    sourcesContent: files.map(({ text }) => text),
    ignoreList: sources.flatMap((source, index) => (/node_modules\/|^aeron-host:/.test(source) ? index : [])),
    names: [],
    mappings: ';'.repeat(prefix.split('\n').length - 1) + withoutNames(mappings),
  };
  return `\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(JSON.stringify(map)).toString('base64')}`;
}

/** A segment has four numbers, and may have the index of a name, but a release has no list of those. */
function withoutNames(mappings: string): string {
  return mappings.replace(/((?:[g-z\d+/]*[A-Za-f]){4})[g-z\d+/]*[A-Za-f](?=[,;]|$)/g, '$1');
}

/** By the index of their source. */
function piecesOf(code: string, mappings: string): Map<number, Piece[]> {
  const pieces = new Map<number, Piece[]>();
  const lines = code.split('\n');
  let [source, line, column] = [0, 0, 0];
  for (const [index, segments] of mappings.split(';').entries()) {
    const steps = segments.split(',').map(numbersOf);
    let start = 0;
    for (const [i, [toStart = 0, toSource, toLine = 0, toColumn = 0]] of steps.entries()) {
      start += toStart;
      if (toSource !== undefined) {
        [source, line, column] = [source + toSource, line + toLine, column + toColumn];
        const text = lines[index]?.slice(start, start + (steps[i + 1]?.[0] ?? Infinity)) ?? '';
        (pieces.get(source) ?? pieces.set(source, []).get(source)!).push({ line, column, text });
      }
    }
  }
  return pieces;
}

/** Decodes a segment: base 64 digits of five bits, lowest first, with a continuation bit, and the sign in the lowest bit. */
function numbersOf(segment: string): number[] {
  return (segment.match(/[g-z\d+/]*[A-Za-f]/g) ?? []).map((digits) => {
    const value = [...digits].reduceRight((sum, digit) => 32 * sum + (BASE64.indexOf(digit) % 32), 0);
    return value % 2 === 0 ? value / 2 : (1 - value) / 2;
  });
}

function layOut(pieces: Piece[]): string {
  const lines: string[] = [];
  for (const { line, column, text } of pieces.sort((a, b) => a.line - b.line || a.column - b.column)) {
    lines[line] = (lines[line] ?? '').padEnd(column) + text;
  }
  return Array.from(lines, (line) => line ?? '').join('\n');
}
