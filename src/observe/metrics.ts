import { LIMITS } from '../cluster/protocol/mod.ts';
import { SystemCounterDescriptor as System, AeronCounters as Type } from '../protocol/internal.ts';
import { explainCounter } from './counter-explanations.ts';
import { KIT_METRICS } from './kit-metrics.ts';
import { defineMetrics, type MetricGroup, type Sample } from './metric-group.ts';
import type {
  ArchiveView,
  CounterView,
  DriverView,
  MemberView,
  Observation,
  ServiceView,
  SlowHandlerView,
} from './observation.ts';
import { findStreamLags, lag, type StreamLag } from './stream-lags.ts';

const explain = (typeId: number) => explainCounter(-1, typeId);

const seconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1000);

const DRIVERS = defineMetrics<DriverView>(
  {
    title: 'Media driver',
    prefix: 'aeron_driver_',
    labels: ['driver'],
    subjectsOf: ({ drivers }) =>
      drivers.map((view) => ({
        view,
        labels: { driver: view.directory },
        counter: (id) =>
          liveCounters(view).find(
            (counter) => counter.id === id && counter.typeId === Type.DRIVER_SYSTEM_COUNTER_TYPE_ID,
          )?.value,
      })),
    explain: (id) => explainCounter(id, Type.DRIVER_SYSTEM_COUNTER_TYPE_ID),
  },
  [
    ['gauge', 'up', ({ isAlive }) => isAlive, 'Whether the media driver is alive: 1 or 0.'],
    ['counter', 'sent_bytes', System.BYTES_SENT],
    ['counter', 'received_bytes', System.BYTES_RECEIVED],
    ['counter', 'naks_sent', System.NAK_MESSAGES_SENT],
    ['counter', 'naks_received', System.NAK_MESSAGES_RECEIVED],
    ['counter', 'retransmits', System.RETRANSMITS_SENT],
    ['counter', 'retransmitted_bytes', System.RETRANSMITTED_BYTES],
    ['counter', 'gap_fills', System.LOSS_GAP_FILLS],
    ['counter', 'back_pressure', System.SENDER_FLOW_CONTROL_LIMITS],
    ['counter', 'over_runs', System.FLOW_CONTROL_OVER_RUNS],
    ['counter', 'under_runs', System.FLOW_CONTROL_UNDER_RUNS],
    ['counter', 'invalid_packets', System.INVALID_PACKETS],
    ['counter', 'short_sends', System.SHORT_SENDS],
    ['counter', 'client_timeouts', System.CLIENT_TIMEOUTS],
    ['counter', 'unblocked_publications', System.UNBLOCKED_PUBLICATIONS],
    ['counter', 'errors', System.ERRORS],
    ['gauge', 'mapped_bytes', System.BYTES_CURRENTLY_MAPPED],
    ['gauge', 'conductor_cycle_max_seconds', System.CONDUCTOR_MAX_CYCLE_TIME],
    ['counter', 'conductor_slow_cycles', System.CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED],
    ['gauge', 'sender_cycle_max_seconds', System.SENDER_MAX_CYCLE_TIME],
    ['counter', 'sender_slow_cycles', System.SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED],
    ['gauge', 'receiver_cycle_max_seconds', System.RECEIVER_MAX_CYCLE_TIME],
    ['counter', 'receiver_slow_cycles', System.RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED],
    ['gauge', 'name_lookup_max_seconds', System.NAME_RESOLVER_MAX_TIME],
  ],
);

const STREAMS = defineMetrics<StreamLag>(
  {
    title: 'Streams, all publications and images of a stream id together',
    prefix: 'aeron_stream_',
    labels: ['driver', 'stream'],
    subjectsOf: ({ drivers }) =>
      drivers
        .filter(({ isAlive }) => isAlive)
        .flatMap((driver) =>
          findStreamLags(driver).map((view) => ({
            view,
            labels: { driver: driver.directory, stream: view.streamId },
            counter: () => undefined,
          })),
        ),
    explain,
  },
  [
    ['gauge', 'unsent_bytes', ({ unsent }) => unsent, 'Bytes that were written, but not sent by the driver yet.'],
    [
      'gauge',
      'missing_bytes',
      ({ missing }) => missing,
      'Bytes between the first gap and the end of the received data.',
    ],
    [
      'gauge',
      'unread_bytes',
      ({ unread }) => unread,
      'Bytes that the slowest subscriber on this machine has not read yet.',
    ],
  ],
);

