/** A service whose timers and look-ups meet limits. */
export const seatsOf = ({ defineService, table }) =>
  defineService({
    name: 'seats',
    limits: { maxStateLength: 200_000 },
    state: () => ({
      held: new Set(),
      lookups: [],
      lastId: 0,
      audit: table((row) => row, { key: 'id', indexes: { bySeat: 'seat' } }),
    }),
    timers: {
      expire(state, seat) {
        state.held.delete(seat);
        state.audit.insert({ id: ++state.lastId, seat, text: 'x'.repeat(300) });
      },
    },
    commands: {
      hold(state, seat, ctx) {
        state.held.add(seat);
        ctx.after('2s', 'expire', seat, { key: seat });
      },
      note: (state, length) => void state.audit.insert({ id: ++state.lastId, seat: '', text: 'x'.repeat(length) }),
      prune: (state) => state.audit.deleteRange({ gt: 0 }),
      look: (state, seat) => state.lookups.push(state.audit.bySeat.range({ gte: seat, lte: seat }).length),
      get: (state, id) => state.lookups.push(state.audit.has(id)),
    },
    queries: { all: ({ held, lookups, lastId, audit }) => [[...held], lookups, lastId, audit.range()] },
  });
