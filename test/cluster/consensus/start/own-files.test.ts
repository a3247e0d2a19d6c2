import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ArchiveError, ArchiveErrorCode } from '../../../../src/archive/client/mod.ts';
import { SnapshotMark, SnapshotMarkerEncoder } from '../../../../src/cluster/codecs/mod.ts';
import { SessionTable } from '../../../../src/cluster/consensus/clients/session-table.ts';
import { MemberListSearch } from '../../../../src/cluster/consensus/log/member-list-search.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import {
  findDamage,
  IGNORING_SNAPSHOT,
  terminateIfDamaged,
} from '../../../../src/cluster/consensus/start/find-damage.ts';
import { recover } from '../../../../src/cluster/consensus/start/recovery.ts';
import { restoreRecordingLog } from '../../../../src/cluster/consensus/start/restore-recording-log.ts';
import {
  ClusterError,
  findRecoveryState,
  noteJoining,
  noteRestoredTermId,
  SnapshotType,
} from '../../../../src/cluster/protocol/mod.ts';
import { fakeNode, LogEntries, memberListAt, moduleSnapshot, snapshotOf } from '../fake-node.ts';
import { finish, newCounter, ONE_MEMBER, throwing } from '../fake-parts.ts';
import { answered } from '../fake-requests.ts';
import { encoded } from '../fake-streams.ts';

const { members, message, snapshot, term } = LogEntries;

function serviceSnapshot(logPosition: number, content: number): Uint8Array[] {
  const marks = [SnapshotMark.BEGIN, SnapshotMark.END].map((mark) =>
    encoded(SnapshotMarkerEncoder, { typeId: SnapshotType.SERVICE, logPosition, mark }),
  );
  return [...marks, Uint8Array.of(content)];
}

function setUp(options: ConsensusModuleOptions = {}) {
  const node = fakeNode(options);
  const { calls, snapshotRecording, store } = node;
  return {
    ...node,
    lists: new MemberListSearch(node as never),
    nodeState: { candidateTermId: () => -1, proposeMaxCandidateTermId: calls.method('vote') },
    /** Stores the snapshots of the services, in the order of their ids, and of the consensus module. */
    storeSnapshot(logPosition: number, ofServices: number[], ofModule: number, contents = ofServices) {
      const checksums = ofServices.map((id, serviceId) => {
        store(id, 106, serviceSnapshot(logPosition, contents[serviceId]!));
        return finish(snapshotRecording.checksum(serviceId, id));
      });
      store(ofModule, 107, moduleSnapshot(logPosition, checksums.reverse()));
    },
  };
}

/** A member with a snapshot at position 200, in recordings 1 and 2, and a log up to 400 in recording 0. */
function withFiles(options: ConsensusModuleOptions = {}, listedPosition = 200) {
  const member = setUp(options);
  const log = member.store(0, 100, [term(0, 0), snapshot(0, 200), members(300), message()]);
  member.storeSnapshot(200, [1], 2);
  member.recordingLog.appendTerm(0, 0, 0, 8n);
  member.recordingLog.appendSnapshot(snapshotOf(1, 0, listedPosition));
  member.recordingLog.appendSnapshot(snapshotOf(2, -1, listedPosition));
  return { ...member, log, damage: () => finish(findDamage(member as never))?.message };
}

