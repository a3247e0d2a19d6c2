import { MILLISECOND_NS, NULL_VALUE, type Procedure } from '../../../agrona/internal.ts';
import type { CopiedState } from '../state/copied-state.ts';
import type { ContainerState, ServiceSnapshots } from './service-snapshots.ts';

/** The interval at which the container asks whether the copy has finished. */
const WAITING_INTERVAL_NS = 4 * MILLISECOND_NS;
/** Long duty cycles earn further steps of writing. Otherwise, a busy service would need minutes for a large snapshot. */
const TIME_PER_STEP_NS = MILLISECOND_NS / 2;
const MAX_STEPS = 64;

/** A snapshot for which a copy of the service provides the state, while the service continues. */
export class LaterSnapshot {
  readonly logPosition: number;
  readonly #steps: Procedure<number>;
  #isWriting = false;
  #polledNs: number = -WAITING_INTERVAL_NS;

  constructor(snapshots: ServiceSnapshots, state: ContainerState, copied: CopiedState) {
    this.logPosition = state.marks.logPosition;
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
    const earned = Math.min(MAX_STEPS, (nowNs - this.#polledNs) / TIME_PER_STEP_NS);
    this.#polledNs = nowNs;
    let step = this.#steps.next();
    for (let count = 1; count < earned && step.done !== true && step.value; count++) {
      step = this.#steps.next();
    }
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
