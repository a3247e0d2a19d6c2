import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RecordingState } from '../../../src/archive/codecs/mod.ts';
import type { CatalogEntry } from '../../../src/archive/server/catalog/catalog-entry.ts';
import { replaceCatalog } from '../../../src/archive/server/catalog/catalog-file.ts';
import { CatalogIndex } from '../../../src/archive/server/catalog/catalog-index.ts';
import { CatalogJournal } from '../../../src/archive/server/catalog/catalog-journal.ts';
import { Catalog, crc32 } from '../../../src/archive/server/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';

const DIR = '/archive';
const PATH = `${DIR}/archive.catalog`;
const stopped = (startPosition: number, stopPosition: number, alias = '') => ({
  ...newRecording(startPosition, `aeron:ipc?alias=${alias}`),
  stopPosition,
});

/** A machine with an archive directory. */
class Machine {
  readonly host;
  platform;

  constructor(seed = 1) {
    this.host = new SimulatedWorld({ seed }).host('a');
    this.platform = this.host.process('archive').platform;
    this.platform.files.makeDirectories(DIR);
    this.platform.files.syncDirectory('/');
  }

  open(catalogCapacity = 2048): Catalog {
    const options = { catalogFileSyncLevel: 1, catalogCapacity, recordHashes: true, errorHandler: () => {} };
    return Catalog.open({ platform: this.platform, archiveDir: DIR, ...options });
  }

  losePower(): this {
    this.host.crash({ unsynced: 'lost' });
    this.platform = this.host.process('again').platform;
    return this;
  }
}

function rangesIn(catalog: Catalog): string[] {
  const ranges: string[] = [];
  const count = catalog.forEach((entry) => {
    const { startPosition, stopPosition } = entry.summary();
    ranges.push(entry.isDeleted ? 'deleted' : `${startPosition}-${stopPosition}`);
  });
  assert.equal(count, ranges.length);
  return ranges;
}

