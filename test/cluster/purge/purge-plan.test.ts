import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Entry, EntryType } from '../../../src/cluster/files/mod.ts';
import { planPurge, startFor } from '../../../src/cluster/purge/mod.ts';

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
});