const ARCHIVES = defineMetrics<ArchiveView>(
  {
    title: 'Archive',
    prefix: 'aeron_archive_',
    labels: ['archive', 'driver'],
    subjectsOf: (observation) =>
      observation.archives.map((view) => ({
        view,
        labels: { archive: view.directory, driver: view.driverDirectory },
        counter: counterOf(observation, view, `archiveId=${view.archiveId}`),
      })),
    explain,
  },
  [
    ['gauge', 'up', ({ isAlive }) => isAlive, 'Whether the archive is alive: 1 or 0.'],
    ['gauge', 'recordings', ({ recordingCount }) => recordingCount, 'Recordings in the catalog.'],
    ['gauge', 'active_recordings', Type.ARCHIVE_RECORDING_SESSION_COUNT_TYPE_ID],
    ['gauge', 'active_replays', Type.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID],
    ['gauge', 'clients', Type.ARCHIVE_CONTROL_SESSIONS_TYPE_ID],
    ['gauge', 'segment_bytes', ({ bytes }) => bytes, 'The length of all segment files.'],
    ['gauge', 'disk_free_bytes', ({ diskFree }) => diskFree, 'The free space on the file system of the recordings.'],
    ['gauge', 'disk_size_bytes', ({ diskSize }) => diskSize, 'The size of the file system of the recordings.'],
    ['counter', 'written_bytes', Type.ARCHIVE_RECORDER_TOTAL_WRITE_BYTES_TYPE_ID],
    ['counter', 'write_seconds', Type.ARCHIVE_RECORDER_TOTAL_WRITE_TIME_TYPE_ID],
    ['gauge', 'write_max_seconds', Type.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID],
    ['counter', 'read_bytes', Type.ARCHIVE_REPLAYER_TOTAL_READ_BYTES_TYPE_ID],
    ['counter', 'read_seconds', Type.ARCHIVE_REPLAYER_TOTAL_READ_TIME_TYPE_ID],
    ['gauge', 'read_max_seconds', Type.ARCHIVE_REPLAYER_MAX_READ_TIME_TYPE_ID],
    ['gauge', 'cycle_max_seconds', Type.ARCHIVE_MAX_CYCLE_TIME_TYPE_ID],
    ['counter', 'slow_cycles', Type.ARCHIVE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID],
    ['counter', 'errors', Type.ARCHIVE_ERROR_COUNT_TYPE_ID],
  ],
);

