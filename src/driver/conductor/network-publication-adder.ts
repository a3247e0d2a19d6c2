import { AeronError, NULL_VALUE, type Procedure } from '../../agrona/internal.ts';
import { LogBufferDescriptor, type PublicationMessage } from '../../protocol/internal.ts';
import { checkPublicationChannel } from '../channel/channel-checks.ts';
import type { ChannelParser } from '../channel/channel-parser.ts';
import {
  confirmMatch,
  getPublicationParams,
  PROTOTYPE_VALUE_CORRELATION_ID,
  type PublicationParams,
  validateSpiesSimulateConnection,
} from '../channel/publication-params.ts';
import { initialisePublicationLog } from '../logs/log-initialiser.ts';
import type { SendChannelEndpoint } from '../media/send-channel-endpoint.ts';
import type { UdpChannel } from '../media/udp-channel.ts';
import type { PublicationImage } from '../streams/image/publication-image.ts';
import type { NetworkPublication } from '../streams/network/network-publication.ts';
import type { ClientRegistry } from './client-registry.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { NetworkPublicationFactory } from './network-publication-factory.ts';
import type { PublicationCommands } from './publication-commands.ts';
import type { SendChannelEndpoints } from './send-channel-endpoints.ts';
import type { SubscriptionLinker } from './subscription-linker.ts';

/** The lengths of a prototype, whose log is never written. */
const PROTOTYPE_LENGTHS = {
  termLength: LogBufferDescriptor.TERM_MIN_LENGTH,
  publicationWindowLength: LogBufferDescriptor.TERM_MIN_LENGTH / 2,
};

/** Adds publications to UDP channels. Upstream: `DriverConductor.AddNetworkPublicationCommand`. */
export class NetworkPublicationAdder {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #clients: ClientRegistry;
  readonly #channels: ChannelParser;
  readonly #commands: PublicationCommands;
  readonly #endpoints: SendChannelEndpoints;
  readonly #factory: NetworkPublicationFactory;
  readonly #linker: SubscriptionLinker;

  constructor(
    ctx: ConductorContext,
    resources: DriverResources,
    clients: ClientRegistry,
    channels: ChannelParser,
    commands: PublicationCommands,
    endpoints: SendChannelEndpoints,
    linker: SubscriptionLinker,
  ) {
    this.#ctx = ctx;
    this.#resources = resources;
    this.#clients = clients;
    this.#channels = channels;
    this.#commands = commands;
    this.#endpoints = endpoints;
    this.#factory = new NetworkPublicationFactory(ctx, resources);
    this.#linker = linker;
  }

  /** @throws AeronError INVALID_CHANNEL, PUBLICATION_MISMATCH, STORAGE_SPACE, COUNTERS_EXHAUSTED, CHANNEL_ENDPOINT_ERROR */
  *add(command: PublicationMessage, isExclusive: boolean): Procedure {
    this.#commands.checkLimit();
    const udpChannel = yield* this.#channels.parse(command.channel);
    // Session ids belong to the endpoint, which the channel may name by its tag alone.
    const { canonicalForm } = this.#endpoints.findExisting(udpChannel)?.udpChannel ?? udpChannel;
    const params = getPublicationParams(
      udpChannel.channelUri,
      this.#ctx,
      this.#resources,
      command.streamId,
      canonicalForm,
    );
    checkPublicationChannel(udpChannel);
    this.#checkResponseSubscription(params);

    const existing = this.#findExisting(command, isExclusive, udpChannel, params);
    const responseImage = this.#findResponseImage(params);
    if (existing !== undefined) {
      this.#commands.link(command, isExclusive, existing, existing.channelEndpoint.statusIndicatorCounterId);
      answerOn(responseImage, existing);
      return;
    }
    this.#commands.checkForSessionClash(params.sessionId, command.streamId, canonicalForm, command.channel);
    this.#clients.getOrAdd(command.clientId);
    const publication = this.#create(command, isExclusive, udpChannel, params, responseImage);
    this.#commands.link(command, isExclusive, publication, publication.channelEndpoint.statusIndicatorCounterId);
    this.#linker.linkPublication(publication);
    answerOn(responseImage, publication);
  }

