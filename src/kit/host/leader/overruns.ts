import type { Clock } from '../../../platform/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import type { Question } from '../machine/answers.ts';
import { keyOfInput } from '../machine/query-trace.ts';

export type Asked = Pick<Question, 'name' | 'input' | 'caller'>;

/** Identifies a query and its end user, or else its client. */
export function callerKey({ name, caller }: Asked): string {
  return `${name}\n${caller.user ? `user ${hashOf(caller.user.id, 0)}` : caller.clientId}`;
}

/** Identifies a query, its caller and its input. */
export function inputKey(asked: Asked): string {
  return `${callerKey(asked)}\n${hashOf(keyOfInput(asked.input), 0)}`;
}

/** A deadline for each key. Few exist at a time, because each follows an overrun and lasts a fixed multiple of it. */
export class Deadlines {
  readonly #clock: Clock;
  readonly #untilNs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  remainingMs(key: string): number {
    const untilNs = this.#untilNs.get(key);
    return untilNs === undefined ? 0 : Math.max(0, untilNs - this.#clock.nanoTime()) / 1e6;
  }

  extend(key: string, ms: number): void {
    const nowNs = this.#clock.nanoTime();
    for (const [other, untilNs] of this.#untilNs) {
      if (untilNs <= nowNs) {
        this.#untilNs.delete(other);
      }
    }
    this.#untilNs.set(key, (this.#untilNs.get(key) ?? nowNs) + ms * 1e6);
  }
}

/** Each may waste one part in `share` of the time, after `burst` interruptions. The narrower ones leave room for other callers. */
const BUDGETS: ReadonlyArray<{ keyOf(asked: Asked): string; share: number; burst: number }> = [
  { keyOf: inputKey, share: 100, burst: 1 },
  { keyOf: callerKey, share: 50, burst: 3 },
  { keyOf: ({ name }) => name, share: 10, burst: 6 },
];

/** Rate-limits the runs of queries that end in an interruption. */
export class Overruns {
  readonly #debts: Deadlines;

  constructor(clock: Clock) {
    this.#debts = new Deadlines(clock);
  }

  /** Calls `run` if the budgets allow it, and charges them if it returns false. */
  attempt(asked: Asked, limitMs: number, run: () => boolean): boolean {
    // Before the run, which may change its input.
    const budgets = BUDGETS.map(({ keyOf, share, burst }) => ({ key: keyOf(asked), costMs: share * limitMs, burst }));
    if (budgets.some(({ key, costMs, burst }) => this.#debts.remainingMs(key) > (burst - 1) * costMs)) {
      return false;
    }
    if (run()) {
      return true;
    }
    for (const { key, costMs } of budgets) {
      this.#debts.extend(key, costMs);
    }
    return false;
  }
}

/** Keeps a query that has timed out twice away from a copy, where it would hold up the others again. */
export class RepeatedTimeouts {
  readonly #warned: Deadlines;
  readonly #barred: Deadlines;

  constructor(clock: Clock) {
    this.#warned = new Deadlines(clock);
    this.#barred = new Deadlines(clock);
  }

  add(key: string, timeoutMs: number): void {
    const warnedMs = this.#warned.remainingMs(key);
    if (warnedMs > 0) {
      this.#barred.extend(key, 5 * timeoutMs);
    }
    this.#warned.extend(key, 10 * timeoutMs - warnedMs);
  }

  /** Returns the message for a query that must not run now. */
  refusal(key: string, name: string): string | undefined {
    const ms = this.#barred.remainingMs(key);
    return ms === 0
      ? undefined
      : `query '${name}' has repeatedly exceeded limits.queryTimeoutMs for this caller: check it for an endless loop, ` +
          `or try again in ${Math.ceil(ms / 1000)} s`;
  }
}
