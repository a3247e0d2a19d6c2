import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BufferClaim, Publication, RegistrationError } from '../../../src/client/mod.ts';
import { AeronCluster } from '../../../src/cluster/client/aeron-cluster.ts';
import { aeronOptions, createContext } from '../../../src/cluster/client/context.ts';
import { EgressPoller } from '../../../src/cluster/client/egress-poller.ts';
import { ConnectTimeoutError } from '../../../src/cluster/client/errors.ts';
import { IngressSessionDecorator } from '../../../src/cluster/client/ingress-session-decorator.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { NO_ROOM, PROTOCOL_SEMANTIC_VERSION } from '../../../src/cluster/protocol/mod.ts';
import { ErrorCode } from '../../../src/protocol/mod.ts';
import { MS, partOf, SECOND } from '../../client/manual-platform.ts';
import { encoded, FakeAeron, Sender } from './fake-aeron.ts';
import {
  connecting,
  EGRESS,
  EGRESS_CHANNEL,
  ENDPOINTS,
  event,
  FOREIGN,
  ID,
  ingressTo,
  keepAlive,
  members,
  message,
  newLeader,
  OWN,
  open,
  optionsOf,
  pause,
  REFUSAL,
  refusing,
  response,
  TEXT,
} from './scripted-session.ts';

const { BACK_PRESSURED, CLOSED, MAX_POSITION_EXCEEDED, NOT_CONNECTED } = Publication;

