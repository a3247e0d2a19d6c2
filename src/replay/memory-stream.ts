import { AtomicBuffer, KIB, MIB, rethrowingErrorHandler } from '../agrona/internal.ts';
import { ExclusivePublication, Image } from '../client/internal.ts';
import { DataHeaderFlyweight, LogBufferDescriptor, LogBuffers } from '../protocol/internal.ts';

const PAGE_SIZE = 4096;
const MAX_FRAME_OVERHEAD = 64;
const LIMIT_OFFSET = 0;
const POSITION_OFFSET = 128;
/**
 * glibc maps a block of this length afresh, so only its used pages are resident, and unmaps it when it is freed. A shorter one is
 * cleared in full and then stays in the arena of its thread, which would cost a member 24 MiB for each arena that a copy has used.
 */
const ALWAYS_MAPPED_LENGTH = 32 * MIB;

export interface MemoryStreamOptions {
  /** The length of a term, in bytes. A message can be at most an eighth of it long. */
  readonly termLength: number;
  readonly initialTermId: number;
  readonly streamId: number;
  /** The initial position of the stream. */
  readonly position: number;
}

/** A stream in the memory of this thread, with one publication and one image, which needs no media driver. */
export class MemoryStream {
  static readonly SESSION_ID = 1;
  readonly publication: ExclusivePublication;
  readonly image: Image;
  readonly #log: LogBuffers;
  readonly #counters = AtomicBuffer.allocate(256);
  #cleanPosition: number;

  /** @param errorHandler receives errors thrown by the handlers of the image */
  constructor(options: MemoryStreamOptions, errorHandler: (error: unknown) => void) {
    const { termLength, streamId, position } = options;
    this.#log = createLog(options);
    this.#cleanPosition = position;
    this.#counters.putInt64(POSITION_OFFSET, position);
    this.#counters.putInt64(LIMIT_OFFSET, position + termLength);
    const common = { sessionId: MemoryStream.SESSION_ID, countersValues: this.#counters, logBuffers: this.#log };
    this.publication = new ExclusivePublication({
      ...common,
      client: { removePublication: () => {} } as never,
      channel: 'aeron:ipc',
      streamId,
      registrationId: 1,
      originalRegistrationId: 1,
      positionLimitId: 0,
      channelStatusId: -1,
      positionLimitOffset: LIMIT_OFFSET,
    });
    this.image = new Image({
      ...common,
      subscription: { channel: 'aeron:ipc', streamId, registrationId: 2, isClosed: false, close: () => {} } as never,
      correlationId: 1,
      sourceIdentity: 'aeron:ipc',
      subscriberPositionId: 1,
      subscriberPositionOffset: POSITION_OFFSET,
      errorHandler,
    });
  }

  /** Whether the publication can send without back pressure. */
  get hasRoom(): boolean {
    return this.publication.availableWindow > 0;
  }

  /** Returns the space that the image has consumed to the publication. */
  release(): void {
    const { position, termBufferLength } = this.image;
    while (this.#cleanPosition < position) {
      const offset = this.#cleanPosition % termBufferLength;
      const length = Math.min(position - this.#cleanPosition, termBufferLength - offset);
      const term = Math.floor(this.#cleanPosition / termBufferLength) % LogBufferDescriptor.PARTITION_COUNT;
      this.#log.termBuffers[term]!.u8.fill(0, offset, offset + length);
      this.#cleanPosition += length;
    }
    this.#counters.putInt64(LIMIT_OFFSET, position + termBufferLength);
  }

  /** Ends the stream at the current position of the publication. */
  end(): void {
    LogBufferDescriptor.putEndOfStreamPosition(this.#log.metaData, this.publication.position);
  }
}

/** Returns an image that delivers these messages, and then ends. */
export function imageOf(messages: readonly Uint8Array[]): Image {
  // A message may take an eighth of a term. All fit into one term, so no offer fails.
  const longest = messages.reduce((max, { length }) => Math.max(max, length), 0);
  const needed = messages.reduce((sum, { length }) => sum + 1.1 * length + MAX_FRAME_OVERHEAD, 8 * longest);
  const termLength = Math.max(64 * KIB, 2 ** Math.ceil(Math.log2(needed)));
  const stream = new MemoryStream({ termLength, initialTermId: 0, streamId: 1, position: 0 }, rethrowingErrorHandler);
  const buffer = AtomicBuffer.allocate(longest);
  for (const message of messages) {
    buffer.u8.set(message);
    stream.publication.offer(buffer, 0, message.length);
  }
  stream.end();
  return stream.image;
}

function createLog({ termLength, initialTermId, streamId, position }: MemoryStreamOptions): LogBuffers {
  const length = LogBufferDescriptor.computeLogLength(termLength, PAGE_SIZE);
  const arrayBuffer = new ArrayBuffer(length < MIB ? length : Math.max(length, ALWAYS_MAPPED_LENGTH));
  const memory = {
    arrayBuffer,
    byteOffset: 0,
    length,
    address: 0,
    path: 'memory',
    sync: () => {},
    unmap: () => {},
    populate: () => {},
  };
  const metaData = AtomicBuffer.over(memory, length - LogBufferDescriptor.LOG_META_DATA_LENGTH);
  metaData.putInt32(LogBufferDescriptor.LOG_TERM_LENGTH_OFFSET, termLength);
  metaData.putInt32(LogBufferDescriptor.LOG_PAGE_SIZE_OFFSET, PAGE_SIZE);
  metaData.putInt32(LogBufferDescriptor.LOG_INITIAL_TERM_ID_OFFSET, initialTermId);
  metaData.putInt32(LogBufferDescriptor.LOG_MTU_LENGTH_OFFSET, 1408);
  const termId = (initialTermId + Math.floor(position / termLength)) | 0;
  const header = DataHeaderFlyweight.createDefaultHeader(MemoryStream.SESSION_ID, streamId, termId);
  LogBufferDescriptor.storeDefaultFrameHeader(metaData, header);
  LogBufferDescriptor.initialiseTails(metaData, initialTermId, termId, position % termLength);
  LogBufferDescriptor.putEndOfStreamPosition(metaData, LogBufferDescriptor.NO_END_OF_STREAM);
  LogBufferDescriptor.putIsConnected(metaData, true);
  return new LogBuffers({} as never, memory.path, memory);
}
