import { AeronError } from '../../../platform/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { propertyStep } from '../../encoding/mod.ts';
import { storeOf, tablesIn, withDeclaredTables } from '../../table/mod.ts';

type Fields = Readonly<Record<string, unknown>>;

/**
 * Gives a migrated state the tables that the next code declares.
 * @param isOwned see `withDeclaredTables`
 * @throws AeronError STATE_MISMATCH
 */
export function tablesFor(
  next: AnyService,
  old: Pick<AnyService, 'version' | 'hidden'>,
  state: unknown,
  initial: unknown,
  isOwned: boolean = false,
): unknown {
  for (const field of [...tablesIn(initial).keys(), ...tablesIn(state).keys()]) {
    const change = conversionOf(field, (state as Fields)[field], (initial as Fields)[field]);
    if (change !== undefined) {
      const version = Math.max(next.version, old.version + 1);
      throw new AeronError(
        'STATE_MISMATCH',
        `state${propertyStep(field)} ${change.problem}; convert it with ` +
          `\`version: ${version}, migrate: { ${version - 1}: (old) => ({ ...old, ${field}: ${change.code} }) }\``,
      );
    }
  }
  return withDeclaredTables(state, initial, isOwned, [...old.hidden, ...next.hidden]);
}

/** Returns undefined unless a field becomes a table, or stops being one. */
function conversionOf(
  field: string,
  stored: unknown,
  declared: unknown,
): { problem: string; code: string } | undefined {
  const store = storeOf(stored);
  if (stored === undefined || declared === undefined || (store && storeOf(declared))) {
    return undefined;
  }
  const source = `old${propertyStep(field)}`;
  if (store === undefined) {
    const rows = stored === null ? '[]' : Symbol.iterator in Object(stored) ? source : `Object.values(${source})`;
    return { problem: 'is not a table, but the new code declares one', code: `${field}.from(${rows})` };
  }
  const key = store.primary.fields.map((name) => `row${propertyStep(name)}`).join(" + '/' + ");
  const create = declared instanceof Map ? 'new Map' : 'Object.fromEntries';
  return {
    problem: 'is a table, but the new code declares none',
    code: Array.isArray(declared) ? `${source}.range()` : `${create}(${source}.range().map((row) => [${key}, row]))`,
  };
}
