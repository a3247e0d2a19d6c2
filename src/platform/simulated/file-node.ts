import { PlatformError } from '../mod.ts';
import type { Prng } from './prng.ts';

/** The unit of the page cache, the device, and the accounting of space. */
export const BLOCK_LENGTH = 4096;
/** The unit that a device writes atomically, except when the power fails. */
const SECTOR_LENGTH = 512;
/** Probability that a sector being written has new data at its beginning and old data after it. */
const CUT_SECTOR_CHANCE = 0.2;
const ZEROS = new Uint8Array(BLOCK_LENGTH);
/** Several times faster than a loop, but missing in browsers. Each sync compares the whole mapped range. */
const compareNatively = (globalThis as { Buffer?: { compare(a: Uint8Array, b: Uint8Array): number } }).Buffer?.compare;

/** The effect of a power failure on unsynced data. */
export interface CrashOptions {
  /**
   * - 'torn', the default: each unsynced sector is either lost or kept, depending on the seed, and some are written
   *   only in part. Changes to directories are kept up to a random one.
   * - 'cut': the same, but all unsynced sectors are written only in part.
   * - 'lost': all unsynced data is lost.
   * - 'kept': all data had just reached the device.
   */
  readonly unsynced?: 'torn' | 'cut' | 'lost' | 'kept';
}

/** A part of a file that is or was mapped. All its mappings share one ArrayBuffer. */
export interface Region {
  readonly start: number;
  readonly length: number;
  bytes: Uint8Array<ArrayBuffer>;
  mappings: number;
  /** Whether a mapping may have written to it unnoticed. */
  isWritable: boolean;
}

/** The contents of a file on the device, or what a sync writes to it. Missing blocks of a file are zeros. */
interface DurableImage {
  length: number;
  readonly blocks: Map<number, Uint8Array>;
}

/**
 * A file: its contents as the host sees them (the page cache) and, on a durable disk, as they are on the device.
 *
 *     cache    blocks, created at the first write    regions, where it is mapped; these take precedence over blocks
 *              | 0 |   | 2 | 3 |                       [ 4 ......... 9 ]
 *     device   durable blocks, as of the last sync; a crash may lose whatever differs
 */
export class FileNode {
  readonly kind = 'file';
  modifiedMs: number;
  /** Number of names, open files and mappings. Without any, the space of the file is free. */
  references = 0;
  /** The open file that has locked this one. */
  lockedBy: object | undefined;
  #length = 0;
  readonly #blocks = new Map<number, Uint8Array>();
  readonly #regions: Region[] = [];
  readonly #durable: DurableImage | undefined;
  /** Blocks changed by `write` or `truncate` since they were last synced. */
  readonly #dirty = new Set<number>();
  /** The data of the syncs in progress, in the order in which they began. */
  readonly #syncs: DurableImage[] = [];
  #allocated = new Uint8Array(0);
  #allocatedCount = 0;

  constructor(isDurable: boolean, modifiedMs: number) {
    this.#durable = isDurable ? { length: 0, blocks: new Map() } : undefined;
    this.modifiedMs = modifiedMs;
  }

  get length(): number {
    return this.#length;
  }

  get isMapped(): boolean {
    return this.#regions.some(({ mappings }) => mappings > 0);
  }

  /** Number of blocks on the disk that the file occupies. */
  get allocatedBlocks(): number {
    return this.#allocatedCount;
  }

  isAllocated(block: number): boolean {
    return this.#allocated[block] === 1;
  }

