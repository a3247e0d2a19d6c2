import { ignoringRejections } from '../../platform/guard/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import type { ValidationIssue, Validator } from '../definition/mod.ts';
import { explained, hashOf, isDate, unorderedHashOf } from '../encoding/mod.ts';
import { hasObjects, isObject, type Row } from './row-codec.ts';
import { shortcutOf } from './zod-shortcut.ts';

const MAX_ISSUE_LENGTH = 250;

/** A validator, or a function that returns the row to store or throws. */
export type RowSchema = Validator | ((row: never) => unknown);

type ValidationResult = ReturnType<Validator['~standard']['validate']>;

interface ZodSchema extends Validator {
  safeParse(value: unknown): {
    readonly data?: unknown;
    readonly error?: { readonly issues: readonly ValidationIssue[] };
  };
}

/**
 * Returns the row to store for the given one.
 * @param title names the table in errors
 * @throws AeronError INVALID_ROW, NOT_PLAIN_DATA
 */
export function checkedRow(schema: RowSchema | undefined, given: unknown, title: string): Row {
  const row = outputOf(schema, given, title);
  // An update checks the stored row again, so a transformation such as `price * 100` would be applied twice.
  if (!isShallowCopy(row, given)) {
    checkStoredRow(schema, row, title);
  }
  return row;
}

/**
 * Like `checkedRow`, also for a schema that changes its argument, at any depth, instead of returning a changed copy.
 * @param comparesNested whether to compare nested values by their hashes. Otherwise, a row that has one is validated twice.
 */
export function repeatableRow(
  schema: RowSchema | undefined,
  given: unknown,
  title: string,
  comparesNested: boolean,
): Row {
  const names = Object.keys(given ?? {});
  const values = Object.values(given ?? {});
  const marks = hasObjects(values) ? values.map((value) => markOf(value, comparesNested)) : undefined;
  const row = outputOf(schema, given, title);
  let i = 0;
  for (const name in row) {
    const value = row[name];
    const at = names[i] === name ? i : names.indexOf(name);
    const isSame = isObject(value)
      ? (comparesNested || value === values[at]) && marks?.[at] === markOf(value, comparesNested)
      : value === values[at];
    if (!isSame) {
      checkStoredRow(schema, row, title, hashesOf(row));
      break;
    }
    i++;
  }
  return row;
}

/** Returns a number that changes with an object, or NaN if there is none. */
function markOf(value: unknown, isHashed: boolean): number {
  if (!isObject(value)) {
    return Number.NaN;
  }
  if (!isHashed) {
    return isDate(value) ? value.getTime() : Number.NaN;
  }
  try {
    return hashOf(value, 0);
  } catch {
    return Number.NaN; // The schema may convert or drop what is not plain data.
  }
}

/** Whether a schema is missing, or only gives the type: `(row) => row`. */
export function isIdentity(schema: RowSchema | undefined): boolean {
  return schema === undefined || (!('~standard' in schema) && /^\(?(\w+)\s*\)?\s*=>\s*\1$/.test(String(schema)));
}

/**
 * Checks that a schema accepts a row as it is.
 * @param hashes of fields as they are now, if the schema may change them in place
 * @throws AeronError INVALID_ROW, NOT_PLAIN_DATA
 */
export function checkStoredRow(
  schema: RowSchema | undefined,
  row: Row,
  title: string,
  hashes?: ReadonlyMap<string, number>,
): void {
  const output = outputOf(schema, { ...row }, title);
  try {
    const differs = (name: string): boolean =>
      (row[name] !== output[name] || hashes?.has(name) === true) &&
      (hashes?.get(name) ?? unorderedHashOf(row[name], 0)) !== unorderedHashOf(output[name], 0);
    const field = Object.keys(row).find(differs) ?? Object.keys(output).find(differs);
    if (field !== undefined) {
      const verb = row[field] === undefined ? 'adds' : output[field] === undefined ? 'drops' : 'changes';
      throw invalidRow(
        title,
        `its schema ${verb} field '${field}' of a stored row, but must accept such a row unchanged`,
      );
    }
  } catch (error) {
    throw explained(error, 'a field of the row');
  }
}

