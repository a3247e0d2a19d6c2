import { defineService, topic, user } from 'aeron-ts/kit';
import { z } from 'zod';

type Note = { owner: string; text: string };

export const notes = defineService({
  name: 'notes',
  user: user<{ id: string; isAdmin?: boolean }>(),
  state: () => ({ lastId: 0, notes: new Map<number, Note>() }),
  topics: {
    added: topic<Note>({ access: 'user', when: (_state, note, ctx) => note.owner === ctx.user?.id }),
  },
  commands: {
    add: {
      access: 'user',
      input: z.string().max(1000),
      handle(state, text, ctx) {
        const note = { owner: ctx.user.id, text };
        state.notes.set(++state.lastId, note);
        ctx.publish('added', note);
        return state.lastId;
      },
    },
    remove: {
      access: 'user',
      input: z.int(),
      when: (state, id, ctx) => ctx.user.isAdmin || state.notes.get(id)?.owner === ctx.user.id,
      handle: (state, id) => state.notes.delete(id),
    },
    clear: { access: 'operator', handle: (state) => state.notes.clear() },
  },
  queries: {
    count: { access: 'anyone', handle: (state) => state.notes.size },
  },
});
