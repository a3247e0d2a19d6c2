import { join } from 'node:path';
import { pathFrom } from '../check/imports.ts';
import { builtTests, ROOT } from '../run.ts';

/** `ci` has the checks that only CI runs as tests, such as the mutants and the fuzzer. */
export type Suite = 'quick' | 'slow' | 'interop' | 'browser' | 'ci';

/** The folders of test/ that are slow, like every `*.slow.test.ts`. They pack the package, need root, or kill processes. */
const SLOW_FOLDERS = ['package', 'faults', 'network', 'robustness'];

/** These fill two cores by themselves. Beside other tests, their idle processes leave no time for the work, and steps time out. */
const ALONE =
  /^package\/(deployment\/(kubernetes|matrix-|systemd$|compose$)|upgrade\/(shop|ledger)|template-from-git)|\/windows-all-/;

/** The names of all test files, such as 'kit/host/timers'. */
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
