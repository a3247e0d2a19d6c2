import { AeronError, type Procedure, SECOND_NS, untilTrue } from '../../../agrona/internal.ts';
import { Adding, type Image, RegistrationError } from '../../../client/internal.ts';
import { AeronArchive } from '../aeron-archive.ts';
import type { AeronArchiveContext } from '../context.ts';
import { ArchiveError, ArchiveErrorCode, ArchiveTimeoutError } from '../errors.ts';
import type { RecordingDescriptor } from '../recording-descriptor.ts';
import type { STATE_CODES } from './counters.ts';
import type { DeliveredTail } from './delivered-tail.ts';
import { LiveStream } from './live-stream.ts';
import { FROM_LIVE, FROM_START, type PersistentSubscriptionOptions } from './options.ts';
import { Replay } from './replay.ts';

const CHECK_INTERVAL_NS = SECOND_NS / 10;
const RETRY_INTERVAL_NS = SECOND_NS;
/** A crashed publisher's recording stays active until its client and image have timed out, so its successor can start earlier. */
const MAX_OVERLAP_MS = 30_000;
/** Channel parameters with which two receivers of one stream get different payloads. */
const ALTERS_DATA = /-ts-offset=\d|reliable=false/;

/**
 * Brings a subscriber from a position to the live stream.
 *
 * A procedure watches the recording. It starts a replay while there is recorded data to read, and subscribes to the
 * live channel within a quarter term of the end. The owner reads `image`. Meanwhile `step` discards the same data from
 * the live stream, and hands that over only when both are at the same position, so nothing is lost or repeated.
 * Each replay starts a little early, to verify that the recording has what was last delivered.
 */
export class CatchUp {
  /** How far the live stream was ahead when it appeared, in bytes. */
  joinDifference = 0;
  readonly #options: PersistentSubscriptionOptions;
  readonly #context: AeronArchiveContext;
  readonly #tail: DeliveredTail;
  readonly #report: (error: unknown) => void;
  readonly #lostImage: Image | undefined;
  readonly #procedure = this.#keepTrying();
  #resumePosition: number;
  #archive: AeronArchive | undefined;
  #recording: RecordingDescriptor | undefined;
  #replay: Replay | undefined;
  #live: LiveStream | undefined;
  #liveDeadlineNs = 0;
  #hasReplayed = false;
  /** Whether the recording is known to have what was delivered. Nothing more is delivered before that. */
  #isVerified = false;
  /** The publisher of the messages that were last delivered or verified. */
  #sessionId: number | undefined;

  /**
   * @param report receives the errors after which it keeps trying
   * @param lostImage the live image after which to continue; without one it begins at `startPosition`
   */
  constructor(
    options: PersistentSubscriptionOptions,
    context: AeronArchiveContext,
    tail: DeliveredTail,
    report: (error: unknown) => void,
    lostImage?: Image,
  ) {
    this.#options = options;
    this.#context = context;
    this.#tail = tail;
    this.#sessionId = lostImage?.sessionId;
    this.#report = report;
    this.#lostImage = lostImage;
    this.#resumePosition = lostImage?.position ?? options.startPosition ?? FROM_LIVE;
  }

  /** The replay to read, if there is one. */
  get image(): Image | undefined {
    return this.#isVerified ? this.#replay?.image : undefined;
  }

  get state(): keyof typeof STATE_CODES {
    if (this.#recording === undefined) {
      return this.#archive === undefined ? 'AWAIT_ARCHIVE_CONNECTION' : 'AWAIT_LIST_RECORDING_RESPONSE';
    }
    if (this.image === undefined) {
      return this.#replay === undefined ? 'AWAIT_LIVE' : 'AWAIT_REPLAY_RESPONSE';
    }
    return this.#live?.image === undefined ? 'REPLAY' : 'ATTEMPT_SWITCH';
  }

  /** Returns the live stream once it is reached, which the caller then owns. @throws errors that no retry can fix */
  step(): LiveStream | undefined {
    this.#procedure.next();
    const live = this.#live;
    if (live === undefined) {
      return undefined;
    }
    if (live.image === undefined) {
      this.#findImage(live);
    } else if (this.#isVerified && live.skipTo(this.#position)) {
      this.#live = undefined;
      return live;
    }
    live.drainOthers();
    return undefined;
  }

  close(): void {
    this.#procedure.return();
  }

