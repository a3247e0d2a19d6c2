import { constants } from 'node:os';
import {
  type Memory,
  type NetworkInterface,
  PlatformError,
  type ReceiveBatch,
  SocketAddress,
  type UdpSocket,
  type UdpSocketOptions,
} from '../mod.ts';
import { type Libc, libc } from './libc.ts';
import { localAddressOf } from './local-address.ts';
import { MessageTransfer } from './message-transfer.ts';
import { NativeMemory } from './native-memory.ts';
import type { NativeReceiveBatch } from './native-receive-batch.ts';
import { encodeAddress, FAMILY_IPV4, MAX_ADDRESS_LENGTH } from './native-socket-address.ts';
import { SocketOptions } from './socket-options.ts';
import { isWindows, system } from './system.ts';
import { systemError } from './system-error.ts';

const SOCK_DGRAM = 2;
const F_SETFD = 2;
const F_SETFL = 4;
const FD_CLOEXEC = 1;
const CLOSED = -1;
const { EAGAIN, ECONNREFUSED, EHOSTUNREACH, EINTR, EINVAL, EIO, EMSGSIZE, ENETUNREACH, ENOBUFS, ENOPROTOOPT } =
  constants.errno;
/**
 * The errors of Linux when it cannot split a message: the datagrams are longer than the path allows (EMSGSIZE, or
 * EINVAL in older versions), or the interface does not compute checksums.
 */
const CANNOT_SPLIT: readonly number[] = [EMSGSIZE, EINVAL, EIO];
/**
 * The errors with which the next call on a connected socket reports that a datagram was undeliverable. Linux does that for a
 * firewall, and macOS for every router (XNU: `udp_notify`).
 */
const UNDELIVERABLE: readonly number[] = [EHOSTUNREACH, ENETUNREACH, ENOPROTOOPT, system.hostIsDown];
/** Returned when nothing was sent because the system cannot split the first message. */
const NOT_SPLIT = -1;

/** An object that must drop its references to a socket before the socket's descriptor is closed. */
export interface SocketWatcher {
  remove(socket: UdpSocket): void;
}

export class NativeUdpSocket implements UdpSocket {
  readonly localAddress: SocketAddress;
  readonly receiveBufferLength: number;
  readonly sendBufferLength: number;
  readonly watchers = new Set<SocketWatcher>();
  fd: number;
  /**
   * The maximum length of datagrams that are sent as segments of one message, which the system splits. It refuses to
   * split into datagrams that are longer than the path to one of the destinations allows. Sent separately, they are
   * fragmented.
   */
  private maxSegmentLength: number;
  private readonly transfer: MessageTransfer;
  private readonly errno: Int32Array;
  private readonly options: SocketOptions;
  private peer: SocketAddress | undefined;
  private isRefused = false;
  /** An error about a sent datagram that `receive` has got; 0 if there is none. The next send throws it. */
  private sendErrno = 0;

  /** @param descriptor of a socket that another thread has opened with these options, and that only it may close */
  constructor(options: UdpSocketOptions, transfer: MessageTransfer, descriptor?: number) {
    const { bind } = options;
    this.transfer = transfer;
    this.maxSegmentLength = transfer.canSegment ? Number.POSITIVE_INFINITY : 0;
    this.errno = libc().errno;
    if (descriptor !== undefined) {
      this.fd = descriptor;
      this.options = new SocketOptions(descriptor, bind.family, `the socket of ${bind.key}`);
      this.localAddress = bind;
      this.receiveBufferLength = this.options.bufferLength('receive');
      this.sendBufferLength = this.options.bufferLength('send');
      return;
    }
    const familyNumber = bind.family === 4 ? FAMILY_IPV4 : system.familyIpv6;
    this.fd = libc().socket(familyNumber, SOCK_DGRAM | system.socketCloseOnExec, 0);
    if (this.fd < 0) {
      throw systemError('open a socket for', bind.key);
    }
    if (system.socketCloseOnExec === 0) {
      libc().fcntl(this.fd, F_SETFD, 'int', FD_CLOEXEC);
    }
    if (system.socketNonBlocking !== 0) {
      libc().fcntl(this.fd, F_SETFL, 'int', system.socketNonBlocking);
    }
    this.options = new SocketOptions(this.fd, bind.family, `the socket of ${bind.key}`);
    try {
      configure(this.options, options);
      this.localAddress = bindSocket(libc(), this.fd, withScope(bind, options.multicastInterface));
      if (options.multicastGroup !== undefined) {
        this.options.joinGroup(options.multicastGroup, options.multicastInterface);
      }
      this.receiveBufferLength = this.options.bufferLength('receive');
      this.sendBufferLength = this.options.bufferLength('send');
    } catch (error) {
      this.close();
      throw error;
    }
  }

