import type { Effect } from '../../definition/mod.ts';
import { type ClaimedEffect, hashOf, type PausedBy, type ServiceFacts } from '../../encoding/mod.ts';
import { Timers } from './timers.ts';

/** The time beyond its timeout that a worker has to report an attempt. */
const REPORT_GRACE_MS = 2000;
/** Stands for the timeline of a log without an identity. */
const UNNAMED = '0'.repeat(16);
/** The approximate memory of an effect besides its input, in bytes. */
export const EFFECT_OVERHEAD = 800;
const NOTHING = new Uint8Array(0);
/** No attempt starts while the kept outcomes of its name have this many bytes, because its result could not be refused. */
const MAX_KEPT_LENGTH = 8 * 1024 * 1024;

/** An outcome whose handler has failed. */
interface KeptOutcome {
  readonly outcome: Uint8Array;
  /** The failed runs of the handler, which determine the backoff. */
  readonly runs: number;
  /** Those of them that a limit did not cause. */
  readonly failures: number;
  /** The effect whose `maxPending` the last run has met. */
  readonly blockedBy: string | undefined;
}

/** An effect whose outcome has not been applied. */
export interface PendingEffect {
  /** Unique within a timeline. */
  readonly id: string;
  readonly name: string;
  readonly input: Uint8Array;
  readonly position: number;
  readonly createdMs: number;
  /** The timeline in which it was created. */
  timeline: string;
  status: 'waiting' | 'running' | 'gave up';
  /** The earliest start of the next attempt, or the end of the lease. */
  dueMs: number;
  attempts: number;
  /** Counts all claims, so that the report of an earlier attempt does not end the current one. */
  lease: number;
  error: string | undefined;
  /** Once this is set, no worker gets the effect again, and `status` and `dueMs` describe its handler. */
  kept?: KeptOutcome;
}

export type NewEffect = Pick<PendingEffect, 'id' | 'name' | 'input' | 'position' | 'createdMs'>;

export interface OutboxSnapshot {
  readonly effects: readonly PendingEffect[];
  readonly timeline: string | undefined;
  readonly pausedBy: PausedBy | undefined;
  readonly unblockedMs: ReadonlyMap<string, number>;
}

/** The effects of one name. */
export class EffectQueue {
  /** Oldest first, each with a number that orders equal deadlines. */
  readonly all = new Map<PendingEffect, number>();
  readonly waiting = new Timers();
  readonly running = new Timers();
  readonly gaveUp = new Set<PendingEffect>();
  /** The kept outcomes, of any name, that wait for room in this queue. */
  readonly blocked = new Timers();
  readonly kept = new Set<PendingEffect>();
  keptLength = 0;

  canStart(concurrency: number): boolean {
    return this.running.size < concurrency && this.keptLength < MAX_KEPT_LENGTH;
  }
}

export function keyOf({ timeline, id }: PendingEffect): string {
  return `${timeline}-${id}`;
}

/**
 * The replicated effects of a service. Leases expire at the next request, so the outbox needs no cluster timer.
 *
 *     add ─▶ waiting ── claim ─▶ running ── last attempt fails ─▶ gave up        an outcome removes it in any status
 *               ▲──── attempt fails ──┘                              │
 *               └─────────────────────────── retry ──────────────────┘
 *
 * If the handler of an outcome fails, the outcome is kept, and only the handler runs again:
 *
 *     keep ─▶ waiting ── last run fails ─▶ gave up                                a successful run removes it
 *                ▲──── retry, or new code ────┘
 */
export class Outbox {
  readonly queues = new Map<string, EffectQueue>();
  /** The approximate memory of all effects, in bytes. */
  length = 0;
  /** The part of `length` that kept outcomes take. */
  keptLength = 0;
  /** The timeline of the last request. */
  timeline: string | undefined;
  pausedBy: PausedBy | undefined;
  /** By name: when a pause or an attempt last ended. Effects that waited before that may not have been free to start. */
  unblockedMs = new Map<string, number>();
  /** The effect whose outcome handler is running. That handler can use its place in a full outbox. */
  settling: PendingEffect | undefined;
  /** The name for which that handler got OUTBOX_FULL. */
  refused: string | undefined;
  readonly #declared: ReadonlyMap<string, Effect>;
  readonly #wakeWorkers: () => void;
  readonly #byId = new Map<string, PendingEffect>();
  /** The next runs of the handlers of kept outcomes. */
  readonly #handlers = new Timers();
  #lastNumber = 0;

  constructor(declared: Readonly<Record<string, Effect>>, wakeWorkers: () => void) {
    this.#declared = new Map(Object.entries(declared));
    this.#wakeWorkers = wakeWorkers;
  }

