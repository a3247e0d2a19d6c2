import { constants } from 'node:os';
import type { Ffi } from '../ffi.ts';
import type { Libc } from '../libc-interface.ts';
import { performanceNow } from '../originals.ts';
import { errnoOf, fail, INVALID_HANDLE, type Win32 } from './win32.ts';
import { windows } from './windows.ts';

const { EADDRINUSE, ECONNREFUSED, EINTR } = constants.errno;
const WSAEACCES = 10_013;
const WSAEMSGSIZE = 10_040;
const WSAENETRESET = 10_052;
const WSAECONNRESET = 10_054;

const VERSION_2_2 = 0x202;
const WSADATA_LENGTH = 408;
const AF_INET = 2;
const SOCK_DGRAM = 2;
const IPPROTO_IP = 0;
const IPPROTO_IPV6 = 41;
/** Without this flag, Windows serializes the calls that several threads make on one socket. */
const WSA_FLAG_OVERLAPPED = 0x1;
const WSA_FLAG_NO_HANDLE_INHERIT = 0x80;
const SO_EXCLUSIVEADDRUSE = ~windows.reuseAddress;
const FIONBIO = 0x8004_667e;
const SIO_UDP_CONNRESET = 0x9800_000c;
const POLLIN = 0x1;
const POLLRDNORM = 0x100;

/** Indexes of the 64-bit fields of a `struct msghdr`, which `MessageHeaders` draws. */
const NAME = 0;
const NAME_LENGTH = 1;
const VECTORS = 2;
/** A `sockaddr_in` for 127.0.0.1 and any port, followed by its length. */
const LOOPBACK: readonly number[] = [AF_INET, 0x0100_007f, 0, 0, 16];

type Setup = 'socket' | 'fcntl' | 'bind' | 'connect' | 'getsockname' | 'getsockopt' | 'setsockopt' | 'close';
type SocketCalls = Pick<Libc, Setup | 'sendmsg' | 'recvmsg' | 'read' | 'write' | 'poll'> & {
  pipe(ends: number): number;
};

/** The handle of a socket serves as its descriptor: handles have 32 significant bits, and are valid in all threads. */
export function socketCalls(api: Win32, ffi: Ffi): SocketCalls {
  api.WSAStartup(VERSION_2_2, new Uint8Array(WSADATA_LENGTH));
  const words = new Int32Array(new ArrayBuffer(32));
  const wordsAddress = Number(ffi.address(words.buffer));
  const header = new BigUint64Array(3);
  const vector = new BigUint64Array(2);

  const control = (fd: number, code: number, value: number): number =>
    api.WSAIoctl(fd, code, Int32Array.of(value), 4, null, 0, new Uint32Array(1), null, null);
  const checked = (result: number): number => (result < 0 ? fail(socketErrno(api.GetLastError())) : result);
  const readMessage = (message: bigint): void => {
    api.copyFrom(header, message, header.byteLength);
    api.copyFrom(vector, header[VECTORS]!, vector.byteLength);
  };
  const bindToLoopback = (fd: number): boolean => {
    words.set(LOOPBACK);
    return api.bind(fd, wordsAddress, 16) === 0;
  };
  const connectTo = (fd: number, peer: number): boolean =>
    api.getsockname(peer, wordsAddress, wordsAddress + 16) === 0 && api.connect(fd, wordsAddress, 16) === 0;

  const calls: SocketCalls = {
    socket(family, type, protocol) {
      const fd = api.WSASocketW(family, type, protocol, null, 0, WSA_FLAG_OVERLAPPED | WSA_FLAG_NO_HANDLE_INHERIT);
      if (fd === INVALID_HANDLE) {
        return fail();
      }
      if (checked(control(fd, FIONBIO, 1)) < 0) {
        api.closesocket(fd);
        return -1;
      }
      // Windows reports a closed port even to a socket that is not connected, and so cannot tell which peer has gone.
      control(fd, SIO_UDP_CONNRESET, 0);
      return fd;
    },

    /** `socket` has set all flags that callers ask for. */
    fcntl: () => 0,

    bind(fd, address, length) {
      words.set([0, 4]);
      api.getsockopt(fd, windows.socketLevel, windows.reuseAddress, wordsAddress, wordsAddress + 4);
      if (words[0] === 0) {
        // Otherwise another socket could bind the same port on a more specific address, and take its datagrams.
        words[0] = 1;
        api.setsockopt(fd, windows.socketLevel, SO_EXCLUSIVEADDRUSE, wordsAddress, 4);
      }
      if (api.bind(fd, address, length) === 0) {
        return 0;
      }
      // No port needs privileges. Access is denied if its owner is exclusive, or Hyper-V has reserved it.
      return api.GetLastError() === WSAEACCES ? fail(EADDRINUSE) : fail();
    },

    connect(fd, address, length) {
      const result = checked(api.connect(fd, address, length));
      control(fd, SIO_UDP_CONNRESET, result === 0 ? 1 : 0);
      return result;
    },

    getsockname: (fd, address, length) => checked(api.getsockname(fd, address, length)),
    getsockopt: (fd, level, name, value, length) => checked(api.getsockopt(fd, level, name, value, length)),

    /** Of `struct ip_mreqn { group; address; index }`, Winsock takes the address for sending, and the first two for a group. */
    setsockopt(fd, level, name, value, length) {
      if (level === IPPROTO_IPV6 && name === windows.ipv6TrafficClass) {
        // Only a QoS policy can mark datagrams. Winsock ignores the option for IPv4, but refuses this one.
        return 0;
      }
      if (level === IPPROTO_IP && name === windows.ipMulticastInterface) {
        return checked(api.setsockopt(fd, level, name, value + 4, 4));
      }
      return checked(api.setsockopt(fd, level, name, value, level === IPPROTO_IP ? Math.min(length, 8) : length));
    },

    close: (fd) => checked(api.closesocket(fd)),

    sendmsg(fd, message) {
      readMessage(message);
      return checked(api.sendto(fd, vector[0]!, vector[1]!, 0, header[NAME]!, header[NAME_LENGTH]!));
    },

    recvmsg(fd, message) {
      readMessage(message);
      const length = api.recvfrom(fd, vector[0]!, vector[1]!, 0, header[NAME]!, message + 8n);
      // A datagram that is too long fills the buffer as elsewhere, but counts as an error.
      return length < 0 && api.GetLastError() === WSAEMSGSIZE ? Number(vector[1]) : checked(length);
    },

    poll: pollCall(api),

    /** Winsock polls only sockets, so this makes two that are connected to each other. */
    pipe(ends) {
      const pair = Int32Array.from([0, 1], () => calls.socket(AF_INET, SOCK_DGRAM, 0));
      if (pair.every(bindToLoopback) && pair.every((fd, i) => connectTo(fd, pair[1 - i]!))) {
        api.copyTo(ends, pair, pair.byteLength);
        return 0;
      }
      const errno = errnoOf();
      pair.forEach(calls.close);
      return fail(errno);
    },
    read: (fd, to, length) => checked(api.recvfrom(fd, to, length, 0, 0, 0)),
    write: (fd, from, length) => checked(api.sendto(fd, from, length, 0, 0, 0)),
  };
  return calls;
}

