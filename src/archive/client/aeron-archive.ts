import { AeronError, NULL_POSITION, NULL_VALUE, type Procedure } from '../../agrona/internal.ts';
import {
  Adding,
  Aeron,
  type ConcurrentPublication,
  type ExclusivePublication,
  Publication,
  type Subscription,
} from '../../client/internal.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import { SourceLocation } from '../codecs/mod.ts';
import type { ArchiveProxy } from './archive-proxy.ts';
import { ArchiveRequest } from './archive-request.ts';
import { PendingArchive } from './async-connect.ts';
import type { Connection } from './connecting.ts';
import { type AeronArchiveContext, type AeronArchiveOptions, createContext } from './context.ts';
import type { ControlResponsePoller } from './control-response-poller.ts';
import { ArchiveError, ArchiveErrorCode } from './errors.ts';
import { awaitRecorded } from './recorded-procedure.ts';
import type {
  RecordingDescriptor,
  RecordingDescriptorConsumer,
  RecordingSubscriptionDescriptorConsumer,
} from './recording-descriptor.ts';
import type { RecordingSignalEvent } from './recording-signal.ts';
import { type RecordingSignalsOptions, recordingSignals } from './recording-signals.ts';
import { type RecordingsOptions, recordings } from './recordings.ts';
import type { ReplayParams } from './replay-params.ts';
import { type ReplayHandlers, replayToSubscription, startReplay } from './replay-procedures.ts';
import type { ReplicationParams } from './replication-params.ts';
import { ArchiveClientState, RequestSession } from './request-session.ts';
import { type RequestArguments, type UnsentRequest, unsentRequest } from './unsent-request.ts';

const NOT_CONNECTED = 'not connected';

/** A connection to an archive that is being opened. Upstream: `AeronArchive.AsyncConnect`. */
export type AsyncConnect = PendingArchive<AeronArchive>;

/**
 * A client of an archive. It starts and stops recordings, replays them, copies them from other archives, and lists
 * them. An instance belongs to one thread. Upstream: `io.aeron.archive.client.AeronArchive`.
 *
 * Each request returns an `ArchiveRequest`, which a program awaits and an agent polls. It can fail with an
 * ArchiveError, whose `errorCode` says why the archive has refused, or with an ArchiveTimeoutError.
 *
 *     await using archive = await AeronArchive.connect({ controlRequestChannel, controlResponseChannel });
 *     await archive.startRecording('aeron:udp?endpoint=localhost:20121', 10, SourceLocation.REMOTE);
 *
 * Agents can also send requests with `archiveProxy`, and match the answers by themselves with `controlResponsePoller`,
 * `recordingSignalPoller` or one of the descriptor pollers. All of them read the same stream, so no ArchiveRequest may
 * wait for its answer while one of them is used.
 */
export class AeronArchive {
  static readonly NULL_POSITION = NULL_POSITION;
  static readonly NULL_LENGTH = NULL_VALUE;
  static readonly NULL_TIMESTAMP = NULL_VALUE;

  readonly context: AeronArchiveContext;
  readonly archiveProxy: ArchiveProxy;
  readonly controlResponsePoller: ControlResponsePoller;
  /** The id by which the archive knows this client. */
  readonly controlSessionId: number;
  /** The id of the archive; undefined for old archives, which have none. */
  readonly archiveId: bigint | undefined;
  readonly #session: RequestSession;

  /** Called by `AsyncConnect`; programs use `connect`. */
  constructor(connection: Connection) {
    const { context, poller, proxy, controlSessionId, archiveId } = connection;
    this.context = context;
    this.archiveProxy = proxy;
    this.controlResponsePoller = poller;
    this.controlSessionId = controlSessionId;
    this.archiveId = archiveId;
    this.#session = new RequestSession(context, proxy, poller.subscription, controlSessionId);
    if (context.recordingSignalConsumer !== undefined) {
      this.#session.signalListeners.add(context.recordingSignalConsumer);
    }
  }

