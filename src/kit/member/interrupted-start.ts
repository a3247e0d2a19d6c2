import { messageOf, SECOND_NS } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import type { InterruptedCall } from '../host/mod.ts';
import { HeldService } from './held-service.ts';
import { describeInterruption, isCallSkipped, listenForSkip, type StoppedMember } from './skip-listener.ts';

/** After listening in vain, a member stays up for this long: another one may need its vote to reach the call. */
const MIN_HOLD_NS = 10 * SECOND_NS;

export interface Hold {
  readonly service: ClusteredService;
  /** Resolves when the node should be closed, so that the member can listen for a skip. */
  readonly ended: Promise<void>;
}

/**
 * Decides how a member starts after it has exited during a call.
 *
 *     start ─▶ listen for a skip ── skipped, or nobody asks ─▶ run the service
 *       │         ▲         │ a skip was begun, or the service was held before
 *       │    `aeron skip`   ▼
 *       └───────▶ hold the service       if the last start has retried the call in vain
 *
 * The start after a hold always retries, because a member cannot see every fix.
 */
export class InterruptedStart {
  readonly #call: InterruptedCall;
  readonly #member: StoppedMember;
  readonly #setup: string;
  readonly #platform: Platform;
  #phase: 'starting' | 'held' | 'running' = 'starting';

  /** @param setup identifies the code and the memory limit. If it has changed, the call is retried. */
  constructor(call: InterruptedCall, member: StoppedMember, setup: string, platform: Platform) {
    this.#call = call;
    this.#member = member;
    this.#setup = setup;
    this.#platform = platform;
  }

  /** Called before each launch of the node. Returns undefined if it runs the real service. */
  async next(signal?: AbortSignal): Promise<Hold | undefined> {
    const { directory } = this.#member;
    const { place, attempts } = this.#call;
    if (this.#phase === 'running' || isCallSkipped(directory, place)) {
      return undefined;
    }
    if (this.#phase === 'starting' && directory.read('retried-call') === `${place} ${attempts} ${this.#setup}`) {
      return this.#hold(0);
    }
    const wasAsked = await listenForSkip(this.#call, this.#member, this.#platform, signal);
    const isSkipped = isCallSkipped(directory, place);
    if (!isSkipped && (wasAsked || this.#phase === 'held')) {
      return this.#hold(MIN_HOLD_NS);
    }
    this.#phase = 'running';
    this.#noteRetry(isSkipped ? undefined : `${place} ${attempts + 1} ${this.#setup}`);
    return undefined;
  }

  #hold(minimumNs: number): Hold {
    const { clock, environment } = this.#platform;
    const { title, place } = this.#call;
    const { members } = this.#member;
    this.#phase = 'held';
    this.#noteRetry(undefined);
    environment.warn(
      `the service is on hold until a skip or the next restart; backups still work. Cause: ${describeInterruption(this.#call, members)}`,
    );
    const reason = `${title} hangs or crashes. A restart only retries it. To skip it, run: aeron skip ${members.join()} ${place}`;
    const earliestNs = clock.nanoTime() + minimumNs;
    let end: () => void;
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    return { ended, service: new HeldService(reason, () => clock.nanoTime() >= earliestNs && end()) };
  }

  #noteRetry(text: string | undefined): void {
    try {
      this.#member.directory.replace('retried-call', text);
    } catch (error) {
      // A full disk must not prevent the start.
      this.#platform.environment.warn(`cannot record the retry of call ${this.#call.place}: ${messageOf(error)}`);
    }
  }
}
