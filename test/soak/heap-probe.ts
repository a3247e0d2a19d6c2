/** Preloaded into every thread with `--import`, so that the inspector can ask it about its heap. */
import { getHeapSpaceStatistics } from 'node:v8';

/** Resident bytes, including garbage. */
export interface HeapSizes {
  readonly youngHeap: number;
  readonly oldHeap: number;
}

/** Stored before the determinism guard can replace it. */
const spaces = getHeapSpaceStatistics;

export function heapSizes(): HeapSizes {
  const sizes = { youngHeap: 0, oldHeap: 0 };
  for (const { space_name, physical_space_size } of spaces()) {
    sizes[space_name.startsWith('new_') ? 'youngHeap' : 'oldHeap'] += physical_space_size;
  }
  return sizes;
}

Object.assign(globalThis, { heapSizes });
