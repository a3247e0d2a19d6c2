import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after, it } from 'node:test';
import { ClusterNode } from '../../src/launch/mod.ts';
import { freePort } from '../ports.ts';
import { Place, SMALL_DRIVER } from './place.ts';

const place = new Place();
after(() => place.clear());

it('the tools that only read work on a read-only mount', async (t) => {
  const home = place.mountTmpfs(256 * 1024 * 1024);
  if (home === undefined) {
    t.skip('only root can mount a file system');
    return;
  }
  const endpoints = Array.from({ length: 5 }, () => `127.0.0.1:${freePort()}`);
  const replicationChannel = 'aeron:udp?endpoint=127.0.0.1:0';
  const node = await ClusterNode.launch(
    {
      driver: { ...SMALL_DRIVER, aeronDirectoryName: `${home}/driver`, dirDeleteOnShutdown: false },
      archive: {
        archiveDir: `${home}/archive`,
        controlChannel: `aeron:udp?endpoint=${endpoints[4]}`,
        replicationChannel,
      },
      consensusModule: {
        clusterDir: `${home}/cluster`,
        clusterMembers: `0,${endpoints}`,
        ingressChannel: 'aeron:udp',
        logChannel: 'aeron:udp?term-length=64k',
        replicationChannel,
      },
      services: [{ clusteredService: { onSessionMessage() {} } }],
    },
    { inThisThread: true },
  );
  await node.close();
  execFileSync('mount', ['-o', 'bind,ro', home, home]);
  place.undoWhateverHappens(() => execFileSync('umount', ['-l', home]));

  for (const command of [
    ...['aeron-stat --json', 'error-stat', 'stream-stat', 'backlog-stat', 'driver-tool'],
    ...['describe', 'errors'].map((word) => `archive-tool ${home}/archive ${word}`),
    ...['describe', 'errors', 'recording-log'].map((word) => `cluster-tool ${home}/cluster ${word}`),
  ]) {
    const tool = place.aeron(command.split(' '), { AERON_DIR: `${home}/driver` });
    assert.equal(await tool.exit(), 0, `${command}: ${tool.output}`);
  }
  const writer = place.aeron(['driver-tool', 'terminate'], { AERON_DIR: `${home}/driver` });
  assert.equal(await writer.exit(), 1);
  assert.match(writer.output, /EROFS/);
});
