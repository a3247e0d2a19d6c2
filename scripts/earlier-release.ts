import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { extraCertificates } from './extra-certificates.ts';
import { ROOT } from './run.ts';

/** The only earlier commit that tests run. The runner builds it first, so that no two tests build it. */
export const PREVIOUS_RELEASE = 'e501a48d';

/**
 * The built package of the previous release, made of this clone's history when it is asked for the first time.
 * @returns the directory with `kit.js`; undefined in a clone without that commit, such as a shallow one
 */
export function earlierRelease(): string | undefined {
  const clone = join(ROOT, '.cache', 'earlier', PREVIOUS_RELEASE);
  if (!existsSync(clone)) {
    if (spawnSync('git', ['cat-file', '-e', `${PREVIOUS_RELEASE}^{commit}`], { cwd: ROOT }).status !== 0) {
      return undefined;
    }
    build(PREVIOUS_RELEASE, clone);
  }
  return join(clone, 'build', 'dist');
}

/** The option `skip` of a test that runs the previous release. */
export function skipWithoutHistory(): string | false {
  return (
    earlierRelease() === undefined &&
    `NOT TESTED: this clone does not have the commit ${PREVIOUS_RELEASE}; fetch the whole history`
  );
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
