import { CallError, Rejection } from '../definition/mod.ts';
import { type CallBatch, type CallRemark, IN_PIECES, OutcomeCode, remarkIn } from '../encoding/mod.ts';
import { CallQueue } from './call-queue.ts';
import { type OrderedCall, QueryOrder } from './query-order.ts';

/** The outcome of one call, as sent by the service: see `Results` in schemas/aeron-kit-codecs.xml. */
export type Outcome = readonly [outcome: number, value?: unknown, refreshMsOrStamp?: number];

/** The first element of an outcome that the client could not decode. */
export const UNREADABLE_OUTCOME = -1;

/** A call made by the program. Only the first `resolve` or `reject` has an effect. */
export interface Call extends OrderedCall {
  readonly name?: string;
  /** Set if the caller may give up. */
  readonly patience?: Patience | undefined;
  /** The encoded `[name, input]`. */
  readonly bytes: Uint8Array;
  /** Whether the call only reads, so that it is safe to repeat. */
  readonly isQuery?: boolean;
  /** Whether the client is shared by many callers, whose queries must not be logged because of another one's command. */
  readonly isShared?: boolean;
  /** Whether the call needs no order with the queries that are waiting. */
  readonly isIndependent?: boolean;
  /** Whether `resolve` may get a `JsonText` in place of the result. */
  readonly acceptsJson?: boolean;
  /** Whether `resolve` gets every outcome as it is. */
  readonly isRaw?: boolean;
  /** Called before the call is settled, if the leader has sent a remark. */
  onRemark?: ((remark: CallRemark) => void) | undefined;
  /** For an ordered query, set by `Calls`: the sequence number of the first ordered command that was sent after it. */
  nextCommand?: number | undefined;
}

/** What is known about how long a caller waits. */
export interface Patience {
  readonly madeNs: number;
  /** Infinity if there is none. */
  readonly deadlineNs: number;
  /** Whether a signal may hide an earlier deadline. */
  readonly isOpaque: boolean;
  sentNs: number | undefined;
  hasEnded: boolean;
}

/** Controls which calls leave the queue. */
export interface CallGate {
  /** The maximum number of calls in one message. */
  readonly maxBatchCount: number;
  /** Returns the error for the first waiting call, if that is not to be sent at all. */
  refusalOf(call: Call): Error | undefined;
  /** Returns whether the call joins the current message. */
  admit(call: Call, sequence: number): boolean;
  onAnswered(call: Call): void;
}

/**
 * After this many consecutive messages that do not match the calls of this client, it assumes that the
 * service has lost its state.
 */
const MISFITS = 3;

const TOO_LATE: Outcome = [
  OutcomeCode.FAILURE,
  [
    'QUERY_FAILED',
    'the reply to the query was lost, as in a failover, and later commands of this client may have changed the state since; ask ' +
      'again for the current state, or await the query before calling a command',
  ],
];

/**
 * The calls of one client. It assigns sequence numbers, resends calls until they are answered, and settles each exactly
 * once. It does no I/O, and has no clock.
 *
 *     waiting ──take──▶ open: acknowledged + 1 ... next - 1 ──Results──▶ settled
 *        ▲                 │  ▲       │
 *        │                 │  └rewind─┘  whenever messages may be lost
 *        └──ClientUnknown──┴──▶ unknown outcome
 *
 * The service may answer a long query after later calls. Such a query is overtaken: it remains open, but counts as
 * acknowledged, so that the later calls do not wait for it.
 *
 * New calls that are all queries form a read, which the leader need not log. So each batch names the last logged call before it,
 * and the service detects gaps by that.
 */
