import { AeronError, AeronEvent } from '../../platform/mod.ts';
import { printable } from './printable.ts';

const MAX_CAUSES = 8;

/**
 * Returns the text of an error for people and logs: `Name [CODE]: message`, the stack (not for an `AeronEvent`), and
 * the same for its causes. Values that are not errors are accepted too, because any value can be thrown.
 */
export function formatError(error: unknown): string {
  let text = describe(error);
  let cause = causeOf(error);
  for (let depth = 0; cause !== undefined && depth < MAX_CAUSES; depth++) {
    text += `\nCaused by: ${describe(cause)}`;
    cause = causeOf(cause);
  }
  return text;
}

/** Returns the message of an error, without its name and stack, to quote it in another one. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/**
 * Returns a text that is equal for all errors of one class and code that were thrown at the same place and whose causes
 * also match. Messages are ignored.
 */
export function errorKind(error: unknown): string {
  let kind = kindOf(error);
  let cause = causeOf(error);
  for (let depth = 0; cause !== undefined && depth < MAX_CAUSES; depth++) {
    kind += `\nCaused by: ${kindOf(cause)}`;
    cause = causeOf(cause);
  }
  return kind;
}

/**
 * Matches numbers and addresses with more than one digit. Single digits distinguish members and services, not clients.
 */
const NUMBER = /-?\d(?:[.:-]{0,2}[\da-f])+/gi;

/**
 * Returns the text of an error, like `formatError`, with the numbers in its messages replaced by #. The stack is
 * unchanged.
 */
export function withoutNumbers(text: string): string {
  return text.replace(/^(?![ \t]+at ).+$/gm, (line) => line.replace(NUMBER, '#'));
}

function kindOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return typeof error;
  }
  return [`${error.name}${codeOf(error)}`, ...stackFrames(error)].join('\n');
}

function codeOf(error: Error): string {
  return AeronError.is(error) ? ` [${error.code}]` : '';
}

function describe(error: unknown): string {
  if (!(error instanceof Error)) {
    return `thrown value: ${describeValue(error)}`;
  }
  // A message may quote a user's text, whose line breaks must not start a line of the log.
  const parts = [printable(`${error.name}${codeOf(error)}: ${error.message}`)];
  if (!(error instanceof AeronEvent)) {
    parts.push(...stackFrames(error));
  }
  if (error instanceof AggregateError) {
    parts.push(...error.errors.map((inner) => `Suppressed: ${describe(inner)}`));
  }
  return parts.join('\n');
}

function describeValue(value: unknown): string {
  try {
    return printable(String(value));
  } catch {
    return 'an object that has no text form';
  }
}

/** Returns the lines of the stack, without the first ones, which repeat name and message. */
function stackFrames(error: Error): string[] {
  // Lines of the message may look like frames.
  const message = String(error.message);
  const stack = String(error.stack ?? '');
  return (message.includes('\n') ? stack.replace(message, '') : stack)
    .split('\n')
    .filter((line) => /^\s+at /.test(line));
}

function causeOf(error: unknown): unknown {
  return error instanceof Error ? error.cause : undefined;
}
