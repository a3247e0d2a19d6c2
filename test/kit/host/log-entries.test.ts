import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { type Cluster, ClusterRole, ClusterTimeUnit } from '../../../src/cluster/mod.ts';
import { ClusterControlToggle, readMemberCount, writeMemberCount } from '../../../src/cluster/protocol/mod.ts';
import * as Codecs from '../../../src/kit/codecs/mod.ts';
import {
  decode,
  encode,
  hashOf,
  type LogFormat,
  NEWEST_FORMAT,
  PREVIOUS_FORMAT,
} from '../../../src/kit/encoding/mod.ts';
import { copiedState } from '../../../src/kit/host/copied-state.ts';
import { KnownMembers } from '../../../src/kit/host/divergence/known-members.ts';
import type { Digest } from '../../../src/kit/host/machine/digest.ts';
import {
  type CopyQuestion,
  hashOfModule,
  readServiceNote,
  resultOf,
  WHOLE_STATE,
  writeServiceNote,
} from '../../../src/kit/host/mod.ts';
import { FormatChoice } from '../../../src/kit/host/switch/format-choice.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { localTimeZone } from '../../../src/platform/guard/mod.ts';
import { HostedService, PlayedThread } from './hosted-service.ts';

const one = defineService({
  name: 'sum',
  state: () => ({ sum: 0, notes: [] as string[] }),
  commands: {
    add: (state, n: number) => (state.sum += n),
    note: (state, text: string) => state.notes.push(text),
    at: (_state, timeMs: number, context) => context.at(timeMs, 'tick'),
    say: (_state, text: string, context) => context.publish('said', text),
  },
  queries: { sum: ({ sum }) => sum },
  timers: { tick: (state) => void state.sum++ },
});
type State = ReturnType<typeof one.state>;

/** The next version counts in hundredths, and cannot take over a debt. */
const two = {
  ...one,
  version: 2,
  previous: one,
  migrate: {
    1(state: State) {
      assert(state.sum >= 0, 'a debt');
      state.sum *= 100;
    },
  },
};
const onlyTwo = { ...two, previous: undefined };

const FACTS = {
  service: 'sum',
  version: 1,
  commands: ['add', 'note', 'at', 'say'],
  queries: ['sum'],
  maxMessageLength: 8000,
  acceptsReads: true,
  stampsQueries: true,
};
const USE_FORMAT = { kind: 'useFormat', format: NEWEST_FORMAT, timeZone: localTimeZone() };
const ALONE = ['a:1'];
const THREE = ['a:1', 'b:2', 'c:3'];
const codesOf = ({ errors }: HostedService) => errors.map(({ code }) => code);
const useFormat = (member: HostedService, format: number) =>
  member.apply((...start) => {
    const message = new Codecs.UseFormatEncoder().wrapAndApplyHeader(...start).format(format);
    return format < 6 ? message : message.putPayload(encode(localTimeZone()));
  });

