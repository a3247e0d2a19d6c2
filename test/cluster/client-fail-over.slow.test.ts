import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { ClusterClient, SessionState } from '../../src/cluster/client/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { Stage } from '../interop/stage.ts';
import { until } from '../robustness/place.ts';
import { LocalMembers } from './local-members.ts';

const KILLS = 2;
/** Messages that are sent in each term. */
const MESSAGES = 200;

describe('A cluster client with timeouts for a local network', () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  it('notices killed leaders, reports which messages may be lost, and loses no others', async (t) => {
    const settings = { timeouts: 'local-network' } as const;
    const members = new LocalMembers(stage, ['aeron.timeouts=local-network']);
    members.startAll();
    await using driver = await MediaDriver.launch({ aeronDirectoryName: stage.directory() }, settings);
    await using client = await ClusterClient.connect({
      ...settings,
      aeronDirectoryName: driver.aeronDirectoryName,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: members.ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '30s',
    });
    const unanswered = new Set<number>();
    const losses: { leaderMemberId: number; lastSent: number }[] = [];
    client.on('leaderLost', (event) => losses.push(event));
    const answers = (async () => {
      for await (const { data } of client.messages()) {
        unanswered.delete(Number(new TextDecoder().decode(data)));
      }
    })();
    let sent = 0;
    const send = async () => {
      unanswered.add(++sent);
      assert.equal(await client.send(String(sent)), sent);
    };

    for (let kill = 1; kill <= KILLS; kill++) {
      for (let i = 0; i < MESSAGES; i++) {
        await send();
      }
      const { leaderMemberId } = client;
      const before = losses.length;
      await members.nodes[leaderMemberId]!.kill('SIGKILL');
      const killedMs = performance.now();
      await until('the loss is noticed', () => client.state !== SessionState.CONNECTED || losses.length > before);
      t.diagnostic(`noticed after ${Math.round(performance.now() - killedMs)} ms`);
      const lastSent = sent;
      // On a busy machine, members may change the leader again, and lose this message with it.
      for (let isAnswered = false; !isAnswered; isAnswered = !unanswered.has(sent)) {
        await send();
        const { length } = losses;
        await until('an answer, or another leader', () => !unanswered.has(sent) || losses.length > length);
      }
      assert.deepEqual(losses[before], { leaderMemberId, lastSent });
      await members.restart(leaderMemberId);
    }
    const { lastSent } = losses.at(-1)!;
    assert.deepEqual(
      [...unanswered].filter((number) => number > lastSent),
      [],
    );
    await client.close();
    await answers;
  });
});