  /** Marks a block as occupying space on the disk. */
  setAllocated(block: number): void {
    if (block >= this.#allocated.length) {
      const grown = new Uint8Array(Math.max(block + 1, 2 * this.#allocated.length));
      grown.set(this.#allocated);
      this.#allocated = grown;
    }
    if (this.#allocated[block] === 0) {
      this.#allocated[block] = 1;
      this.#allocatedCount++;
    }
  }

  /** Fills `target`. Bytes after the end of the file, and bytes that were never written, are zeros. */
  read(target: Uint8Array, position: number): void {
    let done = 0;
    while (done < target.length) {
      const { bytes, at, length } = this.#pieceAt(position + done, target.length - done);
      if (bytes === undefined) {
        target.fill(0, done, done + length);
      } else {
        target.set(bytes.subarray(at, at + length), done);
      }
      done += length;
    }
  }

  /** Returns up to `limit` bytes from the start of the file, as processes see them or as the device has them. */
  inspect(isDurable: boolean, limit: number): Uint8Array {
    const durable = isDurable ? this.#durable : undefined;
    const bytes = new Uint8Array(Math.min(limit, durable?.length ?? this.#length));
    if (durable === undefined) {
      this.read(bytes, 0);
      return bytes;
    }
    for (let at = 0; at < bytes.length; at += BLOCK_LENGTH) {
      bytes.set(durable.blocks.get(blockOf(at))?.subarray(0, bytes.length - at) ?? [], at);
    }
    return bytes;
  }

  write(source: Uint8Array, position: number): void {
    this.#growTo(position + source.length);
    let done = 0;
    while (done < source.length) {
      const { bytes, block, at, length } = this.#pieceAt(position + done, source.length - done);
      const into = bytes ?? new Uint8Array(BLOCK_LENGTH);
      if (bytes === undefined) {
        this.#blocks.set(block, into);
      }
      into.set(source.subarray(done, done + length), at);
      done += length;
    }
    this.#markDirty(position, position + source.length);
  }

  /** Changes the length. Data that is cut off reads as zeros if the file is extended again. */
  truncate(length: number): void {
    if (length < this.#length) {
      this.#cut(length);
    } else {
      this.#growTo(length);
    }
  }

  /**
   * Returns a region that starts here and has at least this length, with the contents of the file.
   * @throws PlatformError ENOTSUP when a part of it is mapped differently, since two ArrayBuffers cannot share memory
   */
  map(path: string, start: number, length: number, isWritable: boolean): Region {
    const region =
      this.#regions.find((other) => canShare(other, start, length)) ?? this.#createRegion(path, start, length);
    region.mappings++;
    region.isWritable ||= isWritable;
    return region;
  }

  /**
   * Detaches the ArrayBuffer of a region after its last mapping has ended. A typed array over it that is used after
   * `unmap` is then empty; on a real machine, it would crash the process.
   */
  unmap(region: Region): void {
    region.mappings--;
    if (region.mappings === 0) {
      region.bytes = new Uint8Array(structuredClone(region.bytes.buffer, { transfer: [region.bytes.buffer] }));
    }
  }

  /** Syncs the blocks in the range, and the length, to the device. */
  sync(from = 0, to = Number.POSITIVE_INFINITY): void {
    this.beginSync(from, to)(true);
  }

  /**
   * Begins a sync of the blocks in the range, as they are now. The returned function ends it: the device has them, and
   * the length. When it is unsuccessful, the device has none of them, but they are no longer marked as changed, as on
   * Linux. Blocks that were changed meanwhile remain to be synced. After a crash, the function does nothing.
   */
  beginSync(from = 0, to = Number.POSITIVE_INFINITY): (isSuccessful: boolean) => void {
    const durable = this.#durable;
    if (durable === undefined) {
      return () => {};
    }
    const image: DurableImage = { length: this.#length, blocks: new Map() };
    for (const block of this.#unsyncedBlocks(durable, from, to)) {
      image.blocks.set(block, this.#copyBlock(block));
    }
    this.#syncs.push(image);
    return (isSuccessful) => this.#endSync(durable, image, isSuccessful);
  }

  #endSync(durable: DurableImage, image: DurableImage, isSuccessful: boolean): void {
    const index = this.#syncs.indexOf(image);
    if (index < 0) {
      return;
    }
    this.#syncs.splice(index, 1);
    const earlier = this.#syncs.slice(0, index);
    for (const [block, bytes] of image.blocks) {
      if (this.#isBlock(block, bytes)) {
        this.#dirty.delete(block);
      } else {
        this.#dirty.add(block);
      }
      if (isSuccessful) {
        durable.blocks.set(block, bytes);
        for (const older of earlier) {
          older.blocks.delete(block);
        }
      }
    }
    if (isSuccessful) {
      durable.length = image.length;
      for (const older of earlier) {
        older.length = image.length;
      }
    }
  }

  /** Simulates a power failure: the file gets the contents of the device, which may include some unsynced data. */
  crash(options: CrashOptions, random: Prng): void {
    const durable = this.#durable;
    if (durable === undefined) {
      throw new Error('a file in memory cannot survive a crash');
    }
    if (options.unsynced === 'kept') {
      this.sync();
    } else if (options.unsynced !== 'lost') {
      this.#tear(durable, options.unsynced === 'cut' ? 1 : CUT_SECTOR_CHANCE, random);
    }
    this.#syncs.length = 0;
    this.#regions.length = 0;
    this.#dirty.clear();
    this.#blocks.clear();
    this.references = 0;
    this.#length = durable.length;
    this.#freeFrom(blocksOf(durable.length));
    for (const [block, bytes] of durable.blocks) {
      const held = durable.length - block * BLOCK_LENGTH;
      if (held <= 0) {
        durable.blocks.delete(block);
      } else {
        bytes.fill(0, Math.min(held, BLOCK_LENGTH));
        this.#blocks.set(block, bytes.slice());
        this.setAllocated(block);
      }
    }
  }

  #tear(durable: DurableImage, cutChance: number, random: Prng): void {
    const keepChance = random.nextDouble();
    for (const block of this.#unsyncedBlocks(durable, 0, Number.POSITIVE_INFINITY)) {
      const merged = durable.blocks.get(block)?.slice() ?? new Uint8Array(BLOCK_LENGTH);
      const current = this.#copyBlock(block);
      for (let at = 0; at < BLOCK_LENGTH; at += SECTOR_LENGTH) {
        if (isEqual(merged, current, at, at + SECTOR_LENGTH)) {
          continue;
        }
        if (random.chance(cutChance)) {
          // Chosen on a logarithmic scale, so that short records are cut as well.
          merged.set(current.subarray(at, at + Math.floor(SECTOR_LENGTH ** random.nextDouble())), at);
        } else if (random.chance(keepChance)) {
          merged.set(current.subarray(at, at + SECTOR_LENGTH), at);
        }
      }
      durable.blocks.set(block, merged);
    }
    durable.length = random.chance(0.5) ? this.#length : durable.length;
  }

  #unsyncedBlocks(durable: DurableImage, from: number, to: number): Set<number> {
    const blocks = new Set<number>();
    for (const block of this.#dirty) {
      if (block * BLOCK_LENGTH < to && (block + 1) * BLOCK_LENGTH > from) {
        blocks.add(block);
      }
    }
    for (const region of this.#regions) {
      const end = Math.min(to, region.start + region.length);
      if (!region.isWritable) {
        continue;
      }
      for (let block = blockOf(Math.max(from, region.start)); block * BLOCK_LENGTH < end; block++) {
        if (!this.#isBlock(block, durable.blocks.get(block) ?? ZEROS)) {
          blocks.add(block);
        }
      }
    }
    return blocks;
  }

  #createRegion(path: string, start: number, length: number): Region {
    for (const other of this.#regions.slice()) {
      if (other.start < start + length && start < other.start + other.length) {
        this.#evict(other, path);
      }
    }
    const bytes = new Uint8Array(length);
    const end = start + length;
    for (let block = blockOf(start); block * BLOCK_LENGTH < end && this.#blocks.size > 0; block++) {
      const cached = this.#blocks.get(block);
      if (cached !== undefined) {
        const at = block * BLOCK_LENGTH - start;
        bytes.set(cached.subarray(0, Math.min(BLOCK_LENGTH, length - at)), at);
      }
      // The last block may extend beyond the region and is then still needed.
      if ((block + 1) * BLOCK_LENGTH <= end) {
        this.#blocks.delete(block);
      }
    }
    const region: Region = { start, length, bytes, mappings: 0, isWritable: false };
    this.#regions.push(region);
    return region;
  }

  /** Moves the contents of an unmapped region back into blocks, so that another region can be created. */
  #evict(region: Region, path: string): void {
    const { start, length, bytes } = region;
    if (region.mappings > 0) {
      const mapped = `${length} bytes at ${start} of ${path} are mapped`;
      throw new PlatformError('ENOTSUP', 'map', `${mapped}; the simulation cannot map a part of them in another way`);
    }
    this.#regions.splice(this.#regions.indexOf(region), 1);
    for (let at = 0; at < length; at += BLOCK_LENGTH) {
      const piece = bytes.subarray(at, Math.min(length, at + BLOCK_LENGTH));
      const block = blockOf(start + at);
      const cached = this.#blocks.get(block);
      if (cached !== undefined) {
        cached.set(piece);
      } else if (!isEqual(piece, ZEROS, 0, piece.length)) {
        const copy = new Uint8Array(BLOCK_LENGTH);
        copy.set(piece);
        this.#blocks.set(block, copy);
      }
    }
    if (region.isWritable) {
      this.#markDirty(start, start + length);
    }
  }

  #growTo(length: number): void {
    if (length <= this.#length) {
      return;
    }
    // A mapping from before the file was truncated may have written after its end. That data must not appear in the
    // file.
    for (const region of this.#regions) {
      region.bytes.fill(0, Math.max(0, this.#length - region.start));
    }
    this.#length = length;
  }

  #cut(length: number): void {
    const kept = blocksOf(length);
    const boundary = this.#blocks.get(kept - 1);
    boundary?.fill(0, length - (kept - 1) * BLOCK_LENGTH);
    for (const block of this.#blocks.keys()) {
      if (block >= kept) {
        this.#blocks.delete(block);
      }
    }
    for (const region of this.#regions) {
      region.bytes.fill(0, Math.max(0, length - region.start));
    }
    this.#markDirty(length, this.#length);
    for (const block of this.#durable?.blocks.keys() ?? []) {
      if (block >= kept) {
        this.#dirty.add(block);
      }
    }
    this.#freeFrom(kept);
    this.#length = length;
  }

  #freeFrom(block: number): void {
    for (let i = block; i < this.#allocated.length; i++) {
      this.#allocatedCount -= this.#allocated[i]!;
      this.#allocated[i] = 0;
    }
  }

  #markDirty(from: number, to: number): void {
    if (this.#durable === undefined) {
      return;
    }
    for (let block = blockOf(from); block * BLOCK_LENGTH < to; block++) {
      this.#dirty.add(block);
    }
  }

