import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { type AeronError, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import { AeronArchive, ArchiveError, ArchiveErrorCode } from '../../../src/archive/client/mod.ts';
import {
  ChallengeEncoder,
  ChallengeResponseEncoder,
  ChangeKind,
  ChangeRequestEncoder,
  ChangeResponseEncoder,
  ChangeStatus,
  SessionEventEncoder,
  StandbySnapshotEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import { PROTOCOL_SEMANTIC_VERSION } from '../../../src/cluster/protocol/mod.ts';
import { askMember } from '../../../src/cluster/standby/ask-member.ts';
import { CommitBound } from '../../../src/cluster/standby/commit-bound.ts';
import { compareLogs } from '../../../src/cluster/standby/compare-logs.ts';
import { findSource } from '../../../src/cluster/standby/find-source.ts';
import { readFollowedMembers, writeFollowedMembers } from '../../../src/cluster/standby/followed-members.ts';
import { handOver } from '../../../src/cluster/standby/hand-over.ts';
import { LogFollower } from '../../../src/cluster/standby/log-follower.ts';
import { MemberArchive } from '../../../src/cluster/standby/member-archive.ts';
import type { StandbyOptions } from '../../../src/cluster/standby/options.ts';
import { RecordedCopy } from '../../../src/cluster/standby/recorded-copy.ts';
import { requestChange } from '../../../src/cluster/standby/request-change.ts';
import { STANDBY_STATES } from '../../../src/cluster/standby/standby-counters.ts';
import { StandbyLog } from '../../../src/cluster/standby/standby-log.ts';
import { fakeNode, snapshotOf } from '../consensus/fake-node.ts';
import { finish, ONE_MEMBER, THREE_MEMBERS, waiting, waitingFor } from '../consensus/fake-parts.ts';
import { answered } from '../consensus/fake-requests.ts';
import { encoded, FakeStream } from '../consensus/fake-streams.ts';
import { fakeStandby } from './fake-standby.ts';

const credentials = new Uint8Array(9000).fill(1);
const credentialsSupplier = { encodedCredentials: () => credentials, onChallenge: (bytes: Uint8Array) => bytes };
const RESPONSE_CHANNEL = 'aeron:udp?term-length=64k|endpoint=10.0.0.1:4711';
const challenge = (correlationId: bigint) =>
  encoded(ChallengeEncoder, { correlationId, encodedChallenge: Uint8Array.of(2) });
const proof = (correlationId: bigint) =>
  encoded(ChallengeResponseEncoder, { correlationId, encodedCredentials: Uint8Array.of(2) });
const refusal = () => encoded(SessionEventEncoder, { detail: 'not allowed' });

/** Gives the members archives. The log of each is the recording with its id in `remote`, with three messages. */
function withArchives(t: TestContext, options: StandbyOptions = {}) {
  const standby = fakeStandby(options);
  const remote = fakeNode();
  const connections = new Set<{ controlRequestChannel: string }>();
  const logs = [0, 1, 2].map((id) =>
    remote.store(
      id,
      100,
      [1, 2, 3].map((n) => Uint8Array.of(n, 9)),
    ),
  );
  const replays: object[] = [];
  const errors: Error[] = [];
  const archive = {
    ...remote.archive,
    getRecordingPosition: remote.archive.getStopPosition,
    checkForErrorResponse: () => assert.ifError(errors.shift()),
    startReplay(id: number, _channel: string, _streamId: number, params: { position: number }) {
      const { position } = params;
      if (position % 100 !== 0) {
        throw new ArchiveError('not a frame', ArchiveErrorCode.INVALID_POSITION);
      }
      replays.push({ id, ...params });
      Object.assign(standby.subscriptions.at(-1)!, {
        position,
        messages: remote.recordings.get(id)!.messages.slice(position / 100),
      });
      return answered(1n);
    },
  };
  t.mock.method(AeronArchive, 'asyncConnect', (given: { controlRequestChannel: string }) => {
    connections.add(given);
    return answered({ ...archive, close: () => connections.delete(given) });
  });
  const connect = () => finish(MemberArchive.connect(standby.asking, finish(askMember(standby.asking, 'b:2'))));
  return {
    ...standby,
    connect,
    connections,
    errors,
    logs,
    remote,
    replays,
    connected: () => [...connections].map(({ controlRequestChannel }) => controlRequestChannel.split('=')[1]),
  };
}

describe('the source of a standby', () => {
  for (const [what, sourceType, failures, endpoint] of [
    ['a follower', 'ANY', {}, 'b:2'],
    ['the leader on request', 'LEADER', {}, 'a:2'],
    ['the leader when the followers have failed', 'ANY', { 'b:2': 1, 'c:2': 1 }, 'a:2'],
    ['the follower that has failed least', 'FOLLOWER', { 'b:2': 2, 'c:2': 1 }, 'c:2'],
  ] as const) {
    it(`is ${what}`, () => {
      const { asking, offers } = fakeStandby({ sourceType });
      assert.deepEqual(finish(findSource(asking, new Map(Object.entries(failures)))), {
        endpoint,
        ownEndpoint: '10.0.0.1:0',
        offer: offers.get(endpoint),
      });
    });
  }

  it('is a follower at once, and any other member when no better one has answered for a second', () => {
    const { asking, clock, offers, openChannels } = fakeStandby();
    offers.delete('b:2');
    assert.equal(finish(findSource(asking)).endpoint, 'c:2');
    offers.delete('c:2');
    assert.equal(finish(waitingFor(clock, SECOND_NS, findSource(asking, new Map([['a:2', 1]])))).endpoint, 'a:2');
    assert.deepEqual(openChannels(), []);
  });

  for (const [clusterConsensusEndpoints, expected] of [
    ['x:2', /no member answers at x:2 \(silent for 5s\)/],
    ['unknown:2,x:2', /\(unknown:2: the host name .unknown. cannot be resolved[^;]*\)/],
    ['b:2,x:2', /not of sourceType=LEADER/],
  ] as const) {
    it(`is not found among ${clusterConsensusEndpoints} within the response timeout`, () => {
      const { asking, clock } = fakeStandby({ clusterConsensusEndpoints, sourceType: 'LEADER' });
      const search = waitingFor(clock, 5 * SECOND_NS, findSource(asking));
      assert.throws(() => finish(search), expected);
    });
  }

  it('answers at an IPv6 address when it has one', () => {
    const { asking, openChannels } = fakeStandby();
    waiting(askMember(asking, '[fd00::2]:2'));
    assert.deepEqual(
      openChannels(),
      ['[fd00::1]:0', '[fd00::2]:2'].map((endpoint) => `aeron:udp?term-length=64k|endpoint=${endpoint}`),
    );
  });
});

describe('a request for a change of the members', () => {
  const id = 2n ** 52n - 1n;
  const answer = (status: ChangeStatus, correlationId = id) =>
    encoded(ChangeResponseEncoder, { correlationId, status, text: 'why' });

  function setUp() {
    const standby = fakeStandby({ credentialsSupplier });
    Object.assign(standby.platform, { random: { nextDouble: () => 0.5 } });
    const progress: string[] = [];
    const steps = waiting(
      requestChange(standby.asking, ['x:2', 'y:2'], { type: 'addMember', memberId: 3, endpoints: 'd:1' }, (text) =>
        progress.push(text),
      ),
    );
    return {
      ...standby,
      progress,
      steps,
      sent: standby.publications[0]!.sent,
      inbox: standby.subscriptions[0]!.messages,
    };
  }

  it('is repeated after a second of silence, and 100 ms after an answer', () => {
    const { clock, inbox, progress, sent, steps } = setUp();
    const request = encoded(ChangeRequestEncoder, {
      correlationId: id,
      kind: ChangeKind.ADD,
      memberId: 3,
      responseStreamId: 108,
      responseChannel: RESPONSE_CHANNEL,
      encodedCredentials: credentials,
      endpoints: 'd:1',
    });
    inbox.push(challenge(1n), challenge(id), answer(ChangeStatus.DONE, 1n));
    waiting(waitingFor(clock, SECOND_NS, steps));
    inbox.push(answer(ChangeStatus.NOT_LEADER));
    waitingFor(clock, 100 * MILLISECOND_NS, steps);
    assert.deepEqual(sent.splice(0), [request, proof(id), request]);
    waiting(steps);
    assert.deepEqual([sent, progress], [[request], []]);
  });

  for (const status of ['DONE', 'REFUSED'] as const) {
    it(`ends when one member answers ${status}`, () => {
      const { inbox, openChannels, steps } = setUp();
      inbox.push(answer(ChangeStatus[status]));
      assert.deepEqual([finish(steps), openChannels()], [{ status, text: 'why' }, []]);
    });
  }

  it('ends when no leader has reported progress for the response timeout', () => {
    const { clock, inbox, progress, steps } = setUp();
    clock.nowNs += SECOND_NS;
    inbox.push(answer(ChangeStatus.UNDER_WAY));
    const { status, text } = finish(waitingFor(clock, 5 * SECOND_NS, steps));
    assert.deepEqual([status, progress], ['REFUSED', ['why']]);
    assert.match(text, /^no leader has answered for 5s/);
  });

  it('ends when it is not authorised', () => {
    const { inbox, steps } = setUp();
    inbox.push(refusal());
    assert.match(finish(steps).text, /^x:2: .*not allowed. By default, only the machines of members/);
  });
});

describe('the announcement of a snapshot', () => {
  it('is sent once, and answers challenges for the response timeout', () => {
    const { asking, calls, clock, openChannels, publications, subscriptions } = fakeStandby({
      clusterConsensusEndpoints: 'x:2',
      credentialsSupplier,
    });
    const snapshot = snapshotOf(5, -1, 900);
    const steps = waiting(handOver(asking, [snapshot], 's:5'));
    subscriptions[0]!.messages.push(challenge(41n), challenge(40n));
    finish(waitingFor(clock, 5 * SECOND_NS, steps));
    assert.deepEqual(publications[0]!.sent, [
      encoded(StandbySnapshotEncoder, {
        correlationId: 40n,
        version: PROTOCOL_SEMANTIC_VERSION,
        responseStreamId: 108,
        snapshots: [{ ...snapshot, archiveEndpoint: 's:5' }],
        responseChannel: RESPONSE_CHANNEL,
        encodedCredentials: credentials,
      }),
      proof(40n),
    ]);
    assert.deepEqual([calls.take(), openChannels()], [[], []]);
  });

  it('is reported when a member refuses it', () => {
    const { asking, calls, subscriptions } = fakeStandby({ clusterConsensusEndpoints: 'x:2' });
    const steps = waiting(handOver(asking, [snapshotOf(5, -1, 900)], 's:5'));
    subscriptions[0]!.messages.push(refusal());
    finish(steps);
    calls.expect(/not taken the snapshot at position 900 .*not allowed/);
  });
});

describe('the archive of a member', () => {
  it('is disconnected when the member does not answer a second time', (t) => {
    const { aeron, asking, clock, connections, offers, platform } = withArchives(t, {
      clusterArchiveContext: { controlRequestStreamId: 12 },
    });
    const answer = finish(askMember(asking, 'b:2'));
    offers.clear();
    const steps = waitingFor(clock, 5 * SECOND_NS, MemberArchive.connect(asking, answer));
    assert.deepEqual(
      [...connections],
      [
        {
          controlRequestChannel: 'aeron:udp?endpoint=b:5',
          controlResponseChannel: 'aeron:udp?endpoint=10.0.0.1:0',
          controlRequestStreamId: 12,
          messageTimeoutNs: 5 * SECOND_NS,
          aeron,
          platform,
        },
      ],
    );
    assert.throws(() => finish(steps), /member 1 cannot be copied: it does not answer/);
    assert.equal(connections.size, 0);
  });

  it('fails a replay that stalls for the progress timeout, or ends early', (t) => {
    const { clock, connect } = withArchives(t);
    const image = new FakeStream();
    const read = (to: number) => connect().read(image as never, to, () => image.poll(() => {}, 1));
    const steps = waitingFor(clock, SECOND_NS, read(200));
    image.messages.push(Uint8Array.of(1));
    waitingFor(clock, 10 * SECOND_NS, steps);
    assert.throws(() => finish(steps), /stalled for 10s at position 100 of 200/);
    image.close();
    finish(read(100));
    assert.throws(() => finish(read(200)), /has ended at position 100/);
  });

  const frame = { position: 100, end: 200, payload: Uint8Array.of(2, 9) };
  for (const [what, given, expected] of [
    ['the same last entry', { startPosition: 100, followed: '5,other' }, /^continues/],
    ['a shorter log', { position: 301 }, /only up to position 300/],
    ['other bytes', { lastFrame: { ...frame, payload: Uint8Array.of(2, 8) } }, /another entry at position 100/],
    ['more bytes', { lastFrame: { ...frame, payload: Uint8Array.of(2) } }, /another entry/],
    ['an entry that ends elsewhere', { lastFrame: { ...frame, end: 232 } }, /another entry/],
    ['no entry that begins there', { lastFrame: { ...frame, position: 132 } }, /another entry/],
    ['a purged log and a member in common', { startPosition: 200 }, /^continues/],
    ['a purged log and other members', { startPosition: 200, followed: '5,other' }, /belongs to the cluster/],
    ['a later snapshot of an earlier term', { startPosition: 200, termId: 1 }, /of a term before 1/],
    ['a snapshot of an earlier term that is not later', { startPosition: 200, termId: 1, position: 300 }, /^continues/],
  ] as const) {
    it(`is compared with the standby's when it has ${what}`, (t) => {
      const { connect, offers, openChannels, recordingLog } = withArchives(t);
      const { position, lastFrame, startPosition, followed, termId } = {
        position: 200,
        lastFrame: frame,
        startPosition: 0,
        followed: ONE_MEMBER,
        termId: 0,
        ...given,
      };
      recordingLog.appendTerm(0, termId, 0, 8n);
      offers.get('b:2')!.snapshots = [snapshotOf(5, -1, 300)];
      const difference = finish(
        compareLogs(
          { copy: { position }, lastFrame, recordingLog } as never,
          connect(),
          { recordingId: 1, startPosition } as never,
          followed,
        ),
      );
      assert.match(difference ?? 'continues', expected);
      assert.deepEqual(openChannels(), []);
    });
  }
});

describe('the bound of what a cluster has committed', () => {
  it('is the longest log of a majority, which is asked again until one of them fails', (t) => {
    const { asking, connected, logs } = withArchives(t);
    const bound = new CommitBound(asking);
    logs[0]!.stopPosition = -1;
    logs[2]!.stopPosition = 400;
    assert.deepEqual([finish(bound.read()), connected()], [400, ['b:5', 'c:5']]);
    logs[0]!.stopPosition = 500;
    assert.equal(finish(bound.read()), 400);
    logs[1]!.stopPosition = -1;
    assert.throws(() => finish(bound.read()), /only 1 of the members .*b:2: .*not recording the log/);
    assert.deepEqual([connected(), finish(bound.read())], [[], 500]);
  });

  it('needs more than half of the members that the standby has found in its log', (t) => {
    const { asking, clock, files, logs, offers } = withArchives(t, { clusterConsensusEndpoints: 'a:2,b:2' });
    const bound = new CommitBound(asking);
    logs[2]!.stopPosition = 400;
    assert.equal(finish(bound.read()), 300);
    writeFollowedMembers(files, '/cluster', `${THREE_MEMBERS}|3,d:1,d:2,d:3,d:4,d:5`);
    assert.deepEqual([bound.isCurrent, finish(bound.read()), bound.isCurrent], [false, 400, true]);
    bound.close();
    offers.delete('c:2');
    const reading = waitingFor(clock, 5 * SECOND_NS, bound.read());
    assert.throws(() => finish(reading), /only 2 of the members/);
  });
});

describe('a standby that follows the log', () => {
  function setUp(t: TestContext, options: StandbyOptions = {}) {
    const heard: string[] = [];
    const eventsListener = {
      onBackupQuery: () => heard.push('query'),
      onBackupResponse: () => heard.push('response'),
      onPossibleFailure: () => heard.push('failure'),
    };
    const standby = withArchives(t, { eventsListener, logger: (text) => heard.push(text), ...options });
    const { archive, clock, counters, recordingLog, subscriptions } = standby;
    const log = {
      archive,
      recordingLog,
      snapshots: [],
      position: 200,
      copy: { position: 200, take: (image: FakeStream) => image.poll(() => {}, 1) },
    };
    const steps = new LogFollower({ ...standby, log } as never).run();
    /** Returns the state and the source after some time. */
    const after = (ns: number) => {
      clock.nowNs += ns;
      waiting(steps);
      return `${STANDBY_STATES[counters.state.get()]} ${counters.sourceMemberId.get()}`;
    };
    return { ...standby, after, heard, steps, image: () => subscriptions.find(({ isClosed }) => !isClosed)! };
  }
  const COOL_DOWN_NS = 30 * SECOND_NS;

  it('asks its source again when nothing has arrived for the progress timeout, and after the interval', (t) => {
    const { after, files, heard, image, replays, steps } = setUp(t, {
      clusterBackupIntervalNs: '15s',
      catchupEndpoint: 's:7',
    });
    assert.equal(after(0), 'BACKING_UP 1');
    assert.deepEqual(heard.splice(0), ['query', 'The standby follows member 1 from position 200', 'response']);
    assert.deepEqual(
      [replays, readFollowedMembers(files, '/cluster')],
      [[{ id: 1, position: 200, boundingLimitCounterId: 11 }], THREE_MEMBERS],
    );
    assert.match(image().channel, /^aeron:udp\?alias=backup\|cc=cubic\|endpoint=s:7\|session-id=-?\d+$/);
    const asksAfter = (ns: number) => {
      after(ns - 1);
      assert.equal(heard.length, 0);
      after(1);
      assert.deepEqual(heard.splice(0), ['query', 'response']);
    };
    asksAfter(10 * SECOND_NS);
    after(8 * SECOND_NS);
    image().messages.push(Uint8Array.of(1));
    assert.deepEqual([steps.next().value, steps.next().value], [1, 0]);
    asksAfter(7 * SECOND_NS);
  });

  for (const [what, expected, harm] of [
    ['the replay ends', /log of member 1 has ended/, ({ image }) => image().close()],
    ['the archive of the source fails', /tries again: .*broken/, ({ errors }) => errors.push(new Error('broken'))],
    [
      'the source becomes the leader',
      /no longer of sourceType=FOLLOWER/,
      ({ offers }) => Object.assign(offers.get('b:2')!, { leaderMemberId: 1 }),
    ],
  ] satisfies [string, RegExp, (standby: ReturnType<typeof setUp>) => unknown][]) {
    it(`releases everything and cools down when ${what}`, (t) => {
      const standby = setUp(t, { sourceType: 'FOLLOWER' });
      const { after, calls, connected, heard, offers, openChannels } = standby;
      after(0);
      harm(standby);
      assert.deepEqual(
        [after(10 * SECOND_NS), heard.at(-1), connected(), openChannels()],
        ['RESET_BACKUP -1', 'failure', [], []],
      );
      calls.expect(expected);
      offers.get('b:2')!.leaderMemberId = 0;
      assert.deepEqual([after(COOL_DOWN_NS - 1), after(1)], ['RESET_BACKUP -1', 'BACKING_UP 1']);
    });
  }

  it('tries another member when one lacks its log, and ends when a majority does so in a row', (t) => {
    const { after, image, logs, offers } = setUp(t);
    logs[1]!.stopPosition = 100;
    assert.deepEqual([after(0), after(COOL_DOWN_NS)], ['RESET_BACKUP -1', 'BACKING_UP 2']);
    offers.delete('b:2');
    logs[0]!.stopPosition = logs[2]!.stopPosition = 100;
    image().close();
    assert.deepEqual([0, COOL_DOWN_NS, COOL_DOWN_NS].map(after), [
      'RESET_BACKUP -1',
      'RESET_BACKUP -1',
      'BACKUP_QUERY -1',
    ]);
    assert.throws(
      () => after(SECOND_NS),
      (error: Error) => (error.cause as AeronError).code === 'STANDBY_REFUSED',
    );
  });

  it('needs a snapshot when its next entry is purged, and cannot load one while services run', (t) => {
    const { after, calls, heard, image, logs } = setUp(t, { serviceCount: 1 });
    logs[1]!.startPosition = 300;
    logs[2]!.startPosition = 200;
    after(0);
    calls.expect(/member 1 has no snapshot at which its log begins/);
    assert.match(heard[1]!, /begins again with the latest snapshot/);
    assert.equal(after(COOL_DOWN_NS), 'BACKING_UP 2');
    image().close();
    after(0);
    assert.throws(() => after(COOL_DOWN_NS), /start the standby again/);
  });
});

describe('a standby that copies snapshots', () => {
  /** Member 1 has a snapshot at position 200. Each copy in the archive of the standby gets the next id, starting with 10. */
  function setUp(t: TestContext, options: StandbyOptions = {}) {
    const heard: unknown[] = [];
    const standby = withArchives(t, {
      clusterConsensusEndpoints: 'b:2',
      eventsListener: { onUpdatedRecordingLog: (set) => heard.push(set) },
      logger: (text) => heard.push(text),
      ...options,
    });
    const { archive, clock, context, counters, offers, recordingLog, remote, store } = standby;
    const copies: { recordedPosition: number; isActive: boolean }[] = [];
    t.mock.method(RecordedCopy, 'start', (_archive: unknown, _like: unknown, position: number) => {
      const recordingId = 10 + copies.length;
      const stored = store(recordingId, 100, []);
      const copy = {
        recordingId,
        position,
        recordedPosition: position,
        isActive: true,
        take: (image: FakeStream) => image.poll(() => {}, 1),
        close: () => {
          stored.stopPosition = copy.recordedPosition;
        },
      };
      copies.push(copy);
      return answered(copy);
    });
    remote.store(5, 107, [Uint8Array.of(1)]);
    offers.get('b:2')!.snapshots = [snapshotOf(5, -1, 200)];
    const steps = new LogFollower({
      ...standby,
      log: new StandbyLog(context, archive as never, recordingLog),
    } as never).run();
    const stateAfter = (ns = 0) => {
      clock.nowNs += ns;
      waiting(steps);
      return STANDBY_STATES[counters.state.get()];
    };
    return { ...standby, copies, heard, stateAfter };
  }

  it('enters each of them once, when it is recorded and the log has reached it', (t) => {
    const { copies, counters, entries, heard, recordingLog, recordings, replays, stateAfter, store } = setUp(t);
    assert.equal(stateAfter(), 'SNAPSHOT_RETRIEVE');
    copies[1]!.recordedPosition = 100;
    assert.deepEqual([stateAfter(), entries()], ['SNAPSHOT_RETRIEVE', []]);
    copies[0]!.recordedPosition = 200;
    recordingLog.appendTerm(10, 0, 0, 8n);
    store(9, 100, []);
    assert.deepEqual(
      [stateAfter(), stateAfter(10 * SECOND_NS), counters.retrievedSnapshots.get(), [...recordings.keys()]],
      ['BACKING_UP', 'BACKING_UP', 1, [10, 11]],
    );
    assert.deepEqual(heard.slice(1), [
      'The standby has copied the snapshot at position 200',
      [snapshotOf(11, -1, 200)],
    ]);
    assert.deepEqual(replays, [
      { id: 1, position: 0, boundingLimitCounterId: 11 },
      { id: 5, position: 0, length: 100 },
    ]);
  });

  it('begins with the latest one on request, and deletes a copy that its archive has not completed', (t) => {
    const { calls, copies, counters, entries, stateAfter } = setUp(t, { initialReplayStart: 'LATEST_SNAPSHOT' });
    stateAfter();
    copies[0]!.isActive = false;
    assert.deepEqual([stateAfter(), stateAfter(30 * SECOND_NS)], ['RESET_BACKUP', 'SNAPSHOT_RETRIEVE']);
    calls.expect(/has not recorded all of a snapshot/, ['archive.purgeRecording', 10]);
    copies[1]!.recordedPosition = 100;
    assert.deepEqual(
      [stateAfter(), counters.retrievedSnapshots.get(), entries()],
      [
        'BACKING_UP',
        1,
        [
          ['term', 12, 0, 0, -1, 9n, -1],
          ['snapshot', 11, 0, 0, 200, 9n, -1],
        ],
      ],
    );
  });
});
