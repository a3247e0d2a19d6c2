import { printable } from '../../agrona/internal.ts';
import { decode, hashOf, OutcomeCode } from '../encoding/mod.ts';
import { isResult } from '../host/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { BRIEF, type EncodedOutput } from './applied-call.ts';
import { type Done, detailsOf, MAX_WRITES } from './call-details.ts';
import type { Call, CallDifference, HandlerDifferences } from './results.ts';
import { Hidden, type Values } from './values.ts';
import type { WatchedService } from './watched-service.ts';

const EARLIER = 'would run earlier, before a command';
const OTHER_DATA = 'would have another result, or change other data';

/** What one set of rules has made of a call. */
interface Run extends Done {
  /** 'succeed', or such as 'fail with STALE_STATE'. */
  readonly ending: string;
  /** Covers the result or rejection, the changes and the outputs. */
  readonly hash: number;
  /** Whether no handler has run. */
  readonly isRecalled: boolean;
  /** Whether it is a timer that has failed, and will run again. */
  readonly isRetried: boolean;
  /** Whether it is a timer that a command has waited for. */
  readonly isEarly: boolean;
}

/** The calls of one copy in the present entry, and the hash of the last value that it has written to each path. */
interface Side {
  readonly runs: Run[];
  readonly written: Map<string, number>;
}

interface Group {
  readonly kind: Call['kind'];
  readonly name: string;
  readonly differences: Array<{ readonly what: string; count: number; readonly calls: CallDifference[] }>;
}

/**
 * Pairs the calls of a log with their runs under the newest rules, and groups those that differ. Commands pair by their order.
 * Timers pair by name and payload, because the newest rules may run them some entries earlier.
 */
export class RuleDifferences {
  callCount: number = 0;
  uncomparedCount: number = 0;
  /** Whether the two states may differ, so that calls say nothing until `continueWith`. */
  hasDiverged: boolean = false;
  /** Whether the present entry is a message, and not the expiry of the cluster timer. */
  isInMessage: boolean = false;
  readonly #original: WatchedService;
  readonly #values: Values;
  readonly #limit: number;
  readonly #groups: Map<string, Group> = new Map();
  /** The timers that only the copy has run so far. */
  readonly #ahead: Map<string, Run[]> = new Map();
  /** The number of timers that are listed although the original has not run them yet. A new copy runs them again. */
  readonly #listed: Map<string, number> = new Map();
  #was!: Side;
  #wouldBe!: Side;
  /** Whether the states may differ once the original has run those timers. */
  #willDiverge: boolean = false;
  #nowMs: number = 0;

  /** @param limit the number of calls that are kept for each difference of a handler */
  constructor(original: WatchedService, values: Values, limit: number) {
    this.#values = values;
    this.#original = original;
    this.#limit = limit;
  }

