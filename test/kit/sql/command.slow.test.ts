import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { openState, type StateView } from '../../../src/kit/history/mod.ts';
import { startPostgres, WITHOUT_POSTGRES } from '../../postgres.ts';
import { Place } from '../../robustness/place.ts';
import { describeLog } from '../history/served.ts';
import { article, favorite, QUESTION, user } from './conduit.ts';
import { type Conduit, startConduit } from './conduit-cluster.ts';

const AERON = join(ROOT, 'build/dist/aeron.js');
const [EARLIER, ALL] = [2000, 3000];
const SCHEMA = `set time zone 'UTC';
  create table users (id int, username text, bio text, "isActive" boolean, points bigint, wei numeric);
  create table articles (id int, slug text, body text, "tagList" jsonb, author int, rating float8, "createdAt" timestamptz);
  create table favorites ("user" int, article int, at timestamptz)`;

/** Each has a second spelling where the dialect of Postgres differs. DAY is a day on which articles were created. */
const STATEMENTS: ReadonlyArray<string | readonly [sqlite: string, postgres: string]> = [
  'select id, username, bio, "isActive", points, wei from users order by id',
  'select id, "tagList", rating, "createdAt" from articles where id <= 50 order by id',
  // Nulls
  'select count(*), count(rating), sum(rating), avg(rating), min(rating), max(rating) from articles',
  'select rating, count(*) from articles group by rating order by rating desc nulls first',
  "select id, coalesce(nullif(bio, ''), 'none'), bio = 'zebra' is null from users order by id",
  'select count(*) from articles where rating not in (select rating from articles where id <= 4)',
  'select a.id, count(f.article), sum(f."user") from articles a left join favorites f on f.article = a.id group by a.id order by a.id desc limit 200',
  'select count(*) from articles a where not exists (select 1 from favorites f where f.article = a.id)',
  // Dates
  `select id, "createdAt" from articles where "createdAt" between 'DAY' and 'DAY 12:00' order by "createdAt", id`,
  `select id from articles where "createdAt" > 'DAYT09:00:00.250Z' and "createdAt" <= 'DAYT20:00+02:00' order by id`,
  [
    'select date(at), count(*) from favorites group by 1 order by 1',
    "select to_char(at, 'YYYY-MM-DD'), count(*) from favorites group by 1 order by 1",
  ],
  [
    'select author, unixepoch(max("createdAt")) - unixepoch(min("createdAt")) from articles group by author order by author',
    'select author, floor(extract(epoch from max("createdAt"))) - floor(extract(epoch from min("createdAt"))) from articles group by author order by author',
  ],
  'select count(*) from favorites f join articles a on a.id = f.article where f.at < a."createdAt"',
  // Bigints
  'select id, points - 1, points % 7 from users where points > 4611686018427388404 order by points, id',
  "select id, wei from users where wei < '-9223372036854775809' or wei >= 1000 order by wei desc",
  'select min(wei), max(wei), count(*) from users where wei < points',
  [
    'select "isActive", decimal_sum(points), decimal_sum(wei) from users group by 1 order by 1',
    'select "isActive", sum(points), sum(wei) from users group by 1 order by 1',
  ],
  // Text
  'select distinct bio, length(bio), substr(bio, 2, 4) from users order by bio nulls last',
  "select username || ': ' || bio from users where bio like '%!%' escape '!' or bio = 'O''Brien; --' order by id",
  "select upper(slug), replace(body, 'lorem', 'é') from articles where slug like 'article-29_9' order by slug",
  [
    'select value, count(*) from articles, json_each("tagList") group by 1 order by 1',
    'select value, count(*) from articles, jsonb_array_elements_text("tagList") group by 1 order by 1',
  ],
  'select "tagList" ->> 0, count(*) from articles group by 1 order by 1 nulls first',
  // Joins, windows and set operations
  'select count(*) from articles join users using (id) where "isActive"',
  'with n as (select author, count(*) c from articles group by author) select author, rank() over (order by c desc), sum(c) over (order by author) from n order by author',
  'select author from articles where rating = 5 except select id from users where not "isActive" order by 1',
];

/** The driver has strings for large numbers, and SQLite has integers for the results of conditions. */
const comparable = (rows: ReadonlyArray<readonly unknown[]>): unknown[][] =>
  rows.map((row) =>
    row.map((value) => (typeof value === 'object' ? value : String(typeof value === 'boolean' ? +value : value))),
  );

