import { AeronError, type ErrorHandler } from '../../../agrona/internal.ts';
import { guardedPart, unguarded } from '../../../platform/guard/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { roughLength } from '../../encoding/mod.ts';
import type { Copies, Origin } from '../copies.ts';
import type { Question } from '../machine/answers.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { failureOf } from '../machine/outcome-encoding.ts';
import { QueryTrace } from '../machine/query-trace.ts';
import type { Copy, ServiceThread } from '../service-thread.ts';
import { MAX_WHOLE_LENGTH } from './long-results.ts';
import { callerKey, Overruns, RepeatedTimeouts } from './overruns.ts';
import type { QueryLimit } from './query-limit.ts';

/** Queries that are interrupted after this time, in milliseconds, are answered by the copy, also in future. */
const LONG_MS = 20;
/**
 * The time limit for the first run of each query, in milliseconds. It is the slowest one, and may fill variables of the
 * service's module, such as an index, which an interruption would leave incomplete.
 */
const FIRST_LONG_MS = 80;
/** The number of short runs with an exact limit, which costs 0.1 ms each. After that, the query is left to the watchdog. */
const WATCHED_RUNS = 20;
/** The limit that the watchdog enforces, in milliseconds. It leaves room for a garbage collection. */
const TRUSTED_MS = 100;
/**
 * If the copy answers a query within this time for a number of consecutive runs, the query is considered fast again:
 * the machine may have been busy before.
 */
const SHORT_MS = LONG_MS / 2;
const SHORT_RUNS = 10;
/** A query with a result of this many bytes counts as slow: copying them takes about that long, and cannot be interrupted. */
const LONG_RESULT_LENGTH = 8 * 1024 * 1024;
/** The time limit of a slow query when there is no memory for a copy, in milliseconds: well below the election timeout. */
const WITHOUT_MEMORY_MS = 250;
/** A copy loads the files of the member. If it fails like this, another one would too, while the member's own state is fine. */
const CODES_WITHOUT_COPY: readonly string[] = [
  'COPY_DIFFERS',
  'DAMAGED_RECORDING',
  'INVALID_CATALOG',
  'INVALID_RECORDING_LOG',
  'INVALID_SNAPSHOT',
];
/** The time after which an idle copy is closed, to free its memory. */
const IDLE_NS = 600_000_000_000;

/** The maximum number of queries waiting for the copy. */
const MAX_WAITING = 1000;
/** The maximum total length of their inputs and messages, in bytes. */
const MAX_WAITING_LENGTH = 16 * 1024 * 1024;
/** The number of answers that are stored for clients that resend a query, because its answer is still on the way or was lost. */
const MAX_KEPT = 100;

/** A question to the copy: a query, and its log entry. */
export interface CopyQuestion {
  readonly question: Question;
  readonly entry: LogEntry;
}

interface Waiting extends CopyQuestion {
  /** The session that receives the answer. If a client has lost its session, it repeats the query in the next one. */
  sessionId: number;
  readonly length: number;
  readonly origin: Origin;
}

/** `trace` is that of a watched query, when the copy has just answered it. */
type Send = (sessionId: number, question: Question, outcome: Uint8Array, trace?: QueryTrace) => void;

type QuestionId = Pick<Question, 'caller' | 'sequence'>;

interface Answered {
  readonly question: QuestionId;
  readonly outcome: Uint8Array;
}

/** Statistics about the run time of a query. */
interface Experience {
  /** The time after which the next run is interrupted, in milliseconds. */
  limitMs: number;
  runs: number;
  isLong: boolean;
  /** Whether any run in the thread of the member was short. */
  wasEverShort?: boolean;
}

/**
 * Delegates slow queries to a copy of the service in another thread, so that they do not block the service. The copy is
 * created for the first of them. Fast queries run directly.
 *
 * The copy stays before the log entry of the oldest waiting query, so that a query sees the same state wherever it runs. When
 * its origin is outdated, later queries get a new one, whose copy starts after the earlier queries are answered.
 */
