import { MIB, MILLISECOND_NS } from './numbers.ts';

/** 10 GB per second, which is about the speed of memory. */
const FASTEST_BYTES_PER_NS = 10;
/** Up to this much spare space, no check is skipped. */
const LITTLE_LENGTH = 64 * MIB;
const LONGEST_DELAY_NS = 250 * MILLISECOND_NS;

/** Returns how long a file system needs no check, because writers cannot use up `spareLength` bytes sooner. */
export function spaceCheckDelayNs(spareLength: number): number {
  return Math.min(Math.max(0, spareLength - LITTLE_LENGTH) / FASTEST_BYTES_PER_NS, LONGEST_DELAY_NS);
}
