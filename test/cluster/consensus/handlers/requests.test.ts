import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, AtomicBuffer, SemanticVersion } from '../../../../src/agrona/internal.ts';
import { ControlledFragmentAction, Publication } from '../../../../src/client/internal.ts';
import {
  AdminRequestType,
  BooleanType,
  CancelTimerEncoder,
  ChangeRequestEncoder,
  CloseSessionEncoder,
  ClusterAction,
  ClusterMembersExtendedResponseEncoder,
  ClusterMembersQueryEncoder,
  ClusterMembersResponseEncoder,
  JoinLogEncoder,
  ScheduleTimerEncoder,
  ServiceAckEncoder,
  ServiceTerminationPositionEncoder,
  SessionMessageHeaderEncoder,
  TimerEncoder,
} from '../../../../src/cluster/codecs/mod.ts';
import { ConsensusHandler } from '../../../../src/cluster/consensus/handlers/consensus-handler.ts';
import { ControlToggles } from '../../../../src/cluster/consensus/handlers/control-toggles.ts';
import { IngressHandler } from '../../../../src/cluster/consensus/handlers/ingress-handler.ts';
import { ServiceHandler } from '../../../../src/cluster/consensus/handlers/service-handler.ts';
import { readChangeAnswer } from '../../../../src/cluster/consensus/member/change-messages.ts';
import { ChangeRequests } from '../../../../src/cluster/consensus/member/change-requests.ts';
import { refineResponseChannel } from '../../../../src/cluster/consensus/member/channels.ts';
import { Compatibility } from '../../../../src/cluster/consensus/member/compatibility.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/options.ts';
import { ConsensusModuleAdapter } from '../../../../src/cluster/consensus/services/consensus-module-adapter.ts';
import { ServiceProxy } from '../../../../src/cluster/consensus/services/service-proxy.ts';
import { Services } from '../../../../src/cluster/consensus/services/services.ts';
import {
  ClusterControlToggle,
  ClusterError,
  ConsensusModuleState,
  LATER_ACK_ID,
  NO_ROOM,
  NodeControlToggle,
} from '../../../../src/cluster/protocol/mod.ts';
import { connectRequest, FAKE_HEADER, SessionsUnderTest } from '../clients/session-fakes.ts';
import { doing, drain, fakeBase, newCounter, ONE_MEMBER, throwing } from '../fake-parts.ts';
import { encoded, FakePublication, FakeStream } from '../fake-streams.ts';

const { ACTIVE, SNAPSHOT, SUSPENDED, TERMINATING } = ConsensusModuleState;
const Toggle = ClusterControlToggle;

