import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findingsOf } from '../../src/console/findings.ts';
import { clustersOf, durationText, membersText, servicesOf } from '../../src/console/view/mod.ts';
import type { MemberView } from '../../src/observe/mod.ts';
import { member, NOW_MS, observation, reporting } from './observations.ts';

const viewOf = (...members: MemberView[]) => ({
  timeMs: NOW_MS,
  machines: [{ observation: observation({ members }) }],
});
const follower = member(0, { services: reporting({ version: 2, handlers: [] }) });
const leader = member(1, { role: 'LEADER', services: reporting() });

describe('a service in the console', () => {
  it('has the numbers of the leader, without the runs of timers, and the versions of all members', () => {
    const [service] = servicesOf(viewOf(follower, leader, member(2, { services: reporting() })));
    assert.deepEqual([service!.callsPerSecond, service!.rejectionsPerSecond, service!.slowest?.name], [30, 2, 'hold']);
    assert.deepEqual(service!.versions, [1, 2]);
    assert.equal(membersText(service!), '3 of 3 members');
  });

  it('tells members that do not run from those that are not in sight', () => {
    const dead = member(2, { isAlive: false, services: reporting() });
    assert.equal(membersText(servicesOf(viewOf(follower, leader, dead))[0]!), '2 of 3 members');
    assert.equal(membersText(servicesOf(viewOf(follower))[0]!), '1 of 3 members visible');
    assert.equal(servicesOf(viewOf(dead))[0]!.callsPerSecond, 0);
  });

  it('shows times with up to three digits', () => {
    assert.deepEqual([250, 9_960, 999_700, 3.1e9].map(durationText), ['0.3 µs', '10 µs', '1.0 ms', '3.1 s']);
  });
});

describe('a standby in the console', () => {
  const standby = (isFollowing: boolean) =>
    member(-1, { clusterId: 7, directory: '/far/cluster', role: undefined, standby: { isFollowing } });

  it('is no member, and is reported only when it does not follow', () => {
    const view = viewOf(leader, standby(true));
    assert.deepEqual(
      clustersOf(view).map(({ members }) => members.length),
      [1],
    );
    assert.deepEqual(findingsOf(view.machines), []);
    assert.deepEqual(
      findingsOf(viewOf(leader, standby(false)).machines).map(({ text }) => text),
      ['The standby in /far/cluster follows no member.'],
    );
  });
});
