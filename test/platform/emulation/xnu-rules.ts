import { linux, pointerAt, read } from './linux-host.ts';

/*
 * What the kernel of macOS refuses and Linux accepts, by the function of XNU 11417 that has the rule. Arguments are those of the
 * call, with the numbers and structures of macOS.
 */

export const PAGE_LENGTH = 16_384;
export const SOL_SOCKET = 0xffff;
export const SO_SNDBUF = 0x1001;
export const SO_RCVBUF = 0x1002;
export const F_PREALLOCATE = 42;
const MAX_SOCKET_BUFFER_LENGTH = 7_456_540;
const LINUX = { F_GETFL: 3, O_NONBLOCK: 0x800, O_ACCMODE: 3, SOL_SOCKET: 1, SO_SNDBUF: 7 };

export type Arguments = [number, number, number, number, number, number];
type Rule = readonly [kernelFunction: string, errno: string, isBroken: (...given: Arguments) => boolean];

const isConnected = (fd: number) => linux.getpeername(fd, Buffer.alloc(32), Int32Array.of(32)) === 0;
const hasPortZero = (name: number) => name !== 0 && read(name, 4)[1] !== 0 && read(name, 4).readUInt16BE(2) === 0;
const isBufferOption = (level: number, name: number) => level === SOL_SOCKET && [SO_SNDBUF, SO_RCVBUF].includes(name);

function sendBufferLength(fd: number): number {
  const value = Int32Array.of(0);
  linux.getsockopt(fd, LINUX.SOL_SOCKET, LINUX.SO_SNDBUF, value, Int32Array.of(4));
  return value[0]! / 2;
}

export const XNU_RULES: Readonly<Record<string, readonly Rule[]>> = {
  // The type has no flags, such as SOCK_CLOEXEC.
  socket: [['socreate_internal', 'EPROTONOSUPPORT', (_, type) => type > 5]],
  bind: [
    ['in_pcbbind', 'EINVAL', (_, name, length) => length !== (read(name, 2)[1] === 2 ? 16 : 28)],
    // The address must be that of an interface, and loopback has only one.
    ['in_pcbbind', 'EADDRNOTAVAIL', (_, name) => /^..02....7f(?!000001)/.test(read(name, 8).toString('hex'))],
  ],
  connect: [['in_pcbladdr', 'EADDRNOTAVAIL', (_, name) => hasPortZero(name)]],
  sendmsg: [
    // A control pointer needs a whole `cmsghdr`.
    ['sendit', 'EINVAL', (_, header) => pointerAt(header, 32) !== 0 && pointerAt(header, 40) % 2 ** 32 < 12],
    ['sosendcheck', 'EMSGSIZE', (fd, header) => pointerAt(pointerAt(header, 16), 8) > sendBufferLength(fd)],
    // The kernel would wait for a content filter, in spite of MSG_DONTWAIT. That is rare, so here it fails at once.
    ['sosendcheck', 'EDEADLK', (fd) => (linux.fcntl(fd, LINUX.F_GETFL, 0) & LINUX.O_NONBLOCK) === 0],
    ['udp_output', 'EISCONN', (fd, header) => pointerAt(header) !== 0 && isConnected(fd)],
    ['in_pcbladdr', 'EADDRNOTAVAIL', (_, header) => hasPortZero(pointerAt(header))],
  ],
  setsockopt: [
    ['sosetoptlock', 'EINVAL', (_, level, name, at) => isBufferOption(level, name) && read(at, 4).readInt32LE() < 1],
    // As before macOS 14.4. Later versions reduce the length, like Linux.
    [
      'sbreserve',
      'ENOBUFS',
      (_, level, name, at) => isBufferOption(level, name) && read(at, 4).readInt32LE() > MAX_SOCKET_BUFFER_LENGTH,
    ],
  ],
  mmap: [
    ['mmap_sanitize', 'EINVAL', (at, _, __, ___, ____, offset) => at % PAGE_LENGTH !== 0 || offset % PAGE_LENGTH !== 0],
  ],
  munmap: [['munmap_sanitize', 'EINVAL', (at) => at % PAGE_LENGTH !== 0]],
  madvise: [['madvise', 'EINVAL', (_, __, advice) => advice > 11]],
  fcntl: [
    [
      'sys_fcntl_nocancel',
      'EBADF',
      (fd, command) => command === F_PREALLOCATE && (linux.fcntl(fd, LINUX.F_GETFL, 0) & LINUX.O_ACCMODE) === 0,
    ],
    // F_PEOFPOSMODE, which takes no offset.
    [
      'sys_fcntl_nocancel',
      'EINVAL',
      (_, command, __, at) =>
        command === F_PREALLOCATE && (read(at + 4, 4).readInt32LE() !== 3 || pointerAt(at, 8) > 0),
    ],
  ],
};
