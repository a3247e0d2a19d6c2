import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as schema from '../../../samples/clustered-service/src/generated/messages.ts';
import { testCluster } from '../../../src/simulation/mod.ts';
import { forgetful, trade } from '../../launch/forgetful-positions.ts';

describe('testCluster with a schema', () => {
  it('shows the fields of messages and replies, and other messages as before', async () => {
    await using cluster = await testCluster(forgetful, { members: 1, schema });
    await assert.rejects(cluster.request('hello'), /message 'hello'/);
    await cluster.send(trade(1n));
    await assert.rejects(cluster.send(trade(2n)), {
      message:
        /message Trade \{ clientId: 1n, requestId: 2n, symbol: "ACME".*\n.* Position \{.* quantity: 500n \}\n.* quantity: 250n \}/,
    });
  });

  it('refuses anything but a generated module', async () => {
    await assert.rejects(async () => testCluster(forgetful, { schema: {} as never }), /import \* as schema/);
  });
});
