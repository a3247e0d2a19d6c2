import { defineService, Rejection } from '../../../src/kit/mod.ts';

export interface Member {
  coins: number;
  password: string;
}

/** A service whose history the tests look at. */
export const club = defineService({
  name: 'club',
  hidden: ['password'],
  state: () => ({ members: new Map<string, Member>(), notes: [] as unknown[] }),
  commands: {
    join(state, input: { name: string; password: string }) {
      state.members.set(input.name, { coins: 0, password: input.password });
      input.name = 'changed by the handler';
    },
    give(state, { name, coins }: { name: string; coins: number }) {
      const member = state.members.get(name);
      if (member === undefined) throw new Rejection('NO_MEMBER', { name });
      member.coins += coins;
      return member.coins;
    },
    later: (_state, name: string, context) => void context.after(1, 'bonus', name),
    note: (state, note: unknown) => void state.notes.push(note),
    pad: (_state, _padding: string) => {},
    fail(state) {
      state.members.clear();
      throw new Error('out of luck');
    },
  },
  queries: { coins: (state, name: string) => state.members.get(name)?.coins },
  timers: {
    bonus(state, name: string) {
      state.members.get(name)!.coins += 100;
    },
  },
});
