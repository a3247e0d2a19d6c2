import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { AeronError } from '../../src/agrona/mod.ts';
import { Aeron, type AeronOptions } from '../../src/client/mod.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { Child } from '../interop/child.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';

/** Small logs and short timeouts, for drivers that a test starts. */
export const SMALL_DRIVER = {
  publicationTermBufferLength: '64k',
  ipcTermBufferLength: '64k',
  termBufferSparseFile: true,
  lowStorageWarningThreshold: 0,
  timerIntervalNs: '100ms',
  dirDeleteOnShutdown: true,
} satisfies GivenDriverOptions;

/** The same for a driver in a process of its own. */
const SMALL_DRIVER_ENVIRONMENT = {
  AERON_TERM_BUFFER_LENGTH: '64k',
  AERON_IPC_TERM_BUFFER_LENGTH: '64k',
  AERON_TERM_BUFFER_SPARSE_FILE: 'true',
  AERON_LOW_FILE_STORE_WARNING_THRESHOLD: '0',
  AERON_TIMER_INTERVAL: '100ms',
  AERON_DIR_DELETE_ON_SHUTDOWN: 'true',
};

/** The clean-ups that remain when this process ends without `Place.clear`, as after an uncaught error. */
const undone = new Set<() => void>();
process.on('exit', () => {
  for (const undo of [...undone].reverse()) {
    undo();
  }
});

/** Resolves with the first result of `condition` that is not falsy. @throws Error that names what was waited for */
export async function until<T>(what: string, condition: () => T, timeoutMs = 120_000): Promise<NonNullable<T>> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const result = condition();
    if (result) {
      return result as NonNullable<T>;
    }
    if (Date.now() > deadline) {
      throw new Error(`waited ${timeoutMs} ms in vain: ${what}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
}

/** Resolves with the error that the promise rejects with. @throws Error when it does not reject with an AeronError */
export async function rejection(promise: Promise<unknown>): Promise<AeronError> {
  const outcome = await promise.then(
    () => undefined,
    (error: unknown) => error,
  );
  if (!AeronError.is(outcome)) {
    throw new Error(`expected a rejection with an AeronError, not ${outcome}`);
  }
  return outcome;
}

/** The drivers, clients, processes and directories of a test suite. `clear` removes all of them. */
export class Place {
  readonly #cleanups: (() => unknown)[] = [];

  /** Returns the path of a new Aeron directory in memory, which does not exist yet. */
  directory(): string {
    const parent = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-robust-'));
    this.undoWhateverHappens(() => rmSync(parent, { recursive: true, force: true }));
    return join(parent, 'aeron');
  }

  /** Mounts a file system in memory; returns undefined where this process may not do that. */
  mountTmpfs(length: number, mode: 'rw' | 'ro' = 'rw'): string | undefined {
    return this.mount('tmpfs', `size=${length},${mode}`);
  }

  /** Mounts a file system that needs no device. Does what `mountTmpfs` does. */
  mount(type: string, how: string): string | undefined {
    const mountPoint = mkdtempSync(join(tmpdir(), 'aeron-robust-fs-'));
    this.undoWhateverHappens(() => rmSync(mountPoint, { recursive: true, force: true }));
    const options = ['-t', type, '-o', how, type, mountPoint];
    if (process.platform !== 'linux' || spawnSync('mount', options, { stdio: 'ignore' }).status !== 0) {
      return undefined;
    }
    this.undoWhateverHappens(() => spawnSync('umount', ['-l', mountPoint], { stdio: 'ignore' }));
    return mountPoint;
  }

  /** Launches a driver in a thread of this process, or without a thread in `INVOKER` mode. */
  async driver(options: GivenDriverOptions = {}): Promise<MediaDriver> {
    const aeronDirectoryName = options.aeronDirectoryName ?? this.directory();
    const driver = await MediaDriver.launch({ ...SMALL_DRIVER, ...options, aeronDirectoryName });
    this.onClear(() => driver.close());
    return driver;
  }

  /** Starts `aeron media-driver` in a process that the test may stop and kill. */
  async driverProcess(directory: string, environment: NodeJS.ProcessEnv = {}): Promise<Child> {
    const child = this.aeron(['media-driver'], { ...SMALL_DRIVER_ENVIRONMENT, AERON_DIR: directory, ...environment });
    await child.line(/^Started media driver/);
    return child;
  }

  /** Starts the command line tool. */
  aeron(args: readonly string[], environment: NodeJS.ProcessEnv = {}): Child {
    return this.node(AERON_MAIN, args, environment);
  }

  /** Starts a built module in a process of its own. */
  node(module: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}, node = process.execPath): Child {
    const child = new Child(module, node, [join(ROOT, 'build', module), ...args], environment);
    this.onClear(() => (child.ended ? undefined : child.kill('SIGKILL')));
    return child;
  }

  /** Connects a client on the event loop; returns it with the errors that its handler gets. */
  async client(directory: string, options: AeronOptions = {}): Promise<{ aeron: Aeron; errors: unknown[] }> {
    const errors: unknown[] = [];
    const aeron = await Aeron.connect({
      aeronDirectoryName: directory,
      idleSleepDurationNs: 1_000_000,
      driverTimeoutMs: 60_000,
      errorHandler: (error) => errors.push(error),
      ...options,
    });
    this.onClear(() => aeron.close());
    return { aeron, errors };
  }

  makeDirectory(path: string): string {
    mkdirSync(path, { recursive: true });
    return path;
  }

  /** Adds a function that `clear` calls, the last one first. */
  onClear(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  /** Does what `onClear` does, also when this process ends without `clear`. */
  undoWhateverHappens(undo: () => void): void {
    undone.add(undo);
    this.onClear(() => {
      undone.delete(undo);
      undo();
    });
  }

  /** Ends and removes everything, even when some of that fails. */
  async clear(): Promise<void> {
    const errors: unknown[] = [];
    for (const cleanup of this.#cleanups.splice(0).reverse()) {
      try {
        await cleanup();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) {
      throw new AggregateError(errors, 'could not clean up');
    }
  }
}
