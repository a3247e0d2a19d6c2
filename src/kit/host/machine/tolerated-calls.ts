import { type AeronError, AeronEvent } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';

/**
 * Warns once for each handler and rule that a higher strictness would enforce.
 * @param running describes the current handler
 */
export function warnOfToleratedCalls(
  rules: LogRules,
  running: () => string,
  report: (warning: AeronError) => void,
): void {
  const warned = new Set<string>();
  rules.onTolerated = (refusal, strictness, problem) => {
    const key = `${refusal} ${running()}`;
    if (!warned.has(key)) {
      warned.add(key);
      const text =
        `${running()} works as before, but a new cluster would refuse it: ${problem()}. Fix that, and then deploy a definition ` +
        `with \`strictness: ${strictness}\` to enforce the rule. To allow it without this warning, use \`strictness: ${strictness - 1}\``;
      unguarded(() => report(new AeronEvent('CONFIGURATION', text)));
    }
  };
}
