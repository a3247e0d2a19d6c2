import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import {
  cutAfterStop,
  recoverStopPosition,
  type StopPositionOptions,
} from '../../../src/archive/server/catalog/stop-position.ts';
import { crc32c } from '../../../src/archive/server/mod.ts';
import { findFlippedBits, hashBlock } from '../../../src/archive/server/segments/block-hash.ts';
import { SegmentNoteWriter } from '../../../src/archive/server/segments/segment-note.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { newRecording, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';
import { WatchedDisk } from './watched-disk.ts';

const DIR = '/archive';
const PATH = `${DIR}/0-0.rec`;
/** Frames begin at 0, 1056, 2112 and 3168. The last one ends at 12,224, in the third page. */
const LENGTHS = [1000, 1000, 1000, 9000];
const LAST = 3168;
const END = 12_224;

type Damage = readonly [offset: number, length: number, byte: number];
const NONE: Damage = [0, 0, 0];
const MIDDLE_PAGE: Damage = [4096, 4096, 0];
const LAST_PAGE: Damage = [8192, 4096, 0];
const PAYLOAD: Damage = [LAST + 100, 4, 0x55];
const EARLIER_PAYLOAD: Damage = [1056 + 100, 4, 0x55];
const GARBAGE_AFTER: Damage = [END, 32, 0x55];
const LAST_HEADER: Damage = [LAST, 32, 0];
const LAST_LENGTH: Damage = [LAST, 4, 0];
const EARLIER_HEADER: Damage = [1056, 32, 0x55];

interface Case extends Partial<StopPositionOptions> {
  /** Who has recorded: this archive with a sync level, or upstream's, which leaves no notes. */
  readonly by: 0 | 1 | 'upstream';
  readonly isPowerLost?: boolean;
}

/** Returns the end that is found, with the reason and with whether the file was changed; or why the recording is refused. */
function outcomeOf([offset, length, byte]: Damage, { by, isPowerLost, ...options }: Case, flipped?: number): string {
  const host = new SimulatedWorld({ seed: 1 }).host('a');
  let { platform } = host.process('archive');
  platform.files.makeDirectories(DIR);
  const writer = writerOf(platform, DIR, 0, { fileSyncLevel: by === 1 ? 1 : 0, checksum: options.checksum });
  record(new Stream(), writer, LENGTHS);
  by === 'upstream' ? writer.close() : writer.finish();
  platform.files.open(PATH, 'r+').write(new Uint8Array(length).fill(byte), 0, length, offset);
  if (flipped !== undefined) {
    const bytes = platform.files.readWhole(PATH).slice();
    bytes[flipped >> 3]! ^= 1 << (flipped & 7);
    platform.files.writeWhole(PATH, bytes);
  }
  if (isPowerLost) {
    host.crash({ unsynced: 'kept' });
    platform = host.process('again').platform;
  }
  const before = platform.files.readWhole(PATH).slice();
  try {
    const recording = { ...newRecording(), recordingId: 0 };
    const { stopPosition, torn } = recoverStopPosition(recording, [0], {
      platform,
      archiveDir: DIR,
      isTornStraddle: () => true,
      ...options,
    });
    const after = platform.files.readWhole(PATH);
    const isCut = Buffer.compare(before, after) !== 0;
    assert(!isCut || (after.length === SEGMENT_LENGTH && after.subarray(stopPosition).every((value) => value === 0)));
    return [stopPosition, ...(torn === undefined ? [] : [torn]), ...(isCut ? ['cut'] : [])].join(', ');
  } catch (error) {
    return (error as Error).message.replace(
      /^recording 0 is damaged at offset (\d+) of 0-0.rec: (.*); restore.*/,
      'damaged at $1: $2',
    );
  }
}

function check(cases: ReadonlyArray<readonly [Damage, Case, string]>): void {
  assert.deepEqual(
    cases.map(([damage, options]) => outcomeOf(damage, options)),
    cases.map(([, , expected]) => expected),
  );
}

const checksum = crc32c();
const isPowerLost = true;
const purpose = 'verify';

