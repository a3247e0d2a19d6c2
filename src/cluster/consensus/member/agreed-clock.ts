import { MILLISECOND_NS, type NanoClock } from '../../../agrona/internal.ts';
import type { ClusterTimeUnit } from '../../codecs/mod.ts';
import { type ClusterClock, unitNs } from './cluster-clock.ts';
import { type ClockJump, JumpGuard } from './jump-guard.ts';

/** The factor by which the cluster time slows down while it is ahead of the clocks. */
const SLOWDOWN = 0.1;

/**
 * A cluster time that does not depend on a single clock. A leader continues from the last time in the log, at the speed
 * of its monotonic clock, and adjusts it to the clocks of a majority:
 *
 *     a majority is later     the time jumps ahead at once, for example after a night without power, if `JumpGuard` admits it
 *     a majority is earlier   the time never goes back: it runs a tenth slower until they have caught up
 *     neither, or unknown     the time continues
 *
 * This time is only used for writing entries of the log. The timestamp of an entry never changes.
 */
export class AgreedClock implements ClusterClock {
  readonly timeUnit: ClusterTimeUnit;
  readonly #own: ClusterClock;
  readonly #monotonic: NanoClock;
  readonly #guard: JumpGuard;
  #quorum: number;
  readonly #unitsPerMs: number;
  /**
   * The milliseconds by which the clock of each member is ahead of the monotonic clock. A delayed message makes the
   * sender's clock seem slow, never fast: that slows the time down by a tenth at most, until the next message.
   */
  readonly #clocks = new Map<number, number>();
  /**
   * The lower and the upper limit for the difference between the cluster time and the monotonic clock, in milliseconds:
   * a majority agrees with each of them.
   */
  #atLeastMs = Number.NEGATIVE_INFINITY;
  #atMostMs = Number.POSITIVE_INFINITY;
  /** `#atLeastMs`, or less during a jump that is not confirmed. */
  #admittedMs = Number.NEGATIVE_INFINITY;
  /** The cluster time in milliseconds when the monotonic clock was at `#sinceMs`; -Infinity while it is unknown. */
  #timeMs = Number.NEGATIVE_INFINITY;
  #sinceMs = 0;
  /** The last time that was returned, or that was in the log. */
  #last = 0n;
  #lastInLog = 0n;

  /**
   * @param own the clock of the machine, in the unit of the cluster
   * @param monotonic a clock that also advances while the thread is paused
   * @param maxJumpMs the longest jump of the clocks that needs no confirmation
   */
  constructor(own: ClusterClock, monotonic: NanoClock, memberCount: number, maxJumpMs: number = Infinity) {
    this.#guard = new JumpGuard(maxJumpMs);
    this.timeUnit = own.timeUnit;
    this.#own = own;
    this.#monotonic = monotonic;
    this.#quorum = majorityOf(memberCount);
    this.#unitsPerMs = MILLISECOND_NS / unitNs(own.timeUnit);
  }

