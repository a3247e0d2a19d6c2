import { AeronError } from '../../platform/mod.ts';
import { checkNames } from '../../platform/options/mod.ts';
import { ACCESS_NAMES } from './access.ts';
import { rowStepOf } from './row-steps.ts';
import type { AnyService } from './service.ts';

/**
 * Names reserved for the client: its own members (`ClientMembers`), `then`, which would make it a promise
 * for `await`, and `toJSON`.
 */
const NAMES_OF_CLIENT = new Set(['follow', 'on', 'close', 'closed', 'then', 'toJSON']);

const HANDLER_FIELDS = { access: true, when: true, input: true, output: true, rejections: true, handle: true };
const TOPIC_FIELDS = { access: true, when: true, history: true };

/** @throws AeronError INVALID_DEFINITION */
export function checkDefinition(service: AnyService): void {
  const { name, version, state, commands, queries, timers, topics, migrate, limits, hidden } = service;
  check(typeof name === 'string' && name !== '', `name is ${show(name)}; give the service a name`);
  const who = `service '${name}'`;
  check(isCount(version), `version of ${who} is ${show(version)}; use 1, 2, 3, ...`);
  check(typeof state === 'function', `state of ${who} is not a function; write state: () => ({ ... })`);
  for (const [kind, handlers] of Object.entries({ commands, queries, timers })) {
    for (const [key, handler] of Object.entries(handlers)) {
      checkHandler(`${kind}.${key} of ${who}`, handler);
      if (typeof handler !== 'function') {
        check(
          kind !== 'timers' || handler.access === undefined,
          `timers.${key} of ${who} has an access rule, but clients cannot call timers; remove it`,
        );
        checkRule(`${kind}.${key} of ${who}`, handler, HANDLER_FIELDS);
      }
      check(
        kind === 'timers' || !isNameOfClient(key),
        `${kind}.${key} of ${who} has a name that is reserved for members of the client; rename it`,
      );
    }
  }
  const twice = Object.keys(queries).find((key) => Object.hasOwn(commands, key));
  check(twice === undefined, `'${twice}' of ${who} is a command and a query; rename one of them`);
  for (const [key, topic] of Object.entries(topics)) {
    const { history } = topic;
    checkRule(`topic '${key}' of ${who}`, topic, TOPIC_FIELDS);
    check(isCount(history), `history of topic '${key}' of ${who} is ${show(history)}; use a number from 1`);
  }
  for (const [key, step] of Object.entries(migrate)) {
    const isStep = typeof step === 'function' && isCount(Number(key)) && Number(key) < version;
    check(
      isStep,
      `migrate[${key}] of ${who} is not a step to version ${version}; ${Number(key) >= version ? `set version: ${Number(key) + 1}` : `use functions for versions from 1 to ${version - 1}`}`,
    );
    for (const [field, convert] of Object.entries(rowStepOf(step) ?? {})) {
      check(
        typeof convert === 'function' && convert.constructor.name === 'Function',
        `migrate[${key}].${field} of ${who} is not a synchronous function; write ${field}: (row) => ({ ...row, ... })`,
      );
      check(
        convert.length <= 1,
        `migrate[${key}].${field} of ${who} has a second parameter, but gets only the row; a step that needs more must be a function of the whole state`,
      );
    }
  }
  check(
    service.user === undefined || typeof service.user?.['~standard']?.validate === 'function',
    `user of ${who} is not a validator; write user: user<Type>(), or use one that implements Standard Schema`,
  );
  check(
    service.stateSchema === undefined || typeof service.stateSchema?.['~standard']?.validate === 'function',
    `stateSchema of ${who} is not a validator; use one that implements Standard Schema, such as zod's`,
  );
  checkDrops(service, who);
  checkPrevious(service);
  checkEffects(service, who);
  for (const [key, limit] of Object.entries(limits)) {
    check(isCount(limit), `limits.${key} of ${who} is ${show(limit)}; use a number from 1`);
  }
  check(
    Array.isArray(hidden) && hidden.every((field) => typeof field === 'string'),
    `hidden of ${who} is ${show(hidden)}; list the names of fields, such as ['password']`,
  );
}

