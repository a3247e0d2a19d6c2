import { AeronError } from '../../../platform/mod.ts';
import type { AnyService, EffectOutcome } from '../../definition/mod.ts';
import { decode, type LogRules } from '../../encoding/mod.ts';
import { PASSING_LIMITS } from './call-failures.ts';
import type { Outbox, PendingEffect } from './outbox.ts';
import { isFailure, isResult } from './outcome-encoding.ts';

/** The maximum number of kept outcomes that one request retries, so that a backlog does not delay other calls. */
const MAX_RETRIES = 100;

export interface EffectHost {
  readonly service: AnyService;
  readonly outbox: Outbox;
  readonly rules: LogRules;
  readonly nowMs: number;
  onClaim?(key: string, id: string): void;
  /** Runs the outcome handler, if there is one, and returns how that has ended. `outcome` creates a new copy each time. */
  runHandler(effect: PendingEffect, outcome: () => EffectOutcome): Uint8Array | undefined;
}

type Ending = { ok: true; result: unknown } | { ok: false; code: string; details: unknown };

interface HandlerFailure {
  /** Undefined for a Rejection. */
  readonly code: string | undefined;
  readonly error: string;
}

/**
 * Passes an outcome to its handler, and keeps it if that fails.
 * @throws AeronError MALFORMED_MESSAGE
 */
export function applyOutcome(host: EffectHost, effect: PendingEffect, outcome: Uint8Array): void {
  const { service, outbox, rules, nowMs } = host;
  const failure = settle(host, effect, () => endingIn(outcome));
  if (failure === undefined) {
    return;
  }
  if (!rules.keptOutcomes) {
    outbox.giveUp(effect, failure.error);
    return;
  }
  const { code = '' } = failure;
  const blockedBy = code === 'OUTBOX_FULL' ? outbox.refused : undefined;
  const error =
    blockedBy === undefined ? failure.error : `its outcome handler waits for room: '${blockedBy}' is at maxPending`;
  const before = effect.kept ?? { outcome: new Uint8Array(outcome), runs: 0, failures: 0 };
  const failures = before.failures + (PASSING_LIMITS.has(code) ? 0 : 1);
  outbox.keep(effect, { outcome: before.outcome, runs: before.runs + 1, failures, blockedBy }, error, nowMs);
  // A skipped run would hang or crash the members again.
  if (code === 'CALL_SKIPPED' || failures >= (service.effects[effect.name]?.attempts ?? 0)) {
    outbox.giveUp(effect, error);
  }
}

/** Runs the handlers of the kept outcomes that are due. */
export function retryKeptOutcomes(host: EffectHost): void {
  const { outbox, nowMs } = host;
  const names = new Set<string>();
  for (let runs = 0; runs < MAX_RETRIES && outbox.nextHandlerMs <= nowMs; runs++) {
    const effect = outbox.takeKept();
    applyOutcome(host, effect, effect.kept!.outcome);
    names.add(effect.name);
  }
  for (const name of names) {
    outbox.wake(name);
  }
}

/** Removes an effect atomically with the changes of its outcome handler. If that throws, the effect stays. */
export function settle(host: EffectHost, effect: PendingEffect, ending: () => Ending): HandlerFailure | undefined {
  const { outbox, nowMs, runHandler } = host;
  outbox.refused = undefined;
  const handled = runHandler(effect, () => ({ ...ending(), input: decode(effect.input) }));
  if (handled === undefined || isResult(handled)) {
    outbox.remove(effect, nowMs);
    return undefined;
  }
  // Only the code: the text of a failure may differ between members.
  const [, [code]] = decode(handled) as [number, [string]];
  const advice = isFailure(handled) ? 'see the error log of the members' : 'it must not throw a Rejection';
  return {
    code: isFailure(handled) ? code : undefined,
    error: `its outcome handler failed with ${code.slice(0, 100)}; ${advice}`,
  };
}

/** @throws AeronError MALFORMED_MESSAGE */
function endingIn(bytes: Uint8Array): Ending {
  try {
    const [ok, value, details] = decode(bytes, true) as unknown[];
    return ok === true ? { ok, result: value } : { ok: false, code: String(value), details };
  } catch {
    throw new AeronError('MALFORMED_MESSAGE', 'the outcome of the effect cannot be decoded; use runEffects');
  }
}
