import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import { ROOT } from '../run.ts';
import type { Sources } from './test-sources.ts';

/** A change of one of these can affect every test. */
const GLOBAL =
  /^(package(-lock)?\.json|tsconfig\.json|rolldown\.config\.js|scripts\/bundle\.mjs|scripts\/test\/test-(process-main|reporter|seed)\.ts)$/;
/** Code that a test can run without importing it: in the bundle, or as a program. */
const CODE = /^(src|samples|scripts|playground|create|site)\//;
/** These take a second together, and check what the manual says about any file, tests included. */
const CITING = /^docs\/(links|paths|quotes|threat-model)$/;
/** A file with any of this may run code that it does not import. */
const RUNS_CODE =
  /'node:(child_process|worker_threads)'|'aeron-ts['/]|'(esbuild|rolldown)'|\bROOT\b|import\.meta\.(url|resolve)/;

/** The files that differ from a commit, committed or not, including new and deleted ones. */
export function changedFiles(base: string): string[] {
  const git = (...args: string[]): string[] =>
    execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe' }).split('\0').filter(Boolean);
  try {
    return [
      ...git('diff', '-z', '--name-only', '--no-renames', '--merge-base', base, '--'),
      ...git('ls-files', '-z', '--others', '--exclude-standard'),
    ];
  } catch (cause) {
    throw new Error(`git cannot compare the files with '${base}': name a branch or a commit with --since`, { cause });
  }
}

/**
 * The tests that changes of these files can affect. In doubt, a test counts as affected:
 *
 * - It checks the manual's references to files.
 * - It imports a changed file, directly or indirectly.
 * - Code has changed, and it starts programs or threads, builds bundles or reads the project's files.
 * - It or a helper mentions the name of another changed file, such as a page or a fixture, or that of a folder above it.
 */
export function affectedTests(names: readonly string[], changed: readonly string[], sources: Sources): string[] {
  if (changed.some((path) => GLOBAL.test(path))) {
    return [...names];
  }
  const helpersOf = (used: ReadonlySet<string>): string[] =>
    [...used].filter((path) => !path.startsWith('src/')).map((path) => sources.textOf(path));
  const hasCodeChanged = changed.some((path) => CODE.test(path));
  const others = changed.filter((path) => !CODE.test(path) && !path.endsWith('.test.ts'));
  const mentions = others.flatMap((path) => namesOf(path, sources));
  return names.filter((name) => {
    const used = sources.usedBy(name);
    return (
      changed.some((path) => used.has(path) || CITING.test(name)) ||
      helpersOf(used).some(
        (text) => (hasCodeChanged && RUNS_CODE.test(text)) || mentions.some((mention) => mention.test(text)),
      )
    );
  });
}

/** What a test that reads or starts a file would call it. */
function namesOf(path: string, sources: Sources): RegExp[] {
  const quote = (text: string): string => text.replace(/\W/g, '\\$&');
  if (/\.tsx?$/.test(path) && !path.includes('/programs/')) {
    // A helper may be part of a program that tests start by its name.
    const programs = [path, ...sources.importersOf(path, 'test')].filter((each) => !each.endsWith('.test.ts'));
    return programs.map((each) => new RegExp(`\\b${quote(posix.parse(each).name)}(\\.js|['"\`])`));
  }
  const parts = path.replace(/^test\//, '').split('/');
  return parts.map((part) => new RegExp(`^(?!import |\\} from ).*['"\`/]${quote(part)}['"\`/]`, 'm'));
}
