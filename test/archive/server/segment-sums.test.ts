import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, crc32c } from '../../../src/agrona/internal.ts';
import { eraseSegmentFrom } from '../../../src/archive/server/administration/segment-changes.ts';
import { Catalog, RecordingReader, type RecordingWriterOptions } from '../../../src/archive/server/mod.ts';
import { hashBlock } from '../../../src/archive/server/segments/block-hash.ts';
import { SegmentReader } from '../../../src/archive/server/segments/segment-reader.ts';
import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import type { FileSystem } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { dyingPlatform, Killed } from './dying-platform.ts';
import { newRecording, payloadOf, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';

const DIR = '/archive';
const FRAME_LENGTH = 1024;
const PAYLOAD_LENGTH = FRAME_LENGTH - 32;
const RECORDING = { ...newRecording(), recordingId: 0 };
/** This is not a multiple of the lengths that matter. */
const READ_LENGTH = 20_000;

/** A recording of some messages, all of the same length. Its directory has room for others. */
class Recorded {
  readonly host = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] });
  platform = this.host.process('archive').platform;
  stream = new Stream();

  constructor(messages: number, options: Partial<RecordingWriterOptions> = {}) {
    this.files.makeDirectories(DIR);
    const catalog = this.openCatalog();
    catalog.addNewRecording(newRecording());
    this.extend(messages, options);
    catalog.recordingStopped(0, this.stream.position, 2_000);
    catalog.close();
  }

  get files(): FileSystem {
    return this.platform.files;
  }

  extend(messages: number, options: Partial<RecordingWriterOptions> = {}): void {
    const writer = writerOf(this.platform, DIR, 0, {
      joinPosition: this.stream.position,
      recordHashes: true,
      ...options,
    });
    record(this.stream, writer, Array(messages).fill(PAYLOAD_LENGTH));
    writer.finish();
    writer.close();
  }

  /** Extends the recording, until the process is killed at its n-th change to a file. Returns whether it was. */
  extendUntilKilled(changes: number): boolean {
    try {
      const writer = writerOf(dyingPlatform(this.platform, changes), DIR, 0, {
        joinPosition: this.stream.position,
        fileSyncLevel: 1,
        recordHashes: true,
      });
      record(this.stream, writer, Array(8).fill(3 * FRAME_LENGTH));
      writer.finish();
      writer.close();
      return false;
    } catch (error) {
      if (error instanceof Killed) {
        return true;
      }
      throw error;
    }
  }

  /** Opens the catalog, as an archive does when it starts. */
  openCatalog(): Catalog {
    return Catalog.open({
      platform: this.platform,
      archiveDir: DIR,
      catalogFileSyncLevel: 1,
      recordHashes: true,
      errorHandler: (error) => assert.fail(String(error)),
    });
  }

  /** The names of the segment files, and of the files with their hashes. */
  get names(): string[] {
    return this.files.list(DIR).filter((name) => name.startsWith('0-'));
  }

  runTool(...words: string[]): string {
    let output = '';
    const print = (text: string) => void (output += text);
    runArchiveTool(this.platform, [DIR, ...words], { print, err: print, readLine: () => 'n' });
    return output;
  }

  /** Changes a byte of the data. */
  change(position: number, how: (byte: number) => number): void {
    const path = `${DIR}/0-${position - (position % SEGMENT_LENGTH)}.rec`;
    const bytes = this.files.readWhole(path).slice();
    bytes[position % SEGMENT_LENGTH] = how(bytes[position % SEGMENT_LENGTH]!);
    this.files.writeWhole(path, bytes);
  }

  /** Stops the machine, and starts it again. */
  restart(unsynced: 'kept' | 'lost' | 'torn'): void {
    this.host.crash({ unsynced });
    this.platform = this.host.process('archive').platform;
  }

  /** Reads frames as the tools do, which take the recording for active. Returns the position reached. */
  read(from = 0, length = -1): number {
    const { platform } = this;
    const reader = new RecordingReader(this.files, DIR, { ...RECORDING, stopPosition: -1 }, from, length, { platform });
    try {
      reader.poll(() => {}, Infinity);
      return reader.replayPosition;
    } finally {
      reader.close();
    }
  }

  /** Reads everything as a replay does. */
  replay(from = 0, end = this.stream.position): void {
    const reader = new SegmentReader(this.files, DIR, RECORDING, from);
    const buffer = AtomicBuffer.allocate(READ_LENGTH);
    while (reader.position < end && reader.open()) {
      reader.advance(reader.read(buffer, end - reader.position, end));
    }
    reader.close();
    assert.equal(reader.position, end);
  }
}

