import assert from 'node:assert/strict';
import { errorReply } from '../../operations/store/fake-s3.ts';
import { testTarget } from './test-target.ts';

testTarget(
  'rollouts and calls during a restore',
  { format: 'systemd', processes: ['backup'] },
  async (target, test) => {
    const { machines, store, world } = target.surroundings;
    await target.run('up');

    await test.test('a rollout keeps up and restore out', async () => {
      const rollout = target.startAeron('rollout');
      await rollout.line(/^Replace member/, 120_000);
      for (const command of ['up', 'restore --yes']) {
        const output = await target.run(command, 1);
        assert.match(output, /locked by a rollout on/);
        assert.doesNotMatch(output, /^(Starting|Stopping)/m);
      }
      await rollout.kill('SIGINT');
    });

    await test.test('a restore keeps a rollout out, and has the last calls although the backups fail', async () => {
      const backups = world.servicesOf('backup');
      const usual = store.intercept;
      const meddle = async (): Promise<void> => {
        const rollout = target.startAeron('rollout --replace false');
        assert.equal(await rollout.exit(120_000), 1);
        assert.match(rollout.output, /locked by an `up` or a restore/);
        store.intercept = () => errorReply(403, 'AccessDenied');
        await target.sell();
      };
      let meddling: Promise<void> | undefined;
      machines.onStep = async ({ name }) => {
        if (name.startsWith('stop member')) {
          meddling ??= meddle();
          await meddling;
        } else if (/^(save|stage)$/.test(name)) {
          store.intercept = usual;
        }
        return undefined;
      };
      assert.doesNotMatch(await target.run('restore --yes'), /cannot be added/);
      await target.sell();
      assert.equal(target.sold, 2);
      assert.deepEqual(await Promise.all(backups.map(({ child }) => child.exit())), [0, 0]);
    });
  },
);
