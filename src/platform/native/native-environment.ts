import { basename } from 'node:path';
import type { Environment } from '../mod.ts';
import { cwd, env, execFileSync, hostname, statSync, tmpdir, userInfo, writeSync } from './originals.ts';
import { isWindows } from './system.ts';

const SHARED_MEMORY = '/dev/shm';
const STANDARD_OUTPUT = 1;

let userNameOnBun: string | undefined;

export class NativeEnvironment implements Environment {
  get(name: string): string | undefined {
    return env[name];
  }

  originOf(name: string): string {
    return name;
  }

  /**
   * Like Java's `user.name`: the name for the user id, regardless of environment variables; '?' when the system has no
   * name for it.
   */
  get userName(): string {
    try {
      if ('bun' in process.versions) {
        // Bun's `userInfo` returns $USER, so a client could miss the default directory of a driver.
        userNameOnBun ??= execFileSync('id', ['-un'], { encoding: 'utf8', stdio: 'pipe' }).trim();
      }
      return userNameOnBun ?? userInfo().username;
    } catch {
      return '?';
    }
  }

  get hostName(): string {
    return hostname();
  }

  get programName(): string | undefined {
    return /(.+?)(?:\.[cm]?[jt]s)?$/.exec(basename(process.argv[1] ?? ''))?.[1];
  }

  get temporaryDirectory(): string {
    return tmpdir();
  }

  get sharedMemoryDirectory(): string | undefined {
    const stat = isWindows ? undefined : statSync(SHARED_MEMORY, { throwIfNoEntry: false });
    return stat?.isDirectory() ? SHARED_MEMORY : undefined;
  }

  get currentDirectory(): string {
    return cwd();
  }

  /** Warns like Node: on standard error, and to listeners of the process event 'warning'. */
  warn(text: string): void {
    process.emitWarning(text, 'AeronWarning');
  }

  /**
   * Writes immediately, even from a worker thread whose event loop does not run. Text is lost if the pipe is full or
   * closed.
   */
  print(text: string): void {
    try {
      writeSync(STANDARD_OUTPUT, `${text}\n`);
    } catch {
      // EAGAIN or EPIPE: the reader is too slow or has closed the pipe. Printing must neither stop nor delay a
      // component.
    }
  }
}