describe('a lost recording log', () => {
  function restore(member: ReturnType<typeof setUp>) {
    finish(restoreRecordingLog(member as never));
    return member.entries();
  }

  it('is restored with all terms and the latest complete snapshot, and the member does not vote in the next term', () => {
    const member = setUp();
    member.store(0, 100, [
      term(0, 0),
      snapshot(0, 200),
      term(2, 200),
      snapshot(2, 400),
      snapshot(2, 500),
      snapshot(2, 600),
    ]);
    for (const [position, id] of [
      [200, 1],
      [400, 3],
      [500, 5],
      [600, 7],
      [700, 9],
    ] as const) {
      member.storeSnapshot(position, [id], id + 1);
    }
    member.recordings.get(6)!.messages.pop();
    member.store(8, 107, [...moduleSnapshot(600), message()]);
    assert.deepEqual(restore(member), [
      ['term', 0, 0, 0, 200, 8n, -1],
      ['term', 0, 1, 200, 200, 8n, -1],
      ['term', 0, 2, 200, -1, 8n, -1],
      ['snapshot', 3, 2, 200, 400, 9n, 0],
      ['snapshot', 4, 2, 200, 400, 9n, -1],
    ]);
    member.calls.expect(['archive.tryStopRecordingByIdentity', 0], /recording.log was missing or empty/, [
      'vote',
      3,
      0,
      100_000,
    ]);
    member.nodeState.candidateTermId = () => 3;
    restore(member);
    member.calls.expect();
  });

  it('is restored from the longest log of the latest term', () => {
    const member = setUp();
    for (const [id, [termId, length]] of (
      [
        [1, 1],
        [1, 2],
        [1, 0],
        [0, 5],
      ] as const
    ).entries()) {
      member.store(id, 100, [term(termId, 0), ...Array.from({ length }, message)]);
    }
    member.store(4, 100, [message()]);
    member.store(5, 101, [term(2, 0)]);
    assert.deepEqual(restore(member), [
      ['term', 1, 0, 0, 0, 8n, -1],
      ['term', 1, 1, 0, -1, 8n, -1],
    ]);
  });

  it('tells the snapshots of services apart by their checksums, also when the beginning of the term was purged', () => {
    const member = setUp({ serviceCount: 3 });
    member.store(0, 100, [snapshot(4, 600), snapshot(4, 700)], 500);
    member.storeSnapshot(600, [1, 2, 3], 4, [7, 8, 8]);
    member.storeSnapshot(700, [5, 6, 7], 8);
    member.store(6, 106, serviceSnapshot(700, 99));
    assert.deepEqual(restore(member), [
      ['term', 0, 4, 500, -1, 9n, -1],
      ...[
        [2, 2],
        [3, 1],
        [1, 0],
        [4, -1],
      ].map(([id, serviceId]) => ['snapshot', id, 4, 500, 600, 9n, serviceId]),
    ]);
  });

  it('needs no checksums for one service', () => {
    const member = setUp();
    member.store(0, 100, [term(0, 0), snapshot(0, 200)]);
    member.store(1, 106, serviceSnapshot(200, 1));
    member.store(2, 107, moduleSnapshot(200));
    assert.deepEqual(
      restore(member).map(([, id]) => id),
      [0, 1, 2],
    );
  });

  it('needs a snapshot when the log was purged or seeded, and only then', () => {
    const attempt = (termId: number, position: number) => () => {
      const member = setUp();
      member.store(0, 100, [term(termId, position)], position);
      member.store(1, 107, moduleSnapshot(900));
      return restore(member);
    };
    assert.deepEqual(attempt(0, 0)(), [['term', 0, 0, 0, -1, 8n, -1]]);
    assert.throws(attempt(0, 100), { code: 'LOST_RECORDING_LOG' });
    assert.throws(attempt(1, 0), { code: 'LOST_RECORDING_LOG' });
  });

  it('is not restored for a member that is new, has deleted its directory, or was making its first copy', () => {
    const [fresh, deleted, joining] = [setUp(), setUp({ deleteDirOnStart: true }), setUp()];
    deleted.store(0, 100, [term(0, 0)]);
    joining.store(0, 100, [term(0, 0)]);
    noteJoining(joining.files, '/cluster', true);
    for (const member of [fresh, deleted, joining]) {
      assert.deepEqual([restore(member), member.calls.take()], [[], []]);
    }
  });
});

