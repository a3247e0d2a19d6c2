import { AeronError, AeronEvent, AtomicBuffer, type AtomicCounter, MIB, SECOND_NS } from '../../agrona/internal.ts';
import type { DriverEventLog } from '../../events/mod.ts';
import type {
  Memory,
  ReceiveBatch,
  SocketAddress,
  StandInNotes,
  UdpSocket,
  UdpSocketOptions,
} from '../../platform/mod.ts';
import {
  ChannelEndpointStatus,
  describeRefusal,
  FrameRefusal,
  isSealed,
  type SealedSocket,
  SystemCounterDescriptor,
  validateFrame,
} from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { isAdaptiveChannel } from './adaptive-channel.ts';
import type { DatagramBatch } from './datagram-batch.ts';
import { logFrame } from './frame-events.ts';
import { anyAddress } from './interface-search.ts';
import { isSkipDatagram } from './skip-datagrams.ts';
import type { UdpChannel } from './udp-channel.ts';
import type { WildcardPortManager } from './wildcard-port-manager.ts';

/** The length of the receive buffer for a port that many senders may know. It takes memory only while datagrams wait. */
const MANY_SENDERS_LENGTH = 4 * MIB;

/** The addresses of a channel that a transport uses. */
export interface TransportAddresses {
  /** The group to join when the channel is multicast. */
  readonly endPointAddress: SocketAddress;
  readonly bindAddress: SocketAddress;
  /** The destination of all datagrams; undefined when the transport only receives, or each datagram has its own. */
  readonly connectAddress: SocketAddress | undefined;
}

/** The maximum number of addresses that are remembered because the system has refused to send to them. */
const UNREACHABLE_MAX = 64;
/** A lasting refusal is reported again after this time, so that tools can tell it from a past one. */
const REPORT_INTERVAL_NS = 60 * SECOND_NS;

/**
 * The sockets of one channel endpoint. One socket is enough for both directions, except for sending to a multicast
 * group, where the datagrams must have a source port of their own.
 *
 *     unicast, MDC          one socket, bound to the local address
 *     multicast, sending    one socket to send, and one bound to the group's port that has joined the group
 *     multicast, receiving  one socket bound to the group's port that has joined the group; it also sends the feedback
 *
 * The conductor opens and closes them, the sender or the receiver uses them in between.
 *
 * Upstream: `io.aeron.driver.media.UdpChannelTransport`.
 */
export abstract class UdpChannelTransport {
  readonly udpChannel: UdpChannel;
  readonly socketSndbufLength: number;
  readonly socketRcvbufLength: number;
  readonly socketTos: number;
  /** All datagrams pass through this if the driver has credentials. */
  sealedSocket: SealedSocket | undefined = undefined;
  protected readonly context: DriverContext;
  protected readonly invalidPackets: AtomicCounter;
  /** The destination of all datagrams; undefined when each datagram has its own. */
  protected connectAddress: SocketAddress | undefined;
  protected sendSocket: UdpSocket | undefined;
  private readonly endPointAddress: SocketAddress;
  private readonly portManager: WildcardPortManager;
  private hasManagedPort = false;
  private readonly framesIn: DriverEventLog | undefined;
  private readonly framesOut: DriverEventLog | undefined;
  private readonly standIn: StandInNotes | undefined;
  private bindAddress: SocketAddress;
  private socketForReceive: UdpSocket | undefined;
  private ttl = 0;
  /** The addresses to which the system has recently refused to send, with the time of the last report. */
  private readonly unreachable = new Map<string, number>();
  /** The refusals that were reported, one bit for each `FrameRefusal`. */
  private reportedRefusals = 0;

