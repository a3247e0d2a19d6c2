import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { WATCH, type WatchOptions } from '../../../src/kit/definition/mod.ts';
import { usePages } from '../../../src/kit/react/mod.ts';
import { catchUpLists, PagedQuery } from '../../../src/kit/react/paged-query.ts';
import { CATCH_UP_MS, catchUp, queryKey } from '../../../src/kit/react/shared-query.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { feed, PAGE_SIZE, type Post } from './feed.ts';

const ADA: readonly number[] = [10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110, 120];
const BOB = ADA.map((id) => 1000 + id);

/** A list whose watches read the service only when the test delivers to them, in any order. */
class Scene {
  readonly service = mockCluster(feed);
  /** A function for each open watch, oldest first, that delivers its current result. */
  readonly watches = new Set<() => void>();
  readonly history: (number[] | undefined)[] = [];
  readonly query: PagedQuery;
  readonly unmount: () => void;
  user: { id: string } | null = { id: 'ada' };

  constructor(t: TestContext, name: string = 'mine') {
    for (const id of ADA) {
      this.add(id);
      this.add(1000 + id, 'bob');
    }
    this.query = new PagedQuery(this, queryKey(name, {}));
    this.unmount = this.query.subscribe(() => this.history.push(this.ids));
    t.after(this.unmount);
  }

  get list(): ReturnType<PagedQuery['shown']['get']> {
    return this.query.shown.get();
  }

  get ids(): number[] | undefined {
    return this.list?.rows?.map((row) => (row as Post).id);
  }

  async *[WATCH](name: 'mine', input: object, { signal }: WatchOptions): AsyncGenerator<unknown> {
    let wake = (): void => {};
    const deliver = (): void => wake();
    this.watches.add(deliver);
    signal!.addEventListener('abort', () => this.watches.delete(deliver));
    for (let last: unknown; ;) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
      const page = this.service[name](input, { user: this.user });
      if (!isDeepStrictEqual(page, last)) {
        last = page;
        yield page;
      }
    }
  }

  add(id: number, owner: string = 'ada'): void {
    this.service.add({ id, owner, likes: 0 });
  }

  async deliver(watches: Iterable<() => void> = [...this.watches]): Promise<void> {
    for (const deliver of watches) {
      deliver();
      await turn();
    }
  }

  /** Also delivers to the watches that open meanwhile. */
  async settle(): Promise<void> {
    await turn();
    await this.deliver(this.watches);
  }

  async load(pages: number): Promise<this> {
    for (let page = 0; page < pages; page++) {
      this.query.loadMore();
      this.query.loadMore();
      await this.settle();
    }
    this.history.length = 0;
    return this;
  }
}

