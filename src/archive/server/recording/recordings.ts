import { type AtomicBuffer, describeOption, NULL_POSITION } from '../../../agrona/internal.ts';
import type { Image, Subscription } from '../../../client/internal.ts';
import { ChannelParameters, ChannelUri } from '../../../protocol/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../client/mod.ts';
import { RecordingSignal, SourceLocation } from '../../codecs/mod.ts';
import type { ArchiveContext } from '../archive-context.ts';
import { ARCHIVE_OPTIONS } from '../archive-options.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { RecordingSummary } from '../recording-summary.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import { FileWorker } from '../sessions/file-worker.ts';
import { recordingKey, stripChannel } from '../stripped-channel.ts';
import type { WireInteger } from '../wire-integer.ts';
import type { RecordingEventsProxy } from './recording-events-proxy.ts';
import { addRecordingPositionCounter } from './recording-position-counter.ts';
import { RecordingSession } from './recording-session.ts';
import { RecordingWriter } from './recording-writer.ts';

/** Maximum number of subscriptions whose streams have no publisher any more. Upstream has no limit. */
const MAX_IDLE_SUBSCRIPTIONS = 1024;

/** A client's request to record a stream. */
export interface RecordingRequest {
  readonly session: ControlSession;
  readonly correlationId: WireInteger;
  readonly streamId: number;
  readonly sourceLocation: SourceLocation;
  readonly isAutoStop: boolean;
}

/** A recorded stream: its subscription, and the sessions of its images. */
export interface RecordingSubscription {
  readonly key: string;
  readonly request: RecordingRequest;
  readonly originalChannel: string;
  readonly strippedChannel: string;
  /** The recording that is extended; undefined when each image starts a new one. */
  readonly extendedRecordingId: number | undefined;
  readonly registrationId: number;
  readonly sessions: Set<RecordingSession>;
  /** Images that have arrived and are not processed yet. */
  readonly images: Image[];
  /** undefined until the driver has added it. */
  subscription: Subscription | undefined;
  state: SubscriptionState;
  /** Whether there was an image. Until then, the subscription itself counts as a recording. */
  hasBegun: boolean;
}

/**
 * - ACTIVE: each image is recorded; requests find the subscription by its channel or id
 * - ORPHAN: one of its recordings was stopped by identity; requests no longer find it, and it ends with its last image
 * - STOPPED: refused or stopped; new images are ignored, and active recordings end
 */
type SubscriptionState = 'ACTIVE' | 'ORPHAN' | 'STOPPED';

export interface RecordingsOptions {
  readonly context: ArchiveContext;
  readonly recordingEventsProxy: RecordingEventsProxy | undefined;
  /** A buffer that all writers share. */
  readonly checksumBuffer: AtomicBuffer | undefined;
  /** Whether files are being deleted that the recording would need in order to be extended. */
  readonly isExtensionPrevented: (summary: RecordingSummary) => boolean;
}

/**
 * The active recordings. Subscribes to streams, records each of their images, and stops recordings by any of their
 * keys. Never waits for the driver. Upstream: part of `ArchiveConductor`.
 */
export class Recordings {
  readonly recorder: FileWorker<RecordingSession>;
  private readonly options: RecordingsOptions;
  private readonly context: ArchiveContext;
  /** All subscriptions that are not closed. */
  private readonly open = new Set<RecordingSubscription>();
  /** The ACTIVE ones of these subscriptions, by channel and stream. */
  private readonly byKey = new Map<string, RecordingSubscription>();
  private readonly sessions = new Map<number, RecordingSession>();
  private readonly subscriptionOf = new Map<RecordingSession, RecordingSubscription>();
  private isBusy = false;

  constructor(options: RecordingsOptions) {
    const { context } = options;
    this.options = options;
    this.context = context;
    const { totalWriteBytes: totalBytes, totalWriteTimeNs: totalTimeNs, maxWriteTimeNs: maxTimeNs } = context.counters;
    const counters = { totalBytes, totalTimeNs, maxTimeNs };
    const onSessionEnd = (session: RecordingSession) => this.onSessionEnd(session);
    this.recorder = new FileWorker('archive-recorder', context.errorHandler, counters, onSessionEnd);
  }

