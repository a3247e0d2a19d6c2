import type { User } from './access.ts';
import type { Effect } from './effect.ts';
import type { AnyHandler, Validator } from './handler.ts';
import type { Topic } from './topic.ts';

/** The definition of a service, as passed to `defineService`. */
export interface Definition<
  State,
  Commands,
  Queries,
  Timers,
  Topics,
  Version extends number,
  Users,
  Effects,
  Outcomes,
> {
  /** The name of the service. Clients and snapshots of a service with another name are refused. */
  readonly name: string;
  /**
   * The version of the service, 1 by default. Increase it when the state or its meaning changes, and add a step to `migrate`.
   */
  readonly version?: Version;
  /**
   * Creates the initial state, which must be plain data. Fields added in a later version get their initial
   * value from here as well.
   */
  readonly state: () => State;
  /** A Standard Schema that the whole state must match before the cluster switches to this code. */
  readonly stateSchema?: Validator | undefined;
  /** The type of `ctx.user`: `user<Type>()`, or a validator that each user must pass. See docs/build/users.md. */
  readonly user?: Users;
  /** Handlers that may change the state. All members run them, one at a time and in the same order. */
  readonly commands: Commands;
  /** Handlers that only read the state. A query sees the effects of every call answered before it. */
  readonly queries?: Queries;
  /** Handlers that run at a given cluster time. Schedule them by name with `context.after`, `every` and `at`. */
  readonly timers?: Timers;
  /** The topics that `context.publish` accepts. Without this, it accepts any name. */
  readonly topics?: Topics;
  /** The work outside the service that `context.effect` can request, each declared by `effect()`. See docs/build/effects.md. */
  readonly effects?: Effects;
  /** Handlers that get the outcome of the effect of the same name, exactly once. Clients cannot call them. */
  readonly outcomes?: Outcomes;
  /**
   * Migrations for the state of older versions: `migrate[1]` converts the state of version 1 to that of version 2, and so on. A
   * step such as `{ orders: (row) => newRow }` converts the rows of tables while calls continue. A function gets the whole state,
   * and returns the new one or changes it in place, while calls wait. Versions that did not change the state need no step.
   */
  readonly migrate?: Steps<NoInfer<State>, Version>;
  /**
   * The data that each step of `migrate` is meant to lose: `{ 1: ['drafts', 'orders[]', 'users.fax'] }` names a whole collection,
   * some of its rows, and the values of a field. Any other loss is refused unless an operator confirms it.
   */
  readonly drops?: { readonly [version: number]: readonly string[] } | undefined;
  /**
   * The definition of the version before. With it, the members can be replaced one by one while the service runs: they continue
   * with that version until all of them have this one, and then switch at one position of the log. See docs/reference/code-changes.md.
   */
  readonly previous?: Service | undefined;
  /** Overrides the default limits. They affect results, so all members need the same ones. */
  readonly limits?: Partial<ServiceLimits>;
  /**
   * The names of fields whose values the console and the tools for history do not show, at any depth of the state, of inputs
   * and of answers: ['password', 'cardNumber']. The log and the snapshots still contain them.
   */
  readonly hidden?: readonly string[];
}

/** The migration steps up to a version. The last step returns the current type of the state. */
type Steps<State, Version extends number> = number extends Version
  ? { readonly [version: number]: ((state: never) => unknown) | EarlierRowStep }
  : {
      readonly [Step in Before<Version>]?: // biome-ignore lint/suspicious/noConfusingVoidType: a step that changes its parameter returns nothing
        | ((state: never) => Step extends Last<Version> ? State | void : unknown)
        | (Step extends Last<Version> ? LastRowStep<State> : EarlierRowStep);
    };

// biome-ignore lint/suspicious/noExplicitAny: the old rows have no declaration any more, unless the step gives them a type
type RowFunction<Result> = (row: any) => Result;

type EarlierRowStep = { readonly [table: string]: RowFunction<object> };

type TableFields<State> = {
  [Field in keyof State]: State[Field] extends { insert(row: never): unknown } ? Field : never;
}[keyof State];

