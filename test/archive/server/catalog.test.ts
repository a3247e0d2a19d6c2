import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import { RecordingState } from '../../../src/archive/codecs/mod.ts';
import { CatalogJournal } from '../../../src/archive/server/catalog/catalog-journal.ts';
import { Catalog, type CatalogOptions, crc32, type RecordingSummary } from '../../../src/archive/server/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { dyingPlatform, Killed } from './dying-platform.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';

const DIR = '/archive';
const CAPACITY = 2048;

function place(seed = 1) {
  const world = new SimulatedWorld({ seed });
  const host = world.host('a', { addresses: ['10.0.0.1'] });
  const { platform } = host.process('archive');
  platform.files.makeDirectories(DIR);
  platform.files.syncDirectory('/');
  return { host, platform };
}

function openIn(platform: Platform, options: Partial<CatalogOptions> = {}): Catalog {
  return Catalog.open({
    platform,
    archiveDir: DIR,
    catalogFileSyncLevel: 1,
    catalogCapacity: CAPACITY,
    checksum: crc32(),
    errorHandler: (error) => assert.fail(String(error)),
    ...options,
  });
}

interface Entry {
  readonly summary: RecordingSummary;
  readonly originalChannel: string;
  readonly state: number;
}
/** All entries of the file, by id. */
type Model = ReadonlyMap<number, Entry>;

function contentOf(catalog: Catalog): Map<number, Entry> {
  const content = new Map<number, Entry>();
  catalog.forEach((entry) => {
    assert.equal(catalog.computeChecksum(entry), entry.header.checksum(), `checksum of ${entry.recordingId}`);
    content.set(entry.recordingId, {
      summary: entry.summary(),
      originalChannel: entry.originalChannel(),
      state: entry.header.state(),
    });
  });
  return content;
}

/** Everything that the descriptor of a recording tells. */
function detailsOf(catalog: Catalog, recordingId: number): object {
  let details = {};
  catalog.forEachValidFrom(recordingId, (entry) => {
    const { descriptor } = entry;
    details = {
      controlSessionId: descriptor.controlSessionId(),
      correlationId: entry.correlationId,
      recordingId: descriptor.recordingId(),
      startTimestamp: descriptor.startTimestamp(),
      stopTimestamp: descriptor.stopTimestamp(),
      startPosition: descriptor.startPosition(),
      stopPosition: descriptor.stopPosition(),
      initialTermId: descriptor.initialTermId(),
      segmentFileLength: descriptor.segmentFileLength(),
      termBufferLength: descriptor.termBufferLength(),
      mtuLength: descriptor.mtuLength(),
      sessionId: descriptor.sessionId(),
      streamId: descriptor.streamId(),
      // In any order.
      sourceIdentity: entry.sourceIdentity(),
      originalChannel: entry.originalChannel(),
      strippedChannel: entry.strippedChannel(),
    };
    return false;
  });
  return details;
}

type Step =
  | { readonly kind: 'add'; readonly length: number }
  | { readonly kind: 'stop' | 'start' | 'purge' | 'extend'; readonly which: number; readonly position: number }
  | { readonly kind: 'migrate'; readonly which: number }
  | { readonly kind: 'replace'; readonly which: number; readonly length: number; readonly position: number };

const which = fc.nat(100);
const position = fc.nat(1000).map((n) => n * 32);
const length = fc.nat(400);
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ kind: fc.constant('add' as const), length }),
  fc.record({ kind: fc.constantFrom('stop' as const, 'start' as const, 'extend' as const), which, position }),
  fc.record({ kind: fc.constant('purge' as const), which, position }),
  fc.record({ kind: fc.constant('migrate' as const), which }),
  fc.record({ kind: fc.constant('replace' as const), which, length, position }),
);

/** A stopped recording, which opening the catalog again leaves unchanged. */
const ended = (channelLength: number, stopPosition = 0) => ({
  ...newRecording(0, `aeron:udp?alias=${'x'.repeat(channelLength)}`),
  stopPosition,
  stopTimestamp: 2_000,
});

