import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AeronError } from '../../../src/agrona/mod.ts';
import { Catalog, type Checksum, crc32c, RecordingReader, SegmentFiles } from '../../../src/archive/server/mod.ts';
import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { type SimulatedHost, SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { dyingPlatform, Killed } from './dying-platform.ts';
import { newRecording, payloadOf, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';

const DIR = '/archive';

function place(seed = 1) {
  const world = new SimulatedWorld({ seed });
  const host = world.host('a', { addresses: ['10.0.0.1'] });
  const { platform } = host.process('archive');
  platform.files.makeDirectories(DIR);
  platform.files.syncDirectory('/');
  const files = platform.files;
  return { host, platform, files };
}

interface Opened {
  readonly catalog: Catalog;
  readonly codes: string[];
}

function openIn(platform: Platform, checksum?: Checksum): Opened {
  const codes: string[] = [];
  const catalog = Catalog.open({
    platform,
    archiveDir: DIR,
    catalogFileSyncLevel: 1,
    checksum,
    errorHandler: (error) => codes.push(AeronError.is(error) ? error.code : String(error)),
  });
  return { catalog, codes };
}

/** The payloads up to the end of the recording. */
function readAll(platform: Platform, catalog: Catalog, recordingId: number): Uint8Array[] {
  const payloads: Uint8Array[] = [];
  const reader = new RecordingReader(platform.files, DIR, catalog.recordingSummary(recordingId));
  while (!reader.isDone) {
    reader.poll((buffer, offset, length, type) => {
      if (type === 1) {
        payloads.push(buffer.copyBytes(offset, length));
      }
    }, 50);
  }
  assert.equal(reader.replayPosition, catalog.stopPosition(recordingId));
  return payloads;
}

/** Overwrites bytes of a file. */
function overwrite(platform: Platform, name: string, position: number, bytes: Uint8Array): void {
  const file = platform.files.open(`${DIR}/${name}`, 'r+');
  file.write(bytes, 0, bytes.length, position);
  file.close();
}

function flipBit(platform: Platform, name: string, position: number): void {
  const file = platform.files.open(`${DIR}/${name}`, 'r+');
  const byte = new Uint8Array(1);
  file.read(byte, 0, 1, position);
  byte[0]! ^= 4;
  file.write(byte, 0, 1, position);
  file.close();
}

/** Whether the first segment has only zeros from an offset to its end. */
function isZeroAfter(platform: Platform, offset: number): boolean {
  const content = platform.files.readWhole(`${DIR}/0-0.rec`);
  return content.length === SEGMENT_LENGTH && content.subarray(offset).every((byte) => byte === 0);
}

/** A recording that was never stopped: its archive was killed. With `isForeign`, it was upstream's archive. */
function abandoned(
  lengths: readonly number[],
  options: { level?: number; checksum?: Checksum; isForeign?: boolean } = {},
) {
  const it = place();
  const { catalog } = openIn(it.platform, options.checksum);
  const recordingId = catalog.addNewRecording(newRecording());
  const stream = new Stream();
  const writer = writerOf(it.platform, DIR, recordingId, {
    fileSyncLevel: options.level ?? 0,
    checksum: options.checksum,
  });
  record(stream, writer, lengths);
  if (options.isForeign === true) {
    writer.close();
  }
  return { ...it, recordingId, end: stream.position };
}

/** The platform after the machine has stopped, when everything written had just reached its disk. */
function afterPowerFailure(host: SimulatedHost): Platform {
  host.crash({ unsynced: 'kept' });
  return host.process('again').platform;
}

const frame = fc.record({ length: fc.nat(9000), isZeros: fc.boolean() });

const messages = (...lengths: number[]) => lengths.map((length) => ({ length, isZeros: false }));
const zeros = (length: number) => ({ length, isZeros: true });

/**
 * The archive was killed after writing the note of a block and before writing the block, so the previous note is the
 * valid one.
 */
const DIED_AFTER_NOTE: [
  { length: number; isZeros: boolean }[][],
  number,
  number,
  0,
  boolean,
  'process',
  { latencyNs: number; pauseNs: number },
] = [
  [
    [...messages(1089), zeros(7105), ...messages(7041, 6081, 5729)],
    [...messages(5249, 2497, 6881), zeros(7137)],
    [zeros(8833)],
    [...messages(7233), zeros(865)],
    [zeros(8097), ...messages(0)],
  ],
  18,
  1,
  0,
  false,
  'process',
  { latencyNs: 0, pauseNs: 0 },
];

describe('the recovery of recordings after an archive was killed', () => {
  it('ends a recording at its last complete frame, with all acknowledged data, wherever the archive is killed', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.array(frame, { minLength: 1, maxLength: 6 }), { minLength: 1, maxLength: 20 }),
        fc.nat(120),
        fc.integer({ min: 1, max: 1000 }),
        fc.constantFrom(0, 1, 2),
        fc.boolean(),
        fc.constantFrom('process' as const, 'power' as const),
        fc.record({
          latencyNs: fc.constantFrom<number>(0, 50_000, 2_000_000),
          pauseNs: fc.constantFrom<number>(0, 20_000, 1_000_000),
        }),
        (blocks, changes, seed, level, hasChecksum, failure, { latencyNs, pauseNs }) => {
          fc.pre(level > 0 || failure === 'process');
          const it = place(seed);
          const checksum = hasChecksum ? crc32c() : undefined;
          const { catalog } = openIn(it.platform, checksum);
          const recordingId = catalog.addNewRecording(newRecording());
          const sent: Uint8Array[] = [];
          let acknowledged = 0;
          const stream = new Stream();
          it.host.disk(DIR).set({ syncLatencyNs: latencyNs });
          try {
            const platform = dyingPlatform(it.platform, changes);
            const writer = writerOf(platform, DIR, recordingId, { fileSyncLevel: level, checksum });
            const flush = (): void => {
              stream.writeTo(writer);
              if (pauseNs > 0) {
                platform.park(pauseNs);
              }
              writer.poll();
              acknowledged = writer.position;
            };
            for (const block of blocks) {
              for (const { length, isZeros } of block) {
                const payload = payloadOf(length, sent.length, isZeros);
                if (!stream.add(payload)) {
                  flush();
                  stream.pad();
                  flush();
                  stream.add(payload);
                }
                sent.push(payload);
                if (stream.isTermFull) {
                  flush();
                }
              }
              flush();
            }
          } catch (error) {
            if (!(error instanceof Killed)) {
              throw error;
            }
          }
          let { platform } = it;
          if (failure === 'power') {
            it.host.crash({ unsynced: 'torn' });
            ({ platform } = it.host.process('again'));
          }
          const again = openIn(platform, checksum).catalog;
          assert.equal(again.refusalOf(recordingId), undefined);
          assert.ok(again.stopPosition(recordingId) >= acknowledged);
          assert.ok(again.stopPosition(recordingId) <= stream.position);
          const payloads = readAll(platform, again, recordingId);
          assert.deepEqual(payloads, sent.slice(0, payloads.length));
          // Data recorded from here on does not mix with what was cut off.
          const from = again.stopPosition(recordingId);
          again.extendRecording(recordingId, 1, 2, 3);
          const more = new Stream(from);
          const writer = writerOf(platform, DIR, recordingId, { fileSyncLevel: level, checksum, joinPosition: from });
          record(more, writer, [100]);
          writer.finish();
          const last = openIn(platform, checksum).catalog;
          assert.equal(last.stopPosition(recordingId), more.position);
        },
      ),
      { numRuns: 150, examples: [DIED_AFTER_NOTE] },
    );
  });

  it('keeps a file that the killed archive had just created, also when the power fails after that', () => {
    const { host, platform, recordingId } = abandoned([100]);
    openIn(platform);
    host.crash({ unsynced: 'lost' });
    const { files } = host.process('again').platform;
    assert(files.exists(SegmentFiles.segmentFilePath(DIR, recordingId, 0)));
  });

  it('restores the last group of blocks completely or not at all, whichever of its pages reached the disk', () => {
    const damages: readonly [string, number, (platform: Platform) => void][] = [
      ['has everything', 6, () => undefined],
      ['lacks the first block', 4, (platform) => overwrite(platform, '0-0.rec', 4 * 1024, new Uint8Array(1024))],
      ['lacks the last block', 4, (platform) => overwrite(platform, '0-0.rec', 5 * 1024, new Uint8Array(1024))],
      ['lacks the note', 4, (platform) => overwrite(platform, '0-0.rec', SEGMENT_LENGTH, new Uint8Array(20))],
    ];
    for (const [state, messages, damage] of damages) {
      const it = place();
      const recordingId = openIn(it.platform).catalog.addNewRecording(newRecording());
      const stream = new Stream();
      const writer = writerOf(it.platform, DIR, recordingId, { fileSyncLevel: 1 });
      record(stream, writer, [992, 992, 992]);
      it.host.disk(DIR).set({ syncLatencyNs: 1_000_000 });
      record(stream, writer, [992, 992, 992]);
      it.platform.park(1_000_000);
      writer.poll();
      assert.equal(writer.position, 4 * 1024);
      // The power fails during the sync of two messages, after another one was written.
      record(stream, writer, [992]);
      const platform = afterPowerFailure(it.host);
      damage(platform);
      const { catalog, codes } = openIn(platform);
      assert.equal(catalog.stopPosition(recordingId), messages * 1024, `the disk ${state}`);
      assert.deepEqual(codes, []);
    }
  });

  it('keeps a last message that contains only zeros when the archive was killed just before the next one', () => {
    const { platform } = place();
    const { catalog } = openIn(platform);
    const recordingId = catalog.addNewRecording(newRecording());
    const stream = new Stream();
    stream.add(payloadOf(6000, 0, true));
    stream.writeTo(writerOf(platform, DIR, recordingId, { fileSyncLevel: 0 }));
    for (let life = 0; life < 3; life++) {
      const { catalog: again, codes } = openIn(platform);
      assert.equal(again.stopPosition(recordingId), stream.position);
      assert.deepEqual(codes, []);
      again.extendRecording(recordingId, 1, 2, 3);
      writerOf(platform, DIR, recordingId, { fileSyncLevel: 0, joinPosition: stream.position });
    }
  });

  it('keeps a last message that contains only zeros when the machine has stopped after it was synced', () => {
    const { host, platform } = place();
    const recordingId = openIn(platform).catalog.addNewRecording(newRecording());
    const stream = new Stream();
    stream.add(payloadOf(6000, 0, true));
    stream.writeTo(writerOf(platform, DIR, recordingId, { fileSyncLevel: 0 }));
    const { catalog, codes } = openIn(afterPowerFailure(host));
    assert.equal(catalog.stopPosition(recordingId), stream.position);
    assert.deepEqual(codes, []);
  });

  for (const fileSyncLevel of [0, 1]) {
    for (const failed of ['the next message', 'the stop position', 'both']) {
      it(`keeps a last message of zeros when the disk has refused ${failed} (fileSyncLevel ${fileSyncLevel})`, () => {
        const { host, platform, files } = place();
        const recordingId = openIn(platform).catalog.addNewRecording(newRecording());
        const stream = new Stream();
        const writer = writerOf(platform, DIR, recordingId, { fileSyncLevel });
        record(stream, writer, [6000], true);
        host.disk(DIR).set({ writeError: 1 });
        if (failed !== 'the stop position') {
          assert.throws(() => record(stream, writer, [6000], true), /failed to write/);
        }
        if (failed !== 'the next message') {
          writer.abandon();
        }
        host.disk(DIR).set({ writeError: 0 });
        const { catalog, codes } = openIn(platform);
        assert.deepEqual(codes, []);
        assert.deepEqual(readAll(platform, catalog, recordingId), [new Uint8Array(6000)]);
        assert.equal(files.stat(`${DIR}/0-0.rec`)!.length, SEGMENT_LENGTH);
      });
    }
  }

  it('can be repeated when the archive is killed, or the power fails, during it', () => {
    for (const [level, failure] of [
      [0, 'process'],
      [1, 'process'],
      [1, 'power'],
    ] as const) {
      let isKilled = true;
      for (let changes = 0; isKilled; changes++) {
        const it = place();
        const recordingId = openIn(it.platform).catalog.addNewRecording(newRecording());
        const stream = new Stream();
        // Only the note tells that this message was not torn.
        record(stream, writerOf(it.platform, DIR, recordingId, { fileSyncLevel: level }), [6000], true);
        try {
          isKilled = openIn(dyingPlatform(it.platform, changes)).codes.length > 0;
        } catch (error) {
          assert.ok(error instanceof Killed, String(error));
        }
        const { catalog } = openIn(failure === 'power' ? afterPowerFailure(it.host) : it.platform);
        assert.equal(catalog.refusalOf(recordingId), undefined, `level ${level}, ${changes} changes, ${failure}`);
        assert.equal(catalog.stopPosition(recordingId), stream.position);
      }
    }
  });

  it('reports that the last blocks are missing although the machine has not stopped', () => {
    const it = abandoned([1000, 1000, 6000], { level: 1 });
    overwrite(it.platform, '0-0.rec', 4096, new Uint8Array(it.end - 4096));
    const { catalog, codes } = openIn(it.platform);
    assert.equal(catalog.stopPosition(0), 2 * 1056);
    assert.deepEqual(codes, ['TORN_RECORDING']);
  });

  it('cuts off a last frame whose second page is missing, in a recording of this archive', () => {
    for (const level of [0, 1]) {
      const it = abandoned([1000, 1000, 1000, 3000], { level });
      const { recordingId, end } = it;
      overwrite(it.platform, '0-0.rec', 4096, new Uint8Array(end - 4096));
      const platform = afterPowerFailure(it.host);
      const { catalog, codes } = openIn(platform);
      assert.equal(catalog.stopPosition(recordingId), 3 * 1056, `level ${level}`);
      // With a sync level, the frame was not acknowledged, so that nobody misses it.
      assert.deepEqual(codes, level === 0 ? ['TORN_RECORDING'] : []);
      assert.equal(platform.files.stat(`${DIR}/0-0.rec`)?.length, SEGMENT_LENGTH);
    }
  });

  it('refuses a recording of upstream whose last frame may lack a page, and keeps all others', () => {
    const it = abandoned([1000, 1000, 1000, 3000], { isForeign: true });
    overwrite(it.platform, '0-0.rec', 4096, new Uint8Array(it.end - 4096));
    const { catalog, codes } = openIn(it.platform);
    assert.deepEqual(codes, ['DAMAGED_RECORDING']);
    assert.equal(catalog.hasRecording(it.recordingId), false);
    assert.match(catalog.refusalOf(it.recordingId)!, /verify 0' for corrective action/);
    assert.equal(catalog.addNewRecording(newRecording()), 1);
  });

  it("decides by the checksum, if there is one, whether the last frame of upstream's recording is complete", () => {
    const isForeign = true;
    const whole = abandoned([1000, 1000, 1000], { isForeign, checksum: crc32c() });
    const stream = new Stream(whole.end);
    const writer = writerOf(whole.platform, DIR, 0, { joinPosition: whole.end, checksum: crc32c() });
    record(stream, writer, [3000], true);
    writer.close();
    const first = openIn(whole.platform, crc32c());
    assert.equal(first.catalog.stopPosition(0), stream.position);
    assert.deepEqual(first.codes, []);

    const torn = abandoned([1000, 1000, 1000], { isForeign, checksum: crc32c() });
    overwrite(torn.platform, '0-0.rec', 1056 + 500, Uint8Array.of(1, 2, 3));
    const second = openIn(torn.platform, crc32c());
    assert.equal(second.catalog.stopPosition(0), 1056);
    assert.deepEqual(second.codes, ['TORN_RECORDING']);
  });

  it('refuses, instead of truncating, a recording in which a bit has flipped since its archive was killed', () => {
    const checksum = crc32c();
    for (const level of [0, 1]) {
      for (const offset of [1056 + 500, 2 * 1056 + 6, 3 * 1056 + 8, 4 * 1056 + 500]) {
        const it = abandoned([1000, 1000, 1000, 1000, 1000], { level, checksum });
        flipBit(it.platform, '0-0.rec', offset);
        const { catalog, codes } = openIn(it.platform, checksum);
        assert.deepEqual(codes, ['DAMAGED_RECORDING'], `level ${level}, offset ${offset}`);
        assert.match(catalog.refusalOf(0)!, /damaged at offset \d+ of 0-0.rec: /);
        catalog.close();
        // After the bit is corrected, the recording is complete.
        flipBit(it.platform, '0-0.rec', offset);
        assert.equal(openIn(it.platform, checksum).catalog.stopPosition(0), it.end);
      }
    }
  });

  it('truncates a recording at a flipped bit when the machine has stopped, as the data may not have reached the disk', () => {
    const checksum = crc32c();
    const it = abandoned([1000, 1000, 1000], { checksum });
    flipBit(it.platform, '0-0.rec', 1056 + 500);
    const { catalog, codes } = openIn(afterPowerFailure(it.host), checksum);
    assert.equal(catalog.stopPosition(0), 1056);
    assert.deepEqual(codes, ['TORN_RECORDING']);
  });

  it('accepts frames without a checksum that are older than the checksum option of the archive', () => {
    for (const level of [0, 1]) {
      const it = abandoned([1000, 1000], { level });
      const first = openIn(it.platform, crc32c());
      assert.equal(first.catalog.stopPosition(0), it.end);
      first.catalog.extendRecording(0, 1, 2, 3);
      const stream = new Stream(it.end);
      const options = { joinPosition: it.end, checksum: crc32c(), fileSyncLevel: level };
      record(stream, writerOf(it.platform, DIR, 0, options), [1000]);
      const second = openIn(it.platform, crc32c());
      assert.equal(second.catalog.stopPosition(0), stream.position);
      assert.deepEqual([...first.codes, ...second.codes], []);
    }
  });

  it('refuses a recording with an invalid frame in its middle', () => {
    const it = abandoned([1000, 1000, 1000], { level: 1 });
    overwrite(it.platform, '0-0.rec', 1056, new Uint8Array(32).fill(0x55));
    const { catalog, codes } = openIn(it.platform);
    assert.deepEqual(codes, ['DAMAGED_RECORDING']);
    assert.equal(catalog.hasRecording(0), false);
  });

  it('ends a recording whose last file is too short at the end of that file', () => {
    const it = abandoned([1000, 1000, 1000]);
    const file = it.platform.files.open(`${DIR}/0-0.rec`, 'r+');
    file.truncate(2 * 1056 + 100);
    file.close();
    const { catalog, codes } = openIn(it.platform);
    assert.equal(catalog.stopPosition(0), 2 * 1056);
    assert.deepEqual(codes, ['TORN_RECORDING']);
    assert.equal(it.platform.files.stat(`${DIR}/0-0.rec`)?.length, SEGMENT_LENGTH);
  });

  it('reports a missing file, and reads the remaining ones', () => {
    const it = abandoned(Array.from({ length: 300 }, () => 1000));
    const segments = SegmentFiles.listSegments(it.platform.files, DIR, 0);
    assert.equal(segments.length, 3);
    it.platform.files.remove(`${DIR}/0-${SEGMENT_LENGTH}.rec`);
    const { catalog, codes } = openIn(it.platform);
    assert.deepEqual(codes, ['MISSING_SEGMENT']);
    assert.equal(catalog.stopPosition(0), it.end);
    const late = new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(0), 2 * SEGMENT_LENGTH);
    assert.equal(
      late.poll(() => undefined, 1),
      1,
    );
    assert.throws(
      () => new RecordingReader(it.platform.files, DIR, catalog.recordingSummary(0), SEGMENT_LENGTH),
      /failed to open/,
    );
  });

  it('finds the end of a recording that joined its stream in the middle of a term', () => {
    // The first segment file begins with the term.
    const start = SEGMENT_LENGTH + SEGMENT_LENGTH / 2 + 5 * 1056;
    for (const count of [0, 1, 100, 300]) {
      for (const fileSyncLevel of [0, 1]) {
        const { platform } = place();
        const recordingId = openIn(platform).catalog.addNewRecording(newRecording(start));
        const stream = new Stream(start);
        const writer = writerOf(platform, DIR, recordingId, {
          startPosition: start,
          joinPosition: start,
          fileSyncLevel,
        });
        const lengths = Array.from({ length: count }, () => 1000);
        record(stream, writer, lengths);
        const { catalog, codes } = openIn(platform);
        assert.equal(catalog.stopPosition(recordingId), stream.position, `${count} messages, level ${fileSyncLevel}`);
        assert.deepEqual(codes, []);
        assert.equal(readAll(platform, catalog, recordingId).length, count);
      }
    }
  });

  it('ends a recording without files at its start position', () => {
    for (const start of [0, 96]) {
      const { platform } = place();
      openIn(platform).catalog.addNewRecording(newRecording(start));
      const { catalog, codes } = openIn(platform);
      assert.equal(catalog.stopPosition(0), start);
      assert.deepEqual(codes, []);
    }
  });

  it('names the last file when it cuts a recording, and refuses one whose last file is gone although the machine has run on', () => {
    const lengths = Array.from({ length: 20 }, () => 8000);
    const errorsOf = (platform: Platform, isAsWritten: boolean) => {
      const errors: unknown[] = [];
      const errorHandler = (error: unknown) => errors.push(error);
      Catalog.open({
        platform,
        archiveDir: DIR,
        catalogFileSyncLevel: 1,
        recordHashes: true,
        isAsWritten,
        errorHandler,
      });
      return errors.join();
    };
    const torn = abandoned(lengths, { isForeign: true });
    overwrite(torn.platform, '0-131072.rec', torn.end - SEGMENT_LENGTH, new Uint8Array(32).fill(0x55));
    assert.match(errorsOf(torn.platform, false), new RegExp(`cut at position ${torn.end}, in 0-131072.rec`));

    for (const isAsWritten of [true, false]) {
      const { platform, files } = place();
      const options = {
        platform,
        archiveDir: DIR,
        catalogFileSyncLevel: 1,
        recordHashes: true,
        errorHandler: assert.ifError,
      };
      Catalog.open(options).addNewRecording(newRecording());
      record(new Stream(), writerOf(platform, DIR, 0, { recordHashes: true }), lengths);
      files.remove(`${DIR}/0-131072.rec`);
      assert.equal(/has lost its end: 0-131072.rec/.test(errorsOf(platform, isAsWritten)), isAsWritten);
    }
  });

  it('ignores what the disk has of messages after those that it has acknowledged', () => {
    const it = abandoned([1000, 1000], { level: 1 });
    overwrite(it.platform, '0-0.rec', it.end, new Uint8Array(100).fill(0x55));
    const platform = afterPowerFailure(it.host);
    const { catalog, codes } = openIn(platform);
    assert.equal(catalog.stopPosition(0), it.end);
    assert.deepEqual(codes, []);
    assert.ok(isZeroAfter(platform, it.end));
  });

  it('cuts off a torn frame also when archive-tool looks at the recording first', () => {
    const it = abandoned([1000, 1000, 1000, 3000], { level: 1 });
    overwrite(it.platform, '0-0.rec', 4096, new Uint8Array(it.end - 4096));
    const platform = afterPowerFailure(it.host);
    const told: string[] = [];
    const tell = (text: string) => told.push(text);
    const exitCode = runArchiveTool(platform, [DIR, 'verify'], { print: tell, err: tell, readLine: () => 'y' });
    assert.equal(exitCode, 0, told.join('\n'));
    assert.ok(isZeroAfter(platform, 3 * 1056));
    assert.equal(openIn(platform).catalog.stopPosition(0), 3 * 1056);
  });

  it('creates the next file when the archive was killed between the end of one and the beginning of the next', () => {
    const it = abandoned(Array.from({ length: SEGMENT_LENGTH / 1024 }, () => 1024 - 32));
    assert.equal(it.end, SEGMENT_LENGTH);
    it.platform.files.remove(`${DIR}/0-${SEGMENT_LENGTH}.rec`);
    const { catalog, codes } = openIn(it.platform);
    assert.equal(catalog.stopPosition(0), SEGMENT_LENGTH);
    assert.deepEqual(SegmentFiles.listSegments(it.platform.files, DIR, 0), [0, SEGMENT_LENGTH]);
    assert.equal(it.platform.files.stat(`${DIR}/0-${SEGMENT_LENGTH}.rec`)?.length, SEGMENT_LENGTH);
    assert.deepEqual(codes, []);
  });

  it('leaves no file longer than a segment, wherever the archive is killed between two segments', () => {
    let isKilled = true;
    for (let changes = 0; isKilled; changes++) {
      const it = place();
      const recordingId = openIn(it.platform).catalog.addNewRecording(newRecording());
      try {
        const writer = writerOf(dyingPlatform(it.platform, changes), DIR, recordingId);
        const stream = new Stream();
        for (let term = 0; term < 3; term++) {
          for (let n = 0; n < 64; n++) {
            stream.add(payloadOf(1024 - 32, n));
          }
          stream.writeTo(writer);
        }
        writer.close();
        isKilled = false;
      } catch (error) {
        assert.ok(error instanceof Killed, String(error));
      }
      openIn(it.platform).catalog.close();
      for (const name of it.files.list(DIR).filter((each) => each.endsWith('.rec'))) {
        assert.equal(it.files.stat(`${DIR}/${name}`)?.length, SEGMENT_LENGTH, `${name} after ${changes} changes`);
      }
    }
  });

  it('refuses a recording whose file cannot be read, and has it again when the file can be read', () => {
    const it = abandoned([1000]);
    it.host.disk(DIR).set({ readError: 1 });
    assert.throws(() => openIn(it.platform), /failed to read/);
    it.host.disk(DIR).set({ readError: 0 });
    assert.equal(openIn(it.platform).catalog.stopPosition(0), it.end);
  });

  it('does not add data of an earlier recording to a new one', () => {
    const it = abandoned(Array.from({ length: 200 }, () => 1000));
    const empty = place().platform;
    openIn(empty).catalog.close();
    it.platform.files.writeWhole(`${DIR}/archive.catalog`, empty.files.readWhole(`${DIR}/archive.catalog`));
    it.platform.files.remove(`${DIR}/archive.catalog.journal`);
    const { catalog } = openIn(it.platform);
    const recordingId = catalog.addNewRecording(newRecording());
    assert.equal(recordingId, 0);
    const stream = new Stream();
    record(stream, writerOf(it.platform, DIR, recordingId), [50]);
    assert.equal(openIn(it.platform).catalog.stopPosition(recordingId), stream.position);
    assert.deepEqual(SegmentFiles.listSegments(it.platform.files, DIR, recordingId), [0]);
  });

  it('overwrites no recording after the catalog was lost', () => {
    const it = abandoned([1000]);
    it.platform.files.remove(`${DIR}/archive.catalog`);
    it.platform.files.remove(`${DIR}/archive.catalog.journal`);
    assert.equal(openIn(it.platform).catalog.addNewRecording(newRecording()), it.recordingId + 1);
  });

  it('reads a segment whose note is damaged as if it had no note', () => {
    const it = abandoned([1000, 1000], { level: 1 });
    overwrite(it.platform, '0-0.rec', SEGMENT_LENGTH, new Uint8Array(128).fill(0xee));
    assert.equal(openIn(it.platform).catalog.stopPosition(0), it.end);
  });
});
