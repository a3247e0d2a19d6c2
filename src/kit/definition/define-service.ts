import { checkNames } from '../../platform/options/mod.ts';
import type { Access, AnyUser, User } from './access.ts';
import { checkDefinition } from './check-definition.ts';
import type { Effect, EffectInputs, OutcomeHandlers } from './effect.ts';
import type {
  CheckedHandler,
  Context,
  EffectContext,
  GuardedHandler,
  Handle,
  LogContext,
  Validator,
  WithOptionalLog,
} from './handler.ts';
import { notingKeyTimeout } from './key-lifetime.ts';
import { notingResultLength } from './query-length.ts';
import { withRowSteps } from './row-steps.ts';
import type { AnyService, Definition, Service, ServiceLimits } from './service.ts';
import { withRowsQueries } from './table-topic.ts';
import type { Topic } from './topic.ts';

const DEFAULT_LIMITS: ServiceLimits = {
  maxClients: 10_000,
  clientTimeoutMs: 86_400_000,
  maxInFlight: 4096,
  keyTimeoutMs: 3_600_000,
  maxKeysLength: 256 * 1024 ** 2,
  maxResultLength: 120 * 1024,
  maxTimers: 1_000_000,
  maxTopics: 1000,
  maxStateLength: 1024 ** 3,
  queryTimeoutMs: 60_000,
};

const FIELDS: Readonly<Record<keyof AnyService, true>> = {
  name: true,
  version: true,
  state: true,
  stateSchema: true,
  commands: true,
  queries: true,
  timers: true,
  topics: true,
  effects: true,
  outcomes: true,
  migrate: true,
  drops: true,
  previous: true,
  limits: true,
  hidden: true,
  user: true,
};

/**
 * Infers the parameter types of handlers. A plain function declares the type of its input; for a validated handler,
 * `Outputs` is inferred from the validator.
 */
export type Handlers<State, Outputs, Ctx> = {
  readonly [Name in keyof Outputs]: // biome-ignore lint/suspicious/noExplicitAny: a plain function declares the type of its own input
  Handle<State, any, Ctx & LogContext> | CheckedHandler<State, Outputs[Name], Ctx & LogContext>;
};

/** Commands and queries can also have access rules, which decide whether `ctx.user` may be undefined. */
export type Calls<State, Outputs, Ctx, Who, MaybeUser = Ctx & LogContext & { readonly user?: Who | undefined }> = {
  readonly [Name in keyof Outputs]:
    | Unguarded<State, MaybeUser>
    | CheckedHandler<State, Outputs[Name], MaybeUser>
    | GuardedHandler<State, Outputs[Name], MaybeUser, Exclude<Access, 'user'>>
    | GuardedHandler<State, Outputs[Name], Ctx & LogContext & { readonly user: Who }, 'user'>;
};

/** The compiler selects an alternative by `access` only if all of them declare it. */
// biome-ignore lint/suspicious/noExplicitAny: a plain function declares the type of its own input
type Unguarded<State, Ctx> = Handle<State, any, Ctx> & { readonly access?: undefined };

/**
 * The payloads of timers, by name. The compiler reads a definition from top to bottom, and knows the names of all timers at
 * once, but their parameters only when it has passed them: `Earlier` has the timers if they come before the commands.
 */
export type Payloads<Names extends PropertyKey, Earlier = unknown> = {
  [Name in Names as `${Name & (string | number)}`]: Name extends keyof Earlier ? PayloadOf<Earlier[Name]> : unknown;
};

type PayloadOf<Timer> = Timer extends { readonly input: Validator<unknown, infer Input> }
  ? Input
  : Timer extends (state: never, payload: infer Payload, context: never) => unknown
    ? Payload
    : unknown;

/** Only a service with effects needs `ctx.effect`, so that the handlers of others accept a handwritten `Context`. */
export type ContextFor<Effects> = [keyof Effects] extends [never] ? unknown : EffectContext<EffectInputs<Effects>>;

