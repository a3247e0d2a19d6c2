import {
  type AgentInputs,
  AgentInvoker,
  AgentTerminationError,
  ALLOW_ALL,
  AtomicBuffer,
  authenticatorOf,
  DENY_ALL,
  type DispatchedAgent,
  MILLISECOND_NS,
} from '../../agrona/internal.ts';
import { type Subscription, unexpectedClose } from '../../client/internal.ts';
import { ChannelUri, limitResponseChannel, NameLimit } from '../../protocol/internal.ts';
import { type AeronArchiveOptions, ArchiveError, PROTOCOL_SEMANTIC_VERSION } from '../client/mod.ts';
import { Deletions } from './administration/deletions.ts';
import { RecordingAdministration } from './administration/recording-administration.ts';
import { SegmentAdministration } from './administration/segment-administration.ts';
import type { ArchiveContext } from './archive-context.ts';
import type { ArchiveMarkFile } from './archive-mark-file.ts';
import { ControlRequests } from './control/control-requests.ts';
import { type ConnectRequest, ControlSessionAdapter, versionComplaint } from './control/control-session-adapter.ts';
import { Listings } from './control/listings.ts';
import { DamagedRecordings } from './damaged-recordings.ts';
import type { RecordingEventsProxy } from './recording/recording-events-proxy.ts';
import type { RecordingSession } from './recording/recording-session.ts';
import { Recordings } from './recording/recordings.ts';
import { Replays } from './replay/replays.ts';
import { Replications } from './replication/replications.ts';
import { scrub } from './scrub.ts';
import { ControlResponseProxy } from './sessions/control-response-proxy.ts';
import { archiveEvent, ControlSession, type ControlSessionContext } from './sessions/control-session.ts';
import { addControlSessionCounter } from './sessions/control-session-counter.ts';
import type { Session } from './sessions/session.ts';
import { SessionWorker } from './sessions/session-worker.ts';
import { stripChannel } from './stripped-channel.ts';

/** Each control session takes a publication and a counter of the driver. Upstream has no limit. */
const MAX_CONTROL_SESSIONS = 1024;
/** The interval at which an idle archive verifies the next 64 KiB of recorded data: 5 GB per day. */
const SCRUB_INTERVAL_MS = 1000;

const isResting = (session: Session): boolean => session.isResting === true;
const isSteady = (session: RecordingSession): boolean => session.isSteady;

export interface ArchiveConductorOptions {
  readonly context: ArchiveContext;
  readonly markFile: ArchiveMarkFile;
  readonly controlSubscription: Subscription | undefined;
  readonly localControlSubscription: Subscription;
  readonly recordingEventsProxy: RecordingEventsProxy | undefined;
  readonly archiveClientOptions: AeronArchiveOptions;
  /** Releases what the archive owns; called when the last part of the conductor has stopped. */
  readonly onClosed: () => void;
}

/**
 * The archive's agent. It polls for requests and drives the sessions that they create, the recorder and the replayer,
 * all in one duty cycle:
 *
 *     requests -> tokens, subscriptions -> control sessions, listings, deletions, replications
 *              -> Replayer -> client, driver -> Recorder -> client, driver
 *
 * Recorder and replayer call the rest of the archive only when a session ends, so each could have a thread of its own.
 * The conductor terminates when the driver is lost. Upstream: `ArchiveConductor`, `SharedModeArchiveConductor`.
 */
export class ArchiveConductor extends SessionWorker<Session> implements DispatchedAgent {
  override readonly roleName = 'archive-conductor';
  readonly inputs: AgentInputs;
  private readonly options: ArchiveConductorOptions;
  private readonly context: ArchiveContext;
  private readonly recordings: Recordings;
  private readonly replays: Replays;
  private readonly adapter: ControlSessionAdapter;
  private readonly controlSessionContext: ControlSessionContext;
  private readonly recorderInvoker: AgentInvoker;
  private readonly replayerInvoker: AgentInvoker;
  private readonly closeHandlerId: number;
  private nextSessionId: number;
  private tickDeadlineNs = Number.NEGATIVE_INFINITY;
  private readonly damaged: DamagedRecordings;
  private readonly scrubbing: Generator | undefined;
  private scrubTimeMs = 0;
  private areSessionsResting: boolean = false;

