import { MILLISECOND_NS } from '../../agrona/internal.ts';

/** How long calls may queue in the cluster, beyond the round trip. */
const QUEUEING_NS = 100 * MILLISECOND_NS;
/** The work in one message. Members apply a message without interruption, and answer it as a whole. */
const BATCH_NS = 10 * MILLISECOND_NS;
/** The limit for calls whose cost is unknown. */
export const INITIAL_LIMIT = 64;
/** A longer round trip is more likely a queue, and is believed only after `LONE_SAMPLES`. */
const INITIAL_BASE_NS = 300 * MILLISECOND_NS;
const LONE_SAMPLES = 3;
/** How fast a silence is forgotten, as a part of the time that passes. */
const SILENCE_DECAY = 0.1;
/** Latencies up to this multiple of the round trip may be jitter of the network. */
const JITTER = 1.1;

/**
 * Computes how many calls a client may have in flight. It has no clock and does no I/O.
 *
 * If `n` calls in flight take the time `latency`, the cluster serves this client at a rate between `n / latency` (Little's
 * law) and `n / (latency - base)`, where `base` is the round trip without load. The limit is that rate times the target
 * latency. After a late answer, it takes the lower bound. Otherwise it moves only as far as the bounds require, so that a
 * distant client keeps its window between two bursts.
 *
 * The shortest round trip is not the usual one if members get little CPU time, or their disks stall. A service that is busy
 * with this client's calls answers a message every 10 ms, so a longer silence is not this client's queue. The target allows
 * for it, or the window would shrink without lowering the latency.
 */
export class CallWindow {
  #limit = INITIAL_LIMIT;
  #baseNs = INITIAL_BASE_NS;
  #lastNs = 0;
  #latencyNs = 0;
  #loneCount = 0;
  #silenceNs = 0;
  /** Silence may also be the queue of other clients, who would otherwise outbid each other without end. */
  #maxSilenceNs = INITIAL_BASE_NS;
  /** The last latency with few calls in flight. */
  #lightNs = Infinity;

  /** At least 1. */
  get limit(): number {
    return this.#limit;
  }

  get targetNs(): number {
    return Math.max(this.#baseNs, this.#silenceNs) + QUEUEING_NS;
  }

  /** The part of the limit that one message may take. */
  get batchShare(): number {
    return BATCH_NS / this.targetNs;
  }

  /** The shorter of the last two latencies, which ignores a single pause. */
  get latencyNs(): number {
    return this.#latencyNs;
  }

  /** Takes the latency of a message that ran no handler. */
  onRoundTrip(latencyNs: number): void {
    this.#baseNs = Math.min(this.#baseNs, latencyNs);
  }

  /**
   * @param inFlight the number of calls in flight when the message was sent, including its own
   * @param isLimiting whether calls are waiting for the window
   * @param elapsedNs the time since the previous answer
   */
  onAnswer(latencyNs: number, inFlight: number, isLimiting: boolean, elapsedNs: number): void {
    // A call can meet two stalls: one of the leader, and one of a follower.
    const silenceNs = Math.min(2 * (elapsedNs - BATCH_NS), latencyNs - BATCH_NS, this.#maxSilenceNs);
    this.#silenceNs = Math.max(silenceNs, this.#silenceNs - SILENCE_DECAY * elapsedNs);
    this.#latencyNs = Math.min(this.#lastNs, latencyNs);
    this.#lastNs = latencyNs;
    this.onRoundTrip(latencyNs);
    // A delay that remains with a single call in flight is not this client's queue: the path has become longer.
    this.#loneCount = isLimiting && inFlight === 1 && latencyNs > this.targetNs ? this.#loneCount + 1 : 0;
    if (this.#loneCount === LONE_SAMPLES) {
      this.#baseNs = this.#latencyNs;
      this.#maxSilenceNs = Math.max(INITIAL_BASE_NS, this.#latencyNs);
      this.#loneCount = 0;
    }
    const { targetNs } = this;
    const least = (inFlight * targetNs) / Math.max(1, latencyNs);
    if (latencyNs > targetNs) {
      this.#limit = Math.max(1, Math.floor(least));
      return;
    }
    this.#lightNs = inFlight <= INITIAL_LIMIT / 8 ? latencyNs : this.#lightNs;
    if (isLimiting && inFlight >= INITIAL_LIMIT && Math.max(latencyNs, this.#lightNs) - this.#baseNs < BATCH_NS) {
      // Many calls took no longer than a few. A distant client would otherwise need several round trips to open its window.
      this.#limit = Math.ceil(Math.max(least, (inFlight * targetNs) / BATCH_NS));
      return;
    }
    const most = (inFlight * targetNs) / Math.max(1, latencyNs - JITTER * this.#baseNs);
    const kept = isLimiting ? this.#limit : Math.max(this.#limit, INITIAL_LIMIT);
    this.#limit = Math.ceil(Math.max(least, Math.min(kept, most)));
  }
}
