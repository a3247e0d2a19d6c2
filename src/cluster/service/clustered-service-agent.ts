import {
  AeronError,
  type AgentInputs,
  type AgentInvoker,
  AgentTerminationError,
  block,
  type DispatchedAgent,
  type IdleStrategy,
  MILLISECOND_NS,
  messageOf,
  NULL_POSITION,
  NULL_VALUE,
} from '../../agrona/internal.ts';
import { Adding, type Aeron, type Image, unexpectedClose } from '../../client/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { FrameDescriptor } from '../../protocol/internal.ts';
import { ClusterEvent, ClusterRole, SESSION_HEADER_LENGTH, SNAPSHOT_FOLLOWS } from '../protocol/mod.ts';
import type { ClusteredService } from './api/clustered-service.ts';
import { MemberComparison } from './comparison/member-comparison.ts';
import { CommitPosition } from './consensus-module/commit-position.ts';
import { ConsensusModuleProxy } from './consensus-module/consensus-module-proxy.ts';
import { type ActiveLog, type ConsensusModuleListener, ServiceAdapter } from './consensus-module/service-adapter.ts';
import type { ContainerResources } from './container-resources.ts';
import { ClusterTerminationError } from './errors.ts';
import { BoundedLogAdapter } from './log/bounded-log-adapter.ts';
import { LogJoin } from './log/log-join.ts';
import { ServiceLogHandler } from './log/service-log-handler.ts';
import { ServiceAcks } from './service-acks.ts';
import { tryStartService } from './service-start.ts';
import { LaterSnapshot } from './snapshots/later-snapshot.ts';
import { ServiceSnapshots } from './snapshots/service-snapshots.ts';
import { EntrySums } from './state/entry-sums.ts';
import { PendingReads } from './state/pending-reads.ts';
import { ServiceCluster } from './state/service-cluster.ts';
import type { HandlerTimes } from './times/handler-times.ts';
import { ServiceTurns } from './times/service-turns.ts';

/** A turn also ends after this many times `logFragmentLimit`, so that the replies of quick handlers leave early. */
const POLLS_WHEN_BEHIND = 20;
/** The interval at which a service without messages does its background work. */
const BACKGROUND_WORK_INTERVAL_NS = 4 * MILLISECOND_NS;
/** The delay before the agent reports that the driver has only consensus modules of other clusters. */
const CLUSTER_ID_PATIENCE_NS = 10_000 * MILLISECOND_NS;
const TERMINATION_ACK_ATTEMPTS = 5;

/**
 * Feeds the log to a service. One duty cycle:
 *
 *     every millisecond:  Aeron client, mark file, requests of the consensus module
 *     log up to the commit position  ─▶ service, for about 5 ms
 *     background work of the service
 *
 * The agent never waits for the consensus module, which may run in the same loop and wait for the agent. There are two
 * exceptions: a service may wait in `cluster.idleStrategy`, and a snapshot waits for the archive. The idle strategy of
 * the agent then runs the Aeron client, the mark file and the background work.
 *
 * Upstream: `io.aeron.cluster.service.ClusteredServiceAgent`.
 */
