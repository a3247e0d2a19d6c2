import { CountersDescriptor, WorkHint } from '../agrona/internal.ts';
import {
  ChannelParameters,
  ErrorCode,
  type ErrorResponse,
  type ImageBuffersReady,
  type PublicationBuffersReady,
  type PublicationErrorFrame,
} from '../protocol/internal.ts';
import type { ClientHandlers } from './client-handlers.ts';
import type { ClientLiveness } from './client-liveness.ts';
import type { ClientResources } from './client-resources.ts';
import { ConcurrentPublication } from './concurrent-publication.ts';
import type { AeronContext } from './context.ts';
import { Counter, type CounterClient } from './counter.ts';
import type { DriverConnection } from './driver-connection.ts';
import type { DriverEventsListener } from './driver-events-adapter.ts';
import type { DriverProxy } from './driver-proxy.ts';
import { ChannelEndpointError, RegistrationError } from './errors.ts';
import { ExclusivePublication } from './exclusive-publication.ts';
import { Image } from './image.ts';
import type { PendingCommands } from './pending-commands.ts';
import { Publication, type PublicationClient, type PublicationParameters } from './publication.ts';
import { Subscription } from './subscription.ts';

/** The parts of the client that the driver's events change. */
export interface DriverEventsParts {
  readonly context: AeronContext;
  readonly connection: DriverConnection;
  readonly pending: PendingCommands;
  readonly resources: ClientResources;
  readonly handlers: ClientHandlers;
  readonly driver: DriverProxy;
  readonly liveness: ClientLiveness;
  /** The client interface passed to new resources. */
  readonly client: PublicationClient & CounterClient;
  /** Called with the id of a client that the driver has closed because its heartbeat timed out. */
  readonly onClientTimeout: (clientId: number) => void;
}

/** Adds, completes and closes resources according to the driver's events, and notifies the program. */
export class DriverEventsHandler implements DriverEventsListener {
  readonly #p: DriverEventsParts;

  constructor(parts: DriverEventsParts) {
    this.#p = parts;
  }

  onError(response: ErrorResponse): void {
    const { pending, resources } = this.#p;
    const { offendingCommandCorrelationId: correlationId, errorCode, errorMessage } = response;
    if (errorCode === ErrorCode.CHANNEL_ENDPOINT_ERROR) {
      this.#onChannelEndpointError(correlationId, errorMessage);
    }
    if (pending.isActive(correlationId)) {
      resources.forget(correlationId);
      pending.fail(correlationId, new RegistrationError(correlationId, errorCode, errorMessage));
    }
  }

  onNewPublication(ready: PublicationBuffersReady): void {
    this.#onPublicationReady(ready, (parameters) => new ConcurrentPublication(parameters));
  }

  onNewExclusivePublication(ready: PublicationBuffersReady): void {
    this.#onPublicationReady(ready, (parameters) => new ExclusivePublication(parameters));
  }

  onSubscriptionReady(correlationId: number, channelStatusId: number): void {
    const { pending, resources } = this.#p;
    const subscription = resources.pendingSubscriptions.get(correlationId);
    if (subscription !== undefined) {
      resources.pendingSubscriptions.delete(correlationId);
      subscription.channelStatusId = channelStatusId;
      resources.add(correlationId, subscription);
      pending.complete(correlationId);
    }
  }

  onAvailableImage(ready: ImageBuffersReady): void {
    const { resources, handlers, connection, context } = this.#p;
    const subscription = resources.get(Subscription, ready.subscriptionRegistrationId);
    if (subscription === undefined) {
      return;
    }
    const logBuffers = resources.mapLog(ready.correlationId, ready.logFileName, subscription.channel);
    const image = new Image({
      subscription,
      sessionId: ready.sessionId,
      correlationId: ready.correlationId,
      sourceIdentity: ready.sourceIdentity,
      peer: ready.peer,
      subscriberPositionId: ready.subscriberPositionId,
      countersValues: connection.countersValues,
      subscriberPositionOffset: CountersDescriptor.counterOffset(ready.subscriberPositionId),
      logBuffers,
      errorHandler: context.subscriberErrorHandler,
    });
    // Local publishers write to the log without the driver.
    const isLocal = ready.sourceIdentity === ChannelParameters.IPC_CHANNEL;
    const hint = WorkHint.of(context.platform, ready.logFileName);
    subscription.addImage(image, isLocal ? undefined : hint);
    resources.inputs.add(image, hint);
    handlers.call(() => subscription.availableImageHandler?.(image));
  }

