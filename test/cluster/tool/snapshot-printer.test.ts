import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import {
  CloseReason,
  ClusterSessionEncoder,
  ClusterTimeUnit,
  ConsensusModuleEncoder,
  MessageHeaderEncoder,
  PendingMessageTrackerEncoder,
  SessionMessageHeaderEncoder,
  SnapshotMark,
  SnapshotMarkerEncoder,
  TimerEncoder,
} from '../../../src/cluster/codecs/mod.ts';
import { SnapshotType } from '../../../src/cluster/protocol/mod.ts';
import { SnapshotPrinter } from '../../../src/cluster/tool/snapshot-printer.ts';

const OFFSET = 32;

function printing() {
  const buffer = AtomicBuffer.allocate(256);
  const lines: string[] = [];
  const printer = new SnapshotPrinter((line) => lines.push(line));
  const place = [buffer, OFFSET, new MessageHeaderEncoder()] as const;
  const print = (message: { encodedLength(): number }) => {
    printer.onMessage(buffer, OFFSET, MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength());
    return lines.splice(0);
  };
  const marker = (mark: SnapshotMark, timeUnit: ClusterTimeUnit = ClusterTimeUnit.MILLIS) =>
    new SnapshotMarkerEncoder()
      .wrapAndApplyHeader(...place)
      .typeId(SnapshotType.CONSENSUS_MODULE)
      .mark(mark)
      .timeUnit(timeUnit)
      .appVersion(3);
  return { buffer, printer, place, print, marker };
}

describe('the description of a snapshot of the consensus module', () => {
  it('has a line with the fields of each message, up to the end', () => {
    const { printer, place, print, marker } = printing();
    assert.deepEqual(print(marker(SnapshotMark.BEGIN)), ['Snapshot: appVersion=3 timeUnit=MILLISECONDS']);
    const state = new ConsensusModuleEncoder().wrapAndApplyHeader(...place).nextSessionId(65);
    const [line, dump] = print(state.nextServiceSessionId(2n).logServiceSessionId(10n).pendingMessageCapacity(66));
    assert.equal(
      line,
      'Consensus Module State: nextSessionId=65 nextServiceSessionId=2 logServiceSessionId=10 pendingMessageCapacity=66',
    );
    assert.deepEqual(dump!.replaceAll('\0', '.').split('\n').slice(1), [
      '000016:  02 00 00 00 00 00 00 00 0a 00 00 00 00 00 00 00   |  \x02....... .......',
      `000032:  ${'42 00 00 00'.padEnd(48)}  |  B...`,
      '',
    ]);
    const session = new ClusterSessionEncoder().wrapAndApplyHeader(...place);
    session.clusterSessionId(1).correlationId(2n).openedLogPosition(96).timeOfLastActivity(4n);
    assert.deepEqual(print(session.closeReason(CloseReason.TIMEOUT).responseStreamId(5).responseChannel('a\nb')), [
      'Cluster Session: clusterSessionId=1 correlationId=2 openedLogPosition=96 timeOfLastActivity=4 closeReason=TIMEOUT ' +
        'responseStreamId=5 responseChannel=a\\x0ab',
    ]);
    const timer = new TimerEncoder().wrapAndApplyHeader(...place);
    assert.deepEqual(print(timer.correlationId(1n).deadline(2n)), ['Timer: correlationId=1 deadline=2']);
    const tracker = new PendingMessageTrackerEncoder().wrapAndApplyHeader(...place).nextServiceSessionId(1n);
    assert.deepEqual(print(tracker.logServiceSessionId(2n).pendingMessageCapacity(3).serviceId(4)), [
      'Pending Message Tracker: nextServiceSessionId=1 logServiceSessionId=2 pendingMessageCapacity=3 serviceId=4',
    ]);
    const pending = new SessionMessageHeaderEncoder().wrapAndApplyHeader(...place);
    assert.deepEqual(print(pending.clusterSessionId(7n)), ['Pending Message: length=32 clusterSessionId=7']);
    assert.equal(printer.isDone, false);
    const end = print(marker(SnapshotMark.END));
    assert.deepEqual([end[0], end.length, printer.isDone], ['End Snapshot, offset=32, length=48', 2, true]);
  });

  it('names the unit of time', () => {
    for (const [unit, name] of [
      [ClusterTimeUnit.MICROS, 'MICROSECONDS'],
      [ClusterTimeUnit.NANOS, 'NANOSECONDS'],
    ] as const) {
      const { print, marker } = printing();
      assert.deepEqual(print(marker(SnapshotMark.BEGIN, unit)), [`Snapshot: appVersion=3 timeUnit=${name}`]);
    }
  });

  it('refuses a message of another schema', () => {
    const { buffer, print, marker } = printing();
    const message = marker(SnapshotMark.BEGIN);
    new MessageHeaderEncoder().wrap(buffer, OFFSET).schemaId(5);
    assert.throws(() => print(message), { code: 'INVALID_SNAPSHOT', message: /expected schemaId=111, actual=5/ });
  });
});