export class ClusteredServiceAgent implements DispatchedAgent, ConsensusModuleListener {
  readonly roleName: string;
  readonly reads: PendingReads;
  readonly inputs: AgentInputs;
  readonly comparison: MemberComparison | undefined;
  private readonly resources: ContainerResources;
  private readonly aeron: Aeron;
  private readonly aeronInvoker: AgentInvoker;
  private readonly service: ClusteredService;
  private readonly consensusModuleProxy: ConsensusModuleProxy;
  private readonly serviceAdapter: ServiceAdapter;
  private readonly cluster: ServiceCluster;
  private readonly acks: ServiceAcks;
  private readonly snapshots: ServiceSnapshots;
  private readonly logHandler: ServiceLogHandler;
  private readonly logAdapter: BoundedLogAdapter;
  private readonly handlerTimes: HandlerTimes | undefined;
  private readonly turns: ServiceTurns;
  private activeLog: ActiveLog | undefined;
  private join: LogJoin | undefined;
  private commitPosition: CommitPosition | undefined;
  /** The snapshot that a copy of the service is taking. */
  private laterSnapshot: LaterSnapshot | undefined;
  private isServiceActive = false;
  private isClosed = false;
  private terminationPosition = NULL_POSITION;
  private isTerminationAckRequired = true;
  private clusterIdDeadlineNs: number | undefined;
  private backgroundWorkNs = 0;
  /** Created once, so that a duty cycle allocates nothing. */
  private readonly backgroundWork = () => this.service.doBackgroundWork!(this.backgroundWorkNs);
  private lastSlowTickNs = 0;
  /** The commit position, if the last poll has applied the log up to there. */
  private reachedPosition: number = NULL_POSITION;

  /** Adds the streams to and from the consensus module, and waits for the driver. */
  constructor(resources: ContainerResources) {
    const { options, aeron, service } = resources;
    this.handlerTimes = resources.handlerTimes;
    this.turns = new ServiceTurns(resources.costCounter);
    const idleStrategy = this.newIdleStrategy(resources.idleStrategy);
    this.resources = resources;
    this.roleName = resources.serviceName;
    this.aeron = aeron;
    this.inputs = aeron.inputs;
    this.aeronInvoker = aeron.conductorAgentInvoker!;
    this.service = service;
    const { controlChannel, consensusModuleStreamId, serviceStreamId } = options;
    this.consensusModuleProxy = new ConsensusModuleProxy(
      block(Adding.publication(aeron, controlChannel, consensusModuleStreamId), idleStrategy),
    );
    this.serviceAdapter = new ServiceAdapter(
      block(Adding.subscription(aeron, controlChannel, serviceStreamId), idleStrategy),
      this,
      resources.errorHandler,
    );
    this.cluster = new ServiceCluster(
      options,
      aeron,
      this.consensusModuleProxy,
      idleStrategy,
      resources.errorHandler,
      this.handlerTimes,
    );
    this.reads = new PendingReads(
      this.cluster,
      this.consensusModuleProxy,
      resources.errorHandler,
      resources.readsCounter,
    );
    this.cluster.reads = this.reads;
    const sums = options.serviceId === 0 ? new EntrySums() : undefined;
    this.cluster.sums = sums;
    this.comparison = sums && new MemberComparison(this.cluster, this.consensusModuleProxy, sums);
    this.acks = new ServiceAcks(this.cluster, this.consensusModuleProxy, resources.errorHandler);
    this.snapshots = new ServiceSnapshots(this.cluster, service, resources.archiveOptions, resources.deferral);
    this.logHandler = new ServiceLogHandler({
      cluster: this.cluster,
      service,
      errorHandler: resources.errorHandler,
      takeSnapshot: (...request) => this.takeSnapshot(...request),
    });
    this.logAdapter = new BoundedLogAdapter(this.logHandler, options.logFragmentLimit, this.reads, sums);
  }

  onStart(): void {
    this.resources.dutyCycleTracker.update(this.nanoTime());
  }

  doWork(): number {
    const nowNs = this.nanoTime();
    this.resources.dutyCycleTracker.measureAndUpdate(nowNs);
    try {
      return this.isServiceActive ? this.doServiceWork(nowNs) : this.pollStart(nowNs);
    } catch (error) {
      if (error instanceof AgentTerminationError) {
        this.runTerminationHook();
      }
      throw error;
    }
  }

  hasInput(): boolean {
    return !this.inputs.isFinished || this.aeron.isClosed || this.commitPosition!.get() !== this.reachedPosition;
  }

  get mayRunLong(): boolean {
    return this.turns.isSlow && !this.aeron.isClosed && this.commitPosition!.get() !== this.reachedPosition;
  }

