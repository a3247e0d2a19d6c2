import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ClusterAdmin, setRestartLock } from '../../src/operations/internal.ts';
import { newSite, PATIENCE_MS } from './site.ts';

it('The restart lock has one holder, expires, and outlasts a member', async (context) => {
  const { members, start } = newSite(context, 3);
  const processes = [0, 1, 2].map((id) => start(id, 'data'));
  const admin = new ClusterAdmin({ members });
  while ((await admin.health()).problem !== undefined) {}
  const set = (holder: string, durationMs: number, id = 0) =>
    setRestartLock({ members: members[id]! }, { holder, title: `${holder} | ü`, durationMs }, assert.fail);

  const race = await Promise.all([set('ada', PATIENCE_MS), set('bob', PATIENCE_MS, 1)]);
  assert(race.some(({ refusal }) => refusal !== undefined));
  await set('bob', 0);
  assert.deepEqual(await set('ada', PATIENCE_MS), { isHeld: true });
  await assert.rejects(admin.rollout({ replace: () => assert.fail() }), {
    code: 'ROLLOUT_STOPPED',
    message: /locked by ada \| ü/,
  });

  assert.deepEqual(await set('ada', 1), { isHeld: true });
  assert.deepEqual(await set('bob', PATIENCE_MS), { isHeld: true });

  const { leaderMemberId } = await admin.status();
  await processes[(leaderMemberId + 1) % 3]!.kill('SIGKILL');
  assert.match((await set('ada', PATIENCE_MS, leaderMemberId)).refusal!, /locked by bob/);
});
