import {
  AeronError,
  AtomicBuffer,
  BitUtil,
  type Checksum,
  crc32,
  crc32c,
  type ErrorHandler,
  messageOf,
  NULL_POSITION,
} from '../../../agrona/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import type { Platform } from '../../../platform/mod.ts';
import { RecordingState } from '../../codecs/mod.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { indexSegments, removeAllSums } from '../segments/segment-files.ts';
import { type WireInteger, writeInteger } from '../wire-integer.ts';
import { CatalogEntry, DESCRIPTOR_HEADER_LENGTH, ERASED_POSITION_OFFSET } from './catalog-entry.ts';
import {
  bytesOfInt32,
  CATALOG_ADVICE,
  CATALOG_FILE_NAME,
  CatalogFile,
  type CatalogFileOptions,
} from './catalog-file.ts';
import {
  bytesOfInt64,
  CATALOG_HEADER_LENGTH,
  type CatalogLayout,
  CHECKSUM_OFFSET,
  CONTROL_SESSION_ID_OFFSET,
  encodeEntry,
  FIXED_LENGTH,
  NEXT_RECORDING_ID_OFFSET,
  type NewRecording,
  NULL_TIMESTAMP,
  newHeader,
  readHeader,
  SESSION_ID_OFFSET,
  START_POSITION_OFFSET,
  STATE_OFFSET,
  STOP_POSITION_OFFSET,
  STOP_TIMESTAMP_OFFSET,
} from './catalog-format.ts';
import { CatalogIndex } from './catalog-index.ts';
import { type RecoveryOptions, recoverRecording, reportLostCatalog } from './recover-recording.ts';

const NULL_RECORDING_ID = -1;
const PURGES_PER_COMPACTION = 1000;
export const MIN_CATALOG_CAPACITY = CATALOG_HEADER_LENGTH;
export const MAX_CATALOG_CAPACITY = 0x7fff_ffff;
export const DEFAULT_CATALOG_CAPACITY = 1024 * 1024;

/** Options for an archive that opens its catalog. */
export interface CatalogOptions extends RecoveryOptions {
  /**
   * 0: the operating system decides when to write. 1 and 2: every change is synced to the device before it is
   * acknowledged.
   */
  readonly catalogFileSyncLevel: number;
  /** Minimum length of the file, in bytes. A shorter file is extended. */
  readonly catalogCapacity?: number;
  /**
   * Whether the archive writes hashes beside segments. They are valid as long as no other archive has changed
   * recordings.
   */
  readonly recordHashes?: boolean;
  readonly eventLog?: ArchiveEventLog | undefined;
}

/** Options for a tool that opens a catalog. */
export interface CatalogToolOptions {
  readonly platform: Platform;
  readonly archiveDir: string;
  readonly isWritable?: boolean;
  readonly catalogCapacity?: number;
  readonly checksum?: Checksum | undefined;
  /** Throws for a version that the tool cannot handle. By default, any other major version is refused. */
  readonly versionCheck?: (version: number) => void;
}

/**
 * The list of all recordings, in the file `archive.catalog`, in upstream's format:
 *
 *     +--------+-----------------------+----------------+- - - -+---------------- ... capacity
 *     | header | header descriptor pad | header descri. |       | zeros
 *     +--------+-----------------------+----------------+- - - -+----------------
 *     0        32                      32 + multiples of 64
 *
 * Ids ascend and are never reused. Entries that are not VALID cannot be found by id. DELETED ones stay in the file until
 * `compactIfDue` drops them, and INVALID ones until the archive tool does. Each change is applied as a whole or not at all (see `catalog-file.ts`).
 *
 * When an archive opens its catalog, recordings without a stop position get one from their segment files. A recording
 * that cannot be recovered is refused: `hasRecording` returns false, `refusalOf` returns the reason, and its files are
 * left for the archive tool.
 *
 * Only the thread of the archive's conductor may use it. Upstream: `io.aeron.archive.Catalog`.
 */
export class Catalog {
  private readonly platform: Platform;
  private readonly archiveDir: string;
  private readonly checksum: Checksum | undefined;
  private readonly file: CatalogFile;
  private readonly eventLog: ArchiveEventLog | undefined;
  private readonly index = new CatalogIndex();
  private readonly refusals = new Map<number, string>();
  private readonly entry = new CatalogEntry();
  private readonly firstOffset: number;
  private nextId: number;
  private nextOffset: number;
  /** The number of entries that have become DELETED since the last compaction. */
  private purgeCount: number = 0;
  private closed = false;
  readonly alignment: number;