  #copyBlock(block: number): Uint8Array {
    const copy = new Uint8Array(BLOCK_LENGTH);
    this.read(copy, block * BLOCK_LENGTH);
    return copy;
  }

  /** Whether a block has these contents. */
  #isBlock(block: number, expected: Uint8Array): boolean {
    const { bytes = ZEROS, at, length } = this.#pieceAt(block * BLOCK_LENGTH, BLOCK_LENGTH);
    return length === BLOCK_LENGTH
      ? isEqual(bytes.subarray(at, at + length), expected, 0, length)
      : isEqual(this.#copyBlock(block), expected, 0, BLOCK_LENGTH);
  }

  /** Finds the longest contiguous bytes in the cache starting at a position, up to `limit` bytes. */
  #pieceAt(position: number, limit: number): Piece {
    const block = blockOf(position);
    for (const { start, length, bytes } of this.#regions) {
      if (position >= start && position < start + length) {
        return { bytes, block, at: position - start, length: Math.min(limit, start + length - position) };
      }
    }
    // Regions start at the beginning of a block, so none starts within this one.
    const at = position - block * BLOCK_LENGTH;
    return { bytes: this.#blocks.get(block), block, at, length: Math.min(limit, BLOCK_LENGTH - at) };
  }
}

/** The ArrayBuffer should be as long as the mapping. A longer one is used only while it is mapped. */
function canShare(region: Region, start: number, length: number): boolean {
  return region.start === start && (region.length === length || (region.length > length && region.mappings > 0));
}

