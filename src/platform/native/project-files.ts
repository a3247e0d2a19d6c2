import { realpathSync } from 'node:fs';
import { isWindows } from './system.ts';

/** Like `realpathSync`, but on Windows with the letter case that the names have on disk. */
export function storedPathOf(path: string): string {
  const real = realpathSync(path);
  try {
    const stored = isWindows ? realpathSync.native(real) : real;
    // The system also replaces mapped and substituted drives, which other paths of this process still use.
    return stored.toLowerCase() === real.toLowerCase() ? stored : real;
  } catch {
    return real; // Some virtual drives cannot tell.
  }
}
