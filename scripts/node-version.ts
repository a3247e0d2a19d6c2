import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from './run.ts';

/** The oldest version on which existing installations keep running. conda-forge has no build of it, so it comes from npm. */
export const OLDEST_NODE = '20.10.0';

/**
 * The program of another version of Node.js, such as '24', which is installed on first use. It is alone in its folder, so that
 * the folder can go on PATH: conda-forge's `bin` also has its own openssl and more.
 */
export function nodeOf(version: string): string {
  const folder = join(ROOT, '.cache', `node-${version}`);
  const link = join(folder, 'path', 'node');
  if (!existsSync(link)) {
    const program = install(version, join(folder, 'installed'));
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(program, link);
  }
  return link;
}

function install(version: string, folder: string): string {
  if (version === OLDEST_NODE) {
    const name = `node-${process.platform}-${process.arch}`;
    const options = ['--no-save', '--no-package-lock', '--ignore-scripts'];
    mkdirSync(folder, { recursive: true });
    execFileSync('npm', ['install', '--prefix', folder, ...options, `${name}@${version}`]);
    return join(folder, 'node_modules', name, 'bin', 'node');
  }
  try {
    execFileSync('micromamba', ['create', '-y', '-q', '-p', folder, '-c', 'conda-forge', `nodejs=${version}`]);
  } catch (cause) {
    throw new Error(`cannot install Node.js ${version} from conda-forge: is micromamba on PATH?`, { cause });
  }
  return join(folder, 'bin', 'node');
}