describe('the check of the files before a start', () => {
  for (const [what, expected, harm] of [
    [
      'a changed snapshot of a service',
      /service=0 .* it has length=300 checksum/,
      ({ store }) => store(1, 106, serviceSnapshot(200, 9)),
    ],
    [
      'a truncated snapshot of a service',
      /service=0 .* ended at position 200 instead of 300/,
      ({ recordings }) => recordings.get(1)!.messages.pop(),
    ],
    [
      'a truncated snapshot of the module',
      /module's snapshot .* ended unexpectedly/,
      ({ recordings }) => recordings.get(2)!.messages.pop(),
    ],
    ['a snapshot of another position', /taken at logPosition=100/, ({ store }) => store(2, 107, moduleSnapshot(100))],
    [
      'a truncated log',
      /log after logPosition=200 .* ended at position 300 instead of 400/,
      ({ log }) => log.messages.pop(),
    ],
    ['a log that begins after the snapshot', /purged up to position 300/, ({ store }) => store(0, 100, [], 300)],
  ] satisfies [string, RegExp, (member: ReturnType<typeof withFiles>) => unknown][]) {
    it(`finds ${what}`, () => {
      const member = withFiles();
      assert.equal(member.damage(), undefined);
      harm(member);
      assert.match(member.damage()!, expected);
    });
  }

  it('accepts a snapshot that begins a new log', () => {
    assert.equal(withFiles({}, 0).damage(), undefined);
  });

  it('takes neither a single failure nor a busy archive for damage', (t) => {
    const { archive, damage, lists } = withFiles();
    t.mock.method(archive, 'startReplay', throwing(new ArchiveError('paused')), { times: 1 });
    assert.equal(damage(), undefined);
    for (const error of [
      new ArchiveError('busy', ArchiveErrorCode.MAX_REPLAYS),
      new ClusterError('ARCHIVE_TIMEOUT', 'slow'),
    ]) {
      lists.read = throwing(error);
      assert.equal(damage(), undefined);
    }
  });

  it('leaves the log of a single member to its replay, and ends the member when that has failed', () => {
    const member = withFiles({ clusterMembers: ONE_MEMBER });
    const check = () => finish(terminateIfDamaged(member as never, member.failures));
    check();
    member.log.messages.pop();
    assert.equal(member.damage(), undefined);
    assert.throws(check, { code: 'AGENT_TERMINATION' });
  });

  it('reads what is left of the last term buffer when there is nothing to replay', () => {
    const { damage, replays, store } = withFiles({ clusterMembers: ONE_MEMBER });
    store(0, 100, [message()], 100);
    assert.deepEqual([damage(), replays.at(-1)], [undefined, [0, 100, 100]]);
  });
});

describe('the recovery of a member', () => {
  function recovering(member: ReturnType<typeof setUp>) {
    const replicated = new ReplicatedState(new SessionTable(), 1);
    replicated.memberList = memberListAt(100);
    const counters = { commitPosition: newCounter(), leadershipTermId: newCounter(77) };
    const services = {
      awaitStart: member.calls.method('await services', () =>
        answered(member.step(findRecoveryState(member.countersReader, 0)!)),
      ),
    };
    return {
      replicated,
      counters,
      run: () =>
        finish(recover({ ...member, replicated, counters, services, snapshotListener: IGNORING_SNAPSHOT } as never)),
    };
  }

  it('tells the services the snapshot, and the core the log with all lists of members', () => {
    const member = withFiles({ agreedClusterTime: true });
    const { counters, run } = recovering(member);
    const core = run();
    member.calls.expect(['await services', 200], {
      leadershipTermId: 0,
      logPosition: 200,
      timestamp: 9n,
      snapshotRecordingIds: [1],
    });
    assert.equal(findRecoveryState(member.countersReader, 0), undefined);
    assert.deepEqual(
      [core.commitPosition, core.leadershipTermId, core.logRecordingId, core.membership.lists],
      [200, 0, 0, [memberListAt(100), memberListAt(300)]],
    );
    assert.deepEqual([counters.commitPosition.get(), counters.leadershipTermId.get()], [200, 0]);
    assert.deepEqual(
      [member.recording.stopPosition, member.lists.position, member.context.clock.time()],
      [400, 400, 9n],
    );
  });

  it('forgets the lists of members from before a restore', () => {
    const member = withFiles();
    noteRestoredTermId(member.files, '/cluster', 0);
    assert.deepEqual(recovering(member).run().membership.lists, []);
  });

  it('forgets the members of a snapshot that begins a new log', () => {
    assert.deepEqual(recovering(withFiles({}, 0)).run().membership.lists, [memberListAt(300)]);
  });

  it('does not search the log of a member that has always been alone, and leaves a damaged log to the election', () => {
    const damaged = withFiles();
    damaged.log.messages.pop();
    for (const [member, position] of [
      [withFiles({ clusterMembers: ONE_MEMBER }), 400],
      [damaged, 200],
    ] as const) {
      assert.deepEqual(
        [recovering(member).run().membership.lists, member.lists.position],
        [[memberListAt(100)], position],
      );
    }
  });

  it('refuses a snapshot that lacks messages of a service', () => {
    const { replicated, run } = recovering(withFiles());
    replicated.pendingMessages(0).loadState(-3n, -6n);
    assert.throws(run, /cannot be loaded: .*incorrect pending message state/);
  });
});
