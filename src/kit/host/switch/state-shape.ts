import { messageOf } from '../../../agrona/internal.ts';
import { ignoringRejections } from '../../../platform/guard/mod.ts';
import type { AnyService, ValidationIssue, Validator } from '../../definition/mod.ts';
import { areEqual, decode, encode, kindOf, propertyStep, valueStep } from '../../encoding/mod.ts';
import { storeOf } from '../../table/mod.ts';
import { initialStateOf, partOf } from '../machine/handlers.ts';
import { withRemedy } from '../machine/table-conversions.ts';

const MAX_PROBLEMS = 10;
const TYPES = {
  object: 'an object',
  array: 'an array',
  map: 'a Map',
  set: 'a Set',
  date: 'a Date',
  bytes: 'bytes',
  table: 'a table',
};

type Fields = Readonly<Record<string, unknown>>;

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
  const ofFields = fieldProblems(initialStateOf(old), initialStateOf(next), state);
  const problems = [
    ...[...new Set(pendingTimers)]
      .filter((name) => !Object.hasOwn(next.timers, name))
      .sort()
      .map((name) => `timers${propertyStep(name)} was removed, but has pending timers; keep it until they have run`),
    ...(ofFields.length > 0 ? withRemedy(old, next, ofFields) : declaredShapeProblems(old, next, state)),
  ];
  return problems.length > MAX_PROBLEMS ? [...problems.slice(0, MAX_PROBLEMS), 'and more'] : problems;
}

/** Like `shapeProblems`, for `stateSchema` alone. */
export function declaredShapeProblems(old: AnyService, next: AnyService, state: unknown): string[] {
  return next.stateSchema ? withRemedy(old, next, schemaProblems(next, next.stateSchema, state)) : [];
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
  const entries = Object.entries(state).flatMap(([field, value]) => {
    const isChanged = Object.hasOwn(before, field) && fieldProblem(field, before, after, value) !== undefined;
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

function fieldProblems(before: unknown, after: unknown, state: unknown): string[] {
  const problems =
    isObject(state) && isObject(before) && isObject(after)
      ? Object.entries(state).map(([field, value]) => fieldProblem(field, before, after, value))
      : [typeProblem('state', before, after, state)];
  return problems.filter((problem) => problem !== undefined);
}

/** A field that neither initial state has was added by a handler or a migration, and is not checked. */
function fieldProblem(field: string, before: Fields, after: Fields, value: unknown): string | undefined {
  if (Object.hasOwn(after, field)) {
    return typeProblem(`state${propertyStep(field)}`, before[field], after[field], value);
  }
  return Object.hasOwn(before, field)
    ? `state${propertyStep(field)} is stored, but the new code has removed or renamed it`
    : undefined;
}

/** If both initial values have the same type, a value of another type belongs to a union, such as `number | string`. */
function typeProblem(path: string, before: unknown, after: unknown, value: unknown): string | undefined {
  const [stored, expected] = [typeOf(value), typeOf(after)];
  return after === null || after === undefined || expected === stored || expected === typeOf(before)
    ? undefined
    : `${path} is ${stored}, but the new code expects ${expected}`;
}

function schemaProblems(service: AnyService, schema: Validator, state: unknown): string[] {
  try {
    const validate = partOf(service, 'stateSchema', () => schema['~standard'].validate(state));
    const result = ignoringRejections(validate, undefined, undefined, undefined);
    if (result instanceof Promise) {
      result.catch(() => {});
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

function pathOf({ path = [] }: ValidationIssue, state: unknown): string {
  let text = 'state';
  let parent = state;
  for (const segment of path) {
    const key = typeof segment === 'object' ? segment.key : segment;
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

function typeOf(value: unknown): string {
  if (value === null || value === undefined) {
    return String(value);
  }
  return typeof value === 'object' ? TYPES[kindOf(value)] : `a ${typeof value}`;
}

function isObject(value: unknown): value is Fields {
  return typeOf(value) === TYPES.object;
}
