import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseClusterMembers, parseMemberEndpoints } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { expandMembers, shortenMembers } from '../../../../src/cluster/consensus/core/member-list.ts';
import { Membership } from '../../../../src/cluster/consensus/core/membership.ts';
import { endpointsAt, listOf } from './member-lists.ts';

/** What member 0 of three knows. */
function membershipOf(restoredTermId = -1) {
  const configured = parseClusterMembers(listOf([0, 1, 2], 0).members);
  return new Membership(configured, configured[0]!, restoredTermId);
}

const ids = (members: Iterable<{ id: number }>) => [...members].map(({ id }) => id);
const rolesIn = ({ voters, peers, logReceivers }: Membership) => ({
  voters: ids(voters),
  peers: ids(peers),
  logReceivers: ids(logReceivers),
});
const AT_FIRST = { voters: [0, 1, 2], peers: [1, 2], logReceivers: [1, 2] };
const at = (place: number | string) => parseMemberEndpoints(endpointsAt(place));
const NO_LIST = { leadershipTermId: -1, logPosition: 0, origin: 0, members: '' };

/** Whether the version changes, by which the consensus module knows that it has to connect again. */
function isNews(membership: Membership, change: () => void): boolean {
  const { version } = membership;
  change();
  return membership.version !== version;
}

describe('Membership', () => {
  it('takes its voters from the latest list, and from the one before when the log is truncated', () => {
    const membership = membershipOf();
    assert.deepEqual([rolesIn(membership), membership.isCommitted(0)], [AT_FIRST, true]);
    membership.add(listOf([0, 1, 2, 3], 64), 0);
    membership.add(listOf([0, 1, 2, 3, 4], 128), 0);
    assert(!isNews(membership, () => membership.add(listOf([0, 1, 2, 3, 4], 128), 0)));
    assert.deepEqual([membership.isCommitted(127), membership.isCommitted(128)], [false, true]);
    const votersAfter = (logPosition: number) => {
      membership.truncate(logPosition, 0);
      return ids(membership.voters).join();
    };
    assert.deepEqual([128, 64, 0].map(votersAfter), ['0,1,2,3,4', '0,1,2,3', '0,1,2']);
  });

  it('has the endpoints of its options again when the only list is truncated', () => {
    const membership = membershipOf();
    assert.equal(membership.ownEndpoints, endpointsAt(0));
    membership.add(listOf([0, 1, 2], 64, { 0: 'x', 1: 'y' }), 0);
    assert.deepEqual([membership.ownEndpoints, membership.find(1)!.endpoints], [endpointsAt('x'), at('y')]);
    assert.deepEqual(membership.find(0)!.endpoints, at(0), 'it listens where its options say');
    membership.truncate(0, 0);
    assert.deepEqual([membership.ownEndpoints, membership.find(1)!.endpoints], [endpointsAt(0), at(1)]);
  });

  it('ignores the lists of the cluster from which it was restored, and needs a new one', () => {
    const membership = membershipOf(1);
    assert.equal(membership.needsList, false);
    membership.add(listOf([5, 6], 64), 0);
    assert.deepEqual([rolesIn(membership), membership.needsList], [AT_FIRST, true]);
    membership.add({ ...listOf([0, 1], 128), leadershipTermId: 2 }, 0);
    assert.deepEqual([ids(membership.voters), membership.needsList], [[0, 1], false]);
  });

  it('sends the log to a removed member for as long as that is heard of', () => {
    const membership = membershipOf();
    membership.add(listOf([0, 1], 64), 10);
    const leaving = { ...AT_FIRST, voters: [0, 1] };
    membership.expire(10, undefined);
    assert.deepEqual([rolesIn(membership), membership.findFollower(2)], [leaving, undefined]);
    membership.add(listOf([0], 128), 10);
    membership.meet(2, at(2), NO_LIST, 20);
    membership.meet(7, at(7), NO_LIST, 20);
    membership.expire(11, undefined);
    assert.deepEqual(rolesIn(membership), { voters: [0], peers: [2, 7], logReceivers: [2] });
    membership.expire(21, membership.find(7));
    assert.deepEqual(rolesIn(membership), { voters: [0], peers: [7], logReceivers: [] });
  });

  it('lets a removed member lead only until its removal is committed, and never one that could not read its log', () => {
    const membership = membershipOf();
    membership.isUncertain = true;
    assert.equal(membership.mayLead(0), false);
    membership.onElectionComplete(0);
    assert.equal(membership.mayLead(0), true);
    membership.add(listOf([0, 1, 2], 64), 0);
    membership.add(listOf([1, 2], 128), 0);
    assert.deepEqual([membership.mayLead(64), membership.mayLead(128)], [true, false]);
    membership.add(listOf([1, 2, 3], 192), 0);
    assert.equal(membership.mayLead(128), false);
  });

  it('takes endpoints from the newest list that it hears of, and from its own log after an election', () => {
    const membership = membershipOf();
    membership.add(listOf([0, 1, 2], 64), 0);
    const hear = (logPosition: number, place: string) =>
      isNews(membership, () => membership.meet(2, at(2), listOf([0, 1, 2, 9], logPosition, { 1: place }), 0));
    assert.deepEqual([hear(192, 'new'), hear(192, 'new'), hear(128, 'old')], [true, false, false]);
    assert.deepEqual([membership.find(1)!.endpoints, membership.find(9)], [at('new'), undefined]);
    membership.onElectionComplete(0);
    assert.deepEqual(membership.find(1)!.endpoints, at(1));
    assert(hear(128, 'old'));
  });

  it('keeps the endpoints of its options after an election, if its log has no list', () => {
    const membership = membershipOf();
    assert(!isNews(membership, () => membership.onElectionComplete(0)));
    membership.meet(2, at(2), listOf([0, 1, 2], 64, { 1: 'new' }), 0);
    membership.onElectionComplete(0);
    assert.deepEqual(membership.find(1)!.endpoints, at(1));
  });

  it('has a newcomer as a peer only from its admission to its dismissal, at the endpoints of the invitation', () => {
    const membership = membershipOf();
    membership.meet(3, at('earlier'), NO_LIST, 0);
    const newcomer = membership.invite(3, at(3));
    membership.meet(3, at('earlier'), NO_LIST, 0);
    assert.deepEqual(rolesIn(membership), AT_FIRST);
    membership.admit();
    membership.meet(1, at(1), listOf([0, 1, 2, 3], 64, { 3: 'earlier' }), 0);
    assert.deepEqual(rolesIn(membership), { ...AT_FIRST, peers: [1, 2, 3], logReceivers: [1, 2, 3] });
    assert.deepEqual([membership.findFollower(3), newcomer.endpoints], [newcomer, at(3)]);
    membership.dismiss();
    assert.deepEqual(rolesIn(membership), AT_FIRST);
  });

  it('knows at most 256 members, and still hears those', () => {
    const membership = membershipOf();
    for (let id = 3; id < 300; id++) {
      membership.meet(id, at(id), NO_LIST, 0);
    }
    membership.meet(100, at(100), NO_LIST, 5);
    membership.expire(5, undefined);
    assert.deepEqual([ids(membership.known).length, ids(membership.peers)], [256, [1, 2, 100]]);
  });
});

