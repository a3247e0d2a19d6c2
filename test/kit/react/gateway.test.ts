import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { type GatewayHandler, handler } from '../../../src/kit/http/mod.ts';
import { PagedQuery } from '../../../src/kit/react/paged-query.ts';
import { queryKey } from '../../../src/kit/react/shared-query.ts';
import { httpClient } from '../../../src/kit/remote/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { feed } from './feed.ts';

describe('A table behind a gateway', () => {
  let service: SimulatedService;
  let handle: GatewayHandler;
  const fetch = (path: string, init: RequestInit): Promise<Response> =>
    handle(new Request(new URL(path, 'http://localhost'), init));
  before(async () => {
    service = new SimulatedService(feed, { seed: 1, memberCount: 1 });
    const client = await service.connect<typeof feed>();
    await service.settled(Promise.all([1, 2, 3, 4].map((id) => client.add({ id, owner: 'ada', likes: 0 }))));
    handle = handler(client, { service: feed, deadline: '1h', maxSubscriptionsPerConnection: 2 });
  });

  it('keeps the loaded pages at the limit of subscriptions', async (t) => {
    const client = httpClient<typeof feed>('/', { fetch });
    const query = new PagedQuery(client, queryKey('all', { limit: 1 }));
    await service.settled(
      new Promise<void>((resolve) =>
        t.after(query.subscribe(() => (query.shown.get()?.error ? resolve() : query.loadMore()))),
      ),
    );
    const { rows, error, hasMore } = query.shown.get()!;
    assert.deepEqual([rows?.length, Object(error).code, hasMore], [2, 'TOO_MANY_SUBSCRIPTIONS', false]);
  });

  it('answers 409 for a rejection, and 500 for a value that the handler should have checked', async () => {
    for (const [name, input, ...expected] of [
      ['add', { id: 1, owner: 'bob' }, 409, 'DUPLICATE_KEY'],
      ['like', 9, 409, 'ROW_NOT_FOUND'],
      ['all', { after: 'x' }, 409, 'INVALID_CURSOR'],
      ['add', { id: 9 }, 500, 'INVALID_KEY'],
      ['add', 9, 500, 'INVALID_ROW'],
      ['all', { limit: -1 }, 500, 'INVALID_RANGE'],
    ] as const) {
      const init = { method: 'POST', body: JSON.stringify(input), headers: { 'Content-Type': 'application/json' } };
      const response = await service.settled(fetch(name, init));
      assert.deepEqual([response.status, Object(await response.json()).code], expected);
    }
  });
});