  constructor(options: ArchiveConductorOptions) {
    const { context } = options;
    super(context.errorHandler);
    this.options = options;
    this.context = context;
    this.inputs = context.aeron.inputs;
    this.nextSessionId = context.platform.random.nextInt32() >>> 1;
    const addSession = (session: Session) => this.addSession(session);
    const deletions = new Deletions(context, addSession);
    this.recordings = new Recordings({
      context,
      recordingEventsProxy: options.recordingEventsProxy,
      checksumBuffer:
        context.recordChecksum === undefined ? undefined : AtomicBuffer.allocate(context.options.fileIoMaxLength),
      isExtensionPrevented: (recording) => deletions.preventsExtending(recording),
    });
    this.damaged = new DamagedRecordings(context);
    this.replays = new Replays({
      context,
      onError: this.damaged.onError,
      liveRecording: (recordingId) => this.recordings.session(recordingId),
      isDeletingBeyondEnd: (recording) => deletions.deletesBeyondEndOf(recording),
      addSession,
    });
    this.adapter = this.newAdapter(deletions, addSession);
    this.controlSessionContext = {
      aeron: context.aeron,
      clock: context.clock,
      errorHandler: context.errorHandler,
      authenticator: authenticatorOf(context.options),
      controlResponseProxy: new ControlResponseProxy(context.eventLog),
      nameLimit: new NameLimit(context.platform.clock),
      connectTimeoutMs: context.connectTimeoutMs,
      sessionLivenessCheckIntervalMs: context.options.sessionLivenessCheckIntervalNs / MILLISECOND_NS,
      eventLog: context.eventLog,
    };
    this.scrubbing = context.options.recordHashes
      ? scrub({ ...context, writerOf: (id) => this.recordings.session(id)?.writer, onError: this.damaged.onError })
      : undefined;
    const { errorHandler } = context;
    this.recorderInvoker = new AgentInvoker(errorHandler, undefined, this.recordings.recorder);
    this.replayerInvoker = new AgentInvoker(errorHandler, undefined, this.replays.replayer);
    this.closeHandlerId = context.aeron.addCloseHandler(() => {
      context.isAborted = true;
    });
  }

  onStart(): void {
    this.recorderInvoker.start();
    this.replayerInvoker.start();
    this.context.counters.dutyCycleTracker.update(this.context.platform.clock.nanoTime());
  }

  override doWork(): number {
    const { context } = this;
    const { clock } = context.platform;
    this.checkDriver();
    const nowNs = clock.nanoTime();
    context.counters.dutyCycleTracker.measureAndUpdate(nowNs);
    const { defersPeriodicWork } = this.inputs;
    let workCount = 0;
    if (defersPeriodicWork) {
      context.clock.update(clock.epochTimeMs());
    } else if (nowNs >= this.tickDeadlineNs) {
      this.tickDeadlineNs = nowNs + MILLISECOND_NS;
      workCount += this.onTime(clock.epochTimeMs());
    }
    workCount += this.adapter.poll();
    workCount += this.invokeDriver();
    workCount += this.recordings.doWork();
    workCount += super.doWork();
    workCount += this.replayerInvoker.invoke();
    workCount += this.invokeDriver();
    const recordedCount = this.recorderInvoker.invoke();
    workCount += defersPeriodicWork ? 0 : this.invokeClient() + this.invokeDriver();
    const { recorder } = this.recordings;
    this.inputs.isFinished =
      workCount === 0 && this.every(isResting) && this.replays.replayer.every(isResting) && recorder.every(isSteady);
    this.areSessionsResting = this.inputs.isFinished && recorder.every(isResting);
    workCount += recordedCount;
    const nowMs = context.clock.epochTimeMs();
    if (!defersPeriodicWork && workCount === 0 && nowMs >= this.scrubTimeMs) {
      this.scrubTimeMs = nowMs + SCRUB_INTERVAL_MS;
      this.recordings.flushSums();
      this.scrubbing?.next();
    }
    return workCount;
  }

  hasInput(): boolean {
    return !this.areSessionsResting;
  }

  /** Image handler for the control subscriptions. */
  readonly onUnavailableImage: ControlSessionAdapter['onUnavailableImage'] = (image) => {
    this.adapter.onUnavailableImage(image);
  };

  protected override beforeSessionsClose(): void {
    this.recorderInvoker.close();
    this.replayerInvoker.close();
  }

  protected override afterSessionsClose(): void {
    const { context, options } = this;
    this.guard(() => this.scrubbing?.return(undefined));
    if (!context.isAborted) {
      context.aeron.removeCloseHandler(this.closeHandlerId);
      this.guard(() => this.recordings.close());
      this.guard(() => this.damaged.close());
      this.guard(() => options.localControlSubscription.close());
      this.guard(() => options.controlSubscription?.close());
      this.guard(() => options.recordingEventsProxy?.close());
    }
    options.onClosed();
  }

  private onTime(nowMs: number): number {
    this.context.clock.update(nowMs);
    this.replays.checkTokens(nowMs);
    this.options.markFile.keepAlive(nowMs);
    return this.invokeClient();
  }

