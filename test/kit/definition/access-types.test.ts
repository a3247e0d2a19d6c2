import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { defineService, type ServiceClient, topic, user } from '../../../src/kit/definition/mod.ts';

const notes = defineService({
  name: 'notes',
  user: user<{ id: string; isAdmin: boolean }>(),
  state: () => ({ owners: new Map<number, string>() }),
  topics: {
    added: topic<{ note: number }>({
      access: 'user',
      when: (state: { owners: Map<number, string> }, { note }, ctx) => state.owners.get(note) === ctx.user?.id,
    }),
  },
  commands: {
    add: {
      access: 'user',
      handle(state, note: number, ctx) {
        state.owners.set(note, ctx.user.id);
        // @ts-expect-error the topic has another type
        ctx.publish('added', 'text');
        return ctx.user.isAdmin;
      },
    },
    remove: {
      access: 'user',
      input: z.object({ note: z.number() }),
      when: (state, { note }, ctx) => ctx.user.isAdmin || state.owners.get(note) === ctx.user.id,
      // @ts-expect-error the input has no such field
      handle: (state, { note, other }) => state.owners.delete(note + other),
    },
    clear: { access: 'client:cleaner', handle: (state) => state.owners.clear() },
  },
  queries: {
    // @ts-expect-error a visitor has no user
    me: { access: 'anyone', handle: (_state, _input: undefined, ctx) => ctx.user.id },
    // @ts-expect-error the user has no such field
    mail: { access: 'user', handle: (_state, _input: undefined, ctx) => ctx.user.email },
  },
});

/** Checked by the compiler only. */
void (async (client: ServiceClient<typeof notes>) => {
  (await client.add(1, { user: { id: 'ada', isAdmin: false } })) satisfies boolean;
  (await client.remove({ note: 1 }, { user: null })) satisfies boolean;
  await client.clear();
  // @ts-expect-error the input is a number
  await client.add('1');
  // @ts-expect-error the user lacks a field
  await client.add(1, { user: { id: 'ada' } });
});

describe('access rules in a definition', () => {
  const handle = () => {};
  const mistakes: ReadonlyArray<readonly [string, object, RegExp]> = [
    ['an unknown access', { commands: { a: { access: 'admin', handle } } }, /is 'admin'; use 'anyone'/],
    [
      'a condition without access',
      { topics: { a: topic({ when: () => true }) } },
      /access of topic 'a'.* is undefined/,
    ],
    ['a misspelt condition', { commands: { a: { access: 'user', wehn: handle, handle } } }, /has no 'wehn'/],
    ['an undefined condition', { commands: { a: { access: 'user', when: undefined, handle } } }, /when of commands.a/],
    ['an async condition', { queries: { a: { access: 'user', when: async () => true, handle } } }, /not a synchronous/],
    ['a rule on a timer', { timers: { a: { access: 'user', handle } } }, /clients cannot call timers/],
    ['a user that is no validator', { user }, /write user: user<Type>\(\)/],
  ];
  for (const [what, part, message] of mistakes) {
    it(`refuses ${what}`, () => {
      const define = () => defineService({ name: 'x', state: () => ({}), commands: {}, ...part });
      assert.throws(define, { code: 'INVALID_DEFINITION', message });
    });
  }
});
