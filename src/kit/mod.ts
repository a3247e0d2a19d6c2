/**
 * # kit
 *
 * Replicated services from a plain definition: you describe the state and its handlers. The kit provides the encoding,
 * calls that are applied exactly once, timers, topics and snapshots.
 *
 *     definition/   the definition of a service, and the types of its handlers and clients
 *     encoding/     the binary encoding of plain data
 *     table/        sorted, indexed rows outside the heap
 *     state/        transactions on the state
 *     codecs/       messages between clients and service
 *     code/         loads and identifies the code of a service: a release, or the module of a definition
 *     host/         runs a definition as a ClusteredService
 *     client/       makes calls, and follows topics
 *     connection/   `connect`: gives a client its driver, route and members
 *     member/       `serve`: starts, holds and stops a member
 *     standby/      `standby`: answers queries from a copy of the log
 *     projection/   keeps a table of another database in step with a table or a topic
 *     history/      replays the log of a member, to show past states and the calls that changed them
 *     http/         HTTP in front of a client, and the client for browsers
 *
 * A program that only defines a service loads neither the cluster nor the launcher.
 *
 * @module aeron-ts/kit
 */

export type { LogFields, Logger, LogOptions, ServedMember } from '../launch/internal.ts';
export type { LogLevel, LogLine, ServiceLog } from '../platform/mod.ts';
export { connect } from './connect.ts';
export type { ConnectOptions } from './connection/open-client.ts';
export {
  type Access,
  CallError,
  type CallOptions,
  type ClientEvents,
  type Context,
  type ContextOf,
  type Duration,
  definePart,
  defineService,
  type Effect,
  type EffectAttempt,
  type EffectContext,
  type EffectOptions,
  type EffectOutcome,
  type EffectsOf,
  effect,
  type Following,
  type FollowOptions,
  type LiveQueries,
  type LogContext,
  mergeParts,
  Rejection,
  type RejectionOf,
  type RowChange,
  type Service,
  type ServiceClient,
  type ServiceLimits,
  type ServicePart,
  type StateOf,
  type Topic,
  type TopicGap,
  type TopicReset,
  tableTopic,
  topic,
  topicCursor,
  type User,
  type UserOf,
  user,
  type Validator,
  type WatchOptions,
  watch,
} from './definition/mod.ts';
export type { EffectWorker, EffectWorkerOptions } from './effect-worker.ts';
export type { ServeOptions } from './member/serve-options.ts';
export {
  type ProjectionOptions,
  type ProjectionPage,
  type ProjectionStore,
  postgresStore,
  project,
  type SqlConnection,
  type TableProjectionOptions,
} from './projection/mod.ts';
export { runEffects } from './run-effects.ts';
export { serve } from './serve.ts';
export { serviceModuleOf } from './service-module.ts';
export type { ServiceStandby, StandbyOptions } from './standby/open-standby.ts';
export { standby } from './standby.ts';
export { each, type Table, type TableIndex, type TablePage, type TableRemovals, table } from './table/mod.ts';
