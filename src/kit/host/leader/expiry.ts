import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { answerLater, ClusterRole } from '../../../cluster/service/mod.ts';
import type { HostParts } from '../parts.ts';
import type { LeaderMessages } from './leader-messages.ts';

/**
 * Expires topic messages and stored results. The leader logs each expiry, so a replay does not depend on the `retention` that a
 * member has now, and an idle service is covered too.
 *
 * Data stays for a third of the retention, plus at most two intervals. That leaves half of it for removing the snapshots.
 */
export class Expiry {
  readonly #p: HostParts;
  readonly #messages: LeaderMessages;
  readonly #maxAgeMs: number;
  readonly #intervalNs: number;
  #dueNs = Number.NEGATIVE_INFINITY;
  #offeredNs = Number.NEGATIVE_INFINITY;

  constructor(parts: HostParts, messages: LeaderMessages, retentionMs: number) {
    this.#p = parts;
    this.#messages = messages;
    this.#maxAgeMs = Math.ceil(retentionMs / 3);
    this.#intervalNs = (retentionMs / 16) * MILLISECOND_NS;
  }

  poll(nowNs: number): void {
    const { cluster, upgrade } = this.#p;
    if (nowNs < this.#dueNs || cluster.role !== ClusterRole.LEADER) {
      return;
    }
    this.#dueNs = nowNs + this.#intervalNs;
    const { clients, keys, topics } = upgrade.core;
    if (clients.length + keys.length + topics.length === 0) {
      return;
    }
    // The consensus module may drop the offer, so it is repeated until it appears in the log.
    this.#offeredNs = nowNs;
    this.#dueNs = nowNs + SECOND_NS;
    answerLater(cluster, () => this.#messages.expire(this.#maxAgeMs));
  }

  onLogged(): void {
    this.#dueNs = this.#offeredNs + this.#intervalNs;
  }
}
