import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import type { Node } from './core-node.ts';
import { CoreWorld } from './core-world.ts';
import { append, canvass, END, LoneMember } from './lone-member.ts';

const SECOND_NS = 1_000_000_000;

describe('a leader that hears no other member', () => {
  /** Returns whether the leader steps down within the heartbeat timeout. `prepare` is called before the others are lost. */
  function stepsDown(prepare: (leader: Node) => void): boolean {
    const world = new CoreWorld({ size: 3 });
    for (const { id } of world.nodes) {
      world.start(id);
    }
    assert.ok(
      world.runUntil(() => world.isSettled, 100 * SECOND_NS),
      world.describe(),
    );
    const leader = world.leader!;
    prepare(leader);
    for (const { id } of world.nodes.filter((node) => node !== leader)) {
      world.crash(id);
    }
    return world.runUntil(() => leader.core.isInElection, 11 * SECOND_NS);
  }

  it('steps down while the cluster is suspended', () => {
    assert.ok(
      stepsDown((leader) => {
        leader.tick.moduleState = ConsensusModuleState.SUSPENDED;
      }),
    );
  });

  it('steps down while it waits for a snapshot that the others do not take', () => {
    assert.ok(
      stepsDown((leader) => {
        leader.offer('take a snapshot');
        leader.tick.moduleState = ConsensusModuleState.SNAPSHOT;
      }),
    );
  });

  it('does not step down while all members take a snapshot', () => {
    const isDown = stepsDown((leader) => {
      leader.tick.moduleState = ConsensusModuleState.SNAPSHOT;
    });
    assert.ok(!isDown);
  });
});

describe('a winner whose log reaches nobody', () => {
  it('steps down, although a member enters its term again and again', () => {
    const winner = LoneMember.in('LEADER_READY').step(canvass(2, { logLeadershipTermId: 1 }));
    for (let attempts = 0; winner.state === 'LEADER_READY'; attempts++) {
      assert.ok(attempts < 5, 'it takes each attempt for progress');
      winner.step(canvass(1, { logLeadershipTermId: 1 }), append(1, END, { isReplaying: true })).run(6000);
    }
    assert.match(winner.did(/^report/).join(), /no quorum has joined the log/);
  });
});
