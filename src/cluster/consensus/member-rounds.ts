import {
  AgentTerminationError,
  MILLISECOND_NS,
  messageOf,
  NULL_VALUE,
  type Procedure,
  SECOND_NS,
} from '../../agrona/internal.ts';
import {
  type AeronArchive,
  ArchiveClientState,
  ArchiveError,
  RecordingSignal,
  type RecordingSignalEvent,
} from '../../archive/client/mod.ts';
import { ClusterEvent, ConsensusModuleState } from '../protocol/mod.ts';
import type { LeaderProgress } from './clients/leader-progress.ts';
import type { ReadIndex } from './clients/read-index.ts';
import type { Tick } from './core/events.ts';
import type { ExtensionHost } from './extension/extension-host.ts';
import type { ControlToggles } from './handlers/control-toggles.ts';
import type { HealthMonitor } from './health-monitor.ts';
import type { RecordingCopier } from './log/recording-copier.ts';
import type { DiskRoom } from './member/disk-room.ts';
import type { Liveness } from './member/liveness.ts';
import type { MemberBase } from './member/member-base.ts';
import type { MemberCore } from './member/member-core.ts';
import type { ProcedureQueue } from './member/procedure-queue.ts';
import type { StopSnapshot } from './member/stop-snapshot.ts';
import type { CommitAnnouncements } from './peers/commit-announcements.ts';
import type { SbeRulesChange } from './peers/sbe-rules-change.ts';
import type { ClientSide } from './sides/client-side.ts';
import type { LogSide } from './sides/log-side.ts';
import type { PeerSide } from './sides/peer-side.ts';
import type { Purger } from './snapshots/purger.ts';
import type { OldLogs } from './start/old-logs.ts';

const SLOW_TICK_INTERVAL_NS = 10 * MILLISECOND_NS;
/**
 * The tick interval while clients wait for a session, and in the first second after an election, when clients and members
 * reconnect. Each of them waits for several ticks.
 */
const EAGER_TICK_INTERVAL_NS = MILLISECOND_NS;
const EAGER_FOR_NS = SECOND_NS;
export interface MemberRoundsParts extends MemberBase {
  readonly core: MemberCore;
  readonly extension?: ExtensionHost | undefined;
  readonly liveness: Liveness;
  readonly announcements: CommitAnnouncements;
  readonly reads: ReadIndex;
  readonly disk: DiskRoom;
  readonly health: HealthMonitor;
  readonly progress: LeaderProgress;
  readonly purger: Purger;
  readonly oldLogs: OldLogs;
  readonly archive: AeronArchive;
  readonly clients: ClientSide;
  readonly logSide: LogSide;
  readonly peers: PeerSide;
  readonly copier: RecordingCopier;
  /** Listeners for the archive's recording signals, other than the log. */
  readonly signalListeners: ReadonlySet<(event: RecordingSignalEvent) => void>;
  readonly toggles: ControlToggles;
  readonly sbeRules: SbeRulesChange;
  readonly stops: StopSnapshot | undefined;
  /** The procedures that elections and snapshots have started. */
  readonly procedures: ProcedureQueue;
  /** Long procedures that do not delay others. */
  readonly background: ProcedureQueue;
  readonly terminateIfDamaged: () => Procedure<void>;
}

/**
 * The duty cycle of a member: it reads incoming messages, applies the log, takes a step of each running procedure, and
 * passes the time to the core. Every 10 to 25 ms it also checks connections, sessions, timeouts and requests of operators.
 */
