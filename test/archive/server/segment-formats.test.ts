import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { crc32c, SegmentFiles, SegmentSumsReader } from '../../../src/archive/server/mod.ts';
import { GroupSync } from '../../../src/archive/server/recording/group-sync.ts';
import { isPossibleRecording } from '../../../src/archive/server/recording-summary.ts';
import { scrub } from '../../../src/archive/server/scrub.ts';
import { BlockHash, hashBlock } from '../../../src/archive/server/segments/block-hash.ts';
import { findEmptyPage, hasEmptyPage } from '../../../src/archive/server/segments/frame-pages.ts';
import { hashOf, readSegmentNotes, SegmentNoteWriter } from '../../../src/archive/server/segments/segment-note.ts';
import { SegmentScanner } from '../../../src/archive/server/segments/segment-scanner.ts';
import { SegmentSumsWriter } from '../../../src/archive/server/segments/segment-sums.ts';
import { assertFields, Calls, ManualClock } from '../fakes.ts';
import { archiveParts } from './archive-parts.ts';
import { newRecording, payloadOf, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';
import { throwsCode } from './throws-code.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const NAME = '0-0.rec';
const K64 = 65_536;
const FULL = K64 - 32;
const notesIn = (disk: WatchedDisk, bootId = '') =>
  disk.edit(NAME, (file) => readSegmentNotes(file, SEGMENT_LENGTH, bootId));

describe('the notes after a segment', () => {
  it('take turns in two slots, in the format that other releases read', () => {
    const disk = new WatchedDisk();
    disk.create(NAME);
    const writer = new SegmentNoteWriter('boot', crc32c());
    disk.edit(NAME, (file) => {
      writer.write(file, SEGMENT_LENGTH, 0, 0, 0, 0, true);
      writer.begin(32);
      writer.write(file, SEGMENT_LENGTH, 32, 32, 64, 5, false);
      writer.write(file, SEGMENT_LENGTH, 64, 96, SEGMENT_LENGTH, 6, true);
    });
    const [bytes, checksumHash] = [disk.bytesOf(NAME), hashOf(crc32c().name)];
    const [crc, boot] = [
      crc32c().compute(bytes, SEGMENT_LENGTH, 36),
      crc32c().compute(AtomicBuffer.ofString('boot'), 0, 4),
    ];
    assert.deepEqual(
      [...bytes.i32.subarray(SEGMENT_LENGTH / 4, -19)],
      [0, 0x3374_6f6e, 2, 0, 64, 96, SEGMENT_LENGTH, 6, 1, crc, boot, checksumHash, 32],
    );
    const common = { isOfThisBoot: true, checksumHash, begin: 32 };
    const first = { ...common, sequence: 1, from: 32, length: 32, end: 64, hash: 5, isSynced: false };
    assert.deepEqual(notesIn(disk, 'boot'), [
      { ...common, sequence: 2, from: 64, length: 96, end: SEGMENT_LENGTH, hash: 6, isSynced: true },
      first,
    ]);
    disk.put(NAME, SEGMENT_LENGTH + 28, 7);
    assert.deepEqual(notesIn(disk, 'later'), [{ ...first, isOfThisBoot: false }]);
  });

  it('are ignored for ranges outside the segment, and say nothing about a machine without a boot id', () => {
    const disk = new WatchedDisk();
    disk.create(NAME);
    const found = (
      [
        [0, 0, 0],
        [-1, 0, 0],
        [0, -1, 0],
        [32, 33, 64],
        [0, 0, SEGMENT_LENGTH + 1],
      ] as const
    ).map(([from, length, end]) => {
      disk.edit(NAME, (file) =>
        new SegmentNoteWriter('', undefined).write(file, SEGMENT_LENGTH, from, length, end, 0, false),
      );
      return notesIn(disk).map(({ isOfThisBoot }) => isOfThisBoot);
    });
    assert.deepEqual(found, [[false], [], [], [], []]);
  });

  it('say without a sync level where the writer began, and describe a last frame that has an empty page', () => {
    const disk = new WatchedDisk();
    const [writer, stream] = [writerOf(disk.platform, DIR, 0, { joinPosition: 64 }), new Stream(64)];
    assert.deepEqual(
      disk.during(() => record(stream, writer, [32])),
      ['write 0-0.rec 68+60', 'write 0-0.rec 64+4'],
    );
    assertFields(notesIn(disk)[0], { begin: 64, from: 64, length: 0, end: 64, isSynced: false });
    [payloadOf(32, 1), payloadOf(64, 1), new Uint8Array(4064)].forEach((payload) => void stream.add(payload));
    stream.writeTo(writer);
    assertFields(notesIn(disk)[0], {
      from: 288,
      length: 4096,
      end: 4384,
      hash: hashBlock(stream.term, 288, 4096),
      isSynced: false,
    });
  });

  it('describe each group before its sync, which takes blocks up to 4 MiB or a padding frame', () => {
    const [calls, clock, block] = [new Calls(), new ManualClock(), AtomicBuffer.allocate(2 ** 22)];
    let isSyncing = false;
    const file = {
      write: () => {},
      isSyncing: () => isSyncing,
      beginSync: calls.to('sync', () => {
        isSyncing = true;
      }),
    };
    const groups = new GroupSync({
      clock: clock as never,
      segmentLength: 2 ** 23,
      syncsMetadata: false,
      note: calls.methods('begin', 'write') as never,
      onSynced: calls.to('synced'),
    });
    const note = (from: number, length: number, end: number) => [
      'write',
      file,
      2 ** 23,
      from,
      length,
      end,
      hashBlock(block, 0, length),
      true,
    ];
    const synced = () => {
      isSyncing = false;
      clock.ms += 2;
      return [groups.poll(), groups.safeEnd];
    };
    groups.moveTo(64);
    groups.open(file as never);
    groups.write(block, 0, 32, 96);
    assert.deepEqual([groups.hasRoom, groups.poll(), synced(), synced()], [false, false, [false, 64], [true, 160]]);
    calls.were(['begin', 64], note(64, 0, 64), ['sync', true], note(64, 32, 160), ['sync', false], ['synced', 2e6]);
    assert.deepEqual(
      [2 ** 22 - 32, 32].map((length) => {
        groups.write(block, 0, length, length);
        return groups.hasRoom;
      }),
      [true, false],
    );
  });
});

describe('the files of a recording writer', () => {
  it('are synced with their metadata only when they are new, or at level 2', () => {
    for (const [fileSyncLevel, syncs] of [
      [0, []],
      [1, ['begin 0-0.rec', 'sync directory', 'begin 0-0.rec data']],
      [2, ['begin 0-0.rec', 'sync directory', 'begin 0-0.rec']],
    ] as const) {
      const [disk, written] = [new WatchedDisk(), [] as number[]];
      assert.deepEqual(
        disk.during(
          () => disk.record([32], { fileSyncLevel, onWritten: (bytes) => written.push(bytes) }),
          /begin|directory/,
        ),
        syncs,
      );
      assert.deepEqual(written, fileSyncLevel === 0 ? [64] : [64, 0]);
    }
  });

  it('lose the later data and the hashes of an earlier writer, and their notes when they are full or closed', () => {
    const disk = new WatchedDisk();
    disk.record([32, 32, FULL, 32], { recordHashes: true });
    assert.deepEqual([disk.opened.size, disk.bytesOf(NAME).capacity], [0, SEGMENT_LENGTH]);
    const writer = writerOf(disk.platform, DIR, 0, { joinPosition: 64 });
    assert.deepEqual(
      [disk.segments, disk.bytesOf(NAME).getInt32(64), writer.isClosed, writer.isReady],
      [[NAME], 0, false, true],
    );
    assert.deepEqual(
      [disk.during(() => writer.close()), writer.isClosed, writer.poll()],
      [['truncate 0-0.rec 131072'], true, true],
    );
  });

  it('are closed when the next one exists already, or cannot be opened or written', () => {
    for (const refuses of [undefined, /open 0-131072/, /write 0-131072/]) {
      const disk = new WatchedDisk();
      const writer = writerOf(disk.platform, DIR, 0, { joinPosition: SEGMENT_LENGTH - 64, recordHashes: true });
      refuses === undefined ? disk.create('0-131072.rec') : Object.assign(disk, { refuses });
      assert.throws(() => record(new Stream(writer.position), writer, [32]), /already exists|refuses/);
      assert.deepEqual([disk.opened.size, writer.isClosed, writer.poll()], [0, true, true]);
      // The archive does this once it has stored the stop position. Until then, the length of the file marks the failure.
      writer.close();
      assert.deepEqual([disk.opened.size, disk.bytesOf(NAME).capacity], [0, SEGMENT_LENGTH]);
    }
  });

  it('fail its start by an exception, and its close through the error handler', () => {
    const disk = new WatchedDisk();
    disk.refuses = /write .*sums/;
    disk.record([32], { recordHashes: true, errorHandler: disk.errorHandler });
    assert.deepEqual([disk.errors, disk.opened.size], [['the disk refuses'], 0]);
    disk.refuses = /open/;
    assert.throws(() => writerOf(disk.platform, DIR, 0), /refuses/);
  });
});

describe('a scanner of a segment', () => {
  it('ends with garbage at a frame of another length, type, place or stream, and finds the next good one', () => {
    const disk = new WatchedDisk();
    const scan = (limit: number, ...damage: [number, ...number[]]) => {
      const recording = disk.record([32, 32, 32]);
      disk.put(NAME, ...damage);
      return disk.edit(NAME, (file) => {
        const scanner = new SegmentScanner(file, 0, limit, recording, AtomicBuffer.allocate(96));
        assertFields(scanner, { offset: 0, alignedLength: 0, storedLength: 0, isPadding: false, hasGarbage: false });
        while (scanner.next()) {
          assertFields(scanner, { alignedLength: 64, storedLength: 64, isPadding: false });
        }
        return [
          scanner.offset,
          scanner.alignedLength,
          scanner.hasGarbage,
          scanner.findFrameAfter(96),
          scanner.hasGarbage,
        ];
      });
    };
    for (const damage of [
      [64, 31],
      [64, 160, 0],
      [68, 2 << 16],
      [72, 0],
      [80, 34],
      [84, 8],
    ] as Array<[number, ...number[]]>) {
      assert.deepEqual(scan(192, ...damage), [64, 0, true, true, false]);
    }
    assert.deepEqual(
      [128, 144, 160, 192].map((limit) => scan(limit, 0).slice(0, 4)),
      [
        [128, 0, false, false],
        [128, 0, true, false],
        [128, 0, true, false],
        [192, 0, false, true],
      ],
    );
  });

  it('reads 1 MiB at a time, and no further than its limit', () => {
    const disk = new WatchedDisk();
    disk.create(NAME, 2 ** 20 + 128);
    const search = () =>
      disk.edit(NAME, (file) => new SegmentScanner(file, 0, 2 ** 20 + 64, newRecording()).findFrameAfter(0));
    assert.deepEqual(disk.during(search, /read/), ['read 0-0.rec 0+1048576', 'read 0-0.rec 1048576+64']);
  });

  it('takes a page for empty when the part of the frame in it is, from the second page of the last 64 KiB', () => {
    // The frame lies at 64 in its buffer, and begins 32 bytes before the end of a page.
    const withZeros = (from: number, to: number) =>
      AtomicBuffer.copyOf(new Uint8Array(2 * K64).fill(1).fill(0, 64 + from, 64 + to));
    const has = ([from, to, length = 4160]: number[]) => hasEmptyPage(withZeros(from!, to!), 64, length, 4064);
    assert.deepEqual(
      [
        [32, 4128],
        [4128, 4160],
        [0, 32],
        [33, 4128],
        [32, 4127],
        [4128, 4160, 4128],
      ].map(has),
      [true, true, false, false, false, false],
    );
    assert.deepEqual(
      [K64, K64 + 16, K64 + 32].map((length) => findEmptyPage(withZeros(32, 4128), 64, length, 4064)),
      [true, true, false],
    );
  });
});

describe('the hashes beside a segment', () => {
  it('are the same for a block in one piece and in several', () => {
    const [hash, block] = [new BlockHash(), AtomicBuffer.copyOf(payloadOf(128, 1))];
    hash.add(block, 0, 32);
    hash.add(block, 32, 96);
    assert.equal(hash.value, hashBlock(block, 0, 128));
    assert.throws(() => hash.add(block, 32, 128));
  });

  it('are written sixteen at a time, and the next writer completes as many', () => {
    const [disk, writer, part] = [new WatchedDisk(), new SegmentSumsWriter(), AtomicBuffer.allocate(K64)];
    disk.create(NAME, 18 * K64);
    const segment = disk.files.open(`${DIR}/${NAME}`, 'r');
    const session = (offset: number, length = 0) =>
      disk
        .during(() => {
          writer.open(disk.files, segment, offset);
          writer.add(part, 0, 0, length);
          writer.close();
        })
        .map((line) => line.replace(' 0-0.rec.sums', ''));
    assert.deepEqual(session(17 * K64), ['write 16+256']);
    assert.deepEqual(session(0, 17 * K64 + 64), ['truncate 0', 'sync', 'write 0+256', 'write 256+32']);
    assert.deepEqual(session(17 * K64 + 64), ['write 272+16']);
    assert.deepEqual(session(17 * K64 + 32), ['truncate 272', 'sync', 'write 272+16']);
    disk.put(NAME, 17 * K64, 1);
    throwsCode(() => session(17 * K64 + 32), 'DAMAGED_RECORDING');
  });

  it('cover blocks and reads that cross their parts, and are ignored when they are damaged themselves', () => {
    const [disk, writer, data] = [
      new WatchedDisk(),
      new SegmentSumsWriter(),
      AtomicBuffer.copyOf(payloadOf(3 * K64, 1)),
    ];
    disk.files.writeWhole(`${DIR}/${NAME}`, data.u8);
    const segment = disk.files.open(`${DIR}/${NAME}`, 'r');
    writer.open(disk.files, segment, 64);
    writer.add(data, 64, 3 * K64 - 128, 3 * K64 - 128);
    writer.close();
    const sums = disk.bytesOf(`${NAME}.sums`);
    [K64, K64, K64 - 64].forEach(
      (length, i) =>
        void assert.deepEqual(
          [...sums.i32.subarray(4 * i, 4 * i + 2)],
          [hashBlock(data, i * K64, length), i * K64 + length],
        ),
    );
    const check = () =>
      SegmentSumsReader.open(disk.files, segment)!.check(data.slice(K64, 2 * K64), K64, 2 * K64, 3 * K64);
    assert.deepEqual(disk.during(check, /read/), ['read 0-0.rec.sums 16+16', 'read 0-0.rec.sums 32+16']);
    disk.put(`${NAME}.sums`, 16, 0);
    assert.doesNotThrow(check);
  });

  it('are compared once, with what was read if that covers them, and later if they are not there yet', () => {
    const disk = new WatchedDisk();
    disk.record([FULL, 32], { recordHashes: true });
    const open = () => SegmentSumsReader.open(disk.files, disk.files.open(`${DIR}/${NAME}`, 'r'))!;
    const [reader, waiting, data, sums] = [open(), open(), disk.bytesOf(NAME), disk.bytesOf(`${NAME}.sums`)];
    const reads = (offset: number, length: number) =>
      disk.during(() => reader.check(data.slice(offset, length), offset, length, K64 + 64), /read/);
    assert.deepEqual(
      [reads(0, K64), reads(0, 32), reads(K64 + 32, 32)],
      [['read 0-0.rec.sums 0+16'], [], ['read 0-0.rec.sums 16+16', 'read 0-0.rec 65536+64']],
    );
    disk.put(NAME, K64 + 40, 0);
    disk.erase(`${NAME}.sums`, 0, 32);
    waiting.checkAll(K64 + 64);
    disk.put(`${NAME}.sums`, 16, ...sums.i32.subarray(4));
    waiting.checkAll(K64 + 32);
    throwsCode(() => waiting.checkAll(K64 + 64), 'DAMAGED_RECORDING');
  });

  it('cover every byte that a reader gets from an active recording, and hash it once', () => {
    const disk = new WatchedDisk();
    disk.create(NAME);
    const segment = disk.files.open(`${DIR}/${NAME}`, 'r+');
    const writer = new SegmentSumsWriter();
    writer.open(disk.files, segment, 0);
    const open = (live?: SegmentSumsWriter) => SegmentSumsReader.open(disk.files, segment, live)!;
    const follower = open(writer);
    const block = AtomicBuffer.allocate(4096);
    let end = 0;
    for (; end < K64 + 8192; end += block.capacity) {
      block.u8.fill(end >> 12);
      writer.add(block, 0, block.capacity, block.capacity);
      segment.write(block.u8, 0, block.capacity, end);
      const check = () => follower.check(block, end, block.capacity, end + block.capacity);
      assert.deepEqual(disk.during(check, /read/), []);
    }
    for (const offset of [40, end - 4]) {
      const intact = disk.bytesOf(NAME).getInt32(offset);
      disk.put(NAME, offset, intact ^ 1);
      throwsCode(() => open(writer).checkAll(end), 'DAMAGED_RECORDING');
      disk.put(NAME, offset, intact);
    }
    writer.flush();
    writer.abandon();
    open().checkAll(end);
    disk.put(NAME, end - 4, 0);
    throwsCode(() => open().checkAll(end), 'DAMAGED_RECORDING');
    throwsCode(() => writer.open(disk.files, segment, end + 4096), 'DAMAGED_RECORDING');
  });

  it('are compared by an idle archive part by part, also in the segment that is being written', () => {
    const { disk, catalog, context } = archiveParts();
    const recording = disk.record([FULL, FULL, 32], { recordHashes: true });
    const writer = { writtenPosition: 2 * K64 + 64 };
    const round = (length: number) => {
      const steps = scrub({ ...context, writerOf: () => writer, onError: () => {} } as never);
      const reads = Array.from({ length }, () =>
        disk
          .during(() => steps.next(), /read .*sums/)
          .join()
          .slice(5),
      );
      steps.return(undefined as never);
      assert.equal(disk.opened.size, 2);
      return reads;
    };
    const [first, second, last] = ['0-0.rec.sums 0+16', '0-0.rec.sums 16+16', '0-131072.rec.sums 0+16'];
    assert.deepEqual(round(3), ['', '', '']);
    catalog.addNewRecording(recording);
    assert.deepEqual(round(7), [first, second, '', last, '', '', first]);
    catalog.setStopPosition(0, -1);
    assert.deepEqual([round(7), disk.errors], [[first, second, '', last, '', '', first], []]);
    disk.put(NAME, 40, 0);
    round(1);
    assert.match(disk.errors.join(), /offset 0 to 65536 .* is not what was recorded/);
  });
});

describe('the names of segment files', () => {
  it('are listed by recording and position, without those of other files', () => {
    const disk = new WatchedDisk();
    const { files } = disk;
    ['1-100.rec', '1-20.rec', '1-20.rec.sums', '1-3.rec.del', '2-0.rec', `1-${2n ** 53n}.rec`].forEach(
      (name) => void disk.create(name),
    );
    assert.deepEqual(
      [SegmentFiles.listSegments(files, DIR, 1), SegmentFiles.listPendingDeletions(files, DIR)],
      [[20, 100], ['1-3.rec.del']],
    );
    SegmentFiles.renameForDeletion(files, DIR, '1-20.rec');
    SegmentFiles.deleteSegment(files, DIR, '1-3.rec');
    assert.deepEqual(disk.segments, ['1-100.rec', '1-20.rec.del', `1-${2n ** 53n}.rec`, '2-0.rec']);
  });

  it('are synced when a file is created and when hashes are removed, and show a file that was cut or lost', () => {
    const disk = new WatchedDisk();
    const [{ files }, recording] = [disk, { ...newRecording(), recordingId: 0 }];
    assert.deepEqual(
      [disk.during(() => SegmentFiles.createSegment(files, DIR, recording, 0)), disk.opened.size],
      [['truncate 0-0.rec 131072', 'sync 0-0.rec', 'sync directory'], 0],
    );
    const cut = () => SegmentFiles.findCutSegment(files, DIR, recording, [0]);
    disk.create('0-131072.rec.sums');
    assert.equal(cut(), '0-131072.rec');
    assert.deepEqual(
      disk.during(() => SegmentFiles.removeAllSums(files, DIR)),
      ['sync directory'],
    );
    disk.create('0-0.rec.sums');
    assert.equal(cut(), undefined);
    disk.cut(NAME, SEGMENT_LENGTH - 1);
    assert.equal(cut(), NAME);
  });

  it('follow from a descriptor only when its positions are aligned and in order, and its lengths possible', () => {
    const isPossible = (fields: object) =>
      isPossibleRecording({
        startPosition: 0,
        stopPosition: -1,
        termBufferLength: K64,
        segmentFileLength: 2 ** 30,
        ...fields,
      });
    assert([{}, { stopPosition: 0 }, { termBufferLength: 2 ** 30 }].every(isPossible));
    assert.deepEqual(
      [
        { startPosition: -32 },
        { startPosition: 8 },
        { stopPosition: -32 },
        { stopPosition: 8 },
        { termBufferLength: 3 * K64 },
        { termBufferLength: K64 / 2 },
        { segmentFileLength: 3 * K64 },
        { segmentFileLength: K64 / 2 },
      ].filter(isPossible),
      [],
    );
  });
});
