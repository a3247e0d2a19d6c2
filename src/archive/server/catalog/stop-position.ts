import { AeronError, AtomicBuffer, type Checksum, withFile } from '../../../agrona/internal.ts';
import type { OpenFile, Platform } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../../protocol/internal.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { findFlippedBits, hashBlock } from '../segments/block-hash.ts';
import { hasEmptyPage, PAGE_LENGTH } from '../segments/frame-pages.ts';
import { findCutSegment, firstOffsetIn, segmentFileName, segmentFilePath } from '../segments/segment-files.ts';
import { CUT_MARK_LENGTH, hashOf, readSegmentNotes, type SegmentNote } from '../segments/segment-note.ts';
import { hasValidChecksum } from '../segments/segment-reader.ts';
import { SegmentScanner } from '../segments/segment-scanner.ts';

/** Default maximum length of a block: at most this much was being written when the process was killed. */
const MAX_BLOCK_LENGTH = 1024 * 1024;
/** The maximum number of zeros that recovery skips in search of further data. */
const LONGEST_HOLE = 64 * 1024;
const SECTOR_LENGTH: number = 512;

/** The part of a descriptor that recovery needs. */
export type RecoverableRecording = Omit<RecordingSummary, 'stopPosition' | 'mtuLength' | 'sessionId'>;

/** A position up to which a recording is known to have been synced. */
export interface SyncedPosition {
  readonly recordingId: number;
  readonly position: number;
}

export interface StopPositionOptions {
  readonly platform: Platform;
  readonly archiveDir: string;
  readonly checksum?: Checksum | undefined;
  /** A buffer of at least 64 KiB for reading. */
  readonly buffer?: AtomicBuffer | undefined;
  /**
   * Called when a whole page of the last frame is zeros and the file has no note about it. Returns true when the frame
   * is to count as torn, false when it is complete. May throw instead.
   */
  readonly isTornStraddle: (path: string) => boolean;
  /**
   * - 'recover', the default: the recording was never stopped. Everything up to its end is synced to the device, so
   *   that the stop position can be stored. Then `cutAfterStop` removes the rest.
   * - 'verify': checks a recording. Only what a note or `isTornStraddle` declares torn is cut off.
   * - 'look': cuts nothing off.
   */
  readonly purpose?: 'recover' | 'verify' | 'look';
  /** Whether the machine has run on since the archive ended, so that a segment file that is missing or short was damaged. */
  readonly isAsWritten?: boolean | undefined;
  readonly syncedPosition?: SyncedPosition | undefined;
}

export interface RecoveredEnd {
  readonly stopPosition: number;
  /**
   * The reason why recovery discards data that may have been acknowledged; undefined when it discards none. At sync
   * level 0, all data may have been acknowledged.
   */
  readonly torn: string | undefined;
}

/**
 * Finds the stop position of a recording whose archive ended without storing it: the end of the last complete frame in
 * its last segment file.
 *
 *     last frame by its headers -> contents of the note -> checksums of the last blocks -> pages of zeros
 *
 * Only a crash of the machine can lose a part of what was written. If the machine has been running ever since, or the
 * bytes were synced to the device, invalid data means damage: the recording is refused instead of being truncated.
 *
 * Upstream: `Catalog.computeStopPosition`.
 * @throws AeronError DAMAGED_RECORDING when the file does not contain what was written; PlatformError; whatever
 * `isTornStraddle` throws
 */
export function recoverStopPosition(
  recording: RecoverableRecording,
  segments: readonly number[],
  options: StopPositionOptions,
): RecoveredEnd {
  const { startPosition } = recording;
  const { purpose = 'recover' } = options;
  if (options.isAsWritten === true) {
    refuseCutEnd(recording, segments, options);
  }
  const basePosition = segments.at(-1);
  if (basePosition === undefined) {
    return { stopPosition: startPosition, torn: undefined };
  }
  const path = segmentFilePath(options.archiveDir, recording.recordingId, basePosition);
  return withFile(options.platform.files, path, purpose === 'look' ? 'r' : 'r+', (file) => {
    const search = new EndSearch(recording, basePosition, firstOffsetIn(recording, basePosition), file, options);
    const end = search.run();
    if (purpose === 'recover') {
      file.sync(true);
      // The archive may have been killed just after it had created the file.
      options.platform.files.syncDirectory(options.archiveDir);
    } else if (purpose === 'verify' && search.isSurelyTorn) {
      cutAfter(file, end, recording.segmentFileLength);
    }
    return { stopPosition: Math.max(basePosition + end, startPosition), torn: search.torn };
  });
}