function checkEffects({ effects, outcomes }: AnyService, who: string): void {
  for (const [key, declared] of Object.entries(effects)) {
    check(
      isCount(declared?.timeoutMs),
      `effects.${key} of ${who} is not a declaration; write effect<Input, Result>() here, and pass the function to serve or runEffects`,
    );
  }
  for (const [key, handler] of Object.entries(outcomes)) {
    check(Object.hasOwn(effects, key), `outcomes.${key} of ${who} has no effect of that name; declare it in effects`);
    checkHandler(`outcomes.${key} of ${who}`, handler);
  }
}

function checkDrops({ drops = {}, version }: AnyService, who: string): void {
  const isList = (paths: unknown): boolean => Array.isArray(paths) && paths.every((path) => typeof path === 'string');
  const isStep = (key: string): boolean => isCount(Number(key)) && Number(key) < version;
  check(
    Object(drops) === drops && Object.entries(drops).every(([key, paths]) => isStep(key) && isList(paths)),
    `drops of ${who} must list paths by step, and each step must be below version ${version}; write drops: { 1: ['orders.note'] }`,
  );
}

function checkPrevious({ name, version, previous }: AnyService): void {
  if (previous === undefined) {
    return;
  }
  const what = `previous of service '${name}'`;
  check(
    typeof previous?.state === 'function' && previous.limits !== undefined && isCount(previous.version),
    `${what} is not a service; give it what defineService returns for the version before`,
  );
  check(previous.name === name, `${what} is the service '${previous.name}'; all versions of a service have one name`);
  check(
    previous.version < version,
    `${what} has version ${previous.version}, and this is version ${version}; give this one version: ${previous.version + 1}`,
  );
}

function checkRule(what: string, rule: { readonly access?: unknown; readonly when?: unknown }, fields: object): void {
  const { access, when } = rule;
  if (!('access' in rule) && typeof when !== 'function') {
    return;
  }
  const names = ACCESS_NAMES.map(show).join(', ');
  check(
    ACCESS_NAMES.some((name) => name === access) || (typeof access === 'string' && /^client:[\w.-]+$/.test(access)),
    `access of ${what} is ${show(access)}; use ${names} or 'client:<name>', and put conditions in \`when\``,
  );
  // A misspelt or undefined condition would admit too many.
  checkNames(what, rule, fields, 'INVALID_DEFINITION');
  check(
    !('when' in rule) || (typeof when === 'function' && when.constructor.name === 'Function'),
    `when of ${what} is not a synchronous function; write when: (state, input, ctx) => true or false`,
  );
}

function checkHandler(what: string, handler: unknown): void {
  const checked = handler as
    | { input?: { '~standard'?: { validate?: unknown } }; handle?: unknown; access?: unknown }
    | undefined;
  const handle = typeof handler === 'function' ? handler : checked?.handle;
  check(
    typeof handle === 'function',
    `${what} is not a handler; write a function, or { input: validator, handle: function }`,
  );
  const needsNone = handle === handler || (checked?.access !== undefined && !('input' in checked));
  const hasValidator = needsNone || typeof checked?.input?.['~standard']?.validate === 'function';
  check(hasValidator, `input of ${what} is not a validator; use one that implements Standard Schema, such as zod's`);
  const kind = handle?.constructor.name;
  check(
    kind === 'Function',
    `${what} is an ${kind}; the members would receive its result at different times, so a handler must be synchronous`,
  );
}

/** Whether a name belongs to every client, so that no command or query can have it. */
export function isNameOfClient(name: string): boolean {
  return NAMES_OF_CLIENT.has(name) || name in Object.prototype;
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 1;
}

function show(value: unknown): string {
  return typeof value === 'string' ? `'${value}'` : String(value);
}

function check(isValid: boolean, fault: string): asserts isValid {
  if (!isValid) {
    throw new AeronError('INVALID_DEFINITION', fault);
  }
}
