import { type CredentialRole, encodePrincipal, type Identity, identityOf } from '../../../agrona/internal.ts';
import { ignoringRejections } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import {
  type Access,
  type AnyHandler,
  type AnyService,
  accessOf,
  type Caller,
  hasAccessRules,
  Rejection,
  type Topic,
  type User,
} from '../../definition/mod.ts';
import { areEqual } from '../../encoding/mod.ts';
import { validated } from './validation.ts';

/** A refusal by an access rule. It is not a bug, so members do not log it. */
export class AccessDenied extends AeronError {}

const identities = new WeakMap<Uint8Array, Identity | undefined>();

function identityIn(principal: Uint8Array): Identity | undefined {
  if (!identities.has(principal)) {
    identities.set(principal, identityOf(principal));
  }
  return identities.get(principal);
}

export function isOperator(role: CredentialRole | undefined): boolean {
  return role === 'operator' || role === 'member';
}

/** Whether a session may do the work of a role. Operators may, and so may everybody where sessions are not authenticated. */
export function mayActAs(role: CredentialRole, principal: Uint8Array): boolean {
  const own = identityIn(principal)?.role;
  return principal.length === 0 || own === role || isOperator(own);
}

/** A standby holds all data, so access rules treat it as an operator. */
export const STANDBY_PRINCIPAL = encodePrincipal('operator:standby');

/** A standby has a principal only while the active code has access rules, which a deploy can change. */
export function callerInCopy(service: AnyService, { sequence, caller }: { sequence: number; caller: Caller }): Caller {
  // Its queries do not come through the cluster, so they are not numbered.
  const isStandby = sequence === 0 && caller.clientId === 0 && areEqual(caller.principal, STANDBY_PRINCIPAL);
  return isStandby && !hasAccessRules(service) ? { ...caller, principal: new Uint8Array() } : caller;
}

/** The rule that applies to a handler or topic; undefined if nobody may use it. */
export function ruleOf(service: AnyService, guarded: AnyHandler | Topic | undefined): Access | undefined {
  return hasAccessRules(service) ? accessOf(guarded) : 'anyone';
}

/** Returns why a caller does not have this access; undefined if it has. */
export function refusalOf(access: Access | undefined, caller: Caller): AccessDenied | undefined {
  if (caller.user && !mayActAs('gateway', caller.principal)) {
    return new AccessDenied(
      'FORBIDDEN_CALL',
      'this client may not speak for users; give it a key from `aeron credentials create <name> --role gateway`',
    );
  }
  if (access === undefined) {
    return new AccessDenied(
      'FORBIDDEN_CALL',
      'it has no access rule, so nobody may use it; add `access` to its definition',
    );
  }
  if (access === 'anyone' || admits(access, caller)) {
    return undefined;
  }
  return access === 'user' || access === 'authenticated'
    ? new AccessDenied('UNAUTHENTICATED', 'it needs a user; log in')
    : new AccessDenied('FORBIDDEN_CALL', `its access is '${access}'; ${adviceFor(access, caller)}`);
}

function adviceFor(access: Access, { user, principal }: Caller): string {
  if (access.startsWith('client') && identityIn(principal)?.role === 'gateway') {
    return "a gateway's key is not a client's. To call it from your own web server, use access: 'server', and omit the option `user`";
  }
  if (user !== undefined && admits(access, { principal })) {
    return 'no gateway serves it. Call it from your own program, without the option `user`';
  }
  const [role, name = '<name>'] = access.split(':');
  const key = `\`aeron credentials create ${name} --role ${role === 'server' ? 'gateway' : role}\``;
  const cluster = principal.length === 0 ? 'secure the cluster, and ' : '';
  return `${cluster}call it with a key from ${key}${user === undefined ? '' : ', without the option `user`'}`;
}

function admits(access: Access, { user, principal }: Pick<Caller, 'user' | 'principal'>): boolean {
  if (user !== undefined) {
    return user !== null && (access === 'user' || access === 'authenticated');
  }
  // `handler()` names a user or a visitor in every call and subscription, so only the server's own code gets here.
  if (access === 'server') {
    return mayActAs('gateway', principal);
  }
  const identity = identityIn(principal);
  // A gateway has no other rights of its own, so a request that lost its user gains none.
  if (access === 'user' || identity?.role === 'gateway') {
    return false;
  }
  return (
    access === 'client' ||
    access === 'authenticated' ||
    isOperator(identity?.role) ||
    (identity !== undefined && access === `client:${identity.name}`)
  );
}

/**
 * Checks the access of a caller, and returns `ctx.user`.
 * @throws AccessDenied; what the validator of users throws
 */
export function admit(service: AnyService, access: Access | undefined, caller: Caller): User | undefined {
  const refusal = refusalOf(access, caller);
  if (refusal !== undefined) {
    throw refusal;
  }
  if (!caller.user || service.user === undefined) {
    return caller.user ?? undefined;
  }
  try {
    return ignoringRejections(validated, service.user, caller.user, undefined) as User;
  } catch (error) {
    if (!Rejection.is<{ path: string; message: string }[]>(error, 'INVALID_INPUT')) {
      throw error;
    }
    const issues = error.details.map(({ path, message }) => `${path}: ${message}`).join('; ');
    throw new AccessDenied('INVALID_USER', `the user does not match \`user\` of the definition (${issues})`);
  }
}

/**
 * Whether the result of a `when` grants access. Truthy values other than `true` do not.
 * @throws AeronError ASYNC_CALLBACK
 */
export function isGranted(result: unknown): boolean {
  if (result instanceof Promise) {
    result.catch(() => {}); // An unhandled rejection would crash the member.
    throw new AeronError('ASYNC_CALLBACK', 'its `when` returned a promise; return true or false');
  }
  return result === true;
}

/** The idempotency keys of a user are the same through every gateway. They cannot collide with those of `scopedKey`. */
export function userKey({ id }: User, key: string): string {
  return `user ${id.length} ${id} ${key}`;
}
