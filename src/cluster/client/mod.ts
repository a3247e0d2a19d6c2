/**
 * # cluster/client
 *
 * The client of a cluster, for programs outside of it. It opens a session with the leader, sends messages, receives the
 * answers of the services, and keeps the session when another member becomes the leader.
 *
 *     your code ── offer ──▶ ingress publication ──▶ leader ──▶ log ──▶ services
 *     your code ◀── egress subscription ◀──────────────────────────────────┘
 *
 *     connect ─▶ [one of the members] ─ redirect ─▶ [leader] ─ challenge? ─▶ session open
 *
 * There are three ways to use it:
 *
 *   - `ClusterClient` is for programs with an event loop: `await client.send(...)`, `for await (const message of
 *     client.messages())`, `client.on('newLeader', ...)`. It polls, sends keep-alives and reconnects by itself.
 *   - `AeronCluster` has the names and the polling of upstream's client: `offer`, `tryClaim`, `pollEgress` with an
 *     `EgressListener`, `sendKeepAlive`. Open it with `connect` (a promise), `asyncConnect` (polled by an agent) or
 *     `connectBlocking` (for a thread of its own).
 *   - `EgressPoller` is for programs that manage a session themselves.
 *
 * A session outlives its leader. Until another one is elected (`state` is `AWAIT_NEW_LEADER`), nothing can be sent.
 * Messages that were sent shortly before may be lost: only an answer of the service proves that one was not.
 */
export { AdminRequestType, AdminResponseCode, EventCode } from '../codecs/mod.ts';
export { ClusterError, PROTOCOL_SEMANTIC_VERSION } from '../protocol/mod.ts';
export { AeronCluster, AsyncConnect, SessionState } from './aeron-cluster.ts';
export { ClusterClient, type ClusterClientOptions } from './cluster-client.ts';
export { ConnectState } from './connecting.ts';
export { AERON_CLUSTER_OPTIONS, type AeronClusterContext, type AeronClusterOptions } from './context.ts';
export type {
  ControlledEgressListener,
  ControlledEgressListenerExtension,
  EgressListener,
  EgressListenerExtension,
} from './egress-listener.ts';
export { EgressPoller } from './egress-poller.ts';
export { AuthenticationError, ConnectTimeoutError } from './errors.ts';
export type { ClusterClientEvents, ClusterMessage } from './inbox.ts';
export { IngressSessionDecorator } from './ingress-session-decorator.ts';
export { LoadShedder, withoutStack } from './load-shedder.ts';