  get isOpen(): boolean {
    return this.fd !== CLOSED;
  }

  get descriptor(): number {
    return this.fd;
  }

  send(memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    const { transfer } = this;
    checkRange(memory, offset, length);
    this.address(to);
    transfer.setMessage(0, memory, offset, length);
    return this.sendPrepared(1, to) === 1;
  }

  sendBatch(memory: Memory, offsets: Float64Array, lengths: Int32Array, count: number, to: SocketAddress): number {
    const { transfer } = this;
    this.address(to);
    let sent = 0;
    while (sent < count) {
      const prepared = this.prepareBatch(memory, offsets, lengths, sent, count);
      const taken = this.sendPrepared(prepared, to);
      if (taken === NOT_SPLIT) {
        this.maxSegmentLength = lengths[sent]! - 1;
        continue;
      }
      sent += transfer.datagramsOf(taken);
      if (taken < prepared) {
        break;
      }
    }
    return sent;
  }

  /** On macOS, a connected socket must not name even its own peer (XNU: `udp_output`). */
  private address(to: SocketAddress): void {
    const { peer } = this;
    const isPeer = peer !== undefined && (to === peer || to.key === peer.key);
    this.transfer.address(isPeer ? undefined : to, this.localAddress.family);
  }

  /** Prepares messages with the datagrams starting at `first`, and returns the number of messages. */
  private prepareBatch(
    memory: Memory,
    offsets: Float64Array,
    lengths: Int32Array,
    first: number,
    count: number,
  ): number {
    const { transfer } = this;
    let prepared = 0;
    for (let next = first; next < count && prepared < transfer.capacity; prepared++) {
      const offset = offsets[next]!;
      const length = lengths[next]!;
      if (length > 0 && length <= this.maxSegmentLength) {
        next += transfer.setSegments(prepared, memory, offsets, lengths, next, count);
        checkRange(memory, offset, offsets[next - 1]! + lengths[next - 1]! - offset);
      } else {
        checkRange(memory, offset, length);
        transfer.setMessage(prepared, memory, offset, length);
        next++;
      }
    }
    return prepared;
  }

  receive(batch: ReceiveBatch): number {
    const target = batch as NativeReceiveBatch;
    target.prepare();
    for (;;) {
      const count = this.transfer.receive(this.fd, target.headers);
      if (count >= 0) {
        return target.complete(count);
      }
      const errno = this.errno[0]!;
      if (errno === EAGAIN) {
        return 0;
      }
      if (errno === ECONNREFUSED) {
        this.isRefused = true;
      } else if (UNDELIVERABLE.includes(errno)) {
        this.sendErrno = errno;
      } else if (errno !== EINTR && errno !== EMSGSIZE) {
        // EMSGSIZE reports that the system has learned the MTU of the path, and sends fragments from now on.
        throw this.failure('receive from', errno);
      }
    }
  }

  enableCoalescing(): void {
    this.options.enableGro();
  }

  connect(peer: SocketAddress): boolean {
    this.checkOpen('connect');
    const lib = libc();
    const { family } = this.localAddress;
    const memory = new NativeMemory(MAX_ADDRESS_LENGTH);
    const bytes = new Uint8Array(memory.arrayBuffer);
    if (this.peer !== undefined && !isWindows) {
      // Linux keeps the source address of the first connection, which may be unreachable for the next peer. Connecting
      // to an address without a family disconnects the socket, which may then lose its port.
      lib.connect(this.fd, memory.address, MAX_ADDRESS_LENGTH);
      lib.bind(this.fd, memory.address, encodeAddress(bytes, 0, this.localAddress, family));
    }
    const isConnected = lib.connect(this.fd, memory.address, encodeAddress(bytes, 0, peer, family)) === 0;
    this.peer = isConnected ? peer : undefined;
    this.sendErrno = 0;
    return isConnected;
  }

  takeRefusal(): boolean {
    const { isRefused } = this;
    this.isRefused = false;
    return isRefused;
  }

  joinGroup(group: SocketAddress, on: NetworkInterface): void {
    this.checkOpen('join a group with');
    this.options.joinGroup(group, on);
  }

  leaveGroup(group: SocketAddress, on: NetworkInterface): void {
    this.checkOpen('leave a group with');
    this.options.leaveGroup(group, on);
  }

  close(): void {
    if (this.fd !== CLOSED) {
      for (const watcher of this.watchers) {
        watcher.remove(this);
      }
      libc().close(this.fd);
      this.fd = CLOSED;
    }
  }

