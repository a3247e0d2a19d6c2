import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { StoredMembers } from '../consensus/stored-members.ts';

const clusterTool = (platform: Platform, command: string): void => {
  const lines: string[] = [];
  const exitCode = runClusterTool(platform, [CLUSTER_DIRECTORY, ...command.split(' ')], {
    out: (line) => lines.push(line),
  });
  assert.equal(exitCode, 0, `${command}: ${lines.join('\n')}`);
};

const archiveTool = (platform: Platform, command: string): void => {
  let said = '';
  const say = (text: string) => {
    said += text;
  };
  const terminal = { print: say, err: say, readLine: () => 'y' };
  assert.equal(
    runArchiveTool(platform, [ARCHIVE_DIRECTORY, ...command.split(' ')], terminal),
    0,
    `${command}: ${said}`,
  );
};

/** Makes the order of the recording log wrong: a term that was entered late. */
const disorder = ({ files }: Platform): void => {
  const path = `${CLUSTER_DIRECTORY}/recording.log`;
  const entries = files.readWhole(path);
  files.writeWhole(path, Buffer.concat([entries.subarray(64), entries.subarray(0, 64)]));
};

/**
 * What a tool does to the files of a member that does not run, and how much of the log the member then has: all of it, or what is in
 * the latest snapshot.
 */
const COMMANDS: readonly (readonly [typeof clusterTool, string, 'all' | 'snapshot'])[] = [
  [clusterTool, 'seed-recording-log-from-snapshot', 'snapshot'],
  [clusterTool, 'invalidate-latest-snapshot', 'all'],
  [archiveTool, 'capacity 200000', 'all'],
  [archiveTool, 'checksum CRC-32C -a', 'all'],
  [archiveTool, 'compact', 'all'],
  [archiveTool, 'delete-orphaned-segments', 'all'],
  [archiveTool, 'mark-invalid 1', 'all'],
  [archiveTool, 'migrate', 'all'],
  [archiveTool, 'verify -a', 'all'],
];

for (const memberCount of [1, 3]) {
  describe(`Members start with their state after cluster-tool has changed their files (members: ${memberCount}):`, () => {
    const stored = new StoredMembers(memberCount);

    it('setup: there are a log and snapshots', () => stored.fill());

    for (const [tool, command, rest] of COMMANDS.filter(([tool]) => memberCount === 1 || tool === clusterTool)) {
      it(`after ${command}`, async () => {
        stored.restore();
        for (const platform of stored.platforms) {
          tool(platform, command);
        }
        stored.start();
        assert.equal(await stored.state(), rest === 'all' ? stored.whole : stored.ofSnapshot);
      });
    }

    it('after sort-recording-log', async () => {
      stored.restore();
      for (const platform of stored.platforms) {
        disorder(platform);
        clusterTool(platform, 'sort-recording-log');
      }
      stored.start();
      assert.equal(await stored.state(), stored.whole);
    });

    it('after mark-invalid of the log, which is refused, and mark-valid', async () => {
      stored.restore();
      for (const platform of stored.platforms) {
        archiveTool(platform, 'mark-invalid 0');
      }
      stored.start();
      assert.match(await stored.state(), /^ended: /);
      stored.kill();
      for (const platform of stored.platforms) {
        archiveTool(platform, 'mark-valid 0');
      }
      stored.start();
      assert.equal(await stored.state(), stored.whole);
    });

    it('after seed-recording-log-from-snapshot, repeated', async () => {
      stored.restore();
      for (const platform of stored.platforms) {
        clusterTool(platform, 'seed-recording-log-from-snapshot');
      }
      for (const _ of ['first', 'second']) {
        stored.start();
        assert.equal(await stored.state(), stored.ofSnapshot);
        stored.kill();
      }
      if (memberCount > 1) {
        stored.wipe(0);
        stored.start();
        assert.equal(await stored.state(), stored.ofSnapshot, 'a member without files copies from the leader');
      }
    });

    const ofRunningMembers = ['snapshot', 'suspend', 'validate-recording-log', 'shutdown', 'abort'];
    for (const command of memberCount === 1 ? ofRunningMembers : []) {
      it(`after ${command}, sent to a running member`, async () => {
        stored.restore();
        stored.start();
        await stored.ready();
        clusterTool(stored.platforms[stored.leaderId]!, command);
        await stored.settle();
        stored.kill();
        stored.start();
        if (command === 'suspend') {
          await stored.ready(true);
          clusterTool(stored.platforms[stored.leaderId]!, 'resume');
        }
        assert.equal(await stored.state(), stored.whole);
      });
    }
  });
}
