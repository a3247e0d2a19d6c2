import type { SocketAddress } from '../../../platform/mod.ts';
import { LogBufferDescriptor, SystemCounterDescriptor } from '../../../protocol/internal.ts';
import type { DriverContext } from '../../driver-context.ts';
import type { RawLog } from '../../logs/raw-log.ts';
import { ImageConnections } from '../../media/image-connection.ts';
import type { ReceiveChannelEndpoint } from '../../media/receive-channel-endpoint.ts';
import type { ReceiveDestinationTransport } from '../../media/receive-destination-transport.ts';

/** Parameters for creating the sources of an image. */
export interface ImageSourcesOptions {
  readonly context: DriverContext;
  readonly channelEndpoint: ReceiveChannelEndpoint;
  readonly rawLog: RawLog;
  /** The transport that has received the setup frame. */
  readonly transportIndex: number;
  /** The address for feedback to the source of that transport. */
  readonly controlAddress: SocketAddress;
}

/**
 * The sources of an image's stream: one source, or one for each transport of a multi-destination subscription. Tracks
 * which of them are alive, and which have ended the stream.
 */
export class ImageSources {
  /** The sources by transport, with the addresses for feedback. */
  readonly connections = new ImageConnections();
  /** Whether every source has announced the end of the stream. Some data may still be missing. */
  isEndOfStream = false;
  private readonly context: DriverContext;
  private readonly channelEndpoint: ReceiveChannelEndpoint;
  private readonly rawLog: RawLog;
  private timeOfLastPacketNs: number;

  constructor(options: ImageSourcesOptions) {
    this.context = options.context;
    this.channelEndpoint = options.channelEndpoint;
    this.rawLog = options.rawLog;
    this.timeOfLastPacketNs = this.nanoTime();
    this.connections.add(options.transportIndex, this.timeOfLastPacketNs, options.controlAddress);
  }

  get aliveUntilNs(): number {
    return this.timeOfLastPacketNs + this.context.imageLivenessTimeoutNs;
  }

  /** Whether new data or a heartbeat has arrived within the image liveness timeout. */
  isAlive(nowNs: number): boolean {
    return nowNs <= this.aliveUntilNs;
  }

  /** Called when new data or a heartbeat has arrived, which keeps the image alive. */
  onPacket(transportIndex: number, source: SocketAddress): void {
    const nowNs = this.nanoTime();
    this.timeOfLastPacketNs = nowNs;
    this.connections.track(transportIndex, source, nowNs);
  }

  /** Called when a frame has arrived that does not keep the image alive, but shows that the source is alive. */
  onOtherFrame(transportIndex: number, source: SocketAddress): void {
    this.connections.track(transportIndex, source, this.nanoTime());
  }

  /**
   * Called when a source has announced the end of the stream at `position`. The stream has ended when all sources have
   * done so.
   */
  onEndOfStream(transportIndex: number, position: number, isRevoked: boolean): void {
    const { connections, channelEndpoint } = this;
    connections.endStream(transportIndex, position);
    if (this.isEndOfStream || !connections.isAllEos((index) => channelEndpoint.hasDestination(index))) {
      return;
    }
    const { metaData } = this.rawLog;
    if (isRevoked) {
      LogBufferDescriptor.putIsPublicationRevoked(metaData, true);
      this.context.systemCounters.get(SystemCounterDescriptor.PUBLICATION_IMAGES_REVOKED).increment();
    }
    LogBufferDescriptor.putEndOfStreamPosition(metaData, connections.eosPosition());
    this.isEndOfStream = true;
  }

  addDestination(transportIndex: number, transport: ReceiveDestinationTransport): void {
    this.connections.expect(transportIndex);
    const controlAddress = transport.isMulticast
      ? transport.udpChannel.remoteControl
      : transport.explicitControlAddress;
    if (controlAddress !== undefined) {
      this.connections.add(transportIndex, this.nanoTime(), controlAddress);
    }
  }

  removeDestination(transportIndex: number): void {
    this.connections.remove(transportIndex);
    this.updateActiveTransportCount();
  }

  /** Updates the number of live transports in the log, for clients. */
  updateActiveTransportCount(): void {
    const { metaData } = this.rawLog;
    const count = this.connections.countAlive(this.nanoTime() - this.context.imageLivenessTimeoutNs);
    if (LogBufferDescriptor.activeTransportCount(metaData) !== count) {
      LogBufferDescriptor.putActiveTransportCount(metaData, count);
    }
  }

  private nanoTime(): number {
    return this.context.cachedNanoClock.nanoTime();
  }
}
