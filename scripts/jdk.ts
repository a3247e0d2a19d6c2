import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { ROOT } from './run.ts';

/** Aeron 1.47.4 does not start on JDK 25, which has changed a method of `Unsafe` that it calls. */
const JDK_VERSION: string = '21';

/**
 * Puts a JDK that runs the tested releases of Aeron first on the PATH of this process and its children. It is installed on first
 * use, unless the PATH has that version.
 */
export function useAeronJdk(): void {
  if (spawnSync('javac', ['--version'], { encoding: 'utf8' }).stdout?.startsWith(`javac ${JDK_VERSION}`)) {
    return;
  }
  const folder = join(ROOT, '.cache', `jdk-${JDK_VERSION}`);
  // conda-forge's `bin` also has its own openssl and more.
  const programs = join(folder, 'lib', 'jvm', 'bin');
  if (!existsSync(join(programs, 'javac'))) {
    try {
      execFileSync('micromamba', ['create', '-y', '-q', '-p', folder, '-c', 'conda-forge', `openjdk=${JDK_VERSION}`]);
    } catch (cause) {
      throw new Error(`cannot install JDK ${JDK_VERSION} from conda-forge: put it or micromamba on PATH`, { cause });
    }
  }
  process.env['PATH'] = programs + delimiter + process.env['PATH'];
}
