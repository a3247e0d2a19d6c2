import { readFileSync, realpathSync } from 'node:fs';
import { isWindows } from './system.ts';

/** Reads a file that people edit. Windows' editors and PowerShell may have saved it with a byte order mark, or as UTF-16. */
export function readEditedText(path: string): string {
  const bytes = readFileSync(path);
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  return new TextDecoder(encoding).decode(bytes);
}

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
