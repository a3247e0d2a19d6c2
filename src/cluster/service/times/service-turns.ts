import { type AtomicCounter, MILLISECOND_NS, NULL_VALUE, SECOND_NS } from '../../../agrona/internal.ts';
import { PICOSECONDS_PER_NS } from '../../protocol/mod.ts';

const TURN_NS = 5 * MILLISECOND_NS;
/** On a slow machine, a service with a backlog gets this many times as long as the rest of the duty cycle, up to a limit. */
const TURN_FACTOR = 10;
const MAX_TURN_NS = 20 * MILLISECOND_NS;
/** A step that took less than this is followed by a larger one. */
const QUICK_NS = MILLISECOND_NS / 4;
/** For shorter turns, sending before them as well costs more than it saves. */
const SLOW_NS = MILLISECOND_NS / 2;
/** Reading the clock costs a twentieth of a short message, so it is read once for up to this many fragments. */
const MAX_STEP = 32;
/** The duty cycles that the other agents get after a very long turn. An election or a connect takes a few dozen. */
const MAX_YIELDED_CYCLES = 16;
const REMEMBERED_TURNS = 16;
/** A service that waits this long may be waiting for a client that first wants to send more. */
const BLOCKED_NS = SECOND_NS;

/**
 * Ends the turn of a service in its thread after about 5 ms, and measures what its messages cost. A turn consists of steps, and
 * a handler is never interrupted.
 *
 * The cost is the average of the last turns without the longest, so that one snapshot or garbage collection does not count.
 */
export class ServiceTurns {
  /** The number of fragments for the next step. */
  stepLimit: number = 1;
  /** Whether recent turns have taken long enough to delay what the thread has to send. */
  isSlow: boolean = false;
  readonly #cost: Pick<AtomicCounter, 'setRelease'>;
  readonly #durationsNs = new Float64Array(REMEMBERED_TURNS);
  readonly #lengths = new Float64Array(REMEMBERED_TURNS);
  #index = 0;
  #beginNs = Number.POSITIVE_INFINITY;
  #stepNs = 0;
  #turnNs = TURN_NS;
  #wasCutShort = false;
  #cyclesToYield = 0;

  /** @param cost see `SERVICE_COST_TYPE_ID` */
  constructor(cost: Pick<AtomicCounter, 'setRelease'>) {
    this.#cost = cost;
  }

  /** Whether the service skips this duty cycle. It skips one for each 5 ms by which a handler has overrun the longest turn. */
  yields(): boolean {
    return this.#cyclesToYield > 0 && this.#cyclesToYield-- > 0;
  }

  begin(nowNs: number): void {
    const restNs = this.#wasCutShort ? nowNs - this.#stepNs : 0;
    this.#turnNs = Math.min(Math.max(TURN_NS, TURN_FACTOR * restNs), MAX_TURN_NS);
    this.#wasCutShort = false;
    this.#beginNs = nowNs;
    this.#stepNs = nowNs;
  }

  /** Called after a step that has handled `count` fragments. Returns whether the turn continues. */
  onStep(nowNs: number, count: number): boolean {
    this.stepLimit = nowNs - this.#stepNs < QUICK_NS ? Math.min(2 * count, MAX_STEP) : 1;
    this.#stepNs = nowNs;
    this.#wasCutShort = nowNs - this.#beginNs >= this.#turnNs;
    return !this.#wasCutShort;
  }

  /** Called while the service waits in its idle strategy. */
  onIdle(nowNs: number): void {
    if (nowNs - this.#beginNs >= BLOCKED_NS) {
      this.#cost.setRelease(NULL_VALUE);
    }
  }

  /**
   * Returns the duration of the turn.
   * @param length the bytes that it has handled
   */
  end(length: number): number {
    const durationNs = this.#stepNs - this.#beginNs;
    if (length > 0) {
      this.#cyclesToYield = Math.min(Math.floor((durationNs - MAX_TURN_NS) / TURN_NS), MAX_YIELDED_CYCLES);
      this.#durationsNs[this.#index] = durationNs;
      this.#lengths[this.#index] = length;
      this.#index = (this.#index + 1) % REMEMBERED_TURNS;
      this.#publish();
    }
    this.#beginNs = Number.POSITIVE_INFINITY;
    return durationNs;
  }

  #publish(): void {
    const durationsNs = this.#durationsNs;
    let totalNs = 0;
    let totalLength = 0;
    let longest = 0;
    for (let i = 0; i < REMEMBERED_TURNS; i++) {
      totalNs += durationsNs[i]!;
      totalLength += this.#lengths[i]!;
      longest = durationsNs[i]! > durationsNs[longest]! ? i : longest;
    }
    const usualNs = totalNs - durationsNs[longest]!;
    const nsPerByte = usualNs / Math.max(1, totalLength - this.#lengths[longest]!);
    this.isSlow = usualNs >= REMEMBERED_TURNS * SLOW_NS || durationsNs[longest]! >= MAX_TURN_NS;
    this.#cost.setRelease(Math.round(PICOSECONDS_PER_NS * nsPerByte));
  }
}
