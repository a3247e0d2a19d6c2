import { defineService, table, user } from '../../../src/kit/mod.ts';

export interface Post {
  id: number;
  owner: string;
  likes: number;
}
type After = { after?: string | undefined };

export const PAGE_SIZE = 3;

export const feed = defineService({
  name: 'feed',
  user: user<{ id: string }>(),
  state: () => ({ posts: table((post: Post) => post, { key: 'id', indexes: { byOwner: 'owner' } }) }),
  commands: {
    add: { access: 'anyone', handle: ({ posts }, post: Post) => posts.insert(post) },
    like: { access: 'anyone', handle: ({ posts }, id: number) => posts.update(id, { likes: 1 }) },
    remove: { access: 'anyone', handle: ({ posts }, id: number) => posts.delete(id) },
  },
  queries: {
    mine: {
      access: 'user',
      handle: ({ posts }, { after }: After, ctx) =>
        posts.byOwner.page({ prefix: [ctx.user.id], after, limit: PAGE_SIZE }),
    },
    all: {
      access: 'anyone',
      handle: ({ posts }, { after, limit }: After & { limit: number }) => posts.page({ after, limit }),
    },
    ignoresCursor: { access: 'anyone', handle: ({ posts }) => posts.page({ limit: PAGE_SIZE }) },
    damagesCursor: {
      access: 'anyone',
      handle: ({ posts }, { after }: After) => posts.page({ after: after?.slice(1), limit: PAGE_SIZE }),
    },
    array: { access: 'anyone', handle: ({ posts }, { after }: After) => posts.range({ after }) },
  },
});