/** The messages of topics, by name. A service that declares no topics can publish to all. */
export type Messages<Topics> = keyof Topics extends never
  ? Readonly<Record<string, unknown>>
  : {
      [Name in keyof Topics as `${Name & (string | number)}`]: Topics[Name] extends Topic<infer Message>
        ? Message
        : unknown;
    };

/**
 * Defines a replicated service: its initial state, and the commands, queries and timers that work on it.
 *
 *     export const ledger = defineService({
 *       name: 'ledger',
 *       state: () => ({ accounts: new Map<string, bigint>() }),
 *       commands: {
 *         deposit(state, { account, amount }: { account: string; amount: bigint }) {
 *           const balance = (state.accounts.get(account) ?? 0n) + amount;
 *           state.accounts.set(account, balance);
 *           return { balance };
 *         },
 *       },
 *       queries: { balance: (state, account: string) => state.accounts.get(account) ?? 0n },
 *     });
 *
 * Handlers must be deterministic: they may depend only on the state, the input and the context. They cannot be `async`.
 *
 * @throws AeronError INVALID_DEFINITION
 */
export function defineService<
  State,
  Commands,
  CommandInputs,
  // biome-ignore-start lint/complexity/noBannedTypes: the default is a service without queries, timers and topics
  Queries = {},
  QueryInputs = {},
  Timers = {},
  TimerInputs = {},
  Topics extends Readonly<Record<string, Topic>> = {},
  Version extends number = 1,
  // biome-ignore-end lint/complexity/noBannedTypes: without queries there are none
  TimerNames extends PropertyKey = keyof Timers,
  EarlierTimers = unknown,
  Who extends User = User,
  GivenUser = AnyUser,
  Effects extends Readonly<Record<string, Effect>> = Record<never, Effect>,
>(
  definition: Definition<
    State,
    Calls<
      State,
      CommandInputs,
      Context<Payloads<TimerNames, EarlierTimers>, Messages<Topics>> & ContextFor<NoInfer<Effects>>,
      NoInfer<Who>
    > &
      Commands,
    Calls<State, QueryInputs, Context, NoInfer<Who>> & Queries,
    Handlers<State, TimerInputs, Context<Payloads<TimerNames>, Messages<Topics>> & ContextFor<NoInfer<Effects>>> &
      Timers & { readonly [Name in TimerNames]?: unknown } & {
        readonly [Name in keyof EarlierTimers]: EarlierTimers[Name];
      },
    Topics,
    Version,
    Validator<Who, GivenUser>,
    Effects,
    NoInfer<
      OutcomeHandlers<State, Effects, Context<Payloads<TimerNames>, Messages<Topics>> & ContextFor<NoInfer<Effects>>>
    >
  >,
): Service<
  State,
  WithOptionalLog<Commands>,
  WithOptionalLog<Queries>,
  WithOptionalLog<Timers>,
  Topics,
  GivenUser,
  Effects
> {
  const service = {
    version: 1,
    queries: {},
    timers: {},
    topics: {},
    effects: {},
    outcomes: {},
    hidden: [],
    ...definition,
    migrate: withRowSteps(definition.migrate ?? {}),
    limits: notingKeyTimeout(
      notingResultLength({ ...DEFAULT_LIMITS, ...definition.limits }, definition.limits),
      definition.limits,
    ),
  };
  // Stored code may state a `strictness`.
  const { strictness: _, ...named }: typeof definition & { readonly strictness?: unknown } = definition;
  checkNames('a definition', named, FIELDS, 'INVALID_DEFINITION');
  checkNames(`limits of service '${definition.name}'`, definition.limits ?? {}, DEFAULT_LIMITS, 'INVALID_DEFINITION');
  checkDefinition(service as unknown as AnyService);
  Object.assign(service, { queries: withRowsQueries(service.queries, service.topics) ?? service.queries });
  return Object.freeze(service) as never;
}
