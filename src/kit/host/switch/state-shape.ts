import { messageOf } from '../../../agrona/internal.ts';
import { ignoringRejections } from '../../../platform/guard/mod.ts';
import type { AnyService, ValidationIssue, Validator } from '../../definition/mod.ts';
import { areEqual, decode, encode, propertyStep, valueStep } from '../../encoding/mod.ts';
import { storeOf } from '../../table/mod.ts';
import { initialStateOf, partOf } from '../machine/handlers.ts';
import { type Fields, isObject, type Shape, shapeOf, typeOf } from '../machine/shapes.ts';
import { withRemedy } from '../machine/table-conversions.ts';

const MAX_PROBLEMS = 10;

type Types = Extract<Shape, object>;

/**
 * Returns the reasons why `next` cannot continue with the data of `old`, each with its path and a remedy. Empty if it can.
 * @param state the state after all migrations, including the fields that are new in `next`
 * @param pendingTimers the handler names of the pending timers
 */
export function shapeProblems(
  old: AnyService,
  next: AnyService,
  state: unknown,
  pendingTimers: Iterable<string>,
): string[] {
  return storedShapeProblems(old, shapeOf(initialStateOf(old)), next, state, pendingTimers, false);
}

/**
 * Like `shapeProblems`, without the old code.
 * @param mayBeSame whether the code may be unchanged. Calls do not run `stateSchema`, so only a rename counts then, and the
 *   state must be a copy.
 */
export function storedShapeProblems(
  old: Pick<AnyService, 'version'>,
  before: Shape,
  next: AnyService,
  state: unknown,
  pendingTimers: Iterable<string>,
  mayBeSame: boolean,
): string[] {
  const ofFields = fieldProblems(before, initialStateOf(next), state);
  const problems = [
    ...[...new Set(pendingTimers)]
      .filter((name) => !Object.hasOwn(next.timers, name))
      .sort()
      .map((name) => `timers${propertyStep(name)} was removed, but has pending timers; keep it until they have run`),
    ...withRemedy(
      old,
      next,
      ofFields.length > 0 ? ofFields : (mayBeSame ? renameProblems : schemaProblems)(next, state),
    ),
  ];
  return problems.length > MAX_PROBLEMS ? [...problems.slice(0, MAX_PROBLEMS), 'and more'] : problems;
}

/** Returns the fields that a migration has forgotten or misspelled. */
export function migrationProblems(next: AnyService, stored: unknown, migrated: unknown): string[] {
  const initial = initialStateOf(next);
  // An empty initial state declares no fields: it is a dictionary.
  if (!isObject(stored) || !isObject(migrated) || !isObject(initial) || Object.keys(initial).length === 0) {
    return [];
  }
  const lost = Object.keys(initial)
    .filter((field) => initial[field] !== undefined && stored[field] !== undefined && migrated[field] === undefined)
    .map(
      (field) => `state${propertyStep(field)} has data, but is undefined after the migration; return it from that step`,
    );
  const stray = Object.keys(migrated)
    .filter((field) => !Object.hasOwn(stored, field) && !Object.hasOwn(initial, field))
    .map(
      (field) =>
        `state${propertyStep(field)} comes from the migration, but is not in state(); fix its name or add it there`,
    );
  return [...lost, ...stray].slice(0, MAX_PROBLEMS);
}

/** Drops the fields that `next` has removed and resets those that it has retyped, if they still have their initial value. */
export function withoutUnusedFields(old: AnyService, next: AnyService, state: unknown): unknown {
  const [before, after] = [initialStateOf(old), initialStateOf(next)];
  if (!isObject(state) || !isObject(before) || !isObject(after)) {
    return state;
  }
  const types = shapeOf(before) as Types;
  const entries = Object.entries(state).flatMap(([field, value]) => {
    const isChanged = Object.hasOwn(before, field) && fieldProblem(field, types, after, value) !== undefined;
    if (!isChanged || !hasSameData(value, before[field])) {
      return [[field, value]];
    }
    const initial = after[field];
    return Object.hasOwn(after, field) ? [[field, storeOf(initial) ? initial : decode(encode(initial, 'state'))]] : [];
  });
  return Object.fromEntries(entries);
}

function hasSameData(a: unknown, b: unknown): boolean {
  const [left, right] = [storeOf(a), storeOf(b)];
  return left || right ? left?.size === right?.size && left?.hash === right?.hash : areEqual(encode(a), encode(b));
}

function fieldProblems(before: Shape, after: unknown, state: unknown): string[] {
  const problems =
    isObject(state) && typeof before === 'object' && isObject(after)
      ? Object.entries(state).map(([field, value]) => fieldProblem(field, before, after, value))
      : [typeProblem('state', typeof before === 'object' ? typeOf({}) : before, after, state)];
  return problems.filter((problem) => problem !== undefined);
}