  /** The session that writes a recording; undefined when the recording is not active. */
  session(recordingId: number): RecordingSession | undefined {
    return this.sessions.get(recordingId);
  }

  /** See `RecordingWriter.flushSums`. */
  flushSums(): void {
    for (const { writer } of this.sessions.values()) {
      writer.flushSums();
    }
  }

  /** The subscriptions that the driver has added, in the order of the requests. */
  activeSubscriptions(): Subscription[] {
    return [...this.byKey.values()].flatMap(({ subscription }) => subscription ?? []);
  }

  /** Processes responses of the driver, and new images. */
  doWork(): number {
    if (!this.isBusy) {
      return 0;
    }
    this.isBusy = false;
    let workCount = 0;
    for (const recording of [...this.open]) {
      workCount += this.poll(recording);
    }
    return workCount;
  }

  start(request: RecordingRequest, channel: string): void {
    const refusal = this.tooMany('');
    if (refusal !== undefined) {
      throw refusal;
    }
    this.checkSpace();
    this.subscribe(request, channel, undefined);
  }

  /** @throws ArchiveError, ControlProtocolError */
  extend(recordingId: number, request: RecordingRequest, channel: string): RecordingSubscription {
    const { catalog } = this.context;
    const refusal = this.tooMany('at ');
    if (refusal !== undefined) {
      throw refusal;
    }
    checkIsKnown(catalog, recordingId);
    const summary = catalog.recordingSummary(recordingId);
    const { streamId } = request;
    if (streamId !== summary.streamId) {
      throw new ArchiveError(
        `cannot extend recording ${recordingId} with streamId=${streamId} for existing streamId=${summary.streamId}`,
        ArchiveErrorCode.UNKNOWN_RECORDING,
      );
    }
    if (this.sessions.has(recordingId)) {
      throw new ArchiveError(`cannot extend active recording ${recordingId}`, ArchiveErrorCode.ACTIVE_RECORDING);
    }
    if (this.options.isExtensionPrevented(summary)) {
      throw new ArchiveError(`cannot extend recording ${recordingId} due to an outstanding delete operation`);
    }
    return this.subscribe(request, channel, recordingId);
  }

  stop(correlationId: WireInteger, streamId: number, channel: string, session: ControlSession): void {
    const recording = this.byKey.get(recordingKey(streamId, ChannelUri.parse(channel)));
    if (recording === undefined) {
      throw new ArchiveError(
        `no recording found for streamId=${streamId} channel=${channel}`,
        ArchiveErrorCode.UNKNOWN_SUBSCRIPTION,
      );
    }
    this.end(recording, 'stop recording');
    session.sendOk(correlationId);
  }

  stopSubscription(correlationId: WireInteger, subscriptionId: number, session: ControlSession): void {
    const recording = this.bySubscriptionId(subscriptionId);
    if (recording === undefined) {
      throw new ArchiveError(
        `no recording subscription found for subscriptionId=${subscriptionId}`,
        ArchiveErrorCode.UNKNOWN_SUBSCRIPTION,
      );
    }
    this.end(recording, 'stop recording');
    session.sendOk(correlationId);
  }

  /** Responds with 1 when the recording was active, otherwise 0. */
  stopByIdentity(correlationId: WireInteger, recordingId: number, session: ControlSession): void {
    checkIsKnown(this.context.catalog, recordingId);
    const recordingSession = this.sessions.get(recordingId);
    let found = 0;
    if (recordingSession !== undefined) {
      recordingSession.abort('stop recording by identity');
      const recording = this.subscriptionOf.get(recordingSession)!;
      if (recording.state === 'ACTIVE') {
        this.deactivate(recording, 'ORPHAN');
        found = 1;
      }
    }
    session.sendOk(correlationId, found);
  }

  /**
   * Checks that there is enough free space for a new recording. Existing recordings are extended as long as there is any
   * space: the log of a cluster must continue when another member leads. Upstream refuses that as well.
   * @throws ArchiveError STORAGE_SPACE
   */
  checkSpace(): void {
    const { archiveDir, options, platform } = this.context;
    const { lowStorageSpaceThreshold } = options;
    const usableSpace = platform.files.usableSpace(archiveDir);
    if (usableSpace <= lowStorageSpaceThreshold) {
      throw new ArchiveError(
        `low storage threshold=${lowStorageSpaceThreshold} <= usableSpace=${usableSpace} in ${archiveDir}; free space ` +
          `there, or lower ${describeOption(ARCHIVE_OPTIONS, 'lowStorageSpaceThreshold')}`,
        ArchiveErrorCode.STORAGE_SPACE,
      );
    }
  }

