import { defineService } from 'aeron-ts/kit';

export const stock = defineService({
  name: 'stock',
  state: () => ({ left: 100 }),
  commands: {
    buy(state, count: number, ctx) {
      ctx.log.debug('checking', { left: state.left });
      state.left -= count;
      ctx.log.info('sold', { count });
    },
  },
});
