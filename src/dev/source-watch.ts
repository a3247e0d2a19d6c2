import { statSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Reruns a build when a file that it read has changed. It polls, which unlike `fs.watch` also works on container mounts and with
 * editors that save by renaming.
 */
export class SourceWatch {
  readonly #build: (onFile: (path: string) => void) => Promise<void>;
  /** The stamp of each path from before the build read it, so that a save during the build is not missed. */
  #stamps: Map<string, string> | undefined;
  #lastSeen = '';

  constructor(build: (onFile: (path: string) => void) => Promise<void>) {
    this.#build = build;
  }

  /** Builds the first time and after a change, and resolves with whether it did. Rejects with the error of the build. */
  async poll(): Promise<boolean> {
    if (this.#stamps !== undefined && !this.#hasSettledChange(this.#stamps)) {
      return false;
    }
    const stamps = new Map<string, string>();
    const directories = new Map<string, string>();
    this.#stamps = stamps;
    try {
      await this.#build((path) => {
        if (!path.includes('/node_modules/')) {
          record(stamps, path);
        }
        if (/(?<!node_modules\/.*)\.m?[jt]sx?$/.test(path)) {
          record(directories, dirname(path));
        }
      });
      return true;
    } catch (error) {
      // The fix may be a file that does not exist yet.
      for (const [directory, stamp] of directories) {
        stamps.set(directory, stamp);
      }
      throw error;
    }
  }

  /** A change counts once two polls agree, so that "save all" and a formatter's second write lead to one build. */
  #hasSettledChange(stamps: ReadonlyMap<string, string>): boolean {
    const before = this.#lastSeen;
    this.#lastSeen = [...stamps.keys()].map(stampOf).join();
    return this.#lastSeen === before && before !== [...stamps.values()].join();
  }
}

function record(stamps: Map<string, string>, path: string): void {
  stamps.set(path, stamps.get(path) ?? stampOf(path));
}

function stampOf(path: string): string {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat === undefined ? 'missing' : `${stat.ino} ${stat.size} ${stat.ctimeMs}`;
  } catch {
    return 'unreadable';
  }
}