function refuseCutEnd(
  recording: RecoverableRecording,
  segments: readonly number[],
  { archiveDir, platform }: StopPositionOptions,
): void {
  const { recordingId } = recording;
  const cut = findCutSegment(platform.files, archiveDir, recording, segments);
  if (cut !== undefined) {
    throw new AeronError(
      'DAMAGED_RECORDING',
      `recording ${recordingId} has lost its end: ${cut} is missing, or was cut; restore the file, or run ` +
        `'aeron archive-tool ${archiveDir} verify ${recordingId}' to continue with what is left`,
    );
  }
}

/**
 * Removes everything after the stop position, so that it cannot reappear, and the notes, which recovery needs until the
 * stop position is stored. The last two files may have notes: the archive may have been killed between creating the last
 * file and closing the one before.
 * @throws PlatformError
 */
export function cutAfterStop(
  { recordingId, segmentFileLength }: RecoverableRecording,
  segments: readonly number[],
  stopPosition: number,
  { platform: { files }, archiveDir }: Pick<StopPositionOptions, 'platform' | 'archiveDir'>,
): void {
  for (const basePosition of segments.slice(-2)) {
    const path = segmentFilePath(archiveDir, recordingId, basePosition);
    const end = Math.min(stopPosition - basePosition, segmentFileLength);
    if (end === segmentFileLength && files.stat(path)!.length <= segmentFileLength) {
      continue;
    }
    withFile(files, path, 'r+', (file) => cutAfter(file, end, segmentFileLength));
  }
}

/**
 * Removes everything after an offset of a segment file and restores the length of a segment. Leaves the file alone when
 * there is nothing to remove.
 * @throws PlatformError
 */
function cutAfter(file: OpenFile, offset: number, segmentLength: number): void {
  const length = file.length();
  if (length === segmentLength && isZeroFrom(file, offset, length)) {
    return;
  }
  if (length > offset) {
    file.truncate(offset);
  }
  file.truncate(segmentLength);
  file.sync(true);
}

class EndSearch {
  torn: string | undefined;
  /** Whether a note or `isTornStraddle` says that the end is torn. */
  isSurelyTorn = false;
  private readonly recording: RecoverableRecording;
  private readonly basePosition: number;
  private readonly start: number;
  private readonly file: OpenFile;
  private readonly options: StopPositionOptions;
  private readonly scanner: SegmentScanner;
  private readonly notes: readonly SegmentNote[];
  /** The newest note. */
  private readonly note: SegmentNote | undefined;

  constructor(
    recording: RecoverableRecording,
    basePosition: number,
    start: number,
    file: OpenFile,
    options: StopPositionOptions,
  ) {
    const { segmentFileLength } = recording;
    this.recording = recording;
    this.basePosition = basePosition;
    this.start = start;
    this.file = file;
    this.options = options;
    const limit = Math.min(file.length(), segmentFileLength);
    this.scanner = new SegmentScanner(file, basePosition, limit, recording, options.buffer);
    this.notes = readSegmentNotes(file, segmentFileLength, options.platform.processes.bootId);
    this.note = this.notes[0];
  }

  /** Returns the offset in the file at which the recording ends. */
  run(): number {
    const { note } = this;
    const { checksum, purpose = 'recover' } = this.options;
    const walked = this.walk();
    const end = note?.isSynced === true ? this.endByNote(walked.end, note) : walked.end;
    if (checksum !== undefined && purpose === 'recover' && this.hasChecksums(checksum)) {
      return this.endByChecksums(end, checksum);
    }
    return note?.isSynced === true || walked.lastLength === 0
      ? end
      : this.endByPages(end, end - walked.lastLength, walked.lastStored);
  }