describe('a service with a new log', () => {
  it('answers the clients that open when the log has the newest format', () => {
    const member = new HostedService(one).start();
    member.open(1);
    member.open(2);
    assert.deepEqual([member.service.format, member.takeSent(), member.commit()], [1, [], [USE_FORMAT]]);
    assert.deepEqual(member.takeSent(), [
      [1, 'opened', 9, 100, FACTS],
      [2, 'opened', 9, 200, FACTS],
    ]);
    member.open(3);
    assert.deepEqual([member.takeSent(), member.offers], [[[3, 'opened', 9, member.clientId, FACTS]], []]);
  });

  it('repeats a lost offer after a second and in a new term, in which clients have to ask again', () => {
    const member = new HostedService(one).start();
    const offersAt = (time: bigint) => {
      member.cluster.time = time;
      member.open();
      return member.takeOffers().length;
    };
    assert.deepEqual([1000n, 1999n, 2000n, 2001n].map(offersAt), [1, 0, 1, 0]);
    member.term();
    member.open(2);
    member.commit();
    assert.deepEqual(member.takeSent(), [[2, 'opened', 9, member.clientId, FACTS]]);
  });

  it('sends nothing as a follower, and makes as many offers as its leader', () => {
    const member = new HostedService(one).start();
    member.cluster.role = ClusterRole.FOLLOWER;
    member.open();
    member.apply((...start) => new Codecs.OpenClientEncoder().wrapAndApplyHeader(...start));
    member.apply(() => ({ limit: 3 }));
    assert.deepEqual(member.offers, []);
    useFormat(member, NEWEST_FORMAT);
    assert.deepEqual([member.call(['add', 1]), member.takeOffers(), member.errors], [[], [USE_FORMAT], []]);
  });

  it('notes the format in its directory, never an older one, and ends at one that it does not know', () => {
    const member = new HostedService(one).start();
    writeMemberCount('/data', { members: 1, format: 3 }, member.platform);
    useFormat(member, 2);
    assert.deepEqual(readMemberCount('/data', member.platform), { members: 1, format: 3 });
    useFormat(member, 4);
    assert.deepEqual(readMemberCount('/data', member.platform), { members: 1, format: 4 });
    assert.throws(() => useFormat(member, NEWEST_FORMAT + 1), /update aeron-ts on this member/);

    const copied = new HostedService(one);
    writeMemberCount('/data', { members: 3 }, copied.platform);
    assert.deepEqual(readMemberCount('/data', copied.startFrom(member).platform), { members: 3, format: 4 });
  });
});

/** A member that has applied a call in this format. */
function inFormat(format: LogFormat, endpoints: readonly string[]): HostedService {
  const member = new HostedService(one, endpoints).start();
  useFormat(member, format);
  member.open();
  member.call(['add', 1]);
  member.takeOffers();
  return member;
}

describe('a service with a log of the previous format', () => {
  it('answers clients at once, and offers the newest format after an hour, also after a snapshot', () => {
    const first = inFormat(PREVIOUS_FORMAT, ALONE);
    for (const member of [new HostedService(one, ALONE).startFrom(first), first]) {
      member.open();
      assert.equal(member.takeSent().length, 1);
      const offers = [3_600_999n, 3_601_000n].map((time) => {
        member.cluster.time = time;
        member.call(['add', 1]);
        return member.takeOffers();
      });
      assert.deepEqual(offers, [[], [USE_FORMAT]]);
    }
  });

  it('keeps it although no call was made yet', () => {
    const member = new HostedService(one, THREE).start();
    useFormat(member, PREVIOUS_FORMAT);
    member.open();
    assert.deepEqual([member.takeSent().length, member.takeOffers()], [1, []]);
  });

  it('begins the hour again when a member returns to the previous release', () => {
    const upgrade = {
      phase: 'serving',
      isNew: false,
      awaitsRelease: false,
      core: { format: PREVIOUS_FORMAT },
    } as const;
    const choice = new FormatChoice(upgrade, { isMember: true, proposesCode: true });
    const next = (hours: number) =>
      choice.next(hours * 3_600_000, hours === 2 ? PREVIOUS_FORMAT : NEWEST_FORMAT, false);
    assert.deepEqual([1, 2, 3, 4].map(next), [undefined, undefined, undefined, NEWEST_FORMAT]);
  });
});

describe('a service with a log of an older format', () => {
  const USE_PREVIOUS = { ...USE_FORMAT, format: PREVIOUS_FORMAT, keepsStrictness: true };
  /** A new leader, with a client that waits. */
  const leaderOf = (format: LogFormat, endpoints: readonly string[]): HostedService => {
    const member = new HostedService(one, endpoints).startFrom(inFormat(format, []));
    member.term();
    member.open();
    assert.deepEqual(member.takeSent(), []);
    return member;
  };

  it('adopts the newest one at the start of its term, before it answers', () => {
    for (let format = 1; format < PREVIOUS_FORMAT; format++) {
      const member = leaderOf(format as LogFormat, ALONE);
      assert.deepEqual([member.commit(), member.takeSent().length], [[USE_FORMAT], 1]);
    }
  });

  it('adopts the previous one after three seconds if a member is silent', () => {
    const member = leaderOf(8, THREE);
    while (member.service.format === 8) {
      assert.deepEqual(member.takeSent(), []);
      member.expire('check');
      member.commit();
    }
    const { service, cluster } = member;
    assert.deepEqual([service.format, service.core.keptStrictness], [PREVIOUS_FORMAT, 8]);
    assert.deepEqual([cluster.time, member.takeSent().length], [4000n, 1]);
  });

  it('adopts the previous one at once if it does not know the members', () => {
    assert.deepEqual(leaderOf(8, []).commit(), [USE_PREVIOUS]);
  });
});

