import { messageOf, printable } from '../agrona/internal.ts';
import { fromJson } from '../kit/http/mod.ts';
import { UsageError } from './arguments.ts';
import { QUOTED_JSON } from './shell-words.ts';

const STRING_OR_BIGINT = /"(?:\\.|[^"\\])*"|(?<![\w.])(-?\d+)n\b/g;
const JSON_START = /^\s*([[{"]|(-?\d+(n|(\.\d+)?(e[+-]?\d+)?)|true|false|null)\s*$)/;

/**
 * Parses the JSON of the gateway, with two shorthands for the shell: 5n is a bigint, and a bare word is a string.
 * @throws UsageError
 */
export function parseCallInput(text: string): unknown {
  if (!JSON_START.test(text)) {
    return text;
  }
  try {
    return fromJson(text.replace(STRING_OR_BIGINT, (token, digits) => (digits ? `{"$bigint":"${digits}"}` : token)));
  } catch (error) {
    throw new UsageError(
      printable(`${text.slice(0, 200)} is not valid JSON: ${messageOf(error)}. Quote it like ${QUOTED_JSON}`),
    );
  }
}