describe('the end of a recording that was never stopped', () => {
  it('is after its last frame, if nothing is damaged', () => {
    check(
      ([0, 1, 'upstream'] as const).flatMap((by) =>
        [{}, { isPowerLost }, { checksum }, { purpose } as const].map(
          (rest) => [NONE, { by, ...rest }, `${END}`] as const,
        ),
      ),
    );
  });

  it('is refused when data is wrong although the machine has run on', () => {
    check([
      [MIDDLE_PAGE, { by: 0 }, `damaged at ${LAST}: a page of the last frame has only zeros`],
      [MIDDLE_PAGE, { by: 1 }, `damaged at ${LAST}: the last blocks are not what was written`],
      [GARBAGE_AFTER, { by: 0 }, `damaged at ${END}: there is no valid frame, although one was written`],
      [LAST_HEADER, { by: 0 }, `damaged at ${LAST}: there are zeros, although data follows`],
      [[END + 32, 4, 0x55], { by: 0 }, `damaged at ${END}: there are zeros, although data follows`],
      [PAYLOAD, { by: 0, checksum }, `damaged at ${LAST}: the checksum of a frame is wrong`],
    ]);
  });

  it('is refused after a power cut when the last blocks are wrong, and known to have been synced', () => {
    const syncedTo = (position: number, recordingId = 0): Case => ({
      by: 1,
      isPowerLost,
      syncedPosition: { recordingId, position },
    });
    check([
      [PAYLOAD, syncedTo(END), `damaged at ${LAST}: the last blocks are not what was written`],
      [PAYLOAD, syncedTo(LAST), `${LAST}`],
      [PAYLOAD, syncedTo(END, 1), `${LAST}`],
      [LAST_PAGE, syncedTo(END), `${LAST}`],
      [NONE, syncedTo(END), `${END}`],
    ]);
  });

  it('is refused after a power cut when one bit of the last blocks has flipped, in whichever word', () => {
    for (let bit = 0; bit < 256; bit++) {
      assert.match(
        outcomeOf(NONE, { by: 1, isPowerLost }, 8 * LAST + 257 * bit),
        /the last blocks are not what was written/,
        `${bit}`,
      );
    }
  });

  it('is before the last blocks when a power cut has taken the only set bit in the rest of a sector', () => {
    const block = AtomicBuffer.allocate(1024);
    block.u8.fill(7, 0, 600);
    block.u8[700] = 4;
    const hash = hashBlock(block, 0, 1024);
    block.u8[700] = 0;
    assert.deepEqual(findFlippedBits(block, hash), [700]);
    const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('archive');
    platform.files.makeDirectories(DIR);
    const file = platform.files.open(PATH, 'wx+');
    file.write(block.u8, 0, 1024, 0);
    new SegmentNoteWriter('an earlier boot', undefined).write(file, SEGMENT_LENGTH, 0, 1024, 1024, hash, true);
    const options = { platform, archiveDir: DIR, isTornStraddle: () => true };
    assert.equal(recoverStopPosition({ ...newRecording(), recordingId: 0 }, [0], options).stopPosition, 0);
  });

  it('is refused when data is wrong that was on the device, or that other frames follow', () => {
    check([
      [EARLIER_PAYLOAD, { by: 1, isPowerLost, checksum }, 'damaged at 1056: the checksum of a frame is wrong'],
      [[1056, 32, 0], { by: 1, isPowerLost }, `damaged at 1056: the recording was on the device up to ${LAST}`],
      [EARLIER_HEADER, { by: 'upstream' }, 'damaged at 1056: there is no valid frame, although others follow'],
      [EARLIER_HEADER, { by: 1, isPowerLost }, 'damaged at 1056: there is no valid frame, although others follow'],
    ]);
  });

  it('is before what has not reached the disk, with a reason if that may have been acknowledged', () => {
    check([
      [LAST_LENGTH, { by: 0 }, `${LAST}`],
      [LAST_HEADER, { by: 0, isPowerLost }, `${LAST}`],
      [LAST_PAGE, { by: 1 }, `${LAST}, the device has refused the last blocks`],
      [LAST_PAGE, { by: 1, isPowerLost }, `${LAST}`],
      [MIDDLE_PAGE, { by: 0, isPowerLost }, `${LAST}, a page of the last frame was not written`],
      [GARBAGE_AFTER, { by: 0, isPowerLost }, `${END}, a frame was cut short`],
      [GARBAGE_AFTER, { by: 1, isPowerLost }, `${END}`],
      [EARLIER_PAYLOAD, { by: 0, isPowerLost, checksum }, '1056, the checksum of a frame is wrong'],
    ]);
  });

  it('is cut by a tool only when it is surely torn, and never by one that only looks', () => {
    const torn = `${LAST}, a page of the last frame was not written`;
    check([
      [MIDDLE_PAGE, { by: 0, isPowerLost, purpose }, `${torn}, cut`],
      [MIDDLE_PAGE, { by: 1, isPowerLost, purpose }, `${LAST}, cut`],
      [MIDDLE_PAGE, { by: 'upstream', purpose }, `${torn}, cut`],
      [MIDDLE_PAGE, { by: 'upstream', purpose, checksum }, `${torn}, cut`],
      [MIDDLE_PAGE, { by: 'upstream', purpose, isTornStraddle: () => false }, `${END}`],
      [MIDDLE_PAGE, { by: 'upstream', purpose: 'look' }, torn],
      [GARBAGE_AFTER, { by: 'upstream', purpose }, `${END}, a frame was cut short`],
      [PAYLOAD, { by: 'upstream', purpose, checksum }, `${END}`],
    ]);
  });
});

