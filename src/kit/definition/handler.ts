import type { ServiceLog } from '../../platform/mod.ts';
import type { Duration } from '../../platform/options/mod.ts';
import type { Access, User } from './access.ts';

/**
 * The context of a handler: cluster time, random numbers, the caller, timers and topics. It is the same on all members.
 *
 * In a definition, it accepts only the timers and topics of that definition. A function outside of it can list those that it
 * uses, with the types of their payloads and messages: `ctx: Context<{ expire: string }, { changes: Change }>`. A plain `Context`
 * accepts all.
 */
export interface Context<Timers = AnyNames, Topics = AnyNames> {
  // The methods have `Timers` and `Topics` only as defaults of `Table`. So any context can be passed for any other, and handlers
  // and their helpers can be shared between definitions.

  /** Cluster time in milliseconds since 1970. It does not advance while a handler runs. */
  readonly now: number;
  /** Returns a random number in the range [0, 1), the same on all members. It is predictable: never use it for tokens or other secrets. */
  random(): number;
  /** The client that made the call; undefined in timers. */
  readonly caller: Caller | undefined;
  /** The end user on whose behalf the call was made; undefined for visitors, programs and timers. */
  readonly user?: User | undefined;
  /** Every handler has it. It is optional here for handwritten contexts; a helper can ask for `Context & LogContext`. */
  readonly log?: ServiceLog;

  /** Schedules the timer `timer` of the definition to run once, after `delay`. */
  after<Name extends string, Payload, Table = Timers>(
    delay: Duration,
    timer: NameIn<NoInfer<Table>, Name>,
    payload?: ValueFor<NoInfer<Table>, Name, Payload>,
    options?: TimerOptions,
  ): void;
  /** Schedules the timer to run repeatedly, first after one `interval`. */
  every<Name extends string, Payload, Table = Timers>(
    interval: Duration,
    timer: NameIn<NoInfer<Table>, Name>,
    payload?: ValueFor<NoInfer<Table>, Name, Payload>,
    options?: TimerOptions,
  ): void;
  /** Schedules the timer to run once at `time`, or immediately if that time has passed. */
  at<Name extends string, Payload, Table = Timers>(
    time: Date | number,
    timer: NameIn<NoInfer<Table>, Name>,
    payload?: ValueFor<NoInfer<Table>, Name, Payload>,
    options?: TimerOptions,
  ): void;
  /** Cancels the timer with this key. Returns false if there is none. */
  cancel(key: string): boolean;

  /**
   * Publishes a message to all clients that follow the topic. Throws UNKNOWN_TOPIC if the definition declares
   * topics, but not this one.
   */
  publish<Name extends string, Message, Table = Topics>(
    topic: NameIn<NoInfer<Table>, Name>,
    message: ValueFor<NoInfer<Table>, Name, Message>,
  ): void;
}

/** What the context of a handler has as well. */
export interface LogContext {
  /** Writes to the member's log, on the leader only: `ctx.log.info('sold', { seat })`. See docs/build/debugging.md. */
  readonly log: ServiceLog;
}

/** The handlers of a definition, which a unit test can call with a handwritten context that has no `log`. */
export type WithOptionalLog<Handlers> = { [Name in keyof Handlers]: HandlerWithOptionalLog<Handlers[Name]> };

type HandlerWithOptionalLog<Handler> = Handler extends (
  state: infer State,
  input: infer Input,
  context: infer Ctx,
) => infer Result
  ? Ctx extends LogContext
    ? (state: State, input: Input, context: Omit<Ctx, 'log'> & Partial<LogContext>) => Result
    : Handler
  : { [Key in keyof Handler]: Key extends 'handle' | 'when' ? HandlerWithOptionalLog<Handler[Key]> : Handler[Key] };

/** What the context has as well in a service with effects. A helper can list their inputs: `EffectContext<{ mail: Mail }>`. */
export interface EffectContext<Effects = AnyNames> {
  /**
   * Requests an effect of the definition. A worker performs it at least once, unless this handler throws.
   * @throws AeronError OUTBOX_FULL, EFFECT_TOO_LONG above 64 KiB, UNKNOWN_EFFECT
   */
  effect<Name extends string, Input, Table = Effects>(
    effect: NameIn<NoInfer<Table>, Name>,
    input: ValueFor<NoInfer<Table>, Name, Input>,
  ): void;
}