  /**
   * Sends the prepared messages. ECONNREFUSED and EMSGSIZE may refer to an earlier datagram. They are reported only
   * once, so an error at the second attempt concerns these messages.
   */
  private sendPrepared(count: number, to: SocketAddress): number {
    const { sendErrno } = this;
    if (sendErrno !== 0) {
      this.sendErrno = 0;
      throw this.failure(`send to ${to.key} from`, sendErrno);
    }
    let isSecondAttempt = false;
    for (;;) {
      const sent = this.transfer.send(this.fd, count);
      if (sent >= 0) {
        return sent;
      }
      const errno = this.errno[0]!;
      this.isRefused ||= errno === ECONNREFUSED;
      if (errno === EAGAIN || errno === ENOBUFS || (errno === ECONNREFUSED && isSecondAttempt)) {
        return 0;
      }
      if (errno === ECONNREFUSED || (errno === EMSGSIZE && !isSecondAttempt)) {
        isSecondAttempt = true;
      } else if (CANNOT_SPLIT.includes(errno) && this.transfer.datagramsOf(1) > 1) {
        return NOT_SPLIT;
      } else if (errno !== EINTR) {
        throw this.failure(`send to ${to.key} from`, errno);
      }
    }
  }

  private checkOpen(operation: string): void {
    if (this.fd === CLOSED) {
      throw this.failure(operation, constants.errno.EBADF);
    }
  }

  private failure(operation: string, errno: number): PlatformError {
    const subject = `the socket of ${this.localAddress.key}`;
    return this.fd === CLOSED
      ? new PlatformError('EBADF', operation, `cannot ${operation} ${subject}: it was closed (EBADF)`)
      : systemError(operation, subject, errno);
  }
}

/** Uses a socket that another thread of this process has opened. Do not close it. */
export function adoptSocket(descriptor: number): UdpSocket {
  const bind = localAddressOf(descriptor);
  if (bind === undefined) {
    throw systemError('get the address of', `socket ${descriptor}`);
  }
  return new NativeUdpSocket({ bind }, new MessageTransfer(false), descriptor);
}

function configure(target: SocketOptions, options: UdpSocketOptions): void {
  if (options.bind.family === 6) {
    target.acceptBothFamilies();
  }
  if (options.reuseAddress === true) {
    target.reuseAddress();
  }
  target.receiveJoinedGroupsOnly();
  if (options.receiveBufferLength) {
    target.setBufferLength('receive', options.receiveBufferLength);
  }
  const sendBufferLength = options.sendBufferLength || system.defaultSendBufferLength;
  if (sendBufferLength !== 0) {
    target.setBufferLength('send', sendBufferLength);
  }
  if (options.multicastInterface !== undefined) {
    target.setMulticastInterface(options.multicastInterface);
  }
  if (options.typeOfService) {
    target.setTypeOfService(options.typeOfService);
  }
  if (options.multicastTtl) {
    target.setMulticastTtl(options.multicastTtl);
  }
  if (options.multicastLoopback !== undefined) {
    target.setMulticastLoopback(options.multicastLoopback);
  }
}

/**
 * A link-local group exists separately on each interface, so the socket is bound to the interface on which it joins.
 */
function withScope(address: SocketAddress, on: NetworkInterface | undefined): SocketAddress {
  const isGroupWithoutScope = address.family === 6 && address.isMulticast && address.scopeId === 0;
  return isGroupWithoutScope && on !== undefined
    ? SocketAddress.fromBytes(address.bytes, address.port, on.index)
    : address;
}

/** Binds the socket and returns its actual address. */
function bindSocket(lib: Libc, fd: number, address: SocketAddress): SocketAddress {
  if (isWindows && address.isMulticast) {
    // Windows binds only local addresses, and gives a socket only the groups that it has joined.
    const any = SocketAddress.fromBytes(new Uint8Array(address.bytes.length), address.port);
    return address.withPort(bindSocket(lib, fd, any).port);
  }
  const memory = new NativeMemory(MAX_ADDRESS_LENGTH);
  const length = encodeAddress(new Uint8Array(memory.arrayBuffer), 0, address, address.family);
  if (lib.bind(fd, memory.address, length) !== 0) {
    throw systemError('bind', address.key);
  }
  const bound = localAddressOf(fd);
  if (bound === undefined) {
    throw systemError('get the address of', address.key);
  }
  return bound;
}

function checkRange(memory: Memory, offset: number, length: number): void {
  if (!(offset >= 0 && length >= 0 && offset + length <= memory.length)) {
    throw new PlatformError(
      'EINVAL',
      'send',
      `cannot send ${length} bytes from ${offset} of a memory of ${memory.length} bytes (EINVAL)`,
    );
  }
}
