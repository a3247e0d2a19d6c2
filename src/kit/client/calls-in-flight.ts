import { SECOND_NS } from '../../agrona/internal.ts';
import { CallWindow, INITIAL_LIMIT } from './call-window.ts';

/** The pause after a probe that has overtaken nothing. */
const PROBE_INTERVAL_NS = SECOND_NS;
/** Callers of a gateway can invent names. */
const MAX_NAMES = 1000;

interface Message {
  firstSequence: number;
  count: number;
  /** The sum over its calls of one divided by the limit for the name. */
  share: number;
  readonly names: string[];
  hasQuery: boolean;
  /** Undefined if its latency will say nothing about load. */
  sentNs: number | undefined;
  inFlight: number;
}

/**
 * Counts the calls that are queued in the cluster against a `CallWindow`, and measures their latency. It has no clock.
 *
 * A wide window that cheap calls have earned says nothing about other handlers. So each name also remembers the limit at its
 * own last answer.
 *
 * The service takes messages in order, so an answer also removes all earlier ones. What remains of them are slow queries,
 * which run in another thread and must not delay other calls. If those may be filling the window, a probe finds out.
 */
export class CallsInFlight {
  readonly window: CallWindow = new CallWindow();
  readonly #messages: Message[] = [];
  readonly #limits = new Map<string, number>();
  #draft = emptyMessage();
  #count = 0;
  #share = 0;
  #answeredNs = -Infinity;
  #probe: { readonly sentNs: number; readonly lastSequence: number } | undefined;
  #nextProbeNs = -Infinity;
  #hasProbeOvertaken = false;

  get isEmpty(): boolean {
    return this.#messages.length === 0;
  }

  get isFull(): boolean {
    return this.#count >= this.window.limit || this.#share >= 1;
  }

  get maxBatchCount(): number {
    return Math.max(1, Math.floor(this.window.limit * this.window.batchShare));
  }

  /** Whether the next message can take another call. */
  get hasRoom(): boolean {
    return !this.isFull && this.#draft.share < this.window.batchShare;
  }

  get isProbing(): boolean {
    return this.#probe !== undefined;
  }

  /** Adds a call to the next message. */
  add(sequence: number, name: string, isQuery: boolean): void {
    const draft = this.#draft;
    const share = 1 / (this.#limits.get(name) ?? INITIAL_LIMIT);
    if (!draft.names.includes(name)) {
      draft.names.push(name);
    }
    draft.firstSequence ||= sequence;
    draft.hasQuery ||= isQuery;
    draft.count++;
    draft.share += share;
    this.#count++;
    this.#share += share;
  }

  onSent(nowNs: number): void {
    if (this.#draft.count > 0) {
      this.#draft.sentNs = nowNs;
      this.#draft.inFlight = this.#count;
      this.#messages.push(this.#draft);
      this.#draft = emptyMessage();
    }
  }

  /** @param isLimiting whether calls are waiting to be sent */
  onResults(lastSequence: number, isLimiting: boolean, nowNs: number): void {
    const message = this.#removeUpTo(lastSequence);
    if (message?.sentNs !== undefined) {
      this.window.onAnswer(nowNs - message.sentNs, message.inFlight, isLimiting, nowNs - this.#answeredNs);
      this.#answeredNs = nowNs;
      if (this.#limits.size > MAX_NAMES) {
        this.#limits.clear();
      }
      for (const name of message.names) {
        this.#limits.set(name, Math.max(INITIAL_LIMIT, this.window.limit));
      }
    }
  }

  /** Returns whether to send a probe now: a message without calls, which the service answers in its turn. */
  takeProbe(nowNs: number): boolean {
    const oldest = this.#messages[0];
    if (oldest?.hasQuery !== true || !this.isFull || nowNs < this.#nextProbeNs) {
      return false;
    }
    const isOverdue = nowNs - (oldest.sentNs ?? -Infinity) >= this.window.targetNs;
    if (!isOverdue && !this.#hasProbeOvertaken && this.maxBatchCount > 1) {
      return false;
    }
    this.#probe = { sentNs: nowNs, lastSequence: this.#messages.at(-1)!.firstSequence };
    this.#nextProbeNs = nowNs + PROBE_INTERVAL_NS;
    return true;
  }

  onProbeAnswered(nowNs: number): void {
    const probe = this.#probe;
    const overtaken = probe && this.#removeUpTo(probe.lastSequence);
    this.#probe = undefined;
    this.#hasProbeOvertaken = overtaken !== undefined;
    if (probe !== undefined && overtaken !== undefined) {
      this.window.onAnswer(nowNs - probe.sentNs, overtaken.inFlight, true, 0);
      this.#nextProbeNs = nowNs;
    }
  }

  /** The calls in flight still count, but their latency includes a failover or a pause. */
  onInterruption(): void {
    this.#probe = undefined;
    for (const message of this.#messages) {
      message.sentNs = undefined;
    }
  }

  /** The calls in flight may never be answered. */
  clear(): void {
    this.#removeUpTo(Infinity);
  }

  /** Returns the last message that was removed. */
  #removeUpTo(sequence: number): Message | undefined {
    let message: Message | undefined;
    while (!this.isEmpty && this.#messages[0]!.firstSequence <= sequence) {
      message = this.#messages.shift()!;
      this.#count -= message.count;
      this.#share -= message.share;
    }
    return message;
  }
}

function emptyMessage(): Message {
  return { firstSequence: 0, count: 0, share: 0, names: [], hasQuery: false, sentNs: undefined, inFlight: 0 };
}
