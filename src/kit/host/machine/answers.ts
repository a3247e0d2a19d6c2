import type { Caller } from '../../definition/mod.ts';
import type { CallBatch } from '../../encoding/mod.ts';
import type { LogEntry } from './handler-context.ts';
import type { OutcomeList } from './outcome-list.ts';

/** The sender of a message. */
export interface Sender {
  /** The session id. Later sessions have greater ids. */
  readonly id: number;
  readonly encodedPrincipal: Uint8Array;
}

/** Answers a batch of calls. `to` is its sender. */
export interface Answers<S extends Sender = Sender> {
  sendResults(clientId: number, firstSequence: number, outcomes: OutcomeList, to: S): void;
  sendResumeFrom(clientId: number, sequence: number, to: S): void;
  sendClientUnknown(clientId: number, firstSequence: number, to: S): void;
  /** Called after each call of a batch, which may contain thousands. */
  pause?(): void;
  /** Called between the overdue timers that run before a call, so that their messages do not overflow the history of a topic. */
  afterTimers?(entry: LogEntry): void;
  /**
   * Runs a query by calling `run`, and returns true. Or returns false if the answer will be sent later, without the
   * service; in this case, `run` may have been interrupted.
   */
  query?(question: Question, entry: LogEntry, to: S, run: () => void): boolean;
  /** Returns the outcome of a live query: see `Watches.answer`. */
  watch?(
    question: Question,
    entry: LogEntry,
    to: S,
    run: (isSupervised: boolean) => Uint8Array | undefined,
  ): Uint8Array | undefined;
  /** Without it, the result of a query is passed whole, however long it is. */
  readonly long?: LongAnswers<S> | undefined;
  /** Whether queries get the stamps that they request: see `query-stamp.ts`. */
  readonly stampsQueries?: boolean;
  /** The timeline for the topic cursors that queries return. */
  readonly timeline?: string | undefined;
}

/** Keeps the results of queries that do not fit one message: see `result-pieces.ts`. */
export interface LongAnswers<S> {
  /** Whether an outcome of this length must be passed to `hold`. */
  isTooLong(length: number, sender: S): boolean;
  /** Takes over the outcome of a query, and returns the one to send in its place. */
  hold(question: Question, outcome: Uint8Array, sender: S): Uint8Array;
  /** Returns what `hold` has returned, if the query is repeated while its result waits. */
  announcementOf(question: Question, sender: S): Uint8Array | undefined;
  serve(requests: readonly unknown[], sender: S): void;
}

/** A query of a client. */
export interface Question {
  readonly name: string;
  readonly input: unknown;
  readonly caller: Caller;
  /** The sequence number of the call. */
  readonly sequence: number;
  /** The hash of the member's state at the moment of the query. */
  readonly stateHash?: number;
  /** The message and the session of the query. A copy that has not applied that message starts with the calls before the query. */
  readonly batch?: Omit<CallBatch, 'calls'> | undefined;
  readonly sessionId?: number;
  readonly isStamped?: boolean;
  readonly watchId?: number | undefined;
  readonly timeline?: string | undefined;
}