  private constructor(options: CatalogToolOptions | CatalogOptions, file: CatalogFile, layout: CatalogLayout) {
    this.platform = options.platform;
    this.archiveDir = options.archiveDir;
    this.checksum = options.checksum;
    this.file = file;
    this.eventLog = 'eventLog' in options ? options.eventLog : undefined;
    this.alignment = layout.alignment;
    this.firstOffset = layout.firstOffset;
    this.nextOffset = layout.firstOffset;
    this.nextId = layout.nextRecordingId;
  }

  /**
   * Opens or creates the catalog of an archive, and recovers the recordings that were not stopped properly.
   * @throws AeronError CATALOG_VERSION, INVALID_CATALOG, CONFIGURATION; PlatformError
   */
  static open(options: CatalogOptions): Catalog {
    const { platform, archiveDir, catalogCapacity = DEFAULT_CATALOG_CAPACITY } = options;
    checkCapacity(catalogCapacity);
    const fileOptions: CatalogFileOptions = {
      files: platform.files,
      archiveDir,
      mode: 'own',
      syncLevel: options.catalogFileSyncLevel,
    };
    if ((platform.files.stat(`${archiveDir}/${CATALOG_FILE_NAME}`)?.length ?? 0) === 0) {
      CatalogFile.create(fileOptions, newHeader(reportLostCatalog(options)), catalogCapacity);
    }
    const file = CatalogFile.open(fileOptions);
    return opening(file, () => {
      const layout = readHeader(file, archiveDir);
      if (file.length < catalogCapacity) {
        file.grow(catalogCapacity);
      }
      const catalog = new Catalog(options, file, layout);
      catalog.buildIndex(true);
      if (!catalog.isAsLeft) {
        removeAllSums(platform.files, archiveDir);
        if (options.recordHashes) {
          file.beginSum(catalog.nextOffset);
        }
      }
      catalog.recover(options);
      return catalog;
    });
  }

  /**
   * Opens the catalog of a directory for a tool, to read or to repair it. Recovers no recordings.
   * @throws AeronError CATALOG_VERSION, INVALID_CATALOG; PlatformError ENOENT, ...
   */
  static openForTool(options: CatalogToolOptions): Catalog {
    const { platform, archiveDir, isWritable = false, catalogCapacity = MIN_CATALOG_CAPACITY } = options;
    checkCapacity(catalogCapacity);
    const mode = isWritable ? 'repair' : 'read';
    const file = CatalogFile.open({ files: platform.files, archiveDir, mode, syncLevel: 0 });
    return opening(file, () => {
      const layout = readHeader(file, archiveDir, options.versionCheck);
      if (isWritable && file.length < catalogCapacity) {
        file.grow(catalogCapacity);
      }
      const catalog = new Catalog(options, file, layout);
      catalog.buildIndex(false);
      return catalog;
    });
  }

  /** Length of the file in bytes. */
  get capacity(): number {
    return this.file.length;
  }

  /** Number of valid recordings. */
  get entryCount(): number {
    return this.index.size;
  }

  /** The id that the next recording will get. */
  get nextRecordingId(): number {
    return this.nextId;
  }

  /** Version of the file's format, as a semantic version. */
  get version(): number {
    return this.file.image.getInt32(0);
  }

  get isClosed(): boolean {
    return this.closed;
  }

  /** Syncs the remaining changes to the device and closes the file. @throws PlatformError */
  close(): void {
    if (!this.closed) {
      this.closed = true;
      this.file.close();
    }
  }

  /**
   * Adds a recording and returns its id. When it fails, nothing has changed.
   * @throws AeronError CATALOG_FULL; PlatformError ENOSPC, ...
   */
  addNewRecording(recording: NewRecording): number {
    const recordingId = this.nextId;
    const offset = this.nextOffset;
    const frame = encodeEntry(recordingId, recording, this.alignment, 0, this.checksum);
    if (offset + frame.length > this.capacity) {
      this.grow(frame.length);
    }
    this.file.change(
      [
        { offset: NEXT_RECORDING_ID_OFFSET, after: bytesOfInt64(recordingId + 1) },
        { offset, after: frame },
      ],
      false,
    );
    this.nextId = recordingId + 1;
    this.nextOffset = offset + frame.length;
    this.index.add(recordingId, offset);
    return recordingId;
  }

