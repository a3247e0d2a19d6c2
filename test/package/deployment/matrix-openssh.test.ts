import assert from 'node:assert/strict';
import { ALL_AT_ONCE, LOGINS, OPENSSH_PROGRAMS, OpenSsh } from './openssh.ts';
import { testTarget } from './test-target.ts';

testTarget(
  'over OpenSSH',
  { format: 'systemd', processes: ['backup'], members: 'a:9000', programs: OPENSSH_PROGRAMS },
  async (target, test) => {
    const { world, machines, source } = target.surroundings;
    const server = await OpenSsh.start(world, machines, 'a');

    for (const [title, login] of Object.entries(LOGINS)) {
      await test.test(`up installs and starts a version with ${title}`, async () => {
        server.use(login);
        source.edit();
        assert.doesNotMatch(await target.run('up'), /WARNING/);
        assert.deepEqual(await target.programs(), [source.build]);
        assert.equal(await target.sell(), source.build);
      });
    }

    await test.test('restore brings back every sale with all of these', async () => {
      server.use(ALL_AT_ONCE);
      assert.match(await target.run('restore --yes'), /is restored/);
      assert.equal(await target.sell(), source.build);
    });
  },
);
