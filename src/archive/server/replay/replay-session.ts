import { type AtomicBuffer, type Checksum, type EpochClock, NULL_POSITION } from '../../../agrona/internal.ts';
import { type ExclusivePublication, Publication } from '../../../client/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import type { Platform } from '../../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../../protocol/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../client/mod.ts';
import type { LimitPosition } from '../recording/recording-session.ts';
import type { RecordingWriter } from '../recording/recording-writer.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import { hasValidChecksum, isFrameLength, SegmentReader } from '../segments/segment-reader.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import type { Session } from '../sessions/session.ts';
import type { WireInteger } from '../wire-integer.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;
const { FRAME_ALIGNMENT } = FrameDescriptor;
const { HDR_TYPE_PAD } = HeaderFlyweight;
/** Indexes of 32-bit words in the header of a frame. */
const SESSION_ID_INDEX = DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET / 4;
const STREAM_ID_INDEX = DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET / 4;

type ReplaySessionState = 'INIT' | 'REPLAY' | 'INACTIVE' | 'DONE';

export interface ReplaySessionParameters {
  readonly platform: Platform;
  readonly clock: EpochClock;
  readonly archiveDir: string;
  readonly sessionId: number;
  readonly correlationId: WireInteger;
  readonly controlSession: ControlSession;
  readonly recording: RecordingSummary;
  readonly publication: ExclusivePublication;
  readonly replayPosition: number;
  readonly replayLength: number;
  /** Position up to which there is data to replay now. */
  readonly stopPosition: number;
  /** The limit that the replay follows; undefined when the stop position does not change. */
  readonly limit: LimitPosition | undefined;
  readonly connectTimeoutMs: number;
  /** A buffer for reading, which all replays share. */
  readonly buffer: AtomicBuffer;
  /** Maximum length of one read, in bytes. */
  readonly fileIoMaxLength: number;
  readonly checksum: Checksum | undefined;
  readonly onRead: (bytes: number, timeNs: number) => void;
  readonly eventLog?: ArchiveEventLog | undefined;
  /** That of the recording, if it is active. */
  readonly writer?: RecordingWriter | undefined;
  readonly onError?: ((recordingId: number, error: unknown) => void) | undefined;
}

/**
 * Replays a part of a recording to a publication: reads a block of frames from the segment file, sets the session and
 * stream id of the publication in each, and offers the whole block. A slow or missing subscriber delays no other
 * session.
 *
 *     INIT, until the file exists and there is a subscriber -> REPLAY -> INACTIVE, the file is closed -> DONE
 *
 * Upstream: `ReplaySession`.
 */
export class ReplaySession implements Session {
  readonly sessionId: number;
  readonly recordingId: number;
  readonly publication: ExclusivePublication;
  private readonly parameters: ReplaySessionParameters;
  private readonly connectDeadlineMs: number;
  private readonly startPosition: number;
  private readonly reader: SegmentReader;
  private readonly buffer: AtomicBuffer;
  private currentState: ReplaySessionState = 'INIT';
  private isAnswered = false;
  private stopPosition: number;
  private replayLimit: number;
  private isAborted = false;
  private isRevoked = false;
  private error: ArchiveError | undefined;

  constructor(parameters: ReplaySessionParameters) {
    const { archiveDir, platform, recording, replayPosition } = parameters;
    this.parameters = parameters;
    this.sessionId = parameters.sessionId;
    this.recordingId = recording.recordingId;
    this.publication = parameters.publication;
    this.buffer = parameters.buffer;
    this.startPosition = recording.startPosition;
    this.reader = new SegmentReader(platform.files, archiveDir, recording, replayPosition, parameters.writer?.sums);
    this.stopPosition = parameters.stopPosition;
    this.replayLimit = replayPosition + parameters.replayLength;
    this.connectDeadlineMs = parameters.clock.epochTimeMs() + parameters.connectTimeoutMs;
  }

  get isDone(): boolean {
    return this.currentState === 'DONE';
  }

  /** The position of the next frame. */
  get position(): number {
    return this.reader.position;
  }

  get state(): string {
    return this.currentState;
  }

  /** Base position of the segment being read. This segment and all later ones are in use. */
  get segmentFileBasePosition(): number {
    return this.reader.segmentBasePosition;
  }

  abort(_reason: string): void {
    this.isAborted = true;
  }

