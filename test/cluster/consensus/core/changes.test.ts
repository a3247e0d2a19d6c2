import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ConsensusEvent } from '../../../../src/cluster/consensus/core/events.ts';
import type { MemberList } from '../../../../src/cluster/consensus/core/member-list.ts';
import type { Hello, TakeOver } from '../../../../src/cluster/consensus/core/messages.ts';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import { announce, append, canvass, commit, END, LoneMember, type LoneOptions, requestVote } from './lone-member.ts';
import { endpointsAt, listOf, ORIGIN } from './member-lists.ts';

const TERM_END = END + 96;
const FAILED = { type: 'failed', reason: 'an error' } as const;
const found = (list: MemberList) => ({ type: 'memberList', list }) as const;
const hello = (memberId: number, list: MemberList, rest: Partial<Hello> = {}): Hello => ({
  type: 'hello',
  kind: 'NEWS',
  memberId,
  endpoints: endpointsAt(memberId),
  receiverMemberId: 0,
  isCommitted: true,
  ...list,
  ...rest,
});
const own = (ids: readonly number[], logPosition = 64) => ({ ...listOf(ids, logPosition), leadershipTermId: 0 });
const followersAt = (position: number) => [1, 2].map((id) => append(id, position, { isStatic: false }));

/** A leader that has committed the entry with which its term begins. */
function leader(options?: LoneOptions): LoneMember {
  const member = LoneMember.in('LEADING', options);
  member.tick.appendPosition = member.tick.publicationPosition = TERM_END;
  member.run(20, ...followersAt(TERM_END)).did();
  return member;
}

/** The leader appends a list. */
function appendList(member: LoneMember, ids: readonly number[]): number {
  const position = member.tick.publicationPosition + 128;
  member.tick.appendPosition = member.tick.publicationPosition = position;
  member.step(found(listOf(ids, position)));
  return position;
}

const endsOf = (member: LoneMember) => member.did(/status=/).map((line) => line.replace(/^\w+ status=/, ''));

describe('a member that hears an introduction', () => {
  const leaves = (lists: readonly MemberList[], message: Hello) =>
    new LoneMember({ memberLists: lists })
      .run()
      .step(message)
      .did(/^leaveCluster/).length > 0;

  it('leaves only for a committed list of its own cluster that is newer than its place, and does not have it', () => {
    const lists = [own([0, 1, 2])];
    const without = listOf([1, 2], 128);
    assert(leaves(lists, hello(1, without)));
    assert(leaves(lists, hello(1, listOf([0, 1, 2], 128, { 0: 'successor' }))));
    const harmless = [
      hello(1, without, { isCommitted: false }),
      hello(1, without, { origin: ORIGIN + 1 }),
      hello(1, without, { kind: 'JOINING' }),
      hello(1, without, { receiverMemberId: 2 }),
      hello(0, without),
      hello(1, listOf([1, 2], 64)),
      hello(1, listOf([0, 1], 128)),
    ];
    assert.deepEqual(
      harmless.filter((message) => leaves(lists, message)),
      [],
    );
  });

  it('does not leave for a list from before it was added', () => {
    const lists = [own([0, 1, 2], 64), own([1, 2], 128), own([0, 1, 2], 192)];
    assert(!leaves(lists, hello(1, lists[1]!)));
    assert(!leaves(lists.slice(0, 2), hello(1, lists[1]!)), 'the first list may mean another machine');
  });

  it('says once that it is not listed, after five heartbeat timeouts without an invitation', () => {
    const member = new LoneMember({ memberLists: [own([1, 2])] });
    const news = hello(1, own([1, 2]));
    const reportsIn = (ms: number) => member.run(ms, news).did(/not in the list of members/).length;
    assert.equal(reportsIn(30_000), 0);
    assert.match(
      member
        .step({ ...news, kind: 'INVITATION' })
        .did()
        .join(),
      /-> 1 hello kind=NEWS memberId=0/,
    );
    assert.deepEqual([reportsIn(50_000), reportsIn(10), reportsIn(60_000)], [0, 1, 0]);
  });

  it('does not say so when it is listed', () => {
    const member = new LoneMember({ memberLists: [own([0, 1, 2])] });
    assert.deepEqual(member.run(51_000, hello(1, own([0, 1, 2]))).did(/not in the list/), []);
  });

  it('accepts an unknown member, while its own log has no list, only after a heartbeat timeout without a leader', () => {
    const member = new LoneMember().run(5000);
    const accepts = (message: Hello) => member.step(message).core.membership.find(message.memberId) !== undefined;
    const list = listOf([0, 3, 4], 128);
    member.run(5000);
    assert(!accepts(hello(3, list)));
    member.run(10);
    assert(!accepts(hello(3, list, { kind: 'INVITATION' })));
    assert(!accepts(hello(3, listOf([0, 3, 4], 128, { 0: 'elsewhere' }))));
    assert(accepts(hello(3, list)));
    assert.equal(LoneMember.in('FOLLOWING').step(hello(3, list)).core.membership.find(3), undefined);
  });

  it('forgets a contact after five heartbeat timeouts of silence, unless it has no leader', () => {
    const options = { memberLists: [own([0, 1, 2])] };
    const news = hello(7, own([0, 1, 2]));
    const knowsAfter = (member: LoneMember, ms: number, ...events: ConsensusEvent[]) =>
      member.run(ms, ...events).core.membership.find(7) !== undefined;
    const follower = LoneMember.in('FOLLOWING', options).step(news);
    assert.deepEqual([knowsAfter(follower, 49_000, commit()), knowsAfter(follower, 2100, commit())], [true, false]);
    assert(knowsAfter(new LoneMember(options).step(news), 52_000));
  });

  it('introduces itself before each position that it sends in an election', () => {
    const member = new LoneMember({ memberLists: [own([0, 1, 2])] }).reach('CANVASS');
    member.run(300).did();
    assert.deepEqual(
      member
        .run(100)
        .did(/^-> 1/)
        .map((line) => line.split(' ')[2]),
      ['hello', 'canvassPosition'],
    );
  });
});