export class SlowQueries {
  /** Called for each query that was passed to the copy, with its time there if the copy has answered it. */
  onSettled: ((name: string, outcome: Uint8Array, elapsedMs: number | undefined) => void) | undefined;
  /** Called when waiting queries are discarded. */
  onDiscarded: (() => void) | undefined;
  #service: AnyService;
  readonly #copies: Pick<Copies, 'choose'>;
  readonly #clock: Clock;
  readonly #report: ErrorHandler;
  readonly #send: Send;
  readonly #limit: QueryLimit;
  readonly #overruns: Overruns;
  #timeouts: RepeatedTimeouts;
  readonly #runWithin: (limitMs: number, task: () => void) => boolean;
  readonly #experience = new Map<string, Experience>();
  /** The queries waiting for the copy, in the order in which it answers them. */
  #waiting: Waiting[] = [];
  #answered: Answered[] = [];
  /** The origins of the copy and of the waiting queries, oldest first. The copy has the first. */
  #origins: Origin[] = [];
  #copy: Copy | undefined;
  /** The time at which the copy started to answer the first query; undefined while it is still reading the log. */
  #sinceNs: number | undefined;
  #idleSinceNs = 0;
  /** Whether a copy has computed another state than the member, as the next one would. */
  #doCopiesDiffer = false;

  /** @param send sends an outcome to a client */
  constructor(
    service: AnyService,
    thread: Pick<ServiceThread, 'runWithin'>,
    copies: Pick<Copies, 'choose'>,
    clock: Clock,
    report: ErrorHandler,
    send: Send,
    limit: QueryLimit,
  ) {
    this.#limit = limit;
    this.#overruns = new Overruns(clock);
    this.#timeouts = new RepeatedTimeouts(clock);
    this.#service = service;
    this.#copies = copies;
    this.#clock = clock;
    this.#report = report;
    this.#send = send;
    // Declared to the determinism guard as one part, because the guard would not notice the interruption.
    this.#runWithin = guardedPart('a query', (limitMs, task) => thread.runWithin(limitMs, task));
  }

  /** Continues with the code that is now in use, whose queries must earn trust again. */
  use(service: AnyService): void {
    if (service !== this.#service) {
      this.#service = service;
      this.#experience.clear();
      this.#timeouts = new RepeatedTimeouts(this.#clock);
    }
  }

