import { AeronError, AtomicBuffer, type Checksum, type ErrorHandler, withFile } from '../../../agrona/internal.ts';
import { type OpenFile, type Platform, PlatformError } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../../protocol/internal.ts';
import { hashBlock } from '../segments/block-hash.ts';
import { findEmptyPage } from '../segments/frame-pages.ts';
import {
  deleteSegment,
  listSegments,
  SUMS_SUFFIX,
  segmentFileBasePosition,
  segmentFileName,
  segmentFilePath,
} from '../segments/segment-files.ts';
import { CUT_MARK_LENGTH, NOTE_LENGTH, SegmentNoteWriter } from '../segments/segment-note.ts';
import { SegmentSumsWriter } from '../segments/segment-sums.ts';
import { GroupSync } from './group-sync.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const LENGTH_FIELD_LENGTH = 4;
/** The longest sleep while waiting for a sync. The end of the sync wakes the thread earlier. */
const LONGEST_PARK_NS = 1_000_000;

export interface RecordingWriterOptions {
  readonly platform: Platform;
  readonly archiveDir: string;
  readonly recordingId: number;
  /** Start position of the recording, from which the names of its files are derived. */
  readonly startPosition: number;
  /**
   * Position at which this writer begins: the start position, or the stop position of the recording that it extends.
   */
  readonly joinPosition: number;
  readonly termBufferLength: number;
  readonly segmentFileLength: number;
  /**
   * 0: the operating system decides when to write. 1: data is synced to the device before it is acknowledged. 2: so is
   * all metadata.
   */
  readonly fileSyncLevel: number;
  /** Replaces the session id of each data frame by a checksum of its payload. */
  readonly checksum?: Checksum | undefined;
  /** Buffer for blocks with checksums, as long as the longest one. The writers of one thread share it. */
  readonly checksumBuffer?: AtomicBuffer | undefined;
  /** Whether to write hashes beside the segments, unless each frame has a checksum. */
  readonly recordHashes?: boolean;
  /** Called with errors that cannot be thrown to a caller, such as those when closing. */
  readonly errorHandler: ErrorHandler;
  /** Called with the bytes written and the time it took, and with the time of each sync, for the recorder's counters. */
  readonly onWritten?: ((bytes: number, timeNs: number) => void) | undefined;
}

/**
 * Writes blocks of frames, as they lie in a term buffer, to the segment files of one recording.
 *
 *     init() -> poll() until it returns true -> onBlock() while isReady, and poll() -> finish() -> close()
 *
 * `position` is the end of what is as durable as `fileSyncLevel` requires, and may be published. At level 0, that is
 * everything written. At higher levels, it moves when the device has a group of blocks; only `finish` waits for that.
 * If the process is killed, recovery discards the blocks after the last group as a whole: see `segment-note.ts`. An
 * error closes the writer.
 *
 * Used by one recording session, in its thread. Upstream: `io.aeron.archive.RecordingWriter`.
 */
export class RecordingWriter {
  readonly recordingId: number;
  readonly sums: SegmentSumsWriter | undefined;
  private readonly options: RecordingWriterOptions;
  private readonly platform: Platform;
  private readonly segmentLength: number;
  private readonly checksum: Checksum | undefined;
  private readonly checksumBuffer: AtomicBuffer | undefined;
  private readonly note: SegmentNoteWriter;
  /** undefined at sync level 0. */
  private readonly groups: GroupSync | undefined;
  private segmentBasePosition: number;
  private segmentOffset: number;
  private file: OpenFile | undefined;
  /** The file of the previous segment, until the device has the new one. */
  private previousFile: OpenFile | undefined;
  /** Whether the device may not have the file and its name yet. */
  private isOpening = false;
  private closed = false;
  /** The path of the file that has the mark of a failed writer. */
  private markedPath: string | undefined;

