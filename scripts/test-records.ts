import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Copies } from './copies.ts';
import { builtTests, ROOT } from './run.ts';

const BUILD = join(ROOT, 'build');
const FILE = join(ROOT, '.cache', 'test-records.json.gz');
const LIMIT_MS = 600_000;

/** What is known about a test file. */
export interface RecordedTest {
  /** The built file, such as 'test/kit/host/timers.test.js'. */
  readonly file: string;
  readonly isSound: boolean;
  /** The shortest time that it has taken. */
  durationMs: number;
  /** The number of faults that it has found, by built file. */
  readonly finds: Record<string, number>;
  /** Hashes of the files below `test` that it has loaded. */
  readonly hashes: Readonly<Record<string, string>>;
}

/** What tests have executed of one version of a source file. */
interface Version {
  readonly text: string;
  /** Offsets, by test file: code that it executes begins at the first one, ends at the second, and so on. */
  readonly executed: Record<string, readonly number[]>;
}

/** The part of V8's format for coverage that is used here. Inner functions and blocks come after those around them. */
interface ScriptCoverage {
  readonly url: string;
  readonly functions: readonly {
    readonly ranges: readonly { readonly startOffset: number; readonly endOffset: number; readonly count: number }[];
  }[];
}

/** Knows which code each test file executes, and how long that takes. It is kept in `.cache` for later runs. */
export class TestRecords {
  readonly #tests: Record<string, RecordedTest> = {};
  /** By built file, such as 'src/kit/host/timers.js'. */
  readonly #versions: Record<string, Version[]> = {};
  /** How many characters of code each test file executes. */
  readonly #lengths = new Map<string, number>();

  readonly #folders: readonly string[];

  /** @param folders of `test`, or beginnings of names of files there: only these tests are used. All, if it is empty. */
  constructor(folders: readonly string[]) {
    this.#folders = folders;
    if (existsSync(FILE)) {
      const { tests, versions } = JSON.parse(gunzipSync(readFileSync(FILE)).toString());
      this.#tests = tests;
      this.#versions = versions;
    }
  }

