import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type Authenticator,
  DEFAULT_AUTHENTICATOR,
  SECOND_NS,
  SemanticVersion,
} from '../../../../src/agrona/internal.ts';
import { CloseReason } from '../../../../src/cluster/codecs/mod.ts';
import { FAKE_HEADER, headerOf, SessionsUnderTest } from './session-fakes.ts';

describe('client sessions in the consensus module', () => {
  it('are opened by an entry in the log, and then confirmed to their clients', () => {
    const test = new SessionsUnderTest();
    const response = test.connect();
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    assert.deepEqual(response.events, ['OK']);
    assert.equal(test.sessions.get(1)!.isOpen, true);
  });

  it('are opened as soon as their client has subscribed to its answers, and the authenticator knows it', () => {
    let isKnown = false;
    const test = new SessionsUnderTest({
      authenticator: {
        ...DEFAULT_AUTHENTICATOR,
        onConnectedSession: (session) => void (isKnown && session.authenticate(new Uint8Array(0))),
      },
    });
    const response = test.connect();
    response.isConnected = false;
    test.round();
    response.isConnected = true;
    test.round();
    assert.equal(test.sessions.areWaiting, true);
    isKnown = true;
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    assert.equal(test.sessions.areWaiting, false);
  });

  it('are redirected to the leader by a follower', () => {
    const test = new SessionsUnderTest();
    const response = test.connect({}, false);
    test.round();
    assert.deepEqual(response.events, ['REDIRECT 0=a:1,2=b:2']);
    assert.equal(response.isClosed, true);
    assert.deepEqual(test.log, []);
  });

  it('are rejected beyond maxConcurrentSessions, and with an incompatible protocol', () => {
    const test = new SessionsUnderTest({ maxConcurrentSessions: 1 });
    test.open();
    const second = test.connect();
    const old = new SessionsUnderTest();
    const ancient = old.connect({ version: SemanticVersion.compose(7, 0, 0) });
    test.round();
    old.round();
    assert.deepEqual(second.events, [
      'ERROR concurrent session limit: maxConcurrentSessions = 1 clients are connected; raise it on all members, or let many users ' +
        'share a client',
    ]);
    assert.match(ancient.events[0]!, /^ERROR invalid client version 7\.0\.0, cluster is 0\.3\.0/);
    assert.match(test.reports[0]!, /^WARN - ERROR concurrent session limit: .*, clusterMemberId=2, id=2/);
  });

  it('are dropped when their response channel does not connect, with a report that names it', () => {
    const test = new SessionsUnderTest();
    const response = test.connect({ responseChannel: 'aeron:nonsense' });
    response.progress = 'failed';
    test.round();
    test.round();
    assert.match(test.reports[0]!, /responseChannel=aeron:nonsense/);
    assert.deepEqual(test.log, []);
  });

  it('are dropped when their channel is too small for the answer: a redirect, a challenge', () => {
    const test = new SessionsUnderTest({
      authenticator: {
        ...DEFAULT_AUTHENTICATOR,
        onConnectedSession: (session) => void session.challenge(new Uint8Array(100)),
      },
    });
    test.connect({}, false).maxMessageLength = 64;
    test.connect().maxMessageLength = 64;
    test.round();
    test.round();
    assert.deepEqual(
      test.responses.map(({ isClosed }) => isClosed),
      [true, true],
    );
    assert.match(test.reports[0]!, /^WARN - session -1 cannot be answered on responseChannel=/);
    assert.match(test.reports[1]!, /^WARN - session 1 cannot be answered on responseChannel=/);
  });

  it('time out when their clients cannot be told that they are open, and are closed once', () => {
    const test = new SessionsUnderTest();
    test.connect().maxMessageLength = 32;
    const good = test.connect();
    test.round();
    test.round();
    assert.deepEqual(test.log, ['open 1', 'open 2']);
    assert.deepEqual(good.events, ['OK']);
    assert.match(test.reports[0]!, /^WARN - session 1 cannot be answered/);
    test.nowNs += 1001;
    test.sessions.get(2)!.timeOfLastActivityNs = test.nowNs;
    test.round();
    test.round();
    assert.deepEqual(test.log, ['open 1', 'open 2', 'close 1 TIMEOUT']);
  });

  it('are dropped when their entry is too long for the log, and the next ones are opened', () => {
    const test = new SessionsUnderTest();
    const first = test.connect({ responseChannel: `aeron:udp?alias=${'a'.repeat(100)}` });
    test.connect();
    test.round();
    assert.deepEqual(test.log, ['open 2']);
    assert.equal(first.isClosed, true);
    assert.deepEqual(test.reports, ['session 1 has failed: too long for the log']);
    test.round();
    assert.equal(test.reports.length, 1);
  });

  it('are opened with a principal or rejected after a challenge', () => {
    const answers = new Map<number, string>();
    const authenticator: Authenticator = {
      onConnectRequest: () => {},
      onChallengeResponse: (id, credentials) => answers.set(id, new TextDecoder().decode(credentials)),
      onConnectedSession: (session) => void session.challenge(new Uint8Array([1])),
      onChallengedSession: (session) => {
        const answer = answers.get(session.sessionId);
        if (answer === 'right') {
          session.authenticate(new TextEncoder().encode('admin'));
        } else if (answer !== undefined) {
          session.reject();
        }
      },
    };
    const test = new SessionsUnderTest({ authenticator });
    const good = test.connect();
    const bad = test.connect();
    test.round();
    assert.deepEqual(test.log, [], 'nobody is in before the answer');
    test.sessions.onChallengeResponse(76n, 1, new TextEncoder().encode('right'), headerOf('stranger:9', 5));
    assert.equal(answers.size, 0, 'nobody answers for another');
    test.sessions.onChallengeResponse(78n, 1, new TextEncoder().encode('right'), FAKE_HEADER);
    test.sessions.onChallengeResponse(79n, 2, new TextEncoder().encode('wrong'), FAKE_HEADER);
    test.round();
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    assert.equal(new TextDecoder().decode(test.sessions.get(1)!.encodedPrincipal), 'admin');
    assert.equal(good.events.at(-1), 'OK');
    assert.equal(bad.events.at(-1), 'AUTHENTICATION_REJECTED session failed authentication');
  });

  it('are rejected when the authenticator throws, and others can still be opened', () => {
    const authenticator: Authenticator = {
      ...DEFAULT_AUTHENTICATOR,
      onConnectedSession: (session) => {
        const principal = session.sessionId === 1 ? new Uint8Array(5000) : new Uint8Array(1);
        session.authenticate(principal);
      },
    };
    const test = new SessionsUnderTest({ authenticator });
    const first = test.connect();
    test.connect();
    test.round();
    test.round();
    assert.deepEqual(test.log, ['open 2']);
    assert.deepEqual(first.events, ['AUTHENTICATION_REJECTED session failed authentication']);
    assert.match(test.reports[0]!, /session 1 was rejected.*a principal of 5000 bytes; it can have at most 4096/);
  });

  describe('requests of a client that asks ten times and never listens', () => {
    function besieged(): SessionsUnderTest {
      const test = new SessionsUnderTest();
      for (let i = 0; i < 10; i++) {
        test.nowNs++;
        test.connect({ header: headerOf(`10.0.0.9:${i}`, 20 + i) }).isConnected = false;
      }
      test.round();
      return test;
    }

    it('are dropped, the oldest first, for a client of another host', () => {
      const test = besieged();
      const client = test.connect({ header: headerOf('10.0.0.5:1', 5) });
      test.round();
      test.round();
      assert.deepEqual(client.events, ['OK']);
      assert.match(test.reports.join(), /^WARN - ERROR concurrent session limit: [^\n]*, clusterMemberId=2, id=1$/);

      // The client that had to give way listens after all: it is told that, and gets no session.
      test.responses[0]!.isConnected = true;
      test.round();
      assert.match(test.responses[0]!.events.join(), /^ERROR concurrent session limit: [^,]*,[^,]*$/);
      assert.deepEqual(test.log, ['open 11']);
      assert.equal(test.reports.length, 1);
    });

    it('are dropped after a grace time for another client of the same host', () => {
      const test = besieged();
      const early = test.connect({ header: headerOf('10.0.0.9:77', 6) });
      // Nothing else happens for a tenth of a second.
      test.nowNs += 100_000_000;
      const client = test.connect({ header: headerOf('10.0.0.9:78', 7) });
      test.round();
      assert.match(early.events.join(), /^ERROR concurrent session limit: /);
      assert.deepEqual(client.events, ['OK']);
    });

    it('wait while no other client asks, and never replace open sessions', () => {
      const test = new SessionsUnderTest({ maxConcurrentSessions: 1 });
      test.open();
      for (let i = 0; i < 3; i++) {
        test.nowNs += 200;
        test.connect({ header: headerOf(`10.0.0.9:${i}`, 20 + i) });
      }
      test.round();
      assert.deepEqual(test.log, ['open 1']);
    });
  });

  it('are dropped without an answer when more than 256 of them have to be rejected', () => {
    const test = new SessionsUnderTest();
    for (let i = 0; i < 300; i++) {
      test.connect({}, false);
    }
    assert.equal(test.responses.length, 256);
    assert.match(test.reports[0]!, /more than 256 clients/);
    test.round();
    assert.deepEqual(test.connect({}, false).events, []);
    assert.equal(test.responses.length, 257);
  });

  it('are accepted while 256 others are being rejected', () => {
    const test = new SessionsUnderTest();
    for (let i = 0; i < 257; i++) {
      test.connect({ version: SemanticVersion.compose(7, 0, 0) }).isConnected = false;
    }
    test.connect();
    test.round();
    assert.equal(test.responses.length, 257);
    assert.deepEqual(test.log, ['open 257']);
  });

  it('are closed and counted when their client is silent for sessionTimeoutNs', () => {
    const test = new SessionsUnderTest();
    const session = test.open();
    test.nowNs += 900;
    session.timeOfLastActivityNs = test.nowNs;
    test.nowNs += 900;
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    test.nowNs += 200;
    test.round();
    assert.deepEqual(test.log, ['open 1', 'close 1 TIMEOUT']);
    assert.deepEqual(test.responses[0]!.events, ['OK', 'CLOSED TIMEOUT']);
    assert.equal(test.timedOut, 1);
  });

  it('are dropped and counted when their client does not complete its connection in time', () => {
    const test = new SessionsUnderTest();
    const response = test.connect();
    response.isConnected = false;
    test.round();
    test.nowNs += 1000;
    test.round();
    assert.equal(test.sessions.areWaiting, true);
    test.nowNs += 1;
    test.round();
    assert.deepEqual([test.sessions.areWaiting, response.isClosed, test.timedOut], [false, true, 1]);
  });

  it('are closed with their resources when the member terminates, whatever their state', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.connect();
    test.connect({}, false);
    test.sessions.close();
    assert.deepEqual(
      test.responses.map(({ isClosed }) => isClosed),
      [true, true, true],
    );
    assert.equal(test.sessions.areWaiting, false);
  });

  it('are closed when the ingress stream of their client ends', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.sessions.onUnavailableIngressImage(4);
    test.round();
    assert.equal(test.log.at(-1), 'close 1 TIMEOUT');
  });

  it('are closed with a reason by their client or by a service', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.open();
    test.sessions.onClose(1, 5);
    test.sessions.onServiceClose(2, 5, true);
    assert.deepEqual(test.log.slice(2), ['close 1 CLIENT_ACTION', 'close 2 SERVICE_ACTION']);
    assert.equal(test.responses[1]!.events.at(-1), 'CLOSED SERVICE_ACTION');
  });

  it('are closed as soon as the log accepts the entry', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.logRoom = 1;
    test.sessions.onClose(1, 5);
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    test.logRoom = 2;
    test.round();
    assert.deepEqual(test.log, ['open 1', 'close 1 CLIENT_ACTION']);
    assert.equal(test.sessions.get(1), undefined);
  });

  it('are closed again when their close was not committed, and vanish when their opening was not', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.open();
    test.sessions.onClose(1, 5);
    test.sessions.clearAfter(1, 5);
    test.sessions.table.restoreUncommitted(1);
    assert.deepEqual(
      test.sessions.table.sessions.map(({ id, state }) => `${id} ${state}`),
      ['1 CLOSING'],
    );
    assert.equal(test.responses[1]!.events.at(-1), 'CLOSED election');
    assert.equal(test.responses[1]!.isClosed, true);
    assert.equal(test.sessions.table.nextCommittedSessionId, 2);
    assert.equal(test.sessions.table.nextSessionId, 3, 'an id is not used twice');
    test.sessions.table.restoreUncommitted(1);
    assert.equal(test.sessions.table.sessions.length, 1, 'it comes back once');
  });

  it('remain when their opening is the last committed entry', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.open();
    test.sessions.clearAfter(1, 5);
    test.sessions.table.restoreUncommitted(1);
    assert.deepEqual(
      test.sessions.table.sessions.map(({ id, state }) => `${id} ${state}`),
      ['1 OPEN'],
    );
    assert.equal(test.sessions.table.nextCommittedSessionId, 2);
  });

  it('stay closed when their close is the last committed entry', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.sessions.onClose(1, 5);
    test.sessions.table.onCommitted(1);
    assert.equal(test.sessions.table.nextCommittedSessionId, 2);
    test.sessions.table.onCommitted(2);
    test.sessions.clearAfter(2, 5);
    test.sessions.table.restoreUncommitted(2);
    assert.deepEqual(test.sessions.table.sessions, []);
  });

  it('do not time out while a snapshot is taken, but what is being closed is closed', () => {
    const test = new SessionsUnderTest();
    test.open();
    test.open();
    test.logRoom = 2;
    test.sessions.onServiceClose(2, 5, true);
    test.logRoom = 9;
    test.nowNs += 5000;
    test.sessions.updateTimeOfLastActivity();
    test.round();
    assert.deepEqual(test.log, ['open 1', 'open 2', 'close 2 SERVICE_ACTION']);
  });

  it('time out although snapshots are more frequent than the timeout', () => {
    const test = new SessionsUnderTest();
    test.open();
    const logs = [400, 400, 400].map((activeNs) => {
      test.nowNs += 5000;
      test.sessions.updateTimeOfLastActivity();
      test.nowNs += activeNs;
      test.round();
      return test.log.at(-1);
    });
    assert.deepEqual(logs, ['open 1', 'open 1', 'close 1 TIMEOUT']);
  });

  it('continue under a new leader, and are closed when the whole cluster was down', () => {
    const test = new SessionsUnderTest();
    const replayed = { logPosition: 9, correlationId: 1n, responseStreamId: 102, responseChannel: 'aeron:ipc' };
    test.sessions.onReplayOpen({ ...replayed, clusterSessionId: 7 });
    // The client has sent to the old leader, of which this one knows nothing.
    test.nowNs += 5000;
    test.sessions.prepareForNewTerm(false);
    assert.deepEqual([test.sessions.haveNews(true), test.sessions.haveNews(false)], [true, false]);
    test.round();
    assert.equal(test.sessions.haveNews(true), true, 'the client still waits for the name of its leader');
    test.round();
    assert.equal(test.sessions.haveNews(true), false);
    assert.deepEqual(
      test.responses[0]!.events,
      ['OK', 'template 6'],
      'open, also when the old leader had no time to say so',
    );
    assert.equal(test.sessions.table.nextSessionId, 8);

    test.sessions.prepareForNewTerm(true);
    test.round();
    assert.deepEqual(test.log, ['close 7 TIMEOUT']);
  });

  it('have their whole timeout after a new leader has reached their client', () => {
    const test = new SessionsUnderTest();
    const response = test.connect();
    test.round();
    test.sessions.prepareForNewTerm(false);
    response.isConnected = false;
    const logs = [0, 900, 900, 200].map((ns) => {
      test.nowNs += ns;
      test.round();
      response.isConnected = true;
      return test.log.at(-1);
    });
    assert.deepEqual(logs, ['open 1', 'open 1', 'open 1', 'close 1 TIMEOUT']);
  });

  it('do not time out because their leader was paused', () => {
    const test = new SessionsUnderTest({ sessionTimeoutNs: 3 * SECOND_NS });
    test.open();
    test.nowNs += 60 * SECOND_NS;
    test.round();
    assert.deepEqual(test.log, ['open 1']);
    for (let i = 0; i < 3; i++) {
      test.nowNs += SECOND_NS;
      test.round();
    }
    assert.deepEqual(test.log, ['open 1', 'close 1 TIMEOUT']);
  });

  it('are the same after they were loaded from a snapshot, open or closing', () => {
    const test = new SessionsUnderTest();
    const loaded = { correlationId: 1n, openedLogPosition: 64, responseStreamId: 102, responseChannel: 'aeron:ipc' };
    test.sessions.onLoad({ ...loaded, clusterSessionId: 3, closeReason: CloseReason.NULL_VAL });
    test.sessions.onLoad({ ...loaded, clusterSessionId: 2, closeReason: CloseReason.SERVICE_ACTION });
    assert.deepEqual(
      test.sessions.table.sessions.map(({ id, state }) => `${id} ${state}`),
      ['2 CLOSING', '3 OPEN'],
    );
    assert.equal(test.sessions.table.nextCommittedSessionId, 4);
  });
});
