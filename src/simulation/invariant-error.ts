import { AeronError } from '../agrona/internal.ts';

/** The error for a violated invariant. */
export class InvariantError extends AeronError {
  constructor(message: string, options?: ErrorOptions) {
    super('INVARIANT_BROKEN', message, options);
  }
}
