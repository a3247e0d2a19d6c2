import { AeronError, CountersDescriptor, type CountersReader, MILLISECOND_NS } from '../agrona/internal.ts';
import type { Doorbell, Platform } from '../platform/mod.ts';
import { AeronCounters, ChannelEndpointStatus, SystemCounterDescriptor } from '../protocol/internal.ts';
import type { ClientHandlers } from './client-handlers.ts';
import type { ClientResources } from './client-resources.ts';
import { ConcurrentPublication } from './concurrent-publication.ts';
import type { AeronContext } from './context.ts';
import { Counter, type CounterClient } from './counter.ts';
import type { DriverProxy } from './driver-proxy.ts';
import { ExclusivePublication } from './exclusive-publication.ts';
import type { AvailableImageHandler, UnavailableImageHandler } from './handlers.ts';
import type { PendingCommands } from './pending-commands.ts';
import { Publication, type PublicationClient } from './publication.ts';
import { Subscription, type SubscriptionClient } from './subscription.ts';

/** The first version of the control protocol in which drivers hand out session ids. */
const VERSION_WITH_NEXT_AVAILABLE_SESSION_ID = 0x010000;

/** The agent that receives the driver's responses: `ClientConductor`. */
export interface AnswersAgent {
  readonly isTerminating: boolean;
  readonly isClosed: boolean;
  /** @throws AeronError CLIENT_CLOSED */
  ensureActive(): void;
  /** Runs the duty cycle, unless it is running already. */
  service(): number;
}

/** The parts of the client that commands use. */
export interface ClientCommandsParts {
  readonly context: AeronContext;
  readonly countersReader: CountersReader;
  readonly doorbell: Doorbell | undefined;
  readonly driver: DriverProxy;
  readonly pending: PendingCommands;
  readonly resources: ClientResources;
  readonly handlers: ClientHandlers;
  readonly agent: AnswersAgent;
}

/** Sends commands to the driver, for the program and for its resources, and returns their results. */
export class ClientCommands implements PublicationClient, SubscriptionClient, CounterClient {
  readonly platform: Platform;
  readonly countersReader: CountersReader;
  readonly doorbell: Doorbell | undefined;
  /** Called after a command was sent, so that a client on the event loop polls for the response soon. */
  onCommand: () => void = () => {};
  readonly #p: ClientCommandsParts;
  readonly #controlProtocolVersion: number;

  constructor(parts: ClientCommandsParts) {
    this.#p = parts;
    this.platform = parts.context.platform;
    this.countersReader = parts.countersReader;
    this.doorbell = parts.doorbell;
    this.#controlProtocolVersion = readControlProtocolVersion(parts.countersReader);
  }

  /** Returns an id that is unique among all clients of the driver. @throws AeronError CLIENT_CLOSED */
  nextCorrelationId(): number {
    this.#p.agent.ensureActive();
    return this.#p.driver.nextCorrelationId();
  }

  asyncAddPublication(channel: string, streamId: number): number {
    this.#p.agent.ensureActive();
    const registrationId = this.#p.driver.addPublication(channel, streamId);
    this.#p.resources.pendingChannels.set(registrationId, channel);
    return this.#sent(registrationId);
  }

  asyncAddExclusivePublication(channel: string, streamId: number): number {
    this.#p.agent.ensureActive();
    const registrationId = this.#p.driver.addExclusivePublication(channel, streamId);
    this.#p.resources.pendingChannels.set(registrationId, channel);
    return this.#sent(registrationId);
  }