describe('the service of a leader', () => {
  it('describes itself at a heartbeat, asks for missing calls, and refuses a client that it does not know', () => {
    const member = new HostedService(one).begin();
    assert.deepEqual(member.call(), [[1, 'opened', 0, 200, FACTS]]);
    assert.deepEqual(member.call(['add', 3]), [[1, 'results', 200, 1, [[0, 3]]]]);
    member.sequence = 5;
    assert.deepEqual(member.call(['add', 3]), [[1, 'resume', 200, 2]]);
    member.clientId = 8;
    assert.deepEqual(member.call(['add', 3]), [[1, 'unknown', 8, 6]]);
  });

  it('sends a topic to a session until that leaves it or closes, or the term ends', () => {
    const member = new HostedService(one).begin();
    for (const id of [2, 3, 4]) {
      member.follow(id, 'said');
    }
    member.takeSent();
    const receivers = () =>
      member
        .call(['say', 'hi'])
        .slice(1)
        .map(([id]) => id);
    assert.deepEqual(receivers(), [2, 3, 4]);
    member.apply((...start) => new Codecs.UnfollowEncoder().wrapAndApplyHeader(...start).putPayload(encode('said')), 2);
    member.service.onSessionClose(member.session(3));
    assert.deepEqual(receivers(), [4]);
    member.term();
    assert.deepEqual(receivers(), []);
  });

  it('refuses data through the log while its memory is full', () => {
    const thread = new PlayedThread();
    const member = new HostedService(one, [], thread).begin();
    assert.deepEqual([member.result('note', 'a'), member.result('note', 'long enough')], [1, 2]);
    thread.heap.share = 0.95;
    member.work();
    member.work();
    assert.deepEqual(member.takeOffers(), [{ kind: 'limitGrowth', isLimited: true }]);
    // That offer was dropped.
    member.work(1e9);
    assert.deepEqual(member.commit(), [{ kind: 'limitGrowth', isLimited: true }]);
    assert.match(`${member.result('note', 'c')}`, /^MEMORY_FULL/);
    thread.heap.share = 0.5;
    member.work(1e9);
    assert.deepEqual(member.commit(), [{ kind: 'limitGrowth', isLimited: false }]);
    assert.deepEqual([member.result('note', 'c'), member.commit()], [3, []]);
  });

  it('sends the results around a slow query at once, and that of the copy if the session is still open', () => {
    const thread = Object.assign(new PlayedThread(), { interrupts: true });
    const member = new HostedService(one, [], thread).begin();
    assert.deepEqual(member.call(['add', 1], ['sum', 'x'], ['sum'], ['add', 2]), [
      [1, 'results', 200, 1, [[0, 1]]],
      [1, 'results', 200, 4, [[0, 3]]],
    ]);
    const copy = thread.copies[0]!;
    // The copy stays before the entry, which ends at 400.
    assert.deepEqual([member.work(), copy.asked[0]!.position, copy.position], [0, 399, 399]);
    copy.answer(resultOf(7), 50, [new AeronError('HANDLER_FAILED', 'in the copy')]);
    assert.deepEqual(
      [member.work(), member.takeSent(), codesOf(member)],
      [1, [[1, 'results', 200, 2, [[0, 7]]]], ['HANDLER_FAILED']],
    );
    member.sessions.clear();
    copy.answer(resultOf(8));
    assert.deepEqual([member.work(), member.takeSent()], [1, []]);
  });

  it('closes an idle copy of shared pages when a trial begins', () => {
    const rows = table((row: { id: number }) => row, { key: 'id' });
    const parts = { name: 'rows', state: () => ({ rows }), commands: {}, queries: { sum: () => 0 } };
    const first = defineService(parts);
    const next = defineService({ ...parts, version: 2, previous: first, migrate: { 1: () => {} } });
    const thread = Object.assign(new PlayedThread(), { interrupts: true, sharesPages: true });
    const member = new HostedService(next as never, ALONE, thread).begin(first as never);
    Object.assign(member.cluster, { sessionHeader: { leadershipTermId: 0 }, sessions: { list: [] } });
    const closedCopies = () => {
      while (member.work() > 0) {}
      return thread.copies.map(({ isClosed }) => isClosed);
    };
    member.call(['sum']);
    closedCopies();
    thread.copies[0]!.answer(resultOf(0));
    assert.deepEqual(closedCopies(), [false]);
    member.expire('check');
    assert.deepEqual(closedCopies(), [true, false]);
  });

  for (const event of ['onRoleChange', 'onTerminate'] as const) {
    it(`closes the copies for queries and for a migration in ${event}`, () => {
      const thread = Object.assign(new PlayedThread(), { interrupts: true });
      const member = new HostedService(two, ALONE, thread).begin(one);
      member.call(['sum']);
      member.expire('check');
      member.service[event]();
      assert.deepEqual([thread.copies.map(({ isClosed }) => isClosed), member.work()], [[true, true], 0]);
    });
  }
});

