import { defineService, topic } from 'aeron-ts/kit';

/** Publishes each new count. */
export const feed = defineService({
  name: 'feed',
  state: () => ({ count: 0 }),
  topics: { counts: topic<number>({ history: 10_000 }) },
  commands: {
    add(state, _: undefined, context): number {
      context.publish('counts', ++state.count);
      return state.count;
    },
  },
  queries: { count: (state): number => state.count, echo: (_, text: string): string => text },
});