  /**
   * Whether everything up to the last visible frame was written: a block becomes visible as a whole, and the machine
   * has not stopped since.
   */
  private get isAllWritten(): boolean {
    return this.note?.isSynced === false && this.note.isOfThisBoot;
  }

  /** Whether the frames have checksums. The recording may be older than the archive's checksum option. */
  private hasChecksums({ name }: Checksum): boolean {
    return this.note === undefined || this.note.checksumHash === hashOf(name);
  }

  private walk(): { end: number; lastLength: number; lastStored: number } {
    const { scanner } = this;
    let lastLength = 0;
    let lastStored = 0;
    scanner.seek(this.start);
    while (scanner.next()) {
      lastLength = scanner.alignedLength;
      lastStored = scanner.storedLength;
    }
    const end = scanner.offset;
    if (scanner.hasGarbage) {
      const isCovered = this.note?.isSynced === true && end >= this.note.from;
      if (this.isAllWritten) {
        this.throwDamaged(end, 'there is no valid frame, although one was written');
      }
      if (!isCovered && scanner.findFrameAfter(end + FrameDescriptor.FRAME_ALIGNMENT)) {
        this.throwDamaged(end, 'there is no valid frame, although others follow');
      }
      this.torn = 'a frame was cut short';
    } else if (this.isAllWritten && this.isHole(end)) {
      this.throwDamaged(end, 'there are zeros, although data follows');
    }
    return { end, lastLength, lastStored };
  }

  /**
   * Whether data follows although no frame starts here. A block that was being written may lack its end and the length of its
   * first frame, but not the whole header.
   */
  private isHole(offset: number): boolean {
    const { segmentFileLength } = this.recording;
    const isZeroFor = (length: number) => isZeroFrom(this.file, offset, Math.min(offset + length, segmentFileLength));
    return isZeroFor(DataHeaderFlyweight.HEADER_LENGTH) && !isZeroFor(LONGEST_HOLE);
  }

  /** Everything before the last group of blocks was synced to the device; the group counts when it is complete. */
  private endByNote(walkedEnd: number, note: SegmentNote): number {
    // A group that was partly erased has lost its hash, but only synced data is erased.
    const isErased = note.from < this.start;
    const syncedEnd = isErased ? note.end : note.from;
    if (walkedEnd < syncedEnd) {
      this.throwDamaged(walkedEnd, `the recording was on the device up to ${this.basePosition + syncedEnd}`);
    }
    // Whatever follows the group was not acknowledged.
    this.torn = undefined;
    if (isErased || this.isWhole(note)) {
      this.isSurelyTorn = walkedEnd > note.end;
      return note.end;
    }
    const { recordingId, position = 0 } = this.options.syncedPosition ?? {};
    const wasSynced = recordingId === this.recording.recordingId && position > this.basePosition + note.from;
    if (((note.isOfThisBoot || wasSynced) && this.isWrittenToItsEnd(note)) || this.#hasFlippedBit(note)) {
      this.throwDamaged(note.from, 'the last blocks are not what was written');
    }
    if (note.isOfThisBoot) {
      this.torn = 'the device has refused the last blocks';
    }
    this.isSurelyTorn = true;
    return note.from;
  }

  /**
   * Returns the offset of the first frame with a wrong checksum among those that may not have reached the device;
   * `end` when there is none.
   */
  private endByChecksums(end: number, checksum: Checksum): number {
    const { scanner } = this;
    scanner.seek(Math.max(this.note?.begin ?? 0, this.start));
    while (scanner.offset + scanner.alignedLength < end && scanner.next()) {
      if (scanner.isPadding || scanner.offset < end - MAX_BLOCK_LENGTH) {
        continue;
      }
      const { buffer, bufferOffset, alignedLength, offset } = scanner;
      if (!hasValidChecksum(checksum, buffer, bufferOffset, alignedLength)) {
        const what = 'the checksum of a frame is wrong';
        if (this.note?.isSynced === true || this.isAllWritten) {
          this.throwDamaged(offset, what);
        }
        this.torn = what;
        return offset;
      }
    }
    return end;
  }

