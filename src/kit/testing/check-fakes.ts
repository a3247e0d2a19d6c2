import { AeronError, editDistance, printable } from '../../agrona/internal.ts';
import { TestLog } from '../../simulation/test-log/mod.ts';
import { checkEffects, effectNames, isInstance } from '../client/mod.ts';
import type { AnyEffects, AnyService } from '../definition/mod.ts';

/** Names that differ more, such as sendMail and sendSms, are those of different effects. */
const MAX_TYPOS = 2;

/** A simulation checks its fakes for each seed. */
const warnings: Set<string> = new Set();

/**
 * Refuses a misspelled fake, whose effect would stay pending unnoticed. Any other fake without an effect gets a warning, because
 * tests may share their fakes.
 * @param services the service, and the one that it replaces during the test
 * @throws AeronError CONFIGURATION if a fake is misspelled, or not a function
 */
export function checkFakes(fakes: unknown, services: readonly AnyService[]): asserts fakes is AnyEffects {
  checkEffects(fakes);
  const names = effectNames(fakes);
  const declared = [...new Set(services.flatMap(({ effects }) => Object.keys(effects)))];
  const unknown = names.filter((name) => !declared.includes(name));
  if (isInstance(fakes) && unknown.length < names.length) {
    // The other methods are helpers.
    return;
  }
  const unfaked = declared.filter((name) => !names.includes(name));
  for (const name of unknown) {
    const problem = `option effects has the fake '${printable(name)}', but service '${services[0]!.name}' declares no such effect`;
    const meant = unfaked.find((each) => editDistance(name, each) <= Math.min(MAX_TYPOS, name.length / 3));
    if (meant !== undefined) {
      throw new AeronError('CONFIGURATION', `${problem}; did you mean '${meant}'?`);
    }
    if (!warnings.has(problem)) {
      warnings.add(problem);
      const message = `${problem}. Remove it, or declare the effect; it has ${declared.join(', ') || 'none'}`;
      new TestLog().write({ level: 'warn', message, fields: {} });
    }
  }
}
