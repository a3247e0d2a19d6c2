import { withoutStack } from '../../cluster/client/mod.ts';
import { CallError, type CallSignal, Rejection } from '../definition/mod.ts';

/**
 * Rejects a call. The error gets the stack of the functions that await the call, which V8 finds by following the promise chain
 * to `resolve`. Capturing a stack when the call is made would slow down every call.
 */
function rejectWithCaller(given: unknown, resolve: (result: unknown) => void, reject: (error: unknown) => void): void {
  // A stack would make shedding load expensive.
  const isFailure = given instanceof CallError && given.code !== 'OVERLOADED';
  if (!isFailure && !Rejection.is(given)) {
    reject(given);
    return;
  }
  // Several calls may fail with one error.
  const error = isFailure
    ? Object.assign(
        withoutStack(() => new CallError(given.code, given.message, given)),
        given,
      )
    : given;
  void Promise.resolve()
    .then(function rejectCall() {
      Error.captureStackTrace?.(error);
      reject(error);
    })
    .then(resolve);
}

/** A closure inside `call` would retain the input, which can be many times larger than its encoding. */
export function tracing(
  resolve: (result: unknown) => void,
  reject: (error: unknown) => void,
): (error: unknown) => void {
  return (error) => rejectWithCaller(error, resolve, reject);
}

export function closedError(wasSent: boolean, cause?: unknown): CallError {
  const why = cause === undefined ? '' : `: ${(cause as Error).message}`;
  const outcome = wasSent ? 'unknown' : 'not applied';
  return new CallError('CLOSED', `the client was closed${why}; the outcome of the call is: ${outcome}`, {
    outcome,
    cause,
  });
}

export function overdueError(wasSent: boolean, limitMs: number, cause: unknown): CallError {
  const outcome = wasSent ? 'unknown' : 'not applied';
  return new CallError(
    'CLUSTER_UNAVAILABLE',
    `the cluster has not served for giveUpAfter = ${limitMs} ms: ${(cause as Error).message}; the client stays open for its ` +
      `live queries, and the outcome of the call is: ${outcome}`,
    { outcome, cause },
  );
}

export function cancelled(wasSent: boolean, { reason }: CallSignal): CallError {
  return wasSent
    ? new CallError('CANCELLED', 'the signal of the call was aborted after it was sent: it may still be applied', {
        outcome: 'unknown',
        cause: reason,
      })
    : new CallError('CANCELLED', 'the signal of the call was aborted before it was sent: it is not applied', {
        outcome: 'not applied',
        cause: reason,
      });
}

export function overloaded(name: string, reason: 'deadline' | 'timeouts'): CallError {
  const why =
    reason === 'deadline' ? 'would not answer before the deadline' : 'other calls of this client have timed out';
  const text = `'${name}' was not called: the cluster is overloaded, and ${why}; call again after a pause, or with a longer deadline`;
  return withoutStack(() => new CallError('OVERLOADED', text, { outcome: 'not applied' }));
}

export function timedOut(name: string, wasSent: boolean, deadlineMs: number): CallError {
  const rest = wasSent
    ? 'may still be applied; query the state, or repeat the call with its idempotency key'
    : 'was not sent, because the cluster does not answer; call again later';
  return new CallError('CALL_TIMEOUT', `'${name}' has passed its deadline of ${deadlineMs} ms, and ${rest}`, {
    outcome: wasSent ? 'unknown' : 'not applied',
  });
}