  nextDeadlineNs(): number {
    if (!this.isServiceActive || this.join !== undefined || this.logHandler.isAwaitingSession) {
      return this.lastSlowTickNs;
    }
    const laterNs = this.laterSnapshot?.nextDeadlineNs ?? Number.POSITIVE_INFINITY;
    return this.isAtRest ? laterNs : Math.min(laterNs, this.backgroundWorkNs + BACKGROUND_WORK_INTERVAL_NS);
  }

  prepareToClose(): boolean {
    this.cluster.isClosing = true;
    return true;
  }

  onClose(): void {
    this.isClosed = true;
    this.laterSnapshot?.close();
    if (this.isServiceActive) {
      this.terminateService();
    }
    if (!this.aeron.isClosed) {
      this.join?.cancel();
      this.logAdapter.close();
      this.logHandler.onLogClosed();
      this.cluster.sessions.disconnect(this.aeron);
      this.serviceAdapter.close();
      this.consensusModuleProxy.close();
    }
    this.resources.markFile.signalTerminated();
    this.resources.close();
  }

  onJoinLog(log: ActiveLog): void {
    this.logAdapter.maxLogPosition = log.logPosition;
    this.activeLog = log;
    if (this.join?.isAcknowledged === false) {
      // The previous log ended before the service could join it. Only the latest one is acknowledged.
      this.join.cancel();
      this.join = undefined;
    }
  }

  onServiceTerminationPosition(logPosition: number, isAckRequired: boolean): void {
    this.terminationPosition = logPosition;
    this.isTerminationAckRequired = isAckRequired;
  }

  onRequestServiceAck(logPosition: number): void {
    this.acks.request(logPosition);
  }

  private get isAtRest(): boolean {
    return this.service.doBackgroundWork === undefined || this.cluster.isAtRest?.() === true;
  }

  private doServiceWork(nowNs: number): number {
    let workCount = 0;
    if (this.checkForClockTick(nowNs, this.inputs.defersPeriodicWork === true)) {
      workCount += this.pollConsensusModule();
      this.comparison?.poll(nowNs);
      this.handlerTimes?.tick();
      this.cluster.lines.poll(nowNs);
    }
    this.reachedPosition = NULL_POSITION;
    const logCount = this.join === undefined ? this.pollLog(nowNs) : this.pollJoin(this.join);
    if (this.laterSnapshot !== undefined) {
      workCount += this.pollLaterSnapshot(this.laterSnapshot, nowNs);
    }
    workCount += this.cluster.sessions.poll(nowNs, this.resources.errorHandler);
    this.cluster.hasBacklog = logCount > 0 && this.reachedPosition === NULL_POSITION;
    const backgroundCount = this.invokeBackgroundWork(nowNs);
    if (backgroundCount > 0) {
      this.handlerTimes?.finish('doBackgroundWork');
    }
    this.inputs.isFinished =
      backgroundCount === 0 &&
      this.reachedPosition !== NULL_POSITION &&
      this.activeLog === undefined &&
      this.cluster.sessions.connects === undefined &&
      this.terminationPosition === NULL_POSITION &&
      this.isAtRest;
    return workCount + logCount + backgroundCount;
  }

  /** Starts the service as soon as a consensus module has published the recovery state. */
  private pollStart(nowNs: number): number {
    if (!this.checkForClockTick(nowNs)) {
      return 0;
    }
    const { cluster, service, snapshots, acks, resources } = this;
    this.commitPosition ??= CommitPosition.find(this.aeron, resources.options.clusterId);
    if (this.commitPosition === undefined) {
      this.checkClusterId(nowNs);
      return 0;
    }
    if (!tryStartService({ cluster, service, snapshots, acks })) {
      return 0;
    }
    resources.dutyCycleTracker.update(this.nanoTime());
    this.comparison?.start();
    this.isServiceActive = true;
    return 1;
  }

