import { AeronError, type AgentInputs, type AtomicBuffer, type WorkHint } from '../agrona/internal.ts';
import type { Doorbell, Platform } from '../platform/mod.ts';
import {
  ChannelEndpointStatus,
  DataHeaderFlyweight,
  FrameDescriptor,
  LocalSocketAddressStatus,
  LogBufferDescriptor,
  type LogBuffers,
  positionVolatile,
  type TermBuffers,
} from '../protocol/internal.ts';
import type { BufferClaim } from './buffer-claim.ts';
import type { ReservedValueSupplier } from './fragment-handler.ts';
import { checkRange, type DirectBufferVector, FrameWriter, framedLengthOfRun, publish } from './frame-writer.ts';
import { isAtomic, lengthOf, type MessageBytes, staged } from './message-bytes.ts';
import { MessageParts } from './message-parts.ts';
import type { ResourceClient } from './resource-client.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
const { alignFrameLength, BEGIN_FRAG_FLAG, END_FRAG_FLAG } = FrameDescriptor;
const { LOG_IS_CONNECTED_OFFSET } = LogBufferDescriptor;

const NOT_CONNECTED = -1;
const BACK_PRESSURED = -2;
const ADMIN_ACTION = -3;
const CLOSED = -4;
const MAX_POSITION_EXCEEDED = -5;

/** The part of the client that a publication uses. */
export interface PublicationClient extends ResourceClient {
  asyncAddDestination(registrationId: number, endpointChannel: string): number;
  asyncRemoveDestination(registrationId: number, endpointChannel: string): number;
  asyncRemoveDestinationById(registrationId: number, destinationRegistrationId: number): number;
  removePublication(publication: Publication): void;
}

/** Parameters for creating a publication once the driver has added it. */
export interface PublicationParameters {
  readonly client: PublicationClient;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly registrationId: number;
  readonly originalRegistrationId: number;
  readonly positionLimitId: number;
  readonly channelStatusId: number;
  readonly countersValues: AtomicBuffer;
  /** The offset of the position limit in `countersValues`, in bytes. */
  readonly positionLimitOffset: number;
  readonly logBuffers: LogBuffers;
  /** @internal */
  readonly hint?: WorkHint | undefined;
  /** @internal */
  readonly inputs?: AgentInputs | undefined;
}

/**
 * Sends messages to a stream. A `ConcurrentPublication` shares its log with others, in any process and language. An
 * `ExclusivePublication` has a session and a log of its own, and is faster.
 *
 *     while (publication.offer(message) < 0) { ... }          // BACK_PRESSURED, NOT_CONNECTED, ...: try again later
 *
 * `offer` and `tryClaim` never wait. They return the new position of the stream, or one of the negative constants
 * below. After `CLOSED` and `MAX_POSITION_EXCEEDED` there is no point in trying again.
 */
export abstract class Publication {
  /** The stream has no subscriber. */
  static readonly NOT_CONNECTED = NOT_CONNECTED;
  /** The subscribers have not consumed enough of the stream yet: the flow control window is full. */
  static readonly BACK_PRESSURED = BACK_PRESSURED;
  /** The log has rotated to its next term. Offer the same message again. */
  static readonly ADMIN_ACTION = ADMIN_ACTION;
  /** The publication or its client is closed. */
  static readonly CLOSED = CLOSED;
  /**
   * The stream has reached the last position that its term length allows. Close the publication and add another one.
   */
  static readonly MAX_POSITION_EXCEEDED = MAX_POSITION_EXCEEDED;

  readonly channel: string;
  readonly streamId: number;
  /** Distinguishes this publisher from others of the same channel and stream id. */
  readonly sessionId: number;
  /** The id by which the client and the driver identify this publication. */
  readonly registrationId: number;
  /**
   * The id of the publication for which the driver created the log. It differs from `registrationId` if the log is
   * shared.
   */
  readonly originalRegistrationId: number;
  readonly initialTermId: number;
  /** The length of a term, in bytes. */
  readonly termBufferLength: number;
  readonly positionBitsToShift: number;
  /** The maximum position of the stream: 2^31 terms. */
  readonly maxPossiblePosition: number;
  /** The length of the longest message that `offer` accepts, in bytes: an eighth of a term, at most 16 MiB. */
  readonly maxMessageLength: number;
  /**
   * The length of the longest message that `tryClaim` accepts and that is sent in one frame, in bytes: the MTU less the
   * header.
   */
  readonly maxPayloadLength: number;
  /** The number of bytes that a message of `maxMessageLength` takes in the log. */
  readonly maxFramedLength: number;
  /** The ids of the counters that show the position limit and the status of the channel. */
  readonly positionLimitId: number;
  readonly channelStatusId: number;
  /** Whether it is closed. Only the client changes this. */
  isClosed = false;
  /** Whether `close` revokes the stream. The conductor reads this when it removes the publication. */
  isRevokedOnClose = false;
  /** The log, which the conductor maps and unmaps. */
  readonly logBuffers: LogBuffers;

