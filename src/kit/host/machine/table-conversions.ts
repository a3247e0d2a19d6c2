import { messageOf } from '../../../agrona/internal.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, isHidden, Rejection, type RowStep, rowStepOf } from '../../definition/mod.ts';
import { type LogRules, propertyStep, show } from '../../encoding/mod.ts';
import {
  asRowStep,
  type IndexSpec,
  mapTables,
  misfitKey,
  type Row,
  type RowConverter,
  type TableChange,
  TableConversion,
  type TableStore,
  type Tables,
  viewOf,
} from '../../table/mod.ts';
import { partOf } from './handlers.ts';

/*
 * What the steps of `migrate` and a new declaration do to the rows of a table:
 *
 *     functions of the state, and row steps before the last of them    run at the switch, without a schema
 *     the row steps after it, the schema and new indexes               one `TableConversion`, which can run early
 */

const MAX_PROBLEM_LENGTH = 400;
/** A message with so many successive characters of a hidden value counts as quoting it. */
const QUOTED_LENGTH = 6;

/** The code that has stored a state, as far as a snapshot tells. */
export type Earlier = Pick<AnyService, 'version' | 'hidden'>;

/** Returns the first step from which on only rows are converted. It is `from` if no function of the state lies ahead. */
export function firstRowStep({ version, migrate }: AnyService, from: number): number {
  let step = Math.max(from, version);
  while (step > from && (migrate[step - 1] === undefined || rowStepOf(migrate[step - 1]) !== undefined)) {
    step--;
  }
  return step;
}

/** Whether a function of the whole state lies between two versions. */
export function hasStateStep(old: Pick<AnyService, 'version'>, next: AnyService): boolean {
  return firstRowStep(next, old.version) > old.version;
}

/** Returns the functions of the last row steps, by the field of their table. */
export function convertersOf(next: AnyService, from: number): Map<string, RowConverter[]> {
  const converters = new Map<string, RowConverter[]>();
  for (let step = firstRowStep(next, from); step < next.version; step++) {
    for (const [field, convert] of Object.entries(rowStepOf(next.migrate[step]) ?? {})) {
      converters.set(field, [...(converters.get(field) ?? []), convert as RowConverter]);
    }
  }
  return converters;
}

export function changeOf(
  { schema, indexes }: TableStore,
  rules: LogRules,
  converters: readonly RowConverter[] = [],
  isFilled: boolean = false,
): TableChange {
  return { schema, indexes, converters, isFilled, rules };
}

/**
 * Runs a row step before a function of the state. The declarations of that version are gone, so each table keeps the key and
 * the indexes whose fields its rows still have.
 */
export function withConvertedRows(state: unknown, step: RowStep, declared: Tables, rules: LogRules): unknown {
  return mapTables(state, (store, field) => {
    if (!Object.hasOwn(step, field)) {
      return viewOf(store);
    }
    const convert = step[field] as RowConverter;
    const first = store.size > 0 ? Object(convert(store.rows().next().value)) : undefined;
    const fits = ({ fields, each }: IndexSpec): boolean =>
      !first || fields.every((name, i) => first[name] !== undefined && Array.isArray(first[name]) === (i === each));
    const key = fits(store.primary) ? store.primary : (declared.get(field) ?? store).primary;
    const others = store.indexes.slice(1).filter(fits);
    const indexes = [key, ...others.map((index) => ({ ...index, isUnique: false }))];
    const conversion = new TableConversion(store, {
      schema: undefined,
      indexes,
      converters: [convert],
      isFilled: false,
      rules,
    });
    return viewOf(asRowStep(() => conversion.finish()));
  });
}

/**
 * Wraps work on a conversion in the scope of the next code.
 * @throws AeronError STATE_MISMATCH, UPGRADE_FAILED, from the result. It names the row.
 */