describe('the toggles of operators', () => {
  function setUp(request: number, snapshotsInBackground = false) {
    const base = fakeBase({ snapshotsInBackground });
    const { calls } = base;
    const parts = {
      ...base,
      controlToggle: newCounter(request),
      nodeControlToggle: newCounter(request),
      log: { position: 900, appendClusterAction: calls.method('append', true) },
      replicated: { onAction: calls.method('revertible') },
      sessions: { updateTimeOfLastActivity: calls.method('extend sessions') },
      services: { terminate: calls.method('terminate') },
      snapshots: { isUnfinished: false, begin: calls.method('begin') },
      replicateStandbySnapshots: () => doing(calls.method('replicate')),
      validateRecordingLog: () => doing(calls.method('validate')),
    };
    return { ...parts, toggles: new ControlToggles(parts as never) };
  }

  const append = (action: number, flags = 0) => ['append', 5, 777n, action, flags];
  const revertible = ['revertible', 900, ACTIVE];
  const begin = ['begin', 'ClusterControl.SNAPSHOT', 5];
  const end = { type: 'terminateCluster', logPosition: 900 };
  for (const [request, inBackground, toggleAfter, stateAfter, expected] of [
    ['SUSPEND', false, 'SUSPEND', SUSPENDED, [append(ClusterAction.SUSPEND), revertible]],
    ['SNAPSHOT', false, 'SNAPSHOT', ACTIVE, [append(ClusterAction.SNAPSHOT), revertible, begin]],
    ['SNAPSHOT', true, 'SNAPSHOT', ACTIVE, [append(ClusterAction.SNAPSHOT, 1), revertible, begin]],
    ['STANDBY_SNAPSHOT', false, 'NEUTRAL', ACTIVE, [append(ClusterAction.SNAPSHOT, 1)]],
    [
      'SHUTDOWN',
      false,
      'SHUTDOWN',
      ACTIVE,
      [append(ClusterAction.SNAPSHOT), revertible, end, ['begin', 'ClusterControl.SHUTDOWN', 5, 900]],
    ],
    ['ABORT', false, 'ABORT', TERMINATING, [end, ['terminate', 900]]],
  ] as const) {
    it(`carry out ${request}${inBackground ? ' in the background' : ''}`, () => {
      const { calls, controlToggle, state, toggles } = setUp(Toggle[request], inBackground);
      assert.deepEqual(
        [toggles.checkCluster(), controlToggle.get(), state.value],
        [1, Toggle[toggleAfter], stateAfter],
      );
      calls.expect(...expected);
    });
  }

  it('keep a request while the log is back-pressured', () => {
    for (const request of [Toggle.SUSPEND, Toggle.SNAPSHOT, Toggle.STANDBY_SNAPSHOT, Toggle.SHUTDOWN]) {
      const { calls, controlToggle, log, state, toggles } = setUp(request);
      log.appendClusterAction = () => false;
      toggles.checkCluster();
      assert.deepEqual([controlToggle.get(), state.value, calls.take()], [request, ACTIVE, []]);
    }
  });

  it('do nothing for a request that does not fit the state, or while the last snapshot is unfinished', () => {
    for (const [request, moduleState] of [
      [Toggle.NEUTRAL, ACTIVE],
      [Toggle.RESUME, ACTIVE],
      [Toggle.SNAPSHOT, ACTIVE],
      [Toggle.SHUTDOWN, SUSPENDED],
      [Toggle.SUSPEND, SNAPSHOT],
    ] as const) {
      const { calls, controlToggle, snapshots, state, toggles } = setUp(request);
      state.set(moduleState, '');
      snapshots.isUnfinished = true;
      assert.deepEqual([toggles.checkCluster(), controlToggle.get(), calls.take()], [0, request, []]);
    }
  });

  it('resume with new timeouts for the sessions, and then ask for a snapshot that is due', () => {
    const { calls, controlToggle, state, toggles, view } = setUp(Toggle.RESUME);
    state.set(SUSPENDED, '');
    view.isSnapshotDue = true;
    assert.deepEqual([toggles.checkCluster(), controlToggle.get(), state.value], [1, Toggle.NEUTRAL, ACTIVE]);
    calls.expect(append(ClusterAction.RESUME), ['revertible', 900, SUSPENDED], ['extend sessions']);
    assert.deepEqual([toggles.checkCluster(), controlToggle.get()], [1, Toggle.SNAPSHOT]);
  });

  it('carry out each request to one member once', () => {
    for (const [request, name] of [
      [NodeControlToggle.REPLICATE_STANDBY_SNAPSHOT, 'replicate'],
      [NodeControlToggle.VALIDATE_RECORDING_LOG, 'validate'],
    ] as const) {
      const { background, calls, toggles } = setUp(request);
      assert.deepEqual([toggles.checkNode(), toggles.checkNode()], [1, 0]);
      drain(background);
      calls.expect([name]);
    }
  });
});

