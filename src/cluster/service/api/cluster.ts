import type { IdleStrategy } from '../../../agrona/internal.ts';
import type { Aeron, BufferClaim, DirectBufferVector, MessageBytes } from '../../../client/internal.ts';
import type { ServiceLog } from '../../../platform/mod.ts';
import type { ClusterTimeUnit } from '../../codecs/mod.ts';
import type { ClusterRole } from '../../protocol/mod.ts';
import type { ClientSession } from './client-session.ts';
import type { ServiceContext } from './service-options.ts';

/**
 * The cluster, as the API for services.
 *
 * The state of a service may depend on its messages and on the values of this interface, because these are the same on
 * all members. The exceptions are `memberId` and `role`: they differ, and must not influence the state.
 *
 * Timers and messages of services go to the consensus module, and come back through the log. `scheduleTimer`,
 * `cancelTimer`, `offer`, `offerVector`, `tryClaim` and `closeClientSession` must not be called in `onStart`,
 * `onRoleChange`, `onTerminate` and `doBackgroundWork`: they throw an AeronError CLUSTER_CALL_NOT_ALLOWED there. To
 * retry one of them, wait with `idleStrategy`, which keeps the container working:
 *
 *     while (!cluster.scheduleTimer(7n, cluster.time + 1000n)) cluster.idleStrategy.idle(0);
 *
 * Upstream: `io.aeron.cluster.service.Cluster`.
 */
export interface Cluster {
  /** The id of this member, for logs and similar purposes; -1 before the first leadership term. */
  readonly memberId: number;
  /** The role of this member in the current leadership term. */
  readonly role: ClusterRole;
  /** The position of the log at the end of the current message, in bytes. */
  readonly logPosition: number;
  /** The cluster time of the current message, in units of `timeUnit` since 1970-01-01T00:00Z. */
  readonly time: bigint;
  /** The unit of cluster time; undefined before the first leadership term, unless a snapshot was loaded. */
  readonly timeUnit: ClusterTimeUnit | undefined;
  /** The maximum length of a message in the log, in bytes; Infinity before the first leadership term. */
  readonly maxMessageLength: number;
  /**
   * The Aeron client of the container, for additional streams of the service. They are not part of the replicated
   * state.
   */
  readonly aeron: Aeron;
  /**
   * Writes to the member's log: `cluster.log?.info('sold', { seat })`. Only the leader writes the lines of replicated callbacks, so
   * they do not repeat. A container always provides it; the type is optional for handwritten fakes.
   */
  readonly log?: ServiceLog;
  /** The options of the container, including defaults. */
  readonly context: ServiceContext;
  /** The idle strategy for every loop in which the service waits. It runs the container's own work meanwhile. */
  readonly idleStrategy: IdleStrategy;

  /** The open sessions in ascending order of their ids, which is the same on all members. */
  readonly clientSessions: readonly ClientSession[];
  /** The session with this id; undefined when it is not open. */
  getClientSession(clusterSessionId: number): ClientSession | undefined;
  /** Calls `action` for each open session, in the order of `clientSessions`. */
  forEachClientSession(action: (session: ClientSession) => void): void;
  /**
   * Asks the cluster to close a session.
   * @returns false when the request could not be sent; try again later
   * @throws AeronError UNKNOWN_SESSION when the session is not open
   */
  closeClientSession(clusterSessionId: number): boolean;

  /**
   * Schedules a timer, or changes the deadline of the timer with the same id. `onTimerEvent` is called when it expires.
   *
   * @param correlationId an id chosen by the service. All services of the cluster share the ids; 2^63 - 1 is reserved.
   * @param deadline in cluster time, in units of `timeUnit`
   * @returns false when the request could not be sent; try again
   */
  scheduleTimer(correlationId: bigint, deadline: bigint): boolean;
  /**
   * Cancels a timer. A timer that is about to expire may still do so.
   * @returns false when the request could not be sent; try again
   */
  cancelTimer(correlationId: bigint): boolean;

  /**
   * Sends a message to all services of the cluster through the log. They receive it in `onSessionMessage`, without a
   * session. Returns a position, or one of the negative constants of `Publication`.
   *
   * @throws AeronError MESSAGE_TOO_LONG
   */
  offer(buffer: MessageBytes, offset?: number, length?: number): number;
  /** Sends a message that consists of several parts to all services of the cluster. */
  offerVector(vectors: readonly DirectBufferVector[]): number;
  /**
   * Claims space for a message to all services of the cluster, to be written in place after the first
   * `SESSION_HEADER_LENGTH` bytes of the claim.
   */
  tryClaim(length: number, bufferClaim: BufferClaim): number;
}
