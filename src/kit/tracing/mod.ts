/**
 * # kit/tracing
 *
 * Spans for OpenTelemetry. Clients, gateways and effect workers create them. Members do not: the leader reports its times with
 * the result, so a replay cannot emit a span, and a member that crashes loses none.
 *
 *     POST /buy                 gateway
 *       shop/buy                client
 *         queue                   until the leader appends the call, and the way back
 *         replicate               until the handler begins
 *         run buy
 *         effect charge         worker, for each attempt
 *           shop/outcome charge   with its own queue, replicate and run
 *
 * `@opentelemetry/api` keeps the registered SDK in a global, which all of its 1.x copies share. This module reads that global
 * instead of importing the package, so bundlers need not find it.
 */
export { type CallSpan, startCallSpan } from './call-span.ts';
export { isTracing, type Span } from './open-telemetry.ts';
export { traceEffect, traceRequest } from './work-spans.ts';