export class Calls {
  readonly order: QueryOrder<Call> = new QueryOrder((call) => this.#enqueue(call));
  readonly #maxInFlight: number;
  /** Calls that have no sequence number yet, in the order in which they were made. */
  readonly #waiting = new CallQueue<Call>();
  /** The first of the shared queries at the end of `#waiting` that were added since the last `take`. */
  #newQueriesFrom: Call | undefined;
  /**
   * A ring buffer of the calls in flight, indexed by sequence number. A Map would reallocate its table again and again,
   * and the old tables would keep completed calls alive until the next major garbage collection.
   */
  readonly #open: Array<Call | undefined>;
  /** For each call in `#open`, the last logged call before it. */
  readonly #after: number[];
  /** The last call that is not part of a read. */
  #lastLogged = 0;
  /** Whether the first waiting calls are queries that were refused because of a command. They must not join another one. */
  #hasRefusedQueries = false;
  /** Queries that were open at an eviction. They restart only once, or one that outlasts the client timeout would never end. */
  readonly #restarted = new WeakSet<Call>();
  /** Queries whose results arrive in pieces. */
  readonly #announced: WeakSet<Call> = new WeakSet();
  /** The open queries up to `#acknowledged`, by sequence number. */
  readonly #overtaken = new Map<number, Call>();
  /** The sequence numbers of overtaken queries to send again. Some may have been answered since. */
  readonly #repeated = new Set<number>();
  #clientId: number | undefined;
  /** The sequence number up to which all calls are answered, or are overtaken queries. */
  #acknowledged = 0;
  /** The sequence number of the next new call. */
  #next = 1;
  /** The sequence number of the next call to send; less than `#next` after `rewind`. */
  #cursor = 1;
  /**
   * Calls below this sequence number were sent before the last call that was sent again, and may have been applied although
   * no result arrived.
   */
  #doubtfulBefore = 1;
  /** The greatest sequence number of an answered call. */
  #lastAnswered = 0;
  /** The last `ResumeFrom` that was handled, so that the same gap is filled only once. */
  #resumedFrom = 0;
  #misfits = 0;
  /** The first ordered query since the last ordered command. */
  #queriesFrom: number | undefined;

  /** @param maxInFlight the maximum number of calls in flight */
  constructor(maxInFlight: number) {
    this.#maxInFlight = maxInFlight;
    this.#after = new Array(maxInFlight).fill(0);
    this.#open = new Array(maxInFlight).fill(undefined);
  }

  /** The client id assigned by the service; undefined until a client is opened. */
  get clientId(): number | undefined {
    return this.#clientId;
  }

  /** Whether any calls are in flight. */
  get hasOpen(): boolean {
    return this.#answeredCount + 1 < this.#next && this.#allOpen().length > 0;
  }

  /** The number of calls that wait for their turn to be sent. */
  get waitingCount(): number {
    return this.#waiting.length;
  }

  acceptsJson(sequence: number): boolean {
    return this.#openAt(sequence)?.acceptsJson === true;
  }

  /** Whether a call is open, and its caller still waits for it. */
  isAwaited(clientId: number, sequence: number): boolean {
    const call = clientId === this.#clientId ? this.#find(sequence) : undefined;
    return call !== undefined && call.patience?.hasEnded !== true;
  }

  /** Stores the new client id assigned by the service. */
  onOpened(clientId: number): void {
    this.#clientId ??= clientId;
  }

  add(call: Call): void {
    this.order.add(call);
  }

  /** Removes a call that has not been sent. Returns false if it has been sent: such a call is resent until it is answered. */
  remove(call: Call): boolean {
    return this.order.cancel(call) || this.#waiting.remove(call);
  }

  /**
   * Returns the next calls to send; undefined if there are none, if too many are in flight, or if there is no client id.
   * @param maxLength the maximum total length of the calls; a single one may be longer
   */
  take(maxLength: number, gate?: CallGate): CallBatch<Uint8Array> | undefined {
    const { clientId } = this;
    if (clientId === undefined) {
      return undefined;
    }
    this.order.release();
    this.#newQueriesFrom = undefined;
    for (const sequence of this.#repeated) {
      this.#repeated.delete(sequence);
      const query = this.#overtaken.get(sequence);
      if (query !== undefined) {
        return {
          clientId,
          firstSequence: sequence,
          acknowledged: this.#acknowledged,
          calls: [query.bytes],
          isRead: true,
          after: 0,
        };
      }
    }
    while (this.#cursor < this.#next && this.#openAt(this.#cursor) === undefined) {
      this.#cursor++;
    }
    const firstSequence = this.#cursor;
    const calls: Uint8Array[] = [];
    let length = 0;
    let numbered = 0;
    let takesOnlyQueries = this.#hasRefusedQueries;
    const isResent = firstSequence < this.#next;
    const after = this.#loggedBefore(firstSequence);
    let isRead = !isResent || this.#isRead(firstSequence);
    const maxCount = gate?.maxBatchCount ?? Infinity;
    while (calls.length < maxCount) {
      const call = this.#cursor < this.#next ? this.#openAt(this.#cursor) : this.#nextWaiting(gate);
      if (call === undefined || (calls.length > 0 && length + call.bytes.length > maxLength)) {
        break;
      }
      if (this.#cursor >= this.#next) {
        const needsRead = call.isQuery === true && call.isShared === true;
        if (isRead ? isResent || (takesOnlyQueries && numbered > 0 && !call.isQuery) : needsRead) {
          break;
        }
        if (gate?.admit(call, this.#next) === false) {
          break;
        }
        this.#waiting.remove(call);
        isRead &&= call.isQuery === true;
        takesOnlyQueries ||= needsRead;
        this.#noteOrder(call);
        this.#open[this.#next++ % this.#maxInFlight] = call;
        numbered++;
      } else if (this.#isRead(this.#cursor) !== isRead) {
        break;
      }
      calls.push(call.bytes);
      length += call.bytes.length;
      this.#cursor++;
    }
    for (let sequence = this.#next - numbered; sequence < this.#next; sequence++) {
      this.#after[sequence % this.#maxInFlight] = this.#lastLogged;
      this.#lastLogged = isRead ? this.#lastLogged : sequence;
    }
    this.#hasRefusedQueries &&= this.#waiting.first?.isQuery === true;
    if (calls.length === 0) {
      return undefined;
    }
    const acknowledged = this.#acknowledged;
    return isRead || after < firstSequence - 1
      ? { clientId, firstSequence, acknowledged, calls, isRead, after }
      : { clientId, firstSequence, acknowledged, calls };
  }

  /** Returns an empty message, which keeps the client alive in the service and acknowledges all results. */
  heartbeat(): CallBatch<Uint8Array> | undefined {
    const { clientId } = this;
    return clientId === undefined
      ? undefined
      : { clientId, firstSequence: this.#next, acknowledged: this.#acknowledged, calls: [] };
  }

  /** Resends all calls in flight: after a change of leader, in a new session, or after a timeout. */
  rewind(): void {
    this.repeatOvertaken();
    this.#resumedFrom = 0;
    this.#rewindTo(this.#acknowledged + 1);
  }

  /** Resends the overtaken queries, because later results do not show whether theirs were lost. */
  repeatOvertaken(): void {
    for (const sequence of this.#overtaken.keys()) {
      this.#repeat(sequence);
    }
  }

  /** Handles results. Returns whether they acknowledge more calls than before, or answer an overtaken query. */
  onResults(clientId: number, firstSequence: number, outcomes: readonly Outcome[], gate?: CallGate): boolean {
    if (clientId !== this.#clientId) {
      return false;
    }
    const before = this.#answeredCount;
    outcomes.forEach((sent, index) => {
      if (sent[0] === IN_PIECES) {
        this.#onAnnounced(firstSequence + index, sent);
        return;
      }
      const call = this.#removeOpen(firstSequence + index);
      if (call === undefined) {
        return;
      }
      gate?.onAnswered(call);
      const remark = remarkIn(sent);
      const outcome = remark === undefined ? sent : (sent.slice(0, -1) as unknown as Outcome);
      remark && call.onRemark?.(remark);
      if (call.isRaw === true) {
        call.resolve(outcome);
      } else {
        settle(call, isTooLate(call, outcome) ? TOO_LATE : outcome, remark?.call);
      }
    });
    this.#acknowledge();
    if (firstSequence > this.#acknowledged + 1) {
      // The service answers in order, so earlier results must have been lost.
      this.onResumeFrom(clientId, this.#acknowledged + 1);
    }
    const isProgress = this.#answeredCount > before;
    this.#misfits = isProgress ? 0 : this.#misfits;
    return isProgress;
  }

  /** Handles a gap: the service has applied all calls before `missing`, but has not received that one. */
  onResumeFrom(clientId: number, missing: number): void {
    // The service does not remember the reads that it has answered.
    const firstOpen = this.#acknowledged + 1;
    const sequence = missing > this.#loggedBefore(firstOpen) ? Math.max(missing, firstOpen) : missing;
    if (clientId !== this.#clientId || sequence === this.#resumedFrom) {
      return;
    }
    if (sequence > this.#acknowledged && sequence <= this.#next) {
      this.#resumedFrom = sequence;
      this.#rewindTo(sequence);
    } else if (++this.#misfits === MISFITS) {
      this.#forget(Infinity);
    }
  }

  /**
   * Handles the loss of the client's state in the service, which has refused the call `refusedFrom` and all later ones.
   * Of these, the calls that were sent only once have not been applied; they are sent again with the next client id.
   */
  onClientUnknown(clientId: number, refusedFrom: number): void {
    if (clientId === this.#clientId) {
      this.#forget(refusedFrom);
    }
  }

  /** Drops the client id, which is only valid in the timeline that assigned it, and rejects the calls in flight. */
  onOtherTimeline(error: CallError): void {
    this.#forget(Infinity, error);
  }

  /**
   * Handles the refusal of calls by the cluster. Rejects the calls that have not been sent, and those starting at
   * `refusedFrom`, because the service applies nothing after a gap. Calls that were sent more than once may have been
   * applied, and are resent until they are answered.
   * @param refusedFrom the first call of the refused message; Infinity if it contained none
   */
  onRefused(refusedFrom: number, error: CallError): void {
    if (refusedFrom !== Infinity) {
      this.#refuseCommands(refusedFrom, error);
      return;
    }
    for (const call of [...this.#waiting.takeAll(), ...this.order.takeHeld()]) {
      call.reject(error);
    }
  }

  /**
   * Rejects all calls.
   * @param errorOf creates the error for a call that was sent, or for one that was not
   */
  rejectAll(errorOf: (wasSent: boolean) => unknown): void {
    const open = this.#allOpen();
    const waiting = [...this.#waiting.takeAll(), ...this.order.takeHeld()];
    this.#open.fill(undefined);
    this.#overtaken.clear();
    this.#acknowledged = this.#next - 1;
    for (const [, call] of open) {
      call.reject(errorOf(true));
    }
    for (const call of waiting) {
      call.reject(errorOf(false));
    }
  }

  /** Like `rejectAll`, for a client that continues. It needs a new id, because the rejected calls may leave a gap. */
  abandon(errorOf: (wasSent: boolean) => unknown): void {
    const hasGap = this.#acknowledged + 1 < this.#next;
    this.rejectAll(errorOf);
    if (hasGap) {
      this.#forget(Infinity);
    }
  }

  /** The number of answered calls up to `#acknowledged`. All others that were sent count as in flight. */
  get #answeredCount(): number {
    return this.#acknowledged - this.#overtaken.size;
  }

  /** @param sequence a call in flight, or the next one */
  #loggedBefore(sequence: number): number {
    return sequence < this.#next ? this.#after[sequence % this.#maxInFlight]! : this.#lastLogged;
  }

  /** Gathers the commands of a shared client before its queries, so that each kind shares a message. */
  #enqueue(call: Call): void {
    const first = this.#newQueriesFrom;
    const hasQueries = first !== undefined && this.#waiting.has(first);
    if (hasQueries && call.isIndependent === true && call.isQuery !== true) {
      this.#waiting.insertBefore(call, first);
      return;
    }
    this.#waiting.push(call);
    const isSharedQuery = call.isQuery === true && call.isShared === true;
    this.#newQueriesFrom = !isSharedQuery ? undefined : hasQueries ? first : call;
  }

  /** Called before a call gets the next sequence number. */
  #noteOrder(call: Call): void {
    if (call.orderAs === undefined) {
      return;
    }
    if (call.orderAs !== 'query' && this.#queriesFrom !== undefined) {
      for (let sequence = Math.max(this.#queriesFrom, this.#acknowledged + 1); sequence < this.#next; sequence++) {
        noteNextCommand(this.#openAt(sequence), this.#next);
      }
      if (this.#queriesFrom <= this.#acknowledged) {
        for (const query of this.#overtaken.values()) {
          noteNextCommand(query, this.#next);
        }
      }
      this.#queriesFrom = undefined;
    }
    if (call.orderAs !== 'command') {
      call.nextCommand = undefined;
      this.#queriesFrom ??= this.#next;
    }
  }

  #isRead(sequence: number): boolean {
    return this.#loggedBefore(sequence + 1) !== sequence;
  }

  /** Handles a refusal by a cluster that may still answer reads. Later batches skip the refused sequence numbers. */
  #refuseCommands(first: number, error: CallError): void {
    const isOpen = this.#openAt(first) !== undefined;
    const calls: Call[] = [];
    if (isOpen && this.#isRead(first)) {
      // A refused read leaves no gap, so later commands may still be applied.
      for (let sequence = first; sequence < this.#next && this.#isRead(sequence); sequence++) {
        this.#withdraw(sequence)?.reject(error);
      }
    } else if (isOpen && first >= this.#doubtfulBefore) {
      this.#lastLogged = this.#loggedBefore(first);
      this.#doubtfulBefore = this.#next;
      for (let sequence = first; sequence < this.#next; sequence++) {
        this.#after[sequence % this.#maxInFlight] = this.#lastLogged;
        const call = this.#withdraw(sequence);
        if (call !== undefined) {
          calls.push(call);
        }
      }
    }
    this.#acknowledge();
    const unsent = [...calls, ...this.#waiting.takeAll(), ...this.order.takeHeld((call) => !call.isQuery)];
    this.#waiting.pushAll(unsent.filter((call) => call.isQuery));
    this.#hasRefusedQueries = true;
    for (const call of unsent.filter((each) => !each.isQuery)) {
      call.reject(error);
    }
  }

  #withdraw(sequence: number): Call | undefined {
    const call = this.#openAt(sequence);
    this.#open[sequence % this.#maxInFlight] = undefined;
    return call;
  }

  /** Acknowledges calls up to the first open one, and overtaken queries. */
  #acknowledge(): void {
    for (let sequence = this.#acknowledged + 1; sequence < this.#next; sequence++) {
      const call = this.#openAt(sequence);
      if (call !== undefined) {
        if (call.isQuery !== true || sequence > this.#lastAnswered) {
          return;
        }
        this.#open[sequence % this.#maxInFlight] = undefined;
        this.#overtaken.set(sequence, call);
        if (!this.#announced.has(call)) {
          // Its result may also have been lost.
          this.#repeat(sequence);
        }
      }
      this.#acknowledged = sequence;
    }
  }

  /** The query has run, and stays open until its pieces have arrived. Later calls do not wait for those. */
  #onAnnounced(sequence: number, announcement: Outcome): void {
    const call = this.#find(sequence);
    if (call === undefined) {
      return;
    }
    const remark = remarkIn(announcement);
    remark && call.onRemark?.(remark);
    this.#announced.add(call);
    this.#lastAnswered = Math.max(this.#lastAnswered, sequence);
    this.order.onRun(call);
  }

  #find(sequence: number): Call | undefined {
    return this.#openAt(sequence) ?? this.#overtaken.get(sequence);
  }

