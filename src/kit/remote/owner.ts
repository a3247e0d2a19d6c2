import type { CallError } from '../definition/mod.ts';
import { notApplied } from '../wire/mod.ts';
import type { Account, Login, Token } from './login.ts';

/**
 * The user who made a call. Idempotency keys are scoped to users, so an attempt for another user would be applied again.
 *
 * Only the gateway knows the user of a token or a cookie. Until it has named that user, the call is sent only with the token that
 * was current when it was made. From then on it takes the current token, and is sent only if that has the same user. A call for
 * which the token function fails belongs to the previous login.
 */
export class Owner {
  /** The token of the moment of the call. Undefined while it is asked for, and if that has failed. */
  token: Token | undefined;
  readonly firstToken: Promise<Token> | undefined;
  isAsking = false;
  readonly #login: Login;
  readonly #signal: AbortSignal;
  #account: Account | undefined;

  constructor(login: Login, signal: AbortSignal) {
    this.#login = login;
    this.#signal = signal;
    this.token = login.fixedToken;
    this.#account = login.account;
    if (this.token === undefined) {
      this.isAsking = true;
      this.firstToken = login.nextToken(signal);
      const end = (token?: Token) => {
        this.isAsking = false;
        this.token = token;
        this.#account = token?.account ?? this.#account;
      };
      this.firstToken.then(end, () => end());
    }
  }

  /** Undefined until a gateway has named the user. */
  get user(): string | undefined {
    return this.#account?.user;
  }

  /**
   * Returns the token for the next attempt; undefined if none is known to be of this user.
   * @throws CallError UNAUTHENTICATED if the token function fails
   */
  async nextToken(refused: Token | undefined): Promise<Token | undefined> {
    if (this.isAsking) {
      await this.firstToken;
    }
    const isRefused = refused !== undefined && refused.text === this.token?.text;
    if (this.user === undefined && this.token !== undefined && !isRefused) {
      return this.token;
    }
    const token = await this.#login.latestToken(this.#signal, refused);
    this.#account ??= token.account;
    if (this.user !== undefined) {
      return token;
    }
    this.token = token.account.identity === this.#account.identity ? token : undefined;
    return this.token;
  }

  /**
   * Returns whether the user whom the gateway has named for a token is the owner.
   * @param isContemporary whether the request or connection began no later than the call, so that no later cookie can be in it
   */
  recognizes(token: Token, user: string, isContemporary: boolean): boolean {
    const { identity } = token.account;
    if (identity === this.token?.account.identity && (isContemporary || this.user === undefined)) {
      this.#account = { identity, user };
    }
    return this.user === user && (this.token !== undefined || this.#login.isCurrent(token));
  }
}

export function userChanged(name: string): CallError {
  return notApplied(
    'UNAUTHENTICATED',
    `the user changed while '${name}' was unanswered, so it was not sent again; log in as the user who made the call to check or repeat it`,
  );
}
