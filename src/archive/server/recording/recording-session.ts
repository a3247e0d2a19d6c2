import { AeronError, type AtomicBuffer, type ErrorHandler } from '../../../agrona/internal.ts';
import type { Aeron, BlockHandler, Counter, Image } from '../../../client/internal.ts';
import type { ArchiveEventLog } from '../../../events/mod.ts';
import { PlatformError } from '../../../platform/mod.ts';
import { ArchiveErrorCode } from '../../client/mod.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import type { Session } from '../sessions/session.ts';
import type { WireInteger } from '../wire-integer.ts';
import type { RecordingEventsProxy } from './recording-events-proxy.ts';
import type { RecordingWriter } from './recording-writer.ts';

/** A position that a replay may follow: that of an active recording, or of a client's counter. */
export interface LimitPosition {
  readonly isClosed: boolean;
  /** The position; after closing, the last one. */
  get(): number;
}

/** Upstream has no OPENING, and its event log does not show it. */
type RecordingSessionState = 'INIT' | 'OPENING' | 'RECORDING' | 'INACTIVE' | 'STOPPED';

export interface RecordingSessionParameters {
  readonly aeron: Aeron;
  readonly image: Image;
  readonly recordingId: number;
  /** The control session and the correlation id of the request to record. */
  readonly controlSession: ControlSession;
  readonly correlationId: WireInteger;
  readonly originalChannel: string;
  readonly isAutoStop: boolean;
  readonly blockLengthLimit: number;
  readonly writer: RecordingWriter;
  /** Correlation id of the counter that will show the position. */
  readonly counterCorrelationId: number;
  /** Called once: when the counter exists and the recording begins, or when the session ends before that. */
  readonly onStart: () => void;
  readonly recordingEventsProxy: RecordingEventsProxy | undefined;
  readonly errorHandler: ErrorHandler;
  readonly eventLog?: ArchiveEventLog | undefined;
}

/**
 * Records one image: takes blocks of frames directly from its log buffer, writes them, and shows the position up to
 * which they are as durable as the sync level requires. It copies and allocates nothing on the way, and does not wait
 * for the disk.
 *
 *     INIT, until the position counter exists -> OPENING, until the file does -> RECORDING
 *          -> INACTIVE, until everything written is durable -> STOPPED, then the file is closed
 *
 * Upstream: `RecordingSession`.
 */
export class RecordingSession implements Session, LimitPosition {
  readonly recordingId: number;
  readonly image: Image;
  readonly controlSession: ControlSession;
  readonly correlationId: WireInteger;
  readonly isAutoStop: boolean;
  private readonly parameters: RecordingSessionParameters;
  readonly writer: RecordingWriter;
  private readonly onBlock: BlockHandler;
  private readonly blockLengthLimit: number;
  private state: RecordingSessionState = 'INIT';
  private counter: Counter | undefined;
  private abortReason: string | undefined;
  private wasStarted = false;
  private recorded: number;
  private progressEventPosition: number;
  private writeError: unknown;
  private error: { readonly code: number; readonly message: string } | undefined;

  constructor(parameters: RecordingSessionParameters) {
    const { image, writer } = parameters;
    this.parameters = parameters;
    this.recordingId = parameters.recordingId;
    this.image = image;
    this.controlSession = parameters.controlSession;
    this.correlationId = parameters.correlationId;
    this.isAutoStop = parameters.isAutoStop;
    this.writer = writer;
    this.onBlock = (buffer, offset, length) => this.write(buffer, offset, length);
    this.blockLengthLimit = Math.min(image.termBufferLength, parameters.blockLengthLimit);
    this.recorded = image.joinPosition;
    this.progressEventPosition = image.joinPosition;
  }

  get isDone(): boolean {
    return this.state === 'STOPPED';
  }

  get isClosed(): boolean {
    return this.isDone;
  }

  /** Whether only data or the end of a sync will give it work. */
  get isSteady(): boolean {
    return this.state === 'RECORDING' && this.abortReason === undefined && this.writer.isReady;
  }

  get isResting(): boolean {
    return this.isSteady && this.recorded === this.image.position;
  }

  /** The position up to which the image is recorded. */
  get(): number {
    return this.recorded;
  }

  /** Waits until everything written is durable, for an archive that closes while the session is recording. */
  finish(): void {
    try {
      this.writer.finish();
    } catch (error) {
      this.fail(error);
    }
    this.recorded = this.writer.position;
  }

  abort(reason: string): void {
    this.abortReason = reason;
  }

  doWork(): number {
    if (this.abortReason !== undefined && this.state !== 'STOPPED') {
      this.moveTo('INACTIVE', this.abortReason);
    }
    let workCount = 0;
    if (this.state === 'INIT') {
      workCount += this.init();
    }
    if (this.state === 'OPENING') {
      workCount += this.begin();
    }
    if (this.state === 'RECORDING') {
      workCount += this.record();
    }
    if (this.state === 'INACTIVE' && this.isDurable()) {
      this.stop();
      workCount++;
    }
    return workCount;
  }

