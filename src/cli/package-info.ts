import { createRequire } from 'node:module';

/** The major version of Node.js that commands and servers need. */
export const OLDEST_WORKING_NODE: number = 26;

/** The parts of this package's `package.json` that are used. */
interface PackageInfo {
  readonly version: string;
}

export function packageInfo(): PackageInfo {
  return createRequire(import.meta.url)('aeron-ts/package.json');
}
