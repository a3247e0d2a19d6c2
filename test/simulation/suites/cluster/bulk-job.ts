import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { MessageHeaderEncoder, SessionMessageHeaderEncoder } from '../../../../src/cluster/codecs/mod.ts';
import type { AeronCluster } from '../../../../src/cluster/mod.ts';
import type { BulkScenario } from './scenario.ts';

/** Part of the id of each request of a bulk job. */
export const BULK_MARK = '/bulk#';
/** Requests that could not be sent for this long are dropped. */
const MAX_OVERDUE_NS = 20 * MILLISECOND_NS;
/** A leader announces its first limit within this time. */
const BURST_NS = 200 * MILLISECOND_NS;
/** A limit expires a second after the leader's last renewal, which may be somewhat older than its last answer. */
const LIMIT_EXPIRY_NS: number = 900 * MILLISECOND_NS;
const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + SessionMessageHeaderEncoder.BLOCK_LENGTH;

/** Sends requests at a fixed rate, as far as the session takes them, without waiting for answers. */
export class BulkJob {
  isRunning: boolean = false;
  readonly #name: string;
  readonly #scenario: BulkScenario;
  #dueNs: number = 0;
  #sent: number = 0;
  #answered: number = 0;
  #progress: { readonly termId: number; readonly answered: number; readonly timeNs: number } | undefined;
  #burst: { readonly cluster: AeronCluster; readonly endNs: number; lastSent: number } | undefined;

  constructor(name: string, scenario: BulkScenario) {
    this.#name = name;
    this.#scenario = scenario;
  }

  /** Whether its last request was answered. */
  get isDrained(): boolean {
    return this.#answered === this.#sent;
  }

  /** The unanswered requests that were sent while a blocked leader let the limit expire, or by a tight loop before the first limit. */
  get burstCount(): number {
    return this.#scenario.ignoresLimits ? 0 : Math.max(0, (this.#burst?.lastSent ?? 0) - this.#answered);
  }

  /** Returns the number of requests that were sent. */
  send(cluster: AeronCluster, nowNs: number): number {
    const { intervalNs, length } = this.#scenario;
    const before = this.#sent;
    const next = (): string => `${this.#name}${BULK_MARK}${this.#sent + 1} get bulk `.padEnd(length, 'x');
    const termId = cluster.leadershipTermId;
    if (this.#burst?.cluster !== cluster || nowNs - this.#dueNs > SECOND_NS || this.#hasMissedFirstLimit(termId)) {
      this.#burst = { cluster, endNs: nowNs + BURST_NS, lastSent: before };
    }
    this.#dueNs = Math.max(this.#dueNs, nowNs - MAX_OVERDUE_NS);
    while (this.#dueNs <= nowNs && this.#offer(cluster, next())) {
      this.#dueNs += intervalNs;
      this.#sent++;
    }
    if (this.#progress?.termId !== termId || this.#progress.answered !== this.#answered) {
      this.#progress = { termId, answered: this.#answered, timeNs: nowNs };
    }
    const isUnlimited =
      (intervalNs === 0 && nowNs < this.#burst.endNs) || nowNs - this.#progress.timeNs > LIMIT_EXPIRY_NS;
    if (isUnlimited && this.#sent > before) {
      this.#burst.lastSent = this.#sent;
    }
    return this.#sent - before;
  }

  onAnswer(id: string): void {
    this.#answered = Math.max(this.#answered, Number(id.split(BULK_MARK)[1]));
  }

  /** Whether the last leader has ended before it could announce a limit. The client then has no reason to start slowly. */
  #hasMissedFirstLimit(termId: number): boolean {
    return this.#progress?.termId !== termId && this.#progress!.timeNs < this.#burst!.endNs;
  }

  #offer(cluster: AeronCluster, text: string): boolean {
    if (!this.#scenario.ignoresLimits) {
      return cluster.offer(AtomicBuffer.ofString(text)) > 0;
    }
    const message = AtomicBuffer.ofString('\0'.repeat(HEADER_LENGTH) + text);
    new SessionMessageHeaderEncoder()
      .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
      .leadershipTermId(cluster.leadershipTermId)
      .clusterSessionId(BigInt(cluster.clusterSessionId));
    return cluster.state === 'CONNECTED' && cluster.ingressPublication!.offer(message) > 0;
  }
}
