import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { eraseBefore, SourceLocation } from '../../src/archive/client/mod.ts';
import { Catalog, RecordingReader } from '../../src/archive/server/mod.ts';
import { runArchiveTool } from '../../src/archive/tool/mod.ts';
import { checkHashes } from '../../src/operations/backup/saved-state.ts';
import { SimulatedMediaDriver } from '../../src/simulation/internal.ts';
import { ArchiveWorld, IPC, messagesOf, REPLAY_STREAM_ID, SECOND_NS, STREAM_ID } from './archive-world.ts';
import { SimulatedArchive } from './simulated-archive.ts';

/** A term has 62 messages, and a segment four terms. */
const LENGTH = 1000;
const TERM = 64 * 1024;
const OPTIONS = { recordHashes: true, segmentFileLength: 4 * TERM, fileSyncLevel: 1, catalogFileSyncLevel: 1 };
const positionOf = (n: number) => Math.floor(n / 62) * TERM + (n % 62) * 1056;

/** An active recording with id 0. */
function recording(count: number) {
  const site = new ArchiveWorld(OPTIONS);
  site.client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
  const publication = site.addPublication();
  const publish = (from: number, to: number) => {
    site.publish(publication, to - from, from, LENGTH);
    site.awaitRecorded(site.recordingOf(publication.sessionId), publication.position);
  };
  publish(0, count);
  const outside = () => site.host.process('tool').platform;
  return {
    site,
    publish,
    erase: (n: number) => site.until(() => eraseBefore(site.client, 0, positionOf(n)).block() === 0),
    onDisk() {
      const { files } = outside();
      const texts = files.list('/archive').map((name) => Buffer.from(files.readWhole(`/archive/${name}`)));
      return texts.join().match(/message \d+/g);
    },
    summary() {
      const catalog = Catalog.openForTool({ platform: outside(), archiveDir: '/archive', isWritable: false });
      const summary = catalog.recordingSummary(0);
      catalog.close();
      return summary;
    },
    /** What `aeron restore` checks. */
    checkForRestore() {
      const platform = outside();
      const catalog = Catalog.openForTool({ platform, archiveDir: '/archive', isWritable: false });
      try {
        checkHashes({ archiveDir: '/archive', catalog, platform }, 0);
      } finally {
        catalog.close();
      }
    },
    verify() {
      const lines: string[] = [];
      runArchiveTool(outside(), ['/archive', 'verify', '0', '-a'], {
        print: (text) => lines.push(text),
        err: (text) => lines.push(text),
        readLine: () => undefined,
      });
      return lines.join('').trim();
    },
  };
}

describe('Erasing the start of a recording', () => {
  for (const [where, first] of [
    ['in its first term', 10],
    ['at a term', 124],
    ['in the block written last', 199],
  ] as const) {
    it(`${where} leaves only later messages, while recording continues`, () => {
      const { site, erase, publish, onDisk, verify } = recording(200);
      erase(first);
      assert.deepEqual(onDisk(), messagesOf(200 - first, first));
      publish(200, 300);
      assert.deepEqual(site.replay(0, 300 - first), messagesOf(300 - first, first, LENGTH));
      assert.throws(() => site.replay(0, 1, { position: positionOf(first - 1) }), /less than recording start/);
      site.close();
      assert.equal(verify(), '(recordingId=0) OK');
    });
  }

  it('loses nothing to a power failure at any operation', () => {
    for (let operations = 1, isDone = false; !isDone; operations++) {
      const { site, summary, verify } = recording(140);
      site.archive.killAfter(operations);
      eraseBefore(site.client, 0, positionOf(139))[Symbol.iterator]().next();
      site.world.run(SECOND_NS / 20);
      isDone = site.archive.isAlive;
      site.host.crash();
      site.world.run(12 * SECOND_NS);
      SimulatedMediaDriver.launch(site.host);
      SimulatedArchive.launch(site.host, OPTIONS).close();
      assert.deepEqual([summary().stopPosition, verify()], [positionOf(140), '(recordingId=0) OK'], `at ${operations}`);
      assert(!isDone || summary().startPosition === positionOf(139));
    }
  });

  it('leaves data that can be restored, wherever it is interrupted', () => {
    for (let operations = 1, isDone = false; !isDone; operations++) {
      const { site, checkForRestore } = recording(140);
      site.world.run(2 * SECOND_NS); // The hashes are written once a second.
      site.archive.killAfter(operations);
      eraseBefore(site.client, 0, positionOf(139))[Symbol.iterator]().next();
      site.world.run(SECOND_NS / 20);
      isDone = site.archive.isAlive;
      if (!isDone) {
        site.world.run(12 * SECOND_NS);
        SimulatedArchive.launch(site.host, OPTIONS).close();
        assert.doesNotThrow(checkForRestore, `at ${operations}`);
      }
    }
  });

  it('still detects earlier damage next to the erased data', () => {
    const { site, erase, verify, checkForRestore } = recording(200);
    site.platform.files.open('/archive/0-0.rec', 'r+').write(Uint8Array.of(1), 0, 1, positionOf(131) + 100);
    erase(130);
    site.close();
    assert.throws(checkForRestore, { code: 'DAMAGED_RECORDING' });
    assert.match(verify(), /is not what was recorded/);
  });

  it('lets clients purge at the segment boundary that they compute from the new start', () => {
    const { site, erase, onDisk } = recording(400);
    erase(130);
    assert.equal(site.client.purgeSegments(0, 6 * TERM).block(), 1);
    site.until(() => onDisk()?.length === 152);
    assert.deepEqual(site.replay(0, 152), messagesOf(152, 248, LENGTH));
  });

  it('fails a reader of the files that it has overtaken', () => {
    const { site, erase, summary } = recording(200);
    const before = summary();
    erase(130);
    for (const n of [0, 62, 70]) {
      assert.throws(
        () => new RecordingReader(site.platform.files, '/archive', before, positionOf(n)).poll(() => {}, 1),
        /erased by a purge/,
      );
    }
  });

  it('is refused within a frame, at the end, and ahead of a replay', () => {
    const { site, erase, onDisk } = recording(200);
    assert.throws(() => eraseBefore(site.client, 0, 64).block(), /not aligned to a data header/);
    assert.throws(() => erase(200), /must be less than the recorded position/);
    const subscription = site.addSubscription(IPC, REPLAY_STREAM_ID);
    site.client.startReplay(0, IPC, REPLAY_STREAM_ID).block();
    site.receive(subscription, 1);
    assert.throws(() => erase(190), /replay in progress/);
    assert.deepEqual(onDisk(), messagesOf(200));
  });
});
