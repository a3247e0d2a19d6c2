import type { AeronError, Procedure } from '../../agrona/internal.ts';
import type { RecordingSignalEvent } from '../../archive/client/mod.ts';
import { openClusterEventLog } from '../../events/mod.ts';
import { ActionPerformer } from './actions/action-performer.ts';
import { LogActions } from './actions/log-actions.ts';
import { LeaderProgress } from './clients/leader-progress.ts';
import { LimitMonitor } from './clients/limit-monitor.ts';
import { ReadIndex } from './clients/read-index.ts';
import type { ConsensusModuleContext } from './context.ts';
import { ExtensionHost } from './extension/extension-host.ts';
import { ControlToggles } from './handlers/control-toggles.ts';
import { HealthMonitor } from './health-monitor.ts';
import { LogPublisher } from './log/log-publisher.ts';
import { RecordingCopier } from './log/recording-copier.ts';
import { TermMarks } from './log/term-marks.ts';
import { validateRecordingLog } from './log/validate-recording-log.ts';
import { ChangeRequests } from './member/change-requests.ts';
import { Compatibility } from './member/compatibility.ts';
import { ControlRequests } from './member/control-requests.ts';
import { DiskRoom } from './member/disk-room.ts';
import { Farewell } from './member/farewell.ts';
import type { Liveness } from './member/liveness.ts';
import type { MemberBase } from './member/member-base.ts';
import { MemberCore } from './member/member-core.ts';
import { ModuleState } from './member/module-state.ts';
import { ProcedureQueue } from './member/procedure-queue.ts';
import { Roster } from './member/roster.ts';
import { SelfRepair } from './member/self-repair.ts';
import { StopSnapshot } from './member/stop-snapshot.ts';
import { MemberRounds } from './member-rounds.ts';
import { CommitAnnouncements } from './peers/commit-announcements.ts';
import { SbeRulesChange } from './peers/sbe-rules-change.ts';
import { SumsRelay } from './peers/sums-relay.ts';
import type { Resources } from './resources.ts';
import { ServicePositions } from './services/service-positions.ts';
import { ClientSide } from './sides/client-side.ts';
import { LogSide } from './sides/log-side.ts';
import { PeerSide } from './sides/peer-side.ts';
import { Purger } from './snapshots/purger.ts';
import { replicateStandbySnapshots } from './snapshots/standby-snapshots.ts';
import { terminateIfDamaged } from './start/find-damage.ts';
import type { MemberConnections } from './start/member-connections.ts';
import { startMember } from './start/member-start.ts';
import { OldLogs } from './start/old-logs.ts';
import { recover } from './start/recovery.ts';
import { restoreRecordingLog } from './start/restore-recording-log.ts';
import { startFromLeader } from './start/start-from-leader.ts';

/**
 * The composition root of a member. It creates and connects the components for clients, for the log, and for the other
 * members. It does nothing else, and no component depends on it.
 *
 *     clients  ──▶ IngressAdapter ─────────▶ IngressHandler ────┐  ReplicatedState   ┌──▶ EgressPublisher ────▶ clients
 *     members  ──▶ ConsensusAdapter ───────▶ ConsensusHandler ──┤  ModuleState       ├──▶ ConsensusPublisher ─▶ members
 *     services ──▶ ConsensusModuleAdapter ─▶ ServiceHandler ────┤  MemberCore        ├──▶ ServiceProxy ───────▶ services
 *     log      ──▶ LogAdapter ─────────────▶ LogHandler ────────┘                    └──▶ LogPublisher ───────▶ log
 *
 *     MemberCore ── actions ──▶ ActionPerformer, LogActions ──▶ log, archive, files ── events ──▶ MemberCore
 */
export class Member {
  /** Starts the member, one step per duty cycle. */
  readonly starting: Procedure<void>;
  /** The duty cycle of the member after its start. */
  readonly rounds: MemberRounds;
  readonly changes: ChangeRequests;
  readonly farewell: Farewell;

