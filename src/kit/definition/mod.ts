/**
 * # kit/definition
 *
 * The definition of a service: its state, commands, queries, timers and topics. Members and clients derive their types
 * from it. This module loads neither the code of members nor that of clients.
 */

export { checkNames, type Duration, durationMs } from '../../platform/options/mod.ts';
export type { Access, AnyUser, User } from './access.ts';
export { accessOf, hasAccessRules, isPublic, user } from './access-rules.ts';
export { CallError } from './call-error.ts';
export { CALL_NAMES, type WithCallNames } from './call-names.ts';
export { type CallSignal, isLightMethod, type LightCallOptions, lightMethod } from './call-signal.ts';
export { isNameOfClient } from './check-definition.ts';
export { cursorOf, ON_PASSED, type PassOptions, parseCursor, resetError } from './cursor.ts';
export { callDeadlineMs } from './deadline.ts';
export { defineService } from './define-service.ts';
export {
  type AnyEffects,
  type Effect,
  type EffectAttempt,
  type EffectOptions,
  type EffectOutcome,
  type EffectsOf,
  effect,
} from './effect.ts';
export type {
  AnyHandler,
  Caller,
  CheckedHandler,
  Context,
  EffectContext,
  LogContext,
  TimerOptions,
  ValidationIssue,
  Validator,
} from './handler.ts';
export { isHidden } from './hidden.ts';
export { keyLifetimeMs } from './key-lifetime.ts';
export { checkCallOptions, type Method } from './misplaced-options.ts';
export { type ContextOf, definePart, mergeParts, type ServicePart, type StateOf } from './parts.ts';
export { maxQueryLength } from './query-length.ts';
export { Rejection, type RejectionOf } from './rejection.ts';
export { type RowStep, rowStepOf } from './row-steps.ts';
export { type AnyService, type Service, type ServiceLimits, statedStrictness } from './service.ts';
export type {
  CallOptions,
  ClientEvents,
  ClientMembers,
  Following,
  FollowOptions,
  MessageOf,
  QueriesOf,
  QueryName,
  ServiceClient,
  TopicGap,
  TopicName,
  TopicReset,
  UserOf,
  WithQueries,
  WithTopics,
} from './service-client.ts';
export {
  isTableTopic,
  notFollowed,
  type RowChange,
  type RowsAnswer,
  type RowsQuestion,
  rowsQueryOf,
  TABLE_ROWS,
  tableTopic,
} from './table-topic.ts';
export { DEFAULT_HISTORY, type Topic, topic } from './topic.ts';
export { TOPIC_CURSOR, topicCursor } from './topic-cursor.ts';
export { firstNewest, versionsOf } from './versions.ts';
export {
  type LiveQueries,
  WATCH,
  type Watchable,
  type WatchOptions,
  watch,
} from './watch.ts';
