import { chownSync, mkdirSync, realpathSync, renameSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { nativePlatform } from '../platform/native/internal.ts';

/** Moves the directory of a member into `replaced/<time>` beside it, in one step. Returns that folder. */
export function setAside(directory: string): string {
  const { files } = nativePlatform();
  const parent = realpathSync(dirname(directory));
  const aside = join(parent, 'replaced', new Date().toISOString().replaceAll(':', '-'));
  mkdirSync(aside, { recursive: true });
  giveOwnerOf(directory, [dirname(aside), aside]);
  files.syncDirectory(dirname(aside));
  renameSync(directory, join(aside, basename(directory)));
  files.syncDirectory(aside);
  files.syncDirectory(parent);
  return aside;
}

/** Under sudo, new files would belong to root, and the member could not change them. */
export function giveOwnerOf(model: string, paths: readonly string[]): void {
  const { uid, gid } = statSync(model);
  for (const path of process.getuid?.() === 0 ? paths : []) {
    chownSync(path, uid, gid);
  }
}
