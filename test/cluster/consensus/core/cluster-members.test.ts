import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import {
  determineMember,
  encodeClusterMembers,
  encodeIngressEndpoints,
  encodeMemberEndpoints,
  parseClusterMembers,
  parseMemberEndpoints,
} from '../../../../src/cluster/consensus/core/cluster-members.ts';
import {
  isFirstChoice,
  isQuorumCandidate,
  isQuorumLeader,
  isUnanimousCandidate,
  isUnanimousLeader,
  quorumPosition,
  quorumThreshold,
} from '../../../../src/cluster/consensus/core/quorum.ts';

const THREE =
  '0,localhost:20110,localhost:20220,localhost:20330,localhost:0,localhost:8010|' +
  '1,localhost:20111,localhost:20221,localhost:20331,localhost:0,localhost:8011|' +
  '2,localhost:20112,localhost:20222,localhost:20332,localhost:0,localhost:8012';

function membersAt(...positions: number[]): ClusterMember[] {
  return positions.map((position, id) => {
    const member = new ClusterMember(id, parseMemberEndpoints('a,b,c,d,e'));
    member.updateLogPosition(1, position);
    return member;
  });
}

describe('the list of cluster members', () => {
  it('is parsed and formatted as by upstream', () => {
    const members = parseClusterMembers(THREE);
    assert.deepEqual(
      members.map(({ id, endpoints }) => [id, endpoints.ingress, endpoints.catchup, endpoints.archive]),
      [
        [0, 'localhost:20110', 'localhost:0', 'localhost:8010'],
        [1, 'localhost:20111', 'localhost:0', 'localhost:8011'],
        [2, 'localhost:20112', 'localhost:0', 'localhost:8012'],
      ],
    );
    assert.equal(encodeClusterMembers(members), THREE);
    assert.equal(encodeClusterMembers(parseClusterMembers(`${THREE}|`)), THREE);
    assert.equal(encodeIngressEndpoints(members), '0=localhost:20110,1=localhost:20111,2=localhost:20112');
  });

  it('may contain response endpoints, host names and IPv6 addresses', () => {
    const text = '3,node3,[::1]:2,[fe80::1%eth0]:3,c:4,d:5,e:6,f:7';
    const [member] = parseClusterMembers(text);
    assert.deepEqual(
      [member!.endpoints.archiveResponse, member!.endpoints.egressResponse, member!.endpoints.ingress],
      ['e:6', 'f:7', 'node3'],
    );
    assert.equal(encodeClusterMembers([member!]), text);
  });

  it('is refused with an error that shows the invalid part', () => {
    const faults: [string, RegExp][] = [
      ['', /lists no member/],
      ['x,a:1,b:1,c:1,d:1,e:1', /member id 'x' must be a number/],
      ['-1,a:1,b:1,c:1,d:1,e:1', /member id '-1' must be a number/],
      ['0,a:1,b:1,c:1,d:1', /'0,a:1,b:1,c:1,d:1' has no archive endpoint/],
      ['0,a:1,,c:1,d:1,e:1', /the consensus endpoint '' .* is invalid/],
      ['0,a:1,b:1,c:1,d:1,e:1,f:1,g:1,h:1', /has 8 endpoints/],
      ['0,a:0,b:65535,c:65536,d:1,e:1', /port '65536' of the log endpoint 'c:65536' .* must be from 0 to 65535/],
      ['0,a:1,b:x,c:1,d:1,e:1', /port 'x' of the consensus endpoint 'b:x'/],
      ['0,a:1,b:1,::1:9003,d:1,e:1', /the IPv6 log endpoint '::1:9003' in .* needs brackets: \[::1\]:9003/],
      ['0,a:1,b:1,c:1,d:1,e:1|0,a:2,b:2,c:2,d:2,e:2', /member id 0 is listed twice/],
      ['0,a:1,b:1,c:1,d:1,e:1||1,a:2,b:2,c:2,d:2,e:2', /member id '' must be a number/],
      ['0,a:1 ,b:1,c:1,d:1,e:1', /the ingress endpoint 'a:1 ' .* is invalid/],
    ];
    for (const [text, message] of faults) {
      assert.throws(() => parseClusterMembers(text), { code: 'INVALID_CLUSTER_MEMBERS', message }, text);
    }
  });

  it('contains this member, by its id or its endpoints', () => {
    const members = parseClusterMembers(THREE);
    const own = encodeMemberEndpoints(members[1]!.endpoints);
    assert.equal(determineMember(members, 1, ''), members[1]);
    assert.equal(determineMember(members, 1, own), members[1]);
    assert.throws(() => determineMember(members, 7, ''), { message: /clusterMemberId 7 is not listed/ });
    assert.throws(() => determineMember(members, 0, own), { message: /memberEndpoints '.*20111.*' are not '.*20110/ });
    for (const endpoint of own.split(',')) {
      assert.throws(() => determineMember(members, 1, own.replace(endpoint, 'other:1')), /memberEndpoints/, endpoint);
    }
  });
});

describe('the quorum', () => {
  const plain = (member: ClusterMember) => member.logPosition;

  it('is more than half of the members', () => {
    assert.deepEqual([1, 2, 3, 4, 5, 7].map(quorumThreshold), [1, 2, 2, 3, 3, 4]);
  });

  it('has the greatest position that more than half of the members have reached', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(1_000), { minLength: 1, maxLength: 9 }), (positions) => {
        const members = membersAt(...positions);
        const threshold = quorumThreshold(members.length);
        const expected = positions.toSorted((a, b) => b - a)[threshold - 1];
        assert.equal(quorumPosition(members, new Array<number>(threshold).fill(9), plain), expected);
      }),
    );
  });

  it('elects only a candidate with the longest log of the newest term', () => {
    const members = membersAt(30, 20, 20);
    assert.ok(isUnanimousCandidate(members, members[0]!, -1));
    assert.ok(!isUnanimousCandidate(members, members[1]!, -1));
    assert.ok(isQuorumCandidate(members, members[1]!));
    members[2]!.updateLogPosition(2, 0);
    assert.ok(isUnanimousCandidate(members, members[2]!, -1));
    assert.ok(!isUnanimousCandidate(members, members[0]!, -1));
    members[1]!.reset();
    assert.ok(!isUnanimousCandidate(members, members[2]!, -1), 'one is not heard of');
    assert.ok(isUnanimousCandidate(members, members[2]!, 1), 'and is known to have left');
  });

  it('elects with all votes, or with a majority and no vote against', () => {
    const members = membersAt(0, 0, 0);
    const answer = (id: number, vote: boolean | undefined) =>
      Object.assign(members[id]!, { candidateTermId: vote === undefined ? -1 : 5, vote });
    answer(0, true);
    answer(1, true);
    assert.ok(!isUnanimousLeader(members, 5));
    assert.ok(isQuorumLeader(members, 5));
    assert.ok(!isQuorumLeader(members, 6));
    answer(2, false);
    assert.ok(!isQuorumLeader(members, 5));
    answer(2, true);
    assert.ok(isUnanimousLeader(members, 5));
    members[2]!.reset();
    assert.ok(isUnanimousLeader(members, 5), 'a member that was not heard is not waited for');
    members[1]!.reset();
    assert.ok(!isUnanimousLeader(members, 5), 'one vote is no quorum');
  });

  it('prefers the longest log, and then the lowest id', () => {
    const members = membersAt(20, 30, 30);
    const choices = () =>
      members
        .filter((member) => member.isHeard && isFirstChoice(members, member, member.logTermId, member.logPosition))
        .map(({ id }) => id);
    assert.deepEqual(choices(), [1]);
    members[1]!.reset();
    assert.deepEqual(choices(), [2]);
  });
});

describe('a member in a list', () => {
  it('has an id that fits into 31 bits, and a valid port also without a host', () => {
    assert.equal(parseClusterMembers('2147483647,i,c,l,u,a')[0]!.id, 2 ** 31 - 1);
    assert.throws(() => parseClusterMembers('2147483648,i,c,l,u,a'), /must be a number from 0 to 2147483647/);
    assert.throws(() => parseClusterMembers('0,:x,c,l,u,a'), /port 'x' of the ingress endpoint/);
  });
});
