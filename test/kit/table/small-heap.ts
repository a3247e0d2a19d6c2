import assert from 'node:assert/strict';
import { connect } from 'aeron-ts/kit';
import { Place } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import type { events } from './events.ts';

/** Updates and deletes all rows in single commands, on members with a heap of 128 MB. */
export async function writeAllRows(memberCount: number, rows: number): Promise<void> {
  const place = new Place();
  try {
    const cluster = new MemberProcesses(place, memberCount);
    const variables = { NODE_OPTIONS: '--max-old-space-size=128' };
    await Promise.all(cluster.members.map((_, id) => cluster.start(id, 'table/events-main', variables)));
    await using client = await connect<typeof events>({ members: cluster.members });
    while ((await client.add(2500)) < rows) {}
    await assert.rejects(client.all(), { code: 'INVALID_RANGE' });
    await assert.rejects(client.purge('range'), { code: 'INVALID_RANGE', message: /use scan\(\)/ });
    await assert.rejects(client.purge('undone'), { code: 'UNDONE', details: rows });
    await client.slowDown();
    assert.deepEqual(await client.ends(), [rows, 2, 2]);
    await client.purge('scan');
    assert.deepEqual(await client.ends(), [0, undefined, undefined]);
    assert.deepEqual(
      cluster.processes.map(({ state }) => state),
      cluster.members.map(() => 'still running'),
    );
    if (memberCount > 1) {
      // The next leader answers only after it has applied the same commands.
      await cluster.processes[cluster.leader]!.kill();
      assert.deepEqual([await client.add(1), (await client.ends())[0]], [rows + 1, 1]);
      assert.equal(cluster.processes.filter(({ ended }) => ended).length, 1);
    }
    assert.doesNotMatch(cluster.processes.map(({ output }) => output).join(), /MEMBERS_DIFFER|out of memory/);
  } finally {
    await place.clear();
  }
}
