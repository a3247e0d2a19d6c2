import { spawnSync } from 'node:child_process';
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
    run('git', ['clone', '--quiet', '--shared', '--no-checkout', ROOT, clone], ROOT);
    run('git', ['checkout', '--quiet', commit], clone);
    run('npm', ['ci', '--ignore-scripts'], clone);
    run('npx', ['rolldown', '-c'], clone);
  }
  return dist;
}

function run(command: string, args: readonly string[], cwd: string): void {
  const { status, stderr } = spawnSync(command, args, { cwd, encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`${command} ${args.join(' ')} has failed: ${stderr}`);
  }
}
