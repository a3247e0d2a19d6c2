/**
 * # cluster/service
 *
 * The clustered service container: it passes the replicated log to an application, and takes snapshots. It works with a
 * consensus module on the same media driver, this project's or upstream's. They communicate through two IPC streams and
 * two counters:
 *
 *                      commit-pos, RecoveryState
 *     consensus ─────────────── counters ─────────────▶ ClusteredServiceAgent ──▶ your ClusteredService
 *     module    ── 104: join log, terminate, ... ─────▶      │   ▲                     │
 *               ◀─ 105: acks, timers, messages ────────      │   └── log, bounded ◀── archive or leader
 *     clients   ◀─ egress, of the leader alone ──────────────┘
 *
 * A service is an object:
 *
 *     const counter: ClusteredService = {
 *       onStart(cluster, snapshotImage) { ... },
 *       onSessionMessage(session, timestamp, buffer, offset, length) { ... },
 *       onTakeSnapshot(snapshotPublication) { ... },
 *     };
 *     const container = ServiceContainerEngine.launch({ clusteredService: counter, clusterDir });
 *     loop.add(container.invoker);
 *
 * Inside, from the ground up:
 *
 *     api/               the API for services: ClusteredService, Cluster, ClientSession, options
 *     consensus-module/  messages and counters between the container and the consensus module
 *     times/             measures the handlers of the service
 *     logging/           limits and copies the lines that the service logs
 *     state/             the container's own part of the replicated state: time, position, sessions
 *     log/               joins a log, reads it up to the commit position, and calls the service
 *     snapshots/         loads and takes snapshots
 *     replay/            compares a replay with the results that the member has recorded
 *
 * docs/aeron/clustered-services.md is the guide for writing a service.
 */
export { unguardedWork as unguarded } from '../../platform/guard/mod.ts';
export { CloseReason, ClusterTimeUnit } from '../codecs/mod.ts';
export { ClusterError, ClusterEvent, ClusterRole, SESSION_HEADER_LENGTH } from '../protocol/mod.ts';
export { acceptReads } from './accept-reads.ts';
export { answerLater } from './answer-later.ts';
export { type AppVersionValidator, semanticVersionValidator } from './api/app-version-validator.ts';
export { type ClientSession, MOCKED_OFFER } from './api/client-session.ts';
export type { Cluster } from './api/cluster.ts';
export type { ClusteredService, NewLeadershipTerm } from './api/clustered-service.ts';
export { type GivenServiceOptions, SERVICE_OPTIONS, type ServiceOptions } from './api/container-options.ts';
export type { ServiceContext } from './api/service-options.ts';
export { type ContainerState, containerStateOf, type ReplayStart } from './container-state.ts';
export { continueDuringSnapshots } from './continue-during-snapshots.ts';
export { ClusterTerminationError } from './errors.ts';
export { guardedService } from './guarded-service.ts';
export { hasBacklog } from './has-backlog.ts';
export { linesOf } from './lines-of.ts';
export { LINES_PER_SECOND, type LineSource, newServiceLog, ServiceLines } from './logging/service-lines.ts';
export { misspelledCallbacks } from './misspelled-callbacks.ts';
export { nameHandlers } from './name-handlers.ts';
export { DigestJournal } from './replay/digest-journal.ts';
export { OVERRIDE_VARIABLE } from './replay/replay-check.ts';
export { snapshotPositions } from './replay/snapshot-positions.ts';
export { verifiedService } from './replay/verified-service.ts';
export { reportUnhealthy } from './report-unhealthy.ts';
export { restWhen } from './rest-when.ts';
export { queueReply, sendReply } from './send-reply.ts';
export { ServiceContainerEngine } from './service-container-engine.ts';
export {
  loadContainerState,
  type ReplaySurroundings,
  ServiceReplay,
} from './service-replay.ts';
export { readSnapshot, writeSnapshot } from './snapshots/snapshot-messages.ts';
export type { CopiedState, WriteState } from './state/copied-state.ts';
export type { ResultComparison } from './state/entry-sums.ts';
export type { Reader } from './state/pending-reads.ts';
