import { AtomicBuffer, withFile } from '../../../agrona/internal.ts';
import type { FileSystem, OpenFile } from '../../../platform/mod.ts';
import { CATALOG_JOURNAL_NAME, type CatalogChange, CatalogJournal, couldBe } from './catalog-journal.ts';

export const CATALOG_FILE_NAME = 'archive.catalog';
/** The name of a rewritten catalog until it replaces the old one. */
const CATALOG_UPDATE_NAME = `${CATALOG_FILE_NAME}.updated`;
const MIN_IMAGE_LENGTH = 64 * 1024;
/**
 * The offset of 4 bytes that upstream's header does not use. They hold the sum of all other bytes: see
 * `CatalogFile.hasSum`.
 */
const SUM_OFFSET = 20;
const SUM_LENGTH = 4;

/** Advice for a catalog that cannot be read. */
export const CATALOG_ADVICE =
  'for a standalone archive, restore the file from a backup; on a member of a cluster, you can delete the file, and the ' +
  'member copies its log from the others';

/** Options for opening or creating the file of a catalog. */
export interface CatalogFileOptions {
  readonly files: FileSystem;
  readonly archiveDir: string;
  /**
   * 'own' for the archive itself; 'repair' for a tool that writes, possibly while the archive runs; 'read' for any
   * reader.
   */
  readonly mode: 'own' | 'repair' | 'read';
  /**
   * 0: the operating system decides when to write. 1 and 2: every change is synced to the device before the call
   * returns.
   */
  readonly syncLevel: number;
}

/**
 * The bytes of a catalog: an image in memory for reading, and the file, which is updated with each change. The file is
 * not memory-mapped, so that a full disk causes an error instead of a signal, and so that the order of writes is known.
 *
 * Each change is applied to the file as a whole or not at all, wherever the process or the machine stops (see
 * `catalog-journal.ts`).
 */
export class CatalogFile {
  /** Length of the file in bytes. The image may cover only the beginning. */
  length: number;
  image: AtomicBuffer;
  private readonly options: CatalogFileOptions;
  private readonly path: string;
  private file: OpenFile;
  private journal: CatalogJournal | undefined;
  /**
   * Changes in the image that the file may lack, because writing or syncing them failed. The next change writes them.
   */
  private unwritten: CatalogChange[] = [];
  /** Changes written since the file was last synced. */
  private unsynced: CatalogChange[] = [];
  /** Number of bytes of the file that the image covers. */
  private loaded = 0;
  /** Whether a rewritten file has the name of the catalog, and `finishReplacing` has not succeeded since. */
  private isReplacing = false;

  private constructor(options: CatalogFileOptions, file: OpenFile) {
    this.options = options;
    this.path = pathOf(options, CATALOG_FILE_NAME);
    this.file = file;
    this.length = file.length();
    this.image = AtomicBuffer.allocate(MIN_IMAGE_LENGTH);
  }

  /** Creates a catalog of `length` bytes that begins with `content`, as a whole or not at all. @throws PlatformError */
  static create(options: CatalogFileOptions, content: Uint8Array, length: number): void {
    replace(options, content, length);
    options.files.syncDirectory(options.archiveDir);
  }

  /**
   * Opens an existing catalog and, when it is writable, completes the changes that a crash interrupted.
   * @throws PlatformError
   */
  static open(options: CatalogFileOptions): CatalogFile {
    const { files, archiveDir, mode } = options;
    const path = pathOf(options, CATALOG_FILE_NAME);
    const catalog = new CatalogFile(options, files.open(path, mode === 'read' ? 'r' : 'r+'));
    try {
      if (mode === 'own') {
        files.remove(pathOf(options, CATALOG_UPDATE_NAME));
      }
      if (mode === 'own' || (mode === 'repair' && files.exists(`${archiveDir}/${CATALOG_JOURNAL_NAME}`))) {
        catalog.journal = CatalogJournal.open(files, archiveDir, options.syncLevel > 0);
        catalog.redo(catalog.journal.changes);
      }
      catalog.load(MIN_IMAGE_LENGTH);
    } catch (error) {
      catalog.file.close();
      catalog.journal?.close();
      throw error;
    }
    return catalog;
  }

  /**
   * Loads at least `length` bytes of the file into the image; returns false when the file is shorter.
   * @throws PlatformError
   */
  load(length: number): boolean {
    if (length > this.length) {
      return false;
    }
    if (this.loaded < length) {
      const wanted = Math.min(this.length, Math.max(length, MIN_IMAGE_LENGTH, 2 * this.loaded));
      this.extendImage(wanted);
      this.file.read(this.image.u8, this.loaded, wanted - this.loaded, this.loaded);
      this.loaded = wanted;
    }
    return true;
  }

