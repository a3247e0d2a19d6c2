import { AeronError } from '../../../platform/mod.ts';
import type { Caller } from '../../definition/mod.ts';
import {
  type AttemptEnd,
  type ClaimedEffect,
  type Claims,
  type EffectRequest,
  MAX_EFFECT_ERROR_LENGTH,
  MAX_EFFECT_LENGTH,
  type OperatorRequest,
  type SeenLog,
} from '../../encoding/mod.ts';
import { mayActAs } from './access.ts';
import { applyOutcome, type EffectHost, retryKeptOutcomes, settle } from './effect-outcomes.ts';
import type { Outbox, PendingEffect } from './outbox.ts';
import { reportOutbox } from './outbox-report.ts';
import { failureOf, resultOf } from './outcome-encoding.ts';

/** A claim takes no further effect once it has this many bytes, which also spreads a backlog over the workers. */
const CLAIM_LENGTH = 4096;
const CLAIMED_OVERHEAD = 128;
const MAX_NAMES = 1000;
const MAX_RETRY_AFTER_MS = 86_400_000;
/** Workers wait at least this long for a handler that is not due yet, so that one claim serves many. */
const MIN_HANDLER_WAIT_MS = 250;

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

function claim(host: EffectHost, names: readonly string[]): Claims {
  const { service, outbox, nowMs } = host;
  retryKeptOutcomes(host);
  const claimed: ClaimedEffect[] = [];
  let length = 0;
  for (const name of names) {
    while (length < CLAIM_LENGTH) {
      const effect = outbox.claim(name, nowMs);
      if (effect === undefined) {
        break;
      }
      claimed.push(effect);
      host.onClaim?.(effect.key, outbox.find(effect.key)!.id);
      length += effect.input.length + CLAIMED_OVERHEAD;
    }
  }
  const handlerMs = outbox.nextHandlerMs <= nowMs ? nowMs : Math.max(outbox.nextHandlerMs, nowMs + MIN_HANDLER_WAIT_MS);
  const dueMs = Math.min(handlerMs, ...names.map((name) => outbox.nextDueMs(name)));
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
  if (effect === undefined || effect.kept !== undefined) {
    return undefined;
  }
  if ('outcome' in end) {
    applyOutcome(host, effect, end.outcome);
    retryKeptOutcomes(host);
  } else if (effect.status !== 'running' || effect.lease !== lease) {
    return undefined;
  } else if (end.next === 'hand over') {
    outbox.retry(effect, effect.attempts - 1, nowMs);
  } else if (end.next === 'give up') {
    outbox.giveUp(effect, end.error);
  } else {
    outbox.fail(effect, end.error, nowMs, host.rules.requestedDelays ? requestedDelayMs(end, nowMs) : 0);
  }
  outbox.unblockedMs.set(effect.name, nowMs);
  outbox.wake(effect.name);
  return outbox.find(key)?.status === 'gave up' ? effect.error : undefined;
}

function requestedDelayMs({ retryAfterMs, retryAtMs }: Extract<AttemptEnd, { error: string }>, nowMs: number): number {
  const delayMs = Number.isSafeInteger(retryAtMs) ? retryAtMs! - nowMs : retryAfterMs;
  return Number.isSafeInteger(delayMs) ? Math.min(delayMs!, MAX_RETRY_AFTER_MS) : 0;
}

function operate(host: EffectHost, request: OperatorRequest): unknown {
  const { service, outbox, nowMs } = host;
  if (request.action === 'pause') {
    outbox.pausedBy ??= 'operator';
  } else if (request.action === 'resume') {
    outbox.pausedBy = undefined;
    outbox.unblockedMs = new Map(outbox.names().map((name) => [name, nowMs]));
  } else if (request.action === 'retry') {
    for (const effect of request.key === undefined ? [...outbox].filter(isStuck) : [idleEffect(outbox, request.key)]) {
      outbox.retry(effect, 0, nowMs);
    }
    retryKeptOutcomes(host);
  } else if (request.action === 'abandon') {
    abandon(host, request.key);
  }
  for (const name of outbox.names()) {
    outbox.wake(name);
  }
  const all = [...outbox];
  return reportOutbox(outbox, service, nowMs, [
    all.filter(({ status }) => status === 'gave up'),
    all.filter(isStuck),
    all,
  ]);
}

function isStuck({ status, kept }: PendingEffect): boolean {
  return status === 'gave up' || kept !== undefined;
}

function abandon(host: EffectHost, key: string): void {
  const effect = idleEffect(host.outbox, key);
  if (effect.kept !== undefined) {
    throw new AeronError(
      'HANDLER_FAILED',
      `effect ${key} has run, and abandoning it would lose its outcome: ${effect.error}. Deploy a fix, or remove the cause and retry it`,
    );
  }
  const failure = settle(host, effect, () => ({ ok: false, code: 'ABANDONED', details: undefined }));
  if (failure !== undefined) {
    host.outbox.giveUp(effect, failure.error);
    throw new AeronError('HANDLER_FAILED', `effect ${key} is still pending: ${failure.error}`);
  }
  retryKeptOutcomes(host);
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
