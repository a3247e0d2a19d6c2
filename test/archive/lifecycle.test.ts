import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { SourceLocation } from '../../src/archive/client/mod.ts';
import { ArchiveMarkFile, Catalog } from '../../src/archive/server/mod.ts';
import { AeronError } from '../../src/mod.ts';
import { ArchiveWorld, IPC, messagesOf, STREAM_ID } from './archive-world.ts';
import { SimulatedArchive } from './simulated-archive.ts';

const codeIs = (code: string) => (error: unknown) => AeronError.is(error) && error.code === code;

/** Kills the archive when it has recorded the messages. Returns the recording and its end. */
function killWhileRecording(world: ArchiveWorld, count: number, length?: number) {
  const { client } = world;
  client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
  const publication = world.addPublication();
  world.publish(publication, count, 0, length);
  const recordingId = world.recordingOf(publication.sessionId);
  const { position } = publication;
  world.awaitRecorded(recordingId, position);
  world.archive.kill();
  publication.close();
  client.close();
  return { recordingId, position };
}

describe('an archive', () => {
  it('cannot start in a directory that another archive uses', () => {
    const world = new ArchiveWorld();
    assert.throws(
      () => SimulatedArchive.launch(world.host, { controlChannelEnabled: false, ...withResponses() }),
      codeIs('ACTIVE_MARK_FILE'),
    );
    world.close();
  });

  it('cannot start with the archive id of another archive on the same driver', () => {
    const world = new ArchiveWorld({ archiveId: 5n });
    const second = { archiveId: 5n, archiveDir: '/other', controlChannelEnabled: false, ...withResponses() };
    assert.throws(() => SimulatedArchive.launch(world.host, second), codeIs('ACTIVE_ARCHIVE'));
    // The failed start has released the directory.
    world.archive.close();
    SimulatedArchive.launch(world.host, second).close();
    world.close();
  });

  it("shows upstream's counters until it closes", () => {
    const world = new ArchiveWorld({ archiveId: 5n });
    const labels = () => Array.from({ length: 12 }, (_, index) => world.labelsOf(101 + index)).flat();
    assert.equal(labels().filter((label) => label.includes(' - archiveId=5')).length, 12);
    world.archive.close();
    world.until(() => labels().length === 0);
  });

  it('finishes the deletions of its predecessor, and deletes everything with deleteArchiveOnStart', () => {
    const world = new ArchiveWorld();
    const { files } = world.platform;
    world.record(1);
    world.client.purgeRecording(world.record(1).recordingId).block();
    world.archive.close();
    for (const name of ['1-0.rec', '2-0.rec.del']) {
      files.writeWhole(`/archive/${name}`, new Uint8Array(32));
    }
    const segmentsAfterStart = (deleteArchiveOnStart: boolean) => {
      SimulatedArchive.launch(world.host, { deleteArchiveOnStart }).close();
      return files.list('/archive').filter((name) => /\.rec(\.del)?$/.test(name));
    };
    assert.deepEqual([false, true].map(segmentsAfterStart), [['0-0.rec'], []]);
  });

  it('names the option whose channel the driver refuses, and can be launched again at once', () => {
    const world = new ArchiveWorld();
    world.archive.close();
    assert.throws(() => SimulatedArchive.launch(world.host, { controlChannel: 'aeron:udp?endpoint=10.9.9.9:8010' }), {
      message: /^controlChannel=\S+ \(aeron.archive.control.channel\)/,
    });
    SimulatedArchive.launch(world.host).close();
  });

  it('reports invalid options', () => {
    const world = new ArchiveWorld();
    const launch = (options: object) => () => SimulatedArchive.launch(world.host, { archiveDir: '/b', ...options });
    assert.throws(launch({ fileSyncLevel: 1 }), /catalogFileSyncLevel 0 < fileSyncLevel 1/);
    assert.throws(launch({ controlChannel: 'aeron:ipc' }), /controlChannel must be UDP media: uri=aeron:ipc/);
    assert.throws(launch({ localControlChannel: 'aeron:udp?endpoint=a:1' }), /localControlChannel must be IPC media/);
    assert.throws(
      launch({ controlChannel: 'aeron:udp?endpoint=nowhere:8010' }),
      /controlChannel=.*nowhere:8010.* \(aeron\.archive\.control\.channel\): .*unknown host 'nowhere'; correct the name/,
    );
    assert.throws(launch({ segmentFileLength: 100_000 }), /segmentFileLength.*power of two/);
    assert.throws(launch({ recordChecksum: 'MD5' }), /unknown checksum 'MD5'/);
    assert.throws(launch({ authenticatorSupplierName: 'com.example.Mine' }), /authenticatorSupplierName/);
    world.close();
  });

  it('updates the heartbeat in its mark file, and clears it when it closes', () => {
    const world = new ArchiveWorld();
    const markFile = ArchiveMarkFile.openExisting(world.platform, '/archive', 1000);
    const { controlChannel, archiveId, pid } = markFile.header();
    assert.equal(controlChannel, 'aeron:udp?endpoint=localhost:8010');
    assert.equal(archiveId, world.archive.archive.archiveId);
    assert.ok(pid > 0);
    const before = markFile.activityTimestampVolatile();
    world.until(() => markFile.activityTimestampVolatile() > before + 2000);
    world.archive.close();
    assert.equal(markFile.activityTimestampVolatile(), -1);
    markFile.close();
  });

  it('has all recorded data after it was killed with SIGKILL', () => {
    const world = new ArchiveWorld({ archiveId: 7n });
    const { recordingId, position } = killWhileRecording(world, 100);
    world.restartArchive({ archiveId: 7n });
    assert.equal(world.client.getStopPosition(recordingId).block(), position);
    assert.deepEqual(world.replay(recordingId, 100), messagesOf(100));
    world.close();
  });

  it('refuses a recording that has lost its end after a kill at each start, until the file is restored', () => {
    const world = new ArchiveWorld({ archiveId: 7n, recordHashes: true });
    const { files } = world.platform;
    const { recordingId, position } = killWhileRecording(world, 200, 900);
    const path = `/archive/${recordingId}-131072.rec`;
    const content = files.readWhole(path).slice();
    files.remove(path);
    const closed = world.newAeron();
    closed.close();
    assert.throws(() => SimulatedArchive.launch(world.host, { aeron: closed }), codeIs('CLIENT_CLOSED'));
    for (let start = 1; start <= 3; start++) {
      world.restartArchive({ archiveId: 7n, recordHashes: true });
      assert.throws(() => world.client.getStopPosition(recordingId).block(), /has lost its end/, `start ${start}`);
      world.client.close();
      world.archive.close();
    }
    files.writeWhole(path, content);
    world.restartArchive({ archiveId: 7n, recordHashes: true });
    assert.equal(world.client.getStopPosition(recordingId).block(), position);
    world.close();
  });

  it('ends when its driver is lost', () => {
    const world = new ArchiveWorld();
    world.driver.kill();
    assert.ok(world.world.runUntil(() => world.archive.isClosed, 60e9));
    const markFile = ArchiveMarkFile.openExisting(world.platform, '/archive', 1000);
    assert.equal(markFile.activityTimestampVolatile(), -1);
    markFile.close();
    assert.match(world.archive.errors().join(), /DRIVER_TIMEOUT/);
  });

  it('stores the stop positions of its recordings when its driver is lost', () => {
    const world = new ArchiveWorld();
    const { files } = world.platform;
    world.client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication(`${IPC}|mtu=8192`);
    const stopPosition = () => {
      const catalog = Catalog.openForTool({ platform: world.platform, archiveDir: '/archive' });
      const position = catalog.stopPosition(0);
      catalog.close();
      return position;
    };
    // A page of zeros: only the catalog, or the writer's note, can tell that it was sent like this.
    world.until(() => publication.offer(AtomicBuffer.allocate(7000)) > 0);
    const { position } = publication;
    world.awaitRecorded(world.recordingOf(publication.sessionId), position);
    assert.equal(stopPosition(), -1);
    world.driver.kill();
    assert.ok(world.world.runUntil(() => world.archive.isClosed, 60e9));
    assert.equal(files.stat('/archive/0-0.rec')?.length, 128 * 1024);
    assert.equal(stopPosition(), position);
  });
});

function withResponses() {
  return { archiveClientContext: { controlResponseChannel: 'aeron:udp?endpoint=localhost:0' } };
}
