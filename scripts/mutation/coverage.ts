import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../run.ts';
import type { CaseRecord } from './test-cases.ts';

/** The part of V8's format for coverage that is used here. Inner functions and blocks come after those around them. */
interface ScriptCoverage {
  readonly url: string;
  readonly functions: readonly {
    readonly ranges: readonly { readonly startOffset: number; readonly endOffset: number; readonly count: number }[];
  }[];
}

/** What a test case has executed, in its own process and in those that it has started. */
export interface CaseCoverage extends Omit<CaseRecord, 'result'> {
  /** Offsets, by built file: code that was executed begins at the first one, ends at the second, and so on. */
  readonly executed: ReadonlyMap<string, readonly number[]>;
}

const texts = new Map<string, string>();

/** The text of a built file when this process first read it: somebody may build again before it ends. */
export function readBuilt(file: string): string {
  const text = texts.get(file) ?? readFileSync(join(ROOT, 'build', file), 'utf8');
  texts.set(file, text);
  return text;
}

/** Reads the folder that `test-cases.ts` has written in a copy of the project. */
export function readCoverage(folder: string, copy: string): CaseCoverage[] {
  const path = join(folder, 'cases.jsonl');
  const lines = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  return lines.map((line) => {
    const { result, ...rest }: CaseRecord = JSON.parse(line);
    const others = join(folder, `case-${rest.id}`);
    const ofOthers = existsSync(others) ? readdirSync(others).flatMap((name) => readScripts(join(others, name))) : [];
    return { ...rest, executed: executedBy([...(result as ScriptCoverage[]), ...ofOthers], copy) };
  });
}

export function isWithin(changes: readonly number[], offset: number): boolean {
  return changes.findIndex((change) => change > offset) % 2 === 1;
}

/** Finds an offset of a text in an earlier one by the line that it is in. For a new line, that is the end of the one before. */
export function offsetIn(earlier: string, text: string, offset: number): number {
  if (earlier === text) {
    return offset;
  }
  const lines = text.split('\n');
  const earlierLines = earlier.split('\n');
  const startOf = (all: readonly string[], index: number) =>
    all.slice(0, index).reduce((start, line) => start + line.length + 1, 0);
  const last = text.slice(0, offset).split('\n').length - 1;
  for (let index = last; index >= 0; index--) {
    // The same line may occur many times.
    const count = lines.slice(0, index).filter((line) => line === lines[index]).length;
    const found = [...earlierLines.keys()].filter((i) => earlierLines[i] === lines[index])[count];
    if (found !== undefined) {
      return startOf(earlierLines, found) + (index === last ? offset - startOf(lines, last) : lines[index]!.length);
    }
  }
  return 0;
}

function readScripts(path: string): ScriptCoverage[] {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).result;
  } catch {
    // The process was killed when it wrote this.
    return [];
  }
}

function executedBy(scripts: readonly ScriptCoverage[], copy: string): Map<string, number[]> {
  const executed = new Map<string, Uint8Array>();
  for (const { url, functions } of scripts) {
    const file = url.replace(`file://${copy}/build/`, '').replace(/\?.*/, '');
    if (file.startsWith('src/')) {
      const ofProcess = new Uint8Array(readBuilt(file).length + 1);
      for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges)) {
        ofProcess.fill(Math.min(count, 1), startOffset, endOffset);
      }
      executed.set(file, executed.get(file)?.map((value, i) => value | ofProcess[i]!) ?? ofProcess);
    }
  }
  return new Map([...executed].map(([file, values]) => [file, changesIn(values)]));
}

/** The indexes at which a value differs from the one before. The values are 0 and 1, and 0 comes before them. */
function changesIn(values: Uint8Array): number[] {
  const changes: number[] = [];
  for (let i = values.indexOf(1); i !== -1; i = values.indexOf(1 - values[i]!, i)) {
    changes.push(i);
  }
  return changes;
}
