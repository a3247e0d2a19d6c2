import { constants } from 'node:os';
import type { TestContext } from 'node:test';
import { parseIp } from '../../src/platform/mod.ts';
import { darwin } from '../../src/platform/native/darwin.ts';
import { type Libc, libc } from '../../src/platform/native/libc.ts';
import { linux } from '../../src/platform/native/linux.ts';
import { NativeMemory } from '../../src/platform/native/native-memory.ts';
import { system } from '../../src/platform/native/system.ts';

/*
 * Stands in for the C library, so that the code for both systems runs on either one, and meets errors that a test cannot
 * cause otherwise. Numbers and structures are those of the systems' C headers.
 */

export const SYSTEMS = ['Linux', 'macOS'] as const;
export type SystemName = (typeof SYSTEMS)[number];
export type Errno = keyof typeof constants.errno;

const INTERFACES = { Linux: { ...linux }, macOS: { ...darwin } };
const AF_INET6 = { Linux: 10, macOS: 30 };

/** Socket options by level and number. */
const OPTIONS: Record<SystemName, Record<number, Record<number, string>>> = {
  Linux: {
    1: { 2: 'SO_REUSEADDR', 7: 'SO_SNDBUF', 8: 'SO_RCVBUF' },
    0: {
      1: 'IP_TOS',
      14: 'IP_MTU',
      32: 'IP_MULTICAST_IF',
      33: 'IP_MULTICAST_TTL',
      34: 'IP_MULTICAST_LOOP',
      35: 'IP_ADD_MEMBERSHIP',
      36: 'IP_DROP_MEMBERSHIP',
      49: 'IP_MULTICAST_ALL',
    },
    41: {
      17: 'IPV6_MULTICAST_IF',
      18: 'IPV6_MULTICAST_HOPS',
      19: 'IPV6_MULTICAST_LOOP',
      20: 'IPV6_JOIN_GROUP',
      21: 'IPV6_LEAVE_GROUP',
      24: 'IPV6_MTU',
      26: 'IPV6_V6ONLY',
      29: 'IPV6_MULTICAST_ALL',
      67: 'IPV6_TCLASS',
    },
  },
  macOS: {
    65535: { 4: 'SO_REUSEADDR', 512: 'SO_REUSEPORT', 4097: 'SO_SNDBUF', 4098: 'SO_RCVBUF' },
    0: {
      3: 'IP_TOS',
      9: 'IP_MULTICAST_IF',
      10: 'IP_MULTICAST_TTL',
      11: 'IP_MULTICAST_LOOP',
      12: 'IP_ADD_MEMBERSHIP',
      13: 'IP_DROP_MEMBERSHIP',
    },
    41: {
      9: 'IPV6_MULTICAST_IF',
      10: 'IPV6_MULTICAST_HOPS',
      11: 'IPV6_MULTICAST_LOOP',
      12: 'IPV6_JOIN_GROUP',
      13: 'IPV6_LEAVE_GROUP',
      27: 'IPV6_V6ONLY',
      36: 'IPV6_TCLASS',
    },
  },
};

/** Replaces functions of the C library until the end of the test. Call it once per test. */
export function replaceCalls(test: TestContext, calls: Partial<Libc>): void {
  const before = { ...libc() };
  Object.assign(libc(), calls);
  test.after(() => become(libc(), before));
}

/** Makes the platform use the numbers of a system until the end of the test. */
export function pretend(test: TestContext, name: SystemName): void {
  libc();
  const before = { ...system };
  become(system, INTERFACES[name]);
  test.after(() => become(system, before));
}

function become(target: object, source: object): void {
  for (const key of Object.keys(target)) {
    Reflect.deleteProperty(target, key);
  }
  Object.assign(target, source);
}

/** Sets errno, and returns what a failed call returns. */
export function failWith(errno: Errno): number {
  libc().errno[0] = constants.errno[errno];
  return -1;
}

export function bytesAt(address: number | bigint, length: number): Buffer {
  return length === 0 ? Buffer.alloc(0) : Buffer.from(libc().view(Number(address), length));
}

export function longAt(address: number | bigint, offset = 0): number {
  return Number(bytesAt(Number(address) + offset, 8).readBigInt64LE());
}

const placed: NativeMemory[] = [];

/** Copies bytes to memory that stays, and returns their address. */
export function place(bytes: ArrayLike<number>): number {
  const memory = new NativeMemory(bytes.length + 64);
  new Uint8Array(memory.arrayBuffer).fill(0xff).set(bytes);
  placed.push(memory);
  return memory.address;
}

export function longs(...values: number[]): Uint8Array {
  return new Uint8Array(BigInt64Array.from(values, BigInt).buffer);
}

export function int(value: number): number[] {
  return [...new Uint8Array(Int32Array.of(value).buffer)];
}

/** Returns a struct sockaddr_in or sockaddr_in6. */
export function sockaddr(name: SystemName, host: string, port = 0, scope = 0): number[] {
  const ip = parseIp(host)!;
  const [family, rest] =
    ip.length === 4 ? [2, [...ip, ...longs(0)]] : [AF_INET6[name], [...int(0), ...ip, ...int(scope)]];
  return [...(name === 'Linux' ? [family, 0] : [rest.length + 4, family]), port >> 8, port & 0xff, ...rest];
}