  get #position(): number {
    return this.image?.position ?? this.#resumePosition;
  }

  get #nowNs(): number {
    return this.#context.platform.clock.nanoTime();
  }

  *#keepTrying(): Procedure {
    const { aeron, aeronArchiveContext } = this.#options;
    for (;;) {
      try {
        this.#archive = yield* AeronArchive.asyncConnect({
          ...aeronArchiveContext,
          aeron,
          ownsAeronClient: false,
          errorHandler: (error) => this.#onUnrequestedError(error),
        });
        yield* this.#follow(this.#archive);
      } catch (error) {
        if (!isTemporary(error)) {
          throw error;
        }
        this.#report(error);
      } finally {
        this.#closeReplay();
        this.#closeLive();
        this.#archive?.close();
        this.#archive = undefined;
        this.#recording = undefined;
        this.#isVerified = false;
      }
      const retryNs = this.#nowNs + RETRY_INTERVAL_NS;
      yield* untilTrue(() => this.#nowNs >= retryNs);
    }
  }

  *#follow(archive: AeronArchive): Procedure {
    const recorderDeadlineNs = this.#nowNs + this.#context.messageTimeoutNs;
    for (;;) {
      // Read before the request: the answer says nothing about what happens later.
      const livePosition = this.#live?.image?.joinPosition ?? 0;
      const hasWaited = this.#nowNs > recorderDeadlineNs;
      const recording = yield* this.#describe(archive);
      const isActive = recording.stopPosition === AeronArchive.NULL_POSITION;
      const end = isActive ? yield* archive.getMaxRecordedPosition(recording.recordingId) : recording.stopPosition;
      if (recording.sessionId !== this.#sessionId) {
        this.#closeReplay();
        this.#isVerified = false;
      }
      this.#recording = recording;
      if (this.#resumePosition === FROM_START) {
        this.#resumePosition = recording.startPosition;
      }
      if (this.#replay === undefined && this.#position !== FROM_LIVE) {
        // A position from the live stream can be ahead of the archive for a moment.
        const mayLag = isActive && this.#sessionId !== undefined && !hasWaited && !this.#hasReplayed;
        this.#checkRange(recording, end, mayLag);
        if (this.#position < end || (this.#position === end && !this.#isVerified)) {
          yield* this.#resume(archive, recording, end);
        } else if (!isActive && livePosition > end) {
          throw this.#gap(`stopped at ${end}, but the live stream is already at ${livePosition}`);
        }
      }
      if (!isActive && (this.#position === end || this.#position === FROM_LIVE)) {
        yield* this.#checkNotSucceeded(archive, recording);
      }
      yield* this.#watchLive(recording, end);
      const checkNs = this.#nowNs + CHECK_INTERVAL_NS;
      yield* untilTrue(() => this.#nowNs >= checkNs || (this.#live === undefined && this.#position >= end));
      if (this.#replay?.hasEnded) {
        if (this.#position === this.#resumePosition) {
          throw new ArchiveError(`the replay of recording ${recording.recordingId} ended early, at ${this.#position}`);
        }
        this.#closeReplay();
      }
    }
  }

  /** Verifies the recording up to the subscriber's position, and leaves a replay open if it goes on from there. */
  *#resume(archive: AeronArchive, recording: RecordingDescriptor, end: number): Procedure {
    const { startPosition, sessionId, originalChannel } = recording;
    const { liveChannel, replayChannel } = this.#options;
    const position = this.#resumePosition;
    const tail = ALTERS_DATA.test(`${liveChannel} ${replayChannel} ${originalChannel}`) ? undefined : this.#tail;
    const from = tail?.findCheckpoint(startPosition, position);
    if (from === undefined && sessionId !== this.#sessionId && tail?.findCheckpoint(0, position) !== undefined) {
      throw this.#gap('has a new publisher, and the messages that would show where it resumed were purged');
    }
    this.#isVerified = false;
    if (from !== undefined || position < end) {
      this.#replay = new Replay(archive, this.#options);
      yield* this.#replay.start(from?.position ?? position);
      this.#hasReplayed = true;
      if (from !== undefined && !(yield* this.#tail.matches(this.#replay.image!, from, position))) {
        throw this.#gap(
          'differs from the messages that were delivered: a publisher has resumed at an earlier position',
        );
      }
    }
    this.#isVerified = true;
    this.#sessionId = sessionId;
    if (position === end) {
      this.#closeReplay();
    }
  }

  /** Fails if a publisher on the live channel has started a new recording in place of this stopped one. */
  *#checkNotSucceeded(archive: AeronArchive, { recordingId, stopTimestamp, streamId }: RecordingDescriptor): Procedure {
    const live = this.#live;
    if (live === undefined || live.image !== undefined || live.subscription.images.length === 0) {
      return;
    }
    // An overlapping recording may be an unrelated publisher's, so the own one first gets time to return.
    const hasWaited = this.#liveDeadlineNs === Number.POSITIVE_INFINITY;
    const earliestMs = stopTimestamp - (hasWaited ? MAX_OVERLAP_MS : 0);
    const later: RecordingDescriptor[] = [];
    for (const { sessionId } of [...live.subscription.images]) {
      const id = yield* archive.findLastMatchingRecording(recordingId, 'aeron', streamId, sessionId);
      if (id > recordingId) {
        yield* archive.listRecording(id, (descriptor) => void later.push(descriptor));
      }
    }
    const successor = later.find(({ startTimestamp }) => startTimestamp >= earliestMs);
    if (successor !== undefined) {
      throw new AeronError(
        'STREAM_MISMATCH',
        `recording ${recordingId} has stopped, and the live stream has a new recording; ` +
          `subscribe again with recordingId ${successor.recordingId} and FROM_START`,
      );
    }
  }

  *#describe(archive: AeronArchive): Procedure<RecordingDescriptor> {
    const { recordingId, liveStreamId } = this.#options;
    const found: RecordingDescriptor[] = [];
    yield* archive.listRecording(recordingId, (descriptor) => void found.push(descriptor));
    const [recording] = found;
    if (recording === undefined) {
      throw new AeronError(
        'UNKNOWN_RECORDING',
        `recording ${recordingId} does not exist or was purged; check recordingId and the archive's address`,
      );
    }
    if (recording.streamId !== liveStreamId) {
      throw new AeronError(
        'STREAM_MISMATCH',
        `recording ${recordingId} is of stream ${recording.streamId}, but liveStreamId is ${liveStreamId}; correct one of them`,
      );
    }
    if (this.#lostImage !== undefined && this.#lostImage.initialTermId !== recording.initialTermId) {
      throw new AeronError(
        'STREAM_MISMATCH',
        `recording ${recordingId} now holds a different stream; check whether the archive's directory was replaced`,
      );
    }
    return recording;
  }

  #checkRange({ startPosition, sessionId }: RecordingDescriptor, end: number, mayLag: boolean): void {
    if (this.#position < startPosition) {
      throw this.#gap(`starts at ${startPosition}: earlier data was purged or never recorded`);
    }
    if (this.#position > end && !mayLag) {
      throw this.#gap(`ends at ${end}: later data was truncated or never recorded`);
    }
    this.#checkNotRewound(sessionId, end);
  }

  /** A new publisher that is behind the lost one reuses positions of messages that were already delivered. */
  #checkNotRewound(sessionId: number, position: number): void {
    const lost = this.#lostImage;
    if (lost !== undefined && sessionId !== lost.sessionId && position < lost.position) {
      throw this.#gap(`has a new publisher that went back to ${position}`);
    }
  }

  *#watchLive(recording: RecordingDescriptor, end: number): Procedure {
    const image = this.#live?.image;
    if (image !== undefined && (image.isClosed || image.sessionId !== recording.sessionId)) {
      this.#closeLive();
    }
    if (this.#live === undefined) {
      if (this.#position === FROM_LIVE || end - this.#position <= recording.termBufferLength / 4) {
        const { aeron, liveChannel, liveStreamId } = this.#options;
        this.#live = new LiveStream(
          yield* Adding.patiently(() => Adding.subscription(aeron, liveChannel, liveStreamId)),
        );
        this.#liveDeadlineNs = this.#nowNs + this.#context.messageTimeoutNs;
      }
    } else if (image === undefined && this.#nowNs > this.#liveDeadlineNs && !this.#findImage(this.#live)) {
      this.#liveDeadlineNs = Number.POSITIVE_INFINITY;
      this.#report(this.#live.whyMissing(recording));
    }
  }

  #findImage(live: LiveStream): boolean {
    const image = live.find(this.#recording!);
    if (image === undefined) {
      return false;
    }
    this.#checkNotRewound(image.sessionId, image.joinPosition);
    if (this.#resumePosition === FROM_LIVE) {
      this.#resumePosition = image.position;
      this.#sessionId = image.sessionId;
      this.#isVerified = true;
    }
    this.joinDifference = image.position - this.#position;
    return true;
  }

  #gap(reason: string): AeronError {
    return new AeronError(
      'INVALID_POSITION',
      `cannot continue at position ${this.#position}: recording ${this.#options.recordingId} ${reason}; ` +
        'subscribe again with FROM_START or FROM_LIVE',
    );
  }

  #onUnrequestedError(error: unknown): void {
    // Stopping a replay races with its end.
    if (!(error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.UNKNOWN_REPLAY)) {
      this.#report(error);
    }
  }

  #closeReplay(): void {
    this.#resumePosition = this.#position;
    this.#replay?.close();
    this.#replay = undefined;
  }

  #closeLive(): void {
    this.#live?.subscription.close();
    this.#live = undefined;
  }
}

function isTemporary(error: unknown): boolean {
  if (error instanceof ArchiveError) {
    const isRefusal = error.correlationId !== -1;
    return !isRefusal || error.errorCode === ArchiveErrorCode.MAX_REPLAYS;
  }
  if (error instanceof RegistrationError) {
    return error.isTemporary || error.code === 'UNKNOWN_HOST';
  }
  return error instanceof ArchiveTimeoutError;
}
