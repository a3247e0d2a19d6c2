import { MILLISECOND_NS, NULL_POSITION, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { Image, Subscription } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import {
  AeronArchive,
  type AeronArchiveOptions,
  ArchiveClientState,
  ArchiveError,
  ArchiveErrorCode,
  ArchiveTimeoutError,
  type AsyncConnect,
  type RecordingDescriptor,
  ReplayMerge,
  sessionIdOfReplay,
} from '../../client/mod.ts';
import { RecordingSignal, SourceLocation } from '../../codecs/mod.ts';
import type { ArchiveContext } from '../archive-context.ts';
import type { RecordingSubscription, Recordings } from '../recording/recordings.ts';
import { describeGeometry, isPossibleRecording, type RecordingSummary } from '../recording-summary.ts';
import type { ControlSession } from '../sessions/control-session.ts';
import type { Session } from '../sessions/session.ts';

const RETRY_ATTEMPTS = 3;
const SOURCE_POLL_INTERVAL_MS = 100;

/** A client's request to replicate a recording from another archive. */
export interface ReplicationRequest {
  readonly srcRecordingId: number;
  /** The recording to replicate to; -1 for a new one. */
  readonly dstRecordingId: number;
  /** -1 for the end of the source recording. */
  readonly stopPosition: number;
  /** -1 for none, like the following fields. */
  readonly channelTagId: bigint;
  readonly subscriptionTagId: bigint;
  readonly fileIoMaxLength: number;
  readonly replicationSessionId: number;
  readonly srcControlStreamId: number;
  readonly srcControlChannel: string;
  /** Empty for none, like the following fields. */
  readonly liveDestination: string;
  readonly replicationChannel: string;
  readonly encodedCredentials: Uint8Array;
  readonly srcResponseChannel: string;
}

type ReplicationState =
  | 'CONNECT'
  | 'REPLICATE_DESCRIPTOR'
  | 'SRC_RECORDING_POSITION'
  | 'EXTEND'
  | 'REPLAY'
  | 'REPLICATE'
  | 'CATCHUP'
  | 'ATTEMPT_LIVE_JOIN'
  | 'DONE';

export interface ReplicationSessionParameters {
  readonly context: ArchiveContext;
  readonly recordings: Recordings;
  readonly controlSession: ControlSession;
  readonly replicationId: number;
  readonly request: ReplicationRequest;
  readonly replicationChannel: string;
  /** The recording to extend; undefined for a new one. */
  readonly destination: RecordingSummary | undefined;
  /** Options of the client that connects to the source archive. */
  readonly archiveOptions: AeronArchiveOptions;
  readonly onEnd: () => void;
}

/**
 * Replicates a recording of another archive, as a client of that archive:
 *
 *     connect -> get the descriptor -> record the replication channel -> request a replay
 *             -> follow the replay to the end of the source, or until a live stream has merged with it
 *
 * The copy is an ordinary recording, which is extended by a replay. Upstream: `ReplicationSession`.
 */
export class ReplicationSession implements Session {
  readonly sessionId: number;
  private readonly parameters: ReplicationSessionParameters;
  private readonly steps: Procedure<void>;
  private connecting: AsyncConnect | undefined;
  private source: AeronArchive | undefined;
  private recording: RecordingSubscription | undefined;
  private srcReplaySessionId: bigint | undefined;
  private dstRecordingId: number;
  private lastSourcePollMs = 0;
  /** An error that the source archive sent without a request. It ends the replication. */
  private sourceError: unknown;
  private isOver = false;
  private state: ReplicationState = 'CONNECT';
  /** The position that the copy has reached, for the event log. */
  private position = NULL_POSITION;
  private endReason = '';

  constructor(parameters: ReplicationSessionParameters) {
    this.parameters = parameters;
    this.sessionId = parameters.replicationId;
    this.dstRecordingId = parameters.request.dstRecordingId;
    this.steps = this.replicate();
  }

  get isDone(): boolean {
    return this.isOver;
  }

  doWork(): number {
    if (this.isOver) {
      return 0;
    }
    try {
      // Its recording was stopped by a client, or has ended.
      if (this.recording !== undefined && this.recording.state !== 'ACTIVE') {
        this.isOver = true;
        return 1;
      }
      if (this.sourceError !== undefined) {
        throw this.sourceError;
      }
      const step = this.steps.next();
      this.isOver = step.done === true;
      return step.done === true ? 1 : (step.value ?? 0);
    } catch (error) {
      this.isOver = true;
      this.endReason = (error as Error).message;
      const code = error instanceof ArchiveError ? error.errorCode : ArchiveErrorCode.GENERIC;
      this.parameters.controlSession.sendError(this.sessionId, (error as Error).message, code);
      // Errors that the source archive or the request has caused concern only the client; all others concern the
      // operator as well.
      if (!(error instanceof ArchiveError || error instanceof ArchiveTimeoutError)) {
        throw error;
      }
      return 1;
    }
  }

  abort(reason: string): void {
    this.endReason = reason;
    this.isOver = true;
  }

  close(): void {
    const { onEnd, recordings } = this.parameters;
    const { recording } = this;
    this.enter('DONE', this.endReason);
    this.guard(() => this.steps.return());
    if (recording !== undefined) {
      this.guard(() => recordings.end(recording, 'replication ended'));
    }
    this.guard(() => this.connecting?.close());
    this.guard(() => this.stopReplay());
    this.guard(() => this.source?.close());
    onEnd();
    this.signal(NULL_POSITION, RecordingSignal.REPLICATE_END);
  }

  /** Runs one step of closing. The other steps follow even if it throws. */
  private guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.parameters.context.errorHandler(error);
    }
  }

  private stopReplay(): void {
    const { source, srcReplaySessionId } = this;
    if (source?.archiveProxy.publication.isConnected && srcReplaySessionId !== undefined) {
      const correlationId = this.parameters.context.aeron.nextCorrelationId();
      source.archiveProxy.stopReplay(srcReplaySessionId, correlationId, source.controlSessionId);
    }
  }

  private *replicate(): Procedure<void> {
    const { destination, request } = this.parameters;
    const source = yield* this.connect();
    this.enter('REPLICATE_DESCRIPTOR', 'connected to the Archive');
    const descriptor = yield* this.sourceDescriptor(source);
    const isLive = request.liveDestination !== '';
    const replayPosition = this.prepareDestination(descriptor);
    if (isLive && descriptor.stopPosition !== NULL_POSITION) {
      throw new ArchiveError('cannot live merge without active source recording');
    }
    const { startPosition, stopPosition } = descriptor;
    if (startPosition === stopPosition || (destination !== undefined && stopPosition === replayPosition)) {
      this.signal(stopPosition, RecordingSignal.SYNC);
      return;
    }
    let srcPosition = NULL_POSITION;
    if (isLive) {
      this.enter('SRC_RECORDING_POSITION');
      srcPosition = yield* this.sourcePosition(source);
    }
    this.enter('EXTEND');
    const subscription = yield* this.subscribe(descriptor);
    this.enter('REPLAY');
    const image = yield* this.replay(source, descriptor, subscription, replayPosition);
    this.position = replayPosition;
    this.enter(isLive ? 'CATCHUP' : 'REPLICATE');
    if (isLive) {
      yield* this.merge(source, subscription, image, srcPosition);
    } else {
      yield* this.follow(source, image, replayPosition, stopPosition);
    }
  }

  /** Logs the step that begins. The names of the steps are upstream's. */
  private enter(newState: ReplicationState, reason = ''): void {
    const { dstRecordingId, parameters, position, sessionId: replicationId, state: oldState } = this;
    const { srcRecordingId } = parameters.request;
    const event = { oldState, newState, replicationId, srcRecordingId, dstRecordingId, position, reason };
    parameters.context.eventLog?.log('REPLICATION_SESSION_STATE_CHANGE', event);
    this.state = newState;
  }

  private *connect(): Procedure<AeronArchive> {
    const connecting = AeronArchive.asyncConnect({
      ...this.parameters.archiveOptions,
      errorHandler: (error) => {
        this.sourceError ??= error;
      },
    });
    this.connecting = connecting;
    try {
      for (;;) {
        const { state } = connecting;
        const archive = connecting.poll();
        if (archive !== undefined) {
          this.connecting = undefined;
          this.source = archive;
          return archive;
        }
        yield connecting.state === state ? 0 : 1;
      }
    } catch (error) {
      throw new ArchiveError(
        `Replication connection failed=${(error as Error).message}`,
        ArchiveErrorCode.REPLICATION_CONNECTION_FAILURE,
      );
    }
  }

  private *sourceDescriptor(source: AeronArchive): Procedure<RecordingDescriptor> {
    const { srcRecordingId } = this.parameters.request;
    let descriptor: RecordingDescriptor | undefined;
    yield* source.listRecording(srcRecordingId, (found) => {
      descriptor = found;
    });
    if (descriptor === undefined) {
      throw new ArchiveError(`unknown src recording id ${srcRecordingId}`, ArchiveErrorCode.UNKNOWN_RECORDING);
    }
    if (!isPossibleRecording(descriptor)) {
      throw new ArchiveError(
        `src recording ${srcRecordingId} has an invalid descriptor: ${describeGeometry(descriptor)}`,
      );
    }
    return descriptor;
  }

  /**
   * Adds the recording that receives the copy, unless there is one that already has data. Returns the position at which
   * the replay starts.
   */
  private prepareDestination(descriptor: RecordingDescriptor): number {
    const { context, destination, request } = this.parameters;
    const { fileIoMaxLength } = request;
    const { mtuLength, startPosition, startTimestamp } = descriptor;
    if (fileIoMaxLength > 0 && fileIoMaxLength < mtuLength) {
      throw new ArchiveError(
        `Replication fileIoMaxLength (${fileIoMaxLength}) is less than the recording mtuLength (${mtuLength})`,
      );
    }
    const recording = { ...descriptor, stopPosition: startPosition, stopTimestamp: startTimestamp };
    if (destination === undefined) {
      this.dstRecordingId = context.catalog.addNewRecording(recording);
      this.signal(startPosition, RecordingSignal.REPLICATE);
      return startPosition;
    }
    if (destination.startPosition === destination.stopPosition) {
      context.catalog.replaceRecording(this.dstRecordingId, recording);
      return startPosition;
    }
    return destination.stopPosition;
  }

  /** The position of the source recording, which must be active. @throws ArchiveError when it is not */
  private *sourcePosition(source: AeronArchive): Procedure<number> {
    const position = yield* source.getRecordingPosition(this.parameters.request.srcRecordingId);
    if (position === NULL_POSITION) {
      throw new ArchiveError('cannot live merge without active source recording');
    }
    return position;
  }

  /** Subscribes to the replication channel, and extends the recording with the stream that will arrive there. */
  private *subscribe(descriptor: RecordingDescriptor): Procedure<Subscription> {
    const { controlSession, recordings, replicationChannel, request } = this.parameters;
    const channel = ChannelUri.parse(replicationChannel);
    const endpoint = channel.get('endpoint');
    channel.put('rejoin', 'false');
    if (!channel.hasControlModeResponse) {
      channel.put('session-id', String(this.replaySessionId(descriptor)));
    }
    if (this.isMultiDestination) {
      channel.remove('endpoint');
      channel.put('tags', `${this.tagOr(request.channelTagId)},${this.tagOr(request.subscriptionTagId)}`);
      channel.put('control-mode', 'manual');
    }
    const recording = recordings.extend(
      this.dstRecordingId,
      {
        session: controlSession,
        correlationId: this.sessionId,
        streamId: descriptor.streamId,
        sourceLocation: SourceLocation.REMOTE,
        isAutoStop: true,
      },
      channel.toString(),
    );
    this.recording = recording;
    while (recording.subscription === undefined) {
      yield 0;
    }
    if (this.isMultiDestination) {
      recording.subscription.asyncAddDestination(ChannelUri.createDestinationUri(replicationChannel, endpoint ?? ''));
    }
    return recording.subscription;
  }

  /** Requests a replay to the subscription and waits for its image. */
  private *replay(
    source: AeronArchive,
    descriptor: RecordingDescriptor,
    subscription: Subscription,
    position: number,
  ): Procedure<Image> {
    const { replicationChannel, request } = this.parameters;
    const channel = ChannelUri.parse(replicationChannel);
    if (channel.isUdp && channel.containsKey('endpoint')) {
      const what = `to resolve subscription endpoint: channel=${subscription.channel}`;
      channel.replaceEndpointWildcardPort(yield* this.until(source, what, () => subscription.resolvedEndpoint()));
    }
    if (request.liveDestination !== '') {
      channel.put('linger', '0');
      channel.put('eos', 'false');
    }
    if (!channel.hasControlModeResponse) {
      channel.put('session-id', String(this.replaySessionId(descriptor)));
    }
    const { fileIoMaxLength, srcRecordingId, stopPosition } = request;
    this.srcReplaySessionId = yield* source.startReplay(srcRecordingId, channel.toString(), descriptor.streamId, {
      position,
      ...(stopPosition === NULL_POSITION ? {} : { length: stopPosition - position }),
      ...(fileIoMaxLength > 0 ? { fileIoMaxLength } : {}),
      subscriptionRegistrationId: subscription.registrationId,
    });
    const sessionId = sessionIdOfReplay(this.srcReplaySessionId);
    const what = `get replay image for sessionId=${sessionId} on channel=${subscription.channel}`;
    return yield* this.until(source, what, () => subscription.imageBySessionId(sessionId));
  }

  /** Waits until the replay has reached the stop position of the request or of the source. */
  private *follow(
    source: AeronArchive,
    image: Image,
    replayPosition: number,
    srcStopPosition: number,
  ): Procedure<void> {
    const { stopPosition } = this.parameters.request;
    for (;;) {
      const isOver = image.isClosed || image.isEndOfStream;
      const { position } = image;
      const isSynced = srcStopPosition !== NULL_POSITION && position >= srcStopPosition;
      if (isOver || isSynced || (stopPosition !== NULL_POSITION && position >= stopPosition)) {
        if (isSynced) {
          this.signal(position, RecordingSignal.SYNC);
        }
        this.srcReplaySessionId = undefined;
        this.position = position;
        this.parameters.context.eventLog?.log('REPLICATION_SESSION_DONE', {
          controlSessionId: this.parameters.controlSession.sessionId,
          replicationId: this.sessionId,
          srcRecordingId: this.parameters.request.srcRecordingId,
          replayPosition,
          srcStopPosition,
          dstRecordingId: this.dstRecordingId,
          dstStopPosition: stopPosition,
          position,
          isClosed: image.isClosed,
          isEndOfStream: image.isEndOfStream,
          isSynced,
        });
        return;
      }
      // When the network fails, the control session may time out before the replay. Only the replay decides when the copy ends.
      const isHeard =
        source.state === ArchiveClientState.CONNECTED && source.controlResponsePoller.subscription.isConnected;
      yield isHeard ? this.pollSource(source) : 0;
    }
  }

  /** Adds the live stream once the replay is close enough to it, and stops the replay after they have merged. */
  private *merge(
    source: AeronArchive,
    subscription: Subscription,
    image: Image,
    firstSrcPosition: number,
  ): Procedure<void> {
    const { liveDestination } = this.parameters.request;
    while (image.position < firstSrcPosition) {
      checkIsOpen(image);
      yield this.pollSource(source);
    }
    let isLiveAdded = false;
    for (;;) {
      const srcPosition = yield* this.sourcePositionRetried(source, image);
      const { position } = image;
      const lag = srcPosition - position;
      if (!isLiveAdded && lag <= ReplayMerge.liveAddWindow(image.termBufferLength)) {
        subscription.asyncAddDestination(liveDestination);
        isLiveAdded = true;
        this.position = position;
        this.enter('ATTEMPT_LIVE_JOIN', `image position (${position})`);
      } else if (isLiveAdded && lag <= 0 && image.activeTransportCount >= 2) {
        const { replicationChannel } = this.parameters;
        const endpoint = ChannelUri.parse(replicationChannel).get('endpoint') ?? '';
        subscription.asyncRemoveDestination(ChannelUri.createDestinationUri(replicationChannel, endpoint));
        // The recording continues with the live stream after this session has ended.
        this.recording = undefined;
        this.signal(position, RecordingSignal.MERGE);
        return;
      }
      yield 1;
    }
  }

  private *sourcePositionRetried(source: AeronArchive, image: Image): Procedure<number> {
    for (let attempt = 1; ; attempt++) {
      checkIsOpen(image);
      try {
        return yield* this.sourcePosition(source);
      } catch (error) {
        if (!(error instanceof ArchiveTimeoutError) || attempt === RETRY_ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  private get isMultiDestination(): boolean {
    const { channelTagId, liveDestination, subscriptionTagId } = this.parameters.request;
    return liveDestination !== '' || channelTagId !== BigInt(NULL_VALUE) || subscriptionTagId !== BigInt(NULL_VALUE);
  }

  private tagOr(tagId: bigint): bigint | number {
    return tagId === BigInt(NULL_VALUE) ? this.sessionId : tagId;
  }

  private replaySessionId(descriptor: RecordingDescriptor): number {
    const { liveDestination, replicationSessionId } = this.parameters.request;
    return liveDestination === '' && replicationSessionId !== NULL_VALUE ? replicationSessionId : descriptor.sessionId;
  }

  /** Waits for at most the message timeout of the source archive. @throws ArchiveTimeoutError */
  private *until<T>(source: AeronArchive, what: string, poll: () => T | undefined): Procedure<T> {
    const { clock } = this.parameters.context;
    const timeoutMs = source.context.messageTimeoutNs / MILLISECOND_NS;
    const deadlineMs = clock.epochTimeMs() + timeoutMs;
    for (;;) {
      const result = poll();
      if (result !== undefined) {
        return result;
      }
      if (clock.epochTimeMs() >= deadlineMs) {
        throw new ArchiveTimeoutError(`failed ${what} within ${timeoutMs} ms`);
      }
      yield this.pollSource(source);
    }
  }

  /** Checks at intervals for errors that the source archive has sent without a request. */
  private pollSource(source: AeronArchive): number {
    const nowMs = this.parameters.context.clock.epochTimeMs();
    if (nowMs > this.lastSourcePollMs + SOURCE_POLL_INTERVAL_MS) {
      this.lastSourcePollMs = nowMs;
      const error = source.pollForErrorResponse();
      if (error !== undefined) {
        throw new ArchiveError(error);
      }
    }
    return 0;
  }

  private signal(position: number, signal: RecordingSignal): void {
    const subscriptionId = this.recording?.registrationId ?? NULL_VALUE;
    this.parameters.controlSession.sendSignal(this.sessionId, this.dstRecordingId, subscriptionId, position, signal);
  }
}

function checkIsOpen(image: Image): void {
  if (image.isClosed) {
    throw new ArchiveError('replication image closed unexpectedly');
  }
}
