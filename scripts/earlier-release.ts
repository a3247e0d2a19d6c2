import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './run.ts';

/**
 * The built package of a released state, made of this clone's history when it is asked for the first time.
 * @returns the directory with `kit.js`; undefined in a clone without that commit, such as a shallow one
 */
export function earlierRelease(commit: string): string | undefined {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT }).status !== 0) {
    return undefined;
  }
  const clone = join(ROOT, '.cache', 'earlier', commit);
  const dist = join(clone, 'build', 'dist');
  if (!existsSync(join(dist, 'kit.js'))) {
    rmSync(clone, { recursive: true, force: true });
    execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, clone], { cwd: ROOT, stdio: 'pipe' });
    execFileSync('git', ['checkout', '--quiet', commit], { cwd: clone, stdio: 'pipe' });
    execFileSync('npm', ['ci', '--ignore-scripts'], { cwd: clone, stdio: 'pipe' });
    execFileSync('npx', ['rolldown', '-c'], { cwd: clone, stdio: 'pipe' });
  }
  return dist;
}
