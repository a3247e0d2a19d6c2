import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { RecordingState } from '../../../src/archive/codecs/mod.ts';
import { CatalogFile } from '../../../src/archive/server/catalog/catalog-file.ts';
import { CatalogJournal, couldBe } from '../../../src/archive/server/catalog/catalog-journal.ts';
import {
  Catalog,
  CatalogEntry,
  type CatalogToolOptions,
  crc32c,
  MAX_CATALOG_CAPACITY,
} from '../../../src/archive/server/mod.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const CATALOG = 'archive.catalog';
const JOURNAL = 'archive.catalog.journal';
const K64 = 65_536;
const REFUSED = /the disk refuses/;

/** A stopped recording whose entry has exactly this length: header, numbers and the lengths of the texts take 124 bytes. */
const entryOf = (length = 128, stopPosition = 64) => ({
  ...newRecording(0, 'x'.repeat(length - 124)),
  strippedChannel: '',
  sourceIdentity: '',
  stopPosition,
});
const forTool = ({ platform }: WatchedDisk, options: Partial<CatalogToolOptions> = {}) =>
  Catalog.openForTool({ platform, archiveDir: DIR, ...options });
const change = (offset: number, before: number[], after: number[]) => ({
  offset,
  before: Uint8Array.from(before),
  after: Uint8Array.from(after),
});

function stopsIn(catalog: Catalog): number[] {
  const stops: number[] = [];
  catalog.forEachValidFrom(0, (entry) => stops.push(entry.summary().stopPosition));
  return stops;
}

function diskWith(...entries: ReturnType<typeof entryOf>[]): WatchedDisk {
  const disk = new WatchedDisk();
  const catalog = disk.catalog();
  entries.forEach((entry) => void catalog.addNewRecording(entry));
  catalog.close();
  return disk;
}

/** The file of a catalog that has only zeros. */
function emptyFile(length = 256, syncLevel = 1) {
  const disk = new WatchedDisk();
  disk.create(CATALOG, length);
  const open = () => CatalogFile.open({ files: disk.files, archiveDir: DIR, mode: 'own', syncLevel });
  const file = open();
  const put = (offset: number, byte = 1, isForced = true) =>
    file.change([{ offset, after: Uint8Array.of(byte) }], isForced);
  return { disk, file, put, open, journal: () => CatalogJournal.open(disk.files, DIR, false) };
}