describe('a leader that is asked for a change', () => {
  const HAND_OVER = { type: 'handOver', memberId: -1 } as const;
  const ADD = { type: 'addMember', memberId: 3, endpoints: endpointsAt(3) } as const;

  it('refuses it before its election is complete, as a follower does', () => {
    for (const state of ['LEADER_READY', 'FOLLOWING', 'CANVASS'] as const) {
      assert.match(endsOf(LoneMember.in(state).step(HAND_OVER)).join(), /^NOT_LEADER .*member 0 does not lead/, state);
    }
  });

  it('ends it when an election begins', () => {
    for (const change of [HAND_OVER, ADD]) {
      const member = leader().step(change, requestVote({ candidateTermId: 5, logPosition: 2 * END }), FAILED);
      assert.match(endsOf(member.run()).join('\n'), /^NOT_LEADER .*an election has begun meanwhile"$/);
    }
  });

  it('names a successor only when clients have paused, all is committed, and no snapshot is being taken', () => {
    const member = leader().step(HAND_OVER);
    const names = (position: number) => member.run(20, ...followersAt(position)).did(/takeOver/).length > 0;
    assert(!names(TERM_END));
    member.step({ type: 'clientsPaused' });
    member.tick.publicationPosition += 64;
    assert(!names(TERM_END + 64), 'its own recording lacks an entry');
    member.tick.appendPosition += 64;
    member.tick.moduleState = ConsensusModuleState.SNAPSHOT;
    assert(!names(TERM_END + 64));
    member.tick.moduleState = ConsensusModuleState.ACTIVE;
    assert(names(TERM_END + 64));
  });

  it('lets clients continue when it gives up, if it had paused them', () => {
    const actionsFor = (memberId: number) =>
      leader()
        .step({ type: 'handOver', memberId })
        .run(10_010, append(1, TERM_END), append(2, TERM_END, { lacksRoom: true }))
        .did(/Clients|status=REFUSED/)
        .map((line) => line.replace(/.* status=(\w+).*/, '$1'));
    assert.deepEqual(actionsFor(1), ['pauseClients', 'resumeClients', 'REFUSED']);
    assert.deepEqual(actionsFor(2), ['REFUSED']);
  });

  it('appends the list that it has, then the new one, and reports success only when that is committed', () => {
    const member = leader().step({ type: 'removeMember', memberId: 2 });
    const listsAfter = (position: number) => member.run(10, ...followersAt(position)).did(/^appendMemberList|status=/);
    assert.match(listsAfter(TERM_END).join('\n'), /^appendMemberList origin=[1-9]\d{14,15} members=0,.*\|2,[^|]*$/);
    const first = appendList(member, [0, 1, 2]);
    assert.deepEqual(listsAfter(TERM_END), []);
    assert.match(
      [...listsAfter(first), ...listsAfter(first)][0]!,
      /^appendMemberList origin=77 members=0,[^|]*\|1,[^|]*$/,
    );
    const second = appendList(member, [0, 1]);
    assert.deepEqual(listsAfter(first), []);
    const lines = member.run(20, ...followersAt(second)).did(/status=|hello/);
    assert.match(lines.join('\n'), /status=DONE .*member 2 is removed/);
    assert.match(lines.join('\n'), /-> 2 hello kind=NEWS .*isCommitted=true/);
  });

  it('gives it up when a follower turns out to be one of upstream', () => {
    const member = leader().step(ADD);
    assert.deepEqual(endsOf(member.run()), []);
    assert.match(
      endsOf(member.run(10, append(1, TERM_END, { isStatic: true }))).join(),
      /^REFUSED .*member 1 is one of Java's/,
    );
  });

  it('invites a newcomer with an empty list while its log has none', () => {
    const [invitation] = leader().step(ADD).run().did(/hello/);
    assert.match(
      invitation!,
      /^-> 3 hello kind=INVITATION .* leadershipTermId=-1 logPosition=0 origin=0 members= isCommitted=true$/,
    );
  });

  it('stops before a list counts that would break a rule of single changes', () => {
    assert.throws(() => appendList(leader(), [0, 1, 3]), /one member is added or removed at a time/);
    assert.throws(() => appendList(leader(), [1, 2]), /hands over before it is removed/);
    assert.throws(() => appendList(LoneMember.in('LEADING'), [0, 1]), /commits an entry of its term/);
    const member = leader();
    appendList(member, [0, 1]);
    assert.throws(() => appendList(member, [0]), /is committed before the next one/);
  });
});

describe('a member that could not read all of its log', () => {
  it('does not ask for votes, and prepares again after two heartbeat timeouts without a leader', () => {
    const member = new LoneMember({ isUnread: true });
    const others = [canvass(1), canvass(2)];
    assert.deepEqual(member.run(19_900, ...others).did(/requestVote|^prepare/), []);
    assert.equal(member.run(200, ...others).did(/^prepare/).length, 1);
    const prepared = { type: 'prepared', logPosition: 0, appendPosition: END } as const;
    assert.deepEqual(
      member
        .step({ ...prepared, isUnread: true })
        .run(21_000, ...others)
        .did(/requestVote/),
      [],
    );
    assert.notDeepEqual(
      member
        .step(prepared)
        .run(2000, ...others)
        .did(/requestVote/),
      [],
    );
  });
});

describe('a member whose recording ends before a list that it has seen', () => {
  it('no longer counts that list in the next election', () => {
    const member = LoneMember.in('FOLLOWING').step(found(listOf([0, 1], END + 128)));
    assert.equal(member.core.membership.voters.length, 2);
    member.step({ type: 'logImageClosed', isEndOfStream: true }).reach('CANVASS');
    assert.equal(member.core.membership.voters.length, 3);
  });
});

describe('a follower that hears who is to take over', () => {
  const asksAtOnce = (rest: Partial<TakeOver>, isBeforeEnd: boolean) => {
    const message = {
      type: 'takeOver',
      leadershipTermId: 1,
      logPosition: END,
      leaderMemberId: 1,
      successorMemberId: 0,
      ...rest,
    } as const;
    const end = { type: 'logImageClosed', isEndOfStream: true } as const;
    const member = LoneMember.in('FOLLOWING');
    member.answers = [];
    isBeforeEnd ? member.step(message, end) : member.step(end).run().step(message);
    member.run(20).step(...member.answers.filter(({ type }) => type === 'prepared'));
    return member.run(30).did(/requestVote/).length > 0;
  };

  it('asks for votes at once if it is named by the leader of its term, before or after the end of the log', () => {
    for (const isBeforeEnd of [true, false]) {
      const messages = [{}, { successorMemberId: 2 }, { leadershipTermId: 0 }, { leadershipTermId: 2 }];
      assert.deepEqual(
        messages.map((rest) => asksAtOnce(rest, isBeforeEnd)),
        [true, false, false, false],
      );
    }
    assert(!asksAtOnce({ leaderMemberId: 2 }, true));
  });
});

describe('a leader', () => {
  it('takes a snapshot early when its disk asks for that', () => {
    const member = leader();
    assert.equal(member.core.isSnapshotDue, false);
    member.tick.earlySnapshotLength = TERM_END;
    assert.equal(member.run().core.isSnapshotDue, true);
  });

  it('begins no snapshot by itself during a transfer', () => {
    const member = leader().step({ type: 'handOver', memberId: -1 });
    member.tick.earlySnapshotLength = TERM_END;
    assert.equal(member.run().core.isSnapshotDue, false);
  });

  it('lets a transfer wait for a snapshot, for up to 10 s', () => {
    const outcomeAfter = (snapshotMs: number) => {
      const member = leader({ config: { leaderHeartbeatTimeoutNs: 1e9 } }).step({ type: 'handOver', memberId: -1 });
      member.tick.moduleState = ConsensusModuleState.SNAPSHOT;
      member.run(snapshotMs, ...followersAt(TERM_END));
      member.tick.moduleState = ConsensusModuleState.ACTIVE;
      return member
        .run(20, ...followersAt(TERM_END))
        .did(/pauseClients|status=/)
        .join();
    };
    assert.match(outcomeAfter(9000), /^pauseClients$/);
    assert.match(outcomeAfter(11_000), /REFUSED.*busy with a snapshot.* after 10s/);
  });
});

const add = (memberId: number, endpoints = endpointsAt(memberId)) =>
  ({ type: 'addMember', memberId, endpoints }) as const;
const remove = (memberId: number) => ({ type: 'removeMember', memberId }) as const;
const LISTED = { memberLists: [own([0, 1, 2])] };
/** The ids in the lists that the leader has tried to append since the last call. */
const listsOf = (member: LoneMember) => member.did(/^appendMemberList/).map((line) => line.match(/\d+(?=,i)/g)!.join());

describe('a leader that adds a member', () => {
  const ABANDONED = { type: 'changeAbandoned', reason: 'abandoned' } as const;
  const joining = (id: number) => hello(id, own([]), { kind: 'JOINING', origin: 0 });
  const catchUp = (followerMemberId: number) =>
    ({
      type: 'catchupPosition',
      leadershipTermId: 1,
      logPosition: 0,
      followerMemberId,
      catchupEndpoint: 'u:1',
    }) as const;
  const FAST = { leaderHeartbeatIntervalNs: 10e6, electionTimeoutNs: 200e6 };

  it('refuses a negative id, more than one member, a sixteenth member, and a second change', () => {
    assert.match(endsOf(leader().step(add(-1))).join(), /must be the id of one member/);
    assert.match(endsOf(leader().step(add(3, `${endpointsAt(3)}|4`))).join(), /must be the id of one member/);
    assert.deepEqual(
      [14, 15].map((size) => endsOf(leader({ size }).step(add(20)))),
      [[], ['REFUSED text="a cluster has at most 15 members"']],
    );
    for (const first of [add(3), { type: 'handOver', memberId: 1 } as const]) {
      assert.deepEqual(endsOf(leader().step(first, add(4))), ['REFUSED text="another change is under way"']);
    }
  });

  it('accepts only a newcomer at the right endpoints, without data or with that of this cluster', () => {
    const cases = [
      [LISTED, {}, /has to ask for the log$/],
      [LISTED, { origin: ORIGIN + 1 }, /^REFUSED .*data of another cluster/],
      [{}, { origin: 0 }, /^REFUSED .*data of another cluster/],
      [LISTED, { endpoints: endpointsAt(9) }, /^member 3 has to be started at i3/],
      [LISTED, { endpoints: endpointsAt(9), kind: 'JOINING' }, /^REFUSED .*was started with the endpoints i9,/],
    ] as const;
    for (const [options, rest, outcome] of cases) {
      const member = leader(options).run(10, add(3), hello(3, own([0, 1, 2]), rest));
      assert.match(endsOf(member).join() + member.core.changeProgress, outcome);
    }
  });

  it('ends the replay to a newcomer that is abandoned, and begins with an invitation for the next one', () => {
    const member = leader(LISTED);
    assert.equal(member.core.changeProgress, '');
    member.run(10, add(3), joining(3)).step(catchUp(3), ABANDONED);
    assert.deepEqual(member.did(/^stop/), ['stopCatchupReplay memberId=3']);
    assert.equal(member.run(10, add(4)).did(/-> 4 hello kind=INVITATION/).length, 1);
    assert.match(member.core.changeProgress, /^member 4 has to be started/);
  });

  it('ends the replay to an earlier member with the id of the newcomer', () => {
    const member = leader(LISTED).step(catchUp(2));
    appendList(member, [0, 1]);
    assert.deepEqual(member.step(add(2)).did(/^stop/), ['stopCatchupReplay memberId=2']);
  });

  it('lists it in the order of the ids when it has followed for ten heartbeat intervals', () => {
    const member = leader({ memberLists: [own([0, 1, 5])], config: FAST }).run(10, add(3), joining(3));
    assert.deepEqual(
      [90, 10].map((ms) => listsOf(member.run(ms, append(3, TERM_END)))),
      [[], ['0,1,3,5']],
    );
  });

  it('lets it lag by what was committed within an election timeout', () => {
    const member = leader({ ...LISTED, config: FAST }).run(10, add(3), joining(3));
    member.tick.appendPosition = member.tick.publicationPosition = 4096;
    const attempts = (ms: number) => listsOf(member.run(ms, append(3, TERM_END), ...followersAt(4096))).length;
    assert.deepEqual([attempts(90), attempts(100), attempts(10)], [0, 10, 0]);
  });

  it('does not measure it by what an abandoned newcomer had to reach', () => {
    const member = leader({ ...LISTED, config: FAST }).run(10, add(3), joining(3));
    member.tick.appendPosition = member.tick.publicationPosition = 4096;
    member.run(20, ABANDONED, ...followersAt(4096)).step(add(4), joining(4));
    assert.deepEqual(listsOf(member.run(150, append(4, TERM_END))), []);
  });

  it('admits it only when the last list is committed', () => {
    const member = leader();
    appendList(member, [0, 1, 2]);
    assert.equal(
      member.run(10, add(3), joining(3)).core.changeProgress,
      'a quorum has to record the last list of members',
    );
  });
});

describe('the list that a leader appends', () => {
  it('is the same again for a change that was made already, to show that it still leads', () => {
    for (const change of [add(0), add(1), remove(7)]) {
      const member = leader(LISTED).run(10, change);
      assert.deepEqual([listsOf(member), member.core.membership.newcomer], [['0,1,2'], undefined]);
      assert.match(endsOf(member.run(20, ...followersAt(appendList(member, [0, 1, 2])))).join(), /^DONE/);
    }
  });

  it('replaces that of the cluster from which it was restored, with an origin that is positive and safe', () => {
    const origins = [0, 1 - 2 ** -53].map((random) =>
      Number(
        /origin=(\d+)/.exec(
          leader({ ...LISTED, restoredTermId: 0, config: { random: () => random } })
            .run()
            .did(/^appendMemberList/)
            .join(),
        )![1],
      ),
    );
    assert.deepEqual(origins, [1, Number.MAX_SAFE_INTEGER - 1]);
  });

  it('waits for a member that has never followed, unless that is the one to remove', () => {
    const removing = (memberId: number) => {
      const member = new LoneMember({ size: 4 });
      member.refused = /-> 3 newLeadershipTerm/;
      member.reach('CLOSED').tick.appendPosition = TERM_END;
      return member.run(20, ...followersAt(TERM_END)).run(10, remove(memberId));
    };
    assert.match(removing(2).core.changeProgress, /^member 3 has to follow the leader, or be removed/);
    assert.deepEqual([2, 3].map(removing).map(listsOf), [[], ['0,1,2,3']]);
  });

  it('waits for the end of a snapshot or a suspension', () => {
    for (const moduleState of [ConsensusModuleState.SNAPSHOT, ConsensusModuleState.SUSPENDED]) {
      const member = leader(LISTED).step(remove(2));
      member.tick.moduleState = moduleState;
      assert.deepEqual(
        [listsOf(member.run()), member.core.changeProgress],
        [[], 'the leader has to commit its log, and must not be suspended'],
      );
    }
  });

  it('is passed on at once when it is committed, and else once in five heartbeat intervals', () => {
    const member = leader(LISTED);
    const position = appendList(member, [0, 1, 2]);
    const hellos = (ms: number, recorded: number) => member.run(ms, ...followersAt(recorded)).did(/-> 1 hello/).length;
    assert.deepEqual(
      [hellos(30, TERM_END), hellos(10, position), hellos(990, position), hellos(10, position)],
      [0, 1, 0, 1],
    );
  });
});

describe('a leader that has to step down', () => {
  it('for its own removal has the request sent to its successor after a planned election', () => {
    const member = leader().run(10, remove(0)).run(10, { type: 'clientsPaused' });
    assert.match(member.did(/^electionStarted/).join(), /isPlanned=true/);
    const base = { nextTermBaseLogPosition: TERM_END, termBaseLogPosition: TERM_END };
    member.reach('CANVASS').step(announce({ ...base, logLeadershipTermId: 1, leadershipTermId: 2 }));
    member.reach('FOLLOWER_LOG_AWAIT').answers = [
      { type: 'logImageAvailable', joinPosition: TERM_END, liveAddWindow: 0 },
    ];
    assert.deepEqual(endsOf(member.reach('CLOSED')), ['NOT_LEADER text="member 1 leads"']);
  });

  it('because it is not listed changes no members, and hands over when its term is committed and it is free', () => {
    const options = { memberLists: [own([0, 1, 2], 64), own([1, 2], 128)] };
    const member = LoneMember.in('LEADING', options);
    assert.deepEqual(endsOf(member.step(add(3))), ['NOT_LEADER text="member 0 is not listed, and hands over"']);
    assert.equal(member.run().core.isHandingOver, false);
    Object.assign(member.tick, { appendPosition: TERM_END, moduleState: ConsensusModuleState.SNAPSHOT });
    assert.equal(member.run(20, ...followersAt(TERM_END)).core.isHandingOver, false);
    member.tick.moduleState = ConsensusModuleState.ACTIVE;
    assert.equal(member.run().core.isHandingOver, true);
  });

  it('because it is left alone is elected again once, and has nobody to hand over to', () => {
    const member = leader({ size: 2 });
    appendList(member, [0]);
    assert.match(
      member
        .run(20)
        .did(/^electionStarted/)
        .join(),
      /become the only member.*isPlanned=true/,
    );
    member.reach('CLOSED').tick.appendPosition += 96;
    assert.deepEqual(endsOf(member.run(30).step({ type: 'handOver', memberId: -1 })), [
      'REFUSED text="the leader is the only member"',
    ]);
  });

  it('does not pause its clients for a successor that is not on the live log, and gives up in an election', () => {
    const member = leader().run(10, append(1, TERM_END, { isCatchup: true }), { type: 'handOver', memberId: 1 });
    assert.deepEqual([member.did(/Clients/), member.core.isHandingOver], [[], true]);
    assert.equal(member.step(commit({ leadershipTermId: 2 })).core.isHandingOver, false);
  });
});

describe('a follower whose members change', () => {
  it('leaves when it is removed after a list that it has applied since its start', () => {
    const member = LoneMember.in('FOLLOWING').step(found(listOf([0, 1, 2], END)));
    assert.deepEqual(member.step(hello(1, listOf([1, 2], TERM_END))).did(), ['leaveCluster']);
  });

  it('leaves when it is removed after the list with which it has started, even before it has applied that', () => {
    assert.deepEqual(
      LoneMember.in('CANVASS', LISTED)
        .step(hello(1, listOf([1, 2], 128)))
        .did(),
      ['leaveCluster'],
    );
  });

  it('does not complain that it is not listed while it has a leader', () => {
    const member = LoneMember.in('FOLLOWING', {
      memberLists: [own([1, 2])],
      config: { leaderHeartbeatTimeoutNs: 100e6 },
    });
    assert.deepEqual(member.run(600, commit(), hello(1, own([1, 2]))).did(/^report/), []);
  });

  it('may lead again when it has the log of a leader in place of one that it could not read', () => {
    assert.deepEqual(
      (['CANVASS', 'FOLLOWING'] as const).map((state) =>
        LoneMember.in(state, { isUnread: true }).core.membership.mayLead(END),
      ),
      [false, true],
    );
  });

  it('goes by the latest list that had it, also while it has applied only earlier ones', () => {
    const member = LoneMember.in('CANVASS', {
      memberLists: [own([0, 1, 2], 64), own([0, 1], 192)],
      commitPosition: 64,
    });
    assert.deepEqual(member.step(hello(1, own([1, 2], 128))).did(), []);
  });
});
