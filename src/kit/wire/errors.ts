import { CallError, Rejection } from '../definition/mod.ts';

/** Errors of one gateway or one moment. A WebSocket closes instead of reporting them, and its client resends. */
const TRANSIENT_CODES = ['CALL_TIMEOUT', 'CANCELLED', 'CLOSED', 'CLUSTER_UNAVAILABLE', 'GATEWAY_BUSY'];
/** Errors after which the same request may succeed later: HTTP status 503. */
export const UNAVAILABLE_CODES: readonly string[] = [
  ...TRANSIENT_CODES,
  ...['EFFECTS_UNAVAILABLE', 'NOT_ACTIVE_YET', 'WRONG_CLUSTER', 'WRONG_SERVICE'],
  ...['MEMORY_FULL', 'OUTBOX_FULL', 'OVERLOADED', 'STORAGE_SPACE', 'TOO_MANY_KEYS'],
];

export function isTransient(error: unknown): boolean {
  return TRANSIENT_CODES.includes(Object(error).code) && 'outcome' in Object(error);
}

/** Adds to a refusal when the login expired, in milliseconds since 1970. */
export function withExpiry(error: CallError, expiresAt: unknown): CallError {
  return Number.isFinite(expiresAt) ? Object.assign(error, { expiresAt }) : error;
}

export function expiryOf(error: Error): number | undefined {
  return Reflect.get(error, 'expiresAt');
}

/** Returns the body of an error response, or the value of an 'error' frame. */
export function errorValue(error: Rejection | CallError): object {
  const { code, message } = error;
  const expiresAt = expiryOf(error);
  return error instanceof CallError
    ? { code, message, outcome: error.outcome, ...(expiresAt !== undefined && { expiresAt }) }
    : { code, details: error.details };
}

/** The reverse of `errorValue`. Anything else, such as the page of a proxy, becomes HTTP_STATUS with the status as its cause. */
export function errorOf(body: unknown, { ok, status } = { ok: false, status: 409 }): Rejection | CallError {
  const { code, details, message, outcome, expiresAt } = Object(body);
  if (outcome === 'unknown' || outcome === 'not applied') {
    return withExpiry(new CallError(code, message, { outcome }), expiresAt);
  }
  return typeof code === 'string' && (status === 409 || status === 422)
    ? new Rejection(code, details)
    : new CallError(
        'HTTP_STATUS',
        `the answer has status ${status}, and is not from a gateway; check address and credentials`,
        { outcome: ok || status >= 500 ? 'unknown' : 'not applied', cause: status },
      );
}
