import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ChangeRequests } from '../../../src/cluster/consensus/member/change-requests.ts';
import type { MemberView } from '../../../src/cluster/consensus/member/member-view.ts';
import type { Change } from '../../../src/cluster/consensus/mod.ts';

describe('The requests for changes that a leader gets', () => {
  function leader() {
    const made: unknown[] = [];
    const view = { isLeader: true, isInElection: false, nowNs: 0, changeProgress: '' } as MemberView;
    const requests = new ChangeRequests(view, (event) => made.push(event));
    const complete = (id: number, change: Change, status: 'DONE' | 'REFUSED' | 'NOT_LEADER' = 'DONE') => {
      assert.equal(requests.ask(BigInt(id), change).status, 'UNDER_WAY');
      requests.poll();
      requests.onEnded({ type: 'changeEnded', status, text: `of ${id}` });
    };
    return { made, requests, complete };
  }
  const [removal, handOver] = [
    { type: 'removeMember', memberId: 1 },
    { type: 'handOver', memberId: -1 },
  ] as const;

  it('are answered, and not made again, when others have ended before they are repeated', () => {
    const { made, requests, complete } = leader();
    complete(1, removal);
    complete(2, handOver, 'REFUSED');
    complete(3, handOver);
    complete(4, removal, 'NOT_LEADER');
    assert.equal(requests.ask(5n, removal).status, 'UNDER_WAY');
    assert.deepEqual(requests.ask(1n, removal), { status: 'DONE', text: 'of 1' });
    assert.deepEqual(requests.ask(2n, handOver), { status: 'REFUSED', text: 'of 2' });
    assert.deepEqual(requests.ask(3n, handOver), { status: 'DONE', text: 'of 3' });
    assert.equal(made.length, 4);
  });

  it('begin again after NOT_LEADER, and after 64 later ones', () => {
    const { requests, complete } = leader();
    complete(0, removal, 'NOT_LEADER');
    for (let id = 0; id <= 64; id++) {
      complete(id, removal);
    }
    assert.deepEqual([requests.ask(1n, removal).status, requests.ask(0n, removal).status], ['DONE', 'UNDER_WAY']);
  });
});
