import { MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import type { ClusterSession } from './cluster-session.ts';
import type { EgressPublisher } from './egress-publisher.ts';
import type { IngressAdmission } from './ingress-admission.ts';

/** The interval between two limits. A session that has waited throughout one has a standing queue. */
const INTERVAL_NS = 50 * MILLISECOND_NS;
/** A client may be ahead by what the leader has taken from it in about this time. */
const AHEAD_NS = 150 * MILLISECOND_NS;
/** Without a standing queue the allowance grows by this factor in each interval. Lifting it at once would release a flood. */
const GROWTH = 1.5;
/** A limit ends after this time without a standing queue, and at the client after this time without a renewal. */
const DURATION_NS = SECOND_NS;

interface Limit {
  readonly image: Image;
  position: number;
  allowance: number;
  /** Undefined until the limit is first announced. */
  endNs: number | undefined;
}

/**
 * Tells clients whose messages queue up how far they may write, so that they see back pressure before their buffers hold seconds
 * of work. Java clients and earlier versions ignore that, which delays only their own messages.
 */
export class IngressLimits {
  readonly #admission: IngressAdmission;
  readonly #egress: Pick<EgressPublisher, 'limit'>;
  readonly #limits = new Map<ClusterSession, Limit>();
  #sentNs = 0;

  constructor(admission: IngressAdmission, egress: Pick<EgressPublisher, 'limit'>) {
    this.#admission = admission;
    this.#egress = egress;
  }

  onHeld(session: ClusterSession, image: Image): void {
    if (this.#admission.isOverloaded && this.#hasQueue(session) && !this.#limits.has(session)) {
      this.#limits.set(session, { image, position: image.position, allowance: 0, endNs: undefined });
    }
  }

  /** @param isHandingOver a transfer empties the queues into the log, which does not show that the load is gone */
  poll(nowNs: number, leadershipTermId: number, isHandingOver: boolean): void {
    if (nowNs - this.#sentNs < INTERVAL_NS) {
      return;
    }
    const decay = Math.exp((this.#sentNs - nowNs) / AHEAD_NS);
    this.#sentNs = nowNs;
    for (const [session, limit] of this.#limits) {
      const { image } = limit;
      if (!session.isOpen || image.isClosed) {
        this.#limits.delete(session);
        continue;
      }
      const hasQueue = isHandingOver || this.#hasQueue(session);
      limit.allowance = limit.allowance * (hasQueue ? decay : GROWTH) + image.position - limit.position;
      limit.allowance = Math.min(limit.allowance, image.termBufferLength);
      limit.position = image.position;
      limit.endNs = hasQueue || limit.endNs === undefined ? nowNs + DURATION_NS : limit.endNs;
      const durationNs = Math.max(0, limit.endNs - nowNs);
      this.#egress.limit(
        session,
        leadershipTermId,
        image.sessionId,
        Math.ceil(limit.position + limit.allowance),
        durationNs,
      );
      if (durationNs === 0) {
        this.#limits.delete(session);
      }
    }
  }

  #hasQueue({ turn }: ClusterSession): boolean {
    return this.#admission.waitedNs(turn) >= INTERVAL_NS;
  }
}
