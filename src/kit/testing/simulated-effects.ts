import type { Draw } from '../../simulation/internal.ts';
import { effectNames } from '../client/mod.ts';
import { type AnyEffects, type AnyService, type EffectAttempt, Rejection } from '../definition/mod.ts';
import { show } from '../encoding/mod.ts';

const TIMEOUT_MS = 300;
const BACKOFF_MS = 20;
/** The attempts of each effect that the simulation may spoil. */
const SPOILED_ATTEMPTS = 2;

export interface EffectWorld {
  readonly draw: Draw;
  sleep(ms: number): Promise<void>;
  tell(text: string): void;
  fail(error: unknown): void;
}

/** Shortens the timeouts and delays of effects, because virtual minutes take long, and makes up for the spoiled attempts. */
export function withQuickEffects(service: AnyService): AnyService {
  const quick = { timeoutMs: TIMEOUT_MS, backoffMs: BACKOFF_MS, maxBackoffMs: BACKOFF_MS };
  const effects = Object.entries(service.effects).map(([name, effect]) => [
    name,
    { ...effect, ...quick, attempts: effect.attempts + SPOILED_ATTEMPTS },
  ]);
  return { ...service, effects: Object.fromEntries(effects) };
}

/** Delays fakes by random times, and loses or delays their answers, so that they run twice, late and out of order. */
export function unreliable(fakes: AnyEffects, { draw, sleep, tell, fail }: EffectWorld): AnyEffects {
  const wrap = (name: string) => async (input: never, attempt: EffectAttempt) => {
    const fault = attempt.attempt <= SPOILED_ATTEMPTS ? draw.pick(['none', 'none', 'lost', 'late']) : 'none';
    await sleep(draw.between(0, TIMEOUT_MS / 2) + (fault === 'late' ? TIMEOUT_MS : 0));
    tell(
      `attempt ${attempt.attempt} of effect ${name}(${show(input)}) runs${fault === 'none' ? '' : `; its answer is ${fault}`}`,
    );
    const answer = (async () => fakes[name]!(input, attempt))();
    await answer.catch((error) => isAssertion(error) && fail(error));
    if (fault === 'lost') {
      throw new Error('the simulation has lost the answer');
    }
    // A Retry-After is shortened like the other delays.
    return answer.catch((cause) => Promise.reject(Rejection.is(cause) ? cause : { cause, retryAfter: BACKOFF_MS }));
  };
  return Object.fromEntries(effectNames(fakes).map((name) => [name, wrap(name)]));
}

/** A failed assertion in a fake must fail the test, instead of being retried. Jest's errors have a `matcherResult`. */
export function isAssertion(error: unknown): boolean {
  const { name, matcherResult } = Object(error);
  return name === 'AssertionError' || matcherResult !== undefined;
}
