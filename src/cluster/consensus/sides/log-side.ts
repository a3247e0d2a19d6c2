import type { AgentInputs, AtomicCounter } from '../../../agrona/internal.ts';
import { ConsensusModuleState, SnapshotDuration } from '../../protocol/mod.ts';
import { LogHandler } from '../handlers/log-handler.ts';
import { ServiceHandler } from '../handlers/service-handler.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import { LogRecording } from '../log/log-recording.ts';
import { MemberLog } from '../log/member-log.ts';
import { RecoveryPlanner } from '../log/recovery-planner.ts';
import { ServiceLog } from '../log/service-log.ts';
import type { Compatibility } from '../member/compatibility.ts';
import { MemberFailures } from '../member/failures.ts';
import type { MemberBase } from '../member/member-base.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import { type MissingOffers, watchOffers } from '../replicated/missing-offers.ts';
import { ReplicatedState } from '../replicated/replicated-state.ts';
import type { Resources } from '../resources.ts';
import { Backlog } from '../services/backlog.ts';
import { ConsensusModuleAdapter } from '../services/consensus-module-adapter.ts';
import { LateServices } from '../services/late-services.ts';
import { replayProgress } from '../services/replay-progress.ts';
import { ServiceProxy } from '../services/service-proxy.ts';
import { Services } from '../services/services.ts';
import { LateSnapshots } from '../snapshots/late-snapshots.ts';
import { discardSnapshots, recordSnapshot } from '../snapshots/record-snapshot.ts';
import { SnapshotRecording } from '../snapshots/snapshot-recording.ts';
import { SnapshotTaker } from '../snapshots/snapshot-taker.ts';
import { SnapshotWait } from '../snapshots/snapshot-wait.ts';
import type { MemberConnections } from '../start/member-connections.ts';
import type { ClientSide } from './client-side.ts';

/**
 * The maximum number of polls of the log in one duty cycle. While there is more to read, another poll costs less than
 * another duty cycle.
 */
const POLLS_WHEN_BEHIND = 20;

export interface LogSideParts {
  readonly core: MemberCore;
  readonly clients: ClientSide;
  readonly publisher: LogPublisher;
  readonly compatibility: Compatibility;
  /** The procedures that elections and snapshots have started. */
  readonly procedures: ProcedureQueue;
  /** Long procedures that do not delay others. */
  readonly background: ProcedureQueue;
}

/**
 * The components of a member for its log, and for everything that is applied from it: the replicated state, the
 * services, and their snapshots.
 */
export class LogSide {
  readonly recording: LogRecording;
  readonly planner: RecoveryPlanner;
  readonly failures: MemberFailures;
  readonly replicated: ReplicatedState;
  readonly services: Services;
  readonly backlog: Backlog;
  readonly serviceLog: ServiceLog;
  readonly offers: MissingOffers | undefined;
  readonly snapshotRecording: SnapshotRecording;
  readonly snapshots: SnapshotTaker;
  readonly handler: LogHandler;
  readonly log: MemberLog;
  /** Whether the last `work` has left a part of the log that may be applied. */
  isBehind: boolean = false;
  readonly #inputs: AgentInputs;
  readonly #base: MemberBase;
  readonly #core: MemberCore;
  readonly #commitPosition: AtomicCounter;
  readonly #proxy: ServiceProxy;
  readonly #snapshotWait: SnapshotWait;
  readonly #lateSnapshots: LateSnapshots;
  readonly #consensusModuleAdapter: ConsensusModuleAdapter;