  /** Runs a query, or delegates it to the copy. Returns whether it was run. */
  run(question: Question, entry: LogEntry, sessionId: number, run: () => void): boolean {
    const asked = this.#waiting.find((each) => isSame(each.question, question));
    if (asked !== undefined) {
      asked.sessionId = sessionId;
      return false;
    }
    const answered = this.#answered.find((each) => isSame(each.question, question));
    if (answered !== undefined) {
      this.#send(sessionId, question, answered.outcome);
      return false;
    }
    const experience = this.#experienceWith(question.name);
    const { isLong } = experience;
    if (!isLong && this.#runWatched(experience, run)) {
      return true;
    }
    if (this.#doCopiesDiffer) {
      return this.#runWithoutCopy(question, sessionId, run);
    }
    // A query may be slow for one input only. The others must not wait behind that one.
    const refusal = this.#refusalOf(question);
    if (isLong && (this.#waiting.length > 0 || refusal !== undefined) && this.attempt(question, run)) {
      return true;
    }
    if (refusal !== undefined) {
      this.#refuse(question, sessionId, refusal);
      return false;
    }
    const origin = this.#originFor(entry);
    if (typeof origin === 'string') {
      return this.#runWithoutCopy(question, sessionId, run, origin);
    }
    const length = roughLength(question.input) + (question.batch?.payload?.length ?? 0);
    const waitingLength = this.#waiting.reduce((sum, each) => sum + each.length, 0);
    if (this.#waiting.length < MAX_WAITING && waitingLength < MAX_WAITING_LENGTH) {
      unguarded(() => this.#ask({ question: detached(question), entry, sessionId, length, origin }));
    } else {
      const text = `${this.#waiting.length} queries of ${waitingLength} bytes are waiting, and the limits for slow queries are ${MAX_WAITING} and ${MAX_WAITING_LENGTH} bytes; ask again later`;
      this.#send(sessionId, question, failureOf('QUERY_FAILED', text));
    }
    return false;
  }

  /** Gives a query that counts as slow a short time in this thread. Returns whether it has completed. */
  attempt(question: Question, run: () => void): boolean {
    return this.#overruns.attempt(question, LONG_MS, () => this.#runWithin(LONG_MS, run));
  }

  /** Called with the length of each result that is sent in pieces. */
  noteResult(name: string, length: number): void {
    if (length >= LONG_RESULT_LENGTH) {
      Object.assign(this.#experienceWith(name), { isLong: true, runs: 0 });
    }
  }

  get isAtRest(): boolean {
    return this.#origins.length === 0;
  }

  /** Sends available answers. Call this in every duty cycle. Returns the number of answers sent. */
  poll(nowNs: number, logPosition: number): number {
    this.#dropUnusedOrigins();
    const copy = this.#copy;
    if (copy === undefined) {
      return 0;
    }
    copy.position = (this.#waiting[0]?.entry.position ?? logPosition) - 1;
    const message = copy.take();
    if (message === undefined) {
      this.#checkTime(nowNs);
      return 0;
    }
    switch (message.kind) {
      case 'begins':
        this.#sinceNs = nowNs;
        break;
      case 'answer':
        message.errors.forEach(this.#report);
        this.#noteSlowRun(this.#settle(message.answer as Uint8Array, message.elapsedMs).name, message.elapsedMs);
        this.#idleSinceNs = nowNs;
        break;
      default:
        this.#onFailure(message.errors[0]!);
    }
    return 1;
  }

  /** Discards all pending queries when another member leads or this one closes: clients send them again. */
  clear(): void {
    if (this.#waiting.length > 0) {
      this.onDiscarded?.();
    }
    this.#waiting = [];
    this.#answered = [];
    this.#close();
  }

  #experienceWith(name: string): Experience {
    let experience = this.#experience.get(name);
    if (experience === undefined) {
      experience = { limitMs: FIRST_LONG_MS, runs: 0, isLong: false };
      this.#experience.set(name, experience);
    }
    return experience;
  }

  /** Returns false if the query was interrupted. */
  #runWatched(experience: Experience, run: () => void): boolean {
    let elapsedNs = 0;
    // Supervision starts and joins a thread, which can take long on a busy machine, so only the query itself is timed.
    const timed = () => {
      const startNs = this.#clock.nanoTime();
      try {
        run();
      } finally {
        elapsedNs = this.#clock.nanoTime() - startNs;
      }
    };
    let hasReturned = true;
    try {
      if (experience.runs < WATCHED_RUNS) {
        // A query that was fast before gets a second attempt, because the thread may have been descheduled.
        hasReturned =
          this.#runWithin(experience.limitMs, timed) ||
          (experience.wasEverShort === true && this.#runWithin(LONG_MS, timed));
      } else {
        hasReturned = this.#limit.within(TRUSTED_MS, timed) || this.#runWithin(LONG_MS, timed);
      }
    } finally {
      // After a long run that has returned, the next ones are watched again: the machine may have been busy.
      const wasShort = hasReturned && elapsedNs <= LONG_MS * 1e6;
      experience.wasEverShort ||= wasShort;
      experience.runs = wasShort ? Math.min(experience.runs + 1, WATCHED_RUNS) : 0;
      experience.isLong = !hasReturned;
      experience.limitMs = LONG_MS;
    }
    return hasReturned;
  }

  /** Returns why there is no memory for a copy, if there is no origin to fall back on. */
  #originFor(entry: LogEntry): Origin | string {
    const latest = this.#origins.at(-1);
    const chosen = latest?.isOutdated === false ? latest : this.#copies.choose(entry);
    if (typeof chosen === 'string' || chosen === latest) {
      return latest ?? chosen;
    }
    this.#origins.push(chosen);
    return chosen;
  }

  /** Keeps the origins of waiting queries, and that of an idle copy until it is outdated. */
  #dropUnusedOrigins(): void {
    const first = this.#origins[0];
    const needed = this.#waiting[0]?.origin;
    const isIdle = needed === undefined && this.#origins.length === 1 && this.#copy !== undefined;
    if (first !== undefined && first !== needed && !(isIdle && !first.isOutdated)) {
      this.#startAgain();
    }
  }

  /** Runs a slow query in the thread of the member, where all other calls wait for it. Returns false if it was refused. */
  #runWithoutCopy(question: Question, sessionId: number, run: () => void, lackOfMemory?: string): boolean {
    const { queryTimeoutMs } = this.#service.limits;
    const limitMs = this.#doCopiesDiffer ? this.#limit.maxMs() : Math.min(queryTimeoutMs, WITHOUT_MEMORY_MS);
    const startNs = this.#clock.nanoTime();
    const reason = this.#limit.tryRun(question, limitMs, run);
    if (reason === undefined) {
      this.#noteSlowRun(question.name, (this.#clock.nanoTime() - startNs) / 1e6);
      return true;
    }
    const error = this.#doCopiesDiffer
      ? new AeronError(
          'QUERY_TIMEOUT',
          `query '${question.name}' of service '${this.#service.name}' cannot run in a copy, and ${reason}; ask for less, or ` +
            'fix the cause of COPY_DIFFERS, or the damaged file, in the error log of the leader',
        )
      : limitMs === queryTimeoutMs
        ? this.#timeoutOf(question)
        : new AeronError(
            'MEMORY_FULL',
            `query '${question.name}' of service '${this.#service.name}' takes more than ${limitMs} ms, and the leader has no memory ` +
              `for the copy of the state that answers slow queries: ${lackOfMemory}. Ask for less, or give the members more memory`,
          );
    this.#report(error);
    this.#refuse(question, sessionId, failureOf(error.code, error.message));
    return false;
  }

  #refusalOf(question: Question): Uint8Array | undefined {
    const text = this.#timeouts.refusal(callerKey(question), question.name);
    return text === undefined ? undefined : failureOf('QUERY_TIMEOUT', text);
  }

