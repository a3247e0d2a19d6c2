import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { MARKER } from '../../security/capture.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { SecuredCluster } from '../../security/secured-cluster.ts';

const RESPONSES = { egressChannel: 'aeron:udp?control-mode=response' };

describe('clients on response channels', () => {
  for (const isSecured of [true, false]) {
    it(`lose no call in a slow handler, a failover and a handover, ${isSecured ? 'with' : 'without'} credentials`, async () => {
      const site = new SecuredCluster(isSecured ? MEMBER : undefined);
      const { cluster, capture } = site;
      const host = (peer: string) => site.host(isSecured ? issue(peer) : undefined);
      const ada = host('client:ada');
      const client = await ada.connect({ nat: true });
      const others = [await ada.connect({ nat: true }), await host('client:eve').connect({ nat: true })];
      let losses = 0;
      client.on('disconnected', () => losses++);
      const reasons: string[] = [];
      client.on('waiting', ({ reason }) => reasons.push(reason));
      const finish = site.load(client, MARKER);
      const checkOthers = async () => {
        const startNs = site.world.now;
        const names = await site.settled(Promise.all(others.map(async (other) => (await other.who())?.[1])));
        assert.deepEqual(names, isSecured ? ['ada', 'eve'] : [undefined, undefined]);
        assert.ok(site.world.now - startNs < 4 * SECOND_NS, `${site.world.now - startNs} ns`);
      };
      const leader = cluster.leader!;
      await site.pass(0.5);
      leader.beBusy(2.5 * SECOND_NS);
      await site.pass(3.5);
      assert.equal(losses, 0);
      leader.kill();
      await checkOthers();
      assert.match(reasons[0]!, /^the leader was lost/);
      leader.removeMarkFiles();
      cluster.start(leader.id);
      await site.pass(2);
      site.awaitActive();
      if (isSecured) {
        assert.ok(host('operator:ops').openSession(RESPONSES).sendAdminRequestToTransferLeadership(1, leader.id));
      } else {
        cluster.leader!.stop();
      }
      assert.ok(await site.world.settleUntil(() => losses >= 2, 10 * SECOND_NS));
      await checkOthers();
      await finish();
      assert.equal(capture.markerCount + capture.plainCount + capture.repeatedNonces === 0, isSecured);
      assert.deepEqual(
        site.errors.filter((error) => /control-mode=response/.test(error)),
        [],
      );
    });
  }

  it('cannot have the answers of another credential sent to them', () => {
    const site = new SecuredCluster(MEMBER, 1);
    const joins = (peer: string) => {
      const { aeron, until } = site.host(issue(peer));
      const { sessionId } = site.host(issue('client:ada')).openSession(RESPONSES).egressSubscription.images[0]!;
      const id = aeron.asyncAddSubscription(
        `${RESPONSES.egressChannel}|control=10.0.0.1:9002|session-id=${sessionId}`,
        102,
      );
      const subscription = until(() => aeron.getSubscription(id));
      const endNs = site.world.now + SECOND_NS;
      return until(() => (subscription.isConnected || site.world.now > endNs ? subscription.isConnected : undefined));
    };
    assert.deepEqual([joins('client:eve'), joins('client:ada')], [false, true]);
  });
});