const DAMAGED = { code: 'DAMAGED_RECORDING', message: /\/0-\d+\.rec is not what was recorded/ };

describe('the hashes that an archive stores beside a segment file', () => {
  it('are those of earlier releases, whose recordings they verify', () => {
    const frames = AtomicBuffer.copyOf(Uint8Array.from({ length: 96 }, (_, i) => i * 7));
    assert.deepEqual([hashBlock(frames, 0, 96), hashBlock(frames, 32, 32)], [322_910_202, 2_122_470_174]);
  });

  it('reveal every flipped bit', () => {
    const recorded = new Recorded(200, { fileSyncLevel: 1 });
    recorded.replay();
    const inFrame = [0, 3, 4, 5, 6, 8, 17, 24, 32, 500, FRAME_LENGTH - 1];
    for (const [i, offset] of inFrame.entries()) {
      for (const frame of [0, 63, 64, 130, 199]) {
        const position = frame * FRAME_LENGTH + offset;
        const bit = 1 << ((i + frame) % 8);
        recorded.change(position, (byte) => byte ^ bit);
        assert.throws(() => recorded.replay(), DAMAGED, `position ${position}`);
        assert.throws(() => recorded.read(), DAMAGED, `position ${position}`);
        recorded.change(position, (byte) => byte ^ bit);
      }
    }
    recorded.replay();
  });

  it('continue when the recording is extended in the middle of a hashed part', () => {
    const recorded = new Recorded(10);
    recorded.extend(100);
    recorded.replay();
    recorded.replay(5 * FRAME_LENGTH);
    recorded.change(5 * FRAME_LENGTH + 40, (byte) => byte ^ 1);
    assert.throws(() => recorded.replay(50 * FRAME_LENGTH), DAMAGED);
  });

  it('are completed by the next writer when the last one was killed', () => {
    const recorded = new Recorded(10);
    const killed = writerOf(recorded.platform, DIR, 0, { joinPosition: recorded.stream.position, recordHashes: true });
    record(recorded.stream, killed, Array(90).fill(PAYLOAD_LENGTH));
    killed.finish();
    recorded.extend(1);
    recorded.replay();
    recorded.change(40 * FRAME_LENGTH + 40, (byte) => byte ^ 1);
    assert.throws(() => recorded.replay(), DAMAGED);
  });

  it('survive a power cut once they are flushed, also those of the segment before', () => {
    const recorded = new Recorded(1);
    recorded.files.syncDirectory('/');
    const options = { joinPosition: recorded.stream.position, recordHashes: true, fileSyncLevel: 1 };
    const writer = writerOf(recorded.platform, DIR, 0, options);
    record(recorded.stream, writer, Array(SEGMENT_LENGTH / FRAME_LENGTH + 10).fill(PAYLOAD_LENGTH));
    writer.finish();
    writer.flushSums();
    const sums = () =>
      recorded.names
        .filter((name) => name.endsWith('.sums'))
        .map((name) => [...recorded.files.readWhole(`${DIR}/${name}`)]);
    const before = sums();
    recorded.platform.park(1e9);
    recorded.host.crash({ unsynced: 'lost' });
    recorded.platform = recorded.host.process('again').platform;
    assert.equal(before.filter(({ length }) => length > 0).length, 2);
    assert.deepEqual(sums(), before);
  });

  it('are ignored for data that was truncated', () => {
    const recorded = new Recorded(100);
    const end = 70 * FRAME_LENGTH;
    recorded.files.writeWhole(`${DIR}/0-0.rec`, recorded.files.readWhole(`${DIR}/0-0.rec`).slice().fill(0, end));
    recorded.replay(0, end);
  });

  it('are not computed from damaged data when a recording is extended', () => {
    const recorded = new Recorded(70);
    recorded.change(65 * FRAME_LENGTH + 40, (byte) => byte ^ 1);
    assert.throws(() => recorded.extend(1), DAMAGED);
  });

  it('do not come back for replaced data after a power failure', () => {
    const recorded = new Recorded(100);
    recorded.files.syncDirectory('/');
    recorded.restart('kept');
    recorded.stream = new Stream(30 * FRAME_LENGTH);
    const writer = writerOf(recorded.platform, DIR, 0, {
      joinPosition: recorded.stream.position,
      fileSyncLevel: 1,
      recordHashes: true,
    });
    record(recorded.stream, writer, Array(300).fill(PAYLOAD_LENGTH / 4));
    writer.finish();
    recorded.restart('lost');
    recorded.replay();
  });

  it('match the recorded data wherever the process is killed, and when the power fails then', () => {
    const keptEnd = 110 * FRAME_LENGTH;
    for (const failure of ['process', 'power'] as const) {
      for (let changes = 0, isKilled = true; isKilled; changes++) {
        const recorded = new Recorded(120, { fileSyncLevel: 1 });
        recorded.restart('kept');
        // The recording was truncated, and is extended with other messages, into the next segment.
        recorded.openCatalog().extendRecording(0, 71, 1, -5);
        recorded.stream = new Stream(keptEnd);
        isKilled = recorded.extendUntilKilled(changes);
        if (failure === 'power') {
          recorded.restart('torn');
        }
        assert(recorded.read(0, recorded.names.includes('0-131072.rec') ? -1 : SEGMENT_LENGTH) >= keptEnd);
        const catalog = recorded.openCatalog();
        recorded.stream = new Stream(catalog.stopPosition(0));
        catalog.close();
        assert(recorded.stream.position >= keptEnd, `${failure} ${changes}`);
        assert(recorded.names.includes('0-0.rec.sums'), `${failure} ${changes}`);
        recorded.extend(10);
        recorded.replay();
      }
    }
  });

  const changesOfOthers = [
    ['has extended the recording', 64, 72],
    ['has moved its start', 104, 131_072],
    ['has moved its end', 112, 1024],
    ['has put checksums into its frames', 40, 12_345],
    ['has made another recording', 8, 2],
  ] as const;
  for (const [what, offset, value] of changesOfOthers) {
    it(`are ignored after another archive, or its tool, ${what}`, () => {
      const recorded = new Recorded(200);
      recorded.openCatalog().close();
      assert.deepEqual(recorded.names, ['0-0.rec', '0-0.rec.sums', '0-131072.rec', '0-131072.rec.sums']);
      const path = `${DIR}/archive.catalog`;
      const bytes = recorded.files.readWhole(path).slice();
      new DataView(bytes.buffer).setInt32(offset, value, true);
      recorded.files.writeWhole(path, bytes);
      recorded.change(40, (byte) => byte ^ 1);
      assert.match(recorded.runTool('verify', '-a'), /recordingId=0\) OK/);
      if (offset !== 104) {
        assert.equal(recorded.read(), recorded.stream.position);
      }
      recorded.openCatalog().close();
      assert.deepEqual(recorded.names, ['0-0.rec', '0-131072.rec']);
      recorded.replay();
      assert.equal(recorded.read(), recorded.stream.position);
    });
  }

  it('remain valid after the tools of this package have changed the recording', () => {
    const recorded = new Recorded(200);
    recorded.runTool('mark-invalid', '0');
    recorded.runTool('mark-valid', '0');
    recorded.runTool('verify', '-a');
    recorded.runTool('compact');
    recorded.openCatalog().close();
    assert.deepEqual(recorded.names, ['0-0.rec', '0-0.rec.sums', '0-131072.rec', '0-131072.rec.sums']);
  });

  it('are ignored after a tool has written checksums into the frames', () => {
    const recorded = new Recorded(100);
    recorded.runTool('checksum', 'CRC-32C', '-a');
    assert.match(recorded.runTool('verify', '-a'), /recordingId=0\) OK/);
    recorded.openCatalog().close();
    recorded.replay();
  });

  it('let archive-tool verify find changed data', () => {
    const recorded = new Recorded(100);
    assert.match(recorded.runTool('verify', '-a'), /recordingId=0\) OK/);
    recorded.change(90 * FRAME_LENGTH + 500, (byte) => byte ^ 1);
    assert.match(
      recorded.runTool('verify', '-a'),
      /ERR: failed to verify file: the data from offset 65536 to 102400 of .* is not what was recorded/,
    );
  });

  it('are not stored when each frame has a checksum', () => {
    const recorded = new Recorded(10, { checksum: crc32c() });
    assert.deepEqual(recorded.names, ['0-0.rec']);
  });

  it('are deleted with data that is recorded again', () => {
    const recorded = new Recorded(200);
    assert.deepEqual(recorded.names, ['0-0.rec', '0-0.rec.sums', '0-131072.rec', '0-131072.rec.sums']);
    writerOf(recorded.platform, DIR, 0, { joinPosition: FRAME_LENGTH, recordHashes: true }).close();
    assert.deepEqual(recorded.names, ['0-0.rec', '0-0.rec.sums']);
  });
});

