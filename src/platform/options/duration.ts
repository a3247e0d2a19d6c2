import { AeronError } from '../mod.ts';

/** A duration: a number of milliseconds, or text such as '500ms', '30s', '5m', '12h' or '1d'. */
export type Duration = number | `${number}${keyof typeof UNITS_MS}`;

const UNITS_MS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;
const TEXT = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)$/;

/**
 * Converts a duration to milliseconds, rounded up.
 * @throws AeronError INVALID_DURATION
 */
export function durationMs(duration: Duration): number {
  const [, count, unit] = (typeof duration === 'string' && TEXT.exec(duration)) || [];
  const value = unit === undefined ? duration : Number(count) * UNITS_MS[unit as keyof typeof UNITS_MS];
  const rounded = typeof value === 'number' ? Math.ceil(value) : Number.NaN;
  if (!Number.isSafeInteger(rounded) || rounded < 0) {
    throw new AeronError(
      'INVALID_DURATION',
      `'${String(duration)}' is not a duration: use a number of milliseconds from 0, or text such as '500ms', '30s', '5m', '12h' or '1d'`,
    );
  }
  return rounded;
}
