import { withFile } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { FileSystem, MappedFile } from '../../../platform/mod.ts';
import { mix } from '../state/entry-results.ts';

/*
 * A segment is named after the position of its first record. Its records end at the first wrong checksum.
 *
 *     0                     8                          16           20             24
 *     │ log position (f64)  │ cluster time, ms (f64)   │ hash (i32) │ checksum (i32) │     little-endian
 */
const TIME_OFFSET = 8;
const HASH_OFFSET = 16;
const CHECKSUM_OFFSET = 20;
const RECORD_LENGTH = 24;
const CHECKSUM_SALT = 0x52dc_e729;
const NO_RECORDS = new DataView(new ArrayBuffer(0));

/**
 * A hash for each log entry that a member has applied. It is read in log order, and then appended to.
 * Records are written to a mapped file, so they cost no system call and survive a crash of the process.
 */
export class DigestJournal {
  readonly #files: FileSystem;
  readonly #directory: string;
  readonly #neededFrom: () => number;
  readonly #segmentLength: number;
  #segment = -1;
  #view: DataView = NO_RECORDS;
  #offset = 0;
  #mapped: MappedFile | undefined;

  /** @param neededFrom returns the position before which records may be deleted */
  constructor(files: FileSystem, directory: string, neededFrom: () => number, recordsPerSegment = 16 * 1024) {
    this.#files = files;
    this.#directory = directory;
    this.#neededFrom = neededFrom;
    this.#segmentLength = recordsPerSegment * RECORD_LENGTH;
  }

  /**
   * Returns the hash after an entry. 'gap' means that only later entries have records. 'end' means that none has, or that the
   * remaining records are from a log that was truncated, as their times show.
   */
  read(position: number, timeMs: number): number | 'gap' | 'end' {
    if (this.#mapped !== undefined || !(this.#seek(position) || this.#load(position))) {
      return 'end';
    }
    const recordedMs = this.#view.getFloat64(this.#offset + TIME_OFFSET, true);
    if (this.#view.getFloat64(this.#offset, true) > position) {
      return recordedMs >= timeMs ? 'gap' : 'end';
    }
    return recordedMs === timeMs ? this.#view.getInt32(this.#offset + HASH_OFFSET, true) : 'end';
  }

  /** Appends a record. The first call discards the records from its position on. @throws PlatformError */
  write(position: number, timeMs: number, hash: number): void {
    if (this.#mapped === undefined || this.#offset === this.#segmentLength) {
      this.#makeRoom(position);
    }
    const view = this.#view;
    const offset = this.#offset;
    view.setFloat64(offset, position, true);
    view.setFloat64(offset + TIME_OFFSET, timeMs, true);
    view.setInt32(offset + HASH_OFFSET, hash, true);
    view.setInt32(offset + CHECKSUM_OFFSET, checksumAt(view, offset), true);
    this.#offset += RECORD_LENGTH;
  }

  /** Durably discards the records from a position on. @throws PlatformError */
  truncate(position: number): void {
    this.#truncate(position);
    this.close();
  }

  close(): void {
    this.#mapped?.sync();
    this.#unmap();
  }

  /** Makes the earlier segments durable too, after `close`. @throws PlatformError */
  syncAll(): void {
    for (const segment of this.#segments()) {
      withFile(this.#files, this.#pathOf(segment), 'r+', (file) => file.sync(true));
    }
    this.#files.syncDirectory(this.#directory);
  }

  #seek(position: number): boolean {
    const view = this.#view;
    for (; this.#offset + RECORD_LENGTH <= view.byteLength; this.#offset += RECORD_LENGTH) {
      if (view.getInt32(this.#offset + CHECKSUM_OFFSET, true) !== checksumAt(view, this.#offset)) {
        return false;
      }
      if (view.getFloat64(this.#offset, true) >= position) {
        return true;
      }
    }
    return false;
  }

  /** Reads the segment with the first record at or after a position. A copy's thread may be terminated, so it maps nothing. */
  #load(position: number): boolean {
    return unguarded(() => {
      const segments = this.#segments();
      const first = segments.findLastIndex((segment) => segment <= position);
      return segments.slice(Math.max(0, first)).some((segment) => {
        const { buffer, byteOffset, length } = this.#files.readWhole(this.#pathOf(segment));
        this.#offset = segment === this.#segment ? this.#offset : 0;
        this.#segment = segment;
        this.#view = new DataView(buffer, byteOffset, length);
        return this.#seek(position);
      });
    });
  }

  #makeRoom(position: number): void {
    unguarded(() => {
      if (this.#mapped === undefined) {
        this.#truncate(position);
      }
      if (this.#mapped === undefined || this.#offset === this.#segmentLength) {
        const neededFrom = this.#neededFrom();
        const old = this.#segments().filter((segment) => segment <= neededFrom);
        this.#remove(old.slice(0, -1));
        this.#use(this.#files.createMapped(this.#pathOf(position), this.#segmentLength));
      }
    });
  }

  #truncate(position: number): void {
    this.#files.makeDirectories(this.#directory);
    this.#remove(this.#segments().filter((segment) => segment >= position));
    this.#files.syncDirectory(this.#directory);
    const last = this.#segments().at(-1);
    if (last !== undefined && this.#files.stat(this.#pathOf(last))?.length === this.#segmentLength) {
      const mapped = this.#files.map(this.#pathOf(last));
      this.#use(mapped);
      this.#seek(position);
      const rest = new Int32Array(mapped.arrayBuffer, mapped.byteOffset, this.#segmentLength / 4).subarray(
        this.#offset / 4,
      );
      if (rest.some((word) => word !== 0)) {
        rest.fill(0);
        mapped.sync();
      }
    }
  }

  #use(mapped: MappedFile): void {
    this.#unmap();
    this.#mapped = mapped;
    this.#view = new DataView(mapped.arrayBuffer, mapped.byteOffset, this.#segmentLength);
  }

  #unmap(): void {
    this.#view = NO_RECORDS;
    this.#offset = 0;
    this.#mapped?.unmap();
    this.#mapped = undefined;
  }

  #segments(): number[] {
    const names = this.#files.exists(this.#directory) ? this.#files.list(this.#directory) : [];
    return names
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
      .sort((a, b) => a - b);
  }

  #remove(segments: readonly number[]): void {
    for (const segment of segments) {
      this.#files.remove(this.#pathOf(segment));
    }
  }

  #pathOf(segment: number): string {
    return `${this.#directory}/${segment}`;
  }
}

function checksumAt(view: DataView, offset: number): number {
  let checksum = 0;
  for (let word = 0; word < CHECKSUM_OFFSET; word += 4) {
    checksum = mix(checksum ^ CHECKSUM_SALT, view.getInt32(offset + word, true));
  }
  return checksum;
}
