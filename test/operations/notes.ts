import { defineService, topic } from 'aeron-ts/kit';

/** Stands for a dependency that differs between members. */
const SUFFIX = process.env['NOTES_SUFFIX'] ?? '';

export const notes = defineService({
  name: 'notes',
  state: () => ({ all: [] as string[] }),
  commands: {
    add(state, note: string, ctx) {
      state.all.push(note);
      ctx.publish('added', note);
      return note;
    },
    sign: (state) => state.all.push(`signed${SUFFIX}`),
  },
  queries: { all: (state) => state.all },
  topics: { added: topic<string>() },
});
