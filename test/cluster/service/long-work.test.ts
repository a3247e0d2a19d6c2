import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import { AeronArchive, SourceLocation } from '../../../src/archive/client/mod.ts';
import { Publication } from '../../../src/client/mod.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import {
  BUSY_SERVICE_TYPE_ID,
  LATER_ACK_ID,
  SLOW_HANDLER_TYPE_ID,
  SNAPSHOT_FOLLOWS,
} from '../../../src/cluster/protocol/mod.ts';
import { type ClusteredService, continueDuringSnapshots, nameHandlers } from '../../../src/cluster/service/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { MS, partOf, SECOND } from '../../client/manual-platform.ts';
import { encoded, Sender } from '../client/fake-aeron.ts';
import {
  ack,
  action,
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
  TEXT,
  term,
  timer,
} from './scripted-container.ts';

const { ADMIN_ACTION, BACK_PRESSURED } = Publication;
const { MICROS } = C.ClusterTimeUnit;

describe('Slow handlers', () => {
  function named() {
    let handler = '';
    let durationNs = 0;
    let runs = 1;
    let skipped = 0;
    const c = new Container({
      onTimerEvent() {
        // One entry, like a batch of calls: a slow entry ends the turn of the service.
        for (; runs > 0; runs--) {
          begin(handler, 'input');
          c.time.nowNs += durationNs;
        }
      },
    })
      .start()
      .join();
    const begin = nameHandlers(c.cluster, {
      service: 'shop',
      option: 'budget',
      lengthOf: (input) => String(input).length,
    })!;
    /** Runs a handler, and returns what is reported. */
    const run = (name: string, ms: number, times = 1) => {
      [handler, durationNs, runs] = [name, ms * MS, times];
      c.apply(timer);
      for (skipped = 0; runs > 0; skipped++) {
        assert(skipped < 100, 'the handler runs');
        c.cycle(0);
      }
      return c.errors
        .splice(0)
        .map(({ message }) => message)
        .join();
    };
    return { c, run, skippedCycles: () => skipped };
  }

  it('leave up to 16 of the next duty cycles to the other agents of their thread', () => {
    const { run, skippedCycles } = named();
    const skippedAfter = (ms: number) => {
      run('buy', ms);
      run('buy', 1);
      return skippedCycles();
    };
    assert.deepEqual([20, 40, 5000].map(skippedAfter), [0, 4, 16]);
  });

  it('are reported above the budget, and runs in a row above ten budgets', () => {
    assert.deepEqual([named().run('buy', 100), named().run('buy', 500, 2)], ['', '']);
    assert.match(
      named().run('buy', 101),
      /- buy of shop took 0\.10 s for an input of 5 bytes.*100ms \(budget\) since 20\d\d-.*: 1$/,
    );
    assert.match(named().run('buy', 501, 2), /- 2 runs in a row of buy of shop took 1\.0 s/);
  });

  it('are reported again after exactly a minute, or twice the time', () => {
    for (const [afterMs, ms, isReported] of [
      [59_999, 399, false],
      [60_000, 200, true],
      [1000, 400, true],
    ] as const) {
      const { c, run } = named();
      run('buy', 200);
      c.time.nowNs += (afterMs - ms - 2) * MS;
      assert.equal(run('buy', ms) !== '', isReported);
    }
  });

  it('keep the service marked as busy until they have a counter, of which there are ten', () => {
    const { c, run } = named();
    c.aeron.onGet = () => false;
    run('buy', 200);
    run('buy', 300);
    const lastMs = c.time.nowMs;
    c.cycle();
    assert.deepEqual(c.counters(BUSY_SERVICE_TYPE_ID), [`${lastMs - 300} handler=buy`]);
    c.aeron.onGet = () => true;
    c.cycle();
    assert.deepEqual(c.counters().slice(-2), ['0 handler=buy', `2 handler=buy longestMs=300 lastMs=${lastMs}`]);
    for (let index = 0; index < 10; index++) {
      run(`sell${index}`, 200);
    }
    c.cycle();
    assert.deepEqual(
      [c.counters(SLOW_HANDLER_TYPE_ID).length, c.counters(BUSY_SERVICE_TYPE_ID)],
      [10, ['0 handler=sell9']],
    );
    run('x'.repeat(500), 1);
    assert.match(c.counters(BUSY_SERVICE_TYPE_ID)[0]!, /^0 handler=x{300,380}$/);
    c.engine.close();
    assert.deepEqual(c.counters(), []);
  });

  it('do without a counter that the driver refuses', () => {
    const { c, run } = named();
    c.aeron.onGet = fail('full');
    run('buy', 200);
    c.cycle();
    c.cycle();
    assert.deepEqual(
      [c.errors.map(({ message }) => message), c.counters(BUSY_SERVICE_TYPE_ID)],
      [['full'], ['0 handler=buy']],
    );
  });

  it('include background work, and the part of a callback after a wait', () => {
    let work = 0;
    const c: Container = new Container({
      onSessionMessage() {
        c.cluster.idleStrategy.idle(0);
        assert.deepEqual(c.counters(BUSY_SERVICE_TYPE_ID), [`${c.time.nowMs} handler=onSessionMessage`]);
        c.time.nowNs += 200 * MS;
        work = 1;
      },
      doBackgroundWork() {
        c.time.nowNs += work * 300 * MS;
        return work;
      },
    });
    c.start().join().onIdle = () => void (c.time.nowNs += SECOND);
    c.apply(message('abc'));
    assert.deepEqual(
      c.errors.map(({ message }) => message.split(',')[0]),
      [
        'WARN - onSessionMessage of service 1 took 0.20 s for an input of 3 bytes',
        'WARN - doBackgroundWork of service 1 took 0.30 s',
      ],
    );
  });
});

