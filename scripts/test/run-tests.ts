import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { ROOT } from '../run.ts';
import { nameOf } from './test-groups.ts';
import type { Report } from './test-reporter.ts';

/** The time that a hung process gets to stop its children, before it is killed. */
const GRACE_MS = 10_000;
const MAX_OUTPUT_LENGTH = 8000;
/** The summary repeats this many lines of each failure. */
const SUMMARY_LINES = 30;

type FileResult = Record<'pass' | 'fail' | 'skipped', string[]>;

/**
 * Runs each group of built test files in a process, prints a line for each file, and returns the exit code. Tests often wait for
 * other processes, so three groups at a time keep two cores busy. Neither a file nor a group has a time limit: a process counts as
 * hung when no test has started or finished in it for `hangMs`.
 */
export async function runTests(
  groups: readonly (readonly string[])[],
  { concurrency = 3, hangMs = 600_000, print = console.log } = {},
): Promise<number> {
  const startMs = performance.now();
  const fileCount = groups.flat().length;
  const results: FileResult[] = [];
  const onFile = (file: string, result: FileResult, durationMs: number) => {
    const fail = result.fail.map((text) => `FAILED ${nameOf(file)}: ${text}`);
    const progress = `[${results.push({ ...result, fail })}/${fileCount}]`.padStart(9);
    const line = `${progress} ${fail.length > 0 ? '✖' : '✔'} ${(durationMs / 1000).toFixed(1).padStart(5)} s  ${nameOf(file)}`;
    print([line, ...result.skipped.map((text) => `          skipped: ${text}`), ...fail].join('\n'));
  };
  const queue = [...groups];
  const work = async () => {
    for (let files = queue.shift(); files !== undefined; files = queue.shift()) {
      while (files.length > 0) {
        files = await runProcess(files, hangMs, onFile);
      }
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));

  const all = (kind: keyof FileResult) => results.flatMap((result) => result[kind]);
  for (const failure of all('fail')) {
    print(`\n${failure.split('\n', SUMMARY_LINES).join('\n')}`);
  }
  const [pass, fail, skipped] = [all('pass').length, all('fail').length, all('skipped').length];
  const tests = pass + fail + skipped;
  print(`\nℹ tests ${tests}\nℹ pass ${pass}\nℹ fail ${fail}\nℹ skipped ${skipped}`);
  print(`ℹ duration_ms ${Math.round(performance.now() - startMs)}`);
  return tests > 0 && fail === 0 ? 0 : 1;
}

/** Returns the files that the process did not reach, because an earlier one crashed or hung. */
async function runProcess(
  files: readonly string[],
  hangMs: number,
  onFile: (file: string, result: FileResult, durationMs: number) => void,
): Promise<string[]> {
  const reporter = `--test-reporter=${new URL('./test-reporter.js', import.meta.url)}`;
  const child = spawn(process.execPath, [reporter, 'build/scripts/test/test-process-main.js', ...files], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    // Below `node --test`, this variable would replace the reporter.
    env: { ...process.env, NODE_TEST_CONTEXT: undefined },
  });
  const rest = [...files];
  let result: FileResult = { pass: [], fail: [], skipped: [] };
  let startMs = performance.now();
  let lastTest = '';
  let output = '';
  const finishFile = () => {
    if (result.fail.length > 0) {
      result.fail.push(`${result.fail.pop()}\n${output}`);
    }
    onFile(rest.shift()!, result, performance.now() - startMs);
    result = { pass: [], fail: [], skipped: [] };
    startMs = performance.now();
    output = '';
  };
  const hang = setTimeout(() => {
    result.fail.push(`no progress for ${hangMs / 1000} s: '${lastTest}' hangs, or a test left something running`);
    child.kill('SIGTERM');
    setTimeout(() => {
      child.kill('SIGKILL');
      for (const stream of child.stdio) {
        stream?.destroy();
      }
    }, GRACE_MS).unref();
  }, hangMs);
  for (const stream of [child.stdout!, child.stderr!]) {
    stream.setEncoding('utf8').on('data', (text) => (output = (output + text).slice(-MAX_OUTPUT_LENGTH)));
  }
  let expectedCode: number | undefined;
  let hasFailed = false;
  createInterface(child.stdio[3] as Readable).on('line', (line) => {
    const { kind, text }: Report = JSON.parse(line);
    hang.refresh();
    if (kind === 'start') {
      lastTest = text;
    } else if (kind === 'next-file') {
      finishFile();
    } else if (kind === 'end') {
      expectedCode = hasFailed ? 1 : 0;
    } else {
      result[kind].push(text);
      hasFailed ||= kind === 'fail';
    }
  });
  const [code, signal] = await once(child, 'close');
  clearTimeout(hang);
  if (code !== expectedCode && !child.killed) {
    result.fail.push(`the process exited with ${signal ?? code} in or after '${lastTest}'`);
  }
  finishFile();
  return rest;
}