describe('what a catalog asks of its disk', () => {
  it('is to sync new files before their names, and nothing when it is opened again', () => {
    const disk = new WatchedDisk();
    assert.deepEqual(
      disk.during(() => disk.catalog().close()),
      [
        ...['write updated 0+32', 'truncate updated 2048', 'sync updated', 'sync directory'],
        ...['allocate journal 0+131072', 'sync journal', 'sync directory'],
        'sync catalog',
      ],
    );
    assert.equal(disk.opened.size, 0);
    assert.equal(disk.catalog().isClosed, false);
    assert.deepEqual(
      disk.during(() => disk.catalog()),
      [],
    );
    assert.deepEqual(
      disk.during(() => forTool(disk, { isWritable: true, catalogCapacity: 2048 })),
      [],
    );
  });

  it('is to sync the journal before each change, and that change before the next record', () => {
    const { disk, file, put } = emptyFile();
    assert.deepEqual(
      disk.during(() => put(40)),
      ['write journal 0+32', 'sync journal', 'write catalog 40+1'],
    );
    assert.deepEqual(
      disk.during(() => put(41)),
      ['sync catalog', 'write journal 65536+32', 'sync journal', 'write catalog 41+1'],
    );
    assert.deepEqual(
      disk.during(() => file.grow(512)),
      ['truncate catalog 512', 'sync catalog'],
    );
  });

  it('is to write a change again, once, after its sync has failed', () => {
    const { disk, put } = emptyFile();
    put(40);
    disk.refuses = /sync catalog/;
    assert.throws(() => put(41), REFUSED);
    assert.deepEqual(
      disk.during(() => put(42), /catalog/),
      [40, 41, 42].map((offset) => `write catalog ${offset}+1`),
    );
    disk.refuses = undefined;
    assert.deepEqual(
      disk.during(() => put(43), /catalog/),
      ['sync catalog', 'write catalog 43+1'],
    );
  });

  it('is nothing about the old file after it was rewritten', () => {
    const { disk, file, put, journal } = emptyFile();
    disk.refuses = /write catalog/;
    assert.throws(() => put(40), REFUSED);
    disk.refuses = undefined;
    const content = AtomicBuffer.allocate(64);
    content.u8[40] = 9;
    file.replaceAll(content, 64);
    assert.deepEqual([disk.opened.size, journal().changes, file.hasSum(64)], [2, [], false]);
    assert.deepEqual(
      disk.during(() => put(200), /catalog/),
      ['read catalog 64+192', 'write catalog 200+1'],
    );
  });

  it('is to read only the used part of the file, in steps that double, and each byte once', () => {
    const { disk, file, put } = emptyFile(5 * K64);
    const readsFor = (length: number) => disk.during(() => assert(file.load(length)), /read/);
    assert.deepEqual(readsFor(32), []);
    put(K64 - 1);
    assert.deepEqual([K64, K64 + 1, 2 * K64, 2 * K64 + 1, 4 * K64 + 1, 5 * K64].map(readsFor), [
      [],
      ['read catalog 65536+65536'],
      [],
      ['read catalog 131072+131072'],
      ['read catalog 262144+65536'],
      [],
    ]);
    assert.deepEqual([file.load(5 * K64 + 1), file.image.capacity, file.image.u8[K64 - 1]], [false, 5 * K64, 1]);
  });

  it('is to keep its sum up to date, whatever its value', () => {
    const { file, put } = emptyFile();
    put(20, 1);
    put(40);
    assert.notEqual(file.image.getInt32(20), 1);
    put(40, 0);
    assert.equal(file.image.getInt32(20), 1);
    file.replaceAll(file.image, 64);
    assert.equal(file.image.getInt32(20), 0);
  });

  it('is to read what a change overwrites, for the journal, also at the end of the file', () => {
    const { disk, put, journal } = emptyFile(K64 + 8);
    disk.put(CATALOG, K64, 7);
    put(K64);
    assert.deepEqual(journal().changes, [change(K64, [7], [1])]);
    put(K64 + 8);
    assert.deepEqual(journal().changes, [change(K64 + 8, [0], [1])]);
  });

  it('is not to cut the file when it takes back a change in the middle', () => {
    const { disk, file, put, journal } = emptyFile();
    put(40, 1);
    disk.refuses = /write catalog/;
    assert.deepEqual(
      disk.during(() => assert.throws(() => put(40, 2, false), REFUSED), /truncate/),
      [],
    );
    assert.deepEqual([file.image.u8[40], journal().changes.at(-1)], [1, change(40, [2], [1])]);
  });

  it('is to sync a repeated change before it forgets it, and to repeat none that does not fit the file', () => {
    for (const [left, writes] of [
      [change(40, [0], [1]), ['write catalog 40+1']],
      [change(40, [2], [1]), []],
      [change(255, [0, 0], [1, 1]), []],
    ] as const) {
      const { disk, open, journal } = emptyFile();
      journal().write([left]);
      assert.deepEqual(disk.during(open), [...writes, 'sync catalog', 'write journal 65536+16', 'sync journal']);
    }
  });

  it('is to close its files when a change cannot be repeated', () => {
    const { disk, file, put, open } = emptyFile();
    put(40);
    file.abandon();
    disk.refuses = /write/;
    assert.throws(open, REFUSED);
    assert.equal(disk.opened.size, 0);
  });

  it('is a single sync for all changes of a tool', () => {
    const disk = diskWith(entryOf());
    const repair = () => {
      const catalog = forTool(disk, { isWritable: true });
      catalog.putState(32, RecordingState.INVALID);
      catalog.putState(32, RecordingState.VALID);
      catalog.updateChecksum(32);
      catalog.close();
    };
    assert.deepEqual(disk.during(repair), ['write catalog 36+4', 'write catalog 36+4', 'sync catalog']);
  });
});

