import type { Platform } from '../platform/mod.ts';
import { anchorPath, resolvePath } from '../platform/paths/mod.ts';

/**
 * Returns the path starting at the root, without `.`, `..` and doubled slashes. Symbolic links are not resolved. The separator is
 * '/' on every system, as in 'C:/data'.
 */
export function absolutePath(platform: Platform, path: string): string {
  return resolvePath(path, () => platform.environment.currentDirectory);
}

/** Returns an absolute path of the same file, even if `..` follows a symbolic link. Use `absolutePath` to compare paths. */
export function anchoredPath(platform: Platform, path: string): string {
  return anchorPath(path, () => platform.environment.currentDirectory);
}
