import { AeronError, type Environment, type LogLine, type ServiceLogSink } from '../../platform/mod.ts';
import { printable } from './printable.ts';

/** In ascending order. */
export const LOG_LEVELS = ['debug', 'info', 'warn', 'error', 'off'] as const;

/** Returns one line of text, such as `command 'buy' 1760.0: sold seat="A1"`. */
export function describeLine({ handler, call, message, fields, traceId }: LogLine): string {
  const place = [handler, call].filter(Boolean).join(' ');
  const pairs = Object.entries(fields).map(
    ([name, value]) => `${/^[\w.-]+$/.test(name) ? name : JSON.stringify(name)}=${JSON.stringify(value)}`,
  );
  const parts = [place && `${place}:`, message, ...pairs, traceId && `trace_id=${traceId}`];
  return printable(parts.filter(Boolean).join(' '));
}

/**
 * Returns the level that an option or AERON_LOG_LEVEL sets, if any.
 * @throws AeronError CONFIGURATION
 */
export function logLevelOf(
  given: string | undefined,
  environment: Pick<Environment, 'get'>,
): ServiceLogSink['level'] | undefined {
  const text = given ?? (environment.get('AERON_LOG_LEVEL') || undefined);
  const level = LOG_LEVELS.find((each) => each === String(text).toLowerCase());
  if (text !== undefined && level === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option logLevel (AERON_LOG_LEVEL) = '${text}' must be one of ${LOG_LEVELS.join(', ')}`,
    );
  }
  return level;
}
