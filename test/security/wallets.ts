import { z } from 'zod';
import { defineService, topic } from '../../src/kit/mod.ts';

export const ADA = { user: { id: 'ada' } };
export const BOB = { user: { id: 'bob' } };
export const ADMIN = { user: { id: 'root', isAdmin: true } };
export const VISITOR = { user: null };

/** A service with each kind of access rule. */
export const wallets = defineService({
  name: 'wallets',
  user: z.object({ id: z.string().max(10), isAdmin: z.boolean().default(false) }),
  state: () => ({ balances: new Map<string, number>(), banned: new Set<string>() }),
  topics: {
    deposits: topic<{ owner: string; balance: number }>({
      access: 'user',
      history: 20,
      when: (state: { banned: Set<string> }, { owner }, ctx) => owner === ctx.user?.id && !state.banned.has(owner),
    }),
    audit: topic<string>({ access: 'client' }),
    news: topic<string>({ access: 'anyone' }),
    broken: topic<string>({ access: 'user', when: (_state, text) => JSON.parse(text) }),
    forgotten: topic<string>(),
  },
  commands: {
    deposit: {
      access: 'user',
      input: z.int().positive(),
      handle(state, amount, ctx) {
        const owner = ctx.user.id;
        const balance = (state.balances.get(owner) ?? 0) + amount;
        state.balances.set(owner, balance);
        ctx.publish('deposits', { owner, balance });
        for (const name of ['audit', 'news', 'broken', 'forgotten'] as const) {
          ctx.publish(name, owner);
        }
        return balance;
      },
    },
    ban: {
      access: 'user',
      when: (_state, _input, ctx) => ctx.user.isAdmin,
      handle: (state, { owner }: { owner: string }) => void state.banned.add(owner),
    },
    settle: { access: 'client', handle: () => 'secret' },
    bill: { access: 'client:billing', handle: () => {} },
    repair: { access: 'operator', handle: () => {} },
    forgotten: (state) => state.balances.clear(),
  },
  queries: {
    me: { access: 'anyone', handle: (_state, _input: undefined, ctx) => ctx.user },
    count: { access: 'authenticated', handle: (state) => state.balances.size },
    balance: {
      access: 'user',
      input: z.string().toLowerCase(),
      when: (_state, owner, ctx) => owner === ctx.user.id,
      handle: (state, owner) => state.balances.get(owner) ?? 0,
    },
  },
});
