import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { AeronArchive } from '../../../../src/archive/client/mod.ts';
import {
  BackupQueryEncoder,
  BackupResponseEncoder,
  ChallengeEncoder,
  ChallengeResponseEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { MemberCore } from '../../../../src/cluster/consensus/member/member-core.ts';
import { ModuleState } from '../../../../src/cluster/consensus/member/module-state.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { awaitInvitation } from '../../../../src/cluster/consensus/start/await-invitation.ts';
import { findLeader } from '../../../../src/cluster/consensus/start/find-leader.ts';
import { connectMember } from '../../../../src/cluster/consensus/start/member-connections.ts';
import { startMember } from '../../../../src/cluster/consensus/start/member-start.ts';
import { queryBackup } from '../../../../src/cluster/consensus/start/query-backup.ts';
import { startFromLeader } from '../../../../src/cluster/consensus/start/start-from-leader.ts';
import { readLagNote, type Snapshot, writeLagNote } from '../../../../src/cluster/files/mod.ts';
import {
  ClusterError,
  ConsensusModuleState,
  isJoining,
  noteJoining,
  PROTOCOL_SEMANTIC_VERSION,
  readNotedMembers,
} from '../../../../src/cluster/protocol/mod.ts';
import { fakeNode, LogEntries, snapshotOf } from '../fake-node.ts';
import {
  Calls,
  doing,
  fakeBase,
  finish,
  newCounter,
  ONE_MEMBER,
  THREE_MEMBERS,
  throwing,
  waiting,
  waitingFor,
} from '../fake-parts.ts';
import { answered } from '../fake-requests.ts';
import { encoded } from '../fake-streams.ts';

const LEADER = {
  type: 'newLeadershipTerm',
  leaderMemberId: 1,
  leadershipTermId: 2,
  logLeadershipTermId: 1,
  nextLeadershipTermId: 2,
  logPosition: 300,
};
const CANVASS = {
  type: 'canvassPosition',
  logLeadershipTermId: -1,
  logPosition: 0,
  leadershipTermId: -1,
  followerMemberId: 0,
};
const OFFER = {
  correlationId: 40n,
  logRecordingId: 8,
  commitPositionCounterId: 11,
  leaderMemberId: 1,
  memberId: 2,
  snapshots: [snapshotOf(5, 0, 400), snapshotOf(6, -1, 400)],
  clusterMembers: THREE_MEMBERS,
};

/** A member that starts. It hears the events of `inbox`, and gets `offer` for each backup query. */
function setUp(options: ConsensusModuleOptions = {}) {
  const node = fakeNode({ leaderHeartbeatTimeoutNs: '2s', startupCanvassTimeoutNs: '4s', ...options });
  const { calls, context, roster, state, subscriptions } = node;
  const core = new MemberCore(context, state, roster);
  const inbox: object[] = [];
  const offer = { ...OFFER };
  const sent = new Calls();
  let isPolled = false;
  const links = {
    poll: () => {
      isPolled = true;
    },
    isConnected: () => isPolled,
    send: (id: number, message: object) => isPolled && sent.step({ to: id, ...message }),
    offer: () => subscriptions.at(-1)!.messages.push(encoded(BackupResponseEncoder, offer)),
  };
  const copier = {
    copyRecording: calls.method('copy log', answered(3)),
    copySnapshots: (_endpoint: string, set: Snapshot[]) =>
      answered(set.map((each) => ({ ...each, recordingId: each.recordingId + 10 }))),
    purge: calls.method('purge', () => doing(() => {})),
  };
  node.store(3, 100, [LogEntries.message(), LogEntries.message(), LogEntries.term(1, 400)], 200);
  const parts = {
    ...node,
    core,
    inbox,
    links,
    offer,
    sent,
    copier,
    consensus: { poll: () => inbox.splice(0).map((event) => core.step(event as never)) },
    nodeState: { proposeMaxCandidateTermId: calls.method('vote') },
  };
  return {
    ...parts,
    start: (damage?: Error) => startFromLeader({ ...parts, findDamage: () => answered(damage) } as never),
  };
}

describe('the search for a leader', () => {
  it('reports an empty log to all others at the status interval, until the join timeout', () => {
    const member = setUp();
    const search = waitingFor(member.clock, 100 * MILLISECOND_NS, findLeader(member as never));
    const round = [
      { to: 1, ...CANVASS },
      { to: 2, ...CANVASS },
    ];
    member.sent.expect(...round);
    waiting(search);
    member.sent.expect(...round);
    assert.equal(finish(waitingFor(member.clock, 1900 * MILLISECOND_NS, search)), undefined);
    assert.equal(member.core.onEarlyEvent, undefined);
  });

  it('ends when a quorum has no log', () => {
    const member = setUp();
    member.inbox.push({ ...CANVASS, followerMemberId: 1, logPosition: 1 });
    const search = waiting(findLeader(member as never));
    member.inbox.push({ ...CANVASS, followerMemberId: 2 });
    assert.equal(finish(search), undefined);
  });

  it('includes an added member whose list has both of them', () => {
    const member = setUp();
    const hello = (memberId: number, members: string, kind = 'NEWS') => ({
      type: 'hello',
      kind,
      memberId,
      members: `${members}|${memberId},d:1,d:2,d:3,d:4,d:5`,
    });
    member.inbox.push(
      hello(3, ONE_MEMBER),
      hello(4, ONE_MEMBER.replace('a:2', 'x:2')),
      hello(5, ONE_MEMBER, 'JOINING'),
      { ...hello(6, ''), members: ONE_MEMBER },
    );
    waiting(findLeader(member as never));
    assert.deepEqual(
      member.roster.peers.map(({ id }) => id),
      [1, 2, 3],
    );
  });
});

describe('a member that waits to be added', () => {
  const invitation = {
    type: 'hello',
    kind: 'INVITATION',
    memberId: 3,
    receiverMemberId: 0,
    endpoints: 'd:1,d:2,d:3,d:4,d:5',
    members: '',
  };

  it('says so once after ten seconds, and once that it was invited with another id', () => {
    const member = setUp();
    const steps = waitingFor(member.clock, 10 * SECOND_NS, awaitInvitation(member as never));
    member.calls.expect();
    member.inbox.push(
      { ...invitation, receiverMemberId: 4 },
      { ...invitation, receiverMemberId: 4 },
      { ...invitation, memberId: 0 },
      { ...invitation, kind: 'NEWS' },
    );
    waiting(steps);
    member.calls.expect(/waits until it is added: .* add 0 a:1/, /cannot be added as member 4/);
    member.sent.expect();
  });

  it('answers invitations, asks for the log when they list members, and follows only the leader that sent them', () => {
    const member = setUp();
    const { core, files, inbox, roster, sent } = member;
    const leader = { ...LEADER, leaderMemberId: 3 };
    inbox.push(
      invitation,
      { ...invitation, members: THREE_MEMBERS },
      LEADER,
      { ...leader, type: 'commitPosition' },
      { ...leader, leadershipTermId: 1_000_000 },
    );
    const steps = waiting(awaitInvitation(member as never));
    const answer = {
      to: 3,
      type: 'hello',
      kind: 'JOINING',
      memberId: 0,
      endpoints: 'a:1,a:2,a:3,a:4,a:5',
      receiverMemberId: 3,
      leadershipTermId: -1,
      logPosition: 0,
      origin: 0,
      members: '',
      isCommitted: false,
    };
    sent.expect(answer, answer, { to: 3, ...CANVASS });
    inbox.push(leader);
    assert.deepEqual(
      [finish(steps), roster.find(3)?.endpoints.archive, readNotedMembers(files, '/cluster'), core.onEarlyEvent],
      [leader, 'd:5', THREE_MEMBERS, undefined],
    );
  });

  it('tries again a second after a copy has failed', () => {
    const { clock, entries, inbox, offer, start } = setUp({ joinsCluster: true });
    const invite = () => inbox.push(invitation, { ...LEADER, leaderMemberId: 3 });
    offer.snapshots = [];
    invite();
    const steps = waiting(start());
    offer.snapshots = OFFER.snapshots;
    invite();
    finish(waitingFor(clock, SECOND_NS, steps));
    assert.equal(entries().length, 3);
  });
});

describe('the copy from a leader', () => {
  const vote = ['vote', 2, 0, 100_000];
  const copyLog = (stopPosition: number) => ['copy log', 'b:5', { recordingId: 8, stopPosition }, 'LEADER_SNAPSHOT'];

  it('gives an empty member the terms and the snapshots', () => {
    const { calls, entries, files, inbox, openChannels, start } = setUp();
    inbox.push({ ...LEADER, logPosition: 500 });
    finish(start());
    calls.expect(vote, copyLog(500));
    assert.deepEqual(entries(), [
      ['term', 3, 0, 0, 400, 9n, -1],
      ['snapshot', 15, 0, 0, 400, 9n, 0],
      ['snapshot', 16, 0, 0, 400, 9n, -1],
      ['term', 3, 1, 400, -1, 8n, -1],
    ]);
    assert.deepEqual([isJoining(files, '/cluster'), openChannels()], [false, []]);
  });

  it('needs no snapshot when the leader has the whole log', () => {
    const { entries, inbox, offer, start, store } = setUp();
    store(3, 100, [LogEntries.term(0, 0)]);
    offer.snapshots = [];
    inbox.push({ ...LEADER, logPosition: 100 });
    finish(start());
    assert.deepEqual(entries(), [['term', 3, 0, 0, -1, 8n, -1]]);
  });

  for (const [why, snapshots, expected] of [
    ['another number of services', OFFER.snapshots.slice(1), [/snapshots of 0 services/]],
    ['no snapshot for its purged log', [], [copyLog(300), ['purge', 3], /no snapshot at which its log begins/]],
  ] as const) {
    it(`fails when the leader has ${why}, and stays marked as unfinished`, () => {
      const { calls, entries, files, inbox, offer, start } = setUp();
      offer.snapshots = [...snapshots];
      inbox.push(LEADER);
      finish(start());
      calls.expect(vote, ...expected);
      assert.deepEqual([entries(), isJoining(files, '/cluster')], [[], true]);
    });
  }

  it('fails when the leader is silent for the join timeout', () => {
    const { calls, clock, inbox, links, start } = setUp();
    links.offer = () => 0;
    inbox.push(LEADER);
    finish(waitingFor(clock, 2 * SECOND_NS, start()));
    calls.expect(vote, /has not answered a backup query within 2s/);
  });

  it('replaces damaged files, and deletes the recordings that are no longer used', () => {
    const { calls, inbox, recordingLog, start } = setUp();
    recordingLog.appendTerm(0, 0, 0, 8n);
    recordingLog.appendSnapshot(snapshotOf(15, -1, 100));
    inbox.push(LEADER);
    finish(start(new Error('damaged')));
    calls.expect(/has damaged files/, vote, copyLog(400), ['purge', 0], /has copied log and snapshots/);
  });

  it('is tried for as long as a first election may take; then a member can start with a damaged log, but not with a damaged snapshot', () => {
    const attempt = (code: 'DAMAGED_LOG' | 'INVALID_SNAPSHOT') => {
      const { clock, recordingLog, start } = setUp();
      recordingLog.appendTerm(0, 0, 0, 8n);
      const steps = start(new ClusterError(code, 'damaged'));
      for (const seconds of [2, 1, 2, 1]) {
        waitingFor(clock, seconds * SECOND_NS, steps);
      }
      finish(steps);
    };
    attempt('DAMAGED_LOG');
    assert.throws(() => attempt('INVALID_SNAPSHOT'), { code: 'INVALID_SNAPSHOT' });
  });

  it('is not tried by the only member', () => {
    const { recordingLog, start } = setUp({ clusterMembers: ONE_MEMBER });
    finish(start());
    recordingLog.appendTerm(0, 0, 0, 8n);
    assert.throws(() => finish(start(new Error('damaged'))), /damaged/);
  });

  it('follows a note only if that is about this log and names a member, and removes the note', () => {
    for (const [followerLogPosition, leaderMemberId, expected] of [
      [100, 1, [vote, copyLog(400), ['purge', 0], /latest snapshot from member 1/]],
      [200, 1, []],
      [100, 9, []],
    ] as const) {
      const { calls, clock, files, recordingLog, start, store } = setUp();
      store(0, 100, [LogEntries.message()]);
      recordingLog.appendTerm(0, 0, 0, 8n);
      writeLagNote(files, '/cluster', { ...LEADER, leaderMemberId, followerLogPosition });
      noteJoining(files, '/cluster', true);
      finish(leaderMemberId === 9 ? waitingFor(clock, 2 * SECOND_NS, start()) : start());
      calls.expect(...expected);
      assert.deepEqual([readLagNote(files, '/cluster'), isJoining(files, '/cluster')], [undefined, false]);
    }
  });
});

describe('a backup query', () => {
  it('is repeated a second after it or the answer to a challenge was sent, until its own answer arrives', () => {
    const { aeron, clock, subscriptions } = fakeNode();
    const sent: Uint8Array[] = [];
    const encodedCredentials = new Uint8Array(5000).fill(1);
    const steps = queryBackup(aeron as never, {
      responseChannel: 'aeron:udp?endpoint=a:0',
      streamId: 108,
      logPosition: 900,
      nowNs: clock.nanoTime,
      credentialsSupplier: { encodedCredentials: () => encodedCredentials, onChallenge: (bytes) => bytes },
      send: (message, length) => sent.push(message.copyBytes(0, length)),
    });
    const query = encoded(BackupQueryEncoder, {
      correlationId: 40n,
      responseStreamId: 108,
      version: PROTOCOL_SEMANTIC_VERSION,
      logPosition: 900,
      responseChannel: 'aeron:udp?endpoint=a:4711',
      encodedCredentials,
    });
    waiting(waitingFor(clock, SECOND_NS, steps));
    const { messages } = subscriptions[0]!;
    const session = { correlationId: 40n, clusterSessionId: 3 };
    clock.nowNs += 5;
    messages.push(
      new Uint8Array(8),
      LogEntries.message(),
      encoded(BackupResponseEncoder, { ...OFFER, correlationId: 41n }),
      encoded(ChallengeEncoder, { ...session, encodedChallenge: encodedCredentials }),
    );
    waitingFor(clock, SECOND_NS, steps);
    assert.deepEqual(sent, [query, query, encoded(ChallengeResponseEncoder, { ...session, encodedCredentials })]);
    messages.push(encoded(BackupResponseEncoder, { ...OFFER, snapshots: OFFER.snapshots.toReversed() }));
    assert.deepEqual(finish(steps), OFFER);
  });
});

describe('the start of a member', () => {
  it('continues with its own snapshots when those of a standby cannot be copied', () => {
    const { calls, report, step } = fakeBase();
    const counter = newCounter();
    const stage = (name: string) => calls.method(name, answered('core'));
    finish(
      startMember({
        core: { step, begin: calls.method('begin') },
        executor: 'executor',
        state: new ModuleState(0, counter, undefined),
        report,
        restoreRecordingLog: stage('restore'),
        replicateStandbySnapshots: throwing(new Error('no standby')),
        startFromLeader: stage('copy'),
        recover: stage('recover'),
      } as never),
    );
    calls.expect(['restore'], 'no standby', ['copy'], ['recover'], ['begin', 'core', 'executor'], { type: 'started' });
    assert.equal(counter.get(), ConsensusModuleState.ACTIVE);
  });

  it('stops the recording of an earlier process, and keeps its connections only if it gets further', (t) => {
    const node = fakeNode();
    const { archive, calls, context, openChannels, recordingLog } = node;
    t.mock.method(AeronArchive, 'asyncConnect', () => answered(archive));
    const connect = (use: () => void) => finish(connectMember(context, node as never, {} as never, use));
    assert.throws(() => connect(throwing(new Error('failed'))), /failed/);
    calls.expect(['archive.close']);
    recordingLog.appendTerm(4, 0, 0, 8n);
    connect(() => {});
    calls.expect(['archive.tryStopRecordingByIdentity', 4]);
    assert.deepEqual(openChannels(), ['aeron:udp?endpoint=a:2', context.controlChannel, context.controlChannel]);
  });
});
