import { AtomicBuffer, type AtomicCounter, NULL_VALUE } from '../../../agrona/internal.ts';
import type { Clock, Memory, Platform, SocketAddress } from '../../../platform/mod.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  HeaderFlyweight,
  LogBufferDescriptor,
  RttMeasurementFlyweight,
  SetupFlyweight,
  TermScanner,
} from '../../../protocol/internal.ts';
import type { PublicationParams } from '../../channel/publication-params.ts';
import type { RawLog } from '../../logs/raw-log.ts';
import { DatagramBatch } from '../../media/datagram-batch.ts';
import type { DestinationSender } from '../../media/multi-snd-destination.ts';
import type { SendChannelEndpoint } from '../../media/send-channel-endpoint.ts';
import type { StreamPaths } from './stream-paths.ts';

const SIZE_OF_LONG = 8;
const FRAME_BUFFER_LENGTH = 64;

/**
 * Buffers that all publications share, since they send one after the other: memory for frames that are not in a log
 * (setup, heartbeat, RTT measurement), and the batch in which datagrams are collected.
 *
 * Upstream: `io.aeron.driver.NetworkPublicationThreadLocals`.
 */
export class TransmitBuffers {
  /** The memory in which a frame is encoded, from offset 0. */
  readonly frameBuffer: AtomicBuffer;
  readonly batch: DatagramBatch;
  private readonly memory: Memory;

  /** @param maxMessagesPerSend the maximum number of datagrams of a publication that are sent in one call */
  constructor(platform: Platform, maxMessagesPerSend: number) {
    this.memory = platform.allocate(FRAME_BUFFER_LENGTH);
    this.frameBuffer = AtomicBuffer.over(this.memory);
    this.batch = new DatagramBatch(this.memory, maxMessagesPerSend);
  }

  /** Returns the batch with the frame of `length` bytes at the start of `frameBuffer`. */
  frameBatch(length: number): DatagramBatch {
    this.batch.memory = this.memory;
    this.batch.clear();
    this.batch.add(0, length);
    return this.batch;
  }
}

/** Parameters for creating a transmitter. */
export interface PublicationTransmitterOptions {
  readonly params: PublicationParams;
  readonly streamId: number;
  readonly channelEndpoint: SendChannelEndpoint;
  readonly rawLog: RawLog;
  readonly buffers: TransmitBuffers;
  readonly shortSends: AtomicCounter;
  readonly clock: Clock;
}

/**
 * Transmits one publication: its log, in batches of datagrams and without copying, and the frames that are not in the
 * log. `StreamSender` decides what is sent, and when.
 */
export class PublicationTransmitter {
  /** Whether the last call sent nothing because the next frame did not fit into the window. */
  isWindowTooShort = false;
  /** With it, the log passes through that on its way to the endpoint. */
  paths: StreamPaths | undefined = undefined;
  private readonly params: PublicationParams;
  private readonly streamId: number;
  private readonly channelEndpoint: SendChannelEndpoint;
  private readonly rawLog: RawLog;
  private readonly buffers: TransmitBuffers;
  private readonly shortSends: AtomicCounter;
  private readonly clock: Clock;
  private readonly positionBitsToShift: number;
  /** The offset of the timestamp in the first frame of a datagram, or -1 when there is none. */
  private readonly timestampOffset: number;
  /** The destination of a response publication: the receiver that has requested a setup. */
  private responseAddress: SocketAddress | undefined;

  constructor(options: PublicationTransmitterOptions) {
    const { udpChannel } = options.channelEndpoint;
    this.params = options.params;
    this.streamId = options.streamId;
    this.channelEndpoint = options.channelEndpoint;
    this.rawLog = options.rawLog;
    this.buffers = options.buffers;
    this.shortSends = options.shortSends;
    this.clock = options.clock;
    this.positionBitsToShift = LogBufferDescriptor.positionBitsToShift(options.rawLog.termLength);
    this.timestampOffset = udpChannel.isChannelSendTimestampEnabled
      ? DataHeaderFlyweight.HEADER_LENGTH + udpChannel.channelSendTimestampOffset
      : NULL_VALUE;
  }

