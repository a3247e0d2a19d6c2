import { AeronError, type AtomicBuffer, acquireFence } from '../agrona/internal.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
  type LogBuffers,
  positionVolatile,
  TermBlockScanner,
  type TermBuffers,
} from '../protocol/internal.ts';
import { type BlockHandler, ControlledFragmentAction, type RawBlockHandler } from './fragment-handler.ts';

const HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
const { alignFrameLength, END_FRAG_FLAG, FRAME_ALIGNMENT } = FrameDescriptor;
const { HDR_TYPE_PAD } = HeaderFlyweight;
const { PARTITION_COUNT } = LogBufferDescriptor;
const { ABORT, BREAK, COMMIT } = ControlledFragmentAction;

/**
 * Called for each fragment during a poll. The fragment is the `length` bytes from `offset` of `buffer`, which is the
 * log itself: copy what is needed after the call. `header` is reused for the next fragment, too.
 */
export type FragmentHandler = (buffer: AtomicBuffer, offset: number, length: number, header: Header) => void;

/** A `FragmentHandler` that returns how the poll continues. */
export type ControlledFragmentHandler = (
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  header: Header,
) => ControlledFragmentAction;

/** The part of its subscription that an image uses. */
interface ImageSubscription {
  readonly channel: string;
  readonly streamId: number;
  readonly registrationId: number;
  readonly isClosed: boolean;
  rejectImage(correlationId: number, position: number, reason: string): Promise<void>;
  asyncRejectImage(correlationId: number, position: number, reason: string): void;
  close(): void;
}

/** The type of `Image.subscription`: a `Subscription`. Its file, which imports this one, completes the type. */
export interface OwnSubscription extends Pick<ImageSubscription, 'rejectImage' | 'asyncRejectImage'> {}

/** Parameters for creating an image once the driver has announced it. */
export interface ImageParameters {
  readonly subscription: ImageSubscription;
  readonly sessionId: number;
  readonly correlationId: number;
  readonly sourceIdentity: string;
  readonly peer?: string | undefined;
  readonly subscriberPositionId: number;
  readonly countersValues: AtomicBuffer;
  /** The offset of the subscriber position in `countersValues`, in bytes. */
  readonly subscriberPositionOffset: number;
  readonly logBuffers: LogBuffers;
  readonly errorHandler: (error: unknown) => void;
}

/**
 * The stream of one publisher, as a subscription receives it: a log that is read in place, and the position up to which
 * it was read, which tells the driver how much was consumed.
 *
 * Errors thrown by a handler go to the `subscriberErrorHandler` of the client. The fragment counts as consumed.
 */
export class Image {
  readonly subscription: OwnSubscription;
  readonly sessionId: number;
  /** The id of the image in the driver. All subscriptions of a driver have the same one for the same publisher. */
  readonly correlationId: number;
  /** The address of the publisher, such as '127.0.0.1:40123'; 'aeron:ipc' for IPC. */
  readonly sourceIdentity: string;
  /** The publisher's credential, such as 'client:checkout'; undefined for IPC and plain text. */
  readonly peer: string | undefined;
  /** The position from which this subscriber receives the stream. */
  readonly joinPosition: number;
  readonly initialTermId: number;
  /** The length of a term, in bytes. */
  readonly termBufferLength: number;
  readonly positionBitsToShift: number;
  /** The length of the longest frame that the publisher sends, in bytes. */
  readonly mtuLength: number;
  /** The id of the counter that holds the position. */
  readonly subscriberPositionId: number;
  /** Whether it is closed. Only the client changes this. */
  isClosed = false;
  /** The log, which the conductor maps and unmaps. */
  readonly logBuffers: LogBuffers;

  private readonly countersValues: AtomicBuffer;
  /** The offset of the subscriber position in `countersValues`, in bytes and in units of 8 bytes. */
  private readonly positionOffset: number;
  private readonly positionIndex: number;
  private readonly termBuffers: TermBuffers;
  private readonly header: Header;
  private readonly errorHandler: (error: unknown) => void;
  private finalPosition = 0;
  private finalEndOfStreamPosition = LogBufferDescriptor.NO_END_OF_STREAM;
  private wasRevoked = false;

