import { defineService } from 'aeron-ts/kit';
import { compute, holdThread } from './work.ts';

/** Each command returns how many have been applied. */
export const shop = defineService({
  name: 'shop',
  state: () => ({ count: 0, hash: 0 }),
  commands: {
    hold(state, durationMs: number): number {
      holdThread(durationMs);
      return ++state.count;
    },
    compute(state, steps: number): number {
      state.hash = compute(steps);
      return ++state.count;
    },
  },
});