  /** Whether there is a valid recording with this id. */
  hasRecording(recordingId: number): boolean {
    return this.index.offsetOf(recordingId) !== undefined;
  }

  /** Whether recovery refused any recording. */
  get hasRefusals(): boolean {
    return this.refusals.size > 0;
  }

  /** The reason why recovery refused a recording; undefined for any other id. */
  refusalOf(recordingId: number): string | undefined {
    return this.refusals.get(recordingId);
  }

  /** Moves `entry` to a valid recording; returns false when there is none with this id. */
  wrap(recordingId: number, entry: CatalogEntry): boolean {
    const offset = this.index.offsetOf(recordingId);
    return offset !== undefined && this.wrapAt(offset, entry);
  }

  /** Calls `handler` for each entry of the file, in any state, until it returns false. Returns the number of calls. */
  forEach(handler: (entry: CatalogEntry) => unknown): number {
    let count = 0;
    const entry = new CatalogEntry();
    for (let offset = this.firstOffset; offset < this.nextOffset; offset += entry.frameLength) {
      if (!this.wrapAt(offset, entry)) {
        break;
      }
      count++;
      if (handler(entry) === false) {
        break;
      }
    }
    return count;
  }

  /**
   * Calls `handler` for each valid recording, in ascending order and starting at an id, until it returns false. Returns
   * the number of calls.
   */
  forEachValidFrom(fromRecordingId: number, handler: (entry: CatalogEntry) => unknown): number {
    const entry = new CatalogEntry();
    let count = 0;
    for (let i = this.index.firstFrom(fromRecordingId); i < this.index.size; i++) {
      this.wrapAt(this.index.offsetAt(i), entry);
      count++;
      if (handler(entry) === false) {
        break;
      }
    }
    return count;
  }

  /**
   * Finds the latest valid recording of a stream whose id is at least `minRecordingId` and whose original channel
   * contains `channelFragment`. Returns -1 when there is none.
   */
  findLast(minRecordingId: number, sessionId: number, streamId: number, channelFragment: string): number {
    const { entry } = this;
    for (let i = this.index.size - 1; i >= 0 && minRecordingId >= 0; i--) {
      const recordingId = this.index.idAt(i);
      if (recordingId < minRecordingId) {
        break;
      }
      this.wrapAt(this.index.offsetAt(i), entry);
      if (
        entry.descriptor.sessionId() === sessionId &&
        entry.descriptor.streamId() === streamId &&
        entry.originalChannel().includes(channelFragment)
      ) {
        return recordingId;
      }
    }
    return NULL_RECORDING_ID;
  }

  /**
   * The numbers of a recording's descriptor.
   * @throws AeronError UNKNOWN_RECORDING, like all methods below that take a recording id
   */
  recordingSummary(recordingId: number): RecordingSummary {
    return this.existing(recordingId).summary();
  }

  startPosition(recordingId: number): number {
    const entry = this.existing(recordingId);
    return entry.erasedPosition ?? entry.descriptor.startPosition();
  }

  /** The stop position, or -1 while the recording is active. */
  stopPosition(recordingId: number): number {
    return this.existing(recordingId).descriptor.stopPosition();
  }

  /**
   * Stores where and when a recording has stopped. The catalog in memory has it even if the file cannot be written.
   * @throws PlatformError
   */
  recordingStopped(recordingId: number, stopPosition: number, stopTimestampMs: number): void {
    this.update(recordingId, (frame) => {
      frame.putInt64(STOP_TIMESTAMP_OFFSET, stopTimestampMs);
      frame.putInt64(STOP_POSITION_OFFSET, stopPosition);
    });
  }

  /** @throws PlatformError */
  setStopPosition(recordingId: number, stopPosition: number): void {
    this.update(recordingId, (frame) => frame.putInt64(STOP_POSITION_OFFSET, stopPosition));
  }

  /** @param storedStartPosition given for an erased recording @throws PlatformError */
  setStartPosition(recordingId: number, startPosition: number, storedStartPosition?: number): void {
    this.update(recordingId, (frame) => putStart(frame, startPosition, storedStartPosition));
  }