describe('Opening a session', () => {
  it('takes one step per poll, and runs the Aeron client and the given agent in each', () => {
    let invoked = 0;
    const { aeron, connect, egress } = connecting({ agentInvoker: { invoke: () => invoked++ } as never });
    const step = () => {
      connect.poll();
      return connect.state;
    };
    const states = [connect.state, step(), step(), step(), step()];
    egress().send(event({ correlationId: 1001n }));
    assert.equal(
      [...states, step(), step()].join(' '),
      'CREATE_EGRESS_SUBSCRIPTION CREATE_INGRESS_PUBLICATIONS AWAIT_PUBLICATION_CONNECTED SEND_MESSAGE POLL_RESPONSE CONCLUDE_CONNECT DONE',
    );
    connect.close();
    assert.deepEqual([invoked, aeron.dutyCycles, aeron.open], [6, 6, [EGRESS, ingressTo('a')]]);
  });

  it('sends credentials of any length, and answers a challenge with a new correlation id', () => {
    const long = new Uint8Array(9000).fill(7);
    const credentialsSupplier = {
      encodedCredentials: () => long,
      onChallenge: (challenge: Uint8Array) => Buffer.concat([challenge, long]),
    };
    const { aeron, poll, egress, answer } = connecting({ clientName: 'shop', credentialsSupplier });
    poll();
    egress().send(
      encoded(C.ChallengeEncoder, {
        correlationId: 1001n,
        clusterSessionId: 9,
        putEncodedChallenge: Uint8Array.of(1, 2),
      }),
    );
    poll();
    assert.deepEqual(aeron.publication('a:1').take(), [
      encoded(C.SessionConnectRequestEncoder, {
        correlationId: 1001n,
        responseStreamId: 102,
        version: PROTOCOL_SEMANTIC_VERSION,
        responseChannel: EGRESS_CHANNEL,
        putEncodedCredentials: long,
        clientInfo: 'name=shop version=aeron-ts',
      }),
      encoded(C.ChallengeResponseEncoder, {
        correlationId: 1002n,
        clusterSessionId: 9,
        putEncodedCredentials: Uint8Array.of(1, 2, ...long),
      }),
    ]);
    assert.equal(answer({ correlationId: 1001n }), undefined);
    assert.deepEqual(
      ...partOf(answer({ leaderMemberId: 2 }), {
        ...OWN,
        leaderMemberId: 2,
        newLeaderTimeoutNs: 6 * SECOND,
        ingressEndpoints: ENDPOINTS,
        state: 'CONNECTED',
      }),
    );
  });

  it('assumes 20 s for an election when the cluster does not report its timeout', () => {
    const { poll, answer } = connecting();
    poll();
    assert.equal(
      answer({ leaderHeartbeatTimeoutNs: C.SessionEventDecoder.LEADER_HEARTBEAT_TIMEOUT_NS_NULL }).newLeaderTimeoutNs,
      20 * SECOND,
    );
  });

  it('tries the likely leader alone for a fifth of the timeout, at most for a second', () => {
    for (const [messageTimeoutNs, aloneNs] of [
      [SECOND, 200 * MS],
      [60 * SECOND, SECOND],
    ] as const) {
      const { aeron, poll, answer } = connecting({ messageTimeoutNs }, 1);
      aeron.onGet = (description) => description !== ingressTo('b');
      poll(aloneNs - 1);
      assert.deepEqual(aeron.open, [EGRESS, ingressTo('b')]);
      poll(1);
      assert(answer());
      assert.deepEqual(aeron.open, [EGRESS, ingressTo('a')]);
    }
    const { connect, poll } = connecting({}, 9);
    poll();
    assert.equal(connect.state, 'POLL_RESPONSE', 'an unknown member is not waited for');
  });

  it('keeps the publication to the leader after a redirect, unless its endpoint has changed', () => {
    const { aeron, poll, answer } = connecting();
    const redirect = (leaderMemberId: number, detail: string) =>
      answer({ code: C.EventCode.REDIRECT, leaderMemberId, detail });
    poll();
    redirect(0, ENDPOINTS);
    assert.equal(aeron.publication('a:1').take().length, 2);
    redirect(0, '1=b:1,0=d:1');
    assert.deepEqual(aeron.open, [EGRESS, ingressTo('d')]);
    assert.throws(() => redirect(3, ENDPOINTS), { code: 'SESSION_REFUSED' });
    assert.throws(() => answer({ code: C.EventCode.ERROR, detail: NO_ROOM }), { code: 'STORAGE_SPACE' });
  });

  it('asks the next member when one is lost before the request or before the answer', () => {
    const { aeron, connect, poll } = connecting();
    connect.poll();
    connect.poll();
    connect.poll();
    aeron.publication('a:1').isConnected = false;
    poll();
    aeron.publication('b:1').isConnected = false;
    poll();
    assert.deepEqual(
      ['a:1', 'b:1', 'c:1'].map((endpoint) => aeron.publication(endpoint).take().length),
      [0, 1, 1],
    );
    aeron.publication('c:1').isConnected = false;
    Object.assign(aeron.publication('a:1'), { isConnected: true, refusals: [BACK_PRESSURED, CLOSED] });
    assert.throws(poll, { code: 'CONNECTION_LOST' });
    assert.deepEqual(aeron.publication('a:1').refusals, []);
  });

  it('waits half a second on a multicast egress, and uses a random correlation id', () => {
    const { aeron, connect, poll } = connecting({ egressChannel: 'aeron:udp?endpoint=224.0.1.1:9' });
    poll();
    poll(500 * MS - 1);
    assert.equal(connect.state, 'AWAIT_PUBLICATION_CONNECTED');
    poll(1);
    assert(aeron.publication('a:1').take()[0]!.readBigInt64LE(8) > 2 ** 32);
  });

  it('asks again for an egress that is refused temporarily, and fails for other refusals', () => {
    const { aeron, poll } = connecting({ ingressEndpoints: undefined, ingressChannel: 'aeron:ipc' });
    aeron.onGet = refusing(EGRESS, new RegistrationError(1, ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, 'later'));
    poll();
    for (const refused of [EGRESS, 'aeron:ipc']) {
      aeron.onGet = refusing(refused);
      assert.throws(poll, REFUSAL);
    }
  });

  it('fails after five seconds, with the errors of the members that it could not reach', () => {
    const { aeron, poll } = connecting();
    aeron.onGet = refusing('a:1');
    poll(5 * SECOND - 1);
    assert.throws(
      () => poll(1),
      (error: ConnectTimeoutError) => {
        assert.deepEqual([error.state, (error.cause as AggregateError).errors], ['POLL_RESPONSE', [REFUSAL]]);
        return error.message.includes(`'${ENDPOINTS}', connected to aeron:udp?endpoint=b:1`);
      },
    );
  });

  it('releases what it has asked for when it is cancelled, and closes only an Aeron client that it owns', () => {
    for (const [isAnswered, ownsAeronClient] of [
      [true, false],
      [false, false],
      [true, true],
    ] as const) {
      const { aeron, connect, poll } = connecting({ ownsAeronClient });
      aeron.onGet = () => isAnswered;
      poll();
      connect[Symbol.dispose]();
      assert.deepEqual([connect.state, aeron.isClosed || aeron.open], ['DONE', ownsAeronClient || []]);
    }
  });

  it('reports progress to the idle strategy when it blocks, and releases everything after a timeout', () => {
    const aeron = new FakeAeron();
    const counts: number[] = [];
    const idle = (count: number) => {
      counts.push(count);
      aeron.time.nowNs += SECOND;
    };
    assert.throws(
      () => AeronCluster.connectBlocking({ ...optionsOf(aeron), idleStrategy: { alias: 'test', idle, reset() {} } }),
      ConnectTimeoutError,
    );
    assert.deepEqual([counts, aeron.open], [[1, 1, 1, 1, 0], []]);
  });

  it('passes its settings to an Aeron client of its own', () => {
    const given = optionsOf(new FakeAeron());
    const shared = {
      timeouts: 'local-network',
      aeronDirectoryName: '/own',
      errorHandler() {},
      clientName: 'shop',
    } as const;
    const { platform, subscriberErrorHandler } = given.aeron.context;
    const context = createContext({ ...given, ...shared });
    assert.deepEqual(aeronOptions(context), { ...shared, platform, subscriberErrorHandler });
    assert.equal(context.newLeaderTimeoutNs, 5 * SECOND);
    assert.equal(aeronOptions(createContext(given)).clientName, 'cluster-client');
    for (const wrong of [
      { ingressChannel: '' },
      { egressChannel: '' },
      { messageTimeoutNs: 0 },
      { newLeaderTimeoutNs: 0 },
      { clientName: 'x'.repeat(101) },
      { ingressEndpoints: '0=a' },
    ]) {
      assert.throws(() => createContext({ ...given, ...wrong }), { code: 'CONFIGURATION' });
    }
  });
});