/** Replaces all calls for sockets. Nothing reaches a network. */
export function fakeSockets(test: TestContext, name: SystemName) {
  const isLinux = name === 'Linux';
  const kernel = {
    /** The calls that create, bind, connect and close sockets. */
    calls: [] as unknown[][],
    options: {} as Record<string, number[]>,
    /** The outcomes of the next calls, by function or option; undefined is a success. */
    failures: {} as Record<string, (Errno | undefined)[]>,
    sent: [] as { fd: number; to: number[] | undefined; bytes: Buffer; segmentLength: number | undefined }[],
    sendCalls: 0,
    arriving: [] as { from: number[]; bytes: number[] }[],
    readable: new Set<number>(),
    polls: [] as { fds: number[]; timeoutNs: number }[],
    localAddress: [] as number[],
  };
  let nextFd = 0;
  const attempt = (call: string, action: () => unknown = () => {}): number => {
    const errno = kernel.failures[call]?.shift();
    const result = errno === undefined ? action() : failWith(errno);
    return typeof result === 'number' ? result : 0;
  };
  const logged = (call: string, ...given: unknown[]) => {
    kernel.calls.push([call, ...given]);
    return attempt(call);
  };
  const transfer = (call: string, flags: number, action: () => number) =>
    flags === (isLinux ? 0x40 : 0x80) ? attempt(call, action) : failWith('EDEADLK');
  const bufferOf = (header: bigint) => bytesAt(longAt(longAt(header, 16)), longAt(longAt(header, 16), 8));
  const nameOf = (header: bigint) => bytesAt(longAt(header), longAt(header, 8));
  const send = (fd: number, header: bigint, flags: number) =>
    transfer('send', flags, () => {
      const control = bytesAt(longAt(header, 32), longAt(header, 40));
      const udpSegment = Buffer.from([...longs(18), ...int(17), ...int(103)]);
      if (
        longAt(header, 24) !== 1 ||
        (control.length > 0 && !(isLinux && control.length === 24 && udpSegment.equals(control.subarray(0, 16))))
      ) {
        return failWith('EPROTO');
      }
      const to = longAt(header) === 0 ? undefined : [...nameOf(header)];
      const bytes = Buffer.from(bufferOf(header));
      kernel.sent.push({ fd, to, bytes, segmentLength: control.length > 0 ? control.readUInt16LE(16) : undefined });
      return bytes.length;
    });
  const receive = (_fd: number, header: bigint, flags: number) =>
    transfer('receive', flags, () => {
      const datagram = kernel.arriving.shift();
      if (datagram === undefined) {
        return failWith('EAGAIN');
      }
      Buffer.from(datagram.from).copy(nameOf(header));
      bytesAt(header + 8n, 4).writeInt32LE(datagram.from.length);
      return Buffer.from(datagram.bytes).copy(bufferOf(header));
    });
  const several = (one: typeof send) => (fd: number, headers: bigint, count: number, flags: number) => {
    for (let i = 0; i < count; i++) {
      const header = headers + BigInt(i * 64);
      const length = isLinux ? one(fd, header, flags) : failWith('ENOSYS');
      if (length < 0) {
        return i === 0 ? -1 : i;
      }
      bytesAt(header + 56n, 4).writeInt32LE(length);
    }
    return count;
  };
  const poll = (address: bigint, count: number, timeoutNs: number) =>
    attempt('poll', () => {
      const entries = Array.from({ length: count }, (_, i) => bytesAt(Number(address) + i * 8, 8));
      kernel.polls.push({ fds: entries.map((entry) => entry.readInt32LE()).sort((a, b) => a - b), timeoutNs });
      for (const entry of entries) {
        entry.writeInt16LE(kernel.readable.has(entry.readInt32LE()) ? entry.readInt16LE(4) & 1 : 0, 6);
      }
      return entries.filter((entry) => entry.readInt16LE(6) !== 0).length;
    });
  const optionOf = (level: number, option: number) => OPTIONS[name][level]?.[option] ?? `${level}/${option}`;
  const answer = (bytes: number[], address: number, length: number) => {
    Buffer.from(bytes).copy(bytesAt(address, bytesAt(length, 4).readInt32LE()));
  };
  pretend(test, name);
  replaceCalls(test, {
    // Without epoll, the platform uses `poll`. wake-ups.test.ts and the contract cover epoll on the real kernel.
    eventCalls: undefined,
    socket: (...given) => logged('socket', ...given) || nextFd++,
    fcntl: (...given) => logged('fcntl', ...given),
    close: (fd) => logged('close', fd),
    bind: (fd, address, length) => {
      kernel.localAddress = [...bytesAt(address, length)];
      return logged('bind', fd, kernel.localAddress);
    },
    connect: (fd, address, length) => logged('connect', fd, [...bytesAt(address, length)]),
    getsockname: (_fd, address, length) => attempt('getsockname', () => answer(kernel.localAddress, address, length)),
    setsockopt: (_fd, level, option, value, length) =>
      attempt(optionOf(level, option), () => {
        kernel.options[optionOf(level, option)] = [...bytesAt(value, length)];
      }),
    getsockopt: (_fd, level, number, value, length) =>
      attempt('getsockopt', () => {
        const option = optionOf(level, number);
        const stored = Buffer.from(kernel.options[option] ?? int(1000)).readInt32LE();
        answer(int(isLinux && option.endsWith('BUF') ? 2 * stored : stored), value, length);
      }),
    sendmsg: (...given) => {
      kernel.sendCalls++;
      return send(...given);
    },
    sendmmsg: (...given) => {
      kernel.sendCalls++;
      return several(send)(...given);
    },
    recvmsg: receive,
    recvmmsg: several(receive),
    poll: (fds, count, timeoutMs) => poll(fds, count, timeoutMs * 1e6),
    ppoll: (fds, count, timeout) => poll(fds, count, longAt(timeout) * 1e9 + longAt(timeout, 8)),
  });
  return kernel;
}
