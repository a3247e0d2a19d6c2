import { AeronError, AtomicBuffer, crc32c } from '../../../agrona/internal.ts';
import type { FileSystem, OpenFile } from '../../../platform/mod.ts';
import { BlockHash, hashBlock } from './block-hash.ts';
import { SUMS_SUFFIX } from './segment-files.ts';

/*
 * Hashes of what was recorded, in a file beside each segment file: `7-131072.rec.sums`. With them, a replay notices
 * data that has changed on the disk. Upstream's archive and tools do not look at these files.
 *
 * The file has an entry for each 64 KiB of the segment. Sixteen are written at once, or fewer once a second and when the
 * recording stops: while the device syncs, each write may have to wait. Meanwhile, readers get them from the writer. After an
 * archive was killed, the next writer adds the missing entries. With a sync level above 0, the file is also synced once a second,
 * and when its segment is full.
 *
 *      0   int32   hash of the data from the beginning of the 64 KiB to `end`
 *      4   int32   end, relative to the beginning of the segment
 *      8   int32   CRC-32C of the entry up to here; an entry with a wrong one is ignored
 *     12   int32   0
 *
 * An entry is valid when the recording reaches at least to its end. Data recorded after a truncation gets new hashes,
 * unless another archive has recorded it. An archive that finds its catalog changed by another one removes these files:
 * see `Catalog.isAsLeft`.
 *
 * Archives write these files with the option `recordHashes`, unless each frame has a checksum in place of its session
 * id.
 */
export const PART_LENGTH = 64 * 1024;
const ENTRY_LENGTH = 16;
const END_OFFSET = 4;
const CHECK_OFFSET = 8;
const BATCH = 16;

const ZEROS = AtomicBuffer.allocate(4096);
/** A buffer for data that is read only to be hashed. */
const scratch = AtomicBuffer.allocate(PART_LENGTH);

/** Writes the hashes of segment files, one file after the other. */
export class SegmentSumsWriter {
  private readonly hash = new BlockHash();
  private readonly entry = AtomicBuffer.allocate(ENTRY_LENGTH);
  /** The latest entries, which are not in the file yet. */
  private readonly entries = AtomicBuffer.allocate(BATCH * ENTRY_LENGTH);
  private entryCount = 0;
  private file: OpenFile | undefined;
  /** Everything before this offset of the segment is in the hashes. */
  private end = 0;
  /** The value of `end` at the last `flush`. */
  private flushedEnd = 0;
  readonly #isDurable: boolean;
  #hasUnsynced: boolean = false;

  constructor(isDurable: boolean = false) {
    this.#isDurable = isDurable;
  }

  /**
   * Switches to the next segment file, which is written starting at `offset`.
   * @throws AeronError DAMAGED_RECORDING when the data before it is not what was recorded; PlatformError
   */
  open(files: FileSystem, segment: OpenFile, offset: number): void {
    this.flush();
    if (this.#hasUnsynced) {
      this.file!.sync(false);
    }
    this.close();
    const path = segment.path + SUMS_SUFFIX;
    const file = files.open(path, files.exists(path) ? 'r+' : 'wx+');
    this.file = file;
    const from = offset - (offset % PART_LENGTH);
    if (readEntry(file, this.entry, from) > offset || file.length() > entryOffset(from) + ENTRY_LENGTH) {
      // The hashes of data that was cut off must not come back after a power failure, beside what follows now.
      file.truncate(entryOffset(from));
      file.sync(true);
    }
    this.end = from;
    while (
      this.end > 0 &&
      from - this.end < BATCH * PART_LENGTH &&
      readEntry(file, this.entry, this.end - PART_LENGTH) !== this.end
    ) {
      this.end -= PART_LENGTH;
    }
    this.hash.reset();
    while (this.end < offset) {
      const start = this.end;
      const length = Math.min(PART_LENGTH, offset - start);
      const hashedLength = readEntry(file, this.entry, start) - start;
      segment.read(scratch.u8, 0, length, start);
      if (hashedLength > 0 && hashBlock(scratch, 0, hashedLength) !== this.entry.getInt32(0)) {
        throw damaged(segment, start, start + hashedLength);
      }
      this.addBytes(scratch, 0, length);
    }
  }

  /**
   * Reads the entry of the 64 KiB that begin at `from` into `entry`, if it is newer here than in the file. Returns the end of
   * the data that it covers; otherwise 0.
   */
  recall(path: string, entry: AtomicBuffer, from: number): number {
    const { end, entries, entryCount } = this;
    const index = entryCount - (entryOffset(end) - entryOffset(from)) / ENTRY_LENGTH;
    if (this.file?.path !== path || from >= end || index < 0) {
      return 0;
    }
    entry.putInt32(0, index === entryCount ? this.hash.value : entries.getInt32(index * ENTRY_LENGTH));
    return Math.min(end, from + PART_LENGTH);
  }

