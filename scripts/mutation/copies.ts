import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rm, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { AERON_MAIN, ROOT } from '../run.ts';

const LEFT_OUT: ReadonlySet<string> = new Set(['.git', '.cache', 'node_modules']);
const GRACE_MS = 2000;
const LOOK_INTERVAL_MS = 50;
/** What the report in TAP says of a test that has failed. */
const FAILURE = /^ *not ok \d+ - (.*)$/m;

export interface Result {
  readonly isGood: boolean;
  readonly output: string;
  /** The duration leaves out the time in which the process has waited for a processor. */
  readonly durationMs: number;
}

/**
 * Copies of the project with its build, in which tests run with planted faults: `copies/0` and so on in a temporary
 * folder. Its folder `temporary` has the temporary files of the tests. Everything is deleted when this process ends.
 */
export class Copies {
  readonly folder: string = mkdtempSync(join(tmpdir(), 'aeron-mutants-'));
  readonly paths: readonly string[];
  readonly #temporary = join(this.folder, 'temporary');
  readonly #running = new Set<number>();

  constructor(count = 2) {
    mkdirSync(this.#temporary);
    process.on('exit', () => {
      this.#running.forEach(killGroup);
      rmSync(this.folder, { recursive: true, force: true });
    });
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      process.on(signal, () => process.exit(1));
    }
    this.paths = Array.from({ length: count }, (_, i) => {
      const copy = join(this.folder, 'copies', String(i));
      cpSync(ROOT, copy, { recursive: true, filter: (path) => !LEFT_OUT.has(basename(path)) });
      symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'));
      mkdirSync(join(copy, '.cache'));
      symlinkSync(join(ROOT, '.cache', 'earlier'), join(copy, '.cache', 'earlier'));
      avoidBundle(copy);
      return copy;
    });
  }

  /** Does the work for all items, with one of them in each copy at a time. */
  async each<T>(items: readonly T[], work: (item: T, copy: string) => Promise<void>): Promise<void> {
    const rest = [...items];
    await Promise.all(
      this.paths.map(async (copy) => {
        for (let item = rest.shift(); item !== undefined; item = rest.shift()) {
          await work(item, copy);
        }
      }),
    );
  }

  /** Runs a built test file in a copy until its first test fails, with the same random inputs each time. */
  runTest(
    copy: string,
    test: string,
    limitMs: number,
    environment: NodeJS.ProcessEnv = {},
    title?: string,
  ): Promise<Result> {
    const imports = ['test/test-seed', 'mutation/test-cases'].map(
      (name) => `--import=${pathToFileURL(join(copy, 'build/scripts', name))}.js`,
    );
    const only = title === undefined ? [] : [`--test-name-pattern=^${title.replace(/[^\w ]/g, '\\$&')}$`];
    const args = [...imports, ...only, '--test-reporter=tap', `build/${test}`];
    return this.run(copy, args, limitMs, { environment, end: FAILURE });
  }

  /** Runs Node, and ends it after the limit, or when it prints `end`. */
  run(
    copy: string,
    args: readonly string[],
    limitMs: number,
    { environment, end }: { environment?: NodeJS.ProcessEnv; end?: RegExp } = {},
  ): Promise<Result> {
    const startMs = performance.now();
    const temporary = mkdtempSync(join(this.#temporary, 'run-'));
    // It leads a group of processes, so that those that it has started can be ended with it.
    const child = spawn(process.execPath, args, {
      cwd: copy,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, TMPDIR: temporary, ...environment },
    });
    const pid = child.pid!;
    this.#running.add(pid);
    let output = '';
    let kill: NodeJS.Timeout | undefined;
    const stop = () => {
      // Some tests undo then what they have done to this machine.
      child.kill('SIGTERM');
      kill ??= setTimeout(killGroup, GRACE_MS, pid);
    };
    let waitedMs = 0;
    const durationMs = () => performance.now() - startMs - waitedMs;
    const limit = setInterval(() => {
      const { isRunnable, ranMs, totalWaitMs } = scheduleOf(pid);
      waitedMs = Math.max(waitedMs, totalWaitMs);
      // The system counts a wait only when it is over.
      if ((isRunnable ? ranMs : durationMs()) >= limitMs && kill === undefined) {
        output += `\nnot ok 0 - it had not ended after ${Math.round(limitMs / 1000)} s\n`;
        stop();
      }
    }, LOOK_INTERVAL_MS);
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
        if (end?.test(text)) {
          stop();
        }
      });
    }
    child.on('exit', () => killGroup(pid));
    return new Promise((resolve) => {
      child.on('close', (code) => {
        clearInterval(limit);
        clearTimeout(kill);
        this.#running.delete(pid);
        // What is still in use goes with the whole folder.
        rm(temporary, { recursive: true, force: true }, () => {});
        resolve({ isGood: code === 0, output, durationMs: durationMs() });
      });
    });
  }
}

/** Lets `import 'aeron-ts'` and the `aeron` command in a copy load the single files, in which faults are planted. */
function avoidBundle(copy: string): void {
  const path = join(copy, 'package.json');
  const manifest: { exports: Record<string, { types?: string; default: string }> } = JSON.parse(
    readFileSync(path, 'utf8'),
  );
  for (const entry of Object.values(manifest.exports).filter(({ types }) => types !== undefined)) {
    entry.default = entry.types!.replace('.d.ts', '.js');
  }
  writeFileSync(path, JSON.stringify(manifest));
  writeFileSync(join(copy, 'build', AERON_MAIN), "#!/usr/bin/env node\nimport '../src/cli/main.js';\n");
}

/** The title of the first test that failed. */
export function firstFailure(output: string): string {
  return FAILURE.exec(output)?.[1] ?? 'it crashed';
}

/** What Linux has counted for the main thread of a process. Elsewhere, and after its end, it has never waited. */
function scheduleOf(pid: number): { isRunnable: boolean; ranMs: number; totalWaitMs: number } {
  try {
    const [ranNs, waitedNs] = readFileSync(`/proc/${pid}/schedstat`, 'utf8').split(' ').map(Number);
    const isRunnable = readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') R ');
    return { isRunnable, ranMs: ranNs! / 1e6, totalWaitMs: waitedNs! / 1e6 };
  } catch {
    return { isRunnable: false, ranMs: 0, totalWaitMs: 0 };
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL');
  } catch {
    // It has ended by itself.
  }
}
