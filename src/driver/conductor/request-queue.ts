import type { SocketAddress } from '../../platform/mod.ts';
import type { PublicationErrorFrame } from '../../protocol/internal.ts';
import type { ControlResolver, ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { EndpointResolver, SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { ImageRequest, ImageRequests } from '../receiver/data-packet-dispatcher.ts';
import type { PublicationEvents } from '../streams/network/stream-sender.ts';

/** Requests from the sender and the receiver to the conductor. */
export interface ConductorRequests extends EndpointResolver, ControlResolver, ImageRequests, PublicationEvents {}

/**
 * Queues requests from the sender and the receiver until the next duty cycle of the conductor. All three run in one
 * thread, but do not call the conductor directly: a request can take a while, and may change lists over which the
 * sender or the receiver is iterating.
 */
export class RequestQueue implements ConductorRequests {
  #requests: ((conductor: ConductorRequests) => void)[] = [];

  get isEmpty(): boolean {
    return this.#requests.length === 0;
  }

  /**
   * Passes all requests to the conductor, including those added meanwhile. An error in one request does not affect the
   * others. Returns the number of requests.
   */
  drain(conductor: ConductorRequests, onError: (error: unknown) => void): number {
    let count = 0;
    while (this.#requests.length > 0) {
      const requests = this.#requests;
      this.#requests = [];
      for (const request of requests) {
        try {
          request(conductor);
        } catch (error) {
          onError(error);
        }
        count++;
      }
    }
    return count;
  }

  createImage(request: ImageRequest): void {
    this.#requests.push((conductor) => conductor.createImage(request));
  }

  reResolveEndpoint(
    endpoint: string,
    channelEndpoint: SendChannelEndpoint,
    address: SocketAddress | undefined,
    isInUse: boolean,
  ): void {
    this.#requests.push((conductor) => conductor.reResolveEndpoint(endpoint, channelEndpoint, address, isInUse));
  }

  reResolveControl(
    control: string,
    udpChannel: UdpChannel,
    channelEndpoint: ReceiveChannelEndpoint,
    address: SocketAddress,
  ): void {
    this.#requests.push((conductor) => conductor.reResolveControl(control, udpChannel, channelEndpoint, address));
  }

  onResponseSetup(responseCorrelationId: number, responseSessionId: number): void {
    this.#requests.push((conductor) => conductor.onResponseSetup(responseCorrelationId, responseSessionId));
  }

  onResponseConnected(responseCorrelationId: number): void {
    this.#requests.push((conductor) => conductor.onResponseConnected(responseCorrelationId));
  }

  onPublicationError(frame: PublicationErrorFrame): void {
    this.#requests.push((conductor) => conductor.onPublicationError(frame));
  }
}
