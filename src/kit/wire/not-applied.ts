import type { KnownErrorCode } from '../../platform/mod.ts';
import { CallError } from '../definition/mod.ts';

/** Creates the error for a call that is refused before it reaches the service. */
export function notApplied(code: KnownErrorCode, message: string): CallError {
  return new CallError(code, message, { outcome: 'not applied' });
}

/** Replaces an error of `authenticate` or `authorize`, which may contain secrets. */
export function gatewayFailed(): CallError {
  return notApplied('GATEWAY_FAILED', 'the gateway could not check or forward the request; see its log');
}
