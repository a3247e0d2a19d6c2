import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { ClusterClient } from '../../src/mod.ts';
import { Child } from '../interop/child.ts';
import { MemberPlace } from './place.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);
const SERVICE = join(ROOT, 'samples', 'basic-auction', 'service-module.ts');

describe('The commands that start components', () => {
  let place: MemberPlace;
  let children: Child[];
  beforeEach(() => {
    place = new MemberPlace();
    children = [];
  });
  afterEach(async () => {
    await Promise.allSettled(children.map((child) => (child.ended ? undefined : child.kill())));
    place.remove();
  });

  /** Starts `aeron <words>` with the properties of the place's member. */
  const aeron = (...words: string[]): Child => {
    const properties = Object.entries(place.properties).map(([name, value]) => `-D${name}=${value}`);
    const child = new Child(`aeron ${words[0]}`, process.execPath, [MAIN, ...words, ...properties]);
    children.push(child);
    return child;
  };

  async function bidOnce(): Promise<void> {
    await using client = await ClusterClient.connect({
      aeronDirectoryName: place.aeronDirectoryName,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: place.ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '120s',
    });
    const bid = AtomicBuffer.allocate(24);
    bid.putInt64(8, 7);
    bid.putInt64(16, 100);
    await client.send(bid.copyBytes(0, 24));
    const { value } = await client.messages({ signal: AbortSignal.timeout(120_000) }).next();
    assert.equal(AtomicBuffer.copyOf(value!.data).getInt64(16), 100);
  }

  async function shutDown(): Promise<void> {
    const tool = new Child('cluster-tool', process.execPath, [MAIN, 'cluster-tool', place.clusterDir, 'shutdown']);
    children.push(tool);
    assert.equal(await tool.exit(), 0, tool.output);
  }

  it('run each component in a process of its own, until the cluster terminates', async () => {
    const driver = aeron('media-driver');
    await driver.line(/^Started media driver/);
    const archive = aeron('archive');
    await archive.line(/^Started archive/);
    const consensusModule = aeron('consensus-module');
    const service = aeron('clustered-service-container', '--service', SERVICE);
    await bidOnce();
    await service.line(/^attemptBid\(.*price=100,customerId=7\)/);
    await shutDown();
    assert.equal(await service.exit(), 0, service.output);
    assert.equal(await consensusModule.exit(), 0, consensusModule.output);
    assert.equal(await archive.kill('SIGTERM'), 0, archive.output);
    assert.equal(await driver.kill('SIGTERM'), 0, driver.output);
  });

  it('run driver, archive and consensus module in one process, and a service in another', async () => {
    const node = aeron('clustered-media-driver');
    await node.line(/^Started clustered media driver in /);
    const service = aeron('clustered-service-container', '--service', SERVICE);
    await bidOnce();
    await shutDown();
    assert.equal(await service.exit(), 0, service.output);
    assert.equal(await node.exit(), 0, node.output);
  });

  it('exit with code 1 when their component could not continue', async () => {
    const driver = aeron('media-driver');
    await driver.line(/^Started media driver/);
    const service = aeron('clustered-service-container', '--service', SERVICE);
    await service.line(/^Started clustered service container/);
    const archive = aeron('archive');
    await archive.line(/^Started archive/);
    await driver.kill('SIGTERM');
    assert.equal(await archive.exit(), 1, archive.output);
    assert.match(
      archive.output,
      /^aeron archive: archive has ended: unexpected Aeron close: .* restart this process$/m,
    );
    assert.equal(await service.exit(), 1, service.output);
    assert.match(
      service.output,
      /^aeron clustered-service-container: service 0 has ended: unexpected Aeron close: .* restart this process$/m,
    );
  });

  it('exit with code 0 after a second signal too', async () => {
    const driver = aeron('media-driver');
    await driver.line(/^Started media driver/);
    process.kill(driver.pid, 'SIGTERM');
    await driver.line(/^Shutting down/);
    assert.equal(await driver.kill('SIGTERM'), 0, driver.output);
  });

  it('report a missing option, and leave no Aeron directory', async () => {
    const child = new Child('aeron', process.execPath, [
      MAIN,
      'clustered-media-driver',
      `-Daeron.dir=${place.home}/aeron`,
    ]);
    children.push(child);
    assert.equal(await child.exit(), 1);
    assert.match(child.output, /^aeron clustered-media-driver: option controlChannel .* must be set/m);
    assert.deepEqual(readdirSync(place.home), []);
  });
});
