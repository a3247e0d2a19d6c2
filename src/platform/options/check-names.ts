import { AeronError, type AeronErrorCode } from '../mod.ts';

/**
 * Rejects unknown property names, such as a misspelt option, which the compiler does not catch in JavaScript.
 * @param known an object with every valid name; its type makes the compiler report a missing one
 */
export function checkNames(what: string, given: object, known: object, code: AeronErrorCode = 'CONFIGURATION'): void {
  const unknown = Object.keys(given).find((name) => !Object.hasOwn(known, name));
  if (unknown !== undefined) {
    throw new AeronError(code, `${what} has no '${unknown}', but: ${Object.keys(known).join(', ')}`);
  }
}
