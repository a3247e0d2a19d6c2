import { CallError, type CallOptions, type Duration, Rejection } from '../definition/mod.ts';
import { slotKey } from '../encoding/mod.ts';
import { fromJson, notApplied } from '../wire/mod.ts';

/* What `httpClient` and `socketClient` have in common. */

export interface GatewayClientOptions {
  /**
   * For how long a call is repeated while it gets no answer; '1m' by default. Keep it well below `limits.keyTimeoutMs` of the
   * service, after which a repeated command would be applied again.
   */
  readonly giveUpAfter?: Duration;
  /**
   * Reaches `authenticate` of the gateway as `Authorization: Bearer <token>`. A function is called for each request or
   * connection, so it can refresh the token.
   */
  readonly token?: string | (() => string | undefined | Promise<string | undefined>);
}

/** A connection that is silent for this long, despite the gateway's heartbeats, counts as lost. */
export const SILENCE_MS = 40_000;
/**
 * Properties that the language, frameworks and test tools look up on any object, and call if they exist. These clients do not
 * know the names of the service, so the list must not contain likely names of commands, such as `next` or `size`.
 */
const HOOKS =
  /^([$_@]{2}|(then|toJSON|[gs]etter|asymmetricMatch|nodeType|ngOn(Init|Destroy)|onModule(Init|Destroy)|(on|before)Application(Bootstrap|Shutdown))$)/;

/** Returns an object with these members, on which every other name is a call. */
export function withCalls<Client>(
  members: object,
  call: (name: string, input: unknown, options: CallOptions) => Promise<unknown>,
): Client {
  return new Proxy(members, {
    get: (target, name) =>
      typeof name === 'symbol' || name in target || HOOKS.test(name)
        ? Reflect.get(target, name)
        : (input: unknown, options: CallOptions = {}) => call(name, input, options),
  }) as Client;
}

/** @throws CallError UNAUTHENTICATED, which clients retry, because a refresh may have failed only for lack of a network */
export async function tokenOf({ token }: GatewayClientOptions): Promise<string | undefined> {
  try {
    return (await (typeof token === 'function' ? token() : token))?.trim() || undefined;
  } catch (cause) {
    throw new CallError('UNAUTHENTICATED', `the option token has failed: ${cause}`, { outcome: 'not applied', cause });
  }
}

export interface CallKey {
  readonly key: string;
  /** Call this once, when the call will not be sent again. */
  release(): void;
}

/**
 * Returns the source of a client's idempotency keys: the program's own key, or the next one of a free slot. It throws CallError
 * INVALID_IDEMPOTENCY_KEY.
 */
export function callKeys(isOrdered: boolean): (given: string | undefined) => CallKey {
  const free: string[] = [];
  let sequence = 0;
  return (given) => {
    if (given === undefined) {
      // `randomUUID` is missing in pages that were not loaded by HTTPS.
      const slot = free.pop() ?? crypto.getRandomValues(new Uint32Array(4)).join('-');
      return { key: slotKey(slot, ++sequence, isOrdered), release: () => void free.push(slot) };
    }
    if (!/^[!#-~]{1,255}$/.test(given)) {
      throw notApplied(
        'INVALID_IDEMPOTENCY_KEY',
        'an idempotency key has 1 to 255 ASCII characters, without spaces and quotes',
      );
    }
    return { key: `${given}`, release() {} };
  };
}

/** Returns undefined for text that is not from a gateway, such as the error page of a proxy. */
export function read(text: string): unknown {
  try {
    return fromJson(text);
  } catch {
    return undefined;
  }
}

/** Converts the body of a response, or the value of an 'error' frame. */
export function errorOf(body: unknown, { ok, status } = { ok: false, status: 409 }): Rejection | CallError {
  const { code, details, message, outcome } = Object(body);
  if (outcome === 'unknown' || outcome === 'not applied') {
    return new CallError(code, message, { outcome });
  }
  return typeof code === 'string' && (status === 409 || status === 422)
    ? new Rejection(code, details)
    : new CallError(
        'HTTP_STATUS',
        `the answer has status ${status}, and is not from a gateway; check address and credentials`,
        { outcome: ok || status >= 500 ? 'unknown' : 'not applied', cause: status },
      );
}

export function cancelled(signal: AbortSignal, outcome: CallError['outcome']): CallError {
  return new CallError('CANCELLED', 'the signal of the call was aborted', { outcome, cause: signal.reason });
}

export function isTemporary({ status }: Response): boolean {
  return [408, 429, 502, 503, 504].includes(status);
}

/** A signal that is aborted with another one, after a silence, and at `end`. After `stop`, it is never aborted. */
export function watchdog(
  outer: AbortSignal | undefined,
  ms: number,
): { signal: AbortSignal; reset(): void; stop(): void; end(): void } {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const stop = () => {
    clearTimeout(timer);
    outer?.removeEventListener('abort', end);
  };
  const end = () => {
    stop();
    controller.abort();
  };
  const reset = () => {
    clearTimeout(timer);
    timer = setTimeout(end, ms);
  };
  outer?.addEventListener('abort', end);
  reset();
  return { signal: controller.signal, reset, stop, end };
}

/** Waits before the next attempt, partly at random, so that the clients of a failed gateway do not all return at once. */
export async function pause(
  attempt: number,
  response: Response | undefined,
  signal: AbortSignal | undefined,
  endMs = Infinity,
): Promise<void> {
  const ms = 1000 * Number(response?.headers.get('Retry-After')) || Math.min(50 * 2 ** attempt, 2000);
  if (!signal?.aborted) {
    // A timer may run a millisecond early.
    const watch = watchdog(signal, Math.min(ms * (1 + Math.random()), endMs - Date.now() + 2));
    await new Promise((resolve) => watch.signal.addEventListener('abort', resolve));
  }
}
