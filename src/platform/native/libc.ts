import { constants } from 'node:buffer';
import { type Ffi, functionsOf, loadFfi, nameOf } from './ffi.ts';
import type { Libc } from './libc-interface.ts';
import { isWindows, system } from './system.ts';
import { uninterrupted } from './thread.ts';
import { askForShortTimeSlices, hasFilter, SYSCALL, type Syscall } from './time-slice.ts';
import { windowsLibc } from './windows/windows-libc.ts';

export type { AsynchronousCalls, EventCalls, Libc } from './libc-interface.ts';

/** Maximum length of an array buffer. A longer view would crash the process. */
export const MAX_VIEW_LENGTH = constants.MAX_LENGTH;

const PORTABLE = [
  'intptr_t mmap(uintptr_t, size_t, int, int, int, int64_t)',
  'int munmap(uintptr_t, size_t)',
  'int msync(uintptr_t, size_t, int)',
  'int madvise(uintptr_t, size_t, int)',
  'long sysconf(int)',
  'uintptr_t calloc(size_t, size_t)',
  'void free(uintptr_t)',
  'uintptr_t memcpy(uintptr_t, uintptr_t, size_t)',
  'size_t strlen(uintptr_t)',
  'const char *strerror(int)',
  'int clock_gettime(int, uintptr_t)',
  'int nanosleep(uintptr_t, uintptr_t)',
  'int sched_yield()',
  'int fcntl(int, int, ...)',
  'int flock(int, int)',
  'int poll(uintptr_t, unsigned long, int)',
  'int socket(int, int, int)',
  'int bind(int, uintptr_t, uint32_t)',
  'int connect(int, uintptr_t, uint32_t)',
  'int getsockname(int, uintptr_t, uintptr_t)',
  'int setsockopt(int, int, int, uintptr_t, uint32_t)',
  'int getsockopt(int, int, int, uintptr_t, uintptr_t)',
  'int close(int)',
  'intptr_t read(int, uintptr_t, size_t)',
  'intptr_t write(int, uintptr_t, size_t)',
  'int statvfs(const char *, uintptr_t)',
  'intptr_t sendmsg(int, uintptr_t, int)',
  'intptr_t recvmsg(int, uintptr_t, int)',
  'void freeaddrinfo(uintptr_t)',
  'int getifaddrs(uintptr_t)',
  'void freeifaddrs(uintptr_t)',
  'uint32_t if_nametoindex(uintptr_t)',
];

const WITH_BATCH_CALLS = [
  'int ppoll(uintptr_t, unsigned long, uintptr_t, uintptr_t)',
  'int sendmmsg(int, uintptr_t, uint32_t, int)',
  'int recvmmsg(int, uintptr_t, uint32_t, int, uintptr_t)',
];

const EVENT_CALLS = [
  'int epoll_create1(int)',
  'int epoll_ctl(int, int, int, uintptr_t)',
  'int epoll_wait(int, uintptr_t, int, int)',
  'int eventfd(uint32_t, int)',
  'long syscall(long, uintptr_t, uintptr_t, uintptr_t, uintptr_t, uintptr_t)',
];

const FALLOCATE = ['int fallocate(int, int, int64_t, int64_t)'];
const GETADDRINFO_A = ['int getaddrinfo_a(int, uintptr_t, int, uintptr_t)'];
const ASYNCHRONOUS_CALLS = [
  'int aio_fsync(int, uintptr_t)',
  'int aio_error(uintptr_t)',
  'intptr_t aio_return(uintptr_t)',
  'int aio_suspend(uintptr_t, int, uintptr_t)',
];

/**
 * How much later than requested the system may wake this thread in order to save power. The default, 50 µs, is as long
 * as a typical sleep.
 */
const TIMER_SLACK_NS = 1_000;

let loaded: Libc | undefined;

/** The C library, which is loaded at the first call in each thread. */
export function libc(): Libc {
  loaded ??= uninterrupted(load);
  return loaded;
}

/** Loads functions that the process already has, such as those of OpenSSL; undefined if one is missing. */
export function loadFromProcess(definitions: readonly string[]): Record<string, unknown> | undefined {
  if (isWindows) {
    const calls = libc() as unknown as Record<string, unknown>;
    return definitions.every((definition) => nameOf(definition) in calls) ? calls : undefined;
  }
  return uninterrupted(() => loadOptional(loadFfi(), definitions));
}

function load(): Libc {
  const ffi = loadFfi();
  const views = {
    view: (address: number, length: number) => uninterrupted(() => ffi.view(address, length)),
    addressOf: (arrayBuffer: ArrayBuffer) => Number(ffi.address(arrayBuffer)),
  };
  if (isWindows) {
    return { ...views, ...windowsLibc() } as Libc;
  }
  const library = ffi.load(null);
  const definitions = [
    ...PORTABLE,
    ...(system.hasBatchCalls ? WITH_BATCH_CALLS : []),
    ...(system.setTimerSlackOption === 0
      ? []
      : ['int prctl(int, unsigned long, unsigned long, unsigned long, unsigned long)']),
  ];
  const functions = functionsOf(library, definitions);
  const errnoAddress = library.func(`uintptr_t ${system.errnoLocation}()`)() as number;
  const calls = functions as unknown as Libc;
  if (system.setTimerSlackOption !== 0) {
    calls.prctl(system.setTimerSlackOption, TIMER_SLACK_NS, 0, 0, 0);
  }
  if (system.schedulerCalls !== undefined && !hasFilter(calls.prctl)) {
    askForShortTimeSlices(library.func(SYSCALL) as unknown as Syscall, system.schedulerCalls);
  }
  return {
    errno: new Int32Array(ffi.view(errnoAddress, 4)),
    ...views,
    ...loadOptional(ffi, FALLOCATE, 'libc.so.6'),
    ...loadOptional(ffi, GETADDRINFO_A, 'libanl.so.1'),
    asynchronousCalls: system.hasBackgroundSync ? loadOptional(ffi, ASYNCHRONOUS_CALLS, 'librt.so.1') : undefined,
    eventCalls: loadOptional(ffi, EVENT_CALLS),
    ...functions,
  } as unknown as Libc;
}

/** Functions of the process itself or, before glibc 2.34, of another library; undefined when they exist nowhere. */
function loadOptional(
  ffi: Ffi,
  definitions: readonly string[],
  ...otherLibraries: string[]
): Record<string, unknown> | undefined {
  for (const name of [null, ...otherLibraries]) {
    try {
      return functionsOf(ffi.load(name), definitions);
    } catch {
      // The function is not in this library; if the C library is not glibc, it may not exist at all.
    }
  }
  return undefined;
}
