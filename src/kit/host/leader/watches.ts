import {
  encode,
  MAX_WATCH_IDS,
  MAX_WATCHES,
  WATCH_HEARTBEAT_MS,
  WATCH_LATER,
  WATCH_REFRESH_MS,
  withElement,
} from '../../encoding/mod.ts';
import { Fields, ReadIndex, type Reads, type TrackedState } from '../../state/mod.ts';
import type { Question } from '../machine/answers.ts';
import { failureOf, isResult } from '../machine/outcome-encoding.ts';
import { keyOfInput, QueryTrace, topicField } from '../machine/query-trace.ts';
import { isSame } from './slow-queries.ts';
import { WatchBudget } from './watch-budget.ts';

const MAX_TOTAL_WATCHES = 2 * MAX_WATCHES;
/** A session may have this many watches even if others have reached the total. */
const RESERVED_WATCHES = 32;
/** The maximum total length of shared results and their inputs, in bytes. Further ones are not shared. */
const MAX_SHARED_LENGTH = 32 * 1024 * 1024;
/** How long a watch waits while the copy runs another one of the same query. */
const COPY_WAIT_MS = 50;
/** The most that a run without a result is charged, so that an endless one does not pause the other watches of its query. */
const MAX_FAILURE_NS = 100e6;
const RESEND_NS = 10e6;
/** The time that one `poll` may spend on stale watches. */
const POLL_NS = 500_000;

/** A session with watches. */
interface Watcher {
  readonly sessionId: number;
  readonly watches: Map<number, Watch>;
  /** The ids for the next `StaleWatches`. */
  readonly stale: Set<number>;
  sentCount: number;
  notBeforeNs: number;
}

interface Watch {
  readonly id: number;
  readonly watcher: Watcher;
  /** The runs of its rule and its handler; none while it is stale. */
  runs: Run[];
}

/** A run of a rule or a handler, with the watches that depend on it. */
interface Run {
  readonly watches: Set<Watch>;
  shared: Shared | undefined;
}

interface Shared {
  readonly key: string;
  readonly input: string;
  readonly outcome: Uint8Array;
  /** The only cluster time for which the result is valid, if it depends on the time. */
  readonly nowMs: number | undefined;
}

/** A query that is being run, possibly by the copy. */
interface Running {
  readonly question: Question;
  readonly key: string;
  readonly nowMs: number;
  readonly changed: Fields;
  watch: Watch;
}

/**
 * The live queries of clients, on the leader: see `watch-protocol.ts`. They are not replicated, because clients repeat all of
 * them after a failover. A commit only marks runs as stale, and `poll` does the rest.
 */
export class Watches {
  readonly #nowNs: () => number;
  readonly #send: (sessionId: number, number: number, ids: readonly number[]) => boolean;
  readonly #watchers = new Map<number, Watcher>();
  readonly #stale = new Set<Run>();
  readonly #index = new ReadIndex<Run>((run) => this.#stale.add(run));
  readonly #shared = new Map<string, Run>();
  /** The one watch of each query that the copy is running. */
  readonly #delegated = new Map<string, Running>();
  /** The sessions for which a `StaleWatches` is due. */
  readonly #due = new Set<Watcher>();
  readonly #budget = new WatchBudget();
  #state: TrackedState<unknown> | undefined;
  #count = 0;
  #sharedLength = 0;
  #heartbeatNs = 0;

