import { MICROSECOND_NS, MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { Clock } from '../../../platform/mod.ts';
import { ClusterTimeUnit } from '../../codecs/mod.ts';

/**
 * The source of the cluster time, with which a leader timestamps the entries of its log: the time since the epoch, in a
 * unit that all members of the cluster share. Upstream: `io.aeron.cluster.service.ClusterClock`.
 */
export interface ClusterClock {
  readonly timeUnit: ClusterTimeUnit;
  /** The current time, in `timeUnit`. */
  time(): bigint;
}

/** A cluster clock in milliseconds, the usual choice. Upstream: `io.aeron.cluster.MillisecondClusterClock`. */
export class MillisecondClusterClock implements ClusterClock {
  readonly timeUnit = ClusterTimeUnit.MILLIS;
  readonly #clock: Clock;
  #lastMs = -1;
  #last = -1n;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  time(): bigint {
    const nowMs = this.#clock.epochTimeMs();
    if (nowMs !== this.#lastMs) {
      this.#lastMs = nowMs;
      this.#last = BigInt(nowMs);
    }
    return this.#last;
  }
}

/** A cluster clock in nanoseconds. Upstream: `io.aeron.cluster.NanosecondClusterClock`. */
export class NanosecondClusterClock implements ClusterClock {
  readonly timeUnit = ClusterTimeUnit.NANOS;
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  time(): bigint {
    return this.#clock.epochTimeNs();
  }
}

/** The nanoseconds until a cluster time; negative when it has passed. */
export function nsUntil(clock: ClusterClock, time: bigint): number {
  return Number(time - clock.time()) * unitNs(clock.timeUnit);
}

/** The number of nanoseconds in a unit. */
export function unitNs(unit: ClusterTimeUnit): number {
  switch (unit) {
    case ClusterTimeUnit.NANOS:
      return 1;
    case ClusterTimeUnit.MICROS:
      return MICROSECOND_NS;
    default:
      return MILLISECOND_NS;
  }
}
