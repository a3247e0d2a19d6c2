import { AeronError, messageOf } from '../../agrona/internal.ts';
import { type AnyEffects, Rejection } from '../definition/mod.ts';
import {
  type AttemptEnd,
  type ClaimedEffect,
  decode,
  encode,
  MAX_EFFECT_ERROR_LENGTH,
  MAX_EFFECT_LENGTH,
} from '../encoding/mod.ts';

/** @throws AeronError CONFIGURATION */
export function checkEffects(effects: unknown): asserts effects is AnyEffects {
  const isObject = typeof effects === 'object' && effects !== null;
  const wrong = isObject ? Object.entries(effects).find(([, each]) => typeof each !== 'function') : undefined;
  if (!isObject || wrong !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option ${wrong ? `effects.${wrong[0]} is not a function` : 'effects is not an object'}; write ` +
        'effects: { async charge(input, { key, signal }) { ... } }',
    );
  }
}

/** Runs the function of an effect. Never rejects. */
export async function attemptEffect(
  effects: AnyEffects,
  { name, key, input, attempt }: ClaimedEffect,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  try {
    return ended([true, await effects[name]!(decode(input) as never, { key, signal, attempt })]);
  } catch (error) {
    // A function that turns every error into a Rejection must not make a failure of a timeout.
    return Rejection.is(error) && !signal.aborted
      ? ended([false, String(error.code), error.details])
      : { error: describe(error), next: 'retry' };
  }
}

/** An outcome that cannot be stored is a bug in the function, which another attempt would repeat. */
function ended(ending: readonly unknown[]): AttemptEnd {
  try {
    const outcome = encode(ending, 'result', '[1]');
    if (outcome.length <= MAX_EFFECT_LENGTH) {
      return { outcome };
    }
    const error = `the result has ${outcome.length} bytes, and the limit is ${MAX_EFFECT_LENGTH}; store it elsewhere, and return a reference`;
    return { error, next: 'give up' };
  } catch (error) {
    return { error: describe(error), next: 'give up' };
  }
}

/** Includes the cause, because that of `fetch` says only 'fetch failed'. */
function describe(error: unknown): string {
  try {
    const cause = error instanceof Error && error.cause !== undefined ? `: ${messageOf(error.cause)}` : '';
    return `${messageOf(error)}${cause}`.slice(0, MAX_EFFECT_ERROR_LENGTH);
  } catch {
    return 'the function threw a value that cannot be converted to text';
  }
}
