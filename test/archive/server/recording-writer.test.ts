import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import { Catalog, crc32c, RecordingReader, SegmentFiles } from '../../../src/archive/server/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { newRecording, payloadOf, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';

const DIR = '/archive';

const archive = (seed = 1, fileSyncLevel = 1) => {
  const world = new SimulatedWorld({ seed });
  const host = world.host('a', { addresses: ['10.0.0.1'] });
  let { platform } = host.process('archive');
  platform.files.makeDirectories(DIR);
  platform.files.syncDirectory('/');
  const errors: unknown[] = [];
  const open = () =>
    Catalog.open({
      platform,
      archiveDir: DIR,
      catalogFileSyncLevel: fileSyncLevel,
      errorHandler: (error) => errors.push(error),
    });
  return {
    world,
    host,
    errors,
    open,
    get platform() {
      return platform;
    },
    restart: () => {
      platform = host.process('archive').platform;
    },
    writer: (recordingId: number, options = {}) => writerOf(platform, DIR, recordingId, { fileSyncLevel, ...options }),
  };
};

const readAll = (reader: RecordingReader): Uint8Array[] => {
  const payloads: Uint8Array[] = [];
  while (!reader.isDone) {
    reader.poll((buffer, offset, length, frameType) => {
      if (frameType === 1) {
        payloads.push(buffer.copyBytes(offset, length));
      }
    }, 10);
  }
  return payloads;
};

