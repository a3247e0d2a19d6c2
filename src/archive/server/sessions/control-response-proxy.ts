import { AtomicBuffer } from '../../../agrona/internal.ts';
import {
  BufferClaim,
  type ExclusivePublication,
  Publication,
  SendAttempts,
  type Subscription,
} from '../../../client/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import type { SbeBuffer } from '../../../sbe/mod.ts';
import { PROTOCOL_SEMANTIC_VERSION } from '../../client/mod.ts';
import {
  ChallengeEncoder,
  type ControlResponseCode,
  ControlResponseEncoder,
  MessageHeaderEncoder,
  PingEncoder,
  RecordingDescriptorEncoder,
  type RecordingSignal,
  RecordingSignalEventEncoder,
  RecordingSubscriptionDescriptorEncoder,
} from '../../codecs/mod.ts';
import { type CatalogEntry, DESCRIPTOR_HEADER_LENGTH } from '../catalog/catalog-entry.ts';
import { type WireInteger, writeInteger } from '../wire-integer.ts';
import { logMessage } from './message-events.ts';

const { ENCODED_LENGTH: HEADER_LENGTH } = MessageHeaderEncoder;
const SIGNAL_LENGTH = HEADER_LENGTH + RecordingSignalEventEncoder.BLOCK_LENGTH;
const PING_LENGTH = HEADER_LENGTH + PingEncoder.BLOCK_LENGTH;
const INITIAL_BUFFER_LENGTH = 8 * 1024;
/** Longer messages are truncated. They quote what the client has sent. */
const MAX_ERROR_MESSAGE_LENGTH = 4 * 1024;

/** A descriptor in the catalog has the same format as in the message, except for the two ids at its beginning. */
const CONTENT_OFFSET = 16;
const CORRELATION_ID_OFFSET = 8;

/** The reason why a response can never be sent. It ends the session. */
export type SendFailure = 'not connected' | 'closed' | 'at max position';
const FAILURES: Readonly<Record<string, SendFailure | undefined>> = {
  NOT_CONNECTED: 'not connected',
  CLOSED: 'closed',
  MAX_POSITION_EXCEEDED: 'at max position',
};

const attempts = new SendAttempts();

/**
 * Encodes the messages of an archive to its clients and offers them to their response publications. It never waits: a
 * message that is back-pressured counts as not sent. Upstream: `ControlResponseProxy`.
 */
export class ControlResponseProxy {
  private buffer = AtomicBuffer.allocate(INITIAL_BUFFER_LENGTH);
  private readonly eventLog: ArchiveEventLog | undefined;
  private readonly claim = new BufferClaim();
  private readonly header = new MessageHeaderEncoder();
  private readonly response = new ControlResponseEncoder();
  private readonly descriptor = new RecordingDescriptorEncoder();
  private readonly subscriptionDescriptor = new RecordingSubscriptionDescriptorEncoder();
  private readonly signalEvent = new RecordingSignalEventEncoder();
  private readonly challenge = new ChallengeEncoder();
  private readonly ping = new PingEncoder();

  constructor(eventLog?: ArchiveEventLog) {
    this.eventLog = eventLog;
  }

  /**
   * Returns true when the response was sent, false when the caller should try again, or the reason why it can never be
   * sent.
   */
  sendResponse(
    publication: ExclusivePublication,
    controlSessionId: number,
    correlationId: WireInteger,
    relevantId: number | bigint,
    code: ControlResponseCode,
    errorMessage: string,
  ): boolean | SendFailure {
    addressed(this.response.wrapAndApplyHeader(this.buffer, 0, this.header), controlSessionId, correlationId)
      .relevantId(BigInt(relevantId))
      .code(code)
      .version(PROTOCOL_SEMANTIC_VERSION)
      .errorMessage(toAscii(errorMessage));
    const result = this.send(publication, HEADER_LENGTH + this.response.encodedLength());
    if (this.eventLog !== undefined && result === true) {
      logMessage(this.eventLog, this.buffer, 0);
    }
    return result;
  }

