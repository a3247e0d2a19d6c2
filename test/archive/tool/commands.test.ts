import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DistinctErrorLog } from '../../../src/agrona/internal.ts';
import { ArchiveMarkFile, Catalog } from '../../../src/archive/server/mod.ts';
import { formatHexDump } from '../../../src/archive/tool/hex-dump.ts';
import { ARCHIVE_TOOL, runArchiveTool } from '../../../src/archive/tool/mod.ts';
import { DIR, WatchedDisk } from '../server/watched-disk.ts';
import { runTool } from './run-tool.ts';

const NAME = '0-0.rec';
const CATALOG = 'archive.catalog';
const STOP_POSITION = 112;

/** The directory of an archive whose recording 0 has messages of these lengths. */
function newDirectory(lengths = [32, 32, 32], startPosition = 0) {
  const disk = new WatchedDisk();
  const { platform } = disk;
  const catalog = disk.catalog({ recordHashes: true });
  catalog.addNewRecording(disk.record(lengths, { startPosition, recordHashes: true }));
  catalog.close();
  const markFile = ArchiveMarkFile.claim({ platform, archiveDir: DIR, errorBufferLength: 4096, logger: () => {} });
  const revive = () => markFile.signalReady(platform.clock.epochTimeMs());
  revive();
  markFile.signalTerminated();
  const run = (line: string, answer?: string) => {
    const { size } = disk.opened;
    const told = runTool(platform, line, answer);
    assert.equal(disk.opened.size, size);
    return told;
  };
  const faultOf = (line: string, answer?: string) => /ERR: (.*)/.exec(run(line, answer).out)?.[1];
  return { disk, platform, markFile, revive, run, faultOf };
}

describe('the arguments of the archive tool', () => {
  it('are as many as its help says', () => {
    const { platform } = new WatchedDisk();
    const counts = ARCHIVE_TOOL.commands.map((name) => [
      name,
      [0, 1, 2, 3, 4, 5]
        .filter((count) => !runTool(platform, name + ' 1'.repeat(count)).err.includes(ARCHIVE_TOOL.help))
        .join(),
    ]);
    assert.deepEqual(Object.fromEntries(counts), {
      capacity: '0,1',
      checksum: '1,2,3',
      compact: '0',
      'count-entries': '0',
      'delete-orphaned-segments': '0,1',
      describe: '0,1',
      'describe-all': '0',
      dump: '0,1',
      errors: '0',
      'mark-invalid': '1',
      'mark-valid': '1',
      'max-entries': '0,1',
      migrate: '0',
      pid: '0',
      verify: '0,1,2,3,4',
    });
  });

  it('are refused with the reason', () => {
    const { run } = newDirectory();
    for (const [line, code, reason] of [
      ['verify 1 2 3 4 5', 255, /^Usage/],
      ['verfy', 255, /^ERR: Invalid command 'verfy'.*verify/],
      ['dump -a', 255, /has no flag '-a'/],
      ['dump 0', 1, /Invalid fragmentCountLimit=0/],
      ['capacity 1e3', 1, /capacity must be an integer/],
      [`describe ${2 ** 53}`, 1, /must be an integer/],
      ['verify 0 x', 1, /not 'x'/],
      ['verify -checksum CRC-32 -a', 1, /must be an integer/],
      ['verify -checksum', 1, /must be specified/],
      ['checksum ', 1, /must be specified/],
    ] as const) {
      const { exitCode, out, err } = run(line);
      assert.deepEqual([exitCode, out], [code, ''], line);
      assert.match(err, reason);
    }
  });
});

