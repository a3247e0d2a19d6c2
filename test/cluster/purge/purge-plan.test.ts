import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type AeronArchive, ArchiveError, ArchiveErrorCode } from '../../../src/archive/client/mod.ts';
import { type Entry, EntryType } from '../../../src/cluster/files/mod.ts';
import { discardRecording, type RecordingRemover } from '../../../src/cluster/protocol/mod.ts';
import { listRecordings, type PurgePlan, planPurge, purge, startFor } from '../../../src/cluster/purge/mod.ts';
import { answered } from '../consensus/fake-requests.ts';

const GEOMETRY = { startPosition: 0, stopPosition: 64, termBufferLength: 100, segmentFileLength: 1000 };
const TERM: Entry = {
  type: EntryType.TERM,
  recordingId: 0,
  leadershipTermId: 0,
  termBaseLogPosition: 0,
  logPosition: -1,
  timestamp: 0n,
  serviceId: -1,
  archiveEndpoint: undefined,
  isValid: true,
  entryIndex: 0,
  filePosition: 0,
};

/** The snapshot of a service in one recording, and that of the consensus module in the next. */
function snapshot(logPosition: number, recordingId: number, fields: Partial<Entry> = {}): Entry[] {
  const entry = { ...TERM, type: EntryType.SNAPSHOT, logPosition, ...fields };
  return [
    { ...entry, recordingId, serviceId: 0 },
    { ...entry, recordingId: recordingId + 1 },
  ];
}

function plan(entries: readonly Entry[][], recordingIds: readonly number[], keptCount = 2) {
  const recordings = [0, ...recordingIds].map((recordingId) => ({ ...GEOMETRY, recordingId, streamId: 107 }));
  const { neededPosition, snapshots, unlisted } = planPurge([TERM, ...entries.flat()], recordings, keptCount);
  return { neededPosition, deleted: snapshots.map(({ recordingId }) => recordingId), unlisted };
}

describe('the plan of a purge', () => {
  const [first, second, third] = [snapshot(1500, 1), snapshot(2500, 3), snapshot(3500, 5)];
  const all = [1, 2, 3, 4, 5, 6];

  it('deletes what comes before the snapshots that are kept', () => {
    assert.deepEqual(plan([first], [1, 2]), { neededPosition: 0, deleted: [], unlisted: [] });
    assert.deepEqual(plan([first, second, third], all), { neededPosition: 2500, deleted: [1, 2], unlisted: [] });
    assert.deepEqual(plan([first, second, third], all, 1).deleted, [1, 2, 3, 4]);
  });

  it('counts no snapshot that a member could not start from', () => {
    const nothing = { neededPosition: 1500, deleted: [], unlisted: [] };
    assert.deepEqual(plan([first, second, snapshot(3500, 5, { isValid: false })], all), nothing);
    assert.deepEqual(plan([first, second, third], [1, 2, 3, 4, 6]), nothing);
    assert.deepEqual(plan([first, second, third.slice(0, 1)], [1, 2, 3, 4, 5]), nothing);
    assert.deepEqual(plan([first, second, snapshot(3500, 5, { type: EntryType.STANDBY_SNAPSHOT })], all), nothing);
  });

  it('keeps a recording whose id an old snapshot once had', () => {
    assert.deepEqual(plan([snapshot(500, 3, { isValid: false }), first, second], [1, 2, 3, 4]).deleted, []);
  });

  it('keeps unlisted recordings that may belong to a snapshot in progress', () => {
    assert.deepEqual(plan([second, snapshot(3500, 6)], [1, 3, 4, 5, 6, 7, 8], 1).unlisted, [1]);
  });

  it('keeps the segment with the request for a snapshot', () => {
    const log = { ...GEOMETRY, recordingId: 0, streamId: 100 };
    assert.deepEqual(
      [0, 1000, 1032, 2500].map((position) => startFor(log, position)),
      [0, 0, 1000, 2000],
    );
    assert.deepEqual(
      [0, 1200, 1232].map((position) => startFor({ ...log, startPosition: 250 }, position)),
      [250, 250, 1200],
    );
  });

  it('leaves out what an interrupted purge has deleted already', () => {
    assert.deepEqual(plan([first, second, third], all.slice(1)).deleted, [2]);
  });
});

function resultOf<T>(steps: Iterator<unknown, T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) {
      return step.value;
    }
  }
}