  doWork(): number {
    let workCount = 0;
    if (this.isAborted && this.currentState !== 'DONE') {
      this.end(true, 'replay aborted');
    }
    try {
      if (this.currentState === 'INIT') {
        workCount += this.init();
      }
      if (this.currentState === 'REPLAY') {
        workCount += this.replay();
      }
    } catch (error) {
      this.parameters.onError?.(this.recordingId, error);
      throw this.fail(error);
    } finally {
      if (this.currentState === 'INACTIVE') {
        this.reader.close();
        this.moveTo('DONE');
      }
    }
    return workCount;
  }

  close(): void {
    this.reader.close();
    if (this.isRevoked) {
      this.publication.revoke();
    } else {
      this.publication.close();
    }
  }

  /** Reports to the client the error that ended the replay, if there was one. */
  sendPendingError(): void {
    if (this.error !== undefined) {
      const { controlSession, correlationId } = this.parameters;
      controlSession.sendError(correlationId, this.error.message, this.error.errorCode);
    }
  }

  private init(): number {
    const { clock, controlSession, correlationId, recording } = this.parameters;
    const isLate = clock.epochTimeMs() > this.connectDeadlineMs;
    if (!this.isAnswered) {
      if (!this.reader.open()) {
        if (recording.stopPosition === recording.startPosition) {
          const what = `recording is empty: it starts and ends at position=${recording.startPosition}`;
          throw this.failure(what, ArchiveErrorCode.EMPTY_RECORDING);
        }
        if (recording.stopPosition !== NULL_POSITION) {
          throw this.failure('recording segment file is missing');
        }
        if (isLate) {
          throw this.failure('recording segment file not created');
        }
        return 0;
      }
      const { position } = this.reader;
      if (position > this.startPosition && position !== this.stopPosition && !this.reader.isAtFrame(this.buffer)) {
        throw this.failure(
          `replayPosition=${this.framePosition(0)} does not point to a valid frame`,
          ArchiveErrorCode.INVALID_POSITION,
        );
      }
      controlSession.sendOk(correlationId, this.sessionId);
      this.isAnswered = true;
    }
    if (!this.publication.isConnected) {
      if (isLate) {
        const { channel, streamId } = this.publication;
        throw this.failure(`no connection established for replayChannel=${channel}, replayStreamId=${streamId}`);
      }
      return 0;
    }
    this.moveTo('REPLAY');
    return 1;
  }

  private replay(): number {
    const { publication } = this;
    if (!publication.isConnected) {
      this.end(true, 'publication is not connected');
      return 0;
    }
    if (this.startPosition === this.stopPosition && this.replayLimit === 0) {
      this.end(false, 'empty replay');
      return 0;
    }
    const { limit } = this.parameters;
    if (limit !== undefined && this.reader.position >= this.stopPosition && !this.isExtended(limit)) {
      return 0;
    }
    return publication.availableWindow > 0 ? this.replayBlock() : 0;
  }

  private replayBlock(): number {
    const { buffer, publication } = this;
    const { clock } = this.parameters.platform;
    const startNs = clock.nanoTime();
    const bytesRead = this.read();
    const batchLength = this.prepareBatch(bytesRead);
    const next = batchLength < bytesRead ? buffer.getInt32(batchLength) : 0;
    const paddingLength =
      batchLength + HEADER_LENGTH <= bytesRead && FrameDescriptor.isPaddingFrame(buffer, batchLength) ? next : 0;
    this.parameters.onRead(bytesRead, clock.nanoTime() - startNs);
    let workCount = 0;
    if (batchLength > 0 && this.hasAdvanced(publication.offerBlock(buffer, 0, batchLength), batchLength)) {
      workCount++;
    }
    const isPaddingNext = paddingLength > 0 && this.currentState === 'REPLAY' && (batchLength === 0 || workCount > 0);
    if (isPaddingNext) {
      const termOffset = this.reader.position % publication.termBufferLength;
      if (!isFrameLength(paddingLength, termOffset, publication.termBufferLength)) {
        throw this.failure(
          `padding of ${paddingLength} bytes is longer than its term at position=${this.framePosition(0)}`,
        );
      }
      const alignedLength = FrameDescriptor.alignFrameLength(paddingLength);
      if (this.hasAdvanced(publication.appendPadding(paddingLength - HEADER_LENGTH), alignedLength)) {
        workCount++;
      }
    }
    return workCount;
  }

