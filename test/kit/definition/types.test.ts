import { describe, it } from 'node:test';
import {
  type Context,
  defineService,
  Rejection,
  type ServiceClient,
  table,
  topic,
  type Validator,
} from '../../../src/kit/mod.ts';
import type { ledger } from '../ledger.ts';

/*
 * The compiler runs these tests: when a type is inferred in another way, the build fails.
 */

type Equal<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

/** Accepts no value when the types differ. */
function same<A, B>(..._equal: Equal<A, B> extends true ? [] : ['the types differ']): void {}

interface Point {
  x: number;
}
declare const pointFromText: Validator<Point, string>;

// Nothing of this runs: it only has to compile.
export async function inferences(bank: ServiceClient<typeof ledger>): Promise<void> {
  const { balance } = await bank.deposit({ account: 'ada', amount: 5n });
  same<typeof balance, bigint>();
  same<Awaited<ReturnType<typeof bank.balance>>, bigint>();
  same<Awaited<ReturnType<typeof bank.transfer>>, void>();
  same<Parameters<typeof bank.balance>[0], string>();
  await bank.balance('ada', { signal: AbortSignal.timeout(1000) });

  // @ts-expect-error the amount is missing
  await bank.deposit({ account: 'ada' });
  // @ts-expect-error an amount is a bigint
  await bank.deposit({ account: 'ada', amount: 5 });
  // @ts-expect-error the input is missing
  await bank.balance();
  // @ts-expect-error there is no such command
  await bank.withdraw({ account: 'ada', amount: 5n });
  // @ts-expect-error timers are not called by clients
  await bank.remind({ from: 'ada' });

  for await (const transfer of bank.follow('transfers', { after: 7 })) {
    same<typeof transfer, { from: string; to: string; amount: bigint }>();
  }
  // @ts-expect-error there is no such topic
  bank.follow('transfer');

  const shapes = defineService({
    name: 'shapes',
    state: () => ({ points: [] as { x: number }[] }),
    commands: {
      clear(state) {
        same<typeof state, { points: { x: number }[] }>();
        state.points.length = 0;
      },
      add: {
        input: pointFromText,
        handle(state, point, context) {
          same<typeof point, Point>();
          same<typeof context.now, number>();
          return state.points.push(point);
        },
      },
      addArrow: { input: pointFromText, handle: (state, point) => state.points.push(point) > point.x },
      addLater(_state, at: number | undefined, context) {
        same<typeof context.now, number>();
        return at;
      },
    },
    timers: {
      tick: { input: pointFromText, handle: (_state, point) => same<typeof point, Point>() },
    },
  });
  const client = undefined as unknown as ServiceClient<typeof shapes>;
  await client.clear();
  await client.addLater();
  same<Awaited<ReturnType<typeof client.add>>, number>();
  same<Awaited<ReturnType<typeof client.addArrow>>, boolean>();
  same<Parameters<typeof client.add>[0], string>();

  defineService({
    name: 'wrong',
    state: () => ({ count: 0 }),
    commands: {
      add(state) {
        // @ts-expect-error the state has no such field
        state.total++;
      },
    },
  });
}

interface Names {
  names: string[];
}

// Nothing of this runs either.
export function steps(error: unknown): void {
  const list = { name: 'list', state: (): Names => ({ names: [] }), commands: {} };
  defineService({
    ...list,
    version: 3,
    migrate: {
      1: ({ name }: { name: string }) => ({ all: [name] }),
      2: ({ all }: { all: string[] }) => ({ names: all }),
    },
  });
  defineService({
    ...list,
    version: 2,
    migrate: {
      1(state: { names?: string[] }) {
        state.names ??= [];
      },
    },
  });
  // @ts-expect-error the last step does not make the state of this version
  defineService({ ...list, version: 2, migrate: { 1: ({ name }: { name: string }) => ({ all: [name] }) } });
  const users = table((row: { id: number; fullName: string }) => row, { key: 'id' });
  const accounts = { name: 'accounts', state: () => ({ users, count: 0 }), commands: {} };
  type Old = { id: number; name: string };
  defineService({
    ...accounts,
    version: 2,
    migrate: { 1: { users: ({ name, ...row }) => ({ ...row, fullName: name }) } },
  });
  defineService({ ...accounts, version: 3, migrate: { 1: { gone: (row) => row }, 2: { users: (row) => row } } });
  // @ts-expect-error the last step names no table
  defineService({ ...accounts, version: 2, migrate: { 1: { user: (row: Old) => row } } });
  // @ts-expect-error its rows lack a field
  defineService({ ...accounts, version: 2, migrate: { 1: { users: (row: Old) => row } } });
  // @ts-expect-error a function of the state must return all of it
  defineService({ ...accounts, version: 2, migrate: { 1: () => ({ users }) } });
  // @ts-expect-error there is nothing to migrate to
  defineService({ ...list, version: 2, migrate: { 2: (state: Names) => state } });
  const version: number = JSON.parse('2');
  defineService({ ...list, version, migrate: { 1: (state: Names) => state } });

  if (Rejection.is<{ balance: bigint }>(error, 'INSUFFICIENT_FUNDS')) {
    same<typeof error.details.balance, bigint>();
  }
  if (Rejection.is(error)) {
    same<typeof error.details, unknown>();
  }
}

