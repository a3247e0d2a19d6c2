import { AeronError, logLevelOf, messageOf, printable, printableLines } from '../agrona/internal.ts';
import { unguarded } from '../platform/guard/mod.ts';
import type { Clock, Environment, LogLevel as ServiceLevel, ServiceLogSink } from '../platform/mod.ts';

type LogLevel = 'info' | 'warn' | 'error';

/** The fields of a log entry, besides time, level and message. */
export interface LogFields {
  /** The name of a service of aeron-ts/kit. */
  readonly service?: string | undefined;
  readonly member?: number | undefined;
  /** The source of the entry, such as 'consensus module'. */
  readonly component?: string | undefined;
  /** The number of similar entries that were dropped since the last one. */
  readonly suppressed?: number | undefined;
  /** The stack trace and the causes of an error, in several lines. */
  readonly stack?: string | undefined;
  /** In a line of the service: the id of the call, such as '1760.0'. Its own fields follow. */
  readonly call?: string | undefined;
  readonly handler?: string | undefined;
  readonly trace_id?: string | undefined;
}

/** A structured logger, such as pino, bunyan or `console`. */
export type Logger = Readonly<Record<LogLevel, (fields: LogFields, message: string) => void>>;

export interface LogOptions {
  /**
   * Receives the log in place of standard error: a pino logger, or any object whose methods `info`, `warn` and `error` take
   * `(fields, message)`. It is called on the thread that has passed it.
   */
  readonly logger?: Logger | undefined;
  /**
   * The format of the log on standard error: 'text', or 'json' for one object per line. By default, it is the value of the
   * variable AERON_LOG_FORMAT, or else 'text'.
   */
  readonly logFormat?: 'text' | 'json' | undefined;
}

export interface ServiceLogOptions extends LogOptions {
  /**
   * The lowest level that `ctx.log` and `cluster.log` write. By default, it is the value of the variable AERON_LOG_LEVEL, or the
   * `level` of `logger`, or else 'info'.
   */
  readonly logLevel?: ServiceLevel | 'off' | undefined;
}

/** The destination of a node's log, in a form that can be sent to its threads. */
export interface LogTarget extends Pick<LogFields, 'service' | 'member'> {
  readonly format: 'text' | 'json';
  /** Applies to the lines of the service. */
  readonly level: ServiceLogSink['level'];
  /** Receives each line in place of standard error. */
  readonly logger?: (line: string) => void;
}

/** Writes an entry. The first line of the text is its message, and the rest is its stack. */
export type Log = (level: LogLevel, text: string, fields?: Pick<LogFields, 'component' | 'suppressed'>) => void;

const LEVELS: readonly LogLevel[] = ['info', 'warn', 'error'];
/** By pino's names. */
const LEVELS_OF_LOGGERS: ReadonlyMap<unknown, ServiceLogSink['level']> = new Map([
  ['trace', 'debug'],
  ['debug', 'debug'],
  ['warn', 'warn'],
  ['error', 'error'],
  ['fatal', 'off'],
  ['silent', 'off'],
]);

/** @throws AeronError CONFIGURATION */
export function logTargetOf(
  { logger, logFormat, logLevel, service, member }: ServiceLogOptions & Pick<LogFields, 'service' | 'member'>,
  environment: Pick<Environment, 'get'>,
): LogTarget {
  const format = logFormat ?? (environment.get('AERON_LOG_FORMAT') || 'text');
  if (format !== 'text' && format !== 'json') {
    throw new AeronError('CONFIGURATION', `option logFormat (AERON_LOG_FORMAT) = '${format}' must be 'text' or 'json'`);
  }
  const ofLogger = LEVELS_OF_LOGGERS.get((logger as { level?: unknown } | undefined)?.level);
  const level = logLevelOf(logLevel, environment) ?? ofLogger ?? 'info';
  if (logger === undefined) {
    return { service, member, format, level };
  }
  if (LEVELS.some((level) => typeof logger?.[level] !== 'function')) {
    throw new AeronError('CONFIGURATION', 'option logger must have the methods info, warn and error, as pino() has');
  }
  return { service, member, format: 'json', level, logger: (line) => forward(line, logger) };
}

export function newLog(
  { service, member, format, logger = (line) => console.error(line) }: Omit<LogTarget, 'level'>,
  clock: Pick<Clock, 'epochTimeMs'>,
): Log {
  const write: Log = (level, text, { component, suppressed } = {}) => {
    const time = new Date(clock.epochTimeMs()).toISOString();
    const [msg, ...rest] = printableLines(text.trimEnd()).split('\n');
    if (format === 'json') {
      const stack = rest.join('\n') || undefined;
      logger(JSON.stringify({ time, level, service, member, component, suppressed, msg, stack }));
      return;
    }
    const others = suppressed === undefined ? '' : ` (and ${suppressed} like this since the last one)`;
    const parts = [headOf({ service, member }, time, level), component && `${component}${others}:`, msg];
    // Only the first line of an entry starts in the first column, so collectors can join the others to it.
    logger([parts.filter(Boolean).join(' '), ...rest].join('\n').replace(/\n(?! )/g, '\n  '));
  };
  // Loggers read the clock, and a handler's error may be reported under the determinism guard.
  return (level, text, fields) => unguarded(write, level, text, fields);
}

/** The beginning of an entry in the text format. */
export function headOf({ service, member }: LogFields, time: string, level: ServiceLevel): string {
  const node = [service, member === undefined ? undefined : `member ${member}`].filter(Boolean).join(' ');
  return `${time} ${level.toUpperCase()}${node && ` [${node}]`}`;
}

/** Writes a message that a component has passed to its `logger`. As upstream's do, these have their level as a prefix. */
export function logMessage(log: Log, text: string): void {
  // Those errors were logged when they occurred, and saving them is a part of every restart.
  if (!/^WARNING: existing errors saved/i.test(text)) {
    log(text.startsWith('WARN') ? 'warn' : 'info', text.replace(/^(WARNING:|WARN -|INFO:) /, ''));
  }
}

/** Returns a function that writes warnings to the log. */
export function warnTo(log: Log): (text: string) => void {
  return (text) => log('warn', printable(text));
}

function forward(line: string, logger: Logger): void {
  const { time: _, level, msg, ...fields } = JSON.parse(line);
  try {
    // Only services log at the level 'debug', for which a logger need not have a method.
    logger[(level in logger ? level : 'info') as LogLevel](fields, msg);
  } catch (error) {
    // A broken logger must not stop the member, or hide the entry.
    console.error(JSON.stringify({ ...JSON.parse(line), loggerError: messageOf(error) }));
  }
}
