import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * The largest size of the young generation so far, in bytes. V8's heap limit includes the young generation, but
 * long-lived objects cannot use it. V8 does not report its limit, which is 48 to 192 MB by default, depending on the
 * version of Node.js. While a heap fills up, the young generation grows to that limit.
 */
let youngLength = 48 * 1024 * 1024;

/** The heap of this thread. V8 terminates the process when it is full. */
export const heap = {
  /** The used share of the heap, from 0 to 1, including garbage that has not been collected. */
  get share(): number {
    // Two of the three equal parts of the young generation are the new space.
    const newSpace = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
    youngLength = Math.max(youngLength, 1.5 * (newSpace?.space_size ?? 0));
    const { used_heap_size, heap_size_limit } = getHeapStatistics();
    return used_heap_size / (heap_size_limit - youngLength);
  },
  /**
   * Whether the machine or the container has the memory for a copy of this heap, and for its encoded data. Otherwise, the system
   * would kill the process.
   */
  get hasRoomForCopy(): boolean {
    return availableMemory() > 2 * process.memoryUsage().heapUsed;
  },
  /** The number of bytes that this heap can still grow by, within its own limit and that of the machine or the container. */
  get room(): number {
    const { used_heap_size, heap_size_limit } = getHeapStatistics();
    return Math.min(heap_size_limit - used_heap_size, availableMemory());
  },
  /** Runs a full garbage collection. It takes seconds for a heap of gigabytes. */
  collect(): void {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
  },
};

function availableMemory(): number {
  const limit = process.constrainedMemory();
  const isLimited = limit > 0 && limit < totalmem();
  // In a container, the files that the system has cached do not count as available, although it gives them up.
  return Math.max(process.availableMemory(), isLimited ? limit - process.memoryUsage.rss() : 0);
}
