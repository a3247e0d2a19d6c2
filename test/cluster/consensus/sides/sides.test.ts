import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MILLISECOND_NS, SECOND_NS, SemanticVersion } from '../../../../src/agrona/internal.ts';
import { Publication } from '../../../../src/client/internal.ts';
import {
  AdminRequestEncoder,
  AdminRequestType,
  AdminResponseCode,
  AdminResponseEncoder,
  BooleanType,
  ChallengeEncoder,
  ChallengeResponseEncoder,
  CloseReason,
  ClusterTimeUnit,
  EventCode,
  IngressPausedEncoder,
  MembersEventEncoder,
  NewLeaderEventEncoder,
  NewLeadershipTermEventEncoder,
  PauseIngressEncoder,
  ServiceTerminationPositionEncoder,
  SessionCloseRequestEncoder,
  SessionConnectRequestEncoder,
  SessionEventEncoder,
  SessionKeepAliveEncoder,
  SessionMessageHeaderEncoder,
  TimerEventEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { WaitingSessions } from '../../../../src/cluster/consensus/clients/waiting-sessions.ts';
import { Compatibility } from '../../../../src/cluster/consensus/member/compatibility.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { ClientSide } from '../../../../src/cluster/consensus/sides/client-side.ts';
import { LogSide } from '../../../../src/cluster/consensus/sides/log-side.ts';
import {
  ClusterControlToggle,
  ConsensusModuleState,
  NO_ROOM,
  PROTOCOL_SEMANTIC_VERSION,
} from '../../../../src/cluster/protocol/mod.ts';
import { headerOf, SessionsUnderTest } from '../clients/session-fakes.ts';
import { fakeNode, LogEntries, memberListAt } from '../fake-node.ts';
import { Calls, finish, newCounter, ONE_MEMBER, throwing, waiting, waitingFor } from '../fake-parts.ts';
import { encoded, FakePublication, FakeStream } from '../fake-streams.ts';

const CHANNEL = 'aeron:udp?endpoint=10.0.0.5:1';
const IDS = { leadershipTermId: 5, clusterSessionId: 1 };

/** The clients of a leader. Their messages go through `receive`, and each of them has one of the `publications`. */
function setUp(options: ConsensusModuleOptions = {}) {
  const node = fakeNode({ clusterId: 3, sessionTimeoutNs: '500ms', leaderHeartbeatIntervalNs: '10ms', ...options });
  const { aeron, clock, subscriptions } = node;
  const counters = { timedOutClientCount: newCounter(), controlToggle: newCounter(ClusterControlToggle.NEUTRAL) };
  const log = { position: 900, appendSessionOpen: () => 200, appendSessionClose: (): boolean => true };
  const side = new ClientSide(node as never, { aeron, counters } as never, log as never);
  const tick = (afterNs = 0) => {
    clock.nowNs += afterNs;
    return side.slowTick(clock.nowNs);
  };
  side.ingress.open(true);
  side.sessions.prepareForNewTerm(true);
  assert.equal(tick(), 1);
  const receive = (...messages: Uint8Array[]) => {
    subscriptions[0]!.messages.push(...messages);
    return side.poll();
  };
  const connect = (clientInfo = '') => {
    receive(
      encoded(SessionConnectRequestEncoder, {
        correlationId: 77n,
        responseStreamId: 102,
        version: PROTOCOL_SEMANTIC_VERSION,
        responseChannel: CHANNEL,
        encodedCredentials: Uint8Array.of(1),
        clientInfo,
      }),
    );
    return node.publications.at(-1)!;
  };
  const open = () => {
    const client = connect();
    tick();
    client.sent.length = 0;
    return client;
  };
  return { ...node, connect, counters, log, open, receive, side, sessions: side.sessions, tick };
}

function event(code: EventCode, detail: string, fields = {}): Uint8Array {
  return encoded(SessionEventEncoder, {
    ...IDS,
    correlationId: 77n,
    leaderMemberId: 0,
    code,
    version: PROTOCOL_SEMANTIC_VERSION,
    leaderHeartbeatTimeoutNs: 10 * SECOND_NS,
    detail,
    ...fields,
  });
}

const backPressure = () => new Array<number>(100).fill(Publication.BACK_PRESSURED);

describe('a client of a member', () => {
  it('gets its session when it can be answered and the log has room, and keeps the leader awake until it is told', () => {
    const { clock, connect, log, sessions, tick } = setUp();
    const client = connect();
    const status = () => [tick(1), sessions.areWaiting, sessions.haveNews(true), sessions.haveNews(false)];
    client.availableWindow = 0;
    assert.deepEqual(status(), [0, true, true, true]);
    client.availableWindow = 1;
    log.appendSessionOpen = () => 0;
    assert.deepEqual(status(), [0, true, true, true]);
    log.appendSessionOpen = () => 200;
    client.refusals = backPressure();
    assert.deepEqual(status(), [1, false, true, false]);
    assert.equal(sessions.get(1)!.timeOfLastActivityNs, clock.nowNs);
    client.refusals = [];
    assert.deepEqual(status(), [1, false, false, false]);
    assert.deepEqual([client.streamId, client.sent], [102, [event(EventCode.OK, '')]]);
  });

  it('has a counter with its name, which goes with its streams when the member closes', () => {
    const { connect, countersReader, openChannels, side } = setUp();
    connect('name=shop');
    connect();
    connect('x'.repeat(1000));
    const source = 'sourceIdentity=client:9 sessionId=7 - clusterId=3';
    assert.deepEqual(
      [0, 1].map((id) => countersReader.getCounterLabel(id)),
      [`cluster-session: name=shop ${source}`, `cluster-session: ${source}`],
    );
    assert.match(countersReader.getCounterLabel(2), /^cluster-session: x.* - clusterId=3$/);
    assert.deepEqual([...countersReader.keyBuffer(1).copyBytes(0, 12)], [3, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0]);
    side.close();
    assert.deepEqual(
      [openChannels(), countersReader.findAllocated(() => true), side.sessions.areWaiting],
      [[], -1, false],
    );
  });

  it('is redirected by a follower, which waits for its subscription until the session timeout', () => {
    const { connect, sessions, tick, view } = setUp();
    Object.assign(view, { isLeader: false, leaderMemberId: 2 });
    const [quick, absent] = [connect(), connect()];
    absent.isConnected = false;
    assert.deepEqual([tick(SECOND_NS), tick(500 * MILLISECOND_NS), sessions.areWaiting, tick(1)], [1, 0, true, 1]);
    assert.deepEqual(
      [quick.sent, absent.sent, absent.isClosed],
      [[event(EventCode.REDIRECT, '0=a:1', { clusterSessionId: -1, leaderMemberId: 2 })], [], true],
    );
  });

  it('times out only on an active leader, and is told so when the log has taken the close', () => {
    const { counters, log, open, receive, state, tick, view } = setUp();
    const client = open();
    tick(100);
    receive(encoded(SessionKeepAliveEncoder, IDS));
    assert.equal(tick(500 * MILLISECOND_NS), 0);
    view.isInElection = true;
    assert.equal(tick(1), 0);
    view.isInElection = false;
    state.set(ConsensusModuleState.SNAPSHOT, '');
    assert.equal(tick(), 0);
    state.set(ConsensusModuleState.ACTIVE, '');
    log.appendSessionClose = () => false;
    assert.deepEqual([tick(), tick(), client.sent], [1, 0, []]);
    log.appendSessionClose = () => true;
    assert.deepEqual(
      [tick(), client.sent, client.isClosed, counters.timedOutClientCount.get()],
      [1, [event(EventCode.CLOSED, 'TIMEOUT')], true, 1],
    );
  });

  it('loses its publication as soon as it closes its session', () => {
    const { log, open, receive } = setUp();
    const client = open();
    log.appendSessionClose = () => false;
    receive(encoded(SessionCloseRequestEncoder, IDS));
    assert(client.isClosed);
  });

  it('is told that an election has closed a session that was not committed', () => {
    const { connect, open, sessions, tick } = setUp();
    const clients = [open(), Object.assign(connect(), { availableWindow: 0 })];
    tick();
    sessions.clearAfter(199, 5);
    assert.deepEqual(
      clients.map(({ isClosed, sent }) => [isClosed, sent]),
      [1, 2].map((clusterSessionId) => [true, [event(EventCode.CLOSED, 'election', { clusterSessionId })]]),
    );
  });

  it('learns the new leader, and then each change of the members, once and in spite of back pressure', () => {
    const { clock, open, publications, roster, sessions, tick, view } = setUp();
    open();
    roster.note(ONE_MEMBER);
    sessions.clearAfter(200, 5);
    clock.nowNs += 10 * SECOND_NS;
    sessions.prepareForNewTerm(false);
    const client = publications[1]!;
    for (const [endpoints, workCount] of [
      ['0=a:1', 1],
      ['3=d:1', 0],
    ] as const) {
      view.ingressEndpoints = endpoints;
      client.refusals = backPressure();
      assert.equal(tick(), 0);
      client.refusals = [];
      assert.deepEqual([tick(), tick()], [workCount, 0]);
    }
    assert.deepEqual(client.sent, [
      encoded(NewLeaderEventEncoder, { ...IDS, leaderMemberId: 0, ingressEndpoints: '0=a:1' }),
      encoded(MembersEventEncoder, { ...IDS, ingressEndpoints: '3=d:1' }),
    ]);
    tick(501 * MILLISECOND_NS);
    assert(client.isClosed);
  });

  it('is reported once when the new leader cannot answer it', () => {
    const { aeron, calls, open, sessions, tick } = setUp();
    open();
    sessions.clearAfter(200, 5);
    aeron.asyncAddPublication = throwing(new Error('no route'));
    sessions.prepareForNewTerm(false);
    assert.deepEqual([tick(), tick()], [1, 0]);
    calls.expect(/session 1 cannot be answered/);
  });

  for (const [length, answer] of [
    [4096, event(EventCode.OK, '', { correlationId: 78n })],
    [4097, event(EventCode.AUTHENTICATION_REJECTED, 'session failed authentication', { correlationId: 78n })],
  ] as const) {
    it(`is challenged, and ${length > 4096 ? 'rejected' : 'accepted'} with a principal of ${length} bytes`, () => {
      const asked = new Calls();
      const results: boolean[] = [];
      const { connect, receive, tick } = setUp({
        authenticatorSupplier: () => ({
          onConnectRequest: asked.method('connect') as never,
          onChallengeResponse: asked.method('response') as never,
          onConnectedSession: (session) => results.push(session.challenge(Uint8Array.of(2))),
          onChallengedSession: (session) => assert(session.authenticate(new Uint8Array(length))),
        }),
      });
      const client = connect();
      const respond = (clusterSessionId: number) =>
        receive(
          encoded(ChallengeResponseEncoder, {
            correlationId: 78n,
            clusterSessionId,
            encodedCredentials: Uint8Array.of(3),
          }),
        );
      client.refusals = backPressure();
      tick();
      respond(1);
      client.refusals = [];
      tick();
      respond(2);
      respond(1);
      tick();
      tick();
      asked.expect(['connect', 1, Uint8Array.of(1), 100_000], ['response', 1, Uint8Array.of(3), 100_000]);
      assert.deepEqual(
        [results, client.sent],
        [
          [false, true],
          [
            encoded(ChallengeEncoder, { correlationId: 77n, clusterSessionId: 1, encodedChallenge: Uint8Array.of(2) }),
            answer,
          ],
        ],
      );
    });
  }

  it('gets the position and at most 64 bytes of a message that is refused', () => {
    const { open, receive, view } = setUp();
    const client = open();
    view.intake = 'refuse';
    for (const [length, correlationId] of [
      [0, 200n],
      [65, 300n],
    ] as const) {
      const bytes = Uint8Array.from({ length }, (_, i) => i);
      receive(Uint8Array.of(...encoded(SessionMessageHeaderEncoder, { ...IDS, clusterSessionId: 1n }), ...bytes));
      assert.deepEqual(client.sent.splice(0), [
        encoded(AdminResponseEncoder, {
          clusterSessionId: 1,
          correlationId,
          requestType: AdminRequestType.NULL_VAL,
          responseCode: AdminResponseCode.ERROR,
          message: NO_ROOM,
          payload: bytes.slice(0, 64),
        }),
      ]);
    }
  });

  it('is refused a snapshot when the authorisation service throws', () => {
    const { calls, open, receive } = setUp({
      authorisationServiceSupplier: () => ({ isAuthorised: throwing(new Error('down')) }),
    });
    const client = open();
    const request = { clusterSessionId: 1, correlationId: 3n, requestType: AdminRequestType.SNAPSHOT };
    receive(encoded(AdminRequestEncoder, { ...IDS, ...request }));
    calls.expect(/authorisation service has failed: down/);
    assert.deepEqual(client.sent, [
      encoded(AdminResponseEncoder, {
        ...request,
        responseCode: AdminResponseCode.UNAUTHORISED_ACCESS,
        message: 'Execution of the SNAPSHOT request was not authorised',
        payload: new Uint8Array(),
      }),
    ]);
  });
});

describe('the ingress of a member', () => {
  it('is polled up to 20 times in a duty cycle, on UDP and IPC', () => {
    const { receive, subscriptions } = setUp({ ingressFragmentLimit: 2, isIpcIngressAllowed: true });
    assert.equal(receive(...new Array(43).fill(LogEntries.message())), 40);
    subscriptions[1]!.messages.push(LogEntries.message());
    assert.equal(receive(), 4);
  });

  it('reports messages that are truncated or of another schema', () => {
    const { calls, receive } = setUp();
    receive(
      LogEntries.message().subarray(0, 7),
      new Uint8Array(8),
      LogEntries.message().subarray(0, 8),
      encoded(SessionCloseRequestEncoder, IDS).subarray(0, -1),
    );
    calls.expect(/actual: 7 bytes/, /actual: schemaId=0/, /session message of 8 bytes/, /malformed ingress/);
  });
});

describe('the pause of the clients before a hand-over', () => {
  it('is reached when all have confirmed it that were heard in the last five heartbeat intervals', () => {
    const { calls, open, receive, side, tick } = setUp();
    const silent = open();
    tick(1);
    open();
    tick(50 * MILLISECOND_NS - 1);
    side.pause.begin();
    receive();
    calls.expect();
    receive(encoded(IngressPausedEncoder, { ...IDS, clusterSessionId: 2 }));
    receive();
    calls.expect({ type: 'clientsPaused' });
    side.pause.end();
    assert.deepEqual(
      silent.sent,
      [10_000, 0].map((durationMs) => encoded(PauseIngressEncoder, { ...IDS, durationMs })),
    );
  });

  it('is reached after one heartbeat interval at the latest, unless it was ended', () => {
    const { calls, open, receive, side, tick } = setUp();
    const eventsAfter = (ns: number) => {
      tick(ns);
      receive();
      return calls.take();
    };
    open();
    side.pause.begin();
    assert.deepEqual([10 * MILLISECOND_NS - 1, 1].map(eventsAfter), [[], [{ type: 'clientsPaused' }]]);
    side.pause.begin();
    side.pause.end();
    assert.deepEqual(eventsAfter(10 * MILLISECOND_NS), []);
  });
});

describe('the log side of a member', () => {
  function setUpLog() {
    const node = fakeNode({ logFragmentLimit: 2, agreedClusterTime: true, snapshotsInBackground: true });
    const connections = {
      archive: node.archive,
      servicePublication: new FakePublication(),
      serviceSubscription: new FakeStream(),
    };
    const counters = { commitPosition: newCounter(900) };
    const parts = {
      ...node,
      core: { logLimit: () => 10_000 },
      clients: new SessionsUnderTest(),
      publisher: { appendTimer: () => 32, disconnect() {} },
      compatibility: new Compatibility(node.context),
    };
    const side = new LogSide(node as never, { ...node, counters } as never, connections as never, parts as never);
    const image = new FakeStream();
    const work = (...entries: Uint8Array[]) => {
      side.log.adapter.image = image as never;
      image.messages.push(...entries);
      return side.work(0);
    };
    return { ...node, ...connections, image, side, work };
  }

  it('polls the log up to 20 times in a duty cycle, but not beyond a snapshot, and tells the core when it has ended', () => {
    const { calls, context, image, side, state, work } = setUpLog();
    assert.equal(side.work(0), 0);
    image.close();
    assert.deepEqual(
      [
        work(...new Array(41).fill(LogEntries.message())),
        work(LogEntries.snapshot(5, 4200, 1), encoded(TimerEventEncoder, { timestamp: 12n })),
        work(),
      ],
      [40, 2, 0],
    );
    state.set(ConsensusModuleState.SUSPENDED, '');
    assert.deepEqual([work(), context.clock.time(), calls.take(), work()], [1, 12n, [], 0]);
    calls.expect({ type: 'logImageClosed', isEndOfStream: false });
  });

  it('lets timers expire only while the leader takes new work', () => {
    const { side, view } = setUpLog();
    side.replicated.timers.load(1n, 5n);
    for (const [intake, count] of [
      ['hold', 0],
      ['refuse', 0],
      ['take', 1],
    ] as const) {
      view.intake = intake;
      assert.equal(side.lead(), count);
    }
  });

  it('ends the services at once after a failed start, and at the commit position when it is closed', () => {
    const { image, servicePublication, serviceSubscription, side, work } = setUpLog();
    work();
    side.onStartFailed();
    side.close();
    side.closeServices();
    assert.deepEqual(
      servicePublication.sent,
      [
        { logPosition: 0, ackRequired: BooleanType.TRUE },
        { logPosition: 900, ackRequired: BooleanType.FALSE },
      ].map((fields) => encoded(ServiceTerminationPositionEncoder, fields)),
    );
    assert(image.isClosed && servicePublication.isClosed && serviceSubscription.isClosed);
  });

  it('reports a service that is late or cannot be reached, and knows it by its Aeron client', () => {
    const {
      calls,
      clock,
      servicePublication,
      side: { services },
    } = setUpLog();
    const start = waiting(waitingFor(clock, 10 * SECOND_NS, services.awaitStart(0)));
    services.onAck(0, { ackId: 0, logPosition: 0, relevantId: 70 });
    finish(start);
    assert.deepEqual(
      [70, 71].map((id) => services.serviceOfClient(id)),
      [0, undefined],
    );
    servicePublication.refusals = backPressure();
    services.terminate(900);
    calls.expect(/service=0 has not started yet/, /failed to send service termination/);
  });

  it('ends the member at a term with another time unit or version', () => {
    for (const [fields, expected] of [
      [{ timeUnit: ClusterTimeUnit.MICROS }, /timestamp units: .*log=MICROSECONDS/],
      [{ appVersion: SemanticVersion.compose(1, 0, 0) }, /log=1.0.0/],
    ] as const) {
      const { calls, work } = setUpLog();
      assert.throws(() => work(LogEntries.members(100), encoded(NewLeadershipTermEventEncoder, fields)), {
        code: 'AGENT_TERMINATION',
      });
      calls.expect({ type: 'memberList', list: memberListAt(100) }, expected);
    }
  });
});

describe('the sessions of a member', () => {
  it('are closed only for the client whose stream has ended', () => {
    const under = new SessionsUnderTest();
    under.open();
    under.connect({ header: headerOf('other:9', 5) });
    under.round();
    under.sessions.onUnavailableIngressImage(5);
    under.round();
    assert.deepEqual(under.log, ['open 1', 'open 2', 'close 2 TIMEOUT']);
  });

  it('accept another image after an election, and are closed by the log of the next leader', () => {
    const under = new SessionsUnderTest();
    const session = under.open();
    under.sessions.clearAfter(1, 5);
    assert(session.ingress.takeOver(headerOf('client:10', 5)));
    under.sessions.onReplayClose(1, CloseReason.TIMEOUT);
    assert.deepEqual(
      [session.state, session.closeReason, under.sessions.get(1)],
      ['CLOSED', CloseReason.TIMEOUT, undefined],
    );
  });

  it('continue the ids of a snapshot, and come back once and in order when the log loses their close', () => {
    const under = new SessionsUnderTest();
    const { table } = under.sessions;
    table.loadNextSessionId(7);
    const sessions = [under.open(), under.open(), under.open()];
    under.sessions.onClose(8, 5);
    assert.equal(sessions[1]!.state, 'CLOSED');
    assert.deepEqual([table.restoreUncommitted(2), table.restoreUncommitted(3)], [[sessions[1]], []]);
    assert.deepEqual([table.sessions.map(({ id }) => id), table.nextCommittedSessionId], [[7, 8, 9], 9]);
  });

  it('that wait make room from the host with the most, or after a grace time without a subscription', () => {
    // Each letter is the host of a waiting client; the first one has been silent for longest.
    for (const [hosts, host, isConnected, nowNs, dropped] of [
      ['abb', 'c', true, 100, 1],
      ['abb', 'a', true, 200, -1],
      ['abbb', 'a', true, 100, 1],
      ['ab', 'c', true, 200, -1],
      ['ab', 'c', false, 109, -1],
      ['ab', 'c', false, 110, 0],
      ['ab', 'b', false, 200, 1],
    ] as const) {
      const queue = new WaitingSessions(assert.ifError);
      for (const [id, each] of [...hosts].entries()) {
        queue.add({ id, ingress: { host: each }, response: { isConnected }, timeOfLastActivityNs: 100 + id } as never);
      }
      assert.equal(queue.takeLeastHeard(host, nowNs, 10)?.id ?? -1, dropped, `${host} after ${hosts} at ${nowNs}`);
    }
  });
});
