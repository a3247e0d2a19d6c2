import { type Memory, PlatformError } from '../mod.ts';
import { libc, MAX_VIEW_LENGTH } from './libc.ts';

/**
 * Long blocks begin at a cache line. V8's begin 16 bytes after a page, and on an AMD EPYC the kernel takes five times as
 * long to copy a file into those.
 */
const ALIGNMENT = 64;
const MIN_ALIGNED_LENGTH = 4096;
/** The array buffer that owns the memory of each aligned view. */
const owners = new WeakMap<ArrayBuffer, ArrayBuffer>();

/** Keeps the latest block alive, because a caller may hold only its address while the C library uses it. */
const latest: { arrayBuffer?: ArrayBuffer } = {};

/**
 * A block of memory of the C library, initially zero. The caller owns it, and frees it by passing the address to
 * `libc().free`.
 */
export interface LastingMemory {
  readonly arrayBuffer: ArrayBuffer;
  readonly address: number;
}

/**
 * Allocates memory to which the C library writes in a thread of its own. This may continue after the requesting thread
 * has ended, and V8 has freed all array buffers of that thread.
 */
export function allocateLasting(length: number): LastingMemory {
  const address = libc().calloc(1, length);
  if (address === 0) {
    throw new PlatformError('ENOMEM', 'allocate', `cannot allocate ${length} bytes: not enough memory (ENOMEM)`);
  }
  return { arrayBuffer: libc().view(address, length), address };
}

/**
 * A block of memory, initially zero, which V8 frees when the array buffer is garbage collected. Memory of the C library
 * would need a finalizer, which only runs in a turn of the event loop, and the thread of a node never has one.
 */
export class NativeMemory implements Memory {
  readonly arrayBuffer: ArrayBuffer;
  readonly length: number;
  readonly byteOffset = 0;
  readonly address: number;

  constructor(length: number) {
    if (!Number.isSafeInteger(length) || length < 0 || length > MAX_VIEW_LENGTH) {
      throw new PlatformError(
        'EINVAL',
        'allocate',
        `cannot allocate ${length} bytes: length must be 0 to ${MAX_VIEW_LENGTH} (EINVAL)`,
      );
    }
    const isAligned = length >= MIN_ALIGNED_LENGTH && length + ALIGNMENT <= MAX_VIEW_LENGTH;
    try {
      this.arrayBuffer = new ArrayBuffer(isAligned ? length + ALIGNMENT : length);
    } catch {
      throw new PlatformError('ENOMEM', 'allocate', `cannot allocate ${length} bytes: not enough memory (ENOMEM)`);
    }
    this.length = length;
    this.address = libc().addressOf(this.arrayBuffer);
    if (isAligned) {
      const owner = this.arrayBuffer;
      this.address += ALIGNMENT - (this.address % ALIGNMENT);
      this.arrayBuffer = libc().view(this.address, length);
      owners.set(this.arrayBuffer, owner);
    }
    latest.arrayBuffer = this.arrayBuffer;
  }
}