interface Piece {
  readonly bytes: Uint8Array | undefined;
  readonly block: number;
  /** Index of the first byte within `bytes`. */
  readonly at: number;
  readonly length: number;
}

export function blockOf(position: number): number {
  return Math.floor(position / BLOCK_LENGTH);
}

/** Number of blocks for a number of bytes. */
export function blocksOf(length: number): number {
  return Math.ceil(length / BLOCK_LENGTH);
}

function isEqual(a: Uint8Array, b: Uint8Array, from: number, to: number): boolean {
  if (compareNatively !== undefined && to - from === a.length && a.length === b.length) {
    return compareNatively(a, b) === 0;
  }
  if (((a.byteOffset | b.byteOffset | from | to) & 3) === 0) {
    return hasWords(wordsOf(a, from, to), wordsOf(b, from, to));
  }
  for (let i = from; i < to; i++) {
    if (a[i] !== b[i]) {
      return false;
    }
  }
  return true;
}

function wordsOf({ buffer, byteOffset }: Uint8Array, from: number, to: number): Int32Array {
  return new Int32Array(buffer, byteOffset + from, (to - from) >> 2);
}

function hasWords(words: Int32Array, expected: Int32Array): boolean {
  for (let i = 0; i < expected.length; i++) {
    if (words[i] !== expected[i]) {
      return false;
    }
  }
  return true;
}
