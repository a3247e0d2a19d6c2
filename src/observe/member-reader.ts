import { absolutePath, resolveMarkFileDir, unlessRefused, withFile } from '../agrona/internal.ts';
import {
  ClusterComponentType,
  ClusterMarkFile,
  type ClusterMarkFileHeader,
  listAsides,
  MemberDirectory,
  readClockJump,
} from '../cluster/files/mod.ts';
import {
  BACKLOG_TYPE_ID,
  BUSY_SERVICE_TYPE_ID,
  busyForMs,
  CLOCK_DIFFERENCE_TYPE_ID,
  ClusterRole,
  clusterRoleName,
  consensusModuleStateName,
  electionStateName,
  HELD_TIME_TYPE_ID,
  handlerIn,
  LIMIT_TYPE_ID,
  LIMITS,
  OVERLOADED_TYPE_ID,
  PICOSECONDS_PER_NS,
  SERVICE_COST_TYPE_ID,
  SLOW_HANDLER_TYPE_ID,
  serviceReportPath,
  slowHandlerIn,
} from '../cluster/protocol/mod.ts';
import type { Platform } from '../platform/mod.ts';
import { AeronCounters as Type } from '../protocol/internal.ts';
import type { CountersOf } from './archive-reader.ts';
import { ClusterCounters } from './cluster-counters.ts';
import { readErrors } from './errors.ts';
import { FilePart } from './file-part.ts';
import { isAlive, isBusy, lastHeartbeat, standsStill } from './liveness.ts';
import type { CounterView, ErrorView, MemberView, ProcessView, ServiceView } from './observation.ts';
import { RecordingLogReader } from './recording-log.ts';
import { readServiceReport } from './service-report.ts';

const STANDBY_TYPES: readonly ClusterComponentType[] = [ClusterComponentType.BACKUP, ClusterComponentType.STANDBY];
/** The value of the state counter of a standby that has caught up with the log. */
const BACKING_UP = 5;

/** Reads the files of a cluster member repeatedly. */
export class MemberReader {
  readonly #platform: Platform;
  readonly #directory: string;
  readonly #header = new FilePart();
  readonly #errors = new FilePart();
  readonly #log: RecordingLogReader;

  constructor(platform: Platform, directory: string) {
    this.#platform = platform;
    this.#directory = directory;
    this.#log = new RecordingLogReader(platform, directory);
  }