  /** After a while, reports once that there are consensus modules, but none of the cluster of this service. */
  private checkClusterId(nowNs: number): void {
    const { clusterId } = this.resources.options;
    this.clusterIdDeadlineNs ??= nowNs + CLUSTER_ID_PATIENCE_NS;
    if (nowNs < this.clusterIdDeadlineNs) {
      return;
    }
    this.clusterIdDeadlineNs = Number.POSITIVE_INFINITY;
    const clusterIds = CommitPosition.clusterIds(this.aeron);
    if (clusterIds.length > 0) {
      this.resources.errorHandler(
        new AeronError(
          'UNKNOWN_CLUSTER',
          `no consensus module of clusterId=${clusterId} (aeron.cluster.id) on the driver, which has those of ` +
            `clusterId=${clusterIds.join(', ')}: ${this.roleName} waits until there is one`,
        ),
      );
    }
  }

  /**
   * Does the work that is due once per millisecond. Returns whether it was due.
   * @throws AgentTerminationError when the driver or the consensus module is gone
   */
  private checkForClockTick(nowNs: number, isDeferred: boolean = false): boolean {
    this.checkAeron();
    if (isDeferred || nowNs - this.lastSlowTickNs <= MILLISECOND_NS) {
      return false;
    }
    this.lastSlowTickNs = nowNs;
    this.aeronInvoker.invoke();
    this.checkAeron();
    this.checkCommitPosition();
    this.checkCaughtUp();
    const nowMs = this.resources.platform.clock.epochTimeMs();
    this.resources.markFile.keepAlive(nowMs);
    return true;
  }

  private checkCaughtUp(): void {
    const { cluster, commitPosition } = this;
    const onCaughtUp = commitPosition && cluster.onCaughtUp;
    if (onCaughtUp !== undefined && commitPosition!.isReached(this.logAdapter.image, this.reachedPosition)) {
      cluster.onCaughtUp = undefined;
      onCaughtUp();
    }
  }

  private checkAeron(): void {
    if (this.aeron.isClosed) {
      this.isServiceActive = false;
      throw unexpectedClose();
    }
  }

  private checkCommitPosition(): void {
    if (this.commitPosition?.isClosed === true) {
      this.resources.logErrorHandler(
        new AeronError(
          'CONSENSUS_MODULE_GONE',
          'commit-pos counter unexpectedly closed, terminating: the consensus module has ended',
        ),
      );
      throw new ClusterTerminationError(true);
    }
  }

  private pollConsensusModule(): number {
    const workCount = this.serviceAdapter.poll();
    if (this.join !== undefined) {
      this.checkTerminationPosition();
      return workCount;
    }
    if (this.activeLog !== undefined && this.logAdapter.image === undefined) {
      const log = this.activeLog;
      this.activeLog = undefined;
      this.join = new LogJoin(log, this.cluster, this.resources.errorHandler, (position) =>
        this.acks.trySend(position),
      );
    }
    this.checkTerminationPosition();
    this.acks.sendRequested();
    this.cluster.health.send(this.consensusModuleProxy, this.resources.options.serviceId);
    return workCount;
  }

  private pollJoin(join: LogJoin): number {
    this.aeronInvoker.invoke();
    const { cluster } = this;
    let image: ReturnType<LogJoin['poll']>;
    try {
      image = join.poll();
    } catch (cause) {
      this.join = undefined;
      join.cancel();
      // The consensus module would wait for this service forever.
      const why = messageOf(cause);
      throw new AgentTerminationError(`service cannot join the log: ${why}; restart this member`, { cause });
    }
    if (image === undefined) {
      return 0;
    }
    const { log } = join;
    this.join = undefined;
    // Data in the log is no news before it is committed.
    this.inputs.remove(image);
    this.logHandler.isStandby = log.isStandby;
    this.logAdapter.join(image, this.activeLog?.logPosition ?? log.maxLogPosition);
    cluster.memberId = log.memberId;
    cluster.maxMessageLength = FrameDescriptor.computeMaxMessageLength(image.termBufferLength) - SESSION_HEADER_LENGTH;
    this.resources.markFile.setMemberId(log.memberId);
    if (log.role === ClusterRole.LEADER) {
      cluster.sessions.resetClosing();
    }
    this.setRole(log.role);
    return 1;
  }

