import { CallError } from '../definition/mod.ts';
import { SILENCE_MS, watchdog, within } from './watchdog.ts';

type TokenResult = string | undefined | Promise<string | undefined>;

/** A bearer token, or a function that returns the current one. It gets `{ refresh: true }` after a token was refused. */
export type TokenSource = string | (() => TokenResult) | ((how?: { readonly refresh: true }) => TokenResult);

/** What a client knows about one login. The calls that were made with it share this object. */
export interface Account {
  /** Equal for tokens that are known to be of the same login. */
  readonly identity: string;
  /** The gateway's name for the user. It is set once, by the first answer. */
  user: string | undefined;
}

export interface Token {
  /** Undefined for a visitor, and for a login that the client cannot see, such as a cookie. */
  readonly text: string | undefined;
  readonly account: Account;
  /** Whether it was just obtained in place of a refused one, unlike a token that a queued call has kept. */
  readonly isReplacement?: boolean;
}

/** The claims that change when a JWT is renewed. */
const RENEWED_CLAIMS = ['exp', 'iat', 'nbf', 'jti'];

/** Gets the tokens of a client, and remembers whom the gateway took them for. */
export class Login {
  /** The account of the latest token. */
  account: Account | undefined;
  readonly #source: TokenSource | undefined;
  readonly #onToken = new Set<(token: Token, number: number) => void>();
  #hasFailed = false;
  #lastAsked = 0;
  #lastAnswered = 0;
  #renewal: { readonly of: string | undefined; readonly done: Promise<unknown> } | undefined;

  constructor(source: TokenSource | undefined) {
    // Such as a promise, from `token: getToken()`.
    this.#source = ['string', 'function'].includes(typeof (source ?? '')) ? source : () => source as string;
  }

  /** Undefined if there is a token function. */
  get fixedToken(): Token | undefined {
    if (typeof this.#source === 'function') {
      return undefined;
    }
    this.account ??= { identity: '', user: undefined };
    return { text: this.#source?.trim() || undefined, account: this.account };
  }

  /** Whether the latest answer of the token function was of this login. */
  isCurrent({ account }: Token): boolean {
    return !this.#hasFailed && account.identity === this.account?.identity;
  }

  /** Records that the gateway has accepted a token for this user. */
  confirm({ account }: Token, user: string): void {
    account.user ??= user;
    if (account.identity === this.account?.identity && (this.account.user ??= user) !== user) {
      this.account = { identity: account.identity, user };
    }
  }

  /**
   * Calls the token function, before it returns unless there is a refused token. All requests that were refused with one token
   * share one refresh.
   * @throws CallError UNAUTHENTICATED, which is temporary, because a refresh may have failed only for lack of a network
   */
  async nextToken(signal: AbortSignal, refused?: Token): Promise<Token> {
    if (refused !== undefined) {
      if (this.#renewal === undefined || this.#renewal.of !== refused.text) {
        const token = this.#ask(signal, { refresh: true });
        this.#renewal = { of: refused.text, done: token.catch(() => (this.#renewal = undefined)) };
        return token;
      }
      await this.#renewal.done;
    }
    return this.fixedToken ?? this.#ask(signal);
  }

  /** Like `nextToken`, but takes the answer to a later question if that comes first, so that one hang does not delay a connection. */
  latestToken(signal: AbortSignal, refused?: Token): Promise<Token> {
    return new Promise((settle, reject) => {
      const resolve = (token: Token): void => settle({ ...token, isReplacement: refused !== undefined });
      const earlier = this.#lastAsked;
      const listener = (token: Token, number: number) =>
        number > earlier && token.text !== refused?.text && resolve(token);
      this.#onToken.add(listener);
      void this.nextToken(signal, refused)
        .then(resolve, reject)
        .then(() => this.#onToken.delete(listener));
    });
  }

  async #ask(signal: AbortSignal, ...how: [{ readonly refresh: true }?]): Promise<Token> {
    const number = ++this.#lastAsked;
    const source = this.#source as (how?: object) => TokenResult;
    const watch = watchdog(signal, SILENCE_MS);
    try {
      const text = textOf(await within(watch.signal, source(...how)));
      const identity = identityOf(text ?? '');
      const account = identity === this.account?.identity ? this.account : { identity, user: undefined };
      this.#record(number, account);
      for (const listener of this.#onToken) {
        listener({ text, account }, number);
      }
      return { text, account };
    } catch (cause) {
      if (!signal.aborted) {
        this.#record(number, undefined);
      }
      throw watch.signal.aborted ? tokenTimeout(SILENCE_MS) : tokenFailure(`has failed: ${cause}`, cause);
    } finally {
      watch.stop();
    }
  }

  /** A slow answer of the token function must not replace a later one. */
  #record(number: number, account: Account | undefined): void {
    if (number > this.#lastAnswered) {
      this.#lastAnswered = number;
      this.#hasFailed = account === undefined;
      this.account = account ?? this.account;
    }
  }
}

export function tokenTimeout(ms: number): CallError {
  return tokenFailure(`has not returned within ${ms} ms; check the login library, or log in again`, undefined);
}

function tokenFailure(problem: string, cause: unknown): CallError {
  return new CallError('UNAUTHENTICATED', `the option token ${problem}`, { outcome: 'not applied', cause });
}

function textOf(token: unknown): string | undefined {
  if (token && typeof token !== 'string') {
    throw new TypeError(`a token must be a string, or undefined for a visitor, but has the type ${typeof token}`);
  }
  return String(token || '').trim() || undefined;
}

/** Whether two tokens are JWTs of one issuer for one user. Some issuers have further claims that change with each token. */
export function haveSameSubject(one: Token | undefined, other: Token): boolean {
  const [a, b] = [claimsOf(one?.text), claimsOf(other.text)];
  return a !== undefined && a['sub'] === b?.['sub'] && a['iss'] === b?.['iss'];
}

/** Returns the lasting claims of a JWT, and any other token as it is. */
function identityOf(token: string): string {
  const claims = claimsOf(token);
  return claims ? JSON.stringify(Object.entries(claims).filter(([name]) => !RENEWED_CLAIMS.includes(name))) : token;
}

/** Returns undefined unless the token is a JWT with a subject. */
function claimsOf(token = ''): Record<string, unknown> | undefined {
  try {
    const payload = /^[\w-]+\.([\w-]+)\.[\w-]+$/.exec(token)?.[1];
    const claims = payload && JSON.parse(atob(payload.replaceAll('-', '+').replaceAll('_', '/')));
    return claims?.sub ? claims : undefined;
  } catch {
    return undefined;
  }
}