describe('An open session', () => {
  it('puts its term and its id into everything that it sends', () => {
    const { aeron, session, ingress, offers, receive, after } = open();
    const claim = new BufferClaim();
    session.offer(TEXT);
    session.offer(TEXT, 1);
    session.offerVector([{ buffer: TEXT }, { buffer: TEXT, length: 1 }]);
    session.tryClaim(2, claim);
    claim.putBytes(AeronCluster.SESSION_HEADER_LENGTH, TEXT, 0, 2);
    claim.commit();
    assert(
      session.sendKeepAlive() &&
        session.sendAdminRequestToTakeASnapshot(8) &&
        session.sendAdminRequestToTransferLeadership(9, 2),
    );
    session[Symbol.dispose]();
    assert.deepEqual(ingress.take(), [
      ...['text', 'ext', 'textt', 'te'].map((body) => message(body)),
      keepAlive(),
      encoded(C.AdminRequestEncoder, {
        ...OWN,
        correlationId: 8n,
        requestType: C.AdminRequestType.SNAPSHOT,
        putPayload: Uint8Array.of(),
      }),
      encoded(C.AdminRequestEncoder, {
        ...OWN,
        correlationId: 9n,
        requestType: C.AdminRequestType.TRANSFER_LEADERSHIP,
        putPayload: Uint8Array.of(2, 0, 0, 0),
      }),
      encoded(C.SessionCloseRequestEncoder, OWN),
    ]);
    receive(newLeader());
    assert.deepEqual(
      [after(0), offers(), aeron.open, aeron.isClosed],
      ['0 CLOSED', [CLOSED, CLOSED, CLOSED], [], false],
    );
  });

  it('tries a keep-alive three times, and idles in between', () => {
    const calls: unknown[] = [];
    const { session, ingress } = open({
      idleStrategy: { alias: 'test', idle: (count) => calls.push(count), reset: () => calls.push('reset') },
    });
    ingress.refusals = new Array(5).fill(BACK_PRESSURED);
    assert.deepEqual(
      [session.sendKeepAlive(), session.sendKeepAlive(), calls],
      [false, true, ['reset', 0, 0, 'reset', 0, 0]],
    );
    ingress.refusals = [MAX_POSITION_EXCEEDED];
    assert.throws(() => session.sendKeepAlive(), { code: 'MAX_POSITION_EXCEEDED' });
    assert.deepEqual(
      [ingress.isClosed, session.state, session.pollStateChanges(), session.state],
      [true, 'PENDING_CLOSE', 1, 'CLOSED'],
    );
  });

  it('runs and closes only an Aeron client that it owns', () => {
    for (const ownsAeronClient of [true, false]) {
      const { aeron, session } = open({ ownsAeronClient });
      aeron.dutyCycles = 0;
      assert.deepEqual([session.pollEgress(), session.controlledPollEgress(), session.pollStateChanges()], [0, 0, 0]);
      session.close();
      assert.deepEqual([aeron.dutyCycles, aeron.isClosed], [ownsAeronClient ? 3 : 0, ownsAeronClient]);
    }
  });

  for (const sign of ['ingress', 'egress', NOT_CONNECTED, CLOSED] as const) {
    it(`waits for newLeaderTimeoutNs after ${typeof sign === 'string' ? `the loss of the ${sign}` : Publication.errorString(sign)}`, () => {
      const { aeron, session, ingress, egress, after } = open();
      if (typeof sign === 'number') {
        ingress.refusals = [sign];
        assert.equal(session.offer(TEXT), sign);
      } else {
        (sign === 'ingress' ? ingress : egress.image).close();
        assert.equal(after(0), '1 AWAIT_NEW_LEADER');
      }
      assert.deepEqual([aeron.open, after(6 * SECOND - 1), after(1)], [[EGRESS], '0 AWAIT_NEW_LEADER', '1 CLOSED']);
    });
  }

  it('is connected to a new leader with its first message, and then watches the egress of that leader', () => {
    const { aeron, session, egress, after, offers } = open();
    const next = new Sender(session.egressSubscription);
    aeron.onGet = () => false;
    next.send(newLeader({ ingressEndpoints: '1=d:1' }));
    assert.equal(after(0), '1 AWAIT_NEW_LEADER_CONNECTION');
    assert.deepEqual(
      ...partOf(session, {
        leadershipTermId: 5,
        leaderMemberId: 1,
        ingressEndpoints: '1=d:1',
        ingressPublication: undefined,
      }),
    );
    assert.deepEqual(
      [offers(), session.sendKeepAlive(), aeron.open],
      [new Array(3).fill(NOT_CONNECTED), false, [EGRESS, ingressTo('d')]],
    );
    aeron.onGet = () => true;
    egress.image.close();
    assert.equal(after(0), '1 AWAIT_NEW_LEADER_CONNECTION');
    aeron.publication('d:1').refusals = [NOT_CONNECTED];
    assert.deepEqual(
      [session.offer(TEXT), after(0), session.offer(TEXT), after(0)],
      [NOT_CONNECTED, '0 AWAIT_NEW_LEADER_CONNECTION', 64, '0 CONNECTED'],
    );
    assert.deepEqual(aeron.publication('d:1').take(), [message('text', { leadershipTermId: 5 })]);
    next.send(newLeader({ leadershipTermId: 6 }));
    after(0);
    next.image.close();
    assert.equal(after(0), '1 AWAIT_NEW_LEADER');
  });

  it('reports once that the channel to a new leader is refused, and closes after messageTimeoutNs', () => {
    const { aeron, session, receive, after } = open();
    assert.throws(() => receive(newLeader({ leaderMemberId: 3 })), { code: 'NO_LEADER_ENDPOINT' });
    aeron.onGet = () => false;
    receive(newLeader());
    aeron.onGet = refusing('b:1');
    assert.throws(() => after(0), REFUSAL);
    assert.deepEqual(
      [after(5 * SECOND - 1), after(1), session.offer(TEXT)],
      ['0 AWAIT_NEW_LEADER_CONNECTION', '1 CLOSED', CLOSED],
    );
  });

  it('confirms each pause once, and sends no messages until it ends', () => {
    const { session, ingress, receive, after, offers } = open();
    for (const [durationMs, endNs] of [
      [200, 200 * MS + 10 * SECOND],
      [60_000, 16 * SECOND],
    ] as const) {
      ingress.refusals = new Array(3).fill(BACK_PRESSURED);
      assert.deepEqual([receive(pause(durationMs)), after(0), after(endNs - 1)], [1, '1 CONNECTED', '0 CONNECTED']);
      assert.deepEqual(
        [offers(), session.sendAdminRequestToTakeASnapshot(1)],
        [new Array(3).fill(BACK_PRESSURED), false],
      );
      assert.deepEqual(ingress.take(), [encoded(C.IngressPausedEncoder, OWN)]);
      after(1);
      assert.equal(session.isPaused, false);
    }
    for (const messages of [
      [pause(9, { clusterSessionId: 1 })],
      [pause(9), pause(0)],
      [pause(9), newLeader()],
      [pause(9)],
    ]) {
      receive(...messages);
      assert.equal(session.isPaused, false);
    }
  });

  it('expects the streams of the leader to end during a pause', () => {
    const { session, ingress, egress, receive, after } = open();
    receive(pause(1));
    ingress.isConnected = false;
    egress.image.close();
    assert.deepEqual([session.sendKeepAlive(), after(0), after(MS)], [false, '0 CONNECTED', '1 AWAIT_NEW_LEADER']);
  });

  it('sends nothing after a pause has overrun, until the leader continues or is lost', () => {
    const { session, egress, receive, after, offers } = open();
    receive(pause(1));
    assert.deepEqual([after(SECOND), offers()], ['0 CONNECTED', new Array(3).fill(BACK_PRESSURED)]);
    receive(pause(0));
    assert(session.offer(TEXT) > 0);
    receive(pause(1));
    egress.image.close();
    assert.deepEqual([after(MS), offers()], ['1 AWAIT_NEW_LEADER', new Array(3).fill(CLOSED)]);
  });

  it('ends a pause 10 s after it has overrun, however long it would wait for a new leader', () => {
    const { session, receive, after } = open({ newLeaderTimeoutNs: 3600 * SECOND });
    receive(pause(1000));
    after(11 * SECOND - 1);
    assert.equal(session.offer(TEXT), BACK_PRESSURED);
    after(1);
    assert(session.offer(TEXT) > 0);
  });

  it('learns the members from its leader, if it was given endpoints', () => {
    const { session, receive } = open();
    receive(
      members('3=d:1'),
      members('4=e:1', { leadershipTermId: 3 }),
      members('5=f:1', { clusterSessionId: 1 }),
      members('nonsense'),
    );
    assert.deepEqual([session.ingressEndpoints, session.malformedEgressCount], ['3=d:1', 1]);
    const local = open({ ingressEndpoints: undefined, ingressChannel: 'aeron:ipc', isIngressExclusive: false });
    local.receive(members('3=d:1'), newLeader());
    assert.deepEqual(
      [local.session.ingressEndpoints, local.aeron.open],
      [undefined, [EGRESS, 'publication aeron:ipc 101']],
    );
  });

  it('counts truncated messages in both kinds of polls, which read ten fragments and need their listener', () => {
    const { session, egress } = open();
    const cut = [FOREIGN, message(''), event({}), newLeader(), pause(1), members(ENDPOINTS), response({})].map(
      (whole) => whole.subarray(0, -1),
    );
    egress.send(...cut, ...cut);
    assert.deepEqual([session.pollEgress(), session.controlledPollEgress(), session.malformedEgressCount], [10, 4, 14]);
    egress.send(message(''), message(''));
    assert.throws(() => session.pollEgress(), /option egressListener is not set/);
    assert.throws(() => session.controlledPollEgress(), /option controlledEgressListener is not set/);
  });
});

