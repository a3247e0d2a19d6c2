/**
 * # kit/http
 *
 * HTTP in front of a service. `handler` takes a standard `Request` and returns a `Response`, so it fits any server:
 *
 *     const tickets = await connect<typeof shop>({ members, service: 'shop' });
 *     createServer(nodeListener(handler(tickets, { service: shop }))).listen(8080, 'localhost');
 *
 *     POST /hold             calls a command or a query, with its input as JSON
 *     GET  /topics/changes   follows a topic, as server-sent events
 *     GET  /socket           a WebSocket for calls, topics and watches, with `acceptSockets`
 *     GET  /openapi.json     describes the calls and topics
 *     GET  /healthz, /readyz liveness and readiness, for load balancers
 *
 * A gateway has no state of its own: the service remembers idempotency keys, and numbers the messages of topics. So any
 * gateway can continue what another one began. `aeron-ts/kit/browser` is the client for it.
 *
 * @module aeron-ts/kit/http
 */

export { fromJson, toJson } from '../wire/mod.ts';
export { acceptSockets, type NodeServer } from './accept-sockets.ts';
export type { Authenticate } from './authentication.ts';
export type { GatewayOptions, RequestedCall } from './gateway-options.ts';
export { type GatewayHandler, handler } from './handler.ts';
export { type JwtOptions, jwt } from './jwt.ts';
export type { NodeRequest, NodeResponse } from './node-incoming.ts';
export { nodeListener } from './node-listener.ts';
export { openApi } from './open-api.ts';