  /** @throws AeronError, PlatformError */
  read(countersOf: CountersOf): MemberView {
    const markFileDir = resolveMarkFileDir(this.#platform, this.#directory, ClusterMarkFile.LINK_FILENAME);
    const { header, component } = this.#readMarkFile(`${markFileDir}/${ClusterMarkFile.FILENAME}`, countersOf);
    const counters = new ClusterCounters(countersOf(header.aeronDirectory), header.clusterId);
    const log = this.#log.read();
    const logRecordingId = log.findLast(({ type }) => type === 'term')?.recordingId;
    const logRecording = counters.findLogRecording(logRecordingId);
    const nameIfAlive = <T extends number>(typeId: number, nameOf: (value: T) => string) => {
      const value = component.isAlive ? counters.valueOf(typeId) : undefined;
      return value === undefined ? undefined : nameOf(value as T);
    };
    const directory = MemberDirectory.ofCluster(this.#platform.files, this.#directory);
    const jump = readClockJump(directory);
    const oldLogs = (unlessRefused(() => listAsides(directory)) ?? []).map(({ note, path }) => ({
      path,
      reason: note?.reason ?? 'of a repair',
      recordingIds: note?.recordingIds ?? [],
    }));
    const unhealthyReason = component.isAlive ? counters.unhealthyReason() : undefined;
    return {
      ...component,
      directory: this.#directory,
      version: counters.versionOf(Type.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID),
      clusterId: header.clusterId,
      memberId: header.memberId,
      ...(STANDBY_TYPES.includes(header.componentType) && { standby: standbyOf(component.isAlive, counters) }),
      driverDirectory: absolutePath(this.#platform, header.aeronDirectory),
      role: nameIfAlive(Type.CLUSTER_NODE_ROLE_TYPE_ID, clusterRoleName),
      state: nameIfAlive(Type.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, consensusModuleStateName),
      electionState: nameIfAlive(Type.CLUSTER_ELECTION_STATE_TYPE_ID, electionStateName),
      leadershipTermId: counters.valueOf(Type.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID),
      commitPosition: counters.valueOf(Type.CLUSTER_COMMIT_POSITION_TYPE_ID),
      appendPosition: logRecording?.value,
      logRecordingId,
      elections: counters.valueOf(Type.CLUSTER_ELECTION_COUNT_TYPE_ID),
      snapshots: counters.valueOf(Type.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID),
      clockDifferenceMs: counters.valueOf(CLOCK_DIFFERENCE_TYPE_ID),
      ...(jump !== undefined && { clockJumpMs: jump.lengthMs }),
      ...(oldLogs.length > 0 && { oldLogs }),
      ...(unhealthyReason !== undefined && { unhealthyReason }),
      ...(component.isAlive && loadOf(counters)),
      services: this.#readServices(header.servicesClusterDir || this.#directory, countersOf, counters, logRecording),
      sessions: counters.sessions(),
      log,
    };
  }

  #readServices(
    directory: string,
    countersOf: CountersOf,
    counters: ClusterCounters,
    logRecording: CounterView | undefined,
  ): ServiceView[] {
    return ClusterMarkFile.findServiceMarkFiles(this.#platform, directory).map((path) => {
      const { header, component } = this.#readMarkFile(path, countersOf);
      const driverDirectory = absolutePath(this.#platform, header.aeronDirectory);
      const reportPath = serviceReportPath(driverDirectory, header.clusterId, header.serviceId);
      const cost = counters.ofService(SERVICE_COST_TYPE_ID, header.serviceId)[0]?.value ?? 0;
      const report = readServiceReport(this.#platform, reportPath, header.pid);
      return {
        ...component,
        version: counters.versionOf(Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID),
        serviceId: header.serviceId,
        position: counters.servicePosition(header.serviceId, logRecording),
        ...(component.isAlive && this.#readHandlers(header.serviceId, counters)),
        ...(cost > 0 && { nsPerByte: cost / PICOSECONDS_PER_NS }),
        ...(report !== undefined && { report }),
      };
    });
  }

  #readHandlers(serviceId: number, counters: ClusterCounters): Pick<ServiceView, 'busyWith' | 'slowHandlers'> {
    const [sign] = counters.ofService(BUSY_SERVICE_TYPE_ID, serviceId);
    const forMs = busyForMs(sign?.value ?? 0, this.#platform.clock.epochTimeMs());
    const slowHandlers = counters
      .ofService(SLOW_HANDLER_TYPE_ID, serviceId)
      .flatMap(({ label, value }) => slowHandlerIn(label, value) ?? []);
    return { slowHandlers, ...(forMs !== undefined && { busyWith: { handler: handlerIn(sign!.label), forMs } }) };
  }

  #readMarkFile(
    path: string,
    countersOf: CountersOf,
  ): {
    readonly header: ClusterMarkFileHeader;
    readonly component: ProcessView & { readonly errors: readonly ErrorView[] };
  } {
    return withFile(this.#platform.files, path, 'r', (file) => {
      const header = ClusterMarkFile.headerIn(path, this.#header.read(file, 0, ClusterMarkFile.HEADER_LENGTH));
      const heartbeatMs = lastHeartbeat(header.activityTimestamp);
      const busy = isBusy(this.#platform, header.pid, countersOf(header.aeronDirectory), path);
      const component = {
        directory: path.slice(0, path.lastIndexOf('/')),
        pid: header.pid,
        startMs: header.startTimestamp,
        heartbeatMs,
        isAlive: busy || isAlive(this.#platform, header.pid, heartbeatMs),
        standsStill: !busy && standsStill(this.#platform, header.pid, heartbeatMs, path),
        errors: readErrors(this.#errors, file, header.headerLength, header.errorBufferLength),
      };
      return { header, component };
    });
  }
}

function loadOf(counters: ClusterCounters): Pick<MemberView, 'isOverloaded' | 'limit' | 'heldMs' | 'backlogMs'> {
  const overloaded = counters.valueOf(OVERLOADED_TYPE_ID);
  const limit = LIMITS[counters.valueOf(LIMIT_TYPE_ID) ?? -1];
  return overloaded === undefined
    ? {}
    : {
        isOverloaded: overloaded === 1 && counters.valueOf(Type.CLUSTER_NODE_ROLE_TYPE_ID) === ClusterRole.LEADER,
        ...(limit !== undefined && { limit }),
        heldMs: counters.valueOf(HELD_TIME_TYPE_ID),
        backlogMs: counters.valueOf(BACKLOG_TYPE_ID),
      };
}

function standbyOf(isAlive: boolean, counters: ClusterCounters): MemberView['standby'] {
  const sourceMemberId = counters.valueOf(Type.CLUSTER_STANDBY_SOURCE_MEMBER_ID_TYPE_ID) ?? -1;
  return isAlive && sourceMemberId >= 0
    ? { isFollowing: true, sourceMemberId }
    : { isFollowing: isAlive && counters.valueOf(Type.CLUSTER_BACKUP_STATE_TYPE_ID) === BACKING_UP };
}
