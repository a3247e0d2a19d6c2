import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { failure } from '../program.ts';
import { ancestorsOf, type PackageJson, readJson } from './package-json.ts';

/** If a folder has several, the first decides. */
const LOCK_FILES: Readonly<Record<string, readonly string[]>> = {
  npm: ['package-lock.json', 'npm-shrinkwrap.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
};

/** The package manager that a project, or the monorepo around it, declares or has a lock file of. */
export function packageManagerOf(root: string): string {
  for (const folder of ancestorsOf(root)) {
    const has = (name: string): boolean => existsSync(join(folder, name));
    const json: PackageJson = has('package.json') ? readJson(join(folder, 'package.json')) : {};
    const locked = Object.keys(LOCK_FILES).filter((name) => LOCK_FILES[name]!.some(has));
    const allowed = [json.devEngines?.packageManager ?? []].flat().map(({ name }) => name);
    const names = [
      json.packageManager?.split('@')[0],
      locked.find((name) => allowed.includes(name)),
      ...allowed,
      ...locked,
    ];
    const found = names.find((name = '') => Object.hasOwn(LOCK_FILES, name));
    if (found !== undefined && (folder === root || json.workspaces || has('pnpm-workspace.yaml'))) {
      return found;
    }
  }
  return 'npm';
}

/** Runs the project's build script with the output of this process. Returns the problem, if it fails. */
export async function runBuildScript(
  root: string,
  report: (text: string) => void,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const wanted = packageManagerOf(root);
  const isInstalled = process.env['PATH']?.split(delimiter).some((folder) => existsSync(join(folder, wanted)));
  const program = isInstalled ? wanted : 'npm';
  if (program !== wanted) {
    report(`WARNING: the project uses ${wanted}, which is not on PATH, so npm runs the build`);
  }
  try {
    const [code, killedBy] = await once(
      spawn(program, ['run', 'build'], { cwd: root, stdio: 'inherit', signal }),
      'exit',
    );
    const advice = isInstalled ? 'Fix the error above' : `Install ${wanted}, or fix the error above`;
    return code === 0
      ? undefined
      : `\`${program} run build\` failed with ${killedBy ?? `exit code ${code}`}. ${advice}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
      throw error;
    }
    throw failure(`cannot run ${wanted}: install it, or add it to PATH`, { cause: error });
  }
}
