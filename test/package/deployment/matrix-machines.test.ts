import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { testTarget } from './test-target.ts';

testTarget(
  'machines and processes come and go',
  { format: 'compose', processes: ['backup', 'idler'] },
  async (target, test) => {
    const { world, machines, source } = target.surroundings;
    const hostsOf = (process: string): string[] =>
      world
        .servicesOf(process)
        .map(({ sandbox }) => sandbox.host.name)
        .sort();

    await test.test('the backup continues without the first machine', async () => {
      await target.run('up');
      await target.sell();
      await machines.lose('a');
      await target.untilBackedUp();
    });

    await test.test('up deploys the release to the others, and says what it has skipped', async () => {
      source.edit();
      const output = await target.run('up');
      assert.match(output, /Skipped, because they cannot be reached: a \(.*No route to host\)/);
      assert.match(output, /Not restarted, because the quorum needs them: member-1 on b, member-2 on c/);
      assert.equal(await target.sell(), 2);
      assert.deepEqual(await target.programs(), [1, 1]);
    });

    await test.test('a machine with another name takes its place', async () => {
      await machines.add('d');
      await target.add('d:9000,b:9000,c:9000');
      world.project.write('credentials/env/production/member.env', 'AERON_CLUSTER_JOIN=false\n');
      assert.match(await target.run('up --yes', 1), /add AERON_CLUSTER_JOIN=true to the target's member\.env/);
      world.project.write('credentials/env/production/member.env', '');
      await target.sell(() => target.run('up --yes'));
      assert.deepEqual(await target.programs(), [2, 2, 2]);
      assert.deepEqual(hostsOf('backup'), ['b', 'd']);
      await target.survivesCrash();
    });

    await test.test('--rollback brings back the program and the release', async () => {
      source.edit();
      assert.equal(await target.sell(() => target.run('up')), 3);
      assert.equal(await target.sell(() => target.run('up --rollback')), 2);
      assert.deepEqual(await target.programs(), [2, 2, 2]);
    });

    await test.test('a process that the project no longer has is removed', async () => {
      assert.deepEqual(hostsOf('idler'), ['b', 'c', 'd']);
      source.removeProcess('idler');
      await target.add('d:9000,b:9000,c:9000');
      await target.run('up');
      assert.deepEqual(hostsOf('idler'), []);
      assert(!existsSync(machines.pathOf('b', '/etc/tickets-production/idler')));
      assert.equal(await target.sell(), 3);
    });
  },
);
