import { functionsOf, loadFfi } from '../ffi.ts';
import { fileCalls } from './file-calls.ts';
import { socketCalls } from './socket-calls.ts';
import { timeCalls } from './time-calls.ts';
import { errno, win32 } from './win32.ts';

const MEMORY_CALLS: readonly string[] = [
  'uintptr_t calloc(size_t, size_t)',
  'void free(uintptr_t)',
  'uintptr_t memcpy(uintptr_t, uintptr_t, size_t)',
];

/**
 * The functions of `Libc` that sockets, pollers, mappings and clocks call, made of Win32 and Winsock. They take the structures
 * of POSIX, so that those classes are the same on all systems. Only what these callers pass is supported.
 */
export function windowsLibc(): object {
  const ffi = loadFfi();
  return {
    errno,
    ...functionsOf(ffi.load('ucrtbase.dll'), MEMORY_CALLS),
    ...fileCalls(win32()),
    ...socketCalls(win32(), ffi),
    ...timeCalls(win32(), ffi),
  };
}
