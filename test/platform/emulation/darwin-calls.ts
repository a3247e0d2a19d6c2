import { fstatSync, statfsSync } from 'node:fs';
import { errno, failWith, linux, pointerAt, read, write } from './linux-host.ts';
import { type Arguments, F_PREALLOCATE, PAGE_LENGTH, SO_RCVBUF, SO_SNDBUF, SOL_SOCKET } from './xnu-rules.ts';

/** Performs the calls of macOS on Linux. The numbers are those of the headers of XNU, and independent of the product's. */

type Real = (...given: number[]) => number;
type Call = (real: Real, ...given: Arguments) => number;

const AF_INET = 2;
const AF_INET6 = { darwin: 30, linux: 10 };
const AF_LINK = 18;
/** `udp_sendspace` */
const DEFAULT_SEND_BUFFER_LENGTH = 9216;

/** The error numbers that differ from those of Linux. */
export const DARWIN_ERRNO: Readonly<Record<string, number>> = {
  ...{ EDEADLK: 11, EAGAIN: 35, EWOULDBLOCK: 35, ENOTSOCK: 38, EDESTADDRREQ: 39, EMSGSIZE: 40, ENOPROTOOPT: 42 },
  ...{ EPROTONOSUPPORT: 43, ENOTSUP: 45, EAFNOSUPPORT: 47, EADDRINUSE: 48, EADDRNOTAVAIL: 49, ENETDOWN: 50 },
  ...{ ENETUNREACH: 51, ENOBUFS: 55, EISCONN: 56, ENOTCONN: 57, ECONNREFUSED: 61, ELOOP: 62, ENAMETOOLONG: 63 },
  ...{ EHOSTDOWN: 64, EHOSTUNREACH: 65, ENOTEMPTY: 66, EDQUOT: 69, ENOSYS: 78, EOVERFLOW: 84, EOPNOTSUPP: 102 },
};

/** Linux's name for each option, by level and name. SO_REUSEPORT shares a port as Linux's SO_REUSEADDR does. */
const OPTIONS: Readonly<Record<number, Record<number, number>>> = {
  [SOL_SOCKET]: { 512: 2, [SO_SNDBUF]: 7, [SO_RCVBUF]: 8 },
  0: { 3: 1, 9: 32, 10: 33, 11: 34, 12: 35, 13: 36 },
  41: { 9: 17, 10: 18, 11: 19, 12: 20, 13: 21, 27: 26, 36: 67 },
};

function withOption(level: number, name: number, call: (level: number, name: number) => number): number {
  const translated = OPTIONS[level]?.[name];
  return translated === undefined ? failWith('ENOPROTOOPT') : call(level === SOL_SOCKET ? 1 : level, translated);
}

/** A socket address of macOS begins with its length and its family, and one of Linux with a family of two bytes. */
function withLinuxAddress(at: number, call: () => number): number {
  if (at === 0) {
    return call();
  }
  const head = read(at, 2);
  write(at, Uint8Array.of(head[1] === AF_INET6.darwin ? AF_INET6.linux : head[1]!, 0));
  const result = call();
  const number = errno[0]!;
  write(at, head);
  errno[0] = number;
  return result;
}

function toDarwinAddress(at: number): void {
  const heads: Record<number, number[]> = { [AF_INET]: [16, AF_INET], [AF_INET6.linux]: [28, AF_INET6.darwin] };
  if (at !== 0) {
    write(at, Uint8Array.from(heads[read(at, 1)[0]!] ?? [20, AF_LINK]));
  }
}

/** A netmask ends after its last byte that is not zero. What follows is not a part of it. */
function toDarwinNetmask(at: number): void {
  toDarwinAddress(at);
  if (at !== 0 && read(at, 2)[1] === AF_INET) {
    const mask = read(at, 8);
    const length = mask.findLastIndex((byte) => byte !== 0) + 1;
    write(at, mask.fill(0xff, length).fill(length, 0, 1));
  }
}

/** Only MSG_DONTWAIT is known. */
function withFlags(flags: number, call: (flags: number) => number): number {
  return (flags & ~0x80) !== 0 ? failWith('EOPNOTSUPP') : call(flags === 0 ? 0 : 0x40);
}

/** A socket keeps its port when it disconnects (`udp_disconnect`). */
function disconnect(real: Real, fd: number, at: number, length: number): number {
  const [name, nameLength] = [Buffer.alloc(32), Int32Array.of(32)];
  linux.getsockname(fd, name, nameLength);
  real(fd, at, length);
  name.fill(0, 4);
  linux.bind(fd, name, nameLength[0]);
  return failWith('EAFNOSUPPORT');
}

/** Returns an address at the start of one of Apple's pages. */
function mapAligned(real: Real, length: number, ...rest: [number, number, number, number]): number {
  const pagesLength = Math.ceil(length / PAGE_LENGTH) * PAGE_LENGTH;
  const reserved = real(0, pagesLength + PAGE_LENGTH, 0, 0x22, -1, 0);
  if (reserved === -1) {
    return -1;
  }
  const at = Math.ceil(reserved / PAGE_LENGTH) * PAGE_LENGTH;
  linux.munmap(reserved, at - reserved);
  linux.munmap(at + pagesLength, reserved + PAGE_LENGTH - at);
  const [protection, flags, fd, offset] = rest;
  return real(at, length, protection, flags | 0x10, fd, offset);
}

