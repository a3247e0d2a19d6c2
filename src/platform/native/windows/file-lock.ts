import { fstatSync } from '../originals.ts';
import { win32 } from './win32.ts';

/** LOCKFILE_EXCLUSIVE_LOCK | LOCKFILE_FAIL_IMMEDIATELY */
const LOCK_WITHOUT_WAITING = 3;
const ERROR_ALREADY_EXISTS = 183;

/** Locks an open file or directory until the result is called, or the process ends. Returns undefined if that is refused. */
export function lockOnWindows(fd: number): (() => void) | undefined {
  const stat = fstatSync(fd, { bigint: true });
  return stat.isDirectory() ? lockName(`Global\\aeron-ts-${stat.dev}-${stat.ino}`) : lockByte(fd);
}

/** Nobody else can read or write a locked range, so this locks the byte at 2^62, which no file has. */
function lockByte(fd: number): (() => void) | undefined {
  const api = win32();
  const file = api.uv_get_osfhandle(fd);
  const overlapped = BigUint64Array.of(0n, 0n, 1n << 62n, 0n);
  if (api.LockFileEx(file, LOCK_WITHOUT_WAITING, 0, 1, 0, overlapped) === 0) {
    return undefined;
  }
  // Closing the file unlocks it too, but Windows does not promise when.
  return () => void api.UnlockFileEx(file, 0, 1, 0, overlapped);
}

/** A directory has no bytes. A named object exists for as long as a process has its handle. */
function lockName(name: string): (() => void) | undefined {
  const api = win32();
  const event = api.CreateEventW(null, 0, 0, name);
  if (event === 0) {
    return undefined;
  }
  if (api.GetLastError() === ERROR_ALREADY_EXISTS) {
    api.CloseHandle(event);
    return undefined;
  }
  return () => void api.CloseHandle(event);
}