  /** Called when a receiver has requested a setup. A response publication sends to its address from now on. */
  onSetupRequested(source: SocketAddress): void {
    if (this.params.isResponse) {
      this.responseAddress = source;
    }
  }

  /** Returns the unicast destination from which feedback has come; undefined if there is none. */
  receiverAt(source: SocketAddress): SocketAddress | undefined {
    if (!this.params.isResponse) {
      return this.channelEndpoint.receiverAt(source);
    }
    return this.responseAddress?.equals(source) ? this.responseAddress : undefined;
  }

  /**
   * Sends one batch of the log, starting at `position`: whole frames of one term, in datagrams of at most the MTU, and
   * no more than `window` bytes in all. Returns the number of bytes of the stream that were sent, including padding; 0
   * when there is nothing to send, or the first frame is longer than the window (`isWindowTooShort`).
   * @param to the only destination to send to
   */
  sendLog(position: number, window: number, to?: SocketAddress): number {
    const index = LogBufferDescriptor.indexByPosition(position, this.positionBitsToShift);
    const termOffset = LogBufferDescriptor.computeTermOffsetFromPosition(position, this.rawLog.termLength);
    const end = this.fillBatch(index, termOffset, window);
    const { batch } = this.buffers;
    if (batch.count === 0) {
      return 0;
    }
    const via = this.paths ?? this.channelEndpoint;
    const sent = to === undefined ? this.sendBatch(batch, via) : via.sendBatchTo(batch, to, 0);
    if (sent === batch.count) {
      return end - termOffset;
    }
    this.shortSends.increment();
    return batch.offsets[sent]! - batch.offsets[0]!;
  }

  /** Retransmits `length` bytes from `position`, in as many batches as necessary. Returns the number of bytes sent. */
  resendLog(position: number, length: number, to?: SocketAddress): number {
    let sent = 0;
    while (sent < length) {
      const bytes = this.sendLog(position + sent, length - sent, to);
      if (bytes === 0) {
        break;
      }
      sent += bytes;
    }
    return sent;
  }

  /** Whether a frame of this stream starts there. A NAK may contain any offset. */
  isFrameAt(termId: number, termOffset: number): boolean {
    const index = LogBufferDescriptor.indexByTerm(this.params.initialTermId, termId);
    const termBuffer = this.rawLog.termBuffers[index]!;
    return (
      FrameDescriptor.frameTermId(termBuffer, termOffset) === termId &&
      DataHeaderFlyweight.termOffset(termBuffer, termOffset) === termOffset &&
      FrameDescriptor.frameSessionId(termBuffer, termOffset) === this.params.sessionId
    );
  }

  /** Sends a setup frame with the parameters of the stream, which continues at `position`. */
  sendSetup(position: number): void {
    const { params } = this;
    const isResponseSetup = !params.isResponse && params.responseCorrelationId !== NULL_VALUE;
    SetupFlyweight.encode(
      this.buffers.frameBuffer,
      0,
      (isResponseSetup ? SetupFlyweight.SEND_RESPONSE_SETUP_FLAG : 0) |
        (this.channelEndpoint.udpChannel.hasGroupSemantics ? SetupFlyweight.GROUP_FLAG : 0),
      LogBufferDescriptor.computeTermOffsetFromPosition(position, this.rawLog.termLength),
      params.sessionId,
      this.streamId,
      params.initialTermId,
      this.termIdAt(position),
      this.rawLog.termLength,
      params.mtuLength,
      this.channelEndpoint.multicastTtl,
    );
    this.sendFrame(SetupFlyweight.HEADER_LENGTH);
  }

