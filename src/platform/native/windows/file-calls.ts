import { constants } from 'node:os';
import type { Libc } from '../libc-interface.ts';
import { CURRENT_PROCESS, fail, type Win32, win32 } from './win32.ts';

const { ENOTSUP } = constants.errno;
const PAGE_LENGTH = 4096;
/** A view begins at a multiple of this, in its file and in memory. */
const GRANULARITY = 65_536;
const PROT_WRITE = 2;
const PAGE_READONLY = 2;
const PAGE_READWRITE = 4;
const FILE_MAP_WRITE = 2;
const FILE_MAP_READ = 4;
const DUPLICATE_SAME_ACCESS = 2;
const FSCTL_SET_SPARSE = 0x9_00c4;
const ERROR_LOCK_VIOLATION = 33;
const MAX_FLUSH_ATTEMPTS = 100;

interface WritableView {
  readonly end: number;
  /** A handle of the file, for syncs. */
  readonly file: bigint;
}

export function fileCalls(api: Win32): Pick<Libc, 'sysconf' | 'mmap' | 'munmap' | 'msync' | 'fallocate'> {
  /** By their first address. */
  const views = new Map<number, WritableView>();
  return {
    sysconf: () => PAGE_LENGTH,

    mmap(_address, length, protection, _flags, fd, offset) {
      if (fd < 0) {
        // MapViewOfFile cannot use reserved addresses, so each file gets an array buffer of its own.
        return fail(ENOTSUP);
      }
      const file = api.uv_get_osfhandle(fd);
      const isWritable = (protection & PROT_WRITE) !== 0;
      const skipped = offset % GRANULARITY;
      const start = mapView(api, file, isWritable, offset - skipped, skipped + length);
      if (start !== -1 && isWritable) {
        const copy = new BigInt64Array(1);
        // If this fails, so does each sync.
        api.DuplicateHandle(CURRENT_PROCESS, file, CURRENT_PROCESS, copy, 0, 0, DUPLICATE_SAME_ACCESS);
        views.set(start, { end: start + skipped + length, file: copy[0]! });
      }
      return start === -1 ? -1 : start + skipped;
    },

    munmap(address) {
      const start = address - (address % GRANULARITY);
      const result = api.UnmapViewOfFile(start) === 0 ? fail() : 0;
      const view = views.get(start);
      if (view !== undefined) {
        api.CloseHandle(view.file);
        views.delete(start);
      }
      return result;
    },

    /** FlushViewOfFile only starts the writes. FlushFileBuffers waits for them, and empties the cache of the device. */
    msync(address, length) {
      for (const [start, { end, file }] of views) {
        if (address >= start && address < end) {
          return flushView(api, address, length) && api.FlushFileBuffers(file) !== 0 ? 0 : fail();
        }
      }
      return 0;
    },

    /** Only a write allocates the holes of a sparse file. */
    fallocate: () => fail(ENOTSUP),
  };
}

function mapView(api: Win32, file: number, isWritable: boolean, offset: number, length: number): number {
  const section = api.CreateFileMappingW(file, null, isWritable ? PAGE_READWRITE : PAGE_READONLY, 0, 0, null);
  if (section === 0) {
    return fail();
  }
  const access = isWritable ? FILE_MAP_WRITE : FILE_MAP_READ;
  const address = api.MapViewOfFile(section, access, Math.floor(offset / 2 ** 32), offset >>> 0, length) || fail();
  api.CloseHandle(section);
  return address;
}

/** The call is refused while the system itself is writing the pages. */
function flushView(api: Win32, address: number, length: number): boolean {
  for (let attempt = 1; api.FlushViewOfFile(address, length) === 0; attempt++) {
    if (api.GetLastError() !== ERROR_LOCK_VIOLATION || attempt === MAX_FLUSH_ATTEMPTS) {
      return false;
    }
    api.Sleep(1);
  }
  return true;
}

/**
 * Lets a file have holes, if its file system can. Otherwise NTFS would fill a whole log or segment with zeros at the first write
 * near its end.
 */
export function makeSparse(fd: number): void {
  const api = win32();
  api.DeviceIoControl(api.uv_get_osfhandle(fd), FSCTL_SET_SPARSE, null, 0, null, 0, new Uint32Array(1), null);
}
