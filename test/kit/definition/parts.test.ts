import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import {
  type ContextOf,
  definePart,
  defineService,
  effect,
  mergeParts,
  type StateOf,
  topic,
  user,
} from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';

const base = {
  name: 'shop',
  state: () => ({ holders: new Map<string, string>() }),
  user: user<{ id: string; email: string }>(),
  topics: { freed: topic<string>({ access: 'anyone' }) },
  effects: { mail: effect<{ seat: string }, number>() },
};

function free(state: StateOf<typeof base>, seat: string, ctx: ContextOf<typeof base>): void {
  state.holders.delete(seat);
  ctx.publish('freed', seat);
}

const expiry = definePart(base, {
  timers: { expire: (state, seat: string, ctx) => free(state, seat, ctx) },
  queries: { holder: { access: 'anyone', handle: (state, seat: string) => state.holders.get(seat) } },
  outcomes: { mail: (state, { input }, ctx) => free(state, input.seat, ctx) },
});

const holds = definePart(
  { ...base, timers: expiry.timers },
  {
    commands: {
      hold: {
        access: 'user',
        input: z.object({ seat: z.string() }),
        handle(state, { seat }, ctx) {
          state.holders.set(seat, ctx.user.email);
          ctx.after('2m', 'expire', seat);
          return state.holders.size;
        },
      },
    },
  },
);

// Only the compiler runs these.
definePart(base, {
  timers: { remind(_state, _seat: string) {} },
  commands: {
    mistakes(state, _input: undefined, ctx) {
      ctx.after('1s', 'remind', 'A1');
      ctx.effect('mail', { seat: 'A1' });
      // @ts-expect-error unknown field
      state.seats;
      // @ts-expect-error unknown timer
      ctx.after('1s', 'expire');
      // @ts-expect-error wrong payload
      ctx.after('1s', 'remind', 1);
      // @ts-expect-error wrong message
      ctx.publish('freed', 1);
      // @ts-expect-error wrong input
      ctx.effect('mail', 1);
    },
  },
});

describe('A definition made of parts', () => {
  it('has the handlers of all parts, with their types', () => {
    const shop = mockCluster(defineService({ ...base, ...mergeParts(holds, expiry) }));
    const ada = { user: { id: 'ada', email: 'ada@example.com' } };
    assert.equal(shop.hold({ seat: 'A1' }, ada) satisfies number, 1);
    // @ts-expect-error wrong input
    assert.throws(() => shop.hold({ seat: 1 }, ada), { code: 'INVALID_INPUT' });
    assert.equal(shop.holder('A1'), 'ada@example.com');
    shop.advance('2m');
    assert.deepEqual([shop.holder('A1'), shop.published('freed')], [undefined, ['A1']]);
  });

  it('refuses a name that two parts use', () => {
    assert.throws(() => mergeParts(holds, expiry, holds), /commands.hold is defined in two parts/);
  });
});