export class MemberRounds {
  /** Whether the last duty cycle has only passed messages on, which takes no further one. */
  isFinished: boolean = false;
  readonly #p: MemberRoundsParts;
  readonly #tick: Tick = {
    type: 'tick',
    moduleState: ConsensusModuleState.INIT,
    appendPosition: NULL_VALUE,
    logPosition: NULL_VALUE,
    publicationPosition: NULL_VALUE,
    isLeaderListening: true,
    hasRoom: true,
    logStartPosition: 0,
    earlySnapshotLength: 0,
    deferredSnapshotLength: 0,
  };
  #slowTickDeadlineNs = Number.NEGATIVE_INFINITY;
  #timeOfLastElectionNs = 0;
  #invitesSlowTick: boolean = false;

  constructor(parts: MemberRoundsParts) {
    this.#p = parts;
  }

  /**
   * Runs one duty cycle of a member that has started. Returns the amount of work done.
   * @param defersSlowTick see `AgentInputs.defersPeriodicWork`
   * @throws AgentTerminationError
   */
  work(nowNs: number, defersSlowTick: boolean): number {
    const { core, logSide, peers } = this.#p;
    let workCount = 0;
    let messageCount = 0;
    const wasFinished = this.isFinished;
    this.isFinished = false;
    try {
      workCount += defersSlowTick ? 0 : this.#slowTickWork(nowNs);
      messageCount += peers.consensus.poll();
      // A follower has no heartbeat of its own to wake for, so its slow tick follows that of the leader.
      this.#invitesSlowTick = defersSlowTick && !core.hasTicked && !core.isLeader && nowNs >= this.#slowTickDeadlineNs;
      workCount += logSide.pollServices() + this.#p.changes.poll();
      messageCount += logSide.work(nowNs);
      if (!core.isInElection && !core.isLeader) {
        messageCount += this.#ingressWork(nowNs);
      } else if (!core.isInElection && this.#p.state.is(ConsensusModuleState.ACTIVE)) {
        // Until the log is back-pressured. When the disk is full, timers and services wait, and clients are refused.
        workCount += logSide.lead();
        messageCount += this.#ingressWork(nowNs);
      }
      workCount += this.#procedureWork();
      // Reads and their checks bypass the core. An unchanged position is repeated with the reports of the slow tick.
      const mayWait = this.#invitesSlowTick ? !this.#hasRecorded : messageCount > 0 && this.#isTickCurrent;
      if (!(wasFinished && workCount === 0 && mayWait)) {
        this.#tickCore();
      }
      this.#p.announcements.poll(nowNs);
      workCount += this.#p.extension?.work(nowNs) ?? 0;
      this.isFinished = workCount === 0 && !logSide.isBehind && !this.#isBusy && this.#p.extension === undefined;
    } catch (error) {
      this.#onError(error);
    }
    return workCount + messageCount;
  }

  /** See `DispatchedAgent.hasInput`. */
  hasInput(): boolean {
    return !this.isFinished || this.#hasRecorded;
  }

  /** See `Agent.nextDeadlineNs`. The deadline is now, unless the member is only waiting for messages. */
  nextDeadlineNs(): number {
    if (this.#invitesSlowTick) {
      return this.#slowTickDeadlineNs;
    }
    const { announcements, background, context, core, logSide, reads } = this.#p;
    const { nowNs } = core;
    if (core.isAwaitingRoom && background.isEmpty) {
      return nowNs + SLOW_TICK_INTERVAL_NS;
    }
    if (this.#isEager(nowNs) || this.#isBusy) {
      return nowNs;
    }
    const nextTimerNs = core.isLeader
      ? nowNs + logSide.replicated.nsToNextTimer(context.clock)
      : Number.POSITIVE_INFINITY;
    const extensionNs = this.#p.extension?.nextDeadlineNs ?? nextTimerNs;
    return Math.min(core.nextDeadlineNs, nextTimerNs, announcements.deadlineNs, reads.deadlineNs, extensionNs);
  }

  /** Reads the messages of services. While a member starts, this is all that its duty cycle does. */
  pollServices(): number {
    return this.#p.logSide.pollServices();
  }

  /**
   * Reads the signals of the archive, and the errors that it sends without a request.
   * @throws ArchiveError for such an error; AgentTerminationError when the archive is not connected
   */
  pollArchive(): number {
    const { archive, copier, logSide, peers } = this.#p;
    const { failures } = logSide;
    if (archive.state !== ArchiveClientState.CONNECTED || !archive.controlResponsePoller.subscription.isConnected) {
      const reason = 'local archive is not connected';
      failures.report(new ClusterEvent(reason));
      failures.terminate(reason);
    }
    try {
      return archive.pollForRecordingSignals();
    } catch (error) {
      if (error instanceof ArchiveError && (copier.isKnown(error) || logSide.log.lists.isAboutSearch(error))) {
        failures.report(error);
      } else if (!(error instanceof ArchiveError && peers.catchups.onError(error))) {
        throw error;
      }
      return 1;
    }
  }

  onSignal(event: RecordingSignalEvent): void {
    const { core, logSide, signalListeners } = this.#p;
    const { log } = logSide;
    log.onSignal(event);
    for (const listener of signalListeners) {
      listener(event);
    }
    if (event.signal === RecordingSignal.STOP && event.recordingId === log.recording.recordingId) {
      const isEndOfStream = log.adapter.isEndOfStreamAt(event.position);
      log.recording.stopPosition = event.position;
      core.step({ type: 'logRecordingStopped', position: event.position, isEndOfStream });
    }
  }

  onUnavailableConsensusImage(sessionId: number): void {
    this.#p.peers.consensus.freeSessionBuffer(sessionId);
  }

  /**
   * Called when a counter has gone: that of a service's Aeron client, because the service has ended, or that of the
   * log's recording.
   */
  onUnavailableCounter(registrationId: number): void {
    const { logSide, state } = this.#p;
    const { failures, log, services } = logSide;
    if (state.is(ConsensusModuleState.TERMINATING)) {
      return;
    }
    const serviceId = services.serviceOfClient(registrationId);
    if (serviceId !== undefined) {
      const reason = `Aeron client in service closed unexpectedly: serviceId=${serviceId}`;
      failures.report(new ClusterEvent(reason));
      state.set(ConsensusModuleState.CLOSED, reason);
      return;
    }
    log.recording.onUnavailableCounter(registrationId);
  }

  /** Called when the member could not start. Terminates its services as well. */
  onStartFailed(): void {
    this.#p.logSide.onStartFailed();
  }

  /** @param ownsAeron whether the Aeron client is closed next, with all of its resources */
  close(ownsAeron: boolean): void {
    const { archive, background, clients, logSide, peers, procedures, state } = this.#p;
    procedures.clear();
    background.clear();
    this.#p.extension?.close();
    logSide.close();
    this.#stopRecording();
    archive.close();
    if (!ownsAeron) {
      this.#p.health.close();
      peers.close();
      clients.close();
      logSide.closeServices();
    }
    state.set(ConsensusModuleState.CLOSED, 'closed');
  }

  #stopRecording(): void {
    const { archive, logSide } = this.#p;
    const { recordingId } = logSide.recording;
    if (recordingId === NULL_VALUE || archive.state !== ArchiveClientState.CONNECTED) {
      return;
    }
    try {
      archive.tryStopRecordingByIdentity(recordingId).block();
    } catch (error) {
      logSide.failures.report(error);
    }
  }

  /** Whether the member waits for something else than messages. */
  get #isBusy(): boolean {
    const { background, changes, clients, core, procedures, state } = this.#p;
    return (
      core.isInElection ||
      core.isHandingOver ||
      changes.isDue ||
      this.#p.logSide.serviceLog.isDetached ||
      clients.admission.isHolding ||
      !state.is(ConsensusModuleState.ACTIVE) ||
      !procedures.isEmpty ||
      !background.isEmpty ||
      clients.sessions.haveNews(core.isLeader)
    );
  }

  get #hasRecorded(): boolean {
    return this.#p.logSide.recording.position !== this.#tick.appendPosition;
  }

  #isEager(nowNs: number): boolean {
    return nowNs - this.#timeOfLastElectionNs < EAGER_FOR_NS;
  }

  /** A client that connects needs the slow tick twice: when the driver announces its image, and for its request. */
  #hasNewClient(): boolean {
    return this.#p.clients.sessions.areWaiting || this.#p.liveness.invokeAeron() > 0;
  }

  /** Handles an error of the slow tick here, so that the rest of the duty cycle still runs. */
  #slowTickWork(nowNs: number): number {
    const remainingNs = this.#slowTickDeadlineNs - nowNs;
    if (remainingNs > 0 && !(remainingNs > EAGER_TICK_INTERVAL_NS && this.#hasNewClient())) {
      return 0;
    }
    if (this.#p.core.isInElection) {
      this.#timeOfLastElectionNs = nowNs;
    }
    const isEager = this.#isEager(nowNs) || this.#p.clients.sessions.areWaiting;
    this.#slowTickDeadlineNs = nowNs + (isEager ? EAGER_TICK_INTERVAL_NS : SLOW_TICK_INTERVAL_NS);
    let workCount = this.#p.liveness.update();
    try {
      workCount += this.#slowTick(nowNs);
    } catch (error) {
      this.#onError(error);
    }
    if (workCount > 0) {
      this.#slowTickDeadlineNs = nowNs + 1;
    }
    return workCount;
  }

  #slowTick(nowNs: number): number {
    const { clients, core, disk, logSide, peers, purger, state, toggles } = this.#p;
    if (state.is(ConsensusModuleState.CLOSED)) {
      logSide.failures.terminate(state.reason);
    }
    this.#tick.hasRoom = disk.look(nowNs, this.#tick.appendPosition);
    this.#tick.earlySnapshotLength = disk.earlySnapshotLength;
    this.#p.health.poll();
    purger.poll(nowNs);
    this.#p.oldLogs.poll(nowNs);
    this.#p.controls.poll();
    this.#tick.deferredSnapshotLength = disk.deferredLength(logSide.backlog.deferredLength);
    this.#p.stops?.poll();
    let workCount = this.pollArchive() + peers.slowTick(nowNs);
    if (core.isLeader && !core.isInElection) {
      workCount += toggles.checkCluster();
      if (state.is(ConsensusModuleState.ACTIVE)) {
        this.#p.sbeRules.poll(nowNs);
      }
    }
    workCount += clients.slowTick(nowNs);
    if (!core.isInElection && state.is(ConsensusModuleState.ACTIVE)) {
      workCount += toggles.checkNode();
    }
    return workCount;
  }

  /** Handles an error that a client has caused here, so that the rest of the duty cycle still runs. */
  #ingressWork(nowNs: number): number {
    try {
      return this.#p.clients.poll(nowNs, this.#p.progress);
    } catch (error) {
      this.#onError(error);
      return 1;
    }
  }

  #procedureWork(): number {
    const { background, liveness, procedures } = this.#p;
    if (procedures.isEmpty && background.isEmpty) {
      return 0;
    }
    liveness.invokeAeron();
    return procedures.step() + this.#backgroundWork();
  }

  #backgroundWork(): number {
    const { background, logSide } = this.#p;
    try {
      return background.step();
    } catch (error) {
      if (error instanceof AgentTerminationError) {
        throw error;
      }
      logSide.failures.report(error);
      return 1;
    }
  }

  /** Whether the core has nothing to learn but the time, which the next slow tick brings at the latest. */
  get #isTickCurrent(): boolean {
    const { core, logSide, state } = this.#p;
    const { log } = logSide;
    const tick = this.#tick;
    return (
      core.hasTicked &&
      tick.moduleState === state.value &&
      tick.appendPosition === log.recording.position &&
      tick.logPosition === log.appliedPosition &&
      tick.publicationPosition === log.publishedPosition
    );
  }

  #tickCore(): void {
    const { core, logSide, peers, state } = this.#p;
    const { log } = logSide;
    this.#tick.moduleState = state.value;
    this.#tick.appendPosition = log.recording.position;
    this.#tick.logStartPosition = log.recording.startPosition;
    this.#tick.logPosition = log.appliedPosition;
    this.#tick.publicationPosition = log.publishedPosition;
    this.#tick.isLeaderListening = peers.links.isListening(core.followedMemberId);
    core.step(this.#tick);
  }

  /**
   * Reports an error; a running election starts over.
   * @throws AgentTerminationError when the member has to terminate
   */
  #onError(error: unknown): void {
    const { archive, core, logSide, procedures, terminateIfDamaged } = this.#p;
    const { failures, log } = logSide;
    if (error instanceof AgentTerminationError) {
      throw error;
    }
    failures.terminateWithoutStorage(error);
    failures.report(error);
    if (archive.state !== ArchiveClientState.CONNECTED) {
      failures.terminate('local archive is not connected');
    }
    if (core.isInElection) {
      procedures.clear();
      if (log.isReplaying && this.#p.roster.isAlone) {
        procedures.addCleanUp(terminateIfDamaged());
      }
      log.stopAwaiting();
      core.step({ type: 'failed', reason: messageOf(error) });
    }
  }
}
