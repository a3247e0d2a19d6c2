import assert from 'node:assert/strict';
import { durationMs, Rejection } from '../../../src/kit/definition/mod.ts';
import { roughLength } from '../../../src/kit/encoding/mod.ts';
import {
  type Job,
  type Message,
  type Notebook,
  newNotebook,
  type Release,
  summaryOf,
  type TopicName,
  work,
} from './notebook.ts';

interface Timer {
  readonly job: Job;
  readonly key: string | undefined;
  readonly deadlineMs: number;
  readonly intervalMs: number | undefined;
  /** Timers with the same deadline run in the order in which they were set. */
  readonly order: number;
  /** If it has failed: the time of its next run. */
  readonly retryMs?: number;
}

interface Data {
  readonly state: Notebook;
  timers: readonly Timer[];
  /** Every message that was ever published. */
  topics: Readonly<Record<TopicName, readonly Message[]>>;
}

export type Outcome =
  { readonly result: ReturnType<typeof work> } | { readonly code: string; readonly details?: unknown };

/** A run of a handler on a member. */
export interface Run {
  /** The position in the log, and the index among the runs there. */
  readonly place: readonly [number, number];
  readonly kind: 'command' | 'timer';
  readonly job: Job;
  readonly nowMs: number;
  readonly release: Release;
  /** The state before it. */
  readonly version: number;
  readonly summary: string;
}

/**
 * The service as its documentation describes it, on plain data, and with none of the code that members run. It learns the order of
 * commands from the member that is furthest ahead, and checks that each other member does the same.
 */
export class Model {
  readonly outcomes = new Map<string, Outcome>();
  /** The summaries that the state has had, with the version of the state at their beginning. */
  readonly summaries = new Set([summaryOf(newNotebook())]);
  /** Set once the memory has been full. Only the members know when exactly they refuse data for that. */
  mayLackMemory = false;
  readonly #visit: (what: string) => void;
  readonly #runs = new Map<string, string>();
  /** By connection: the number of its last command. */
  readonly #lastNumbers = new Map<string, number>();
  #data: Data = { state: newNotebook(), timers: [], topics: { news: [], ticks: [] } };
  #last: { readonly run: Run; readonly before: Data } | undefined;
  /** The timer of the last run, as it was due. */
  #due: Timer | undefined;
  /** Whether the running handler is that of `#last`, and not one on a member that is behind. */
  #isAhead = false;
  #order = 0;

  constructor(visit: (what: string) => void) {
    this.#visit = visit;
  }

  get data(): Readonly<Data> {
    return this.#data;
  }

  /** The cluster time of the last run. */
  get nowMs(): number {
    return this.#last?.run.nowMs ?? 0;
  }