  /** Sends an overtaken query again, before any new call. */
  #repeat(sequence: number): void {
    this.#repeated.add(sequence);
    // If the service refuses the repeated query, this says nothing about the calls sent before it.
    this.#doubtfulBefore = this.#next;
  }

  /** Returns a call that has been answered, and removes it; undefined if it was answered before. */
  #removeOpen(sequence: number): Call | undefined {
    if (sequence <= this.#acknowledged) {
      const query = this.#overtaken.get(sequence);
      this.#overtaken.delete(sequence);
      return query;
    }
    const call = this.#openAt(sequence);
    if (call !== undefined) {
      this.#open[sequence % this.#maxInFlight] = undefined;
      this.#lastAnswered = Math.max(this.#lastAnswered, sequence);
    }
    return call;
  }

  /** Returns a call after `#acknowledged`. */
  #openAt(sequence: number): Call | undefined {
    const isInFlight = sequence > this.#acknowledged && sequence < this.#next;
    return isInFlight ? this.#open[sequence % this.#maxInFlight] : undefined;
  }

  #allOpen(): Array<[sequence: number, call: Call]> {
    const all: Array<[number, Call]> = [...this.#overtaken];
    for (let sequence = this.#acknowledged + 1; sequence < this.#next; sequence++) {
      const call = this.#openAt(sequence);
      if (call !== undefined) {
        all.push([sequence, call]);
      }
    }
    return all;
  }

  #nextWaiting(gate: CallGate | undefined): Call | undefined {
    for (let call = this.#waiting.first; call !== undefined; call = this.#waiting.first) {
      const refusal = gate?.refusalOf(call);
      if (refusal === undefined) {
        return this.#next <= this.#answeredCount + this.#maxInFlight ? call : undefined;
      }
      this.#waiting.remove(call);
      call.reject(refusal);
      this.order.release();
    }
    return undefined;
  }

  #rewindTo(sequence: number): void {
    this.#cursor = Math.min(this.#cursor, sequence);
    this.#doubtfulBefore = this.#next;
  }

  #forget(refusedFrom: number, error?: CallError): void {
    const again: Call[] = [];
    const lost: Call[] = [];
    const unappliedFrom = Math.max(refusedFrom, this.#doubtfulBefore);
    for (const [sequence, call] of this.#allOpen()) {
      if (sequence >= unappliedFrom) {
        again.push(call);
      } else if ((call.nextCommand ?? Infinity) < unappliedFrom) {
        lost.push(call);
      } else if (call.isQuery === true && error === undefined && !this.#restarted.has(call)) {
        this.#restarted.add(call);
        again.push(call);
      } else {
        lost.push(call);
      }
    }
    this.#overtaken.clear();
    this.#open.fill(undefined);
    this.#waiting.pushAll([...again, ...this.#waiting.takeAll()]);
    this.#clientId = undefined;
    this.#acknowledged = 0;
    this.#next = 1;
    this.#cursor = 1;
    this.#doubtfulBefore = 1;
    this.#lastLogged = 0;
    this.#queriesFrom = undefined;
    this.#lastAnswered = 0;
    this.#resumedFrom = 0;
    this.#misfits = 0;
    for (const call of lost) {
      call.reject(
        error ??
          new CallError(
            'CLIENT_FORGOTTEN',
            'the service forgot this client before it answered the call, because the client was silent for longer than ' +
              'clientTimeout, or there were more than maxClients; query the state to find out whether the call was applied',
            { outcome: 'unknown' },
          ),
      );
    }
  }
}

