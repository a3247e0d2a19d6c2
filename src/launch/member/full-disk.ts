import { MIB, messageOf, parentOf } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';

const CHECK_INTERVAL_MS = 1000;
/** Enough for all files of a first start. By default, a member with less accepts no work anyway. */
const NEEDED_SPACE = 16 * MIB;

/** Lets a member wait for space instead of exiting, when it cannot write a file that it needs. */
export class FullDisk {
  readonly #directory: string;
  readonly #aeronDirectoryName: string;
  readonly #platform: Platform;
  #lastWarning = '';

  constructor(directory: string, aeronDirectoryName: string, platform: Platform) {
    this.#directory = directory;
    this.#aeronDirectoryName = aeronDirectoryName;
    this.#platform = platform;
  }

  /**
   * Goes by the text, because errors from other threads and from the archive have lost their class. Too little shared
   * memory does not count: that is a mistake in the configuration.
   */
  hasCaused(error: unknown): boolean {
    return (
      error instanceof Error &&
      !error.message.includes(this.#aeronDirectoryName) &&
      (/\b(ENOSPC|EDQUOT)\b/.test(error.message) || this.hasCaused(error.cause))
    );
  }

  /** Repeats a step for as long as it fails for lack of space. @throws its last error after the signal */
  async retry<T>(step: () => T | Promise<T>, signal?: AbortSignal): Promise<T> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (!this.hasCaused(error) || !(await this.awaitSpace(error, signal))) {
          throw error;
        }
      }
    }
  }

  /** Returns false if the signal has ended the wait. */
  async awaitSpace(error: unknown, signal?: AbortSignal): Promise<boolean> {
    const { environment, scheduler } = this.#platform;
    const warning = `the disk is full: ${messageOf(error)}. Free at least ${NEEDED_SPACE / MIB} MiB there; this member then continues`;
    if (warning !== this.#lastWarning) {
      this.#lastWarning = warning;
      environment.warn(warning);
    }
    // A quota or a lack of inodes does not show in the free space, so there is always a pause.
    do {
      await new Promise<void>((resolve) => scheduler.after(CHECK_INTERVAL_MS, resolve, { keepAlive: true }));
    } while (!signal?.aborted && this.#freeSpace(this.#directory) < NEEDED_SPACE);
    return !signal?.aborted;
  }

  #freeSpace(path: string): number {
    const { files } = this.#platform;
    const parent = parentOf(path);
    return files.exists(path) || parent === path ? files.usableSpace(path) : this.#freeSpace(parent);
  }
}