  constructor(parameters: ImageParameters) {
    const { logBuffers } = parameters;
    this.subscription = parameters.subscription as OwnSubscription;
    this.sessionId = parameters.sessionId;
    this.correlationId = parameters.correlationId;
    this.sourceIdentity = parameters.sourceIdentity;
    this.peer = parameters.peer;
    this.subscriberPositionId = parameters.subscriberPositionId;
    this.logBuffers = logBuffers;
    this.countersValues = parameters.countersValues;
    this.positionOffset = parameters.subscriberPositionOffset;
    this.positionIndex = this.positionOffset / 8;
    this.termBuffers = logBuffers.termBuffers;
    this.errorHandler = parameters.errorHandler;
    this.joinPosition = this.countersValues.getInt64Volatile(this.positionOffset);
    this.termBufferLength = logBuffers.termLength;
    this.positionBitsToShift = LogBufferDescriptor.positionBitsToShift(logBuffers.termLength);
    this.initialTermId = LogBufferDescriptor.initialTermId(logBuffers.metaData);
    this.mtuLength = LogBufferDescriptor.mtuLength(logBuffers.metaData);
    this.header = new Header(this.termBuffers[0], this.initialTermId, this.positionBitsToShift, this);
  }

  /** The position up to which the stream was consumed. It remains readable after the image is closed. */
  get position(): number {
    return this.isClosed ? this.finalPosition : positionVolatile(this.countersValues, this.positionIndex);
  }

  /**
   * Moves the position forward, to one that `controlledPeek` returned or to the end of a block.
   *
   * @throws AeronError INVALID_POSITION when it is less than the current one, beyond the current term, or not aligned
   */
  set position(position: number) {
    if (!this.isClosed) {
      this.checkPosition(position);
      this.movePosition(position);
    }
  }

  /** Whether the stream has ended and all of it was consumed. */
  get isEndOfStream(): boolean {
    return this.position >= this.endOfStreamPosition;
  }

  /** The position at which the stream ends; `LogBufferDescriptor.NO_END_OF_STREAM` until it has ended. */
  get endOfStreamPosition(): number {
    return this.isClosed
      ? this.finalEndOfStreamPosition
      : LogBufferDescriptor.endOfStreamPosition(this.logBuffers.metaData);
  }

  /** The number of destinations of a multi-destination subscription that receive the stream; 0 when closed. */
  get activeTransportCount(): number {
    return this.isClosed ? 0 : LogBufferDescriptor.activeTransportCount(this.logBuffers.metaData);
  }

  /** Whether the publisher has revoked the stream. */
  get isPublicationRevoked(): boolean {
    return this.isClosed ? this.wasRevoked : LogBufferDescriptor.isPublicationRevoked(this.logBuffers.metaData);
  }

