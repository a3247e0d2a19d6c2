import { type ErrorHandler, formatDuration, NULL_VALUE, type Procedure, within } from '../../../agrona/internal.ts';
import {
  type AeronArchive,
  type RecordingSignalEvent,
  ReplayMerge,
  SourceLocation,
} from '../../../archive/client/mod.ts';
import { Adding, type Aeron, type ControlledFragmentHandler, type Image } from '../../../client/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { ClusterEvent, ClusterRole } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import { MAX_PATIENCE_NS } from '../core/patience.ts';
import { putControlEndpoint } from '../member/channels.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { Roster } from '../member/roster.ts';
import { LogAdapter, type LogListener } from './log-adapter.ts';
import type { LogPublisher } from './log-publisher.ts';
import { type LogRecording, withClusterId } from './log-recording.ts';
import { LocalReplay } from './log-replay.ts';
import { RecordingReplication } from './log-replication.ts';
import { LogSubscription } from './log-subscription.ts';
import { MemberListSearch } from './member-list-search.ts';
import type { RecoveryPlanner } from './recovery-planner.ts';
import type { ServiceLog } from './service-log.ts';

/** Reads the log inside the consensus module. */
interface LogReader {
  readonly onFragment: ControlledFragmentHandler;
  joinAsLeader(channel: string, streamId: number, logPosition: number): Procedure<void>;
}

export interface MemberLogParameters {
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
  readonly context: ConsensusModuleContext;
  readonly publisher: LogPublisher;
  readonly recording: LogRecording;
  readonly planner: RecoveryPlanner;
  readonly serviceLog: ServiceLog;
  readonly listener: LogListener;
  readonly extension?: { readonly log: LogReader } | undefined;
  readonly roster: Roster;
  /** Runs the procedures that end with the attempt of an election. */
  readonly procedures: ProcedureQueue;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
  readonly report: ErrorHandler;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
}

/**
 * The log of this member. A leader publishes it, and the others receive it; it can be replayed from this node's
 * recording, and replicated from that of another member. It is always recorded. Methods that take more than one duty
 * cycle are procedures; only one of them may run at a time.
 */
export class MemberLog {
  readonly publisher: LogPublisher;
  readonly adapter: LogAdapter;
  readonly recording: LogRecording;
  readonly serviceLog: ServiceLog;
  readonly lists: MemberListSearch;
  readonly #p: MemberLogParameters;
  readonly #subscription: LogSubscription;
  #channelTag = 0;
  #replay: { readonly source: LocalReplay; readonly stopPosition: number; isRunning: boolean } | undefined;
  #replication: RecordingReplication | undefined;
  #reportedReplicationPosition = NULL_VALUE;
  #isImageAwaited = false;