export function converting<Result>(
  old: Earlier,
  next: AnyService,
  conversion: TableConversion,
  work: () => Result,
): () => Result {
  const { source, change } = conversion;
  const run = partOf(
    next,
    `the conversion of ${source.title}`,
    change.converters.length > 0 ? () => asRowStep(work) : work,
  );
  return () => {
    try {
      return run();
    } catch (cause) {
      if (Rejection.is(cause) ? cause.code === 'DUPLICATE_KEY' : AeronError.hasCode(cause, 'INVALID_KEY')) {
        throw misfitKey(source.field!, cause, [...old.hidden, ...next.hidden]);
      }
      const [row, message] = [conversion.row ?? {}, messageOf(cause)];
      if (change.converters.length === 0 || AeronError.hasCode(cause, 'INVALID_ROW')) {
        const violation = message.replace(`invalid row for ${source.title}: `, '');
        throw new AeronError('STATE_MISMATCH', rowProblem(old, next, source, row, violation));
      }
      const hides = hiderOf(old, next);
      const reason = AeronError.is(cause) ? message : withoutSecrets(message, source, row, hides);
      throw new AeronError('UPGRADE_FAILED', `converting ${placeOfRow(source, row, hides)} has failed: ${reason}`, {
        cause,
      });
    }
  };
}

/** Describes a row that the schema of the next code refuses, with a remedy. */
export function rowProblem(old: Earlier, next: AnyService, store: TableStore, row: Row, violation: string): string {
  const hides = hiderOf(old, next);
  // Validators may quote the value that they refuse.
  const path = /^field '(.*?)': /.exec(violation)?.[1];
  const isSecret = path !== undefined && (hides(store.field!) || path.split('.').some(hides));
  const mayQuote = path === undefined && !/^its (schema|step) /.test(violation);
  const reason = isSecret ? `field '${path}'` : mayQuote ? withoutSecrets(violation, store, row, hides) : violation;
  const problem = `${placeOfRow(store, row, hides)} does not match the schema of its table: ${reason}`;
  const isMissing = path !== undefined && !path.includes('.') && row[path] === undefined;
  const first = isMissing ? 'if the field is new, give it a default or make it optional; otherwise ' : '';
  const step = violation.startsWith('its schema adds ') ? `, as in \`{ ${store.field}: (row) => row }\`` : '';
  return withRemedy(old, next, [problem], first)[0]! + step;
}

/** @param first a simpler remedy, which precedes the migration */
export function withRemedy(
  old: Pick<AnyService, 'version'>,
  next: AnyService,
  problems: readonly string[],
  first: string = '',
): string[] {
  const remedy =
    next.version > old.version
      ? `convert the data in migrate[${next.version - 1}]`
      : `set version: ${old.version + 1} and convert the data in migrate[${old.version}]`;
  return problems.map((problem) => `${problem.slice(0, MAX_PROBLEM_LENGTH)}; ${first}${remedy}`);
}

function hiderOf(old: Earlier, next: AnyService): (name: string) => boolean {
  return (name) => isHidden(old, name) || isHidden(next, name);
}

/** The engine and libraries quote a value, or a part of it, in their errors. */
function withoutSecrets(message: string, { field }: TableStore, row: Row, hides: (name: string) => boolean): string {
  const quotes = (value: unknown, isSecret: boolean): boolean => {
    if (typeof value === 'object' && value !== null) {
      const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
      return !ArrayBuffer.isView(value) && entries.some(([key, each]) => quotes(each, isSecret || hides(key)));
    }
    const text = isSecret && value !== undefined && value !== null ? String(value) : '';
    const length = Math.min(text.length, QUOTED_LENGTH);
    const starts = Array.from({ length: length === 0 ? 0 : text.length - length + 1 }, (_, i) => i);
    return starts.some((start) => message.includes(text.slice(start, start + length)));
  };
  return quotes(row, hides(field!)) ? 'the error is not shown, because it may quote a hidden value' : message;
}

function placeOfRow({ field, primary: { fields } }: TableStore, row: Row, hides: (name: string) => boolean): string {
  const values = fields.map((name) => (hides(field!) || hides(name) ? '(hidden)' : show(row[name]).slice(0, 60)));
  return `state${propertyStep(field!)}.get(${fields.length === 1 ? values[0] : `[${values.join(', ')}]`})`;
}