  /**
   * Records tests that are new or have changed, or all of them. After a change of the code itself, the places that tests
   * execute are looked up by the text of their lines.
   */
  async update(copies: Copies, all: boolean): Promise<void> {
    const tests = builtTests('test', ['interop', 'bench', 'browser'])
      .map((path) => relative(BUILD, path))
      .filter((test) => this.#isUsed(test));
    const before = { ...this.#tests };
    for (const test of Object.keys(before).filter((each) => this.#isUsed(each))) {
      if (all || !tests.includes(test) || !isCurrent(this.#tests[test]!)) {
        this.#forget(test);
      }
    }
    const missing = tests.filter((test) => this.#tests[test] === undefined);
    let count = 0;
    await copies.each(missing, async (test, copy) => {
      await this.#record(test, copies, copy);
      Object.assign(this.#tests[test]!.finds, before[test]?.finds);
      count++;
      if (count % 20 === 0 || count === missing.length) {
        console.error(`recorded what ${count} of ${missing.length} test files execute`);
        this.save();
      }
    });
    for (const { executed } of Object.values(this.#versions).flat()) {
      for (const [test, changes] of Object.entries(executed)) {
        const length = changes.reduce((sum, change, i) => sum + (i % 2 === 0 ? -change : change), 0);
        this.#lengths.set(test, length + (this.#lengths.get(test) ?? 0));
      }
    }
  }

  save(): void {
    mkdirSync(dirname(FILE), { recursive: true });
    writeFileSync(FILE, gzipSync(JSON.stringify({ tests: this.#tests, versions: this.#versions }), { level: 1 }));
  }

  /** Whether tests have been recorded with a built file as it is now. */
  has(file: string): boolean {
    return this.#versions[file]?.some(({ text }) => text === readBuilt(file)) ?? false;
  }

  /**
   * Returns some tests that execute the code at an offset of a built file: its own first, then those that are fast, execute little
   * else, and have found faults in this file before. Together they take no longer than the budget, unless there are only slower ones.
   */
  choose(file: string, offset: number, budgetMs: number): RecordedTest[] {
    const own = file.replace(/^src\//, 'test/').replace(/\.js$/, '.test.js');
    const rank = (test: RecordedTest) =>
      test.file === own ? 0 : (test.durationMs * this.#lengths.get(test.file)!) / (1 + 4 * (test.finds[file] ?? 0));
    const tests = (this.#versions[file] ?? [])
      .flatMap((version) => {
        const place = offsetIn(version.text, readBuilt(file), offset);
        return Object.entries(version.executed).filter(([, changes]) => isWithin(changes, place));
      })
      .map(([test]) => this.#tests[test]!)
      .filter((test) => test.isSound && this.#isUsed(test.file))
      .sort((a, b) => rank(a) - rank(b));
    let restMs = budgetMs;
    const chosen = tests.filter(({ durationMs }) => {
      const fits = durationMs <= restMs;
      restMs -= fits ? durationMs : 0;
      return fits;
    });
    return chosen.length > 0 ? chosen : tests.sort((a, b) => a.durationMs - b.durationMs).slice(0, 1);
  }

  #isUsed(test: string): boolean {
    return this.#folders.length === 0 || this.#folders.some((name) => test.startsWith(`test/${name}`));
  }

  async #record(test: string, copies: Copies, copy: string): Promise<void> {
    const folder = mkdtempSync(join(copies.folder, 'coverage-'));
    const run = () => copies.runTest(copy, test, LIMIT_MS, { NODE_V8_COVERAGE: folder });
    const first = await run();
    const { isGood, durationMs } = first.isGood ? first : await run();
    const hashes: Record<string, string> = { [test]: hashOf(test) };
    const executed = new Map<string, Uint8Array>();
    for (const name of readdirSync(folder)) {
      for (const { url, functions } of readCoverage(join(folder, name))) {
        const file = url.replace(`file://${copy}/build/`, '').replace(/\?.*/, '');
        // Some tests write modules and load them.
        if (file.startsWith('test/') && existsSync(join(BUILD, file))) {
          hashes[file] = hashOf(file);
        } else if (file.startsWith('src/')) {
          const ofProcess = new Uint8Array(readBuilt(file).length + 1);
          for (const { startOffset, endOffset, count } of functions.flatMap(({ ranges }) => ranges)) {
            ofProcess.fill(Math.min(count, 1), startOffset, endOffset);
          }
          const ofAll = executed.get(file);
          executed.set(file, ofAll?.map((value, i) => value | ofProcess[i]!) ?? ofProcess);
        }
      }
    }
    rmSync(folder, { recursive: true });
    this.#tests[test] = { file: test, isSound: isGood, durationMs, finds: {}, hashes };
    for (const [file, values] of executed) {
      this.#versionOf(file).executed[test] = changesIn(values);
    }
  }

  /** What tests have executed of a file as it is now. */
  #versionOf(file: string): Version {
    const text = readBuilt(file);
    const versions = (this.#versions[file] ??= []);
    const known = versions.find((version) => version.text === text);
    const version = known ?? { text, executed: {} };
    if (known === undefined) {
      versions.push(version);
    }
    return version;
  }

  #forget(test: string): void {
    delete this.#tests[test];
    for (const [file, versions] of Object.entries(this.#versions)) {
      for (const { executed } of versions) {
        delete executed[test];
      }
      this.#versions[file] = versions.filter(({ executed }) => Object.keys(executed).length > 0);
    }
  }
}

const texts = new Map<string, string>();

/** The text of a built file when this process first read it: somebody may build again before it ends. */
export function readBuilt(file: string): string {
  const text = texts.get(file) ?? readFileSync(join(ROOT, 'build', file), 'utf8');
  texts.set(file, text);
  return text;
}

function readCoverage(path: string): ScriptCoverage[] {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).result;
  } catch {
    // The process was killed when it wrote this.
    return [];
  }
}

function hashOf(file: string): string {
  return createHash('sha256').update(readBuilt(file)).digest('base64url');
}

function isCurrent({ hashes }: RecordedTest): boolean {
  return Object.entries(hashes).every(([file, hash]) => existsSync(join(BUILD, file)) && hashOf(file) === hash);
}

/** The indexes at which a value differs from the one before. The values are 0 and 1, and 0 comes before them. */
function changesIn(values: Uint8Array): number[] {
  const changes: number[] = [];
  for (let i = values.indexOf(1); i !== -1; i = values.indexOf(1 - values[i]!, i)) {
    changes.push(i);
  }
  return changes;
}

function isWithin(changes: readonly number[], offset: number): boolean {
  return changes.findIndex((change) => change > offset) % 2 === 1;
}

/** Finds an offset of a text in an earlier one by the line that it is in. For a new line, that is the end of the one before. */
function offsetIn(earlier: string, text: string, offset: number): number {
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
