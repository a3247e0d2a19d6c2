/**
 * # cluster/protocol
 *
 * The definitions that clients, consensus module, service container and tools share, besides the messages of
 * `cluster/codecs`. These parts import them from here, and never from each other.
 *
 *     session-header.ts      the header in front of every message of an application
 *     role.ts                follower, candidate or leader
 *     election-state.ts      the states of a member in an election
 *     module-state.ts        the states of a consensus module, and the requests of operators
 *     counters.ts            the counters of a cluster on the media driver, and how to find them
 *     clock-difference.ts    the difference of a member's clock from the others: counter and message
 *     slow-handlers.ts       slow handlers of a service: counters and messages
 *     member-health.ts       the counter that says why a member is unhealthy
 *     load.ts                the counters of a member's backlog
 *     recovery-state.ts      the counter from which services learn how to start
 *     snapshot-marks.ts      the markers at the beginning and at the end of a snapshot
 *     later-snapshots.ts     how a service answers when a copy of it takes the snapshot
 *     timer-origin.ts        where in the log a service has scheduled a timer
 *     snapshot-duration.ts   counters for the duration of snapshots
 *     discard-recording.ts   deletes the recording of a failed snapshot
 *     members.ts             parses a list of members
 *     trailer.ts             text after one of upstream's messages
 *     connect-queue.ts       the order in which a new leader connects to its clients
 *     recent-senders.ts      the sessions that are busy, by the end of the log
 *     no-room.ts             the message for clients while the disks are full
 *     restart-reason.ts      the reason of a member that terminates in order to copy a snapshot
 *     aeron-client.ts        the Aeron client that a component runs in its own duty cycle
 *     versions.ts, errors.ts
 */
export { checkAeron, connectAeron } from './aeron-client.ts';
export { CLOCK_DIFFERENCE_TYPE_ID, describeClockDifference, describeTimeAhead } from './clock-difference.ts';
export { ConnectQueue } from './connect-queue.ts';
export { asyncAddClusterCounter, asyncAddServiceCounter, clusterIdsOf, findClusterCounter } from './counters.ts';
export { discardRecording, type RecordingRemover } from './discard-recording.ts';
export { ElectionState, electionStateName } from './election-state.ts';
export { ClusterError, ClusterEvent } from './errors.ts';
export { LATER_ACK_ID, SNAPSHOT_FOLLOWS } from './later-snapshots.ts';
export {
  BACKLOG_TYPE_ID,
  DEFERRED_LENGTH_TYPE_ID,
  framedLength,
  HELD_TIME_TYPE_ID,
  type Hold,
  LIMIT_TYPE_ID,
  LIMITS,
  type Limit,
  MAX_READY_BACKLOG_MS,
  OVERLOADED_TYPE_ID,
  PICOSECONDS_PER_NS,
  SERVICE_COST_TYPE_ID,
  SERVICE_READS_TYPE_ID,
} from './load.ts';
export { changedMemberCount, memberCountFile, readMemberCount, writeMemberCount } from './member-count.ts';
export { HEALTH_REASONS, heldCallIn, holdReason, REASON_LABEL, UNHEALTHY_TYPE_ID } from './member-health.ts';
export { invalidMembers, type MemberEndpoints, Members, parseMemberEndpoints } from './members.ts';
export {
  ClusterActionFlags,
  ClusterControlToggle,
  ConsensusModuleState,
  consensusModuleStateName,
  NodeControlToggle,
} from './module-state.ts';
export { NO_ROOM } from './no-room.ts';
export { RecentSenders } from './recent-senders.ts';
export { asyncAddRecoveryStateCounter, findRecoveryState, type RecoveryState } from './recovery-state.ts';
export { isResponseEgress } from './response-egress.ts';
export { ClusterRole, clusterRoleName } from './role.ts';
export {
  type ClientReport,
  type Counted,
  type EffectsReport,
  type HandlerReport,
  type PendingEffectReport,
  type ServiceReport,
  serviceReportPath,
  type TimeUse,
  type TopicReport,
} from './service-report.ts';
export { claimLengthOf, SESSION_HEADER_LENGTH, SESSION_ID_OFFSET, SessionHeader } from './session-header.ts';
export {
  BUSY_SERVICE_TYPE_ID,
  busyForMs,
  describeBusyService,
  HANDLER_LABEL,
  handlerIn,
  SLOW_HANDLER_TYPE_ID,
  type SlowHandler,
  secondsText,
  slowHandlerIn,
  slowHandlerLabel,
} from './slow-handlers.ts';
export { SnapshotDuration } from './snapshot-duration.ts';
export {
  encodeSnapshotMark,
  SnapshotMarkReader,
  type SnapshotMarks,
  SnapshotType,
  timeUnitName,
  timeUnitOf,
} from './snapshot-marks.ts';
export { decodeSumsReport, encodeSumsReport, MAX_REPORTED_SUMS, type Sums, type SumsReport } from './sums-report.ts';
export { getTimerOrigin, putTimerOrigin, TIMER_ORIGIN_LENGTH, type TimerOrigin } from './timer-origin.ts';
export { putTrailer, readTrailer } from './trailer.ts';
export { describeUnconfirmedStop, findUnconfirmedStop } from './unconfirmed-stop.ts';
export { type Wrong, whoIsWrong } from './verdict.ts';
export { CLIENT_PROTOCOL_MAJOR_VERSION, CONSENSUS_PROTOCOL_VERSION, PROTOCOL_SEMANTIC_VERSION } from './versions.ts';
