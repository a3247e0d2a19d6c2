import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, CountersManager, rethrowingErrorHandler } from '../../../src/agrona/internal.ts';
import type { Aeron } from '../../../src/client/mod.ts';
import {
  ClusterTimeUnit,
  MessageHeaderDecoder,
  MessageHeaderEncoder,
  SessionMessageHeaderDecoder,
  SnapshotMark,
  SnapshotMarkerDecoder,
  SnapshotMarkerEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import * as Protocol from '../../../src/cluster/protocol/mod.ts';

/** The counters of a driver, and a client whose requests return the id of the new counter. */
function driver() {
  const counters = new CountersManager(AtomicBuffer.allocate(8192), AtomicBuffer.allocate(2048), {
    epochTimeMs: () => 0,
  });
  const keys: number[][] = [];
  const asyncAddCounter = (typeId: number, label: string, key: Uint8Array) => {
    keys.push([...new Int32Array(key.slice().buffer)]);
    return counters.allocate(label, typeId, (buffer) => buffer.putBytes(0, key, 0, key.length));
  };
  return { counters, keys, aeron: { asyncAddCounter } as unknown as Aeron };
}

describe('the counters of a cluster', () => {
  it('have its id in key and label, and are found by that and their type', () => {
    const { aeron, counters, keys } = driver();
    Protocol.asyncAddClusterCounter(aeron, 200, 'State', 10);
    Protocol.asyncAddServiceCounter(aeron, 215, 'Errors', { clusterId: 9, serviceId: 2 }, ' more');
    Protocol.asyncAddClusterCounter(aeron, 200, 'State', 9);
    assert.deepEqual(keys, [[10], [9, 2], [9]]);
    assert.deepEqual(
      [0, 1].map((id) => counters.getCounterLabel(id)),
      ['State - clusterId=10', 'Errors - clusterId=9 serviceId=2 more'],
    );
    assert.deepEqual(
      [8, 9, 10].map((id) => Protocol.findClusterCounter(counters, 200, id)),
      [undefined, 2, 0],
    );
    assert.deepEqual(Protocol.clusterIdsOf(counters, 200), [9, 10]);
  });

  it('show the longest snapshot, and how many took longer than the threshold', () => {
    const { counters } = driver();
    const [max, exceeded] = [counters.newCounter('max'), counters.newCounter('exceeded')];
    const duration = new Protocol.SnapshotDuration(max, exceeded, 100);
    const shown = [100, 101, 50].map((ns) => {
      duration.end(9000);
      duration.begin(1000);
      duration.end(1000 + ns);
      return `${max.get()} ${exceeded.get()}`;
    });
    assert.deepEqual(shown, ['100 0', '101 1', '101 1']);
  });

  it('have the types by which tools of other releases find them', () => {
    assert.deepEqual(
      [Protocol.CLOCK_DIFFERENCE_TYPE_ID, Protocol.BUSY_SERVICE_TYPE_ID, Protocol.SLOW_HANDLER_TYPE_ID],
      [1212, 1213, 1214],
    );
  });
});

describe('the state from which services start', () => {
  const place = { leadershipTermId: 3, logPosition: 640, timestamp: 77n };
  const snapshotsOf = (serviceCount: number) =>
    Array.from({ length: serviceCount + 1 }, (_, i) => ({
      ...place,
      termBaseLogPosition: 0,
      serviceId: i - 1,
      recordingId: 20 + i,
    }));

  it("has the layout of upstream's counter, and is found by the services of its cluster", () => {
    const { aeron, counters, keys } = driver();
    Protocol.asyncAddRecoveryStateCounter(aeron, 5, snapshotsOf(2));
    Protocol.asyncAddRecoveryStateCounter(aeron, 6, []);
    assert.deepEqual(keys[0], [3, 0, 640, 0, 77, 0, 5, 2, 21, 0, 22, 0]);
    assert.deepEqual(
      [5, 6, 7].map((id) => Protocol.findRecoveryState(counters, id)),
      [
        { ...place, snapshotRecordingIds: [21, 22] },
        { leadershipTermId: -1, logPosition: 0, timestamp: 0n, snapshotRecordingIds: [] },
        undefined,
      ],
    );
  });

  it('has room for ten services, and is refused with an impossible number of them', () => {
    const { aeron, counters } = driver();
    const invalid = { code: 'INVALID_RECOVERY_STATE' };
    assert.throws(() => Protocol.asyncAddRecoveryStateCounter(aeron, 5, snapshotsOf(11)), invalid);
    const id = Protocol.asyncAddRecoveryStateCounter(aeron, 5, snapshotsOf(10));
    assert.equal(Protocol.findRecoveryState(counters, 5)!.snapshotRecordingIds[9], 30);
    for (const count of [-1, 11]) {
      const damaged = driver();
      damaged.aeron.asyncAddCounter(
        counters.getCounterTypeId(id),
        '',
        new Uint8Array(Int32Array.of(3, 0, 640, 0, 77, 0, 5, count).buffer),
      );
      assert.throws(() => Protocol.findRecoveryState(damaged.counters, 5), invalid);
    }
  });
});

describe('what an operator reads', () => {
  it('about a clock begins at one second, and is in the largest unit of which there are about two', () => {
    const texts = [
      [999, undefined],
      [1000, '1 seconds fast'],
      [-1250, '1.3 seconds slow'],
      [89_900, '89.9 seconds fast'],
      [90_000, '1.5 minutes fast'],
      [5_400_000, '1.5 hours fast'],
      [-129_600_000, '1.5 days slow'],
    ] as const;
    for (const [ms, text] of texts) {
      assert.equal(
        Protocol.describeClockDifference(2, ms),
        text && `the clock of member 2 is ${text}, compared with most other members`,
      );
    }
    assert.match(Protocol.describeTimeAhead(3000)!, /^the cluster time is 3 seconds ahead .* have caught up$/);
  });

  it('about a slow handler comes from the label of its counter, with at most 200 characters of its name', () => {
    const label = `Slow${Protocol.slowHandlerLabel({ handler: 'abc'.repeat(70), longestMs: 12.6, lastMs: 5 })}`;
    assert.deepEqual(Protocol.slowHandlerIn(label, 3), {
      handler: `${'abc'.repeat(66)}ab`,
      slowRuns: 3,
      longestMs: 13,
      lastMs: 5,
    });
    assert.equal(Protocol.slowHandlerIn(label.slice(0, -1), 3), undefined);
  });

  it('about a busy service begins after one second, and names the handler', () => {
    const { counters } = driver();
    counters.newCounter('Busy handler=rebuild', Protocol.BUSY_SERVICE_TYPE_ID).set(1);
    counters.newCounter('Idle handler=other', Protocol.BUSY_SERVICE_TYPE_ID);
    counters.newCounter('Slow handler=other', Protocol.SLOW_HANDLER_TYPE_ID).set(1);
    assert.equal(Protocol.describeBusyService(counters, 1000), undefined);
    assert.equal(
      Protocol.describeBusyService(counters, 1001),
      'the member does not answer, because its service has been busy with rebuild for 1.0 s',
    );
    assert.equal(Protocol.busyForMs(500, 2000), 1500);
    assert.deepEqual([130, 1000, 9900, 10_000].map(Protocol.secondsText), ['0.13 s', '1.0 s', '9.9 s', '10 s']);
  });

  it('about a client that a component cannot use names the option', () => {
    const check = (conductorAgentInvoker: unknown, subscriberErrorHandler: unknown) =>
      Protocol.checkAeron({ conductorAgentInvoker, context: { subscriberErrorHandler } } as Aeron);
    check({}, rethrowingErrorHandler);
    assert.throws(() => check(undefined, rethrowingErrorHandler), /useConductorAgentInvoker/);
    assert.throws(() => check({}, () => {}), /subscriberErrorHandler/);
  });
});

describe('the header of an application message', () => {
  const fieldsOf = (buffer: AtomicBuffer) => {
    const decoder = new SessionMessageHeaderDecoder();
    assert(decoder.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    return [decoder.leadershipTermId(), decoder.clusterSessionId(), decoder.timestamp()];
  };

  it('has all 64 bits of its fields, whether they are set or copied', () => {
    const header = Object.assign(new Protocol.SessionHeader(), {
      leadershipTermId: 3,
      clusterSessionId: 4,
      timestamp: 5n,
    });
    assert.deepEqual(fieldsOf(header.buffer), [3, 4n, 5n]);
    const source = AtomicBuffer.allocate(24);
    source.putBigInt64(8, 0x0102030405060708n);
    header.copyTimestamp(source, 8);
    assert.deepEqual(fieldsOf(header.stamp(6, 7)), [3, 0x7_0000_0006n, 0x0102030405060708n]);
  });

  it('comes before the parts of each message, also of an empty one', () => {
    const header = new Protocol.SessionHeader();
    const part = { buffer: AtomicBuffer.ofString('part') };
    header.before([part, part]);
    assert.deepEqual(header.before([part]), [{ buffer: header.buffer }, part]);
    assert.deepEqual([-1, 0, 5].map(Protocol.claimLengthOf), [-1, 32, 37]);
  });
});

describe('the origin of a timer', () => {
  it('is read only from a rest of twelve bytes', () => {
    const buffer = AtomicBuffer.allocate(32);
    Protocol.putTimerOrigin(buffer, 8, 640, 3);
    assert.deepEqual(
      [0, 12, 13].map((length) => Protocol.getTimerOrigin(buffer, 8, length)),
      [undefined, { logPosition: 640, serviceId: 3 }, undefined],
    );
  });
});

describe('the markers of a snapshot', () => {
  const { BEGIN, END, SECTION } = SnapshotMark;
  const { CONSENSUS_MODULE, SERVICE } = Protocol.SnapshotType;
  const marker = (mark: SnapshotMark) => {
    const buffer = AtomicBuffer.allocate(64);
    const encoder = new SnapshotMarkerEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    Protocol.encodeSnapshotMark(encoder, SERVICE, mark, {
      logPosition: 640,
      leadershipTermId: 3,
      timeUnit: ClusterTimeUnit.NANOS,
      appVersion: 9,
    });
    const decoder = new SnapshotMarkerDecoder();
    decoder.wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    return decoder;
  };
  const isDoneAfter = (...marks: SnapshotMark[]) => {
    const reader = new Protocol.SnapshotMarkReader(SERVICE);
    assert.deepEqual(
      marks.map((mark) => reader.onMarker(marker(mark))),
      marks,
    );
    return reader.isDone;
  };

  it('say where it was taken, and mean milliseconds when they have no unit', () => {
    const begin = marker(BEGIN);
    assert.deepEqual(
      [begin.typeId(), begin.logPosition(), begin.leadershipTermId(), begin.index_(), begin.appVersion()],
      [2n, 640, 3, 0, 9],
    );
    assert.deepEqual([begin.timeUnit(), ClusterTimeUnit.NULL_VAL].map(Protocol.timeUnitOf), [
      ClusterTimeUnit.NANOS,
      ClusterTimeUnit.MILLIS,
    ]);
  });

  it('must begin it once before they end it, and be those of its reader', () => {
    assert.deepEqual([isDoneAfter(BEGIN, SECTION), isDoneAfter(BEGIN, SECTION, END)], [false, true]);
    assert.throws(() => isDoneAfter(BEGIN, BEGIN), /already in snapshot/);
    assert.throws(() => isDoneAfter(SECTION, END), /missing begin snapshot/);
    assert.throws(
      () => new Protocol.SnapshotMarkReader(CONSENSUS_MODULE).onMarker(marker(BEGIN)),
      /type: 2, expected is 1/,
    );
  });
});