  private invokeClient(): number {
    const workCount = this.context.aeron.conductorAgentInvoker!.invoke();
    this.checkDriver();
    return workCount;
  }

  private invokeDriver(): number {
    const invoker = this.context.options.mediaDriverAgentInvoker;
    if (invoker === undefined) {
      return 0;
    }
    const workCount = invoker.invoke();
    if (invoker.isClosed) {
      throw new AgentTerminationError('unexpected driver close');
    }
    return workCount;
  }

  private checkDriver(): void {
    if (this.context.isAborted || this.context.aeron.isClosed) {
      this.context.isAborted = true;
      throw unexpectedClose();
    }
  }

  private newAdapter(deletions: Deletions, addSession: (session: Session) => void): ControlSessionAdapter {
    const { context, options, recordings, replays } = this;
    const { authorisationServiceName, authorisationServiceSupplier } = context.options;
    const requests = new ControlRequests({
      archiveId: context.archiveId,
      administration: new RecordingAdministration(context, recordings, replays, deletions),
      listings: new Listings(context, recordings, addSession),
      recordings,
      replays,
      replications: new Replications({
        context,
        recordings,
        addSession,
        newSessionId: () => this.nextSessionId++,
        archiveClientOptions: options.archiveClientOptions,
      }),
      segments: new SegmentAdministration(context, recordings, replays, deletions, addSession),
    });
    return new ControlSessionAdapter({
      controlSubscription: options.controlSubscription,
      localControlSubscription: options.localControlSubscription,
      requests,
      authorisationService:
        authorisationServiceSupplier?.() ?? (authorisationServiceName === 'DENY_ALL' ? DENY_ALL : ALLOW_ALL),
      errorHandler: context.errorHandler,
      eventLog: context.eventLog,
      connect: (request) => this.connect(request),
    });
  }

  private connect(request: ConnectRequest): ControlSession {
    const { context } = this;
    const { correlationId, encodedCredentials, image, knowsRejections } = request;
    if (context.counters.controlSessions.get() >= MAX_CONTROL_SESSIONS) {
      if (!this.adapter.makeRoom()) {
        throw new ArchiveError(`more than ${MAX_CONTROL_SESSIONS} control sessions; refused ${image.sourceIdentity}`);
      }
      context.errorHandler(
        archiveEvent(`more than ${MAX_CONTROL_SESSIONS} control sessions: closing those whose clients do not respond`),
      );
    }
    const responseChannel = this.responseChannel(request);
    const sessionId = this.nextSessionId++;
    // The authenticator is application code and may throw: call it first, while there is nothing to undo.
    this.controlSessionContext.authenticator.onConnectRequest(
      sessionId,
      encodedCredentials,
      context.clock.epochTimeMs(),
    );
    const session = new ControlSession(this.controlSessionContext, {
      sessionId,
      correlationId,
      image,
      responseChannel,
      responseStreamId: request.responseStreamId,
      counterRegistrationId: addControlSessionCounter(context.aeron, context.archiveId, sessionId, request),
      invalidVersionMessage: versionComplaint(request.version, PROTOCOL_SEMANTIC_VERSION),
      onClose: (closed, reason) => this.onSessionClosed(closed, reason, knowsRejections),
    });
    this.addSession(session);
    context.counters.controlSessions.incrementRelease();
    return session;
  }

  /**
   * The response channel that the client asked for, within limits; the archive's options supply what the client left
   * out.
   */
  private responseChannel({ image, responseChannel }: ConnectRequest): string {
    const { controlMtuLength, controlTermBufferLength, controlTermBufferSparse } = this.context.options;
    const channel = ChannelUri.parse(responseChannel);
    limitResponseChannel(channel);
    const builder = stripChannel(channel)
      .termLength(channel.get('term-length') ?? controlTermBufferLength)
      .sparse(controlTermBufferSparse)
      .mtu(channel.get('mtu') ?? controlMtuLength);
    return (channel.hasControlModeResponse ? builder.responseCorrelationId(image.correlationId) : builder).build();
  }

  private onSessionClosed(
    session: ControlSession,
    terminationReason: string | undefined,
    knowsRejections: boolean,
  ): void {
    const { counters, errorHandler, isAborted } = this.context;
    this.adapter.removeSession(session);
    this.replays.removeTokensOf(session);
    if (!counters.controlSessions.isClosed) {
      counters.controlSessions.decrementRelease();
    }
    if (terminationReason !== undefined) {
      errorHandler(archiveEvent(`${session} terminated: ${terminationReason}`));
      if (knowsRejections && !isAborted && !session.image.isClosed) {
        session.image.asyncReject(terminationReason);
      }
    }
  }
}
