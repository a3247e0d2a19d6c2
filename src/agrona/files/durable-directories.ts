import type { FileSystem } from '../../platform/mod.ts';
import { parentOf } from '../../platform/paths/mod.ts';

/**
 * Creates a directory and its missing parents, and syncs their entries, so that they still exist after a power failure.
 * Otherwise the files in it could be lost, even if they were synced.
 *
 * @throws PlatformError
 */
export function makeDurableDirectories(files: FileSystem, path: string): void {
  const missing: string[] = [];
  for (let directory = path; !files.exists(directory); directory = parentOf(directory)) {
    if (parentOf(directory) === directory) {
      break; // There is no such drive, which the next call reports.
    }
    missing.push(directory);
  }
  files.makeDirectories(path);
  for (const directory of missing) {
    files.syncDirectory(parentOf(directory));
  }
}