describe('The snapshots of a container', () => {
  const marker = (mark: C.SnapshotMark) =>
    encoded(C.SnapshotMarkerEncoder, {
      typeId: 2n,
      logPosition: 640,
      leadershipTermId: 4,
      mark,
      timeUnit: MICROS,
      appVersion: 1,
    });
  const SNAPSHOT = [
    marker(C.SnapshotMark.BEGIN),
    encoded(C.ClientSessionEncoder, { clusterSessionId: ID, ...SESSION, putEncodedPrincipal: PRINCIPAL }),
    marker(C.SnapshotMark.END),
    Buffer.from('text'),
  ];

  /** Gives the container an archive that lists its requests, and records as recording 21. */
  function archiveOf(t: TestContext, { aeron }: Container) {
    const requests: unknown[][] = [];
    const request = (name: string) =>
      function* (...given: unknown[]) {
        requests.push([name, ...given]);
        yield;
        return name === 'startReplay' ? 1n : 0;
      };
    const position = aeron.countersReader.newCounter(
      'rec-pos',
      AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID,
      (key) => {
        key.putInt64(0, 21);
        key.putInt32(8, 77);
      },
    );
    position.set(64);
    const archive = {
      ...Object.fromEntries(
        ['startReplay', 'startRecording', 'getStopPosition', 'purgeRecording', 'tryStopRecordingByIdentity'].map(
          (name) => [name, request(name)],
        ),
      ),
      archiveId: 0n,
      checkForErrorResponse() {},
      close: () => requests.push(['close']),
    };
    const connect = t.mock.method(AeronArchive, 'asyncConnect', function* () {
      yield;
      return archive;
    });
    return { archive, requests, position, connect };
  }

  it('have the sessions between two markers, and are acknowledged when all is recorded', (t) => {
    const c = new Container({
      onTakeSnapshot(publication) {
        publication.offer(TEXT);
        c.time.nowNs += 200 * MS;
        c.onIdle = () => position.set(position.get() + 32);
      },
    })
      .start()
      .join();
    const { requests, position, connect } = archiveOf(t, c);
    position.set(0);
    c.aeron.onGet = (description) =>
      !description.endsWith(' 106') || c.aeron.publication(' 106').refusals.push(BACK_PRESSURED, ADMIN_ACTION) > 0;
    c.apply(term, opening(), action());
    assert.deepEqual(c.aeron.publication(' 106').take(), SNAPSHOT);
    assert.deepEqual([c.toModule.take(), c.streams, position.get()], [[ack(2, 640, 15n, 21)], [LOG, CLIENT], 64]);
    assert.deepEqual(requests, [
      ['startRecording', 'aeron:ipc?alias=snapshot|session-id=77', 106, SourceLocation.LOCAL, true],
      ['close'],
    ]);
    assert.deepEqual(
      ...partOf(connect.mock.calls[0]!.arguments[0]!, {
        controlRequestChannel: 'aeron:ipc?term-length=64k|alias=sc-1-archive-ctrl-req-cluster-2',
        controlResponseChannel: 'aeron:ipc?term-length=64k|alias=sc-1-archive-ctrl-resp-cluster-2',
        controlResponseStreamId: 322,
        clientName: 'clustered-service-2-1',
        aeron: c.aeron,
        ownsAeronClient: false,
      }),
    );
    assert.deepEqual(c.counters(AeronCounters.CLUSTERED_SERVICE_MAX_SNAPSHOT_DURATION_TYPE_ID), [`${200 * MS}`]);
    assert.match(c.errors.join(), /onTakeSnapshot of service 1 took 0\.20 s, .*Keep less state/);
    position.close();
    c.cluster.idleStrategy.idle(0);
  });

  it('are taken for standbys only on a standby', (t) => {
    for (const isStandby of [0, 1] as const) {
      const c = new Container().start().join({ isStandby });
      archiveOf(t, c);
      const counts = [
        action(C.ClusterActionRequestDecoder.FLAGS_NULL),
        action(1),
        action(2),
        action(0, C.ClusterAction.SUSPEND),
      ].map((entry) => c.apply(entry) && c.toModule.take().length);
      assert.deepEqual(counts, [1, isStandby, 0, 0]);
      t.mock.reset();
    }
  });

  for (const [when, reason] of [
    ['the recording stops', /recording stopped unexpectedly: 21/],
    ['the archive fails', /disk full/],
    ['the service is async', /returned a promise/],
  ] as const) {
    it(`are deleted when ${when}`, (t) => {
      const c = new Container({
        onTakeSnapshot() {
          if (when === 'the recording stops') {
            position.close();
            c.cluster.idleStrategy.idle(0);
          }
          position.set(0);
          archive.checkForErrorResponse = fail('disk full');
          return when === 'the service is async' ? Promise.resolve() : undefined;
        },
      })
        .start()
        .join();
      const { archive, requests, position } = archiveOf(t, c);
      c.apply(action());
      assert.match(c.errors.join(), reason);
      assert.deepEqual(
        [c.toModule.take(), requests.slice(-2), c.streams],
        [[ack(2, 640, 15n)], [['purgeRecording', 21], ['close']], [LOG]],
      );
    });
  }

  it('may come from a copy, one at a time, with the sessions of their position', (t) => {
    const c = new Container().start().join({ isStandby: 1 });
    archiveOf(t, c);
    const copy = { polls: 0, ends: 0, isReady: (): boolean => false };
    continueDuringSnapshots(c.cluster, function* () {
      try {
        for (; !copy.isReady(); copy.polls++) {
          yield;
        }
      } finally {
        copy.ends++;
      }
      return function* (publication) {
        yield publication.offer(TEXT);
      };
    });
    c.apply(term, opening(), action(1), closing, action(1));
    assert.deepEqual(c.toModule.take(), [ack(2, 640, 15n, SNAPSHOT_FOLLOWS), ack(3, 640, 15n)]);
    assert.deepEqual([c.sleepNs, c.cycle(4 * MS - 1), copy.polls, c.cycle(1), copy.polls], [4 * MS, 0, 1, 0, 2]);
    copy.isReady = () => true;
    c.toModule.refusals = [BACK_PRESSURED];
    c.idles = 0;
    assert.deepEqual(
      [c.cycle(4 * MS), c.sleepNs, c.cycle(0), c.cycle(0), c.cycle(0), c.sleepNs, c.idles],
      [0, 0, 0, 0, 1, Infinity, 1],
    );
    assert.deepEqual(
      [c.aeron.publication(' 106').take(), c.toModule.take()],
      [SNAPSHOT, [ack(LATER_ACK_ID, 640, 15n, 21)]],
    );

    copy.isReady = () => false;
    c.apply(action(1), action());
    copy.isReady = fail('no copy');
    c.cycle(4 * MS);
    assert.deepEqual(
      [c.toModule.take().slice(1), c.errors.join()],
      [[ack(5, 640, 15n, 21), ack(LATER_ACK_ID, 640, 15n)], 'Error: no copy'],
    );
    copy.isReady = () => false;
    c.apply(action(1));
    c.engine.close();
    assert.equal(copy.ends, 3);
  });

  function loading(t: TestContext, messages: Buffer[], service: Partial<ClusteredService> = {}) {
    const c = new Container(service, { appVersionValidator: (own, found) => own === found });
    const { requests } = archiveOf(t, c);
    c.aeron.onGet = (description) => {
      if (description === 'subscription aeron:ipc?session-id=1 103') {
        const replay = new Sender(c.aeron.subscription(description));
        c.onIdle = () => {
          c.onIdle = () => replay.stream.end();
          replay.send(...messages);
        };
      }
      return true;
    };
    c.start(true);
    t.mock.reset();
    assert.deepEqual(
      [requests, c.streams],
      [[['getStopPosition', 21], ['startReplay', 21, 'aeron:ipc', 103, { position: 0 }], ['close']], []],
    );
    return c;
  }

  it('restore the sessions, the position, the term and the time', (t) => {
    const c = loading(t, SNAPSHOT, {
      onStart: (_, image) =>
        assert.equal(
          image!.poll(() => {}, 10),
          1,
        ),
    });
    assert.deepEqual(...partOf(c.cluster, { logPosition: 640, time: 15n, timeUnit: MICROS }));
    assert.deepEqual(...partOf(c.cluster.clientSessions[0]!, { id: ID, ...SESSION, encodedPrincipal: PRINCIPAL }));
    c.cluster.offer(TEXT);
    assert.deepEqual(c.toModule.take(), [ack(0, 640, 15n, 55), message('text', 15n, 1)]);
  });

  it('are named when the service does not start, with advice unless the error has its own', (t) => {
    const from = 'service=1 did not start from the snapshot in recording 21, leadershipTermId=4 logPosition=640: ';
    const [broken] = loading(t, SNAPSHOT, { onStart: fail('broken') }).errors;
    assert(broken!.message.startsWith(`${from}broken; if the snapshot is damaged`));
    assert.equal(String(broken!.cause), 'Error: broken');
    assert.match(
      loading(t, SNAPSHOT.slice(0, 1)).errors[0]!.message,
      /logPosition=640: the snapshot is truncated at position 96; [^;]*invalidate-latest-snapshot[^;]*$/,
    );
    assert(AeronError.hasCode(loading(t, [Buffer.alloc(8)]).errors[0]!.cause, 'UNKNOWN_SCHEMA'));
    assert.equal(
      new Container({ onStart: fail('broken') }).start().errors[0]!.message,
      'service=1 did not start: broken',
    );
  });
});
