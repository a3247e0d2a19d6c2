import assert from 'node:assert/strict';
import { it } from 'node:test';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { AeronError } from '../../../src/platform/mod.ts';
import { Stage } from '../../observe/explain/stage.ts';

it('The cluster tool names the handler that keeps a member from answering, and does not say that the member is down', async () => {
  const stage = new Stage();
  const leader = await stage.leader();
  const client = await stage.client();
  const { platform } = leader.host.process('operator');
  const said: string[] = [];
  const run = (command: string) => {
    const say = (line: string) => void said.push(line);
    try {
      runClusterTool(platform, ['/cluster', command], { out: say, err: say });
    } catch (error) {
      assert(AeronError.is(error));
      say(error.message);
    }
  };
  platform.scheduler.after(4000, () => run('list-members'));
  platform.scheduler.after(15_000, () => run('snapshot'));
  client.send('work 20').catch(() => {});
  await stage.pass(40);
  const reason = 'the member does not answer, because its service has been busy with onSessionMessage for';
  assert.equal(said.length, 4, said.join('\n'));
  assert(said[0]!.startsWith(reason));
  assert.equal(said[1], 'timeout waiting for response from node');
  assert(said[2]!.startsWith(`${reason} 16 s`));
  assert.equal(said[3], 'Timed out querying cluster.');
});
