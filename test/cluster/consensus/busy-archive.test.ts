import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { AeronArchive } from '../../../src/archive/client/mod.ts';
import { PurgeRecordingRequestDecoder } from '../../../src/archive/codecs/mod.ts';
import { ArchiveEngine, type GivenArchiveOptions } from '../../../src/archive/server/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { AERON_DIRECTORY, NodeWorld } from './node-world.ts';
import { LONG_MESSAGE, SEGMENT, snapshotsOf } from './purging-members.ts';

/** Starts a single member, takes snapshots, and then logs more than a replay can send to a subscriber that does not read. */
function startMember(options: GivenArchiveOptions, snapshotCount: number): NodeWorld {
  const node = new NodeWorld();
  node.startDriver();
  const archive = node.host.process('archive');
  const { invoker } = ArchiveEngine.launch({
    platform: archive.platform,
    aeronDirectoryName: AERON_DIRECTORY,
    threadingMode: 'INVOKER',
    archiveDir: '/archive',
    controlChannel: 'aeron:udp?endpoint=10.0.0.1:9001',
    replicationChannel: 'aeron:udp?endpoint=10.0.0.1:0',
    segmentFileLength: SEGMENT,
    errorHandler: () => {},
    ...options,
  });
  invoker!.start();
  archive.run(() => invoker!.invoke());
  node.startModule({ purgeLog: true });
  node.startService();
  const client = node.client();
  for (let count = 1; count <= snapshotCount; count++) {
    node.toggle(ClusterControlToggle.SNAPSHOT);
    node.until(() => snapshotsOf(node).length === count);
  }
  client.send(...Array.from({ length: 20 }, () => LONG_MESSAGE));
  node.until(() => client.messages.includes('sum 20'));
  return node;
}

describe('a member whose archive refuses requests for a while', () => {
  it('retries a failed purge every five seconds', () => {
    let isRefusing = true;
    const isAuthorised = (_: number, action: number) =>
      !(isRefusing && action === PurgeRecordingRequestDecoder.TEMPLATE_ID);
    const node = startMember({ authorisationServiceSupplier: () => ({ isAuthorised }) }, 3);
    node.pass(7 * SECOND_NS);
    assert.equal(node.errors.filter((error) => error.includes('not purged')).length, 2);
    assert.equal(snapshotsOf(node).length, 3);
    isRefusing = false;
    node.pass(5 * SECOND_NS);
    assert.equal(snapshotsOf(node).length, 2);
  });

  for (const [data, snapshotCount] of [
    ['log', 0],
    ['snapshot', 1],
  ] as const) {
    it(`does not report its ${data} as damaged while other replays use up the limit`, () => {
      const node = startMember({ maxConcurrentReplays: 2 }, snapshotCount);
      const restart = () => {
        node.stop('service 0');
        node.stop('module');
        node.pass(2 * SECOND_NS);
        node.startModule();
        node.startService();
      };
      const { aeron, process } = node.aeron('slow reader');
      const channels = { controlRequestChannel: 'aeron:ipc', controlResponseChannel: 'aeron:ipc' };
      const archive = AeronArchive.connectBlocking({ aeron, platform: process.platform, ...channels });
      for (const streamId of [77, 78]) {
        aeron.asyncAddSubscription('aeron:ipc', streamId);
        archive.startReplay(0, 'aeron:ipc', streamId).block();
      }
      restart();
      node.until(() => node.errors.some((error) => /concurrent replays/.test(error)));
      node.pass(SECOND_NS / 5);
      assert.doesNotMatch(node.errors.join('\n'), /damaged|invalidate-latest-snapshot|from a backup/i);

      archive.stopAllReplays(0).block();
      restart();
      const client = node.client();
      client.send('add 1');
      node.until(() => client.messages.includes('sum 21'));
    });
  }
});
