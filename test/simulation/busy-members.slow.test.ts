import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CounterService } from '../../samples/counter/counter-service.ts';
import { SimulatedCluster, type SimulatedMember, SimulatedWorld } from '../../src/simulation/mod.ts';

const SECOND_NS = 1_000_000_000;

/** Three members with the timeouts of a local network: a silent leader is replaced after a second. */
function launch(seed: number) {
  const world = new SimulatedWorld({ seed, links: { loss: 0.05 } });
  const reports: string[] = [];
  const cluster = SimulatedCluster.launch(world, {
    newService: () => new CounterService(),
    variables: { AERON_TIMEOUTS: 'local-network' },
    onError: (id, component, error) => reports.push(`member ${id}, ${component}: ${error}`),
  });
  assert.ok(world.runUntil(() => cluster.leader !== undefined, 30 * SECOND_NS));
  world.run(2 * SECOND_NS);
  reports.splice(0);
  return { world, cluster, reports, leader: cluster.leader! };
}

describe('a simulated cluster whose services compute for 20 s', () => {
  const cases: Record<string, (member: SimulatedMember, leader: SimulatedMember) => boolean> = {
    'the followers': (member, leader) => member !== leader,
    'all members': () => true,
  };
  for (const [who, isBusy] of Object.entries(cases)) {
    it(`keeps its leader while these are busy: ${who}`, () => {
      const { world, cluster, reports, leader } = launch(5);
      const termId = leader.leadershipTermId;
      for (const member of cluster.members) {
        if (isBusy(member, leader)) {
          // One of them is ready before the others, and has to wait for them.
          member.beBusy((member.id === 1 ? 15 : 20) * SECOND_NS);
        }
      }
      world.run(25 * SECOND_NS);
      assert.deepEqual(reports, []);
      assert.ok(leader.isLeader);
      assert.equal(leader.leadershipTermId, termId);
    });
  }

  it('elects another leader within seconds when only the leader computes', () => {
    const { world, cluster, leader } = launch(6);
    leader.beBusy(20 * SECOND_NS);
    const successor = cluster.members.find((member) => member !== leader)!;
    const termId = leader.leadershipTermId;
    let replacedNs = 0;
    const startNs = world.now;
    const watch = () => {
      replacedNs ||= successor.leadershipTermId === termId ? 0 : world.now - startNs;
      world.after(SECOND_NS / 10, watch);
    };
    watch();
    world.run(20 * SECOND_NS);
    assert.ok(replacedNs > 2 * SECOND_NS && replacedNs < 5 * SECOND_NS, `replaced after ${replacedNs} ns`);
  });
});
