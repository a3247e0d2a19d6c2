import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCluster } from 'aeron-ts/simulation';
import * as schema from './generated/messages.ts';
import { Phase } from './generated/mod.ts';
import Auction from './service.ts';
import { decodeStatus } from './status.ts';

test('the highest bid wins, across a failover', async () => {
  await using cluster = await testCluster(Auction, { schema });
  await cluster.request(schema.encode('Bid', { bidder: 'ada', price: 100 }));
  await cluster.killLeader();
  await cluster.request(schema.encode('Bid', { bidder: 'bob', price: 90 }));
  await cluster.advance(3_600_000);
  const { data } = await cluster.reply();
  assert.deepEqual(decodeStatus(data), { bidder: 'ada', price: 100, phase: Phase.SOLD });
});
