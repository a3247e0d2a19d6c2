import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { testDeployment } from './deployment.ts';
import { eventually } from './https.ts';
import { Kubelet } from './kubelet.ts';

/** Longer than the StatefulSet's minReadySeconds, after which a controller would go on. */
const HOLD_MS = 15_000;

testDeployment('ledger', 'kubernetes', {
  title: 'stops no further member while one is down, and takes back a broken version',
  async run(deployment, test) {
    const { world, runtime: kubelet } = deployment;
    assert(kubelet instanceof Kubelet);
    const images = async () => (await kubelet.pods('member')).map(({ spec }) => spec.containers[0].image);
    await deployment.up();

    for (const down of ['member-0', 'member-1', 'member-2']) {
      const [earlier] = await images();
      await kubelet.holdDown(down);
      await eventually(async () => assert.equal((await kubelet.readyMembers()).length, 2));
      kubelet.disruptions.length = 0;
      world.project.write('credentials/env/production/member.env', `AERON_CLUSTER_JOIN=true\nROUND=${down}\n`);
      const hold = async () => {
        await eventually(async () => assert((await images()).some((image) => image !== earlier)));
        await setTimeout(HOLD_MS);
        assert.deepEqual(
          kubelet.disruptions,
          [],
          `members were stopped while ${down} was down: ${JSON.stringify(kubelet.disruptions)}`,
        );
        kubelet.release(down);
      };
      await Promise.all([deployment.up(), hold()]);

      test.diagnostic(`with ${down} down: ${JSON.stringify(kubelet.disruptions)}`);
      assert.deepEqual(
        kubelet.disruptions.map(({ othersReady }) => othersReady),
        [2, 2],
      );
      assert.equal((await kubelet.readyMembers()).length, 3);
      assert(!(await images()).includes(earlier!));
    }

    const working = await images();
    kubelet.toleratesCrashes = true;
    kubelet.disruptions.length = 0;
    world.project.write('credentials/env/production/member.env', 'NODE_OPTIONS=--require=/absent\n');
    await assert.rejects(deployment.up(), /Cannot find module.*Every process has its earlier version/s);
    assert(kubelet.disruptions.every(({ othersReady }) => othersReady === 2));
    await kubelet.kubectl('delete pod member-1');
    await eventually(async () => assert.equal((await kubelet.readyMembers()).length, 3));
    assert.deepEqual(await images(), working);
  },
});
