import { z } from 'zod';
import { defineService, Rejection, topic } from '../../../src/kit/mod.ts';

export const notes = defineService({
  name: 'notes',
  state: () => ({ total: 0n }),
  commands: {
    add: { input: z.bigint(), handle: (state, amount) => (state.total += amount) },
    refuse(_, details: unknown) {
      throw new Rejection('NO', details);
    },
    fail() {
      throw new Error('a secret');
    },
    say(_, texts: string[], ctx) {
      for (const text of texts) ctx.publish('said', text);
    },
  },
  queries: { echo: (_, input: unknown) => input, total: ({ total }) => total },
  topics: { said: topic<string>({ history: 100 }) },
});