  #refuse(question: Question, sessionId: number, outcome: Uint8Array): void {
    this.#send(sessionId, question, outcome);
    this.onSettled?.(question.name, outcome, undefined);
  }

  #timeoutOf({ name }: Question): AeronError {
    return new AeronError(
      'QUERY_TIMEOUT',
      `query '${name}' of service '${this.#service.name}' had no result after ${this.#service.limits.queryTimeoutMs} ms, and was ended: check it for an endless loop, ask for less, ` +
        'or raise limits.queryTimeoutMs of the service',
    );
  }

  #ask(waiting: Waiting): void {
    if (waiting.origin === this.#origins[0]) {
      this.#copy ??= waiting.origin.open(); // First: if this fails, nothing may be left waiting.
    }
    this.#waiting.push(waiting);
    this.#pass(waiting);
  }

  #pass({ question, entry, origin }: Waiting): void {
    const asked: CopyQuestion = { question, entry };
    if (origin === this.#origins[0]) {
      this.#copy!.ask({ position: entry.position - 1, question: asked });
    }
  }

  /** Removes the first waiting query, and stores its answer. */
  #settle(answer: Uint8Array, elapsedMs?: number): Question {
    const { question, sessionId } = this.#waiting.shift()!;
    const trace = question.watchId === undefined || elapsedMs === undefined ? undefined : new QueryTrace();
    const outcome = trace?.unpack(answer) ?? answer;
    // `LongResults` keeps longer ones, within its limits.
    if (outcome.length <= MAX_WHOLE_LENGTH) {
      this.#answered.push({ question: { caller: question.caller, sequence: question.sequence }, outcome });
    }
    if (this.#answered.length > MAX_KEPT) {
      this.#answered.shift();
    }
    this.#sinceNs = undefined;
    this.#send(sessionId, question, outcome, trace);
    this.onSettled?.(question.name, outcome, elapsedMs);
    return question;
  }

  #noteSlowRun(name: string, elapsedMs: number): void {
    const experience = this.#experienceWith(name);
    experience.runs = elapsedMs <= SHORT_MS ? experience.runs + 1 : 0;
    if (experience.runs >= SHORT_RUNS) {
      experience.isLong = false;
      experience.runs = 0;
    }
  }

  /** Cancels a query that exceeds its time limit, and closes an idle copy. */
  #checkTime(nowNs: number): void {
    if (this.#waiting.length === 0) {
      if (nowNs - this.#idleSinceNs >= IDLE_NS) {
        this.#close();
      }
      return;
    }
    const { queryTimeoutMs } = this.#service.limits;
    if (this.#sinceNs !== undefined && nowNs - this.#sinceNs >= queryTimeoutMs * 1e6) {
      const error = this.#timeoutOf(this.#waiting[0]!.question);
      this.#report(error);
      this.#timeouts.add(callerKey(this.#settle(failureOf(error.code, error.message))), queryTimeoutMs);
      this.#startAgain();
    }
  }

  #onFailure(cause: AeronError<string>): void {
    if (CODES_WITHOUT_COPY.includes(cause.code)) {
      this.#doCopiesDiffer = true;
      this.#report(cause);
      this.clear();
      return;
    }
    const text = `the queries of service '${this.#service.name}' that take long cannot be answered now: ${cause.message}`;
    this.#report(new AeronError('QUERY_FAILED', text, { cause }));
    while (this.#waiting.length > 0) {
      this.#settle(failureOf('QUERY_FAILED', text));
    }
    this.#close();
  }

  /** Replaces the copy by one for the first waiting query, if there is any. */
  #startAgain(): void {
    this.#closeCopy();
    for (const waiting of this.#waiting.splice(0)) {
      const refusal = this.#refusalOf(waiting.question);
      if (refusal === undefined) {
        this.#waiting.push(waiting);
      } else {
        this.#refuse(waiting.question, waiting.sessionId, refusal);
      }
    }
    this.#releaseOrigins();
    this.#copy = this.#origins[0]?.open();
    for (const waiting of this.#waiting) {
      this.#pass(waiting);
    }
  }

  /** Call it while no query waits. */
  #close(): void {
    this.#closeCopy();
    this.#releaseOrigins();
  }

  #releaseOrigins(): void {
    const used = new Set(this.#waiting.map(({ origin }) => origin));
    for (const origin of this.#origins.filter((each) => !used.has(each))) {
      origin.release();
    }
    this.#origins = [...used];
  }

  #closeCopy(): void {
    this.#copy?.close();
    this.#copy = undefined;
    this.#sinceNs = undefined;
  }
}

/** Copies what a question borrows from the log buffer, and drops the decoded calls of its batch. */
function detached(question: Question): Question {
  if (question.batch === undefined) {
    return question;
  }
  const { clientId, firstSequence, acknowledged, after, payload } = question.batch;
  return {
    ...question,
    batch: { clientId, firstSequence, acknowledged, after, payload: payload && new Uint8Array(payload) },
  };
}

export function isSame(a: QuestionId, b: QuestionId): boolean {
  return a.sequence === b.sequence && a.caller.clientId === b.caller.clientId;
}