/** Applies a step to both; without a catalog, to the model only. */
function apply(model: Model, catalog: Catalog | undefined, action: Step): Model {
  const next = new Map(model);
  if (action.kind === 'add') {
    const recording = ended(action.length);
    const id = catalog?.addNewRecording(recording) ?? model.size;
    next.set(id, entryOf(id, recording));
    return next;
  }
  const valid = [...model.keys()].filter((id) => model.get(id)!.state === RecordingState.VALID);
  const id = valid[action.which % valid.length];
  if (id === undefined) {
    return next;
  }
  const entry = model.get(id)!;
  const change = (fields: Partial<RecordingSummary>): Entry => ({ ...entry, summary: { ...entry.summary, ...fields } });
  switch (action.kind) {
    case 'stop':
      catalog?.recordingStopped(id, action.position, 3_000);
      next.set(id, change({ stopPosition: action.position, startPosition: entry.summary.startPosition }));
      break;
    case 'start':
      catalog?.setStartPosition(id, action.position);
      next.set(id, change({ startPosition: action.position }));
      break;
    case 'extend':
      // Stopped at once, since opening the catalog again would compute a missing stop position.
      catalog?.extendRecording(id, 5, 6, action.position);
      catalog?.setStopPosition(id, entry.summary.stopPosition);
      next.set(id, change({ sessionId: action.position }));
      break;
    case 'purge':
      catalog?.changeState(id, RecordingState.DELETED);
      next.set(id, { ...entry, state: RecordingState.DELETED });
      break;
    case 'migrate': {
      const other = valid.find((candidate) => candidate !== id);
      if (other !== undefined) {
        const { startPosition, stopPosition } = entry.summary;
        const target = next.get(other)!;
        const moved = stopPosition === target.summary.startPosition ? { startPosition } : { stopPosition };
        catalog?.recordingMigrated(id, other);
        next.set(other, { ...target, summary: { ...target.summary, ...moved } });
        next.set(id, change({ stopPosition: startPosition }));
      }
      break;
    }
    case 'replace': {
      const recording = ended(action.length, action.position);
      catalog?.replaceRecording(id, recording);
      next.set(id, entryOf(id, recording));
    }
  }
  return next;
}

function entryOf(id: number, recording: ReturnType<typeof ended>): Entry {
  return {
    summary: {
      recordingId: id,
      startPosition: recording.startPosition,
      stopPosition: recording.stopPosition,
      initialTermId: recording.initialTermId,
      segmentFileLength: recording.segmentFileLength,
      termBufferLength: recording.termBufferLength,
      mtuLength: recording.mtuLength,
      streamId: recording.streamId,
      sessionId: recording.sessionId,
    },
    originalChannel: recording.originalChannel,
    state: RecordingState.VALID,
  };
}

/** Positions may be in any order here, which an archive would not write; `forEach` reads them all the same. */
function listed(platform: Platform): Map<number, Entry> {
  const catalog = Catalog.openForTool({ platform, archiveDir: DIR, isWritable: true, checksum: crc32() });
  const content = contentOf(catalog);
  catalog.close();
  return content;
}

