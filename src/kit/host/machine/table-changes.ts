import { AeronError } from '../../../platform/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { type LogRules, propertyStep } from '../../encoding/mod.ts';
import {
  lacksIndexedField,
  rewritesRows,
  storeOf,
  type TableChange,
  TableConversion,
  type TableStore,
  tablesIn,
  withDeclaredTables,
} from '../../table/mod.ts';
import { changeOf, convertersOf, converting, type Earlier } from './table-conversions.ts';

type Fields = Readonly<Record<string, unknown>>;

/** What a deploy has decided and done about tables. */
export interface TableWork {
  /** The tables whose rows get the fields that their next schema adds. */
  readonly filled: readonly string[];
  /** Returns whether a table without a row step gets them too. */
  lacksDefaults?(stored: TableStore, declared: TableStore): boolean;
  /** Returns the table for the next code, if that needs no work now. */
  prepared?(stored: TableStore, change: TableChange): TableStore | undefined;
}

/** A state on its way to the next code. */
interface Migrated {
  /** The result of the functions in `migrate`. */
  readonly stored: unknown;
  /** The same with the fields that the next code adds. */
  readonly state: unknown;
  readonly initial: unknown;
  /** See `withDeclaredTables`. */
  readonly isOwned?: boolean;
}

/**
 * Runs the last row steps, and gives the state the tables that the next code declares.
 * @throws AeronError STATE_MISMATCH, UPGRADE_FAILED
 */
export function tablesFor(
  next: AnyService,
  old: Earlier,
  { stored, state, initial, isOwned = false }: Migrated,
  rules: LogRules,
  work?: TableWork,
): unknown {
  const [declaredTables, storedTables] = [tablesIn(initial), tablesIn(stored)];
  for (const field of [...declaredTables.keys(), ...tablesIn(state).keys()]) {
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
  const converters = convertersOf(next, old.version);
  const stray = [...converters.keys()].find((field) => !declaredTables.has(field));
  if (stray !== undefined) {
    throw new AeronError(
      'STATE_MISMATCH',
      `a step of migrate converts the rows of '${stray}', which is not a table of state(); name one of: ` +
        `${[...declaredTables.keys()].join(', ') || '(there is none)'}. For other data, the step must be a function of the state`,
    );
  }
  return withDeclaredTables(state, initial, isOwned, [...old.hidden, ...next.hidden], (field, store, declared) => {
    if (!storedTables.has(field)) {
      return undefined; // It has the initial rows of the next code.
    }
    const steps = converters.get(field);
    const isFilled = work?.filled.includes(field) || (steps === undefined && work?.lacksDefaults?.(store, declared));
    const change = changeOf(declared, rules, steps, isFilled);
    const prepared = store.field === field ? work?.prepared?.(store, change) : undefined;
    if (prepared !== undefined) {
      return prepared;
    }
    const isRewritten = rewritesRows(change) || (rules.convertedKeys && lacksIndexedField(store, change));
    return isRewritten
      ? converted(old, next, store.copyAs(field, undefined), { ...change, isFilled: true })
      : undefined;
  });
}

function converted(old: Earlier, next: AnyService, source: TableStore, change: TableChange): TableStore {
  const conversion = new TableConversion(source, change);
  return converting(old, next, conversion, () => conversion.finish())();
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
