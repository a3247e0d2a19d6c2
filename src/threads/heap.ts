import { freemem, totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { resourceLimits } from 'node:worker_threads';
import { MIB } from '../agrona/internal.ts';
import { releaseFreePages } from '../platform/native/internal.ts';
import { BASE_LENGTH, findMemoryLimit } from './memory-limit.ts';

/**
 * The limit of the young generation as far as it is known, in bytes. V8's heap limit includes the young generation, but
 * long-lived objects cannot use it. Its default is 48 to 192 MB, and only worker threads can read it. The largest size so
 * far is just a lower bound: a heap can fill up while the young generation stays small.
 */
let youngLength = Math.max(48, resourceLimits.maxYoungGenerationSizeMb ?? 0) * 1024 * 1024;

/** The value of --max-old-space-size in bytes, or Infinity. The last one counts. */
const flaggedLimit =
  Number(
    /.*--max[-_]old[-_]space[-_]size=(\d+)/s.exec([process.env['NODE_OPTIONS'], ...process.execArgv].join(' '))?.[1],
  ) *
    1024 *
    1024 || Infinity;

/** The limit of a container rarely changes, and finding it takes several files. A member asks twenty times per second. */
const USES_OF_LIMIT = 100;
const known = { limit: 0, uses: 0 };

/** The heap of this thread. V8 terminates the process when it is full. */
export const heap = {
  /** The bytes in the pages of tables. A copy loads them, but does not encode them. */
  streamedLength: 0,
  /** The free bytes in the shared memory for those pages. */
  spareLength: 0,
  /** The bytes in the pages of tables that a deploy is converting. They use the room that is kept for a snapshot. */
  convertedLength: 0,
  /**
   * The used share of the heap, or that of the machine or container if it is greater. It includes uncollected garbage. Byte
   * arrays are outside the heap, and count only for the latter.
   */
  get share(): number {
    // Two of the three equal parts of the young generation are the new space.
    const newSpace = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
    youngLength = Math.max(youngLength, 1.5 * (newSpace?.space_size ?? 0));
    const { used_heap_size } = getHeapStatistics();
    // A snapshot needs a fraction of the heap, and the byte arrays once more: those of tables if calls change them meanwhile.
    const arrayLength = process.memoryUsage().arrayBuffers - heap.spareLength - heap.convertedLength;
    const needed = BASE_LENGTH + 1.25 * used_heap_size + 2 * arrayLength;
    return Math.max(used_heap_size / heap.limit, needed / memoryLimit());
  },
  /** The size of the heap for long-lived objects, in bytes. */
  get limit(): number {
    return Math.min(flaggedLimit, getHeapStatistics().heap_size_limit - youngLength);
  },
  /**
   * Returns undefined if the machine or the container has the memory for a copy of this heap, and for its encoded data. Otherwise,
   * the system would kill the process, and the result has the numbers.
   * @param maxLength set for a copy that is known to need no more than so many bytes
   */
  lackOfMemory(maxLength: number = Infinity): string | undefined {
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    const needed = Math.min(2 * (heapUsed + arrayBuffers - heap.spareLength) - heap.streamedLength, maxLength);
    const available = availableMemory();
    return available > needed
      ? undefined
      : `it needs about ${Math.ceil(needed / MIB)} MiB, and ${Math.floor(Math.max(0, available) / MIB)} MiB are free`;
  },
  /** The number of bytes that this heap can still grow by, within its own limit and that of the machine or the container. */
  get room(): number {
    const { used_heap_size, heap_size_limit } = getHeapStatistics();
    return Math.min(heap_size_limit - used_heap_size, availableMemory());
  },
  /** Runs a full garbage collection. It takes seconds for a heap of gigabytes. */
  collect(): void {
    setFlagsFromString('--expose-gc');
    const gc = runInNewContext('gc');
    gc();
    // Byte arrays are freed in the background. The next collection waits for that.
    gc({ type: 'minor' });
  },
  /** Returns the memory of collected byte arrays to the system. */
  trim: releaseFreePages,
  /** Like `collect`, and returns the free pages to the system, which V8 keeps since Node.js 22. */
  shrink(): void {
    heap.collect();
    runInNewContext('gc')({ type: 'major', flavor: 'last-resort' });
  },
};

function memoryLimit(): number {
  if (known.uses++ % USES_OF_LIMIT === 0) {
    known.limit = findMemoryLimit() ?? totalmem();
  }
  return known.limit;
}

function availableMemory(): number {
  const limit = findMemoryLimit();
  if (limit === undefined) {
    // Node.js has `availableMemory` since 20.13 and 22.
    return process.availableMemory?.() ?? freemem();
  }
  // Node.js knows only the innermost limit. It does not count cached files as available, although the system gives them up.
  const reported = limit === process.constrainedMemory() ? process.availableMemory?.() : undefined;
  return Math.max(reported ?? 0, limit - process.memoryUsage.rss());
}