describe('the requests of a client to the leader', () => {
  function setUp() {
    const base = fakeBase({ egressChannel: 'aeron:udp?ttl=3' });
    const { calls } = base;
    const session = new SessionsUnderTest().open();
    const parts = {
      ...base,
      controlToggle: newCounter(Toggle.NEUTRAL),
      changes: new ChangeRequests(base.view as never, base.step),
      sessions: {
        get: (id: number) => (id === 1 ? session : undefined),
        ...calls.part('sessions', { onConnect: undefined, onUnavailableIngressImage: undefined }),
      },
      pause: calls.part('pause', { onPaused: undefined }),
      log: { appendMessage: calls.method('append', 32) },
      egress: { refusal: calls.method('refusal'), adminResponse: calls.method('answer') },
      authorisation: { isAuthorised: (): boolean => true },
    };
    const handler = new IngressHandler(parts as never);
    const admin = (requestType: AdminRequestType, ...payload: number[]) =>
      handler.onAdminRequest({
        leadershipTermId: 5,
        clusterSessionId: 1,
        correlationId: 3n,
        requestType,
        payload: Uint8Array.from(payload),
        header: FAKE_HEADER,
      });
    return { ...parts, admin, handler, session };
  }

  it('are appended, held or refused, and keep the session alive in each case', () => {
    const { calls, clock, handler, log, session, view } = setUp();
    const buffer = AtomicBuffer.allocate(16);
    const { ABORT, CONTINUE } = ControlledFragmentAction;
    const send = () => handler.onIngressMessage(5, 1, buffer, 4, 8, { ...FAKE_HEADER, position: 64 } as never);
    for (const [intake, action, expected] of [
      ['hold', ABORT, []],
      ['refuse', CONTINUE, [['refusal', session, 64, NO_ROOM, buffer, 4, 8]]],
      ['take', CONTINUE, [['append', 5, 1n, 777n, buffer, 4, 8]]],
    ] as const) {
      view.intake = intake;
      clock.nowNs++;
      handler.onPoll();
      assert.deepEqual([send(), session.timeOfLastActivityNs, calls.take()], [action, clock.nowNs, expected]);
    }
    log.appendMessage = () => 0;
    assert.equal(send(), ABORT);
    log.appendMessage = throwing(new AeronError('MESSAGE_TOO_LONG', 'too long'));
    assert.equal(send(), CONTINUE);
    calls.expect(/dropped a message of session 1/);
    log.appendMessage = throwing(new ClusterError('LOG_FULL', 'full'));
    assert.throws(send, { code: 'LOG_FULL' });
  });

  it('for a session get the parameters of egressChannel, and are refused on a full disk', () => {
    const { calls, context, handler, view } = setUp();
    const request = connectRequest({});
    const responseChannel = refineResponseChannel(request.responseChannel, context);
    view.intake = 'refuse';
    handler.onSessionConnect(request);
    handler.onSessionConnect(connectRequest({ responseChannel: 'nonsense' }));
    calls.expect(
      ['sessions.onConnect', { ...request, responseChannel }, true, '0=a:1', NO_ROOM],
      /malformed ingress from client:9/,
    );
  });

  it('count only in its term, and from a new image only after the leader was announced', () => {
    const { calls, handler, session } = setUp();
    handler.onIngressPaused(4, 1, FAKE_HEADER);
    handler.onIngressPaused(5, 2, FAKE_HEADER);
    session.ingress.forget();
    session.hasNewLeaderEventPending = true;
    handler.onIngressPaused(5, 1, FAKE_HEADER);
    calls.expect(/session of another client/);
    session.hasNewLeaderEventPending = false;
    handler.onIngressPaused(5, 1, FAKE_HEADER);
    calls.expect(['pause.onPaused', 1]);
  });

  it('end with its stream only on an active leader', () => {
    const { calls, handler, state, view } = setUp();
    for (const [isLeader, moduleState, correlationId] of [
      [true, ACTIVE, 1],
      [false, ACTIVE, 2],
      [true, SUSPENDED, 3],
    ] as const) {
      view.isLeader = isLeader;
      state.set(moduleState, '');
      handler.onUnavailableImage({ correlationId } as never);
    }
    calls.expect(['sessions.onUnavailableIngressImage', 1]);
  });

  it('for a snapshot fail while the toggle is in use, and say what is unknown or not authorised', () => {
    const { admin, authorisation, calls, session } = setUp();
    const type = AdminRequestType.SNAPSHOT;
    admin(type);
    admin(type);
    admin(55 as never);
    authorisation.isAuthorised = () => false;
    admin(type);
    calls.expect(
      ['answer', session, 3n, type, 'OK', ''],
      ['answer', session, 3n, type, 'ERROR', 'Failed to switch ClusterControl to the ToggleState.SNAPSHOT state'],
      ['answer', session, 3n, 55, 'ERROR', 'Unknown request type: NULL_VAL'],
      ['answer', session, 3n, type, 'UNAUTHORISED_ACCESS', 'Execution of the SNAPSHOT request was not authorised'],
    );
  });

  it('for another leader name it in four bytes, or none, and are answered when the change has ended', () => {
    const { admin, calls, changes, session } = setUp();
    const type = AdminRequestType.TRANSFER_LEADERSHIP;
    for (const [payload, memberId, status, code] of [
      [[2, 0, 0, 0], 2, 'DONE', 'OK'],
      [[2, 0, 0], -1, 'REFUSED', 'ERROR'],
    ] as const) {
      admin(type, ...payload);
      changes.poll();
      changes.onEnded({ type: 'changeEnded', status, text: 'why' });
      calls.expect({ type: 'handOver', memberId }, ['answer', session, 3n, type, code, 'why']);
    }
  });
});

