import { dirname, resolve } from 'node:path';
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, statSync, writeFileSync } from './originals.ts';
import { isWindows } from './system.ts';
import { createForOwner } from './windows/owner-only.ts';

/* Windows ignores the modes 0o600 and 0o700, and gives a new file the permissions of its directory. */

/** Creates a file that only this user can open, and returns a descriptor for reading and writing. @throws Error EEXIST, ... */
export function createPrivateFile(path: string): number {
  if (!isWindows) {
    return openSync(path, 'wx+', 0o600);
  }
  createForOwner('file', path);
  return openSync(path, 'r+');
}

/** Creates such a file with a text, and syncs it. */
export function writePrivateFile(path: string, text: string): void {
  const fd = createPrivateFile(path);
  try {
    writeFileSync(fd, text);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Creates a directory and its missing parents, which only this user can open. Returns false, and changes nothing, if it exists. */
export function makePrivateDirectory(path: string): boolean {
  if (!isWindows) {
    return mkdirSync(path, { recursive: true, mode: 0o700 }) !== undefined;
  }
  const parent = dirname(resolve(path));
  if (parent !== path && !existsSync(parent)) {
    makePrivateDirectory(parent);
  }
  try {
    createForOwner('directory', path);
    return true;
  } catch (error) {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
      return false;
    }
    throw error;
  }
}
