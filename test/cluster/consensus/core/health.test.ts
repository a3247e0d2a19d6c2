import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import { Health } from '../../../../src/cluster/consensus/core/health.ts';
import { ConsensusModuleState, parseMemberEndpoints } from '../../../../src/cluster/protocol/mod.ts';

/** The ailment of an idle leader ten seconds after a snapshot began, which the other members took at once. */
function ailmentAfterSnapshotOf(durationMs: number) {
  const members = [0, 1, 2].map((id) => new ClusterMember(id, parseMemberEndpoints('a,b,c,d,e')));
  const positions = { commitPosition: 64, publicationPosition: 64, recordedPosition: 64 };
  const state = {
    ...positions,
    members,
    thisMember: members[0]!,
    isLeader: true,
    syncNs: 0,
    logPositionOf: () => 64,
    moduleState: 0 as ConsensusModuleState,
  };
  const health = new Health(state, 1e9);
  const healthy = health.report;
  for (let ms = 0; ms < 10_000; ms += 10) {
    state.moduleState = ms < durationMs ? ConsensusModuleState.SNAPSHOT : ConsensusModuleState.ACTIVE;
    health.reports.add({ ...healthy, memberId: 1 });
    health.reports.add({ ...healthy, memberId: 2 });
    health.onCheck(
      { type: 'healthCheck', elapsedNs: 1e7, servicePosition: 64, isServiceUnavailable: false, canVote: true },
      -1,
      false,
    );
  }
  return health.ailment;
}

describe('A service without further entries', () => {
  it('is healthy after its snapshot', () => assert.equal(ailmentAfterSnapshotOf(100), undefined));
  it('is stuck if its snapshot does not end', () => assert.equal(ailmentAfterSnapshotOf(Infinity), 'stuck service'));
});
