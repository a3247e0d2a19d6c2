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