  protected readonly client: PublicationClient;
  /** @internal Announces each write to a driver in this thread. */
  protected readonly hint: WorkHint | undefined;
  /** @internal Raised at the end of a term, where the caller has to offer again. */
  protected readonly inputs: AgentInputs | undefined;
  protected readonly termBuffers: TermBuffers;
  protected readonly metaData: AtomicBuffer;
  protected readonly frames: FrameWriter;
  protected readonly countersValues: AtomicBuffer;
  /** The index of the position limit in `countersValues`, in units of 8 bytes. */
  protected readonly positionLimitIndex: number;
  /** The position at which the current term begins. */
  protected termBeginPosition = 0;
  /** The offset in that term up to which the driver allowed writing at the last call of `readLimit`. */
  protected limitOffset = 0;
  /** The low word of the position limit at that time. It changes whenever the limit does. */
  protected limitWord = 0;
  /** The range of the log that the last call of `claimFrames` claimed. */
  protected claimedTermBuffer: AtomicBuffer;
  protected claimedTermId = 0;
  protected claimedEndPosition = 0;
  private readonly parts = new MessageParts();

  protected constructor(parameters: PublicationParameters) {
    const { logBuffers } = parameters;
    this.client = parameters.client;
    this.hint = parameters.hint;
    this.inputs = parameters.inputs;
    this.channel = parameters.channel;
    this.streamId = parameters.streamId;
    this.sessionId = parameters.sessionId;
    this.registrationId = parameters.registrationId;
    this.originalRegistrationId = parameters.originalRegistrationId;
    this.positionLimitId = parameters.positionLimitId;
    this.channelStatusId = parameters.channelStatusId;
    this.countersValues = parameters.countersValues;
    this.positionLimitIndex = parameters.positionLimitOffset / 8;
    this.logBuffers = logBuffers;
    this.termBuffers = logBuffers.termBuffers;
    this.claimedTermBuffer = logBuffers.termBuffers[0];
    this.metaData = logBuffers.metaData;
    this.frames = new FrameWriter(logBuffers.metaData);
    this.initialTermId = LogBufferDescriptor.initialTermId(logBuffers.metaData);
    this.termBufferLength = logBuffers.termLength;
    this.positionBitsToShift = LogBufferDescriptor.positionBitsToShift(logBuffers.termLength);
    this.maxPossiblePosition = logBuffers.termLength * 2 ** 31;
    this.maxPayloadLength = LogBufferDescriptor.mtuLength(logBuffers.metaData) - HEADER_LENGTH;
    this.countersValues.boundsCheck(parameters.positionLimitOffset, 8);
    if (this.maxPayloadLength <= 0) {
      throw new AeronError(
        'INVALID_LOG_BUFFER',
        `the log of ${this.channel} is damaged: its MTU is impossible; add the publication again`,
      );
    }
    this.maxMessageLength = FrameDescriptor.computeMaxMessageLength(logBuffers.termLength);
    this.maxFramedLength = LogBufferDescriptor.computeFragmentedFrameLength(
      this.maxMessageLength,
      this.maxPayloadLength,
    );
  }

  /** The position up to which the stream is written, or `CLOSED`. */
  abstract get position(): number;

  /** The position up to which the driver allows writing at the moment, or `CLOSED`. */
  get positionLimit(): number {
    return this.isClosed ? CLOSED : positionVolatile(this.countersValues, this.positionLimitIndex);
  }

  /** The number of bytes from the position to the limit, or `CLOSED`. */
  get availableWindow(): number {
    return this.isClosed ? CLOSED : this.positionLimit - this.position;
  }

  /** The platform of the client. */
  get platform(): Platform {
    return this.client.platform;
  }

  /** Rings when the publication may accept more data; undefined if there is no doorbell. */
  get doorbell(): Doorbell | undefined {
    return this.client.doorbell;
  }

  /** Whether the stream has a subscriber. */
  get isConnected(): boolean {
    return !this.isClosed && LogBufferDescriptor.isConnected(this.metaData);
  }

