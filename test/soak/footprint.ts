import { readdirSync, readFileSync } from 'node:fs';

/** V8 maps each page of a heap at a multiple of this. */
const HEAP_PAGE_LENGTH = 256 * 1024;

/** The resources of a process. Sizes are in MiB. */
export interface Footprint {
  /** The sum of the next three. */
  readonly rss: number;
  /** JavaScript heaps with their garbage, array buffers, malloc and stacks. */
  readonly anonymous: number;
  /** Resident pages of /dev/shm, counted once for each mapping. */
  readonly shared: number;
  /** Resident pages of other files, mostly the executable. */
  readonly files: number;
  readonly threads: number;
  /** Without the pages of JavaScript heaps. */
  readonly mappings: number;
  readonly descriptors: number;
}

/**
 * Measures this process, without collecting garbage. Needs Linux. The inspector could tell the heaps of workers, but Node.js 20
 * crashes if a worker starts another one while it attaches.
 */
export function footprint(): Footprint {
  const status = readFileSync('/proc/self/status', 'utf8');
  const field = (name: string) => Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)![1]);
  return {
    rss: field('VmRSS') / 1024,
    anonymous: field('RssAnon') / 1024,
    shared: field('RssShmem') / 1024,
    files: field('RssFile') / 1024,
    threads: field('Threads'),
    mappings: countMappings(),
    descriptors: readdirSync('/proc/self/fd').length,
  };
}

function countMappings(): number {
  const mappings = [...readFileSync('/proc/self/maps', 'utf8').matchAll(/^(\w+)-\w+ (\S+)/gm)];
  return mappings.filter(([, start, mode]) => mode!.endsWith('s') || Number(`0x${start}`) % HEAP_PAGE_LENGTH !== 0)
    .length;
}
