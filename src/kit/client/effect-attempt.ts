import { AeronError } from '../../agrona/internal.ts';
import { type AnyEffects, Rejection } from '../definition/mod.ts';
import { type AttemptEnd, type ClaimedEffect, decode, encode, MAX_EFFECT_LENGTH } from '../encoding/mod.ts';
import { isTracing, type Span, traceEffect } from '../tracing/mod.ts';
import { describeFailure } from './effect-failure.ts';
import { withPlainObjects } from './plain-result.ts';

/** The prototypes of an object, without the `Object.prototype` of any realm. */
function prototypesOf(object: object): object[] {
  const parent = Object.getPrototypeOf(object);
  return parent === null || Object.hasOwn(parent, 'isPrototypeOf') ? [] : [parent, ...prototypesOf(parent)];
}

/** An instance of a class also has fields and methods that are not effects. */
export function isInstance(effects: object): boolean {
  return prototypesOf(effects).length > 0;
}

/** The names of the functions of an object, including inherited methods. */
export function effectNames(effects: AnyEffects): string[] {
  const inherited = prototypesOf(effects)
    .flatMap((prototype) => Object.entries(Object.getOwnPropertyDescriptors(prototype)))
    .flatMap(([name, { get }]) => (name === 'constructor' || get !== undefined ? [] : name));
  return [...new Set([...Object.keys(effects), ...inherited])].filter((name) => typeof effects[name] === 'function');
}

/** @throws AeronError CONFIGURATION */
export function checkEffects(effects: unknown): asserts effects is AnyEffects {
  const isObject = typeof effects === 'object' && effects !== null;
  const wrong =
    isObject && !isInstance(effects)
      ? Object.entries(effects).find(([, each]) => typeof each !== 'function')
      : undefined;
  if (!isObject || wrong !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option ${wrong ? `effects.${wrong[0]} is not a function` : 'effects is not an object'}; write ` +
        'effects: { async charge(input, { key, signal }) { ... } }',
    );
  }
}

/** What stays in the worker of an attempt. */
export interface AttemptDetails {
  /** The trace context of the call that has requested the effect. */
  readonly trace?: Uint8Array | undefined;
  span?: Span | undefined;
  thrown?: unknown;
}

/** Runs the function of an effect, and fills in `details`. Never rejects. */
export async function attemptEffect(
  effects: AnyEffects,
  effect: ClaimedEffect,
  signal: AbortSignal,
  details: AttemptDetails = {},
): Promise<AttemptEnd> {
  const { name, key, input, attempt } = effect;
  const perform = (span?: Span): unknown => {
    details.span = span;
    return effects[name]!(decode(input) as never, { key, signal, attempt });
  };
  try {
    return ended([
      true,
      await (details.trace && isTracing() ? traceEffect(effect, details.trace, perform) : perform()),
    ]);
  } catch (error) {
    details.thrown = error;
    // A function that turns every error into a Rejection must not make a failure of a timeout.
    return Rejection.is(error) && !signal.aborted
      ? ended([false, String(error.code), error.details])
      : { ...describeFailure(error), next: 'retry' };
  }
}

/** An outcome that cannot be stored is a bug in the function, which another attempt would repeat. */
function ended(ending: readonly unknown[]): AttemptEnd {
  try {
    const outcome = encode(withPlainObjects(ending), 'result', '[1]');
    if (outcome.length <= MAX_EFFECT_LENGTH) {
      return { outcome };
    }
    throw new RangeError(
      `the result has ${outcome.length} bytes, and the limit is ${MAX_EFFECT_LENGTH}; store it elsewhere, and return a reference`,
    );
  } catch (cause) {
    const message = `the function has ${ending[0] ? 'succeeded' : 'thrown a Rejection'}, but its outcome cannot be stored`;
    return { ...describeFailure({ message, cause }), next: 'give up' };
  }
}