describe('the cluster timer of a service', () => {
  it('has the earliest deadline of its timers', () => {
    const member = new HostedService(one).begin();
    const deadlines = [5000, 6000, 3000, -7].map((timeMs) => member.call(['at', timeMs]) && member.timers.handlers);
    assert.deepEqual(deadlines, [5000, 5000, 3000, 0]);
    member.service.onTimerEvent(1n, 9000n);
    member.expire('handlers');
    assert.deepEqual([{ ...member.timers }, member.result('sum')], [{ handlers: 3000 }, 1]);
  });

  it('is not set again after a snapshot, from which the consensus module has it', () => {
    const first = new HostedService(one).begin();
    first.call(['at', 5000]);
    const member = new HostedService(one).startFrom(first);
    member.call(['at', 5000]);
    assert.deepEqual(member.timers, {});
  });

  it('counts in the unit of the cluster, up to the greatest time that the log can have', () => {
    const deadlineOf = (timeUnit: ClusterTimeUnit, timeMs: number) => {
      const member = new HostedService(one).begin();
      const deadlines: bigint[] = [];
      Object.assign(member.cluster, { timeUnit, scheduleTimer: (_: bigint, time: bigint) => deadlines.push(time) });
      member.call(['at', timeMs]);
      return deadlines[0];
    };
    const { MICROS, NANOS } = ClusterTimeUnit;
    assert.deepEqual(
      [deadlineOf(MICROS, 5), deadlineOf(NANOS, 5), deadlineOf(NANOS, 2 ** 50)],
      [5000n, 5_000_000n, 0x7fff_ffff_ffff_ffffn],
    );
  });
});

