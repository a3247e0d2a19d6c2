import { type OpenFile, PlatformError } from '../mod.ts';
import { BackgroundSync } from './background-sync.ts';
import { reserveSpace } from './disk-space.ts';
import { libc } from './libc.ts';
import {
  closeSync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
} from './originals.ts';
import { isWindows } from './system.ts';
import { fileError, systemError } from './system-error.ts';
import { makeSparse } from './windows/file-calls.ts';
import { lockOnWindows } from './windows/file-lock.ts';

const CLOSED = -1;
/** LOCK_EX | LOCK_NB */
const LOCK_WITHOUT_WAITING = 6;

/** Syncs a file or a directory that is not open. */
export function syncPath(path: string): void {
  try {
    // Windows syncs only what is open for writing, even a directory.
    const fd = openSync(path, isWindows ? 'r+' : 'r');
    try {
      fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    throw fileError('sync', path, error);
  }
}

/** Uses node:fs, which is as fast as FFI here, since the system call itself takes most of the time. */
export class NativeOpenFile implements OpenFile {
  readonly path: string;
  #fd: number;
  #backgroundSync: BackgroundSync | undefined;
  #isSyncing = false;
  #unlock: (() => void) | undefined;

  constructor(path: string, mode: 'r' | 'r+' | 'w+' | 'wx+') {
    this.path = path;
    try {
      this.#fd = openSync(path, mode);
    } catch (error) {
      throw fileError('open', path, error);
    }
    if (isWindows && mode.startsWith('w')) {
      makeSparse(this.#fd);
    }
  }

  read(target: Uint8Array, offset: number, length: number, position: number): number {
    const fd = this.#openFd('read');
    try {
      let done = 0;
      while (done < length) {
        const count = readSync(fd, target, offset + done, length - done, position + done);
        if (count === 0) {
          break;
        }
        done += count;
      }
      return done;
    } catch (error) {
      throw fileError('read', this.path, error);
    }
  }

  write(source: Uint8Array, offset: number, length: number, position: number): void {
    const fd = this.#openFd('write');
    try {
      let done = 0;
      while (done < length) {
        done += writeSync(fd, source, offset + done, length - done, position + done);
      }
    } catch (error) {
      throw fileError('write', this.path, error);
    }
  }

  length(): number {
    const fd = this.#openFd('get the length of');
    try {
      return fstatSync(fd).size;
    } catch (error) {
      throw fileError('get the length of', this.path, error);
    }
  }

  truncate(length: number): void {
    const fd = this.#openFd('truncate');
    try {
      ftruncateSync(fd, length);
    } catch (error) {
      throw fileError('truncate', this.path, error);
    }
  }

  allocate(position: number, length: number): void {
    const fd = this.#openFd('reserve space for');
    reserveSpace(fd, this.path, position, length);
  }

  sync(metadata: boolean): void {
    const fd = this.#openFd('sync');
    try {
      if (metadata) {
        fsyncSync(fd);
      } else {
        fdatasyncSync(fd);
      }
    } catch (error) {
      throw fileError('sync', this.path, error);
    }
  }

  beginSync(metadata: boolean): void {
    const fd = this.#openFd('sync');
    if (this.#isSyncing) {
      throw new PlatformError('EBUSY', 'sync', `cannot sync ${this.path}: another sync is in progress (EBUSY)`);
    }
    this.#backgroundSync ??= BackgroundSync.create();
    this.#isSyncing = this.#backgroundSync?.begin(fd, metadata) === true;
    if (!this.#isSyncing) {
      this.sync(metadata);
    }
  }

  isSyncing(): boolean {
    this.#openFd('sync');
    if (this.#isSyncing && this.#backgroundSync!.hasEnded) {
      this.#isSyncing = false;
      const errno = this.#backgroundSync!.end();
      if (errno !== 0) {
        throw systemError('sync', this.path, errno);
      }
    }
    return this.#isSyncing;
  }

  tryLock(): boolean {
    if (isWindows) {
      const fd = this.#openFd('lock');
      this.#unlock ??= lockOnWindows(fd);
      return this.#unlock !== undefined;
    }
    return libc().flock(this.#openFd('lock'), LOCK_WITHOUT_WAITING) === 0;
  }

  close(): void {
    if (this.#fd !== CLOSED) {
      if (this.#isSyncing) {
        // Otherwise the system might sync another file that reuses the descriptor.
        this.#backgroundSync!.end();
      }
      this.#backgroundSync?.free();
      this.#unlock?.();
      closeSync(this.#fd);
      this.#fd = CLOSED;
    }
  }

  #openFd(operation: string): number {
    if (this.#fd === CLOSED) {
      throw new PlatformError('EBADF', operation, `cannot ${operation} ${this.path}: it was closed (EBADF)`);
    }
    return this.#fd;
  }
}
