import type { Access, User } from './access.ts';
import type { AnyHandler, Validator } from './handler.ts';
import type { AnyService } from './service.ts';
import type { Topic } from './topic.ts';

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
