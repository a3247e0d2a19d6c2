import assert from 'node:assert/strict';
import { until } from '../../robustness/place.ts';
import type { Deployment, Scenario } from './deployment.ts';
import { eventually } from './https.ts';
import { outputOf } from './programs.ts';
import { openSite, type Site } from './site.ts';

const sites = new WeakMap<object, Site>();

/** Raises a number in the state of the ledger or the position keeper. */
async function raise(deployment: Deployment): Promise<{ before: number; after: number }> {
  const { world, template } = deployment;
  if (template === 'clustered-service') {
    const [, added, total] = /grown by (\d+) to (\d+)/.exec(await deployment.onLaptop('node src/client.ts 0.2'))!;
    return { before: Number(total) - Number(added), after: Number(total) };
  }
  const { host } = world.service('gateway').sandbox;
  const site = sites.get(host) ?? (await openSite(world));
  sites.set(host, site);
  const { status, body } = await site.request('/deposit', '{"account":"ada","amount":{"$bigint":"5"}}');
  assert.equal(status, 200, body);
  const after = Number(JSON.parse(body).balance.$bigint);
  return { before: after - 5, after };
}

export const LOSS: Scenario = {
  title: 'is restored after losing every machine',
  async run(deployment) {
    const { world, runtime } = deployment;
    await deployment.up();
    const { after } = await raise(deployment);
    // They upload the rest when they stop.
    assert.deepEqual(await Promise.all(world.servicesOf('backup').map(({ child }) => world.stop(child))), [0, 0]);
    await runtime.destroy();
    await deployment.restore();
    assert.equal((await raise(deployment)).before, after);
  },
};

export const LIFE: Scenario = {
  title: 'is updated, loses nothing in failed or needless restores, and goes back in time',
  async run(deployment, test) {
    const { world } = deployment;
    const members = () => world.servicesOf('member');
    await deployment.up();
    const first = await raise(deployment);
    const time = new Date().toISOString();
    const timeline = (await world.service('backup').child.line(/on timeline/)).split(' ').at(-1);

    let last = first;
    const continues = async () => {
      const { after } = last;
      last = await raise(deployment);
      assert.equal(last.before, after);
    };

    await test.test('an update', async () => {
      const old = [...world.services];
      let fewest = 3;
      const timer = setInterval(() => {
        fewest = Math.min(fewest, members().filter(({ child }) => child.output.includes('has started')).length);
      }, 10).unref();
      await deployment.up();
      clearInterval(timer);
      assert.equal(fewest, 2);
      await eventually(async () => assert(old.every(({ child }) => child.ended)));
      await continues();
    });

    await test.test('failed restores', async () => {
      await outputOf(world.project.start('aeron credentials backup-keys --dir other'));
      const running = [...world.services];
      const refused = deployment.startRestore('--key other/backup/restore.key');
      assert.equal(await refused.exit(300_000), 1);
      assert.match(refused.output, /was written with the backup key .* was not stopped and keeps its data/s);
      assert(running.every(({ child }) => !child.ended));

      // The store becomes unreadable after the check.
      const failed = deployment.startRestore();
      await failed.line(/^Stopping/, 300_000);
      await until('the backups stop', () => running.every(({ name, child }) => name !== 'backup' || child.ended));
      deployment.gate.isOpen = false;
      await failed.line(/^Starting member/, 300_000);
      deployment.gate.isOpen = true;
      assert.equal(await failed.exit(300_000), 1);
      assert.match(failed.output, /No data was replaced\. tickets-production is running again/);
      await deployment.checkSecrets();
      await continues();
    });

    await test.test('a needless restore, and one to an earlier time', async () => {
      await deployment.restore();
      await continues();

      assert.equal(
        (await deployment.restore(`--until ${time} --timeline ${timeline}`)).match(/The old data of/g)?.length,
        3,
      );
      assert.equal((await raise(deployment)).before, first.after);
    });
  },
};