  constructor(options: RecordingWriterOptions) {
    const { startPosition, joinPosition, termBufferLength, segmentFileLength, fileSyncLevel, checksum } = options;
    this.options = options;
    this.platform = options.platform;
    this.note = new SegmentNoteWriter(options.platform.processes.bootId, checksum);
    this.recordingId = options.recordingId;
    this.segmentLength = segmentFileLength;
    this.groups =
      fileSyncLevel === 0
        ? undefined
        : new GroupSync({
            clock: options.platform.clock,
            segmentLength: segmentFileLength,
            syncsMetadata: fileSyncLevel > 1,
            note: this.note,
            onSynced: (timeNs) => options.onWritten?.(0, timeNs),
          });
    this.checksum = checksum;
    this.sums = options.recordHashes && checksum === undefined ? new SegmentSumsWriter(fileSyncLevel > 0) : undefined;
    this.checksumBuffer =
      checksum === undefined ? undefined : (options.checksumBuffer ?? AtomicBuffer.allocate(termBufferLength));
    this.segmentBasePosition = segmentFileBasePosition(
      startPosition,
      joinPosition,
      termBufferLength,
      segmentFileLength,
    );
    this.segmentOffset = joinPosition - this.segmentBasePosition;
    this.groups?.moveTo(this.segmentOffset);
  }

  /** Everything before this position may be acknowledged. */
  get position(): number {
    return this.segmentBasePosition + this.safeOffset;
  }

  /** The end of the data in the files, which may not be durable yet. */
  get writtenPosition(): number {
    return this.closed ? this.position : this.segmentBasePosition + this.segmentOffset;
  }

  get isClosed(): boolean {
    return this.closed;
  }

  /** Whether `onBlock` can take a block now; otherwise `poll` makes it so. */
  get isReady(): boolean {
    return !this.isOpening && this.segmentOffset < this.segmentLength && this.groups?.hasRoom !== false;
  }

  /**
   * Opens or creates the segment file for `position`. Data after `position` from an earlier recording, in this file or
   * later ones, is removed, so that it cannot reappear as part of this one.
   * @throws AeronError STORAGE_SPACE when the file system is full, GENERIC for other system errors
   */
  init(): void {
    try {
      const { archiveDir } = this.options;
      for (const basePosition of listSegments(this.platform.files, archiveDir, this.recordingId)) {
        if (basePosition > this.segmentBasePosition) {
          deleteSegment(this.platform.files, archiveDir, segmentFileName(this.recordingId, basePosition));
        }
      }
      this.openFile();
    } catch (error) {
      this.fail(error);
    }
    this.poll();
  }

  /**
   * Takes the next steps that need no waiting: begins to sync written data, and opens the next file when this one is
   * full. Returns whether all written data may be acknowledged, and the writer is ready for more.
   * @throws AeronError STORAGE_SPACE when the file system is full, GENERIC for other system errors
   */
  poll(): boolean {
    try {
      while (this.file !== undefined && (this.groups?.poll() ?? true)) {
        if (this.isOpening) {
          this.onOpened();
        }
        if (this.segmentOffset < this.segmentLength) {
          return true;
        }
        this.rollOver();
      }
      return this.file === undefined;
    } catch (error) {
      this.fail(error);
    }
  }

  /** Waits until all written data may be acknowledged. @throws AeronError as `poll` does */
  finish(): void {
    while (!this.poll()) {
      this.platform.park(LONGEST_PARK_NS);
    }
  }