  /** @param send sends a `StaleWatches`, and returns false under back pressure */
  constructor(nowNs: () => number, send: (sessionId: number, number: number, ids: readonly number[]) => boolean) {
    this.#nowNs = nowNs;
    this.#send = send;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Another state, as after a deploy, makes all watches stale. Pass undefined when this member stops leading. */
  use(state: TrackedState<unknown> | undefined): void {
    if (state === this.#state) {
      return;
    }
    this.#state?.reportCommits(undefined);
    this.#state = state;
    this.#delegated.clear();
    this.#index.recorders.clear();
    for (const { watches } of this.#watchers.values()) {
      for (const watch of watches.values()) {
        this.#invalidate(watch);
      }
    }
  }

  /**
   * Returns the outcome of a watched query; undefined if `SlowQueries` sends it.
   * @param run runs the query, which may be delegated to the copy if it is supervised
   * @param attempt runs it for a short time, while the copy is busy with another watch of the same query
   */
  answer(
    state: TrackedState<unknown>,
    question: Question,
    sessionId: number,
    nowMs: number,
    run: (isSupervised: boolean) => Uint8Array | undefined,
    attempt?: () => Uint8Array | undefined,
  ): Uint8Array | undefined {
    this.use(state);
    const { name } = question;
    const watch = this.#open(sessionId, question.watchId!);
    if (watch === undefined) {
      return TOO_MANY_WATCHES;
    }
    const startNs = this.#nowNs();
    const delegated = this.#delegated.get(name);
    const repeated = delegated !== undefined && isSame(delegated.question, question) ? delegated : undefined;
    const key = `${name.length} ${name}${keyOfInput(question.input)}`;
    const known = repeated === undefined ? this.#known(key, nowMs) : undefined;
    const waitMs = this.#budget.waitMs(name, sessionId, startNs);
    if (waitMs > 0 && repeated === undefined) {
      return encode([WATCH_LATER, waitMs]);
    }
    const running = repeated ?? { question, key, nowMs, changed: new Fields(), watch };
    running.watch = watch;
    const isCopyBusy = delegated !== undefined && repeated === undefined && known === undefined;
    if (known === undefined && !isCopyBusy) {
      // Before the run, because `settle` may be called during it.
      this.#delegated.set(name, running);
      this.#index.recorders.add(running.changed);
    }
    const trace = new QueryTrace(known?.shared?.input);
    let outcome = trace.during(state, () => (isCopyBusy ? attempt?.() : run(known === undefined)));
    if (outcome !== undefined) {
      this.#finish(running);
      outcome = this.#register(running, trace, outcome, trace.isSkipped ? known : undefined);
    }
    state.reportCommits(this.#index);
    const endNs = this.#nowNs();
    const hasResult = outcome !== undefined && isResult(outcome);
    this.#budget.charge(name, sessionId, startNs, hasResult ? endNs : Math.min(endNs, startNs + MAX_FAILURE_NS));
    return outcome ?? (isCopyBusy ? encode([WATCH_LATER, COPY_WAIT_MS]) : undefined);
  }

  /** Returns the outcome to send for a watched query that `SlowQueries` has answered. */
  settle(question: Question, outcome: Uint8Array, trace?: QueryTrace): Uint8Array {
    const running = this.#delegated.get(question.name);
    if (running !== undefined && isSame(running.question, question)) {
      this.#finish(running);
      const { watch, changed } = running;
      // Each message has its own `caller`. If `running` began with a resent query, it has missed earlier changes.
      const isComplete = running.question.caller === question.caller;
      if (trace !== undefined && isComplete && watch.watcher.watches.get(watch.id) === watch) {
        if (!changed.overlaps(trace.reads.fields)) {
          return this.#register(running, trace, outcome, undefined);
        }
        this.#invalidate(watch);
      }
    }
    return withElement(outcome, WATCH_REFRESH_MS);
  }

  onPublished(published: Iterable<readonly [topic: string, number: number]>): void {
    for (const [topic] of published) {
      this.#index.touch(topicField(topic));
    }
  }

  unwatch(sessionId: number, ids: Iterable<number>): void {
    const watcher = this.#watchers.get(sessionId);
    for (const id of ids) {
      const watch = watcher?.watches.get(id);
      if (watch !== undefined) {
        this.#link(watch, []);
        watch.watcher.watches.delete(id);
        watch.watcher.stale.delete(id);
        this.#count--;
      }
    }
    if (this.isEmpty) {
      this.use(undefined);
    }
  }

  leave(sessionId: number): void {
    const watcher = this.#watchers.get(sessionId);
    if (watcher !== undefined) {
      this.unwatch(sessionId, watcher.watches.keys());
      this.#watchers.delete(sessionId);
      this.#due.delete(watcher);
      for (const running of this.#delegated.values()) {
        if (running.watch.watcher === watcher) {
          this.#finish(running);
        }
      }
    }
  }

  /** Tells clients about their stale watches. Returns the amount of work done. */
  poll(nowNs: number): number {
    if (nowNs >= this.#heartbeatNs) {
      this.#heartbeatNs = nowNs + WATCH_HEARTBEAT_MS * 1e6;
      for (const watcher of this.#watchers.values()) {
        if (watcher.watches.size > 0) {
          this.#due.add(watcher);
        }
      }
    }
    return (this.#stale.size > 0 ? this.#collect() : 0) + (this.#due.size > 0 ? this.#notify(nowNs) : 0);
  }

  get isAtRest(): boolean {
    return this.#stale.size === 0 && this.#due.size === 0;
  }

  #collect(): number {
    const deadlineNs = this.#nowNs() + POLL_NS;
    for (const { watches } of this.#stale) {
      for (const watch of watches) {
        this.#invalidate(watch);
        if (this.#nowNs() > deadlineNs) {
          return 1;
        }
      }
    }
    return 1;
  }

  #notify(nowNs: number): number {
    let sentCount = 0;
    for (const watcher of this.#due) {
      if (nowNs < watcher.notBeforeNs) {
        continue;
      }
      const ids: number[] = [];
      for (const id of watcher.stale) {
        if (ids.push(id) === MAX_WATCH_IDS) {
          break;
        }
      }
      if (!this.#send(watcher.sessionId, watcher.sentCount + 1, ids)) {
        watcher.notBeforeNs = nowNs + RESEND_NS;
        continue;
      }
      watcher.sentCount++;
      sentCount++;
      for (const id of ids) {
        watcher.stale.delete(id);
      }
      if (watcher.stale.size === 0) {
        this.#due.delete(watcher);
      }
    }
    return sentCount;
  }

  /** Returns undefined if there is no room for another watch. */
  #open(sessionId: number, id: number): Watch | undefined {
    let watcher = this.#watchers.get(sessionId);
    if (watcher === undefined) {
      watcher = { sessionId, watches: new Map(), stale: new Set(), sentCount: 0, notBeforeNs: 0 };
      this.#watchers.set(sessionId, watcher);
    }
    const { watches } = watcher;
    if (!watches.has(id) && watches.size < (this.#count < MAX_TOTAL_WATCHES ? MAX_WATCHES : RESERVED_WATCHES)) {
      watches.set(id, { id, watcher, runs: [] });
      this.#count++;
    }
    return watches.get(id);
  }

  #known(key: string, nowMs: number): Run | undefined {
    const run = this.#shared.get(key);
    return run !== undefined && !this.#stale.has(run) && (run.shared?.nowMs ?? nowMs) === nowMs ? run : undefined;
  }