/** On a UDP socket, both resets concern an earlier datagram: its port was closed, or its TTL ran out. */
function socketErrno(error: number): number {
  switch (error) {
    case WSAECONNRESET:
      return ECONNREFUSED;
    case WSAENETRESET:
      return EINTR;
    default:
      return errnoOf(error);
  }
}

/**
 * Polls for reading only. A socket with an error counts as readable, so that the next receive takes the error.
 *
 *     WSAPOLLFD    0        8        10        12   16
 *                  +--------+--------+---------+----+
 *                  | socket | events | revents |    |
 */
function pollCall(api: Win32): Libc['poll'] {
  let posix = new Int32Array(2);
  let winsock = new Int32Array(4);
  const wait = (count: number, timeoutMs: number): number => {
    if (count > 0) {
      return api.WSAPoll(winsock, count, timeoutMs);
    }
    // WSAPoll refuses an empty list.
    if (timeoutMs !== 0) {
      api.Sleep(timeoutMs);
    }
    return 0;
  };
  return (fds, count, timeoutMs) => {
    if (2 * count > posix.length) {
      posix = new Int32Array(2 * count);
      winsock = new Int32Array(4 * count);
    }
    api.copyFrom(posix, fds, 8 * count);
    for (let i = 0; i < count; i++) {
      winsock[4 * i] = posix[2 * i]!;
      winsock[4 * i + 1] = posix[2 * i]! >> 31;
      winsock[4 * i + 2] = POLLRDNORM;
    }
    const deadlineMs = performanceNow() + timeoutMs;
    let ready = wait(count, timeoutMs);
    // A timeout can end up to one tick of the clock early.
    while (ready === 0 && performanceNow() < deadlineMs) {
      ready = wait(count, 1);
    }
    if (ready < 0) {
      return fail();
    }
    for (let i = 0; i < count; i++) {
      posix[2 * i + 1] = winsock[4 * i + 2]! >>> 16 === 0 ? POLLIN : POLLIN | (POLLIN << 16);
    }
    api.copyTo(fds, posix, 8 * count);
    return ready;
  };
}
