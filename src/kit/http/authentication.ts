import { AeronError } from '../../platform/mod.ts';
import type { AnyUser, CallError } from '../definition/mod.ts';
import { areEqual, checkUser, encode } from '../encoding/mod.ts';
import { expiryOf, notApplied, withExpiry } from '../wire/mod.ts';

/**
 * Returns the user of a request, or nothing for an anonymous visitor. To refuse the request with 401, throw an error whose `code` is
 * 'UNAUTHENTICATED'. Open streams end at `expiresAt`, in milliseconds since 1970, which the service does not receive. They are also
 * authenticated again once a minute, and end if the result has changed.
 */
export type Authenticate<Who = AnyUser> = (request: Request) => Authenticated<Who> | Promise<Authenticated<Who>>;

type Authenticated<Who> = (Who & { readonly expiresAt?: number | undefined }) | null | undefined;

export interface Login {
  /** The option `user` for all calls and subscriptions of the request. */
  readonly user: AnyUser | null;
  /** Calls the listener once, when the login has expired or changed. Returns a function that stops watching. */
  onEnd(listener: (error: CallError) => void): () => void;
}

const RECHECK_MS = 60_000;
const ANONYMOUS: Login = { user: null, onEnd: () => () => {} };

/** @throws CallError UNAUTHENTICATED, INVALID_USER; other errors of `authenticate` */
export async function logIn(authenticate: Authenticate | undefined, request: () => Request): Promise<Login> {
  const found = authenticate && (await userOf(authenticate, request()));
  if (authenticate === undefined || found === undefined) {
    return ANONYMOUS;
  }
  return { user: found.user, onEnd: (listener) => watch(found, () => userOf(authenticate, request()), listener) };
}

interface Found {
  readonly user: AnyUser;
  readonly expiresAt: number;
}

async function userOf(authenticate: Authenticate, request: Request): Promise<Found | undefined> {
  let result: Authenticated<AnyUser>;
  try {
    result = await authenticate(request);
  } catch (error) {
    const isRefusal = error instanceof Error && 'code' in error && error.code === 'UNAUTHENTICATED';
    throw isRefusal ? withExpiry(notApplied('UNAUTHENTICATED', error.message), expiryOf(error)) : error;
  }
  if (!result) {
    return undefined;
  }
  const { expiresAt = Infinity, ...user } = result;
  try {
    checkUser(user);
  } catch (error) {
    throw AeronError.is(error) ? notApplied('INVALID_USER', `authenticate: ${error.message}`) : error;
  }
  if (!(expiresAt > Date.now())) {
    throw withExpiry(
      notApplied('UNAUTHENTICATED', `the login expired at ${expiresAt} ms since 1970 (expiresAt); log in again`),
      expiresAt,
    );
  }
  // A copy, because a session store may change its object.
  return { user: structuredClone(user), expiresAt };
}

function watch(
  first: Found,
  recheck: () => Promise<Found | undefined>,
  listener: (error: CallError) => void,
): () => void {
  let { expiresAt } = first;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isChecking = false;
  const stop = () => {
    clearTimeout(timer);
    timer = undefined;
  };
  const end = (reason: string) => {
    if (timer !== undefined) {
      stop();
      listener(notApplied('UNAUTHENTICATED', `the login ${reason}; connect again with a valid one`));
    }
  };
  const schedule = () => {
    clearTimeout(timer);
    const leftMs = expiresAt - Date.now();
    timer = leftMs > RECHECK_MS ? setTimeout(check, RECHECK_MS) : setTimeout(end, Math.max(0, leftMs), 'has expired');
  };
  const check = async () => {
    if (isChecking) {
      end('could not be checked in time');
      return;
    }
    schedule();
    isChecking = true;
    const found = await recheck().catch(() => undefined);
    isChecking = false;
    if (found === undefined || !areEqual(encode(found.user), encode(first.user))) {
      end('has changed or is no longer valid');
    } else if (timer !== undefined) {
      expiresAt = found.expiresAt;
      schedule();
    }
  };
  schedule();
  return stop;
}
