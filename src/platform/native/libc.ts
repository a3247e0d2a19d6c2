import { constants } from 'node:buffer';
import { type Ffi, functionsOf, loadFfi, nameOf } from './ffi.ts';
import { isWindows, system } from './system.ts';
import { uninterrupted } from './thread.ts';
import { askForShortTimeSlices, hasFilter, SYSCALL, type Syscall } from './time-slice.ts';
import { windowsLibc } from './windows/windows-libc.ts';

/**
 * Maximum length of an array buffer: 4 GiB in Node 20, more in later versions. A longer view would crash the process.
 */
export const MAX_VIEW_LENGTH = constants.MAX_LENGTH;

/**
 * The C library, called through FFI. Addresses and lengths are numbers. Functions that return an int return -1 for an
 * error, whose number is then in `errno[0]`. A call takes about 180 ns. On Windows, `windowsLibc` stands in for it.
 */
export interface Libc {
  /** The errno of the calling thread. Reading it here is five times as fast as asking the FFI library. */
  readonly errno: Int32Array;
  /**
   * A view of at most `MAX_VIEW_LENGTH` bytes at an address, without copying. The memory is not freed with the view.
   */
  view(address: number, length: number): ArrayBuffer;
  /** The address of the first byte, which is the same as long as the array buffer exists. */
  addressOf(arrayBuffer: ArrayBuffer): number;

  mmap(address: number, length: number, protection: number, flags: number, fd: number, offset: number): number;
  munmap(address: number, length: number): number;
  msync(address: number, length: number, flags: number): number;
  madvise(address: number, length: number, advice: number): number;
  sysconf(name: number): number;
  calloc(count: number, length: number): number;
  free(address: number): void;
  memcpy(to: number, from: number, length: number): number;
  strlen(text: number): number;
  strerror(errno: number): string;
  statvfs(path: string, result: number): number;
  /**
   * Only Linux has it. Where a file system does not support it, glibc's `posix_fallocate` writes to the file instead,
   * even where others write at the same time.
   */
  readonly fallocate: ((fd: number, mode: number, offset: number, length: number) => number) | undefined;
  flock(fd: number, operation: number): number;
  /** This function is variadic: the third argument is the type of the fourth. */
  fcntl(fd: number, command: number, type: string, argument: number): number;

  clock_gettime(clock: number, time: number): number;
  nanosleep(duration: number, remaining: number): number;
  sched_yield(): number;
  prctl(option: number, a: number, b: number, c: number, d: number): number;
  poll(fds: bigint, count: number, timeoutMs: number): number;
  ppoll(fds: bigint, count: number, timeout: bigint, signals: number): number;

  socket(family: number, type: number, protocol: number): number;
  bind(fd: number, address: number, length: number): number;
  connect(fd: number, address: number, length: number): number;
  getsockname(fd: number, address: number, length: number): number;
  setsockopt(fd: number, level: number, name: number, value: number, length: number): number;
  getsockopt(fd: number, level: number, name: number, value: number, length: number): number;
  close(fd: number): number;
  /** For descriptors that node:fs has not opened, which it refuses on Deno. */
  read(fd: number, to: number, length: number): number;
  write(fd: number, from: number, length: number): number;
  sendmsg(fd: number, message: bigint, flags: number): number;
  recvmsg(fd: number, message: bigint, flags: number): number;
  sendmmsg(fd: number, messages: bigint, count: number, flags: number): number;
  recvmmsg(fd: number, messages: bigint, count: number, flags: number, timeout: number): number;

  /** Resolves names in threads of its own, which do not keep the process alive. Only glibc has it. */
  readonly getaddrinfo_a: ((mode: number, list: number, count: number, event: number) => number) | undefined;
  /** undefined where they do not exist, or give weaker guarantees than `fsync`. */
  readonly asynchronousCalls: AsynchronousCalls | undefined;
  /** Only Linux has them. */
  readonly eventCalls: EventCalls | undefined;
  freeaddrinfo(result: number): void;
  getifaddrs(result: number): number;
  freeifaddrs(result: number): void;
  if_nametoindex(name: number): number;
}

/** POSIX asynchronous I/O, which the C library does in threads of its own. */
export interface AsynchronousCalls {
  aio_fsync(operation: number, request: number): number;
  aio_error(request: number): number;
  aio_return(request: number): number;
  aio_suspend(list: number, count: number, timeout: number): number;
}

/** The calls behind `EpollPoller` and `SyncQueue`. The C library has no functions for the kernel's asynchronous I/O. */
export interface EventCalls {
  epoll_create1(flags: number): number;
  epoll_ctl(epoll: number, operation: number, fd: number, event: number): number;
  epoll_wait(epoll: number, events: bigint, count: number, timeoutMs: number): number;
  eventfd(value: number, flags: number): number;
  syscall(number: number, a: bigint | number, b: number, c: bigint | number, d: number, e: number): number;
}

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
