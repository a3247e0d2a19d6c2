import type { AnyUser } from '../definition/mod.ts';
import { keyDigest } from '../encoding/mod.ts';
import { ANY_USER, errorValue, notApplied, OTHER_USER_STATUS, USER_HEADER } from '../wire/mod.ts';
import type { Reply } from './exchange.ts';
import { jsonReply } from './responses.ts';

/** Compares the user that a request expects with the one who is logged in. See `wire/user-tags.ts`. */
export class ExpectedUser {
  readonly #expected: string;
  #actual: string | undefined;

  private constructor(expected: string) {
    this.#expected = expected;
  }

  /** Returns undefined if the Accept header names no user. */
  static of(accept: string): ExpectedUser | undefined {
    const expected = /;\s*user=([\w.-]+)/.exec(accept)?.[1];
    return expected === undefined ? undefined : new ExpectedUser(expected);
  }

  /** Records who is logged in, and returns whether that is the expected user. */
  meet(user: AnyUser | null): boolean {
    this.#actual = user === null ? 'visitor' : keyDigest(user.id).subarray(0, 4).join('.');
    return this.#expected === ANY_USER || this.#expected === this.#actual;
  }

  get refusal(): Reply {
    const error = notApplied(
      'UNAUTHENTICATED',
      'the request expects another user; send it with the login of that user',
    );
    return jsonReply(OTHER_USER_STATUS, JSON.stringify({ ...errorValue(error), user: this.#actual }));
  }

  /** Adds the user's tag to a reply, unless the request failed before its login was accepted. */
  label(reply: Reply): Reply {
    return this.#actual === undefined
      ? reply
      : { ...reply, headers: { ...reply.headers, [USER_HEADER]: this.#actual } };
  }
}