  /** Prepares all complete data frames up to the first padding frame or the limit, and returns their total length. */
  private prepareBatch(bytesRead: number): number {
    const { buffer, publication } = this;
    const { checksum } = this.parameters;
    const { sessionId, streamId } = publication;
    const words = buffer.i32;
    const limit = Math.min(bytesRead, this.replayLimit - this.reader.position);
    let offset = 0;
    while (offset < limit) {
      const index = offset >>> 2;
      const frameLength = words[index]!;
      const nextOffset = offset + ((frameLength + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT);
      // In a damaged file the length may be anything, even such that the next offset overflows an int32.
      if (frameLength < HEADER_LENGTH || nextOffset < offset) {
        throw this.failure(`unexpected end of recording at position=${this.framePosition(offset)}`);
      }
      if (words[index + 1]! >>> 16 === HDR_TYPE_PAD || nextOffset > bytesRead) {
        break;
      }
      if (checksum !== undefined && !hasValidChecksum(checksum, buffer, offset, nextOffset - offset)) {
        throw this.failure(`CRC checksum mismatch at position=${this.framePosition(offset)}`);
      }
      words[index + SESSION_ID_INDEX] = sessionId;
      words[index + STREAM_ID_INDEX] = streamId;
      offset = nextOffset;
    }
    if (offset === 0 && limit > 0 && !FrameDescriptor.isPaddingFrame(buffer, 0)) {
      throw this.failure(
        `frame of ${words[0]} bytes is incomplete in the ${bytesRead} bytes read at position=${this.framePosition(0)}`,
      );
    }
    return offset;
  }

  private hasAdvanced(result: number, alignedLength: number): boolean {
    if (result > 0) {
      this.reader.advance(alignedLength);
      if (this.reader.position >= this.replayLimit) {
        this.endAtLimit();
      }
      return true;
    }
    if (result === Publication.CLOSED || result === Publication.NOT_CONNECTED) {
      this.end(true, 'stream closed before replay complete');
    }
    return false;
  }

  /**
   * Reads from the replay position into the buffer, neither beyond the term nor beyond the recorded data. Returns the
   * number of bytes.
   */
  private read(): number {
    if (!this.reader.open()) {
      throw this.failure('recording segment not found');
    }
    const available = this.stopPosition - this.reader.position;
    if (available <= 0) {
      return 0;
    }
    const { fileIoMaxLength, recording, writer } = this.parameters;
    // The limit of a replay may come before the end of its recording.
    const recordedEnd = Math.max(this.stopPosition, recording.stopPosition, writer?.writtenPosition ?? 0);
    const length = this.reader.read(this.buffer, Math.min(available, fileIoMaxLength), recordedEnd);
    if (length < HEADER_LENGTH) {
      throw this.failure(`unexpected end of recording at position=${this.framePosition(0)}`);
    }
    return length;
  }

  /** Whether the limit has advanced. Ends the replay when it never will. */
  private isExtended(limit: LimitPosition): boolean {
    const isClosed = limit.isClosed;
    const limitPosition = limit.get();
    const newStopPosition = isClosed ? Math.max(this.stopPosition, limitPosition) : limitPosition;
    if (isClosed) {
      this.replayLimit = Math.min(this.replayLimit, newStopPosition);
    }
    if (this.reader.position >= this.replayLimit) {
      this.endAtLimit();
      return false;
    }
    if (newStopPosition > this.stopPosition) {
      this.stopPosition = newStopPosition;
      return true;
    }
    return false;
  }

  private endAtLimit(): void {
    this.end(false, `position (${this.reader.position}) past limit (${this.replayLimit})`);
  }

  private end(isRevoked: boolean, reason: string): void {
    this.isRevoked ||= isRevoked;
    this.moveTo('INACTIVE', reason);
  }

  private moveTo(newState: ReplaySessionState, reason = ''): void {
    const { currentState: oldState, sessionId, recordingId } = this;
    const event = { oldState, newState, sessionId, recordingId, position: this.reader.position, reason };
    this.parameters.eventLog?.log('REPLAY_SESSION_STATE_CHANGE', event);
    this.currentState = newState;
  }

  private fail(error: unknown): ArchiveError {
    this.error = error instanceof ArchiveError ? error : this.failure((error as Error).message);
    const { sessionId, recordingId } = this;
    const errorMessage = this.error.message;
    this.parameters.eventLog?.log('REPLAY_SESSION_ERROR', { sessionId, recordingId, errorMessage });
    this.end(true, errorMessage);
    return this.error;
  }

  private failure(message: string, errorCode: number = ArchiveErrorCode.GENERIC): ArchiveError {
    return new ArchiveError(
      `${message}, recordingId=${this.recordingId}, replaySessionId=${this.sessionId}, segmentFile=${this.reader.segmentName}`,
      errorCode,
    );
  }

  private framePosition(frameOffset: number): string {
    const { position, segmentBasePosition } = this.reader;
    const framePosition = position + frameOffset;
    return `${framePosition} (segmentFilePosition=${segmentBasePosition}, segmentOffset=${framePosition - segmentBasePosition})`;
  }
}
