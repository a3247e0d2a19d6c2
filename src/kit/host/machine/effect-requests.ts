import { AeronError } from '../../../platform/mod.ts';
import type { AnyService, Caller, EffectOutcome } from '../../definition/mod.ts';
import {
  type ClaimedEffect,
  type Claims,
  decode,
  type EffectRequest,
  MAX_EFFECT_ERROR_LENGTH,
  MAX_EFFECT_LENGTH,
  type OperatorRequest,
  type SeenLog,
} from '../../encoding/mod.ts';
import { mayActAs } from './access.ts';
import type { Outbox, PendingEffect } from './outbox.ts';
import { reportOutbox } from './outbox-report.ts';
import { failureOf, isFailure, isResult, resultOf } from './outcome-encoding.ts';

/** A claim takes no further effect once it has this many bytes, which also spreads a backlog over the workers. */
const CLAIM_LENGTH = 4096;
const CLAIMED_OVERHEAD = 128;
const MAX_NAMES = 1000;

export interface EffectHost {
  readonly service: AnyService;
  readonly outbox: Outbox;
  readonly nowMs: number;
  /** Runs the outcome handler, if there is one, and returns how that has ended. `outcome` creates a new copy each time. */
  runHandler(effect: PendingEffect, outcome: () => EffectOutcome): Uint8Array | undefined;
}

/** Applies the built-in call of a worker or an operator, and returns its encoded outcome. */
export function applyEffectRequest(host: EffectHost, request: unknown, caller: Caller): Uint8Array {
  if (!isRequest(request)) {
    return failureOf('MALFORMED_MESSAGE', 'this is not a request about effects; use runEffects, or `aeron effects`');
  }
  try {
    checkPermission(request, caller);
    if (request.action === 'report') {
      return resultOf(report(host, request));
    }
    identify(host.outbox, request, caller);
    host.outbox.expireLeases(host.nowMs);
    return resultOf(request.action === 'claim' ? claim(host, request.names) : operate(host, request));
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return failureOf(error.code, error.message);
  }
}

function checkPermission({ action }: EffectRequest, { principal, user }: Caller): void {
  const needed = action === 'claim' || action === 'report' ? 'worker' : 'operator';
  if (!mayActAs(needed, principal) || user !== undefined) {
    throw new AeronError(
      'FORBIDDEN_CALL',
      `this credential may not ${needed === 'worker' ? 'run' : 'manage'} effects; use one from ` +
        `\`aeron credentials create <name> --role ${needed}\``,
    );
  }
}

function identify(outbox: Outbox, { action, seen }: { action: string; seen: SeenLog }, caller: Caller): void {
  if (seen.clientId !== caller.clientId) {
    throw new AeronError('TIMELINE_CHANGED', 'the request was made before the client got a new id; repeat it');
  }
  if (seen.identity !== undefined) {
    outbox.identify(seen.identity);
  } else if (action === 'resume') {
    outbox.timeline = undefined;
  } else if (action === 'claim' && outbox.timeline !== undefined) {
    throw new AeronError(
      'EFFECTS_UNAVAILABLE',
      'the leader does not know its timeline, so the cluster may have been restored; if this lasts, run `aeron effects resume`',
    );
  }
}

function claim({ service, outbox, nowMs }: EffectHost, names: readonly string[]): Claims {
  const claimed: ClaimedEffect[] = [];
  let length = 0;
  for (const name of names) {
    while (length < CLAIM_LENGTH) {
      const effect = outbox.claim(name, nowMs);
      if (effect === undefined) {
        break;
      }
      claimed.push(effect);
      length += effect.input.length + CLAIMED_OVERHEAD;
    }
  }
  const dueMs = Math.min(...names.map((name) => outbox.nextDueMs(name)));
  return {
    claimed,
    waitMs: dueMs === Infinity ? undefined : Math.max(0, dueMs - nowMs),
    pausedBy: outbox.pausedBy,
    undeclared: names.filter((name) => !Object.hasOwn(service.effects, name)),
  };
}

/** The first outcome counts, whichever attempt it is from. Returns the reason if the effect gives up now. */
function report(host: EffectHost, { key, lease, end }: EffectRequest & { action: 'report' }): string | undefined {
  const { outbox, nowMs } = host;
  const effect = outbox.find(key);
  if (effect === undefined) {
    return undefined;
  }
  if ('outcome' in end) {
    settle(host, effect, () => endingIn(end.outcome));
  } else if (effect.status !== 'running' || effect.lease !== lease) {
    return undefined;
  } else if (end.next === 'hand over') {
    outbox.retry(effect, effect.attempts - 1, nowMs);
  } else if (end.next === 'give up') {
    outbox.giveUp(effect, end.error);
  } else {
    outbox.fail(effect, end.error, nowMs);
  }
  outbox.unblockedMs.set(effect.name, nowMs);
  outbox.wake(effect.name);
  return outbox.find(key)?.status === 'gave up' ? effect.error : undefined;
}

