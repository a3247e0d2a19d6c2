import assert from 'node:assert/strict';
import { testTarget } from './test-target.ts';

const ONE_MEMBER = { format: 'systemd', processes: ['backup'], members: 'a:9000' } as const;

testTarget('a bad migration does no lasting harm', ONE_MEMBER, async (target, test) => {
  const { world, source } = target.surroundings;
  await target.run('up');
  await target.sell();

  await test.test('restarts nothing for a migration that throws or loses data', async () => {
    const running = [...world.services];
    source.edit({ migration: '(old) => ({ tickets: old.ticket.slice() })' });
    assert.match(await target.run('up', 1), /reading 'slice'.*No process was restarted/s);
    source.edit({ migration: '(old) => ({ tickets: old.tickets.filter((ticket) => ticket.isOpen) })' });
    assert.match(await target.run('up', 1), /the migration loses data.* or --yes/);
    assert(running.every(({ child }) => !child.ended));
  });

  const { sold } = target;
  await test.test('switches to a confirmed migration', async () => {
    assert.match(await target.run('up --yes --no-compare'), /Service 'tickets' runs .*version 2/);
    target.sold = 0;
    assert.equal(await target.sell(), source.build);
  });

  await test.test('restores the data and the code from before it, although the project has the migration', async () => {
    assert.match(await target.run('restore --before-migration --yes'), /Service 'tickets' runs .*version 1/);
    target.sold = sold;
    assert.equal(await target.sell(), 1);
    assert.deepEqual(await target.programs(), [1]);
  });
});