  /** Adds a block that is written: `storedLength` bytes, which stand for `length`. @throws PlatformError */
  add(source: AtomicBuffer, offset: number, storedLength: number, length: number): void {
    this.addBytes(source, offset, storedLength);
    for (let rest = length - storedLength; rest > 0; rest -= ZEROS.capacity) {
      this.addBytes(ZEROS, 0, Math.min(rest, ZEROS.capacity));
    }
  }

  /** Writes all hashes, including that of the incomplete last part. @throws PlatformError */
  flush(): void {
    const { end, entries, entryCount, hash } = this;
    if (end !== this.flushedEnd) {
      putEntry(entries, entryCount * ENTRY_LENGTH, hash.value, end);
      this.writeEntries(entryCount + Math.sign(end % PART_LENGTH));
      this.flushedEnd = end;
    }
  }

  /** Begins to sync the hashes that are written. @throws PlatformError */
  beginSync(): void {
    if (this.#hasUnsynced && !this.file!.isSyncing()) {
      this.#hasUnsynced = false;
      this.file!.beginSync(false);
    }
  }

  /** Writes all hashes, and closes the file. @throws PlatformError */
  close(): void {
    try {
      this.flush();
    } finally {
      this.abandon();
    }
  }

  /** Closes the file without writing the remaining hashes. */
  abandon(): void {
    this.file?.close();
    this.file = undefined;
    this.entryCount = 0;
    this.end = 0;
    this.flushedEnd = 0;
    this.#hasUnsynced = false;
  }

  private addBytes(source: AtomicBuffer, offset: number, length: number): void {
    for (let added = 0; added < length;) {
      const part = Math.min(length - added, PART_LENGTH - (this.end % PART_LENGTH));
      this.hash.add(source, offset + added, part);
      added += part;
      this.end += part;
      if (this.end % PART_LENGTH === 0) {
        this.addEntry();
        this.hash.reset();
      }
    }
  }

  private addEntry(): void {
    const { end, entries, hash } = this;
    putEntry(entries, this.entryCount * ENTRY_LENGTH, hash.value, end);
    this.entryCount++;
    if (this.entryCount === BATCH) {
      this.writeEntries(BATCH);
    }
  }

  private writeEntries(count: number): void {
    const length = count * ENTRY_LENGTH;
    if (length > 0) {
      this.file!.write(this.entries.u8, 0, length, entryOffset(this.end - 1) + ENTRY_LENGTH - length);
      this.entryCount = 0;
      this.#hasUnsynced = this.#isDurable;
    }
  }
}

/** A part of a segment file that differs from its hash. */
export interface Mismatch {
  readonly from: number;
  readonly to: number;
  /** The bits in which the two hashes differ. */
  readonly difference: number;
}

/** Compares the data of a segment file with its hashes while it is read, starting at any offset. */
export class SegmentSumsReader {
  private readonly segment: OpenFile;
  private readonly file: OpenFile;
  private readonly entry = AtomicBuffer.allocate(ENTRY_LENGTH);
  /** All parts that begin before this offset were compared. */
  private comparedEnd = 0;
  private readonly writer: SegmentSumsWriter | undefined;
  /** The hash of the next part up to `hashedEnd`, so that following a live recording hashes each byte only once. */
  private readonly hash: BlockHash = new BlockHash();
  private hashedEnd = 0;

  private constructor(segment: OpenFile, file: OpenFile, writer: SegmentSumsWriter | undefined) {
    this.segment = segment;
    this.file = file;
    this.writer = writer;
  }

  /**
   * Returns undefined when the segment has no hashes.
   * @param writer that of the recording, if it is active
   * @throws PlatformError
   */
  static open(files: FileSystem, segment: OpenFile, writer?: SegmentSumsWriter): SegmentSumsReader | undefined {
    const path = segment.path + SUMS_SUFFIX;
    return files.exists(path) ? new SegmentSumsReader(segment, files.open(path, 'r'), writer) : undefined;
  }

  /**
   * Checks `length` bytes from `offset`, which were read into `buffer`.
   * @param end where the data of the recording ends in this segment, or beyond it
   * @throws AeronError DAMAGED_RECORDING; PlatformError
   */
  check(buffer: AtomicBuffer, offset: number, length: number, end: number): void {
    const first = Math.max(this.comparedEnd, offset - (offset % PART_LENGTH));
    for (let from = first; from < offset + length; from += PART_LENGTH) {
      const recalled = this.writer?.recall(this.file.path, this.entry, from) ?? 0;
      const to = recalled || readEntry(this.file, this.entry, from);
      if (to > end || (to === 0 && from + PART_LENGTH > end)) {
        // The hash is of data that was truncated since, or follows when this part is complete.
        return;
      }
      const expected = this.entry.getInt32(0);
      if (to > 0 && this.hashOf(from, to, buffer, offset, length) !== expected) {
        // A purge may have erased the beginning of the part since that was hashed.
        this.hashedEnd = from;
        if (this.hashOf(from, to, buffer, offset, length) !== expected) {
          throw damaged(this.segment, from, to);
        }
      }
      if (recalled % PART_LENGTH === 0) {
        this.comparedEnd = from + PART_LENGTH;
      }
    }
  }

