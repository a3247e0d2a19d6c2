import { printable } from '../../agrona/internal.ts';
import { releaseIn } from '../../kit/history/mod.ts';
import { nameOfRelease } from '../../kit/host/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';

export const TRUST_WARNING = 'with your privileges. Use only data and backups that you trust.';

/** Warns before a tool runs the releases in a directory. Returns whether there are any. */
export function announceStoredCode(directory: string): boolean {
  let hash: string | undefined;
  try {
    hash = releaseIn(directory, nativePlatform());
  } catch {
    // The tool itself reports a directory that it cannot read.
  }
  if (hash !== undefined) {
    console.error(
      printable(`This runs any code stored in ${directory} (${nameOfRelease(hash)} and earlier) ${TRUST_WARNING}`),
    );
  }
  return hash !== undefined;
}
