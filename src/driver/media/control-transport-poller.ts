import { AtomicBuffer, type ErrorHandler } from '../../agrona/internal.ts';
import type { Platform, ReceiveBatch, UdpSocket } from '../../platform/mod.ts';
import { NO_DATAGRAM } from '../../protocol/internal.ts';
import type { ReadableSockets } from './readable-sockets.ts';
import type { EndpointResolver, SendChannelEndpoint } from './send-channel-endpoint.ts';

/** The number of datagrams received from an endpoint in one call. */
const RECEIVE_SLOTS = 16;
/** The longest control frame, an error frame, has 1063 bytes. Longer datagrams are truncated. */
const RECEIVE_SLOT_LENGTH = 2048;

/**
 * Receives the frames that receivers send back to the send channel endpoints.
 *
 * Only the sender uses it. Upstream: `io.aeron.driver.media.ControlTransportPoller`.
 */
export class ControlTransportPoller {
  private readonly readableSockets: ReadableSockets;
  private readonly errorHandler: ErrorHandler;
  private readonly batch: ReceiveBatch;
  private readonly buffer: AtomicBuffer;
  private readonly endpoints: SendChannelEndpoint[] = [];
  private readonly endpointsBySocket = new WeakMap<UdpSocket, SendChannelEndpoint>();

  /** @param readableSockets the sockets that the driver's thread sleeps on while it is idle */
  constructor(platform: Platform, readableSockets: ReadableSockets, errorHandler: ErrorHandler) {
    this.readableSockets = readableSockets;
    this.errorHandler = errorHandler;
    this.batch = platform.network.createReceiveBatch(RECEIVE_SLOTS, RECEIVE_SLOT_LENGTH);
    this.buffer = AtomicBuffer.over(this.batch.memory);
  }

  registerForRead(endpoint: SendChannelEndpoint): void {
    const { receiveSocket } = endpoint;
    if (receiveSocket !== undefined) {
      this.readableSockets.add(receiveSocket);
      this.endpointsBySocket.set(receiveSocket, endpoint);
    }
    this.endpoints.push(endpoint);
  }

  cancelRead(endpoint: SendChannelEndpoint): void {
    const index = this.endpoints.indexOf(endpoint);
    if (index < 0) {
      return;
    }
    this.endpoints.splice(index, 1);
    if (endpoint.receiveSocket !== undefined) {
      this.readableSockets.remove(endpoint.receiveSocket);
      this.endpointsBySocket.delete(endpoint.receiveSocket);
    }
  }

  /** Receives from every readable socket. Returns the number of bytes received. */
  pollTransports(): number {
    const { endpoints } = this;
    let bytesReceived = 0;
    const { poller, isKnown } = this.readableSockets;
    if (isKnown && poller.readableAt !== undefined) {
      for (let i = 0, socket = poller.readableAt(0); socket !== undefined; socket = poller.readableAt(++i)) {
        const endpoint = this.endpointsBySocket.get(socket);
        bytesReceived += endpoint === undefined ? 0 : this.poll(endpoint);
      }
      return bytesReceived;
    }
    for (let i = 0; i < endpoints.length; i++) {
      const endpoint = endpoints[i]!;
      if (this.isReadable(endpoint)) {
        bytesReceived += this.poll(endpoint);
      }
    }
    return bytesReceived;
  }

  checkForReResolutions(nowNs: number, resolver: EndpointResolver): void {
    for (const endpoint of this.endpoints) {
      endpoint.checkForReResolution(nowNs, resolver);
    }
  }

  /** Closes the endpoints that are still registered. */
  close(): void {
    for (const endpoint of [...this.endpoints]) {
      this.cancelRead(endpoint);
      endpoint.close();
    }
  }

  private isReadable(endpoint: SendChannelEndpoint): boolean {
    return endpoint.receiveSocket !== undefined && this.readableSockets.isReadable(endpoint.receiveSocket);
  }

  /**
   * Receives one batch, and further ones up to the number of publications. Each receiver sends a status message in
   * every interval: with many streams, a single batch in each duty cycle would not keep up, and the system would drop
   * the rest.
   */
  private poll(endpoint: SendChannelEndpoint): number {
    let bytesReceived = 0;
    try {
      const { batch, buffer } = this;
      let sum = 0;
      let count: number;
      do {
        count = endpoint.receive(batch);
        sum += count;
        // Check this before the datagrams: a receiver that has just started may have sent some after the refusal.
        endpoint.checkRefusal();
        for (let i = 0; i < count; i++) {
          const length = batch.lengths[i]!;
          if (length !== NO_DATAGRAM) {
            bytesReceived += length;
            endpoint.onDatagram(buffer, i * batch.slotLength, length, batch.source(i));
          }
        }
      } while (count === batch.slots && sum < endpoint.publicationCount);
    } catch (error) {
      this.errorHandler(error);
    }
    return bytesReceived;
  }
}
