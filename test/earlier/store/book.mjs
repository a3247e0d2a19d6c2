/** A service that does what logs of format 1 keep: what its handlers do there differs from what they would do today. */
export const bookOf = ({ defineService, Rejection }, more = {}) =>
  defineService({
    ...more,
    name: 'book',
    state: () => ({
      levels: {},
      session: { id: 1 },
      orders: new Map([[1, { lines: ['a'] }]]),
      list: [1, 2, 3],
      rings: 0,
    }),
    commands: {
      set(state, { price, size }) {
        state.levels[price] = size;
      },
      logout(state) {
        state.session = undefined;
      },
      fail(state, price) {
        delete state.levels[price];
        throw new Rejection('NO');
      },
      order(state, id) {
        throw new Rejection('EXISTS', state.orders.get(id));
      },
      take: (state) => Array.prototype.pop.call(state.list),
      ring(_state, delay, ctx) {
        ctx.after(delay, 'ring');
        ctx.publish('bells', delay);
      },
    },
    queries: {
      all: ({ levels, session, orders, list, rings }) =>
        JSON.stringify([Object.entries(levels), session ?? null, [...orders], list, rings]),
    },
    timers: {
      ring(state) {
        state.rings++;
      },
    },
  });

/** Keeps idempotency keys for a century, so that those of a fixture do not expire. */
export const LASTING_KEYS = { limits: { keyTimeoutMs: 3_155_760_000_000 } };

/** Calls with the outcomes that the clients of the earlier release got. */
export const calls = [
  ['set', { price: '7', size: 1 }],
  ['set', { price: '101.5', size: 2 }],
  ['set', { price: '100.25', size: 3 }],
  ['logout'],
  ['fail', '101.5'],
  ['order', 1],
  ['take'],
  ['ring', '1ms'],
];
