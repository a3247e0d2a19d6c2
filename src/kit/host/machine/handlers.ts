import { messageOf } from '../../../agrona/internal.ts';
import { guardedPart, ignoringRejections } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyHandler, type AnyService, type Context, Rejection } from '../../definition/mod.ts';
import { type LogFormat, NEWEST_FORMAT } from '../../encoding/mod.ts';
import { addResult, failureOf, rejectionOf } from './outcome-encoding.ts';
import type { OutcomeList } from './outcome-list.ts';
import { validated } from './validation.ts';

/** A handler with its validator, ready to be called. */
export interface Run {
  (state: unknown, input: unknown, context: Context, format: LogFormat): unknown;
  /** A description for messages, such as "command 'deposit'". */
  readonly title: string;
}

/**
 * Wraps the handlers of one kind, by name. The names appear in errors of the determinism guard: 'Date.now() was
 * called in command deposit'.
 */
export function runsOf(
  kind: 'command' | 'query' | 'timer',
  handlers: Readonly<Record<string, AnyHandler>>,
): ReadonlyMap<unknown, Run> {
  return new Map(
    Object.entries(handlers).map(([name, handler]) => [
      name,
      Object.assign(
        guardedPart(`${kind} ${name}`, (state: unknown, input: unknown, context: Context, format: LogFormat) =>
          run(handler, state, input, context, format),
        ),
        { title: `${kind} '${name}'` },
      ),
    ]),
  );
}

/** Creates the initial state of a service. Errors of the determinism guard name `state()`. */
export function initialStateOf(service: AnyService): unknown {
  return guardedPart('state()', () => service.state())();
}

/**
 * Runs a handler, after validating its input.
 * @throws what the handler throws; Rejection INVALID_INPUT if its validator refuses the input; AeronError ASYNC_CALLBACK
 */
export function run(
  handler: AnyHandler,
  state: unknown,
  input: unknown,
  context: Context,
  format = NEWEST_FORMAT,
): unknown {
  // Zod drops the promise of an asynchronous check, whose rejection would crash the member.
  const result =
    typeof handler === 'function'
      ? handler(state, input, context)
      : handler.handle(state, ignoringRejections(validated, handler.input, input, format), context);
  if (result instanceof Promise) {
    result.catch(() => {}); // The code after its first `await` fails, because its views of the state are stale.
    throw new AeronError('ASYNC_CALLBACK', 'it returned a promise; members need the result itself, and at once');
  }
  return result;
}

/**
 * Adds the result of a handler as an outcome.
 * @throws AeronError NOT_PLAIN_DATA, RESULT_TOO_LONG
 */
export function addOutcomeOf(result: unknown, maxLength: number, outcomes: OutcomeList): void {
  addResult(outcomes, result);
  const length = outcomes.lengthOf(outcomes.length - 1);
  if (length > maxLength) {
    throw new AeronError(
      'RESULT_TOO_LONG',
      `the result has ${length} bytes, and limits.maxResultLength is ${maxLength}; return less, or in several calls`,
    );
  }
}

/** Creates the outcome for an error of a handler. Errors other than rejections are also passed to `report`. */
export function outcomeOfError(what: string, error: unknown, report: (error: AeronError) => void): Uint8Array {
  let cause = error;
  if (Rejection.is(error)) {
    try {
      return rejectionOf(String(error.code), error.details);
    } catch (notPlain) {
      cause = notPlain;
    }
  }
  const message = messageOf(cause);
  const failure = new AeronError('HANDLER_FAILED', `${what} has failed, and changed nothing: ${message}`, { cause });
  failure.stack = ''; // The stack of the cause shows where it happened.
  report(failure);
  return AeronError.is(cause)
    ? failureOf(cause.code, `${what} has failed: ${message}`)
    : failureOf('HANDLER_FAILED', `${what} has thrown an error, which is in the error log of the members`);
}
