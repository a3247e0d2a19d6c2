import { SECOND_NS } from '../../agrona/internal.ts';
import type { Clock } from '../../platform/mod.ts';

/** By default, a driver notices within this time that the streams of a former leader have ended. */
const MAX_OVERRUN_NS = 10 * SECOND_NS;

/**
 * The time in which a client sends no messages, because its leader hands over. A transfer can overrun the announced duration.
 * The former leader then still looks connected for a while, but drops what it receives. So the pause continues until a leader
 * ends it or the connection is lost. It has a limit, because a leader's message may not fit into the egress.
 */
export class IngressPause {
  /** Whether the leader was told that it has all messages of this session. */
  isConfirmed = false;
  readonly #clock: Clock;
  readonly #newLeaderTimeoutNs: number;
  #dueNs = 0;
  #endNs: number | undefined;

  constructor(clock: Clock, newLeaderTimeoutNs: number) {
    this.#clock = clock;
    this.#newLeaderTimeoutNs = newLeaderTimeoutNs;
  }

  get isActive(): boolean {
    if (this.#endNs !== undefined && this.#clock.nanoTime() >= this.#endNs) {
      this.end();
    }
    return this.#endNs !== undefined;
  }

  /** Whether a transfer is within its announced duration, in which the streams of the leader are expected to end. */
  get isOnTime(): boolean {
    return this.isActive && this.#clock.nanoTime() < this.#dueNs;
  }

  /** @param durationNs 0 ends the pause */
  onAnnounced(durationNs: number): void {
    this.isConfirmed = false;
    this.#dueNs = this.#clock.nanoTime() + Math.min(durationNs, this.#newLeaderTimeoutNs);
    this.#endNs = durationNs > 0 ? this.#dueNs + MAX_OVERRUN_NS : undefined;
  }

  end(): void {
    this.#endNs = undefined;
  }
}
