import { AtomicBuffer, type BroadcastTransmitter } from '../../agrona/internal.ts';
import type { DriverEventLog } from '../../events/mod.ts';
import {
  ClientTimeoutFlyweight,
  ControlProtocolEvents,
  CounterUpdateFlyweight,
  type ErrorCode,
  ErrorResponseFlyweight,
  type ImageBuffersReady,
  ImageBuffersReadyFlyweight,
  ImageMessageFlyweight,
  NextAvailableSessionIdFlyweight,
  OperationSucceededFlyweight,
  type PublicationBuffersReady,
  PublicationBuffersReadyFlyweight,
  type PublicationErrorFrame,
  PublicationErrorFrameFlyweight,
  StaticCounterFlyweight,
  SubscriptionReadyFlyweight,
} from '../../protocol/internal.ts';
import { logCommand } from './command-events.ts';
import { UnreadEvents } from './unread-events.ts';

/**
 * The maximum length of an error message for clients; longer ones are truncated. Messages must fit into an eighth of
 * the broadcast buffer.
 */
const MAX_ERROR_MESSAGE_LENGTH = 8 * 1024;

type Encode<T> = (buffer: AtomicBuffer, offset: number, message: T) => number;

/**
 * Notifies clients of the results of their commands, and of changes to their publications, images and counters. Each
 * call sends one message to all clients.
 *
 * Upstream: `io.aeron.driver.ClientProxy`.
 */
export class ClientProxy {
  /** The number of messages so far. */
  sentCount = 0;
  readonly unread: UnreadEvents;
  readonly #transmitter: BroadcastTransmitter;
  readonly #buffer: AtomicBuffer;
  readonly #eventLog: DriverEventLog | undefined;

  constructor(transmitter: BroadcastTransmitter, eventLog?: DriverEventLog) {
    this.#transmitter = transmitter;
    this.unread = new UnreadEvents(transmitter.capacity);
    this.#eventLog = eventLog;
    this.#buffer = AtomicBuffer.allocate(transmitter.maxMsgLength);
  }

  onError(correlationId: number, errorCode: ErrorCode, errorMessage: string): void {
    this.#transmit(ControlProtocolEvents.ON_ERROR, ErrorResponseFlyweight.encode, {
      offendingCommandCorrelationId: correlationId,
      errorCode,
      errorMessage: errorMessage.slice(0, MAX_ERROR_MESSAGE_LENGTH),
    });
  }

  onPublicationErrorFrame(frame: PublicationErrorFrame): void {
    this.#transmit(ControlProtocolEvents.ON_PUBLICATION_ERROR, PublicationErrorFrameFlyweight.encode, frame);
  }

  onAvailableImage(image: ImageBuffersReady): void {
    this.#transmit(ControlProtocolEvents.ON_AVAILABLE_IMAGE, ImageBuffersReadyFlyweight.encode, image);
  }

  onPublicationReady(publication: PublicationBuffersReady, isExclusive: boolean): void {
    const msgTypeId = isExclusive
      ? ControlProtocolEvents.ON_EXCLUSIVE_PUBLICATION_READY
      : ControlProtocolEvents.ON_PUBLICATION_READY;
    this.#transmit(msgTypeId, PublicationBuffersReadyFlyweight.encode, publication);
  }

  /** @param channelStatusCounterId -1 for IPC and spies */
  onSubscriptionReady(correlationId: number, channelStatusCounterId: number): void {
    this.#transmit(ControlProtocolEvents.ON_SUBSCRIPTION_READY, SubscriptionReadyFlyweight.encode, {
      correlationId,
      channelStatusCounterId,
    });
  }

  operationSucceeded(correlationId: number): void {
    this.#transmit(ControlProtocolEvents.ON_OPERATION_SUCCESS, OperationSucceededFlyweight.encode, { correlationId });
  }

  onUnavailableImage(
    correlationId: number,
    subscriptionRegistrationId: number,
    streamId: number,
    channel: string,
  ): void {
    this.#transmit(ControlProtocolEvents.ON_UNAVAILABLE_IMAGE, ImageMessageFlyweight.encode, {
      correlationId,
      subscriptionRegistrationId,
      streamId,
      channel,
    });
  }

  onCounterReady(correlationId: number, counterId: number): void {
    this.#transmit(ControlProtocolEvents.ON_COUNTER_READY, CounterUpdateFlyweight.encode, { correlationId, counterId });
  }

  onStaticCounter(correlationId: number, counterId: number): void {
    this.#transmit(ControlProtocolEvents.ON_STATIC_COUNTER, StaticCounterFlyweight.encode, {
      correlationId,
      counterId,
    });
  }

  onUnavailableCounter(registrationId: number, counterId: number): void {
    this.#transmit(ControlProtocolEvents.ON_UNAVAILABLE_COUNTER, CounterUpdateFlyweight.encode, {
      correlationId: registrationId,
      counterId,
    });
  }

  onClientTimeout(clientId: number): void {
    this.#transmit(ControlProtocolEvents.ON_CLIENT_TIMEOUT, ClientTimeoutFlyweight.encode, { clientId });
  }

  onNextAvailableSessionId(correlationId: number, nextSessionId: number): void {
    this.#transmit(ControlProtocolEvents.ON_NEXT_AVAILABLE_SESSION_ID, NextAvailableSessionIdFlyweight.encode, {
      correlationId,
      nextSessionId,
    });
  }

  #transmit<T>(msgTypeId: number, encode: Encode<T>, message: T): void {
    const length = encode(this.#buffer, 0, message);
    if (this.#eventLog !== undefined) {
      logCommand(this.#eventLog, msgTypeId, this.#buffer, 0, length);
    }
    this.sentCount++;
    this.unread.add(length);
    this.#transmitter.transmit(msgTypeId, this.#buffer, 0, length);
  }
}
