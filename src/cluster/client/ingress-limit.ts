import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Publication } from '../../client/internal.ts';
import type { Clock } from '../../platform/mod.ts';

export interface AnnouncedLimit {
  readonly publicationSessionId: number;
  readonly position: number;
  readonly durationMs: number;
}

/** More refused offers than this without a poll mean that the program spins on `offer`. */
const SPINNING_OFFERS = 100;
/** Under a new leader, a limited client may write this much at first, and twice as much after each `DOUBLING_NS`. */
const RESTART_LENGTH = 1024;
const DOUBLING_NS = 100 * MILLISECOND_NS;
const RESTART_NS = 10 * DOUBLING_NS;

/**
 * How far a busy leader lets this client write. The limit advances when the egress is polled. A program that retries an offer
 * without polling would wait for it to expire again and again, so it gets no further limits.
 *
 * A new leader is as busy as the last, but announces a limit only once it has seen a queue. Until then, the client starts slowly.
 */
export class IngressLimit {
  readonly #clock: Clock;
  #limit: AnnouncedLimit | undefined;
  #endNs = 0;
  #refusedSincePoll = 0;
  #isIgnored = false;
  /** Whether the last leader has not lifted its limit. */
  #isLimited = false;
  #restart: { readonly position: number; readonly timeNs: number } | 'due' | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onAnnounced(limit: AnnouncedLimit): void {
    this.#limit = this.#isIgnored ? undefined : limit;
    this.#endNs = this.#clock.nanoTime() + limit.durationMs * MILLISECOND_NS;
    this.#isLimited = limit.durationMs > 0 && !this.#isIgnored;
    this.#restart = undefined;
  }

  onNewLeader(): void {
    // A leader that has ended during the slow start has not shown that the load is gone.
    this.#restart = this.#isLimited || this.#restart !== undefined ? 'due' : undefined;
    this.#isLimited = false;
    this.#limit = undefined;
  }

  onPoll(): void {
    this.#refusedSincePoll = 0;
  }

  refuses(publication: Pick<Publication, 'isConnected' | 'position' | 'sessionId'>): boolean {
    if (this.#restart !== undefined) {
      return publication.isConnected && this.#exceedsRestart(publication.position);
    }
    const limit = this.#limit;
    if (limit === undefined || publication.position <= limit.position) {
      return false;
    }
    if (publication.sessionId === limit.publicationSessionId && this.#clock.nanoTime() < this.#endNs) {
      this.#refusedSincePoll++;
      return true;
    }
    this.#isIgnored = this.#refusedSincePoll > SPINNING_OFFERS;
    this.#limit = undefined;
    return false;
  }

  #exceedsRestart(position: number): boolean {
    const nowNs = this.#clock.nanoTime();
    const start = typeof this.#restart === 'object' ? this.#restart : { position, timeNs: nowNs };
    this.#restart = nowNs - start.timeNs < RESTART_NS ? start : undefined;
    return position - start.position > RESTART_LENGTH * 2 ** ((nowNs - start.timeNs) / DOUBLING_NS);
  }
}
