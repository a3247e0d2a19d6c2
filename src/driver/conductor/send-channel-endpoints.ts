import { AeronError } from '../../agrona/internal.ts';
import { ControlProtocolError, ErrorCode } from '../../protocol/internal.ts';
import { checkSameSocketOptions } from '../channel/channel-checks.ts';
import { type PublicationParams, validateMtuForSndbuf } from '../channel/publication-params.ts';
import {
  allocateMdcDestinations,
  allocateSendChannelStatus,
  allocateSendLocalSocketAddress,
} from '../counters/channel-counters.ts';
import type { ReceiveChannelEndpoint } from '../media/receive-channel-endpoint.ts';
import { ResponseEndpoint } from '../media/response-endpoint.ts';
import type { SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { newSendChannelEndpoint } from './endpoint-factory.ts';
import { makeOrClose } from './make-or-close.ts';

/** Creates, finds and closes the send channel endpoints: one for each channel, shared by its publications. */
export class SendChannelEndpoints {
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
  findExisting(udpChannel: UdpChannel): SendChannelEndpoint | undefined {
    if (udpChannel.hasTag) {
      for (const endpoint of this.#resources.sendChannelEndpoints.values()) {
        if (endpoint.matchesTag(udpChannel)) {
          return endpoint;
        }
      }
      if (!udpChannel.hasExplicitControl && !udpChannel.isManualControlMode && !udpChannel.hasExplicitEndpoint) {
        throw new AeronError(
          'INVALID_CHANNEL',
          `URI must have explicit control, endpoint, or be manual control-mode when original: channel=${udpChannel}`,
        );
      }
    }
    return [...this.#resources.sendChannelEndpoints].findLast((endpoint) => canShare(endpoint.udpChannel, udpChannel));
  }

  /**
   * @param requests for a response channel: the endpoint at which the requests arrive
   * @throws AeronError CHANNEL_ENDPOINT_ERROR, INVALID_CHANNEL, COUNTERS_EXHAUSTED
   */
  getOrCreate(
    params: PublicationParams,
    udpChannel: UdpChannel,
    registrationId: number,
    requests?: ReceiveChannelEndpoint,
  ): SendChannelEndpoint {
    const existing = this.findExisting(udpChannel);
    if (existing !== undefined) {
      this.validate(params, udpChannel, existing);
      this.#follow(existing, udpChannel);
    }
    const sharesSocket = requests !== undefined && ResponseEndpoint.isPossible(udpChannel, requests);
    const endpoint = existing ?? this.#create(params, udpChannel, registrationId, sharesSocket);
    if (sharesSocket && endpoint instanceof ResponseEndpoint) {
      endpoint.attach(requests);
    }
    return endpoint;
  }

  /** Updates the endpoint if the name in the channel, which was just resolved, has a new address. */
  #follow(endpoint: SendChannelEndpoint, { channelUri, remoteData }: UdpChannel): void {
    const name = channelUri.get('endpoint');
    if (name !== undefined && endpoint.isOutdatedBy(remoteData)) {
      this.#ctx.sender.onResolutionChange(endpoint, name, remoteData);
    }
  }

  /** Checks that a channel can use an existing endpoint. @throws AeronError INVALID_CHANNEL */
  validate(params: PublicationParams, udpChannel: UdpChannel, endpoint: SendChannelEndpoint): void {
    const existing = endpoint.originalUriString;
    if (udpChannel.channelSendTimestampOffset !== endpoint.udpChannel.channelSendTimestampOffset) {
      throw new AeronError(
        'INVALID_CHANNEL',
        `option conflicts with existing publication: channel-snd-ts-offset=${udpChannel.channelSendTimestampOffset}` +
          ` existingChannel=${existing} channel=${udpChannel.originalUriString}`,
      );
    }
    validateMtuForSndbuf(params, endpoint.socketSndbufLength, this.#ctx, udpChannel.originalUriString, existing);
    checkSameSocketOptions(udpChannel, endpoint);
  }

  /**
   * Returns the endpoint of a publication to which clients add destinations.
   * @throws ControlProtocolError UNKNOWN_PUBLICATION
   * @throws AeronError INVALID_CHANNEL
   */
  findManual(publicationRegistrationId: number): SendChannelEndpoint {
    const endpoint = this.#resources.findNetworkPublication(publicationRegistrationId)?.channelEndpoint;
    if (endpoint === undefined) {
      throw new ControlProtocolError(
        ErrorCode.UNKNOWN_PUBLICATION,
        `unknown publication: ${publicationRegistrationId}`,
      );
    }
    endpoint.validateAllowsManualControl();
    return endpoint;
  }

  /** Closes the endpoint if it is no longer used. */
  tryClose(endpoint: SendChannelEndpoint): void {
    if (endpoint.shouldBeClosed) {
      endpoint.indicateClosing();
      this.#ctx.sender.onCloseSendChannelEndpoint(endpoint);
      this.#ctx.eventLog?.log('SEND_CHANNEL_CLOSE', { value: endpoint.udpChannel.description() });
      this.#resources.sendChannelEndpoints.delete(endpoint);
      endpoint.close();
    }
  }

  #create(
    params: PublicationParams,
    udpChannel: UdpChannel,
    registrationId: number,
    sharesSocket: boolean,
  ): SendChannelEndpoint {
    const ctx = this.#ctx;
    const { countersManager } = ctx;
    const channel = udpChannel.originalUriString;
    return makeOrClose((own) => {
      const statusIndicator = own(allocateSendChannelStatus(countersManager, registrationId, channel));
      const counters = {
        statusIndicator,
        localSocketAddressIndicator: own(
          allocateSendLocalSocketAddress(countersManager, registrationId, statusIndicator.id),
        ),
        mdcDestinations: udpChannel.isMultiDestination
          ? own(allocateMdcDestinations(countersManager, registrationId, channel))
          : undefined,
      };
      const endpoint = own(
        sharesSocket
          ? new ResponseEndpoint(udpChannel, counters, ctx)
          : newSendChannelEndpoint(udpChannel, ctx, counters),
      );
      validateMtuForSndbuf(params, endpoint.socketSndbufLength, ctx, channel);
      endpoint.openChannel();
      endpoint.indicateActive();
      ctx.sender.onRegisterSendChannelEndpoint(endpoint);
      ctx.eventLog?.log('SEND_CHANNEL_CREATION', { value: udpChannel.description() });
      this.#resources.sendChannelEndpoints.add(endpoint);
      return endpoint;
    });
  }
}

/** Whether two channels have equal addresses, admit the same peers, and have no tags that distinguish them. */
export function canShare(existing: UdpChannel, requested: UdpChannel): boolean {
  const hasOtherTag = existing.hasTag && requested.hasTag && existing.tag !== requested.tag;
  return existing.canonicalForm === requested.canonicalForm && existing.admit === requested.admit && !hasOtherTag;
}