  private pollLog(nowNs: number): number {
    const { logAdapter, reads, turns } = this;
    const { image } = logAdapter;
    if (image === undefined) {
      return 0;
    }
    if (turns.yields()) {
      return 1;
    }
    if (this.logHandler.isAwaitingSession) {
      this.aeronInvoker.invoke();
    }
    const limit = this.commitPosition!.get();
    // After the limit was read, so that no entry below it can overtake a read.
    const received = this.reads.isAccepting ? this.serviceAdapter.drain() : 0;
    const start = image.position + reads.finishedLength;
    let count = 0;
    turns.begin(nowNs);
    try {
      count = this.takeTurn(image, limit);
    } finally {
      this.handlerTimes?.end();
      const durationNs = turns.end(count > 0 ? image.position + reads.finishedLength - start : 0);
      this.resources.deferral?.onApplied(durationNs);
    }
    if (count === 0 && logAdapter.isDone) {
      this.closeLog();
    }
    return count + received;
  }

  /** Handles fragments and reads until none is left or the turn is over. Returns their number. */
  private takeTurn(image: Image, limit: number): number {
    const { logAdapter, reads, turns } = this;
    const { logFragmentLimit } = this.resources.options;
    const maxCount = POLLS_WHEN_BEHIND * logFragmentLimit;
    let count = 0;
    for (let hasTime = true; hasTime && count < maxCount;) {
      const stepLimit = Math.min(turns.stepLimit, logFragmentLimit, maxCount - count);
      const polled = logAdapter.poll(limit, stepLimit);
      const handled = polled + reads.runConfirmed(image.position, stepLimit - polled);
      count += handled;
      hasTime = handled > 0 && turns.onStep(this.nanoTime(), handled);
      if (handled < stepLimit) {
        this.reachedPosition = image.position >= limit ? limit : NULL_POSITION;
        break;
      }
    }
    return count;
  }

  private closeLog(): void {
    const { cluster, logAdapter } = this;
    this.reads.clear();
    cluster.logPosition = Math.max(logAdapter.image!.position, cluster.logPosition);
    logAdapter.close();
    this.logHandler.onLogClosed();
    cluster.sessions.disconnect(this.aeron);
    this.setRole(ClusterRole.FOLLOWER);
  }

  private setRole(role: ClusterRole): void {
    const { cluster } = this;
    if (role !== cluster.role) {
      cluster.role = role;
      cluster.during('onRoleChange', () => this.service.onRoleChange?.(role));
    }
  }

  private invokeBackgroundWork(nowNs: number): number {
    if (this.service.doBackgroundWork === undefined) {
      return 0;
    }
    this.backgroundWorkNs = nowNs;
    return this.cluster.during('doBackgroundWork', this.backgroundWork);
  }

  private checkTerminationPosition(): void {
    const { terminationPosition } = this;
    const { logPosition } = this.cluster;
    if (terminationPosition === NULL_POSITION || logPosition < terminationPosition) {
      return;
    }
    if (logPosition > terminationPosition) {
      this.resources.errorHandler(
        new ClusterEvent(`service terminate: logPosition=${logPosition} > terminationPosition=${terminationPosition}`),
      );
    }
    this.terminationPosition = NULL_POSITION;
    this.terminateService();
    if (this.isTerminationAckRequired) {
      this.ackTermination();
    }
    throw new ClusterTerminationError(logPosition === terminationPosition);
  }

  private terminateService(): void {
    this.isServiceActive = false;
    try {
      this.cluster.during('onTerminate', () => this.service.onTerminate?.(this.cluster));
    } catch (error) {
      this.resources.errorHandler(error);
    }
  }

