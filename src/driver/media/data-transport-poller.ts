import { AtomicBuffer, type ErrorHandler, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Network, ReceiveBatch, UdpSocket } from '../../platform/mod.ts';
import { NO_DATAGRAM } from '../../protocol/internal.ts';
import type { ReadableSockets } from './readable-sockets.ts';
import type { ControlResolver, ReceiveChannelEndpoint } from './receive-channel-endpoint.ts';
import type { UdpChannelTransport } from './udp-channel-transport.ts';

/** The maximum length of a datagram over IPv4 or IPv6. */
const BATCH_SLOT_LENGTH = 64 * 1024;
/** After a long duty cycle, a socket may deliver one batch for each such period, up to a maximum. */
const BATCH_PERIOD_NS: number = 5 * MILLISECOND_NS;
const MAX_BATCHES: number = 64;

interface ChannelAndTransport {
  readonly channelEndpoint: ReceiveChannelEndpoint;
  readonly transport: UdpChannelTransport;
  readonly socket: UdpSocket;
  readonly transportIndex: number;
}

/**
 * Receives from the sockets of all receive channel endpoints. They share one batch of slots, so each datagram is passed
 * to its endpoint before the next socket is read.
 *
 * Upstream: `io.aeron.driver.media.DataTransportPoller`.
 */
export class DataTransportPoller {
  private readonly errorHandler: ErrorHandler;
  private readonly readableSockets: ReadableSockets;
  private readonly batch: ReceiveBatch;
  private readonly buffer: AtomicBuffer;
  private transports: ChannelAndTransport[] = [];
  private lastPollNs: number = 0;

  /**
   * @param readableSockets the sockets that the driver's thread sleeps on while it is idle
   * @param batchSlots the number of datagrams received from a socket in one call
   */
  constructor(network: Network, readableSockets: ReadableSockets, batchSlots: number, errorHandler: ErrorHandler) {
    this.errorHandler = errorHandler;
    this.readableSockets = readableSockets;
    this.batch = network.createReceiveBatch(batchSlots, BATCH_SLOT_LENGTH);
    this.buffer = AtomicBuffer.over(this.batch.memory);
  }

  /** Starts to receive from an open transport. */
  registerForRead(
    channelEndpoint: ReceiveChannelEndpoint,
    transport: UdpChannelTransport,
    transportIndex: number,
  ): void {
    const socket = transport.receiveSocket;
    if (socket !== undefined) {
      socket.enableCoalescing?.();
      this.readableSockets.add(socket);
      this.transports.push({ channelEndpoint, transport, socket, transportIndex });
    }
  }

  cancelRead(channelEndpoint: ReceiveChannelEndpoint, transport: UdpChannelTransport): void {
    this.cancel((entry) => entry.channelEndpoint === channelEndpoint && entry.transport === transport);
  }

  cancelReadForAllTransports(channelEndpoint: ReceiveChannelEndpoint): void {
    this.cancel((entry) => entry.channelEndpoint === channelEndpoint);
  }

  /**
   * Receives from every socket that may be readable. Returns the number of bytes received. An error of one socket is
   * passed to the error handler, and does not prevent the others from being read.
   */
  pollTransports(nowNs: number = this.lastPollNs): number {
    const batchCount = Math.min((nowNs - this.lastPollNs) / BATCH_PERIOD_NS - 1, MAX_BATCHES);
    this.lastPollNs = nowNs;
    const transports = this.transports;
    let bytesReceived = 0;
    for (let i = 0; i < transports.length; i++) {
      const entry = transports[i]!;
      if (this.readableSockets.isWorthReading(entry.socket)) {
        bytesReceived += this.poll(entry, batchCount * this.batch.slots);
      }
    }
    return bytesReceived;
  }

  checkForReResolutions(nowNs: number, resolver: ControlResolver): void {
    for (const { channelEndpoint } of this.transports) {
      channelEndpoint.checkForReResolution(nowNs, resolver);
    }
  }

  /** Closes the endpoints that are still registered. */
  close(): void {
    const endpoints = new Set(this.transports.map((entry) => entry.channelEndpoint));
    for (const channelEndpoint of endpoints) {
      this.cancelReadForAllTransports(channelEndpoint);
      try {
        channelEndpoint.close();
      } catch (error) {
        this.errorHandler(error);
      }
    }
  }

  /**
   * Receives one batch, and further ones up to `limit` or the number of images. Each sender sends at least a heartbeat
   * or a setup frame in every interval: with many streams, a single batch in each duty cycle would not keep up, and the
   * system would drop the rest.
   */
  private poll(entry: ChannelAndTransport, limit: number): number {
    const { references } = entry.channelEndpoint;
    let bytesReceived = 0;
    let sum = 0;
    let count: number;
    do {
      count = this.receive(entry);
      sum += count;
      for (let i = 0; i < count; i++) {
        const length = this.batch.lengths[i]!;
        if (length !== NO_DATAGRAM) {
          bytesReceived += length;
          this.dispatch(entry, i);
        }
      }
    } while (count >= this.batch.slots && sum < Math.max(limit, references.imageCount));
    return bytesReceived;
  }

  private receive({ transport }: ChannelAndTransport): number {
    try {
      return transport.receive(this.batch);
    } catch (error) {
      this.errorHandler(error);
      return 0;
    }
  }

  private dispatch(entry: ChannelAndTransport, index: number): void {
    const batch = this.batch;
    try {
      entry.channelEndpoint.framePeer = entry.transport.sealedSocket?.peers[index];
      entry.channelEndpoint.onFrame(
        this.buffer,
        batch.offsets?.[index] ?? index * BATCH_SLOT_LENGTH,
        batch.lengths[index]!,
        batch.source(index),
        entry.transportIndex,
      );
    } catch (error) {
      this.errorHandler(error);
    }
  }

  private cancel(isCancelled: (entry: ChannelAndTransport) => boolean): void {
    const [cancelled, kept] = partition(this.transports, isCancelled);
    this.transports = kept;
    for (const { socket } of cancelled) {
      this.readableSockets.remove(socket);
    }
  }
}

function partition<T>(items: readonly T[], isFirst: (item: T) => boolean): [T[], T[]] {
  return [items.filter(isFirst), items.filter((item) => !isFirst(item))];
}