  constructor(base: MemberBase, resources: Resources, connections: MemberConnections, parts: LogSideParts) {
    const { context, report, state } = base;
    const { core, clients, publisher, compatibility, procedures, background } = parts;
    const { aeron, counters, recordingLog } = resources;
    const { archive } = connections;
    const { serviceCount } = context;
    this.#inputs = aeron.inputs;
    this.#base = base;
    this.#core = core;
    this.#commitPosition = counters.commitPosition;
    this.recording = new LogRecording(aeron, archive, recordingLog);
    this.planner = new RecoveryPlanner(archive, recordingLog, this.recording, serviceCount);
    this.#proxy = new ServiceProxy(connections.servicePublication, context.snapshotsInBackground);
    this.failures = new MemberFailures({
      report,
      clusterDir: context.clusterDir,
      recording: this.recording,
      proxy: this.#proxy,
      state,
    });
    this.replicated = new ReplicatedState(clients.sessions.table, serviceCount);
    this.backlog = new Backlog(aeron.countersReader, context.clusterId);
    const lateServices = new LateServices(core, context, report, base.roster);
    this.services = new Services({
      serviceCount,
      proxy: this.#proxy,
      clock: context.platform.clock,
      report,
      lateAfterNs: context.joinTimeoutNs,
      // The election has already weighed a backlog that is measured, so another one would find no quicker leader.
      replayProgress: (clientIds) =>
        replayProgress(aeron.countersReader, clientIds, context.replayStreamId) +
        (this.backlog.nsPerByte > 0 ? this.serviceLog.position : 0),
      onLateStart: (serviceIds) => lateServices.onLateStart(serviceIds),
      onLateJoin: (serviceIds, logPosition) => lateServices.onLateJoin(serviceIds, logPosition),
    });
    const { failures, planner, replicated, services } = this;
    const serviceLog = new ServiceLog({
      ...base,
      aeron,
      archive,
      core,
      services,
      backlog: this.backlog,
      recording: this.recording,
      commitPosition: counters.commitPosition,
    });
    this.serviceLog = serviceLog;
    const { sessions } = clients;
    const recording = new SnapshotRecording(aeron, archive, context);
    const { snapshotCount } = counters;
    this.snapshotRecording = recording;
    this.snapshots = new SnapshotTaker({
      ...base,
      controlToggle: counters.controlToggle,
      duration: new SnapshotDuration(
        counters.maxSnapshotDuration,
        counters.snapshotDurationExceededCount,
        context.totalSnapshotDurationThresholdNs,
      ),
      services,
      replicated,
      sessions,
      record: (snapshot, open) =>
        recordSnapshot({ ...base, archive, recording, recordingLog, planner, snapshotCount }, snapshot, open),
      discard: (recordingIds) => discardSnapshots({ ...base, archive }, recordingIds),
      procedures,
      background,
      failures,
    });
    this.offers = watchOffers(replicated, serviceCount, () => this.pollServices(), report);
    const { offers, snapshots } = this;
    this.#consensusModuleAdapter = new ConsensusModuleAdapter(
      connections.serviceSubscription,
      new ServiceHandler({
        ...base,
        services,
        serviceLog,
        proxy: this.#proxy,
        replicated,
        offers,
        sessions,
        snapshots,
      }),
      report,
    );
    this.handler = new LogHandler({ ...base, replicated, offers, sessions, snapshots, compatibility, failures });
    this.log = new MemberLog({
      ...base,
      aeron,
      archive,
      publisher,
      recording: this.recording,
      planner,
      serviceLog,
      listener: this.handler,
      procedures,
    });
    this.#snapshotWait = new SnapshotWait(core, this.log);
    this.#lateSnapshots = new LateSnapshots(services, serviceLog, report);
  }

  /** Reads the messages of services. */
  pollServices(): number {
    return this.#consensusModuleAdapter.poll();
  }

  /** Applies the log: a replay from this node's archive or from the leader's, or the live log. */
  work(nowNs: number): number {
    const { state, step } = this.#base;
    const { log } = this;
    let workCount = log.observe(nowNs, state.is(ConsensusModuleState.SNAPSHOT)) + this.serviceLog.poll(nowNs);
    this.isBehind = false;
    if (log.adapter.image !== undefined && state.isActiveOrSuspended && !this.serviceLog.holdsModule) {
      // Data in the log is no news before it is recorded and committed.
      this.#inputs.remove(log.adapter.image);
      const fragments = this.#pollLog();
      workCount += fragments;
      if (fragments === 0 && !log.isReplaying && log.adapter.isImageClosed) {
        step({ type: 'logImageClosed', isEndOfStream: log.adapter.isEndOfStream });
      }
    }
    this.#lateSnapshots.check(nowNs, this.snapshots.awaitsServices);
    // After the log was read, so that the core finds the member active.
    if (this.snapshots.canSkip && this.#snapshotWait.holdsCluster(nowNs)) {
      this.snapshots.skip();
      workCount++;
    }
    return workCount;
  }

  /** Appends timers and messages of services to the log, on the leader, until the log is back-pressured. */
  lead(): number {
    const { context, view } = this.#base;
    const { publisher } = this.log;
    publisher.messageLimit = this.#core.updateAppendLimit(publisher.termBufferLength);
    return view.intake === 'take' ? this.replicated.lead(publisher, view.leadershipTermId, context.clock) : 0;
  }

  /** Called when the member could not start. Terminates its services as well. */
  onStartFailed(): void {
    this.#proxy.terminationPosition(0, true);
  }

  close(): void {
    this.#proxy.terminationPosition(this.#commitPosition.getPlain(), false);
    this.log.close();
  }

  closeServices(): void {
    this.#consensusModuleAdapter.close();
    this.#proxy.close();
  }

  /**
   * Polls the log. Polls again while there is much to catch up with, unless a message of the log has changed the state.
   */
  #pollLog(): number {
    const { context, state } = this.#base;
    const { log, recording } = this;
    const limit = this.#core.logLimit(recording.position);
    let fragments = 0;
    for (let polls = 0; polls < POLLS_WHEN_BEHIND && fragments === polls * context.logFragmentLimit; polls++) {
      fragments += state.isActiveOrSuspended ? log.poll(limit) : 0;
    }
    this.isBehind = log.appliedPosition < limit;
    return fragments;
  }
}
