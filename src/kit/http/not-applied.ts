import type { KnownErrorCode } from '../../platform/mod.ts';
import { CallError } from '../definition/mod.ts';

/** Creates the error for a call that is refused before it reaches the service. */
export function notApplied(code: KnownErrorCode, message: string): CallError {
  return new CallError(code, message, { outcome: 'not applied' });
}