  /**
   * Writes consecutive frames of a term: `length` bytes from `termOffset`. They are either all data frames, or a single
   * padding frame, of which only the header is written.
   * @throws AeronError STORAGE_SPACE when the file system is full, GENERIC for other system errors
   */
  onBlock(termBuffer: AtomicBuffer, termOffset: number, length: number): void {
    const startNs = this.platform.clock.nanoTime();
    try {
      const isPadding = FrameDescriptor.isPaddingFrame(termBuffer, termOffset);
      const dataLength = isPadding ? HEADER_LENGTH : length;
      let source = termBuffer;
      let sourceOffset = termOffset;
      if (this.checksumBuffer !== undefined && !isPadding) {
        source = this.checksumBuffer;
        sourceOffset = 0;
        source.putBytes(0, termBuffer, termOffset, dataLength);
        this.addChecksums(source, dataLength);
      }
      // Hash the block before it is written. If this process was paused and the driver has timed it out, the driver may
      // clean the term at any moment.
      this.sums?.add(source, sourceOffset, dataLength, length);
      if (this.groups === undefined) {
        this.writeVisibleAtOnce(source, sourceOffset, dataLength);
      } else {
        this.groups.write(source, sourceOffset, dataLength, length);
      }
      this.options.onWritten?.(dataLength, this.platform.clock.nanoTime() - startNs);
      this.segmentOffset += length;
    } catch (error) {
      this.fail(error);
    }
    this.poll();
  }

  /**
   * Lets `change` rewrite hashes, and continues with what it has left. It gets the end of the written data.
   * @throws what `change` throws; AeronError as `poll` does
   */
  withSumsClosed(change: (endPosition: number) => void): void {
    try {
      this.sums?.close();
      change(this.segmentBasePosition + this.segmentOffset);
    } finally {
      this.reopenSums();
    }
  }

  /** Writes the latest hashes, so that they survive a kill or a power cut. After a failure, they stay in memory. */
  flushSums(): void {
    try {
      this.sums?.flush();
      this.sums?.beginSync();
    } catch (error) {
      if (!(error instanceof PlatformError)) {
        throw error;
      }
    }
  }

  private reopenSums(): void {
    try {
      if (this.file !== undefined) {
        this.sums?.open(this.platform.files, this.file, this.segmentOffset);
      }
    } catch (error) {
      this.fail(error);
    }
  }

  /** Removes the note and closes the file. The recorded data stays. */
  close(): void {
    this.removeMark();
    if (!this.closed) {
      this.closed = true;
      this.closeFile(this.previousFile, this.segmentLength);
      this.closeFile(this.file, this.segmentLength);
      this.file = undefined;
      try {
        this.sums?.close();
      } catch (error) {
        this.options.errorHandler(error);
      }
    }
  }

  /** Closes the file, but leaves its note or mark for recovery. Called when the stop position could not be stored. */
  abandon(): void {
    this.file?.close();
    this.file = undefined;
    this.markedPath = undefined;
    this.close();
  }

  private removeMark(): void {
    const { markedPath, platform, segmentLength } = this;
    this.markedPath = undefined;
    try {
      if (markedPath !== undefined && platform.files.stat(markedPath)?.length === segmentLength + CUT_MARK_LENGTH) {
        withFile(platform.files, markedPath, 'r+', (file) => file.truncate(segmentLength));
      }
    } catch (error) {
      this.options.errorHandler(error);
    }
  }

  private get safeOffset(): number {
    return this.groups?.safeEnd ?? this.segmentOffset;
  }

  /**
   * Writes the length of the first frame last: before that, the file shows nothing of the block, and afterwards all of
   * it.
   */
  private writeVisibleAtOnce(source: AtomicBuffer, offset: number, dataLength: number): void {
    const { segmentOffset } = this;
    const file = this.file!;
    if (findEmptyPage(source, offset, dataLength, segmentOffset)) {
      this.noteLastFrame(source, offset, dataLength);
    }
    if (dataLength > LENGTH_FIELD_LENGTH) {
      file.write(
        source.u8,
        offset + LENGTH_FIELD_LENGTH,
        dataLength - LENGTH_FIELD_LENGTH,
        segmentOffset + LENGTH_FIELD_LENGTH,
      );
    }
    file.write(source.u8, offset, LENGTH_FIELD_LENGTH, segmentOffset);
  }

