import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { beginTimeline, MemberDirectory } from '../../src/cluster/files/mod.ts';
import { defineService, postgresStore, project, topic, topicCursor } from '../../src/kit/mod.ts';
import { CLUSTER_DIRECTORY } from '../../src/simulation/member-components.ts';
import { startPostgres, WITHOUT_POSTGRES } from '../postgres.ts';
import { SimulatedService } from './simulated-service.ts';

const HISTORY = 20;
const PAGE = 2;

const stock = defineService({
  name: 'stock',
  state: () => ({ items: [0, 1, 2, 3, 4].map((id) => ({ id, count: 0 })) }),
  topics: { items: topic<{ id: number; count: number }>({ history: HISTORY }) },
  commands: {
    add({ items }, id: number, ctx) {
      items[id]!.count++;
      ctx.publish('items', items[id]!);
    },
  },
  queries: {
    all: ({ items }) => items,
    page: ({ items }, from: number, ctx) => ({
      rows: items.slice(from, from + PAGE),
      next: from + PAGE < items.length ? from + PAGE : undefined,
      cursor: topicCursor(ctx, 'items'),
    }),
  },
});

describe('a projection into Postgres', { skip: WITHOUT_POSTGRES }, () => {
  let postgres: Awaited<ReturnType<typeof startPostgres>>;
  before(async () => {
    postgres = await startPostgres();
  });
  after(() => postgres[Symbol.asyncDispose]());

  async function setUp(test: TestContext, table: string) {
    const service = new SimulatedService(stock, { seed: 1, memberCount: 1 });
    const client = await service.connect<typeof stock>();
    const seen = { rebuilds: 0, writes: 0, errors: 0 };
    await postgres.pool.query(`CREATE TABLE ${table} (id integer PRIMARY KEY, count integer)`);
    /** Runs the simulated cluster and the real database side by side. */
    const until = async (condition: () => boolean | Promise<boolean>) => {
      while (!(await condition())) {
        await service.world.settleUntil(() => false, 20e6);
        await setTimeout(2);
      }
    };
    const start = (load = (from: number = 0) => client.page(from)) => {
      const ending = new AbortController();
      const ended = project(client, {
        topic: 'items',
        load,
        store: postgresStore(postgres.pool, table),
        clear: (db) => db.query(`DELETE FROM ${table}`).then(() => seen.rebuilds++),
        write: (db, { id, count }) =>
          db
            .query(`INSERT INTO ${table} VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET count = $2`, [id, count])
            .then(() => seen.writes++),
        onError: () => seen.errors++,
        signal: ending.signal,
      });
      test.after(() => ending.abort());
      const stop = () => {
        ending.abort();
        return ended;
      };
      return { ended, stop };
    };
    const add = (...ids: number[]) => service.settled(Promise.all(ids.map((id) => client.add(id))));
    const untilEqual = () =>
      until(async () => {
        // A query in flight during the restore fails.
        const items = await service.settled(client.all()).catch(() => undefined);
        return isDeepStrictEqual((await postgres.pool.query(`SELECT * FROM ${table} ORDER BY id`)).rows, items);
      });
    return { service, client, seen, start, add, until, untilEqual };
  }

  it('continues at its cursor, and rebuilds after a gap', async (test) => {
    const { seen, start, add, untilEqual } = await setUp(test, 'gaps');
    for (const [missed, rebuilds] of [
      [[0], 1],
      [[1, 2], 1],
      [[3, ...new Array<number>(HISTORY).fill(4)], 2],
    ] as const) {
      await add(...missed);
      const { stop } = start();
      await untilEqual();
      await stop();
      assert.deepEqual([seen.rebuilds, seen.errors], [rebuilds, 0]);
    }
  });

  it('misses no change between two pages', async (test) => {
    const { client, start, untilEqual } = await setUp(test, 'pages');
    const { stop } = start((from = 0) => Promise.all([client.add(0), client.add(4)]).then(() => client.page(from)));
    await untilEqual();
    await stop();
  });

  it('drops the rows of an abandoned timeline after a restore', async (test) => {
    const { service, seen, start, add, untilEqual } = await setUp(test, 'restored');
    const { stop } = start();
    await add(0);
    await untilEqual();
    await postgres.pool.query('INSERT INTO restored VALUES (99, 1)');
    const member = service.cluster.members[0]!;
    const position = member.commitPosition!;
    member.kill();
    const directory = MemberDirectory.ofCluster(member.host.process('operator').platform.files, CLUSTER_DIRECTORY);
    beginTimeline(directory, directory, position);
    service.cluster.start(0);
    await untilEqual();
    await stop();
    assert.equal(seen.rebuilds, 2);
  });

  it('writes each message once with two instances and a restart of the database', async (test) => {
    const { seen, start, add, until, untilEqual } = await setUp(test, 'twice');
    const both = [start(), start()];
    await untilEqual();
    await add(0, 1, 2);
    await untilEqual();
    await postgres.stop();
    await add(3, 3);
    await until(() => seen.errors > 0);
    await postgres.start();
    await untilEqual();
    await Promise.all(both.map(({ stop }) => stop()));
    assert.deepEqual([seen.rebuilds, seen.writes], [1, 10]);
  });

  it('refuses a page without a cursor', async (test) => {
    const { start } = await setUp(test, 'wrong');
    const { ended } = start(async () => ({ rows: [], next: undefined, cursor: 'none' }));
    await assert.rejects(ended, { code: 'CONFIGURATION', message: /topicCursor/ });
  });
});
