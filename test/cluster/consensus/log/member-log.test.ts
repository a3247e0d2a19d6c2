import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { RecordingSignal, SourceLocation } from '../../../../src/archive/client/mod.ts';
import { type BufferClaim, Publication } from '../../../../src/client/internal.ts';
import {
  CloseReason,
  ClusterAction,
  ClusterTimeUnit,
  SessionMessageHeaderEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { LogAdapter } from '../../../../src/cluster/consensus/log/log-adapter.ts';
import { LogPublisher } from '../../../../src/cluster/consensus/log/log-publisher.ts';
import { memberListLength } from '../../../../src/cluster/consensus/log/member-list-entry.ts';
import { MemberLog } from '../../../../src/cluster/consensus/log/member-log.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { ClusterRole } from '../../../../src/cluster/protocol/mod.ts';
import { AeronCounters, ChannelUri } from '../../../../src/protocol/internal.ts';
import { fakeNode, LogEntries, memberListAt } from '../fake-node.ts';
import { Calls, drain, finish, ONE_MEMBER, THREE_MEMBERS, waiting, waitingFor } from '../fake-parts.ts';
import { answered } from '../fake-requests.ts';
import { encoded, FakePublication, FakeStream } from '../fake-streams.ts';

function setUp(options: ConsensusModuleOptions = {}) {
  const node = fakeNode(options);
  const { calls, context } = node;
  const log = new MemberLog({
    ...node,
    publisher: new LogPublisher(context.logChannel),
    services: { settle: calls.method('settle', answered(undefined)), join: calls.method('join', answered(undefined)) },
    listener: {},
    events: { log: calls.method('event') },
  } as never);
  return { ...node, log, observe: (isPaused = false) => log.observe(node.clock.nowNs, isPaused) };
}

const paramsOf = (channel: string) => Object.fromEntries(ChannelUri.parse(channel).params());
const JOIN = {
  logPosition: 200,
  maxLogPosition: Number.POSITIVE_INFINITY,
  memberId: 0,
  logSessionId: 7,
  logStreamId: 100,
  isStartup: false,
  role: ClusterRole.FOLLOWER,
};
const { members, message } = LogEntries;

describe('the log of a leader', () => {
  for (const [how, options, params] of [
    [
      'to each member from its own address',
      { logChannel: 'aeron:udp' },
      { 'control-mode': 'manual', control: 'a:0', ssc: 'false' },
    ],
    [
      'without a receiver when it is alone',
      { logChannel: 'aeron:udp', clusterMembers: ONE_MEMBER, enableControlOnLogChannel: false },
      { 'control-mode': 'manual', ssc: 'true' },
    ],
    ['by multicast', { logChannel: 'aeron:udp?endpoint=224.0.1.1:9' }, { endpoint: '224.0.1.1:9', ssc: 'false' }],
    ['on IPC', { logChannel: 'aeron:ipc' }, {}],
  ] as const) {
    it(`is published ${how}`, () => {
      const { log, publications } = setUp(options);
      assert.equal(finish(log.addPublication(0)), 7);
      assert.deepEqual(paramsOf(publications[0]!.channel), {
        alias: 'log',
        tags: '40,40',
        'init-term-id': '0',
        'term-id': '0',
        'term-offset': '0',
        ...params,
      });
    });
  }

  it('continues the recording with its lengths, until the leader leaves it', () => {
    const { calls, log, openChannels, planner, publications, recording, recordingLog, showRecording, store } = setUp({
      logChannel: 'aeron:ipc',
    });
    const stored = store(4, 100, [], 200);
    recordingLog.appendTerm(4, 0, 0, 1n);
    finish(planner.refresh());
    finish(log.addPublication(65_600));
    assert.deepEqual(paramsOf(publications[0]!.channel), {
      alias: 'log',
      tags: '40,40',
      'init-term-id': '3',
      'term-id': '4',
      'term-offset': '64',
      'term-length': '65536',
      mtu: '1408',
    });
    const joining = waiting(log.joinAsLeader(7, 200, true));
    const counter = showRecording(4, 300);
    finish(joining);
    const logChannel = 'aeron:ipc?tags=40|session-id=7|alias=log';
    calls.expect(
      ['archive.extendRecording', 4, logChannel, 100, SourceLocation.LOCAL, true],
      ['join', { ...JOIN, isStartup: true, role: ClusterRole.LEADER, logChannel }],
    );
    assert.deepEqual([recording.startPosition, recording.position, recording.requestId], [200, 300, 99]);

    publications[0]!.position = 900;
    const leaving = waiting(log.leave());
    counter.close();
    stored.stopPosition = -1;
    waiting(leaving);
    stored.stopPosition = 800;
    assert.deepEqual([finish(leaving), recording.stopPosition, planner.plan!.appendedLogPosition], [800, 800, 800]);
    assert.deepEqual(
      [log.lists.position, log.publishedPosition, recording.position, openChannels()],
      [900, -1, -1, []],
    );
    finish(recording.stop());
    calls.expect(['settle'], ['archive.tryStopRecording', 22], ['archive.tryStopRecordingByIdentity', 4]);
  });

  it('goes to the current receivers, also with the next publication', () => {
    const { calls, log, openChannels, roster } = setUp({ logChannel: 'aeron:udp' });
    const [, b, c] = roster.voters;
    roster.logReceivers = [b!];
    finish(log.addPublication(0));
    roster.follow({ ...roster, version: 1, logReceivers: [c, c], find: () => undefined } as never, 0);
    finish(log.addPublication(0));
    calls.expect(
      ...[
        ['Add', 'b'],
        ['Remove', 'b'],
        ['Add', 'c'],
        ['Add', 'c'],
      ].map(([verb, host]) => [`aeron.async${verb}Destination`, `aeron:udp?endpoint=${host}:3`]),
    );
    log.close();
    assert.deepEqual([openChannels(), log.publisher.position], [[], 0]);
    assert.throws(() => log.publisher.appendTimer(1n, 5, 7n), { code: 'LOG_CLOSED' });
  });
});

describe('the entries that a leader appends', () => {
  const session = {
    id: 3,
    correlationId: 4n,
    responseStreamId: 102,
    responseChannel: 'aeron:ipc',
    encodedPrincipal: new Uint8Array(500),
    closeReason: CloseReason.TIMEOUT,
  };
  const term = { leadershipTermId: 5, termBaseLogPosition: 50, timeUnit: ClusterTimeUnit.NANOS, appVersion: 33 };
  const time = 2n ** 40n + 2n ** 31n;

  function newPublisher() {
    const publication = new FakePublication();
    const publisher = new LogPublisher('aeron:udp');
    const tryClaim = (length: number, claim: BufferClaim) => {
      const buffer = AtomicBuffer.allocate(32 + length);
      claim.wrap(buffer, 0, 32 + length);
      claim.commit = () => void publication.offer(buffer, 32, length);
      return publication.refusals[0] ?? publication.position + 100;
    };
    publisher.publication = Object.assign(publication, {
      tryClaim,
      maxPayloadLength: memberListLength(ONE_MEMBER),
    }) as never;
    const appendAll = () => [
      publisher.appendNewLeadershipTermEvent({ ...term, timestamp: time, leaderMemberId: 1 }),
      publisher.appendSessionOpen(session, 5, time + 1n),
      publisher.appendTimer(8n, 5, time + 2n),
      publisher.appendSessionClose(session, 5, time + 3n),
      publisher.appendMemberList(memberListAt(0), time + 4n),
      publisher.appendClusterAction(5, time + 5n, ClusterAction.SNAPSHOT, 1),
    ];
    return { appendAll, publication, publisher };
  }

  it('reach a follower with all fields and their time', () => {
    const { appendAll, publication } = newPublisher();
    assert.deepEqual(appendAll(), [true, 200, 300, true, memberListAt(500), true]);
    const calls = new Calls();
    const listener = {
      onReplayNewLeadershipTermEvent: calls.method('term'),
      onReplaySessionOpen: calls.method('open'),
      onReplayTimerEvent: calls.method('timer'),
      onReplaySessionClose: calls.method('close'),
      onMemberList: calls.method('members'),
      onReplayClusterAction: calls.method('action'),
      onReplayServiceMessage: calls.method('service'),
    };
    const adapter = new LogAdapter(listener as never, 1);
    const messages = [-(2n ** 63n), 2n ** 31n].map((clusterSessionId, i) =>
      encoded(SessionMessageHeaderEncoder, { clusterSessionId, timestamp: time + BigInt(6 + i) }),
    );
    adapter.image = new FakeStream(...publication.sent, ...messages) as never;
    for (let i = 0n; i < 8n; i++) {
      assert.deepEqual([adapter.poll(1000), adapter.time], [1, time + i]);
    }
    calls.expect(
      ['term', { ...term, logPosition: 100, timestamp: time }],
      [
        'open',
        {
          logPosition: 200,
          correlationId: 4n,
          clusterSessionId: 3,
          responseStreamId: 102,
          responseChannel: 'aeron:ipc',
        },
      ],
      ['timer', 8n, time + 2n, 300],
      ['close', 3, CloseReason.TIMEOUT],
      ['members', memberListAt(500)],
      ['action', 5, 600, time + 5n, ClusterAction.SNAPSHOT, 1],
      ['service', -(2n ** 63n)],
    );
    adapter.image = undefined;
    assert.deepEqual(
      [
        adapter.position,
        adapter.poll(1000),
        adapter.isImageClosed,
        adapter.isEndOfStream,
        adapter.isEndOfStreamAt(800),
      ],
      [800, 0, true, false, false],
    );
  });

  it('are refused by a log that is back-pressured, closed or at its end', () => {
    const { appendAll, publication } = newPublisher();
    const { BACK_PRESSURED, CLOSED, MAX_POSITION_EXCEEDED } = Publication;
    publication.refusals = new Array(20).fill(BACK_PRESSURED);
    assert.deepEqual(appendAll(), [false, BACK_PRESSURED, BACK_PRESSURED, false, undefined, false]);
    publication.refusals = [CLOSED];
    assert.throws(appendAll, { code: 'LOG_CLOSED' });
    publication.refusals = [MAX_POSITION_EXCEEDED];
    assert.throws(appendAll, { code: 'LOG_FULL' });
  });

  it('have a list of members only if it fits into one frame', () => {
    const { publisher } = newPublisher();
    assert.equal(publisher.refusalOf(ONE_MEMBER), undefined);
    assert.match(publisher.refusalOf(`${ONE_MEMBER}5`)!, /use shorter host names/);
  });
});

describe('the log of a follower', () => {
  it('has a destination for the catch-up and one for the live log, and the buffers of logChannel', () => {
    const { aeron, calls, log, openChannels } = setUp({
      logChannel: 'aeron:udp?so-rcvbuf=3000|rcv-wnd=2000',
      clusterMembers: THREE_MEMBERS.replace('a:4', 'a:0'),
    });
    assert.equal(finish(log.addSubscription(7, 'catchup')), 'a:4711');
    assert.deepEqual(openChannels().map(paramsOf), [
      {
        tags: '40,40',
        'control-mode': 'manual',
        'session-id': '7',
        group: 'true',
        rejoin: 'false',
        alias: 'log-cm',
        'so-rcvbuf': '3000',
        'rcv-wnd': '2000',
      },
    ]);
    aeron.isCommandActive = () => true;
    waiting(log.addDestination('live'));
    log.removeDestination('catchup');
    log.removeDestination('catchup');
    log.close();
    assert.deepEqual(openChannels(), []);
    finish(log.addSubscription(8, 'catchup'));
    log.removeDestination('live');
    calls.expect(
      ...[
        ['Add', 0],
        ['Add', 3],
        ['Remove', 0],
        ['Add', 0],
      ].map(([verb, port]) => [`aeron.async${verb}Destination`, `aeron:udp?endpoint=a:${port}`]),
    );
  });

  function subscribed() {
    const member = setUp({ leaderHeartbeatTimeoutNs: '100ms' });
    member.archive.context.messageTimeoutNs = 10 * SECOND_NS;
    finish(member.log.addSubscription(7, 'live'));
    member.calls.take();
    return { ...member, image: Object.assign(member.subscriptions[0]!, { joinPosition: 200, position: 200 }) };
  }

  it('is announced to the core once, joined, and searched for members when it is left', () => {
    const { calls, image, log, observe, openChannels, recording, showRecording, store } = subscribed();
    const counter = showRecording(4);
    assert.deepEqual([observe(), observe(), log.appliedPosition], [1, 0, -1]);
    finish(log.joinAsFollower(200, false));
    calls.expect(
      { type: 'logImageAvailable', joinPosition: 200, liveAddWindow: 16_384 },
      ['archive.startRecording', image.channel, 100, SourceLocation.REMOTE, true],
      ['join', { ...JOIN, logChannel: image.channel }],
    );
    image.messages.push(message(), members(400), message());
    assert.deepEqual([log.poll(300), log.appliedPosition], [1, 300]);
    assert.deepEqual(
      [54, 55, 55].map((id) => recording.onUnavailableCounter(id)),
      [false, true, false],
    );
    store(4, 100, [members(600)], 500);
    const leaving = waiting(log.leave());
    counter.close();
    assert.deepEqual([finish(leaving), log.appliedPosition, log.adapter.position], [600, -1, 300]);
    finish(log.lists.searchTo(4, 300, 600));
    calls.expect(
      ['settle'],
      { type: 'memberList', list: memberListAt(400) },
      ['archive.tryStopRecordingByIdentity', 4],
      { type: 'memberList', list: memberListAt(600) },
    );
    assert.deepEqual(
      [log.lists.recall(4, 500, 600), log.lists.recall(4, 400, 600), openChannels()],
      [[memberListAt(600)], undefined, []],
    );
    finish(log.truncate(200));
    finish(log.lists.searchTo(4, 200, 200));
    calls.expect(['archive.stopAllReplays', 4], ['archive.truncateRecording', 4, 200]);
    assert.deepEqual([log.adapter.position, recording.stopPosition, log.lists.position], [200, 200, 200]);
  });

  it('cannot be joined when the archive takes a second, the leader has ended it, or its channel has failed', () => {
    const { clock, image, log, observe, showRecording } = subscribed();
    showRecording(4, 0, 0);
    const joining = waitingFor(clock, SECOND_NS, log.joinAsFollower(200, false));
    assert.throws(() => finish(joining), /has not begun to record it within 1s/);
    image.close();
    assert.throws(() => finish(log.joinAsFollower(200, false)), /the leader has ended it/);
    image.hasImage = false;
    assert.throws(() => finish(log.joinAsFollower(200, false)), /ended its log before/);
    assert.equal(observe(), 0);
    image.channelStatus = -1;
    assert.throws(observe, { code: 'LOG_UNAVAILABLE' });
    log.stopAwaiting();
    assert.equal(observe(), 0);
  });

  for (const method of ['closeSubscription', 'leave'] as const) {
    it(`waits for its own sockets in ${method}`, () => {
      const { countersReader, image, log } = subscribed();
      image.registrationId = 12;
      const type = AeronCounters.DRIVER_LOCAL_SOCKET_ADDRESS_STATUS_TYPE_ID;
      for (const [typeId, owner] of [
        [type, 12],
        [type, 13],
        [1, 12],
      ] as const) {
        countersReader.setCounterRegistrationId(countersReader.allocate('', typeId), owner);
      }
      const closing = waiting<unknown>(log[method]());
      countersReader.free(0);
      finish(closing);
      assert(image.isClosed);
    });
  }
});

describe('the replay of the log', () => {
  function replaying() {
    const member = setUp();
    member.store(4, 100, [message(), message(), message()], 200);
    member.recording.recordingId = 4;
    finish(member.log.startReplay(200, 400));
    return member;
  }

  it('is read to its end whatever is committed, and ends after a snapshot that it has requested', () => {
    const { calls, log, observe, openChannels, replays } = replaying();
    assert.deepEqual(
      [log.isReplaying, observe(), log.poll(0), observe(true), observe(), observe()],
      [true, 0, 2, 0, 1, 0],
    );
    calls.expect(
      [
        'join',
        { ...JOIN, maxLogPosition: 400, logStreamId: 103, isStartup: true, logChannel: 'aeron:ipc?session-id=7' },
      ],
      { type: 'replayDone', position: 400 },
    );
    log.leaveReplay();
    assert.deepEqual([log.isReplaying, log.appliedPosition, openChannels(), replays], [false, -1, [], [[4, 200, 200]]]);
  });

  it('fails when it ends early, as long as the election waits for it', () => {
    const { log, observe, subscriptions } = replaying();
    subscriptions[0]!.close();
    assert.throws(observe, /unexpected image close when replaying log: position=200/);
    finish(log.leave());
    assert.equal(observe(), 0);
  });
});

describe('the replication of the log', () => {
  function replicating(recordingId: number, archiveResponseEndpoint?: string) {
    const member = setUp({ leaderHeartbeatTimeoutNs: '2s', leaderHeartbeatIntervalNs: '1s' });
    const { clock, log, observe, recording } = member;
    recording.recordingId = recordingId;
    finish(log.startReplication({ archiveEndpoint: 'b:5', archiveResponseEndpoint, recordingId: 8 }, 200, clock.nowNs));
    const signal = (name: keyof typeof RecordingSignal, position: number, correlationId = 60) => {
      log.onSignal({ signal: RecordingSignal[name], position, correlationId, recordingId: 4 } as never);
      return observe();
    };
    return { ...member, signal };
  }
  const channel = 'aeron:udp?endpoint=b:5';

  it('reports its progress, the lists of members in the copy, and its end', () => {
    const { calls, observe, procedures, recording, signal, store } = replicating(-1);
    calls.expect([
      'archive.replicate',
      8,
      10,
      channel,
      { stopPosition: 200, replicationChannel: 'aeron:udp?endpoint=a:0', replicationSessionId: 40 },
    ]);
    store(4, 100, [message(), members(200)]);
    assert.deepEqual(
      [
        signal('STOP', 50, 61),
        signal('EXTEND', 0),
        signal('SYNC', -1),
        signal('REPLICATE_END', -1),
        signal('STOP', 200),
        observe(),
      ],
      [0, 1, 0, 0, 1, 0],
    );
    drain(procedures);
    calls.expect(
      { type: 'replicationProgress', recordingId: 4, position: 0 },
      [
        'event',
        'REPLICATION_ENDED',
        {
          memberId: 0,
          purpose: 'ELECTION',
          channel,
          srcRecordingId: 8,
          dstRecordingId: 4,
          position: 200,
          hasSynced: true,
        },
      ],
      { type: 'memberList', list: memberListAt(200) },
      { type: 'replicationDone', recordingId: 4, position: 200 },
    );
    assert.deepEqual([recording.recordingId, recording.stopPosition], [4, 200]);
  });

  it('extends the recording through a response channel if the leader has one, and is stopped once', () => {
    const { calls, log, signal } = replicating(4, 'b:6');
    const response = 'aeron:udp?control=b:6|control-mode=response';
    assert.throws(() => signal('DELETE', -1), /deleted during replication/);
    finish(log.stopReplication());
    assert.equal(signal('STOP', 100), 0);
    finish(log.stopReplication());
    calls.expect(
      [
        'archive.replicate',
        8,
        10,
        channel,
        {
          dstRecordingId: 4,
          srcResponseChannel: response,
          stopPosition: 200,
          replicationChannel: response,
          replicationSessionId: 40,
        },
      ],
      ['archive.tryStopReplication', 60],
    );
  });

  for (const [position, seconds, what] of [
    [0, 2, 'has not progressed'],
    [100, 3, 'has not progressed'],
    [200, 3, 'failed to stop'],
  ] as const) {
    it(`fails at the first check after it has stood at position ${position} for longer than the timeout`, () => {
      const { clock, observe, showRecording, signal } = replicating(4);
      showRecording(4, position);
      signal('EXTEND', 0);
      assert.equal(observe(), 0);
      for (const ns of [...new Array(seconds).fill(SECOND_NS), SECOND_NS - 1]) {
        clock.nowNs += ns;
        observe();
      }
      clock.nowNs++;
      assert.throws(observe, new RegExp(`${what}: position=${position} `));
    });
  }
});
