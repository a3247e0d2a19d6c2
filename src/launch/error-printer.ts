import { withoutNumbers } from '../agrona/internal.ts';
import type { Clock } from '../platform/mod.ts';
import type { Log } from './log.ts';

/** The time during which further errors of the same kind are only counted, in milliseconds. */
const QUIET_MS = 10_000;
const MAX_KINDS = 1000;
/** The beginning of a formatted `AeronEvent`. */
const WARNING = /^\w+ \[\w+\]: WARN - /;

/**
 * Prints the errors of components, with rate limiting: a client may cause the same error thousands of times per second,
 * which would hide all others. Errors that were thrown at the same place, or that differ only in numbers, are printed
 * once in ten seconds, with the number of suppressed ones. The error log counts all of them.
 * @returns an error handler, whose `text` is the result of `formatError`
 */
export function newErrorPrinter(
  clock: Pick<Clock, 'epochTimeMs'>,
  log: Log,
): (component: string, text: string) => void {
  const kinds = new Map<string, { readonly printedMs: number; missed: number }>();
  return (component, text) => {
    const stack = text.split('\n').filter((line) => /^\s+at /.test(line));
    const kind = `${component}\n${stack.length > 0 ? stack.join('\n') : withoutNumbers(text)}`;
    const nowMs = clock.epochTimeMs();
    const known = kinds.get(kind);
    if (known !== undefined && nowMs - known.printedMs < QUIET_MS) {
      known.missed++;
      return;
    }
    if (kinds.size >= MAX_KINDS) {
      kinds.clear();
    }
    kinds.set(kind, { printedMs: nowMs, missed: 0 });
    log(WARNING.test(text) ? 'warn' : 'error', text, { component, suppressed: known?.missed || undefined });
  };
}
