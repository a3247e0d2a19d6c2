import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { ROOT } from '../run.ts';
import { type Group, SIMULATION_FLAGS } from './test-groups.ts';
import type { Report } from './test-reporter.ts';
import { builtFileOf, runsAlone } from './test-suites.ts';
import type { Time } from './test-times.ts';

/** The time that a hung process gets to stop its children, before it is killed. */
const GRACE_MS = 10_000;
const MAX_OUTPUT_LENGTH = 8000;
/** The summary repeats this many lines of each failure. */
const SUMMARY_LINES = 30;
/** Tests start hundreds of processes, so these share compiled code. */
const NODE_COMPILE_CACHE = join(ROOT, '.cache', 'compiled');

type FileResult = Record<'pass' | 'fail' | 'skipped', string[]>;

interface RunOptions {
  readonly hangMs?: number;
  readonly print?: (text: string) => void;
  /** Called for each file that has passed. */
  readonly onTime?: (name: string, time: Time) => void;
}

const CONCURRENCY = 3;

/**
 * Runs the groups of test files in their order, prints a line for each file, and returns the exit code. Tests often wait for
 * other processes, so three groups at a time keep two cores busy. Neither a file nor a group has a time limit: a process counts as
 * hung when no test has started or finished in it for `hangMs`.
 */
export async function runTests(
  groups: readonly Group[],
  { hangMs = 600_000, print = console.log, onTime }: RunOptions = {},
): Promise<number> {
  const startMs = performance.now();
  const fileCount = groups.flatMap(({ names }) => names).length;
  const results: FileResult[] = [];
  const onFile = (name: string, result: FileResult, time: Time) => {
    const fail = result.fail.map((text) => `FAILED ${name}: ${text}`);
    if (fail.length === 0) {
      onTime?.(name, time);
    }
    const progress = `[${results.push({ ...result, fail })}/${fileCount}]`.padStart(9);
    const line = `${progress} ${fail.length > 0 ? '✖' : '✔'} ${time.wall.toFixed(1).padStart(5)} s  ${name}`;
    print([line, ...result.skipped.map((text) => `          skipped: ${text}`), ...fail].join('\n'));
  };
  const work = async (queue: Group[]) => {
    for (let group = queue.shift(); group !== undefined; group = queue.shift()) {
      for (let rest = group.names; rest.length > 0;) {
        const names = group.isIsolated ? rest.slice(0, 1) : rest;
        rest = rest.slice(await runProcess({ ...group, names }, hangMs, onFile));
      }
    }
  };
  const shared = groups.filter(({ names }) => !names.some(runsAlone));
  await Promise.all(Array.from({ length: CONCURRENCY }, () => work(shared)));
  await work(groups.filter(({ names }) => names.some(runsAlone)));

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

/** Returns the number of files that the process has reached: not all, if one crashed or hung. */
async function runProcess(
  { names, isSimulated }: Group,
  hangMs: number,
  onFile: (name: string, result: FileResult, time: Time) => void,
): Promise<number> {
  const reporter = `--test-reporter=${new URL('./test-reporter.js', import.meta.url)}`;
  const child = spawn(
    process.execPath,
    [
      ...(isSimulated ? SIMULATION_FLAGS : []),
      reporter,
      'build/scripts/test/test-process-main.js',
      ...names.map(builtFileOf),
    ],
    {
      cwd: ROOT,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      // Below `node --test`, this variable would replace the reporter.
      env: { ...process.env, NODE_TEST_CONTEXT: undefined, NODE_COMPILE_CACHE },
    },
  );
  let reached = 0;
  let result: FileResult = { pass: [], fail: [], skipped: [] };
  let startMs = performance.now();
  let startCpu = 0;
  let lastCpu = 0;
  let lastTest = '';
  let output = '';
  const finishFile = () => {
    if (result.fail.length > 0) {
      result.fail.push(`${result.fail.pop()}\n${output}`);
    }
    onFile(names[reached++]!, result, { wall: (performance.now() - startMs) / 1000, cpu: lastCpu - startCpu });
    startCpu = lastCpu;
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
    const { kind, text, cpu }: Report = JSON.parse(line);
    lastCpu = cpu ?? lastCpu;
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
  return reached;
}