  constructor(
    context: ConsensusModuleContext,
    resources: Resources,
    connections: MemberConnections,
    liveness: Liveness,
  ) {
    const { aeron, counters, errorHandler: report, nodeState, recordingLog } = resources;
    const { controlToggle, nodeControlToggle } = counters;
    const { archive } = connections;
    const procedures = new ProcedureQueue();
    const background = new ProcedureQueue();
    const signalListeners = new Set<(event: RecordingSignalEvent) => void>();

    const events = openClusterEventLog(context.platform);
    const state = new ModuleState(context.thisMember.id, counters.state, events);
    const roster = new Roster(context, report);
    const core = new MemberCore(context, state, roster);
    const changes = new ChangeRequests(core, core.step);
    this.changes = changes;
    const controls = new ControlRequests(core, counters, report);
    const reads: ReadIndex = new ReadIndex({
      context,
      roster,
      view: core,
      toService: connections.servicePublication,
      toMember: (id, buffer, length) => peers.links.offer(id, buffer, length),
    });
    const shared: MemberBase = {
      controls,
      changes,
      context,
      events,
      report,
      roster,
      state,
      step: core.step,
      view: core,
    };
    const compatibility = new Compatibility(context);
    const publisher = new LogPublisher(context.logChannel);
    const extension: ExtensionHost | undefined =
      context.consensusModuleExtension &&
      new ExtensionHost(context.consensusModuleExtension, {
        ...shared,
        aeron,
        commitPosition: counters.commitPosition,
        publisher,
        recordingLog,
        toMember: (id, buffer, length) => peers.links.offer(id, buffer, length),
        sessions: () => clients.sessions,
        logSide: () => logSide,
      });
    const sums: SumsRelay = new SumsRelay({
      ...shared,
      toService: connections.servicePublication,
      toMember: (id, buffer, length) => peers.links.offer(id, buffer, length),
    });
    const marks = new TermMarks(context.platform.files, context.directory, recordingLog);
    const checkTerm = (logPosition: number, timestamp: bigint): AeronError | undefined => {
      marks.add(logPosition, timestamp);
      return peers.admission.forkFrom(core.followedMemberId);
    };
    const base = { ...shared, extension, reads, sums, marks, checkTerm };
    const clients = new ClientSide(base, resources, publisher);
    const logSide = new LogSide(base, resources, connections, {
      core,
      clients,
      publisher,
      compatibility,
      procedures,
      background,
    });
    const stops: StopSnapshot | undefined = context.snapshotOnStop
      ? new StopSnapshot({
          ...base,
          core,
          controlToggle,
          log: logSide.log,
          snapshots: logSide.snapshots,
          links: () => peers.links,
        })
      : undefined;
    const peers = new PeerSide(
      { ...base, stops, services: logSide.services },
      resources,
      connections,
      clients.requests,
      compatibility,
    );

    const { failures, log, planner, recording, replicated, services, snapshotRecording, snapshots } = logSide;
    const { admission, catchups, clocks, links } = peers;
    this.farewell = new Farewell({ ...base, core, links, snapshots, stops });
    const copier = new RecordingCopier({
      ...base,
      aeron,
      archive,
      signalListeners,
      recordingLog,
      snapshotCount: counters.snapshotCount,
      background,
    });
    const copyStandbySnapshots = () => replicateStandbySnapshots(copier, recordingLog, context.serviceCount);
    const toggles = new ControlToggles({
      ...base,
      controlToggle,
      nodeControlToggle,
      log: publisher,
      replicated,
      sessions: clients.sessions,
      services,
      snapshots,
      background,
      replicateStandbySnapshots: copyStandbySnapshots,
      validateRecordingLog: () => validateRecordingLog({ ...base, archive, recordingLog, planner }),
    });
    const announcements = new CommitAnnouncements({ context, view: core, links, backlog: logSide.backlog });
    const executor = new ActionPerformer({
      ...base,
      events: peers.events,
      counters,
      recordingLog,
      nodeState,
      replicated,
      services,
      admission,
      announcements,
      clocks,
      catchups,
      log,
      pause: clients.pause,
      logActions: new LogActions({
        ...base,
        controlToggle,
        nodeControlToggle,
        log,
        planner,
        recordingLog,
        replicated,
        sessions: clients.sessions,
        ingress: clients.ingress,
        catchups,
        snapshots,
        procedures,
        failures,
      }),
      procedures,
      failures,
    });
    const files = {
      ...base,
      aeron,
      archive,
      recordingLog,
      nodeState,
      planner,
      recording,
      snapshotRecording,
      lists: log.lists,
    };
    const repairing = { admission, background, core };
    const repair = new SelfRepair({ ...files, ...repairing, failures });
    const oldLogs = new OldLogs({ ...files, ...repairing, commitPosition: counters.commitPosition });
    this.starting = startMember({
      ...base,
      core,
      executor,
      restoreRecordingLog: () => restoreRecordingLog(files),
      startFromLeader: () =>
        startFromLeader({ ...files, ...repairing, links, consensus: peers.consensus, copier, oldLogs, repair }),
      replicateStandbySnapshots: copyStandbySnapshots,
      recover: () => recover({ ...files, snapshotListener: logSide.handler, replicated, services, counters }),
    });
    const disk = new DiskRoom(context, report);
    const progress = new LeaderProgress({
      ...base,
      log: publisher,
      commitPosition: counters.commitPosition,
      backlog: logSide.backlog,
      positions: new ServicePositions(aeron.countersReader, services, context.logStreamId),
    });
    this.rounds = new MemberRounds({
      ...base,
      core,
      liveness,
      announcements,
      disk,
      progress,
      health: new HealthMonitor({
        ...base,
        aeron,
        backlogCounter: counters.backlog,
        limits: new LimitMonitor({ core, clients, progress, recording, counters }),
        core,
        clients,
        logSide,
        peers,
        repair,
      }),
      purger: new Purger({ ...files, core, snapshotCount: counters.snapshotCount, disk, background, failures }),
      oldLogs,
      archive,
      clients,
      logSide,
      peers,
      copier,
      signalListeners,
      toggles,
      sbeRules: new SbeRulesChange({ ...base, clock: context.platform.clock, admission, log: publisher }),
      stops,
      procedures,
      background,
      terminateIfDamaged: () => terminateIfDamaged(files, failures),
    });
  }
}
