import { AtomicBuffer } from '../../agrona/internal.ts';
import { AeronError, type OpenFile, type Platform } from '../../platform/mod.ts';
import {
  checkEntry,
  decodeEntry,
  ENTRY_TYPE_OFFSET,
  type Entry,
  encodeEntry,
  INVALID_FLAG,
  LOG_POSITION_OFFSET,
  MAX_ENTRY_LENGTH,
  RECORD_ALIGNMENT,
} from './recording-log-entry.ts';

/** The unit in which a device writes, in bytes. */
const SECTOR_LENGTH = 512;

/** The file of a recording log. Entries are appended; later only two of their fields are written again. */
export class RecordingLogFile {
  readonly path: string;
  /** The number of entries in the file, including removed ones. */
  nextEntryIndex = 0;
  private readonly file: OpenFile;
  private readonly scratch = AtomicBuffer.allocate(MAX_ENTRY_LENGTH);
  /** undefined for a file that is only read. */
  readonly #environment: Platform['environment'] | undefined;
  private endPosition = 0;
  /**
   * Whether a sync may have failed since the data was written, in this process or an earlier one. The next sync would
   * skip that data, so it has to be written again.
   */
  private isInDoubt = true;

  /**
   * @param mode 'create' makes the file if there is none
   * @throws PlatformError ENOENT when there is no file
   */
  constructor(platform: Platform, directory: string, fileName: string, mode: 'create' | 'r+' | 'r') {
    this.path = `${directory}/${fileName}`;
    this.#environment = mode === 'r' ? undefined : platform.environment;
    const isNew = mode === 'create' && !platform.files.exists(this.path);
    this.file = platform.files.open(this.path, isNew ? 'wx+' : mode === 'r' ? 'r' : 'r+');
    if (isNew) {
      platform.files.syncDirectory(directory);
    }
  }

  /**
   * Reads all entries in the order of the file. An entry at the end that a crash left incomplete is skipped, and the next
   * one overwrites it. A flipped bit is corrected.
   * @throws AeronError INVALID_RECORDING_LOG when the file is damaged elsewhere
   */
  readAll(): Entry[] {
    const length = this.file.length();
    const content = AtomicBuffer.allocate(length);
    this.file.read(content.u8, 0, length, 0);
    const entries: Entry[] = [];
    this.nextEntryIndex = 0;
    this.endPosition = 0;
    while (this.endPosition < length) {
      const check = checkEntry(content, this.endPosition);
      if (check === 'corrected') {
        this.#onCorrected(content);
      }
      const decoded = decodeEntry(content, this.endPosition, this.nextEntryIndex);
      if (check === 'damaged') {
        throw this.#damaged(decoded.kind === 'torn' ? decoded.why : 'its checksum is wrong');
      }
      if (decoded.kind === 'torn') {
        this.checkTorn(content, decoded.why);
        break;
      }
      if (decoded.kind === 'entry') {
        entries.push(decoded.entry);
      }
      this.endPosition += decoded.length;
      this.nextEntryIndex++;
    }
    return entries;
  }

  /** Writes an entry after all others, and returns it with its position. */
  append(fields: Omit<Entry, 'filePosition' | 'entryIndex'>): Entry {
    const entry: Entry = { ...fields, filePosition: this.endPosition, entryIndex: this.nextEntryIndex };
    const length = encodeEntry(entry, this.scratch);
    if (this.file.length() > this.endPosition) {
      this.file.truncate(this.endPosition);
    }
    this.file.write(this.scratch.u8, 0, length, this.endPosition);
    this.endPosition += length;
    this.nextEntryIndex++;
    return entry;
  }

  /** Writes an entry over the one at its position, which has the same length. */
  overwrite(entry: Entry): void {
    this.file.write(this.scratch.u8, 0, encodeEntry(entry, this.scratch), entry.filePosition);
  }

  writeLogPosition({ filePosition }: Entry, logPosition: number): void {
    this.scratch.putInt64(0, logPosition);
    this.file.write(this.scratch.u8, 0, 8, filePosition + LOG_POSITION_OFFSET);
  }

  writeInvalid({ filePosition, type }: Entry): void {
    this.scratch.putInt32(0, type | INVALID_FLAG);
    this.file.write(this.scratch.u8, 0, 4, filePosition + ENTRY_TYPE_OFFSET);
  }

  /** Syncs the file to the device. @throws PlatformError EIO, after which the next call writes the whole file again */
  sync(metadata: boolean): void {
    if (this.isInDoubt) {
      const content = new Uint8Array(this.endPosition);
      this.file.read(content, 0, content.length, 0);
      this.file.write(content, 0, content.length, 0);
    }
    this.isInDoubt = true;
    this.file.sync(metadata);
    this.isInDoubt = false;
  }

  close(): void {
    this.file.close();
  }

  #onCorrected(content: AtomicBuffer): void {
    if (this.#environment !== undefined) {
      this.file.write(content.u8, this.endPosition, RECORD_ALIGNMENT, this.endPosition);
      this.#environment.warn(
        `a bit had flipped in entry ${this.nextEntryIndex} of ${this.path}, and was corrected. Check the disk and the memory of this machine`,
      );
    }
  }

  /**
   * Checks that a crash can have caused an incomplete entry. After a crash, whole sectors may be missing, or a sector
   * may end with zeros. An unreadable entry that is followed by data in the same sector has another cause: the file is
   * damaged.
   */
  private checkTorn(content: AtomicBuffer, why: string): void {
    const sectorEnd = (Math.floor(this.endPosition / SECTOR_LENGTH) + 1) * SECTOR_LENGTH;
    const rest = content.u8.subarray(this.endPosition + RECORD_ALIGNMENT, sectorEnd);
    if (rest.some((byte) => byte !== 0)) {
      throw this.#damaged(why);
    }
  }

  #damaged(why: string): AeronError {
    // No member rebuilds the file of an old log that was set aside.
    const advice = /[\\/]replaced[\\/]/.test(this.path)
      ? 'keep the file, and read the `.rec` files of this old log with `aeron segment-inspector`'
      : 'delete the file, which the member then rebuilds from its archive';
    return new AeronError(
      'INVALID_RECORDING_LOG',
      `entry ${this.nextEntryIndex} at ${this.endPosition} of ${this.path} is damaged: ${why}; ${advice}`,
    );
  }
}

/**
 * Replaces a recording log by one with the given entries in the given order, or removes it when there are none. A crash
 * leaves either the old file or the new one.
 */
export function rewriteRecordingLog(
  platform: Platform,
  directory: string,
  fileName: string,
  entries: readonly Omit<Entry, 'filePosition' | 'entryIndex'>[],
): void {
  const path = `${directory}/${fileName}`;
  if (entries.length === 0) {
    platform.files.remove(path);
  } else {
    const temporaryName = `${fileName}.tmp`;
    platform.files.remove(`${directory}/${temporaryName}`);
    const file = new RecordingLogFile(platform, directory, temporaryName, 'create');
    try {
      for (const entry of entries) {
        file.append(entry);
      }
      file.sync(true);
    } finally {
      file.close();
    }
    platform.files.rename(`${directory}/${temporaryName}`, path);
  }
  platform.files.syncDirectory(directory);
}
