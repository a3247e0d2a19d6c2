import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RecordingSignal } from '../../../src/archive/client/mod.ts';
import { readRecordingDescriptor } from '../../../src/archive/client/recording-descriptor.ts';
import { Deletions } from '../../../src/archive/server/administration/deletions.ts';
import { RecordingAdministration } from '../../../src/archive/server/administration/recording-administration.ts';
import { SegmentAdministration } from '../../../src/archive/server/administration/segment-administration.ts';
import { Listings } from '../../../src/archive/server/control/listings.ts';
import { CatalogEntry } from '../../../src/archive/server/mod.ts';
import { archiveParts } from './archive-parts.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';

const SEGMENT = 131072;

describe('SegmentAdministration', () => {
  const summary = (recordingId: number) => ({
    recordingId,
    startPosition: recordingId * SEGMENT,
    stopPosition: (recordingId + 1) * SEGMENT,
    segmentFileLength: SEGMENT,
    termBufferLength: 65536,
    initialTermId: 1,
    streamId: 5,
    mtuLength: 1408,
  });
  const context = {
    catalog: { hasRecording: () => true, recordingSummary: summary },
    platform: { files: { exists: () => false } },
    options: {},
  };

  it('does not migrate segments from or to a recording that is about to be extended', () => {
    const recordings = { session: (recordingId: number) => (recordingId === 1 ? {} : undefined) };
    const administration = new SegmentAdministration(
      context as never,
      recordings as never,
      {} as never,
      {} as never,
      () => {},
    );
    const migrate = (from: number, to: number) => () => administration.migrate(1, from, to, {} as never);
    assert.throws(migrate(1, 2), /recording 1 is still active/);
    assert.throws(migrate(2, 1), /recording 1 is still active/);
    assert.throws(migrate(0, 1), /missing src segment file/);
  });

  it('does not detach a segment that a replay still reads', () => {
    const replay = { segmentFileBasePosition: 0, state: 'REPLAY', publication: { sessionId: 3 } };
    const replays = { of: () => [replay] };
    const administration = new SegmentAdministration(
      context as never,
      {} as never,
      replays as never,
      {} as never,
      () => {},
    );
    assert.throws(
      () => administration.detach(1, 0, SEGMENT, {} as never),
      /replay in progress - {2}state=REPLAY newStartPosition=131072 upperBound=0/,
    );
  });
});

const deleted = (recordingId = 0) => ['sendSignal', 3, recordingId, -1, -1, RecordingSignal.DELETE];
/** Recording 0 has one frame before the end of its first term, and two in its third segment. */
const [START, STOP] = [65_536 - 64, 2 * SEGMENT + 128];
const FILES = ['0-0.rec', '0-131072.rec', '0-262144.rec'];

function newAdministration(fileSyncLevel = 0) {
  const parts = archiveParts({ fileSyncLevel });
  const { disk, catalog, addSession, sessions, runSessions, calls } = parts;
  catalog.addNewRecording(disk.record([32, 65_504, 65_504, 65_504, 32, 32], { startPosition: START }));
  const state = { position: undefined as number | undefined, replays: [] as number[], stopped: [] as number[] };
  const recordings = { session: () => state.position && { get: () => state.position } } as never;
  const replays = {
    of: () => state.replays.map((segmentFileBasePosition) => ({ segmentFileBasePosition, publication: {} })),
    stopAll: (recordingId: number) => state.stopped.push(recordingId),
  } as never;
  const context = parts.context as never;
  const deletions = new Deletions(context, addSession);
  const finish = (...expected: unknown[][]) => {
    while (sessions.length > 0) {
      assert.equal(runSessions(), 1);
    }
    calls.were(...expected);
    assert.equal(disk.opened.size, 2);
  };
  const whole = new RecordingAdministration(context, recordings, replays, deletions);
  const segments = new SegmentAdministration(context, recordings, replays, deletions, addSession);
  return {
    ...parts,
    state,
    deletions,
    finish,
    whole,
    segments,
    listings: new Listings(context, recordings, addSession),
  };
}