const MEMBERS = defineMetrics<MemberView>(
  {
    title: 'Cluster member',
    prefix: 'aeron_cluster_',
    labels: ['cluster', 'member', 'driver'],
    subjectsOf: (observation) =>
      livingFirst(observation.members)
        .filter(({ standby }) => standby === undefined)
        .map((view) => ({
          view,
          labels: labelsOf(view),
          counter: counterOf(observation, view, `clusterId=${view.clusterId}`),
        })),
    explain,
  },
  [
    ['gauge', 'member_up', ({ isAlive }) => isAlive, 'Whether the consensus module is alive: 1 or 0.'],
    ['gauge', 'leader', ({ role }) => role === 'LEADER', 'Whether the member is the leader: 1 or 0.'],
    [
      'gauge',
      'electing',
      ({ electionState }) => electionState !== undefined && electionState !== 'CLOSED',
      'Whether the member is in an election: 1 or 0.',
    ],
    ['counter', 'elections', Type.CLUSTER_ELECTION_COUNT_TYPE_ID],
    ['gauge', 'leadership_term', Type.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID],
    ['gauge', 'commit_position_bytes', Type.CLUSTER_COMMIT_POSITION_TYPE_ID],
    [
      'gauge',
      'append_position_bytes',
      ({ appendPosition }) => appendPosition,
      'The position up to which the member has recorded the log.',
    ],
    [
      'gauge',
      'clients',
      ({ sessions }) => sessions.length,
      'Clients that are connected to the cluster; only the leader has any.',
    ],
    ['counter', 'client_timeouts', Type.CLUSTER_CLIENT_TIMEOUT_COUNT_TYPE_ID],
    ['counter', 'snapshots', Type.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID],
    ['gauge', 'snapshot_max_seconds', Type.CLUSTER_TOTAL_MAX_SNAPSHOT_DURATION_TYPE_ID],
    ['gauge', 'cycle_max_seconds', Type.CLUSTER_MAX_CYCLE_TIME_TYPE_ID],
    ['counter', 'slow_cycles', Type.CLUSTER_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID],
    ['counter', 'errors', Type.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID],
    [
      'gauge',
      'unhealthy',
      ({ isAlive, unhealthyReason }) => (isAlive ? Number(unhealthyReason !== undefined) : undefined),
      '1 while the member has a slow or full disk, damaged data, a stuck service or a disputed state.',
    ],
    [
      'gauge',
      'overloaded',
      ({ isOverloaded }) => isOverloaded,
      '1 while the member leads, and was at capacity in 8 of the last 10 seconds.',
    ],
    [
      'counter',
      'held_seconds',
      ({ heldMs }) => seconds(heldMs),
      'The time for which the member has held back calls as the leader, because the cluster was busy.',
    ],
    [
      'gauge',
      'backlog_seconds',
      ({ backlogMs }) => seconds(backlogMs),
      'The time that the services of the member need for the committed log that they have not applied.',
    ],
    [
      'gauge',
      'clock_difference_seconds',
      ({ clockDifferenceMs, isAlive }) =>
        isAlive && clockDifferenceMs !== undefined ? clockDifferenceMs / 1000 : undefined,
      'How far the clock of the member is ahead of those of most other members; negative if it is slow.',
    ],
  ],
);

const LIMITS_OF_MEMBERS = defineMetrics<boolean>(
  {
    title: 'Limit of a cluster member',
    prefix: 'aeron_cluster_',
    labels: ['cluster', 'member', 'driver', 'limit'],
    subjectsOf: ({ members }) =>
      members
        .filter(({ limit }) => limit !== undefined)
        .flatMap((member) =>
          LIMITS.filter((limit) => limit !== 'none').map((limit) => ({
            view: limit === member.limit,
            labels: { ...labelsOf(member), limit },
            counter: () => undefined,
          })),
        ),
    explain,
  },
  [
    [
      'gauge',
      'limited',
      (isBinding) => isBinding,
      '1 for the limit that holds back calls while the member leads, and 0 for all others.',
    ],
  ],
);

const STANDBYS = defineMetrics<MemberView>(
  {
    title: 'Standby',
    prefix: 'aeron_standby_',
    labels: ['cluster', 'standby', 'driver'],
    subjectsOf: ({ members }) =>
      members
        .filter(({ standby }) => standby !== undefined)
        .map((view) => ({
          view,
          labels: { cluster: view.clusterId, standby: view.directory, driver: view.driverDirectory },
          counter: () => undefined,
        })),
    explain,
  },
  [
    ['gauge', 'up', ({ isAlive }) => isAlive, 'Whether the standby is alive: 1 or 0.'],
    [
      'gauge',
      'following',
      ({ isAlive, standby }) => (isAlive ? standby!.isFollowing : undefined),
      'Whether the standby receives the log from a member: 1 or 0.',
    ],
    [
      'gauge',
      'append_position_bytes',
      ({ isAlive, appendPosition }) => (isAlive ? appendPosition : undefined),
      'The position up to which the standby has recorded the log.',
    ],
  ],
);