/** A field that neither initial state has was added by a handler or a migration, and is not checked. */
function fieldProblem(field: string, before: Types, after: Fields, value: unknown): string | undefined {
  if (Object.hasOwn(after, field)) {
    const type = before.has(field) ? before.get(field) : typeOf(undefined);
    return typeProblem(`state${propertyStep(field)}`, type, after[field], value);
  }
  return before.has(field)
    ? `state${propertyStep(field)} is stored, but the new code has removed or renamed it`
    : undefined;
}

/** If both initial values have the same type, a value of another type belongs to a union, such as `number | string`. */
function typeProblem(path: string, before: string | undefined, after: unknown, value: unknown): string | undefined {
  const [stored, expected] = [typeOf(value), typeOf(after)];
  return after === null || after === undefined || expected === stored || expected === (before ?? expected)
    ? undefined
    : `${path} is ${stored}, but the new code expects ${expected}`;
}

function schemaProblems(service: AnyService, state: unknown): string[] {
  const schema = service.stateSchema;
  if (schema === undefined) {
    return [];
  }
  try {
    const result = validated(service, schema, state);
    if (result === undefined) {
      return ['stateSchema threw an error or is asynchronous'];
    }
    if (result.issues !== undefined) {
      return Array.from(result.issues)
        .slice(0, MAX_PROBLEMS + 1)
        .map((issue) => `${pathOf(issue, state)} does not match stateSchema: ${issue.message}`);
    }
    const path = firstConverted(state, result.value);
    return path === undefined ? [] : [`state${path} matches stateSchema only through a default or a coercion`];
  } catch (error) {
    return [`stateSchema threw an error: ${messageOf(error)}`];
  }
}

/** Returns undefined if the schema is asynchronous. */
function validated(
  service: AnyService,
  schema: Validator,
  state: unknown,
): Awaited<ReturnType<Validator['~standard']['validate']>> | undefined {
  const validate = partOf(service, 'stateSchema', () => schema['~standard'].validate(state));
  const result = ignoringRejections(validate, undefined, undefined, undefined);
  if (result instanceof Promise) {
    result.catch(() => {});
    return undefined;
  }
  return result;
}

/** Finds a nested object that lacks a field of `stateSchema`, and has one in which that accepts anything. It changes the state. */
function renameProblems(service: AnyService, state: unknown): string[] {
  const { stateSchema: schema } = service;
  const issuesNow = (): ValidationIssue[] => {
    try {
      return Array.from((schema && validated(service, schema, state)?.issues) ?? []);
    } catch {
      return []; // That may be so with unchanged code too.
    }
  };
  const valueAt = (keys: readonly unknown[]): unknown => keys.reduce(childOf, state);
  const missing = issuesNow().find((issue) => keysOf(issue).length > 1 && valueAt(keysOf(issue)) === undefined);
  const parent = missing && valueAt(keysOf(missing).slice(0, -1));
  if (!isObject(parent)) {
    return [];
  }
  Object.assign(parent, Object.fromEntries(Object.keys(parent).map((name) => [name, Symbol()])));
  const refused = issuesNow()
    .map(keysOf)
    .filter((keys) => valueAt(keys.slice(0, -1)) === parent)
    .map((keys) => keys.at(-1));
  const unknown = refused.length > 0 && Object.keys(parent).find((name) => !refused.includes(name));
  return unknown
    ? [`${pathOf(missing!, state)} does not match stateSchema: it is missing, and '${unknown}' is stored instead`]
    : [];
}

/** Handlers get the stored value and not the schema's output, so a default would hide a missing field. */
function firstConverted(stored: unknown, output: unknown): string | undefined {
  if (typeOf(stored) !== typeOf(output)) {
    return '';
  }
  if (stored === output) {
    return undefined;
  }
  const isIndexed = output instanceof Map || Array.isArray(output);
  for (const [key, value] of isIndexed ? output.entries() : isObject(output) ? Object.entries(output) : []) {
    const rest = firstConverted(childOf(stored, key), value);
    if (rest !== undefined) {
      return stepTo(stored, key) + rest;
    }
  }
  return undefined;
}

function keysOf({ path = [] }: ValidationIssue): unknown[] {
  return Array.from(path, (segment) => (typeof segment === 'object' ? segment.key : segment));
}

function pathOf(issue: ValidationIssue, state: unknown): string {
  let text = 'state';
  let parent = state;
  for (const key of keysOf(issue)) {
    text += stepTo(parent, key);
    parent = childOf(parent, key);
  }
  return text;
}

function stepTo(parent: unknown, key: unknown): string {
  if (parent instanceof Map) {
    return valueStep(key);
  }
  return Array.isArray(parent) ? `[${String(key)}]` : propertyStep(String(key));
}

function childOf(parent: unknown, key: unknown): unknown {
  return parent instanceof Map ? parent.get(key) : (parent as Fields | undefined)?.[String(key)];
}