describe('the hashes of a recording that changes while a tool reads it', () => {
  function active(fileSyncLevel: number) {
    const recorded = new Recorded(10);
    recorded.openCatalog().extendRecording(0, 71, 1, -5);
    const options = { joinPosition: recorded.stream.position, recordHashes: true, fileSyncLevel };
    return { recorded, writer: writerOf(recorded.platform, DIR, 0, options) };
  }

  for (const level of [0, 1]) {
    it(`match as it grows, and reveal a flipped bit up to its last message, at sync level ${level}`, () => {
      const { recorded, writer } = active(level);
      for (let i = 0; i < 10; i++) {
        record(recorded.stream, writer, Array(19).fill(PAYLOAD_LENGTH));
        assert.equal(recorded.read(), recorded.stream.position);
        writer.finish();
        writer.flushSums();
        assert.equal(recorded.read(), recorded.stream.position);
      }
      for (const frame of [0, 100, 130, 199]) {
        recorded.change(frame * FRAME_LENGTH + 40, (byte) => byte ^ 1);
        assert.throws(() => recorded.read(), DAMAGED, `frame ${frame}`);
        recorded.change(frame * FRAME_LENGTH + 40, (byte) => byte ^ 1);
      }
    });

    it(`are ignored while they are ahead of the data, at sync level ${level}`, () => {
      const { recorded, writer } = active(level);
      const { position, term } = recorded.stream;
      recorded.stream.add(payloadOf(PAYLOAD_LENGTH, 1));
      writer.sums!.add(term, position, FRAME_LENGTH, FRAME_LENGTH);
      writer.flushSums();
      assert.equal(recorded.read(), position);
    });
  }

  it('are ignored for what a truncation has removed', () => {
    const recorded = new Recorded(100);
    const end = 70 * FRAME_LENGTH;
    const catalog = recorded.openCatalog();
    catalog.setStopPosition(0, end);
    eraseSegmentFrom(recorded.files, DIR, catalog.recordingSummary(0), end, false);
    assert.equal(recorded.read(), end);
    catalog.extendRecording(0, 71, 1, -5);
    assert.equal(recorded.read(), end);
  });

  it('do not make a purge look like damage', () => {
    const recorded = new Recorded(100);
    recorded.openCatalog().setStartPosition(0, 70 * FRAME_LENGTH, 0);
    recorded.change(40, () => 0xff);
    assert.throws(() => recorded.read(10 * FRAME_LENGTH), { code: 'INVALID_POSITION', message: /erased by a purge/ });
    assert.equal(recorded.read(70 * FRAME_LENGTH), recorded.stream.position);
  });
});