/** Adds to the space that a file has, and keeps its length. With F_ALLOCATEALL, it takes all or nothing. */
function preallocate(fd: number, length: number): number {
  const { bavail, bsize } = statfsSync(`/dev/fd/${fd}`);
  return length > bavail * bsize ? failWith('ENOSPC') : linux.fallocate(fd, 1, fstatSync(fd).blocks * 512, length);
}

const SAME: Call = (real, ...given) => real(...given);
const UNCHANGED =
  '__error calloc clock_gettime close flock free freeaddrinfo freeifaddrs if_nametoindex madvise memcpy munmap nanosleep pipe ' +
  'poll read sched_yield sigaction statvfs strerror strlen write';

/** All functions that the layer has. Any other is missing, like Linux's own on macOS. */
export const DARWIN_CALLS: Readonly<Record<string, Call>> = {
  ...Object.fromEntries(UNCHANGED.split(' ').map((name) => [name, SAME])),
  sysconf: (_, name) => (name === 29 ? PAGE_LENGTH : failWith('EINVAL')),
  mmap(real, at, length, protection, darwinFlags, fd, offset) {
    const flags = (darwinFlags & 0x13) | (darwinFlags & 0x1000 ? 0x20 : 0);
    return at === 0
      ? mapAligned(real, length, protection, flags, fd, offset)
      : real(at, length, protection, flags, fd, offset);
  },
  msync: (real, at, length, flags) => (flags === 0x10 ? real(at, length, 4) : failWith('EINVAL')),
  fcntl(_, fd, command, __, value) {
    if (command === F_PREALLOCATE) {
      return preallocate(fd, pointerAt(value, 16));
    }
    const translated = { 1: 0, 2: value, 4: value & 0x4 ? 0x800 : 0 }[command];
    return translated === undefined ? failWith('EINVAL') : linux.fcntl(fd, command, translated);
  },
  socket(real, family, type, protocol) {
    const isIpv6 = family === AF_INET6.darwin;
    const fd =
      isIpv6 || family === AF_INET ? real(isIpv6 ? AF_INET6.linux : family, type, protocol) : failWith('EAFNOSUPPORT');
    if (fd >= 0) {
      linux.setsockopt(fd, 1, 7, Int32Array.of(DEFAULT_SEND_BUFFER_LENGTH), 4);
      // A socket gets only the groups that it has joined: IP_MULTICAST_ALL is off.
      linux.setsockopt(fd, isIpv6 ? 41 : 0, isIpv6 ? 29 : 49, Int32Array.of(0), 4);
    }
    return fd;
  },
  bind: (real, fd, at, length) => withLinuxAddress(at, () => real(fd, at, length)),
  connect: (real, fd, at, length) =>
    read(at, 2)[1] === 0 ? disconnect(real, fd, at, length) : withLinuxAddress(at, () => real(fd, at, length)),
  getsockname(real, fd, at, length) {
    const result = real(fd, at, length);
    toDarwinAddress(result === 0 ? at : 0);
    return result;
  },
  setsockopt(real, fd, level, name, at, length) {
    // SO_REUSEADDR alone does not share a port (`in_pcbbind`), and a group request has no index (`inp_join_group`).
    const isGroup = level === 0 && (name === 12 || name === 13);
    const call = (...option: number[]) => real(fd, ...option, at, isGroup ? 8 : length);
    return level === SOL_SOCKET && name === 4 ? 0 : withOption(level, name, call);
  },
  getsockopt(real, fd, level, name, at, length) {
    const result = withOption(level, name, (...option) => real(fd, ...option, at, length));
    if (result === 0 && level === SOL_SOCKET && name >= SO_SNDBUF) {
      write(at, Int32Array.of(read(at, 4).readInt32LE() / 2));
    }
    return result;
  },
  sendmsg: (real, fd, header, flags) =>
    withFlags(flags, (translated) => withLinuxAddress(pointerAt(header), () => real(fd, header, translated))),
  recvmsg(real, fd, header, flags) {
    const length = withFlags(flags, (translated) => real(fd, header, translated));
    toDarwinAddress(length < 0 ? 0 : pointerAt(header));
    return length;
  },
  getifaddrs(real, list) {
    const result = real(list);
    for (let at = result === 0 ? pointerAt(list) : 0; at !== 0; at = pointerAt(at)) {
      toDarwinAddress(pointerAt(at, 24));
      toDarwinNetmask(pointerAt(at, 32));
      // IFF_MULTICAST is another bit.
      const flags = read(at + 16, 4).readInt32LE();
      write(at + 16, Int32Array.of((flags & 0xff) | (flags & 0x1000 ? 0x8000 : 0)));
    }
    return result;
  },
};