  private ackTermination(): void {
    try {
      for (let attempt = 0; attempt < TERMINATION_ACK_ATTEMPTS; attempt++) {
        if (this.acks.trySend(this.cluster.logPosition)) {
          return;
        }
        this.cluster.idleStrategy.idle(0);
      }
    } catch (error) {
      this.resources.errorHandler(error);
    }
  }

  /** Takes a snapshot, or lets a copy of the service do so, and reports the result to the consensus module. */
  private takeSnapshot(logPosition: number, leadershipTermId: number, mayContinue: boolean): void {
    const { snapshotDuration } = this.resources;
    if (
      (mayContinue && this.laterSnapshot !== undefined) ||
      this.cluster.isSilenced ||
      this.comparison?.isLogInDispute
    ) {
      this.acks.send(logPosition, NULL_VALUE);
      return;
    }
    this.cluster.sums?.onSnapshot();
    this.resources.deferral?.onBegin();
    let recordingId = NULL_VALUE;
    let failure: unknown;
    this.cluster.entryCallback = 'onTakeSnapshot';
    this.handlerTimes?.run('onTakeSnapshot');
    snapshotDuration.begin(this.nanoTime());
    try {
      const copied = mayContinue ? this.cluster.copyState?.() : undefined;
      if (copied === undefined) {
        recordingId = this.snapshots.take(logPosition, leadershipTermId);
      } else {
        const state = this.snapshots.stateAt(logPosition, leadershipTermId);
        this.laterSnapshot = new LaterSnapshot(this.snapshots, state, copied, () => this.nanoTime());
        recordingId = SNAPSHOT_FOLLOWS;
      }
    } catch (error) {
      failure = error ?? new AeronError('INVALID_SNAPSHOT', 'the service threw nothing');
      if (mayContinue) {
        this.cluster.onCopiedStateEnd?.();
      }
    }
    snapshotDuration.end(this.nanoTime());
    this.acks.send(logPosition, recordingId);
    if (failure !== undefined) {
      throw failure;
    }
  }

  private pollLaterSnapshot(snapshot: LaterSnapshot, nowNs: number): number {
    let recordingId: number | undefined;
    try {
      recordingId = snapshot.poll(nowNs);
    } catch (error) {
      this.resources.errorHandler(error);
      recordingId = NULL_VALUE;
    }
    if (recordingId === undefined) {
      return 0;
    }
    this.laterSnapshot = undefined;
    this.cluster.onCopiedStateEnd?.();
    this.acks.sendLater(snapshot.logPosition, recordingId);
    return 1;
  }

  private newIdleStrategy(idleStrategy: IdleStrategy): IdleStrategy {
    const idle = (workCount: number) => {
      const isAtWork = this.handlerTimes?.pause();
      idleStrategy.idle(workCount);
      if (workCount <= 0) {
        this.doIdleWork();
      }
      if (isAtWork) {
        this.handlerTimes!.resume();
      }
    };
    return {
      alias: idleStrategy.alias,
      reset: () => idleStrategy.reset(),
      // The determinism guard applies only to the service, not to what runs while it waits.
      idle: (workCount) => unguarded(idle, workCount),
    };
  }

  private doIdleWork(): void {
    if (this.isClosed) {
      throw new AgentTerminationError('the service was told to stop while it waited', { isExpected: true });
    }
    const nowNs = this.nanoTime();
    this.checkForClockTick(nowNs);
    if (this.isServiceActive) {
      this.turns.onIdle(nowNs);
      this.snapshots.onIdle();
      this.cluster.sessions.poll(nowNs, this.resources.errorHandler);
      this.invokeBackgroundWork(nowNs);
    }
  }

  private runTerminationHook(): void {
    try {
      this.resources.options.terminationHook?.();
    } catch (error) {
      this.resources.errorHandler(error);
    }
  }

  private nanoTime(): number {
    return this.resources.platform.clock.nanoTime();
  }
}
