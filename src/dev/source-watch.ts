import { existsSync, statSync } from 'node:fs';
import { messageOf, withSlashes } from '../agrona/internal.ts';
import { addConfigFiles } from './config-files.ts';

const RETRY_INTERVAL_MS = 1000;

/**
 * Reruns a build when a file that it read has changed. It polls, which unlike `fs.watch` also works on container mounts and with
 * editors that save by renaming.
 */
export class SourceWatch {
  readonly #build: (onFile: (path: string) => void) => Promise<void>;
  /** The stamp of each path from before the build read it, so that a save during the build is not missed. */
  #stamps: Map<string, string> | undefined;
  #lastSeen = '';
  /** Set while an import is missing. Too many files could provide it to watch them all. */
  #retry: { readonly message: string; readonly atMs: number } | undefined;

  constructor(build: (onFile: (path: string) => void) => Promise<void>) {
    this.#build = build;
  }

  /** Builds the first time and after a change, and resolves with whether it did. Rejects with the error of the build. */
  async poll(): Promise<boolean> {
    const isChanged = this.#stamps === undefined || this.#hasSettledChange(this.#stamps);
    const retry = this.#retry;
    if (!isChanged && performance.now() < (retry?.atMs ?? Infinity)) {
      return false;
    }
    const stamps = new Map<string, string>();
    const add = (path: string): boolean => {
      const isNew = !stamps.has(path) && !withSlashes(path).includes('/node_modules/');
      if (isNew) {
        stamps.set(path, stampOf(path));
      }
      return isNew;
    };
    this.#stamps = stamps;
    this.#retry = undefined;
    try {
      await this.#build((path) => {
        if (add(path) && /\.[cm]?[jt]sx?$/.test(path) && existsSync(path)) {
          addConfigFiles(path, add);
        }
      });
      return true;
    } catch (error) {
      const message = messageOf(error);
      if (message.includes(': Could not resolve "')) {
        this.#retry = { message, atMs: performance.now() + RETRY_INTERVAL_MS };
      }
      if (!isChanged && message === retry?.message) {
        return false;
      }
      throw error;
    }
  }

  /** Whether a file has changed since the last build read it. */
  get isOutdated(): boolean {
    return [...(this.#stamps ?? [])].some(([path, stamp]) => stampOf(path) !== stamp);
  }

  /** Makes the next poll build, although no file has changed. */
  invalidate(): void {
    this.#stamps = undefined;
  }

  /** A change counts once two polls agree, so that "save all" and a formatter's second write lead to one build. */
  #hasSettledChange(stamps: ReadonlyMap<string, string>): boolean {
    const before = this.#lastSeen;
    this.#lastSeen = [...stamps.keys()].map(stampOf).join();
    return this.#lastSeen === before && before !== [...stamps.values()].join();
  }
}

function stampOf(path: string): string {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat === undefined ? 'missing' : `${stat.ino} ${stat.size} ${stat.ctimeMs}`;
  } catch {
    return 'unreadable';
  }
}
