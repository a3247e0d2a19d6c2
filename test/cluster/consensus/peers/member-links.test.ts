import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MemberLinks } from '../../../../src/cluster/consensus/peers/member-links.ts';
import { contextOfThree } from '../fake-member.ts';

describe('the consensus publications to the other members', () => {
  it('report a message that cannot be sent instead of throwing, so that the others get theirs', () => {
    const closed = new Error('publication to another member is closed');
    const reports: unknown[] = [];
    const links = new MemberLinks(
      {
        asyncAddExclusivePublication: () => 1,
        getExclusivePublication: () => undefined,
        asyncRemovePublication: () => {},
      },
      {
        send: () => {
          throw closed;
        },
      },
      contextOfThree(),
      (error) => reports.push(error),
    );
    assert.equal(links.send(1, { type: 'stopCatchup', leadershipTermId: 1, followerMemberId: 1 }), false);
    assert.deepEqual(reports, [closed]);
  });
});
