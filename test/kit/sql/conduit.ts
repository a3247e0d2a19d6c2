/* The tables of the RealWorld application that its question about favorites needs, with made-up rows. */
import * as z from 'zod';
import { defineService, table } from '../../../src/kit/mod.ts';

const id = z.int().positive();
const User = z.object({
  id,
  username: z.string(),
  passwordHash: z.string(),
  bio: z.string().nullable(),
  isActive: z.boolean(),
  points: z.bigint(),
  wei: z.bigint(),
});
const Article = z.object({
  id,
  slug: z.string(),
  body: z.string(),
  tagList: z.array(z.string()),
  author: id,
  rating: z.number().nullable(),
  createdAt: z.date(),
});
const Favorite = z.object({ user: id, article: id, at: z.date() });

const HOUR_MS = 3_600_000;
const BIOS = [null, '', 'Zoë ☕ 😀', "O'Brien; --", '=1+1', 'line\nbreak \x1b[31m', '100%', null, 'zebra', 'Zebra'];
const TAGS = ['raft', 'sql', 'node', 'café', 'udp'];

export const QUESTION = `select u.username, count(*) as favorites
  from favorites f join articles a on a.id = f.article join users u on u.id = a.author
  where f.at >= datetime('now', '-7 days') group by u.id order by favorites desc, u.username limit 10`;

/** A number below a limit that looks random. */
function scatter(n: number, below: number): number {
  return (Math.imul(Math.imul(n, n + 7) ^ (n << 9), 0x9e3779b1) >>> 8) % below;
}

export function user(n: number): z.infer<typeof User> {
  return {
    id: n,
    username: `user-${n}`,
    passwordHash: 'secret',
    bio: BIOS[n % BIOS.length] ?? null,
    isActive: n % 3 > 0,
    points: 2n ** 62n + BigInt(scatter(n, 1000)),
    wei: BigInt(scatter(n, 21) - 10) * 10n ** BigInt(n % 24) + BigInt(n),
  };
}

/** One in a hundred articles comes with a new user. */
export function article(n: number, nowMs: number): z.infer<typeof Article> {
  return {
    id: n,
    slug: `article-${n}`,
    body: 'lorem ipsum '.repeat(40 + (n % 20)),
    tagList: TAGS.filter((_, i) => (scatter(n, 32) >> i) & 1),
    author: 1 + scatter(n, Math.ceil(n / 100)),
    rating: n % 4 === 0 ? null : scatter(n, 21) / 4,
    createdAt: new Date(Math.floor(nowMs / HOUR_MS) * HOUR_MS - scatter(n, 2000) * HOUR_MS + (n % 3) * 250),
  };
}

/** Each article comes with a favorite from the last two weeks. None is within an hour of being a week old. */
export function favorite(n: number, nowMs: number): z.infer<typeof Favorite> {
  return { user: n, article: 1 + scatter(n + 1, n), at: new Date(nowMs - (1 + 2 * scatter(n, 168)) * HOUR_MS) };
}

export const conduit = defineService({
  name: 'conduit',
  hidden: ['passwordHash'],
  state: () => ({
    users: table(User, { key: 'id', unique: { byUsername: 'username' } }),
    articles: table(Article, { key: 'id', unique: { bySlug: 'slug' }, indexes: { byAuthor: 'author' } }),
    favorites: table(Favorite, { key: ['user', 'article'], indexes: { byArticle: 'article' } }),
  }),
  commands: {
    /** Adds articles, with their users and favorites. */
    grow(state, { count, nowMs }: { count: number; nowMs: number }): void {
      for (let n = state.articles.size + 1, end = n + count; n < end; n++) {
        if (n % 100 === 1) {
          state.users.insert(user(state.users.size + 1));
        }
        state.articles.insert(article(n, nowMs));
        state.favorites.insert(favorite(n, nowMs));
      }
    },
  },
});
