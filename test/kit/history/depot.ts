import { defineService, table } from '../../../src/kit/mod.ts';

export interface Item {
  id: number;
  count: number;
  pin: string;
}

const { pid } = process;

export const items = table((row: Item) => row, { key: 'id', indexes: { byCount: 'count' } });

export const depot = defineService({
  name: 'depot',
  hidden: ['pin'],
  state: () => ({ items }),
  commands: {
    /** Deletes the rows of a range that exist, and inserts the others. */
    toggle(state, [from, to]: [number, number]) {
      for (let id = from; id < to; id++) {
        if (!state.items.delete(id)) {
          state.items.insert({ id, count: 0, pin: 'secret' });
        }
      }
    },
    add: (state, id: number) => void state.items.update(id, { count: (state.items.get(id)?.count ?? 0) + 1 }),
    diverge: (state, id: number) => void state.items.update(id, { count: pid }),
  },
  queries: { top: (state) => state.items.byCount.range({ reverse: true, limit: 2 }).map(({ id }) => id) },
});
