import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { builtTests, ROOT } from '../run.ts';
import { type Copies, firstFailure } from './copies.ts';
import { isWithin, offsetIn, readBuilt, readCoverage } from './coverage.ts';

const BUILD = join(ROOT, 'build');
const FILE = join(ROOT, '.cache', 'test-cases.json.gz');
const LIMIT_MS = 600_000;

/** A test case, the hooks before a suite, or with the id '' the loading of the file. */
export interface RecordedCase {
  readonly id: string;
  readonly durationMs: number;
  /** How many characters of code it executes. */
  readonly length: number;
}

/** What is known about a test file. */
export interface RecordedTest {
  /** The built file, such as 'test/kit/host/timers.test.js'. */
  readonly file: string;
  readonly cases: readonly RecordedCase[];
  /** The number of faults that it has found, by built file. */
  readonly finds: Record<string, number>;
  /** The hash of the file. */
  readonly hash: string;
}

/** What tests have executed of one version of a source file. */
interface Version {
  readonly text: string;
  /** By test file: the offsets of executed code, as in `CaseCoverage`, with the indexes of the cases that have executed just that. */
  readonly executed: Record<string, [changes: readonly number[], cases: number[]][]>;
}

/** Knows which code each test case executes, and how long that takes. It is kept in `.cache` for later runs. */
export class TestRecords {
  readonly #tests: Record<string, RecordedTest> = {};
  /** By built file, such as 'src/kit/host/timers.js'. */
  readonly #versions: Record<string, Version[]> = {};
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
   * Records test files that are new or have changed, or all of them. After a change of the code itself, the places that tests
   * execute are looked up by the text of their lines.
   */
  async update(copies: Copies, all: boolean): Promise<void> {
    const tests = builtTests('test', ['interop', 'bench', 'browser', 'ci'])
      .map((path) => relative(BUILD, path))
      .filter((test) => this.#isUsed(test));
    const before = { ...this.#tests };
    for (const { file, hash } of Object.values(before).filter((test) => this.#isUsed(test.file))) {
      if (all || !tests.includes(file) || hash !== hashOf(file)) {
        this.#forget(file);
      }
    }
    const missing = tests.filter((test) => this.#tests[test] === undefined);
    let count = 0;
    await copies.each(missing, async (test, copy) => {
      await this.#record(test, copies, copy);
      Object.assign(this.#tests[test]!.finds, before[test]?.finds);
      count++;
      if (count % 40 === 0 || count === missing.length) {
        console.error(`recorded what ${count} of ${missing.length} test files execute`);
        this.save();
      }
    });
  }

  save(): void {
    mkdirSync(dirname(FILE), { recursive: true });
    writeFileSync(FILE, gzipSync(JSON.stringify({ tests: this.#tests, versions: this.#versions }), { level: 1 }));
  }

  /** Whether tests have been recorded with a built file as it is now. */
  has(file: string): boolean {
    return this.#versions[file]?.some(({ text }) => text === readBuilt(file)) ?? false;
  }

  /** Returns the cases that execute the code at an offset of a built file, or any of its code. */
  casesAt(file: string, offset?: number): { test: RecordedTest; testCase: RecordedCase }[] {
    return (this.#versions[file] ?? []).flatMap(({ text, executed }) => {
      const place = offset === undefined ? undefined : offsetIn(text, readBuilt(file), offset);
      return Object.entries(executed)
        .filter(([name]) => this.#isUsed(name))
        .flatMap(([name, groups]) => {
          const test = this.#tests[name]!;
          return groups
            .filter(([changes]) => place === undefined || isWithin(changes, place))
            .flatMap(([, indexes]) => indexes.map((index) => ({ test, testCase: test.cases[index]! })));
        });
    });
  }

  #isUsed(test: string): boolean {
    return this.#folders.length === 0 || this.#folders.some((name) => test.startsWith(`test/${name}`));
  }

  /** A case that fails has no record, and neither have those after it. */
  async #record(test: string, copies: Copies, copy: string): Promise<void> {
    const folder = mkdtempSync(join(copies.folder, 'coverage-'));
    const startMs = performance.now();
    const { isGood, output, durationMs } = await copies.runTest(copy, test, LIMIT_MS, { TEST_RECORDS: folder });
    const shareOfRunning = durationMs / (performance.now() - startMs);
    if (!isGood) {
      console.error(`${test} fails without a fault: ${firstFailure(output)}`);
    }
    const cases = readCoverage(folder, copy).map(({ id, durationMs, executed }, index) => {
      let length = 0;
      for (const [file, changes] of executed) {
        length += changes.reduce((sum, change, i) => sum + (i % 2 === 0 ? -change : change), 0);
        const groups = (this.#versionOf(file).executed[test] ??= []);
        const same = groups.find(([others]) => others.join() === changes.join());
        same === undefined ? groups.push([changes, [index]]) : same[1].push(index);
      }
      return { id, durationMs: Math.ceil(durationMs * shareOfRunning), length };
    });
    rmSync(folder, { recursive: true, force: true });
    this.#tests[test] = { file: test, cases, finds: {}, hash: hashOf(test) };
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

function hashOf(file: string): string {
  return createHash('sha256').update(readBuilt(file)).digest('base64url');
}
