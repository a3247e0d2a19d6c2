import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { after, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { ClusterClient } from '../../src/cluster/client/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { JavaCluster } from './java-cluster.ts';
import { Stage } from './stage.ts';

const AUCTION = 'io.aeron.samples.cluster.tutorial.BasicAuctionClusteredService';

function bid(customerId: bigint, price: bigint): Uint8Array {
  const buffer = AtomicBuffer.allocate(24);
  buffer.putBigInt64(8, customerId);
  buffer.putBigInt64(16, price);
  return buffer.copyBytes(0, 24);
}

describe('aeron verify-determinism', () => {
  const stage = new Stage();
  after(() => stage.clear());

  it("replays a log of Java's member to our service, which has the state of Java's service", {
    timeout: 300_000,
  }, async () => {
    const cluster = new JavaCluster(stage);
    const member = cluster.members[0]!;
    cluster.start();
    member.javaService(AUCTION);
    await using driver = await MediaDriver.launch({ aeronDirectoryName: stage.directory(), dirDeleteOnShutdown: true });
    await using client = await ClusterClient.connect({
      aeronDirectoryName: driver.aeronDirectoryName,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: cluster.ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '120s',
    });
    const answers = client.messages({ signal: AbortSignal.timeout(120_000) })[Symbol.asyncIterator]();
    for (const price of [100n, 90n, 110n]) {
      await client.send(bid(price, price));
      await answers.next();
    }
    await member.tool('snapshot');
    await client.send(bid(7n, 120n));
    await answers.next();
    await member.stop();

    const service = join(ROOT, 'samples/basic-auction/service-module.ts');
    const verify = stage.aeron(['verify-determinism', '--service', service, dirname(member.aeronDirectory)]);
    assert.equal(await verify.exit(), 0, verify.output);
    assert.match(
      verify.output,
      /from position 0 to \d+, and 1 later snapshots\nsame: first replay and second replay\nsame: the state/,
    );
    const history = stage.aeron(['history', '--messages', dirname(member.aeronDirectory)]);
    assert.equal(await history.exit(), 0, history.output);
    assert.equal(history.output.match(/ session \d+ {2}message Bytes\(/g)?.length, 4, history.output);
  });
});
