import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';

export const DUTY_CYCLES = 0;
export const AGENT_POLLS = 1;
const KEY = 'bench-cycles';

if (isMainThread) {
  setEnvironmentData(KEY, new Uint32Array(new SharedArrayBuffer(8)));
}

/** Counters that all threads of this process share. */
export const cycles = getEnvironmentData(KEY) as Uint32Array;