  /** @throws AssertionError when a member must not run this */
  onRun(run: Run): void {
    const { place, kind, job, release } = run;
    const text = `${kind} ${job.id} at ${run.nowMs} on ${run.summary}`;
    const last = this.#last?.run;
    this.#isAhead = last === undefined || (place[0] - last.place[0] || place[1] - last.place[1]) > 0;
    if (!this.#isAhead) {
      assert.equal(text, this.#runs.get(place.join()), `members differ at ${place}`);
      return;
    }
    this.#runs.set(place.join(), text);
    // A handler that found no room runs again when the state has been measured.
    const isAgain = run.version !== this.#data.state.version && last?.place[0] === place[0] && last.job.id === job.id;
    if (isAgain) {
      this.#undo('STATE_TOO_LARGE');
    }
    this.upgradeTo(release);
    assert.equal(run.summary, summaryOf(this.#data.state), `the state before ${kind} ${job.id}`);
    if (!isAgain) {
      kind === 'timer' ? this.#takeTimer(run) : this.#takeCommand(run);
    }
    if (kind === 'command' && last?.kind === 'timer' && last.place[0] === place[0]) {
      this.#visit('timer: before a command');
    }
    this.#last = { run, before: this.#data };
    const outcome = this.#apply(run);
    this.#note(run, outcome);
    this.summaries.add(summaryOf(this.#data.state));
  }

  /** Called when a member has found no room for the changes of its run. Only the members know when exactly they are full. */
  onRefused(code: string): void {
    if (this.#isAhead) {
      this.#undo(code);
      this.#note(this.#last!.run, { code });
    }
  }

  upgradeTo({ version }: Release): void {
    assert(version > this.#data.state.upgrades, `version ${version} runs after a later one`);
    // A query may have seen a version in which no command has run.
    for (let { upgrades } = this.#data.state; upgrades < version; upgrades++) {
      this.#data = { ...this.#data, state: { ...this.#data.state, upgrades } };
      this.summaries.add(summaryOf(this.#data.state));
    }
  }

  #note({ kind, job, nowMs }: Run, outcome: Outcome): void {
    const code = 'code' in outcome ? outcome.code : undefined;
    this.#visit(`outcome: ${code ?? kind}`);
    this.outcomes.set(job.id, outcome);
    if (kind === 'timer' && code !== undefined && code !== 'NO') {
      this.#visit(`timer: waits at ${code}`);
      const others = this.#data.timers.filter((timer) => timer.job.id !== job.id);
      const { deadlineMs, intervalMs = Infinity } = this.#due!;
      const backOffMs = Math.min(300_000, Math.max(1000, Math.floor((nowMs - deadlineMs) / 2)));
      const retryMs = nowMs + Math.min(backOffMs, intervalMs - ((nowMs - deadlineMs) % intervalMs));
      this.#data = { ...this.#data, timers: [...others, { ...this.#due!, retryMs }] };
    }
  }

  #undo(code: string): void {
    const { run, before } = this.#last!;
    const isMemory = code === 'MEMORY_FULL';
    assert(
      isMemory ? this.mayLackMemory : run.release.limits.maxStateLength < 1e6,
      `${run.job.id} was refused with ${code}, although there is no such limit`,
    );
    assert(
      run.job.steps.some(({ what }) => !['erase', 'cancel', 'splice', 'unmark'].includes(what)) ||
        roughLength(this.#data.state) > roughLength(before.state) ||
        (isMemory && run.job.length > 1000),
      `${run.job.id} was refused, although it only removes data`,
    );
    this.#data = before;
  }

  #takeCommand({ job: { id }, nowMs }: Run): void {
    const overdue = this.#data.timers.find(({ deadlineMs, retryMs }) => retryMs === undefined && deadlineMs < nowMs);
    assert(overdue === undefined, `command ${id} at ${nowMs} overtakes ${overdue?.job.id} of ${overdue?.deadlineMs}`);
    const [connection, number] = id.split('#') as [string, string];
    const last = this.#lastNumbers.get(connection) ?? 0;
    assert(Number(number) > last, `command ${id} is applied after #${last} of its client`);
    this.#lastNumbers.set(connection, Number(number));
  }

  #takeTimer({ job, nowMs }: Run): void {
    const all = this.#data.timers.toSorted((a, b) => a.deadlineMs - b.deadlineMs || a.order - b.order);
    // One that has failed is out of the order.
    this.#due =
      all.find((each) => each.retryMs !== undefined && each.job.id === job.id) ??
      all.find(({ retryMs }) => retryMs === undefined);
    assert.deepEqual(job, this.#due?.job, 'the timer that expires next');
    const { retryMs, ...timer } = this.#due!;
    const timers = all.filter((each) => each !== this.#due);
    if (retryMs !== undefined) {
      assert(retryMs <= nowMs, `timer ${job.id} is retried at ${nowMs}, before ${retryMs}`);
      this.#visit('timer: retried');
    }
    let { deadlineMs, intervalMs } = timer;
    assert(deadlineMs <= nowMs, `timer ${job.id} runs at ${nowMs}, before its deadline ${deadlineMs}`);
    while (intervalMs !== undefined && deadlineMs <= nowMs) {
      deadlineMs += intervalMs;
    }
    this.#data = { ...this.#data, timers: intervalMs === undefined ? timers : [...timers, { ...timer, deadlineMs }] };
  }

  #apply({ job, nowMs, release: { limits } }: Run): Outcome {
    const data = { ...this.#data, state: structuredClone(this.#data.state) };
    const cancel = (key: string | undefined) => {
      const { length } = data.timers;
      data.timers = data.timers.filter((timer) => key === undefined || timer.key !== key);
      return data.timers.length < length;
    };
    const set = (deadlineMs: number, payload: unknown, key: string | undefined, intervalMs?: number) => {
      need(cancel(key) || data.timers.length < limits.maxTimers, 'TOO_MANY_TIMERS');
      data.timers = [...data.timers, { job: payload as Job, key, deadlineMs, intervalMs, order: this.#order++ }];
    };
    try {
      const result = work(data.state, job, {
        now: nowMs,
        cancel,
        after: (delay, _name, payload, options) => set(nowMs + durationMs(delay), payload, options?.key),
        at: (time, _name, payload, options) => set(Number(time), payload, options?.key),
        every: (interval, _name, payload, options) =>
          set(nowMs + durationMs(interval), payload, options?.key, durationMs(interval)),
        publish: (topic, message) => {
          const messages = data.topics[topic as TopicName];
          const used = Object.values(data.topics).filter(({ length }) => length > 0);
          need(messages.length > 0 || used.length < limits.maxTopics, 'TOO_MANY_TOPICS');
          data.topics = { ...data.topics, [topic]: [...messages, message] };
        },
      });
      need(job.length < limits.maxResultLength, 'RESULT_TOO_LONG');
      this.#data = data;
      return { result };
    } catch (error) {
      return Rejection.is(error) ? { code: error.code, details: error.details } : { code: 'HANDLER_FAILED' };
    }
  }
}

function need(condition: boolean, code: string): void {
  if (!condition) {
    throw new Rejection(code);
  }
}
