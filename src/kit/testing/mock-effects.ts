import { AeronError } from '../../platform/mod.ts';
import { attemptEffect, effectNames } from '../client/mod.ts';
import type { AnyEffects, AnyService } from '../definition/mod.ts';
import { type Claims, decode, type EffectRequest } from '../encoding/mod.ts';
import { keyOf, type ServiceCore } from '../host/mod.ts';
import { checkFakes } from './check-fakes.ts';
import { isAssertion } from './simulated-effects.ts';

const MAX_RUNS = 100_000;

/** An effect without an outcome. */
export interface MockEffect {
  readonly effect: string;
  readonly input: unknown;
  readonly key: string;
  readonly status: 'waiting' | 'running' | 'gave up';
  readonly attempts: number;
  /** Why the last attempt has failed. */
  readonly error: string | undefined;
  /** Set if it has run, and its outcome is kept because the handler has failed. */
  readonly isKept?: true;
}

/** The members of a mock cluster for effects. A command or query of the same name takes precedence. */
export interface MockEffects {
  /** The effects without an outcome, oldest first. */
  readonly effects: readonly MockEffect[];
  /**
   * Runs the fakes of all effects that are due, and their outcome handlers, until none is left. After a failed attempt, `advance`
   * past the backoff first.
   */
  runEffects(): Promise<void>;
}

export function pendingEffects({ outbox }: ServiceCore): MockEffect[] {
  return Array.from(outbox, (pending) => {
    const { name, input, status, attempts, error, kept } = pending;
    return {
      effect: name,
      input: decode(input),
      key: keyOf(pending),
      status,
      attempts,
      error,
      ...(kept && { isKept: true }),
    };
  });
}

/** Does the work of a worker. @param call makes the built-in call with the id of the mock's client */
export async function runFakes(
  fakes: unknown,
  service: AnyService,
  call: (request: (clientId: number) => EffectRequest) => unknown,
): Promise<void> {
  checkFakes(fakes, [service]);
  const names = effectNames(fakes);
  for (let runs = 0; runs < MAX_RUNS;) {
    const { claimed, waitMs } = call((clientId) => ({
      action: 'claim',
      names,
      seen: { clientId, identity: undefined },
    })) as Claims;
    if (claimed.length === 0 && waitMs !== 0) {
      return;
    }
    for (const effect of claimed) {
      const { name, key, lease } = effect;
      let thrown: unknown;
      const watched: AnyEffects[string] = async (input, attempt) => {
        try {
          return await fakes[name]!(input, attempt);
        } catch (error) {
          thrown = error;
          throw error;
        }
      };
      const end = await attemptEffect({ [name]: watched }, effect, new AbortController().signal);
      if (isAssertion(thrown)) {
        throw thrown;
      }
      call(() => ({ action: 'report', key, lease, end }));
      runs++;
    }
  }
  throw new AeronError(
    'OUT_OF_RANGE',
    `effects are still due after ${MAX_RUNS} runs; check for outcome handlers that request them without end`,
  );
}
