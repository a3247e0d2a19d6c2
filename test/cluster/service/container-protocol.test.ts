import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import { unexpectedClose } from '../../../src/client/errors.ts';
import { BufferClaim, Publication } from '../../../src/client/mod.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { ClusterComponentType, ClusterMarkFile } from '../../../src/cluster/files/mod.ts';
import { asyncAddRecoveryStateCounter, BUSY_SERVICE_TYPE_ID } from '../../../src/cluster/protocol/mod.ts';
import { answerLater, ClusterRole, guardedService, ServiceContainerEngine } from '../../../src/cluster/service/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { MS, partOf, SECOND } from '../../client/manual-platform.ts';
import { encoded, FakeAeron, Sender } from '../client/fake-aeron.ts';
import {
  ack,
  CALLBACKS,
  CLIENT,
  Container,
  closing,
  fail,
  ID,
  LOG,
  message,
  opening,
  PRINCIPAL,
  SESSION,
  TERM,
  TEXT,
  term,
  termination,
  timer,
} from './scripted-container.ts';

const { BACK_PRESSURED, NOT_CONNECTED } = Publication;
const { FOLLOWER, LEADER } = ClusterRole;

describe('A service container', () => {
  it('describes itself in its mark file, and releases everything when it is closed', () => {
    let terminations = 0;
    const c = new Container({ onTerminate: () => terminations++ });
    assert.deepEqual(
      ...partOf(c.mark, {
        componentType: ClusterComponentType.CONTAINER,
        activityTimestamp: c.time.nowMs,
        archiveStreamId: 10,
        serviceStreamId: 104,
        consensusModuleStreamId: 105,
        ingressStreamId: -1,
        memberId: -1,
        serviceId: 1,
        clusterId: 2,
        errorBufferLength: 2 ** 20,
        aeronDirectory: '/dev/shm/fake',
        controlChannel: 'aeron:ipc?term-length=128k',
        ingressChannel: '',
        serviceName: 'clustered-service-2-1',
        authenticator: '',
        servicesClusterDir: '',
      }),
    );
    assert.deepEqual([c.engine.invoker.agent.roleName, c.counters().length], ['clustered-service-2-1', 8]);
    assert.deepEqual(
      ...partOf(c.engine.options, {
        cycleThresholdNs: 100 * MS,
        snapshotDurationThresholdNs: SECOND,
        determinismGuard: false,
      }),
    );
    c.start().join().apply(opening());
    c.aeron.onGet = () => false;
    c.apply(opening(8));
    c.cycle(2 * SECOND);
    assert.deepEqual(...partOf(c.mark, { memberId: 3, activityTimestamp: c.time.nowMs }));
    assert.deepEqual(c.counters(AeronCounters.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID), [`${2 * SECOND}`]);
    c.engine[Symbol.dispose]();
    assert.deepEqual(
      [c.aeron.open, c.counters(), c.time.openFiles, c.aeron.isClosed, c.mark.activityTimestamp, terminations],
      [[], [], [], false, -1, 1],
    );
  });

  it('closes an Aeron client that it owns, also when it cannot start', () => {
    const c = new Container({}, { ownsAeronClient: true, markFileDir: '/marks', serviceId: 9 });
    assert.deepEqual(ClusterMarkFile.findServiceMarkFiles(c.time.platform, '/cluster'), [
      '/marks/cluster-mark-service-9.dat',
    ]);
    c.engine.close();
    assert.equal(c.aeron.isClosed, true);
    for (const refused of ['counter', 'publication']) {
      const aeron = new FakeAeron();
      const lines: string[] = [];
      const launch = () =>
        ServiceContainerEngine.launch({
          clusteredService: { onSessionMessage() {} },
          aeron: aeron.client,
          ownsAeronClient: true,
          logger: (line) => lines.push(line),
        });
      aeron.onGet = (description) => !description.startsWith(refused) || assert.fail('refused');
      assert.throws(launch, /refused/);
      assert.deepEqual([aeron.isClosed, aeron.time.openFiles], [true, []]);
      assert.throws(launch);
      assert.match(lines.join(), /error on previous startup/);
    }
  });

  it('reports its work, and sleeps only when it has started and is not joining a log', () => {
    const c = new Container({ onStart: () => void (c.time.nowNs += SECOND) });
    assert.deepEqual([c.cycle(), c.sleepNs], [0, 0]);
    c.addModule();
    assert.equal(c.cycle(), 0);
    asyncAddRecoveryStateCounter(c.aeron.client, 2, []);
    assert.deepEqual([c.cycle(MS), c.cycle(1), c.cycle(), c.sleepNs], [0, 1, 0, Infinity]);
    assert.deepEqual(...partOf(c.cluster, { memberId: -1, role: FOLLOWER, logPosition: 0, timeUnit: undefined }));
    assert.deepEqual([c.announce(), c.sleepNs], [1, 0]);
    c.log = new Sender(c.aeron.subscription(LOG));
    c.toModule.refusals = [BACK_PRESSURED];
    c.aeron.dutyCycles = 0;
    assert.deepEqual([c.cycle(0), c.cycle(0), c.cycle(0), c.sleepNs, c.aeron.dutyCycles], [0, 1, 0, Infinity, 2]);
    assert.deepEqual(c.toModule.take(), [ack(0, 0, 0n, 55), ack(1, 0)]);
    assert.deepEqual(
      [c.apply(...new Array(1001).fill(timer)), c.cycle(), c.cluster.maxMessageLength],
      [1000, 1, 8192 - 32],
    );
    assert.deepEqual(
      c.counters(AeronCounters.CLUSTER_CLUSTERED_SERVICE_MAX_CYCLE_TIME_TYPE_ID),
      [`${2 * MS}`],
      'the start is not a slow cycle',
    );
  });

  it('does background work every 4 ms and while the service waits, which may send only in answerLater', () => {
    const times: number[] = [];
    const c = new Container({
      doBackgroundWork(nowNs) {
        times.push(nowNs);
        answerLater(c.cluster, () => c.cluster.cancelTimer(1n));
        assert.throws(() => c.cluster.cancelTimer(2n), { code: 'CLUSTER_CALL_NOT_ALLOWED' });
        return 3;
      },
    }).start();
    assert.deepEqual([c.cycle(), c.sleepNs], [3, 4 * MS]);
    c.cluster.idleStrategy.idle(1);
    c.cluster.idleStrategy.idle(0);
    assert.deepEqual(
      [times, c.toModule.take().length, c.errors, c.cluster.idleStrategy.alias],
      [[c.time.nowNs, c.time.nowNs], 3, [], 'test'],
    );
    c.time.nowNs += 2 * SECOND;
    c.cluster.idleStrategy.idle(0);
    assert.equal(c.mark.activityTimestamp, c.time.nowMs);
    c.engine.close();
    assert.throws(() => c.cluster.idleStrategy.idle(0), /told to stop/);
  });

  it('reports consensus modules of other clusters once, after ten seconds', () => {
    for (const others of [[], [5]]) {
      const c = new Container();
      others.map((id) => c.addModule(id));
      assert.deepEqual(
        [0, 9998, 2, 20_000].map((ms) => c.cycle(ms * MS) + c.errors.length),
        [0, 0, others.length, others.length],
      );
    }
  });

  it('shows the position, the time and the name of each callback while it runs', () => {
    const seen: unknown[] = [];
    const given: Record<string, unknown[]> = {};
    const note =
      (name: string) =>
      (...all: unknown[]) => {
        given[name] = all;
        seen.push([c.cluster.logPosition, c.cluster.time]);
        assert.deepEqual(c.counters(BUSY_SERVICE_TYPE_ID), [`${c.time.nowMs} handler=${name}`]);
      };
    const c: Container = new Container(
      guardedService(Object.fromEntries(CALLBACKS.map((name) => [name, note(name)])) as never),
    )
      .start()
      .join();
    const times = [1n, 2n ** 32n + 1n, 1n, 0n];
    c.apply(term, opening(), ...times.map((time) => message('', time)), timer);
    const session = c.cluster.getClientSession(ID)!;
    assert.deepEqual(...partOf(session, { id: ID, ...SESSION, encodedPrincipal: PRINCIPAL }));
    c.apply(closing, encoded(C.MemberListEncoder, {}));
    assert.deepEqual(seen, [
      [96, 10n],
      [224, 11n],
      ...times.map((time, index) => [288 + 64 * index, time]),
      [544, 13n],
      [640, 14n],
    ]);
    assert.deepEqual(
      CALLBACKS.map((name) => given[name]!.slice(0, 2)),
      [[TERM], [session, 11n], [session, 0n], [8n, 13n], [session, 14n]],
    );
    assert.deepEqual(
      [c.cluster.logPosition, c.streams, c.errors, session.offer(TEXT)],
      [c.log.send(), [LOG], [], NOT_CONNECTED],
    );
  });

  it('refuses every way to send in a callback outside of the log', () => {
    const c = new Container({
      onTerminate(cluster) {
        const session = cluster.clientSessions[0]!;
        const sends = [session, cluster].flatMap((sender) => [
          () => sender.offer(TEXT),
          () => sender.offerVector([]),
          () => sender.tryClaim(0, new BufferClaim()),
        ]);
        for (const send of [...sends, () => session.close(), () => cluster.scheduleTimer(1n, 1n)]) {
          assert.throws(send, { code: 'CLUSTER_CALL_NOT_ALLOWED' });
        }
        throw new Error('all refused');
      },
    });
    c.start().join().apply(opening());
    c.engine.close();
    assert.equal(c.errors.join(), 'Error: all refused');
  });

  it('limits the length of a message to the cluster however it is sent', () => {
    const c = new Container().start();
    assert.equal(c.cluster.maxMessageLength, Infinity);
    const buffer = AtomicBuffer.allocate(c.join().cluster.maxMessageLength + 1);
    assert(c.cluster.offerVector([{ buffer, offset: 1 }]) > 0);
    assert.throws(() => c.cluster.offerVector([{ buffer }]), { code: 'MESSAGE_TOO_LONG' });
    assert.throws(() => c.cluster.tryClaim(buffer.capacity, new BufferClaim()), { code: 'MESSAGE_TOO_LONG' });
  });

  it('reports once that a new leader cannot connect to a client, with the cause', () => {
    const c = new Container().start().join({ role: FOLLOWER });
    c.apply(opening());
    assert.equal(c.cluster.clientSessions[0]!.tryClaim(0, new BufferClaim()), 1);
    c.aeron.onGet = (description) => description !== CLIENT || fail('unknown host')();
    c.join({ logPosition: 128 });
    assert.deepEqual(
      [c.errors.map(({ code, cause }) => `${code} ${cause}`), c.cluster.role],
      [['EGRESS_NOT_CONNECTED Error: unknown host'], LEADER],
    );
  });

  it('keeps the determinism guard only until it is closed', () => {
    const { now } = Date;
    const c = new Container({ onStart: () => Date.now() }, { determinismGuard: true }).start();
    assert.deepEqual(
      [(c.errors[0]!.cause as AeronError).code, c.engine.isClosed, Date.now],
      ['NOT_DETERMINISTIC', true, now],
    );
  });

  it('reports each callback that is async', () => {
    const names = ['onRoleChange', ...CALLBACKS, 'onTerminate'];
    const c = new Container(guardedService(Object.fromEntries(names.map((name) => [name, async () => {}])) as never))
      .start()
      .join();
    c.apply(term, opening(), message(), timer, timer, closing);
    c.engine.close();
    assert.deepEqual(
      c.errors.map(({ message }) => message.split(' ')[0]),
      names,
    );
  });

  it('reports what it cannot apply, and continues', () => {
    const c = new Container({ onSessionMessage: fail('service') }).start().join({ role: FOLLOWER });
    for (const entry of [closing, opening(), opening(), message().subarray(0, -1), new Uint8Array(8), message()]) {
      c.apply(entry);
    }
    c.tell(new Uint8Array(8));
    c.announce({ role: 3 });
    assert.deepEqual(
      c.errors.map(({ code, message }) => code ?? message),
      [
        'UNKNOWN_SESSION',
        'CLASHING_SESSION',
        'MALFORMED_MESSAGE',
        'UNKNOWN_SCHEMA',
        'service',
        'UNKNOWN_SCHEMA',
        'MALFORMED_MESSAGE',
      ],
    );
    assert.deepEqual([c.engine.isClosed, c.streams], [false, [LOG]]);
  });

  it('sends whole messages to clients and to the consensus module, and nothing under back pressure', () => {
    const c = new Container().start().join();
    c.apply(term, opening(), message());
    const { cluster, toModule } = c;
    const session = cluster.clientSessions[0]!;
    for (const [sender, publication, id] of [
      [session, c.aeron.publication(CLIENT), ID],
      [cluster, toModule, 1],
    ] as const) {
      const claim = new BufferClaim();
      sender.offerVector([{ buffer: TEXT, offset: 2 }, { buffer: TEXT }]);
      sender.offer(TEXT, 1);
      publication.refusals = [BACK_PRESSURED];
      assert.deepEqual([sender.tryClaim(1, claim), sender.tryClaim(1, claim)], [BACK_PRESSURED, 64]);
      claim.putBytes(32, TEXT, 0, 1);
      claim.commit();
      assert.deepEqual(
        publication.take(),
        ['xttext', 'ext', 't'].map((body) => message(body, 12n, id)),
      );
    }
    const requests = () => [cluster.scheduleTimer(7n, 99n), cluster.cancelTimer(7n), cluster.closeClientSession(ID)];
    c.idles = 0;
    toModule.refusals = new Array(5).fill(BACK_PRESSURED);
    assert.deepEqual([requests(), requests(), c.idles], [[false, false, false], [true, true, true], 3]);
    assert.deepEqual(toModule.take(), [
      encoded(
        C.ScheduleTimerEncoder,
        { correlationId: 7n, deadline: 99n },
        new Uint8Array(Int32Array.of(288, 0, 1).buffer),
      ),
      encoded(C.CancelTimerEncoder, { correlationId: 7n }),
      encoded(C.CloseSessionEncoder, { clusterSessionId: ID }),
    ]);
  });

  it('connects all committed sessions while it waits for the first one', () => {
    const c = new Container().start().join();
    c.aeron.onGet = () => false;
    c.apply(term, opening(1), timer, opening(2));
    c.apply(opening(3));
    c.aeron.dutyCycles = 0;
    assert.deepEqual([c.cycle(0), c.aeron.dutyCycles, c.sleepNs, c.streams], [0, 1, 0, [LOG, CLIENT, CLIENT, CLIENT]]);
    c.aeron.onGet = () => true;
    assert.deepEqual(
      [c.cycle(), c.cluster.clientSessions.length, c.sleepNs, c.streams.length, c.errors],
      [4, 3, Infinity, 4, []],
    );
    c.aeron.onGet = () => false;
    c.apply(opening(4));
    c.log.image.close();
    c.cycle();
    assert.deepEqual([c.streams, c.cluster.role, c.sleepNs], [[], FOLLOWER, Infinity]);
  });

  it('connects the sessions again only as a responding leader that is not starting', () => {
    for (const [role, isStartup, isRespondingService, expected] of [
      [LEADER, 0, true, [LOG, CLIENT]],
      [LEADER, 1, true, [LOG]],
      [LEADER, 0, false, [LOG]],
      [FOLLOWER, 0, true, [LOG]],
    ] as const) {
      const c = new Container({}, { isRespondingService }).start().join({ maxLogPosition: 192n });
      c.apply(opening(), encoded(C.TimerEncoder, {}));
      c.cluster.closeClientSession(ID);
      c.cycle();
      assert.deepEqual([c.streams, c.cluster.logPosition], [[], 192]);
      c.join({ logPosition: 192, role, isStartup });
      assert.deepEqual(
        [c.streams, c.cluster.role, c.cluster.clientSessions[0]!.isClosing],
        [expected, role, role === FOLLOWER],
      );
    }
  });

  it('removes the subscription of a log that it does not join', () => {
    const c = new Container().start();
    c.announce();
    c.announce();
    assert.deepEqual(c.streams, [LOG]);
    c.engine.close();
    assert.deepEqual(c.streams, []);
    for (const [logPosition, joinPosition] of [
      [0, 32],
      [32, 0],
    ] as const) {
      const { errors, streams, engine } = new Container().start().join({ logPosition }, joinPosition);
      assert.deepEqual(
        [(errors[0]!.cause as AeronError).code, streams, engine.isClosed],
        ['CLUSTER_LOG_NOT_CONTIGUOUS', [], true],
      );
    }
  });

  it('tries five times to acknowledge its termination, if that is required', () => {
    for (const [isRequired, refusals, expected] of [
      [1, 4, [ack(1, 0)]],
      [1, 5, []],
      [0, 0, []],
    ] as const) {
      const c = new Container().start();
      c.idles = 0;
      c.toModule.refusals = new Array(refusals).fill(BACK_PRESSURED);
      c.tell(termination(0, isRequired));
      assert.deepEqual(
        [c.toModule.take().slice(1), c.idles, c.errors, c.engine.isClosed],
        [expected, refusals, [], true],
      );
    }
  });

  it('reports everything that fails during its termination', () => {
    const c = new Container({ onTerminate: fail('service') }, { terminationHook: fail('hook') }).start().join();
    c.apply(timer);
    c.toModule.isConnected = false;
    c.tell(termination(32));
    assert.match(
      c.errors.map(({ message }) => message).join('|'),
      /logPosition=64 > terminationPosition=32\|service\|[^|]*NOT_CONNECTED\|hook\|unexpected termination$/,
    );
  });

  it('ends without onTerminate when its Aeron client has closed', () => {
    const c = new Container({ onTerminate: fail('service') }).start();
    c.aeron.close();
    c.cycle(0);
    assert.deepEqual(
      c.errors.map(({ message }) => message),
      [unexpectedClose().message],
    );
  });
});