describe('a catalog whose disk has refused a write', () => {
  it('writes positions, states, versions and checksums when it closes', () => {
    const changes: Array<(catalog: Catalog) => void> = [
      (catalog) => catalog.recordingStopped(0, 96, 5),
      (catalog) => catalog.recordingMigrated(0, 1),
      (catalog) => catalog.putStop(32, 96, 5),
      (catalog) => catalog.putVersion(0x030200),
      (catalog) => catalog.updateChecksum(32),
    ];
    for (const apply of changes) {
      const [sound, failing] = [undefined, /write/].map((refuses) => {
        const disk = diskWith(entryOf(), entryOf());
        const catalog = forTool(disk, { isWritable: true, checksum: crc32c() });
        disk.refuses = refuses;
        refuses === undefined ? apply(catalog) : assert.throws(() => apply(catalog), REFUSED);
        disk.refuses = undefined;
        catalog.close();
        return disk.bytesOf(CATALOG).u8;
      });
      assert.deepEqual(failing, sound);
    }
  });

  it('keeps later changes, wherever the rewriting of its file has failed', () => {
    for (const refuses of [/sync updated/, /sync directory/, /open catalog/, /write journal/]) {
      for (const added of [[], [128], [4096]]) {
        const disk = diskWith(entryOf(), entryOf());
        const catalog = disk.catalog();
        disk.refuses = refuses;
        assert.throws(() => catalog.replaceRecording(0, entryOf(256, 32)), REFUSED);
        disk.refuses = undefined;
        added.forEach((length) => void catalog.addNewRecording(entryOf(length, length)));
        catalog.recordingStopped(1, 96, 5);
        const stops = stopsIn(catalog);
        assert.deepEqual(stops.slice(1), [96, ...added]);
        assert.deepEqual(stopsIn(forTool(disk)), stops, `${refuses}`);
      }
    }
  });

  it('writes its first sum when it closes', () => {
    const { disk, file, put, open } = emptyFile();
    put(40);
    disk.refuses = /write/;
    assert.throws(() => file.beginSum(64), REFUSED);
    disk.refuses = undefined;
    file.close();
    const again = open();
    assert(again.load(64) && again.hasSum(64));
  });

  it('has nothing of a new recording', () => {
    const disk = new WatchedDisk();
    const catalog = disk.catalog();
    disk.refuses = /write/;
    assert.throws(() => catalog.addNewRecording(entryOf()), REFUSED);
    disk.refuses = undefined;
    catalog.close();
    assert.deepEqual(stopsIn(forTool(disk)), []);
  });
});

describe('the journal of a catalog', () => {
  /** A change whose record has this length. */
  const filling = (length: number) => [
    { offset: 0, before: new Uint8Array(length / 2 - 12), after: new Uint8Array(length / 2 - 12) },
  ];

  it('has the format that other releases read after a crash', () => {
    const disk = new WatchedDisk();
    const journal = CatalogJournal.open(disk.files, DIR, false);
    const changes = [change(40, [1, 0, 0, 0], [2, 0, 0, 0]), change(50, [3], [4])];
    journal.write(changes);
    const bytes = disk.bytesOf(JOURNAL);
    assert.deepEqual(
      [...bytes.i32.subarray(0, 12)],
      [0x6c6a_7263, 32, crc32c().compute(bytes, 16, 32), 1, 40, 4, 1, 2, 50, 1, 0x0403, 0],
    );
    assert.deepEqual(journal.changes, changes);
  });

  it('uses its two places in turn for records that fill them, across restarts, and more room only for longer ones', () => {
    const disk = new WatchedDisk();
    const open = () => CatalogJournal.open(disk.files, DIR, false);
    const places = [
      filling(K64),
      filling(K64),
      filling(K64),
      filling(32),
      filling(32),
      filling(32),
      filling(K64 + 8),
      filling(K64 + 8),
      [],
    ].map((changes) => {
      const [write] = disk.during(() => open().write(changes), /write/);
      assert.deepEqual(open().changes, changes);
      return Number(/\d+/.exec(write!)) / K64;
    });
    assert.deepEqual(places, [0, 1, 0, 1, 0, 1, 2, 0, 2]);
  });

  it('has nothing to do when it is new', () => {
    assert.deepEqual(CatalogJournal.open(new WatchedDisk().files, DIR, false).changes, []);
  });

  it('has nothing left to do when an empty record is the last thing in its file', () => {
    const { files } = new WatchedDisk();
    const journal = CatalogJournal.open(files, DIR, false);
    journal.write(filling(K64 + 8));
    journal.write([]);
    assert.deepEqual(CatalogJournal.open(files, DIR, false).changes, []);
  });

  it('explains only the old and the new value of a byte', () => {
    assert.deepEqual(
      [0, 1, 2, 3, 4].filter((byte) => couldBe([change(40, [1, 2], [3, 4])], 41, byte)),
      [2, 4],
    );
  });
});

