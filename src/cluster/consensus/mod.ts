/**
 * # cluster/consensus
 *
 * The consensus module of a cluster member: it agrees with the other members on one log, which the services of its node
 * apply. It uses a media driver and an archive on its machine; both may be this project's or upstream's.
 *
 *        clients                  other members                                  archive
 *           │ ingress ▲ egress       ▲ consensus channel ▲ log channel              ▲ records, replays, replicates
 *           ▼         │              ▼                   ▼                          ▼
 *     ┌──────────────────────────────────────────────────────────────────────────────────┐
 *     │                                 consensus module                                 │
 *     └──────────────────────────────────────────────────────────────────────────────────┘
 *           │ control channel: logs to join, the end; acks, timers, messages │
 *           ▼                                                                ▼
 *        services                                       recording.log, node-state.dat, cluster-mark.dat
 *
 * An adapter decodes each incoming message, and a handler processes it: it changes the state or passes an event to the
 * core. The core returns actions:
 *
 *     adapters ──▶ handlers/ ──▶ replicated/, snapshots/ ...
 *                      └─ event ──▶ core/ ── action ──▶ actions/ ──▶ log/, peers/, files ── event ──▶ core/
 *
 * The folders, from the ground up. A folder imports only from those above it in this list:
 *
 *     core/         elections, quorum, commit position: a pure state machine that does no I/O
 *     member/       shared by all components of a member: its view, its state, its core, and the handling of failures
 *     services/     the services of this node: messages to and from them, and their acks
 *     log/          the log: published, received, replayed, recorded and replicated
 *     clients/      ingress, egress, and the sessions of clients
 *     extension/    a user's state machine that runs here in place of services
 *     replicated/   the state that is the same on all members: sessions, timers, messages of services
 *     snapshots/    snapshots of that state: taken, recorded, loaded, copied from standbys, purged with the log
 *     peers/        the other members, and backups: the consensus channel, catch-up, requests of backups
 *     handlers/     handle the messages of clients, members, services, operators and the log
 *     actions/      perform the actions of the core
 *     start/        how a member connects, recovers, and starts without files
 *
 * At the top, `member.ts` creates and connects all of these components, `member-rounds.ts` has their duty cycle, and
 * `consensus-module-agent.ts` drives a member from its start to its end.
 *
 * Usage, in a loop of its own or one that is shared with driver, archive and service:
 *
 *     const consensusModule = ConsensusModuleEngine.launch({
 *       aeronDirectoryName,
 *       clusterDir: 'node0/cluster',
 *       clusterMemberId: 0,
 *       clusterMembers: '0,host0:9002,host0:9003,host0:9004,host0:9005,host0:9001|1,host1:...',
 *       ingressChannel: 'aeron:udp',
 *       replicationChannel: 'aeron:udp?endpoint=host0:0',
 *     });
 *     loop.add(consensusModule.invoker);
 *
 * Only `launch` blocks. Recovery, elections and snapshots take one step per duty cycle.
 */
export { ClusterTimeUnit } from '../codecs/mod.ts';
export {
  ClusterControlToggle,
  ClusterError,
  ClusterEvent,
  ConsensusModuleState,
  consensusModuleStateName,
  NodeControlToggle,
} from '../protocol/mod.ts';
export { ClusterSession } from './clients/cluster-session.ts';
export type { SessionResponse } from './clients/session-response.ts';
export { SessionTable } from './clients/session-table.ts';
export { ConsensusModuleAgent } from './consensus-module-agent.ts';
export { ConsensusModuleEngine } from './consensus-module-engine.ts';
export { type ConsensusModuleContext, createContext as createConsensusModuleContext } from './context.ts';
export { encodeClusterMembers, parseClusterMembers } from './core/cluster-members.ts';
export type { Change } from './core/events.ts';
export type { MemberList } from './core/member-list.ts';
export type {
  ClusterClientSession,
  ConsensusControlState,
  ConsensusModuleControl,
  ConsensusModuleExtension,
  ExtensionMessage,
  ExtensionPublication,
} from './extension/consensus-module-extension.ts';
export { LogAdapter, type LogListener } from './log/log-adapter.ts';
export { awaitStopPosition, stopLeftRecording, withinMessageTimeout } from './log/log-recording.ts';
export { LocalReplay } from './log/log-replay.ts';
export { readMemberList } from './log/member-list-entry.ts';
export type { ChangeAnswer } from './member/change-requests.ts';
export type { ClusterClock } from './member/cluster-clock.ts';
export { ProcedureQueue } from './member/procedure-queue.ts';
export {
  type ClusterTimeConsumerSupplier,
  CONSENSUS_MODULE_OPTIONS,
  type ConsensusModuleOptions,
  type VersionValidator,
} from './options.ts';
export { ReplicatedState } from './replicated/replicated-state.ts';
export { ConsensusModuleAdapter, type ServiceListener } from './services/consensus-module-adapter.ts';
export { ServiceProxy } from './services/service-proxy.ts';
export { Services } from './services/services.ts';
export { encodeSnapshot, type OpenSnapshot } from './snapshots/snapshot-encoder.ts';
export { type SnapshotListener, SnapshotLoader } from './snapshots/snapshot-loader.ts';
export { SnapshotRecording } from './snapshots/snapshot-recording.ts';
export { IGNORING_SNAPSHOT } from './start/find-damage.ts';
export { TermCollector } from './start/read-terms.ts';
