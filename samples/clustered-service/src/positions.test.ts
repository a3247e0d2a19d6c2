import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AeronError } from 'aeron-ts';
import { MessageHeaderEncoder, sbeBuffer } from 'aeron-ts/sbe';
import { simulate, type TestClient, testCluster } from 'aeron-ts/simulation';
import { dispatch, encode, Side } from './generated/messages.ts';
import { TradeDecoder } from './generated/mod.ts';
import Positions, { POSITION_LIMIT, REMEMBER_MS } from './positions.ts';

const buy = (requestId: bigint, quantity: bigint, clientId = 1n, symbol = 'ACME'): Uint8Array =>
  encode('Trade', { clientId, requestId, symbol, quantity, side: Side.BUY });

/** Returns the position, or the reason of a rejection. */
async function ask(client: TestClient, request: Uint8Array): Promise<bigint | string> {
  return dispatch<bigint | string>(await client.request(request), {
    Position: ({ quantity }) => quantity,
    Rejected: ({ reason }) => reason,
    otherwise: ({ text }) => assert.fail(text),
  });
}

test('applies a resent trade once, across a failover and a restart', async () => {
  await using cluster = await testCluster(Positions);
  assert.equal(await ask(cluster, buy(1n, 100n)), 100n);
  await cluster.snapshot();
  await cluster.killLeader();
  assert.equal(await ask(cluster, buy(1n, 100n)), 100n);
  await cluster.restart();
  assert.equal(await ask(cluster, buy(1n, 100n)), 100n);
  assert.equal(await ask(cluster, buy(2n, 5n)), 105n);
  assert.equal(await ask(cluster, buy(1n, 100n)), 'stale-request');
});

test('keeps its positions through a rolling upgrade', async () => {
  // To rehearse a real upgrade, start with a copy of the deployed class.
  await using cluster = await testCluster(Positions);
  const next = { service: () => new Positions(TradeDecoder.SCHEMA_VERSION + 1) };
  await ask(cluster, buy(1n, 100n));
  const leader = cluster.leaderMemberId;
  for (const offset of [1, 2, 0]) await cluster.restart((leader + offset) % 3, next);
  assert.equal(await ask(cluster, buy(2n, 5n)), 105n);
});

test('forgets a client that has stopped trading', async () => {
  await using cluster = await testCluster(Positions, { members: 1 });
  await ask(cluster, buy(1n, 100n));
  await cluster.advance(Number(REMEMBER_MS) - 1000);
  assert.equal(await ask(cluster, buy(1n, 100n)), 100n);
  await cluster.advance(2000);
  assert.equal(await ask(cluster, buy(1n, 100n)), 200n);
});

test('rejects bad requests, and keeps serving', async () => {
  await using cluster = await testCluster(Positions);
  const withHeader = (change: (header: MessageHeaderEncoder) => void): Uint8Array => {
    const bytes = buy(1n, 1n);
    change(new MessageHeaderEncoder().wrap(sbeBuffer(bytes), 0));
    return bytes;
  };
  const unknown = withHeader((header) => header.templateId(999));
  const newer = withHeader((header) => header.version(999));
  assert.equal(await ask(cluster, buy(1n, 1n).subarray(0, 20)), 'truncated');
  assert.equal(await ask(cluster, unknown), 'unknown-template');
  assert.equal(await ask(cluster, newer), 'newer-version');
  assert.equal(await ask(cluster, encode('SavedPosition', { symbol: 'ACME', quantity: 7n })), 'unhandled');
  assert.equal(await ask(cluster, buy(1n, POSITION_LIMIT)), POSITION_LIMIT);
  assert.equal(await ask(cluster, buy(2n, 1n)), 'position-limit');
});

test('applies each trade once under random faults', async () => {
  await simulate(Positions, {
    seeds: 2,
    steps: 10,
    // Without 'clock jump', which would make the service forget a client that is still resending.
    faults: ['kill', 'pause', 'cut off', 'separate', 'restart', 'reconnect'],
    async workload(client, draw) {
      const id = draw.between(1, 99_999_999);
      const trade = buy(1n, 10n, BigInt(id), String(id));
      for (let replies = 0; replies < 2;) {
        try {
          assert.equal(await ask(client, trade), 10n);
          replies++;
        } catch (error) {
          if (!AeronError.hasCode(error, 'MESSAGE_LOST')) throw error;
        }
      }
    },
  });
});
