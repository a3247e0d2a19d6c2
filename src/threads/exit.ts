import { heap } from './heap.ts';

/**
 * Use this instead of `process.exit()` in a main thread. That waits for the compiler threads of V8, and never returns if one of
 * them waits for a garbage collection, which only this thread can run: https://github.com/nodejs/node/issues/54918. Collecting
 * first releases them, and makes room for the code that they have yet to compile.
 */
export function exitProcess(code: typeof process.exitCode = process.exitCode): never {
  try {
    heap.collect();
  } finally {
    process.exit(code);
  }
}
