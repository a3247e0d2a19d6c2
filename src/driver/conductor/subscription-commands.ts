import type { Procedure } from '../../agrona/internal.ts';
import {
  ChannelEndpointStatus,
  ChannelParameters,
  ChannelUri,
  ControlProtocolError,
  ErrorCode,
  type RemoveMessage,
  type SubscriptionMessage,
} from '../../protocol/internal.ts';
import { checkSubscriptionChannel } from '../channel/channel-checks.ts';
import type { ChannelParser } from '../channel/channel-parser.ts';
import { getSubscriptionParams } from '../channel/subscription-params.ts';
import {
  IpcSubscriptionLink,
  NetworkSubscriptionLink,
  SpySubscriptionLink,
  type SubscriptionLink,
} from '../clients/subscription-link.ts';
import type { ClientRegistry } from './client-registry.ts';
import type { ConductorContext } from './conductor-context.ts';
import { type DriverResources, takeWhere } from './driver-resources.ts';
import type { ReceiveChannelEndpoints } from './receive-channel-endpoints.ts';
import type { SubscriptionLinker } from './subscription-linker.ts';

const { IPC_CHANNEL } = ChannelParameters;
const { SPY_QUALIFIER } = ChannelUri;
const { NO_ID_ALLOCATED } = ChannelEndpointStatus;

/** Adds and removes subscriptions on behalf of clients. */
export class SubscriptionCommands {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #clients: ClientRegistry;
  readonly #channels: ChannelParser;
  readonly #endpoints: ReceiveChannelEndpoints;
  readonly #linker: SubscriptionLinker;

  constructor(
    ctx: ConductorContext,
    resources: DriverResources,
    clients: ClientRegistry,
    channels: ChannelParser,
    endpoints: ReceiveChannelEndpoints,
    linker: SubscriptionLinker,
  ) {
    this.#ctx = ctx;
    this.#resources = resources;
    this.#clients = clients;
    this.#channels = channels;
    this.#endpoints = endpoints;
    this.#linker = linker;
  }

  /** @throws AeronError INVALID_CHANNEL, UNKNOWN_HOST, CHANNEL_ENDPOINT_ERROR, COUNTERS_EXHAUSTED, ... */
  *add(command: SubscriptionMessage): Procedure {
    this.checkLimit();
    if (command.channel.startsWith(IPC_CHANNEL)) {
      this.#addIpc(command);
    } else if (command.channel.startsWith(SPY_QUALIFIER)) {
      yield* this.#addSpy(command);
    } else {
      yield* this.#addNetwork(command);
    }
  }

  /** Removes a subscription with all its destinations. @throws ControlProtocolError UNKNOWN_SUBSCRIPTION */
  remove(command: RemoveMessage): void {
    const links = this.takeLinks((link) => link.registrationId === command.registrationId);
    if (links.length === 0) {
      throw unknownSubscription(command.registrationId);
    }
    this.#ctx.clientProxy.operationSucceeded(command.correlationId);
  }

  /** Closes the links that match, and returns them. */
  takeLinks(matches: (link: SubscriptionLink) => boolean): SubscriptionLink[] {
    const links = takeWhere(this.#resources.subscriptionLinks, matches);
    for (const link of links) {
      this.close(link);
    }
    return links;
  }

  /** Closes a link that is no longer in the table: removes it from its streams and from the receiver. */
  close(link: SubscriptionLink): void {
    const { channel, streamId, registrationId } = link;
    this.#ctx.eventLog?.log('REMOVE_SUBSCRIPTION_CLEANUP', { channel, streamId, subscriptionId: registrationId });
    link.close();
    if (link instanceof NetworkSubscriptionLink) {
      this.#endpoints.removeSubscription(link);
    }
  }

  /**
   * Limits the number of subscriptions and destinations. If there were more of them than counters, some could never get
   * an image.
   * @throws ControlProtocolError GENERIC_ERROR
   */
  checkLimit(): void {
    const limit = this.#ctx.countersManager.maxCounterId + 1;
    if (this.#resources.subscriptionLinks.length >= limit) {
      throw new ControlProtocolError(
        ErrorCode.GENERIC_ERROR,
        `there are ${limit} subscriptions and destinations already; close some, or raise aeron.counters.buffer.length`,
      );
    }
  }

  #addIpc(command: SubscriptionMessage): void {
    const params = getSubscriptionParams(ChannelUri.parse(command.channel), this.#ctx, 0);
    const client = this.#clients.getOrAdd(command.clientId);
    const link = new IpcSubscriptionLink(command.correlationId, command.streamId, command.channel, client, params);
    this.#resources.subscriptionLinks.push(link);
    this.#ctx.clientProxy.onSubscriptionReady(command.correlationId, NO_ID_ALLOCATED);
    this.#linker.linkSubscription(link);
  }

  *#addSpy(command: SubscriptionMessage): Procedure {
    const udpChannel = yield* this.#channels.parse(command.channel);
    const params = getSubscriptionParams(udpChannel.channelUri, this.#ctx, 0);
    const client = this.#clients.getOrAdd(command.clientId);
    const link = new SpySubscriptionLink(command.correlationId, udpChannel, command.streamId, client, params);
    this.#resources.subscriptionLinks.push(link);
    this.#ctx.clientProxy.onSubscriptionReady(command.correlationId, NO_ID_ALLOCATED);
    this.#linker.linkSubscription(link);
  }

  *#addNetwork(command: SubscriptionMessage): Procedure {
    const udpChannel = yield* this.#channels.parse(command.channel);
    checkSubscriptionChannel(udpChannel);
    const params = getSubscriptionParams(udpChannel.channelUri, this.#ctx, 0);
    this.#endpoints.checkForClash(params, udpChannel, command.streamId);
    const client = this.#clients.getOrAdd(command.clientId);
    const endpoint = this.#endpoints.getOrCreate(params, udpChannel, command.correlationId);
    const link = new NetworkSubscriptionLink(
      command.correlationId,
      endpoint,
      command.streamId,
      command.channel,
      client,
      params,
    );
    this.#resources.subscriptionLinks.push(link);
    if (udpChannel.isResponseControlMode && !link.hasSessionId) {
      endpoint.references.addResponseStream(command.streamId);
    } else {
      this.#endpoints.addSubscription(link);
    }
    this.#ctx.clientProxy.onSubscriptionReady(command.correlationId, endpoint.statusIndicatorCounterId);
    this.#linker.linkSubscription(link);
  }
}

export function unknownSubscription(registrationId: number): ControlProtocolError {
  return new ControlProtocolError(ErrorCode.UNKNOWN_SUBSCRIPTION, `unknown subscription: ${registrationId}`);
}
