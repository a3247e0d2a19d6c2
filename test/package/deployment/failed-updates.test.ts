import assert from 'node:assert/strict';
import { outputOf } from './programs.ts';
import { testTarget } from './test-target.ts';

testTarget(
  'a failed update leaves the cluster as it was',
  { format: 'systemd', processes: [] },
  async (target, test) => {
    const { source } = target.surroundings;

    await test.test('refuses a second up while the first holds the lock', async () => {
      const first = target.start('up');
      await first.line(/^Installing/);
      assert.match(await target.run('up', 1), new RegExp(`\\(process ${first.pid}\\) is deploying tickets-production`));
      await outputOf(first);
      assert.equal(await target.sell(), 1);
    });

    await test.test(
      'takes back a build that crashes on the server, and survives the crash of another member',
      async () => {
        source.edit({ prologue: "if (!process.env.LICENSE) throw new Error('no license');" });
        assert.match(await target.run('up', 1), /Error: no license.*Every process has its earlier version/s);
        assert.equal(await target.survivesCrash(), 1);
        assert.deepEqual(await target.programs(), [1, 1, 1]);
      },
    );
  },
);