  /**
   * Changes bytes in the image and in the file. When writing fails and `isForced` is set, the image keeps the change,
   * and the next change writes it to the file as well. Otherwise both are reverted. If the last of the changes is at the end, where
   * the file had zeros, that is cut off and extended again.
   * @throws PlatformError
   */
  change(changes: readonly { readonly offset: number; readonly after: Uint8Array }[], isForced: boolean): void {
    for (const { offset, after } of changes) {
      this.load(Math.min(this.length, offset + after.length));
      this.extendImage(offset + after.length);
    }
    const ranges = changes.map(({ offset, after }) => ({
      offset,
      after,
      before: this.image.copyBytes(offset, after.length),
    }));
    const sum = this.image.getInt32(SUM_OFFSET);
    if (sum !== 0) {
      const after = ranges.reduce(
        (total, range) => total + sumOf(range.after, range.offset) - sumOf(range.before, range.offset),
        sum,
      );
      ranges.unshift({ offset: SUM_OFFSET, before: bytesOfInt32(sum), after: bytesOfInt32(after) });
    }
    this.applyToImage(ranges, 'after');
    try {
      this.writeRanges(ranges);
    } catch (error) {
      this.unwritten.push(...ranges);
      if (!isForced) {
        this.applyToImage(ranges, 'before');
        const { offset: lastOffset, before } = ranges.at(-1)!;
        const isAppended = isZero(before);
        // The failed change may have reached the file. If the journal did not list it, recovery would take the file for
        // that of another archive.
        const overwritten = isAppended ? ranges.slice(0, -1) : ranges;
        this.unwritten.push(...overwritten.map(({ offset, after }) => ({ offset, before: after, after })));
        this.undo(isAppended ? lastOffset : this.length);
      }
      throw error;
    }
  }

  /**
   * Whether the first `usedLength` bytes match the stored sum. Every change by this package updates the sum. Upstream's
   * archive and tools do not know it, so a mismatch shows that they have changed something.
   */
  hasSum(usedLength: number): boolean {
    const sum = this.image.getInt32(SUM_OFFSET);
    return sum !== 0 && sum === sumOfAll(this.image.u8.subarray(0, usedLength));
  }

  /** Stores the sum in the header. Only then does `change` keep it up to date. @throws PlatformError */
  beginSum(usedLength: number): void {
    const sum = sumOfAll(this.image.u8.subarray(0, usedLength));
    this.change([{ offset: SUM_OFFSET, after: bytesOfInt32(sum) }], true);
  }

  /** Whether the first bytes of the file equal the image. A tool may have changed them while the archive runs. @throws PlatformError */
  isAsLoaded(usedLength: number): boolean {
    this.finishReplacing();
    const { u8 } = this.image;
    const part = new Uint8Array(MIN_IMAGE_LENGTH);
    for (let offset = 0; offset < usedLength; offset += part.length) {
      const length = Math.min(part.length, usedLength - offset);
      this.file.read(part, 0, length, offset);
      for (let i = 0; i < length; i++) {
        if (part[i] !== u8[offset + i]) {
          return false;
        }
      }
    }
    return true;
  }

  /** Extends the file to `length` bytes. @throws PlatformError */
  grow(length: number): void {
    this.finishReplacing();
    this.file.truncate(length);
    if (this.options.syncLevel > 0) {
      this.file.sync(true);
    }
    this.length = length;
  }

  /**
   * Replaces the whole contents by `content`. If that is the `image` after an error, the file is replaced nevertheless.
   * @throws PlatformError
   */
  replaceAll(content: AtomicBuffer, usedLength: number): void {
    // After a crash, a change that the journal still lists could fit another entry of the new file.
    this.writeRanges([]);
    this.syncAll(true);
    this.journal?.clear();
    if (content.getInt32(SUM_OFFSET) !== 0) {
      putSum(content.u8.subarray(0, usedLength));
    }
    replace(this.options, content.u8.subarray(0, usedLength), this.length);
    this.isReplacing = true;
    this.image = content;
    this.loaded = Math.min(this.length, content.capacity);
    this.finishReplacing();
  }

  /** Syncs everything to the device, at any sync level, and removes the journal. @throws PlatformError */
  close(): void {
    try {
      if (this.options.mode !== 'read') {
        this.finishReplacing();
        for (const { offset, after } of this.missing()) {
          this.file.write(after, 0, after.length, offset);
        }
        this.file.sync(true);
        if (this.options.mode === 'own') {
          this.options.files.remove(pathOf(this.options, CATALOG_JOURNAL_NAME));
        }
      }
    } finally {
      this.file.close();
      this.journal?.close();
    }
  }

  /** Closes the files without syncing them. */
  abandon(): void {
    this.file.close();
    this.journal?.close();
  }

  /** Makes the name of a rewritten file durable, and changes over to it. Nothing may be written until that succeeds. */
  private finishReplacing(): void {
    if (this.isReplacing) {
      const { files, archiveDir } = this.options;
      files.syncDirectory(archiveDir);
      const old = this.file;
      this.file = files.open(this.path, 'r+');
      old.close();
      this.isReplacing = false;
    }
  }