  /** Whether the driver created the log for this publication, rather than for an earlier one that shares it. */
  get isOriginal(): boolean {
    return this.originalRegistrationId === this.registrationId;
  }

  /** The status of the channel, a `ChannelEndpointStatus`; `NO_ID_ALLOCATED` when closed. */
  get channelStatus(): number {
    return this.isClosed ? ChannelEndpointStatus.NO_ID_ALLOCATED : this.client.channelStatus(this.channelStatusId);
  }

  /**
   * The addresses to which the channel is bound, such as '127.0.0.1:40123'; empty for IPC and until the channel is
   * active.
   */
  localSocketAddresses(): string[] {
    return LocalSocketAddressStatus.findAddresses(this.client.countersReader, this.channelStatus, this.channelStatusId);
  }

  /**
   * Copies a message into the stream: `length` bytes from `offset` of `buffer`, by default the whole buffer.
   * Returns the new position, or one of the constants.
   *
   * @throws AeronError OUT_OF_BOUNDS, MESSAGE_TOO_LONG beyond `maxMessageLength`.
   */
  offer(
    buffer: MessageBytes,
    offset = 0,
    length = lengthOf(buffer) - offset,
    reservedValueSupplier?: ReservedValueSupplier,
  ): number {
    if (!isAtomic(buffer)) {
      return this.offer(staged(buffer, offset, length), 0, length, reservedValueSupplier);
    }
    if (length > this.maxPayloadLength) {
      this.parts.reset();
      this.parts.add(buffer, offset, length);
      return this.offerParts(reservedValueSupplier);
    }
    checkRange(buffer, offset, length);
    const frameLength = length + HEADER_LENGTH;
    const termOffset = this.claimFrames(alignFrameLength(frameLength), length);
    if (termOffset < 0) {
      return termOffset;
    }
    const termBuffer = this.claimedTermBuffer;
    this.frames.begin(termBuffer, termOffset, frameLength, this.claimedTermId);
    termBuffer.putBytesUnchecked(termOffset + HEADER_LENGTH, buffer, offset, length);
    if (reservedValueSupplier !== undefined) {
      this.putReservedValue(reservedValueSupplier, termBuffer, termOffset, frameLength, alignFrameLength(frameLength));
    }
    publish(termBuffer, termOffset, frameLength);
    return this.claimedEndPosition;
  }

  /** Offers a message that consists of two parts, such as a header and a body. Otherwise like `offer`. */
  offerTwo(
    bufferOne: AtomicBuffer,
    offsetOne: number,
    lengthOne: number,
    bufferTwo: AtomicBuffer,
    offsetTwo: number,
    lengthTwo: number,
    reservedValueSupplier?: ReservedValueSupplier,
  ): number {
    const length = lengthOne + lengthTwo;
    if (length > this.maxPayloadLength || reservedValueSupplier !== undefined) {
      this.parts.reset();
      this.parts.add(bufferOne, offsetOne, lengthOne);
      this.parts.add(bufferTwo, offsetTwo, lengthTwo);
      return this.offerParts(reservedValueSupplier);
    }
    checkRange(bufferOne, offsetOne, lengthOne);
    checkRange(bufferTwo, offsetTwo, lengthTwo);
    const frameLength = length + HEADER_LENGTH;
    const termOffset = this.claimFrames(alignFrameLength(frameLength), length);
    if (termOffset < 0) {
      return termOffset;
    }
    const termBuffer = this.claimedTermBuffer;
    this.frames.begin(termBuffer, termOffset, frameLength, this.claimedTermId);
    termBuffer.putBytesUnchecked(termOffset + HEADER_LENGTH, bufferOne, offsetOne, lengthOne);
    termBuffer.putBytesUnchecked(termOffset + HEADER_LENGTH + lengthOne, bufferTwo, offsetTwo, lengthTwo);
    publish(termBuffer, termOffset, frameLength);
    return this.claimedEndPosition;
  }

  /** Offers a message that consists of any number of parts. Otherwise like `offer`. */
  offerVector(vectors: readonly DirectBufferVector[], reservedValueSupplier?: ReservedValueSupplier): number {
    const parts = this.parts;
    parts.reset();
    for (const { buffer, offset = 0, length = buffer.capacity - offset } of vectors) {
      parts.add(buffer, offset, length);
    }
    return this.offerParts(reservedValueSupplier);
  }

