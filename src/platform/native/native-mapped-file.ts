import { constants } from 'node:os';
import { dirname } from 'node:path';
import { type MappedFile, PlatformError } from '../mod.ts';
import { MAP_FIXED, takeAddresses } from './address-space.ts';
import { reserveSpace } from './disk-space.ts';
import { libc, MAX_VIEW_LENGTH } from './libc.ts';
import { syncPath } from './native-open-file.ts';
import { closeSync, existsSync, fstatSync, ftruncateSync, openSync, unlinkSync } from './originals.ts';
import { isWindows, system } from './system.ts';
import { fileError, systemError } from './system-error.ts';
import { makeSparse } from './windows/file-calls.ts';

const { EINVAL } = constants.errno;
const PROT_READ = 1;
const PROT_WRITE = 2;
/**
 * Files of at least this length share an array buffer, unless they are longer than one of its regions. That includes the shortest
 * stream log: Node.js keeps about 230 bytes for each new array buffer until the event loop runs, and that of a node never does.
 */
const SHARED_FROM_LENGTH = 3 * 64 * 1024;
const SHARED_TO_LENGTH = 2 ** 30;

/** The unit in which the system reports the space of a file, whatever its file system. */
const BLOCK_LENGTH = 512;

let pageSize = 0;

/** Length of a memory page in bytes: 4096 on most machines, 16384 on Apple's. */
function pageLength(): number {
  pageSize ||= libc().sysconf(system.pageSizeName);
  return pageSize;
}

/** A mapped part of a file, shared by all its users in this thread. */
interface Mapping {
  readonly key: string;
  readonly address: number;
  readonly length: number;
  readonly arrayBuffer: ArrayBuffer;
  readonly byteOffset: number;
  readonly free: () => void;
  userCount: number;
}

/**
 * The mappings of this thread, by file and part. A driver and its clients map the same logs, and V8 counts each view as
 * memory of the thread: large new ones would trigger a garbage collection each time.
 */
const mappings = new Map<string, Mapping>();

/**
 * A mapped file. It stays mapped until `unmap`, even when nothing refers to it any more, since other code may use views
 * of its bytes.
 */
export class NativeMappedFile implements MappedFile {
  readonly path: string;
  readonly length: number;
  readonly byteOffset: number;
  address: number;
  readonly #mapping: Mapping;
  #isMapped = true;

  private constructor(path: string, mapping: Mapping) {
    this.path = path;
    this.address = mapping.address;
    this.length = mapping.length;
    this.byteOffset = mapping.byteOffset;
    this.#mapping = mapping;
  }

  get arrayBuffer(): ArrayBuffer {
    this.#checkMapped('use');
    return this.#mapping.arrayBuffer;
  }

  sync(offset = 0, length = this.length - offset): void {
    this.#checkMapped('sync');
    checkRange('sync', this.path, offset, length, this.length);
    const start = offset - (offset % pageLength());
    if (libc().msync(this.address + start, length + offset - start, system.syncSynchronously) !== 0) {
      throw systemError('sync', this.path);
    }
    if (!system.isMappedSyncFull) {
      // The cache belongs to the device, so the directory can stand in for a file that was renamed.
      syncPath(existsSync(this.path) ? this.path : dirname(this.path));
    }
  }

  prefault(offset: number, length: number): void {
    this.#checkMapped('prefault');
    checkRange('prefault', this.path, offset, length, this.length);
    const start = offset - (offset % pageLength());
    if (system.populateWrite !== 0) {
      // If it fails, the pages are mapped as they are written.
      libc().madvise(this.address + start, offset + length - start, system.populateWrite);
    }
  }

  populate(offset: number, length: number): void {
    this.#checkMapped('populate');
    checkRange('populate', this.path, offset, length, this.length);
    const start = offset - (offset % pageLength());
    const end = offset + length;
    // Allocate space first: if the disk is full, the system ends a process that touches a page of a sparse file.
    this.#reserve(start, end - start);
    const advice = system.populateWrite;
    if (advice !== 0) {
      if (libc().madvise(this.address + start, end - start, advice) === 0) {
        return;
      }
      const errno = libc().errno[0]!;
      if (errno !== EINVAL) {
        throw systemError('populate', this.path, errno);
      }
    }
    // Linux before 5.14 maps a page only when it is written. Adding zero does not disturb other writers.
    const words = new Int32Array(this.arrayBuffer, this.byteOffset + start, (end - start) >>> 2);
    for (let i = 0; i < words.length; i += pageLength() / 4) {
      Atomics.add(words, i, 0);
    }
  }

  unmap(): void {
    if (this.#isMapped) {
      this.#isMapped = false;
      release(this.#mapping);
      // After this, an attempt to send from this memory fails, instead of sending other data that is later mapped at
      // this address.
      this.address = 0;
    }
  }

  #reserve(offset: number, length: number): void {
    const fd = openForMapping(this.path, 'r+');
    try {
      // macOS can only add space at the end of what a file has, and would do so again for a range that has its space.
      const start = libc().fallocate === undefined ? Math.max(offset, fstatSync(fd).blocks * BLOCK_LENGTH) : offset;
      if (start < offset + length) {
        reserveSpace(fd, this.path, start, offset + length - start);
      }
    } finally {
      closeSync(fd);
    }
  }

