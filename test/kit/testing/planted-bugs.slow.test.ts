import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';

/** What a simulation says about its failure. */
async function storyOf(simulation: Promise<void>): Promise<string> {
  try {
    await simulation;
  } catch (error) {
    return (error as Error).message;
  }
  assert.fail('the simulation has found nothing');
}

/** A few calls are enough for these, and the rest of the time goes into looking for shorter stories. */
const QUIET = { seeds: 3, clients: 1, steps: 2, faults: [] } as const;

describe('A simulation finds', () => {
  it('an update that is lost between two commands', async () => {
    const counter = defineService({
      name: 'counter',
      state: () => ({ value: 0, increments: 0, read: new Map<number, number>() }),
      commands: {
        begin(state, _input: undefined, { caller }) {
          state.read.set(caller!.clientId, state.value);
        },
        finish(state, _input: undefined, { caller }) {
          state.value = state.read.get(caller!.clientId)! + 1;
          state.increments++;
        },
      },
    });
    const story = await storyOf(
      simulate(counter, {
        ...QUIET,
        clients: 2,
        steps: 4,
        workload: async (client) => {
          await client.begin();
          await client.finish();
        },
        invariant: ({ value, increments }) => assert.equal(value, increments),
      }),
    );
    assert.match(story, /the invariant does not hold after command finish/);
    assert.match(story, /client-\d calls begin\(\)\n/);
    assert.match(story, /simulate\(service, \{ \.\.\.options, seeds: \[\d\], clients: 2, steps: \d, faults: \[\] \}\)/);
  });

  it('data that a snapshot lacks, because it is not in the state', async () => {
    const limited = () => {
      const limits = new Map<string, number>();
      return defineService({
        name: 'limited',
        state: () => ({ balance: 0 }),
        commands: {
          limit: (_state, limit: number) => void limits.set('all', limit),
          deposit(state, amount: number) {
            state.balance = Math.min(state.balance + amount, limits.get('all') ?? Infinity);
          },
        },
      });
    };
    const story = await storyOf(
      simulate(limited, {
        ...QUIET,
        workload: async (client, draw) => {
          await client.limit(10);
          await client.deposit(draw.between(11, 20));
        },
      }),
    );
    assert.match(story, /has a different state than its log entries produce: state\.balance is 10 instead of \d+/);
  });

  it('a timer that takes effect twice', async () => {
    const invoices = defineService({
      name: 'invoices',
      state: () => ({ due: new Map<number, number>(), paid: new Map<number, number>() }),
      commands: {
        pay(state, { invoice, amount }: { invoice: number; amount: number }, ctx) {
          state.due.set(invoice, amount);
          ctx.after('20ms', 'settle', invoice);
        },
      },
      timers: {
        settle(state, invoice: number) {
          state.paid.set(invoice, (state.paid.get(invoice) ?? 0) + state.due.get(invoice)!);
        },
      },
    });
    const story = await storyOf(
      simulate(invoices, {
        ...QUIET,
        workload: (client) => client.pay({ invoice: 1, amount: 7 }),
        invariant: ({ due, paid }) => [...paid].every(([invoice, amount]) => amount <= due.get(invoice)!),
      }),
    );
    assert.match(story, /the invariant does not hold after timer settle/);
  });

  it('an answer from a stale copy of the state', async () => {
    const cached = () => {
      const cache = new Map<string, number>();
      return defineService({
        name: 'cached',
        state: () => ({ stock: new Map<string, number>() }),
        commands: {
          add(state, item: string) {
            state.stock.set(item, (state.stock.get(item) ?? 0) + 1);
          },
        },
        queries: {
          stock(state, item: string) {
            const known = cache.get(item) ?? state.stock.get(item) ?? 0;
            cache.set(item, known);
            return known;
          },
        },
      });
    };
    const story = await storyOf(
      simulate(cached, {
        ...QUIET,
        workload: async (client) => {
          await client.add('tea');
          await client.stock('tea');
        },
      }),
    );
    assert.match(
      story,
      /client-1 calls stock\('tea'\), and got 1, but according to the log, the result at that time was 2/,
    );
  });

  it('a migration that drops a field', async () => {
    const commands = {
      open(state: { accounts: string[]; opened: number }, name: string) {
        state.accounts.push(name);
        state.opened++;
      },
    };
    const state = () => ({ accounts: [] as string[], opened: 0 });
    const first = defineService({ name: 'accounts', state, commands });
    const second = defineService({
      name: 'accounts',
      version: 2,
      state,
      commands,
      migrate: { 1: ({ opened }: { accounts: string[]; opened: number }) => ({ accounts: [], opened }) },
      drops: { 1: ['accounts'] },
    });
    const options = {
      ...QUIET,
      workload: (client: { open(name: string): Promise<unknown> }) => client.open('ada'),
      invariant: ({ accounts, opened }: { accounts: string[]; opened: number }) => accounts.length === opened,
    };
    const story = await storyOf(simulate(second, { ...options, previous: first }));
    assert.match(story, /the invariant does not hold after the migration to version 2/);
  });

  it('a migration that changes the order of a Map, whose first entry a handler takes', async () => {
    const state = () => ({ waiting: new Map<string, number>(), tickets: 0, served: 0 });
    type State = ReturnType<typeof state>;
    const commands = {
      enter(state: State, name: string) {
        if (!state.waiting.has(name)) state.waiting.set(name, ++state.tickets);
      },
      serve(state: State) {
        for (const [name, ticket] of state.waiting) {
          state.waiting.delete(name);
          state.served = ticket;
          return name;
        }
        return undefined;
      },
    };
    const first = defineService({ name: 'queue', state, commands });
    const second = defineService({
      name: 'queue',
      version: 2,
      state,
      commands,
      // The same entries, but no longer in the order in which they came.
      migrate: { 1: (old: State) => ({ ...old, waiting: new Map([...old.waiting].sort()) }) },
    });
    const story = await storyOf(
      simulate(second, {
        ...QUIET,
        // The first two take long, and find nothing.
        seeds: Array.from({ length: 100 }, (_, index) => 3 + index),
        previous: first,
        workload: async (client, draw) => {
          for (const name of draw.some(['ada', 'bob', 'eve', 'joe', 'sue'], 2)) {
            await client.enter(name);
          }
          await client.serve();
        },
        invariant: ({ waiting, served }) => [...waiting.values()].every((ticket) => ticket > served),
      }),
    );
    assert.match(story, /the invariant does not hold after command serve/);
    assert.match(story, /gets version 2 of the service\n[\s\S]* calls serve\(\)/);
  });

  it('members whose results differ, and handlers that fail', async () => {
    let draws = 0;
    const random = defineService({
      name: 'random',
      state: () => ({ last: 0 }),
      commands: {
        draw(state) {
          state.last = ++draws;
        },
        fail() {
          throw new TypeError('of the handler');
        },
      },
    });
    const draw = simulate(random, { ...QUIET, workload: (client) => client.draw() });
    assert.match(await storyOf(draw), /member \d has a different state than its log entries produce: state\.last is/);
    const fail = simulate(random, { ...QUIET, workload: (client) => client.fail() });
    assert.match(
      await storyOf(fail),
      /command 'fail' of service 'random' has failed, and changed nothing: of the handler/,
    );
  });

  it('a failed assertion in the workload', async () => {
    const empty = defineService({ name: 'empty', state: () => ({}), commands: { nothing: () => 1 } });
    const workload = async (client: { nothing(): Promise<number> }) => assert.equal(await client.nothing(), 2);
    assert.match(await storyOf(simulate(empty, { ...QUIET, workload })), /1 !== 2/);
  });
});