  /** The names that have pending effects. */
  names(): string[] {
    return [...this.queues.keys()].filter((name) => this.countOf(name) > 0).sort();
  }

  countOf(name: string): number {
    return (this.queues.get(name)?.all.size ?? 0) - (this.settling?.name === name ? 1 : 0);
  }

  find(key: string): PendingEffect | undefined {
    const effect = this.#byId.get(key.slice(UNNAMED.length + 1));
    return effect !== undefined && keyOf(effect) === key ? effect : undefined;
  }

  add(effect: NewEffect): void {
    this.#insert({
      ...effect,
      timeline: this.timeline ?? UNNAMED,
      status: 'waiting',
      dueMs: effect.createdMs,
      attempts: 0,
      lease: 0,
      error: undefined,
    });
    this.wake(effect.name);
  }

  /** Removes an effect, and offers its place to a kept outcome that waits for one. */
  remove(effect: PendingEffect, nowMs: number): void {
    const queue = this.#unlist(effect);
    if (queue.keptLength >= MAX_KEPT_LENGTH) {
      this.unblockedMs.set(effect.name, nowMs);
    }
    queue.all.delete(effect);
    this.#byId.delete(effect.id);
    this.length -= effect.input.length + EFFECT_OVERHEAD;
    if (queue.kept.delete(effect)) {
      this.#addKeptLength(queue, -effect.kept!.outcome.length);
    }
    const blocked = queue.blocked.takeDue(Infinity);
    if (blocked !== undefined) {
      const next = this.#byId.get(blocked.key!)!;
      next.kept = { ...next.kept!, blockedBy: undefined };
      this.#move(next, 'waiting', Math.min(nowMs, next.dueMs));
    }
  }

  /** Stores an outcome whose handler has failed, and schedules the next run. */
  keep(effect: PendingEffect, kept: KeptOutcome, error: string, nowMs: number): void {
    this.#unlist(effect);
    effect.kept = kept;
    effect.error = error;
    this.#move(effect, 'waiting', nowMs + this.#backoffMs(effect, kept.runs));
  }

  /** When the handler of a kept outcome is due; Infinity if never. */
  get nextHandlerMs(): number {
    return this.#handlers.nextDeadlineMs ?? Infinity;
  }

  /** Returns the effect that is due at `nextHandlerMs`. The caller removes it, or keeps it again. */
  takeKept(): PendingEffect {
    return this.#byId.get(this.#handlers.takeDue(Infinity)!.key!)!;
  }

  /** Called after a switch to other code, which may have fixed a handler or raised a limit. */
  onNewCode(): void {
    for (const effect of this) {
      if (effect.kept !== undefined) {
        this.retry(effect, 0, effect.createdMs);
      }
    }
    if (this.#byId.size > 0) {
      this.#wakeWorkers();
    }
  }

  /** Wakes the workers if they have something of this name to claim or a handler to trigger, now or later. */
  wake(name: string): void {
    if (Math.min(this.#nextStartMs(name), this.nextHandlerMs) < Infinity) {
      this.#wakeWorkers();
    }
  }

  /** Notes the identity of the log, and pauses if the log was restored since the last request. */
  identify({ timeline, ancestors = [] }: NonNullable<ServiceFacts['identity']>): void {
    if (timeline === this.timeline) {
      return;
    }
    if (this.timeline !== undefined || ancestors.length > 0) {
      this.pausedBy = 'restore';
    }
    this.timeline = timeline;
    for (const effect of this) {
      // An effect from before a fork may have run in the lost part of the log, and must get the key that it had there.
      if (effect.lease === 0) {
        effect.timeline = ancestors.find(({ forkPosition }) => effect.position <= forkPosition)?.timeline ?? timeline;
      }
    }
  }

  expireLeases(nowMs: number): void {
    for (const { running } of this.queues.values()) {
      for (let due = running.takeDue(nowMs); due !== undefined; due = running.takeDue(nowMs)) {
        this.fail(this.#byId.get(due.key!)!, 'the worker did not report; the outcome is unknown', due.deadlineMs);
      }
    }
  }

  /** Starts an attempt of the effect that has been due for longest. */
  claim(name: string, nowMs: number): ClaimedEffect | undefined {
    if (this.#nextStartMs(name) > nowMs) {
      return undefined;
    }
    const effect = this.#byId.get(this.queues.get(name)!.waiting.takeDue(nowMs)!.key!)!;
    const { timeoutMs } = this.#declared.get(name)!;
    this.#move(effect, 'running', nowMs + timeoutMs + REPORT_GRACE_MS);
    return {
      name,
      key: keyOf(effect),
      input: effect.input,
      attempt: ++effect.attempts,
      lease: ++effect.lease,
      timeoutMs,
    };
  }

  /** When an effect of this name can start or a lease ends; Infinity if never. */
  nextDueMs(name: string): number {
    return Math.min(this.#nextStartMs(name), this.queues.get(name)?.running.nextDeadlineMs ?? Infinity);
  }

  /** Ends an attempt whose outcome is unknown. */
  fail(effect: PendingEffect, error: string, nowMs: number, minDelayMs = 0): void {
    const policy = this.#declared.get(effect.name);
    if (policy === undefined || effect.attempts >= policy.attempts) {
      this.giveUp(effect, error);
      return;
    }
    effect.error = error;
    this.#move(effect, 'waiting', nowMs + Math.max(minDelayMs, this.#backoffMs(effect, effect.attempts)));
  }

  giveUp(effect: PendingEffect, error: string): void {
    effect.error = error;
    this.#move(effect, 'gave up', effect.dueMs);
  }

  /** Makes an effect, or the handler of its kept outcome, due now, with this number of attempts used. */
  retry(effect: PendingEffect, attempts: number, nowMs: number): void {
    if (effect.kept === undefined) {
      effect.attempts = attempts;
    } else {
      effect.kept = { ...effect.kept, runs: attempts, failures: attempts };
    }
    this.#move(effect, 'waiting', nowMs);
  }

  /** Undefined if there is nothing to store. */
  snapshot(): OutboxSnapshot | undefined {
    const { timeline, pausedBy, unblockedMs } = this;
    return this.#byId.size > 0 || unblockedMs.size > 0 || timeline !== undefined || pausedBy !== undefined
      ? { effects: [...this], timeline, pausedBy, unblockedMs }
      : undefined;
  }

  restore({ effects, timeline, pausedBy, unblockedMs }: OutboxSnapshot): void {
    this.unblockedMs = new Map(unblockedMs);
    this.timeline = timeline;
    this.pausedBy = pausedBy;
    for (const effect of effects) {
      this.#insert({ ...effect });
    }
  }

  /** Oldest first. */
  [Symbol.iterator](): IterableIterator<PendingEffect> {
    return this.#byId.values();
  }

  #backoffMs({ id, name, lease }: PendingEffect, failures: number): number {
    const { backoffMs = 0, maxBackoffMs = 0 } = this.#declared.get(name) ?? {};
    const delayMs = Math.min(maxBackoffMs, backoffMs * (1 << Math.min(30, failures - 1)));
    const jitter = (hashOf(id, lease) & 0xff) / 1024;
    return Math.ceil(delayMs * (1 - jitter));
  }

  #nextStartMs(name: string): number {
    const queue = this.queues.get(name);
    return queue?.canStart(this.#declared.get(name)?.concurrency ?? 0) && this.pausedBy === undefined
      ? (queue.waiting.nextDeadlineMs ?? Infinity)
      : Infinity;
  }

  #queueOf(name: string): EffectQueue {
    const queue = this.queues.get(name) ?? new EffectQueue();
    this.queues.set(name, queue);
    return queue;
  }

  #addKeptLength(queue: EffectQueue, length: number): void {
    queue.keptLength += length;
    this.keptLength += length;
    this.length += length;
  }

  #insert(effect: PendingEffect): void {
    this.#queueOf(effect.name).all.set(effect, ++this.#lastNumber);
    this.#byId.set(effect.id, effect);
    this.length += effect.input.length + EFFECT_OVERHEAD;
    this.#move(effect, effect.status, effect.dueMs);
  }

  #move(effect: PendingEffect, status: PendingEffect['status'], deadlineMs: number): void {
    const queue = this.#unlist(effect);
    effect.status = status;
    effect.dueMs = deadlineMs;
    const { id: key, name, kept } = effect;
    const timer = { id: queue.all.get(effect)!, name, payload: NOTHING, key, deadlineMs, intervalMs: undefined };
    if (kept !== undefined && !queue.kept.has(effect)) {
      queue.kept.add(effect);
      this.#addKeptLength(queue, kept.outcome.length);
    }
    if (status === 'gave up') {
      queue.gaveUp.add(effect);
      return;
    }
    (kept === undefined ? queue[status] : this.#handlers).add(timer);
    if (kept?.blockedBy !== undefined) {
      this.#queueOf(kept.blockedBy).blocked.add(timer);
    }
  }

  #unlist(effect: PendingEffect): EffectQueue {
    const queue = this.queues.get(effect.name)!;
    queue.waiting.cancel(effect.id);
    queue.running.cancel(effect.id);
    queue.gaveUp.delete(effect);
    this.#handlers.cancel(effect.id);
    if (effect.kept?.blockedBy !== undefined) {
      this.#queueOf(effect.kept.blockedBy).blocked.cancel(effect.id);
    }
    return queue;
  }
}