  /** By default, the lengths of the socket buffers are those of the channel, or else of the driver's options. */
  protected constructor(
    udpChannel: UdpChannel,
    addresses: TransportAddresses,
    portManager: WildcardPortManager,
    context: DriverContext,
    socketRcvbufLength = udpChannel.socketRcvbufLengthOrDefault(context.socketRcvbufLength),
    socketSndbufLength = udpChannel.socketSndbufLengthOrDefault(context.socketSndbufLength),
    defaultTos = context.socketTos,
  ) {
    this.udpChannel = udpChannel;
    this.context = context;
    this.portManager = portManager;
    this.endPointAddress = addresses.endPointAddress;
    this.bindAddress = addresses.bindAddress;
    this.connectAddress = addresses.connectAddress;
    this.socketRcvbufLength = socketRcvbufLength;
    this.socketSndbufLength = socketSndbufLength;
    this.socketTos = udpChannel.socketTos ?? defaultTos;
    this.framesIn = context.eventLog?.ifEnabled('FRAME_IN');
    this.framesOut = context.eventLog?.ifEnabled('FRAME_OUT');
    this.standIn = context.platform.standIn;
    this.invalidPackets = context.systemCounters.get(SystemCounterDescriptor.INVALID_PACKETS);
  }

  get isMulticast(): boolean {
    return this.udpChannel.isMulticast;
  }

  /** The time to live of multicast datagrams; 0 means the system's default. */
  get multicastTtl(): number {
    return this.ttl;
  }

  /** The socket that receives; undefined while the transport is closed. */
  get receiveSocket(): UdpSocket | undefined {
    return this.socketForReceive;
  }

  /**
   * The 'host:port' of the socket that receives, with the port that the system chose; '' while the transport is closed.
   */
  get bindAddressAndPort(): string {
    const local = this.socketForReceive?.localAddress;
    return local === undefined ? '' : (this.sourceOf(local) ?? local).key;
  }

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR; the indicator then shows ERRORED */
  openDatagramChannel(statusIndicator: AtomicCounter | undefined): void {
    try {
      if (this.isMulticast) {
        this.openMulticast();
      } else {
        this.bindAddress = this.portManager.getManagedPort(this.udpChannel, this.bindAddress);
        this.hasManagedPort = true;
        this.sendSocket = this.openSocket({ bind: this.bindAddress });
        this.socketForReceive = this.sendSocket;
        this.sealedSocket = this.context.security?.secure(this.sendSocket, this.udpChannel.admit);
        if (this.sealedSocket !== undefined) {
          this.sealedSocket.onSendError = (error, to) => this.onSendError(error, to);
        }
        this.connect();
        if (this.bindAddress.port !== 0) {
          this.standIn?.addListening(this.sendSocket);
        }
        if (this.bindAddress.port !== 0 && !this.bindAddress.isLoopback) {
          this.context.warnUnsecured?.(
            'exposed',
            `listening on ${this.bindAddress} without encryption or authentication`,
          );
        }
      }
    } catch (cause) {
      statusIndicator?.setRelease(ChannelEndpointStatus.ERRORED);
      this.closeSockets();
      throw new AeronError(
        'CHANNEL_ENDPOINT_ERROR',
        `channel error - ${(cause as Error).message}: ${this.udpChannel.originalUriString}`,
        { cause },
      );
    }
  }

  close(): void {
    this.closeSockets();
    if (this.hasManagedPort) {
      this.hasManagedPort = false;
      this.portManager.freeManagedPort(this.bindAddress);
    }
  }

  /** Changes the destination of all further datagrams. */
  updateEndpoint(newAddress: SocketAddress): void {
    this.connectAddress = newAddress;
    this.connect();
  }

  /** Receives into `batch`. Returns the number of datagrams; 0 while the transport is closed. @throws PlatformError */
  receive(batch: ReceiveBatch): number {
    return this.socketForReceive === undefined ? 0 : (this.sealedSocket ?? this.socketForReceive).receive(batch);
  }

