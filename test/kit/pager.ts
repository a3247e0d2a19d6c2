import { defineService, topic, user } from 'aeron-ts/kit';

/** Never returns for a size of 0. */
function pagesOf(size: number): number {
  let pages = 0;
  for (let row = 0; row < 100; row += size) {
    pages++;
  }
  return pages;
}

const validate = (size: unknown): { value: number } => ({ value: pagesOf(size as number) });

/** A service that can loop in each kind of code that only the leader runs. */
export const pager = defineService({
  name: 'pager',
  user: user<{ id: string; size: number }>(),
  limits: { queryTimeoutMs: 1500 },
  state: () => ({ count: 0 }),
  topics: { added: topic<number>({ access: 'user', when: (_state, _count, ctx) => pagesOf(ctx.user!.size) > 0 }) },
  commands: {
    add: {
      access: 'anyone',
      handle(state, _input: undefined, ctx) {
        ctx.publish('added', ++state.count);
        return state.count;
      },
    },
  },
  queries: {
    pages: { access: 'anyone', handle: (_state, size: number) => pagesOf(size) },
    validated: {
      access: 'anyone',
      input: { '~standard': { version: 1, vendor: 'pager', validate } },
      handle: (_state, pages) => pages,
    },
    ruled: { access: 'user', when: (_state, _input, ctx) => pagesOf(ctx.user.size) > 0, handle: () => 'allowed' },
    list: {
      access: 'anyone',
      handle(_state, size: number) {
        const starts: number[] = [];
        for (let row = 0; row < 100; row += size) {
          starts.push(row);
        }
        return starts;
      },
    },
  },
});