  private endByPages(end: number, lastOffset: number, storedLength: number): number {
    const { scanner, note, notes } = this;
    scanner.seek(lastOffset);
    scanner.next();
    if (
      !hasEmptyPage(scanner.buffer, scanner.bufferOffset, storedLength, lastOffset) ||
      this.isLastFrameSound(storedLength)
    ) {
      return end;
    }
    // A note about the frame after this one was written when this one was complete; a note about this frame has its
    // hash.
    const isKnown = notes.some((each) => each.from >= end || (each.from === lastOffset && this.isWhole(each)));
    const isCutByWriter = this.file.length() === this.recording.segmentFileLength + CUT_MARK_LENGTH;
    if (isKnown || isCutByWriter || (note === undefined && !this.options.isTornStraddle(this.file.path))) {
      return end;
    }
    if (this.isAllWritten) {
      this.throwDamaged(lastOffset, 'a page of the last frame has only zeros');
    }
    this.torn = 'a page of the last frame was not written';
    this.isSurelyTorn = true;
    return lastOffset;
  }

  private isLastFrameSound(storedLength: number): boolean {
    const { checksum } = this.options;
    const { buffer, bufferOffset, isPadding } = this.scanner;
    return checksum !== undefined && !isPadding && hasValidChecksum(checksum, buffer, bufferOffset, storedLength);
  }

  private isWhole(note: SegmentNote): boolean {
    const { from, length, hash } = note;
    const bytes = AtomicBuffer.allocate(length);
    return this.file.read(bytes.u8, 0, length, from) === length && hashBlock(bytes, 0, length) === hash;
  }

  /**
   * Whether the blocks were written completely, and one bit has changed since. A power cut leaves zeros instead: in a whole sector, or
   * in the rest of one.
   */
  #hasFlippedBit({ from, length, hash }: SegmentNote): boolean {
    const bytes = AtomicBuffer.allocate(length);
    this.file.read(bytes.u8, 0, length, from);
    const sectorEnd = (at: number): number => at + SECTOR_LENGTH - ((from + at) % SECTOR_LENGTH);
    const isEmptyFrom = (at: number): boolean => bytes.u8.subarray(at, sectorEnd(at)).every((byte) => byte === 0);
    for (let at = sectorEnd(0); at + SECTOR_LENGTH <= length; at += SECTOR_LENGTH) {
      if (isEmptyFrom(at)) {
        return false;
      }
    }
    const offsets = findFlippedBits(bytes, hash);
    return offsets.length > 0 && !offsets.some(isEmptyFrom);
  }

  /**
   * Whether the last page of the blocks was written. The system may drop pages that the device has refused.
   */
  private isWrittenToItsEnd({ from, length }: SegmentNote): boolean {
    const end = from + length;
    const lastPage = end - 1 - ((end - 1) % PAGE_LENGTH);
    return !isZeroFrom(this.file, Math.max(from, lastPage), end);
  }

  private throwDamaged(offset: number, what: string): never {
    const { recordingId } = this.recording;
    const name = segmentFileName(recordingId, this.basePosition);
    throw new AeronError(
      'DAMAGED_RECORDING',
      `recording ${recordingId} is damaged at offset ${offset} of ${name}: ${what}; restore the file, or run ` +
        `'aeron archive-tool ${this.options.archiveDir} verify ${recordingId}' to see what is intact`,
    );
  }
}

function isZeroFrom(file: OpenFile, offset: number, end: number): boolean {
  const words = new Int32Array(16 * 1024);
  const bytes = new Uint8Array(words.buffer);
  for (let at = offset; at < end; at += bytes.length) {
    const length = file.read(bytes, 0, Math.min(bytes.length, end - at), at);
    // Frames, and therefore what follows them, begin and end at multiples of 4.
    for (let i = 0; i < length >>> 2; i++) {
      if (words[i] !== 0) {
        return false;
      }
    }
  }
  return true;
}
