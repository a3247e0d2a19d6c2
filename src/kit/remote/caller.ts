import {
  CallError,
  type CallOptions,
  callDeadlineMs,
  type Duration,
  durationMs,
  Rejection,
} from '../definition/mod.ts';
import { notApplied, toJson } from '../wire/mod.ts';
import { type CallKey, callKeys } from './call-keys.ts';
import { nextId } from './client-subscriptions.ts';
import { Login, type TokenSource, tokenTimeout } from './login.ts';
import { Owner } from './owner.ts';
import { MAX_DELAY_MS } from './watchdog.ts';

export interface GatewayClientOptions {
  /**
   * For how long a call is repeated while it gets no answer; '1m' by default. Keep it well below `limits.keyTimeoutMs` of the
   * service, after which a repeated command would be applied again.
   */
  readonly giveUpAfter?: Duration;
  /**
   * Reaches `authenticate` of the gateway as `Authorization: Bearer <token>`. A function is called for each call, subscription and
   * connection, so it should cache its token. It gets `{ refresh: true }` after a token was refused.
   */
  readonly token?: TokenSource;
}

/** What the calls of one client share. */
export class Caller {
  readonly login: Login;
  readonly giveUpAfterMs: number;
  readonly keyOf: (given: string | undefined) => CallKey;

  /** @throws AeronError INVALID_DURATION */
  constructor({ giveUpAfter, token }: GatewayClientOptions, isOrdered: boolean) {
    this.login = new Login(token);
    this.giveUpAfterMs = durationMs(giveUpAfter ?? '1m');
    this.keyOf = callKeys(isOrdered);
  }

  /**
   * @param timeout returns the error for a call that gives up without a `failure`
   * @throws CallError CANCELLED, INVALID_IDEMPOTENCY_KEY, NOT_PLAIN_DATA; AeronError INVALID_DURATION
   */
  start(name: string, input: unknown, options: CallOptions, timeout: () => CallError): Call {
    if (options.signal?.aborted) {
      throw cancelled(options.signal);
    }
    return new Call(this, name, input, options, timeout);
  }
}

/** A call until it is settled. Its own timer and listener end it, so no wait of a transport can outlast them. */
export class Call {
  readonly id = nextId();
  readonly name: string;
  /** As JSON. */
  readonly input: string | undefined;
  readonly owner: Owner;
  readonly result: Promise<unknown>;
  /** The number of attempts that may have been applied. While there is one, every failure has the outcome 'unknown'. */
  unansweredAttempts = 0;
  /** Why the last attempt failed. */
  failure: CallError | undefined;
  isSettled = false;
  readonly #caller: Caller;
  readonly #ending = new AbortController();
  /** By the wall clock, which unlike timers continues while the device sleeps. */
  readonly #endMs: number;
  readonly #hasDeadline: boolean;
  readonly #giveUp: () => void;
  #key: CallKey | undefined;
  readonly #settle: (isResult: boolean, value: unknown) => void;

  constructor(
    caller: Caller,
    name: string,
    input: unknown,
    { signal, deadline, idempotencyKey }: CallOptions,
    timeout: () => CallError,
  ) {
    const deadlineMs = deadline === undefined ? Infinity : callDeadlineMs(deadline);
    const giveUpAfterMs = Math.min(caller.giveUpAfterMs, deadlineMs);
    const expired =
      deadlineMs > giveUpAfterMs
        ? timeout
        : () => notApplied('CALL_TIMEOUT', `'${name}' had no answer within its deadline of ${deadlineMs} ms`);
    this.#hasDeadline = deadline !== undefined;
    this.#caller = caller;
    this.name = name;
    this.input = input === undefined ? undefined : toJson(input);
    this.#key = idempotencyKey === undefined ? undefined : caller.keyOf(idempotencyKey);
    this.#endMs = Date.now() + giveUpAfterMs;
    // V8 would allocate these functions in the old generation if they were assigned directly to fields, and keep each result.
    let settle!: (isResult: boolean, value: unknown) => void;
    const giveUp = (): void =>
      this.reject(
        this.failure ?? (this.owner.isAsking ? (this.owner.failure ?? tokenTimeout(giveUpAfterMs)) : expired()),
      );
    const abort = () => this.reject(cancelled(signal!));
    // Outside of the promise, so that an invalid signal ends the call before it is sent.
    signal?.addEventListener('abort', abort);
    this.result = new Promise((resolve, reject) => {
      const timer = setTimeout(giveUp, Math.min(giveUpAfterMs, MAX_DELAY_MS));
      settle = (isResult, value) => {
        if (!this.isSettled) {
          this.isSettled = true;
          clearTimeout(timer);
          signal?.removeEventListener('abort', abort);
          this.#key?.release();
          isResult ? resolve(value) : reject(value);
        }
      };
    });
    this.#giveUp = giveUp;
    this.#settle = settle;
    this.owner = new Owner(caller.login, this.signal);
  }

  /** Aborted when the call has failed. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** Undefined unless the call has stated a deadline. */
  get timeLeftMs(): number | undefined {
    return this.#hasDeadline ? Math.max(0, this.#endMs - Date.now()) : undefined;
  }

  /** An automatic key is taken when the call is first sent, so that queued calls need no slots. */
  get key(): string {
    this.#key ??= this.#caller.keyOf(undefined);
    return this.#key.key;
  }

  /** Gives up if the device has slept past the deadline. Returns whether the call may still be sent. */
  checkDeadline(): boolean {
    if (!this.isSettled && Date.now() >= this.#endMs) {
      this.#giveUp();
    }
    return !this.isSettled;
  }

  resolve(result: unknown): void {
    this.#settle(true, result);
  }

  reject(error: Rejection | CallError): void {
    const isCertain = Rejection.is(error) || this.unansweredAttempts === 0;
    this.#settle(
      false,
      isCertain ? error : new CallError(error.code, error.message, { outcome: 'unknown', cause: error.cause }),
    );
    this.#ending.abort();
  }
}

function cancelled({ reason }: AbortSignal): CallError {
  return new CallError('CANCELLED', 'the signal of the call was aborted', { outcome: 'not applied', cause: reason });
}
