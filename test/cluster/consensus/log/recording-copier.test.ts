import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type AeronArchive, RecordingSignal, type RecordingSignalEvent } from '../../../../src/archive/client/mod.ts';
import { RecordingCopier } from '../../../../src/cluster/consensus/log/recording-copier.ts';
import { ProcedureQueue } from '../../../../src/cluster/consensus/member/procedure-queue.ts';
import type { Snapshot } from '../../../../src/cluster/files/mod.ts';
import { contextOfThree, FakeView } from '../fake-member.ts';
import { answered } from '../fake-requests.ts';

const REPLICATION_ID = 7;
const OTHER_ARCHIVE = '10.0.0.2:9001';

/** Copies into an archive that answers at once. */
class CopierUnderTest {
  /** What the archive was asked for. */
  readonly asked: string[] = [];
  readonly background = new ProcedureQueue();
  readonly signalListeners = new Set<(event: RecordingSignalEvent) => void>();
  readonly stopPositions: number[] = [];
  /** Recordings that the other archive does not have. */
  readonly unknownIds: number[] = [];
  readonly copier = new RecordingCopier({
    view: new FakeView(),
    context: contextOfThree({ replicationProgressTimeoutNs: 50, replicationProgressIntervalNs: 1 }),
    aeron: { nextCorrelationId: () => 1 },
    archive: {
      context: {
        aeron: { countersReader: { findAllocated: () => -1 } },
        messageTimeoutNs: 5,
        platform: { clock: { nanoTime: () => 0 } },
      },
      replicate: (recordingId: number) => {
        assert(!this.unknownIds.includes(recordingId), 'unknown recording');
        return this.#ask(`replicate ${recordingId}`, REPLICATION_ID);
      },
      tryStopReplication: (id: number) => this.#ask(`stop ${id}`, true),
      getStopPosition: () => answered(this.stopPositions.shift()),
      purgeRecording: (recordingId: number) => this.#ask(`purge ${recordingId}`, 1),
    } as unknown as AeronArchive,
    signalListeners: this.signalListeners,
    recordingLog: { appendSnapshot: () => assert.fail(), force: () => assert.fail() },
    snapshotCount: { incrementRelease: assert.fail },
    background: this.background,
    events: undefined,
  });

  #ask(request: string, result: unknown) {
    this.asked.push(request);
    return answered(result);
  }

  signal(signal: RecordingSignal, position: number): void {
    for (const onSignal of this.signalListeners) {
      onSignal({ correlationId: REPLICATION_ID, recordingId: 3, position, signal } as RecordingSignalEvent);
    }
  }

  cleanUp(): void {
    while (!this.background.isEmpty) {
      this.background.step();
    }
  }
}

describe('the copy of a recording from another member', () => {
  it('fails and is stopped when it makes no progress', () => {
    const under = new CopierUnderTest();
    const steps = under.copier.copyRecording(OTHER_ARCHIVE, { recordingId: 5 }, 'STANDBY_SNAPSHOT');
    assert.throws(
      () => {
        for (let i = 0; i < 100; i++) {
          steps.next();
        }
      },
      { code: 'REPLICATION_FAILED', message: /10\.0\.0\.2:9001 has not progressed/ },
    );
    under.cleanUp();
    assert.deepEqual(under.asked, ['replicate 5', `stop ${REPLICATION_ID}`]);
  });

  it('is complete even when the archive reports the stop position late', () => {
    const under = new CopierUnderTest();
    under.stopPositions.push(-1, 4096);
    const log = { recordingId: 0, stopPosition: 4096 };
    const steps = under.copier.copyRecording(OTHER_ARCHIVE, log, 'LEADER_SNAPSHOT');
    steps.next();
    under.signal(RecordingSignal.REPLICATE_END, -1);
    steps.next();
    assert.deepEqual(steps.next(), { done: true, value: 3 });
    assert.deepEqual(under.asked, ['replicate 0']);
  });

  it('is continued while it grows, and fails when it keeps ending at one position', () => {
    const under = new CopierUnderTest();
    under.stopPositions.push(1024, ...Array.from({ length: 20 }, () => 2048));
    const steps = under.copier.copyRecording(OTHER_ARCHIVE, { recordingId: 0, stopPosition: 4096 }, 'LEADER_SNAPSHOT');
    assert.throws(
      () => {
        while (under.stopPositions.length > 0) {
          steps.next();
          under.signal(RecordingSignal.REPLICATE_END, -1);
        }
      },
      { code: 'REPLICATION_FAILED', message: /keeps ending at position 2048/ },
    );
    assert.equal(under.asked.length, 5);
  });

  it('is removed when another snapshot of the same set cannot be copied', () => {
    const under = new CopierUnderTest();
    under.unknownIds.push(6);
    under.stopPositions.push(64);
    const entries = [{ recordingId: 5 }, { recordingId: 6 }] as Snapshot[];
    const steps = under.copier.copySnapshots(OTHER_ARCHIVE, entries, 'LEADER_SNAPSHOT');
    steps.next();
    under.signal(RecordingSignal.SYNC, 64);
    under.signal(RecordingSignal.REPLICATE_END, 64);
    assert.throws(() => steps.next(), /unknown recording/);
    under.cleanUp();
    assert.deepEqual(under.asked, ['replicate 5', 'purge 3']);
    assert.equal(under.signalListeners.size, 0);
  });
});
