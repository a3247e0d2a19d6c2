import { messageOf } from '../../../agrona/internal.ts';
import { AeronError } from '../../../platform/mod.ts';
import { Rejection, type ValidationIssue, type Validator } from '../../definition/mod.ts';
import { type LogRules, NEWEST_LOG_RULES } from '../../encoding/mod.ts';

/** The maximum number of issues in a rejection. One more says how many were left out. */
const MAX_ISSUES = 20;
/** The maximum number of characters in the message or the path of an issue. Both may quote the input. */
const MAX_ISSUE_LENGTH = 250;

interface PlainIssue {
  readonly message: string;
  readonly path: string;
}

/**
 * Returns the input as its validator has transformed it.
 * @throws Rejection INVALID_INPUT; what a check of the validator throws; AeronError ASYNC_CALLBACK
 */
export function validated(validator: Validator, input: unknown, rules: LogRules = NEWEST_LOG_RULES): unknown {
  const result = validator['~standard'].validate(input);
  if (result instanceof Promise) {
    result.catch(() => {}); // An unhandled rejection would crash the member, and again in each replay.
    if (rules.errorsOfChecks) {
      rethrowErrorOfZod(validator, input);
    }
    throw new AeronError(
      'ASYNC_CALLBACK',
      'the validator of the input is asynchronous; members need its result at once',
    );
  }
  if (result.issues !== undefined) {
    const { issues } = result;
    throw new Rejection('INVALID_INPUT', rules.boundedRejections ? firstIssues(issues) : issues.map(plainIssue));
  }
  return result.value;
}

/** When a check throws, zod returns a rejected promise, whose reason cannot be read in time. Its own API throws the error. */
function rethrowErrorOfZod(validator: Validator & { safeParse?(input: unknown): unknown }, input: unknown): void {
  try {
    validator.safeParse?.(input);
  } catch (error) {
    // The error of zod for a check that really is asynchronous has no code.
    if (!messageOf(error).includes('during synchronous parse')) {
      throw error;
    }
  }
}

function firstIssues(issues: readonly ValidationIssue[]): PlainIssue[] {
  // Some libraries return a subclass of Array, whose constructor `slice` would call.
  const first = Array.from({ length: Math.min(issues.length, MAX_ISSUES) }, (_, index) => {
    const { message, path } = plainIssue(issues[index]!);
    return { message: truncated(String(message)), path: truncated(path) };
  });
  const omitted = issues.length - first.length;
  return omitted === 0 ? first : [...first, { message: `and ${omitted} more`, path: '' }];
}

function truncated(text: string): string {
  return text.length > MAX_ISSUE_LENGTH ? `${text.slice(0, MAX_ISSUE_LENGTH - 3)}...` : text;
}

function plainIssue({ message, path = [] }: ValidationIssue): PlainIssue {
  return { message, path: path.map((step) => String(typeof step === 'object' ? step.key : step)).join('.') };
}
