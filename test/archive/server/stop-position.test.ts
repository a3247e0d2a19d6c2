import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { recoverStopPosition, type StopPositionOptions } from '../../../src/archive/server/catalog/stop-position.ts';
import { crc32c } from '../../../src/archive/server/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { newRecording, record, SEGMENT_LENGTH, Stream, writerOf } from './recorded.ts';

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
function outcomeOf([offset, length, byte]: Damage, { by, isPowerLost, ...options }: Case): string {
  const host = new SimulatedWorld({ seed: 1 }).host('a');
  let { platform } = host.process('archive');
  platform.files.makeDirectories(DIR);
  const writer = writerOf(platform, DIR, 0, { fileSyncLevel: by === 1 ? 1 : 0, checksum: options.checksum });
  record(new Stream(), writer, LENGTHS);
  by === 'upstream' ? writer.close() : writer.finish();
  platform.files.open(PATH, 'r+').write(new Uint8Array(length).fill(byte), 0, length, offset);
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
