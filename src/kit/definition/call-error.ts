import { AeronError } from '../../platform/mod.ts';

/**
 * The error of a call that has no result and was not rejected by the service. `outcome` is 'not applied' if the call
 * had no effect and can safely be repeated, or 'unknown' if it was applied either once or not at all.
 */
export class CallError extends AeronError<string> {
  readonly outcome: 'not applied' | 'unknown';
  /** The id of a command whose handler has failed, such as '1760.0', for `aeron history --call`. */
  declare readonly callId?: string;

  constructor(
    code: string,
    message: string,
    { outcome, cause }: { readonly outcome: 'not applied' | 'unknown'; readonly cause?: unknown },
  ) {
    super(code, message, { cause });
    this.outcome = outcome;
  }
}
