import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import { Health } from '../../../../src/cluster/consensus/core/health.ts';
import { ConsensusModuleState, parseMemberEndpoints } from '../../../../src/cluster/protocol/mod.ts';

const CHECK = {
  type: 'healthCheck',
  elapsedNs: 1e7,
  servicePosition: 64,
  isServiceUnavailable: false,
  canVote: true,
} as const;

function idleMember(isLeader: boolean, syncNs = 0) {
  const members = [0, 1, 2].map((id) => new ClusterMember(id, parseMemberEndpoints('a,b,c,d,e')));
  const positions = { commitPosition: 64, publicationPosition: 64, recordedPosition: 64 };
  const state = {
    ...positions,
    members,
    thisMember: members[0]!,
    isLeader,
    syncNs,
    logPositionOf: () => 64,
    moduleState: 0 as ConsensusModuleState,
  };
  return { state, health: new Health(state, 1e9) };
}

/** The ailment of an idle leader ten seconds after a snapshot began, which the other members took at once. */
function ailmentAfterSnapshotOf(durationMs: number) {
  const { state, health } = idleMember(true);
  const healthy = health.report;
  for (let ms = 0; ms < 10_000; ms += 10) {
    state.moduleState = ms < durationMs ? ConsensusModuleState.SNAPSHOT : ConsensusModuleState.ACTIVE;
    health.reports.add({ ...healthy, memberId: 1 });
    health.reports.add({ ...healthy, memberId: 2 });
    health.onCheck(CHECK, -1, false);
  }
  return health.ailment;
}

/** The whole seconds until a follower suspects leader 1, which has fallen silent. */
function secondsUntilSuspicion(syncNs: number) {
  const { health } = idleMember(false, syncNs);
  const healthy = health.report;
  health.reports.add({ ...healthy, memberId: 1 });
  let ms = 0;
  for (; ms < 60_000 && health.report.suspectId !== 1; ms += 10) {
    health.reports.add({ ...healthy, memberId: 2 });
    health.onCheck(CHECK, 1, false);
  }
  return Math.floor(ms / 1000);
}

describe('A follower', () => {
  it('allows a silent leader ten syncs like that of its own vote, of at most a second each', () => {
    assert.deepEqual([0, 5e8, 1e9, 5e9].map(secondsUntilSuspicion), [2, 7, 12, 12]);
  });
});

describe('A service without further entries', () => {
  it('is healthy after its snapshot', () => assert.equal(ailmentAfterSnapshotOf(100), undefined));
  it('is stuck if its snapshot does not end', () => assert.equal(ailmentAfterSnapshotOf(Infinity), 'stuck service'));
});

describe('A follower of a leader that stands still', () => {
  /** Returns the whole seconds until its complaint, after which that leader steps down. */
  function untilComplaint({ health, state }: ReturnType<typeof idleMember>, check = {}, onCheck = () => {}) {
    const leader = { ...health.report, memberId: 1, servedPosition: 1e6, logPosition: 2e6 };
    const pass = (report: typeof leader) => {
      health.reports.add(report);
      health.onCheck({ ...CHECK, servicePosition: state.commitPosition, ...check }, 1, false);
    };
    const idle = { ...leader, servedPosition: -1 };
    // The last complaint is forgotten.
    while (health.report.suspectId === 1) {
      pass(idle);
    }
    let ms = 0;
    for (; ms < 100_000 && health.report.suspectId !== 1; ms += 10) {
      onCheck();
      pass(leader);
    }
    return Math.floor(ms / 1000);
  }

  it('waits twice as long after each change of leader that has not helped, until one has', () => {
    const member = idleMember(false);
    assert.deepEqual(
      Array.from({ length: 6 }, () => untilComplaint(member)),
      [3, 6, 12, 24, 48, 48],
    );
    for (let ms = 0; ms < 9000; ms += 10) {
      member.health.reports.add({ ...member.health.report, memberId: 1, servedPosition: 64 });
      member.health.onCheck(CHECK, 1, false);
    }
    assert.equal(untilComplaint(member), 3);
  });

  it('complains if each step takes just under the limit, but not if it takes under half of that', () => {
    const complains = (stepMs: number) => {
      const { health } = idleMember(false);
      for (let ms = 0; ms < 60_000 && health.report.suspectId !== 1; ms += 10) {
        const servedPosition = 1e6 + 32 * Math.floor(ms / stepMs);
        health.reports.add({ ...health.report, memberId: 1, servedPosition, logPosition: 2e6 });
        health.onCheck(CHECK, 1, false);
      }
      return health.report.suspectId === 1;
    };
    assert.deepEqual([1400, 2000, 2900].map(complains), [false, true, true]);
  });

  it('does not complain while its own disk has work, or while it catches up', () => {
    assert.equal(untilComplaint(idleMember(false), { receivedPosition: 128 }), 100);
    const member = idleMember(false);
    assert.equal(
      untilComplaint(member, {}, () => void (member.state.recordedPosition += 32)),
      100,
    );
  });
});
