import { messageOf, SECOND_NS } from '../../agrona/internal.ts';
import { holdReason } from '../../cluster/protocol/mod.ts';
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
 * The start after a hold always retries, because a member cannot see every fix. A call that `aeron skip` has interrupted may only be
 * slow, so its member holds only for as long as that command keeps asking.
 */
export class InterruptedStart {
  readonly #call: InterruptedCall;
  readonly #member: StoppedMember;
  readonly #setup: string;
  readonly #platform: Platform;
  #phase: 'starting' | 'held' | 'running' = 'starting';
  /** Whether `aeron skip` has interrupted the call in this process. */
  #isInterrupted = false;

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
    const wasAsked = await listenForSkip(this.#call, this.#member, this.#platform, signal, !this.#isInterrupted);
    const isSkipped = isCallSkipped(directory, place);
    if (!isSkipped && (wasAsked || (this.#phase === 'held' && !this.#isInterrupted))) {
      return this.#hold(MIN_HOLD_NS);
    }
    this.#phase = 'running';
    this.#noteRetry(isSkipped ? undefined : `${place} ${attempts + 1} ${this.#setup}`);
    return undefined;
  }

  /** Called instead of `next` when this process has interrupted the call. */
  afterInterruption(signal: AbortSignal): Promise<Hold | undefined> {
    this.#isInterrupted = true;
    this.#noteRetry(undefined);
    return this.next(signal);
  }

  #hold(minimumNs: number): Hold {
    const { clock, environment } = this.#platform;
    const { title, place } = this.#call;
    const { members } = this.#member;
    this.#phase = 'held';
    this.#noteRetry(undefined);
    environment.warn(
      this.#isInterrupted
        ? `the service is on hold while aeron skip waits for all members. If that command ends without a skip, ${title} runs again`
        : `the service is on hold until a skip or the next restart; backups still work. Cause: ${describeInterruption(this.#call, members)}`,
    );
    const reason = holdReason(title, members, place);
    const earliestNs = clock.nanoTime() + minimumNs;
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const onSecond = (isAsked: boolean): void => {
      if ((isAsked || this.#isInterrupted) && clock.nanoTime() >= earliestNs) {
        end();
      }
    };
    return { ended, service: new HeldService(reason, onSecond) };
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
