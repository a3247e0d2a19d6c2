import { club as first } from './club.ts';

/** A version with a command that takes all memory. */
export const club = {
  ...first,
  commands: {
    ...first.commands,
    give() {
      for (const taken: number[][] = []; ;) {
        taken.push(new Array(10_000).fill(0));
      }
    },
  },
};
