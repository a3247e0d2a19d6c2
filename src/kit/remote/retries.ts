import { type CallError, Rejection } from '../definition/mod.ts';
import { expiryOf, UNAVAILABLE_CODES } from '../wire/mod.ts';
import type { Login, Token } from './login.ts';
import { untilAborted, watchdog } from './watchdog.ts';

/** How long after the expiry of its token, by the clock of the device, a token function may take to return a new one. */
const RENEWAL_GRACE_MS = 5000;

/** Whether a call should be sent again. A gateway's own 500 is a bug in a handler or a hook, which a retry would only hide. */
export function isTemporaryStatus(status: number, { code }: CallError): boolean {
  const isOfProxy = code === 'HTTP_STATUS';
  return [408, 429, 502, 503, 504].includes(status) || (isOfProxy && status >= 500 && status !== 501);
}

/**
 * Whether a connection or a subscription should be opened again.
 * @param hasStarted whether it has worked before, which rules out a wrong address and a program that opens too many
 */
export function canResume(error: Rejection | CallError, hasStarted: boolean): boolean {
  if (Rejection.is(error)) {
    return false;
  }
  if (error.code === 'HTTP_STATUS') {
    const status = Number(error.cause);
    // Such as the page of a captive portal, or the 404 of a proxy that has no backend during a restart.
    return isTemporaryStatus(status, error) || (hasStarted && (status < 400 || status === 404));
  }
  const isLimit = ['TOO_MANY_SUBSCRIPTIONS', 'TOO_MANY_WATCHES'].includes(error.code);
  return UNAVAILABLE_CODES.includes(error.code) || error.code === 'GATEWAY_FAILED' || (hasStarted && isLimit);
}

/** Growing pauses. They are partly random, so that the clients of a failed gateway do not all return at once. */
export class Backoff {
  #count = 0;

  reset(): void {
    this.#count = 0;
  }

  nextMs(response?: Response): number {
    const ownMs = Math.min(50 * 2 ** this.#count++, 2000);
    return (1000 * Number(response?.headers.get('Retry-After')) || ownMs) * (1 + Math.random());
  }
}

/** The attempts of one call or one connection. */
export class Retries extends Backoff {
  /** The token that the next attempt has to replace. */
  refused: Token | undefined;
  readonly #login: Login;

  constructor(login: Login) {
    super();
    this.#login = login;
  }

  /** @param user undefined if the gateway is too old to name the user */
  onLogin(token: Token, user: string | undefined): void {
    this.refused = undefined;
    if (user !== undefined) {
      this.#login.confirm(token, user);
    }
  }

  /**
   * Returns whether a new token may overcome an error. A refused token is replaced once. An expired one is replaced until the
   * device's clock has passed its expiry too, because many token functions renew it only then.
   */
  canRenew(token: Token, error: Rejection | CallError): boolean {
    const isRefusal = error.code === 'UNAUTHENTICATED' || (error.code === 'HTTP_STATUS' && error.cause === 401);
    if (!isRefusal || token.text === undefined || this.#login.fixedToken !== undefined) {
      return false;
    }
    const canRenew = !token.isReplacement || Date.now() < (expiryOf(error) ?? -Infinity) + RENEWAL_GRACE_MS;
    this.refused = canRenew ? token : undefined;
    return canRenew;
  }

  async pause(signal: AbortSignal, pauseMs: number = this.nextMs()): Promise<void> {
    await untilAborted(watchdog(signal, pauseMs).signal);
  }
}
