import { club as first } from './club.ts';

/** A version with a command that never returns. */
export const club = {
  ...first,
  commands: {
    ...first.commands,
    give() {
      for (;;) {}
    },
  },
};
