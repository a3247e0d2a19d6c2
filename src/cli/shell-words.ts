/* What the shells of Windows do to arguments that were written for sh. */
import { printable } from '../agrona/internal.ts';
import { hasUnixTools, inShellQuotes } from '../platform/traits/mod.ts';
import { UsageError } from './arguments.ts';

const JSON_EXAMPLE = '{"account":"ada","amount":5n}';
const ESCAPED = JSON_EXAMPLE.replaceAll('"', '\\"');

/** How to write JSON as one argument. */
export const QUOTED_JSON: string = hasUnixTools()
  ? `'${JSON_EXAMPLE}'`
  : `"${ESCAPED}" in cmd.exe, '${ESCAPED}' in PowerShell before 7.3, or '${JSON_EXAMPLE}' in later versions`;

/** Quotes an argument of a suggested command, if it needs that. */
export function quoted(word: string): string {
  return /^[\w.,:/@-]+$/.test(word) ? word : inShellQuotes(word);
}

/** Refuses arguments that the shell has changed, which could otherwise become a call's input or a folder's name. @throws UsageError */
export function checkQuoting(args: readonly string[]): void {
  if (hasUnixTools()) {
    return;
  }
  for (const [i, word] of args.entries()) {
    const advice = adviceFor(word, args.slice(i + 1));
    if (advice !== undefined) {
      throw new UsageError(advice);
    }
  }
}

/** The advice repeats no value, because that may be a key. */
function adviceFor(word: string, later: readonly string[]): string | undefined {
  if (/^(-[\w.-]+=)?'/.test(word) && [word, ...later].some((each) => each.endsWith("'"))) {
    return `an argument is in single quotes, which cmd.exe does not remove; use double quotes, as in "my folder" or "${ESCAPED}"`;
  }
  if (/^[^"[{]+"( [^"]*)?$/.test(word)) {
    return 'an argument has a stray ", because Windows reads \\" as a quote; remove the backslash at the end of the path';
  }
  if (/^-D\w+$/.test(word) && later[0]?.startsWith('.')) {
    const property = printable(word + later[0].replace(/=.*/s, '=...'));
    return `PowerShell has split a property at its first dot; quote it, as in "${property}"`;
  }
  return undefined;
}
