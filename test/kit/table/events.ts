import { defineService, Rejection, table, tableTopic } from 'aeron-ts/kit';

type Event = { id: number; user: string; at: number; path: string; ms: number };

export const events = defineService({
  name: 'events',
  state: () => ({
    events: table((row: Event) => row, { key: 'id', indexes: { byUser: ['user', 'at'] } }),
    last: 0,
  }),
  topics: { events: tableTopic<Event>() },
  commands: {
    add(state, count: number) {
      for (let i = 0; i < count; i++) {
        const id = ++state.last;
        state.events.insert({ id, user: `u${id % 1000}`, at: id, path: `/p/${id % 977}`, ms: 1 });
      }
      return state.last;
    },
    slowDown({ events }) {
      for (const { id, ms } of events) {
        events.update(id, { ms: ms + 1 });
      }
    },
    purge({ events }, how: 'scan' | 'range' | 'undone') {
      if (how === 'undone') {
        throw new Rejection('UNDONE', events.deleteRange({}));
      }
      for (const { id } of how === 'scan' ? events.scan() : events.range()) {
        events.delete(id);
      }
    },
  },
  queries: {
    ends: ({ events }) => [events.size, events.get(1)?.ms, events.range({ reverse: true, limit: 1 })[0]?.ms],
    all: ({ events }) => events.range().length,
  },
});
