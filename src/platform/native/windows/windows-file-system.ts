import { join, resolve, sep } from 'node:path';
import { AeronError, PlatformError } from '../../mod.ts';
import { NativeFileSystem } from '../native-file-system.ts';
import {
  closeSync,
  lstatSync,
  openSync,
  randomFillSync,
  renameSync,
  rmdirSync,
  tmpdir,
  unlinkSync,
} from '../originals.ts';
import { fileError } from '../system-error.ts';
import { win32 } from './win32.ts';

/** The pauses between attempts double up to this, so a call gives up after a quarter of a second. */
const MAX_PAUSE_MS = 128;
const IN_USE: readonly string[] = ['EPERM', 'EBUSY', 'EACCES', 'ENOTEMPTY'];
/** libuv reports ERROR_INVALID_FUNCTION as EISDIR. */
const CANNOT_SYNC: readonly string[] = ['EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'];
/** UV_FS_O_TEMPORARY, which is FILE_FLAG_DELETE_ON_CLOSE. */
const DELETE_ON_CLOSE = 0x40;

/**
 * Windows refuses to replace a file that is open, and may refuse to delete one that is mapped. Virus scanners and tools open files
 * for a moment, so refusals are retried. A mapped file is moved out of the way instead, since its user may keep it for long.
 */
export class WindowsFileSystem extends NativeFileSystem {
  override rename(from: string, to: string): void {
    if (resolve(to).startsWith(resolve(from) + sep)) {
      throw new PlatformError('EINVAL', 'rename', `cannot rename ${from} to ${to}, which is inside it (EINVAL)`);
    }
    retry('rename', `${from} to ${to}`, () => renameSync(from, to));
  }

  /** Never waits, because duty cycles call it. */
  override remove(path: string): void {
    try {
      super.remove(path);
    } catch (error) {
      if (!this.#moveAway(path)) {
        throw error;
      }
    }
  }

  override removeTree(path: string): void {
    try {
      if (!retry('remove', path, () => lstatSync(path)).isDirectory()) {
        retry('remove', path, () => this.remove(path));
        return;
      }
      for (const name of this.list(path)) {
        this.removeTree(join(path, name));
      }
      retry('remove', path, () => rmdirSync(path));
    } catch (error) {
      if (!AeronError.hasCode(error, 'ENOENT')) {
        throw error;
      }
    }
  }

  /**
   * Network drives cannot sync a directory, and users may create one in C:\ without the right to sync that. NTFS has one journal for
   * a volume, which the next sync of a file also writes.
   */
  override syncDirectory(path: string): void {
    try {
      super.syncDirectory(path);
    } catch (error) {
      if (!CANNOT_SYNC.includes((error as PlatformError).code) || this.stat(path)?.kind !== 'directory') {
        throw error;
      }
    }
  }

  /** Returns false if that is refused too, as it is on another volume than that of the temporary directory. */
  #moveAway(path: string): boolean {
    const directory = join(tmpdir(), 'aeron.deleted');
    const target = join(directory, randomFillSync(Buffer.alloc(12)).toString('hex'));
    const isMoved =
      this.stat(path)?.kind === 'file' &&
      succeeds(() => {
        this.makeDirectories(directory);
        // These were still mapped when their last handle was closed.
        for (const name of this.list(directory)) {
          succeeds(() => unlinkSync(join(directory, name)));
        }
        renameSync(path, target);
      });
    if (isMoved) {
      succeeds(() => closeSync(openSync(target, DELETE_ON_CLOSE)));
    }
    return isMoved;
  }
}

function succeeds(action: () => void): boolean {
  try {
    action();
    return true;
  } catch {
    return false;
  }
}

function retry<Result>(operation: string, subject: string, action: () => Result): Result {
  for (let pauseMs = 1; ; pauseMs *= 2) {
    try {
      return action();
    } catch (cause) {
      const error = fileError(operation, subject, cause);
      if (!IN_USE.includes(error.code)) {
        throw error;
      }
      if (pauseMs > MAX_PAUSE_MS) {
        const message = `${error.message}; close the programs that use it, or check its permissions`;
        throw new PlatformError(error.code, operation, message, { cause });
      }
      win32().Sleep(pauseMs);
    }
  }
}
