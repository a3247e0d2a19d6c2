/**
 * # kit/host
 *
 * Runs the definition of a service as a `ClusteredService`.
 *
 *     KitService      routes the callbacks of the cluster to these parts
 *       machine/      the replicated state machine: state, clients, keys, timers, topics. It follows from the log alone.
 *       switch/       the service version, release and log format in use, and the leader's decision to switch them
 *       divergence/   digests: compared between members, and verified in replays, copies and standbys
 *       leader/       results, subscribers, slow and live queries, memory
 *       statistics/   counts calls for the console and the metrics
 *       Copies        start from the present state, or from a snapshot
 *       PageKeeper    keeps the pages of tables where copies can read them
 *       Snapshots     taken by the member or by a copy
 *       GracefulStop  the last snapshot before a stop
 */

export { CHECK_TIMER_ID } from './cluster-timers.ts';
export {
  type AnswerTo,
  type CopyRequest,
  PROOF,
  request,
  WHOLE_STATE,
} from './copied-state.ts';
export { copyDiffers } from './divergence/verifier.ts';
export { type HostOptions, KitService } from './kit-service.ts';
export { identityIn } from './leader/identity.ts';
export { inputKey, RepeatedTimeouts } from './leader/overruns.ts';
export type { CopyQuestion } from './leader/slow-queries.ts';
export { Watches } from './leader/watches.ts';
export { mayActAs, STANDBY_PRINCIPAL } from './machine/access.ts';
export type { Answers, Sender } from './machine/answers.ts';
export type { CallObserver } from './machine/call-observer.ts';
export { type ClientMessage, decodeMessage } from './machine/client-messages.ts';
export type { Client } from './machine/clients.ts';
export { HandlerContext, type LogEntry } from './machine/handler-context.ts';
export { initialStateOf, run } from './machine/handlers.ts';
export type { RowPreview, RowRefusal } from './machine/import-batch.ts';
export { IMPORT_CALL, type ImportMark, type ImportRequest, type ImportStatus } from './machine/imports.ts';
export { keyOf } from './machine/outbox.ts';
export { isResult, rejectionOf, resultOf } from './machine/outcome-encoding.ts';
export type { OutcomeList } from './machine/outcome-list.ts';
export {
  type Activation,
  CANCELLED,
  changeOfRules,
  joined,
  NOT_SECURED,
  nameOfRelease,
  RELEASE_CALL,
  type ReleaseChunk,
  type ReleaseRequest,
  type ReleaseStatus,
  type ReleaseTable,
  replacedBy,
} from './machine/releases.ts';
export { chooseRow, type OpenRow, readingOf } from './machine/row-choice.ts';
export { foldedName, type Path, type Problem, typeOf } from './machine/row-values.ts';
export { ServiceCore } from './machine/service-core.ts';
export { placeOf, SKIPPED_CALLS_FILE } from './machine/skipped-calls.ts';
export { continueIn, decodeSnapshot, encodeSnapshot, migratedCore, type SnapshotHeader } from './machine/snapshot.ts';
export { encodedStateOf, snapshotOf } from './machine/snapshot-stream.ts';
export { hasStateStep } from './machine/table-conversions.ts';
export type { Timer } from './machine/timers.ts';
export { guardedPage } from './machine/topic-access.ts';
export type { PageQuestion, TopicPage } from './machine/topics.ts';
export { type InterruptedCall, isHandlerTitle, RunningCall, readInterruptedCall } from './running-call.ts';
export { hashOfModule, readServiceNote, writeServiceNote } from './service-note.ts';
export type { Copy, CopyMessage, CopyStart, ServiceThread } from './service-thread.ts';
export { handlersOf } from './statistics/handlers-of.ts';
export { StopPhase, type StopSignal } from './stop-signal.ts';
export { switchEventOf } from './switch/entries.ts';
export { migrationReportOf } from './switch/migration-check.ts';
export * from './switch/migration-report.ts';
export { ReleaseCode } from './switch/release-code.ts';
export type { Image, ImageRequest, ReleaseSource } from './switch/release-source.ts';
export { Switch } from './switch/switch.ts';
export { guessFilled } from './switch/table-planner.ts';
export { appVersionOf } from './switch/version-in-log.ts';