  constructor(parameters: MemberLogParameters) {
    const { aeron, context, listener } = parameters;
    this.#p = parameters;
    this.publisher = parameters.publisher;
    this.adapter = new LogAdapter(listener, context.logFragmentLimit, parameters.extension?.log.onFragment);
    this.recording = parameters.recording;
    this.serviceLog = parameters.serviceLog;
    this.#subscription = new LogSubscription(aeron, context);
    this.lists = new MemberListSearch(parameters);
    parameters.roster.watch(() => this.#sendToFollowers());
  }

  /** The position up to which the log is applied; -1 while no log is read. */
  get appliedPosition(): number {
    return this.adapter.image === undefined ? NULL_VALUE : this.adapter.position;
  }

  /** The position of this member's log publication; -1 when it is not the leader. */
  get publishedPosition(): number {
    return this.publisher.isConnected ? this.publisher.position : NULL_VALUE;
  }

  get isReplaying(): boolean {
    return this.#replay !== undefined;
  }

  /** Reads the log up to a limit, or a replay up to its end. Returns the number of fragments that were read. */
  poll(limit: number): number {
    const fragments = this.adapter.poll(this.#replay?.stopPosition ?? limit);
    if (fragments > 0) {
      this.#p.context.agreedClock?.follow(this.adapter.time);
    }
    return fragments;
  }

  /**
   * Passes events to the core when an image becomes available, a replay ends, or a replication makes progress.
   * @param isPaused whether a snapshot is being taken, which pauses a replay
   */
  observe(nowNs: number, isPaused: boolean): number {
    return this.#observeImage() + this.#observeReplay(isPaused) + this.#observeReplication(nowNs);
  }

  /** Called when the election no longer waits for an image or for the end of a replay. */
  stopAwaiting(): void {
    this.#isImageAwaited = false;
    if (this.#replay !== undefined) {
      this.#replay.isRunning = false;
    }
  }

  onSignal(event: RecordingSignalEvent): void {
    this.#replication?.onSignal(event);
  }

  /**
   * Leaves the log and the term, after the services have joined the log that was announced to them. Returns the
   * position at which the recording ends; -1 when there is none.
   */
  *leave(): Procedure<number> {
    this.stopAwaiting();
    yield* this.serviceLog.leave();
    if (this.adapter.image !== undefined) {
      this.lists.peek(this.adapter.image);
    }
    // A leader knows the lists that it has appended.
    this.lists.position = Math.max(this.lists.position, this.publishedPosition);
    this.adapter.disconnect();
    this.publisher.disconnect();
    yield* this.recording.stop();
    const position = yield* this.recording.awaitStopPosition();
    if (position !== NULL_VALUE) {
      yield* this.#p.planner.refresh();
    }
    yield* this.#subscription.close();
    return position;
  }

  /**
   * Adds the publication with which this leader continues the log. Returns its session id.
   * @throws RegistrationError
   */
  *addPublication(position: number): Procedure<number> {
    const { aeron, context } = this.#p;
    const { thisMember, isLogMdc, logStreamId } = context;
    const uri = ChannelUri.parse(context.logChannel);
    this.#channelTag = aeron.nextCorrelationId();
    uri.put('alias', 'log');
    uri.put('tags', `${this.#channelTag},${aeron.nextCorrelationId()}`);
    if (uri.isUdp) {
      if (isLogMdc) {
        uri.put('control-mode', 'manual');
        if (context.enableControlOnLogChannel) {
          putControlEndpoint(uri, thisMember.endpoints.log);
        }
      }
      uri.put('ssc', String(this.#p.roster.isAlone));
    }
    this.#putPosition(uri, position);
    const publication = yield* Adding.exclusivePublication(aeron, uri.toString(), logStreamId);
    this.publisher.publication = publication;
    this.#sendToFollowers();
    return publication.sessionId;
  }

  /** Makes the archive record the publication of this leader, and the services join it. */
  *joinAsLeader(logSessionId: number, logPosition: number, isStartup: boolean): Procedure<void> {
    const { context, serviceLog } = this.#p;
    const isIpc = ChannelUri.parse(context.logChannel).isIpc;
    const channel = `aeron:${isIpc ? 'ipc' : 'udp'}?tags=${this.#channelTag}|session-id=${logSessionId}|alias=log`;
    yield* this.recording.start(
      withClusterId(channel, context.clusterId),
      context.logStreamId,
      logSessionId,
      SourceLocation.LOCAL,
    );
    const join = {
      logPosition,
      maxLogPosition: Number.POSITIVE_INFINITY,
      memberId: context.thisMember.id,
      logSessionId,
      logStreamId: context.logStreamId,
      isStartup,
      role: ClusterRole.LEADER,
      logChannel: isIpc ? channel : `aeron-spy:${channel}`,
    };
    yield* serviceLog.lead(join, () => !this.publisher.isConnected);
    if (this.#p.extension !== undefined) {
      yield* this.#p.extension.log.joinAsLeader(join.logChannel, context.logStreamId, logPosition);
    }
  }

  /** Subscribes to the log of a leader. Returns the endpoint for the replay if the destination is `catchup`. */
  *addSubscription(logSessionId: number, destination: 'catchup' | 'live'): Procedure<string | undefined> {
    yield* this.#subscription.add(logSessionId);
    this.#subscription.addDestination(destination);
    this.#isImageAwaited = true;
    return destination === 'catchup' ? yield* this.#subscription.resolveCatchupEndpoint() : undefined;
  }

  /**
   * Adds another destination to the log subscription. The returned procedure waits until the driver receives from it.
   */
  addDestination(destination: 'catchup' | 'live'): Procedure<void> {
    return this.#subscription.addDestination(destination);
  }

  removeDestination(destination: 'catchup' | 'live'): void {
    this.#subscription.removeDestination(destination);
  }

  *closeSubscription(): Procedure<void> {
    this.#isImageAwaited = false;
    yield* this.#subscription.close();
  }

  /**
   * Makes the archive record the log of the leader, and the services join it unless they lag; then this member reads it as well.
   * @throws ClusterEvent when the log has gone
   */
  *joinAsFollower(joinPosition: number, isStartup: boolean): Procedure<void> {
    const { context, report, serviceLog } = this.#p;
    const image = this.#subscription.image;
    if (image === undefined) {
      throw new ClusterEvent('the leader has ended its log before this member could join it');
    }
    const { channel, streamId } = this.#subscription;
    const { clock } = context.platform;
    const startNs = clock.nanoTime();
    const late = (limitNs: number) =>
      `the archive of this member has not begun to record it within ${formatDuration(limitNs)}; the machine may be overloaded`;
    let isReported = false;
    yield* within(
      this.recording.start(withClusterId(channel, context.clusterId), streamId, image.sessionId, SourceLocation.REMOTE),
      () => {
        const waitedNs = clock.nanoTime() - startNs;
        if (waitedNs >= context.joinTimeoutNs && waitedNs < this.#timeoutNs && !isReported) {
          isReported = true;
          report(new ClusterEvent(`still joining the log as follower: ${late(context.joinTimeoutNs)}`));
        }
        return image.isClosed || waitedNs >= this.#timeoutNs;
      },
      () =>
        new ClusterEvent(
          `failed to join log as follower: ${image.isClosed ? 'the leader has ended it, or cannot be reached' : late(this.#timeoutNs)}`,
        ),
    );
    const join = {
      logPosition: joinPosition,
      maxLogPosition: Number.POSITIVE_INFINITY,
      memberId: context.thisMember.id,
      logSessionId: image.sessionId,
      logStreamId: streamId,
      isStartup,
      role: ClusterRole.FOLLOWER,
      logChannel: channel,
    };
    yield* serviceLog.follow(join, image);
    this.adapter.image = image;
  }

  /** Replays the recording of this node to this member and its services. */
  *startReplay(position: number, stopPosition: number): Procedure<void> {
    const { aeron, archive, context, serviceLog } = this.#p;
    const source = new LocalReplay(archive);
    const replay = { source, stopPosition, isRunning: false };
    this.#replay = replay;
    const image = yield* source.start(aeron, {
      recordingId: this.recording.recordingId,
      position,
      length: stopPosition - position,
      channel: context.replayChannel,
      streamId: context.replayStreamId,
    });
    const join = {
      logPosition: position,
      maxLogPosition: stopPosition,
      memberId: context.thisMember.id,
      logSessionId: image.sessionId,
      logStreamId: context.replayStreamId,
      isStartup: true,
      role: ClusterRole.FOLLOWER,
      logChannel: image.subscription.channel,
    };
    yield* serviceLog.follow(join, image);
    this.adapter.image = image;
    replay.isRunning = true;
  }

  /**
   * Leaves the replay. The services may be slower than this member, and must read up to the same position, where the
   * next log begins. So the replay is not stopped: the archive ends it when they have left it as well.
   */
  leaveReplay(): void {
    if (this.#replay !== undefined) {
      this.adapter.disconnect();
      this.#replay.source.closeSubscription();
      this.#replay = undefined;
    }
  }

  /** Replicates the log from the archive of another member to that of this node. */
  *startReplication(
    source: { archiveEndpoint: string; archiveResponseEndpoint: string | undefined; recordingId: number },
    stopPosition: number,
    nowNs: number,
  ): Procedure<void> {
    const { aeron, archive, context } = this.#p;
    const channel = replicationChannel(context.replicationChannel, source.archiveResponseEndpoint);
    const { recordingId } = this.recording;
    this.#reportedReplicationPosition = NULL_VALUE;
    this.#replication = new RecordingReplication(archive, {
      srcRecordingId: source.recordingId,
      srcControlChannel: ChannelUri.createDestinationUri(context.leaderArchiveControlChannel, source.archiveEndpoint),
      srcControlStreamId: archive.context.controlRequestStreamId,
      params: {
        ...(recordingId === NULL_VALUE ? {} : { dstRecordingId: recordingId }),
        ...(source.archiveResponseEndpoint === undefined ? {} : { srcResponseChannel: channel }),
        stopPosition,
        replicationChannel: channel,
        replicationSessionId: aeron.nextCorrelationId() | 0,
      },
      progressTimeoutNs: this.#timeoutNs,
      progressIntervalNs: context.leaderHeartbeatIntervalNs,
    });
    yield* this.#replication.start(nowNs);
  }

  /** Leaves the replication at once. The returned procedure stops it. */
  stopReplication(): Procedure<void> {
    const replication = this.#replication;
    this.#replication = undefined;
    return stopped(replication);
  }

  /** Removes the entries after a position from the recording. They were never committed. */
  *truncate(position: number): Procedure<void> {
    yield* this.serviceLog.withoutReplay(this.recording.truncate(position));
    this.adapter.disconnect(position);
  }

  /** Closes the publication and the subscriptions. The archive continues to record. */
  close(): void {
    this.publisher.disconnect();
    this.adapter.disconnect();
    this.#subscription.disconnect();
    this.serviceLog.close();
    this.#replay?.source.closeSubscription();
  }

  /** The limit for the archive of this member. The core has the shorter one for other members, which adapts. */
  get #timeoutNs(): number {
    return Math.max(this.#p.context.joinTimeoutNs, MAX_PATIENCE_NS);
  }

  #sendToFollowers(): void {
    const { context, roster } = this.#p;
    if (context.isLogMdc && this.publisher.isConnected) {
      this.publisher.setDestinations(roster.logReceivers.map(({ endpoints }) => endpoints.log));
    }
  }

  #putPosition(uri: ChannelUri, position: number): void {
    const log = this.#p.planner.plan?.log;
    if (log === undefined) {
      uri.put('init-term-id', '0');
      uri.put('term-id', '0');
      uri.put('term-offset', '0');
    } else {
      uri.initialPosition(position, log.initialTermId, log.termBufferLength);
      uri.put('mtu', String(log.mtuLength));
    }
  }