describe('the administration of a recording', () => {
  it('tells its positions, and neither truncates nor purges it while it is active or about to be', () => {
    const { whole, client, calls, state, catalog } = newAdministration();
    const questions = ['startPosition', 'stopPosition', 'recordingPosition', 'maxRecordedPosition'] as const;
    const positions = () => {
      questions.forEach((name) => void whole[name](3, 0, client));
      return calls.take().map((call) => call[2]);
    };
    questions.forEach((name) => void assert.throws(() => whole[name](3, 1, client), { errorCode: 5 }));
    assert.deepEqual(positions(), [START, STOP, -1, STOP]);
    for (const [stop, position] of [
      [STOP, STOP],
      [-1, undefined],
      [-1, STOP + 64],
    ] as const) {
      catalog.setStopPosition(0, stop);
      state.position = position;
      throwsCode(() => whole.truncate(3, 0, START, client), 'ACTIVE_RECORDING');
      throwsCode(() => whole.purge(3, 0, client), 'ACTIVE_RECORDING');
    }
    assert.deepEqual(positions(), [START, -1, STOP + 64, STOP + 64]);
  });

  it('truncates by deleting whole files and erasing the rest of one, and syncs that only with a sync level', () => {
    const erased = ['truncate 0-131072.rec 65536', 'truncate 0-131072.rec 131072'];
    for (const [position, level, kept, operations] of [
      [START, 0, 0, []],
      [SEGMENT, 0, 1, []],
      [STOP, 1, 3, []],
      [SEGMENT + 65_536, 0, 2, erased],
      [SEGMENT + 65_536, 1, 2, [...erased, 'sync 0-131072.rec', 'sync directory']],
    ] as const) {
      const { whole, client, disk, finish, catalog, state } = newAdministration(level);
      assert.deepEqual(
        disk.during(() => whole.truncate(3, 0, position, client), /^(truncate|sync)/),
        operations,
      );
      finish(['sendOk', 3, 3 - kept], deleted());
      assert.deepEqual([disk.segments, catalog.stopPosition(0), state.stopped], [FILES.slice(0, kept), position, [0]]);
    }
  });

  it('truncates only where a frame begins, and also deletes the empty file after a full one', () => {
    const { whole, client, disk, catalog, finish } = newAdministration();
    const truncate = (position: number) => () => whole.truncate(3, 0, position, client);
    [START - 32, STOP + 32, START + 1].forEach((position) => void throwsCode(truncate(position), 'INVALID_POSITION'));
    assert.throws(truncate(START + 32), /not aligned to a data header/);
    disk.files.remove('/archive/0-0.rec');
    assert.throws(truncate(START + 64), /segment not found/);
    catalog.setStopPosition(0, 2 * SEGMENT);
    truncate(2 * SEGMENT)();
    finish(['sendOk', 3, 1], deleted());
  });

  it('deletes one batch of files at a time, after its replays have ended', () => {
    const { whole, segments, deletions, client, disk, finish, state, runSessions, catalog } = newAdministration();
    const conflicts = (stopPosition: number) => {
      const recording = { ...catalog.recordingSummary(0), stopPosition };
      return [deletions.preventsExtending(recording), deletions.deletesBeyondEndOf(recording)];
    };
    state.replays = [SEGMENT];
    assert.throws(() => whole.purge(3, 0, client), /with active replay/);
    whole.truncate(3, 0, SEGMENT, client);
    assert.deepEqual([runSessions(), disk.segments], [0, ['0-0.rec', '0-131072.rec.del', '0-262144.rec.del']]);
    assert.deepEqual([SEGMENT, 2 * SEGMENT, STOP].map(conflicts), [
      [true, true],
      [true, false],
      [false, false],
    ]);
    state.replays = [];
    for (const request of [
      () => whole.truncate(4, 0, START, client),
      () => whole.purge(4, 0, client),
      () => segments.deleteDetached(4, 0, client),
      () => segments.purge(4, 0, SEGMENT, client),
    ]) {
      assert.throws(request, /another delete operation/);
    }
    disk.refuses = /remove .*131072/;
    finish(['sendOk', 3, 2], ['sendError', 3, 'unable to delete segment file: /archive/0-131072.rec.del'], deleted());
    assert.deepEqual([conflicts(0), disk.errors.length], [[false, false], 1]);
    disk.refuses = undefined;
    whole.purge(3, 0, client);
    finish(['sendOk', 3, 2], deleted());
    assert.deepEqual([disk.segments, catalog.hasRecording(0)], [[], false]);
  });

  it('detaches whole segments before those that are written or replayed, and deletes them on request', () => {
    const { segments, client, disk, finish, state, catalog } = newAdministration();
    const detach = (position: number) => () => segments.detach(3, 0, position, client);
    assert.throws(() => segments.attach(3, 1, client), { errorCode: 5 });
    assert.throws(() => segments.purge(3, 0, SEGMENT + 64, client), /invalid segment start/);
    assert.throws(detach(0), /lowerBound=131072/);
    catalog.setStopPosition(0, -1);
    state.position = SEGMENT;
    assert.throws(detach(2 * SEGMENT), /in use.*upperBound=131072/);
    Object.assign(state, { position: STOP, replays: [SEGMENT, 0] });
    assert.throws(detach(2 * SEGMENT), /replay in progress.*upperBound=0/);
    state.replays = [2 * SEGMENT];
    detach(SEGMENT)();
    segments.deleteDetached(3, 0, client);
    finish(['sendOk', 3], ['sendOk', 3, 1], deleted());
    segments.purge(3, 0, 2 * SEGMENT, client);
    finish(['sendOk', 3, 1], deleted());
    assert.deepEqual([disk.segments, catalog.startPosition(0)], [FILES.slice(2), 2 * SEGMENT]);
  });

  it('attaches segments back to the first one that is missing or does not fit', () => {
    const { segments, client, disk, finish, catalog } = newAdministration();
    const attach = () => {
      catalog.setStartPosition(0, 2 * SEGMENT);
      segments.attach(3, 0, client);
      return catalog.startPosition(0);
    };
    assert.equal(attach(), START);
    for (const [damage, refusal] of [
      [() => disk.put('0-0.rec', START + 16, 34), /fragment is not valid .* at offset 65472/],
      [() => disk.erase('0-0.rec', 0, 65_536), /not found in first term/],
      [() => disk.put('0-0.rec', 65_504, 1), /fragment is not valid .* at offset 65504/],
      [() => disk.create('0-0.rec', SEGMENT + 128), /not found in first term/],
      [() => disk.cut('0-0.rec', 5), /fileLength=5 not equal/],
    ] as const) {
      damage();
      assert.throws(attach, refusal);
      assert.equal(catalog.startPosition(0), SEGMENT);
    }
    disk.files.remove('/archive/0-0.rec');
    assert.equal(attach(), SEGMENT);
    assert.deepEqual(
      disk.during(() => segments.attach(3, 0, client)),
      [],
    );
    finish(['sendOk', 3, 2], ['sendOk', 3, 1], ['sendOk', 3, 0]);
  });

  it('attaches a segment whose first frame lies far into a long term', () => {
    const { segments, client, disk, catalog } = newAdministration();
    catalog.addNewRecording({ ...newRecording(SEGMENT), termBufferLength: SEGMENT });
    disk.create('1-0.rec', SEGMENT);
    disk.put('1-0.rec', 100_000, 32, 1 << 16, 100_000, 0, 33, 7);
    segments.attach(3, 1, client);
    assert.equal(catalog.startPosition(1), 100_000);
  });

  it('migrates segments with their hashes, and signals once that the source has none left', () => {
    for (const [src, dst, level, left] of [
      [0, 1, 0, ['1-0.rec', '1-131072.rec', '1-131072.rec.sums']],
      [1, 0, 1, ['0-0.rec', '0-131072.rec', '0-131072.rec.sums', '1-0.rec.sums']],
    ] as const) {
      const { segments, client, disk, finish, catalog } = newAdministration(level);
      catalog.setStopPosition(0, SEGMENT);
      FILES.slice(2 - src).forEach((name) => void disk.files.remove(`/archive/${name}`));
      catalog.addNewRecording(disk.record([32], { recordingId: 1, startPosition: SEGMENT, recordHashes: true }));
      disk.create('1-0.rec.sums');
      assert.equal(disk.during(() => segments.migrate(3, src, dst, client), /sync/).length, level);
      finish(['sendOk', 3, 1], deleted(src));
      assert.deepEqual(
        [disk.segments, catalog.startPosition(dst), catalog.stopPosition(dst)],
        [left, START, SEGMENT + 64],
      );
    }
  });

  it('migrates only between parts of one stream that meet where segments of both begin', () => {
    const { segments, client, catalog, disk } = newAdministration();
    const add = (start: number, stopPosition: number, more = {}) =>
      catalog.addNewRecording({ ...newRecording(start), stopPosition, ...more });
    const [first, second] = [add(0, 65_536), add(65_536, SEGMENT)];
    const [whole, next] = [add(0, SEGMENT), add(SEGMENT, STOP)];
    [whole, next].forEach((id) => void disk.create(`${id}-0.rec`));
    for (const [src, dst, refusal] of [
      [first, second, /boundary of src/],
      [second, first, /boundary of dst/],
      [first, next, /not contiguous/],
      [whole, next, /preexisting dst/],
      [add(0, -1), next, /still active/],
      [add(0, SEGMENT, { mtuLength: 32 }), next, /srcMtuLength=32 dstMtuLength=1408/],
    ] as const) {
      assert.throws(() => segments.migrate(3, src, dst, client), refusal);
    }
  });

  it('changes nothing but the channels when it updates them, by which the recording is then found', () => {
    const { listings, client, catalog, finish } = newAdministration();
    const entry = new CatalogEntry();
    const descriptor = () => catalog.wrap(0, entry) && readRecordingDescriptor(entry.descriptor);
    catalog.recordingStopped(0, STOP, 2000);
    const before = descriptor();
    listings.updateChannel(3, 0, 'aeron:ipc?mtu=32|alias=new', client);
    assert.deepEqual(descriptor(), {
      ...before,
      originalChannel: 'aeron:ipc?mtu=32|alias=new',
      strippedChannel: 'aeron:ipc?alias=new',
    });
    listings.updateChannel(4, 1, 'aeron:ipc', client);
    listings.findLast(5, 0, -5, 33, 'new', client);
    throwsCode(() => listings.findLast(5, -1, -5, 33, 'new', client), 'UNKNOWN_RECORDING');
    finish(['sendOk', 3], ['sendRecordingUnknown', 4, 1], ['sendOk', 5, 0]);
  });

  it('lists 64 recordings in a duty cycle, and ends a listing that fails, is aborted, or has lost its recording', () => {
    const { listings, client, catalog, finish, runSessions, sessions, whole, calls } = newAdministration();
    Array.from({ length: 64 }, () => catalog.addNewRecording(newRecording()));
    Object.assign(client, { sendDescriptor: () => assert.fail('too long') });
    listings.listForUri(3, 0, 1, 99, '', client);
    assert.equal(runSessions(), 64);
    finish(['sendRecordingUnknown', 3, 65]);
    listings.list(3, 0, 1, client);
    runSessions();
    finish(['sendError', 3, 'too long']);
    listings.list(3, 0, 1, client);
    sessions[0]!.abort('closed');
    assert(sessions.pop()!.isDone);
    listings.listById(4, 0, client);
    whole.purge(3, 0, client);
    calls.take();
    assert.equal(runSessions(), 2);
    finish(['sendRecordingUnknown', 4, 0], deleted());
  });
});
