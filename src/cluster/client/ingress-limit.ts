import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Clock } from '../../platform/mod.ts';

export interface AnnouncedLimit {
  readonly publicationSessionId: number;
  readonly position: number;
  readonly durationMs: number;
}

/** More refused offers than this without a poll mean that the program spins on `offer`. */
const SPINNING_OFFERS = 100;

/**
 * How far a busy leader lets this client write. The limit advances when the egress is polled. A program that retries an offer
 * without polling would wait for it to expire again and again, so it gets no further limits.
 */
export class IngressLimit {
  readonly #clock: Clock;
  #limit: AnnouncedLimit | undefined;
  #endNs = 0;
  #refusedSincePoll = 0;
  #isIgnored = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onAnnounced(limit: AnnouncedLimit): void {
    this.#limit = this.#isIgnored ? undefined : limit;
    this.#endNs = this.#clock.nanoTime() + limit.durationMs * MILLISECOND_NS;
  }

  onPoll(): void {
    this.#refusedSincePoll = 0;
  }

  refuses(publication: { readonly sessionId: number; readonly position: number }): boolean {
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
}
