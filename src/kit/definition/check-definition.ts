import { AeronError } from '../../platform/mod.ts';
import type { AnyService } from './service.ts';

/**
 * Names reserved for the client: its own members (`ClientMembers`), `then`, which would make it a promise
 * for `await`, and `toJSON`.
 */
const NAMES_OF_CLIENT = new Set(['follow', 'on', 'close', 'closed', 'then', 'toJSON']);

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
      check(
        kind === 'timers' || !isNameOfClient(key),
        `${kind}.${key} of ${who} has a name that is reserved for members of the client; rename it`,
      );
    }
  }
  const twice = Object.keys(queries).find((key) => Object.hasOwn(commands, key));
  check(twice === undefined, `'${twice}' of ${who} is a command and a query; rename one of them`);
  for (const [key, { history }] of Object.entries(topics)) {
    check(isCount(history), `history of topic '${key}' of ${who} is ${show(history)}; use a number from 1`);
  }
  for (const [key, step] of Object.entries(migrate)) {
    const isStep = typeof step === 'function' && isCount(Number(key)) && Number(key) < version;
    check(
      isStep,
      `migrate[${key}] of ${who} is not a step to version ${version}; use functions for versions from 1 to ${version - 1}`,
    );
  }
  checkPrevious(service);
  for (const [key, limit] of Object.entries(limits)) {
    check(isCount(limit), `limits.${key} of ${who} is ${show(limit)}; use a number from 1`);
  }
  check(
    Array.isArray(hidden) && hidden.every((field) => typeof field === 'string'),
    `hidden of ${who} is ${show(hidden)}; list the names of fields, such as ['password']`,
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

function checkHandler(what: string, handler: unknown): void {
  const checked = handler as { input?: { '~standard'?: { validate?: unknown } }; handle?: unknown } | undefined;
  const handle = typeof handler === 'function' ? handler : checked?.handle;
  check(
    typeof handle === 'function',
    `${what} is not a handler; write a function, or { input: validator, handle: function }`,
  );
  const hasValidator = handle === handler || typeof checked?.input?.['~standard']?.validate === 'function';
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