/**
 * Returns a stored row with the fields that its schema adds, at any depth; the row itself if there are none.
 * @throws as `checkStoredRow`, if the schema also changes or drops a value
 */
export function filledRow(schema: RowSchema | undefined, row: Row, title: string): Row {
  const output = outputOf(schema, { ...row }, title);
  const keepsValues = hasValuesOf(output, row);
  if (keepsValues && hasValuesOf(row, output)) {
    return row;
  }
  // The second form makes the error name the lost field, and not an added one.
  const filled = keepsValues ? output : { ...output, ...row };
  checkStoredRow(schema, filled, title);
  return filled;
}

function hasValuesOf(value: unknown, stored: unknown): boolean {
  if (stored === undefined || Object.is(value, stored)) {
    return true;
  }
  if (Array.isArray(stored)) {
    return (
      Array.isArray(value) && value.length === stored.length && stored.every((each, i) => hasValuesOf(value[i], each))
    );
  }
  if (isRow(stored)) {
    if (!isRow(value)) {
      return false;
    }
    for (const name in stored) {
      if (value[name] !== stored[name] && !hasValuesOf(value[name], stored[name])) {
        return false;
      }
    }
    return true;
  }
  return isObject(stored) && isObject(value) && unorderedHashOf(value, 0) === unorderedHashOf(stored, 0);
}

export function invalidRow(title: string, problem: string): AeronError {
  return new AeronError('INVALID_ROW', `invalid row for ${title}: ${problem.slice(0, MAX_ISSUE_LENGTH)}`);
}

export function isRow(value: unknown): value is Row {
  const prototype = typeof value === 'object' && value !== null ? Object.getPrototypeOf(value) : undefined;
  return prototype !== undefined && (prototype === null || Object.getPrototypeOf(prototype) === null);
}

function outputOf(schema: RowSchema | undefined, given: unknown, title: string): Row {
  const row = schema === undefined ? given : ignoringRejections(validate, schema, given, title);
  if (!isRow(row)) {
    throw invalidRow(title, 'it is not a plain object');
  }
  return row;
}

function validate(schema: RowSchema, given: unknown, title: string): unknown {
  if (!('~standard' in schema)) {
    return schema(given as never);
  }
  const shortcut = shortcutOf(schema);
  const result: ValidationResult =
    shortcut !== null && isRow(given)
      ? shortcut.outputOf(given, (row) => resultOf(schema, row))
      : resultOf(schema, given);
  if (result instanceof Promise) {
    result.catch(() => {});
    throw invalidRow(title, 'its schema threw an error or is asynchronous');
  }
  if (result.issues === undefined) {
    return result.value;
  }
  const { message, path = [] } = result.issues[0] ?? { message: 'refused' };
  const field = Array.from(path, (step) => String(typeof step === 'object' ? step.key : step)).join('.');
  throw invalidRow(title, field === '' ? message : `field '${field}': ${message}`);
}

function resultOf(schema: Validator, given: unknown): ValidationResult {
  return isZod(schema) ? parseWithZod(schema, given) : schema['~standard'].validate(given);
}

function isZod(schema: Validator): schema is ZodSchema {
  return schema['~standard'].vendor === 'zod' && 'safeParse' in schema;
}

/**
 * Zod's `validate` turns any error into a promise. After a stack overflow, the promise hook overflows too, which ends the process.
 */
function parseWithZod(schema: ZodSchema, given: unknown): ValidationResult {
  const { data, error } = schema.safeParse(given);
  return error === undefined ? { value: data } : { issues: error.issues };
}

/** Hashes the fields that a schema could change in place. */
function hashesOf(row: Row): Map<string, number> {
  const hashes = new Map<string, number>();
  try {
    for (const name in row) {
      if (typeof row[name] === 'object') {
        hashes.set(name, unorderedHashOf(row[name], 0));
      }
    }
  } catch (error) {
    throw explained(error, 'a field of the row');
  }
  return hashes;
}

function isShallowCopy(row: Row, given: unknown): boolean {
  for (const name in row) {
    if (row[name] !== (given as Row | undefined)?.[name]) {
      return false;
    }
  }
  return true;
}