  #checkMapped(operation: string): void {
    if (!this.#isMapped) {
      throw new PlatformError('EBADF', operation, `cannot ${operation} ${this.path}: it was unmapped (EBADF)`);
    }
  }

  static open(path: string, readOnly: boolean, offset: number, length: number | undefined): NativeMappedFile {
    const fd = openForMapping(path, readOnly ? 'r' : 'r+');
    try {
      const fileLength = fstatSync(fd).size;
      const mapLength = length ?? fileLength - offset;
      checkRange('map', path, offset, mapLength, fileLength);
      if (mapLength === 0) {
        throw new PlatformError('EINVAL', 'map', `cannot map ${path}: there are no bytes to map (EINVAL)`);
      }
      if (offset % pageLength() !== 0) {
        throw new PlatformError(
          'EINVAL',
          'map',
          `cannot map ${path} from ${offset}: that is not a multiple of the page size of ${pageLength()} bytes (EINVAL)`,
        );
      }
      return NativeMappedFile.#map(path, fd, readOnly ? PROT_READ : PROT_READ | PROT_WRITE, offset, mapLength);
    } finally {
      closeSync(fd);
    }
  }

  static create(path: string, length: number, sparse: boolean): NativeMappedFile {
    if (!Number.isSafeInteger(length) || length <= 0) {
      throw new PlatformError(
        'EINVAL',
        'create',
        `cannot create ${path}: length must be positive, not ${length} (EINVAL)`,
      );
    }
    const fd = openForMapping(path, 'wx+');
    try {
      if (sparse) {
        if (isWindows) {
          makeSparse(fd);
        }
        ftruncateSync(fd, length);
      } else {
        reserveSpace(fd, path, 0, length);
      }
      return NativeMappedFile.#map(path, fd, PROT_READ | PROT_WRITE, 0, length);
    } catch (error) {
      unlinkSync(path);
      throw fileError('create', path, error);
    } finally {
      closeSync(fd);
    }
  }

  static #map(path: string, fd: number, protection: number, offset: number, length: number): NativeMappedFile {
    if (length > MAX_VIEW_LENGTH) {
      throw new PlatformError(
        'EFBIG',
        'map',
        `cannot map ${length} bytes of ${path}: the longest view in this Node.js is ${MAX_VIEW_LENGTH} bytes (EFBIG)`,
      );
    }
    // The inode number of a mapped file is not reused, even after the file was deleted.
    const { dev, ino } = fstatSync(fd, { bigint: true });
    const key = [dev, ino, protection, offset, length].join();
    let mapping = mappings.get(key);
    if (mapping === undefined) {
      const isLong = length >= SHARED_FROM_LENGTH && length <= SHARED_TO_LENGTH;
      let range = isLong ? takeAddresses(Math.ceil(length / pageLength()) * pageLength()) : undefined;
      const lib = libc();
      let address =
        range === undefined
          ? -1
          : lib.mmap(range.address, length, protection, system.mapShared | MAP_FIXED, fd, offset);
      if (address === -1) {
        // Some mappings, such as those with huge pages, cannot begin at every address.
        range?.free();
        range = undefined;
        address = lib.mmap(0, length, protection, system.mapShared, fd, offset);
      }
      if (address === -1) {
        throw systemError('map', `${length} bytes of ${path}`);
      }
      const { arrayBuffer, byteOffset, free } = range ?? {
        arrayBuffer: libc().view(address, length),
        byteOffset: 0,
        free: () => libc().munmap(address, length),
      };
      mapping = { key, address, length, arrayBuffer, byteOffset, free, userCount: 0 };
      mappings.set(key, mapping);
    }
    mapping.userCount++;
    return new NativeMappedFile(path, mapping);
  }
}

function release(mapping: Mapping): void {
  if (--mapping.userCount === 0) {
    mappings.delete(mapping.key);
    mapping.free();
  }
}

function openForMapping(path: string, mode: string): number {
  try {
    return openSync(path, mode);
  } catch (error) {
    throw fileError(mode === 'wx+' ? 'create' : 'map', path, error);
  }
}

function checkRange(operation: string, path: string, offset: number, length: number, limit: number): void {
  if (!(Number.isSafeInteger(offset) && Number.isSafeInteger(length) && offset >= 0 && length >= 0)) {
    throw new PlatformError(
      'EINVAL',
      operation,
      `cannot ${operation} ${path}: offset ${offset} and length ${length} must be 0 or more bytes (EINVAL)`,
    );
  }
  if (offset + length > limit) {
    throw new PlatformError(
      'EINVAL',
      operation,
      `cannot ${operation} ${path}: ${length} bytes from ${offset} are beyond its end at ${limit} (EINVAL)`,
    );
  }
}
