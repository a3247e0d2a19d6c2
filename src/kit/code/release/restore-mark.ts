import type { FileSystem } from '../../../platform/mod.ts';

/*
 * A restore cannot append to the log. So it leaves this empty file, which asks the first leader to record its image as installed,
 * without a switch. Each member removes it when the log has that entry.
 */

export function setRestoreMark(directory: string, files: FileSystem): void {
  files.makeDirectories(`${directory}/releases`);
  files.writeWhole(pathIn(directory), new Uint8Array());
  files.syncDirectory(`${directory}/releases`);
  files.syncDirectory(directory);
}

export function hasRestoreMark(directory: string, files: FileSystem): boolean {
  return files.exists(pathIn(directory));
}

export function clearRestoreMark(directory: string, files: FileSystem): void {
  if (hasRestoreMark(directory, files)) {
    files.remove(pathIn(directory));
    files.syncDirectory(`${directory}/releases`);
  }
}

function pathIn(directory: string): string {
  return `${directory}/releases/image-not-recorded`;
}