  get handlers(): HandlerDifferences[] {
    return [...this.#groups.values()];
  }

  get isInStep(): boolean {
    return !this.hasDiverged && this.#ahead.size === 0;
  }

  /** @param copy one with the present state of the original; undefined ends the comparison */
  continueWith(copy: WatchedService | undefined): void {
    this.listEarlyTimers();
    this.hasDiverged = false;
    this.#willDiverge = false;
    this.#original.watcher = undefined;
    if (copy !== undefined) {
      this.#was = this.#watch(this.#original);
      this.#wouldBe = this.#watch(copy);
    }
  }

  /** Called when both have applied an entry. */
  endEntry(): void {
    const [was, wouldBe] = [this.#was.runs.splice(0), this.#wouldBe.runs.splice(0)];
    if (this.hasDiverged) {
      this.uncomparedCount += was.length;
    } else {
      this.callCount += was.length;
      this.#compareTimers(was.filter(isTimer), wouldBe.filter(isTimer));
      const [real, tried] = [was.filter((run) => !isTimer(run)), wouldBe.filter((run) => !isTimer(run))];
      for (let index = 0; index < Math.max(real.length, tried.length); index++) {
        this.#compare(real[index], tried[index]);
      }
    }
    if (this.#ahead.size === 0 || (this.#original.kit.core.timers.nextDeadlineMs ?? Infinity) > this.#nowMs) {
      this.#settle();
    } else if (this.hasDiverged) {
      this.listEarlyTimers();
    }
  }

  /** Lists the timers that only the copy has run, because the comparison with that copy ends. */
  listEarlyTimers(): void {
    for (const [key, runs] of this.#ahead) {
      const count = this.#listed.get(key) ?? 0;
      const early = runs.filter(({ isEarly }) => isEarly);
      this.#listed.set(key, Math.max(count, early.length));
      for (const run of early.slice(count)) {
        this.#list(EARLIER, undefined, run);
      }
    }
    this.#ahead.clear();
  }

  #compareTimers(was: readonly Run[], wouldBe: readonly Run[]): void {
    for (const run of wouldBe) {
      this.#ahead.getOrInsertComputed(keyOf(run), () => []).push(run);
    }
    for (const run of was) {
      const key = keyOf(run);
      const twins = this.#ahead.get(key);
      const twin = twins?.shift();
      if (twins?.length === 0) {
        this.#ahead.delete(key);
      }
      const count = this.#listed.get(key) ?? 0;
      count > 1 ? this.#listed.set(key, count - 1) : this.#listed.delete(key);
      if (count === 0 || differenceOf(run, twin) !== EARLIER) {
        this.#compare(run, twin);
      }
    }
  }

  /** Called when the original has caught up with the timers of the copy. */
  #settle(): void {
    for (const run of [...this.#ahead.values()].flat()) {
      this.#compare(undefined, run);
    }
    this.#ahead.clear();
    const [real, tried] = [this.#was.written, this.#wouldBe.written];
    const isSame = real.size === tried.size && real.entries().every(([path, hash]) => tried.get(path) === hash);
    this.hasDiverged ||= this.#willDiverge || !isSame;
    real.clear();
    tried.clear();
  }

  #compare(was: Run | undefined, wouldBe: Run | undefined): void {
    const what = differenceOf(was, wouldBe);
    if (what !== undefined) {
      this.hasDiverged ||= what !== EARLIER;
      this.#list(what, was, wouldBe);
    }
  }

  #list(what: string, was: Run | undefined, wouldBe: Run | undefined): void {
    const { facts } = (was ?? wouldBe)!.call;
    const group = this.#groups.getOrInsertComputed(`${facts.caller === undefined} ${String(facts.name)}`, () => {
      const { kind, name } = (was ?? wouldBe)!.call.describe();
      return { kind, name, differences: [] };
    });
    let difference = group.differences.find((each) => each.what === what);
    if (difference === undefined) {
      difference = { what, count: 0, calls: [] };
      group.differences.push(difference);
    }
    if (difference.count++ < this.#limit) {
      difference.calls.push({
        ...(was && { was: was.call.describe() }),
        ...(wouldBe && { wouldBe: wouldBe.call.describe() }),
        ...(what === OTHER_DATA && { details: detailsOf(this.#values, was!, wouldBe!) }),
      });
    }
  }

  #watch(service: WatchedService): Side {
    const side: Side = { runs: [], written: new Map() };
    let hash = 0;
    const writes: Array<Done['writes'][number]> = [];
    let outputs: EncodedOutput[] | undefined;
    let { runCount } = service;
    let { lastTimerId } = service.kit.core;
    service.watcher = {
      path: undefined,
      detail: BRIEF,
      onChange(path, _before, after) {
        const value = after instanceof Hidden ? after.value : after;
        const written = value === NO_VALUE ? hashOf(path, 1) : hashOf(value, hashOf(path, 0));
        side.written.set(path, written);
        if (writes.length < MAX_WRITES) {
          writes.push([path, after]);
        }
        hash = (hash + written) | 0;
      },
      onOutput: (output) => void (outputs ??= []).push(output),
      onCall: (call) => {
        const { core } = service.kit;
        const { name, caller, isOfEffect, outcome, timeMs } = call.facts;
        const isOfTimer = caller === undefined && !isOfEffect;
        const code = codeOf(outcome);
        const isEarly = isOfTimer && service !== this.#original && this.isInMessage;
        if (isEarly) {
          // Other random numbers for the command would be no difference that anybody can act on.
          core.continueEntry({ position: -1, runs: core.startedEntry(-1).runs - 1 });
          // The timers that it sets have earlier deadlines.
          this.#willDiverge ||= core.lastTimerId !== lastTimerId;
        }
        call.outputs = outputs;
        side.runs.push({
          call,
          writes: writes.splice(0),
          ending: code === undefined ? 'succeed' : `${code.isFailure ? 'fail' : 'be rejected'} with ${code.code}`,
          hash: code?.isFailure ? 0 : hashOf(outputs, hashOf(outcome, hash)),
          isRecalled: service.runCount === runCount,
          isRetried: isOfTimer && code?.isFailure === true && core.timers.waiting.has(`${code.code} ${name}`),
          isEarly,
        });
        this.#nowMs = timeMs;
        [hash, outputs, runCount, lastTimerId] = [0, undefined, service.runCount, core.lastTimerId];
      },
    };
    return side;
  }
}

/** Completes "3 calls …". Returns undefined if nothing differs. */
function differenceOf(was: Run | undefined, wouldBe: Run | undefined): string | undefined {
  if (was === undefined || wouldBe === undefined) {
    return was === undefined ? 'would run, but did not' : 'would not run';
  }
  if (wouldBe.isRetried && !was.isRetried) {
    return `would ${wouldBe.ending}, and be retried until the handler succeeds`;
  }
  if (wouldBe.isRecalled && !was.isRecalled) {
    return wouldBe.ending.startsWith('fail')
      ? `would ${wouldBe.ending}`
      : 'would not be applied again, because the idempotency key is still known';
  }
  if (was.ending !== wouldBe.ending) {
    return `would ${wouldBe.ending}`;
  }
  if (wouldBe.isEarly) {
    return EARLIER;
  }
  // The entries of a backlog hold other timers when some have run earlier.
  const isMoved = isTimer(was) && was.call.facts.position !== wouldBe.call.facts.position;
  return was.hash === wouldBe.hash || isMoved ? undefined : OTHER_DATA;
}

/** Returns undefined for a result. */
function codeOf(outcome: Uint8Array): { readonly code: string; readonly isFailure: boolean } | undefined {
  if (isResult(outcome)) {
    return undefined;
  }
  const [kind, [code]] = decode(outcome) as [number, [string]];
  return { code: printable(code), isFailure: kind !== OutcomeCode.REJECTION };
}

function isTimer({ call: { facts } }: Run): boolean {
  return facts.caller === undefined && !facts.isOfEffect;
}

function keyOf({ call: { facts } }: Run): string {
  return `${hashOf(facts.input(), 0)} ${facts.name}`;
}
