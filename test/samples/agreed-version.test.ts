import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connectCluster } from 'aeron-ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from 'aeron-ts/simulation';
import { dispatch, encode, Side } from '../../samples/clustered-service/src/generated/messages.ts';
import Positions from '../../samples/clustered-service/src/positions.ts';

const VERSION_OFFSET = 6;

describe('the clustered-service template in a rolling upgrade', () => {
  it('never applies a trade that it has rejected, and stops a member that was left out until it is upgraded', async () => {
    const world = new SimulatedWorld({ seed: 1, links: { latencyNs: 200_000 } });
    const versions = [0, 0, 0];
    const errors: string[] = [];
    const cluster = SimulatedCluster.launch(world, {
      newService: (id) => new Positions(versions[id]),
      onError: (id, _component, error) => errors.push(`member ${id}: ${(error as Error).message}`),
      consensusModule: { authorisationServiceName: 'ALLOW_ALL', logChannel: 'aeron:udp?term-length=64k' },
      variables: { AERON_TIMEOUTS: 'local-network' },
    });
    const until = async (condition: () => boolean) => {
      await world.settleUntil(condition, 60e9);
      assert.ok(condition(), errors.join('\n'));
    };
    async function finish<T>(promise: Promise<T>) {
      let isDone = false;
      promise.finally(() => (isDone = true)).catch(() => {});
      await until(() => isDone);
      return promise;
    }
    const pass = (ns: number, endNs = world.now + ns) => until(() => world.now >= endNs);
    const driver = SimulatedMediaDriver.launch(world.host('client', { addresses: ['10.0.1.1'] }));
    const client = await finish(
      connectCluster({
        members: cluster.ingressEndpoints.split(',').map((member) => member.slice(2)),
        platform: driver.host.process('client').platform,
        aeronDirectoryName: driver.aeronDirectoryName,
      }),
    );
    const buy = async (requestId: bigint, quantity: bigint) => {
      const trade = encode('Trade', { clientId: 1n, requestId, symbol: 'ACME', quantity, side: Side.BUY });
      await finish(client.send(trade.with(VERSION_OFFSET, 1)));
      return dispatch<bigint | string>((await finish(client.messages().next())).value!.data, {
        Position: (position) => position.quantity,
        Rejected: ({ reason }) => reason,
        otherwise: ({ text }) => text,
      });
    };
    const upgrade = async (id: number) => {
      versions[id] = 1;
      cluster.members[id]!.kill();
      await pass(11e9); // Until its mark files have expired.
      cluster.start(id);
      await pass(2e9);
    };
    const lead = (id: number) => finish(client.transferLeadership(id)).then(() => pass(1e8));
    const old = client.leaderMemberId;
    await upgrade((old + 1) % 3);
    assert.equal(await buy(1n, 7n), 'newer-version');
    await upgrade((old + 2) % 3);
    await lead((old + 1) % 3);
    assert.equal(await buy(2n, 10n), 10n);
    await until(() => errors.some((text) => text.startsWith(`member ${old}: the log has schema version 1`)));
    await until(() => !cluster.members[old]!.isActive);
    await upgrade(old);
    await lead(old);
    assert.equal(await buy(3n, 10n), 20n);
  });
});
