import { connect, defineService, watch } from 'aeron-ts/kit';

export const poll = defineService({
  name: 'poll',
  state: () => ({ votes: new Map<string, number>() }),
  commands: {
    vote(state, choice: string) {
      state.votes.set(choice, (state.votes.get(choice) ?? 0) + 1);
    },
  },
  queries: { votes: (state, choice: string) => state.votes.get(choice) ?? 0 },
});

const client = await connect<typeof poll>({ members: ['localhost:9000'] });
for await (const votes of watch(client).votes('tea')) {
  console.log(votes); // votes for coffee do not rerun the query
}