  /**
   * Offers several messages with one claim, which is faster for short ones: all of them are taken, or none. They follow each
   * other in the stream, and subscribers get them as if each had been offered by itself. Returns like `offer`.
   *
   * @throws AeronError OUT_OF_BOUNDS; MESSAGE_TOO_LONG if one is longer than `maxPayloadLength`, or if all take more than
   * `maxFramedLength` bytes of the log, where each has a header of 32 bytes and is rounded up to a multiple of 32.
   */
  offerMany(messages: readonly DirectBufferVector[]): number {
    if (messages.length === 0) {
      return this.position;
    }
    const framedLength = framedLengthOfRun(messages, this.maxPayloadLength, this.maxFramedLength);
    const termOffset = this.claimFrames(framedLength, framedLength - HEADER_LENGTH);
    if (termOffset < 0) {
      return termOffset;
    }
    this.frames.writeRun(this.claimedTermBuffer, termOffset, framedLength, this.claimedTermId, messages);
    return this.claimedEndPosition;
  }

  /**
   * Claims space for a message of `length` bytes in the log, so that it can be written there without a copy and then
   * committed. Returns the new position and sets `bufferClaim` to the claimed range, or returns one of the constants.
   *
   * @throws AeronError MESSAGE_TOO_LONG beyond `maxPayloadLength`.
   */
  tryClaim(length: number, bufferClaim: BufferClaim): number {
    if (!(length >= 0 && length <= this.maxPayloadLength && (length | 0) === length)) {
      throw new AeronError(
        'MESSAGE_TOO_LONG',
        `the length of a claim must be a whole number from 0 to ${this.maxPayloadLength} (the MTU without the header), not ${length}; use offer for longer messages`,
      );
    }
    const frameLength = length + HEADER_LENGTH;
    const termOffset = this.claimFrames(alignFrameLength(frameLength), length);
    if (termOffset < 0) {
      return termOffset;
    }
    this.frames.begin(this.claimedTermBuffer, termOffset, frameLength, this.claimedTermId);
    bufferClaim.wrap(this.claimedTermBuffer, termOffset, frameLength);
    return this.claimedEndPosition;
  }

  /**
   * Adds an address to which the stream is sent; the channel must have `control-mode=manual`. Resolves with the id for
   * `removeDestinationById` when the driver has added it.
   *
   * @throws RegistrationError
   */
  async addDestination(endpointChannel: string): Promise<number> {
    this.checkOpen();
    const correlationId = this.client.asyncAddDestination(this.originalRegistrationId, endpointChannel);
    await this.client.awaitCommand(correlationId);
    return correlationId;
  }

  /** Stops sending to an address. @throws RegistrationError */
  async removeDestination(endpointChannel: string): Promise<void> {
    this.checkOpen();
    await this.client.awaitCommand(this.client.asyncRemoveDestination(this.originalRegistrationId, endpointChannel));
  }

  /** Stops sending to the destination with this id. @throws RegistrationError */
  async removeDestinationById(destinationRegistrationId: number): Promise<void> {
    this.checkOpen();
    await this.client.awaitCommand(
      this.client.asyncRemoveDestinationById(this.originalRegistrationId, destinationRegistrationId),
    );
  }

  /**
   * Adds a destination like `addDestination`, without waiting. Returns the id of the command for
   * `aeron.isCommandActive`. If the driver refuses, the `errorHandler` of the client gets the RegistrationError.
   */
  asyncAddDestination(endpointChannel: string): number {
    this.checkOpen();
    return this.client.asyncAddDestination(this.originalRegistrationId, endpointChannel);
  }

  asyncRemoveDestination(endpointChannel: string): number {
    this.checkOpen();
    return this.client.asyncRemoveDestination(this.originalRegistrationId, endpointChannel);
  }

  asyncRemoveDestinationById(destinationRegistrationId: number): number {
    this.checkOpen();
    return this.client.asyncRemoveDestinationById(this.originalRegistrationId, destinationRegistrationId);
  }

