import type { Doorbell, Platform } from '../platform/mod.ts';
import { type LinkedMessage, offerRun } from './message-run.ts';
import type { Publication } from './publication.ts';
import { Wait } from './wait.ts';

interface WaitingSend extends LinkedMessage {
  readonly offer: () => number;
  readonly resolve: (position: number) => void;
  readonly reject: (error: unknown) => void;
  readonly signal: AbortSignal | undefined;
  previous: WaitingSend | undefined;
  next: WaitingSend | undefined;
}

/** Messages that could not be sent at once, in the order of the calls. When there is room again, all that fit are sent in one run. */
export class SendQueue {
  readonly #platform: Platform;
  readonly #bell: Doorbell | undefined;
  readonly #publication: Publication | undefined;
  #first: WaitingSend | undefined;
  #last: WaitingSend | undefined;
  #isDraining = false;

  /**
   * @param bell rings when the publication may accept a message again
   * @param publication takes messages that were queued with their bytes, several at a time
   */
  constructor(platform: Platform, bell: Doorbell | undefined, publication?: Publication) {
    this.#platform = platform;
    this.#bell = bell;
    this.#publication = publication;
  }

  /** Whether a message may be sent at once. */
  get isEmpty(): boolean {
    return this.#first === undefined;
  }

  /**
   * Waits for all earlier messages, calls `offer` until its result is not negative, and resolves with that result. If
   * the promise rejects, the message is not sent.
   * @param bytes the message, if the queue may offer it to the publication instead of calling `offer`
   * @throws any error of `offer`; the reason of the signal
   */
  send(offer: () => number, signal: AbortSignal | undefined, bytes?: Uint8Array): Promise<number> {
    let abort: () => void;
    const sent = new Promise<number>((resolve, reject) => {
      signal?.throwIfAborted();
      const send: WaitingSend = { offer, resolve, reject, signal, bytes, previous: undefined, next: undefined };
      if (signal !== undefined) {
        abort = () => {
          this.#remove(send);
          reject(signal.reason);
        };
        signal.addEventListener('abort', abort);
      }
      this.#link(this.#last, send);
      this.#last = send;
    });
    if (!this.#isDraining) {
      void this.#drain();
    }
    return signal === undefined ? sent : sent.finally(() => signal.removeEventListener('abort', abort));
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    for (let send = this.#first; send !== undefined; send = this.#first) {
      try {
        if (this.#sendRun(send)) {
          continue;
        }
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
      this.#remove(send);
    }
    this.#isDraining = false;
  }

  /** Returns false if nothing was sent. The first message then waits or fails by itself. */
  #sendRun(first: WaitingSend): boolean {
    if (this.#publication === undefined || first.next === undefined) {
      return false;
    }
    for (const position of offerRun(this.#publication, first)) {
      const send = this.#first!;
      send.resolve(position);
      this.#remove(send);
    }
    return this.#first !== first;
  }

  /** Does nothing the second time: both an abort and the drain may remove a message. */
  #remove(send: WaitingSend): void {
    if (send.previous !== undefined || send === this.#first) {
      this.#link(send.previous, send.next);
      send.previous = undefined;
      send.next = undefined;
    }
  }

  #link(previous: WaitingSend | undefined, next: WaitingSend | undefined): void {
    if (previous === undefined) {
      this.#first = next;
    } else {
      previous.next = next;
    }
    if (next === undefined) {
      this.#last = previous;
    } else {
      next.previous = previous;
    }
  }
}
