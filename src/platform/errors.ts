import type { AeronErrorCode, KnownErrorCode } from './error-codes.ts';
import './timers/mod.ts'; // Must be loaded before tests replace the timers, and every entry loads this file at once.

/**
 * The base of every error that the stack throws. `code` is stable and meant for programs: `docs/reference/errors.md` explains
 * each one. The message names the value, the limit and the option to change, and is meant for people.
 *
 *     if (AeronError.hasCode(error, 'ACTIVE_DRIVER')) { ... }
 *
 * The errors of a program may have codes of its own. If it names them, the compiler checks them:
 *
 *     class AuctionError extends AeronError<'BID_TOO_LOW' | 'AUCTION_OVER'> {}
 */
export class AeronError<Code extends string = AeronErrorCode> extends Error {
  readonly code: Code;

  constructor(code: NoInfer<Code>, message: string, options?: { cause?: unknown }) {
    super(message, options);
    this.name = new.target.name;
    this.code = code;
  }

  /** Whether a value is an AeronError, even one from another copy of this package in the same process. */
  static is(value: unknown): value is AeronError {
    return typeof value === 'object' && value !== null && BRAND in value;
  }

  /** Whether a value is an AeronError with this code. */
  static hasCode(value: unknown, code: KnownErrorCode): value is AeronError {
    return AeronError.is(value) && value.code === code;
  }
}

const BRAND = Symbol.for('aeron-ts.error');
Object.defineProperty(AeronError.prototype, BRAND, { value: true });

/**
 * A condition that the stack handles, but that an operator should know about: a message from an unknown sender that was
 * refused, or a stream that ended. The message begins with `WARN - `, which distinguishes it from an error, and the
 * error log stores it without a stack trace. Upstream: `io.aeron.exceptions.AeronEvent`.
 */
export class AeronEvent extends AeronError {
  constructor(code: AeronErrorCode, message: string, options?: { cause?: unknown }) {
    super(code, `WARN - ${message}`, options);
  }
}

/**
 * An operation that the operating system, or the simulated one, refused. `code` is the system's name for the error
 * (`ENOENT`, `EADDRINUSE`, `ENOSPC`, ...); `operation` is the operation that failed.
 */
export class PlatformError extends AeronError {
  readonly operation: string;

  constructor(code: AeronErrorCode, operation: string, message: string, options?: { cause?: unknown }) {
    super(code, message, options);
    this.operation = operation;
  }

  /** Whether the file system is full, or the disk quota of the user is exceeded. */
  get isDiskFull(): boolean {
    return this.code === 'ENOSPC' || this.code === 'EDQUOT';
  }
}
