import { createRequire } from 'node:module';

/** Below this version, commands refuse to run. It is lower than `engines`, so that an upgrade stops no existing installation. */
export const OLDEST_WORKING_NODE: string = '20.10';

/** The parts of this package's `package.json` that are used. */
interface PackageInfo {
  readonly version: string;
}

export function packageInfo(): PackageInfo {
  return createRequire(import.meta.url)('aeron-ts/package.json');
}
