import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../src/agrona/internal.ts';
import { AeronArchive, SourceLocation } from '../../../src/archive/client/mod.ts';
import {
  BooleanType,
  CancelTimerEncoder,
  ChangeRequestEncoder,
  CloseReason,
  CloseSessionEncoder,
  ClusterAction,
  ClusterActionRequestEncoder,
  ClusterMembersQueryEncoder,
  ClusterSessionEncoder,
  ClusterTimeUnit,
  JoinLogEncoder,
  NewLeadershipTermEventEncoder,
  ScheduleTimerEncoder,
  ServiceAckEncoder,
  SessionOpenEventEncoder,
  SnapshotMark,
  SnapshotMarkerEncoder,
  TimerEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import { SnapshotLoader } from '../../../src/cluster/consensus/snapshots/snapshot-loader.ts';
import { IGNORING_SNAPSHOT } from '../../../src/cluster/consensus/start/find-damage.ts';
import {
  ClusterActionFlags,
  ClusterRole,
  findRecoveryState,
  LATER_ACK_ID,
  SNAPSHOT_FOLLOWS,
} from '../../../src/cluster/protocol/mod.ts';
import { readFollowedMembers } from '../../../src/cluster/standby/followed-members.ts';
import type { StandbyOptions } from '../../../src/cluster/standby/options.ts';
import { ServiceFeed } from '../../../src/cluster/standby/service-feed.ts';
import { StandbyAgent } from '../../../src/cluster/standby/standby-agent.ts';
import { STANDBY_STATES } from '../../../src/cluster/standby/standby-counters.ts';
import { StandbyLog } from '../../../src/cluster/standby/standby-log.ts';
import { trim } from '../../../src/cluster/standby/trim.ts';
import { ChannelUri } from '../../../src/protocol/internal.ts';
import { LogEntries, moduleSnapshot, snapshotOf } from '../consensus/fake-node.ts';
import { finish, THREE_MEMBERS, throwing, waiting, waitingFor } from '../consensus/fake-parts.ts';
import { answered } from '../consensus/fake-requests.ts';
import { encoded, FakeStream } from '../consensus/fake-streams.ts';
import { fakeStandby } from './fake-standby.ts';

describe('the services of a standby', () => {
  /** Two services that have started from the snapshot at position 200. The log continues with these entries. */
  function setUp(entries: Uint8Array[], options: StandbyOptions = {}) {
    const heard: unknown[] = [];
    const standby = fakeStandby({
      serviceCount: 2,
      archiveEndpoint: 's:5',
      logger: (text) => heard.push(text),
      eventsListener: { onUpdatedRecordingLog: (set) => heard.push(set.map(({ recordingId }) => recordingId)) },
      ...options,
    });
    const { archive, context, countersReader, recordingLog, showRecording, store, subscriptions } = standby;
    store(0, 100, entries, 200);
    for (const id of [1, 2, 3, 4, 5, 6]) {
      store(id, 107, moduleSnapshot(200));
    }
    showRecording(6, 10_000);
    recordingLog.appendTerm(0, 0, 0, 8n);
    const log = new StandbyLog(context, archive as never, recordingLog);
    const copy = { recordingId: 0, recordedPosition: 200 };
    log.copy = copy as never;
    log.enter([snapshotOf(2, 1, 200), snapshotOf(1, 0, 200), snapshotOf(3, -1, 200)]);
    recordingLog.appendTerm(0, 1, 200, 8n);
    const steps = waiting(new ServiceFeed({ ...standby, log } as never).run());
    const send = (...messages: Uint8Array[]) => {
      subscriptions[0]!.messages.push(...messages);
      waiting(steps);
    };
    const ack = (ackId: number, logPosition: number, ...ids: number[]) =>
      send(
        ...ids.map((relevantId, serviceId) =>
          encoded(ServiceAckEncoder, { ackId, logPosition, relevantId, serviceId }),
        ),
      );
    const start = () => {
      ack(0, 200, 70, 71);
      assert.deepEqual([findRecoveryState(countersReader, 0), standby.publications[0]!.sent], [undefined, []]);
      copy.recordedPosition = 1000;
      ack(1, 200, 0, 0);
    };
    return { ...standby, ack, heard, send, start, steps };
  }

  it('start from the latest snapshot, are reported when they are late, and join the log as followers', () => {
    const { calls, clock, counters, countersReader, publications, replays, start, steps } = setUp([
      LogEntries.message(),
      encoded(ClusterActionRequestEncoder, { action: ClusterAction.SUSPEND }),
      LogEntries.message(),
    ]);
    assert.deepEqual(
      [findRecoveryState(countersReader, 0), counters.commitPosition.get()],
      [{ leadershipTermId: 0, logPosition: 200, timestamp: 9n, snapshotRecordingIds: [1, 2] }, 200],
    );
    waiting(waitingFor(clock, 10 * SECOND_NS, steps));
    calls.expect(/still waits for the start of the services 0, 1/);
    start();
    assert.deepEqual(publications[0]!.sent, [
      encoded(JoinLogEncoder, {
        logPosition: 200,
        maxLogPosition: 2n ** 63n - 1n,
        memberId: -1,
        logSessionId: 7,
        logStreamId: 103,
        isStartup: BooleanType.FALSE,
        role: ClusterRole.FOLLOWER,
        isStandby: BooleanType.TRUE,
        logChannel: 'aeron:ipc?session-id=7',
      }),
    ]);
    assert.deepEqual(
      [counters.commitPosition.get(), steps.next().value, replays],
      [
        500,
        0,
        [
          [3, 0, undefined],
          [0, 200, undefined],
        ],
      ],
    );
    publications[0]!.isConnected = false;
    assert.throws(() => finish(steps), { isExpected: true });
  });

  it('must be as many as those of the members, and need the replay of the log', () => {
    assert.throws(() => setUp([], { serviceCount: 1 }), /the members have 2 services/);
    const { start, steps, subscriptions } = setUp([]);
    start();
    subscriptions.at(-1)!.close();
    assert.throws(() => finish(steps), { code: 'REPLAY_FAILED' });
  });

  for (const flags of [ClusterActionFlags.DEFAULT, ClusterActionFlags.STANDBY_SNAPSHOT]) {
    it(`take a snapshot with their timers, messages and closes, which the members are ${flags === 0 ? 'not ' : ''}offered`, () => {
      const version = { leadershipTermId: 1, timeUnit: ClusterTimeUnit.NANOS, appVersion: 33 };
      const session = { clusterSessionId: 3, responseChannel: 'aeron:ipc' };
      const { ack, background, counters, entries, heard, publications, recordings, send, start, synced } = setUp(
        [
          encoded(NewLeadershipTermEventEncoder, version),
          encoded(SessionOpenEventEncoder, session),
          LogEntries.snapshot(1, 500, flags),
          LogEntries.message(),
        ],
        { snapshotsKept: 1 },
      );
      start();
      send(
        ...[1n, 2n].map((correlationId) => encoded(ScheduleTimerEncoder, { correlationId, deadline: 50n })),
        encoded(CancelTimerEncoder, { correlationId: 1n }),
        encoded(CloseSessionEncoder, { clusterSessionId: 3 }),
        Uint8Array.of(...LogEntries.message(), 42),
        encoded(ClusterMembersQueryEncoder, {}),
        encoded(ChangeRequestEncoder, {}),
      );
      ack(2, 500, SNAPSHOT_FOLLOWS, 5);
      assert.equal(counters.commitPosition.get(), 500);
      ack(LATER_ACK_ID, 500, 4);
      assert.deepEqual(
        entries().slice(2),
        [
          [5, 1],
          [4, 0],
          [6, -1],
        ].map(([id, serviceId]) => ['snapshot', id, 1, 200, 500, 9n, serviceId]),
      );
      assert.deepEqual(heard, ['The standby has taken a snapshot at position 500', [5, 4, 6]]);
      assert.deepEqual(
        [counters.commitPosition.get(), background.isEmpty, [...recordings.keys()], synced.includes(8)],
        [600, flags === 0, [0, 4, 5, 6], true],
      );
      const { sent } = publications[1]!;
      assert.deepEqual(
        [sent[0], sent[2], sent[3], sent[6]!.at(-1)],
        [
          encoded(SnapshotMarkerEncoder, { ...version, typeId: 1n, logPosition: 500, mark: SnapshotMark.BEGIN }),
          encoded(ClusterSessionEncoder, {
            ...session,
            openedLogPosition: 400,
            timeOfLastActivity: -1n,
            closeReason: CloseReason.SERVICE_ACTION,
          }),
          encoded(TimerEncoder, { correlationId: 2n, deadline: 50n }),
          42,
        ],
      );
      const loader = new SnapshotLoader(new FakeStream(...sent) as never, IGNORING_SNAPSHOT);
      loader.poll();
      assert.deepEqual(
        loader.services?.map(({ serviceId }) => serviceId),
        [0, 1],
      );
    });
  }

  it('continue after a snapshot that has failed, and wait for the next one', () => {
    const { ack, calls, counters, heard, start } = setUp([LogEntries.snapshot(1, 300), LogEntries.snapshot(1, 400)]);
    start();
    ack(2, 300, SNAPSHOT_FOLLOWS, 5);
    ack(LATER_ACK_ID, 300, -1);
    ack(3, 400, SNAPSHOT_FOLLOWS, 5);
    calls.expect(/at position 300: .*service 0 has failed/);
    assert.deepEqual([counters.commitPosition.get(), heard], [400, []]);
  });
});

describe('the log of a standby', () => {
  const like = { streamId: 100, mtuLength: 2048, initialTermId: 3, termBufferLength: 65_536 } as never;

  /** A block of data frames, each with its flags, that begins at offset 32. */
  function blockOf(...frames: [number, Uint8Array][]) {
    const buffer = AtomicBuffer.allocate(2048);
    let end = 32;
    for (const [flags, payload] of frames) {
      buffer.putInt32(end, 32 + payload.length);
      buffer.u8.set([flags, 1], end + 5);
      buffer.u8.set(payload, end + 32);
      end += 32 + 32 * Math.ceil(payload.length / 32);
    }
    return [buffer, 32, end - 32] as const;
  }
  type BlockHandler = (...block: ReturnType<typeof blockOf>) => void;

  function setUp() {
    const standby = fakeStandby();
    return {
      ...standby,
      counter: standby.showRecording(4),
      log: new StandbyLog(standby.context, standby.archive as never, standby.recordingLog),
    };
  }

  it('begins at a snapshot, and notes terms, members and the last entry of what it copies', () => {
    const { calls, counter, entries, files, log, openChannels, publications, synced } = setUp();
    assert.equal(log.position, 0);
    finish(log.begin(like, [snapshotOf(1, 0, 640), snapshotOf(2, -1, 640)]));
    calls.expect(['archive.startRecording', 'aeron:ipc?alias=standby|session-id=7', 100, SourceLocation.LOCAL, true]);
    const publication = Object.assign(publications[0]!, {
      position: 640,
      availableWindow: 0,
      offerBlock: calls.method('block'),
      appendPadding: calls.method('padding', 1),
    });
    const take = (block: ReturnType<typeof blockOf>) =>
      log.copy!.take({ blockPoll: (handler: BlockHandler) => handler(...block) } as never);
    const block = blockOf([0xc0, LogEntries.term(2, 640)], [0x80, Uint8Array.of(1, 2)], [0x40, LogEntries.term(9, 0)]);
    assert.equal(take(block), 0);
    publication.availableWindow = 1;
    take(block);
    take([AtomicBuffer.allocate(128), 32, 96]);
    calls.expect(['block', ...block], ['padding', 64]);
    assert.deepEqual(
      [32, 128, 192].map((offset) => block[0].getInt32(offset + 12)),
      [7, 7, 7],
      'the session ids',
    );
    assert.deepEqual(log.lastFrame, { position: 736, end: 800, payload: Uint8Array.of(1, 2) });
    assert.deepEqual(entries(), [
      ['term', 4, 0, 0, 640, 9n, -1],
      ['snapshot', 1, 0, 0, 640, 9n, 0],
      ['snapshot', 2, 0, 0, 640, 9n, -1],
      ['term', 4, 1, 640, 640, 8n, -1],
      ['term', 4, 2, 640, -1, 8n, -1],
    ]);
    take(blockOf([0xc0, LogEntries.members(900)]));
    counter.set(800);
    assert.deepEqual([synced.at(-1), readFollowedMembers(files, '/cluster'), log.position], [5, THREE_MEMBERS, 800]);

    finish(log.begin(like, []));
    assert.deepEqual([entries(), log.lastFrame, openChannels().length], [[], undefined, 1]);
    counter.close();
    assert.deepEqual([log.position, log.copy!.isActive], [0, false]);
  });

  it('leaves no publication when it cannot begin', () => {
    const { archive, log, openChannels, recordingLog } = setUp();
    recordingLog.replaceAll = throwing(new Error('full'));
    assert.throws(() => finish(log.begin(like, [])), /full/);
    archive.startRecording = throwing(new Error('refused'));
    assert.throws(() => finish(log.begin(like, [])), /refused/);
    assert.deepEqual(openChannels(), []);
  });

  for (const [startPosition, stopPosition, from] of [
    [0, 196_608, 131_072],
    [640, 704, 640],
  ] as const) {
    it(`is extended after a restart, and read from ${from} to ${stopPosition} for its last entry`, () => {
      const { aeron, calls, log, openChannels, recordingLog, replays, store, subscriptions } = setUp();
      store(4, 100, [], startPosition).stopPosition = stopPosition;
      recordingLog.appendTerm(4, 0, 0, 8n);
      let blockPoll = (handler: BlockHandler): number => {
        handler(...blockOf([0xc0, Uint8Array.of(1)]));
        subscriptions[0]!.position = stopPosition;
        return 64;
      };
      aeron.getSubscription = (id) => Object.assign(subscriptions[id]!, { blockPoll, isClosed: id > 0 });
      finish(log.open());
      calls.expect(
        ['archive.tryStopRecordingByIdentity', 4],
        ['archive.extendRecording', 4, 'aeron:ipc?alias=standby|session-id=7', 100, SourceLocation.LOCAL, true],
      );
      assert.deepEqual(
        [replays, log.lastFrame?.position, openChannels().length],
        [[[4, from, stopPosition - from]], from, 1],
      );
      blockPoll = () => 0;
      assert.throws(() => finish(log.open()), { code: 'DAMAGED_LOG' });
    });
  }

  it('is trimmed of stopped recordings of its streams that it does not list', () => {
    const { log, recordingLog, recordings, store } = setUp();
    recordingLog.appendTerm(0, 0, 0, 8n);
    store(0, 100, []);
    store(1, 100, []);
    store(2, 100, []).stopPosition = -1;
    store(3, 55, []);
    finish(trim(log, 0));
    assert.deepEqual([...recordings.keys()], [0, 2, 3]);
  });
});

describe('the agent of a standby', () => {
  /** A standby whose log ends at position 640, and whose members do not answer. */
  function setUp(t: TestContext) {
    const progress: number[][] = [];
    const standby = fakeStandby({
      serviceCount: 1,
      clusterConsensusEndpoints: 'x:2',
      eventsListener: { onLiveLogProgress: (...values) => progress.push(values) },
    });
    const { calls, recordingLog, showRecording, store } = standby;
    const archive = { ...standby.archive, checkForErrorResponse() {} };
    t.mock.method(AeronArchive, 'asyncConnect', () => answered(archive));
    store(4, 100, [], 640);
    recordingLog.appendTerm(4, 0, 0, 8n);
    recordingLog.close = calls.method('recordingLog.close');
    const aeron = { ...standby.aeron, conductorAgentInvoker: { invoke: () => 2 }, close: calls.method('aeron.close') };
    const markFile = { keepAlive() {}, ...calls.part('markFile', { signalTerminated: undefined, close: undefined }) };
    const counter = showRecording(4, 640);
    const agent = new StandbyAgent({ ...standby, aeron, markFile } as never);
    assert.deepEqual([agent.doWork(), agent.doWork()], [2, 2]);
    calls.take();
    return { ...standby, agent, archive, counter, progress };
  }

  it('reports each position of its log once, starts no service before it has a source, and closes everything', (t) => {
    const { agent, calls, counter, counters, openChannels, progress } = setUp(t);
    counter.set(704);
    agent.doWork();
    assert.deepEqual(
      [progress, counters.livePosition.get()],
      [
        [
          [4, 640],
          [4, 704],
        ],
        704,
      ],
    );
    agent.onClose();
    calls.expect(
      ['archive.close'],
      ['aeron.close'],
      ['recordingLog.close'],
      ['markFile.signalTerminated'],
      ['markFile.close'],
    );
    assert.deepEqual(
      openChannels().map((channel) => ChannelUri.parse(channel).get('term-offset')),
      ['640'],
      'only the copy is left to the Aeron client',
    );
  });

  it('sleeps for at most a millisecond while it connects', (t) => {
    const { agent, clock, counters } = setUp(t);
    assert.equal(agent.nextDeadlineNs(), Number.POSITIVE_INFINITY);
    counters.state.set(STANDBY_STATES.indexOf('LIVE_LOG_REPLAY'));
    assert.equal(agent.nextDeadlineNs(), clock.nowNs + MILLISECOND_NS);
  });

  it('ends when its archive stops recording', (t) => {
    const { agent, counter } = setUp(t);
    counter.close();
    assert.throws(() => agent.doWork(), {
      code: 'AGENT_TERMINATION',
      message: /stopped recording the log at position 640/,
    });
  });

  it('ends when its archive reports an error', (t) => {
    const { agent, archive } = setUp(t);
    archive.checkForErrorResponse = throwing(new Error('broken'));
    assert.throws(() => agent.doWork(), { code: 'AGENT_TERMINATION', message: /broken/ });
  });
});
