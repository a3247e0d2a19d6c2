import { heap } from './heap.ts';
import { findMemoryLimit } from './memory-limit.ts';

const MIB = 1024 * 1024;

/**
 * While a task runs, the process may double and grow by this many bytes more. V8 aborts the process, even from a worker thread,
 * when one array reaches about 900 MB, which an endless loop does within seconds.
 */
export const BASE_GROWTH = 512 * MIB;

/** The upper bound of that growth, in bytes: a third of the heap or the container. */
export function maxGrowth(): number {
  return Math.max(128 * MIB, Math.min(heap.limit, findMemoryLimit() ?? Infinity) / 3);
}

/**
 * Calls `onRunaway` when the process has grown too much, for a task of another thread. Returns a function that stops the checks.
 * @param startRss measured by that thread before the task, because this one may be scheduled late
 */
export function monitorGrowth(startRss: number, onRunaway: () => void): () => void {
  const limit = maxGrowth();
  let lowest = startRss;
  const check = (): void => {
    const rss = process.memoryUsage.rss();
    // Garbage that another thread frees, such as that of the interrupted first run, gives the task no more heap.
    lowest = Math.min(lowest, rss);
    if (rss - lowest > Math.min(lowest + BASE_GROWTH, limit)) {
      onRunaway();
    }
  };
  const timer = setInterval(check, 10).unref();
  return () => clearInterval(timer);
}
