import { MILLISECOND_NS } from '../../agrona/internal.ts';
import { LoadShedder, SHEDDING_NS } from './load-shedder.ts';

/** About the time from a send to its answer while the leader applies back pressure. */
const ANSWER_NS = 250 * MILLISECOND_NS;

interface SentMessage {
  readonly signal: { readonly aborted: boolean } | undefined;
  readonly queuedNs: number;
  readonly sentNs: number;
  next: SentMessage | undefined;
}

/**
 * A `LoadShedder` for plain messages, whose answers the client cannot recognize. A message counts as abandoned if its signal
 * is aborted before the answer is due. A signal may also be meant for the send alone, so nothing is shed unless sends fail.
 */
export class SendShedder {
  readonly #shedder = new LoadShedder();
  #first: SentMessage | undefined;
  #last: SentMessage | undefined;
  #abortedNs = -Infinity;

  /** A message has left the queue. */
  onSent(signal: SentMessage['signal'], queuedNs: number, sentNs: number): void {
    const message: SentMessage = { signal, queuedNs, sentNs, next: undefined };
    if (this.#last === undefined) {
      this.#first = message;
    } else {
      this.#last.next = message;
    }
    this.#last = message;
  }

  /** A send has failed, because its signal was aborted in the queue. */
  onAborted(nowNs: number): void {
    this.#abortedNs = nowNs;
  }

  onInterruption(nowNs: number): void {
    this.#shedder.onInterruption(nowNs);
  }

  /** Judges the messages whose answers are due. */
  poll(nowNs: number): void {
    for (let message = this.#first; message !== undefined; message = this.#first) {
      const { signal, queuedNs, sentNs } = message;
      if (signal?.aborted === true && nowNs - sentNs < 2 * ANSWER_NS) {
        this.#shedder.onAbandoned(queuedNs, sentNs, nowNs);
      } else if (nowNs - sentNs >= ANSWER_NS) {
        this.#shedder.onAnswered();
      } else {
        return;
      }
      this.#first = message.next;
    }
    this.#last = undefined;
  }

  sheds(queuedNs: number, nowNs: number): boolean {
    return nowNs - this.#abortedNs < 3 * SHEDDING_NS && this.#shedder.sheds(queuedNs, nowNs);
  }
}
