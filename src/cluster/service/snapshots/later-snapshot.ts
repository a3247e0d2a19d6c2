import { MILLISECOND_NS, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { CopiedState } from '../state/copied-state.ts';
import type { ContainerState, ServiceSnapshots } from './service-snapshots.ts';

/** The interval at which the container asks whether the copy has finished. */
const WAITING_INTERVAL_NS = 4 * MILLISECOND_NS;
/** Long duty cycles earn further steps of writing. Otherwise, a busy service would need minutes for a large snapshot. */
const TIME_PER_STEP_NS = MILLISECOND_NS / 2;
const MAX_STEPS = 64;
/**
 * The further steps end after this share of the time since the last ones. The archive then needs as long again, or longer, to
 * record them. Where steps are slow, each duty cycle would otherwise earn a longer one, until calls hardly get the thread.
 */
const WRITING_SHARE = 1 / 12;

/** A snapshot for which a copy of the service provides the state, while the service continues. */
export class LaterSnapshot {
  readonly logPosition: number;
  readonly #steps: Procedure<number>;
  readonly #nanoTime: () => number;
  #isWriting = false;
  #polledNs: number = -WAITING_INTERVAL_NS;

  constructor(snapshots: ServiceSnapshots, state: ContainerState, copied: CopiedState, nanoTime: () => number) {
    this.logPosition = state.marks.logPosition;
    this.#nanoTime = nanoTime;
    this.#steps = this.#take(snapshots, state, copied);
    this.#steps.next();
  }

  /**
   * Takes a step. Returns the id of the recording when the snapshot is complete.
   * @throws as `ServiceSnapshots.record`; the reason for which there is no copy
   */
  poll(nowNs: number): number | undefined {
    if (nowNs < this.nextDeadlineNs) {
      return undefined;
    }
    const startNs = this.#nanoTime();
    const restedNs = startNs - this.#polledNs;
    const earned = Math.min(MAX_STEPS, restedNs / TIME_PER_STEP_NS);
    const endNs = startNs + WRITING_SHARE * restedNs;
    let count = 0;
    let step: IteratorResult<unknown, number>;
    do {
      step = this.#steps.next();
      this.#polledNs = this.#nanoTime();
    } while (++count < earned && this.#polledNs < endNs && step.done !== true && step.value);
    return step.done === true ? step.value : undefined;
  }

  /** The time of the next step. */
  get nextDeadlineNs(): number {
    return this.#isWriting ? NULL_VALUE : this.#polledNs + WAITING_INTERVAL_NS;
  }

  /** Gives the snapshot up. */
  close(): void {
    this.#steps.return(NULL_VALUE);
  }

  *#take(snapshots: ServiceSnapshots, state: ContainerState, copied: CopiedState): Procedure<number> {
    const writeState = yield* copied;
    this.#isWriting = true;
    return yield* snapshots.record(state, writeState);
  }
}