  /**
   * Stores that the segments of a recording belong to another one, which it continues or which continues it. Both change as a
   * whole, or not at all.
   * @throws PlatformError
   */
  recordingMigrated(srcRecordingId: number, dstRecordingId: number): void {
    const { startPosition, stopPosition, storedStartPosition } = this.recordingSummary(srcRecordingId);
    const isFirst = stopPosition === this.startPosition(dstRecordingId);
    const target = this.edited(dstRecordingId, (frame) =>
      isFirst
        ? putStart(frame, startPosition, storedStartPosition)
        : frame.putInt64(STOP_POSITION_OFFSET, stopPosition),
    );
    const source = this.edited(srcRecordingId, (frame) => frame.putInt64(STOP_POSITION_OFFSET, startPosition));
    this.file.change([target, source], true);
  }

  /** Marks a stopped recording as active again, now from the stream of another session. @throws PlatformError */
  extendRecording(recordingId: number, controlSessionId: number, correlationId: WireInteger, sessionId: number): void {
    this.update(recordingId, (frame) => {
      frame.putInt64(CONTROL_SESSION_ID_OFFSET, controlSessionId);
      writeInteger(frame, CONTROL_SESSION_ID_OFFSET + 8, correlationId);
      frame.putInt64(STOP_TIMESTAMP_OFFSET, NULL_TIMESTAMP);
      frame.putInt64(STOP_POSITION_OFFSET, NULL_POSITION);
      frame.putInt32(SESSION_ID_OFFSET, sessionId);
    });
  }

  /**
   * Replaces the descriptor of a recording. When it needs more space than before, the whole catalog is rewritten.
   * @throws AeronError CATALOG_FULL; PlatformError
   */
  replaceRecording(recordingId: number, recording: NewRecording): void {
    const entry = this.existing(recordingId);
    const { offset, frameLength } = entry;
    const frame = encodeEntry(recordingId, recording, this.alignment, frameLength, this.checksum);
    if (frame.length === frameLength) {
      this.file.change([{ offset, after: frame }], false);
      return;
    }
    const shift = frame.length - frameLength;
    if (this.nextOffset + shift > this.capacity) {
      this.grow(shift);
    }
    this.rewrite((each) => (each.offset === offset ? frame : bytesOf(each)));
  }

  /**
   * Drops the entries of purged recordings when there are many, and more than valid ones, so that the cost per purge is constant.
   * @param onError gets an error of the disk. Nothing is lost, and the next attempt waits for as many purges again.
   */
  compactIfDue(onError: ErrorHandler): void {
    if (this.purgeCount < Math.max(PURGES_PER_COMPACTION, this.index.size)) {
      return;
    }
    this.purgeCount = 0;
    try {
      if (this.file.isAsLoaded(this.nextOffset)) {
        // A start needs the entry to delete files that a purge has left, and old catalogs need the last one for the next id.
        const segments = indexSegments(this.platform.files, this.archiveDir);
        const isNeeded = (recordingId: number): boolean => segments.has(recordingId) || recordingId === this.nextId - 1;
        this.rewrite((entry) => (entry.isDeleted && !isNeeded(entry.recordingId) ? undefined : bytesOf(entry)));
      }
    } catch (error) {
      onError(error);
    }
  }

  /**
   * Makes a valid recording INVALID or DELETED; returns false when there is none with this id.
   * @throws PlatformError
   */
  changeState(recordingId: number, state: RecordingState): boolean {
    const offset = this.index.remove(recordingId);
    if (offset === undefined) {
      return false;
    }
    this.purgeCount += state === RecordingState.DELETED ? 1 : 0;
    this.putState(offset, state);
    return true;
  }

  /** Sets the state of any entry, for the archive tool. @throws PlatformError */
  putState(entryOffset: number, state: RecordingState): void {
    this.file.change([{ offset: entryOffset + STATE_OFFSET, after: bytesOfInt32(state) }], true);
  }

