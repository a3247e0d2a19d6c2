import { constants } from 'node:os';
import util from 'node:util';
import { functionsOf, loadFfi } from '../ffi.ts';
import { uninterrupted } from '../thread.ts';

/** Handles are `intptr_t`, addresses `uintptr_t`, and `void *` takes a typed array or null. */
const DEFINITIONS = {
  // Node.js has its own C runtime, so only it can translate its file descriptors.
  node: ['intptr_t uv_get_osfhandle(int)', 'int uv_translate_sys_error(int)'],
  kernel32: [
    'int CloseHandle(intptr_t)',
    'int CreateDirectoryW(str16, void *)',
    'intptr_t CreateEventW(void *, int, int, str16)',
    'intptr_t CreateFileMappingW(intptr_t, void *, uint32_t, uint32_t, uint32_t, void *)',
    'intptr_t CreateFileW(str16, uint32_t, uint32_t, void *, uint32_t, uint32_t, intptr_t)',
    'intptr_t CreateWaitableTimerExW(void *, void *, uint32_t, uint32_t)',
    'int DeviceIoControl(intptr_t, uint32_t, void *, uint32_t, void *, uint32_t, void *, void *)',
    'int DuplicateHandle(intptr_t, intptr_t, intptr_t, void *, uint32_t, int, uint32_t)',
    'int FlushFileBuffers(intptr_t)',
    'int FlushViewOfFile(uintptr_t, size_t)',
    'uint32_t GetLastError()',
    'int GetProcessTimes(intptr_t, void *, void *, void *, void *)',
    'void GetSystemTimePreciseAsFileTime(void *)',
    'uintptr_t LocalFree(uintptr_t)',
    'int LockFileEx(intptr_t, uint32_t, uint32_t, uint32_t, uint32_t, void *)',
    'int lstrlenW(uintptr_t)',
    'uintptr_t MapViewOfFile(intptr_t, uint32_t, uint32_t, uint32_t, size_t)',
    'intptr_t OpenProcess(uint32_t, int, uint32_t)',
    'int SetWaitableTimer(intptr_t, void *, int, void *, void *, int)',
    'void Sleep(uint32_t)',
    'int SwitchToThread()',
    'int UnlockFileEx(intptr_t, uint32_t, uint32_t, uint32_t, void *)',
    'int UnmapViewOfFile(uintptr_t)',
    'uint32_t WaitForSingleObject(intptr_t, uint32_t)',
  ],
  ws2_32: [
    'int bind(intptr_t, uintptr_t, int)',
    'int closesocket(intptr_t)',
    'int connect(intptr_t, uintptr_t, int)',
    'int getsockname(intptr_t, uintptr_t, uintptr_t)',
    'int getsockopt(intptr_t, int, int, uintptr_t, uintptr_t)',
    'int recvfrom(intptr_t, uintptr_t, int, int, uintptr_t, uintptr_t)',
    'int sendto(intptr_t, uintptr_t, int, int, uintptr_t, int)',
    'int setsockopt(intptr_t, int, int, uintptr_t, int)',
    'int WSAIoctl(intptr_t, uint32_t, void *, uint32_t, void *, uint32_t, void *, void *, void *)',
    'int WSAPoll(void *, uint32_t, int)',
    'intptr_t WSASocketW(int, int, int, void *, uint32_t, uint32_t)',
    'int WSAStartup(uint16_t, void *)',
  ],
  advapi32: [
    'int ConvertSidToStringSidW(uintptr_t, void *)',
    'int ConvertStringSecurityDescriptorToSecurityDescriptorW(str16, uint32_t, void *, void *)',
    'int GetTokenInformation(intptr_t, int, uintptr_t, uint32_t, void *)',
  ],
  iphlpapi: ['uint32_t GetAdaptersAddresses(uint32_t, uint32_t, void *, uintptr_t, void *)'],
  ntdll: ['int NtQuerySystemInformation(int, void *, uint32_t, void *)'],
  winmm: ['uint32_t timeBeginPeriod(uint32_t)'],
} as const;

type NameOf<Definition> = Definition extends `${string} ${infer Name}(${string}` ? Name : never;
type Parameter = number | bigint | string | ArrayBufferView | null;

export interface Win32
  extends Record<
    NameOf<(typeof DEFINITIONS)[keyof typeof DEFINITIONS][number]>,
    (...parameters: Parameter[]) => number
  > {
  copyFrom(target: ArrayBufferView, address: number | bigint, length: number): void;
  copyTo(address: number | bigint, source: ArrayBufferView, length: number): void;
}

export const CURRENT_PROCESS = -1;
export const INVALID_HANDLE = -1;

/** The last error of this thread: a number of `os.constants.errno`, or else the negated number of Windows. */
export const errno: Int32Array = new Int32Array(1);
const errnos = new Map<number, number>();

let loaded: Win32 | undefined;

/** The functions of Windows, which are loaded at the first call in each thread. */
export function win32(): Win32 {
  loaded ??= uninterrupted(load);
  return loaded;
}

function load(): Win32 {
  const ffi = loadFfi();
  const ntdll = ffi.load('ntdll.dll');
  return Object.assign(
    {
      copyFrom: ntdll.func('void RtlMoveMemory(void *, uintptr_t, size_t)'),
      copyTo: ntdll.func('void RtlMoveMemory(uintptr_t, void *, size_t)'),
    },
    ...Object.entries(DEFINITIONS).map(([name, definitions]) =>
      functionsOf(ffi.load(name === 'node' ? null : `${name}.dll`), definitions),
    ),
  );
}

/** Translates an error of Win32 or Winsock as Node.js does. koffi keeps the last error from one of its calls to the next. */
export function errnoOf(error: number = win32().GetLastError()): number {
  let number = errnos.get(error);
  if (number === undefined) {
    const name = util.getSystemErrorName(win32().uv_translate_sys_error(error) || -1);
    number = (constants.errno as Record<string, number>)[name] ?? -error;
    errnos.set(error, number);
  }
  return number;
}

/** Fails as a function of the C library does: sets `errno`, and returns -1. */
export function fail(number: number = errnoOf()): number {
  errno[0] = number;
  return -1;
}

/** Reads a UTF-16 string that ends with a zero. */
export function wideTextAt(address: number | bigint): string {
  const bytes = Buffer.alloc(2 * win32().lstrlenW(address));
  win32().copyFrom(bytes, address, bytes.length);
  return bytes.toString('utf16le');
}
