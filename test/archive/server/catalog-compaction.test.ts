import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RecordingState } from '../../../src/archive/codecs/mod.ts';
import { Catalog } from '../../../src/archive/server/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { dyingPlatform, Killed } from './dying-platform.ts';
import { newRecording } from './recorded.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const PURGES = 1000;

const add = (catalog: Catalog) => catalog.addNewRecording({ ...newRecording(0), stopPosition: 64 });
const purge = (catalog: Catalog, recordingId: number) => catalog.changeState(recordingId, RecordingState.DELETED);
const fail = (error: unknown): never => {
  throw error;
};

function idsIn(platform: Platform) {
  const catalog = Catalog.openForTool({ platform, archiveDir: DIR });
  const all: number[] = [];
  const valid: number[] = [];
  catalog.forEach(({ recordingId }) => void all.push(recordingId));
  catalog.forEachValidFrom(0, ({ recordingId }) => valid.push(recordingId));
  catalog.close();
  return { all, valid, next: catalog.nextRecordingId };
}

/** Has the valid recordings 1, 3, 1002 and 1003, and one purge too few for a compaction. */
function aged(disk: WatchedDisk, options: Parameters<WatchedDisk['catalog']>[0] = {}): Catalog {
  const catalog = disk.catalog(options);
  for (let id = 0; id < PURGES + 4; id++) {
    add(catalog);
    if (id > 0 && ![1, 3, 1002, 1003].includes(id)) {
      purge(catalog, id);
    }
  }
  return catalog;
}

describe('the catalog of an archive that purges recordings', () => {
  it('stays short, and never gives an id twice', () => {
    const disk = new WatchedDisk();
    const catalog = disk.catalog({ recordHashes: true });
    const log = add(catalog);
    let longest = 0;
    for (let id = 1; id <= 3 * PURGES; id++) {
      assert.equal(add(catalog), id);
      purge(catalog, id);
      catalog.compactIfDue(fail);
      catalog.setStopPosition(log, 32 * id);
      longest = Math.max(longest, catalog.endOffset);
    }
    catalog.close();
    assert(longest < 300 * PURGES, `${longest} bytes`);
    assert.deepEqual(idsIn(disk.platform), { all: [log, 3 * PURGES], valid: [log], next: 3 * PURGES + 1 });
    const again = Catalog.openForTool({ platform: disk.platform, archiveDir: DIR });
    assert.deepEqual([again.stopPosition(log), again.isAsLeft], [96 * PURGES, true]);
  });

  it('keeps invalid recordings, and purged ones whose files still have to be deleted', () => {
    const disk = new WatchedDisk();
    const catalog = aged(disk);
    catalog.changeState(1, RecordingState.INVALID);
    disk.create('7-0.rec');
    catalog.compactIfDue(fail);
    assert.equal(idsIn(disk.platform).all.length, PURGES + 4);
    purge(catalog, 0);
    catalog.compactIfDue(fail);
    catalog.setStopPosition(1002, 32);
    assert.deepEqual(idsIn(disk.platform), { all: [1, 3, 7, 1002, 1003], valid: [3, 1002, 1003], next: 1004 });
    assert.deepEqual([3, 1002, 1003].map(catalog.stopPosition, catalog), [64, 32, 64]);
  });

  it('is not rewritten while most of its recordings are valid', () => {
    const disk = new WatchedDisk();
    const catalog = aged(disk);
    purge(catalog, 0);
    Array.from({ length: PURGES }, () => add(catalog));
    assert.deepEqual(
      disk.during(() => catalog.compactIfDue(fail)),
      [],
    );
  });

  it('keeps what a tool has changed meanwhile, and is compacted after the next start', () => {
    const disk = new WatchedDisk();
    const catalog = aged(disk);
    purge(catalog, 0);
    const tool = Catalog.openForTool({ platform: disk.platform, archiveDir: DIR, isWritable: true });
    tool.changeState(3, RecordingState.INVALID);
    tool.close();
    catalog.compactIfDue(fail);
    catalog.close();
    disk.catalog().compactIfDue(fail);
    assert.deepEqual(idsIn(disk.platform), { all: [1, 3, 1002, 1003], valid: [1, 1002, 1003], next: 1004 });
  });

  it('reports a disk that refuses any step, and continues', () => {
    for (const refuses of [/write journal/, /sync catalog/, /write updated/, /sync directory/, /open catalog/]) {
      const disk = new WatchedDisk();
      const catalog = aged(disk);
      purge(catalog, 0);
      disk.refuses = refuses;
      catalog.compactIfDue(disk.errorHandler);
      disk.refuses = undefined;
      purge(catalog, 3);
      add(catalog);
      assert.deepEqual(
        [disk.errors, idsIn(disk.platform).valid],
        [['the disk refuses'], [1, 1002, 1003, 1004]],
        `${refuses}`,
      );
    }
  });

  for (const catalogFileSyncLevel of [0, 1]) {
    it(`loses no recording in a crash at any point of a compaction, at sync level ${catalogFileSyncLevel}`, () => {
      const first = new WatchedDisk();
      aged(first).close();
      const bytes = first.bytesOf('archive.catalog').u8;
      const lengths = new Set<number>();
      for (let changes = 0, isKilled = true; isKilled; changes++) {
        for (const unsynced of [undefined, 'lost', 'torn'] as const) {
          const { files, host, platform } = new WatchedDisk();
          files.writeWhole(`${DIR}/archive.catalog`, bytes);
          const options = { archiveDir: DIR, catalogCapacity: 2048, catalogFileSyncLevel, errorHandler: fail };
          Catalog.open({ ...options, platform }).close();
          files.syncDirectory(DIR);
          files.syncDirectory('/');
          isKilled = false;
          try {
            const catalog = Catalog.open({ ...options, platform: dyingPlatform(platform, changes) });
            // Recording 1 takes the place of this one, whose purge is the journal's last record.
            purge(catalog, 0);
            catalog.compactIfDue(fail);
          } catch (error) {
            assert(error instanceof Killed, String(error));
            isKilled = true;
          }
          if (unsynced !== undefined) {
            host.crash({ unsynced });
          }
          const again = host.process('again').platform;
          Catalog.open({ ...options, platform: again }).close();
          const { all, valid, next } = idsIn(again);
          assert.deepEqual([valid.slice(-4), next], [[1, 3, 1002, 1003], 1004], `change ${changes}, ${unsynced}`);
          lengths.add(all.length);
        }
      }
      assert.deepEqual(lengths, new Set([PURGES + 4, 4]));
    });
  }
});
