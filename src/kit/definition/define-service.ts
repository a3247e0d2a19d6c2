import { checkDefinition } from './check-definition.ts';
import { checkNames } from './check-names.ts';
import type { CheckedHandler, Handle } from './handler.ts';
import type { AnyService, Definition, Service, ServiceLimits } from './service.ts';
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
  commands: true,
  queries: true,
  timers: true,
  topics: true,
  migrate: true,
  previous: true,
  limits: true,
  hidden: true,
};

/**
 * Infers the parameter types of handlers. A plain function declares the type of its input; for a validated handler,
 * `Outputs` is inferred from the validator.
 */
type Handlers<State, Outputs> = {
  // biome-ignore lint/suspicious/noExplicitAny: a plain function declares the type of its own input
  readonly [Name in keyof Outputs]: Handle<State, any> | CheckedHandler<State, Outputs[Name]>;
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
>(
  definition: Definition<
    State,
    Handlers<State, CommandInputs> & Commands,
    Handlers<State, QueryInputs> & Queries,
    Handlers<State, TimerInputs> & Timers,
    Topics,
    Version
  >,
): Service<State, Commands, Queries, Timers, Topics> {
  const service = {
    version: 1,
    queries: {},
    timers: {},
    topics: {},
    migrate: {},
    hidden: [],
    ...definition,
    limits: { ...DEFAULT_LIMITS, ...definition.limits },
  };
  checkNames('a definition', definition, FIELDS, 'INVALID_DEFINITION');
  checkNames(`limits of service '${definition.name}'`, definition.limits ?? {}, DEFAULT_LIMITS, 'INVALID_DEFINITION');
  checkDefinition(service as unknown as AnyService);
  return Object.freeze(service) as unknown as Service<State, Commands, Queries, Timers, Topics>;
}
