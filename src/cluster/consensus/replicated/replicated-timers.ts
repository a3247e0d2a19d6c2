import type { TimerOrigin } from '../../protocol/mod.ts';
import { ScheduledTimers, type TimerRequest } from './scheduled-timers.ts';

/** Fewer expiries than this are not worth a search for those that can be forgotten. */
const MIN_EXPIRIES_TO_SWEEP = 1024;

/** An entry of the log by which a timer expires. */
interface Expiry {
  readonly time: bigint;
  /** The end of the entry. */
  readonly logPosition: number;
  /** The timer that it has ended here; undefined if there was none, or the service has cancelled or moved it since. */
  ended: TimerRequest | undefined;
  /** The service that uses this id; undefined while that is not known. */
  serviceId: number | undefined;
  /** How often this id has expired without a timer here, for requests without an origin. */
  earlyCount: number;
}

/**
 * The timers that the services of every member schedule, and that only the leader lets expire, through the log.
 *
 * The services of a member may have applied more or less of the log than its consensus module, so their requests and the
 * expiries arrive in any order. An expiry ends a timer that was due at its time, and was scheduled earlier in the log:
 *
 *     log       schedule 7 at 50 · schedule 7 at 60 · expiry of 7, time 65 · schedule 7 at 0
 *     outcome   replaced           ended by the expiry                       pending
 *
 * Upstream's services do not say where in the log they are. For them, an expiry that finds no timer ends the next one that was
 * due at its time. Upstream's consensus module drops the next one, whatever its deadline.
 */
export class ReplicatedTimers {
  readonly #pending = new ScheduledTimers();
  /** The last expiry of each id, until its service is known to have applied it. */
  readonly #expiries = new Map<bigint, Expiry>();
  /** By service id: the position of its last request. */
  readonly #servicePositions = new Map<number, number>();
  #sweepSize = MIN_EXPIRIES_TO_SWEEP;

  get pending(): Pick<ScheduledTimers, 'size' | 'nextDeadline' | 'forEach' | 'poll'> {
    return this.#pending;
  }

  /** The number of expiries that are kept in memory. */
  get expiryCount(): number {
    return this.#expiries.size;
  }

  /** Called when a service schedules a timer, or moves it. */
  schedule(correlationId: bigint, deadline: bigint, origin?: TimerOrigin): void {
    if (origin !== undefined) {
      this.#servicePositions.set(origin.serviceId, origin.logPosition);
    }
    const request = { deadline, origin };
    const expiry = this.#expiries.get(correlationId);
    if (expiry === undefined) {
      this.#pending.schedule(correlationId, deadline, origin);
      return;
    }
    expiry.serviceId = origin?.serviceId;
    if (ends(expiry, request) && (origin !== undefined || expiry.earlyCount-- > 0)) {
      this.#pending.cancel(correlationId);
      expiry.ended = request;
    } else {
      this.#pending.schedule(correlationId, deadline, origin);
      expiry.ended = undefined;
    }
    if (origin === undefined && expiry.earlyCount <= 0) {
      this.#expiries.delete(correlationId);
    }
  }

  /** Called for each timer of a snapshot, which does not say whose it is. Most clusters have one service. */
  load(correlationId: bigint, deadline: bigint): void {
    this.#pending.schedule(correlationId, deadline, { serviceId: 0, logPosition: 0 });
  }

  cancel(correlationId: bigint): void {
    this.#pending.cancel(correlationId);
    const expiry = this.#expiries.get(correlationId);
    if (expiry !== undefined) {
      expiry.ended = undefined;
    }
  }

  /** Called when a timer has expired in the log. Returns a function that reverts this, for a leader whose entry may get lost. */
  onExpiry(correlationId: bigint, time: bigint, logPosition: number): () => void {
    const timer = this.#pending.get(correlationId);
    const earlier = this.#expiries.get(correlationId);
    const ended = timer !== undefined && ends({ time, logPosition }, timer) ? timer : undefined;
    const serviceId = timer === undefined ? earlier?.serviceId : timer.origin?.serviceId;
    const earlyCount = ended === undefined ? (earlier?.earlyCount ?? 0) + 1 : 0;
    const expiry = { time, logPosition, ended, serviceId, earlyCount };
    if (ended !== undefined) {
      this.#pending.cancel(correlationId);
    }
    if (ended === undefined || serviceId !== undefined) {
      this.#sweep();
      this.#expiries.set(correlationId, expiry);
    }
    return () => this.#revert(correlationId, expiry, earlier);
  }

  #revert(correlationId: bigint, expiry: Expiry, earlier: Expiry | undefined): void {
    if (this.#expiries.get(correlationId) === expiry) {
      this.#expiries.delete(correlationId);
      if (earlier !== undefined) {
        this.#expiries.set(correlationId, earlier);
      }
    }
    if (expiry.ended !== undefined && this.#pending.get(correlationId) === undefined) {
      this.schedule(correlationId, expiry.ended.deadline, expiry.ended.origin);
    }
  }

  #sweep(): void {
    if (this.#expiries.size < this.#sweepSize) {
      return;
    }
    for (const [correlationId, { logPosition, serviceId }] of this.#expiries) {
      if (serviceId !== undefined && logPosition <= (this.#servicePositions.get(serviceId) ?? 0)) {
        this.#expiries.delete(correlationId);
      }
    }
    this.#sweepSize = Math.max(MIN_EXPIRIES_TO_SWEEP, 2 * this.#expiries.size);
  }
}

function ends(expiry: Pick<Expiry, 'time' | 'logPosition'>, { deadline, origin }: TimerRequest): boolean {
  return deadline <= expiry.time && (origin === undefined || origin.logPosition < expiry.logPosition);
}
