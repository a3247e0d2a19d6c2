import { AeronError } from '../mod.ts';
import { loadFromProcess } from './libc.ts';

let trim: ((padding: number) => unknown) | undefined;

/**
 * Returns the free pages of malloc to the system. glibc keeps those of a finished thread in its arena, and the next thread may get
 * another one of up to eight arenas per core. Does nothing with other C libraries.
 */
export function releaseFreePages(): void {
  trim ??= loadTrim() ?? (() => {});
  trim(0);
}

function loadTrim(): typeof trim {
  try {
    return loadFromProcess(['int malloc_trim(size_t)'])?.['malloc_trim'] as typeof trim;
  } catch (error) {
    if (AeronError.hasCode(error, 'NO_NATIVE_PLATFORM')) {
      return undefined;
    }
    throw error;
  }
}
