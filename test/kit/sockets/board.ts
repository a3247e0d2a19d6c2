import { defineService, Rejection, topic, user } from '../../../src/kit/mod.ts';

export const board = defineService({
  name: 'board',
  user: user<{ id: string }>(),
  state: () => ({ lists: new Map<string, unknown[]>() }),
  commands: {
    append: {
      access: 'anyone',
      handle({ lists }, [list, item]: [string, unknown]) {
        lists.set(list, lists.get(list) ?? []);
        return lists.get(list)!.push(item);
      },
    },
    say: {
      access: 'anyone',
      handle(_, { text, times = 1 }: { text: string; times?: number }, ctx) {
        for (let i = 0; i < times; i++) ctx.publish('said', text);
      },
    },
  },
  queries: {
    items: { access: 'anyone', handle: ({ lists }, list: string) => lists.get(list) ?? [] },
    echo: { access: 'anyone', handle: (_, input: unknown) => input },
    me: { access: 'user', handle: (_, __: undefined, ctx) => ctx.user.id },
    refuse: {
      access: 'anyone',
      handle() {
        throw new Rejection('NO', 1n);
      },
    },
  },
  topics: { said: topic<string>({ access: 'anyone', history: 1000 }), private: topic<string>({ access: 'user' }) },
});