  /**
   * Must be called after the stop position is in the catalog; until then, recovery may need the writer's note in the
   * file.
   */
  close(): void {
    this.writer.close();
    if (this.counter !== undefined) {
      this.counter.close();
    } else {
      this.parameters.aeron.asyncRemoveCounter(this.parameters.counterCorrelationId);
    }
  }

  /** Reports to the client the error that ended the session, if there was one. */
  sendPendingError(): void {
    if (this.error !== undefined) {
      this.controlSession.sendError(this.correlationId, this.error.message, this.error.code);
    }
  }

  private init(): number {
    const { aeron, counterCorrelationId, image } = this.parameters;
    try {
      const counter = aeron.getCounter(counterCorrelationId);
      if (counter === undefined) {
        return 0;
      }
      counter.setRelease(image.joinPosition);
      this.counter = counter;
      this.writer.init();
      this.moveTo('OPENING');
    } catch (error) {
      this.fail(error);
    }
    return 1;
  }

  private begin(): number {
    const { image, originalChannel, recordingEventsProxy } = this.parameters;
    if (!this.isDurable()) {
      return 0;
    }
    try {
      this.wasStarted = true;
      this.parameters.onStart();
      recordingEventsProxy?.started(
        this.recordingId,
        image.joinPosition,
        image.sessionId,
        image.subscription.streamId,
        originalChannel,
        image.sourceIdentity,
      );
      this.moveTo('RECORDING');
    } catch (error) {
      this.fail(error);
    }
    return 1;
  }

  private record(): number {
    const { image, writer } = this;
    try {
      let workCount = 0;
      if (writer.isReady) {
        workCount = image.blockPoll(this.onBlock, this.blockLengthLimit);
        if (this.writeError !== undefined) {
          throw this.writeError;
        }
        if (workCount === 0 && (image.isClosed || image.isEndOfStream)) {
          this.moveTo('INACTIVE', image.isClosed ? 'image closed' : 'end of stream');
        }
      }
      if (workCount === 0) {
        writer.poll();
      }
      if (this.updatePosition()) {
        workCount++;
      }
      if (this.parameters.recordingEventsProxy !== undefined) {
        this.sendProgress(this.parameters.recordingEventsProxy);
      }
      return workCount;
    } catch (error) {
      this.fail(error);
      return 1;
    }
  }

  /** Polls the writer. Returns whether everything written is durable; false after an error. */
  private isDurable(): boolean {
    try {
      const isDurable = this.writer.poll();
      this.updatePosition();
      return isDurable;
    } catch (error) {
      this.fail(error);
      return false;
    }
  }

  /** Returns whether the position has moved. */
  private updatePosition(): boolean {
    const { position } = this.writer;
    if (position === this.recorded) {
      return false;
    }
    this.recorded = position;
    this.counter!.setRelease(position);
    return true;
  }

  /**
   * Stores an error instead of throwing it into the Aeron client, which may belong to someone else and has its own
   * error handler.
   */
  private write(buffer: AtomicBuffer, offset: number, length: number): void {
    try {
      this.writer.onBlock(buffer, offset, length);
    } catch (error) {
      this.writeError = error;
    }
  }

  private sendProgress(proxy: RecordingEventsProxy): void {
    if (
      this.progressEventPosition < this.recorded &&
      proxy.progress(this.recordingId, this.image.joinPosition, this.recorded)
    ) {
      this.progressEventPosition = this.recorded;
    }
  }

  private stop(): void {
    this.moveTo('STOPPED');
    if (this.wasStarted) {
      this.parameters.recordingEventsProxy?.stopped(this.recordingId, this.image.joinPosition, this.recorded);
    } else {
      // The stop will be signalled, so the start must be as well.
      this.parameters.onStart();
    }
  }

  private fail(error: unknown): void {
    this.parameters.errorHandler(error);
    this.error = { code: errorCodeOf(error), message: (error as Error).message };
    this.moveTo('INACTIVE', this.error.message);
  }

  private moveTo(newState: RecordingSessionState, reason = ''): void {
    const { state, recordingId, recorded: position } = this;
    if (newState !== state && newState !== 'OPENING') {
      const oldState = state === 'OPENING' ? 'INIT' : state;
      const event = { oldState, newState, recordingId, position, reason };
      this.parameters.eventLog?.log('RECORDING_SESSION_STATE_CHANGE', event);
    }
    this.state = newState;
  }
}

/** The archive error code that the client gets for an error. */
function errorCodeOf(error: unknown): number {
  if (error instanceof PlatformError && error.isDiskFull) {
    return ArchiveErrorCode.STORAGE_SPACE;
  }
  const codes: Readonly<Record<string, number | undefined>> = ArchiveErrorCode;
  return (AeronError.is(error) ? codes[error.code] : undefined) ?? ArchiveErrorCode.GENERIC;
}
