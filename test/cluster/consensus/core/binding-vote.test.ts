import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { CoreWorld } from './core-world.ts';

const MINUTE_NS = 60_000_000_000;

describe('Voters whose challenges of an older leader are lost', () => {
  for (const size of [3, 5]) {
    it(`commit nothing that the winner of their ballot would truncate, with ${size} members`, () => {
      let lost: readonly string[] = [];
      const world = new CoreWorld({
        size,
        random: (id) => id / size,
        delay: ({ type }) => (lost.includes(type) ? undefined : 1),
      });
      const until = (condition: () => boolean) =>
        assert.ok(world.runUntil(condition, MINUTE_NS), `${condition}\n${world.describe()}`);
      const has = (entries: readonly { readonly id: string }[]) => entries.some(({ id }) => id === 'entry');
      for (const { id } of world.nodes) {
        world.start(id);
      }
      until(() => world.isSettled);
      const voters = world.nodes.slice(2);

      // Leader 0 stalls. Member 1 wins the next term, and is cut off before it announces that.
      world.part((id) => id === 0);
      world.pause(0);
      until(() => world.nodes[1]!.core.electionState === ElectionState.LEADER_LOG_REPLICATION);
      world.heal();
      world.part((id) => id === 1);

      // The old leader is back, and hears everything from the voters except their requests for votes.
      lost = ['requestVote'];
      world.continue(0);
      world.runUntil(() => voters.every(({ core }) => !core.isInElection), MINUTE_NS);

      // If it still leads, it gets an entry, and crashes before it can tell anyone whether that is committed.
      lost = ['requestVote', 'commitPosition'];
      world.nodes[0]!.offer('entry');
      world.runUntil(() => has(world.committed), MINUTE_NS / 60);
      world.crash(0);

      // The voters hear the winner, which does not learn where their logs end.
      lost = ['requestVote', 'canvassPosition'];
      world.heal();
      world.runUntil(() => voters.every(({ disk }) => !has(disk.log)), MINUTE_NS);
      const isKept = voters.some(({ disk }) => has(disk.log));
      assert.ok(isKept || !has(world.committed), `a committed entry is lost\n${world.describe()}`);

      lost = [];
      until(() => world.isSettled);
      world.start(0);
      until(() => world.isSettled);
      assert.deepEqual(world.leader!.disk.log, world.committed);
    });
  }
});
