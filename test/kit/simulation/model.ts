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
}

interface Data {
  readonly state: Notebook;
  timers: readonly Timer[];
  /** Every message that was ever published. */
  topics: Readonly<Record<TopicName, readonly Message[]>>;
}

export type Outcome =
  | { readonly result: ReturnType<typeof work> }
  | { readonly code: string; readonly details?: unknown };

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
  readonly #visit: (what: string) => void;
  readonly #runs = new Map<string, string>();
  /** By connection: the number of its last command. */
  readonly #lastNumbers = new Map<string, number>();
  #data: Data = { state: newNotebook(), timers: [], topics: { news: [], ticks: [] } };
  #last: { readonly run: Run; readonly before: Data } | undefined;
  #order = 0;

  constructor(visit: (what: string) => void) {
    this.#visit = visit;
  }

  get data(): Readonly<Data> {
    return this.#data;
  }

  /** @throws AssertionError when a member must not run this */
  onRun(run: Run): void {
    const { place, kind, job, release } = run;
    const text = `${kind} ${job.id} at ${run.nowMs} on ${run.summary}`;
    const last = this.#last?.run;
    if (last !== undefined && (place[0] - last.place[0] || place[1] - last.place[1]) <= 0) {
      assert.equal(text, this.#runs.get(place.join()), `members differ at ${place}`);
      return;
    }
    this.#runs.set(place.join(), text);
    // A handler that found no room runs again when the state has been measured.
    const isAgain = this.#wasRefused(run) && last!.place[0] === place[0] && last!.job.id === job.id;
    this.upgradeTo(release);
    assert.equal(run.summary, summaryOf(this.#data.state), `the state before ${kind} ${job.id}`);
    if (!isAgain) {
      kind === 'timer' ? this.#takeTimer(run) : this.#takeCommand(job.id);
    }
    this.#last = { run, before: this.#data };
    const outcome = this.#apply(run);
    this.#visit(`outcome: ${'code' in outcome ? outcome.code : kind}`);
    this.outcomes.set(job.id, outcome);
    this.summaries.add(summaryOf(this.#data.state));
  }

  upgradeTo({ version }: Release): void {
    assert(version > this.#data.state.upgrades, `version ${version} runs after a later one`);
    // A query may have seen a version in which no command has run.
    for (let { upgrades } = this.#data.state; upgrades < version; upgrades++) {
      this.#data = { ...this.#data, state: { ...this.#data.state, upgrades } };
      this.summaries.add(summaryOf(this.#data.state));
    }
  }

  /** Only the members know when exactly the state is full. The next run shows whether they have refused the last one. */
  #wasRefused(next: Run): boolean {
    if (this.#last === undefined || next.version === this.#data.state.version) {
      return false;
    }
    const { run, before } = this.#last;
    assert.equal(next.version, before.state.version, `the version of the state before ${next.job.id}`);
    assert(run.release.limits.maxStateLength < 1e6, `${run.job.id} was refused, although the state has no tight limit`);
    assert(
      run.job.steps.some(({ what }) => !['erase', 'cancel', 'splice', 'unmark'].includes(what)) ||
        roughLength(this.#data.state) > roughLength(before.state),
      `${run.job.id} was refused, although it only removes data`,
    );
    this.#data = before;
    this.outcomes.set(run.job.id, { code: 'STATE_TOO_LARGE' });
    this.#visit('outcome: STATE_TOO_LARGE');
    return true;
  }

  #takeCommand(id: string): void {
    const [connection, number] = id.split('#') as [string, string];
    const last = this.#lastNumbers.get(connection) ?? 0;
    assert(Number(number) > last, `command ${id} is applied after #${last} of its client`);
    this.#lastNumbers.set(connection, Number(number));
  }

  #takeTimer({ job, nowMs }: Run): void {
    const [timer, ...timers] = this.#data.timers.toSorted((a, b) => a.deadlineMs - b.deadlineMs || a.order - b.order);
    assert.deepEqual(job, timer?.job, 'the timer that expires next');
    let { deadlineMs, intervalMs } = timer!;
    assert(deadlineMs <= nowMs, `timer ${job.id} runs at ${nowMs}, before its deadline ${deadlineMs}`);
    while (intervalMs !== undefined && deadlineMs <= nowMs) {
      deadlineMs += intervalMs;
    }
    this.#data = { ...this.#data, timers: intervalMs === undefined ? timers : [...timers, { ...timer!, deadlineMs }] };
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
