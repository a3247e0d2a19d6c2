import { resolve } from 'node:path';
import { ownDirectory } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';

/** `ownDirectory` excludes only other processes. */
const locked = new Set<string>();

/** Reserves a directory for one operation. Returns a function that releases it. @throws AeronError ACTIVE_MARK_FILE */
export function lockDirectory(directory: string): () => void {
  const path = resolve(directory);
  if (locked.has(path)) {
    throw new AeronError(
      'ACTIVE_MARK_FILE',
      `this process uses the directory ${directory}; await that operation first`,
    );
  }
  const leave = ownDirectory(directory, [], 0o700);
  locked.add(path);
  return () => {
    locked.delete(path);
    leave();
  };
}
