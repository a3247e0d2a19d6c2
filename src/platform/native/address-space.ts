import { isMainThread } from 'node:worker_threads';
import { libc, MAX_VIEW_LENGTH } from './libc.ts';
import { system } from './system.ts';

const PROT_NONE = 0;
const MAP_PRIVATE = 0x2;
export const MAP_FIXED = 0x10;
const NO_FILE = -1;
const REGION_LENGTH = Math.min(2 ** 32, MAX_VIEW_LENGTH);

/** A free part of a region. */
interface Gap {
  offset: number;
  length: number;
}

/** A range of addresses that an array buffer covers for the lifetime of the thread. */
class Region {
  readonly address: number;
  readonly arrayBuffer: ArrayBuffer;
  /** Sorted by their offsets, and never adjacent. */
  readonly #gaps: Gap[] = [{ offset: 0, length: REGION_LENGTH }];

  constructor(address: number) {
    this.address = address;
    this.arrayBuffer = libc().view(address, REGION_LENGTH);
  }

  get isUnused(): boolean {
    return this.#gaps[0]?.length === REGION_LENGTH;
  }

  /** Returns the offset of free addresses; undefined when there is no gap of that length. */
  take(length: number): number | undefined {
    const gap = this.#gaps.find((each) => each.length >= length);
    if (gap === undefined) {
      return undefined;
    }
    const { offset } = gap;
    gap.offset += length;
    gap.length -= length;
    if (gap.length === 0) {
      this.#gaps.splice(this.#gaps.indexOf(gap), 1);
    }
    return offset;
  }

  free(offset: number, length: number): void {
    reserve(this.address + offset, length, MAP_FIXED);
    const gaps = this.#gaps;
    const next = gaps.findIndex((gap) => gap.offset > offset);
    const index = next < 0 ? gaps.length : next;
    gaps.splice(index, 0, { offset, length });
    for (let i = Math.min(index + 1, gaps.length - 1); i > Math.max(0, index - 1); i--) {
      const [before, after] = [gaps[i - 1]!, gaps[i]!];
      if (before.offset + before.length === after.offset) {
        before.length += after.length;
        gaps.splice(i, 1);
      }
    }
  }
}

/** A range of addresses to which a file can be mapped. */
export interface AddressRange {
  readonly address: number;
  /** The buffer that will contain the file, starting at `byteOffset`. */
  readonly arrayBuffer: ArrayBuffer;
  readonly byteOffset: number;
  /** Ends the mapping, and makes the addresses available again. */
  free(): void;
}

const regions: Set<Region> = new Set();

/**
 * Reserves addresses for a long file, whose length is a multiple of the page length. Returns undefined when the process
 * has too few.
 *
 * V8 counts the length of each new array buffer as used memory, and starts a garbage collection when much was added.
 * For the logs of streams, which are long and mostly empty, each collection paused the whole member for 20 to 70 ms. So
 * the files share an array buffer that was created in advance.
 */
export function takeAddresses(length: number): AddressRange | undefined {
  for (const region of regions) {
    const range = rangeOf(region, length);
    if (range !== undefined) {
      return range;
    }
  }
  const address = length <= REGION_LENGTH ? reserveRegion() : -1;
  if (address === -1) {
    return undefined;
  }
  const region = new Region(address);
  if (regions.size === 0 && !isMainThread) {
    process.once('exit', releaseUnusedRegions);
  }
  regions.add(region);
  return rangeOf(region, length);
}

/** The addresses belong to the process, which would run out of them after some thousands of threads. */
function releaseUnusedRegions(): void {
  for (const region of regions) {
    if (region.isUnused) {
      regions.delete(region);
      libc().munmap(region.address, REGION_LENGTH);
    }
  }
}

function rangeOf(region: Region, length: number): AddressRange | undefined {
  const byteOffset = region.take(length);
  return byteOffset === undefined
    ? undefined
    : {
        address: region.address + byteOffset,
        arrayBuffer: region.arrayBuffer,
        byteOffset,
        free: () => region.free(byteOffset, length),
      };
}

/**
 * Reserves the addresses of a region if as many remain for everything else: with `ulimit -v`, a process may have few.
 * Returns the first address, or -1.
 */
function reserveRegion(): number {
  const address = reserve(0, 2 * REGION_LENGTH, 0);
  if (address !== -1) {
    libc().munmap(address + REGION_LENGTH, REGION_LENGTH);
  }
  return address;
}

/** Reserves addresses without memory. Returns the first address, or -1. */
function reserve(address: number, length: number, flags: number): number {
  return libc().mmap(address, length, PROT_NONE, MAP_PRIVATE | system.mapAnonymous | flags, NO_FILE, 0);
}