describe('the digest of a member', () => {
  function digestAfter(member: HostedService, amount: number): Digest {
    member.call(['add', amount]);
    member.expire('check');
    return member.takeOffers()[0] as Digest;
  }

  it('is offered 250 ms after the first change, and not for queries', () => {
    const member = new HostedService(one, THREE.slice(1)).begin();
    member.cluster.memberId = 1;
    member.call(['add', 1]);
    member.cluster.time = 1100n;
    member.call(['add', 1]);
    assert.deepEqual({ ...member.timers }, { check: 1250 });
    const { hash } = decode(member.service.replicated) as { hash: number };
    member.expire('check');
    assert.deepEqual(member.takeOffers(), [
      {
        kind: 'digest',
        position: 600,
        token: 0,
        memberId: 1,
        serviceVersion: 1,
        hash: hash >>> 0,
        snapshotPosition: -1,
        snapshotHash: 0,
        newestFormat: NEWEST_FORMAT,
        nextVersion: 0,
        nextHash: 0,
      },
    ]);
    member.call(['sum']);
    assert.deepEqual({ ...member.timers }, {});
    member.call(['add', 1]);
    assert.deepEqual(member.timers, { check: 1500 });
  });

  it('is the same on a member that has taken a snapshot, and on one that has loaded it', () => {
    const first = new HostedService(one, THREE).begin();
    first.call(['add', 5]);
    const second = new HostedService(one, THREE).startFrom(first);
    const digest = digestAfter(first, 1);
    assert.deepEqual([digest.snapshotPosition, digest.snapshotHash], [400, hashOf({ sum: 5, notes: [] }, 0) >>> 0]);
    assert.deepEqual(digestAfter(second, 1), digest);
  });

  it('has no hash once, after a migration that the members have run at different positions', () => {
    const old = new HostedService(one).begin();
    const restored = new HostedService(onlyTwo, THREE).startFrom(old);
    const replayed = new HostedService(two, THREE).begin(one);
    replayed.call(['add', 1]);
    for (const member of [restored, replayed]) {
      member.term(onlyTwo);
      const { hash, snapshotPosition, serviceVersion } = digestAfter(member, 1);
      assert.deepEqual([hash, snapshotPosition, serviceVersion], [0, -1, 2]);
      assert.notEqual(digestAfter(member, 1).hash, 0);
    }
  });

  it('is offered by a single member once another one was added', () => {
    const member = new HostedService(one, ALONE).begin();
    member.call(['add', 1]);
    assert.deepEqual([{ ...member.timers }, member.service.doBackgroundWork], [{}, undefined]);
    new MemberDirectory(member.platform.files, '/data').replace(
      'members',
      '0,a:1,a:2,a:3,a:4,a:5|4,e:1,e:2,e:3,e:4,e:5',
    );
    member.term();
    assert.equal(digestAfter(member, 1).serviceVersion, 1);
  });

  it('keeps it from taking snapshots when that of the leader differs', () => {
    const member = new HostedService(one, THREE).begin();
    const { position } = digestAfter(member, 1);
    member.apply((...start) =>
      new Codecs.DigestEncoder()
        .wrapAndApplyHeader(...start)
        .position(position)
        .token(5)
        .memberId(1)
        .serviceVersion(1)
        .hash(1),
    );
    assert.throws(() => member.snapshot(), { code: 'MEMBERS_DIFFER' });
  });
});

