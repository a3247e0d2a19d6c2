import type { AtomicBuffer } from '../../../agrona/internal.ts';
import { AeronCluster, type AsyncConnect, AuthenticationError } from '../../../cluster/client/mod.ts';
import type { Cluster } from '../../../cluster/service/mod.ts';
import type { KnownMembers } from './known-members.ts';

const KEEP_ALIVE_INTERVAL_NS = 1_000_000_000;
const RETRY_NS = 1_000_000_000;

/**
 * The session through which the service of a follower sends messages to the log. It is used by
 * background work, and never blocks.
 */
export class MemberSession {
  /** Whether the cluster requires credentials, which this session does not have. */
  isRefused = false;
  readonly #cluster: Cluster;
  readonly #members: KnownMembers;
  #connecting: AsyncConnect | undefined;
  #session: AeronCluster | undefined;
  #retryNs = -Infinity;
  #keepAliveNs = -Infinity;

  constructor(cluster: Cluster, members: KnownMembers) {
    this.#cluster = cluster;
    this.#members = members;
  }

  /** Keeps the session open, and reopens it when it is lost. Returns whether messages can be sent. */
  poll(nowNs: number): boolean {
    if (nowNs < this.#retryNs) {
      return false;
    }
    try {
      if (this.#session === undefined) {
        this.#connecting ??= this.#connect();
        this.#session = this.#connecting.poll();
        return false;
      }
      this.#session.pollEgress();
      if (this.#session.isClosed) {
        this.#drop(nowNs);
        return false;
      }
      if (nowNs - this.#keepAliveNs >= KEEP_ALIVE_INTERVAL_NS) {
        this.#keepAliveNs = nowNs;
        this.#session.sendKeepAlive();
      }
      return this.#session.state === 'CONNECTED';
    } catch (error) {
      // Without a leader, no session can be opened; a later attempt may succeed.
      if (error instanceof AuthenticationError && !this.isRefused) {
        this.isRefused = true;
        this.#cluster.aeron.context.errorHandler(error);
      }
      this.#drop(nowNs);
      return false;
    }
  }

  send(buffer: AtomicBuffer, length: number): void {
    this.#session?.offer(buffer, 0, length);
  }

  #connect(): AsyncConnect {
    const own = this.#members.given[this.#cluster.memberId]!;
    return AeronCluster.asyncConnect({
      aeron: this.#cluster.aeron,
      ingressChannel: 'aeron:udp',
      ingressEndpoints: this.#members.ingressEndpoints,
      egressChannel: `aeron:udp?endpoint=${own.slice(0, own.lastIndexOf(':'))}:0`,
      credentialsSupplier: this.#cluster.context.credentialsSupplier,
      egressListener: { onMessage() {} },
      clientName: `member ${this.#cluster.memberId}`,
    });
  }

  #drop(nowNs: number): void {
    this.close();
    this.#retryNs = nowNs + RETRY_NS;
  }

  /** Closes the session. `poll` reopens it. */
  close(): void {
    this.#connecting?.close();
    this.#session?.close();
    this.#connecting = undefined;
    this.#session = undefined;
  }
}