describe('a purge', () => {
  const log = { ...GEOMETRY, recordingId: 0, streamId: 100, stopPosition: -1 };
  const snapshots = [0, -1].map((serviceId, i) => ({ recordingId: 1 + i, logPosition: 1500, serviceId, length: 48 }));
  const PLAN = { keptPositions: [2500, 3500], neededPosition: 2500, snapshots, log, unlisted: [] };
  const ALL = {
    requests: 'purge 1, purge 2, detach 0 1000, detach 0 2000, delete 0',
    snapshots,
    startPosition: 2000,
    heldRecordingId: undefined,
  };

  /** @param errors the errors with which the archive answers requests */
  function purged(errors: Record<string, Error>, changes: Partial<PurgePlan> = {}) {
    const requests: string[] = [];
    const request = (name: string) =>
      function* (...values: number[]) {
        const line = [name, ...values].join(' ');
        requests.push(line);
        yield;
        if (errors[line] !== undefined) {
          throw errors[line];
        }
      };
    let { startPosition } = log;
    const archive = {
      purgeRecording: request('purge'),
      *detachSegments(recordingId: number, position: number) {
        yield* request('detach')(recordingId, position);
        startPosition = position;
      },
      getStartPosition: () => answered(startPosition),
      deleteDetachedSegments: request('delete'),
    };
    return {
      ...resultOf(purge(archive as unknown as AeronArchive, { ...PLAN, ...changes })),
      requests: requests.join(', '),
    };
  }

  it('is planned with the lengths of old snapshots, and spares recordings that are active or of other streams', () => {
    const stored = (recordingId: number) => ({ ...GEOMETRY, startPosition: 16, recordingId, streamId: 107 });
    const recordings = [
      log,
      ...[1, 2, 3, 6, 7, 8, 9].map(stored),
      { ...stored(4), streamId: 1 },
      { ...stored(5), stopPosition: -1 },
    ];
    const entries = [TERM, ...snapshot(1500, 1), ...snapshot(2500, 6), ...snapshot(3500, 8)];
    assert.deepEqual(planPurge(entries, recordings, 2), { ...PLAN, unlisted: [3] });
    assert.deepEqual(planPurge(snapshot(1500, 1), [0, 1, 2].map(stored), 2).unlisted, []);
  });

  it('deletes the snapshots, also if one is gone already, and then the log, one segment at a time', () => {
    assert.deepEqual(purged({}), ALL);
    assert.deepEqual(purged({ 'purge 1': new ArchiveError('gone', ArchiveErrorCode.UNKNOWN_RECORDING) }), ALL);
  });

  it('keeps a snapshot that is being replayed, and the log after it', () => {
    const errors = { 'purge 2': new ArchiveError('active', ArchiveErrorCode.ACTIVE_RECORDING) };
    const held = { snapshots: snapshots.slice(0, 1), heldRecordingId: 2 };
    assert.deepEqual(purged(errors), {
      ...held,
      requests: 'purge 1, purge 2, detach 0 1000, delete 0',
      startPosition: 1000,
    });
    assert.deepEqual(purged(errors, { log: undefined }), { ...held, requests: 'purge 1, purge 2', startPosition: 0 });
  });

  it('keeps the segments that a replay of the log has not read', () => {
    const refusal = new ArchiveError('invalid detach: replay in progress');
    assert.deepEqual(purged({ 'detach 0 2000': refusal }), { ...ALL, startPosition: 1000, heldRecordingId: 0 });
    assert.equal(purged({ 'detach 0 1000': refusal }).requests, 'purge 1, purge 2, detach 0 1000');
  });

  it('deletes the segments that an interrupted one has detached', () => {
    assert.equal(purged({}, { snapshots: [], log: { ...log, startPosition: 2000 } }).requests, 'delete 0');
  });

  it('fails by any other error', () => {
    for (const error of [new ArchiveError('disk failed'), new Error('closed')]) {
      assert.throws(() => purged({ 'purge 1': error }), error);
    }
  });

  it('sees each recording once, however many pages they fill', () => {
    for (const length of [0, 100, 250]) {
      const all = Array.from({ length }, (_, recordingId) => ({ recordingId }));
      const reused = {};
      const list = (from: number, count: number, consumer: (descriptor: object) => void) =>
        answered(all.slice(from, from + count).map((each) => consumer(Object.assign(reused, each))).length);
      assert.deepEqual(resultOf(listRecordings({ listRecordings: list } as unknown as AeronArchive)), all);
    }
  });

  it('of a failed snapshot waits, without blocking, until its recording has stopped', () => {
    const deleted: number[] = [];
    const stopPositions = [-1, 64];
    const archive = {
      getStopPosition: () => answered(stopPositions.shift()),
      purgeRecording: (id: number) => answered(deleted.push(id)),
    };
    const steps = discardRecording(archive as unknown as RecordingRemover, 7);
    assert.deepEqual([steps.next().done, deleted], [false, []]);
    assert.deepEqual([steps.next().done, deleted], [true, [7]]);
  });
});
