import type { Doorbell, Platform } from '../platform/mod.ts';
import { Wait } from './wait.ts';

interface WaitingSend {
  readonly offer: () => number;
  readonly resolve: (position: number) => void;
  readonly reject: (error: unknown) => void;
  readonly signal: AbortSignal | undefined;
}

/** Messages that could not be sent at once, in the order of the calls. When there is room again, all that fit are sent in one run. */
export class SendQueue {
  readonly #platform: Platform;
  readonly #bell: Doorbell | undefined;
  readonly #waiting = new Set<WaitingSend>();
  #isDraining = false;

  /** @param bell rings when the publication may accept a message again */
  constructor(platform: Platform, bell: Doorbell | undefined) {
    this.#platform = platform;
    this.#bell = bell;
  }

  /** Whether a message may be sent at once. */
  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /**
   * Waits for all earlier messages, calls `offer` until its result is not negative, and resolves with that result. If
   * the promise rejects, the message is not sent.
   * @throws any error of `offer`; the reason of the signal
   */
  send(offer: () => number, signal: AbortSignal | undefined): Promise<number> {
    let abort: () => void;
    const sent = new Promise<number>((resolve, reject) => {
      signal?.throwIfAborted();
      const send = { offer, resolve, reject, signal };
      abort = () => {
        this.#waiting.delete(send);
        reject(signal!.reason);
      };
      signal?.addEventListener('abort', abort);
      this.#waiting.add(send);
    });
    if (!this.#isDraining) {
      void this.#drain();
    }
    return signal === undefined ? sent : sent.finally(() => signal.removeEventListener('abort', abort));
  }

  /** The iterator of a set also visits what is added meanwhile. */
  async #drain(): Promise<void> {
    this.#isDraining = true;
    for (const send of this.#waiting) {
      try {
        let wait: Wait | undefined;
        let position = send.offer();
        while (position < 0) {
          wait ??= new Wait(this.#platform, send.signal);
          await wait.next(this.#bell);
          send.signal?.throwIfAborted();
          position = send.offer();
        }
        send.resolve(position);
      } catch (error) {
        send.reject(error);
      }
      this.#waiting.delete(send);
    }
    this.#isDraining = false;
  }
}