describe('the messages on the consensus channel', () => {
  function setUp(options: ConsensusModuleOptions = {}) {
    const base = fakeBase(options);
    const { calls } = base;
    const parts = {
      ...base,
      context: { ...base.context, agreedClock: { hear: calls.method('hear') } },
      compatibility: new Compatibility(base.context),
      addresses: { isHeard: (id: number) => id !== 2, isOfMemberHost: () => true },
      backups: calls.part('backups', {
        onBackupQuery: undefined,
        onHeartbeatRequest: undefined,
        onChangeRequest: undefined,
        onStandbySnapshot: undefined,
      }),
    };
    return { ...parts, handler: new ConsensusHandler(parts as never) };
  }

  it('of backups are answered only by a running member that offers copies', () => {
    const { calls, context, handler, state, view } = setUp({ egressChannel: 'aeron:udp?ttl=3' });
    const request = connectRequest({});
    const refined = { ...request, responseChannel: refineResponseChannel(request.responseChannel, context) };
    const change = { type: 'handOver', memberId: 1 } as const;
    const all = [
      ['backups.onBackupQuery', refined, 1, 200],
      ['backups.onHeartbeatRequest', refined],
      ['backups.onChangeRequest', refined, change, true],
      ['backups.onStandbySnapshot', refined, 1, []],
    ];
    for (const [offersCopies, moduleState, expected] of [
      [true, ACTIVE, all],
      [true, SUSPENDED, all],
      [true, SNAPSHOT, all],
      [true, TERMINATING, []],
      [false, ACTIVE, []],
    ] as const) {
      view.offersCopies = offersCopies;
      state.set(moduleState, '');
      handler.onBackupQuery(request, 1, 200);
      handler.onHeartbeatRequest(request);
      handler.onChangeRequest(request, change);
      handler.onStandbySnapshot(request, 1, []);
      calls.expect(...expected);
    }
  });

  it('get no privilege on the machine of a member when the options name an authorisation service', () => {
    const { calls, handler } = setUp({ authorisationServiceName: 'DENY_ALL' });
    const request = connectRequest({ responseChannel: 'nonsense' });
    const change = { type: 'handOver', memberId: 1 } as const;
    handler.onChangeRequest(request, change);
    calls.expect(['backups.onChangeRequest', request, change, false]);
  });

  it('set the clocks only of voters that send from their own address', () => {
    const { calls, handler } = setUp();
    for (const id of [1, 2, 3]) {
      handler.onMemberClock(id, 500, FAKE_HEADER);
    }
    handler.onMemberClock(1, 600, {} as never);
    calls.expect(['hear', 1, 500]);
  });

  it('of a leader with another major version are ignored, which is reported once', () => {
    const { calls, handler } = setUp();
    const message = { type: 'newLeadershipTerm', leaderMemberId: 1 };
    for (const major of [2, 2, 0]) {
      handler.onConsensusMessage(message as never, 0, FAKE_HEADER, {
        appVersion: SemanticVersion.compose(major, 1, 0),
      } as never);
    }
    calls.expect(/log=2.1.0: this member does not follow/, message);
  });

  it('of a member that is only invited are ignored, except its introduction', () => {
    const { calls, handler, roster } = setUp();
    roster.invited = roster.find(1);
    handler.onConsensusMessage({ type: 'canvassPosition', followerMemberId: 1 } as never, 0, FAKE_HEADER);
    handler.onConsensusMessage({ type: 'hello', memberId: 1 } as never, 0, FAKE_HEADER);
    handler.onMalformedConsensusMessage(new Error('short'), FAKE_HEADER);
    calls.expect({ type: 'hello', memberId: 1 }, /consensus channel from client:9: short/);
  });
});

