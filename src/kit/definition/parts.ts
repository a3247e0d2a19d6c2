import { AeronError } from '../../platform/mod.ts';
import { checkNames } from '../../platform/options/mod.ts';
import type { User } from './access.ts';
import type { Calls, ContextFor, Handlers, Messages, Payloads } from './define-service.ts';
import type { OutcomeHandlers } from './effect.ts';
import type { Context, Validator } from './handler.ts';

const SECTIONS = { commands: true, queries: true, timers: true, outcomes: true } as const;

type Section = keyof typeof SECTIONS;
type None = Record<never, never>;
type AnyBase = { readonly state: () => unknown };
type FieldOf<Base, Name extends string> = Base extends Readonly<Record<Name, infer Value>> ? Value : None;
type UserOf<Base> = FieldOf<Base, 'user'> extends Validator<infer Who> ? Who : User;
type PartContext<Base, Names extends PropertyKey, Own = unknown> = Context<
  Payloads<Names | keyof FieldOf<Base, 'timers'>, Own & FieldOf<Base, 'timers'>>,
  Messages<FieldOf<Base, 'topics'>>
> &
  ContextFor<FieldOf<Base, 'effects'>>;
type Merged<Parts, Name extends Section> = Parts extends readonly [infer First, ...infer Rest]
  ? FieldOf<First, Name> & Merged<Rest, Name>
  : None;

/** The type of the state of a service, or of the base of its parts. */
export type StateOf<Base extends AnyBase> = ReturnType<Base['state']>;

/** The type of `ctx` for helper functions, with the topics, effects and timers of a base. */
export type ContextOf<Base> = PartContext<Base, never>;

/** Some of the handlers of a service; see `definePart`. */
export interface ServicePart<Commands = unknown, Queries = unknown, Timers = unknown, Outcomes = unknown> {
  readonly commands: Commands;
  readonly queries: Queries;
  readonly timers: Timers;
  readonly outcomes: Outcomes;
}

/**
 * Defines some handlers of a service, with the same inferred types as in `defineService`.
 *
 *     export const base = { name: 'shop', state: () => ({ ... }), topics: { ... } };
 *     export const seats = definePart(base, { timers: { ... }, commands: { ... } });
 *     export const shop = defineService({ ...base, ...mergeParts(seats, orders) });
 *
 * @param _base provides the types of `state`, `user`, `topics` and `effects`. To schedule the timers of another part, pass
 *   `{ ...base, timers: seats.timers }`.
 * @throws AeronError INVALID_DEFINITION
 */
export function definePart<
  Base extends AnyBase,
  Commands = None,
  CommandInputs = None,
  Queries = None,
  QueryInputs = None,
  Timers = None,
  TimerInputs = None,
  TimerNames extends PropertyKey = keyof Timers,
  EarlierTimers = unknown,
>(
  _base: Base,
  handlers: Partial<
    ServicePart<
      Calls<StateOf<Base>, CommandInputs, PartContext<Base, TimerNames, EarlierTimers>, UserOf<Base>> & Commands,
      Calls<StateOf<Base>, QueryInputs, Context, UserOf<Base>> & Queries,
      Handlers<StateOf<Base>, TimerInputs, PartContext<Base, TimerNames>> &
        Timers & { readonly [Name in TimerNames]?: unknown } & {
          readonly [Name in keyof EarlierTimers]: EarlierTimers[Name];
        },
      NoInfer<OutcomeHandlers<StateOf<Base>, FieldOf<Base, 'effects'>, PartContext<Base, TimerNames>>>
    >
  >,
): ServicePart<Commands, Queries, Timers, None> {
  checkNames('a part of a definition', handlers, SECTIONS, 'INVALID_DEFINITION');
  const { commands = {}, queries = {}, timers = {}, outcomes = {} } = handlers;
  return { commands, queries, timers, outcomes } as ServicePart<Commands, Queries, Timers, None>;
}

/**
 * Joins the handlers of parts, to be spread into a definition.
 * @throws AeronError INVALID_DEFINITION if two parts have a handler of the same name
 */
export function mergeParts<Parts extends readonly ServicePart<object, object, object, object>[]>(
  ...parts: Parts
): { readonly [Name in Section]: Merged<Parts, Name> } {
  const merged = <Name extends Section>(section: Name) => {
    const handlers = new Map<string, unknown>();
    for (const [name, handler] of parts.flatMap((part) => Object.entries(part[section]))) {
      if (handlers.has(name)) {
        throw new AeronError('INVALID_DEFINITION', `${section}.${name} is defined in two parts; rename one of them`);
      }
      handlers.set(name, handler);
    }
    return Object.fromEntries(handlers) as Merged<Parts, Name>;
  };
  return {
    commands: merged('commands'),
    queries: merged('queries'),
    timers: merged('timers'),
    outcomes: merged('outcomes'),
  };
}