describe('the commands of the archive tool', () => {
  it('write nothing beside an archive that runs', () => {
    const { run, revive, disk } = newDirectory();
    revive();
    for (const line of [
      'capacity 4096',
      'checksum CRC-32',
      'compact',
      'delete-orphaned-segments',
      'mark-invalid 0',
      'migrate',
    ]) {
      assert.match(run(line).err, /an archive is running/);
    }
    disk.put(CATALOG, STOP_POSITION, -1, -1);
    for (const line of ['capacity', 'count-entries', 'describe', 'describe 0', 'dump', 'verify']) {
      assert.deepEqual(
        disk.during(() => assert.equal(run(line).exitCode, 0), /open (catalog|0-0.rec) r\+/),
        [],
        line,
      );
    }
  });

  it('make the catalog longer, also with a damaged mark file or none', () => {
    const { run, disk } = newDirectory();
    assert.deepEqual(
      ['capacity', 'capacity 4096', 'capacity 64'].map((line) => run(line).out),
      ['2048\n', '4096\n', '4096\n'],
    );
    disk.files.remove(`${DIR}/archive-mark.dat`);
    assert.deepEqual(
      [run('capacity 5000').out, run('pid').err],
      ['5000\n', 'ERROR - there is no mark file /archive/archive-mark.dat\n'],
    );
    disk.create('archive-mark.dat', 8);
    assert.equal(run('capacity 6000').out, '6000\n');
  });

  it('print the errors of an archive whose driver has left nothing', () => {
    const { run, markFile, platform } = newDirectory();
    new DistinctErrorLog(markFile.errorBuffer, platform.clock).record(new Error('broken'));
    assert.match(
      run('errors').out,
      /^Archive error log:\n.*broken.*\n\nAeron driver error log \(directory: \):\nno error log found .*\n$/s,
    );
  });

  it('compact the catalog to its valid entries, which keep their hashes, and give no id again', () => {
    const { run, disk, platform } = newDirectory();
    const catalog = disk.catalog();
    [1, 2].forEach((recordingId) => void catalog.addNewRecording(disk.record([32], { recordingId })));
    catalog.close();
    run('mark-invalid 2');
    assert.match(run('compact', ' YES ').out, /deleted 1 records and reclaimed 256 bytes/);
    const { capacity, entryCount, nextRecordingId, isAsLeft } = Catalog.openForTool({ platform, archiveDir: DIR });
    assert.deepEqual(
      [capacity, entryCount, nextRecordingId, isAsLeft, disk.segments],
      [32 + 512, 2, 3, true, [NAME, `${NAME}.sums`, '1-0.rec']],
    );
  });

  it('migrate step by step, each after a synced note, and keep long channels', () => {
    const { run, disk, markFile, platform } = newDirectory([], 262_144);
    const channel = 'x'.repeat(200);
    const catalog = disk.catalog();
    catalog.replaceRecording(0, {
      ...catalog.recordingSummary(0),
      termBufferLength: 131_072,
      startTimestamp: 1,
      strippedChannel: channel,
      originalChannel: channel,
      sourceIdentity: channel,
    });
    catalog.close();
    const described = run('describe 0').out;
    disk.files.rename(`${DIR}/0-262144.rec`, `${DIR}/${NAME}`);
    markFile.putVersion(1);
    for (const version of [65_536, 131_072]) {
      const next = `migration-${version}-to-${version + 65_536}.dat`;
      disk.create(next);
      assert.match(
        disk.during(() => run('migrate'), /sync migration/)[0]!,
        new RegExp(`^sync migration-\\d+-to-${version}.dat$`),
      );
      assert.equal(disk.bytesOf(CATALOG).getInt32(0), version);
      platform.files.remove(`${DIR}/${next}`);
    }
    run('migrate');
    assert.deepEqual([run('describe 0').out, disk.segments[0]], [described, '0-262144.rec']);
  });

  it('dump what is known about a recording before its frames', () => {
    const { run } = newDirectory([16]);
    const lines = run('dump', 'n')
      .out.replace(/\(sbe.*?\)/g, '')
      .split('\n')
      .slice(4);
    assert.deepEqual(lines.slice(0, 10), [
      '',
      'Dumping up to 9223372036854775807 fragments per recording',
      '',
      '',
      'Recording 0',
      '  channel: aeron:udp?endpoint=localhost:3333',
      '  streamId: 33',
      '  stream length: 64',
      '[RecordingDescriptorHeader]:length=224|state=VALID|checksum=0|reserved=0',
      run('describe 0').out.replace(/\(sbe.*?\)|\n/g, ''),
    ]);
    assert.equal(lines.filter((line) => line.startsWith('|0')).length, 1);
  });

  it('make a sound recording valid again, and trust no hashes after another archive has changed the catalog', () => {
    const { run, disk, faultOf } = newDirectory();
    run('mark-invalid 0');
    disk.put(CATALOG, STOP_POSITION, 128);
    disk.put(NAME, 40, 0);
    assert.deepEqual([faultOf('verify'), run('count-entries').out], [undefined, '1\n']);
  });

  it('delete the orphaned segments of one recording or of all, but none after the start of an active one', () => {
    for (const line of ['delete-orphaned-segments', 'delete-orphaned-segments 0']) {
      const { run, disk } = newDirectory([32], 131_072);
      const own = disk.segments;
      const left = () => {
        [NAME, '0-262144.rec'].forEach((name) => void disk.create(name));
        run(line);
        return disk.segments;
      };
      assert.deepEqual(left(), own);
      disk.put(CATALOG, STOP_POSITION, -1, -1);
      assert.deepEqual(left(), [...own, '0-262144.rec']);
    }
  });

  it('dump damaged data too, with a warning', () => {
    const { run, disk } = newDirectory();
    assert.equal(run('dump').err, '');
    disk.put(NAME, 40, 1);
    const { exitCode, out, err } = run('dump');
    assert.deepEqual([exitCode, out.match(/Frame at/g)?.length], [0, 3]);
    assert.match(err, /^\(recordingId=0\) WARNING: .*0-0\.rec is not what was recorded \(positions 0 to 192\).*\n$/);
  });

  it('dump each kind of frame, and ask again after each limit', () => {
    const { run, disk } = newDirectory([0, 0, 0, 0, 0], 64);
    [0x1_8000, 0x1_0000, 0x1_4000, 0x9_0000, 0].forEach(
      (flagsAndType, i) => void disk.put(NAME, 68 + 32 * i, flagsAndType),
    );
    const frame = (position: number, text: string) =>
      `\nFrame at position [${position}] data at offset [${position + 32}] with length = 0\n${text}\n`;
    const question = (remaining: number) =>
      `${remaining} bytes of (from 160) remaining in recording id 0\n\nSpecified frame limit 2 reached. Continue? (y/n): `;
    const { exitCode, out } = run('dump 2');
    assert.deepEqual(
      [exitCode, out.slice(out.indexOf('\nFrame at'))],
      [
        0,
        [
          frame(64, 'Fragmented frame. BEGIN_FRAGMENT\n'),
          frame(96, 'Fragmented frame. \n'),
          question(96),
          frame(128, 'Fragmented frame. END_FRAGMENT\n'),
          frame(160, 'Unexpected frame type 9'),
          question(32),
          frame(192, 'PADDING FRAME'),
        ].join(''),
      ],
    );
    assert.equal(run('dump 1', 'n').exitCode, 0);
    disk.put(NAME, 96, 0);
    assert.match(run('dump').out, /ERR: no frame at position=96, before stopPosition=224/);
    disk.files.remove(`${DIR}/${NAME}`);
    assert.equal(run('dump').exitCode, 255);
    assert.match(newDirectory([]).run('dump').out, /\nRecording is empty\n$/);
    assert.equal(
      formatHexDump(Uint8Array.of(0, 0x1f, 0x20, 0x7e, 0x7f, 1), 1, 4).split('\n')[3],
      `|00000000|${' 1f 20 7e 7f'.padEnd(49)}|${'. ~.'.padEnd(16)}|`,
    );
  });

  it('name each file before they read it as a whole, and write checksums that verify accepts', () => {
    const { platform, disk } = newDirectory([32, 65_504, 32], 65_536 - 96);
    const filesOf = (line: string) => {
      const names: string[] = [];
      const terminal = {
        print: (text: string) => assert.match(text, /OK/),
        err: assert.fail,
        readLine: () => undefined,
        onFile: (path: string) => names.push(path.slice(9)),
      };
      assert.equal(runArchiveTool(platform, [DIR, ...line.split(' ')], terminal), 0);
      return names;
    };
    const all = [NAME, '0-131072.rec'];
    assert.deepEqual(['verify', 'checksum CRC-32', 'checksum CRC-32 0 -a', 'verify -a -checksum CRC-32'].map(filesOf), [
      all.slice(1),
      all.slice(1),
      all,
      all,
    ]);
    assert.deepEqual([disk.segments, disk.bytesOf(NAME).getInt32(65_504 + 12)], [all, -5]);
  });

  it('say why they cannot read a file', () => {
    const damages: Array<[(disk: WatchedDisk) => unknown, string, string?]> = [
      [(disk) => disk.cut(NAME, 80), 'failed to read fragment header'],
      [(disk) => disk.cut(NAME, 100), 'failed to read 32 byte(s) of data at offset 96'],
      [
        (disk) => disk.put(NAME, 64, 65_504),
        'invalid frame length 65504 at offset 64',
        'fragment of length=65504 at offset=64 extends beyond its term of 65536 bytes',
      ],
      [
        (disk) => Object.assign(disk, { refuses: /open 0-0/ }),
        'failed to checksum: the disk refuses',
        'failed to verify file: the disk refuses',
      ],
    ];
    for (const [damage, ofChecksum, ofVerify = ofChecksum] of damages) {
      const { disk, faultOf } = newDirectory();
      damage(disk);
      assert.deepEqual([faultOf('verify'), faultOf('checksum CRC-32')], [ofVerify, ofChecksum]);
    }
  });

  it('take an empty message or recording for no fault, an empty first frame for one, and leave a purged recording invalid', () => {
    const { disk, faultOf, run } = newDirectory([0]);
    assert.equal(faultOf('verify'), undefined);
    disk.put(NAME, 0, 0);
    assert.equal(faultOf('verify'), 'empty fragment at position=0 (offset=0), before stopPosition=32');
    disk.files.remove(`${DIR}/${NAME}`);
    assert.deepEqual([faultOf('verify -a'), run('count-entries').out], [undefined, '0\n']);
    const empty = newDirectory([], 64);
    empty.disk.files.remove(`${DIR}/${NAME}`);
    assert.equal(empty.faultOf('verify -a'), undefined);
  });

  it('cut off a last frame with an empty page only with consent, and not if its checksum is right', () => {
    const { disk, run } = newDirectory([32, 8192]);
    disk.erase(NAME, 4096, 8192);
    const stopAfter = (line: string, answer: string) => {
      disk.put(CATALOG, STOP_POSITION, -1, -1);
      run('checksum CRC-32');
      assert.equal(run(line, answer).exitCode, 0);
      return disk.bytesOf(CATALOG).getInt64(STOP_POSITION);
    };
    assert.deepEqual(
      [
        stopAfter('verify', 'n'),
        stopAfter('verify -checksum CRC-32', 'y'),
        stopAfter('verify', 'y'),
        disk.bytesOf(NAME).getInt32(64),
      ],
      [8288, 8288, 64, 0],
    );
  });

  it('compare no hashes of the segment that a running archive writes', () => {
    const { disk, faultOf, revive } = newDirectory([65_504, 65_504, 32]);
    revive();
    disk.put('0-131072.rec', 40, 0);
    assert.match(faultOf('verify')!, /not what was recorded/);
    disk.catalog().extendRecording(0, 1, 1, 1);
    assert.equal(faultOf('verify -a'), undefined);
    disk.put(NAME, 40, 0);
    assert.match(faultOf('verify -a')!, /not what was recorded/);
  });
});