describe('a list of members', () => {
  it('is stored without the hosts that repeat, and has them again when it is read', () => {
    const members = '0,a:1,a:2,b:3,b:4,b:5|1,b:6,[::1]:7,[::1]:8,a:9,a:10';
    const short = '0,a:1,:2,b:3,:4,:5|1,:6,[::1]:7,:8,a:9,:10';
    assert.deepEqual([shortenMembers(members), expandMembers(short)], [short, members]);
  });
});

describe('a member with the members of its options', () => {
  it('may lead, and has news for the consensus module when it invites another one', () => {
    const membership = membershipOf();
    assert.deepEqual([membership.mayLead(0), membership.isUncertain], [true, false]);
    assert(isNews(membership, () => membership.invite(3, at(3))));
  });

  it('may not lead without a vote in the only list', () => {
    const membership = membershipOf();
    membership.add(listOf([1, 2], 64), 0);
    assert.equal(membership.mayLead(0), false);
  });

  it('forgets after an election what it has heard about a single member', () => {
    const membership = membershipOf();
    membership.meet(1, at(1), listOf([0, 1], 64, { 1: 'moved' }), 0);
    assert.deepEqual(membership.find(1)!.endpoints, at('moved'));
    membership.onElectionComplete(0);
    assert.deepEqual(membership.find(1)!.endpoints, at(1));
  });

  it('takes the endpoints from a list that it had heard of when its log has that, after they were reverted', () => {
    const membership = membershipOf();
    const list = listOf([0, 1], 64, { 1: 'moved' });
    membership.add(list, 0);
    membership.truncate(0, 0);
    membership.add(list, 0);
    assert.deepEqual(membership.find(1)!.endpoints, at('moved'));
  });
});
