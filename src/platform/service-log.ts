export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** Writes a line. The fields may also come first, as in pino. It never throws, and has no effect on the state. */
export interface LogMethod {
  (message: string, fields?: object): void;
  (fields: object, message?: string): void;
}

/** The log of a service: `ctx.log` in the kit, and `cluster.log` in a `ClusteredService`. */
export type ServiceLog = Readonly<Record<LogLevel, LogMethod>>;

/** A line that a service has logged. */
export interface LogLine {
  readonly level: LogLevel;
  readonly message: string;
  /** A copy of the given fields, as JSON values of limited size. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The id of the call for `aeron history`, such as '1760.0'. Queries have none. Without the kit, it is the log position. */
  readonly call?: string | undefined;
  /** Such as "command 'buy'". */
  readonly handler?: string | undefined;
  /** The W3C trace id, if the call is traced. */
  readonly traceId?: string | undefined;
}

/** Receives the lines of the services in a thread. */
export interface ServiceLogSink {
  /** The lowest level that it wants. */
  readonly level: LogLevel | 'off';
  /** Must not block. Returns false if it has dropped the line. */
  write(line: LogLine): boolean;
}
