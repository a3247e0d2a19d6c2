import { defineService } from '../../../src/kit/mod.ts';
import { club as first } from './club.ts';

type State = ReturnType<typeof first.state>;

/** The next version, which gives at most 10 coins at a time. */
export const club = defineService({
  name: 'club',
  version: 2,
  state: first.state,
  commands: {
    ...first.commands,
    give: (state: State, { name, coins }: { name: string; coins: number }) =>
      first.commands.give(state, { name, coins: Math.min(coins, 10) }),
  },
  queries: first.queries,
  timers: first.timers,
});