describe('RecordingWriter', () => {
  it('writes data that the reader returns unchanged, across terms and segments', () => {
    const it = archive();
    const catalog = it.open();
    const id = catalog.addNewRecording(newRecording());
    const stream = new Stream();
    const writer = it.writer(id);
    const lengths = Array.from({ length: 300 }, (_, i) => 100 + ((i * 37) % 1276));
    record(stream, writer, lengths);
    assert.equal(writer.position, stream.position);
    writer.close();
    catalog.recordingStopped(id, stream.position, 2_000);
    const payloads = readAll(new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(id)));
    assert.deepEqual(
      payloads.map((payload) => payload.length),
      lengths,
    );
    const segments = SegmentFiles.listSegments(it.platform.files, DIR, id);
    assert.deepEqual(
      segments,
      [0, SEGMENT_LENGTH].filter((position) => position <= stream.position),
    );
    for (const position of segments) {
      assert.equal(it.platform.files.stat(SegmentFiles.segmentFilePath(DIR, id, position))?.length, SEGMENT_LENGTH);
    }
  });

  it('writes a checksum into the session id field of each frame', () => {
    const it = archive();
    const stream = new Stream();
    const writer = it.writer(0, { checksum: crc32c() });
    const payload = payloadOf(100, 1);
    stream.add(payload);
    stream.writeTo(writer);
    const bytes = it.platform.files.readWhole(`${DIR}/0-0.rec`);
    const buffer = AtomicBuffer.copyOf(bytes.slice(0, 256));
    assert.equal(buffer.getInt32(12), crc32c().compute(buffer, 32, 128));
    assert.equal(stream.term.getInt32(12), -5);
  });

  it('loses no acknowledged data when the power fails', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const it = archive(seed);
      const catalog = it.open();
      const id = catalog.addNewRecording(newRecording());
      const stream = new Stream();
      const writer = it.writer(id);
      record(
        stream,
        writer,
        Array.from({ length: 40 + seed * 3 }, (_, i) => 1 + ((i * 331) % 1376)),
        seed % 3 === 0,
      );
      const acknowledged = writer.position;
      it.host.crash({ unsynced: 'torn' });
      it.restart();
      const again = it.open();
      assert.equal(again.stopPosition(id), acknowledged, `seed ${seed}`);
    }
  });

  it('reports a full file system, keeps the written data, and continues when there is space', () => {
    const it = archive();
    const catalog = it.open();
    const id = catalog.addNewRecording(newRecording());
    const stream = new Stream();
    const writer = it.writer(id);
    record(stream, writer, [1000, 1000, 1000]);
    const end = stream.position;
    it.host.disk(DIR).setCapacity(0);
    assert.throws(
      () => record(stream, writer, [8000, 8000]),
      (error) => AeronError.is(error) && error.code === 'STORAGE_SPACE',
    );
    assert.equal(writer.position, end);
    catalog.recordingStopped(id, writer.position, 3_000);
    it.host.disk(DIR).setCapacity(1e9);
    catalog.extendRecording(id, 1, 2, 3);
    const more = new Stream(end);
    const extended = it.writer(id, { joinPosition: end });
    record(more, extended, [500]);
    extended.close();
    catalog.recordingStopped(id, more.position, 4_000);
    const payloads = readAll(new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(id)));
    assert.deepEqual(
      payloads.map((payload) => payload.length),
      [1000, 1000, 1000, 500],
    );
  });

  it('writes frames of the longest MTU, which the reader returns whole when they begin before its limit', () => {
    const it = archive();
    const catalog = it.open();
    const id = catalog.addNewRecording(newRecording());
    record(new Stream(), it.writer(id), [65_472, 100]);
    const payloads = readAll(new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(id), 0, 1));
    assert.deepEqual(
      payloads.map((payload) => payload.length),
      [65_472],
    );
  });

  const SYNC_NS = 1_000_000;

  /** A recording of ten messages that are on the device, with a disk on which a sync takes `SYNC_NS` from now on. */
  const slow = () => {
    const it = archive();
    const catalog = it.open();
    const id = catalog.addNewRecording(newRecording());
    const stream = new Stream();
    const writer = it.writer(id);
    record(
      stream,
      writer,
      Array.from({ length: 10 }, () => 992),
    );
    const disk = it.host.disk(DIR);
    disk.set({ syncLatencyNs: SYNC_NS });
    return { it, id, catalog, stream, writer, disk, from: writer.position };
  };

  it('continues during a sync, and covers all blocks written meanwhile by the next one', () => {
    const { it, stream, writer, from } = slow();
    record(stream, writer, [992]);
    record(stream, writer, [992, 992, 992]);
    assert.equal(it.world.now, 0);
    assert.equal(writer.position, from);
    it.platform.park(SYNC_NS);
    assert.equal(writer.poll(), false);
    assert.equal(writer.position, from + 1024);
    it.platform.park(SYNC_NS);
    assert.equal(writer.poll(), true);
    assert.equal(writer.position, from + 4096);
    assert.equal(it.world.now, 2 * SYNC_NS);
  });

  it('ends the recording at the last successful sync when a sync fails', () => {
    const { it, id, catalog, stream, writer, disk, from } = slow();
    record(stream, writer, [992]);
    it.platform.park(SYNC_NS);
    record(stream, writer, [992]);
    disk.set({ syncError: 1 });
    it.platform.park(SYNC_NS);
    assert.throws(
      () => writer.poll(),
      (error) => AeronError.is(error) && error.message.includes(`was stopped at position ${from + 1024}: `),
    );
    assert.equal(writer.position, from + 1024);
    assert.equal(writer.poll(), true);
    disk.set({ syncError: 0 });
    catalog.recordingStopped(id, writer.position, 2_000);
    const payloads = readAll(new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(id)));
    assert.equal(payloads.length, 11);
  });

  it('takes no data after a full segment until the old and the new file are synced', () => {
    const { it, stream, writer } = slow();
    const left = (SEGMENT_LENGTH - stream.position) / 1024;
    record(
      stream,
      writer,
      Array.from({ length: left }, () => 992),
    );
    assert.equal(stream.position, SEGMENT_LENGTH);
    const next = `${DIR}/0-${SEGMENT_LENGTH}.rec`;
    while (writer.position < SEGMENT_LENGTH) {
      assert.equal(it.platform.files.exists(next), false);
      assert.equal(writer.isReady, false);
      it.platform.park(SYNC_NS);
      writer.poll();
    }
    assert.equal(it.platform.files.exists(next), true);
    assert.equal(writer.isReady, false);
    writer.finish();
    assert.equal(writer.isReady, true);
    assert.equal(it.platform.files.stat(`${DIR}/0-0.rec`)?.length, SEGMENT_LENGTH);
  });

  it('has synced everything when it has finished', () => {
    const { it, stream, writer } = slow();
    record(stream, writer, [992, 992]);
    writer.finish();
    assert.equal(writer.position, stream.position);
    it.host.crash({ unsynced: 'lost' });
    it.restart();
    assert.equal(it.open().stopPosition(0), stream.position);
  });
});