  /** Ends a subscription and its recordings. It is closed when the last recording has stopped. */
  end(recording: RecordingSubscription, reason: string): void {
    if (!this.open.has(recording)) {
      return;
    }
    this.deactivate(recording, 'STOPPED');
    for (const session of recording.sessions) {
      session.abort(reason);
    }
    if (recording.subscription === undefined) {
      this.context.aeron.asyncRemoveSubscription(recording.registrationId);
      recording.request.session.sendOk(recording.request.correlationId, recording.registrationId);
    }
    this.closeWhenUnused(recording);
  }

  /** Closes the subscriptions, for an archive that does not own its Aeron client. */
  close(): void {
    for (const { subscription } of this.open) {
      subscription?.close();
    }
  }

  private subscribe(
    request: RecordingRequest,
    originalChannel: string,
    extendedRecordingId: number | undefined,
  ): RecordingSubscription {
    const { streamId } = request;
    const uri = ChannelUri.parse(originalChannel);
    const key = recordingKey(streamId, uri);
    if (this.byKey.has(key)) {
      throw new ArchiveError(
        `recording exists for streamId=${streamId} channel=${originalChannel}`,
        ArchiveErrorCode.ACTIVE_SUBSCRIPTION,
      );
    }
    const strippedChannel = stripChannel(uri).build();
    const isSpy = request.sourceLocation === SourceLocation.LOCAL && uri.isUdp;
    const images: Image[] = [];
    const registrationId = this.context.aeron.asyncAddSubscription(
      isSpy ? ChannelParameters.SPY_PREFIX + strippedChannel : strippedChannel,
      streamId,
      (image) => {
        images.push(image);
        this.isBusy = true;
      },
    );
    const recording: RecordingSubscription = {
      key,
      request,
      originalChannel,
      strippedChannel,
      extendedRecordingId,
      registrationId,
      sessions: new Set(),
      images,
      subscription: undefined,
      state: 'ACTIVE',
      hasBegun: false,
    };
    this.open.add(recording);
    this.byKey.set(key, recording);
    this.isBusy = true;
    return recording;
  }

  private poll(recording: RecordingSubscription): number {
    if (recording.subscription === undefined && !this.isAdded(recording)) {
      return recording.state === 'STOPPED' ? 1 : 0;
    }
    let workCount = 0;
    for (let image = recording.images.shift(); image !== undefined; image = recording.images.shift()) {
      if (recording.state !== 'STOPPED') {
        this.onImage(recording, image);
      }
      workCount++;
    }
    return workCount;
  }

  /** Whether the driver has added the subscription. The client gets the response before any signal about an image. */
  private isAdded(recording: RecordingSubscription): boolean {
    const { correlationId, session } = recording.request;
    try {
      recording.subscription = this.context.aeron.getSubscription(recording.registrationId);
    } catch (error) {
      const { message } = error as Error;
      this.deactivate(recording, 'STOPPED');
      this.open.delete(recording);
      this.context.errorHandler(error);
      session.sendError(correlationId, message);
      return false;
    }
    if (recording.subscription === undefined) {
      this.isBusy = true;
      return false;
    }
    session.sendOk(correlationId, recording.registrationId);
    return true;
  }

  private onImage(recording: RecordingSubscription, image: Image): void {
    const { session, correlationId, isAutoStop } = recording.request;
    const { extendedRecordingId } = recording;
    try {
      if (extendedRecordingId === undefined) {
        this.begin(recording, image);
      } else {
        this.extendWith(recording, extendedRecordingId, image);
      }
    } catch (error) {
      const { message } = error as Error;
      this.context.errorHandler(error);
      session.sendError(correlationId, message, error instanceof ArchiveError ? error.errorCode : undefined);
      // Nothing consumes this image now: closing the subscription is better than blocking its publisher for ever.
      if (isAutoStop || (extendedRecordingId === undefined && recording.sessions.size === 0)) {
        this.end(recording, message);
      }
    }
  }