const NAME = '0-0.rec';

/** A segment file without notes, to which a test adds those that a crash could have left. */
function segmentWith(lengths: readonly number[], options: Parameters<WatchedDisk['record']>[1] = {}) {
  const disk = new WatchedDisk();
  const { platform } = disk;
  const { segmentFileLength = SEGMENT_LENGTH } = options;
  const recording = { ...disk.record(lengths, options), segmentFileLength };
  const note = (from: number, end: number, isSynced: boolean, bootId = 'earlier') => {
    const hash = hashBlock(disk.bytesOf(NAME), from, end - from);
    disk.edit(NAME, (file) =>
      new SegmentNoteWriter(bootId, undefined).write(file, SEGMENT_LENGTH, from, end - from, end, hash, isSynced),
    );
  };
  const common = { platform, archiveDir: DIR, isTornStraddle: () => true, buffer: AtomicBuffer.allocate(65_536) };
  const recover = (more: Partial<StopPositionOptions> = {}, segments = [0]) =>
    recoverStopPosition(recording, segments, { ...common, ...more });
  const cut = (segments: number[], stop: number) =>
    disk.during(() => cutAfterStop(recording, segments, stop, common), /^(open|truncate|sync)/);
  return { disk, recording, note, recover, cut, bootId: platform.processes.bootId };
}

const endsAt = (stopPosition: number, torn?: string) => ({ stopPosition, torn });

describe('the search for the end of a recording', () => {
  it('syncs the file and its name before the end is stored, and closes it', () => {
    const { disk, recover } = segmentWith([32]);
    assert.deepEqual([disk.during(recover), disk.opened.size], [['sync 0-0.rec', 'sync directory'], 0]);
  });

  it('begins at the start of the recording, and never ends before it', () => {
    const { disk, recover } = segmentWith([32], { startPosition: SEGMENT_LENGTH + 96 });
    disk.create(NAME, SEGMENT_LENGTH);
    assert.deepEqual(
      [[SEGMENT_LENGTH], [0], []].map((segments) => recover({}, segments)),
      [160, 96, 96].map((offset) => endsAt(SEGMENT_LENGTH + offset)),
    );
  });

  it('reads nothing after the segment as a frame or as data', () => {
    const full = segmentWith([65_504, 65_504]);
    full.disk.put(NAME, SEGMENT_LENGTH, -1);
    assert.deepEqual(full.recover(), endsAt(SEGMENT_LENGTH));
    const { note, recover, bootId } = segmentWith([65_504, 32]);
    note(0, 0, false, bootId);
    assert.deepEqual(recover(), endsAt(65_600));
  });

  it('looks for data in the 64 KiB after the last frame', () => {
    const { disk, note, recover, bootId } = segmentWith([32]);
    note(0, 0, false, bootId);
    disk.put(NAME, 64 + 65_536, 1);
    assert.deepEqual(recover(), endsAt(64));
    disk.put(NAME, 60 + 65_536, 1);
    assert.throws(recover, /there are zeros, although data follows/);
  });

  it('takes garbage after an empty message for a torn frame', () => {
    const { disk, recover } = segmentWith([0]);
    disk.put(NAME, 32, -1);
    assert.deepEqual(recover(), endsAt(32, 'a frame was cut short'));
  });

  it('drops a group whose first frame has not reached the device, although later ones have', () => {
    const { disk, note, recover } = segmentWith([32, 32, 32]);
    note(64, 192, true);
    disk.put(NAME, 64, -1);
    assert.deepEqual(recover(), endsAt(64));
  });

  it('lets a tool cut off frames after the last synced group', () => {
    const { disk, note, recover } = segmentWith([32, 32]);
    note(0, 64, true);
    assert.deepEqual([recover({ purpose }), disk.bytesOf(NAME).getInt32(64)], [endsAt(64), 0]);
  });

  it('tells a refused last page from damage by the first word of that page', () => {
    const { disk, note, recover, bootId } = segmentWith([8160]);
    note(0, 8192, true, bootId);
    disk.erase(NAME, 4097, 8192);
    assert.throws(recover, /the last blocks are not what was written/);
    disk.erase(NAME, 4096, 4097);
    assert.deepEqual(recover(), endsAt(0, 'the device has refused the last blocks'));
  });

  it('checks no checksums of padding, or of frames more than 1 MiB before the end', () => {
    const { disk, recover } = segmentWith([0, ...new Array(16).fill(60_000), 5472, 0], {
      checksum,
      segmentFileLength: 2 ** 21,
    });
    disk.put(NAME, 12, 1);
    assert.deepEqual(recover({ checksum }), endsAt(2 ** 20 + 32));
    disk.put(NAME, 32 + 12, 1);
    assert.deepEqual(recover({ checksum }), endsAt(32, 'the checksum of a frame is wrong'));
  });

  it('checks no checksums of frames that were not acknowledged', () => {
    const { disk, recover } = segmentWith([32, 32], { checksum });
    disk.edit(NAME, (file) => new SegmentNoteWriter('', checksum).write(file, SEGMENT_LENGTH, 64, 64, 128, 0, true));
    disk.put(NAME, 64 + 12, 1);
    assert.deepEqual(recover({ checksum }), endsAt(64));
  });

  it('finds an empty page in a last frame that fills the buffer, whatever a note says about an earlier frame', () => {
    const { disk, note, recover } = segmentWith([65_504]);
    assert.deepEqual(recover(), endsAt(65_536));
    note(0, 65_536, false);
    disk.erase(NAME, 4096, 8192);
    assert.deepEqual(recover(), endsAt(0, 'a page of the last frame was not written'));
  });
});

