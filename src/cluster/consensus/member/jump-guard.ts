const UNKNOWN = Number.NEGATIVE_INFINITY;

/** A jump of the clocks that the cluster time has not followed. */
export interface ClockJump {
  /** What most clocks show, in milliseconds since 1970. */
  readonly clocksMs: number;
  /** How far that is ahead of the cluster time. */
  readonly lengthMs: number;
}

/**
 * Decides whether the cluster time may follow the clocks of a majority. It never goes back, so a wrong jump fires timers and
 * expires data for good.
 *
 * A member that has seen a majority's clocks carries that time forward on its monotonic clock, and tells the others. Clocks
 * far ahead of every such time have jumped. After a shutdown nobody has such a time, and the clocks are believed.
 *
 * An offset is a time since 1970 minus the monotonic clock.
 */
export class JumpGuard {
  readonly #maxJumpMs: number;
  #trustedOffsetMs = UNKNOWN;
  /** The later time, while the clocks after a shutdown disagree. A further clock that sides with it is no jump. */
  #undecidedOffsetMs = UNKNOWN;
  #beforeRestart: ClockJump | undefined;

  constructor(maxJumpMs: number) {
    this.#maxJumpMs = maxJumpMs;
  }

  /** -Infinity until this member or a peer has seen the clocks of a majority. */
  get trustedOffsetMs(): number {
    return this.#trustedOffsetMs;
  }

  /** Accepts a time that another member trusts, or that an operator has confirmed. */
  trust(offsetMs: number): void {
    this.#trustedOffsetMs = Math.max(this.#trustedOffsetMs, offsetMs);
  }

  /** Continues to refuse a jump from before a restart, unless the clocks have been set back since. */
  restore(jump: ClockJump): void {
    this.#beforeRestart = jump;
  }

  /**
   * Returns the offset up to which the cluster time may advance: `atLeastMs`, unless the clocks have jumped.
   * @param atLeastMs the offset that a majority of the clocks has reached
   * @param atMostMs the offset that a majority has not passed
   */
  admit(atLeastMs: number, atMostMs: number, clusterOffsetMs: number, monotonicMs: number): number {
    if (atLeastMs === UNKNOWN) {
      return UNKNOWN;
    }
    if (this.#trustedOffsetMs === UNKNOWN) {
      this.#begin(atLeastMs, atMostMs, monotonicMs);
    }
    this.trust(clusterOffsetMs);
    if (atLeastMs - Math.max(this.#trustedOffsetMs, this.#undecidedOffsetMs) > this.#maxJumpMs) {
      return this.#trustedOffsetMs;
    }
    this.#undecidedOffsetMs = Math.min(this.#undecidedOffsetMs, atMostMs);
    this.#trustedOffsetMs = Math.max(atLeastMs, clusterOffsetMs);
    return atLeastMs;
  }

  #begin(atLeastMs: number, atMostMs: number, monotonicMs: number): void {
    const jump = this.#beforeRestart;
    if (jump === undefined) {
      this.#undecidedOffsetMs = atMostMs;
    }
    const persists = jump !== undefined && monotonicMs + atLeastMs > jump.clocksMs - jump.lengthMs / 2;
    this.trust(atLeastMs - (persists ? jump.lengthMs : 0));
  }
}