describe('a single member with the next version', () => {
  /** Returns a member that has offered to prepare the switch. */
  function ready(sum: number): HostedService {
    const member = new HostedService(two, ALONE).begin(one);
    member.call(['add', sum], ['at', 1600]);
    member.expire('check');
    assert.deepEqual(member.offers, []);
    member.expire('check');
    return member;
  }

  it('announces the pause, lets calls and timers wait, and then asks its clients for them', () => {
    const member = ready(3);
    assert.deepEqual(member.commit(), [{ kind: 'prepareVersion', version: 2 }]);
    const upgrade = { version: 2, stage: 'pausing', reason: 'calls wait while the state is migrated to version 2' };
    assert.deepEqual(member.takeSent(), [[1, 'opened', 0, 200, { ...FACTS, upgrade }]]);
    member.expire('handlers');
    assert.deepEqual([member.call(['add', 10]), member.timers.handlers], [[], undefined]);
    assert.deepEqual(member.commit(), [{ kind: 'useVersion', version: 2, preparedAt: 700 }]);
    assert.deepEqual(member.takeSent(), [
      [1, 'opened', 0, 200, { ...FACTS, version: 2 }],
      [1, 'resume', 200, 3],
    ]);
    member.expire('handlers');
    member.sequence = 3;
    assert.equal(member.result('add', 10), 311);
  });

  it('asks for a snapshot after the switch until its consensus module is free, and then rests', () => {
    const member = ready(3);
    const { NEUTRAL, SNAPSHOT, SUSPEND } = ClusterControlToggle;
    member.commit();
    member.commit();
    const toggles = [SUSPEND, NEUTRAL].map((toggle) => {
      member.toggle.putInt32(0, toggle);
      member.expire('check');
      return member.toggle.getInt32(0);
    });
    assert.deepEqual([toggles, member.timers.check], [[SUSPEND, SNAPSHOT], undefined]);
  });

  it('asks for no snapshot when one was taken since the switch', () => {
    const member = ready(3);
    member.commit();
    member.commit();
    member.snapshot();
    member.expire('check');
    assert.deepEqual([member.toggle.getInt32(0), member.timers.check], [ClusterControlToggle.NEUTRAL, undefined]);
  });

  it('is still in the pause after a snapshot, and ignores the end of another pause', () => {
    const first = ready(3);
    first.commit();
    const member = new HostedService(two, ALONE).startFrom(first);
    const versions = [600, 700].map((preparedAt) => {
      member.apply((...start) =>
        new Codecs.UseVersionEncoder()
          .wrapAndApplyHeader(...start)
          .preparedAt(preparedAt)
          .serviceVersion(2),
      );
      return member.service.version;
    });
    assert.deepEqual([versions, member.timers, member.result('sum')], [[1, 2], { handlers: 1600, check: 1750 }, 300]);
  });

  it('begins a new log with it, without a migration', () => {
    const member = new HostedService({ ...two, state: () => ({ sum: 7 }) }, ALONE).start();
    member.term();
    assert.equal(member.service.version, 2);
    member.open();
    assert.equal(member.result('sum'), 7);
  });

  it('repeats a lost end of the pause at a call, at a comparison and in a new term', () => {
    const member = ready(3);
    member.commit();
    const end = member.takeOffers();
    for (const event of [() => member.call(['sum']), () => member.expire('check'), () => member.term()]) {
      member.cluster.time += 1000n;
      event();
      assert.deepEqual(member.takeOffers(), end, `${event}`);
    }
  });

  it('stays at its version when the migration fails, says so, and tries again in the next term', () => {
    const member = ready(-1);
    member.commit();
    assert.deepEqual(
      [member.commit(), codesOf(member)],
      [[{ kind: 'useVersion', version: 0, preparedAt: 700 }], ['UPGRADE_FAILED']],
    );
    const upgrade = {
      version: 2,
      stage: 'stuck',
      reason: 'the migration has failed; the error log of the leader says why',
    };
    assert.deepEqual(member.takeSent()[1], [1, 'opened', 0, 200, { ...FACTS, upgrade }]);
    member.expire('check');
    // The timer that has waited in the pause adds 1.
    assert.deepEqual([member.offers, member.timers.check, member.result('add', 2)], [[], undefined, 2]);
    member.term();
    member.expire('check');
    member.expire('check');
    assert.deepEqual(member.takeOffers(), [{ kind: 'prepareVersion', version: 2 }]);
  });

  it('tries the migration on a copy, and announces a pause of 100 ms or more', () => {
    const announcements = [99, 100].map((elapsedMs) => {
      const thread = new PlayedThread();
      const member = new HostedService(two, ALONE, thread).begin(one);
      member.expire('check');
      const upgrade = { version: 2, stage: 'waiting', reason: 'the leader tries the migration' };
      assert.deepEqual(member.call(), [[1, 'opened', 0, 200, { ...FACTS, upgrade }]]);
      const copy = thread.copies[0]!;
      copy.messages.push({ kind: 'begins' });
      member.work(1e9);
      member.work(30e9);
      copy.answer(undefined, elapsedMs);
      copy.answer(true);
      copy.answer({ plan: { filled: [], early: [] }, rewritten: [], isBlocking: true, isLasting: false });
      member.work();
      member.work(60e9);
      const questions = [{ trialOf: undefined, checked: undefined }, { pagesToCheck: 500 }, 'the findings'];
      assert.deepEqual(
        [copy.asked, copy.isClosed, member.errors],
        [questions.map((question) => ({ position: 400, question })), true, []],
      );
      member.expire('check');
      assert.equal(member.commit().length, 1);
      return member.takeSent().length;
    });
    assert.deepEqual(announcements, [0, 1]);
  });

  it('ends a trial with its term, and after more than 30 s', () => {
    const thread = new PlayedThread();
    const member = new HostedService(two, ALONE, thread).begin(one);
    member.expire('check');
    member.term();
    member.expire('check');
    thread.copies[1]!.messages.push({ kind: 'begins' });
    member.work();
    member.work(30e9 + 1);
    assert.deepEqual(
      [thread.copies.map(({ isClosed }) => isClosed), codesOf(member)],
      [[true, true], ['UPGRADE_FAILED']],
    );
  });

  it('waits for a member that has just been added', () => {
    const member = new HostedService(two, ALONE).begin(one);
    member.expire('check');
    new MemberDirectory(member.platform.files, '/data').replace(
      'members',
      '0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5',
    );
    member.expire('check');
    assert.deepEqual(member.offers, []);
  });

  it('skips the calls that its operator has listed, also after the switch', () => {
    const member = new HostedService(two, ALONE);
    member.platform.files.writeWhole('/data/skipped-calls', new TextEncoder().encode('\n800.0\n'));
    member.begin(one).expire('check');
    member.expire('check');
    member.commit();
    member.commit();
    member.takeSent();
    assert.match(`${member.service.version} ${member.result('add', 1)}`, /^2 CALL_SKIPPED/);
    member.platform.files.writeWhole('/data/skipped-calls', new TextEncoder().encode('800'));
    assert.throws(() => member.start(), { code: 'CONFIGURATION' });
  });
});