function noteNextCommand(call: Call | undefined, sequence: number): void {
  if (call?.orderAs !== undefined) {
    call.nextCommand ??= sequence;
  }
}

/** Whether a query may have seen a later command. A result without a stamp may have. */
function isTooLate({ isQuery, nextCommand }: Call, outcome: Outcome): boolean {
  if (nextCommand === undefined) {
    return false;
  }
  const [code, , stamp] = outcome;
  return stamp === undefined
    ? isQuery === true && (code === OutcomeCode.RESULT || code === OutcomeCode.REJECTION)
    : stamp >= nextCommand;
}

/** Settles a call with an outcome from the service. */
export function settle(call: Omit<Call, 'bytes'>, [outcome, value]: Outcome, callId?: string): void {
  if (outcome === OutcomeCode.RESULT) {
    call.resolve(value);
    return;
  }
  if (outcome === UNREADABLE_OUTCOME) {
    const text = 'this client cannot decode the result of the service: use the same version of aeron-ts for both';
    call.reject(new CallError('MALFORMED_DATA', text, { outcome: 'unknown', cause: value }));
    return;
  }
  const [code, detail] = Array.isArray(value) ? value : [];
  if (outcome === OutcomeCode.REJECTION) {
    call.reject(new Rejection(String(code), detail));
  } else if (outcome === OutcomeCode.FAILURE) {
    const error = new CallError(String(code), String(detail), { outcome: 'not applied' });
    call.reject(Object.assign(error, callId && { callId }));
  } else {
    call.reject(withoutResult(call.isQuery === true, value));
  }
}

/** @param length the length of the result in bytes, if it was too long */
function withoutResult(isQuery: boolean, length: unknown): CallError {
  const size = length === undefined ? '' : ` of ${length} bytes`;
  if (isQuery) {
    return new CallError(
      'RESULT_TOO_LONG',
      `the result${size} exceeds the limit of this client; request less data, or connect with a greater maxMessageLength`,
      { outcome: 'not applied' },
    );
  }
  const text =
    length === undefined
      ? 'the call was applied, or may have been, but its result is no longer stored (see retention), or exceeds the limit of this client'
      : `the call was applied, but its result${size} exceeds the limit of this client`;
  return new CallError('RESULT_FORGOTTEN', `${text}; query the state, or connect with a greater maxMessageLength`, {
    outcome: 'unknown',
  });
}