describe('A program that manages its session itself', () => {
  it('gets one message per poll from an EgressPoller, and nothing of the one before', () => {
    const { session, egress } = open();
    const poller = new EgressPoller(session.egressSubscription, 10);
    const empty = {
      isPollComplete: false,
      isChallenged: false,
      templateId: -1,
      clusterSessionId: -1,
      correlationId: -1,
      leadershipTermId: -1,
      leaderMemberId: -1,
      eventCode: undefined,
      version: 0,
      leaderHeartbeatTimeoutNs: -1,
      detail: '',
      encodedChallenge: Uint8Array.of(),
    };
    const found = { ...empty, ...OWN, isPollComplete: true };
    const details = { leaderMemberId: 2, version: 3, leaderHeartbeatTimeoutNs: 9, detail: 'why' };
    assert.deepEqual(...partOf(poller, empty));
    const challenge = encoded(C.ChallengeEncoder, {
      correlationId: 6n,
      clusterSessionId: ID,
      putEncodedChallenge: Uint8Array.of(1, 2),
    });
    egress.send(
      FOREIGN,
      pause(1),
      message('a'),
      newLeader(),
      event({ ...details, correlationId: 8n, code: 1 }),
      challenge,
      challenge.subarray(0, -1),
    );
    for (const expected of [
      { ...found, templateId: 1, egressImage: undefined },
      { ...found, templateId: 6, leadershipTermId: 5, leaderMemberId: 1, detail: ENDPOINTS, egressImage: egress.image },
      { ...found, ...details, templateId: 2, correlationId: 8, eventCode: 1 },
      {
        ...found,
        templateId: 7,
        isChallenged: true,
        leadershipTermId: -1,
        correlationId: 6,
        encodedChallenge: Uint8Array.of(1, 2),
      },
      empty,
    ]) {
      poller.poll();
      assert.deepEqual(...partOf(poller, expected));
    }
  });

  it('sends with the ids that it has last given to an IngressSessionDecorator', () => {
    const { session, ingress } = open();
    const decorator = new IngressSessionDecorator(ID, 4);
    decorator.offer(session.ingressPublication!, TEXT, 1, 2);
    decorator.clusterSessionId(8).leadershipTermId(9).offer(session.ingressPublication!, TEXT, 0, 1);
    assert.deepEqual(ingress.take(), [message('ex'), message('t', { clusterSessionId: 8n, leadershipTermId: 9 })]);
  });
});
