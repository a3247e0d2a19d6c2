import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { extraCertificates } from './extra-certificates.ts';
import { ROOT } from './run.ts';

/** The commits that tests run. The runner builds them first, so that no two tests build the same one. */
export const EARLIER_RELEASES = ['b98a5020', 'cd6ada45', '65bcaec4', 'ab2abc82', '96850643', '48f40d10'] as const;

/**
 * The built package of a released state, made of this clone's history when it is asked for the first time.
 * @returns the directory with `kit.js`; undefined in a clone without that commit, such as a shallow one
 */
export function earlierRelease(commit: (typeof EARLIER_RELEASES)[number]): string | undefined {
  const clone = join(ROOT, '.cache', 'earlier', commit);
  if (!existsSync(clone)) {
    if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0) {
      return undefined;
    }
    build(commit, clone);
  }
  return join(clone, 'build', 'dist');
}

/** Test files run in parallel, so `clone` appears only when it is complete, and the first process to finish wins. */
function build(commit: string, clone: string): void {
  mkdirSync(dirname(clone), { recursive: true });
  const cwd = mkdtempSync(`${clone}-`);
  const env = { ...process.env, ...extraCertificates() };
  const run = (command: string, ...args: string[]) => execFileSync(command, args, { cwd, env, stdio: 'pipe' });
  try {
    run('git', 'clone', '--quiet', '--shared', '--no-checkout', ROOT, '.');
    run('git', 'checkout', '--quiet', commit);
    run('npm', 'ci', '--ignore-scripts');
    run('npx', 'rolldown', '-c');
    renameSync(cwd, clone);
  } catch (error) {
    rmSync(cwd, { recursive: true, force: true });
    if (!existsSync(clone)) {
      throw error;
    }
  }
}