  /**
   * Closes the publication. The stream ends for its subscribers when the last publication that shares the log is
   * closed.
   */
  close(): void {
    if (!this.isClosed) {
      this.client.removePublication(this);
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Returns the name of a constant, such as 'BACK_PRESSURED' for -2; 'NONE' for a position. */
  static errorString(position: number): string {
    if (position >= 0) {
      return 'NONE';
    }
    return STATUS_NAMES[-position - 1] ?? 'UNKNOWN';
  }

  /**
   * Claims `alignedLength` bytes of the log for a message of `length` bytes, and stores the range in the `claimed*`
   * fields. Returns the offset in the term, or one of the constants.
   */
  protected abstract claimFrames(alignedLength: number, length: number): number;

  /** Returns the position limit, and updates the fields that cache it for the current term. */
  protected readLimit(): number {
    const limit = positionVolatile(this.countersValues, this.positionLimitIndex);
    if (this.hint !== undefined) {
      // Without a cached limit, each offer comes here, so that the short paths need no check for a hint.
      this.hint.giveData();
      return limit;
    }
    this.limitWord = limit | 0;
    this.limitOffset = Math.max(0, Math.min(limit - this.termBeginPosition, this.termBufferLength));
    return limit;
  }

  /** Returns the constant for the reason why there is no space at `position`. */
  protected backPressureStatus(position: number, length: number): number {
    if (position + alignFrameLength(length + HEADER_LENGTH) >= this.maxPossiblePosition) {
      return MAX_POSITION_EXCEEDED;
    }
    return this.metaData.getInt32Volatile(LOG_IS_CONNECTED_OFFSET) === 1 ? BACK_PRESSURED : NOT_CONNECTED;
  }

  private offerParts(reservedValueSupplier: ReservedValueSupplier | undefined): number {
    const { length } = this.parts;
    const { maxPayloadLength } = this;
    if (length > this.maxMessageLength) {
      throw new AeronError(
        'MESSAGE_TOO_LONG',
        `a message of ${length} bytes exceeds the maximum of ${this.maxMessageLength}; a longer term-length allows more, up to 16 MiB`,
      );
    }
    const framedLength =
      length <= maxPayloadLength
        ? alignFrameLength(length + HEADER_LENGTH)
        : LogBufferDescriptor.computeFragmentedFrameLength(length, maxPayloadLength);
    const termOffset = this.claimFrames(framedLength, length);
    if (termOffset < 0) {
      return termOffset;
    }
    let flags = BEGIN_FRAG_FLAG;
    let remaining = length;
    let frameOffset = termOffset;
    do {
      const payloadLength = Math.min(remaining, maxPayloadLength);
      remaining -= payloadLength;
      if (remaining === 0) {
        flags |= END_FRAG_FLAG;
      }
      const spaceLeft = termOffset + framedLength - frameOffset;
      this.writeFragment(frameOffset, payloadLength, flags, reservedValueSupplier, spaceLeft);
      flags = 0;
      frameOffset += alignFrameLength(payloadLength + HEADER_LENGTH);
    } while (remaining > 0);
    return this.claimedEndPosition;
  }

  private writeFragment(
    frameOffset: number,
    payloadLength: number,
    flags: number,
    reservedValueSupplier: ReservedValueSupplier | undefined,
    spaceLeft: number,
  ): void {
    const termBuffer = this.claimedTermBuffer;
    const frameLength = payloadLength + HEADER_LENGTH;
    this.frames.begin(termBuffer, frameOffset, frameLength, this.claimedTermId);
    this.parts.copyTo(termBuffer, frameOffset + HEADER_LENGTH, payloadLength);
    FrameDescriptor.putFrameFlags(termBuffer, frameOffset, flags);
    if (reservedValueSupplier !== undefined) {
      this.putReservedValue(reservedValueSupplier, termBuffer, frameOffset, frameLength, spaceLeft);
    }
    publish(termBuffer, frameOffset, frameLength);
  }

  /**
   * Turns the rest of the claim, starting with this frame, into padding: a supplier that throws must not leave a gap in
   * the log.
   */
  private putReservedValue(
    supplier: ReservedValueSupplier,
    termBuffer: AtomicBuffer,
    frameOffset: number,
    frameLength: number,
    spaceLeft: number,
  ): void {
    const termId = this.claimedTermId;
    try {
      DataHeaderFlyweight.putReservedValue(termBuffer, frameOffset, supplier(termBuffer, frameOffset, frameLength));
    } catch (error) {
      this.frames.pad(termBuffer, frameOffset, spaceLeft, termId);
      throw error;
    }
  }

  private checkOpen(): void {
    if (this.isClosed) {
      throw new AeronError('CLOSED', `publication ${this.registrationId} on ${this.channel} is closed`);
    }
  }
}

const STATUS_NAMES = ['NOT_CONNECTED', 'BACK_PRESSURED', 'ADMIN_ACTION', 'CLOSED', 'MAX_POSITION_EXCEEDED'] as const;