describe('the segment files of a recovered recording', () => {
  const cutAt = (offset: number) => [
    'open 0-0.rec r+',
    `truncate 0-0.rec ${offset}`,
    'truncate 0-0.rec 131072',
    'sync 0-0.rec',
  ];

  it('are cut and synced only when something follows the end, however far', () => {
    const { disk, cut } = segmentWith([32]);
    assert.deepEqual(
      [cut([0], 64), cut([0], SEGMENT_LENGTH), cut([0], SEGMENT_LENGTH + 64)],
      [['open 0-0.rec r+'], [], []],
    );
    for (const offset of [64, SEGMENT_LENGTH - 4, SEGMENT_LENGTH]) {
      disk.put(NAME, offset, 1);
      assert.deepEqual(cut([0], 64), cutAt(64));
    }
    disk.cut(NAME, 64);
    assert.deepEqual([cut([0], 64), disk.opened.size], [cutAt(64).toSpliced(1, 1), 0]);
  });

  it('are searched for remains in pieces of 64 KiB', () => {
    const { disk, cut } = segmentWith([]);
    assert.deepEqual(
      disk.during(() => cut([0], 0), /read/),
      ['read 0-0.rec 0+65536', 'read 0-0.rec 65536+65536'],
    );
  });

  it('are left alone but for the last two', () => {
    const { disk, cut } = segmentWith([]);
    const bases = [0, SEGMENT_LENGTH, 2 * SEGMENT_LENGTH];
    bases.forEach((base) => void disk.create(`0-${base}.rec`, SEGMENT_LENGTH + 128));
    assert.deepEqual(
      cut(bases, 2 * SEGMENT_LENGTH + 64)
        .filter((line) => line.startsWith('truncate'))
        .slice(1),
      ['truncate 0-131072.rec 131072', 'truncate 0-262144.rec 64', 'truncate 0-262144.rec 131072'],
    );
  });

  it('are read through the buffer of the archive, and get the next file when the last one is full', () => {
    const disk = new WatchedDisk();
    disk.catalog().addNewRecording(newRecording());
    disk.record([65_504, 65_504, 65_504, 65_504]);
    disk.files.remove(`${DIR}/0-262144.rec`);
    const buffer = AtomicBuffer.allocate(65_536);
    assert.deepEqual(
      [disk.catalog({ buffer }).stopPosition(0), buffer.getInt32(0), disk.errors],
      [262_144, 65_536, []],
    );
    assert.deepEqual(disk.segments, ['0-0.rec', '0-131072.rec', '0-262144.rec']);
  });

  it('may lack the last one only after the machine has stopped', () => {
    const disk = new WatchedDisk();
    disk.catalog({ recordHashes: true }).addNewRecording(newRecording());
    disk.create('0-0.rec.sums');
    assert.match(disk.catalog({ isAsWritten: true }).refusalOf(0)!, /has lost its end: 0-0.rec/);
    assert.equal(disk.catalog({ isAsWritten: false }).stopPosition(0), 0);
  });
});
