import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { CoreWorld } from './core-world.ts';
import { endpointsOf } from './log-entry.ts';

const SECOND_NS = 1_000_000_000;
const MINUTE_NS = 60 * SECOND_NS;

function settledWorld(onAction?: (action: ConsensusAction) => void): { world: CoreWorld; reports: string[] } {
  const reports: string[] = [];
  const world = new CoreWorld({
    size: 3,
    random: (id) => id / 3,
    onAction: (_, action) => {
      onAction?.(action);
      if (action.type === 'report') {
        reports.push(action.reason);
      }
    },
  });
  for (const { id } of world.nodes) {
    world.start(id);
  }
  settle(world);
  return { world, reports };
}

function settle(world: CoreWorld): void {
  assert(
    world.runUntil(() => world.isSettled, 5 * MINUTE_NS),
    world.describe(),
  );
}

function requestVote(candidateTermId: number): ConsensusMessage {
  const log = { logLeadershipTermId: candidateTermId - 1, logPosition: 2 ** 40 };
  return { type: 'requestVote', ...log, candidateTermId, candidateMemberId: 2 };
}

/** The announcement of a leader of a term, whose log ends where that of the receiver does. */
function newLeadershipTerm(leadershipTermId: number, logPosition: number): ConsensusMessage {
  return {
    type: 'newLeadershipTerm',
    logLeadershipTermId: 0,
    nextLeadershipTermId: leadershipTermId - 1,
    nextTermBaseLogPosition: logPosition,
    nextLogPosition: logPosition,
    leadershipTermId,
    termBaseLogPosition: logPosition + 64,
    logPosition: logPosition + 64,
    commitPosition: 0,
    leaderRecordingId: 7,
    leaderMemberId: 2,
    logSessionId: 9,
    isStartup: false,
  };
}

describe('a consensus message with an impossible term id', () => {
  for (const termId of [2_000_000, Number.MAX_SAFE_INTEGER]) {
    it(`is ignored: ${termId}`, () => {
      const { world, reports } = settledWorld();
      const { leader } = world;
      for (const node of world.nodes) {
        node.step(requestVote(termId));
        node.step(newLeadershipTerm(termId, 64));
        node.step({ type: 'commitPosition', leadershipTermId: termId, logPosition: 64, leaderMemberId: 2 });
        assert.equal(node.core.isInElection, false);
      }
      assert.equal(world.leader, leader);
      assert(world.disks.every(({ candidateTermId }) => candidateTermId <= 0));
      assert.match(reports.at(-1)!, new RegExp(`commitPosition of term ${termId} refused: the newest known here is 0`));
    });
  }

  it('does not fill the recording log with empty terms, and the cluster continues', () => {
    const { world } = settledWorld();
    world.leader!.offer('a');
    settle(world);
    world.crash(0);
    for (const id of [1, 2]) {
      world.nodes[id]!.step(requestVote(900_000));
      world.nodes[id]!.step(requestVote(900_000));
    }
    settle(world);
    assert(world.leader!.core.leadershipTermId > 900_000);
    world.leader!.offer('b');
    settle(world);
    // The member has missed all those terms, and continues with the log of the others.
    world.start(0);
    settle(world);
    world.leader!.offer('c');
    settle(world);
    for (const { terms, log } of world.disks) {
      assert(terms.length < 1100, `${terms.length} terms`);
      assert.equal(log.length, world.leader!.publication!.log.length);
    }
  });
});

describe('a forged message in the name of another member', () => {
  it('cannot end the cluster before the committed position', () => {
    const { world, reports } = settledWorld();
    for (const entry of ['a', 'b', 'c']) {
      world.leader!.offer(entry);
    }
    settle(world);
    const leadershipTermId = world.leader!.core.leadershipTermId;
    for (const node of world.nodes) {
      node.step({ type: 'terminationPosition', leadershipTermId, logPosition: 64 });
    }
    world.runUntil(() => false, SECOND_NS);
    assert(world.nodes.every(({ core, isTerminated }) => core.terminationPosition === -1 && !isTerminated));
    assert.match(reports.at(-1)!, /termination position refused.*logPosition=64 commitPosition=256/);
  });

  it('cannot make the leader replay the log to another host', () => {
    const endpoints: string[] = [];
    const { world } = settledWorld((action) => {
      if (action.type === 'startCatchupReplay') {
        endpoints.push(action.endpoint);
      }
    });
    const leader = world.leader!;
    const followerMemberId = (leader.id + 1) % 3;
    const { leadershipTermId } = leader.core;
    const catchupEndpoint = 'stranger.example:4711';
    leader.step({ type: 'catchupPosition', leadershipTermId, logPosition: 0, followerMemberId, catchupEndpoint });
    assert.deepEqual(endpoints, [`u${followerMemberId}:4711`]);
  });
});

describe('an introduction without the origin of the cluster', () => {
  /** Claims that member 9 was added, and that the others have moved. */
  const introduce = (world: CoreWorld, receiverMemberId: number) =>
    world.nodes[receiverMemberId]!.step({
      type: 'hello',
      kind: 'NEWS',
      memberId: 9,
      endpoints: endpointsOf(9),
      receiverMemberId,
      leadershipTermId: 0,
      logPosition: 64,
      origin: 4711,
      members: [0, 1, 2, 9].map((id) => `${id},${endpointsOf(id === receiverMemberId ? id : id + 10)}`).join('|'),
      isCommitted: true,
    });
  const peersOfFirst = (world: CoreWorld) =>
    world.nodes[0]!.core.membership.peers.map((peer) => peer.endpoints.consensus);
  const firstAlone = (durationNs: number) => {
    const world = new CoreWorld({ size: 3, random: (id) => id / 3 });
    world.start(0);
    world.runUntil(() => false, durationNs);
    return world;
  };

  it('is ignored by a member that has just started', () => {
    const world = firstAlone(SECOND_NS);
    introduce(world, 0);
    assert.deepEqual(peersOfFirst(world), ['c1', 'c2']);
  });

  it('counts for a member that has long had no leader, until it has one whose log has no list', () => {
    const world = firstAlone(20 * SECOND_NS);
    introduce(world, 0);
    assert.deepEqual(peersOfFirst(world), ['c11', 'c12', 'c19']);
    world.start(1);
    world.start(2);
    settle(world);
    assert.deepEqual(peersOfFirst(world), ['c1', 'c2']);
  });
});