  /**
   * Whether the datagram of `length` bytes at `offset` is a frame of a known type and version with valid fields. Others
   * are counted as invalid packets, and reported once for each reason. Whether the frame is valid for its stream is
   * checked later.
   */
  isValidFrame(buffer: AtomicBuffer, offset: number, length: number, source: SocketAddress): boolean {
    const refusal = validateFrame(buffer, offset, length);
    if (refusal === FrameRefusal.NONE) {
      if (this.framesIn !== undefined) {
        logFrame(this.framesIn, 'FRAME_IN', source, buffer, offset);
      }
      return true;
    }
    if (isSkipDatagram(buffer, offset, length)) {
      this.context.onSkipRequest?.();
    }
    this.invalidPackets.increment();
    if (isSealed(buffer, offset, length)) {
      this.context.warnUnsecured?.(
        'securedPeer',
        `${source} sends encrypted datagrams, but this side has no credentials`,
      );
    }
    if ((this.reportedRefusals & (1 << refusal)) === 0) {
      this.reportedRefusals |= 1 << refusal;
      const what = describeRefusal(refusal, buffer, offset, length);
      this.context.errorHandler(
        new AeronEvent('INVALID_FRAME', `${what}: from ${source} on ${this.udpChannel.originalUriString}`),
      );
    }
    return false;
  }

  /**
   * Sends a datagram. Returns whether the system has accepted it. An error is reported once a minute, until sending
   * to the address succeeds again. While the notes of a stand-in are open, the datagram is noted instead.
   */
  sendTo(memory: Memory, offset: number, length: number, to: SocketAddress): boolean {
    if (this.sendSocket === undefined) {
      return false;
    }
    if (this.standIn?.isOpen === true) {
      this.note(memory, offset, length, to);
      return true;
    }
    if (this.framesOut !== undefined) {
      logFrame(this.framesOut, 'FRAME_OUT', to, AtomicBuffer.over(memory, offset, length), 0);
    }
    try {
      const isSent = (this.sealedSocket ?? this.sendSocket).send(memory, offset, length, to);
      this.onSent(isSent, to);
      return isSent;
    } catch (error) {
      this.onSendError(error, to);
      return false;
    }
  }

  /**
   * Sends a batch. Returns the number of datagrams, counted from the first, that the system has accepted, or
   * `ifRefused` when it refuses to send to the address. Otherwise like `sendTo`.
   */
  sendBatchTo(batch: DatagramBatch, to: SocketAddress, ifRefused = 0): number {
    if (this.sendSocket === undefined) {
      return 0;
    }
    if (this.standIn?.isOpen === true) {
      for (let i = 0; i < batch.count; i++) {
        this.note(batch.memory, batch.offsets[i]!, batch.lengths[i]!, to);
      }
      return batch.count;
    }
    if (this.framesOut !== undefined) {
      const buffer = AtomicBuffer.over(batch.memory);
      for (let i = 0; i < batch.count; i++) {
        logFrame(this.framesOut, 'FRAME_OUT', to, buffer, batch.offsets[i]!);
      }
    }
    try {
      const sent = (this.sealedSocket ?? this.sendSocket).sendBatch(
        batch.memory,
        batch.offsets,
        batch.lengths,
        batch.count,
        to,
      );
      this.onSent(sent > 0, to);
      return sent;
    } catch (error) {
      this.onSendError(error, to);
      return ifRefused;
    }
  }

  private note(memory: Memory, offset: number, length: number, to: SocketAddress): void {
    const { sealedSocket } = this;
    const key = sealedSocket?.keyFor(to);
    if (sealedSocket === undefined || key !== undefined || sealedSocket.allowsPlaintext) {
      this.standIn!.add(this.sendSocket!, memory, offset, length, to, key);
    }
  }

  /** Returns the source address that the peer sees when the socket is bound to any address. */
  private sourceOf(local: SocketAddress): SocketAddress | undefined {
    const { connectAddress } = this;
    return connectAddress === undefined || this.isMulticast || !local.isAny
      ? undefined
      : this.context.platform.network.sourceTowards(connectAddress)?.withPort(local.port);
  }

  /**
   * Connects the socket, so that the system reports when the port at the address is closed. This is not needed for
   * sending.
   */
  private connect(): void {
    const { connectAddress, isMulticast } = this;
    if (connectAddress !== undefined && !connectAddress.isAny && !isMulticast) {
      this.sendSocket?.connect(connectAddress);
    }
  }