  /**
   * Passes the next fragments to `handler`: at most `fragmentLimit`, and none beyond the current term. Returns their
   * number.
   */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    if (this.isClosed) {
      return 0;
    }
    return this.pollFragments(
      handler,
      positionVolatile(this.countersValues, this.positionIndex),
      this.termBufferLength,
      fragmentLimit,
    );
  }

  /** @internal Whether a frame is waiting at the position. */
  get hasFrame(): boolean {
    const { position } = this;
    return !this.isClosed && this.activeTermBuffer(position).i32[(position & (this.termBufferLength - 1)) >>> 2]! > 0;
  }

  /** Polls like `poll`, but stops before a fragment that begins at or beyond `limitPosition`. */
  boundedPoll(handler: FragmentHandler, limitPosition: number, fragmentLimit: number): number {
    if (this.isClosed) {
      return 0;
    }
    const position = positionVolatile(this.countersValues, this.positionIndex);
    if (position >= limitPosition) {
      return 0;
    }
    return this.pollFragments(handler, position, this.limitOffset(position, limitPosition), fragmentLimit);
  }

  /** Polls like `poll`. The handler decides after each fragment how to continue. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    if (this.isClosed) {
      return 0;
    }
    const position = positionVolatile(this.countersValues, this.positionIndex);
    return this.pollControlled(handler, position, this.termBufferLength, fragmentLimit);
  }

  /** Polls like `controlledPoll`, but stops before a fragment that begins at or beyond `limitPosition`. */
  boundedControlledPoll(handler: ControlledFragmentHandler, limitPosition: number, fragmentLimit: number): number {
    if (this.isClosed) {
      return 0;
    }
    const position = positionVolatile(this.countersValues, this.positionIndex);
    if (position >= limitPosition) {
      return 0;
    }
    return this.pollControlled(handler, position, this.limitOffset(position, limitPosition), fragmentLimit);
  }

  /**
   * Passes the fragments from `initialPosition` to `limitPosition` to `handler`, and leaves the position as it is.
   * Returns the end of the last whole message, to which `position` may then be set; -1 when closed.
   *
   * @throws AeronError INVALID_POSITION when `initialPosition` is one that `position` cannot be set to
   */
  controlledPeek(initialPosition: number, handler: ControlledFragmentHandler, limitPosition: number): number {
    if (this.isClosed) {
      return -1;
    }
    this.checkPosition(initialPosition);
    if (initialPosition >= limitPosition) {
      return initialPosition;
    }
    const termBuffer = this.activeTermBuffer(initialPosition);
    const header = this.header;
    header.buffer = termBuffer;
    const limitOffset = this.limitOffset(initialPosition, limitPosition);
    const initialOffset = initialPosition & (this.termBufferLength - 1);
    let offset = initialOffset;
    let resultingOffset = initialOffset;
    try {
      while (offset < limitOffset && !this.isClosed) {
        const frameLength = FrameDescriptor.frameLengthVolatile(termBuffer, offset);
        if (frameLength <= 0) {
          break;
        }
        const frameOffset = offset;
        offset += FrameDescriptor.alignFrameLength(frameLength);
        if (FrameDescriptor.isPaddingFrame(termBuffer, frameOffset)) {
          resultingOffset = offset;
          continue;
        }
        header.offset = frameOffset;
        const action = handler(termBuffer, frameOffset + HEADER_LENGTH, frameLength - HEADER_LENGTH, header);
        if (action === ABORT) {
          break;
        }
        if ((FrameDescriptor.frameFlags(termBuffer, frameOffset) & END_FRAG_FLAG) !== 0) {
          resultingOffset = offset;
        }
        if (action === BREAK) {
          break;
        }
      }
    } catch (error) {
      this.errorHandler(error);
    }
    return initialPosition + (resultingOffset - initialOffset);
  }

  /**
   * Passes the next whole frames with their headers to `handler` as one block: at most `blockLengthLimit` bytes, and
   * none beyond the current term. Padding comes as a block of its own, whose content after the header has no meaning.
   * Returns the number of bytes consumed.
   */
  blockPoll(handler: BlockHandler, blockLengthLimit: number): number {
    if (this.isClosed) {
      return 0;
    }
    const position = this.position;
    const termBuffer = this.activeTermBuffer(position);
    const offset = position & (this.termBufferLength - 1);
    const limitOffset = Math.min(offset + blockLengthLimit, this.termBufferLength);
    const length = TermBlockScanner.scan(termBuffer, offset, limitOffset) - offset;
    if (length > 0) {
      const termId = FrameDescriptor.frameTermId(termBuffer, offset);
      try {
        handler(termBuffer, offset, length, this.sessionId, termId);
      } catch (error) {
        this.errorHandler(error);
      }
      this.movePosition(position + length);
    }
    return length;
  }

  /** Polls like `blockPoll`. The handler also gets the place of the block in the log file. */
  rawPoll(handler: RawBlockHandler, blockLengthLimit: number): number {
    const { path, termLength } = this.logBuffers;
    const partition = LogBufferDescriptor.indexByPosition(this.position, this.positionBitsToShift);
    const termFileOffset = partition * termLength;
    return this.blockPoll((buffer, offset, length, sessionId, termId) => {
      handler(path, termFileOffset + offset, buffer, offset, length, sessionId, termId);
    }, blockLengthLimit);
  }

  /**
   * Rejects the stream. The driver sends the reason to the publisher and closes the image. It accepts the publisher
   * again only after its image liveness timeout.
   *
   * @throws RegistrationError; AeronError NOT_SUPPORTED for a spy
   */
  reject(reason: string): Promise<void> {
    return this.subscription.rejectImage(this.correlationId, this.position, reason);
  }

  /**
   * Rejects the stream like `reject`, without waiting. If the driver refuses, the `errorHandler` of the client is
   * called.
   */
  asyncReject(reason: string): void {
    this.subscription.asyncRejectImage(this.correlationId, this.position, reason);
  }

  /** Closes the image, which keeps its last position; called by the conductor. */
  close(): void {
    this.finalPosition = this.position;
    this.finalEndOfStreamPosition = this.endOfStreamPosition;
    this.wasRevoked = this.isPublicationRevoked;
    this.isClosed = true;
  }

  private pollFragments(
    handler: FragmentHandler,
    initialPosition: number,
    limitOffset: number,
    fragmentLimit: number,
  ): number {
    const termBuffer = this.activeTermBuffer(initialPosition);
    const header = this.header;
    header.buffer = termBuffer;
    const initialOffset = initialPosition & (this.termBufferLength - 1);
    let offset = initialOffset;
    let fragments = 0;
    try {
      while (fragments < fragmentLimit && offset < limitOffset && !this.isClosed) {
        // A handler may close the client, which replaces the buffer's view by an empty one. So the view is read again
        // for each fragment.
        const words = termBuffer.i32;
        const frameLength = words[offset >>> 2]!;
        acquireFence();
        // An unmapped log has an empty view, so that even the length is undefined.
        if (!(frameLength > 0)) {
          break;
        }
        const frameOffset = offset;
        offset += (frameLength + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT;
        if (words[(frameOffset >>> 2) + 1]! >>> 16 !== HDR_TYPE_PAD) {
          fragments++;
          header.offset = frameOffset;
          handler(termBuffer, frameOffset + HEADER_LENGTH, frameLength - HEADER_LENGTH, header);
        }
      }
    } catch (error) {
      this.errorHandler(error);
    } finally {
      if (offset > initialOffset) {
        this.movePosition(initialPosition + (offset - initialOffset));
      }
    }
    return fragments;
  }

  private pollControlled(
    handler: ControlledFragmentHandler,
    initialPosition: number,
    limitOffset: number,
    fragmentLimit: number,
  ): number {
    const termBuffer = this.activeTermBuffer(initialPosition);
    const header = this.header;
    header.buffer = termBuffer;
    const initialOffset = initialPosition & (this.termBufferLength - 1);
    let offset = initialOffset;
    let committedOffset = initialOffset;
    let fragments = 0;
    try {
      while (fragments < fragmentLimit && offset < limitOffset && !this.isClosed) {
        const words = termBuffer.i32;
        const frameLength = words[offset >>> 2]!;
        acquireFence();
        if (!(frameLength > 0)) {
          break;
        }
        const frameOffset = offset;
        offset += (frameLength + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT;
        if (words[(frameOffset >>> 2) + 1]! >>> 16 === HDR_TYPE_PAD) {
          continue;
        }
        fragments++;
        header.offset = frameOffset;
        const action = handler(termBuffer, frameOffset + HEADER_LENGTH, frameLength - HEADER_LENGTH, header);
        if (action === ABORT) {
          fragments--;
          offset = frameOffset;
          break;
        }
        if (action === BREAK) {
          break;
        }
        if (action === COMMIT) {
          committedOffset = offset;
          this.movePosition(initialPosition + (offset - initialOffset));
        }
      }
    } catch (error) {
      this.errorHandler(error);
    } finally {
      if (offset > committedOffset) {
        this.movePosition(initialPosition + (offset - initialOffset));
      }
    }
    return fragments;
  }

  private movePosition(position: number): void {
    if (!this.isClosed) {
      this.countersValues.putInt64Release(this.positionOffset, position);
    }
  }

  private activeTermBuffer(position: number): AtomicBuffer {
    return this.termBuffers[Math.floor(position / this.termBufferLength) % PARTITION_COUNT]!;
  }

  /** The offset in the term of `position` at which a poll up to `limitPosition` has to stop. */
  private limitOffset(position: number, limitPosition: number): number {
    const offset = position & (this.termBufferLength - 1);
    return Math.min(this.termBufferLength, offset + (limitPosition - position));
  }

  private checkPosition(position: number): void {
    const current = this.position;
    const termEnd = current - (current % this.termBufferLength) + this.termBufferLength;
    if (!(position >= current && position <= termEnd) || position % FRAME_ALIGNMENT !== 0) {
      throw new AeronError(
        'INVALID_POSITION',
        `position ${position} must be a multiple of ${FRAME_ALIGNMENT} from ${current} to ${termEnd}, the end of the term`,
      );
    }
  }
}

/**
 * The header of the fragment, or of the assembled message, that a handler gets. An image has one object for all of its
 * fragments: read what is needed during the call, and do not keep the object.
 */
export class Header {
  /** The buffer that contains the frame. */
  buffer: AtomicBuffer;
  /** The offset of the frame in `buffer`, in bytes. */
  offset = 0;
  initialTermId: number;
  positionBitsToShift: number;
  /** The image from which the fragment comes; undefined for a header that a program has made itself. */
  image: Image | undefined;
  /**
   * The number of bytes that the fragments of an assembled message take in the log; undefined for a single fragment.
   */
  fragmentedFrameLength: number | undefined = undefined;

  constructor(buffer: AtomicBuffer, initialTermId: number, positionBitsToShift: number, image?: Image) {
    this.buffer = buffer;
    this.initialTermId = initialTermId;
    this.positionBitsToShift = positionBitsToShift;
    this.image = image;
  }

  /** The position of the stream after this fragment or message. */
  get position(): number {
    return LogBufferDescriptor.computePosition(
      this.termId,
      this.nextTermOffset,
      this.positionBitsToShift,
      this.initialTermId,
    );
  }

  /** The length of header and payload in bytes, without the padding after them. */
  get frameLength(): number {
    return this.buffer.getInt32(this.offset);
  }

  get sessionId(): number {
    return this.buffer.getInt32(this.offset + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET);
  }

  get streamId(): number {
    return this.buffer.getInt32(this.offset + DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET);
  }

  get termId(): number {
    return this.buffer.getInt32(this.offset + DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
  }

  /** The offset in its term at which the frame begins; for an assembled message, its first frame. */
  get termOffset(): number {
    return this.buffer.getInt32(this.offset + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET);
  }

  /** The offset in the term at which the next frame begins. */
  get nextTermOffset(): number {
    return alignFrameLength(this.termOffset + (this.fragmentedFrameLength ?? this.frameLength));
  }

  /** The type of the frame: always `HeaderFlyweight.HDR_TYPE_DATA`, because handlers get no padding. */
  get type(): number {
    return this.buffer.getUint16(this.offset + HeaderFlyweight.TYPE_FIELD_OFFSET);
  }

  /** `FrameDescriptor.BEGIN_FRAG_FLAG`, `END_FRAG_FLAG`, or both; the other bits are the application's. */
  get flags(): number {
    return this.buffer.getUint8(this.offset + HeaderFlyweight.FLAGS_FIELD_OFFSET);
  }

  /** The value that the publisher's `ReservedValueSupplier` returned; 0n without one. */
  get reservedValue(): bigint {
    return this.buffer.getBigInt64(this.offset + DataHeaderFlyweight.RESERVED_VALUE_OFFSET);
  }
}
