import assert from 'node:assert/strict';
import { until } from '../../robustness/place.ts';
import { TestTarget, testTarget } from './test-target.ts';

testTarget(
  'staging becomes a copy of production',
  { format: 'systemd', processes: ['backup', 'worker'] },
  async (production) => {
    const { world, machines, store, source } = production.surroundings;
    await production.run('up');
    await production.sell();
    const running = [...world.services];
    const backups = world.servicesOf('backup');

    // The copy reads with production's access key, so that now differs from the one of the running backups.
    const file = 'credentials/env/production/backup.env';
    world.project.write(file, world.project.read(file).replace('KEY_ID=production', 'KEY_ID=copy'));
    const writes = new Set<string>();
    store.intercept = ({ request: { method, url, headers }, serve }) => {
      if (method !== 'GET' && method !== 'HEAD') {
        writes.add(`${/Credential=(\w+)/.exec(headers.authorization!)![1]} to ${url!.split('/')[2]}`);
      }
      return serve();
    };
    // They upload the rest when they stop, and systemd starts them again.
    await Promise.all(backups.map(({ child }) => world.stop(child)));

    await machines.add('s');
    const staging = new TestTarget(production.surroundings, 'staging');
    await staging.add('s:9000');
    source.edit();
    assert.match(await staging.run('restore --from production --yes'), /tickets-staging is a copy of production/);
    staging.sold = production.sold;
    assert.equal(await staging.sell(), 1);
    await Promise.all([staging.untilBackedUp(), production.untilBackedUp()]);

    assert.deepEqual([...writes].sort(), ['production to production', 'staging to staging']);
    assert(running.every(({ name, child }) => name === 'backup' || !child.ended));
    assert.match(await staging.aeron('effects status'), /paused because the cluster was restored/);
    const worker = world.servicesOf('worker').find(({ sandbox }) => sandbox.host.name === 's')!;
    assert.doesNotMatch(worker.child.output, /mailed/);
    await until('production mails', () =>
      running.some(({ child }) => child.output.includes(`mailed ${production.sold}\n`)),
    );
  },
);
