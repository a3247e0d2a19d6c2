import { defineService } from 'aeron-ts/kit';
import { COPIED_BLOCKS, digestOf } from './digest.ts';

/** Keeps only a digest of its blocks, so that the log is all there is to copy. */
export const sink = defineService({
  name: 'sink',
  state: () => ({ count: 0, digest: 0 }),
  commands: {
    write(state, block: Uint8Array): number {
      state.digest = digestOf(state.digest, block);
      if (++state.count === COPIED_BLOCKS) {
        console.log(`APPLIED digest=${state.digest}`);
      }
      return state.digest;
    },
  },
});
