import type { CallError } from '../definition/mod.ts';
import { notApplied } from '../wire/mod.ts';
import { type Account, haveSameSubject, type Login, type Token } from './login.ts';
import { untilAborted, watchdog } from './watchdog.ts';

/** Nobody logs out and in within this time, so a token that is asked for this soon after a call is still that of its user. */
const SAME_USER_MS = 1000;
const ASK_AGAIN_MS = 100;

/**
 * The user who made a call. Idempotency keys are scoped to users, so an attempt for another user would be applied again.
 *
 * Only the gateway knows the user of a token or a cookie. Until it has named that user, the call is sent only with the token that
 * was current when it was made. From then on it takes the current token, and is sent only if that has the same user. A call for
 * which the token function fails belongs to the previous login. If there is none, it is never sent.
 */
export class Owner {
  /** The token of the moment of the call. Undefined while it is asked for, and if that has failed. */
  token: Token | undefined;
  readonly firstToken: Promise<Token> | undefined;
  isAsking = false;
  /** Why there is no token of the moment of the call. */
  failure: CallError | undefined;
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
      this.firstToken = this.#askFirst();
      const end = (token?: Token) => {
        this.isAsking = false;
        this.token = token;
        this.failure = token === undefined ? this.failure : undefined;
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
    if (this.#account === undefined) {
      return undefined;
    }
    const isRefused = refused !== undefined && refused.text === this.token?.text;
    if (this.user === undefined && this.token !== undefined && !isRefused) {
      return this.token;
    }
    const token = await this.#login.latestToken(this.#signal, refused);
    if (this.user !== undefined) {
      return token;
    }
    this.#account = haveSameSubject(this.token, token) ? token.account : this.#account;
    this.token = token.account.identity === this.#account.identity ? { ...token, isReplacement: false } : undefined;
    return this.token && token;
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

  async #askFirst(): Promise<Token> {
    // After a user's token, a failure may be that user's logout.
    const endMs = this.#account?.identity ? 0 : Date.now() + SAME_USER_MS;
    do {
      try {
        return await this.#login.nextToken(this.#signal);
      } catch (error) {
        this.failure = error as CallError;
        await untilAborted(watchdog(this.#signal, ASK_AGAIN_MS).signal);
      }
    } while (Date.now() < endMs && !this.#signal.aborted);
    throw this.failure;
  }
}

export function userChanged(name: string): CallError {
  return notApplied(
    'UNAUTHENTICATED',
    `the user changed while '${name}' was unanswered, so it was not sent again; log in as the user who made the call to check or repeat it`,
  );
}