type LastRowStep<State> = [TableFields<State>] extends [never]
  ? never
  : {
      readonly [Field in TableFields<State>]?: State[Field] extends { insert(row: infer Input): unknown }
        ? RowFunction<Input>
        : never;
    };

/** All versions before a version, counted by the length of a tuple type. */
type Before<Version extends number, Counted extends 0[] = [0]> = Counted['length'] extends Version
  ? never
  : Counted['length'] | Before<Version, [...Counted, 0]>;

type Last<Version extends number, Counted extends 0[] = []> = [...Counted, 0]['length'] extends Version
  ? Counted['length']
  : Last<Version, [...Counted, 0]>;

/** The limits of a service. They are part of its definition because all members must enforce the same ones. */
export interface ServiceLimits {
  /**
   * The maximum number of clients that the service remembers, 10,000 by default. Beyond it, the client that has been
   * silent for longest is forgotten.
   */
  readonly maxClients: number;
  /** The time after which a silent client is forgotten, in milliseconds of cluster time. One day by default. */
  readonly clientTimeoutMs: number;
  /** The maximum number of results kept for one client until it acknowledges them. 4096 by default. */
  readonly maxInFlight: number;
  /**
   * How long the outcome of a call with an idempotency key is remembered, in milliseconds with a leader. By default, a key stays for
   * a week, and after its first hour gives way when room or memory is needed.
   */
  readonly keyTimeoutMs: number;
  /**
   * The memory for idempotency keys, in bytes: each counts as its outcome plus 56 (about 450 for automatic keys).
   * When it is full, calls with new keys fail. 256 MiB by default.
   */
  readonly maxKeysLength: number;
  /**
   * The maximum length of one encoded result, in bytes. Without it, a query may return 16 MiB, and a command 120 KiB, which fits
   * the default `maxMessageLength` of `connect`.
   */
  readonly maxResultLength: number;
  /** The maximum number of pending timers. 1,000,000 by default. */
  readonly maxTimers: number;
  /** The maximum number of topics with a history. 1000 by default. */
  readonly maxTopics: number;
  /** The maximum length of the encoded state, in bytes. Commands that would exceed it fail. 1 GiB by default. */
  readonly maxStateLength: number;
  /** The maximum duration of a query, in milliseconds, after which it fails with QUERY_TIMEOUT. One minute by default. */
  readonly queryTimeoutMs: number;
}

/** A defined service: its handlers as given, and defaults for everything else. */
export interface Service<
  State = unknown,
  Commands = unknown,
  Queries = unknown,
  Timers = unknown,
  Topics = unknown,
  GivenUser = unknown,
  Effects = unknown,
> {
  readonly name: string;
  readonly version: number;
  readonly state: () => State;
  readonly commands: Commands;
  readonly queries: Queries;
  readonly timers: Timers;
  readonly topics: Topics;
  readonly effects: Effects;
  readonly outcomes: Readonly<Record<string, AnyHandler>>;
  readonly migrate: { readonly [version: number]: (state: never) => unknown };
  readonly drops?: { readonly [version: number]: readonly string[] } | undefined;
  readonly previous?: Service | undefined;
  readonly limits: ServiceLimits;
  readonly hidden: readonly string[];
  readonly stateSchema?: Validator | undefined;
  readonly user?: Validator<User & GivenUser, GivenUser> | undefined;
}

/** Any service, whatever the types of its state and handlers. */
export type AnyService = Service<
  unknown,
  Readonly<Record<string, AnyHandler>>,
  Readonly<Record<string, AnyHandler>>,
  Readonly<Record<string, AnyHandler>>,
  Readonly<Record<string, Topic>>,
  unknown,
  Readonly<Record<string, Effect>>
>;

/** The option `strictness` of stored code. Old entries are replayed with it, and the hash of a definition covers it. */
export function statedStrictness(service: AnyService): number | undefined {
  return (service as { readonly strictness?: number }).strictness;
}
