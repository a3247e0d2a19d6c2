import { AeronError } from '../../platform/mod.ts';
import { type Duration, durationMs } from '../../platform/options/mod.ts';

/** About 32 years. gRPC's deadlines are points in time, so that mistake is likely. */
const TIMESTAMP_MS = 1e12;

/**
 * Converts the option `deadline` of a call to milliseconds.
 * @throws AeronError INVALID_DURATION
 */
export function callDeadlineMs(deadline: Duration): number {
  const deadlineMs = durationMs(deadline);
  if (deadlineMs >= TIMESTAMP_MS) {
    throw new AeronError(
      'INVALID_DURATION',
      `the deadline ${deadline} is over 30 years, and looks like a timestamp; pass the time that the call may take, such as '1s'`,
    );
  }
  return deadlineMs;
}