  /**
   * Sets where and when an entry in any state stopped, for the archive tool. A checksum that was right stays right,
   * also when the tool was not told its kind.
   * @throws PlatformError
   */
  putStop(entryOffset: number, stopPosition: number, stopTimestampMs: number): void {
    const { entry } = this;
    this.wrapAt(entryOffset, entry);
    const frame = AtomicBuffer.copyOf(entry.buffer.copyBytes(entryOffset, entry.frameLength));
    const sumBy = (kind: Checksum) => kind.compute(frame, DESCRIPTOR_HEADER_LENGTH, entry.descriptorLength);
    const checksum = [crc32(), crc32c()].find((kind) => sumBy(kind) === entry.header.checksum());
    frame.putInt64(STOP_POSITION_OFFSET, stopPosition);
    frame.putInt64(STOP_TIMESTAMP_OFFSET, stopTimestampMs);
    if (checksum !== undefined) {
      frame.putInt32(CHECKSUM_OFFSET, sumBy(checksum));
    }
    this.file.change([{ offset: entryOffset, after: frame.u8.subarray(0, FIXED_LENGTH) }], true);
  }

  /** Sets the version of the file, for the archive tool. @throws PlatformError */
  putVersion(version: number): void {
    this.file.change([{ offset: 0, after: bytesOfInt32(version) }], true);
  }

  /** Updates the checksum of an entry, for the archive tool. @throws PlatformError */
  updateChecksum(entryOffset: number): void {
    if (this.checksum !== undefined && this.wrapAt(entryOffset, this.entry)) {
      const value = this.computeChecksum(this.entry);
      this.file.change([{ offset: entryOffset + CHECKSUM_OFFSET, after: bytesOfInt32(value) }], true);
    }
  }

  /** Checksum of a descriptor with its padding; 0 when no checksum is configured. */
  computeChecksum(entry: CatalogEntry): number {
    return this.checksum?.compute(entry.buffer, entry.offset + DESCRIPTOR_HEADER_LENGTH, entry.descriptorLength) ?? 0;
  }

  /**
   * Whether the hashes beside segments are valid. If not, another archive or upstream's tool has changed recordings,
   * and may have put other data into their files.
   */
  get isAsLeft(): boolean {
    return this.file.hasSum(this.nextOffset);
  }

  /** Offset after the last entry, for the archive tool. */
  get endOffset(): number {
    return this.nextOffset;
  }

  private existing(recordingId: number): CatalogEntry {
    if (!this.wrap(recordingId, this.entry)) {
      throw new AeronError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
    }
    return this.entry;
  }

  /**
   * Moves `entry` to an offset; returns false when there is no entry.
   * @throws AeronError INVALID_CATALOG when the entry extends beyond the end of the file
   */
  private wrapAt(offset: number, entry: CatalogEntry): boolean {
    const { file } = this;
    if (!file.load(offset + DESCRIPTOR_HEADER_LENGTH)) {
      return false;
    }
    const length = file.image.getInt32(offset);
    if (length <= 0) {
      return false;
    }
    const frameLength = BitUtil.alignLong(length + DESCRIPTOR_HEADER_LENGTH, this.alignment);
    if (
      frameLength < FIXED_LENGTH ||
      !file.load(Math.min(offset + frameLength, file.length)) ||
      offset + length + DESCRIPTOR_HEADER_LENGTH > file.length
    ) {
      throw new AeronError(
        'INVALID_CATALOG',
        `the entry at offset ${offset} of ${this.archiveDir}/${CATALOG_FILE_NAME} has length ${length}, which its ` +
          `${file.length} bytes cannot hold; ${CATALOG_ADVICE}`,
      );
    }
    entry.wrap(file.image, offset, frameLength);
    return true;
  }

  private buildIndex(isOwner: boolean): void {
    const { entry } = this;
    let lastId = NULL_RECORDING_ID;
    while (this.wrapAt(this.nextOffset, entry)) {
      lastId = entry.recordingId;
      if (entry.isValid) {
        this.index.add(lastId, this.nextOffset);
      }
      this.purgeCount += entry.isDeleted ? 1 : 0;
      this.nextOffset += entry.frameLength;
    }
    if (this.nextId > lastId) {
      return;
    }
    const isUnset = this.nextId === 0;
    this.nextId = lastId + 1;
    if (isOwner && !isUnset) {
      this.file.change([{ offset: NEXT_RECORDING_ID_OFFSET, after: bytesOfInt64(this.nextId) }], true);
    }
  }

  private recover(options: CatalogOptions): void {
    const segments = indexSegments(this.platform.files, this.archiveDir);
    for (let i = this.index.size - 1; i >= 0; i--) {
      const recordingId = this.index.idAt(i);
      const offset = this.index.offsetAt(i);
      try {
        this.wrapAt(offset, this.entry);
        this.entry.checkTexts();
        recoverRecording(this.entry.summary(), segments.get(recordingId) ?? [], options, (stopPosition) =>
          this.recordingStopped(recordingId, stopPosition, this.platform.clock.epochTimeMs()),
        );
      } catch (error) {
        this.index.remove(recordingId);
        this.refusals.set(recordingId, messageOf(error));
        options.errorHandler(error);
      }
    }
  }