  onUnavailableImage(correlationId: number, subscriptionRegistrationId: number): void {
    const { resources, handlers } = this.#p;
    const subscription = resources.get(Subscription, subscriptionRegistrationId);
    const image = subscription?.removeImage(correlationId);
    if (image !== undefined) {
      resources.inputs.remove(image);
      resources.releaseLog(correlationId);
      handlers.call(() => subscription?.unavailableImageHandler?.(image));
    }
  }

  onOperationSuccess(correlationId: number): void {
    this.#p.pending.complete(correlationId);
  }

  onCounterReady(correlationId: number, counterId: number): void {
    if (this.#p.pending.isActive(correlationId)) {
      this.#addCounter(correlationId, counterId, correlationId, true);
    }
    this.#p.liveness.onCounterReady(correlationId, counterId);
    this.#p.handlers.onAvailableCounter(correlationId, counterId);
  }

  onUnavailableCounter(registrationId: number, counterId: number): void {
    this.#p.handlers.onUnavailableCounter(registrationId, counterId);
  }

  onStaticCounter(correlationId: number, counterId: number): void {
    if (this.#p.pending.isActive(correlationId)) {
      const registrationId = this.#p.client.countersReader.getCounterRegistrationIdBigInt(counterId);
      this.#addCounter(correlationId, counterId, registrationId, false);
    }
  }

  onClientTimeout(clientId: number): void {
    this.#p.onClientTimeout(clientId);
  }

  onPublicationError(errorFrame: PublicationErrorFrame): void {
    const { resources, handlers, context } = this.#p;
    for (const resource of resources.all()) {
      if (resource instanceof Publication && resource.originalRegistrationId === errorFrame.registrationId) {
        handlers.call(() => context.publicationErrorFrameHandler?.(errorFrame));
        return;
      }
    }
  }

  onNextAvailableSessionId(correlationId: number, sessionId: number): void {
    const { pending, resources } = this.#p;
    if (pending.isActive(correlationId)) {
      resources.sessionIds.set(correlationId, sessionId);
      pending.complete(correlationId);
    }
  }

  #onPublicationReady(
    ready: PublicationBuffersReady,
    create: (parameters: PublicationParameters) => ConcurrentPublication | ExclusivePublication,
  ): void {
    const { pending, resources, client, driver, connection } = this.#p;
    const { correlationId, registrationId } = ready;
    if (!pending.isActive(correlationId)) {
      return;
    }
    const channel = resources.pendingChannels.get(correlationId)!;
    resources.forget(correlationId);
    try {
      const hint = WorkHint.of(client.platform, ready.logFileName);
      const publication = create({
        hint,
        inputs: resources.inputs,
        client,
        channel,
        streamId: ready.streamId,
        sessionId: ready.sessionId,
        registrationId: correlationId,
        originalRegistrationId: registrationId,
        positionLimitId: ready.publicationLimitCounterId,
        channelStatusId: ready.channelStatusCounterId,
        countersValues: connection.countersValues,
        positionLimitOffset: CountersDescriptor.counterOffset(ready.publicationLimitCounterId),
        logBuffers: resources.mapLog(registrationId, ready.logFileName, channel),
      });
      if (hint !== undefined) {
        hint.publisherCount++;
      }
      resources.add(correlationId, publication);
      pending.complete(correlationId);
    } catch (error) {
      pending.fail(correlationId, error);
      driver.removePublication(correlationId, false);
    }
  }

  #addCounter(correlationId: number, counterId: number, registrationId: number | bigint, isClientOwned: boolean): void {
    const { pending, resources, client, connection } = this.#p;
    const { countersValues } = connection;
    const counter = new Counter(client, countersValues, counterId, correlationId, registrationId, isClientOwned);
    resources.add(correlationId, counter);
    pending.complete(correlationId);
  }

  /** Reports a channel that has failed. Old drivers send the id of its status counter in place of a correlation id. */
  #onChannelEndpointError(statusIndicatorId: number, message: string): void {
    for (const resource of this.#p.resources.all()) {
      if (!(resource instanceof Counter) && resource.channelStatusId === statusIndicatorId) {
        this.#p.handlers.onError(new ChannelEndpointError(statusIndicatorId, message));
      }
    }
  }
}