  /**
   * Connects to an archive. Without the option `aeron` it also connects an Aeron client, which `close` then closes.
   * @throws ArchiveTimeoutError, ArchiveError AUTHENTICATION_REJECTED, ...; RegistrationError for a channel that
   *   the driver refuses; DriverTimeoutError; AeronError CONFIGURATION; the reason of the signal
   */
  static async connect(
    options: AeronArchiveOptions = {},
    { signal }: { readonly signal?: AbortSignal } = {},
  ): Promise<AeronArchive> {
    const unconnected = createContext(options);
    const context: AeronArchiveContext =
      unconnected.aeron === undefined
        ? { ...unconnected, aeron: await Aeron.connect(aeronOptions(unconnected)), ownsAeronClient: true }
        : { ...unconnected, aeron: unconnected.aeron };
    return await new PendingArchive(context, create).promise({ signal });
  }

  /** Connects like `connect`, but blocks the thread: for agents that start. @throws as `connect` */
  static connectBlocking(options: AeronArchiveOptions = {}): AeronArchive {
    const unconnected = createContext(options);
    const context: AeronArchiveContext =
      unconnected.aeron === undefined
        ? {
            ...unconnected,
            aeron: Aeron.connectBlocking({ ...aeronOptions(unconnected), useConductorAgentInvoker: true }),
            ownsAeronClient: true,
          }
        : { ...unconnected, aeron: unconnected.aeron };
    return new PendingArchive(context, create).block();
  }

  /**
   * Starts to connect, for agents: poll the result in each duty cycle. Needs the option `aeron`.
   * @throws AeronError CONFIGURATION
   */
  static asyncConnect(options: AeronArchiveOptions): AsyncConnect {
    const unconnected = createContext(options);
    if (unconnected.aeron === undefined) {
      throw new AeronError(
        'CONFIGURATION',
        'asyncConnect needs option aeron, because it does not wait for a driver; use connect without one',
      );
    }
    return new PendingArchive({ ...unconnected, aeron: unconnected.aeron }, create);
  }

  get state(): ArchiveClientState {
    return this.#session.state;
  }

  get isClosed(): boolean {
    return this.#session.state === ArchiveClientState.CLOSED;
  }

  /** The correlation id of the last request that a method of this client has sent. */
  get lastCorrelationId(): number {
    return this.#session.lastCorrelationId;
  }

  /**
   * Polls for an error that the archive has sent without a waiting request. Returns its message, or 'not connected'.
   */
  pollForErrorResponse(): string | undefined {
    this.#session.ensureConnected();
    return this.#isConnected() ? this.#session.pollForStrayError()?.message : NOT_CONNECTED;
  }

  /**
   * Polls like `pollForErrorResponse`. An error goes to the `errorHandler`; without one it is thrown.
   * @throws ArchiveError
   */
  checkForErrorResponse(): void {
    this.#session.ensureConnected();
    const error = this.#isConnected() ? this.#session.pollForStrayError() : new ArchiveError(NOT_CONNECTED);
    this.#handle(error);
  }

  /**
   * Passes received signals to the `recordingSignalConsumer`. Returns their number. Handles errors like
   * `checkForErrorResponse`.
   */
  pollForRecordingSignals(): number {
    this.#session.ensureConnected();
    const before = this.#session.signalCount;
    this.#handle(this.#session.pollForStrayError());
    return this.#session.signalCount - before;
  }