describe('usePages', () => {
  it('adds one page at a time, and closes the watches that it no longer needs', async (t) => {
    const scene = await new Scene(t).load(2);
    assert.deepEqual([scene.ids, scene.list?.hasMore, scene.watches.size], [ADA.slice(0, 6), true, 2]);
    await scene.load(5);
    assert.deepEqual([scene.ids, scene.list?.hasMore, scene.watches.size], [ADA, false, 4]);
    for (const id of ADA) {
      scene.service.remove(id);
    }
    await scene.settle();
    assert.deepEqual([scene.history, scene.watches.size], [[[]], 1]);
    scene.unmount();
    await turn();
    assert.equal(scene.watches.size, 0);
  });

  it('shows no gap, duplicate or loading state, in whatever order the pages arrive', async (t) => {
    for (let seed = 1; seed <= 5; seed++) {
      const draw = Draw.seeded(seed, 'pages');
      const scene = await new Scene(t).load(4);
      for (let step = 0; step < 100; step++) {
        const id = draw.pick(ADA) + draw.pick([-1, 1]);
        scene.service.remove(id) || scene.add(id);
        scene.service.like(draw.pick(ADA));
        await scene.deliver([draw.pick([...scene.watches]), draw.pick([...scene.watches])]);
        assert(scene.watches.size <= 5);
      }
      await scene.settle();
      assert.deepEqual(scene.list?.rows, scene.service.all({ limit: 4 * PAGE_SIZE }).rows);
      assert(scene.history.length > 5);
      for (const ids of scene.history) {
        const lasting = ADA.filter((id) => id <= ids!.at(-1)!);
        assert.deepEqual(
          ids,
          [...new Set([...ids!, ...lasting])].sort((a, b) => a - b),
          `seed ${seed}`,
        );
        assert.equal(ids.length, 4 * PAGE_SIZE);
      }
    }
  });

  it('keeps up while the first page changes in every round trip', async (t) => {
    const scene = await new Scene(t).load(4);
    for (let id = 0; id > -30; id--) {
      scene.add(id);
      await scene.deliver();
    }
    assert(scene.ids![0]! < -20, `${scene.ids}`);
  });

  for (const order of ['slice', 'toReversed'] as const) {
    it(`starts again for another user if the ${order === 'slice' ? 'first' : 'last'} page arrives first`, async (t) => {
      const scene = await new Scene(t).load(2);
      for (const id of ['bob', 'ada', 'bob']) {
        scene.user = { id };
        await scene.deliver([...scene.watches][order]());
        await scene.settle();
        assert.deepEqual(scene.history, [undefined, (id === 'bob' ? BOB : ADA).slice(0, 2 * PAGE_SIZE)]);
        scene.history.length = 0;
      }
    });
  }

  it('shows the same pages if the error of an outdated cursor never arrives', async (t) => {
    const scene = await new Scene(t).load(2);
    scene.user = { id: 'bob' };
    await scene.deliver([...scene.watches].slice(0, 1));
    await scene.deliver([...scene.watches].slice(-1));
    assert.deepEqual(scene.history, [BOB.slice(0, 2 * PAGE_SIZE)]);
  });

  it('hides the rows at a logout, even during a pass, and recovers after a login', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const scene = await new Scene(t).load(3);
    scene.add(1);
    await scene.deliver();
    scene.user = null;
    await scene.deliver([...scene.watches].slice(0, 1));
    assert.deepEqual([scene.history, Object(scene.list?.error).code], [[undefined], 'UNAUTHENTICATED']);
    scene.user = { id: 'bob' };
    t.mock.timers.tick(2000);
    await scene.settle();
    assert.deepEqual([scene.ids, scene.list?.error], [[1010, 1020, 1030], undefined]);
  });

  it('lets a command wait for the whole list, or hides a list that is late', async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const scene = await new Scene(t).load(4);
    const run = (id: number): Promise<number | undefined> => {
      scene.add(id);
      return catchUpLists(scene, catchUp(scene)).then(() => scene.ids?.[0]);
    };
    scene.add(3);
    await scene.deliver();
    const duringPass = run(2);
    await scene.settle();
    assert.equal(await duringPass, 2);

    const late = run(1);
    await scene.deliver();
    t.mock.timers.tick(CATCH_UP_MS);
    assert.equal(await late, undefined);
    await scene.settle();
    assert.deepEqual(scene.ids, [1, 2, 3, ...ADA.slice(0, 9)]);

    const unmounted = run(0);
    await scene.deliver();
    scene.unmount();
    assert.equal(await unmounted, undefined);
  });

  it('reports a query that does not page', async (t) => {
    for (const [name, message] of [
      ['array', /return the result of page\(\)/],
      ['ignoresCursor', /pass `after` from its input/],
      ['damagesCursor', /INVALID_CURSOR/],
    ] as const) {
      const { list } = await new Scene(t, name).load(3);
      assert.match(String(list?.error), message);
    }
  });

  it('has the types of the query, and is loading on a server', () => {
    const client = httpClient<typeof feed>('/api');
    function List(): string {
      const { data, isLoading } = usePages(client, 'mine');
      usePages(client, 'all', { limit: 1 }).data satisfies Post[] | undefined;
      // @ts-expect-error: not a field of the row
      data?.[0]?.title;
      // @ts-expect-error: the limit is required
      usePages(client, 'all');
      // @ts-expect-error: the hook supplies the cursor
      usePages(client, 'mine', { after: '' });
      // @ts-expect-error: it returns no page
      usePages(client, 'array');
      // @ts-expect-error: it takes no cursor
      usePages(client, 'ignoresCursor');
      return `${data?.[0]?.likes} ${isLoading}`;
    }
    assert.equal(renderToString(createElement(List)), 'undefined true');
  });
});
