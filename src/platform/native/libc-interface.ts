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
