import { AeronError, type ServiceLog } from '../../../platform/mod.ts';
import {
  type AnyService,
  type Caller,
  type Context,
  cursorOf,
  type Duration,
  durationMs,
  isTableTopic,
  notFollowed,
  type RowsQuestion,
  TABLE_ROWS,
  type TimerOptions,
  TOPIC_CURSOR,
  type User,
} from '../../definition/mod.ts';
import { encode, hashOf, type LogRules, MAX_EFFECT_LENGTH } from '../../encoding/mod.ts';
import type { FollowedTables } from './followed-tables.ts';
import { EFFECT_OVERHEAD, type Outbox } from './outbox.ts';
import { SeededRandom } from './random.ts';
import type { Timers } from './timers.ts';
import type { Topics } from './topics.ts';

/** The log entry that is being applied. */
export interface LogEntry {
  /** The log position after the message. */
  readonly position: number;
  /** Cluster time in milliseconds. */
  readonly nowMs: number;
  /** Whether this member is the leader. Only the leader runs queries and sends results. */
  readonly isLeader: boolean;
}

export type OutputListener = (kind: 'effect' | 'topic', name: string, encoded: Uint8Array) => void;

/** The replicated state that handlers modify through their context. */
export interface Effects {
  readonly service: AnyService;
  readonly state: { refuseDebugger(): void };
  readonly timers: Timers;
  readonly topics: Topics;
  readonly followed: FollowedTables | undefined;
  readonly outbox: Outbox;
  readonly rules: LogRules;
  readonly callLog: { readonly log: ServiceLog };
  readonly remarks: { onEffect(id: string): void };
  /** The id of the last created timer. */
  lastTimerId: number;
  readonly observers?: ReadonlyArray<{ onOutput?: OutputListener }>;
}

const TWO_32 = 2 ** 32;

/**
 * The context of a single run of a command or a timer. Its effects are collected, and take place only if the handler succeeds.
 */
export class HandlerContext implements Context {
  readonly now: number;
  readonly caller: Caller | undefined;
  /** Set when the caller is admitted. */
  user: User | undefined = undefined;
  readonly #effects: Effects;
  readonly #entry: LogEntry;
  /** The index of this run among those of the log entry. */
  readonly #run: number;
  #random: SeededRandom | undefined;
  readonly #isQuery: boolean;
  readonly #timeline: string | undefined;
  #pending: Array<() => void> | undefined;
  /** The timers that the handler has added; since format 3, less those that it has cancelled. */
  #newTimers = 0;
  /** The total length of payloads and messages that the handler has added, in bytes. */
  length = 0;
  /** A hash of all effects. */
  hash = 0;
  #newTopics: Set<string> | undefined;
  /** Which timer keys the handler has added or cancelled, with the name of the timer that has the key now. */
  #keys: Map<string, string | undefined> | undefined;
  /** The number of effects that the handler has requested, by name. */
  #requested: Map<string, number> | undefined;
  #isOver = false;

