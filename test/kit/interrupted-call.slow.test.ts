import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { connect } from '../../src/kit/mod.ts';
import { Place } from '../robustness/place.ts';
import type { greedy } from './greedy.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 300_000;

/** Nothing restarts these members. */
async function started(context: TestContext) {
  const place = new Place();
  context.after(() => place.clear());
  const cluster = new MemberProcesses(place, 3);
  await Promise.all(cluster.members.map((_, id) => cluster.start(id, 'greedy-main')));
  const client = await connect<typeof greedy>({ members: cluster.members, giveUpAfter: '10m' });
  place.onClear(client.close);
  await client.add();
  return { place, client, processes: cluster.processes };
}

it('holds three members whose command loops, and restores their service with one skip', async (context) => {
  const { place, client, processes } = await started(context);
  const refused = assert.rejects(client.loop(), { code: 'CALL_SKIPPED', outcome: 'not applied' });
  const [advice] = await Promise.all(
    processes.map((member) => member.line(/on hold, because command 'loop'/, PATIENCE_MS)),
  );
  const skip = place.aeron(/aeron (skip \S+ \S+)/.exec(advice!)![1]!.split(' '));
  assert.equal(await skip.exit(PATIENCE_MS), 0, skip.output);
  await refused;
  assert.equal(await client.add(), 2);
  assert(processes.every(({ ended }) => !ended));
});

it('interrupts a slow command, and then applies it once without any help', async (context) => {
  const { client, processes } = await started(context);
  assert.equal(await client.sleep(35), 2);
  assert.equal(await client.add(), 3);
  assert(processes.every(({ ended, output }) => !ended && /on hold, because command 'sleep'/.test(output)));
});