  /** Replaces the file by one with other bytes for each entry, or none. @throws PlatformError */
  private rewrite(frameOf: (entry: CatalogEntry) => Uint8Array | undefined): void {
    const frames: Array<{ readonly recordingId: number; readonly offset: number; readonly bytes: Uint8Array }> = [];
    let length = this.firstOffset;
    this.forEach((entry) => {
      const bytes = frameOf(entry);
      if (bytes !== undefined) {
        frames.push({ recordingId: entry.recordingId, offset: length, bytes });
        length += bytes.length;
      }
    });
    const { image } = this.file;
    const content = AtomicBuffer.allocate(length);
    content.putBytes(0, image, 0, this.firstOffset);
    for (const { offset, bytes } of frames) {
      content.u8.set(bytes, offset);
    }
    try {
      this.file.replaceAll(content, length);
    } finally {
      if (this.file.image === content) {
        image.release();
        this.nextOffset = length;
        for (const { recordingId, offset } of frames) {
          this.index.move(recordingId, offset);
        }
      }
    }
  }

  private update(recordingId: number, edit: (frame: AtomicBuffer) => void): void {
    this.file.change([this.edited(recordingId, edit)], true);
  }

  /**
   * Applies an edit to a copy of a recording's entry. Returns its fixed-length part, and the offset of the entry in the
   * file.
   */
  private edited(
    recordingId: number,
    edit: (frame: AtomicBuffer) => void,
  ): { readonly offset: number; readonly after: Uint8Array } {
    const entry = this.existing(recordingId);
    const frame = AtomicBuffer.allocate(entry.frameLength);
    frame.putBytes(0, entry.buffer, entry.offset, entry.frameLength);
    edit(frame);
    if (this.checksum !== undefined) {
      frame.putInt32(CHECKSUM_OFFSET, this.checksum.compute(frame, DESCRIPTOR_HEADER_LENGTH, entry.descriptorLength));
    }
    return { offset: entry.offset, after: frame.u8.subarray(0, FIXED_LENGTH) };
  }

  /** Extends the file by half of its length, as often as needed. @throws AeronError CATALOG_FULL */
  private grow(bytes: number): void {
    const needed = this.nextOffset + bytes;
    if (needed > MAX_CATALOG_CAPACITY) {
      throw new AeronError(
        'CATALOG_FULL',
        `catalog is full: another ${bytes} bytes would exceed its limit of ${MAX_CATALOG_CAPACITY}; ` +
          `purge recordings, stop the archive and run 'aeron archive-tool ${this.archiveDir} compact'`,
      );
    }
    let capacity = this.capacity;
    while (capacity < needed) {
      capacity = Math.min(capacity + (capacity >>> 1), MAX_CATALOG_CAPACITY);
    }
    this.eventLog?.log('CATALOG_RESIZE', { oldCatalogLength: this.capacity, newCatalogLength: capacity });
    this.file.grow(capacity);
  }
}

function bytesOf({ buffer, offset, frameLength }: CatalogEntry): Uint8Array {
  return buffer.u8.subarray(offset, offset + frameLength);
}

function opening(file: CatalogFile, body: () => Catalog): Catalog {
  try {
    return body();
  } catch (error) {
    file.abandon();
    throw error;
  }
}

function checkCapacity(capacity: number): void {
  if (!(Number.isSafeInteger(capacity) && capacity >= MIN_CATALOG_CAPACITY && capacity <= MAX_CATALOG_CAPACITY)) {
    throw new AeronError(
      'CONFIGURATION',
      `catalogCapacity ${capacity} must be between ${MIN_CATALOG_CAPACITY} and ${MAX_CATALOG_CAPACITY}`,
    );
  }
}

function putStart(frame: AtomicBuffer, startPosition: number, storedStartPosition: number | undefined): void {
  frame.putInt64(START_POSITION_OFFSET, storedStartPosition ?? startPosition);
  frame.putInt64(ERASED_POSITION_OFFSET, storedStartPosition === undefined ? 0 : startPosition);
}