describe('a service whose log continues with another version', () => {
  it('applies no call, timer or switch, and takes no snapshot, without that version', () => {
    const member = new HostedService(one).begin();
    member.call(['at', 2000]);
    member.term(onlyTwo);
    const prepare = () =>
      member.apply((...start) => new Codecs.PrepareVersionEncoder().wrapAndApplyHeader(...start).serviceVersion(3));
    for (const entry of [() => member.call(['sum']), () => member.expire('handlers'), prepare]) {
      assert.throws(entry, /answered by version 2 .* Run version 2 here$/);
    }
    assert.throws(() => member.snapshot(), { code: 'OTHER_VERSION' });
  });

  it('does not apply the calls of the old version after a snapshot of that', () => {
    const member = new HostedService(onlyTwo).startFrom(new HostedService(one).begin());
    assert.throws(() => member.call(['sum']), /Give this program version 1 too/);
  });

  it('can go back until the new version has answered a call', () => {
    const member = new HostedService(two).begin(one);
    member.call(['add', 3]);
    member.term(onlyTwo);
    member.open();
    assert.deepEqual(member.takeSent(), [[1, 'opened', 9, member.clientId, { ...FACTS, version: 2 }]]);
    member.term(one);
    assert.equal(member.result('add', 1), 4);
    member.term(onlyTwo);
    assert.equal(member.result('add', 1), 401);
    member.term(one);
    assert.deepEqual([member.result('add', 1), member.timers], [402, {}]);
  });
});

