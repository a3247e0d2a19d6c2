import type { AnyHandler, Validator } from './handler.ts';
import type { AnyService } from './service.ts';
import type { Topic } from './topic.ts';

/**
 * Who may use a command, query or topic:
 *
 * - 'anyone': also visitors who are not logged in.
 * - 'user': end users, for whom a gateway speaks.
 * - 'client': programs that call on their own behalf. 'client:billing' admits only the credential of that name, and operators.
 * - 'authenticated': both of these.
 * - 'operator': programs with an operator's credential.
 */
export type Access = (typeof ACCESS_NAMES)[number] | `client:${string}`;

export const ACCESS_NAMES = ['anyone', 'authenticated', 'user', 'client', 'operator'] as const;

/** An end user. Services add their own fields, which must be plain data. */
export interface User {
  /** Identifies the user permanently, in 1 to 255 characters. Idempotency keys are scoped to it. */
  readonly id: string;
}

// biome-ignore lint/suspicious/noExplicitAny: only `any` accepts both interfaces and literals with further fields
export type AnyUser = User & { readonly [field: string]: any };

/**
 * Declares the type of `ctx.user`. To check users at run time as well, use a validator instead.
 *
 *     user: user<{ id: string; isAdmin: boolean }>()
 */
export function user<Declared extends User>(): Validator<Declared, Declared> {
  return { '~standard': { version: 1, vendor: 'aeron-ts', validate: (value) => ({ value: value as Declared }) } };
}

export function accessOf(guarded: AnyHandler | Topic | undefined): Access | undefined {
  return typeof guarded === 'function' ? undefined : guarded?.access;
}

const withRules = new WeakMap<AnyService, boolean>();

/** Whether a service denies everything that has no rule. */
export function hasAccessRules(service: AnyService): boolean {
  let hasRules = withRules.get(service);
  if (hasRules === undefined) {
    hasRules = [service.commands, service.queries, service.topics].some((part) =>
      Object.values(part).some((each) => accessOf(each) !== undefined),
    );
    withRules.set(service, hasRules);
  }
  return hasRules;
}

/** Whether everybody may use a handler or topic, without a condition. */
export function isPublic(service: AnyService, guarded: AnyHandler | Topic | undefined): boolean {
  return (
    !hasAccessRules(service) ||
    (typeof guarded === 'object' && guarded.access === 'anyone' && guarded.when === undefined)
  );
}
