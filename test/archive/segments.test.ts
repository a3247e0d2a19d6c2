import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ArchiveErrorCode, RecordingSignal, SourceLocation } from '../../src/archive/client/mod.ts';
import { SegmentFiles } from '../../src/archive/server/mod.ts';
import {
  ArchiveWorld,
  IPC,
  messagesOf,
  REPLAY_STREAM_ID,
  type Recorded,
  refusedWith,
  STREAM_ID,
} from './archive-world.ts';

/** A segment has two terms of 64 KiB, with 62 messages of 1000 bytes in each. */
const LENGTH = 1000;
const TERM = 64 * 1024;
const SEGMENT = 2 * TERM;
const PER_SEGMENT = 124;
const FRAME = 1056;

describe('an archive that truncates, purges or migrates recordings', () => {
  const segmentsOf = (world: ArchiveWorld, recordingId: number) =>
    world.platform.files
      .list('/archive')
      .filter((name) => name.startsWith(`${recordingId}-`) && !name.endsWith('.sums'))
      .map((name) => name.slice(2))
      .toSorted((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));

  const awaitDeleted = (world: ArchiveWorld, recordingId: number, names: string[]) => {
    world.until(() => segmentsOf(world, recordingId).join() === names.join());
    const hashes = world.platform.files.list('/archive').filter((name) => /^\d.*\.sums$/.test(name));
    assert.deepEqual(
      hashes.filter((name) => !world.platform.files.exists(`/archive/${name.replace('.sums', '')}`)),
      [],
    );
    world.until(() => world.signalsOf(recordingId).at(-1) === RecordingSignal.DELETE);
  };

  /** Makes a new recording of the same stream, which begins where another one ends. */
  const recordFrom = (world: ArchiveWorld, before: Recorded, count: number) =>
    world.record(count, 0, LENGTH, world.continuing(before));

  it('truncates at a frame, and stops active replays', () => {
    const world = new ArchiveWorld({ recordHashes: true });
    const { client } = world;
    const { recordingId, position } = world.record(400, 0, LENGTH);
    assert.equal(segmentsOf(world, recordingId).length, 4);
    const subscription = world.addSubscription(IPC, REPLAY_STREAM_ID);
    client.startReplay(recordingId, IPC, REPLAY_STREAM_ID).block();
    world.until(() => subscription.isConnected);
    assert.throws(
      () => client.truncateRecording(recordingId, 33).block(),
      refusedWith(ArchiveErrorCode.INVALID_POSITION, /invalid position 33: start=0 stop=\d+ alignment=32/),
    );
    assert.throws(
      () => client.truncateRecording(recordingId, 64).block(),
      refusedWith(ArchiveErrorCode.GENERIC, /64 position not aligned to a data header/),
    );
    assert.throws(
      () => client.truncateRecording(recordingId, position + 32).block(),
      refusedWith(ArchiveErrorCode.INVALID_POSITION),
    );
    assert.equal(client.truncateRecording(recordingId, SEGMENT + 5 * FRAME).block(), 2);
    awaitDeleted(world, recordingId, ['0.rec', `${SEGMENT}.rec`]);
    world.until(() => !subscription.isConnected);
    subscription.close();
    const count = PER_SEGMENT + 5;
    assert.deepEqual(world.replay(recordingId, count), messagesOf(count, 0, LENGTH));
    world.close();
  });

  it('leaves nothing of a recording after the position at which it truncates it', () => {
    const world = new ArchiveWorld({ recordHashes: true });
    const { recordingId } = world.record(200, 0, LENGTH);
    const truncate = (position: number) => world.client.truncateRecording(recordingId, position).block();
    assert.equal(truncate(SEGMENT + 5 * FRAME), 0);
    const segment = world.platform.files.readWhole(`/archive/${recordingId}-${SEGMENT}.rec`);
    assert.equal(segment.length, SEGMENT);
    assert.ok(segment.subarray(5 * FRAME).every((byte) => byte === 0));
    assert.equal(truncate(SEGMENT), 1);
    awaitDeleted(world, recordingId, ['0.rec']);
    world.close();
  });

  it('changes nothing when it truncates a recording at its end, and still signals that it is done', () => {
    const world = new ArchiveWorld();
    const { recordingId, position } = world.record(200, 0, LENGTH);
    assert.equal(world.client.truncateRecording(recordingId, position).block(), 0);
    awaitDeleted(world, recordingId, ['0.rec', `${SEGMENT}.rec`]);
    assert.equal(world.client.getMaxRecordedPosition(recordingId).block(), position);
    assert.deepEqual(world.replay(recordingId, 200), messagesOf(200, 0, LENGTH));
    world.close();
  });

  it('neither truncates a recording before its start, nor purges segments beyond its end or within one', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const { recordingId, position } = world.record(400, 0, LENGTH);
    client.detachSegments(recordingId, SEGMENT).block();
    assert.throws(
      () => client.truncateRecording(recordingId, FRAME).block(),
      refusedWith(ArchiveErrorCode.INVALID_POSITION, /start=131072/),
    );
    for (const [start, reason] of [
      [SEGMENT, /lowerBound=262144/],
      [2 * SEGMENT + FRAME, /invalid segment start/],
      [4 * SEGMENT, /upperBound=393216/],
    ] as const) {
      assert.throws(
        () => client.purgeSegments(recordingId, start).block(),
        refusedWith(ArchiveErrorCode.GENERIC, reason),
      );
    }
    assert.equal(client.getStartPosition(recordingId).block(), SEGMENT);
    assert.equal(client.getStopPosition(recordingId).block(), position);
    assert.equal(segmentsOf(world, recordingId).length, 4);
    world.close();
  });

  it('refuses each request about an unknown recording', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const { recordingId } = world.record(1);
    for (const request of [
      () => client.getRecordingPosition(7),
      () => client.getMaxRecordedPosition(7),
      () => client.truncateRecording(7, 0),
      () => client.detachSegments(7, SEGMENT),
      () => client.deleteDetachedSegments(7),
      () => client.purgeSegments(7, SEGMENT),
      () => client.attachSegments(7),
      () => client.migrateSegments(7, recordingId),
      () => client.migrateSegments(recordingId, 7),
    ]) {
      assert.throws(() => request().block(), refusedWith(ArchiveErrorCode.UNKNOWN_RECORDING, /7/), String(request));
    }
    world.close();
  });

  it('attaches segments back to a start within a term, and refuses one of another stream', () => {
    const world = new ArchiveWorld();
    const { client, platform } = world;
    const other = world.record(3, 0, LENGTH);
    const { recordingId } = recordFrom(world, other, 400);
    client.detachSegments(recordingId, 3 * SEGMENT).block();
    assert.equal(client.attachSegments(recordingId).block(), 3);
    assert.equal(client.getStartPosition(recordingId).block(), 3 * FRAME);
    assert.deepEqual(world.replay(recordingId, 400), messagesOf(400, 0, LENGTH));

    client.detachSegments(recordingId, 2 * SEGMENT).block();
    const foreign = world.record(3, 0, LENGTH).recordingId;
    platform.files.rename(`/archive/${foreign}-0.rec`, `/archive/${recordingId}-0.rec`);
    assert.throws(
      () => client.attachSegments(recordingId).block(),
      refusedWith(ArchiveErrorCode.GENERIC, /fragment is not valid in segment .*-0.rec/),
    );
    assert.equal(client.getStartPosition(recordingId).block(), SEGMENT, 'the valid segment is attached');
    world.close();
  });

  it('migrates segments only within one stream, and only at the boundary of a segment', () => {
    const world = new ArchiveWorld();
    const first = world.record(3, 0, LENGTH);
    const refuses = (source: number, reason: RegExp) =>
      assert.throws(
        () => world.client.migrateSegments(source, first.recordingId).block(),
        refusedWith(ArchiveErrorCode.GENERIC, reason),
      );
    refuses(world.record(3).recordingId, /srcInitialTermId=-?\d+ dstInitialTermId=/);
    refuses(recordFrom(world, first, 3).recordingId, /not on segment boundary of src/);
    const aligned = recordFrom(world, { ...first, position: SEGMENT }, 3);
    refuses(aligned.recordingId, /not contiguous/);
    assert.deepEqual(world.replay(first.recordingId, 3), messagesOf(3, 0, LENGTH));
    world.close();
  });

  it('purges a recording that is neither active nor being replayed', () => {
    const world = new ArchiveWorld({ recordHashes: true });
    const { client } = world;
    const { recordingId } = world.record(200, 0, LENGTH);
    world.addSubscription(IPC, REPLAY_STREAM_ID);
    const replaySessionId = client.startReplay(recordingId, IPC, REPLAY_STREAM_ID).block();
    assert.throws(
      () => client.purgeRecording(recordingId).block(),
      refusedWith(ArchiveErrorCode.ACTIVE_RECORDING, /cannot purge recording with active replay/),
    );
    client.stopReplay(replaySessionId).block();
    world.until(() => {
      try {
        return client.purgeRecording(recordingId).block() === 2;
      } catch {
        return false;
      }
    });
    awaitDeleted(world, recordingId, []);
    assert.throws(() => client.getStartPosition(recordingId).block(), refusedWith(ArchiveErrorCode.UNKNOWN_RECORDING));
    world.close();
  });

  it('does not rename a segment file again that was already renamed for deletion', () => {
    const { files } = new ArchiveWorld({ recordHashes: true }).platform;
    files.writeWhole('/archive/7-0.rec.del', new Uint8Array(1));
    assert.equal(SegmentFiles.renameForDeletion(files, '/archive', '7-0.rec.del'), undefined);
    assert.equal(files.exists('/archive/7-0.rec.del'), true);
  });

  it('detaches segments, attaches them again, and deletes them', () => {
    const world = new ArchiveWorld({ recordHashes: true });
    const { client } = world;
    const { recordingId } = world.record(400, 0, LENGTH);
    const detach = (position: number) => () => client.detachSegments(recordingId, position).block();
    assert.throws(detach(TERM), refusedWith(ArchiveErrorCode.GENERIC, /invalid segment start: newStartPosition=65536/));
    assert.throws(detach(0), refusedWith(ArchiveErrorCode.GENERIC, /newStartPosition=0 lowerBound=131072/));
    assert.throws(detach(5 * SEGMENT), refusedWith(ArchiveErrorCode.GENERIC, /in use, newStartPosition=655360/));
    detach(2 * SEGMENT)();
    assert.equal(client.getStartPosition(recordingId).block(), 2 * SEGMENT);
    assert.equal(client.attachSegments(recordingId).block(), 2);
    assert.equal(client.getStartPosition(recordingId).block(), 0);
    detach(SEGMENT)();
    assert.equal(client.deleteDetachedSegments(recordingId).block(), 1);
    awaitDeleted(
      world,
      recordingId,
      [1, 2, 3].map((i) => `${i * SEGMENT}.rec`),
    );
    assert.equal(client.purgeSegments(recordingId, 3 * SEGMENT).block(), 2);
    awaitDeleted(world, recordingId, [`${3 * SEGMENT}.rec`]);
    const rest = 400 - 3 * PER_SEGMENT;
    assert.deepEqual(world.replay(recordingId, rest), messagesOf(rest, 3 * PER_SEGMENT, LENGTH));
    world.close();
  });

  it('attaches a segment that a killed archive has left with a note after its data', () => {
    const world = new ArchiveWorld();
    const { client, platform } = world;
    const { recordingId } = world.record(200, 0, LENGTH);
    client.detachSegments(recordingId, SEGMENT).block();
    const path = `/archive/${recordingId}-0.rec`;
    const content = platform.files.readWhole(path);
    const withNote = new Uint8Array(SEGMENT + 128);
    withNote.set(content);
    platform.files.writeWhole(path, withNote);
    assert.equal(client.attachSegments(recordingId).block(), 1);
    assert.deepEqual(world.replay(recordingId, 200), messagesOf(200, 0, LENGTH));
    world.close();
  });

  it('completes a migration of segments during which it was killed', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const { recordingId: first, ...recorded } = world.record(400, 0, LENGTH);
    client.truncateRecording(first, 2 * SEGMENT).block();
    client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication(
      world.continuing({ ...recorded, recordingId: first, position: 2 * SEGMENT }),
    );
    world.publish(publication, 10, 2 * PER_SEGMENT, LENGTH);
    const second = world.recordingOf(publication.sessionId);
    world.awaitRecorded(second, publication.position);
    client.stopRecording(IPC, STREAM_ID).block();
    world.awaitStopped(second, publication.position);
    // The first of two files was moved.
    world.platform.files.rename(`/archive/${first}-0.rec`, `/archive/${second}-0.rec`);
    assert.equal(client.migrateSegments(first, second).block(), 2);
    const count = 2 * PER_SEGMENT + 10;
    assert.deepEqual(world.replay(second, count), messagesOf(count, 0, LENGTH));
    publication.close();
    world.close();
  });

  it('appends a recording to the one that it continues', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const { recordingId: first, ...recorded } = world.record(400, 0, LENGTH);
    client.truncateRecording(first, SEGMENT).block();
    client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication(world.continuing({ ...recorded, recordingId: first, position: SEGMENT }));
    world.publish(publication, 200, PER_SEGMENT, LENGTH);
    const second = world.recordingOf(publication.sessionId);
    world.awaitRecorded(second, publication.position);
    client.stopRecording(IPC, STREAM_ID).block();
    world.awaitStopped(second, publication.position);
    assert.equal(client.migrateSegments(second, first).block(), 2);
    assert.deepEqual(segmentsOf(world, second), []);
    assert.equal(client.getStopPosition(first).block(), publication.position);
    assert.equal(client.getStopPosition(second).block(), client.getStartPosition(second).block());
    world.until(() => world.signalsOf(second).at(-1) === RecordingSignal.DELETE);
    assert.equal(world.signalsOf(second).filter((signal) => signal === RecordingSignal.DELETE).length, 1);
    const count = PER_SEGMENT + 200;
    assert.deepEqual(world.replay(first, count), messagesOf(count, 0, LENGTH));
    world.close();
  });

  it('lists recordings by range, stream and channel, one listing at a time', () => {
    const world = new ArchiveWorld({ recordHashes: true });
    const { client } = world;
    const ids = [0, 1, 2].map(() => world.record(1).recordingId);
    const list = (from: number, count: number) => {
      const found: number[] = [];
      const listed = client.listRecordings(from, count, ({ recordingId }) => found.push(recordingId)).block();
      assert.equal(listed, found.length);
      return found;
    };
    assert.deepEqual(list(0, 10), ids);
    assert.deepEqual(list(1, 1), [1]);
    assert.deepEqual(list(3, 1), []);
    client.purgeRecording(1).block();
    assert.deepEqual(list(0, 10), [0, 2]);
    assert.deepEqual(list(1, 1), [2]);
    assert.equal(client.listRecordingsForUri(0, 10, 'ipc', 99, () => {}).block(), 0);
    assert.equal(client.listRecording(1, () => {}).block(), 0);
    client.updateChannel(2, 'aeron:ipc?alias=renamed|term-length=64k').block();
    const channels: string[] = [];
    client
      .listRecording(2, ({ strippedChannel, originalChannel }) => channels.push(strippedChannel, originalChannel))
      .block();
    assert.deepEqual(channels, ['aeron:ipc?alias=renamed', 'aeron:ipc?alias=renamed|term-length=64k']);
    world.close();
  });
});
