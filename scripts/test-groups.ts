import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from './run.ts';

const FILES_PER_GROUP = 40;
/** Node runs files in the order of their paths. Groups come first: they compute all the time, and would starve real members. */
const FOLDER = join(ROOT, 'build', 'groups');

/**
 * A test file needs a process of its own if it starts real components, threads or programs, depends on what the process has done
 * before, or has hooks outside its suites, which would apply to the whole group.
 */
const NEEDS_OWN_PROCESS =
  /\b(?:Place|Stage|Child|Hosts|ClusterNode|nativePlatform|globalThis)\b|\bprocess\.(?:env|on|exit|chdir|std|memory)|node:(?:child_process|worker_threads|v8)|collect-garbage|^(?:after|before)/m;

/**
 * Returns the files to run for some built test files. Neighbours that can share a process are imported by one new file:
 * loading the code, and compiling it until it is fast, takes longer than most of their tests.
 */
export function groupTests(files: readonly string[]): string[] {
  const alone = files.filter((file) => NEEDS_OWN_PROCESS.test(readFileSync(file, 'utf8')));
  const groups: string[][] = [];
  for (const file of files.filter((each) => !alone.includes(each))) {
    const group = groups.find((each) => each.length < FILES_PER_GROUP && moduleOf(each[0]!) === moduleOf(file));
    group === undefined ? groups.push([file]) : group.push(file);
  }
  mkdirSync(FOLDER, { recursive: true });
  const shared = groups.map((group) => {
    const path = join(FOLDER, `${nameOf(group[0]!).replaceAll('/', '-')}-and-${group.length - 1}-more.js`);
    const lines = [
      "import { stopFollowingPromises } from '../scripts/test-promises.js';",
      ...group.map((file) => `import ${JSON.stringify(pathToFileURL(file))};`),
      'stopFollowingPromises();',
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
