import { getEnvironmentData, isMainThread, setEnvironmentData, threadId } from 'node:worker_threads';

export const DUTY_CYCLES = 0;
export const AGENT_POLLS = 1;
/** The first of these. Each thread has its own, because atomic additions would be slow. */
export const FUNCTION_CALLS = 2;
const MAX_THREADS = 64;
/** @public Imported by the code that `prepareCounting` writes. */
export const OWN_FUNCTION_CALLS = FUNCTION_CALLS + (threadId % MAX_THREADS);
const KEY = 'bench-cycles';

if (isMainThread) {
  setEnvironmentData(KEY, new Uint32Array(new SharedArrayBuffer(4 * (FUNCTION_CALLS + MAX_THREADS))));
}

/** Counters that all threads of this process share. */
export const cycles = getEnvironmentData(KEY) as Uint32Array;
