import { defineService, Rejection, topic } from '../../src/kit/mod.ts';

/** A count, with queries that succeed, reject, and never return. */
export const tally = defineService({
  name: 'tally',
  state: () => ({ count: 0 }),
  limits: { queryTimeoutMs: 2000 },
  topics: { counts: topic<number>({ history: 10 }) },
  commands: {
    add(state, _: undefined, context) {
      context.publish('counts', ++state.count);
    },
  },
  queries: {
    count: (state) => state.count,
    atLeast(state, least: number) {
      if (state.count < least) throw new Rejection('TOO_FEW');
      return state.count;
    },
    forever(state) {
      while (state.count >= 0) {
        // The count stays.
      }
    },
  },
});