  /** Iterates over the signals of this session as they come: `for await (const { recordingId, signal } of ...)`. */
  recordingSignals(options: RecordingSignalsOptions = {}): AsyncGenerator<RecordingSignalEvent, void, void> {
    return recordingSignals(this.#session, options);
  }

  /**
   * Adds a publication and starts a new recording of it.
   * @throws AeronError ALREADY_ADDED when there is already such a publication, whose log it would share
   */
  addRecordedPublication(channel: string, streamId: number): ArchiveRequest<ConcurrentPublication> {
    return this.#request(this.#addRecorded(Adding.publication(this.context.aeron, channel, streamId)));
  }

  /** Adds an exclusive publication and starts a new recording of it. */
  addRecordedExclusivePublication(channel: string, streamId: number): ArchiveRequest<ExclusivePublication> {
    return this.#request(this.#addRecorded(Adding.exclusivePublication(this.context.aeron, channel, streamId)));
  }

  /**
   * Waits until a publication is recorded up to `position`, by default up to its current position. The archive has then
   * written the data, and synced it to the disk if its `fileSyncLevel` says so. Returns the id of the recording.
   * @throws ArchiveTimeoutError when the recording makes no progress for `messageTimeoutNs`
   */
  awaitRecorded(publication: Publication, position = publication.position): ArchiveRequest<number> {
    return this.#request(awaitRecorded(this.#session, publication, position));
  }

  /**
   * Makes the archive subscribe to a channel and stream, and record each publisher. Each gets a recording with an id of
   * its own.
   * @param sourceLocation LOCAL when the publishers use the same driver as the archive, which then reads their logs
   *   (spies)
   * @param autoStop whether to stop when the first publisher is gone
   * @returns the id of the archive's subscription, for `stopRecording`
   */
  startRecording(
    channel: string,
    streamId: number,
    sourceLocation: SourceLocation,
    autoStop = false,
  ): ArchiveRequest<number> {
    return this.#ask('startRecording', channel, streamId, sourceLocation, autoStop);
  }

  /**
   * Continues a recording with a publisher that starts at the position where the recording has ended. Its term length
   * and its MTU must be the same.
   */
  extendRecording(
    recordingId: number,
    channel: string,
    streamId: number,
    sourceLocation: SourceLocation,
    autoStop = false,
  ): ArchiveRequest<number> {
    return this.#ask('extendRecording', channel, streamId, sourceLocation, autoStop, recordingId);
  }

  /**
   * Stops the recording of a channel and stream, of a subscription id, or of a recorded publication.
   * @throws ArchiveError UNKNOWN_SUBSCRIPTION when there is none
   */
  stopRecording(channel: string, streamId: number): ArchiveRequest<void>;
  stopRecording(subscription: number | Publication): ArchiveRequest<void>;
  stopRecording(what: string | number | Publication, streamId?: number): ArchiveRequest<void> {
    return this.#tell(this.#stopRequest(what, streamId));
  }

  /** Stops a recording like `stopRecording`. Returns false when there is none. */
  tryStopRecording(channel: string, streamId: number): ArchiveRequest<boolean>;
  tryStopRecording(subscription: number | Publication): ArchiveRequest<boolean>;
  tryStopRecording(what: string | number | Publication, streamId?: number): ArchiveRequest<boolean> {
    return this.#try(this.#stopRequest(what, streamId), ArchiveErrorCode.UNKNOWN_SUBSCRIPTION);
  }

  /** Stops the recording with this id. Returns false when it is not active. */
  tryStopRecordingByIdentity(recordingId: number): ArchiveRequest<boolean> {
    const procedure = this.#session.callForNumber(this.#make('stopRecordingByIdentity', recordingId));
    return this.#request(map(procedure, (wasActive) => wasActive !== 0));
  }

  /**
   * Starts to replay a recording to a channel and stream.
   * @returns the id of the replay, for `stopReplay`; its low 32 bits are the session id of the stream
   *   (`sessionIdOfReplay`)
   * @throws ArchiveError UNKNOWN_RECORDING, INVALID_POSITION, EMPTY_RECORDING, MAX_REPLAYS, ...
   */
  startReplay(
    recordingId: number,
    replayChannel: string,
    replayStreamId: number,
    params: ReplayParams = {},
  ): ArchiveRequest<bigint> {
    const replay = { recordingId, channel: replayChannel, streamId: replayStreamId, params };
    return this.#request(startReplay(this.#session, replay));
  }

  /** Adds a subscription and starts to replay a recording to it. Close the subscription to end the replay. */
  replay(
    recordingId: number,
    replayChannel: string,
    replayStreamId: number,
    params: ReplayParams = {},
    handlers: ReplayHandlers = {},
  ): ArchiveRequest<Subscription> {
    const replay = { recordingId, channel: replayChannel, streamId: replayStreamId, params };
    return this.#request(replayToSubscription(this.#session, replay, handlers));
  }

  /**
   * Stops a replay. Old archives (1.44) refuse with UNKNOWN_REPLAY when it has already ended; newer ones accept that.
   */
  stopReplay(replaySessionId: bigint): ArchiveRequest<void> {
    return this.#tell(this.#make('stopReplay', replaySessionId));
  }

  /** Stops all replays of a recording. @param recordingId -1 for all recordings */
  stopAllReplays(recordingId: number): ArchiveRequest<void> {
    return this.#tell(this.#make('stopAllReplays', recordingId));
  }

  /** Iterates over recordings, which it lists page by page: `for await (const { recordingId } of ...)`. */
  recordings(options: RecordingsOptions = {}): AsyncGenerator<RecordingDescriptor, void, void> {
    const { matching } = options;
    return recordings(
      (from, count, consumer) =>
        matching === undefined
          ? this.listRecordings(from, count, consumer)
          : this.listRecordingsForUri(from, count, matching.channelFragment, matching.streamId, consumer),
      options,
    );
  }

  /** Passes up to `recordCount` recordings, starting at an id, to `consumer`. Returns their number. */
  listRecordings(
    fromRecordingId: number,
    recordCount: number,
    consumer: RecordingDescriptorConsumer,
  ): ArchiveRequest<number> {
    return this.#request(
      this.#session.listRecordings(recordCount, consumer, this.#make('listRecordings', fromRecordingId, recordCount)),
    );
  }