  asyncAddSubscription(
    channel: string,
    streamId: number,
    availableImageHandler: AvailableImageHandler | undefined = this.#p.context.availableImageHandler,
    unavailableImageHandler: UnavailableImageHandler | undefined = this.#p.context.unavailableImageHandler,
  ): number {
    this.#p.agent.ensureActive();
    const registrationId = this.#p.driver.addSubscription(channel, streamId);
    this.#p.resources.pendingSubscriptions.set(
      registrationId,
      new Subscription(this, channel, streamId, registrationId, availableImageHandler, unavailableImageHandler),
    );
    return this.#sent(registrationId);
  }

  asyncAddCounter(typeId: number, key: Uint8Array, label: string): number {
    this.#p.agent.ensureActive();
    checkCounter(key, label);
    return this.#sent(this.#p.driver.addCounter(typeId, key, label));
  }

  asyncAddStaticCounter(typeId: number, key: Uint8Array, label: string, registrationId: bigint): number {
    this.#p.agent.ensureActive();
    checkCounter(key, label);
    return this.#sent(this.#p.driver.addStaticCounter(typeId, key, label, registrationId));
  }

  asyncAddDestination(registrationId: number, endpointChannel: string): number {
    this.#p.agent.ensureActive();
    return this.#sentUnasked(this.#p.driver.addDestination(registrationId, endpointChannel));
  }

  asyncRemoveDestination(registrationId: number, endpointChannel: string): number {
    this.#p.agent.ensureActive();
    return this.#sentUnasked(this.#p.driver.removeDestination(registrationId, endpointChannel));
  }

  asyncRemoveDestinationById(registrationId: number, destinationRegistrationId: number): number {
    this.#p.agent.ensureActive();
    return this.#sentUnasked(this.#p.driver.removeDestinationById(registrationId, destinationRegistrationId));
  }

  asyncAddRcvDestination(registrationId: number, endpointChannel: string): number {
    this.#p.agent.ensureActive();
    return this.#sentUnasked(this.#p.driver.addRcvDestination(registrationId, endpointChannel));
  }

  asyncRemoveRcvDestination(registrationId: number, endpointChannel: string): number {
    this.#p.agent.ensureActive();
    return this.#sentUnasked(this.#p.driver.removeRcvDestination(registrationId, endpointChannel));
  }

  asyncRejectImage(imageCorrelationId: number, position: number, reason: string): number {
    this.#p.agent.ensureActive();
    return this.#sent(this.#p.driver.rejectImage(imageCorrelationId, position, reason));
  }

  /** Requests a session id. Old drivers do not know this command; for them, a random id is returned at once. */
  asyncNextSessionId(streamId: number): number {
    this.#p.agent.ensureActive();
    if (this.#controlProtocolVersion >= VERSION_WITH_NEXT_AVAILABLE_SESSION_ID) {
      return this.#sent(this.#p.driver.nextAvailableSessionId(streamId));
    }
    const correlationId = this.#p.driver.nextCorrelationId();
    this.#p.resources.sessionIds.set(correlationId, this.platform.random.nextInt32());
    return correlationId;
  }

  getPublication(registrationId: number): ConcurrentPublication | undefined {
    this.#look(registrationId);
    return this.#p.resources.get(ConcurrentPublication, registrationId);
  }

  getExclusivePublication(registrationId: number): ExclusivePublication | undefined {
    this.#look(registrationId);
    return this.#p.resources.get(ExclusivePublication, registrationId);
  }

  getSubscription(registrationId: number): Subscription | undefined {
    this.#look(registrationId);
    return this.#p.resources.get(Subscription, registrationId);
  }

  getCounter(correlationId: number): Counter | undefined {
    this.#look(correlationId);
    return this.#p.resources.get(Counter, correlationId);
  }

  /** Returns the answer to `asyncNextSessionId`, once. */
  getNextSessionId(correlationId: number): number | undefined {
    this.#look(correlationId);
    const { sessionIds } = this.#p.resources;
    const sessionId = sessionIds.get(correlationId);
    sessionIds.delete(correlationId);
    return sessionId;
  }

  isCommandActive(correlationId: number): boolean {
    if (this.#p.agent.isClosed) {
      return false;
    }
    this.#p.agent.ensureActive();
    if (this.#p.pending.isActive(correlationId)) {
      this.#p.agent.service();
    }
    return this.#p.pending.isActive(correlationId);
  }

  /**
   * Resolves when the driver has done the command.
   * @param remove called at a timeout, to remove the resource that the driver may still add
   * @throws RegistrationError when it refuses; DriverTimeoutError
   */
  async awaitCommand(correlationId: number, remove?: () => void): Promise<void> {
    if (this.#p.pending.isActive(correlationId)) {
      const done = this.#p.pending.wait(
        correlationId,
        this.platform.clock.nanoTime() + this.#p.context.driverTimeoutMs * MILLISECOND_NS,
        remove,
      );
      this.onCommand();
      await done;
    }
  }

  removePublication(publication: Publication): void {
    if (!this.#p.agent.isTerminating) {
      this.#p.resources.removePublication(publication);
      this.#sent(this.#p.driver.removePublication(publication.registrationId, publication.isRevokedOnClose));
    }
  }

  asyncRemovePublication(registrationId: number): void {
    if (this.#p.agent.isTerminating) {
      return;
    }
    const publication = this.#p.resources.expect(Publication, registrationId, 'publication');
    if (publication !== undefined) {
      this.removePublication(publication);
    } else if (this.#forget(registrationId)) {
      this.#sent(this.#p.driver.removePublication(registrationId, false));
    }
  }

  removeSubscription(subscription: Subscription): void {
    if (!this.#p.agent.isTerminating) {
      this.#p.resources.removeSubscription(subscription);
      this.#sent(this.#p.driver.removeSubscription(subscription.registrationId));
    }
  }

  asyncRemoveSubscription(registrationId: number): void {
    if (this.#p.agent.isTerminating) {
      return;
    }
    const subscription = this.#p.resources.expect(Subscription, registrationId, 'subscription');
    if (subscription !== undefined) {
      this.removeSubscription(subscription);
    } else if (this.#forget(registrationId)) {
      this.#sent(this.#p.driver.removeSubscription(registrationId));
    }
  }

  /** Frees a counter in the driver. The counter itself is already closed. */
  removeCounter(counter: Counter): void {
    if (!this.#p.agent.isTerminating && this.#p.resources.removeCounter(counter) && counter.isClientOwned) {
      this.#sent(this.#p.driver.removeCounter(counter.correlationId));
    }
  }

  asyncRemoveCounter(correlationId: number): void {
    if (this.#p.agent.isTerminating) {
      return;
    }
    const counter = this.#p.resources.expect(Counter, correlationId, 'counter');
    if (counter !== undefined) {
      counter.close();
    } else if (this.#forget(correlationId)) {
      this.#sent(this.#p.driver.removeCounter(correlationId));
    }
  }

  /** Returns the `ChannelEndpointStatus` that a counter shows; IPC channels have no such counter. */
  channelStatus(channelStatusId: number): number {
    if (channelStatusId === ChannelEndpointStatus.NO_ID_ALLOCATED) {
      return ChannelEndpointStatus.ACTIVE;
    }
    if (channelStatusId === 0) {
      return ChannelEndpointStatus.INITIALIZING;
    }
    return this.countersReader.getCounterValue(channelStatusId);
  }

  #sent(correlationId: number): number {
    this.#p.pending.add(correlationId);
    return correlationId;
  }

  /** Registers a command that adds no resource. Unless a caller awaits it, its failure goes to the error handler. */
  #sentUnasked(correlationId: number): number {
    this.#p.pending.add(correlationId, (error) => this.#p.handlers.onError(error));
    return correlationId;
  }

  /** Ignores the response to a command that adds a resource. Returns whether it was still outstanding. */
  #forget(correlationId: number): boolean {
    this.#p.resources.forget(correlationId);
    return this.#p.pending.forget(correlationId);
  }

  /** Checks for the response to a command. @throws RegistrationError when the driver has refused it */
  #look(correlationId: number): void {
    this.#p.agent.ensureActive();
    if (this.#p.pending.isActive(correlationId)) {
      this.#p.agent.service();
    }
    const failure = this.#p.pending.takeFailure(correlationId);
    if (failure !== undefined) {
      throw failure;
    }
  }
}

function readControlProtocolVersion(counters: CountersReader): number {
  const id = SystemCounterDescriptor.CONTROL_PROTOCOL_VERSION;
  const isThere =
    id <= counters.maxCounterId &&
    counters.getCounterState(id) === CountersDescriptor.RECORD_ALLOCATED &&
    counters.getCounterTypeId(id) === AeronCounters.DRIVER_SYSTEM_COUNTER_TYPE_ID &&
    counters.getCounterRegistrationId(id) === id;
  return isThere ? counters.getCounterValue(id) : 0;
}

function checkCounter(key: Uint8Array, label: string): void {
  const { MAX_KEY_LENGTH, MAX_LABEL_LENGTH } = CountersDescriptor;
  if (key.length > MAX_KEY_LENGTH) {
    throw new AeronError('OUT_OF_RANGE', `the key of a counter can have ${MAX_KEY_LENGTH} bytes, not ${key.length}`);
  }
  if (label.length > MAX_LABEL_LENGTH) {
    throw new AeronError(
      'OUT_OF_RANGE',
      `the label of a counter can have ${MAX_LABEL_LENGTH} bytes, not ${label.length}`,
    );
  }
}
