import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicCounter } from '../../../../src/agrona/mod.ts';
import type { NewLeadershipTerm } from '../../../../src/cluster/consensus/core/messages.ts';
import { MemberCore } from '../../../../src/cluster/consensus/member/member-core.ts';
import { ModuleState } from '../../../../src/cluster/consensus/member/module-state.ts';
import { Roster } from '../../../../src/cluster/consensus/member/roster.ts';
import { findLeader } from '../../../../src/cluster/consensus/start/find-leader.ts';
import type { Entry } from '../../../../src/cluster/files/mod.ts';
import { contextOfThree } from '../fake-member.ts';

describe('a member that looks for the leader to copy from', () => {
  it('ignores replaced leaders, and impossible term ids', () => {
    const context = contextOfThree();
    const roster = new Roster(context, assert.ifError);
    const core = new MemberCore(context, new ModuleState(0, { isClosed: true } as AtomicCounter, undefined), roster);
    const heard = (leadershipTermId: number) => {
      const message = {
        type: 'newLeadershipTerm',
        leadershipTermId,
        nextLeadershipTermId: -1,
        logLeadershipTermId: -1,
        leaderMemberId: 1,
      } as NewLeadershipTerm;
      const poll = () => {
        core.step(message);
        return 1;
      };
      const step = findLeader({
        core,
        context,
        links: { poll: () => 0, send: () => true },
        consensus: { poll },
        roster,
        recordingLog: { findLastTerm: () => ({ leadershipTermId: 5 }) as Entry },
      }).next();
      return step.done === true ? step.value : undefined;
    };
    assert.equal(heard(Number.MAX_SAFE_INTEGER - 1), undefined);
    assert.equal(heard(4), undefined);
    assert.equal(heard(5)?.leadershipTermId, 5);
  });
});