  /** Lists the recordings of a stream id whose channel contains `channelFragment`. Otherwise like `listRecordings`. */
  listRecordingsForUri(
    fromRecordingId: number,
    recordCount: number,
    channelFragment: string,
    streamId: number,
    consumer: RecordingDescriptorConsumer,
  ): ArchiveRequest<number> {
    return this.#request(
      this.#session.listRecordings(
        recordCount,
        consumer,
        this.#make('listRecordingsForUri', fromRecordingId, recordCount, channelFragment, streamId),
      ),
    );
  }

  /** Passes the recording with this id to `consumer`. Returns 1, or 0 when there is none. */
  listRecording(recordingId: number, consumer: RecordingDescriptorConsumer): ArchiveRequest<number> {
    return this.#request(this.#session.listRecordings(1, consumer, this.#make('listRecording', recordingId)));
  }

  /**
   * Passes up to `subscriptionCount` of the archive's recording subscriptions to `consumer`, from the match with the
   * index `pseudoIndex` on. Returns their number.
   */
  listRecordingSubscriptions(
    pseudoIndex: number,
    subscriptionCount: number,
    channelFragment: string,
    streamId: number,
    applyStreamId: boolean,
    consumer: RecordingSubscriptionDescriptorConsumer,
  ): ArchiveRequest<number> {
    const request = this.#make(
      'listRecordingSubscriptions',
      pseudoIndex,
      subscriptionCount,
      channelFragment,
      streamId,
      applyStreamId,
    );
    return this.#request(this.#session.listSubscriptions(subscriptionCount, consumer, request));
  }

  /**
   * Returns the id of the last recording of a stream id and session id whose channel contains `channelFragment`, and
   * whose id is at least `minRecordingId`; -1 when there is none.
   */
  findLastMatchingRecording(
    minRecordingId: number,
    channelFragment: string,
    streamId: number,
    sessionId: number,
  ): ArchiveRequest<number> {
    return this.#ask('findLastMatchingRecording', minRecordingId, channelFragment, streamId, sessionId);
  }

  /** Returns the position at which a recording starts. */
  getStartPosition(recordingId: number): ArchiveRequest<number> {
    return this.#ask('getStartPosition', recordingId);
  }

  /** Returns the position up to which an active recording is written; -1 when it is not active. */
  getRecordingPosition(recordingId: number): ArchiveRequest<number> {
    return this.#ask('getRecordingPosition', recordingId);
  }

  /** Returns the position at which a recording ended; -1 while it is active. */
  getStopPosition(recordingId: number): ArchiveRequest<number> {
    return this.#ask('getStopPosition', recordingId);
  }

  /**
   * Returns the position up to which a recording is written, active or not. Needs an archive of version 1.42 or later.
   */
  getMaxRecordedPosition(recordingId: number): ArchiveRequest<number> {
    return this.#ask('getMaxRecordedPosition', recordingId);
  }

  /**
   * Truncates a stopped recording at `position`, where a frame must begin. Returns the number of deleted segment files.
   */
  truncateRecording(recordingId: number, position: number): ArchiveRequest<number> {
    return this.#ask('truncateRecording', recordingId, position);
  }

  /** Deletes a stopped recording. Returns the number of deleted segment files. */
  purgeRecording(recordingId: number): ArchiveRequest<number> {
    return this.#ask('purgeRecording', recordingId);
  }

  /** Changes the channel of a recording in the catalog. */
  updateChannel(recordingId: number, channel: string): ArchiveRequest<void> {
    return this.#tell(this.#make('updateChannel', recordingId, channel));
  }

  /**
   * Copies a recording from another archive to this one, until `stopReplication`, the `stopPosition`, or the end of a
   * recording that is not active. Signals report the progress. Returns the id of the replication.
   */
  replicate(
    srcRecordingId: number,
    srcControlStreamId: number,
    srcControlChannel: string,
    params: ReplicationParams = {},
  ): ArchiveRequest<number> {
    return this.#ask('replicate', srcRecordingId, srcControlStreamId, srcControlChannel, params);
  }

  /** Stops a replication. @throws ArchiveError UNKNOWN_REPLICATION when it has already ended */
  stopReplication(replicationId: number): ArchiveRequest<void> {
    return this.#tell(this.#make('stopReplication', replicationId));
  }

  /** Stops a replication like `stopReplication`. Returns false when it has already ended. */
  tryStopReplication(replicationId: number): ArchiveRequest<boolean> {
    return this.#try(this.#make('stopReplication', replicationId), ArchiveErrorCode.UNKNOWN_REPLICATION);
  }

  /**
   * Moves the start of a recording forward to the base position of a segment. The earlier segment files stay on the
   * disk.
   */
  detachSegments(recordingId: number, newStartPosition: number): ArchiveRequest<void> {
    return this.#tell(this.#make('detachSegments', recordingId, newStartPosition));
  }

  /** Deletes the files that `detachSegments` has left. Returns their number. */
  deleteDetachedSegments(recordingId: number): ArchiveRequest<number> {
    return this.#ask('deleteDetachedSegments', recordingId);
  }

  /** Does what `detachSegments` and `deleteDetachedSegments` do. Returns the number of deleted files. */
  purgeSegments(recordingId: number, newStartPosition: number): ArchiveRequest<number> {
    return this.#ask('purgeSegments', recordingId, newStartPosition);
  }

  /**
   * Adds detached segment files, which lie directly before the start of a recording, to it again. Returns their number.
   */
  attachSegments(recordingId: number): ArchiveRequest<number> {
    return this.#ask('attachSegments', recordingId);
  }

  /**
   * Moves all segment files of a stopped recording to the start or to the end of another one of the same stream.
   * Returns their number.
   */
  migrateSegments(srcRecordingId: number, dstRecordingId: number): ArchiveRequest<number> {
    return this.#ask('migrateSegments', srcRecordingId, dstRecordingId);
  }

  /** Closes the control session. The archive ends the session's replays and replications, and waiting requests fail. */
  close(): void {
    const session = this.#session;
    if (session.state === ArchiveClientState.CLOSED) {
      return;
    }
    session.state = ArchiveClientState.CLOSED;
    const { aeron, ownsAeronClient } = this.context;
    if (aeron.isClosed) {
      return;
    }
    if (this.archiveProxy.publication.isConnected) {
      try {
        this.archiveProxy.closeSession(this.controlSessionId);
      } catch (error) {
        this.context.errorHandler?.(error);
      }
    }
    if (ownsAeronClient) {
      aeron.close();
    } else {
      this.archiveProxy.publication.close();
      session.subscription.close();
    }
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  /** Called when the connection to the archive is lost. */
  onDisconnected(): void {
    if (this.#session.state === ArchiveClientState.CONNECTED) {
      this.#session.state = ArchiveClientState.DISCONNECTED;
    }
  }

  /** Adds a publication and starts its recording. If that fails or is cancelled, the publication is closed. */
  *#addRecorded<P extends Publication>(adding: Procedure<P>): Procedure<P> {
    const publication = yield* this.#session.within('adding a publication', adding);
    const { channel, streamId, sessionId } = publication;
    let isDone = false;
    try {
      if (!publication.isOriginal) {
        throw new AeronError(
          'ALREADY_ADDED',
          `publication already added for channel=${channel} streamId=${streamId}; record that one, or use addRecordedExclusivePublication`,
        );
      }
      const recorded = ChannelUri.addSessionId(channel, sessionId);
      yield* this.#session.call(this.#make('startRecording', recorded, streamId, SourceLocation.LOCAL, false));
      isDone = true;
      return publication;
    } finally {
      if (!isDone) {
        publication.close();
      }
    }
  }

  #stopRequest(what: string | number | Publication, streamId: number | undefined): UnsentRequest {
    if (typeof what === 'number') {
      return this.#make('stopRecordingSubscription', what);
    }
    return what instanceof Publication
      ? this.#make('stopRecording', ChannelUri.addSessionId(what.channel, what.sessionId), what.streamId)
      : this.#make('stopRecording', what, streamId!);
  }

  #make<Name extends keyof ArchiveProxy>(name: Name, ...args: RequestArguments<Name>): UnsentRequest {
    return unsentRequest(this.archiveProxy, name, ...args);
  }

  #ask<Name extends keyof ArchiveProxy>(name: Name, ...args: RequestArguments<Name>): ArchiveRequest<number> {
    return this.#request(this.#session.callForNumber(this.#make(name, ...args)));
  }

  #tell(request: UnsentRequest): ArchiveRequest<void> {
    return this.#request(map(this.#session.call(request), () => {}));
  }

  /** Sends a request. Returns false when the archive refuses it with `allowedErrorCode`. */
  #try(request: UnsentRequest, allowedErrorCode: ArchiveErrorCode): ArchiveRequest<boolean> {
    const procedure = this.#session.call(request);
    return this.#request(
      (function* (): Procedure<boolean> {
        try {
          yield* procedure;
          return true;
        } catch (error) {
          if (error instanceof ArchiveError && error.errorCode === allowedErrorCode) {
            return false;
          }
          throw error;
        }
      })(),
    );
  }

  #request<T>(procedure: Procedure<T>): ArchiveRequest<T> {
    return new ArchiveRequest(this.context, procedure);
  }

  #isConnected(): boolean {
    const { isConnected } = this.#session.subscription;
    if (!isConnected) {
      this.onDisconnected();
    }
    return isConnected;
  }

  #handle(error: ArchiveError | undefined): void {
    if (error === undefined) {
      return;
    }
    if (this.context.errorHandler === undefined) {
      throw error;
    }
    this.context.errorHandler(error);
  }
}

function create(connection: Connection): AeronArchive {
  return new AeronArchive(connection);
}

function aeronOptions(
  context: Pick<AeronArchiveContext, 'aeronDirectoryName' | 'clientName' | 'errorHandler' | 'platform'>,
) {
  const { aeronDirectoryName, clientName, errorHandler, platform } = context;
  return {
    aeronDirectoryName,
    clientName: clientName || 'archive-client',
    errorHandler,
    subscriberErrorHandler: rethrow,
    platform,
  };
}

/** Throws errors of malformed messages out of the poll. */
function rethrow(error: unknown): never {
  throw error;
}

function* map<A, B>(procedure: Procedure<A>, change: (result: A) => B): Procedure<B> {
  return change(yield* procedure);
}