  /**
   * Sends a heartbeat with the position of the stream; `flags` tells whether the stream ends there. Returns the number
   * of bytes sent.
   */
  sendHeartbeat(position: number, flags: number): number {
    DataHeaderFlyweight.encode(
      this.buffers.frameBuffer,
      0,
      0,
      flags,
      HeaderFlyweight.HDR_TYPE_DATA,
      LogBufferDescriptor.computeTermOffsetFromPosition(position, this.rawLog.termLength),
      this.params.sessionId,
      this.streamId,
      this.termIdAt(position),
    );
    return this.sendFrame(DataHeaderFlyweight.HEADER_LENGTH);
  }

  /** Replies to the RTT measurement of a receiver. */
  sendRttReply(echoTimestampNs: bigint, receiverId: bigint): void {
    this.sendRttMeasurement(0, echoTimestampNs, receiverId);
  }

  /** Asks all receivers to echo the current time. */
  sendRttRequest(): void {
    this.sendRttMeasurement(RttMeasurementFlyweight.REPLY_FLAG, BigInt(this.clock.nanoTime()), 0n);
  }

  private sendRttMeasurement(flags: number, echoTimestampNs: bigint, receiverId: bigint): void {
    RttMeasurementFlyweight.encode(
      this.buffers.frameBuffer,
      0,
      flags,
      this.params.sessionId,
      this.streamId,
      echoTimestampNs,
      0n,
      receiverId,
    );
    this.sendFrame(RttMeasurementFlyweight.HEADER_LENGTH);
  }

  /** Returns the term offset after the batch, including padding at its end. */
  private fillBatch(index: number, termOffset: number, window: number): number {
    const { batch } = this.buffers;
    const { termLength, memory, termBuffers } = this.rawLog;
    const { mtuLength } = this.params;
    const termBuffer = termBuffers[index]!;
    const termBase = index * termLength;
    const windowEnd = termOffset + window;
    let offset = termOffset;
    batch.memory = memory;
    batch.clear();
    this.isWindowTooShort = false;
    while (batch.count < batch.capacity && offset < windowEnd && offset < termLength) {
      const scanLimit = Math.min(windowEnd - offset, mtuLength);
      const available = TermScanner.scanForAvailability(termBuffer, offset, scanLimit);
      if (available <= 0) {
        this.isWindowTooShort = available < 0 && batch.count === 0;
        break;
      }
      if (this.timestampOffset !== NULL_VALUE) {
        this.applyTimestamp(termBuffer, offset);
      }
      batch.add(termBase + offset, available);
      offset += available + TermScanner.padding();
    }
    return offset;
  }

  private applyTimestamp(termBuffer: AtomicBuffer, offset: number): void {
    const isFirstFragment = (FrameDescriptor.frameFlags(termBuffer, offset) & FrameDescriptor.BEGIN_FRAG_FLAG) !== 0;
    if (
      isFirstFragment &&
      !FrameDescriptor.isPaddingFrame(termBuffer, offset) &&
      this.timestampOffset + SIZE_OF_LONG <= HeaderFlyweight.frameLength(termBuffer, offset)
    ) {
      termBuffer.putBigInt64(offset + this.timestampOffset, this.clock.epochTimeNs());
    }
  }

  /** Sends the frame of `length` bytes at the start of the shared frame buffer. Returns the bytes sent. */
  private sendFrame(length: number): number {
    if (this.sendBatch(this.buffers.frameBatch(length)) === 1) {
      return length;
    }
    this.shortSends.increment();
    return 0;
  }

  private sendBatch(batch: DatagramBatch, via: DestinationSender = this.channelEndpoint): number {
    if (!this.params.isResponse) {
      return this.channelEndpoint.send(batch, undefined, via);
    }
    return this.responseAddress === undefined ? 0 : via.sendBatchTo(batch, this.responseAddress, 0);
  }

  termIdAt(position: number): number {
    return LogBufferDescriptor.computeTermIdFromPosition(position, this.positionBitsToShift, this.params.initialTermId);
  }
}
