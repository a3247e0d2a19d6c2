import type { AtomicBuffer } from '../../../agrona/internal.ts';
import { type Clock, type OpenFile, PlatformError } from '../../../platform/mod.ts';
import { BlockHash } from '../segments/block-hash.ts';
import type { SegmentNoteWriter } from '../segments/segment-note.ts';

/**
 * The length at which a group takes no further blocks. It limits how much recovery has to read at once, and how long a sync takes.
 * Shorter groups leave the device idle between syncs for a larger part of the time.
 */
const FULL_GROUP_LENGTH = 4 * 1024 * 1024;

/**
 * A segment is a sparse file, so the first write to each page makes its sync wait for the journal of the file system. After a
 * series of short groups, zeros are written ahead, and one sync allocates the pages of many.
 */
const SHORT_GROUPS = 64;
const AHEAD_LENGTH = 128 * 1024;
/** Longer writes would make Linux cache the file in larger units, each of which a sync has to go through. */
const EMPTY_PAGE = new Uint8Array(4096);

export interface GroupSyncOptions {
  readonly clock: Clock;
  readonly segmentLength: number;
  /** Whether each sync includes the metadata of the file. */
  readonly syncsMetadata: boolean;
  readonly note: SegmentNoteWriter;
  /** Called with the duration of each sync that was successful. */
  readonly onSynced: (timeNs: number) => void;
}

/**
 * Writes blocks to a segment file and syncs them to the device, without waiting for it. Blocks that are written during a
 * sync form the next group, which a single sync covers:
 *
 *     | on the device      | being synced        | next group |
 *     0                    safeEnd               syncedEnd    writtenEnd
 *
 * A note about the group is written before its sync begins: see `segment-note.ts`.
 */
export class GroupSync {
  /** Everything before this offset of the file is on the device. */
  safeEnd = 0;
  private syncedEnd = 0;
  private writtenEnd = 0;
  /** Number of bytes written for the next group, and their hash. */
  private storedLength = 0;
  private readonly hash = new BlockHash();
  private readonly options: GroupSyncOptions;
  private file: OpenFile | undefined;
  private beginNs = 0;
  private shortGroups = 0;
  private allocatedEnd = 0;

  constructor(options: GroupSyncOptions) {
    this.options = options;
  }

  /** Sets the offset at which the next file begins to be written. */
  moveTo(offset: number): void {
    this.safeEnd = offset;
    this.syncedEnd = offset;
    this.writtenEnd = offset;
    this.allocatedEnd = 0;
  }

  /** Switches to the next file, and begins to sync all of it. @throws PlatformError */
  open(file: OpenFile): void {
    this.file = file;
    this.options.note.begin(this.safeEnd);
    this.beginSync(true);
  }

  /**
   * Whether the next group can take another block. It cannot after a padding frame: only the header of that is written,
   * and the bytes of a group must be contiguous.
   */
  get hasRoom(): boolean {
    const length = this.writtenEnd - this.syncedEnd;
    return length < FULL_GROUP_LENGTH && length === this.storedLength;
  }

  /** Adds a block to the next group: writes `storedLength` bytes, which stand for `length`. @throws PlatformError */
  write(source: AtomicBuffer, offset: number, storedLength: number, length: number): void {
    this.file!.write(source.u8, offset, storedLength, this.writtenEnd);
    this.hash.add(source, offset, storedLength);
    this.storedLength += storedLength;
    this.writtenEnd += length;
  }

  /**
   * Begins the next sync when the last one has ended. Returns whether everything is on the device.
   * @throws PlatformError when a sync has failed
   */
  poll(): boolean {
    while (!this.file!.isSyncing()) {
      if (this.safeEnd < this.syncedEnd) {
        this.safeEnd = this.syncedEnd;
        this.options.onSynced(this.options.clock.nanoTime() - this.beginNs);
      }
      if (this.writtenEnd === this.safeEnd) {
        return true;
      }
      this.allocateAhead();
      this.beginSync(this.options.syncsMetadata);
    }
    return false;
  }

  private allocateAhead(): void {
    const { length } = EMPTY_PAGE;
    this.shortGroups = this.storedLength < length ? this.shortGroups + 1 : 0;
    if (this.shortGroups < SHORT_GROUPS || this.writtenEnd <= this.allocatedEnd) {
      return;
    }
    const from = Math.ceil(this.writtenEnd / length) * length;
    this.allocatedEnd = Math.min(from + AHEAD_LENGTH, this.options.segmentLength);
    try {
      for (let offset = from; offset < this.allocatedEnd; offset += length) {
        this.file!.write(EMPTY_PAGE, 0, length, offset);
      }
    } catch (error) {
      // The recording continues for as long as its own data fits.
      if (!(error instanceof PlatformError && error.isDiskFull)) {
        throw error;
      }
    }
  }

  private beginSync(metadata: boolean): void {
    const { hash, options, safeEnd, storedLength, writtenEnd } = this;
    options.note.write(this.file!, options.segmentLength, safeEnd, storedLength, writtenEnd, hash.value, true);
    this.beginNs = options.clock.nanoTime();
    this.file!.beginSync(metadata);
    this.syncedEnd = writtenEnd;
    this.storedLength = 0;
    hash.reset();
  }
}