  private onSent(isSent: boolean, to: SocketAddress): void {
    if (isSent && this.unreachable.size > 0) {
      this.unreachable.delete(to.key);
    }
  }

  private onSendError(cause: unknown, to: SocketAddress): void {
    const nowNs = this.context.platform.clock.nanoTime();
    for (const [key, reportedNs] of this.unreachable) {
      if (nowNs - reportedNs >= REPORT_INTERVAL_NS) {
        this.unreachable.delete(key);
      }
    }
    if (this.unreachable.has(to.key) || this.unreachable.size >= UNREACHABLE_MAX) {
      return;
    }
    this.unreachable.set(to.key, nowNs);
    this.context.errorHandler(
      new AeronEvent('SEND_FAILED', `failed to send datagram to ${to}, cause: ${(cause as Error).message}`),
    );
  }

  private openMulticast(): void {
    if (this.context.security !== undefined) {
      throw new AeronError(
        'INVALID_CHANNEL',
        'multicast cannot be encrypted, and this driver has credentials. Use multi-destination-cast (control-mode), or a driver without credentials',
      );
    }
    const { localInterface, family } = this.udpChannel;
    this.ttl = this.udpChannel.multicastTtl === 0 ? this.context.socketMulticastTtl : this.udpChannel.multicastTtl;
    const sending = { multicastInterface: localInterface, multicastTtl: this.ttl };
    this.socketForReceive = this.openSocket({
      ...sending,
      bind: anyAddress(family).withPort(this.endPointAddress.port),
      reuseAddress: true,
      multicastGroup: this.endPointAddress,
    });
    this.sendSocket =
      this.connectAddress === undefined
        ? this.socketForReceive
        : this.openSocket({ ...sending, bind: anyAddress(family) });
  }

  /**
   * Opens a socket with a receive buffer for a whole window. Systems count the memory of datagrams, which may be twice
   * their length, so twice the length of the channel is requested, as far as the system allows it.
   *
   * Any number of senders may know a port that was chosen by the user, such as the clients of a cluster. While this thread does
   * not run, the heartbeats of hundreds of them would overflow the buffer for one window. So would a window that grows.
   *
   * If a machine of the local network is off, Linux keeps 208 KiB in the send buffer for three seconds, repeatedly. So
   * the send buffer has the maximum length when there are several destinations, unless the user has set its length:
   * otherwise, two such machines would block datagrams to the others.
   */
  private openSocket(options: UdpSocketOptions): UdpSocket {
    const { socketRcvbufLength, socketSndbufLength, context } = this;
    const roomForWindow = Math.min(2 * socketRcvbufLength, context.osMaxSocketRcvbufLength);
    const isOneWindow = options.bind.port === 0 && !isAdaptiveChannel(context, this.udpChannel);
    const roomForSenders = isOneWindow ? 0 : Math.min(MANY_SENDERS_LENGTH, context.osMaxSocketRcvbufLength);
    const roomForLostMachines = this.udpChannel.isMultiDestination ? context.osMaxSocketSndbufLength : 0;
    return context.platform.network.openUdp({
      ...options,
      ...(this.socketTos > 0 && { typeOfService: this.socketTos }),
      receiveBufferLength: Math.max(socketRcvbufLength, roomForWindow, roomForSenders),
      sendBufferLength: socketSndbufLength || roomForLostMachines,
    });
  }

  private closeSockets(): void {
    if (this.sealedSocket !== undefined) {
      this.context.security?.release(this.sealedSocket);
      this.sealedSocket = undefined;
    }
    if (this.socketForReceive !== this.sendSocket) {
      this.socketForReceive?.close();
    }
    if (this.sendSocket !== undefined) {
      this.standIn?.forget(this.sendSocket);
      this.sendSocket.close();
    }
    this.sendSocket = undefined;
    this.socketForReceive = undefined;
  }
}