  private writeRanges(ranges: readonly CatalogChange[]): void {
    this.finishReplacing();
    this.syncAll();
    const changes = [...this.missing(), ...ranges];
    this.journal?.write(changes);
    this.unsynced = changes;
    for (const { offset, after } of changes) {
      this.file.write(after, 0, after.length, offset);
    }
    this.unwritten = [];
  }

  /** The changes still to be written, as far as they are not reverted. */
  private missing(): CatalogChange[] {
    return this.unwritten
      .map(({ offset, before }) => ({ offset, before, after: this.image.copyBytes(offset, before.length) }))
      .filter(({ before, after }) => !isZero(before) || !isZero(after));
  }

  /** Reverts as much as possible. Errors are ignored, because the caller reports the one that led here. */
  private undo(end: number): void {
    try {
      this.finishReplacing();
      if (end < this.length) {
        this.file.truncate(end);
        this.file.truncate(this.length);
      }
      this.journal?.write(this.missing());
    } catch {
      // The next change, or opening the catalog again, puts the file in order.
    }
  }

  /**
   * Syncs the latest changes. After a failed sync they count as unwritten, since a later sync may succeed although
   * their data is lost.
   */
  private syncAll(isForced: boolean = false): void {
    const { unsynced } = this;
    this.unsynced = [];
    if (!isForced && (this.options.syncLevel === 0 || unsynced.length === 0)) {
      return;
    }
    try {
      this.file.sync(true);
    } catch (error) {
      this.unwritten.push(...unsynced);
      throw error;
    }
  }

  private redo(changes: readonly CatalogChange[]): void {
    const isOurs = changes.every(({ offset, after }) => {
      const bytes = new Uint8Array(after.length);
      return (
        this.file.read(bytes, 0, bytes.length, offset) === bytes.length &&
        bytes.every((byte, i) => couldBe(changes, offset + i, byte))
      );
    });
    if (isOurs) {
      for (const { offset, after } of changes) {
        this.file.write(after, 0, after.length, offset);
      }
    }
    if (changes.length > 0 && this.options.mode === 'own') {
      this.file.sync(true);
      this.journal!.write([]);
    }
  }

  private applyToImage(ranges: readonly CatalogChange[], which: 'before' | 'after'): void {
    for (const range of ranges) {
      this.image.putBytes(range.offset, range[which], 0, range.after.length);
    }
  }

  private extendImage(length: number): void {
    if (length > this.image.capacity) {
      const larger = AtomicBuffer.allocate(length);
      larger.putBytes(0, this.image, 0, this.image.capacity);
      this.image.release();
      this.image = larger;
    }
  }
}

function putSum(content: Uint8Array): void {
  content.set(bytesOfInt32(sumOfAll(content)), SUM_OFFSET);
}

function sumOfAll(content: Uint8Array): number {
  const restOffset = SUM_OFFSET + SUM_LENGTH;
  return (sumOf(content.subarray(0, SUM_OFFSET), 0) + sumOf(content.subarray(restOffset), restOffset)) | 0;
}

/** Adds up the bytes at an offset of the catalog, each with a weight of its own. Zeros do not contribute. */
function sumOf(bytes: Uint8Array, offset: number): number {
  let sum = 0;
  for (let i = 0; i < bytes.length; i++) {
    const place = Math.imul(offset + i + 1, 0x9e37_79b1);
    const weight = Math.imul(place ^ (place >>> 15), 0x85eb_ca6b) | 1;
    sum = (sum + Math.imul(bytes[i]!, weight)) | 0;
  }
  return sum;
}

export function bytesOfInt32(value: number): Uint8Array {
  return new Uint8Array(Int32Array.of(value).buffer);
}

function isZero(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

/**
 * Replaces the catalog of an archive that is not running, atomically. For the archive tool.
 * @param hasSum whether the old one had its sum
 * @throws PlatformError
 */
export function replaceCatalog(files: FileSystem, archiveDir: string, content: Uint8Array, hasSum = false): void {
  if (hasSum) {
    putSum(content);
  }
  replace({ files, archiveDir }, content, content.length);
  files.syncDirectory(archiveDir);
  files.remove(`${archiveDir}/${CATALOG_JOURNAL_NAME}`);
}

/** Writes a whole catalog to a file beside the old one and renames it. The caller syncs the directory. */
function replace(options: Pick<CatalogFileOptions, 'files' | 'archiveDir'>, content: Uint8Array, length: number): void {
  const { files } = options;
  const path = pathOf(options, CATALOG_UPDATE_NAME);
  withFile(files, path, 'w+', (file) => {
    file.write(content, 0, content.length, 0);
    file.truncate(length);
    file.sync(true);
  });
  files.rename(path, pathOf(options, CATALOG_FILE_NAME));
}

function pathOf(options: Pick<CatalogFileOptions, 'archiveDir'>, name: string): string {
  return `${options.archiveDir}/${name}`;
}
