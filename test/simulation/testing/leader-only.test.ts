import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, ClusterRole } from '../../../src/mod.ts';
import { simulate, testCluster } from '../../../src/simulation/mod.ts';
import { Tally } from './tally.ts';

const NOTE = AtomicBuffer.ofString('note');

class OffersOnLeader extends Tally {
  onSessionOpen(): void {
    if (this.cluster.role === ClusterRole.LEADER) {
      this.cluster.offer(NOTE);
    }
  }
}

class SchedulesOnLeader extends Tally {
  #isLeader = false;

  onRoleChange(role: ClusterRole): void {
    this.#isLeader = role === ClusterRole.LEADER;
  }

  onNewLeadershipTermEvent(): void {
    if (this.#isLeader) {
      this.cluster.scheduleTimer(7n, 2n ** 60n);
    }
  }
}

class OffersEverywhere extends Tally {
  role: ClusterRole | undefined;

  onSessionOpen(): void {
    this.role = this.cluster.role;
    this.cluster.offer(NOTE);
    this.cluster.scheduleTimer(7n, 2n ** 60n);
  }
}

async function addOnce(service: new () => Tally, members: number): Promise<string> {
  await using cluster = await testCluster(service, { members });
  return (await cluster.request('add 1')).text;
}

const advice = (what: string): object => ({
  code: 'INVARIANT_BROKEN',
  message: new RegExp(`\\(leader\\) ${what}.*\n.*follower\\)? does not\n.*on every member, whatever its role`),
});

describe('a service that makes requests only on the leader', () => {
  for (const members of [1, 3]) {
    it(`fails testCluster with ${members} members and no failover, until all members make them`, async () => {
      await assert.rejects(addOnce(OffersOnLeader, members), advice("offers to the cluster 'note'"));
      await assert.rejects(addOnce(SchedulesOnLeader, members), advice('schedules timer 7'));
      assert.equal(await addOnce(OffersEverywhere, members), 'total 1');
    });
  }

  it('fails simulate without faults', async () => {
    await assert.rejects(
      simulate(OffersOnLeader, { seeds: 1, clients: 1, steps: 1, faults: [], workload: (client) => client.send('x') }),
      advice("offers to the cluster 'note'"),
    );
  });
});
