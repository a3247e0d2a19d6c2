import { join } from 'node:path';
import { pathFrom } from '../check/imports.ts';
import { OLDEST_NODE } from '../node-version.ts';
import { builtTests, ROOT } from '../run.ts';

/** `ci` has the checks that only CI runs as tests, such as the mutants and the fuzzer. */
export type Suite = 'quick' | 'slow' | 'interop' | 'browser' | 'ci';

/** A test file by its name, such as 'kit/host/timers', and the version of Node.js for it: by default, the one that is running. */
export interface TestRun {
  readonly name: string;
  readonly node?: string;
}

/** The folders of test/ that are slow, like every `*.slow.test.ts`. They pack the package, need root, or kill processes. */
const SLOW_FOLDERS = ['package', 'faults', 'network', 'robustness'];

/** Installations from before aeron-ts 0.7.0 may still have this version. */
export const EARLIER_NODE = '20';

/** What CI runs a second time, because it depends on the version: system calls, memory, threads, the guard, proxies and HTTP. */
const REPEATED: readonly (readonly [node: string, pattern: RegExp])[] = [
  [EARLIER_NODE, /^platform\/(native|memory|doorbell|determinism-guard|guard-advice)$/],
  [EARLIER_NODE, /^(threads|scripts|kit\/release)\//],
  // These have property tests, and fast-check needs Node.js 22.
  ['24', /^agrona\/atomic-buffer$|^kit\/(encoding|state)\//],
  [EARLIER_NODE, /^kit\/(http\/(handler|node-listener|http-client)|testing\/guard|smoke)$/],
  [OLDEST_NODE, /^(kit\/smoke|operations\/store\/sealed-object)$/],
  [EARLIER_NODE, /^(platform\/thread\.slow|package\/package|kit\/sockets\/socket\.slow|debugger\/dev\.slow)$/],
];

/** These fill two cores by themselves. Beside other tests, their idle processes leave no time for the work, and steps time out. */
const ALONE =
  /^package\/(deployment\/(kubernetes|matrix-|systemd$|compose$)|upgrade\/\w+-(shop|ledger)|template-from-git)|\/windows-all-/;

/** The names of all test files. */
export function allTests(): string[] {
  return builtTests('test').map((file) => pathFrom(join(ROOT, 'build', 'test'), file).replace(/\.test\.js$/, ''));
}

export function builtFileOf(name: string): string {
  return join(ROOT, 'build', 'test', `${name}.test.js`);
}

export function suiteOf(name: string): Suite {
  const folder = name.split('/')[0]!;
  if (folder === 'interop' || folder === 'browser' || folder === 'ci') {
    return folder;
  }
  return name.endsWith('.slow') || SLOW_FOLDERS.includes(folder) ? 'slow' : 'quick';
}

/** Whether a test runs after the others, with the machine to itself. */
export function runsAlone(name: string): boolean {
  return ALONE.test(name);
}

/** The runs of a test in CI. */
export function ciRunsOf(name: string): TestRun[] {
  const repeats = REPEATED.filter(([, pattern]) => pattern.test(name));
  return [{ name }, ...repeats.map(([node]) => ({ name, node }))];
}