  /** The clock of this member, in milliseconds since 1970. */
  get ownMs(): number {
    return Number(this.#own.time()) / this.#unitsPerMs;
  }

  /** The milliseconds by which the time is ahead of the clocks of a majority; 0 when it is not. */
  get aheadMs(): number {
    this.#advance();
    return this.#aheadMs;
  }

  get knowsMajority(): boolean {
    return this.#atLeastMs !== Number.NEGATIVE_INFINITY;
  }

  /** The time against which jumps are measured, in milliseconds since 1970; undefined just after a start. */
  get trustedMs(): number | undefined {
    const timeMs = Math.floor(this.#nowMs + this.#guard.trustedOffsetMs);
    return Number.isFinite(timeMs) ? timeMs : undefined;
  }

  /** The jump that waits for confirmation. */
  get jump(): ClockJump | undefined {
    return this.#admittedMs < this.#atLeastMs
      ? { clocksMs: Math.floor(this.#nowMs + this.#atLeastMs), lengthMs: Math.ceil(this.#atLeastMs - this.#admittedMs) }
      : undefined;
  }

  confirmJump(): void {
    this.#guard.trust(this.#atLeastMs);
    this.#admittedMs = this.#atLeastMs;
  }

  /** Takes the `jump` from before a restart. Call it before `hear`. */
  restoreJump(jump: ClockJump): void {
    this.#guard.restore(jump);
  }

  time(): bigint {
    this.#advance();
    if (this.#timeMs === Number.NEGATIVE_INFINITY) {
      return this.#own.time();
    }
    const time = Math.floor(this.#timeMs * this.#unitsPerMs);
    if (time > Number(this.#last)) {
      this.#last = BigInt(time);
    }
    return this.#last;
  }

  /**
   * Continues from the time in the log, which another leader has written, or this member before a restart.
   * @param time the time of the last entry in the log, or of the snapshot before it
   */
  follow(time: bigint): void {
    if (time === this.#lastInLog) {
      return;
    }
    this.#lastInLog = time;
    this.#last = time;
    this.#timeMs = Number(time) / this.#unitsPerMs;
    this.#sinceMs = this.#nowMs;
  }

  /** Called when the members have changed. The clocks of former ones no longer count. */
  setMembers(memberIds: readonly number[]): void {
    this.#quorum = majorityOf(memberIds.length);
    for (const id of this.#clocks.keys()) {
      if (!memberIds.includes(id)) {
        this.#clocks.delete(id);
      }
    }
  }

  /**
   * Updates the clock of a member.
   * @param epochMs its current value, in milliseconds since 1970
   * @param trustedMs the `trustedMs` of that member
   */
  hear(memberId: number, epochMs: number, trustedMs?: number): void {
    this.#advance();
    this.#clocks.set(memberId, epochMs - this.#nowMs);
    [this.#atLeastMs, this.#atMostMs] = agreement([...this.#clocks.values()], this.#quorum);
    if (trustedMs !== undefined) {
      this.#guard.trust(trustedMs - this.#sinceMs);
    }
    this.#admittedMs = this.#guard.admit(this.#atLeastMs, this.#atMostMs, this.#timeMs - this.#sinceMs, this.#sinceMs);
  }

  /**
   * The milliseconds by which the clock of a member is fast, compared with most of the others; negative when it is
   * slow, and 0 when the others do not agree with each other.
   */
  differenceMs(memberId: number): number {
    const own = this.#clocks.get(memberId);
    const others = [...this.#clocks].filter(([id]) => id !== memberId).map(([, clock]) => clock);
    if (own === undefined || others.length === 0) {
      return 0;
    }
    const [atLeast, atMost] = agreement(others, majorityOf(others.length));
    return own - Math.min(Math.max(own, atLeast), atMost);
  }

  #advance(): void {
    const nowMs = this.#nowMs;
    const elapsedMs = nowMs - this.#sinceMs;
    const slowedMs = this.#timeMs + elapsedMs - Math.min(SLOWDOWN * elapsedMs, this.#aheadMs);
    this.#timeMs = Math.max(slowedMs, nowMs + this.#admittedMs);
    this.#sinceMs = nowMs;
  }

  get #aheadMs(): number {
    return Math.max(0, this.#timeMs - this.#sinceMs - this.#atMostMs);
  }

  get #nowMs(): number {
    return this.#monotonic.nanoTime() / MILLISECOND_NS;
  }
}

function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Returns the range whose limits a quorum of the times agrees with: that many are not before the first limit, and that
 * many are not after the second one.
 */
function agreement(times: readonly number[], quorum: number): [atLeast: number, atMost: number] {
  const sorted = times.toSorted((a, b) => a - b);
  return [sorted.at(-quorum) ?? Number.NEGATIVE_INFINITY, sorted[quorum - 1] ?? Number.POSITIVE_INFINITY];
}
