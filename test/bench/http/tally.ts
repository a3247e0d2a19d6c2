import { defineService } from 'aeron-ts/kit';

export const tally = defineService({
  name: 'tally',
  state: () => ({ total: 0 }),
  commands: {
    add(state, { amount }: { amount: number }) {
      state.total += amount;
      return { total: state.total };
    },
  },
  queries: { total: ({ total }) => total },
});
