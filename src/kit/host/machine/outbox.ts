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

/** An effect without an outcome. */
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
 */
export class Outbox {
  readonly queues = new Map<string, EffectQueue>();
  /** The approximate memory of all effects, in bytes. */
  length = 0;
  /** The timeline of the last request. */
  timeline: string | undefined;
  pausedBy: PausedBy | undefined;
  /** By name: when a pause or an attempt last ended. Effects that waited before that may not have been free to start. */
  unblockedMs = new Map<string, number>();
  /** The effect whose outcome handler is running. That handler can use its place in a full outbox. */
  settling: PendingEffect | undefined;
  readonly #declared: ReadonlyMap<string, Effect>;
  readonly #wakeWorkers: () => void;
  readonly #byId = new Map<string, PendingEffect>();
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

  remove(effect: PendingEffect): void {
    this.#unlist(effect).all.delete(effect);
    this.#byId.delete(effect.id);
    this.length -= effect.input.length + EFFECT_OVERHEAD;
  }

  /** Wakes the workers if they have something of this name to claim, now or later. */
  wake(name: string): void {
    if (this.#nextStartMs(name) < Infinity) {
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
  fail(effect: PendingEffect, error: string, nowMs: number): void {
    const policy = this.#declared.get(effect.name);
    if (policy === undefined || effect.attempts >= policy.attempts) {
      this.giveUp(effect, error);
      return;
    }
    const delayMs = Math.min(policy.maxBackoffMs, policy.backoffMs * (1 << Math.min(30, effect.attempts - 1)));
    const jitter = (hashOf(effect.id, effect.lease) & 0xff) / 1024;
    effect.error = error;
    this.#move(effect, 'waiting', nowMs + Math.ceil(delayMs * (1 - jitter)));
  }

  giveUp(effect: PendingEffect, error: string): void {
    effect.error = error;
    this.#move(effect, 'gave up', effect.dueMs);
  }

  /** Makes an effect due now, with this number of attempts used. */
  retry(effect: PendingEffect, attempts: number, nowMs: number): void {
    effect.attempts = attempts;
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

  #nextStartMs(name: string): number {
    const queue = this.queues.get(name);
    const hasRoom = queue !== undefined && queue.running.size < (this.#declared.get(name)?.concurrency ?? 0);
    return hasRoom && this.pausedBy === undefined ? (queue.waiting.nextDeadlineMs ?? Infinity) : Infinity;
  }

  #insert(effect: PendingEffect): void {
    const queue = this.queues.get(effect.name) ?? new EffectQueue();
    this.queues.set(effect.name, queue);
    queue.all.set(effect, ++this.#lastNumber);
    this.#byId.set(effect.id, effect);
    this.length += effect.input.length + EFFECT_OVERHEAD;
    this.#move(effect, effect.status, effect.dueMs);
  }

  #move(effect: PendingEffect, status: PendingEffect['status'], deadlineMs: number): void {
    const queue = this.#unlist(effect);
    effect.status = status;
    effect.dueMs = deadlineMs;
    if (status === 'gave up') {
      queue.gaveUp.add(effect);
    } else {
      const { id: key, name } = effect;
      queue[status].add({ id: queue.all.get(effect)!, name, payload: NOTHING, key, deadlineMs, intervalMs: undefined });
    }
  }

  #unlist(effect: PendingEffect): EffectQueue {
    const queue = this.queues.get(effect.name)!;
    queue.waiting.cancel(effect.id);
    queue.running.cancel(effect.id);
    queue.gaveUp.delete(effect);
    return queue;
  }
}
