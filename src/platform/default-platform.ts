import { AeronError } from './errors.ts';
import type { Platform } from './platform.ts';

let current: Platform | (() => Platform) | undefined;

/**
 * Sets the platform for all contexts without a platform of their own. The package's main entry sets the native one.
 * @param platform the platform, or a function that returns it. The function is called whenever a context needs the
 *   platform, and may throw when there is none.
 */
export function setDefaultPlatform(platform: Platform | (() => Platform)): void {
  current = platform;
}

/** Returns the default platform. @throws AeronError NO_PLATFORM when none was set; any error of the given function */
export function defaultPlatform(): Platform {
  if (current === undefined) {
    throw new AeronError(
      'NO_PLATFORM',
      "no platform: import 'aeron-ts' or 'aeron-ts/launch', or give the context a `platform`",
    );
  }
  return typeof current === 'function' ? current() : current;
}