type AnyNames = Readonly<Record<string, unknown>>;

/** A name of the table. A text that the compiler does not know, such as any `string`, is checked when the handler runs. */
type NameIn<Table, Name extends string> =
  | (keyof Table & string)
  | (Name extends keyof Table ? Name : Record<never, never> extends Record<Name, true> ? Name : never);

/** A value of the type that the table has for a name, or one whose type is `unknown`. */
type ValueFor<Table, Name, Given> = Name extends keyof Table
  ? Table[Name] | Unchanged<Table[Name]> | (unknown extends Given ? Given : Table[Name])
  : unknown;

/** Payloads and messages are only read, so they may be `readonly` at any depth. */
type Unchanged<Value> = Value extends string | number | bigint | boolean | Date | Uint8Array
  ? Value
  : Value extends ReadonlyMap<infer Key, infer Entry>
    ? ReadonlyMap<Key, Unchanged<Entry>>
    : Value extends ReadonlySet<infer Member>
      ? ReadonlySet<Member>
      : Value extends object
        ? { readonly [Key in keyof Value]: Unchanged<Value[Key]> }
        : Value;

export interface TimerOptions {
  /** Identifies the timer for `cancel`. Scheduling the same timer with this key again replaces it; a timer of another name fails. */
  readonly key?: string;
}

export interface Caller {
  /** The id of the client, valid until the service forgets the client. */
  readonly clientId: number;
  /** The authenticated principal of the client, as encoded by the cluster's authenticator; empty without one. */
  readonly principal: Uint8Array;
  /** The option `user` of the call, before validation: null for an anonymous visitor. Handlers use `ctx.user`. */
  readonly user?: User | null | undefined;
}

/** A handler: changes or reads the state, and returns plain data. If it throws, all its changes are rolled back. */
export type Handle<State, Input, Ctx = Context> = (state: State, input: Input, context: Ctx) => unknown;

/**
 * A handler whose input is validated, and possibly transformed, by a Standard Schema validator such as zod, valibot or arktype.
 */
export interface CheckedHandler<State, Input, Ctx = Context> {
  readonly access?: undefined;
  readonly input: Validator<Input>;
  /** Describes the result in the gateway's OpenAPI document. Results are not validated. */
  readonly output?: Validator;
  /** Describes the `details` of each rejection code, for `Rejection.isOf` and the OpenAPI document. Rejections are not validated. */
  readonly rejections?: Readonly<Record<string, Validator>>;
  readonly handle: Handle<State, Input, Ctx>;
}

/** A command or query with an access rule. Its validator is optional. */
export interface GuardedHandler<State, Input, Ctx = Context, Who extends Access = Access>
  extends Pick<CheckedHandler<State, Input>, 'output' | 'rejections'> {
  /** Who may call it. Once a service has any rule, its commands, queries and topics without one are denied. */
  readonly access: Who;
  readonly input?: Validator<Input>;
  /** A further condition, checked after the input is validated. The call is denied unless it returns true. */
  readonly when?: (state: State, input: Declared<Input>, context: Ctx) => boolean | undefined;
  readonly handle: Handle<State, Declared<Input>, Ctx>;
}

// biome-ignore lint/suspicious/noExplicitAny: without a validator, a function declares the type of its own input
type Declared<Input> = unknown extends Input ? any : Input;

// biome-ignore lint/suspicious/noExplicitAny: stands for every handler, whatever its state and input
export type AnyHandler = Handle<any, any> | CheckedHandler<any, any> | GuardedHandler<any, any, any>;

/** A validator that implements version 1 of https://standardschema.dev. It must be synchronous. */
export interface Validator<Output = unknown, Input = unknown> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => ValidationResult<Output> | Promise<ValidationResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type ValidationResult<Output> =
  { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly ValidationIssue[] };

export interface ValidationIssue {
  readonly message: string;
  readonly path?: ReadonlyArray<PropertyKey | { readonly key: PropertyKey }> | undefined;
}
