import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import type { Child } from '../../interop/child.ts';
import { testDeployment } from './deployment.ts';
import { eventually } from './https.ts';
import { Kubelet } from './kubelet.ts';
import { LIFETIME_MS } from './world.ts';

/** Longer than the StatefulSet's minReadySeconds, after which a controller would go on. */
const HOLD_MS = 15_000;

testDeployment('ledger', 'kubernetes', {
  title: 'stops no further member while one is down, and takes back a broken version',
  async run(deployment, test) {
    const { world, runtime: kubelet } = deployment;
    assert(kubelet instanceof Kubelet);
    const images = async () => (await kubelet.pods('member')).map(({ spec }) => spec.containers[0].image);
    const succeeds = async (up: Child) => assert.equal(await up.exit(LIFETIME_MS), 0, up.output);
    // In steps, because a test that reports nothing for ten minutes counts as hung.
    await test.test('starts', () => succeeds(deployment.startUp()));

    for (const down of ['member-0', 'member-1', 'member-2']) {
      const [earlier] = await images();
      await kubelet.holdDown(down);
      await eventually(async () => assert.equal((await kubelet.readyMembers()).length, 2));
      kubelet.disruptions.length = 0;
      world.project.write('credentials/env/production/member.env', `AERON_CLUSTER_JOIN=true\nROUND=${down}\n`);
      const up = deployment.startUp();
      await up.line(/Starting member/, LIFETIME_MS);
      await eventually(async () => assert((await images()).some((image) => image !== earlier)));
      await setTimeout(HOLD_MS);
      assert.deepEqual(
        kubelet.disruptions,
        [],
        `members were stopped while ${down} was down: ${JSON.stringify(kubelet.disruptions)}`,
      );
      kubelet.release(down);
      await test.test(`completes when ${down} is back`, () => succeeds(up));

      test.diagnostic(`with ${down} down: ${JSON.stringify(kubelet.disruptions)}`);
      assert.deepEqual(
        kubelet.disruptions.map(({ othersReady }) => othersReady),
        [2, 2],
      );
      assert.equal((await kubelet.readyMembers()).length, 3);
      assert(!(await images()).includes(earlier!));
    }

    const working = await images();
    world.toleratesCrashes = true;
    kubelet.disruptions.length = 0;
    world.project.write('credentials/env/production/member.env', 'NODE_OPTIONS=--require=/absent\n');
    const broken = deployment.startUp();
    assert.equal(await broken.exit(LIFETIME_MS), 1);
    assert.match(broken.output, /Cannot find module.*Every process has its earlier version/s);
    assert(kubelet.disruptions.every(({ othersReady }) => othersReady === 2));
    await kubelet.kubectl('delete pod member-1');
    await eventually(async () => assert.equal((await kubelet.readyMembers()).length, 3));
    assert.deepEqual(await images(), working);
  },
});