  #observeImage(): number {
    if (!this.#isImageAwaited) {
      return 0;
    }
    const image: Image | undefined = this.#subscription.image;
    if (image === undefined) {
      this.#subscription.checkChannel();
      return 0;
    }
    this.#isImageAwaited = false;
    const { joinPosition, termBufferLength } = image;
    const liveAddWindow = ReplayMerge.liveAddWindow(termBufferLength);
    this.#p.step({ type: 'logImageAvailable', joinPosition, liveAddWindow });
    return 1;
  }

  #observeReplay(isPaused: boolean): number {
    if (this.#replay?.isRunning !== true || isPaused) {
      return 0;
    }
    const { position } = this.adapter;
    if (position >= this.#replay.stopPosition) {
      this.#replay.isRunning = false;
      this.#p.step({ type: 'replayDone', position });
      return 1;
    }
    if (this.adapter.isImageClosed) {
      throw new ClusterEvent(`unexpected image close when replaying log: position=${position}`);
    }
    return 0;
  }

  #observeReplication(nowNs: number): number {
    const replication = this.#replication;
    if (replication === undefined) {
      return 0;
    }
    replication.poll(nowNs);
    const { recordingId, position, isDone } = replication;
    if (recordingId !== NULL_VALUE) {
      this.recording.recordingId = recordingId;
    }
    if (isDone) {
      this.#replication = undefined;
      this.recording.stopPosition = position;
      replication.logEnd(this.#p.events, this.#p.context.clusterMemberId, 'ELECTION');
    } else if (position === this.#reportedReplicationPosition) {
      return 0;
    }
    this.#reportedReplicationPosition = position;
    if (isDone) {
      this.#p.procedures.add(this.#completeReplication(recordingId, position));
    } else {
      this.#p.step({ type: 'replicationProgress', recordingId, position });
    }
    return 1;
  }

  *#completeReplication(recordingId: number, position: number): Procedure<void> {
    yield* this.lists.searchTo(recordingId, this.adapter.position, position);
    this.#p.step({ type: 'replicationDone', recordingId, position });
  }
}

/**
 * The channel on which this node's archive receives a replication. It is a response channel when the source has an
 * endpoint for that.
 */
function replicationChannel(channel: string, archiveResponseEndpoint: string | undefined): string {
  if (archiveResponseEndpoint === undefined) {
    return channel;
  }
  const uri = ChannelUri.parse(channel);
  uri.remove('endpoint');
  uri.put('control', archiveResponseEndpoint);
  uri.put('control-mode', 'response');
  return uri.toString();
}

function* stopped(running: { stop(): Procedure<void> } | undefined): Procedure<void> {
  if (running !== undefined) {
    yield* running.stop();
  }
}
