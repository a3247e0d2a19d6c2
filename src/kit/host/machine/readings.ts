import { ignoringRejections } from '../../../platform/guard/mod.ts';
import { Rejection, type Validator } from '../../definition/mod.ts';
import type { TableStore } from '../../table/mod.ts';

type Row = Record<string, unknown>;

/** For each field, the values that a cell of text may stand for, most likely first. Undefined omits the field. */
export type Readings = Readonly<Record<string, readonly unknown[]>>;

/**
 * Returns a row with the first reading of each field that the schema accepts. This is the rule of format 6; later ones have
 * `chooseRow`.
 * @throws Rejection INVALID_CELL, with the field and a message for each of its readings
 */
export function chooseReadings(store: TableStore, readings: Readings): Row {
  const refusals = new Map<string, string[]>();
  for (;;) {
    const row: Row = Object.fromEntries(
      Object.entries(readings)
        .map(([field, values]) => [field, values[refusals.get(field)?.length ?? 0]])
        .filter(([, value]) => value !== undefined),
    );
    const issues = [...issuesOf(store, row)].filter(([field]) => Object.hasOwn(readings, field));
    if (issues.length === 0) {
      return row;
    }
    for (const [field, message] of issues) {
      const messages = [...(refusals.get(field) ?? []), message];
      if (!(messages.length < readings[field]!.length)) {
        throw new Rejection('INVALID_CELL', [field, messages]);
      }
      refusals.set(field, messages);
    }
  }
}

/** The fields that are indexed, stored, required, or listed by a schema of Zod or Valibot. */
export function knownFieldsOf(store: TableStore, required: Iterable<string> = issuesOf(store, {}).keys()): string[] {
  const schema = Object(store.schema);
  const vendor = schema['~standard']?.vendor;
  const declared = vendor === 'zod' ? schema.shape : vendor === 'valibot' ? schema.entries : undefined;
  const fields = [
    ...store.indexes.flatMap((index) => index.fields),
    ...Object.keys(declared ?? {}),
    ...required,
    ...store.codec.shapes.flat(),
  ];
  return [...new Set(fields)].slice(0, 1000);
}

/** Returns a message for each refused field. Other problems are left to the insert. */
function issuesOf({ schema }: TableStore, row: Row): Map<string, string> {
  const issues = new Map<string, string>();
  const result = schema && '~standard' in schema && ignoringRejections(validate, schema, { ...row }, undefined);
  if (result instanceof Promise) {
    result.catch(() => {});
  } else if (result && result.issues !== undefined) {
    for (const { message, path } of result.issues) {
      const step = path?.[0];
      if (step !== undefined) {
        issues.set(String(typeof step === 'object' ? step.key : step), message.slice(0, 250));
      }
    }
  } else if (result) {
    // A coercion would guess: '01/02/2026' as a date, or 'no' as true.
    for (const [field, value] of Object.entries(Object(result.value))) {
      if (Object.hasOwn(row, field) && typeOf(row[field]) !== typeOf(value)) {
        issues.set(field, `expected ${typeOf(value)}, received ${typeOf(row[field])}`);
      }
    }
  }
  return issues;
}

function validate(schema: Validator, row: Row): ReturnType<Validator['~standard']['validate']> {
  return schema['~standard'].validate(row);
}

function typeOf(value: unknown): string {
  return typeof value === 'object' ? Object.prototype.toString.call(value).slice(8, -1) : typeof value;
}