describe('the entries of a catalog', () => {
  it('are empty until they are moved to a recording, and then have all of its numbers', () => {
    const entry = new CatalogEntry();
    assert.deepEqual([entry.buffer.capacity, entry.offset, entry.frameLength], [0, 0, 0]);
    const recording = { ...entryOf(), segmentFileLength: K64 };
    const { startTimestamp, strippedChannel, originalChannel, sourceIdentity, ...numbers } = recording;
    const catalog = diskWith(recording).catalog();
    catalog.wrap(0, entry);
    assert.deepEqual(
      [entry.summary(), entry.offset, entry.frameLength, entry.descriptor.stopTimestamp()],
      [{ ...numbers, recordingId: 0 }, 32, 128, -1],
    );
    catalog.extendRecording(0, 5, 2n ** 60n, 6);
    assert.equal(entry.correlationId, 2n ** 60n);
  });

  it('can be read by a tool unless their terms are empty or longer than a segment', () => {
    const catalog = forTool(
      diskWith(...[1, 0, 4 * K64].map((termBufferLength) => ({ ...entryOf(), termBufferLength }))),
    );
    assert.equal(catalog.recordingSummary(0).termBufferLength, 1);
    throwsCode(() => catalog.recordingSummary(1), 'INVALID_CATALOG');
    throwsCode(() => catalog.recordingSummary(2), 'INVALID_CATALOG');
  });

  it('fill the file to its last byte, and move when one before them gets longer', () => {
    const disk = new WatchedDisk();
    const catalog = disk.catalog({ catalogCapacity: 32 + 128 });
    assert.deepEqual(
      disk.during(() => catalog.addNewRecording(entryOf()), /truncate/),
      [],
    );
    const longer = disk.catalog({ catalogCapacity: 32 + 192 + 128 });
    longer.addNewRecording(entryOf(128, 96));
    assert.deepEqual(
      disk.during(() => longer.replaceRecording(0, entryOf(192)), /truncate catalog/),
      [],
    );
    assert.deepEqual([stopsIn(longer), longer.forEachValidFrom(0, () => false)], [[64, 96], 1]);
    assert.deepEqual([longer.findLast(0, -5, 33, ''), longer.findLast(0, 0, 0, '')], [1, -1]);
  });

  it('are read beyond the first 64 KiB, and end where no header fits', () => {
    const disk = diskWith(entryOf(K64 - 64), entryOf(128, 96));
    disk.put(CATALOG, K64 + 96, 96);
    disk.cut(CATALOG, K64 + 96 + 31);
    assert.deepEqual(stopsIn(forTool(disk)), [64, 96]);
  });

  it('need no padding at the end of the file, and no more than their numbers for a summary', () => {
    for (const alignment of [64, 16]) {
      const disk = diskWith(entryOf());
      disk.put(CATALOG, 16, alignment);
      disk.put(CATALOG, 32, 80);
      disk.cut(CATALOG, 32 + 112);
      assert.deepEqual(stopsIn(forTool(disk)), [64]);
    }
  });

  it('are aligned to a power of two up to 1024, which old files do not say', () => {
    const disk = diskWith();
    const layoutWith = (alignment: number) => {
      disk.put(CATALOG, 8, 5, 0, alignment);
      const catalog = disk.catalog();
      return [catalog.alignment, catalog.endOffset, catalog.nextRecordingId, disk.bytesOf(CATALOG).getInt32(8)];
    };
    assert.deepEqual([1024, 0].map(layoutWith), [
      [1024, 32, 5, 5],
      [1024, 1024, 0, 5],
    ]);
    throwsCode(() => layoutWith(96), 'INVALID_CATALOG');
    throwsCode(() => layoutWith(2048), 'INVALID_CATALOG');
  });

  it('have 1 MiB by default, and less than 2 GiB at most', () => {
    const disk = new WatchedDisk();
    const { platform, errorHandler } = disk;
    assert.equal(Catalog.open({ platform, archiveDir: DIR, catalogFileSyncLevel: 0, errorHandler }).capacity, 2 ** 20);
    assert.equal(forTool(disk, { catalogCapacity: MAX_CATALOG_CAPACITY }).capacity, 2 ** 20);
    throwsCode(() => forTool(disk, { catalogCapacity: 2 ** 31 }), 'CONFIGURATION');
  });

  it('vouch for the hashes of segments only since an archive with that option has opened them', () => {
    const disk = diskWith(entryOf());
    const kept = [false, true, true, false].map((recordHashes) => {
      disk.create('0-0.rec.sums');
      const catalog = disk.catalog({ recordHashes });
      catalog.addNewRecording(entryOf());
      return disk.segments.length;
    });
    assert.deepEqual(kept, [0, 0, 1, 1]);
  });
});