interface Change {
  kind: 'added' | 'removed';
  points: Point[];
}
declare const anyName: string;
declare const anyValue: unknown;
declare const fixedPoints: readonly Point[];
declare function anyHelper(context: Context): void;

function ownHelper(context: Context<{ expire: string }, { changes: Change }>): void {
  context.after('1s', 'expire', 'a');
  // @ts-expect-error the payload is text
  context.after('1s', 'expire', 5);
  // @ts-expect-error the helper does not list this topic
  context.publish('anything', 5);
}

// Nothing of this runs either.
export function timersAndTopics(): void {
  const empty = { name: 'empty', state: () => ({}) };
  defineService({
    ...empty,
    commands: {
      right(_state, _input, ctx) {
        ctx.after('1s', 'expire', 'a', { key: 'a' });
        ctx.every('1s', 'tick');
        ctx.at(ctx.now, ctx.now > 0 ? 'tick' : 'expire');
        ctx.publish('changes', { kind: 'added', points: [] });
        ctx.publish('changes', { kind: 'added', points: fixedPoints });
        ctx.publish('anything', 5);
        // What the compiler cannot know is checked when the handler runs.
        ctx.after('1s', anyName, 5);
        ctx.after('1s', `ex${anyName}`);
        ctx.publish(anyName, 5);
        ctx.publish('changes', anyValue);
        anyHelper(ctx);
        ownHelper(ctx);
        return ctx.now;
      },
      wrong(_state, _input, ctx) {
        // @ts-expect-error there is no such timer
        ctx.after('1s', 'expier', 'a');
        // @ts-expect-error there is no such timer
        ctx.every('1s', 'tock');
        // @ts-expect-error one of them does not exist
        ctx.at(0, ctx.now > 0 ? 'tick' : 'tock');
        // @ts-expect-error there is no such topic
        ctx.publish('change', { kind: 'added', points: [] });
        // @ts-expect-error there is no such kind
        ctx.publish('changes', { kind: 'addded', points: [] });
        // @ts-expect-error the points are missing
        ctx.publish('changes', { kind: 'added' });
      },
      checked: {
        input: pointFromText,
        // @ts-expect-error there is no such timer
        handle: (_state, _point, ctx) => ctx.after('1s', 'tock'),
      },
      annotated: (_state, _input, ctx: Context) => ctx.after('1s', 'tick'),
    },
    timers: {
      expire(_state, _key: string, ctx) {
        ctx.after('1s', 'tick');
        // @ts-expect-error there is no such timer
        ctx.after('1s', 'tock');
        // @ts-expect-error there is no such topic
        ctx.publish('change', 5);
      },
      tick() {},
    },
    topics: { changes: topic<Change>(), anything: topic() },
  });

  defineService({
    ...empty,
    commands: {
      start(_state, _input, ctx) {
        ctx.publish('without declared topics, all names are right', 5);
        // @ts-expect-error there are no timers
        ctx.after('1s', 'tick');
      },
    },
  });

  // Timers that come before the commands also give them the types of their payloads.
  defineService({
    ...empty,
    timers: {
      move: (_state, _to: Point, ctx) => ctx.after('1s', 'tick'),
      parse: { input: pointFromText, handle: (_state, point) => point.x },
      tick(_state) {},
    },
    commands: {
      start(_state, _input, ctx) {
        ctx.after('1s', 'move', { x: 1 });
        ctx.after('1s', 'move', anyValue);
        ctx.after('1s', 'parse', '1');
        ctx.after('1s', 'tick', undefined, { key: 'tick' });
        // @ts-expect-error a point has no y
        ctx.after('1s', 'move', { y: 1 });
        // @ts-expect-error the validator takes text
        ctx.after('1s', 'parse', { x: 1 });
      },
    },
  });

  // Timers whose names the compiler does not know.
  defineService({
    ...empty,
    commands: { start: (_state, _input, ctx) => ctx.after(1, 'tick') },
    timers: JSON.parse(''),
  });
  defineService({
    ...empty,
    commands: { start: (_state, _input, ctx) => ctx.after(1, 'tick') },
    timers: { [anyName]: () => {} },
  });
}

/** Functions that make services for any type of message compile, and so do contexts that tests make by hand. */
export function queueOf<Message>(): void {
  const queue = defineService({
    name: 'queue',
    state: () => ({}),
    timers: { send: (_state, message: Message, ctx) => ctx.publish('messages', message) },
    commands: { later: (_state, message: Message, ctx) => ctx.after('1s', 'send', message) },
    topics: { messages: topic<Message>() },
  });
  const names: string[] = [];
  const context: Context = {
    now: 0,
    caller: undefined,
    random: () => 0,
    after: (_delay, timer) => names.push(timer),
    every() {},
    at() {},
    cancel: () => false,
    publish: (name: string, _message: unknown) => names.push(name),
  };
  queue.commands.later({}, anyValue as Message, context);
}

describe('the types of a service', () => {
  it('are inferred from its definition', () => {
    same<Parameters<typeof ledger.queries.balance>[1], string>();
  });
});
