import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { CoreWorld, type CoreWorldOptions } from './core-world.ts';
import { append, canvass, END, LoneMember } from './lone-member.ts';

const SECOND_NS = 1_000_000_000;
const MINUTE_NS = 60 * SECOND_NS;

/** Three members, of which the first with the lowest number asks for votes first. */
function startedWorld(random: readonly number[], delay?: CoreWorldOptions['delay'], staticId = -1): CoreWorld {
  const world = new CoreWorld({ size: 3, random: (id) => random[id]!, ...(delay !== undefined && { delay }) });
  world.staticIds.add(staticId);
  for (const { id } of world.nodes) {
    world.start(id);
  }
  return world;
}

function reach(world: CoreWorld, id: number, state: ElectionState): void {
  const isReached = world.runUntil(() => world.nodes[id]!.core.electionState === state, 20 * SECOND_NS);
  assert.ok(isReached, world.describe());
}

function settle(world: CoreWorld): void {
  assert.ok(
    world.runUntil(() => world.isSettled, MINUTE_NS),
    world.describe(),
  );
}

describe("A member that behaves as upstream's in an election", () => {
  for (const isOlderLeaderBack of [true, false]) {
    it(`may follow an older leader after its vote: the candidate notices that ${isOlderLeaderBack ? 'and gives up' : 'alone'}`, () => {
      const world = startedWorld([0, 0, 0.9]);
      world.rules.isStrict = false;
      settle(world);
      world.cut(0, 1);
      world.pause(0);
      reach(world, 2, ElectionState.FOLLOWER_BALLOT);
      world.pause(1);
      // A member that has lost its files does what upstream's does in any case: it does not remember its vote.
      world.crash(2);
      world.disks[2]!.candidateTermId = -1;
      world.start(2);
      world.continue(0);
      reach(world, 2, ElectionState.CLOSED);
      world.nodes[0]!.offer('committed');
      assert.ok(
        world.runUntil(() => world.nodes[2]!.applied.some(({ id }) => id === 'committed'), SECOND_NS),
        world.describe(),
      );

      world.continue(1);
      reach(world, 1, ElectionState.LEADER_LOG_REPLICATION);
      if (!isOlderLeaderBack) {
        world.crash(0);
      }
      world.heal();
      settle(world);

      assert.ok(
        world.leader!.disk.log.some(({ id }) => id === 'committed'),
        world.describe(),
      );
    });
  }

  it('may ignore requests for votes while it becomes leader: in the end, the others follow it', () => {
    let isIgnoring = false;
    const world = startedWorld([0, 0.5, 0.8], ({ type }) => (isIgnoring && type === 'requestVote' ? undefined : 1), 0);
    reach(world, 0, ElectionState.LEADER_LOG_REPLICATION);
    world.cut(0, 1);
    world.cut(0, 2);
    reach(world, 1, ElectionState.CANDIDATE_BALLOT);
    reach(world, 2, ElectionState.FOLLOWER_BALLOT);
    world.crash(1);
    isIgnoring = true;
    world.heal();

    settle(world);

    assert.equal(world.leader!.id, 0);
  });

  it('gets a commit position after each replicated term, and no other before it has the whole log', () => {
    const told: number[] = [];
    const world = new CoreWorld({
      size: 3,
      times: { startupCanvassTimeoutNs: SECOND_NS },
      onAction: (_, action) => {
        if (action.type === 'send' && action.to === 2 && action.message.type === 'commitPosition') {
          told.push(action.message.logPosition);
        }
      },
    });
    world.start(0);
    world.start(1);
    settle(world);
    world.crash(1);
    world.leader!.offer('only here');
    assert.ok(world.runUntil(() => world.disks[0]!.log.length === 2, SECOND_NS));
    world.crash(0);

    // Member 2 has the first entry. What it does is told here.
    world.rules.isStrict = false;
    world.start(0);
    const { core } = world.nodes[0]!;
    const tell = (message: ConsensusMessage) => world.nodes[0]!.step(message);
    const log = { logLeadershipTermId: 0, logPosition: 64 };
    tell({ type: 'canvassPosition', ...log, leadershipTermId: 0, followerMemberId: 2 });
    reach(world, 0, ElectionState.CANDIDATE_BALLOT);
    tell({ type: 'vote', ...log, candidateTermId: 1, candidateMemberId: 0, followerMemberId: 2, vote: true });
    reach(world, 0, ElectionState.LEADER_LOG_REPLICATION);
    const append = {
      type: 'appendPosition',
      leadershipTermId: 1,
      followerMemberId: 2,
      isCatchup: false,
      isStatic: true,
    } as const;
    tell({ ...append, logPosition: 64 });
    world.runUntil(() => false, SECOND_NS);
    assert.equal(core.electionState, ElectionState.LEADER_LOG_REPLICATION);
    assert.deepEqual([...new Set(told)].sort(), [0, 64]);

    tell({ ...append, logPosition: 128 });
    reach(world, 0, ElectionState.LEADER_READY);
    assert.equal(told.at(-1), 128);
  });
});

describe('a new leader beside a Java member that catches up, and so names the previous term', () => {
  const catchup = append(2, END + 96, { leadershipTermId: 0, isCatchup: true, isStatic: true });

  /** The member starts over each second, and drops the first entry of the term. */
  function stateAfterAMinute(positionOfOther: number): string {
    const leader = LoneMember.in('LEADING');
    leader.tick.appendPosition = END + 96;
    for (let second = 0; second < 60 && leader.state === 'CLOSED'; second++) {
      leader.step(canvass(2)).run(1000, catchup, append(1, positionOfOther));
    }
    return leader.state;
  }

  it('steps down if it cannot commit its first entry without that member', () => {
    assert.notEqual(stateAfterAMinute(END), 'CLOSED');
  });

  it('stays if another member has that entry', () => {
    assert.equal(stateAfterAMinute(END + 96), 'CLOSED');
  });
});
