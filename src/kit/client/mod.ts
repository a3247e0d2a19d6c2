/**
 * # kit/client
 *
 * The client side of a service. It makes calls and follows topics, across changes of the leader and of the session.
 *
 *     program ── call ───▶ Calls ───────────┐                                     ┌──▶ ClusterClient ──▶ cluster
 *             ── follow ─▶ FollowedTopics ──┴──▶ ServiceCaller ── messages.ts ──▶ Sessions: one after the other
 *
 * `Calls` and `FollowedTopics` do no I/O and have no clock: they take events, and return messages to send. They resend whatever
 * has not been answered, and the service detects duplicates. `LiveQueries` repeats queries through `Calls` when they are stale.
 * `CallFlow` decides when a call is sent or refused, and `ServiceConnection` sends the messages.
 */
export { Calls, type Outcome, settle } from './calls.ts';
export { callerOf, clientObject } from './client-object.ts';
export { attemptEffect, checkEffects, effectNames, isInstance } from './effect-attempt.ts';
export { EffectRunner, requestEffects } from './effect-runner.ts';
export { FollowedTopics, type FollowRequest, type TopicMessages } from './followed-topics.ts';
export { LiveQueries, notAQuery } from './live-queries.ts';
export type { ServiceMessages } from './messages.ts';
export { ServiceCaller, type ServiceCallerOptions } from './service-caller.ts';
export { TopicReader } from './topic-reader.ts';
