import { NULL_VALUE } from '../../agrona/internal.ts';
import {
  ChannelEndpointStatus,
  ChannelUri,
  LogBufferDescriptor,
  type PublicationMessage,
} from '../../protocol/internal.ts';
import { confirmMatch, getPublicationParams, type PublicationParams } from '../channel/publication-params.ts';
import { IpcSubscriptionLink } from '../clients/subscription-link.ts';
import { allocatePublisherLimit, allocatePublisherPosition } from '../counters/stream-counters.ts';
import { initialisePublicationLog } from '../logs/log-initialiser.ts';
import type { RawLog } from '../logs/raw-log.ts';
import { IpcPublication } from '../streams/ipc-publication.ts';
import type { ClientRegistry } from './client-registry.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';
import { makeOrClose } from './make-or-close.ts';
import { IPC_CANONICAL_FORM, type PublicationCommands } from './publication-commands.ts';
import type { SubscriptionLinker } from './subscription-linker.ts';

/** Adds publications to 'aeron:ipc'. Upstream: `DriverConductor.AddIpcPublicationCommand`. */
export class IpcPublicationAdder {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;
  readonly #clients: ClientRegistry;
  readonly #commands: PublicationCommands;
  readonly #linker: SubscriptionLinker;

  constructor(
    ctx: ConductorContext,
    resources: DriverResources,
    clients: ClientRegistry,
    commands: PublicationCommands,
    linker: SubscriptionLinker,
  ) {
    this.#ctx = ctx;
    this.#resources = resources;
    this.#clients = clients;
    this.#commands = commands;
    this.#linker = linker;
  }

  /** @throws AeronError INVALID_CHANNEL, PUBLICATION_MISMATCH, STORAGE_SPACE, COUNTERS_EXHAUSTED */
  add(command: PublicationMessage, isExclusive: boolean): void {
    this.#commands.checkLimit();
    const uri = ChannelUri.parse(command.channel);
    const params = getPublicationParams(uri, this.#ctx, this.#resources, command.streamId, IPC_CANONICAL_FORM);
    const existing = isExclusive
      ? undefined
      : this.#resources.findSharedIpcPublication(command.streamId, params.responseCorrelationId);
    if (existing !== undefined) {
      confirmMatch(uri, params, existing);
      this.#commands.link(command, isExclusive, existing, ChannelEndpointStatus.NO_ID_ALLOCATED);
      return;
    }
    this.#commands.checkForSessionClash(params.sessionId, command.streamId, IPC_CANONICAL_FORM, command.channel);
    this.#clients.getOrAdd(command.clientId);
    const publication = this.#create(command, isExclusive, params);
    this.#commands.link(command, isExclusive, publication, ChannelEndpointStatus.NO_ID_ALLOCATED);
    this.#linker.linkPublication(publication);
  }

  #create(command: PublicationMessage, isExclusive: boolean, params: PublicationParams): IpcPublication {
    const ctx = this.#ctx;
    const resources = this.#resources;
    const rawLog = ctx.logFactory.newPublication(command.correlationId, params.termLength, params.isSparse);
    let publication: IpcPublication;
    try {
      initialisePublicationLog(ctx, rawLog, {
        registrationId: command.correlationId,
        streamId: command.streamId,
        isExclusive,
        hasGroupSemantics: false,
        socketRcvbufLength: 0,
        socketSndbufLength: 0,
        params,
      });
      publication = this.#newPublication(command, isExclusive, params, rawLog);
    } catch (error) {
      rawLog.free();
      throw error;
    }
    this.#restrictResponseSubscription(params, publication);
    resources.ipcPublications.push(publication);
    resources.readyIpcPublications.add(publication, publication.hint);
    resources.sessionIds.add(params.sessionId, command.streamId, IPC_CANONICAL_FORM);
    return publication;
  }

  #newPublication(
    command: PublicationMessage,
    isExclusive: boolean,
    params: PublicationParams,
    rawLog: RawLog,
  ): IpcPublication {
    const { countersManager } = this.#ctx;
    const { clientId, correlationId: registrationId, streamId, channel } = command;
    const scope = { clientId, registrationId, sessionId: params.sessionId, streamId, channel };
    return makeOrClose((own) => {
      const publisherPosition = own(allocatePublisherPosition(countersManager, scope, isExclusive));
      const publisherLimit = own(allocatePublisherLimit(countersManager, scope));
      const position = startingPosition(params);
      publisherPosition.setRelease(position);
      publisherLimit.setRelease(position);
      return new IpcPublication({
        context: this.#ctx,
        registrationId,
        channel,
        streamId,
        isExclusive,
        params,
        rawLog,
        publisherPosition,
        publisherLimit,
      });
    });
  }

  /** Restricts the response subscription of a request publication to the session of the responses. */
  #restrictResponseSubscription(params: PublicationParams, publication: IpcPublication): void {
    if (params.responseCorrelationId === NULL_VALUE) {
      return;
    }
    const request = this.#resources.findIpcPublication(params.responseCorrelationId);
    this.#resources.subscriptionLinks
      .find(
        (link) => link instanceof IpcSubscriptionLink && link.registrationId === request?.params.responseCorrelationId,
      )
      ?.restrictToSession(publication.sessionId);
  }
}

/** Returns the position at which a publication starts: 0, unless the channel specifies another one. */
export function startingPosition(params: PublicationParams): number {
  const bits = LogBufferDescriptor.positionBitsToShift(params.termLength);
  return LogBufferDescriptor.computePosition(params.termId, params.termOffset, bits, params.initialTermId);
}