type Ending = { ok: true; result: unknown } | { ok: false; code: string; details: unknown };

/** @throws AeronError MALFORMED_MESSAGE */
function endingIn(bytes: Uint8Array): Ending {
  try {
    const [ok, value, details] = decode(bytes, true) as unknown[];
    return ok === true ? { ok, result: value } : { ok: false, code: String(value), details };
  } catch {
    throw new AeronError('MALFORMED_MESSAGE', 'the outcome of the effect cannot be decoded; use runEffects');
  }
}

/** Removes an effect atomically with the changes of its outcome handler. If that throws, the effect stays, and gives up. */
function settle({ outbox, runHandler }: EffectHost, effect: PendingEffect, ending: () => Ending): boolean {
  const handled = runHandler(effect, () => ({ ...ending(), input: decode(effect.input) }));
  if (handled === undefined || isResult(handled)) {
    outbox.remove(effect);
    return true;
  }
  // Only the code: the text of a failure may differ between members.
  const [, [code]] = decode(handled) as [number, [string]];
  const advice = isFailure(handled) ? 'see the error log of the members' : 'it must not throw a Rejection';
  outbox.giveUp(effect, `its outcome handler failed with ${code.slice(0, 100)}; ${advice}`);
  return false;
}

function operate(host: EffectHost, request: OperatorRequest): unknown {
  const { service, outbox, nowMs } = host;
  const withStatus = (gaveUp: boolean) => [...outbox].filter(({ status }) => (status === 'gave up') === gaveUp);
  if (request.action === 'pause') {
    outbox.pausedBy ??= 'operator';
  } else if (request.action === 'resume') {
    outbox.pausedBy = undefined;
    outbox.unblockedMs = new Map(outbox.names().map((name) => [name, nowMs]));
  } else if (request.action === 'retry') {
    for (const effect of request.key === undefined ? withStatus(true) : [idleEffect(outbox, request.key)]) {
      outbox.retry(effect, 0, nowMs);
    }
  } else if (request.action === 'abandon') {
    const effect = idleEffect(outbox, request.key);
    if (!settle(host, effect, () => ({ ok: false, code: 'ABANDONED', details: undefined }))) {
      throw new AeronError('HANDLER_FAILED', `effect ${request.key} is still pending: ${effect.error}`);
    }
  }
  for (const name of outbox.names()) {
    outbox.wake(name);
  }
  return reportOutbox(outbox, service, nowMs, [withStatus(true), withStatus(false)]);
}

function idleEffect(outbox: Outbox, key: string): PendingEffect {
  const effect = outbox.find(key);
  if (effect === undefined) {
    throw new AeronError('UNKNOWN_EFFECT', `no pending effect has the key '${key}'; \`aeron effects\` lists the keys`);
  }
  if (effect.status === 'running') {
    throw new AeronError('EFFECT_RUNNING', `effect ${key} is running; wait until its attempt has ended`);
  }
  return effect;
}

function isRequest(value: unknown): value is EffectRequest {
  const { action, seen, names, key, end } = fieldsOf(value);
  if (action === 'report') {
    const { outcome, error } = fieldsOf(end);
    const isEnd =
      'outcome' in fieldsOf(end)
        ? outcome instanceof Uint8Array && outcome.length <= MAX_EFFECT_LENGTH
        : isShortText(error);
    return isShortText(key) && isEnd;
  }
  const isComplete =
    (action === 'claim' && Array.isArray(names) && names.length <= MAX_NAMES && names.every(isShortText)) ||
    (action === 'retry' && (key === undefined || isShortText(key))) ||
    (action === 'abandon' && isShortText(key)) ||
    action === 'status' ||
    action === 'pause' ||
    action === 'resume';
  const { identity } = fieldsOf(seen);
  return isComplete && 'clientId' in fieldsOf(seen) && (identity === undefined || isIdentity(identity));
}

function isIdentity(value: unknown): boolean {
  const { ancestors = [] } = fieldsOf(value);
  const hasTimeline = (each: unknown) => {
    const { timeline } = fieldsOf(each);
    return typeof timeline === 'string' && /^[0-9a-f]{16}$/.test(timeline);
  };
  return (
    hasTimeline(value) &&
    Array.isArray(ancestors) &&
    ancestors.every((each) => hasTimeline(each) && Number.isSafeInteger(each.forkPosition))
  );
}

function isShortText(value: unknown): boolean {
  return typeof value === 'string' && value.length <= MAX_EFFECT_ERROR_LENGTH;
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}
