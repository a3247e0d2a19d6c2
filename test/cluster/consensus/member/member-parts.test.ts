import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MILLISECOND_NS, type Procedure, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../../../src/archive/client/mod.ts';
import { ClusterTimeUnit } from '../../../../src/cluster/codecs/mod.ts';
import type { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { AgreedClock } from '../../../../src/cluster/consensus/member/agreed-clock.ts';
import { ChangeRequests } from '../../../../src/cluster/consensus/member/change-requests.ts';
import { NanosecondClusterClock, nsUntil } from '../../../../src/cluster/consensus/member/cluster-clock.ts';
import { DiskRoom, Room } from '../../../../src/cluster/consensus/member/disk-room.ts';
import { MemberFailures } from '../../../../src/cluster/consensus/member/failures.ts';
import { Farewell } from '../../../../src/cluster/consensus/member/farewell.ts';
import { MemberCore } from '../../../../src/cluster/consensus/member/member-core.ts';
import { Roster } from '../../../../src/cluster/consensus/member/roster.ts';
import { LateServices } from '../../../../src/cluster/consensus/services/late-services.ts';
import { ClusterRole, ConsensusModuleState, readNotedMembers } from '../../../../src/cluster/protocol/mod.ts';
import { PlatformError } from '../../../../src/platform/mod.ts';
import { fakeBase, ONE_MEMBER, THREE_MEMBERS, throwing } from '../fake-parts.ts';

describe('the space on the disk of a member', () => {
  function setUp(purgeLog: boolean) {
    const { calls, context, files, report } = fakeBase({
      purgeLog,
      lowStorageSpaceThreshold: 100,
      purgeStorageSpaceThreshold: 800,
    });
    const disk = new DiskRoom(context, report);
    const look = (free?: number) => {
      files.usableSpace = free === undefined ? throwing(new Error('broken')) : () => free;
      return [disk.look(), disk.room, disk.earlySnapshotLength];
    };
    return { calls, look };
  }

  it('has stages at twice, once and half the threshold, which are reported once until there is plenty again', () => {
    const { calls, look } = setUp(true);
    for (const [free, room, earlyLength, ...reports] of [
      [1600, Room.PLENTY, 0],
      [1599, Room.LOW, 0, /less than 1600 bytes left; with half/],
      [800, Room.LOW, 0],
      [799, Room.SHORT, 100, /less than 800 bytes left, so/],
      [800, Room.LOW, 0],
      [400, Room.SHORT, 100],
      [399, Room.SCARCE, 100, /less than 400 bytes .* stops replays/],
      [101, Room.SCARCE, 100],
      [100, Room.NONE, 100, /no space for new work/],
      [99, Room.NONE, 100],
      [101, Room.SCARCE, 100],
      [100, Room.NONE, 100, /no space for new work/],
      [1600, Room.PLENTY, 0],
      [1599, Room.LOW, 0, /little space/],
    ] as const) {
      assert.deepEqual(look(free), [room !== Room.NONE, room, earlyLength], `${free} bytes`);
      calls.expect(...reports);
    }
  });

  it('is plenty or none without purgeLog, and stays as it was when it cannot be read', () => {
    const { look } = setUp(false);
    assert.deepEqual(
      [look(101), look(), look(100), look()],
      [
        [true, Room.PLENTY, 0],
        [true, Room.PLENTY, 0],
        [false, Room.NONE, 0],
        [false, Room.NONE, 0],
      ],
    );
  });
});

describe('a change that an operator asks for', () => {
  function setUp() {
    const base = fakeBase();
    return { ...base, changes: new ChangeRequests(base.view as never, base.step) };
  }
  const removal = { type: 'removeMember', memberId: 2 } as const;
  const done = { type: 'changeEnded', status: 'DONE', text: 'removed' } as const;

  it('is refused by a member that does not lead, with the reason', () => {
    const { changes, view } = setUp();
    view.isInElection = true;
    assert.deepEqual(changes.ask(1n, removal), {
      status: 'NOT_LEADER',
      text: 'member 0 does not lead: it is in an election',
    });
    Object.assign(view, { isInElection: false, isLeader: false, leaderMemberId: 1 });
    assert.deepEqual(changes.ask(1n, removal), { status: 'NOT_LEADER', text: 'member 0 does not lead: member 1 does' });
  });

  it('may have endpoints of 2048 characters', () => {
    const { changes } = setUp();
    const add = (length: number) => changes.ask(1n, { type: 'addMember', memberId: 3, endpoints: 'x'.repeat(length) });
    assert.deepEqual(add(2049), { status: 'REFUSED', text: 'the endpoints have more than 2048 characters' });
    assert.match(add(2048).text, /^member 3 is added at x/);
  });

  it('keeps other changes out, and is continued when the operator begins it again', () => {
    const { calls, changes, view } = setUp();
    assert.deepEqual(changes.ask(1n, removal), { status: 'UNDER_WAY', text: 'member 2 is removed' });
    changes.onEnded(done);
    assert.deepEqual([changes.poll(), changes.poll()], [1, 0]);
    const refusal = { status: 'REFUSED', text: 'another change is under way: member 2 is removed' };
    assert.deepEqual(
      [changes.ask(2n, { ...removal, memberId: 1 }), changes.ask(undefined, removal)],
      [refusal, refusal],
    );
    view.changeProgress = 'not committed';
    assert.deepEqual(changes.ask(3n, removal), { status: 'UNDER_WAY', text: 'not committed' });
    changes.onEnded(done);
    assert.deepEqual(changes.ask(3n, removal), { status: 'DONE', text: 'removed' });
    calls.expect(removal);
  });

  it('is abandoned when it was not repeated for more than five seconds', () => {
    const { calls, changes, clock } = setUp();
    changes.poll();
    for (let i = 0; i < 2; i++) {
      changes.ask(1n, removal);
      clock.nowNs += 5 * SECOND_NS;
      changes.poll();
    }
    calls.expect(removal);
    clock.nowNs++;
    changes.poll();
    calls.expect({ type: 'changeAbandoned', reason: 'the change was not requested again in time' });
  });
});

describe('a member that is told to end', () => {
  function setUp(...connected: number[]) {
    const base = fakeBase();
    const changes = new ChangeRequests(base.view as never, base.step);
    const links = { isConnected: (id: number) => connected.includes(id) };
    return { ...base, changes, farewell: new Farewell({ ...base, changes, links } as never) };
  }

  it('hands over to any other member for at most a second', () => {
    const { calls, changes, clock, farewell } = setUp(1, 2);
    for (const [afterNs, mayEnd] of [
      [0, false],
      [SECOND_NS - 1, false],
      [1, true],
    ] as const) {
      clock.nowNs += afterNs;
      assert.equal(farewell.poll(), mayEnd);
      changes.poll();
    }
    calls.expect({ type: 'handOver', memberId: -1 });
  });

  it('ends as soon as it has handed over', () => {
    const { changes, farewell } = setUp(1, 2);
    farewell.poll();
    changes.poll();
    changes.onEnded({ type: 'changeEnded', status: 'DONE', text: '' });
    assert(farewell.poll());
  });

  it('ends at once when it follows, or when the others are no quorum', () => {
    const { farewell, view } = setUp(1, 2);
    view.isLeader = false;
    assert.deepEqual([farewell.poll(), setUp(1).farewell.poll()], [true, true]);
  });
});

describe('the roster of a member', () => {
  const member = (id: number, host = 'd') =>
    parseClusterMembers(`${id},${host}:1,${host}:2,${host}:3,${host}:4,${host}:5`)[0]!;
  const idsOf = (members: readonly ClusterMember[]) => members.map(({ id }) => id);

  it('begins with the voters of the note, or with those of the options when that is damaged', () => {
    const { context, report, roster } = fakeBase();
    assert.equal(roster.hasChanged, false);
    for (const [note, ...expected] of [
      [ONE_MEMBER, true, '0=a:1', [1, 2]],
      ['3,d:1,d:2,d:3,d:4,d:5', false, '3=d:1', [1, 2, 3]],
      ['damaged', false, '0=a:1,1=b:1,2=c:1', [1, 2]],
    ] as const) {
      roster.note(note);
      const next = new Roster(context, report);
      assert.deepEqual([next.isAlone, next.ingressEndpoints, idsOf(next.peers)], expected);
      assert(roster.hasChanged && next.hasChanged);
    }
  });

  it('has the last 15 members that have introduced themselves, with their latest address', () => {
    const { calls, roster } = fakeBase();
    roster.watch(calls.method('changed'));
    roster.meet(member(1, 'b'));
    roster.meet(member(2));
    calls.expect(['changed'], ['changed']);
    assert.equal(roster.find(2)!.endpoints.consensus, 'd:2');
    const ids = Array.from({ length: 16 }, (_, i) => 10 + i);
    for (const id of ids) {
      roster.meet(member(id));
    }
    assert.deepEqual(idsOf(roster.peers), [1, 2, ...ids.slice(1)]);
  });

  it('follows each version of the core once, and notes only lists that are certain', () => {
    const { calls, files, roster } = fakeBase();
    const [own, leader, added] = [member(0, 'a'), member(1, 'b'), member(3)];
    const membership = {
      version: 1,
      voters: [own],
      peers: [leader],
      logReceivers: [added],
      newcomer: { isAdmitted: false, member: added },
      latest: { members: ONE_MEMBER },
      isUncertain: true,
      find: () => leader,
    };
    const follow = (changed: object) => roster.follow(Object.assign(membership, changed) as never, 1);
    roster.watch(calls.method('changed'));
    follow({});
    follow({});
    calls.expect(['changed'], ['changed']);
    assert.deepEqual(
      { ...roster },
      { voters: [own], peers: [leader], logReceivers: [added], invited: added, ingressEndpoints: '0=a:1,1=b:1' },
    );
    assert.equal(readNotedMembers(files, '/cluster'), undefined);
    follow({ version: 2, isUncertain: false, newcomer: { isAdmitted: true, member: added } });
    assert.deepEqual([roster.invited, readNotedMembers(files, '/cluster')], [undefined, ONE_MEMBER]);
    files.writeWhole = throwing(new Error('full'));
    follow({ version: 3, latest: { members: THREE_MEMBERS } });
    calls.expect(['changed'], ['changed'], /could not be noted: full/);
  });
});

describe('a member', () => {
  it('is a follower in an election that offers nothing, until its core has begun', () => {
    const { context, roster, state } = fakeBase();
    const core = new MemberCore(context, state, roster);
    const read = (like: object) =>
      Object.fromEntries(Object.keys(like).map((name) => [name, core[name as keyof MemberCore]]));
    const early = {
      role: ClusterRole.FOLLOWER,
      isLeader: false,
      isInElection: true,
      isAwaitingRoom: false,
      leadershipTermId: -1,
      leaderMemberId: 0,
      followedMemberId: -1,
      isHandingOver: false,
      isSnapshotDue: false,
      keepsLog: false,
      offersCopies: false,
    };
    assert.deepEqual(read(early), early);
    const later = {
      isInElection: false,
      isAwaitingRoom: true,
      leaderMemberId: 2,
      isHandingOver: true,
      isSnapshotDue: true,
      keepsLog: true,
      offersCopies: true,
    };
    core.begin(later as never, {} as never);
    assert.deepEqual(read(later), later);
  });

  it('ends with its services when the log cannot be recorded, but not for a full disk or another recording', () => {
    const { calls, report, state } = fakeBase();
    const proxy = { terminationPosition: calls.method('terminate') } as never;
    const failures = new MemberFailures({ report, state, proxy, clusterDir: '/cluster', recording: { requestId: 9 } });
    for (const error of [
      new Error('other'),
      new PlatformError('ENOSPC', 'write', 'full'),
      new ArchiveError('full', ArchiveErrorCode.STORAGE_SPACE, 9),
      new ArchiveError('other', ArchiveErrorCode.GENERIC, 8),
    ]) {
      failures.terminateWithoutStorage(error);
    }
    assert.throws(
      () => failures.terminateWithoutStorage(new ArchiveError('broken', ArchiveErrorCode.GENERIC, 9)),
      /cannot record the log/,
    );
    calls.expect(['terminate', 0, true]);
    assert.equal(state.value, ConsensusModuleState.CLOSED);
  });

  it('steps down for a late service only when it leads and can be replaced', () => {
    for (const [clusterMembers, isLeader, stepsDown] of [
      [THREE_MEMBERS, true, true],
      [THREE_MEMBERS, false, false],
      [ONE_MEMBER, true, false],
    ] as const) {
      const { calls, context, report, roster, view } = fakeBase({ clusterMembers });
      view.isLeader = isLeader;
      const late = new LateServices(view as never, context, report, roster);
      if (stepsDown) {
        assert.throws(() => late.onLateJoin([0, 2], 900), /service=0,2 .* steps down and waits/);
      } else {
        late.onLateJoin([0, 2], 900);
        calls.expect(/service=0,2 .* this member waits/);
      }
    }
  });

  it('no longer counts the clocks of former members', () => {
    const { clock, context } = fakeBase();
    const agreed = new AgreedClock(context.clock, clock, 5);
    agreed.hear(1, 900_000);
    agreed.hear(3, 800_000);
    agreed.setMembers([0, 1, 2]);
    agreed.hear(0, 200_000);
    assert.equal(agreed.time(), 200_000n);
  });

  it('knows the nanoseconds until a cluster time in each unit', () => {
    const units = [ClusterTimeUnit.MILLIS, ClusterTimeUnit.MICROS, ClusterTimeUnit.NANOS];
    assert.deepEqual(
      units.map((timeUnit) => nsUntil({ timeUnit, time: () => 10n }, 13n)),
      [3_000_000, 3000, 3],
    );
  });
});

describe('a procedure that is cancelled', () => {
  for (const byItself of [false, true]) {
    it(`releases its resources, when that happens ${byItself ? 'in its own step' : 'while it waits'}`, () => {
      const { calls, procedures } = fakeBase();
      function* steps(): Procedure<void> {
        try {
          if (byItself) {
            procedures.clear();
          }
          yield;
        } finally {
          calls.method('release')();
        }
      }
      procedures.add(steps());
      assert.equal(procedures.step(), 0);
      procedures.clear();
      calls.expect(['release']);
    });
  }
});

describe('the agreed time in nanoseconds', () => {
  it('continues from a log that is ahead, and slows down only until the clocks have caught up', () => {
    const { clock } = fakeBase();
    const agreed = new AgreedClock(new NanosecondClusterClock(clock as never), clock, 1);
    agreed.hear(0, agreed.ownMs);
    const logged = BigInt(101 * SECOND_NS);
    for (const [seconds, aheadMs] of [
      [0, 1000],
      [5, 500],
      [20, 0],
    ] as const) {
      clock.nowNs += seconds * SECOND_NS;
      agreed.follow(logged);
      assert.deepEqual([agreed.aheadMs, agreed.time()], [aheadMs, BigInt(clock.nowNs + aheadMs * MILLISECOND_NS)]);
    }
  });
});