  #findExisting(
    command: PublicationMessage,
    isExclusive: boolean,
    udpChannel: UdpChannel,
    params: PublicationParams,
  ): NetworkPublication | undefined {
    const endpoint = this.#endpoints.findExisting(udpChannel);
    if (endpoint === undefined) {
      return undefined;
    }
    this.#endpoints.validate(params, udpChannel, endpoint);
    if (isExclusive) {
      return undefined;
    }
    const existing = this.#resources.findSharedNetworkPublication(
      command.streamId,
      endpoint,
      params.responseCorrelationId,
    );
    if (existing !== undefined) {
      confirmMatch(udpChannel.channelUri, params, existing);
      validateSpiesSimulateConnection(params, existing, command.channel);
    }
    return existing;
  }

  #create(
    command: PublicationMessage,
    isExclusive: boolean,
    udpChannel: UdpChannel,
    requested: PublicationParams,
    responseImage: PublicationImage | undefined,
  ): NetworkPublication {
    const ctx = this.#ctx;
    const params = isPrototype(requested) ? { ...requested, ...PROTOTYPE_LENGTHS } : requested;
    const rawLog = ctx.logFactory.newPublication(command.correlationId, params.termLength, params.isSparse);
    let endpoint: SendChannelEndpoint | undefined;
    try {
      endpoint = this.#endpoints.getOrCreate(params, udpChannel, command.correlationId, responseImage?.channelEndpoint);
      initialisePublicationLog(ctx, rawLog, {
        registrationId: command.correlationId,
        streamId: command.streamId,
        isExclusive,
        hasGroupSemantics: udpChannel.hasGroupSemantics,
        socketRcvbufLength: endpoint.socketRcvbufLength,
        socketSndbufLength: endpoint.socketSndbufLength,
        params,
      });
      return this.#factory.create({ command, isExclusive, udpChannel, endpoint, rawLog, params });
    } catch (error) {
      rawLog.free();
      if (endpoint !== undefined) {
        this.#endpoints.tryClose(endpoint);
      }
      throw error;
    }
  }

  /** Checks that the response subscription of a request publication exists. */
  #checkResponseSubscription(params: PublicationParams): void {
    const { responseCorrelationId } = params;
    if (params.isResponse || responseCorrelationId === NULL_VALUE) {
      return;
    }
    if (!this.#resources.subscriptionLinks.some((link) => link.registrationId === responseCorrelationId)) {
      throw new AeronError(
        'INVALID_CHANNEL',
        `unable to find response subscription for response-correlation-id=${responseCorrelationId}`,
      );
    }
  }

  /** Returns the image of the requests to which a response publication responds. */
  #findResponseImage(params: PublicationParams): PublicationImage | undefined {
    if (!params.isResponse || params.responseCorrelationId === PROTOTYPE_VALUE_CORRELATION_ID) {
      return undefined;
    }
    if (params.responseCorrelationId === NULL_VALUE) {
      throw new AeronError(
        'INVALID_CHANNEL',
        'control-mode=response was specified, but no response-correlation-id set: it is the correlationId of the image that is answered',
      );
    }
    const image = this.#resources.findImage(params.responseCorrelationId);
    if (image === undefined) {
      throw new AeronError('INVALID_CHANNEL', `image.correlationId=${params.responseCorrelationId} not found`);
    }
    if (!image.hasSendResponseSetup) {
      throw new AeronError(
        'INVALID_CHANNEL',
        `image.correlationId=${params.responseCorrelationId} did not request a response channel`,
      );
    }
    return image;
  }
}

/** Whether a publication is created only to determine the address and port of the responses. */
function isPrototype(params: PublicationParams): boolean {
  return params.isResponse && params.responseCorrelationId === PROTOTYPE_VALUE_CORRELATION_ID;
}

function answerOn(image: PublicationImage | undefined, publication: NetworkPublication): void {
  if (image !== undefined) {
    image.setResponseSession(publication.sessionId);
  }
}
