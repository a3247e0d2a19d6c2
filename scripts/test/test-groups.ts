import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../run.ts';

/** Node runs files in the order of their paths. Groups come first: they compute all the time, and would starve real members. */
const FOLDER = join(ROOT, 'build', 'groups');

/**
 * A test file needs a process of its own if it starts real components, threads or programs, depends on what the process has done
 * before, or has hooks outside its suites, which would apply to the whole group.
 */
const NEEDS_OWN_PROCESS =
  /\b(?:Place|Stage|Child|Hosts|ClusterNode|nativePlatform|globalThis)\b|\bprocess\.(?:env|on|exit|chdir|std|memory)|node:(?:child_process|worker_threads|v8)|collect-garbage|^(?:after|before)/m;

/**
 * Returns the files to run for some built test files. Those of a module that can share a process are imported by one new file:
 * loading the code, and compiling it until it is fast, takes longer than most of their tests.
 */
export function groupTests(files: readonly string[]): string[] {
  const alone = files.filter((file) => NEEDS_OWN_PROCESS.test(readFileSync(file, 'utf8')));
  const others = files.filter((file) => !alone.includes(file));
  mkdirSync(FOLDER, { recursive: true });
  const shared = [...new Set(others.map(moduleOf))].map((module) => {
    const group = others.filter((file) => moduleOf(file) === module);
    const path = join(FOLDER, `${nameOf(group[0]!).replaceAll('/', '-')}-and-${group.length - 1}-more.js`);
    const lines = [
      "import { tuneForSimulations } from '../scripts/test/test-group-tuning.js';",
      ...group.map((file) => `import ${JSON.stringify(pathToFileURL(file))};`),
      'tuneForSimulations();',
    ];
    writeFileSync(path, lines.join('\n'));
    return path;
  });
  return [...shared, ...alone];
}

function moduleOf(file: string): string {
  return nameOf(file).split('/')[0]!;
}

function nameOf(file: string): string {
  return relative(join(ROOT, 'build', 'test'), file).replace('.test.js', '');
}
