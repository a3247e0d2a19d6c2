import { AeronError, type AeronErrorCode, AgentTerminationError } from '../agrona/internal.ts';
import { ErrorCode, errorCodeName } from '../protocol/internal.ts';

/**
 * The driver has refused a command. `code` is the name of `errorCode`, such as 'INVALID_CHANNEL'. When `errorCode` is
 * GENERIC_ERROR because of an error of the operating system, `code` is the name of that: 'EADDRINUSE'.
 */
export class RegistrationError extends AeronError {
  /** The correlation id of the command. */
  readonly correlationId: number;
  /** The number that the driver sent: an `ErrorCode`, or one of a later version. */
  readonly errorCode: ErrorCode | number;

  constructor(correlationId: number, errorCode: number, message: string) {
    const ofSystem = errorCode === ErrorCode.GENERIC_ERROR ? /\((E[A-Z]+)\)/.exec(message)?.[1] : undefined;
    super(
      (ofSystem as AeronErrorCode | undefined) ?? errorCodeName(errorCode),
      `correlationId=${correlationId}, errorCodeValue=${errorCode}, ${message}`,
    );
    this.correlationId = correlationId;
    this.errorCode = errorCode;
  }

  /** Whether the driver may accept the same command later, for instance because an address is about to become free. */
  get isTemporary(): boolean {
    return this.errorCode === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE;
  }
}

/** No driver is running, its heartbeat has stopped, or it did not answer within `driverTimeoutMs`. */
export class DriverTimeoutError extends AeronError {
  constructor(message: string, options?: { cause?: unknown }) {
    super('DRIVER_TIMEOUT', message, options);
  }
}

/** The driver received no heartbeat from this client for too long, considers it dead, and has freed its resources. */
export class ClientTimeoutError extends AeronError {
  constructor(message: string) {
    super('CLIENT_TIMEOUT', message);
  }
}

/**
 * The duty cycle of this client did not run for longer than the client liveness timeout of the driver, which may have
 * freed its resources.
 */
export class ConductorServiceTimeoutError extends AeronError {
  constructor(message: string) {
    super('CONDUCTOR_SERVICE_TIMEOUT', message);
  }
}

/**
 * The channel of a publication or subscription has failed after it was added. No call can throw this; it goes to the
 * `errorHandler`.
 */
export class ChannelEndpointError extends AeronError {
  /** The id of the counter that shows the status of the channel. */
  readonly statusIndicatorId: number;

  constructor(statusIndicatorId: number, message: string) {
    super('CHANNEL_ENDPOINT_ERROR', message);
    this.statusIndicatorId = statusIndicatorId;
  }
}

/** Ends a component whose client has closed. */
export function unexpectedClose(): AgentTerminationError {
  return new AgentTerminationError(
    'unexpected Aeron close: the media driver has stopped, a long pause has timed out its client, or the program has closed ' +
      'that client. Start the media driver if it runs separately, and restart this process',
  );
}
