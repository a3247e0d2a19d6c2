import { types } from 'node:util';
import { AeronError, type AeronErrorCode } from '../agrona/internal.ts';

/** Options that are functions without a result. Other threads can call them by sending a message. */
const CALLBACKS: ReadonlySet<string> = new Set(['errorHandler', 'logger', 'terminationHook', 'warn']);

/** A function that another thread calls, with strings and errors as arguments. */
export type Callback = (...given: readonly unknown[]) => void;

/** A placeholder for a callback in options that are sent to another thread. */
interface CallbackMark {
  readonly callbackId: number;
}

/** The serialized form of an error that is sent to another thread. */
export interface CrossingError {
  readonly code: AeronErrorCode;
  readonly message: string;
  readonly stack: string | undefined;
  readonly cause: CrossingError | undefined;
}

/** Serializes an error and its causes for another thread, which restores it with `errorOf`. */
export function describeError(error: unknown, maxCauses = 8): CrossingError {
  const { message, stack, cause } = isError(error) ? error : new Error(String(error));
  const code = AeronError.is(error) ? error.code : 'UNEXPECTED';
  const hasCause = isError(cause) && maxCauses > 0;
  return { code, message, stack, cause: hasCause ? describeError(cause, maxCauses - 1) : undefined };
}

/** Restores an error from another thread, with its original stack and causes. */
export function errorOf({ code, message, stack, cause }: CrossingError): AeronError {
  const error = new AeronError(code, message, cause && { cause: errorOf(cause) });
  if (stack !== undefined) {
    error.stack = stack;
  }
  return error;
}

/**
 * Serializes options for another thread. They may contain plain values, and plain objects and arrays of these.
 * Callbacks are replaced by placeholders, and added to `callbacks`.
 * @param path the name of the options in messages
 * @throws AeronError CONFIGURATION for any other function or object, as it would not work in another thread
 */
export function sendable<Options>(options: Options, callbacks: Callback[], path = ''): Options {
  const entries = Object.entries(options as object).map(([name, value]) => {
    const place = path === '' ? name : `${path}.${name}`;
    if (typeof value === 'function' && CALLBACKS.has(name)) {
      return [name, { callbackId: callbacks.push(value as Callback) - 1 } satisfies CallbackMark];
    }
    if (typeof value === 'function' || (name === 'platform' && value !== undefined) || !isCloneable(name, value)) {
      throw new AeronError(
        'CONFIGURATION',
        `option ${place} cannot be sent to the thread of the node: leave it out, or launch with \`inThisThread\``,
      );
    }
    const isNested = typeof value === 'object' && value !== null && name !== ARGUMENTS;
    return [name, isNested ? sendable(value, callbacks, place) : value];
  });
  return (Array.isArray(options) ? entries.map(([, value]) => value) : Object.fromEntries(entries)) as Options;
}

/**
 * Restores options that were serialized by `sendable`. Placeholders become functions that pass the id of the callback to `call`.
 */
export function received<Options>(
  options: Options,
  call: (callbackId: number, given: readonly unknown[]) => void,
): Options {
  if (typeof options !== 'object' || options === null) {
    return options;
  }
  const { callbackId } = options as Partial<CallbackMark>;
  if (callbackId !== undefined) {
    return ((...given: readonly unknown[]) => call(callbackId, given)) as Options;
  }
  if (Array.isArray(options)) {
    return options.map((value) => received(value, call)) as Options;
  }
  const entries = Object.entries(options).map(([name, value]) => [
    name,
    name === ARGUMENTS ? value : received(value, call),
  ]);
  return Object.fromEntries(entries) as Options;
}

/** The option with the arguments of a service, which may be anything that `structuredClone` accepts. */
const ARGUMENTS = 'serviceArguments';

function isCloneable(name: string, value: unknown): boolean {
  if (name !== ARGUMENTS) {
    return typeof value !== 'object' || value === null || Array.isArray(value) || isPlain(value);
  }
  try {
    structuredClone(value);
    return true;
  } catch {
    return false;
  }
}

/**
 * Test tools such as Jest run each test in its own `vm` context, with its own `Object` and `Error`, so
 * `instanceof` does not work here.
 */

/** Whether an object is an object literal or comes from `Object.create(null)`, rather than from a class. */
function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value);
}