  private begin(recording: RecordingSubscription, image: Image): void {
    const { catalog, clock, options } = this.context;
    const segmentFileLength = Math.max(options.segmentFileLength, image.termBufferLength);
    const recordingId = catalog.addNewRecording({
      startPosition: image.joinPosition,
      stopPosition: NULL_POSITION,
      startTimestamp: clock.epochTimeMs(),
      stopTimestamp: NULL_POSITION,
      initialTermId: image.initialTermId,
      segmentFileLength,
      termBufferLength: image.termBufferLength,
      mtuLength: image.mtuLength,
      sessionId: image.sessionId,
      streamId: image.subscription.streamId,
      strippedChannel: recording.strippedChannel,
      originalChannel: recording.originalChannel,
      sourceIdentity: image.sourceIdentity,
    });
    this.addSession(recording, image, { recordingId, startPosition: image.joinPosition, segmentFileLength }, () => {
      this.signal(recording, recordingId, image.joinPosition, RecordingSignal.START);
    });
  }

  private extendWith(recording: RecordingSubscription, recordingId: number, image: Image): void {
    const { catalog } = this.context;
    const { streamId } = image.subscription;
    const where = `streamId=${streamId} channel=${recording.originalChannel}`;
    if (this.sessions.has(recordingId)) {
      throw new ArchiveError(
        `cannot extend active recording ${recordingId} ${where}`,
        ArchiveErrorCode.ACTIVE_RECORDING,
      );
    }
    const summary = catalog.recordingSummary(recordingId);
    if (this.options.isExtensionPrevented(summary)) {
      throw new ArchiveError(`cannot extend recording ${recordingId} due to an outstanding delete operation: ${where}`);
    }
    checkExtension(image, summary);
    this.addSession(recording, image, summary, () => {
      const { session, correlationId } = recording.request;
      catalog.extendRecording(recordingId, session.sessionId, correlationId, image.sessionId);
      this.signal(recording, recordingId, image.joinPosition, RecordingSignal.EXTEND);
    });
  }

  private addSession(
    recording: RecordingSubscription,
    image: Image,
    summary: Pick<RecordingSummary, 'recordingId' | 'startPosition' | 'storedStartPosition' | 'segmentFileLength'>,
    onStart: () => void,
  ): void {
    const { context } = this;
    const { aeron, options, recordChecksum } = context;
    const { recordingId, segmentFileLength } = summary;
    const { recordingEventsProxy, checksumBuffer } = this.options;
    const session = new RecordingSession({
      aeron,
      eventLog: context.eventLog,
      image,
      recordingId,
      controlSession: recording.request.session,
      correlationId: recording.request.correlationId,
      originalChannel: recording.originalChannel,
      isAutoStop: recording.request.isAutoStop,
      blockLengthLimit: options.fileIoMaxLength,
      writer: new RecordingWriter({
        platform: context.platform,
        archiveDir: context.archiveDir,
        recordingId,
        startPosition: summary.storedStartPosition ?? summary.startPosition,
        joinPosition: image.joinPosition,
        termBufferLength: image.termBufferLength,
        segmentFileLength,
        fileSyncLevel: options.fileSyncLevel,
        checksum: recordChecksum,
        checksumBuffer,
        recordHashes: options.recordHashes,
        errorHandler: context.errorHandler,
        onWritten: this.recorder.onTransferred,
      }),
      counterCorrelationId: addRecordingPositionCounter(aeron, {
        archiveId: context.archiveId,
        recordingId,
        sessionId: image.sessionId,
        streamId: image.subscription.streamId,
        strippedChannel: recording.strippedChannel,
        sourceIdentity: image.sourceIdentity,
      }),
      onStart,
      recordingEventsProxy,
      errorHandler: context.errorHandler,
    });
    recording.hasBegun = true;
    recording.sessions.add(session);
    this.sessions.set(recordingId, session);
    this.subscriptionOf.set(session, recording);
    this.recorder.addSession(session);
    context.counters.recordingSessions.incrementRelease();
  }

