import { AeronError, AtomicBuffer, checkInt32, type ManyToOneRingBuffer, NULL_VALUE } from '../agrona/internal.ts';
import type { DriverBell } from '../platform/mod.ts';
import {
  ControlProtocolEvents,
  CorrelatedMessageFlyweight,
  CounterMessageFlyweight,
  DestinationByIdMessageFlyweight,
  DestinationMessageFlyweight,
  GetNextAvailableSessionIdMessageFlyweight,
  PublicationMessageFlyweight,
  RejectImageFlyweight,
  RemoveMessageFlyweight,
  RemovePublicationFlyweight,
  StaticCounterMessageFlyweight,
  SubscriptionMessageFlyweight,
} from '../protocol/internal.ts';

/**
 * Sends commands to the driver. Each method returns the correlation id of the command, which the response also
 * contains.
 *
 * All of them throw AeronError COMMAND_BUFFER_FULL when the driver has not read the earlier commands, and OUT_OF_BOUNDS
 * when the command is longer than an eighth of the command buffer.
 */
export class DriverProxy {
  readonly clientId: number;
  readonly #toDriver: ManyToOneRingBuffer;
  readonly #scratch: AtomicBuffer;
  readonly #bell: DriverBell | undefined;

  constructor(toDriver: ManyToOneRingBuffer, clientId: number, bell?: DriverBell) {
    this.#bell = bell;
    this.#toDriver = toDriver;
    this.clientId = clientId;
    this.#scratch = AtomicBuffer.allocate(toDriver.maxMsgLength & ~7);
  }

  /** The time of the driver's last heartbeat, in milliseconds since 1970; -1 when the driver was shut down. */
  timeOfLastDriverKeepaliveMs(): number {
    return this.#toDriver.consumerHeartbeatTime();
  }

  nextCorrelationId(): number {
    return this.#toDriver.nextCorrelationId();
  }

  addPublication(channel: string, streamId: number): number {
    return this.#addPublication(ControlProtocolEvents.ADD_PUBLICATION, channel, streamId);
  }

  addExclusivePublication(channel: string, streamId: number): number {
    return this.#addPublication(ControlProtocolEvents.ADD_EXCLUSIVE_PUBLICATION, channel, streamId);
  }

  removePublication(registrationId: number, revoke: boolean): number {
    const message = { ...this.#correlated(), registrationId, revoke };
    const length = RemovePublicationFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.REMOVE_PUBLICATION, length, message.correlationId);
  }

  addSubscription(channel: string, streamId: number): number {
    checkInt32('streamId', streamId);
    const message = { ...this.#correlated(), registrationCorrelationId: NULL_VALUE, streamId, channel };
    const length = SubscriptionMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.ADD_SUBSCRIPTION, length, message.correlationId);
  }

  removeSubscription(registrationId: number): number {
    return this.#remove(ControlProtocolEvents.REMOVE_SUBSCRIPTION, registrationId);
  }

  addDestination(registrationId: number, channel: string): number {
    return this.#destination(ControlProtocolEvents.ADD_DESTINATION, registrationId, channel);
  }

  removeDestination(registrationId: number, channel: string): number {
    return this.#destination(ControlProtocolEvents.REMOVE_DESTINATION, registrationId, channel);
  }

  removeDestinationById(resourceRegistrationId: number, destinationRegistrationId: number): number {
    const message = { ...this.#correlated(), resourceRegistrationId, destinationRegistrationId };
    const length = DestinationByIdMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.REMOVE_DESTINATION_BY_ID, length, message.correlationId);
  }

  addRcvDestination(registrationId: number, channel: string): number {
    return this.#destination(ControlProtocolEvents.ADD_RCV_DESTINATION, registrationId, channel);
  }

  removeRcvDestination(registrationId: number, channel: string): number {
    return this.#destination(ControlProtocolEvents.REMOVE_RCV_DESTINATION, registrationId, channel);
  }

  addCounter(typeId: number, key: Uint8Array, label: string): number {
    checkInt32('typeId', typeId);
    const message = { ...this.#correlated(), typeId, key, label };
    const length = CounterMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.ADD_COUNTER, length, message.correlationId);
  }

  addStaticCounter(typeId: number, key: Uint8Array, label: string, registrationId: bigint): number {
    checkInt32('typeId', typeId);
    const message = { ...this.#correlated(), typeId, key, label, registrationId };
    const length = StaticCounterMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.ADD_STATIC_COUNTER, length, message.correlationId);
  }

  removeCounter(registrationId: number): number {
    return this.#remove(ControlProtocolEvents.REMOVE_COUNTER, registrationId);
  }

  rejectImage(imageCorrelationId: number, position: number, reason: string): number {
    const message = { ...this.#correlated(), imageCorrelationId, position, reason };
    const length = RejectImageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.REJECT_IMAGE, length, message.correlationId);
  }

  nextAvailableSessionId(streamId: number): number {
    checkInt32('streamId', streamId);
    const message = { ...this.#correlated(), streamId };
    const length = GetNextAvailableSessionIdMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(ControlProtocolEvents.GET_NEXT_AVAILABLE_SESSION_ID, length, message.correlationId);
  }

  /**
   * Tells the driver that the client closes. If the command buffer is full, the driver finds out by the heartbeat
   * timeout.
   */
  clientClose(): void {
    const message = { clientId: this.clientId, correlationId: NULL_VALUE };
    const length = CorrelatedMessageFlyweight.encode(this.#scratch, 0, message);
    this.#toDriver.write(ControlProtocolEvents.CLIENT_CLOSE, this.#scratch, 0, length);
    this.#bell?.ring();
  }

  #correlated(): { clientId: number; correlationId: number } {
    return { clientId: this.clientId, correlationId: this.#toDriver.nextCorrelationId() };
  }

  #addPublication(msgTypeId: number, channel: string, streamId: number): number {
    checkInt32('streamId', streamId);
    const message = { ...this.#correlated(), streamId, channel };
    const length = PublicationMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(msgTypeId, length, message.correlationId);
  }

  #destination(msgTypeId: number, registrationCorrelationId: number, channel: string): number {
    const message = { ...this.#correlated(), registrationCorrelationId, channel };
    const length = DestinationMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(msgTypeId, length, message.correlationId);
  }

  #remove(msgTypeId: number, registrationId: number): number {
    const message = { ...this.#correlated(), registrationId };
    const length = RemoveMessageFlyweight.encode(this.#scratch, 0, message);
    return this.#send(msgTypeId, length, message.correlationId);
  }

  #send(msgTypeId: number, length: number, correlationId: number): number {
    if (!this.#toDriver.write(msgTypeId, this.#scratch, 0, length)) {
      throw new AeronError(
        'COMMAND_BUFFER_FULL',
        `the command buffer of the driver has no room for ${length} bytes; check that the driver runs and is not overloaded`,
      );
    }
    this.#bell?.ring();
    return correlationId;
  }
}