  /** Notes that a page of zeros is what the application sent, and not a page that was never written. */
  private noteLastFrame(source: AtomicBuffer, offset: number, length: number): void {
    let last = 0;
    let next = 0;
    while (next < length) {
      last = next;
      next += FrameDescriptor.alignFrameLength(FrameDescriptor.frameLength(source, offset + next));
    }
    const from = this.segmentOffset + last;
    const frameLength = length - last;
    const hash = hashBlock(source, offset + last, frameLength);
    this.note.write(this.file!, this.segmentLength, from, frameLength, from + frameLength, hash, false);
  }

  private addChecksums(buffer: AtomicBuffer, length: number): void {
    let offset = 0;
    while (offset < length) {
      const aligned = FrameDescriptor.alignFrameLength(FrameDescriptor.frameLength(buffer, offset));
      const value = this.checksum!.compute(buffer, offset + HEADER_LENGTH, aligned - HEADER_LENGTH);
      buffer.putInt32(offset + FrameDescriptor.SESSION_ID_OFFSET, value);
      offset += aligned;
    }
  }

  /** Opens the next file. `position` must have reached the end of this one: recovery looks only at the last file. */
  private rollOver(): void {
    this.previousFile = this.file;
    this.file = undefined;
    this.segmentBasePosition += this.segmentLength;
    this.segmentOffset = 0;
    this.groups?.moveTo(0);
    const path = this.path();
    if (this.platform.files.exists(path)) {
      throw new AeronError('GENERIC', `segment file already exists: ${path}`);
    }
    this.openFile();
  }

  private openFile(): void {
    const { files } = this.platform;
    const path = this.path();
    const file = files.open(path, files.exists(path) ? 'r+' : 'wx+');
    const { segmentOffset } = this;
    this.file = file;
    this.isOpening = true;
    if (this.sums === undefined) {
      files.remove(path + SUMS_SUFFIX);
    }
    if (file.length() > segmentOffset) {
      file.truncate(segmentOffset);
    }
    file.truncate(this.segmentLength + NOTE_LENGTH);
    this.sums?.open(files, file, segmentOffset);
    if (this.groups === undefined) {
      this.note.begin(segmentOffset);
      this.note.write(file, this.segmentLength, segmentOffset, 0, segmentOffset, 0, false);
    } else {
      this.groups.open(file);
    }
  }

  private onOpened(): void {
    if (this.groups !== undefined) {
      this.platform.files.syncDirectory(this.options.archiveDir);
    }
    this.isOpening = false;
    this.closeFile(this.previousFile, this.segmentLength);
    this.previousFile = undefined;
  }

  private path(): string {
    return segmentFilePath(this.options.archiveDir, this.recordingId, this.segmentBasePosition);
  }

  /** Removes data that was not acknowledged, if the system allows it; otherwise the note tells recovery about it. */
  private fail(error: unknown): never {
    const { file } = this;
    this.closed = true;
    this.file = undefined;
    this.markedPath = (file ?? this.previousFile)?.path;
    this.closeFile(this.previousFile, this.segmentLength);
    this.closeFile(file, this.safeOffset);
    this.sums?.abandon();
    throw this.toArchiveError(error);
  }

  /** Closes a file after removing its note and everything after `end`. */
  private closeFile(file: OpenFile | undefined, end: number): void {
    if (file === undefined) {
      return;
    }
    try {
      if (end < this.segmentLength) {
        file.truncate(end);
      }
      file.truncate(this.segmentLength + (file.path === this.markedPath ? CUT_MARK_LENGTH : 0));
    } catch (error) {
      this.options.errorHandler(error);
    } finally {
      file.close();
    }
  }

  private toArchiveError(error: unknown): unknown {
    if (!(error instanceof PlatformError)) {
      return error;
    }
    const { archiveDir, recordingId } = this.options;
    const what = `recording ${recordingId} was stopped at position ${this.position}: ${error.message}`;
    return error.isDiskFull
      ? new AeronError('STORAGE_SPACE', `${what}; free space on the file system of ${archiveDir} and extend it`, {
          cause: error,
        })
      : new AeronError('GENERIC', what, { cause: error });
  }
}
