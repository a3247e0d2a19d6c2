import { AtomicBuffer, crc32c } from '../../../agrona/internal.ts';
import { type FileSystem, type OpenFile, PlatformError } from '../../../platform/mod.ts';

/*
 * The changes to the catalog that may be in progress. They are written to this file before the catalog itself is
 * changed, and synced to the device when the catalog's sync level is above 0. After a crash they are applied again. The
 * space of the file is allocated in advance, so that a recording can be stopped on a full disk.
 *
 *     | record, up to the next multiple of 64 KiB | record | ...
 *
 *      0   int32   magic
 *      4   int32   length of the ranges
 *      8   int32   CRC-32C of the ranges
 *     12   int32   sequence number; the complete record with the highest one is valid
 *     16   ranges: int32 offset, int32 length, bytes before, bytes after, padded to a multiple of 8; ...
 *
 * A record never overwrites the last complete one. It lists everything that remains to be done, including what earlier
 * records listed; without ranges, nothing remains.
 *
 * Another archive, which does not know this file, may have used the directory in the meantime. Changes are therefore
 * applied again only if each affected byte of the catalog still has its old or its new value. Changes that failed are
 * repeated in the next record and may affect the same bytes as its own; the ranges then describe successive states of
 * these bytes.
 */
const MAGIC = 0x6c6a_7263;
const HEADER_LENGTH = 16;
const RANGE_HEADER_LENGTH = 8;
const PLACE_LENGTH = 64 * 1024;
const RESERVED_LENGTH = 2 * PLACE_LENGTH;
export const CATALOG_JOURNAL_NAME = 'archive.catalog.journal';

/** Bytes at an offset of the catalog, before and after a change. */
export interface CatalogChange {
  readonly offset: number;
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

/** A complete record: its place in the file and its contents. */
interface JournalRecord {
  readonly offset: number;
  readonly end: number;
  readonly sequence: number;
  readonly changes: CatalogChange[];
}

const NO_RECORD: JournalRecord = { offset: 0, end: 0, sequence: 0, changes: [] };

export class CatalogJournal {
  private readonly file: OpenFile;
  private readonly isSynced: boolean;
  /** The valid record. */
  private last: JournalRecord;
  private deferredReserve: (() => void) | undefined;

  private constructor(file: OpenFile, isSynced: boolean) {
    this.file = file;
    this.isSynced = isSynced;
    this.last = findLastRecord(file);
  }

  /** Opens or creates the file and allocates its space. On a full disk, that is left to the first write. @throws PlatformError */
  static open(files: FileSystem, archiveDir: string, isSynced: boolean): CatalogJournal {
    const path = `${archiveDir}/${CATALOG_JOURNAL_NAME}`;
    const file = files.open(path, files.exists(path) ? 'r+' : 'wx+');
    try {
      const journal = new CatalogJournal(file, isSynced);
      if (file.length() < RESERVED_LENGTH) {
        journal.reserveOrDefer(() => {
          file.allocate(0, RESERVED_LENGTH);
          file.sync(true);
          files.syncDirectory(archiveDir);
        });
      }
      return journal;
    } catch (error) {
      file.close();
      throw error;
    }
  }

  private reserveOrDefer(reserve: () => void): void {
    try {
      reserve();
    } catch (error) {
      if (!(error instanceof PlatformError && error.isDiskFull)) {
        throw error;
      }
      this.deferredReserve = reserve;
    }
  }

  /** The changes that were in progress. */
  get changes(): readonly CatalogChange[] {
    return this.last.changes;
  }

  /**
   * Records all changes that remain to be done; an empty array when there are none. If it fails, the previous record
   * stays valid.
   * @throws PlatformError
   */
  write(changes: readonly CatalogChange[]): void {
    this.deferredReserve?.();
    this.deferredReserve = undefined;
    const rangesLength = changes.reduce((length, change) => length + rangeLength(change), 0);
    const record = AtomicBuffer.allocate(HEADER_LENGTH + rangesLength);
    let offset = HEADER_LENGTH;
    for (const change of changes) {
      const { length } = change.after;
      record.putInt32(offset, change.offset);
      record.putInt32(offset + 4, length);
      record.putBytes(offset + RANGE_HEADER_LENGTH, change.before, 0, length);
      record.putBytes(offset + RANGE_HEADER_LENGTH + length, change.after, 0, length);
      offset += rangeLength(change);
    }
    const sequence = this.last.sequence + 1;
    record.putInt32(0, MAGIC);
    record.putInt32(4, rangesLength);
    record.putInt32(8, crc32c().compute(record, HEADER_LENGTH, rangesLength));
    record.putInt32(12, sequence);
    const place = record.capacity <= this.last.offset ? 0 : placeFrom(this.last.end);
    this.file.write(record.u8, 0, record.capacity, place);
    if (this.isSynced) {
      this.file.sync(true);
    }
    this.last = { offset: place, end: place + record.capacity, sequence, changes: [...changes] };
  }

  /** Records that nothing remains to be done, and syncs that at any sync level. @throws PlatformError */
  clear(): void {
    this.write([]);
    if (!this.isSynced) {
      this.file.sync(true);
    }
  }

  close(): void {
    this.file.close();
  }
}

/** Whether a crash during these changes could have left this value in the byte at an offset of the catalog. */
export function couldBe(changes: readonly CatalogChange[], offset: number, byte: number): boolean {
  return changes.some(
    ({ offset: start, before, after }) => byte === before[offset - start] || byte === after[offset - start],
  );
}

function placeFrom(end: number): number {
  return Math.ceil(end / PLACE_LENGTH) * PLACE_LENGTH;
}

function findLastRecord(file: OpenFile): JournalRecord {
  const bytes = AtomicBuffer.allocate(file.length());
  file.read(bytes.u8, 0, bytes.capacity, 0);
  let last = NO_RECORD;
  for (let offset = 0; offset + HEADER_LENGTH <= bytes.capacity; offset += PLACE_LENGTH) {
    const rangesLength = bytes.getInt32(offset + 4);
    const from = offset + HEADER_LENGTH;
    const end = from + rangesLength;
    const sequence = bytes.getInt32(offset + 12);
    const isWhole =
      bytes.getInt32(offset) === MAGIC &&
      rangesLength >= 0 &&
      end <= bytes.capacity &&
      crc32c().compute(bytes, from, rangesLength) === bytes.getInt32(offset + 8);
    if (isWhole && (last === NO_RECORD || sequence > last.sequence)) {
      last = { offset, end, sequence, changes: parseRanges(bytes, from, end) };
    }
  }
  return last;
}

function parseRanges(record: AtomicBuffer, start: number, end: number): CatalogChange[] {
  const changes: CatalogChange[] = [];
  let offset = start;
  while (offset < end) {
    const length = record.getInt32(offset + 4);
    const from = offset + RANGE_HEADER_LENGTH;
    const change = {
      offset: record.getInt32(offset),
      before: record.copyBytes(from, length),
      after: record.copyBytes(from + length, length),
    };
    changes.push(change);
    offset += rangeLength(change);
  }
  return changes;
}

function rangeLength({ after }: CatalogChange): number {
  return (RANGE_HEADER_LENGTH + 2 * after.length + 7) & -8;
}