  #finish(running: Running): void {
    if (this.#index.recorders.delete(running.changed)) {
      this.#delegated.delete(running.question.name);
    }
  }

  /** Makes a watch depend on what its query has read, and returns the outcome for its client. */
  #register({ watch, key, nowMs }: Running, trace: QueryTrace, own: Uint8Array, known: Run | undefined): Uint8Array {
    // If the query was resent, the client may use the first answer. So it must still learn that that one is stale.
    if (watch.runs.some((run) => this.#stale.has(run))) {
      this.#invalidate(watch);
    }
    if (!isResult(own)) {
      return withElement(own, 0);
    }
    const run = known ?? this.#add(trace.reads);
    this.#link(watch, trace.ruleReads.count > 0 ? [run, this.#add(trace.ruleReads)] : [run]);
    if (known === undefined && trace.sharedInput !== undefined && this.#sharedLength < MAX_SHARED_LENGTH) {
      run.shared = { key, input: trace.sharedInput, outcome: own, nowMs: trace.readsTime ? nowMs : undefined };
      this.#shared.set(key, run);
      this.#sharedLength += lengthOf(run.shared);
    }
    const readsTime = trace.readsTime || run.shared?.nowMs !== undefined;
    return withElement(run.shared?.outcome ?? own, readsTime ? WATCH_REFRESH_MS : 0);
  }

  #add(reads: Reads): Run {
    const run: Run = { watches: new Set(), shared: undefined };
    this.#index.add(run, reads);
    return run;
  }

  #invalidate(watch: Watch): void {
    this.#link(watch, []);
    watch.watcher.stale.add(watch.id);
    this.#due.add(watch.watcher);
  }

  /** Replaces the runs of a watch, and forgets those that no watch needs any more. */
  #link(watch: Watch, runs: Run[]): void {
    for (const run of watch.runs) {
      if (!runs.includes(run) && run.watches.delete(watch) && run.watches.size === 0) {
        this.#forget(run);
      }
    }
    for (const run of runs) {
      run.watches.add(watch);
    }
    watch.runs = runs;
  }

  #forget(run: Run): void {
    this.#index.delete(run);
    this.#stale.delete(run);
    if (run.shared !== undefined) {
      this.#sharedLength -= lengthOf(run.shared);
      if (this.#shared.get(run.shared.key) === run) {
        this.#shared.delete(run.shared.key);
      }
    }
  }
}

function lengthOf({ key, input, outcome }: Shared): number {
  return key.length + input.length + outcome.length;
}

const TOO_MANY_WATCHES = failureOf(
  'TOO_MANY_WATCHES',
  `the leader keeps at most ${MAX_WATCHES} watches for one client and ${MAX_TOTAL_WATCHES} in total; end those that are no longer needed`,
);