describe('the messages on the control channel', () => {
  function setUp() {
    const base = fakeBase({ clusterMembers: `${ONE_MEMBER}|1,b:1,b:2,b:3,b:4,b:5` });
    const { calls } = base;
    const publication = new FakePublication();
    const proxy = new ServiceProxy(publication as never);
    const stream = new FakeStream();
    const handler = new ServiceHandler({
      ...base,
      proxy,
      changes: new ChangeRequests(base.view as never, base.step),
      services: new Services({ ...base, proxy, serviceCount: 2 } as never),
      replicated: {
        enqueueMessage: (id: number, buffer: AtomicBuffer, offset: number, length: number) =>
          calls.step({ id, bytes: [...buffer.copyBytes(offset, length)] }),
        timers: calls.part('timers', { schedule: undefined, cancel: undefined }),
      },
      sessions: { onServiceClose: calls.method('close') },
      snapshots: { onLaterRecording: calls.method('later') },
      events: { log: calls.method('event') },
    } as never);
    const adapter = new ConsensusModuleAdapter(stream as never, handler);
    const receive = (...messages: Uint8Array[]) => {
      stream.messages.push(...messages);
      return adapter.poll();
    };
    return { ...base, proxy, publication, receive };
  }

  it('carry the messages and timers of services, and are refused when they are truncated', () => {
    const { calls, receive } = setUp();
    const cancel = encoded(CancelTimerEncoder, { correlationId: 3n });
    receive(
      Uint8Array.of(...encoded(SessionMessageHeaderEncoder, { clusterSessionId: 1n }), 8, 9),
      encoded(ScheduleTimerEncoder, { correlationId: 3n, deadline: 4n }),
      cancel,
      encoded(TimerEncoder, {}).subarray(0, 8),
    );
    assert.throws(() => receive(cancel.subarray(0, -1)), { code: 'MALFORMED_MESSAGE' });
    assert.throws(() => receive(new Uint8Array(16)), { code: 'UNKNOWN_SCHEMA' });
    calls.expect({ id: 1, bytes: [8, 9] }, ['timers.schedule', 3n, 4n, undefined], ['timers.cancel', 3n]);
  });

  it('put the close of a session into the log only on an active leader', () => {
    const { calls, receive, state, view } = setUp();
    for (const [isLeader, isInElection, moduleState, isAppended] of [
      [true, false, ACTIVE, true],
      [false, false, ACTIVE, false],
      [true, true, ACTIVE, false],
      [true, false, SNAPSHOT, false],
    ] as const) {
      Object.assign(view, { isLeader, isInElection });
      state.set(moduleState, '');
      receive(encoded(CloseSessionEncoder, { clusterSessionId: 3 }));
      calls.expect(['close', 3, 5, isAppended]);
    }
  });

  it('tell the core when the last service has terminated, and each ack is in the event log', () => {
    const { calls, receive, state } = setUp();
    state.set(TERMINATING, '');
    for (const [serviceId, ackId, expected] of [
      [1, LATER_ACK_ID, [['later', 1, 900, 8]]],
      [2, 0, [/unknown serviceId=2/]],
      [1, 0, []],
      [0, 0, [{ type: 'servicesTerminated', logPosition: 900 }]],
    ] as const) {
      const ack = { logPosition: 900, timestamp: 4n, ackId, relevantId: 8, serviceId };
      receive(encoded(ServiceAckEncoder, ack));
      calls.expect(['event', 'SERVICE_ACK', { memberId: 0, timeUnit: 'MILLISECONDS', ...ack }], ...expected);
    }
  });

  it('list the members for a tool, on request with their positions and when they last appended', () => {
    const { clock, context, publication, receive, roster, view } = setUp();
    view.leaderMemberId = 1;
    Object.assign(roster.voters[0]!, { logTermId: 4, logPosition: 800, timeOfLastAppendPositionNs: clock.nowNs - 30 });
    Object.assign(roster.voters[1]!, { logTermId: 3, logPosition: 700 });
    receive(
      ...[BooleanType.FALSE, BooleanType.TRUE].map((extended) =>
        encoded(ClusterMembersQueryEncoder, { correlationId: 3n, extended }),
      ),
    );
    const endpoints = (host: string) => ({
      ingressEndpoint: `${host}:1`,
      consensusEndpoint: `${host}:2`,
      logEndpoint: `${host}:3`,
      catchupEndpoint: `${host}:4`,
      archiveEndpoint: `${host}:5`,
    });
    assert.deepEqual(publication.sent, [
      encoded(ClusterMembersResponseEncoder, {
        correlationId: 3n,
        leaderMemberId: 1,
        activeMembers: context.clusterMembers,
        passiveFollowers: '',
      }),
      encoded(ClusterMembersExtendedResponseEncoder, {
        correlationId: 3n,
        currentTimeNs: clock.epochTimeNs(),
        leaderMemberId: 1,
        memberId: 0,
        activeMembers: [
          {
            leadershipTermId: 4,
            logPosition: 800,
            timeOfLastAppendNs: clock.epochTimeNs() - 30n,
            memberId: 0,
            ...endpoints('a'),
          },
          { leadershipTermId: 3, logPosition: 700, timeOfLastAppendNs: -1n, memberId: 1, ...endpoints('b') },
        ],
        passiveMembers: [],
      }),
    ]);
  });

  it('answer a tool that asks for another leader', () => {
    const { publication, receive } = setUp();
    receive(encoded(ChangeRequestEncoder, { correlationId: 3n, memberId: 1 }));
    assert.deepEqual(readChangeAnswer(publication.sent[0]!, 3n), {
      status: 'UNDER_WAY',
      text: 'the leadership is handed to member 1',
    });
    assert.equal(readChangeAnswer(publication.sent[0]!, 4n), undefined);
  });

  it('announce a log and the end to the services, with five attempts', () => {
    const { proxy, publication } = setUp();
    const join = {
      logPosition: 200,
      maxLogPosition: Number.POSITIVE_INFINITY,
      memberId: 1,
      logSessionId: 7,
      logStreamId: 100,
      isStartup: true,
      role: 2,
      logChannel: 'aeron:ipc',
    };
    publication.refusals = new Array(14).fill(Publication.BACK_PRESSURED);
    assert.throws(() => proxy.joinLog(join), { code: 'SERVICE_UNREACHABLE' });
    assert.equal(proxy.terminationPosition(900, true), false);
    assert.equal(publication.refusals.length, 4);
    proxy.joinLog(join);
    assert.equal(proxy.terminationPosition(900, false), true);
    assert.deepEqual(publication.sent, [
      encoded(JoinLogEncoder, {
        ...join,
        maxLogPosition: 2n ** 63n - 1n,
        isStartup: BooleanType.TRUE,
        isStandby: BooleanType.FALSE,
      }),
      encoded(ServiceTerminationPositionEncoder, { logPosition: 900, ackRequired: BooleanType.FALSE }),
    ]);
  });
});