describe('the files of a catalog', () => {
  it('have a migration of segments, before the start of a recording or after its end, after a power failure', () => {
    const machine = new Machine();
    const catalog = machine.open();
    [0, 64, 128].forEach((start) => void catalog.addNewRecording(stopped(start, start + 64)));
    catalog.recordingMigrated(0, 1);
    assert.deepEqual(rangesIn(catalog), ['0-0', '0-128', '128-192']);
    catalog.recordingMigrated(2, 1);
    assert.deepEqual(
      [0, 0].map((id) => catalog.changeState(id, RecordingState.DELETED)),
      [true, false],
    );
    assert.deepEqual(rangesIn(machine.losePower().open()), ['deleted', '0-192', '128-128']);
  });

  it('get a migration or a purge that the disk has refused with the next change', () => {
    const machine = new Machine();
    const catalog = machine.open();
    [0, 64].forEach((start) => void catalog.addNewRecording(stopped(start, start + 64)));
    machine.host.disk(DIR).set({ writeError: 1 });
    throwsCode(() => catalog.recordingMigrated(0, 1), 'EIO');
    throwsCode(() => catalog.changeState(0, RecordingState.DELETED), 'EIO');
    throwsCode(() => catalog.addNewRecording(stopped(0, 32)), 'EIO');
    machine.host.disk(DIR).set({ writeError: 0 });
    assert.equal(machine.platform.files.stat(PATH)!.length, 2048);
    catalog.addNewRecording(stopped(0, 96));
    assert.deepEqual(rangesIn(machine.losePower().open()), ['deleted', '0-128', '0-96']);
  });

  it('keep recordings that are added after the disk has refused a longer descriptor', () => {
    const machine = new Machine();
    const catalog = machine.open();
    catalog.addNewRecording(stopped(0, 64));
    machine.host.disk(DIR).set({ writeError: 1 });
    throwsCode(() => catalog.replaceRecording(0, stopped(0, 32, 'x'.repeat(300))), 'EIO');
    machine.host.disk(DIR).set({ writeError: 0 });
    catalog.addNewRecording(stopped(64, 128));
    catalog.close();
    assert.deepEqual(rangesIn(machine.open()), ['0-64', '64-128']);
  });

  it('are whole after a power failure when they were just created, made longer, or rewritten', () => {
    const machine = new Machine();
    machine.open(256);
    let catalog = machine.losePower().open(256);
    const alias = 'x'.repeat(40_000);
    [0, 64].forEach((start) => void catalog.addNewRecording(stopped(start, start + 64, alias)));
    catalog = machine.losePower().open(256);
    catalog.replaceRecording(0, stopped(0, 32, alias.repeat(4)));
    assert.deepEqual(rangesIn(catalog), ['0-32', '64-128']);
    catalog = machine.losePower().open(256);
    assert.deepEqual([rangesIn(catalog), catalog.isAsLeft], [['0-32', '64-128'], true]);
  });

  it('lose the remains of an interrupted rewrite when an archive opens them, and not when a tool reads them', () => {
    const machine = new Machine();
    const { platform } = machine;
    machine.open().close();
    platform.files.writeWhole(`${PATH}.updated`, new Uint8Array(9));
    Catalog.openForTool({ platform, archiveDir: DIR }).close();
    assert(platform.files.exists(`${PATH}.updated`));
    machine.open().close();
    assert.deepEqual(platform.files.list(DIR), ['archive.catalog']);
  });

  it('get the change of a killed archive from its journal, unless another archive has changed the same bytes', () => {
    const outcomeOf = (opener: 'archive' | 'repair' | 'read', byteOfOther?: number) => {
      const machine = new Machine();
      const { platform } = machine;
      const catalog = machine.open();
      catalog.addNewRecording(stopped(0, 64));
      const before = platform.files.readWhole(PATH).slice();
      catalog.setStopPosition(0, 96);
      before[before.indexOf(64, 32 + 32 + 48)] = byteOfOther ?? 64;
      platform.files.writeWhole(PATH, before);
      const isWritable = opener === 'repair';
      const again =
        opener === 'archive' ? machine.open() : Catalog.openForTool({ platform, archiveDir: DIR, isWritable });
      return `${again.stopPosition(0)}, ${CatalogJournal.open(platform.files, DIR, false).changes.length > 0}`;
    };
    assert.deepEqual(
      [outcomeOf('archive'), outcomeOf('repair'), outcomeOf('read'), outcomeOf('repair', 128)],
      ['96, false', '96, true', '64, true', '128, true'],
    );
  });

  it('have the last complete record of the journal, whatever a torn write has left of the next one', () => {
    const change = (byte: number) => [{ offset: 8, before: Uint8Array.of(0), after: Uint8Array.of(byte) }];
    // The magic number, the length, the checksum and the content.
    for (const [offset, byte] of [
      [0, 1],
      [7, 0x80],
      [7, 0x70],
      [8, 1],
      [24, 1],
    ] as const) {
      const { files } = new Machine().platform;
      const journal = CatalogJournal.open(files, DIR, true);
      [1, 2, 3].forEach((value) => void journal.write(change(value)));
      assert.deepEqual(CatalogJournal.open(files, DIR, true).changes, change(3));
      files.open(`${PATH}.journal`, 'r+').write(Uint8Array.of(byte), 0, 1, offset);
      assert.deepEqual(CatalogJournal.open(files, DIR, true).changes, change(2), `offset ${offset}`);
    }
  });

  it('have no journal after a tool has replaced the catalog, and a sum only if it asks for that', () => {
    for (const hasSum of [true, undefined]) {
      const machine = new Machine();
      machine.open().addNewRecording(stopped(0, 64));
      const { files } = machine.platform;
      replaceCatalog(files, DIR, files.readWhole(PATH).slice().fill(0, 20, 24), hasSum);
      assert.deepEqual(files.list(DIR), ['archive.catalog']);
      const catalog = Catalog.openForTool({ platform: machine.losePower().platform, archiveDir: DIR });
      assert.deepEqual([rangesIn(catalog), catalog.isAsLeft], [['0-64'], hasSum === true]);
    }
  });

  it('keep a later entry where it is when a descriptor gets shorter, and have no checksums without that option', () => {
    const machine = new Machine();
    const catalog = machine.open();
    catalog.addNewRecording(stopped(0, 64, 'x'.repeat(300)));
    catalog.addNewRecording(stopped(64, 128));
    const { endOffset } = catalog;
    catalog.replaceRecording(0, stopped(0, 32));
    assert.deepEqual(
      [rangesIn(catalog), catalog.endOffset, catalog.hasRefusals],
      [['0-32', '64-128'], endOffset, false],
    );
    const checkFirst = (entry: CatalogEntry) => {
      assert.deepEqual([entry.header.checksum(), catalog.computeChecksum(entry)], [0, 0]);
      return false;
    };
    assert.deepEqual([catalog.forEach(checkFirst), catalog.forEachValidFrom(0, () => {})], [1, 2]);
  });

  it('are refused for an entry that is shorter than a descriptor or longer than the file, and for impossible terms', () => {
    const damaged = (offset: number, value: number) => {
      const machine = new Machine();
      const catalog = machine.open();
      catalog.addNewRecording(stopped(0, 64));
      catalog.close();
      machine.platform.files.open(PATH, 'r+').write(new Uint8Array(Int32Array.of(value).buffer), 0, 4, offset);
      return machine;
    };
    const read = ({ platform }: Machine) =>
      rangesIn(Catalog.openForTool({ platform, archiveDir: DIR, checksum: crc32() }));
    const [LENGTH, SEGMENT_LENGTH, TERM_LENGTH] = [32, 32 + 32 + 60, 32 + 32 + 64];
    for (const [offset, value] of [
      [LENGTH, 1],
      [LENGTH, 2048 - 63],
      [TERM_LENGTH, 0],
      [SEGMENT_LENGTH, 1024],
    ] as const) {
      throwsCode(() => read(damaged(offset, value)), 'INVALID_CATALOG');
    }
    assert.equal(damaged(TERM_LENGTH, 0).open().hasRefusals, true);
  });

  it('are not synced at sync level 0 while the archive runs', () => {
    const { platform, host } = new Machine();
    const options = {
      platform,
      archiveDir: DIR,
      catalogFileSyncLevel: 0,
      catalogCapacity: 256,
      errorHandler: assert.ifError,
    };
    const catalog = Catalog.open(options);
    host.disk(DIR).set({ syncError: 1 });
    [0, 64].forEach((start) => void catalog.addNewRecording(stopped(start, start + 64)));
    assert.deepEqual([rangesIn(catalog), catalog.capacity > 256], [['0-64', '64-128'], true]);
  });

  it('are refused when an id is negative, repeats or falls', () => {
    for (const ids of [[-1], [0, 5, 5], [0, 5, 3]]) {
      const index = new CatalogIndex();
      ids.slice(0, -1).forEach((id) => void index.add(id, 64 * id));
      throwsCode(() => index.add(ids.at(-1)!, 640), 'INVALID_CATALOG');
    }
  });
});
