import { messageOf } from '../../../agrona/internal.ts';
import { guardedPart, ignoringRejections, scoped, scopeOf, useClock } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type Access, type AnyHandler, type AnyService, type Context, Rejection } from '../../definition/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';
import { declareTables, tablesIn } from '../../table/mod.ts';
import { AccessDenied, admit, isGranted, ruleOf } from './access.ts';
import type { HandlerContext } from './handler-context.ts';
import { addResult, failureOf, rejectionOf } from './outcome-encoding.ts';
import type { OutcomeList } from './outcome-list.ts';
import { validated } from './validation.ts';

const FROZEN = /read.?only property|not extensible|Cannot delete property/;

/** A handler with its validator, ready to be called. */
export interface Run {
  (state: unknown, input: unknown, context: HandlerContext, rules: LogRules): unknown;
  readonly access: Access | undefined;
  /** A description for messages, such as "command 'deposit'". */
  readonly title: string;
}

/**
 * Wraps the handlers of one kind, by name. The names appear in errors of the determinism guard: 'Date.now() was
 * called in command deposit'.
 */
export function runsOf(
  kind: 'command' | 'query' | 'timer' | 'outcome',
  handlers: Readonly<Record<string, AnyHandler>>,
  service: AnyService,
): ReadonlyMap<unknown, Run> {
  return new Map(
    Object.entries(handlers).map(([name, handler]) => {
      const access = ruleOf(service, handler);
      return [
        name,
        Object.assign(
          partOf(
            service,
            `${kind} ${name}`,
            (state: unknown, input: unknown, context: HandlerContext, rules: LogRules) => {
              if (rules.libraryClock || isPortable(service)) {
                useClock(context);
              }
              context.user = context.caller && admit(service, access, context.caller);
              return run(handler, state, input, context, rules);
            },
          ),
          { title: `${kind} '${name}'`, access },
        ),
      ];
    }),
  );
}

/** Wraps code of a service in the guard, and in the scope of its release. */
export function partOf<Given extends unknown[], Result>(
  service: AnyService,
  name: string,
  part: (...given: Given) => Result,
): (...given: Given) => Result {
  return guardedPart(name, scoped(service, part));
}

/** Whether a service runs by the rules of release format 2. */
export function isPortable(service: AnyService): boolean {
  return scopeOf(service)?.isPortable === true;
}

/** Creates the initial state of a service. Errors of the determinism guard name `state()`. */
export function initialStateOf(service: AnyService): unknown {
  const initial = partOf(service, 'state()', () => service.state())();
  declareTables(service.state, tablesIn(initial));
  return initial;
}

/**
 * Runs a handler, after validating its input.
 * @throws what the handler throws; Rejection INVALID_INPUT if its validator refuses the input; AeronError ASYNC_CALLBACK
 */
export function run(handler: AnyHandler, state: unknown, input: unknown, context: Context, rules?: LogRules): unknown {
  const result =
    typeof handler === 'function'
      ? handler(state, input, context)
      : handler.handle(state, acceptedInput(handler, state, input, context, rules), context);
  if (result instanceof Promise) {
    result.catch(() => {}); // The code after its first `await` fails, because its views of the state are stale.
    throw new AeronError('ASYNC_CALLBACK', 'it returned a promise; members need the result itself, and at once');
  }
  return result;
}

/** Validates the input, and then checks the condition of the access rule, which therefore sees what the handler will see. */
function acceptedInput(
  handler: Extract<AnyHandler, { handle: unknown }>,
  state: unknown,
  given: unknown,
  context: Context,
  rules: LogRules | undefined,
): unknown {
  // Zod drops the promise of an asynchronous check, whose rejection would crash the member.
  const input = handler.input === undefined ? given : ignoringRejections(validated, handler.input, given, rules);
  if (handler.access !== undefined && handler.when !== undefined && !isGranted(handler.when(state, input, context))) {
    throw new AccessDenied('FORBIDDEN_CALL', 'its condition (`when`) does not allow this call');
  }
  return input;
}

/**
 * Adds the result of a handler as an outcome.
 * @throws AeronError NOT_PLAIN_DATA, RESULT_TOO_LONG
 */
export function addOutcomeOf(
  result: unknown,
  maxLength: number,
  outcomes: OutcomeList,
  limit = 'limits.maxResultLength',
): void {
  addResult(outcomes, result);
  const length = outcomes.lengthOf(outcomes.length - 1);
  if (length > maxLength) {
    throw new AeronError(
      'RESULT_TOO_LONG',
      `the result has ${length} bytes, and ${limit} is ${maxLength}; return less, or in several calls`,
    );
  }
}

/** Creates the outcome for an error of a handler. Errors other than rejections are also passed to `report`. */
export function outcomeOfError(
  what: string,
  error: unknown,
  report: (error: AeronError) => void,
  callId?: string,
): Uint8Array {
  if (error instanceof AccessDenied) {
    return failureOf(error.code, `${what} was denied: ${error.message}`);
  }
  let cause = error;
  if (Rejection.is(error)) {
    try {
      return rejectionOf(String(error.code), error.details);
    } catch (notPlain) {
      cause = notPlain;
    }
  }
  const message = messageOf(cause);
  const advice =
    cause instanceof TypeError && FROZEN.test(message)
      ? '. If this is a table or its row, use insert(row) or update(key, changes)'
      : '';
  const call = callId === undefined ? '' : ` (call ${callId})`;
  const failure = new AeronError(
    'HANDLER_FAILED',
    `${what} has failed, and changed nothing: ${message}${advice}${call}`,
    {
      cause,
    },
  );
  failure.stack = ''; // The stack of the cause shows where it happened.
  report(failure);
  return AeronError.is(cause)
    ? failureOf(cause.code, `${what} has failed: ${message}`)
    : failureOf('HANDLER_FAILED', `${what} has thrown an error, which is in the error log of the members`);
}