const SERVICES = defineMetrics<{ readonly service: ServiceView; readonly member: MemberView }>(
  {
    title: 'Service of a cluster member',
    prefix: 'aeron_service_',
    labels: ['cluster', 'member', 'service', 'driver'],
    subjectsOf: (observation) =>
      livingFirst(observation.members).flatMap((member) =>
        member.services.map((service) => ({
          view: { service, member },
          labels: { ...labelsOf(member), service: service.serviceId },
          counter: counterOf(observation, member, `clusterId=${member.clusterId} serviceId=${service.serviceId}`),
        })),
      ),
    explain,
  },
  [
    ['gauge', 'up', ({ service }) => service.isAlive, 'Whether the service container is alive: 1 or 0.'],
    [
      'gauge',
      'position_bytes',
      ({ service }) => service.position,
      'The position up to which the service has read the log.',
    ],
    [
      'gauge',
      'lag_bytes',
      ({ service, member }) => lag(member.commitPosition, service.position),
      'Committed bytes of the log that the service has not read yet.',
    ],
    ['gauge', 'snapshot_max_seconds', Type.CLUSTERED_SERVICE_MAX_SNAPSHOT_DURATION_TYPE_ID],
    ['gauge', 'cycle_max_seconds', Type.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID],
    ['counter', 'slow_cycles', Type.CLUSTER_CLUSTERED_SERVICE_CYCLE_TIME_THRESHOLD_EXCEEDED_TYPE_ID],
    ['counter', 'errors', Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID],
    [
      'gauge',
      'busy_seconds',
      ({ service }) => (service.isAlive ? (service.busyWith?.forMs ?? 0) / 1000 : undefined),
      'How long the service has been running the same handler, while everything else in its thread waits; 0 below one second.',
    ],
  ],
);

const HANDLERS = defineMetrics<SlowHandlerView>(
  {
    title: 'Handlers that have exceeded their budget',
    prefix: 'aeron_handler_',
    labels: ['cluster', 'member', 'service', 'handler', 'driver'],
    subjectsOf: (observation) =>
      livingFirst(observation.members).flatMap((member) =>
        member.services.flatMap(({ serviceId, slowHandlers = [] }) =>
          slowHandlers.map((view) => ({
            view,
            labels: { ...labelsOf(member), service: serviceId, handler: view.handler },
            counter: () => undefined,
          })),
        ),
      ),
    explain,
  },
  [
    ['counter', 'slow_runs', ({ slowRuns }) => slowRuns, 'How often the handler has exceeded its time budget.'],
    ['gauge', 'max_seconds', ({ longestMs }) => longestMs / 1000, 'The longest run of the handler.'],
  ],
);

const OBSERVER = defineMetrics<Observation>(
  {
    title: 'The observer itself',
    prefix: 'aeron_observer_',
    labels: [],
    subjectsOf: (view) => [{ view, labels: {}, counter: () => undefined }],
    explain,
  },
  [
    [
      'gauge',
      'problems',
      ({ problems }) => problems.length,
      'Directories that cannot be read; the log of `aeron metrics` lists them.',
    ],
  ],
);

/** All metrics. */
export const METRICS: readonly MetricGroup[] = [
  ...KIT_METRICS,
  MEMBERS,
  LIMITS_OF_MEMBERS,
  STANDBYS,
  SERVICES,
  HANDLERS,
  ARCHIVES,
  DRIVERS,
  STREAMS,
  OBSERVER,
];

/**
 * Sorts running members first. A copy of a member's directory has the same ids but no process, and must not replace
 * the metrics of the member.
 */
function livingFirst(members: readonly MemberView[]): readonly MemberView[] {
  return [...members].sort((a, b) => Number(b.isAlive) - Number(a.isAlive));
}

function labelsOf({ clusterId, memberId, standby, driverDirectory }: MemberView): Sample['labels'] {
  return { cluster: clusterId, member: standby === undefined ? memberId : 'standby', driver: driverDirectory };
}

/** Returns the counters of a running driver. Those of a dead one are obsolete. */
function liveCounters({ isAlive, counters }: DriverView): readonly CounterView[] {
  return isAlive ? counters : [];
}

/** Returns a function that reads the counters of a component by type. Their labels contain the id of the component. */
function counterOf(
  { drivers }: Observation,
  { driverDirectory, isAlive }: ArchiveView | MemberView,
  id: string,
): (typeId: number) => number | undefined {
  const driver = drivers.find(({ directory }) => directory === driverDirectory);
  const hasId = new RegExp(`\\b${id}(?!\\d)`);
  const own = driver === undefined || !isAlive ? [] : liveCounters(driver).filter(({ label }) => hasId.test(label));
  return (typeId) => own.find((counter) => counter.typeId === typeId)?.value;
}