  /** Reads and checks the data that has the hash at `offset`. @throws AeronError DAMAGED_RECORDING; PlatformError */
  checkPart(offset: number, end: number): void {
    this.check(scratch, offset, 1, end);
  }

  /**
   * Reads and compares the part that has a hash for the byte at `offset`, if there is one. It is for readers that do not know
   * where the recording ends, so a mismatch need not be damage.
   * @throws PlatformError
   */
  findMismatch(offset: number): Mismatch | undefined {
    const from = offset - (offset % PART_LENGTH);
    const to = readEntry(this.file, this.entry, from);
    if (to <= offset) {
      return undefined;
    }
    scratch.u8.fill(0, this.segment.read(scratch.u8, 0, to - from, from), to - from);
    const difference = hashBlock(scratch, 0, to - from) ^ this.entry.getInt32(0);
    return difference === 0 ? undefined : { from, to, difference };
  }

  /** Checks all data from `start` to `end`. @throws AeronError DAMAGED_RECORDING; PlatformError */
  checkAll(end: number, start = 0): void {
    for (let offset = start - (start % PART_LENGTH); offset < end; offset += PART_LENGTH) {
      this.checkPart(offset, end);
    }
  }

  close(): void {
    this.file.close();
  }

  /** @param buffer has `length` bytes of the segment from `offset` */
  private hashOf(from: number, to: number, buffer: AtomicBuffer, offset: number, length: number): number {
    if (this.hashedEnd <= from || this.hashedEnd > to) {
      this.hash.reset();
      this.hashedEnd = from;
    }
    const start = this.hashedEnd;
    if (start >= offset && to <= offset + length) {
      this.hash.add(buffer, start - offset, to - start);
    } else if (start < to) {
      this.segment.read(scratch.u8, 0, to - start, start);
      this.hash.add(scratch, 0, to - start);
    }
    this.hashedEnd = to;
    return this.hash.value;
  }
}

/**
 * Calls `overwrite`, which changes data before `offset`, and syncs the segment. The part with that offset gets a new hash, and
 * earlier ones lose theirs. An interruption leaves the part without a hash, never with a wrong one.
 * @param end where the data of the recording ends in this segment, or beyond it
 * @throws PlatformError
 */
export function replaceSumsBefore(
  files: FileSystem,
  segment: OpenFile,
  offset: number,
  end: number,
  overwrite: () => void,
): void {
  const path = segment.path + SUMS_SUFFIX;
  const file = files.exists(path) ? files.open(path, 'r+') : undefined;
  try {
    const from = offset - (offset % PART_LENGTH);
    const entry = AtomicBuffer.allocate(ENTRY_LENGTH);
    const to = file === undefined ? 0 : readEntry(file, entry, from);
    const hash = () => hashBlock(scratch, 0, segment.read(scratch.u8, 0, to - from, from));
    const isHashed = to > offset && to <= end;
    // Data that was damaged before must not get a valid hash.
    const damage = isHashed ? hash() ^ entry.getInt32(0) : 0;
    const cleared = new Uint8Array(entryOffset(from) + ENTRY_LENGTH);
    file?.write(cleared, 0, cleared.length, 0);
    file?.sync(true);
    overwrite();
    segment.sync(false);
    if (isHashed) {
      putEntry(entry, 0, hash() ^ damage, to);
      file?.write(entry.u8, 0, ENTRY_LENGTH, entryOffset(from));
    }
  } finally {
    file?.close();
  }
}

function putEntry(entries: AtomicBuffer, at: number, hash: number, end: number): void {
  entries.putInt32(at, hash);
  entries.putInt32(at + END_OFFSET, end);
  entries.putInt32(at + CHECK_OFFSET, crc32c().compute(entries, at, CHECK_OFFSET));
}

function entryOffset(offset: number): number {
  return Math.floor(offset / PART_LENGTH) * ENTRY_LENGTH;
}

/**
 * Reads the entry of the 64 KiB that begin at `from`. Returns the end of the data that it covers; 0 when there is none.
 */
function readEntry(file: OpenFile, entry: AtomicBuffer, from: number): number {
  const length = file.read(entry.u8, 0, ENTRY_LENGTH, entryOffset(from));
  const isWhole = length === ENTRY_LENGTH && entry.getInt32(CHECK_OFFSET) === crc32c().compute(entry, 0, CHECK_OFFSET);
  return isWhole ? entry.getInt32(END_OFFSET) : 0;
}

function damaged(segment: OpenFile, from: number, to: number): AeronError {
  return new AeronError(
    'DAMAGED_RECORDING',
    `the data from offset ${from} to ${to} of ${segment.path} is not what was recorded; restore the file from a copy, together ` +
      `with ${segment.path}${SUMS_SUFFIX}; a member of a cluster can also copy the data of its leader`,
  );
}