  /** Sends the descriptor of a recording. Returns what `sendResponse` returns. */
  sendDescriptor(
    publication: ExclusivePublication,
    controlSessionId: number,
    correlationId: WireInteger,
    entry: CatalogEntry,
  ): boolean | SendFailure {
    const length = HEADER_LENGTH + entry.descriptorLength;
    this.ensureCapacity(length);
    addressed(this.descriptor.wrapAndApplyHeader(this.buffer, 0, this.header), controlSessionId, correlationId);
    this.buffer.putBytes(
      HEADER_LENGTH + CONTENT_OFFSET,
      entry.buffer,
      entry.offset + DESCRIPTOR_HEADER_LENGTH + CONTENT_OFFSET,
      entry.descriptorLength - CONTENT_OFFSET,
    );
    const { erasedPosition } = entry;
    if (erasedPosition !== undefined) {
      this.descriptor.startPosition(erasedPosition);
    }
    return this.send(publication, length);
  }

  /** Sends the descriptor of a recording subscription. Returns what `sendResponse` returns. */
  sendSubscriptionDescriptor(
    publication: ExclusivePublication,
    controlSessionId: number,
    correlationId: WireInteger,
    subscription: Subscription,
  ): boolean | SendFailure {
    addressed(
      this.subscriptionDescriptor.wrapAndApplyHeader(this.buffer, 0, this.header),
      controlSessionId,
      correlationId,
    )
      .subscriptionId(subscription.registrationId)
      .streamId(subscription.streamId)
      .strippedChannel(subscription.channel);
    return this.send(publication, HEADER_LENGTH + this.subscriptionDescriptor.encodedLength());
  }

  /** Sends the authenticator's challenge. Returns what `sendResponse` returns. */
  sendChallenge(
    publication: ExclusivePublication,
    controlSessionId: number,
    correlationId: WireInteger,
    encodedChallenge: Uint8Array,
  ): boolean | SendFailure {
    this.ensureCapacity(HEADER_LENGTH + ChallengeEncoder.BLOCK_LENGTH + 4 + encodedChallenge.length);
    addressed(
      this.challenge.wrapAndApplyHeader(this.buffer, 0, this.header),
      controlSessionId,
      correlationId,
    ).putEncodedChallenge(encodedChallenge);
    return this.send(publication, HEADER_LENGTH + this.challenge.encodedLength());
  }

  /** Returns whether the signal was sent. */
  sendSignal(
    publication: ExclusivePublication,
    controlSessionId: number,
    correlationId: WireInteger,
    recordingId: number,
    subscriptionId: number,
    position: number,
    signal: RecordingSignal,
  ): boolean {
    if (attempts.tryClaim(publication, SIGNAL_LENGTH, this.claim) < 0) {
      return false;
    }
    const { claim } = this;
    addressed(
      this.signalEvent.wrapAndApplyHeader(claim.buffer, claim.offset, this.header),
      controlSessionId,
      correlationId,
    )
      .recordingId(recordingId)
      .subscriptionId(subscriptionId)
      .position(position)
      .signal(signal);
    if (this.eventLog !== undefined) {
      logMessage(this.eventLog, claim.buffer, claim.offset);
    }
    claim.commit();
    return true;
  }

  /** Returns whether the ping was sent. */
  sendPing(publication: ExclusivePublication, controlSessionId: number): boolean {
    if (attempts.tryClaim(publication, PING_LENGTH, this.claim) < 0) {
      return false;
    }
    this.ping.wrapAndApplyHeader(this.claim.buffer, this.claim.offset, this.header).controlSessionId(controlSessionId);
    this.claim.commit();
    return true;
  }

  private send(publication: ExclusivePublication, length: number): boolean | SendFailure {
    const result = attempts.offer(publication, this.buffer, 0, length);
    return result > 0 || (FAILURES[Publication.errorString(result)] ?? false);
  }

  private ensureCapacity(length: number): void {
    if (length > this.buffer.capacity) {
      this.buffer = AtomicBuffer.allocate(length * 2);
    }
  }
}

/**
 * Writes the two ids at the beginning of each message. The correlation id may be any 64 bits that the client has
 * chosen.
 */
function addressed<E extends { readonly buffer: SbeBuffer; readonly offset: number; controlSessionId(id: number): E }>(
  encoder: E,
  controlSessionId: number,
  correlationId: WireInteger,
): E {
  writeInteger(encoder.buffer, encoder.offset + CORRELATION_ID_OFFSET, correlationId);
  return encoder.controlSessionId(controlSessionId);
}

/** Replaces what is not ASCII, since error messages are ASCII on the wire. */
function toAscii(message: string): string {
  return message.slice(0, MAX_ERROR_MESSAGE_LENGTH).replace(/[^\t\n\r -~]/g, '?');
}
