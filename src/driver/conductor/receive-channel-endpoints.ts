import { AeronError } from '../../agrona/internal.ts';
import { checkSameSocketOptions } from '../channel/channel-checks.ts';
import { type SubscriptionParams, validateInitialWindowForRcvBuf } from '../channel/subscription-params.ts';
import { NetworkSubscriptionLink } from '../clients/subscription-link.ts';
import { allocateReceiveChannelStatus, allocateReceiveLocalSocketAddress } from '../counters/channel-counters.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { newReceiveChannelEndpoint } from './endpoint-factory.ts';
import { makeOrClose } from './make-or-close.ts';
import { canShare } from './send-channel-endpoints.ts';

/** Creates, finds and closes the receive channel endpoints: one for each channel, shared by its subscriptions. */
export class ReceiveChannelEndpoints {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;

  constructor(ctx: ConductorContext, resources: DriverResources) {
    this.#ctx = ctx;
    this.#resources = resources;
  }

  /**
   * Returns the endpoint of a channel, found by its tag or its canonical form.
   * @throws AeronError INVALID_CHANNEL
   */
  findExisting(udpChannel: UdpChannel): ReceiveChannelEndpoint | undefined {
    if (udpChannel.hasTag) {
      for (const endpoint of this.#resources.receiveChannelEndpoints.values()) {
        if (endpoint.matchesTag(udpChannel)) {
          return endpoint;
        }
      }
    }
    return [...this.#resources.receiveChannelEndpoints].findLast((endpoint) =>
      canShare(endpoint.udpChannel, udpChannel),
    );
  }

  /** @throws AeronError CHANNEL_ENDPOINT_ERROR, INVALID_CHANNEL, COUNTERS_EXHAUSTED */
  getOrCreate(params: SubscriptionParams, udpChannel: UdpChannel, registrationId: number): ReceiveChannelEndpoint {
    const existing = this.findExisting(udpChannel);
    if (existing !== undefined) {
      this.validate(params, udpChannel, existing);
      return existing;
    }
    return this.#create(params, udpChannel, registrationId);
  }

  /** Checks that a channel can use an existing endpoint. @throws AeronError INVALID_CHANNEL */
  validate(params: SubscriptionParams, udpChannel: UdpChannel, endpoint: ReceiveChannelEndpoint): void {
    const channel = udpChannel.originalUriString;
    const existing = endpoint.originalUriString;
    if (udpChannel.channelReceiveTimestampOffset !== endpoint.udpChannel.channelReceiveTimestampOffset) {
      throw conflict(`channel-rcv-ts-offset=${udpChannel.channelReceiveTimestampOffset}`, existing, channel);
    }
    validateInitialWindowForRcvBuf(params, channel, endpoint.socketRcvbufLength, this.#ctx, existing);
    checkSameSocketOptions(udpChannel, endpoint);
  }

  /**
   * Checks that a new subscription is compatible with the existing ones whose images it would share.
   * @throws AeronError INVALID_CHANNEL
   */
  checkForClash(params: SubscriptionParams, udpChannel: UdpChannel, streamId: number): void {
    const endpoint = this.findExisting(udpChannel);
    if (endpoint === undefined) {
      return;
    }
    this.validate(params, udpChannel, endpoint);
    if (udpChannel.hasTag && !endpoint.matchesTag(udpChannel)) {
      return;
    }
    for (const link of this.#resources.subscriptionLinks) {
      if (link instanceof NetworkSubscriptionLink && link.matchesRequest(endpoint, streamId, params)) {
        checkAlike(params, link, udpChannel.originalUriString);
      }
    }
  }

  /** Registers the stream of a subscription with the receiver. */
  addSubscription(link: NetworkSubscriptionLink): void {
    const { streamId, channelEndpoint } = link;
    const sessionId = link.hasSessionId ? link.sessionId : undefined;
    if (channelEndpoint.references.addStream(streamId, sessionId) === 1) {
      this.#ctx.receiver.onAddSubscription(channelEndpoint, streamId, sessionId);
    }
  }

  /**
   * Removes the stream of a closed subscription from the receiver, and closes the endpoint, unless other subscriptions
   * use them.
   */
  removeSubscription(link: NetworkSubscriptionLink): void {
    const { streamId, channelEndpoint } = link;
    const sessionId = link.hasSessionId ? link.sessionId : undefined;
    if (link.params.isResponse && sessionId === undefined) {
      channelEndpoint.references.removeResponseStream(streamId);
    } else if (channelEndpoint.references.removeStream(streamId, sessionId) === 0) {
      this.#ctx.receiver.onRemoveSubscription(channelEndpoint, streamId, sessionId);
    }
    this.tryClose(channelEndpoint);
  }

  /** Closes the endpoint if it is no longer used. */
  tryClose(endpoint: ReceiveChannelEndpoint): void {
    if (endpoint.shouldBeClosed) {
      endpoint.indicateClosing();
      this.#ctx.receiver.onCloseReceiveChannelEndpoint(endpoint);
      this.#ctx.eventLog?.log('RECEIVE_CHANNEL_CLOSE', { value: endpoint.udpChannel.description() });
      this.#resources.receiveChannelEndpoints.delete(endpoint);
      endpoint.close();
    }
  }

  #create(params: SubscriptionParams, udpChannel: UdpChannel, registrationId: number): ReceiveChannelEndpoint {
    const ctx = this.#ctx;
    const { countersManager } = ctx;
    const channel = udpChannel.originalUriString;
    return makeOrClose((own) => {
      const statusIndicator = own(allocateReceiveChannelStatus(countersManager, registrationId, channel));
      const endpoint = own(
        newReceiveChannelEndpoint(udpChannel, ctx, {
          statusIndicator,
          localSocketAddressIndicator: udpChannel.isManualControlMode
            ? undefined
            : own(allocateReceiveLocalSocketAddress(countersManager, registrationId, statusIndicator.id)),
        }),
      );
      validateInitialWindowForRcvBuf(params, channel, endpoint.socketRcvbufLength, ctx);
      endpoint.openChannel();
      endpoint.indicateActive();
      ctx.receiver.onRegisterReceiveChannelEndpoint(endpoint);
      ctx.eventLog?.log('RECEIVE_CHANNEL_CREATION', { value: udpChannel.description() });
      this.#resources.receiveChannelEndpoints.add(endpoint);
      return endpoint;
    });
  }
}

function checkAlike(
  params: SubscriptionParams,
  { params: existing, channel: existingChannel }: NetworkSubscriptionLink,
  channel: string,
): void {
  if (params.isReliable !== existing.isReliable) {
    throw conflict(`reliable=${params.isReliable}`, existingChannel, channel);
  }
  if (params.isRejoin !== existing.isRejoin) {
    throw conflict(`rejoin=${params.isRejoin}`, existingChannel, channel);
  }
  if (params.isResponse !== existing.isResponse) {
    throw conflict(`isResponse=${params.isResponse}`, existingChannel, channel);
  }
}

function conflict(option: string, existingChannel: string, channel: string): AeronError {
  return new AeronError(
    'INVALID_CHANNEL',
    `option conflicts with existing subscription: ${option} existingChannel=${existingChannel} channel=${channel}`,
  );
}
