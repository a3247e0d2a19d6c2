import { z } from 'zod';
import { defineService, effect, Rejection, table, topic } from '../../src/kit/mod.ts';

const User = z.object({ id: z.int(), email: z.string(), password: z.string() });

/** A service whose data an operator has to fix. */
export const directory = defineService({
  name: 'directory',
  hidden: ['password'],
  state: () => ({ users: table(User, { key: 'id', unique: { byEmail: 'email' } }), resets: 0 }),
  topics: { resets: topic<{ id: number; password: string }>({ access: 'server' }) },
  effects: { mail: effect<{ to: string; password: string }>() },
  timers: { remind(_state, _user: { id: number; password: string }) {} },
  commands: {
    add: {
      access: 'server',
      input: z.array(User),
      handle: (state, users) => users.map((user) => state.users.insert(user)).length,
    },
    setEmail: {
      access: 'operator',
      input: z.object({ id: z.int(), email: z.email() }),
      handle: (state, { id, email }) => void state.users.update(id, { email }),
    },
    reset: {
      access: 'user',
      input: z.object({ password: z.string() }),
      handle(state, { password }, ctx) {
        const id = Number(ctx.user.id);
        const user = state.users.update(id, { password });
        ctx.log.info('reset', { id, password });
        ctx.effect('mail', { to: user.email, password });
        ctx.publish('resets', { id, password });
        ctx.at(Date.UTC(2100 + state.resets++, 0), 'remind', { id, password }, { key: `remind ${id}` });
        return user;
      },
    },
    tidy: {
      access: 'operator',
      handle(state, isRefused: boolean) {
        for (const { id, email } of state.users.range()) {
          id > 250 ? state.users.delete(id) : state.users.update(id, { email: email.toLowerCase() });
        }
        state.users.insert({ id: 0, email: 'root@example.com', password: 'secret' });
        if (isRefused) {
          throw new Rejection('NOT_NOW', { password: 'secret' });
        }
      },
    },
    stamp: { access: 'operator', handle: () => Date.now() },
    hang: {
      access: 'operator',
      handle(state) {
        for (;;) {
          state.resets++;
        }
      },
    },
  },
  queries: { login: { access: 'server', handle: (state, email: string) => state.users.byEmail.get(email) } },
});
