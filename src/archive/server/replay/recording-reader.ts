import { AeronError, AtomicBuffer, NULL_POSITION, rethrowingErrorHandler } from '../../../agrona/internal.ts';
import type { FileSystem, Platform } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../../protocol/internal.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { isFrameLength, isHeaderOf, SegmentReader } from '../segments/segment-reader.ts';
import { PART_LENGTH } from '../segments/segment-sums.ts';
import { confirmDamage } from './confirm-damage.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const NULL_LENGTH = -1;
const CHUNK_LENGTH = 1024 * 1024;
/** No MTU is longer. The last frame that is read may end this far beyond the limit. */
const MAX_FRAME_LENGTH = 64 * 1024;

/**
 * Called for one frame, with `length` bytes of payload at `offset` of `buffer`. The payload of a padding frame may lie
 * beyond the buffer.
 */
export type RecordedFrameHandler = (
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  frameType: number,
  flags: number,
  reservedValue: bigint,
) => void;

/** What a reader needs to compare the data with the hashes beside the segments. */
interface Verification {
  readonly platform: Platform;
  /** Receives the error for each damaged part, which is then read anyway. By default, the error is thrown. */
  readonly onDamage?: (error: AeronError) => void;
}

/**
 * Reads the frames of a recording one by one, for tools. Upstream: `io.aeron.archive.RecordingReader`.
 */
export class RecordingReader {
  private readonly segments: SegmentReader;
  private readonly limit: number;
  private readonly termLength: number;
  private readonly buffer: AtomicBuffer;
  private readonly verifyPart: ((position: number) => void) | undefined;
  /** The position up to which the data was compared with its hashes. */
  private verifiedEnd = 0;
  private bufferPosition = 0;
  private bufferLength = 0;
  private done = false;

  /**
   * @param position -1 for the start position
   * @param length in bytes; -1 for everything up to the stop position, or up to the last recorded frame of an active
   * recording
   * @param verification with it, each 64 KiB part is compared with its hash before a frame of it is passed on
   * @throws AeronError INVALID_POSITION when no frame starts there, MISSING_SEGMENT, DAMAGED_RECORDING; PlatformError
   */
  constructor(
    files: FileSystem,
    archiveDir: string,
    recording: RecordingSummary,
    position: number = NULL_POSITION,
    length: number = NULL_LENGTH,
    verification?: Verification,
  ) {
    const { startPosition, stopPosition } = recording;
    const from = position === NULL_POSITION ? startPosition : position;
    const end = stopPosition === NULL_POSITION ? Number.MAX_SAFE_INTEGER : stopPosition;
    this.limit = length === NULL_LENGTH ? end : Math.min(end, from + length);
    if (from < startPosition || this.limit < from) {
      throw new AeronError(
        'INVALID_POSITION',
        `position ${from} is not between ${startPosition} and ${end}, the positions of recording ${recording.recordingId}`,
      );
    }
    this.buffer = AtomicBuffer.allocate(Math.min(CHUNK_LENGTH, this.limit - from + MAX_FRAME_LENGTH));
    this.termLength = recording.termBufferLength;
    this.segments = new SegmentReader(files, archiveDir, recording, from);
    this.verifyPart = verification && verifier(this.segments, archiveDir, recording, verification);
    this.done = from === this.limit;
    if (!this.done && !this.segments.open()) {
      throw new AeronError('MISSING_SEGMENT', `failed to open recording segment file ${this.segments.segmentName}`);
    }
    try {
      if (
        !this.done &&
        from > startPosition &&
        !(this.load(HEADER_LENGTH) && isHeaderOf(recording, this.buffer, from))
      ) {
        throw new AeronError('INVALID_POSITION', `${from} position not aligned to valid fragment`);
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Position of the next frame. */
  get replayPosition(): number {
    return this.segments.position;
  }

  /** Whether the end has been reached. */
  get isDone(): boolean {
    return this.done;
  }

  /**
   * Calls `handler` for up to `fragmentLimit` frames and returns their number.
   * @throws AeronError MISSING_SEGMENT, DAMAGED_RECORDING; PlatformError
   */
  poll(handler: RecordedFrameHandler, fragmentLimit: number): number {
    let fragments = 0;
    while (!this.done && fragments < fragmentLimit) {
      const frameLength = this.load(HEADER_LENGTH) ? FrameDescriptor.frameLength(this.buffer, this.frameOffset) : 0;
      if (!isFrameLength(frameLength, this.termOffset, this.termLength)) {
        this.finish();
        break;
      }
      const aligned = FrameDescriptor.alignFrameLength(frameLength);
      if (!FrameDescriptor.isPaddingFrame(this.buffer, this.frameOffset) && !this.load(aligned)) {
        this.finish();
        break;
      }
      const { buffer, frameOffset } = this;
      handler(
        buffer,
        frameOffset + HEADER_LENGTH,
        frameLength - HEADER_LENGTH,
        FrameDescriptor.frameType(buffer, frameOffset),
        FrameDescriptor.frameFlags(buffer, frameOffset),
        DataHeaderFlyweight.reservedValue(buffer, frameOffset),
      );
      this.segments.advance(aligned);
      fragments++;
      if (this.segments.position >= this.limit) {
        this.finish();
      }
    }
    return fragments;
  }

  /** Offset of the next frame in its term, which upstream's tool calls the offset. */
  get termOffset(): number {
    return this.segments.position % this.termLength;
  }

  close(): void {
    this.segments.close();
  }

  private get frameOffset(): number {
    return this.segments.position - this.bufferPosition;
  }

  private finish(): void {
    this.done = true;
    this.close();
  }

  /** Loads the next `length` bytes into the buffer; returns false when there are fewer. */
  private load(length: number): boolean {
    const { position } = this.segments;
    const loadedEnd = this.bufferPosition + this.bufferLength;
    if (position < this.bufferPosition || position + length > loadedEnd) {
      this.bufferPosition = position;
      this.bufferLength = this.segments.read(this.buffer, this.buffer.capacity);
    }
    while (this.verifyPart !== undefined && this.verifiedEnd < position + length) {
      const next = Math.max(position, this.verifiedEnd);
      this.verifyPart(next);
      this.verifiedEnd = next - (next % PART_LENGTH) + PART_LENGTH;
    }
    return position + length <= this.bufferPosition + this.bufferLength;
  }
}

function verifier(
  segments: SegmentReader,
  archiveDir: string,
  recording: RecordingSummary,
  { platform, onDamage = rethrowingErrorHandler }: Verification,
): (position: number) => void {
  return (position) => {
    const damage = segments.findMismatch(position) && confirmDamage(platform, archiveDir, recording, position);
    if (damage !== undefined) {
      onDamage(damage);
    }
  };
}
