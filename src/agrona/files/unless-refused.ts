import { AeronError } from '../../platform/mod.ts';

/** Returns undefined if a file or directory has vanished in the meantime, or if access to it is denied. */
export function unlessRefused<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return undefined;
  }
}