describe('a copy of a service', () => {
  it('is closed when it has given its state for a snapshot, has failed, or is no longer waited for', () => {
    const state = new HostedService(one).begin().service.answer(WHOLE_STATE);
    const thread = new PlayedThread();
    const states: unknown[] = [];
    const [answered, failed, cancelled] = [1, 2, 3].map(() =>
      copiedState(thread.openCopy(), 640, (each) => states.push(each)),
    );
    const cause = new AeronError('LOG_PURGED', 'gone');
    thread.copies[0]!.answer(state);
    thread.copies[1]!.messages.push({ kind: 'failed', errors: [cause] });
    assert.deepEqual([answered!.next().done, cancelled!.next().done, states], [true, false, [state]]);
    assert.throws(() => failed!.next(), { code: 'SNAPSHOT_FAILED', cause });
    cancelled!.return(undefined as never);
    for (const { asked, isClosed } of thread.copies) {
      assert.deepEqual([asked, isClosed], [[{ position: 640, question: WHOLE_STATE }], true]);
    }
  });

  it('answers with queries, pages of topics, the trial of a migration and its whole state', () => {
    const member = new HostedService(two).begin(one);
    const { service } = member;
    const ask = (name: string) => decode(service.answer({ question: { name }, entry: { nowMs: 0 } } as CopyQuestion));
    member.call(['add', -1], ['say', 'a'], ['say', 'b']);
    assert.deepEqual(
      [ask('sum'), service.answer({ trialOf: undefined })?.message],
      [[0, -1], 'migrate[1] has failed: a debt'],
    );
    assert.match(`${ask('other')}`, /UNKNOWN_CALL/);
    assert.deepEqual(decode(service.answer({ topic: 'said', number: 1 })), {
      topic: 'said',
      oldest: 1,
      newest: 2,
      firstNumber: 2,
      messages: [encode('b')],
    });
    member.call(['add', 3]);
    assert.equal(service.answer({ trialOf: undefined }), undefined);
    member.term(onlyTwo);
    assert.deepEqual(service.answer(WHOLE_STATE), {
      header: { format: NEWEST_FORMAT, service: 'sum', serviceVersion: 2 },
      bytes: service.replicated,
      hash: hashOf({ sum: 200, notes: [] }, 0) >>> 0,
      tablesHash: hashOf([], 0),
    });
  });
});

describe('the notes in the directory of a member', () => {
  it('replace the members of the options, except in copies, and are read once per second', () => {
    const { platform, cluster } = new HostedService(one);
    writeMemberCount('/data', { members: 1 }, platform);
    assert.equal(new TextDecoder().decode(platform.files.readWhole('/data/member-count')), '1\n');
    new MemberDirectory(platform.files, '/data').replace('members', '0,a:1,a:2,a:3,a:4,a:5|4,e:1,e:2,e:3,e:4,e:5');
    assert.deepEqual(
      [readMemberCount('/data', platform), readMemberCount('/', platform)],
      [{ members: 2, format: undefined }, undefined],
    );
    const known = [ALONE, []].map((given) => {
      const members = new KnownMembers(given);
      members.read(cluster as unknown as Cluster);
      assert.deepEqual(
        [0, 1e9 - 1, 1e9].map((nowNs) => members.isDue(nowNs)),
        [true, false, true],
      );
      return [members.ids, members.ingressEndpoints, members.isShared];
    });
    assert.deepEqual(known, [
      [[0, 4], '0=a:1,4=e:1', true],
      [[], '', false],
    ]);
  });

  it('say where the code is if that is a file, and whether it has changed', () => {
    const { platform } = new HostedService(one);
    assert.equal(readServiceNote('/data', platform), undefined);
    const note = { name: 'sum', module: 'file:///data/my%20sum.js', determinismGuard: false };
    platform.files.writeWhole('/data/my sum.js', Uint8Array.of(1));
    writeServiceNote('/data', note, platform);
    const moduleHash = hashOf(Uint8Array.of(1), 0) >>> 0;
    assert.deepEqual(readServiceNote('/data', platform), { ...note, moduleHash });
    platform.files.writeWhole('/data/my sum.js', Uint8Array.of(2));
    assert.notEqual(hashOfModule(note.module, platform), moduleHash);
    writeServiceNote('/data', { name: 'sum', module: 'data:,1', determinismGuard: true }, platform);
    assert.deepEqual(readServiceNote('/data', platform), {
      name: 'sum',
      module: undefined,
      determinismGuard: true,
      moduleHash: undefined,
    });
  });
});
