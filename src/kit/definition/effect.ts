import { AeronError } from '../../platform/mod.ts';
import { checkNames, type Duration, durationMs } from '../../platform/options/mod.ts';
import type { LogContext } from './handler.ts';

export interface EffectOptions {
  /** How long one attempt may take, up to a day; '30s' by default. It is also how long the crash of a worker delays its effects. */
  readonly timeout?: Duration;
  /** The number of attempts after which an effect gives up and waits for an operator; 20 by default. */
  readonly attempts?: number;
  /** The delay after the first failed attempt; '1s' by default. It doubles each time, and jitter shortens it by up to a quarter. */
  readonly backoff?: Duration;
  /** The longest delay between two attempts, up to a day; '5m' by default. */
  readonly maxBackoff?: Duration;
  /** The maximum number of attempts in progress, across all workers; 32 by default. */
  readonly concurrency?: number;
  /** The maximum number of these effects without an outcome; 10,000 by default. Beyond it, `ctx.effect` throws OUTBOX_FULL. */
  readonly maxPending?: number;
}

/** A declared effect: see `effect`. */
export interface Effect<Input = unknown, Result = unknown> {
  readonly timeoutMs: number;
  readonly attempts: number;
  readonly backoffMs: number;
  readonly maxBackoffMs: number;
  readonly concurrency: number;
  readonly maxPending: number;
  /** Carries the types for the compiler; never set. */
  readonly types?: { readonly input: Input; readonly result: Result };
}

/** How an effect has ended: with the result of its function, or with the `Rejection` that it threw. */
export type EffectOutcome<Input = unknown, Result = unknown> =
  | { readonly ok: true; readonly input: Input; readonly result: Result }
  | { readonly ok: false; readonly input: Input; readonly code: string; readonly details: unknown };

export interface EffectAttempt {
  /** The idempotency key for the external system: the same in all attempts of one effect, and at most 64 characters long. */
  readonly key: string;
  /** Aborted at the timeout, and when the worker closes. */
  readonly signal: AbortSignal;
  /** The number of this attempt, from 1. It starts again when an operator retries the effect. */
  readonly attempt: number;
}

/** The functions that perform the effects of a service. A `Rejection` is a final outcome; after any other error, they run again. */
export type EffectsOf<Defined> = Defined extends { readonly effects: infer Effects }
  ? {
      readonly [Name in keyof Effects]: Effects[Name] extends Effect<infer Input, infer Result>
        ? (input: Input, attempt: EffectAttempt) => Result | PromiseLike<Result>
        : never;
    }
  : never;

export type AnyEffects = Readonly<Record<string, (input: never, attempt: EffectAttempt) => unknown>>;

/** The inputs of effects, by name. */
export type EffectInputs<Effects> = {
  [Name in keyof Effects]: Effects[Name] extends Effect<infer Input> ? Input : unknown;
};

/** The handlers for the outcomes of effects, by name. */
export type OutcomeHandlers<State, Effects, Ctx> = {
  readonly [Name in keyof Effects]?: (
    state: State,
    outcome: Effects[Name] extends Effect<infer Input, infer Result> ? EffectOutcome<Input, Result> : never,
    context: Ctx & LogContext,
  ) => void;
};

const DEFAULTS = {
  timeout: '30s',
  attempts: 20,
  backoff: '1s',
  maxBackoff: '5m',
  concurrency: 32,
  maxPending: 10_000,
} as const satisfies Required<EffectOptions>;
const DAY_MS = 86_400_000;

/**
 * Declares work outside the service, such as a payment or an email. `ctx.effect` requests it, a worker performs it at least once,
 * and the handler of the same name in `outcomes` gets its outcome exactly once.
 *
 *     effects: { charge: effect<{ order: number; cents: number }, { chargeId: string }>({ timeout: '10s' }) }
 *
 * @throws AeronError INVALID_DEFINITION, INVALID_DURATION
 */
export function effect<Input, Result = void>(options: EffectOptions = {}): Effect<Input, Result> {
  checkNames('an effect', options, DEFAULTS, 'INVALID_DEFINITION');
  const checked = (name: string, value: number, max: number, range: string) => {
    if (!Number.isSafeInteger(value) || value < 1 || value > max) {
      throw new AeronError('INVALID_DEFINITION', `${name} of an effect is ${value}; use ${range}`);
    }
    return value;
  };
  const ms = (name: 'timeout' | 'backoff' | 'maxBackoff') =>
    checked(name, durationMs(options[name] ?? DEFAULTS[name]), DAY_MS, "a duration from '1ms' to '1d'");
  const count = (name: 'attempts' | 'concurrency' | 'maxPending') =>
    checked(name, options[name] ?? DEFAULTS[name], Infinity, 'a whole number from 1');
  return {
    timeoutMs: ms('timeout'),
    attempts: count('attempts'),
    backoffMs: ms('backoff'),
    maxBackoffMs: Math.max(ms('backoff'), ms('maxBackoff')),
    concurrency: count('concurrency'),
    maxPending: count('maxPending'),
  };
}