  private onSessionEnd(session: RecordingSession): void {
    const { context } = this;
    const recording = this.subscriptionOf.get(session)!;
    const { recordingId } = session;
    session.finish();
    try {
      context.catalog.recordingStopped(recordingId, session.get(), context.clock.epochTimeMs());
    } catch (error) {
      // The catalog in memory is correct; the client still learns that the disk has failed.
      context.errorHandler(error);
      session.writer.abandon();
    }
    if (!context.isAborted) {
      try {
        session.sendPendingError();
        this.signal(recording, recordingId, session.get(), RecordingSignal.STOP);
      } catch (error) {
        context.errorHandler(error);
      }
    }
    this.sessions.delete(recordingId);
    this.subscriptionOf.delete(session);
    recording.sessions.delete(session);
    if (!context.counters.recordingSessions.isClosed) {
      context.counters.recordingSessions.decrementRelease();
    }
    if (session.isAutoStop) {
      this.end(recording, 'close recording session');
    } else {
      this.closeWhenUnused(recording);
    }
  }

  /** Ends the ACTIVE state. */
  private deactivate(recording: RecordingSubscription, state: 'ORPHAN' | 'STOPPED'): void {
    if (recording.state === 'ACTIVE') {
      this.byKey.delete(recording.key);
    }
    recording.state = state;
  }

  private closeWhenUnused(recording: RecordingSubscription): void {
    if (recording.state !== 'ACTIVE' && recording.sessions.size === 0) {
      this.open.delete(recording);
      recording.subscription?.close();
    }
  }

  private signal(
    { request, registrationId }: RecordingSubscription,
    recordingId: number,
    position: number,
    signal: RecordingSignal,
  ): void {
    request.session.sendSignal(request.correlationId, recordingId, registrationId, position, signal);
  }

  private bySubscriptionId(subscriptionId: number): RecordingSubscription | undefined {
    for (const recording of this.byKey.values()) {
      if (recording.registrationId === subscriptionId) {
        return recording;
      }
    }
    return undefined;
  }

  /** Returns the reason why no further recording may run now; undefined when one may. */
  private tooMany(preposition: string): ArchiveError | undefined {
    const { maxConcurrentRecordings } = this.context.options;
    let active = 0;
    let idle = 0;
    for (const { hasBegun, sessions } of this.open) {
      active += hasBegun ? sessions.size : 1;
      idle += hasBegun && sessions.size === 0 ? 1 : 0;
    }
    if (idle >= MAX_IDLE_SUBSCRIPTIONS) {
      return new ArchiveError(
        `there are ${idle} subscriptions without an active recording: stop recording them`,
        ArchiveErrorCode.MAX_RECORDINGS,
      );
    }
    if (active >= maxConcurrentRecordings) {
      return new ArchiveError(
        `max concurrent recordings reached ${preposition}${maxConcurrentRecordings}`,
        ArchiveErrorCode.MAX_RECORDINGS,
      );
    }
    return undefined;
  }
}

/** @throws ArchiveError UNKNOWN_RECORDING */
export function checkIsKnown(catalog: Catalog, recordingId: number): void {
  if (!catalog.hasRecording(recordingId)) {
    throw new ArchiveError(
      catalog.refusalOf(recordingId) ?? `unknown recording id: ${recordingId}`,
      ArchiveErrorCode.UNKNOWN_RECORDING,
    );
  }
}

/** Checks that the image continues where the recording ends. @throws ArchiveError INVALID_EXTENSION */
function checkExtension(image: Image, recording: RecordingSummary): void {
  const pairs = [
    ['joinPosition', image.joinPosition, 'stopPosition', recording.stopPosition],
    ['initialTermId', image.initialTermId, 'initialTermId', recording.initialTermId],
    ['termBufferLength', image.termBufferLength, 'termBufferLength', recording.termBufferLength],
    ['mtuLength', image.mtuLength, 'mtuLength', recording.mtuLength],
  ] as const;
  for (const [imageName, found, recordingName, expected] of pairs) {
    if (found !== expected) {
      throw new ArchiveError(
        `cannot extend recording ${recording.recordingId} image.${imageName}=${found} != rec.${recordingName}=${expected}`,
        ArchiveErrorCode.INVALID_EXTENSION,
      );
    }
  }
}
