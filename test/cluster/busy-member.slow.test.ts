import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { ClusterClient } from '../../src/cluster/client/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { Stage } from '../interop/stage.ts';
import { until } from '../robustness/place.ts';
import { LocalMembers } from './local-members.ts';

const PATIENCE_MS = 60_000;
const SETTINGS = { timeouts: 'local-network' } as const;

describe('A cluster whose service handles one message for seconds', () => {
  const stage = new Stage();
  const open: { close(): Promise<void> }[] = [];
  after(async () => {
    for (const one of open.splice(0).reverse()) {
      await one.close();
    }
    await stage.clear();
  });

  const connect = (members: LocalMembers, driver: MediaDriver) =>
    ClusterClient.connect({
      ...SETTINGS,
      aeronDirectoryName: driver.aeronDirectoryName!,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: members.ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '30s',
    });
  /** Starts three members and two clients of them. */
  const begin = async () => {
    const members = new LocalMembers(stage, ['aeron.timeouts=local-network'], { service: 'busy-service-worker' });
    members.startAll();
    const driver = await MediaDriver.launch({ aeronDirectoryName: stage.directory() }, SETTINGS);
    open.push(driver);
    const client = await connect(members, driver);
    const other = await connect(members, driver);
    open.push(client, other);
    await exchange(other, 'before');
    return { members, client, other };
  };
  let cluster: Awaited<ReturnType<typeof begin>>;
  before(async () => {
    cluster = await begin();
  });
  /** Returns the milliseconds until the answer. */
  const exchange = async (client: ClusterClient, text: string) => {
    const start = performance.now();
    await client.send(text);
    const { value } = await client.messages({ signal: AbortSignal.timeout(PATIENCE_MS) }).next();
    assert.equal(new TextDecoder().decode(value!.data), text);
    return Math.round(performance.now() - start);
  };
  const electionsOf = (members: LocalMembers) =>
    members.nodes.map(({ output }) => output.match(/NEW_ELECTION/g)?.length ?? 0);

  for (const [who, command] of [
    ['all members are busy', 'all 3000 a'],
    ['the leader alone is briefly busy', 'leader 2000 b'],
  ] as const) {
    it(`keeps the leader and the sessions while ${who}`, async (t) => {
      const { members, client, other } = cluster;
      const elections = electionsOf(members);
      const { leadershipTermId, clusterSessionId } = other;
      const times = await Promise.all([exchange(client, command), exchange(other, 'meanwhile')]);
      t.diagnostic(
        `${command}: answered after ${times[0]} ms, the next message of another client after ${times[1]} ms`,
      );
      await exchange(other, 'after');
      assert.deepEqual(electionsOf(members), elections);
      assert.deepEqual([other.leadershipTermId, other.clusterSessionId], [leadershipTermId, clusterSessionId]);
    });
  }

  it('elects a new leader at once when the busy leader is killed', async (t) => {
    const { members, client, other } = cluster;
    const { leaderMemberId, leadershipTermId } = client;
    await client.send('leader 50000 c');
    await Promise.all(members.nodes.map((node) => node.line(/^(BUSY|READ) c/, PATIENCE_MS)));
    await members.nodes[leaderMemberId]!.kill('SIGKILL');
    const killedMs = performance.now();
    await until('the next leader', () => other.leadershipTermId > leadershipTermId, PATIENCE_MS);
    await exchange(other, 'after');
    const ms = Math.round(performance.now() - killedMs);
    t.diagnostic(`the next leader answered after ${ms} ms`);
    assert.ok(ms < 30_000);
  });
});
