import { AeronError, type AtomicCounter } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { ChannelEndpointStatus, LocalSocketAddressStatus } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import type { UdpChannel } from './udp-channel.ts';
import { UdpChannelTransport } from './udp-channel-transport.ts';

/**
 * The socket of one destination of a multi-destination subscription.
 *
 * Upstream: `io.aeron.driver.media.ReceiveDestinationTransport`.
 */
export class ReceiveDestinationTransport extends UdpChannelTransport {
  /** The arrival time of the last frame, on the monotonic clock. */
  timeOfLastActivityNs: number;
  private readonly localSocketAddressIndicator: AtomicCounter;
  private currentControlAddress: SocketAddress | undefined;

  /**
   * @param localSocketAddressIndicator a 'rcv-local-sockaddr' counter, which the transport closes
   * @param endpoint the one to which the destination belongs, and whose socket options it inherits
   */
  constructor(
    udpChannel: UdpChannel,
    localSocketAddressIndicator: AtomicCounter,
    endpoint: Pick<UdpChannelTransport, 'socketRcvbufLength' | 'socketSndbufLength' | 'socketTos'>,
    context: DriverContext,
  ) {
    super(
      udpChannel,
      { endPointAddress: udpChannel.remoteData, bindAddress: udpChannel.remoteData, connectAddress: undefined },
      context.receiverPortManager,
      context,
      endpoint.socketRcvbufLength,
      endpoint.socketSndbufLength,
      endpoint.socketTos,
    );
    this.localSocketAddressIndicator = localSocketAddressIndicator;
    this.currentControlAddress = udpChannel.hasExplicitControl ? udpChannel.localControl : undefined;
    this.timeOfLastActivityNs = context.cachedNanoClock.nanoTime();
  }

  /** The address from `control=` in the destination, from which the setup frame is requested. */
  get explicitControlAddress(): SocketAddress | undefined {
    return this.currentControlAddress;
  }

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR; the indicator then shows ERRORED. */
  openChannel(): void {
    this.openDatagramChannel(this.localSocketAddressIndicator);
  }

  /** @throws AeronError ILLEGAL_STATE unless the channel was just opened. */
  indicateActive(): void {
    const status = this.localSocketAddressIndicator.get();
    if (status !== ChannelEndpointStatus.INITIALIZING) {
      throw new AeronError('ILLEGAL_STATE', `channel cannot be registered unless INITIALIZING: status=${status}`);
    }
    LocalSocketAddressStatus.updateBindAddress(
      this.localSocketAddressIndicator,
      this.bindAddressAndPort,
      this.context.countersManager.metaDataBuffer,
    );
    this.localSocketAddressIndicator.setRelease(ChannelEndpointStatus.ACTIVE);
  }

  override close(): void {
    super.close();
    this.localSocketAddressIndicator.close();
  }

  updateControlAddress(newAddress: SocketAddress): void {
    this.currentControlAddress = newAddress;
  }
}