describe('aeron sql, on three running members', { skip: WITHOUT_POSTGRES }, () => {
  const place = new Place();
  let conduit: Conduit;
  let postgres: Awaited<ReturnType<typeof startPostgres>>;
  let view: StateView;
  let earlier: { position: number; timeMs: number };

  const inPostgres = async (text: string): Promise<unknown[][]> =>
    (await postgres.pool.query({ text, rowMode: 'array' })).rows;
  const aeron = (...words: string[]) => spawnSync(process.execPath, [AERON, 'sql', ...words], { encoding: 'utf8' });
  const rowsOf = (...words: string[]): unknown[][] => {
    const { status, stdout, stderr } = aeron(...words, '--json');
    assert.equal(status, 0, stderr);
    return comparable(JSON.parse(stdout).rows.map(Object.values));
  };
  const topAuthors = async (articles: number): Promise<unknown[][]> => {
    const question = QUESTION.replace(
      "datetime('now', '-7 days')",
      `now() - interval '7 days' and f."user" <= ${articles}`,
    );
    return comparable(await inPostgres(question.replace('group by u.id', 'group by u.username')));
  };

  before(async () => {
    postgres = await startPostgres();
    place.onClear(postgres[Symbol.asyncDispose]);
    conduit = await startConduit(place, 3);
    const directory = join(conduit.cluster.dir, `conduit-${conduit.cluster.leader}`);
    await conduit.grow(EARLIER);
    earlier = describeLog({ directory }).last;
    await conduit.cluster.takeSnapshot();
    await conduit.grow(ALL - EARLIER);
    view = await openState({ directory });
    place.onClear(view.close);
    await postgres.pool.query(SCHEMA);
    for (const [name, count, make] of [
      ['users', ALL / 100, user],
      ['articles', ALL, article],
      ['favorites', ALL, favorite],
    ] as const) {
      const rows = Array.from({ length: count }, (_, i) => make(i + 1, conduit.nowMs));
      const json = JSON.stringify(rows, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
      await postgres.pool.query(`insert into ${name} select * from json_populate_recordset(null::${name}, $1)`, [json]);
    }
  });
  after(() => place.clear());

  it('names the ten authors with the most favorites of last week as Postgres does, now and at a past moment', async () => {
    const [now, then] = [await topAuthors(ALL), await topAuthors(EARLIER)];
    assert.equal(now.length, 10);
    assert.notDeepEqual(now, then);
    assert(readFileSync(join(ROOT, 'docs/operate/sql.md'), 'utf8').includes(QUESTION));
    assert.deepEqual(rowsOf(QUESTION, ...conduit.remotely), now);
    assert.deepEqual(rowsOf(QUESTION, ...conduit.remotely, '--at', new Date(earlier.timeMs).toISOString()), then);
  });

  it('answers other statements as Postgres does', async () => {
    const day = article(1, conduit.nowMs).createdAt.toISOString().slice(0, 10);
    for (const each of STATEMENTS) {
      const [statement, other = statement] = [each].flat().map((text) => text.replace(/'DAY/g, `'${day}`));
      const expected = await inPostgres(other!);
      assert.notEqual(expected.length, 0, statement);
      const { rows } = await view.sql({ statement: statement!, timeoutMs: 600_000 });
      assert.deepEqual(comparable(rows), comparable(expected), statement);
    }
  });

  it("takes 'now' from the moment of a past state", () => {
    const statement = "select cast(round(unixepoch('now', 'subsec') * 1000) as integer), count(*) from articles";
    assert.deepEqual(rowsOf(conduit.directory, statement, '--at', `${earlier.position}`), [
      [`${earlier.timeMs}`, `${EARLIER}`],
    ]);
  });

  it('lists the tables without a statement, and prints only the result on its output', () => {
    const { stdout, stderr } = aeron(conduit.directory);
    assert.match(
      stdout,
      /^table +rows +columns\n[- ]+\nusers +30 +id, username, bio, isActive, points, wei\narticles .*\nfavorites .*\n$/,
    );
    assert.match(stderr, /\n3 rows at .* \(position \d+\)\n$/);
  });

  it('ends quietly when its reader has closed the output', async () => {
    const child = spawn(process.execPath, [AERON, 'sql', conduit.directory, 'select * from articles']);
    child.stdout.once('data', () => child.stdout.destroy());
    const [errors, [code]] = await Promise.all([child.stderr.toArray(), once(child, 'close')]);
    assert.equal(code, 0, errors.join(''));
  });

  it('ends a statement at its time limit, and finishes it with a longer one', () => {
    const statement = 'select count(*) from articles a, articles b where a.id < b.id + 1';
    const { status, stderr } = aeron(conduit.directory, statement, '--timeout', '1ms');
    assert.equal(status, 1);
    assert.match(stderr, /aeron sql: the statement has not finished within the limit of 0.001 s; .*--timeout/);
    const { stdout } = aeron(conduit.directory, statement, '--timeout', '10m', '--csv');
    assert.equal(stdout, `\ufeffcount(*)\r\n${(ALL * (ALL + 1)) / 2}\r\n`);
  });
});
