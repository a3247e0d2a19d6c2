import {
  AeronError,
  type AtomicBuffer,
  type ErrorHandler,
  MIB,
  MILLISECOND_NS,
  messageOf,
  SECOND_NS,
} from '../../../agrona/internal.ts';
import { type MessageBytes, Publication } from '../../../client/internal.ts';
import { ClusterEvent, SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';
import { type ClientSession, MOCKED_OFFER } from '../api/client-session.ts';
import { SessionReplyQueue } from './session-reply-queue.ts';

/** The memory for the replies of one session, in bytes: twice the longest message. */
const MAX_SESSION_LENGTH = 32 * MIB;
/** The memory for all sessions. Beyond it, the one that uses the most loses its replies. */
const MAX_TOTAL_LENGTH = 64 * MIB;
/** How long replies are kept for a client that reads none of them. */
const MAX_STALL_NS = 10 * SECOND_NS;
/** How long replies can delay the close of their session. */
const MAX_CLOSE_DELAY_NS = 500 * MILLISECOND_NS;

/** Describes a reply that a publication has refused with an error. */
export function describeDropped(cause: unknown): string {
  const what = AeronError.hasCode(cause, 'MESSAGE_TOO_LONG')
    ? 'is too long for the egressChannel of its client'
    : 'is invalid';
  return `a reply ${what}, and was dropped: ${messageOf(cause)}`;
}

interface DelayedClose {
  /** Returns false if it has to be called again. */
  readonly tryClose: () => boolean;
  deadlineNs: number | undefined;
}

/**
 * The replies that wait for room, on the leader. Each session has its own queue, so a slow client delays neither the
 * service nor other clients. A queue exists only while it has replies, so idle sessions cost nothing.
 */
export class SessionReplies {
  readonly #queues: Map<Publication, SessionReplyQueue> = new Map();
  readonly #closes: Map<Publication, DelayedClose> = new Map();
  #length: number = 0;
  /** The length of a queue below which the current offer may join it; 0 for a plain offer. */
  #limit: number = 0;
  #hasLossToReport: boolean = false;
  #failure: unknown;

  get isEmpty(): boolean {
    return this.#queues.size + this.#closes.size === 0;
  }

  /** Whether the current offer is one of `offerOrQueue`, whose outcome `sendReply` hides from the service. */
  get isQueueing(): boolean {
    return this.#limit > 0;
  }

  /** See `queueReply`. It goes through `session.offer`, where replies are hashed, and where tests record them. */
  offerOrQueue(
    session: ClientSession,
    message: MessageBytes,
    length: number,
    limit: number = MAX_SESSION_LENGTH,
  ): number {
    this.#limit = limit;
    try {
      return session.offer(message, 0, length);
    } finally {
      this.#limit = 0;
    }
  }

  /** Like `offer`, for a message that cannot be refused any more. */
  sendOrQueue(to: Publication, header: AtomicBuffer, buffer: AtomicBuffer, offset: number, length: number): void {
    this.#limit = MAX_SESSION_LENGTH;
    try {
      this.offer(to, header, buffer, offset, length);
    } finally {
      this.#limit = 0;
    }
  }

  /** Like `Publication.offerTwo`, but never ahead of a waiting reply. */
  offer(to: Publication, header: AtomicBuffer, buffer: AtomicBuffer, offset: number, length: number): number {
    const refusal = this.makeWay(to);
    // The publication throws for a message that is too long.
    const result =
      refusal === undefined || SESSION_HEADER_LENGTH + length > to.maxMessageLength
        ? to.offerTwo(header, 0, SESSION_HEADER_LENGTH, buffer, offset, length)
        : refusal;
    if (result > 0 || this.#limit === 0) {
      return result;
    }
    const queue = this.#queues.get(to) ?? new SessionReplyQueue(to);
    if (queue.length >= MAX_SESSION_LENGTH) {
      this.#onLoss(queue);
    }
    if (queue.length >= this.#limit || !this.#makeRoom(queue, length)) {
      return result;
    }
    const before = queue.length;
    queue.add(header, buffer, offset, length);
    this.#length += queue.length - before;
    this.#queues.set(to, queue);
    if (result === Publication.ADMIN_ACTION) {
      this.#send(queue);
    }
    return MOCKED_OFFER;
  }

  /**
   * Called with an error of a publication, which only the leader has. It is reported by `poll`: if the service saw it, it would
   * skip a part of its callback on one member.
   * @throws the error within `offerOrQueue`, whose callers handle it
   */
  onFailure(error: unknown): void {
    if (this.isQueueing) {
      throw error;
    }
    this.#failure ??= error;
  }

  /** Sends the replies that wait for a publication. While any remain, returns the result for a later offer. */
  makeWay(to: Publication): number | undefined {
    const queue = this.isEmpty ? undefined : this.#queues.get(to);
    if (queue === undefined) {
      return undefined;
    }
    this.#send(queue);
    const refusal = to.isConnected ? Publication.BACK_PRESSURED : Publication.NOT_CONNECTED;
    return queue.length > 0 ? refusal : undefined;
  }

  /** Keeps the close of a session from overtaking its last replies. Returns false, and does nothing, if none wait. */
  closeAfter(to: Publication, tryClose: () => boolean): boolean {
    if (this.makeWay(to) === undefined) {
      return false;
    }
    this.#closes.set(to, { tryClose, deadlineNs: undefined });
    return true;
  }

  /** Sends what has room now, and reports losses. Returns the amount of work done. */
  poll(nowNs: number, report: ErrorHandler): number {
    const count = this.isEmpty ? 0 : this.#sendAll(nowNs) + this.#closeDue(nowNs);
    if (this.#hasLossToReport) {
      this.#hasLossToReport = false;
      report(new ClusterEvent('a client does not read its replies fast enough; they are dropped until it catches up'));
    }
    if (this.#failure !== undefined) {
      report(new ClusterEvent(describeDropped(this.#failure)));
      this.#failure = undefined;
    }
    return count;
  }

  /** Drops the replies that wait for a publication. */
  forget(to: Publication): void {
    this.#length -= this.#queues.get(to)?.length ?? 0;
    this.#queues.delete(to);
  }

  #sendAll(nowNs: number): number {
    let count = 0;
    for (const queue of this.#queues.values()) {
      count += this.#send(queue);
      if (queue.stalledNs(nowNs) >= MAX_STALL_NS) {
        this.#onLoss(queue);
        this.forget(queue.publication);
      }
    }
    return count;
  }

  #closeDue(nowNs: number): number {
    const before = this.#closes.size;
    for (const [to, close] of this.#closes) {
      close.deadlineNs ??= nowNs + MAX_CLOSE_DELAY_NS;
      if ((!this.#queues.has(to) || nowNs >= close.deadlineNs) && close.tryClose()) {
        this.#closes.delete(to);
      }
    }
    return before - this.#closes.size;
  }

  #send(queue: SessionReplyQueue): number {
    const before = queue.length;
    const count = queue.send();
    this.#length -= before - queue.length;
    if (queue.length === 0) {
      this.forget(queue.publication);
    }
    return count;
  }

  /** Drops longer queues until a reply fits. Returns false if `own` is the longest. */
  #makeRoom(own: SessionReplyQueue, length: number): boolean {
    while (this.#length + length > MAX_TOTAL_LENGTH) {
      let longest = own;
      for (const queue of this.#queues.values()) {
        longest = queue.length > longest.length ? queue : longest;
      }
      this.#onLoss(longest);
      if (longest === own) {
        return false;
      }
      this.forget(longest.publication);
    }
    return true;
  }

  /** A client that is gone is not worth a warning. */
  #onLoss(queue: SessionReplyQueue): void {
    if (!queue.isReported && queue.publication.isConnected) {
      queue.isReported = true;
      this.#hasLossToReport = true;
    }
  }
}