  /** The log position and the index of the run within that entry. Static, so that handlers do not see it. */
  static placeOf(context: HandlerContext): readonly [position: number, run: number] {
    return [context.#entry.position, context.#run];
  }

  constructor(
    effects: Effects,
    entry: LogEntry,
    run: number,
    caller: Caller | undefined,
    isQuery = false,
    timeline?: string,
  ) {
    this.now = entry.nowMs;
    this.caller = caller;
    this.#effects = effects;
    this.#entry = entry;
    this.#run = run;
    this.#isQuery = isQuery;
    this.#timeline = timeline;
  }

  get log(): ServiceLog {
    return this.#effects.callLog.log;
  }

  random(): number {
    this.#effects.state.refuseDebugger();
    const { position, nowMs } = this.#entry;
    this.#random ??= new SeededRandom(position % TWO_32, position / TWO_32 + nowMs * 31, this.#run);
    return this.#random.next();
  }

  after(delay: Duration, timer: string, payload?: unknown, options?: TimerOptions): void {
    this.#schedule(timer, payload, options, this.now + durationMs(delay), undefined);
  }

  every(interval: Duration, timer: string, payload?: unknown, options?: TimerOptions): void {
    const intervalMs = durationMs(interval);
    if (intervalMs === 0) {
      throw new AeronError('INVALID_DURATION', `timer '${timer}' cannot run every 0 ms; use an interval from 1 ms`);
    }
    this.#schedule(timer, payload, options, this.now + intervalMs, intervalMs);
  }

  at(time: Date | number, timer: string, payload?: unknown, options?: TimerOptions): void {
    const deadlineMs = Math.ceil(Number(time));
    if (!Number.isSafeInteger(deadlineMs)) {
      throw new AeronError(
        'INVALID_DURATION',
        `timer '${timer}' cannot run at ${time}; use a Date, or milliseconds since 1970`,
      );
    }
    this.#schedule(timer, payload, options, deadlineMs, undefined);
  }

  cancel(key: string): boolean {
    this.#effects.state.refuseDebugger();
    const { timers, rules } = this.#effects;
    const exists = this.#timerWith(key) !== undefined;
    if (exists) {
      this.#newTimers -= rules.movedTimers ? 1 : 0;
      this.hash = hashOf(key, this.hash);
      this.#later(() => timers.cancel(key));
      this.#keys = (this.#keys ?? new Map()).set(key, undefined);
    }
    return exists;
  }

  [TOPIC_CURSOR](topic: string): string | undefined {
    this.#checkDeclared(topic);
    return this.#isQuery ? cursorOf(this.#effects.topics.page(topic, -1, 0).newest, this.#timeline) : undefined;
  }

  [TABLE_ROWS](table: string, cursor: string, question: RowsQuestion | undefined): unknown {
    const { service, followed } = this.#effects;
    if (!isTableTopic(service.topics[table])) {
      throw notFollowed(table);
    }
    return followed!.rows(table, cursor, question);
  }

  publish(topic: string, message: unknown): void {
    this.#effects.state.refuseDebugger();
    const { topics, service } = this.#effects;
    const { maxTopics } = service.limits;
    if (isTableTopic(service.topics[topic])) {
      throw new AeronError('UNKNOWN_TOPIC', `topic '${topic}' publishes the writes to its table; remove this publish`);
    }
    if (!topics.has(topic)) {
      this.#checkDeclared(topic);
      this.#newTopics = (this.#newTopics ?? new Set()).add(topic);
      if (topics.size + this.#newTopics.size > maxTopics) {
        throw new AeronError(
          'TOO_MANY_TOPICS',
          `topic '${topic}' would be one more than limits.maxTopics, ${maxTopics}; use fewer topics, or raise the limit`,
        );
      }
    }
    const encoded = encode(message, 'message');
    this.length += encoded.length;
    this.hash = hashOf(encoded, hashOf(topic, this.hash));
    this.#later(() => {
      topics.publish(topic, encoded);
      this.#onOutput('topic', topic, encoded);
    });
  }

  effect(name: string, value: unknown): void {
    this.#effects.state.refuseDebugger();
    const { service, outbox, rules } = this.#effects;
    if (!Object.hasOwn(service.effects, name)) {
      const names = Object.keys(service.effects).join(', ') || 'none';
      throw new AeronError('UNKNOWN_EFFECT', `service '${service.name}' declares no effect '${name}', but: ${names}`);
    }
    if (!rules.effects) {
      throw new AeronError('EFFECTS_UNAVAILABLE', `log format ${rules.format} has no effects`);
    }
    const { maxPending } = service.effects[name]!;
    const requested = this.#requested?.get(name) ?? 0;
    if (outbox.countOf(name) + requested >= maxPending) {
      outbox.refused = name;
      throw new AeronError(
        'OUTBOX_FULL',
        `effect '${name}' has reached its maxPending, ${maxPending}; check its workers with \`aeron effects\`, or raise the limit`,
      );
    }
    const input = encode(value, 'input');
    if (input.length > MAX_EFFECT_LENGTH) {
      throw new AeronError(
        'EFFECT_TOO_LONG',
        `the input of effect '${name}' has ${input.length} bytes, and the limit is ${MAX_EFFECT_LENGTH}; pass a reference instead`,
      );
    }
    const { position, nowMs: createdMs } = this.#entry;
    const index = [...(this.#requested?.values() ?? [])].reduce((sum, count) => sum + count, 0);
    const id = [createdMs, position, this.#run, index].map((part) => part.toString(36)).join('-');
    this.#later(() => {
      outbox.add({ id, name, input, position, createdMs });
      this.#effects.remarks.onEffect(id);
      this.#onOutput('effect', name, input);
    });
    this.#requested = (this.#requested ?? new Map()).set(name, requested + 1);
    this.length += input.length + EFFECT_OVERHEAD;
    this.hash = hashOf(input, hashOf(name, this.hash));
  }

  /** Applies the effects of the handler. */
  commit(): void {
    this.#isOver = true;
    if (this.#pending !== undefined) {
      for (const effect of this.#pending) {
        effect();
      }
    }
  }

  /** Discards the effects of the handler. */
  rollback(): void {
    this.#isOver = true;
  }

  #schedule(
    name: string,
    value: unknown,
    options: TimerOptions | undefined,
    deadlineMs: number,
    intervalMs?: number,
  ): void {
    this.#effects.state.refuseDebugger();
    const { service, timers, rules } = this.#effects;
    if (!Object.hasOwn(service.timers, name)) {
      const names = Object.keys(service.timers).join(', ') || 'none';
      throw new AeronError('UNKNOWN_TIMER', `service '${service.name}' defines no timer '${name}', but: ${names}`);
    }
    if (options !== undefined && rules.checkedTimerOptions && !hasOnlyKey(options)) {
      throw new AeronError('CONFIGURATION', `the options of timer '${name}' must have the form { key }`);
    }
    const { maxTimers } = service.limits;
    const key = options?.key;
    const replaced = key === undefined ? undefined : this.#timerWith(key);
    if (replaced !== undefined && replaced !== name && rules.ownTimerKeys) {
      throw new AeronError(
        'TIMER_KEY_IN_USE',
        `timer '${name}' would replace the pending timer '${replaced}', which has the same key. To keep both, give each its own key, ` +
          `such as \`${name} \${id}\`; to replace it, call ctx.cancel(key) first`,
      );
    }
    const isMoved = rules.movedTimers && replaced !== undefined;
    if (!isMoved && timers.size + this.#newTimers >= maxTimers) {
      throw new AeronError(
        'TOO_MANY_TIMERS',
        `timer '${name}' would be one more than limits.maxTimers, ${maxTimers}; cancel some, or raise the limit`,
      );
    }
    this.#newTimers += isMoved ? 0 : 1;
    const payload = encode(value, 'payload');
    this.length += payload.length;
    this.hash = hashOf(payload, hashOf(deadlineMs, hashOf(name, hashOf(key, this.hash))));
    this.#later(() => {
      this.#effects.lastTimerId++;
      timers.add({ id: this.#effects.lastTimerId, name, payload, key, deadlineMs, intervalMs });
    });
    if (key !== undefined) {
      this.#keys = (this.#keys ?? new Map()).set(key, name);
    }
  }

  #onOutput(kind: 'effect' | 'topic', name: string, encoded: Uint8Array): void {
    for (const observer of this.#effects.observers ?? []) {
      observer.onOutput?.(kind, name, encoded);
    }
  }

  #checkDeclared(topic: string): void {
    const { service } = this.#effects;
    const declared = Object.keys(service.topics);
    if (declared.length > 0 && !declared.includes(topic)) {
      const names = declared.join(', ');
      throw new AeronError('UNKNOWN_TOPIC', `service '${service.name}' declares no topic '${topic}', but: ${names}`);
    }
  }

  #timerWith(key: string): string | undefined {
    return this.#keys?.has(key) ? this.#keys.get(key) : this.#effects.timers.nameOf(key);
  }

  #later(effect: () => void): void {
    if (this.#isOver) {
      throw new AeronError(
        'STALE_STATE',
        'the context of a handler was used after the handler had returned; use that of the current call',
      );
    }
    if (this.#isQuery) {
      throw new AeronError(
        'READ_ONLY_STATE',
        'a query cannot set or cancel timers, and not publish or request effects; make it a command',
      );
    }
    this.#pending ??= [];
    this.#pending.push(effect);
  }
}

function hasOnlyKey(options: unknown): boolean {
  return typeof options === 'object' && Object.keys(options ?? {}).every((name) => name === 'key');
}
