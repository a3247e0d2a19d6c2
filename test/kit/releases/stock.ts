import { defineService, table } from 'aeron-ts/kit';
import { z } from 'zod';

const items = table(z.object({ id: z.int(), shelf: z.string(), qty: z.number() }), { key: 'id' });
const locks = table(z.object({ id: z.int() }), { key: 'id' });

export const stock = defineService({
  name: 'stock',
  state: () => ({ items, locks }),
  commands: {
    add: {
      access: 'anyone',
      handle(state, { count, qty }: { count: number; qty: number }) {
        for (let i = 0; i < count; i++) {
          state.items.insert({ id: state.items.size, shelf: `s${i % 10}`, qty });
        }
      },
    },
    remove: { access: 'anyone', handle: (state, id: number) => state.items.delete(id) },
    lock: { access: 'anyone', handle: (state, id: number) => state.locks.insert({ id }) },
  },
  queries: {
    item: {
      access: 'anyone',
      input: z.int(),
      when: (state, id) => !state.locks.has(id),
      handle: (state, id) => state.items.get(id),
    },
    total: {
      access: 'anyone',
      handle(state, passes: number) {
        let sum = 0;
        for (let i = 0; i < passes; i++) {
          for (const { qty } of state.items) {
            sum += qty;
          }
        }
        return sum / passes;
      },
    },
  },
});
