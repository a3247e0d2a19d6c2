/**
 * # kit/host
 *
 * Runs the definition of a service as a `ClusteredService`.
 *
 *     KitService            the adapter to the cluster: messages, timers, snapshots
 *       ServiceCore         the replicated state machine
 *         Clients           results that clients have not acknowledged yet
 *         IdempotencyKeys   outcomes of commands, for callers that repeat them with another client
 *         Timers, Topics
 *         HandlerContext    the effects of a handler, applied when it succeeds
 *       Egress, Followers   on the leader: sends results and topics to clients
 *       SlowQueries         on the leader: runs slow queries on a copy of the service
 *       copiedState         snapshots that a copy of the service takes
 *       VersionSwitch       migrates the state when the log switches to the next version
 *       VersionChoice       on the leader: decides when it does
 *       Statistics        counts calls for the console and the metrics
 *       MemberWatch         detects members that have diverged
 *         Comparison        finds out which members are wrong
 *         MemberSession     sends digests to the others, through the log
 */

export { CHECK_TIMER_ID } from './cluster-timers.ts';
export { type EncodedState, WHOLE_STATE } from './copied-state.ts';
export { KitService } from './kit-service.ts';
export type { Copy, CopyMessage, CopyQuestion, ServiceThread } from './leader/slow-queries.ts';
export { loadDefinition, thisThread } from './load-definition.ts';
export { type ClientMessage, decodeMessage } from './machine/client-messages.ts';
export type { Client } from './machine/clients.ts';
export { HandlerContext, type LogEntry } from './machine/handler-context.ts';
export { initialStateOf, run } from './machine/handlers.ts';
export { isResult, rejectionOf, resultOf } from './machine/outcome-encoding.ts';
export type { OutcomeList } from './machine/outcome-list.ts';
export { type Answers, type Sender, ServiceCore } from './machine/service-core.ts';
export { placeOf, SKIPPED_CALLS_FILE } from './machine/skipped-calls.ts';
export { decodeSnapshot, encodeSnapshot, type SnapshotHeader } from './machine/snapshot.ts';
export { snapshotOf } from './machine/snapshot-stream.ts';
export type { Timer } from './machine/timers.ts';
export type { PageQuestion, TopicPage } from './machine/topics.ts';
export { changedMemberCount, memberCountFile, readMemberCount, writeMemberCount } from './member-count.ts';
export { hashOfModule, readServiceNote, writeServiceNote } from './service-note.ts';
export { TRY_MIGRATION } from './upgrade/version-choice.ts';
export { appVersionOf } from './upgrade/version-in-log.ts';
export { VersionSwitch } from './upgrade/version-switch.ts';