describe('Catalog', () => {
  it('still has all changes when it is opened again', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
        const { platform } = place();
        let catalog = openIn(platform, { errorHandler: () => undefined, recordHashes: true });
        let model: Model = new Map();
        for (const action of steps) {
          model = apply(model, catalog, action);
          assert.deepEqual(contentOf(catalog), model);
          assert.ok(catalog.isAsLeft, 'it does not recognise its own changes');
          assert.equal(catalog.entryCount, [...model.values()].filter(({ state }) => state === 1).length);
        }
        const { nextRecordingId } = catalog;
        catalog.close();
        catalog = openIn(platform, { errorHandler: () => undefined });
        assert.deepEqual(contentOf(catalog), model);
        assert.ok(catalog.isAsLeft);
        assert.equal(catalog.nextRecordingId, nextRecordingId);
        catalog.close();
      }),
      { numRuns: 60 },
    );
  });

  it('has each change completely or not at all, wherever the process is killed or the power fails', async () => {
    const whatFails = fc.constantFrom('process' as const, 'power' as const);
    await fc.assert(
      fc.property(
        fc.array(step, { minLength: 1, maxLength: 12 }),
        fc.nat(80),
        fc.nat(1000),
        whatFails,
        (steps, changes, seed, failure) => {
          const { platform, host } = place(seed);
          openIn(platform).close();
          let model: Model = new Map();
          let next: Model = model;
          let isKilled = false;
          try {
            const catalog = openIn(dyingPlatform(platform, changes));
            for (const action of steps) {
              next = apply(model, undefined, action);
              apply(model, catalog, action);
              model = next;
            }
          } catch (error) {
            if (!(error instanceof Killed)) {
              throw error;
            }
            isKilled = true;
          }
          let after = platform;
          if (failure === 'power') {
            host.crash({ unsynced: 'torn' });
            after = host.process('again').platform;
          }
          openIn(after, { errorHandler: () => undefined }).close();
          const content = listed(after);
          const isWhole = [model, next, ...(isKilled ? halfExtended(model, next) : [])].some((state) =>
            isSame(content, state),
          );
          assert.ok(isWhole, `neither before nor after: ${JSON.stringify([...content])}`);
        },
      ),
      { numRuns: 250 },
    );
  });

  it('has a change that was about to be written, even if its recovery is killed or the power fails', () => {
    const isKilled = (platform: Platform, changes: number, use: (catalog: Catalog) => void): boolean => {
      try {
        use(openIn(dyingPlatform(platform, changes)));
        return false;
      } catch (error) {
        assert.ok(error instanceof Killed, String(error));
        return true;
      }
    };
    const recording = ended(700);
    const add = (catalog: Catalog) => catalog.addNewRecording(recording);
    const withCatalog = (seed: number) => {
      const { platform, host } = place(seed);
      openIn(platform).close();
      return { platform, host };
    };
    let changes = 0;
    while (isKilled(withCatalog(1).platform, changes, add)) {
      changes++;
    }
    for (let repaired = 0, isRepairing = true; isRepairing; repaired++) {
      for (let seed = 1; seed <= 10; seed++) {
        const { platform, host } = withCatalog(seed);
        // The journal has the change, and the last write to the catalog is missing.
        isKilled(platform, changes - 1, add);
        isRepairing = isKilled(platform, repaired, () => {});
        host.crash({ unsynced: 'torn' });
        const content = contentOf(openIn(host.process('again').platform));
        assert.deepEqual(content, new Map([[0, entryOf(0, recording)]]), `seed ${seed}, killed at change ${repaired}`);
      }
    }
  });

  it('grows by half when it is full, and reports when it cannot', () => {
    const { platform } = place();
    const catalog = openIn(platform);
    const first = catalog.capacity;
    while (catalog.capacity === first) {
      catalog.addNewRecording(ended(10));
    }
    assert.equal(catalog.capacity, first + first / 2);
    assert.equal(platform.files.stat(`${DIR}/archive.catalog`)?.length, catalog.capacity);
  });

  it('tells who recorded what, from when to when, after a recording was stopped, extended, and stopped again', () => {
    const { platform } = place();
    const catalog = openIn(platform);
    const recording = { ...newRecording(64, 'aeron:udp?alias=größer|endpoint=b:1'), sourceIdentity: 'b:40123' };
    const id = catalog.addNewRecording(recording);
    const expectDetails = (changed: object) => {
      const expected = { ...recording, recordingId: id, controlSessionId: 0, correlationId: 0, ...changed };
      const reader = Catalog.openForTool({ platform, archiveDir: DIR });
      assert.deepEqual([detailsOf(catalog, id), detailsOf(reader, id)], [expected, expected]);
      reader.close();
    };
    const active = { stopPosition: -1, stopTimestamp: -1 };
    expectDetails(active);
    catalog.recordingStopped(id, 96, 7_000);
    expectDetails({ stopPosition: 96, stopTimestamp: 7_000 });
    catalog.extendRecording(id, 5, 6, 8);
    const extended = { controlSessionId: 5, correlationId: 6, sessionId: 8 };
    expectDetails({ ...extended, ...active });
    catalog.recordingStopped(id, 128, 9_000);
    expectDetails({ ...extended, stopPosition: 128, stopTimestamp: 9_000 });
  });

  it('has a thousand recordings, page by page, after it was opened again', () => {
    const { platform } = place();
    const first = openIn(platform, { recordHashes: true });
    const nameOf = (id: number) => `aeron:udp?alias=${id}|`.padEnd(40 + (id % 7) * 30, 'x');
    for (let id = 0; id < 1000; id++) {
      first.addNewRecording({ ...newRecording(0, nameOf(id)), stopPosition: 32 * id, sessionId: id % 10 });
    }
    first.close();
    const second = openIn(platform);
    assert.ok(second.isAsLeft);
    // The descriptor needs more space: everything after it moves.
    second.replaceRecording(500, { ...newRecording(0, nameOf(500).padEnd(900)), stopPosition: 64, sessionId: 0 });
    second.changeState(700, RecordingState.DELETED);
    second.recordingStopped(900, 96, 9_000);
    second.close();
    const third = openIn(platform);
    assert.ok(third.isAsLeft);
    const found: number[] = [];
    for (let from = 0, count = -1; count !== 0;) {
      count = third.forEachValidFrom(from, (entry) => {
        const id = entry.recordingId;
        found.push(id);
        assert.ok(entry.originalChannel().startsWith(nameOf(id)));
        assert.equal(entry.descriptor.stopPosition(), id === 500 ? 64 : id === 900 ? 96 : 32 * id);
        return found.length % 64 !== 0;
      });
      from = found.at(-1)! + 1;
    }
    assert.deepEqual(
      found,
      Array.from({ length: 1000 }, (_, id) => id).filter((id) => id !== 700),
    );
    const { streamId } = newRecording();
    assert.equal(third.findLast(0, 3, streamId, 'alias=3|'), 3);
    assert.equal(third.findLast(0, 3, streamId, 'alias='), 993);
    assert.equal(third.addNewRecording(ended(1)), 1000);
  });

  it('has all changes after a power failure: at once with a sync level, and without one when it was closed', () => {
    for (const catalogFileSyncLevel of [0, 1, 2]) {
      const { platform, host } = place();
      let catalog = openIn(platform, { catalogFileSyncLevel });
      // The power fails when the first change after a start has made the file longer.
      while (catalog.capacity === CAPACITY) {
        catalog.close();
        catalog = openIn(platform, { catalogFileSyncLevel });
        catalog.addNewRecording(ended(100));
      }
      const content = contentOf(catalog);
      if (catalogFileSyncLevel === 0) {
        catalog.close();
      }
      host.crash({ unsynced: 'lost' });
      const after = host.process('again').platform;
      assert.deepEqual(contentOf(openIn(after, { catalogFileSyncLevel })), content, `level ${catalogFileSyncLevel}`);
    }
  });

  it('recognises the files of earlier releases, and that another archive has changed one', () => {
    const { platform } = place();
    const bytes = AtomicBuffer.allocate(CAPACITY);
    // Version 3.1.0, length of the header, next recording id, alignment, and the sum of all that.
    [0x0003_0100, 32, 0, 0, 64, -1_029_659_692].forEach((word, i) => {
      bytes.putInt32(4 * i, word);
    });
    const isRecognised = () => {
      platform.files.writeWhole(`${DIR}/archive.catalog`, bytes.u8);
      return Catalog.openForTool({ platform, archiveDir: DIR }).isAsLeft;
    };
    assert.equal(isRecognised(), true);
    bytes.putInt32(8, 1);
    assert.equal(isRecognised(), false);
  });

  it('can be made longer by the option for its capacity, but not shorter', () => {
    const { platform } = place();
    openIn(platform).close();
    for (const [catalogCapacity, capacity] of [
      [CAPACITY, CAPACITY],
      [3 * CAPACITY, 3 * CAPACITY],
      [32, 3 * CAPACITY],
    ] as const) {
      const catalog = openIn(platform, { catalogCapacity });
      assert.equal(catalog.capacity, capacity);
      catalog.addNewRecording(ended(10));
      catalog.close();
      assert.equal(platform.files.stat(`${DIR}/archive.catalog`)?.length, capacity);
    }
    assert.equal(openIn(platform).entryCount, 3);
  });

  it('grows only as far as an entry needs, and tells the event log', () => {
    const events: unknown[] = [];
    const eventLog = { log: (...event: unknown[]) => events.push(event) } as never;
    const catalog = openIn(place().platform, { catalogCapacity: 192, eventLog });
    catalog.addNewRecording(ended(50));
    assert.equal(catalog.endOffset, 288);
    assert.deepEqual(events, [['CATALOG_RESIZE', { oldCatalogLength: 192, newCatalogLength: 288 }]]);
    const full = openIn(place().platform, { catalogCapacity: 288 });
    full.addNewRecording(ended(50));
    assert.equal(full.capacity, 288);
  });

  it('never gives an id twice, whatever its header says, and only an archive corrects the header', () => {
    const nextIds = (stored: number) => {
      const { platform } = place();
      const catalog = openIn(platform);
      [1, 2, 3].forEach(() => void catalog.addNewRecording(ended(10)));
      catalog.close();
      const path = `${DIR}/archive.catalog`;
      platform.files.open(path, 'r+').write(Uint8Array.of(stored), 0, 1, 8);
      const after = (opened: Catalog) => {
        opened.close();
        return `${opened.nextRecordingId}, stored ${platform.files.readWhole(path)[8]}`;
      };
      return [after(Catalog.openForTool({ platform, archiveDir: DIR, isWritable: true })), after(openIn(platform))];
    };
    assert.deepEqual(nextIds(9), ['9, stored 9', '9, stored 9']);
    assert.deepEqual(nextIds(2), ['3, stored 2', '3, stored 3']);
    assert.deepEqual(nextIds(0), ['3, stored 0', '3, stored 0']);
  });

  it('keeps what a tool changes, and is made longer only by one that may write', () => {
    const { platform } = place();
    const own = openIn(platform);
    own.addNewRecording({ ...ended(10), startPosition: 32, stopPosition: 32 });
    const before = detailsOf(own, 0);
    own.close();
    const options = { platform, archiveDir: DIR, catalogCapacity: 2 * CAPACITY, checksum: crc32() };
    assert.equal(Catalog.openForTool(options).capacity, CAPACITY);
    const tool = Catalog.openForTool({ ...options, isWritable: true });
    tool.putVersion(0x0003_0007);
    tool.putStop(32, 640, 5000);
    tool.updateChecksum(32);
    tool.close();
    tool.close();
    assert.equal(tool.isClosed, true);
    const again = openIn(platform);
    assert.deepEqual([again.version, again.capacity, contentOf(again).size], [0x0003_0007, 2 * CAPACITY, 1]);
    assert.deepEqual(detailsOf(again, 0), { ...before, stopPosition: 640, stopTimestamp: 5000 });
  });

  it('has nothing of a change that has failed, even if its writes have reached the file', () => {
    const changes = [
      (to: Catalog) => to.addNewRecording(ended(20)),
      (to: Catalog) => to.replaceRecording(0, ended(9, 64)),
    ];
    for (const change of changes) {
      for (const isClosed of [true, false]) {
        for (let failing = 1, hasFailed = true; hasFailed; failing++) {
          const { platform } = place();
          let writes = Number.NEGATIVE_INFINITY;
          const open = platform.files.open.bind(platform.files);
          platform.files.open = (...parameters) => {
            const file = open(...parameters);
            const write = file.write.bind(file);
            file.write = (...range) => {
              write(...range);
              assert.notEqual(++writes, failing);
            };
            return file;
          };
          const catalog = openIn(platform, { recordHashes: true });
          catalog.addNewRecording(ended(10));
          const before = contentOf(catalog);
          writes = 0;
          try {
            change(catalog);
            hasFailed = false;
          } catch {
            assert.deepEqual(contentOf(catalog), before);
            isClosed && catalog.close();
            const again = openIn(platform);
            assert.deepEqual(
              [contentOf(again), again.isAsLeft],
              [before, true],
              `write ${failing}, closed: ${isClosed}`,
            );
          }
        }
      }
    }
  });

  it('keeps its journal in the space that it has allocated, across restarts and long entries', () => {
    const { host } = place();
    for (let start = 0; start < 6; start++) {
      const { platform } = host.process(`archive ${start}`);
      const catalog = openIn(platform);
      assert.equal(catalog.entryCount, (start * (start + 1)) / 2);
      for (let i = 0; i <= start; i++) {
        catalog.addNewRecording(ended(5000 * i));
      }
      assert.equal(platform.files.stat(`${DIR}/archive.catalog.journal`)?.length, 128 * 1024);
      host.crash({ unsynced: 'lost' });
    }
  });

  it('leaves no file open, whether it is closed or cannot be opened', () => {
    const { platform } = place();
    const open = platform.files.open.bind(platform.files);
    const opened = new Set<unknown>();
    let readsLeft = Infinity;
    platform.files.open = (...parameters) => {
      const file = open(...parameters);
      const [read, close] = [file.read.bind(file), file.close.bind(file)];
      opened.add(file);
      file.read = (...range) => (readsLeft-- > 0 ? read(...range) : assert.fail('the disk fails'));
      file.close = () => void (opened.delete(file) && close());
      return file;
    };
    const catalog = openIn(platform);
    catalog.addNewRecording(ended(10));
    catalog.replaceRecording(0, ended(300));
    catalog.close();
    assert.equal(opened.size, 0);
    for (const reads of [0, 1]) {
      readsLeft = reads;
      assert.throws(() => openIn(platform), /the disk fails/);
      assert.equal(opened.size, 0);
    }
    readsLeft = Infinity;
    platform.files.writeWhole(`${DIR}/archive.catalog`, new Uint8Array(CAPACITY).fill(9));
    throwsCode(() => openIn(platform), 'CATALOG_VERSION');
    assert.equal(opened.size, 0);
  });

  it('can be opened when it is full to its last byte, and grows only for a descriptor that needs the room', () => {
    const { platform } = place();
    const options = { catalogCapacity: 288 };
    const catalog = openIn(platform, options);
    catalog.addNewRecording(ended(50));
    catalog.close();
    const full = openIn(platform, options);
    assert.deepEqual([full.entryCount, full.capacity], [1, 288]);
    const capacities = [60, 120, 180, 500].map((length) => {
      full.replaceRecording(0, ended(length));
      return platform.files.stat(`${DIR}/archive.catalog`)?.length;
    });
    assert.deepEqual(capacities, [288, 432, 432, 972]);
    const content = contentOf(full);
    full.close();
    assert.deepEqual(contentOf(openIn(platform, options)), content);
    platform.files.open(`${DIR}/archive.catalog`, 'r+').truncate(full.endOffset + 16);
    assert.deepEqual(contentOf(Catalog.openForTool({ platform, archiveDir: DIR, checksum: crc32() })), content);
  });

  it('has no change left to repeat after a crash, once it was rewritten for a longer descriptor', () => {
    const { platform } = place();
    const catalog = openIn(platform, { checksum: undefined });
    catalog.addNewRecording(ended(10));
    catalog.addNewRecording(ended(10, 64));
    catalog.setStopPosition(0, 128);
    catalog.replaceRecording(1, ended(300));
    assert.deepEqual(CatalogJournal.open(platform.files, DIR, false).changes, []);
  });

  it('reads and extends a file with the entries of 1024 bytes that old archives have', () => {
    const { platform } = place();
    const bytes = AtomicBuffer.allocate(4096);
    bytes.putInt32(0, 0x0003_0100);
    platform.files.writeWhole(`${DIR}/archive.catalog`, bytes.u8);
    for (const id of [0, 1]) {
      const catalog = openIn(platform);
      assert.deepEqual([catalog.addNewRecording(ended(10)), catalog.endOffset], [id, 1024 * (id + 2)]);
      catalog.close();
    }
  });

  it('reports that it was lost when there are files of recordings', () => {
    const { platform } = place();
    platform.files.writeWhole(`${DIR}/3-0.rec`, new Uint8Array(32));
    const errors: unknown[] = [];
    openIn(platform, { errorHandler: (error) => errors.push(error) });
    assert.match(errors.join(), /archive.catalog is missing or empty, although there are files of 1 recordings/);
  });

  it('refuses a capacity that it cannot have', () => {
    for (const catalogCapacity of [31, 2 ** 31, 100.5]) {
      throwsCode(() => openIn(place().platform, { catalogCapacity }), 'CONFIGURATION');
      throwsCode(
        () => Catalog.openForTool({ platform: place().platform, archiveDir: DIR, catalogCapacity }),
        'CONFIGURATION',
      );
    }
  });

  it('finds the last recording of a stream', () => {
    const { platform } = place();
    const catalog = openIn(platform);
    const ids = ['one', 'two', 'one'].map((alias) =>
      catalog.addNewRecording({ ...newRecording(0, `aeron:udp?alias=${alias}`), stopPosition: 0 }),
    );
    const { sessionId, streamId } = newRecording();
    assert.equal(catalog.findLast(0, sessionId, streamId, 'alias=one'), ids[2]);
    assert.equal(catalog.findLast(0, sessionId, streamId, 'alias=two'), ids[1]);
    assert.equal(catalog.findLast(2, sessionId, streamId, 'alias=two'), -1);
    assert.equal(catalog.findLast(0, sessionId, streamId, ''), ids[2]);
    assert.equal(catalog.findLast(0, sessionId, streamId + 1, ''), -1);
    assert.equal(catalog.findLast(-1, sessionId, streamId, ''), -1);
    catalog.changeState(ids[2]!, RecordingState.INVALID);
    assert.equal(catalog.findLast(0, sessionId, streamId, 'alias=one'), ids[0]);
  });

  it('refuses files of another version, files that are too short, and impossible lengths, with advice', () => {
    const { platform } = place();
    const write = (edit: (header: AtomicBuffer) => void): void => {
      platform.files.remove(`${DIR}/archive.catalog`);
      openIn(platform).close();
      const bytes = AtomicBuffer.copyOf(platform.files.readWhole(`${DIR}/archive.catalog`));
      edit(bytes);
      platform.files.writeWhole(`${DIR}/archive.catalog`, bytes.u8);
    };
    write((bytes) => bytes.putInt32(0, 0x0002_0000));
    throwsCode(() => openIn(platform), 'CATALOG_VERSION');
    // Alignment and next recording id.
    for (const damage of [48, 2048, -64]) {
      write((bytes) => bytes.putInt32(16, damage));
      throwsCode(() => openIn(platform), 'INVALID_CATALOG');
    }
    write((bytes) => bytes.putInt32(12, 0x7fff_0000));
    throwsCode(() => openIn(platform), 'INVALID_CATALOG');
    write((bytes) => bytes.putInt32(32, 0x7fff_0000));
    throwsCode(() => openIn(platform), 'INVALID_CATALOG');
    platform.files.writeWhole(`${DIR}/archive.catalog`, new Uint8Array(20));
    throwsCode(() => openIn(platform), 'INVALID_CATALOG');
    throwsCode(() => openIn(platform, { catalogCapacity: 31 }), 'CONFIGURATION');
    throwsCode(() => Catalog.openForTool({ platform, archiveDir: DIR, catalogCapacity: 31 }), 'CONFIGURATION');
    throwsCode(() => openIn(place().platform).recordingSummary(3), 'UNKNOWN_RECORDING');
  });

  it('refuses a recording whose descriptor is damaged, and still has all others', () => {
    const { platform } = place();
    const catalog = openIn(platform);
    const ids = [0, 1, 2].map(() => catalog.addNewRecording(ended(10)));
    let offset = 0;
    catalog.forEach((entry) => {
      offset = entry.recordingId === ids[1] ? entry.offset : offset;
    });
    catalog.close();
    const bytes = AtomicBuffer.copyOf(platform.files.readWhole(`${DIR}/archive.catalog`));
    bytes.putInt32(offset + 32 + 64, 12_345);
    platform.files.writeWhole(`${DIR}/archive.catalog`, bytes.u8);
    const errors: unknown[] = [];
    const again = openIn(platform, { errorHandler: (error) => errors.push(error) });
    assert.equal(errors.length, 1);
    assert.ok(AeronError.is(errors[0]) && errors[0].code === 'DAMAGED_RECORDING');
    assert.equal(again.hasRecording(ids[1]!), false);
    assert.match(again.refusalOf(ids[1]!)!, /mark the recording invalid/);
    assert.equal(again.hasRecording(ids[0]!) && again.hasRecording(ids[2]!), true);
    assert.equal(again.addNewRecording(ended(1)), 3);
  });

  it('writes with the next change what a failed sync has lost, even if the power fails then', () => {
    for (let seed = 1; seed <= 100; seed++) {
      const { platform, host } = place(seed);
      const catalog = openIn(platform);
      const first = catalog.addNewRecording(ended(10));
      const purged = catalog.addNewRecording(ended(10));
      host.disk(DIR).set({ syncError: 1 });
      throwsCode(() => catalog.recordingStopped(first, 64, 9_000), 'EIO');
      throwsCode(() => catalog.recordingStopped(first, 96, 9_000), 'EIO');
      throwsCode(() => catalog.changeState(purged, RecordingState.DELETED), 'EIO');
      host.disk(DIR).set({ syncError: 0 });
      const second = catalog.addNewRecording(ended(20));
      host.crash({ unsynced: 'torn' });
      const again = openIn(host.process('again').platform);
      assert.equal(again.stopPosition(first), 96);
      assert.equal(again.hasRecording(purged), false);
      assert.equal(again.stopPosition(second), 0);
      again.close();
    }
  });

  it('keeps acknowledged changes after a power failure, whatever later writes a failing disk loses', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const { platform, host } = place(seed);
      const catalog = openIn(platform);
      const id = catalog.addNewRecording(newRecording());
      catalog.recordingStopped(id, 64, 9_000);
      host.disk(DIR).set({ writeError: 0.5, syncError: 0.5 });
      for (let i = 0; i < 5; i++) {
        try {
          catalog.addNewRecording(ended(300));
        } catch (error) {
          assert.ok(AeronError.is(error) && error.code === 'EIO');
        }
      }
      host.disk(DIR).set({ writeError: 0, syncError: 0 });
      host.crash({ unsynced: 'torn' });
      const again = openIn(host.process('again').platform, { errorHandler: () => undefined });
      assert.equal(again.hasRecording(id), true, `seed ${seed}`);
      assert.equal(again.stopPosition(id), 64, `seed ${seed}`);
      again.close();
    }
  });

  it('cannot add a recording on a full disk, but can store the stop position of one', () => {
    const { platform, host } = place();
    const catalog = openIn(platform);
    const id = catalog.addNewRecording(newRecording());
    host.disk(DIR).setCapacity(0);
    throwsCode(() => {
      for (let i = 0; i < 100; i++) {
        catalog.addNewRecording(ended(300));
      }
    }, 'ENOSPC');
    const { nextRecordingId, entryCount } = catalog;
    catalog.recordingStopped(id, 64, 9_000);
    host.disk(DIR).setCapacity(1e8);
    assert.equal(catalog.addNewRecording(ended(300)), nextRecordingId);
    catalog.close();
    const again = openIn(platform);
    assert.equal(again.stopPosition(id), 64);
    assert.equal(again.entryCount, entryCount + 1);
  });

  it('keeps its header when the disk is too full for the first recording', () => {
    const { platform, host } = place();
    const catalog = openIn(platform);
    host.disk(DIR).set({ writeError: 1 });
    throwsCode(() => catalog.addNewRecording(ended(300)), 'EIO');
    host.disk(DIR).set({ writeError: 0 });
    const id = catalog.addNewRecording(ended(300));
    catalog.close();
    assert.equal(openIn(platform).hasRecording(id), true);
  });
});

/** Extending a recording consists of two changes here. */
function halfExtended(model: Model, next: Model): Model[] {
  const states: Model[] = [];
  for (const [id, entry] of next) {
    if (model.get(id)?.summary.sessionId !== entry.summary.sessionId) {
      // The missing stop position was computed: there are no segment files.
      states.push(
        new Map(next).set(id, { ...entry, summary: { ...entry.summary, stopPosition: entry.summary.startPosition } }),
      );
    }
  }
  return states;
}

function isSame(a: Model, b: Model): boolean {
  try {
    assert.deepEqual(a, b);
    return true;
  } catch {
    return false;
  }
}
