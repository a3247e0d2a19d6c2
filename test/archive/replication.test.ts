import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, KIB } from '../../src/agrona/internal.ts';
import {
  type AeronArchive,
  type ArchiveError,
  ArchiveErrorCode,
  RecordingSignal,
  type ReplicationParams,
  SourceLocation,
} from '../../src/archive/client/mod.ts';
import { ControlResponseCode } from '../../src/archive/codecs/mod.ts';
import type { GivenArchiveOptions } from '../../src/archive/server/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { SimulatedMediaDriver } from '../../src/simulation/internal.ts';
import { ArchiveWorld, IPC, messagesOf, refusedWith, STREAM_ID } from './archive-world.ts';
import { FakeArchive } from './fake-archive.ts';
import { SimulatedArchive } from './simulated-archive.ts';

const CONTROL_STREAM_ID = 10;
const CONTROL_CHANNEL = 'aeron:udp?endpoint=10.0.0.1:8010';
const { SYNC, REPLICATE_END, EXTEND, MERGE } = RecordingSignal;

describe('the replication of a recording between two machines', () => {
  /** The world's archive is the source; the copy goes to a second machine. */
  const place = (world: ArchiveWorld, options: GivenArchiveOptions = {}) => {
    const host = world.world.host('b', { addresses: ['10.0.0.2'] });
    const driver = SimulatedMediaDriver.launch(host);
    const archive = SimulatedArchive.launch(host, {
      controlChannel: 'aeron:udp?endpoint=10.0.0.2:8010',
      replicationChannel: 'aeron:udp?endpoint=10.0.0.2:0',
      archiveClientContext: { messageTimeoutNs: 3e9 },
      ...options,
    });
    const client = world.connect({
      controlRequestChannel: 'aeron:udp?endpoint=10.0.0.2:8010',
      controlResponseChannel: 'aeron:udp?endpoint=10.0.0.1:0',
    });
    return { driver, archive, client };
  };
  const source = () => new ArchiveWorld({ controlChannel: CONTROL_CHANNEL });
  const seen = (world: ArchiveWorld, client: AeronArchive, replicationId: number) => {
    client.pollForRecordingSignals();
    return world.signals.filter(({ correlationId }) => correlationId === replicationId).map(({ signal }) => signal);
  };

  it('copies the recording, and extends the copy when the source has grown', () => {
    const world = source();
    const { client } = place(world);
    const first = world.record(100);
    const replicate = (dstRecordingId?: number) =>
      client
        .replicate(
          first.recordingId,
          CONTROL_STREAM_ID,
          CONTROL_CHANNEL,
          dstRecordingId === undefined ? {} : { dstRecordingId },
        )
        .block();
    const replicationId = replicate();
    world.until(() => seen(world, client, replicationId).includes(REPLICATE_END));
    assert.ok(seen(world, client, replicationId).includes(SYNC));
    const copy = world.signals.find(({ correlationId }) => correlationId === replicationId)!.recordingId;
    assert.equal(client.getStopPosition(copy).block(), first.position);

    world.client.extendRecording(first.recordingId, IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const heir = world.addPublication(world.continuing(first));
    world.publish(heir, 50, 100);
    world.awaitRecorded(first.recordingId, heir.position);
    world.client.stopRecording(IPC, STREAM_ID).block();
    world.awaitStopped(first.recordingId, heir.position);
    const again = replicate(copy);
    world.until(() => seen(world, client, again).includes(REPLICATE_END));
    assert.equal(client.getStopPosition(copy).block(), heir.position);
    const replayed = world.addSubscription('aeron:udp?endpoint=10.0.0.1:9999', 5);
    client.startReplay(copy, 'aeron:udp?endpoint=10.0.0.1:9999', 5).block();
    assert.deepEqual(world.receive(replayed, 150), messagesOf(150));
  });

  it('copies the last messages too when they arrive late', () => {
    const world = source();
    const { client } = place(world);
    const { position, recordingId } = world.record(100);
    world.world.setLinks({ bandwidth: 1_000_000 });
    const replicationId = client.replicate(recordingId, CONTROL_STREAM_ID, CONTROL_CHANNEL).block();
    world.until(() => seen(world, client, replicationId).includes(REPLICATE_END));
    const copy = world.signals.find(({ correlationId }) => correlationId === replicationId)!.recordingId;
    assert.equal(client.getStopPosition(copy).block(), position);
  });

  it('needs lowStorageSpaceThreshold of free space for a new recording, but not for an existing one', () => {
    const world = source();
    const { archive, client } = place(world, { lowStorageSpaceThreshold: 1024 * KIB });
    const { position, recordingId } = world.record(100);
    const replicate = (params: ReplicationParams = {}) =>
      client.replicate(recordingId, CONTROL_STREAM_ID, CONTROL_CHANNEL, params).block();
    const first = replicate({ stopPosition: position / 2 });
    world.until(() => seen(world, client, first).includes(REPLICATE_END));
    const copy = world.signals.find(({ correlationId }) => correlationId === first)!.recordingId;

    const disk = archive.host.disk('/archive');
    disk.setCapacity(disk.totalLength - disk.usableLength + 1000 * KIB);
    assert.throws(() => replicate(), refusedWith(ArchiveErrorCode.STORAGE_SPACE, /low storage threshold=1048576/));
    assert.equal(client.listRecordings(0, 10, () => undefined).block(), 1);
    const second = replicate({ dstRecordingId: copy });
    world.until(() => seen(world, client, second).includes(REPLICATE_END));
    assert.equal(client.getStopPosition(copy).block(), position);
  });

  it('continues with the live stream after it has caught up, and ends the replay', () => {
    const world = source();
    const { client } = place(world);
    const control = 'control=10.0.0.1:8050|control-mode=dynamic';
    const channel = `aeron:udp?${control}|term-length=64k|ssc=true`;
    const liveDestination = `aeron:udp?endpoint=10.0.0.2:0|${control}`;
    const replicate = (id: number) =>
      client.replicate(id, CONTROL_STREAM_ID, CONTROL_CHANNEL, { liveDestination }).block();
    world.client.startRecording(channel, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication(channel);
    world.publish(publication, 300, 0, 1000);
    const recordingId = world.recordingOf(publication.sessionId);
    const replicationId = replicate(recordingId);
    world.until(() => seen(world, client, replicationId).includes(REPLICATE_END));
    assert.ok(seen(world, client, replicationId).includes(MERGE), String(world.clientErrors));
    const copy = world.signals.find(({ signal }) => signal === EXTEND)!.recordingId;
    world.until(() => world.counterOf(AeronCounters.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID) === 0);
    world.publish(publication, 100, 300, 1000);
    world.until(() => client.getRecordingPosition(copy).block() === publication.position);

    world.client.stopRecording(channel, STREAM_ID).block();
    world.awaitStopped(recordingId, publication.position);
    const late = replicate(recordingId);
    world.until(() => seen(world, client, late).includes(REPLICATE_END));
    assert.match(String(world.clientErrors), /cannot live merge without active source recording/);
  });

  it('resumes after a network failure', () => {
    const world = source();
    const { client } = place(world);
    world.client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication();
    world.publish(publication, 100);
    const recordingId = world.recordingOf(publication.sessionId);
    const replicationId = client.replicate(recordingId, CONTROL_STREAM_ID, CONTROL_CHANNEL).block();
    world.until(() => seen(world, client, replicationId).includes(EXTEND));
    const copy = world.signals.find(({ signal }) => signal === EXTEND)!.recordingId;
    world.until(() => client.getRecordingPosition(copy).block() === publication.position);
    world.world.partition(['a'], ['b']);
    world.publish(publication, 100, 100);
    const healNs = world.platform.clock.nanoTime() + 20e9;
    world.until(() => world.platform.clock.nanoTime() > healNs);
    world.world.heal();

    const second = world.connect({
      controlRequestChannel: 'aeron:udp?endpoint=10.0.0.2:8010',
      controlResponseChannel: 'aeron:udp?endpoint=10.0.0.1:0',
      messageTimeoutNs: 60e9,
    });
    world.until(() => second.getStopPosition(copy).block() >= 0);
    const again = second.replicate(recordingId, CONTROL_STREAM_ID, CONTROL_CHANNEL, { dstRecordingId: copy }).block();
    world.until(() => second.getRecordingPosition(copy).block() === publication.position);
    second.stopReplication(again).block();
    world.until(() => second.getStopPosition(copy).block() === publication.position);
  });
});

describe('the replication of a recording', () => {
  /** The world's archive gets the copy, and the test plays the source. */
  const place = (options: GivenArchiveOptions = {}) => {
    const world = new ArchiveWorld(options);
    const channel = 'aeron:udp?endpoint=10.0.0.1:8011';
    const program = world.host.process('source');
    const source = new FakeArchive(program.platform, channel);
    program.run(() => source.doWork());
    const request = () => {
      world.until(() => source.requests.length > 0);
      return source.take()!;
    };
    const replicationId = world.client.replicate(0, CONTROL_STREAM_ID, channel).block();
    const complain = () => source.respond(999, ControlResponseCode.ERROR, 0, 'the disk is broken');
    const endsWithComplaint = () => {
      world.until(() => {
        world.client.pollForRecordingSignals();
        return world.signals.some(({ signal }) => signal === REPLICATE_END);
      }, 2e9);
      const [error] = world.clientErrors as ArchiveError[];
      assert.match(error!.message, /the disk is broken/);
      assert.equal(error!.correlationId, replicationId);
      world.until(() => source.isSessionClosed);
    };
    return { world, source, program, request, complain, endsWithComplaint };
  };

  it('ends with an error that the source sends instead of the replay', () => {
    const { source, request, complain, endsWithComplaint } = place();
    source.descriptor(request().correlationId, 0);
    source.ok(request(), 5);
    complain();
    endsWithComplaint();
  });

  it('continues while the replay lasts, although the control session has ended before it', () => {
    const replicationChannel = 'aeron:udp?endpoint=10.0.0.1:8012';
    const { world, source, request } = place({ replicationChannel });
    const hasSeen = (wanted: RecordingSignal) => () => {
      world.client.pollForRecordingSignals();
      return world.signals.some(({ signal }) => signal === wanted);
    };
    source.descriptor(request().correlationId, 0);
    const start = request();
    const channel = `${replicationChannel}|session-id=9|init-term-id=-5|term-id=-5|term-offset=0|term-length=64k|mtu=1408`;
    const replayId = source.aeron.asyncAddExclusivePublication(channel, 10);
    source.ok(start, 9);
    world.until(hasSeen(EXTEND));
    source.publication!.close();
    const laterNs = world.platform.clock.nanoTime() + 15e9;
    world.until(() => world.platform.clock.nanoTime() > laterNs);
    assert.equal(source.aeron.getExclusivePublication(replayId)!.offer(AtomicBuffer.allocate(32)), 64);
    world.until(hasSeen(SYNC));
    assert.deepEqual(world.clientErrors, []);
  });

  it('ends with an error that the source sends instead of a response', () => {
    const { request, complain, endsWithComplaint } = place();
    request();
    complain();
    endsWithComplaint();
  });

  it('rejects a recording descriptor with impossible values', () => {
    const { world, source, request } = place();
    source.descriptor(request().correlationId, 0, 0);
    world.until(() => {
      world.client.pollForRecordingSignals();
      return world.signals.some(({ signal }) => signal === REPLICATE_END);
    });
    assert.match(String(world.clientErrors), /src recording 0 has an invalid descriptor: .*segmentFileLength=0/);
    assert.equal(world.client.listRecordings(0, 10, () => undefined).block(), 0);
    world.close();
  });

  it('reports its failure to the client, and does not count it as an error of the archive', () => {
    for (const fail of [
      ({ complain }: ReturnType<typeof place>) => complain(),
      ({ source, request }: ReturnType<typeof place>) => source.descriptor(request().correlationId, 0, 0),
      ({ source, request }: ReturnType<typeof place>) =>
        source.respond(request().correlationId, ControlResponseCode.RECORDING_UNKNOWN, 0, ''),
      ({ program }: ReturnType<typeof place>) => program.kill(),
    ]) {
      const stage = place({ archiveClientContext: { messageTimeoutNs: 2e9 } });
      const { world } = stage;
      fail(stage);
      world.until(() => {
        world.client.pollForRecordingSignals();
        return world.clientErrors.length > 0;
      });
      assert.deepEqual(world.archive.errors(), [], String(world.clientErrors));
    }
  });

  it('releases all resources when its source is gone', () => {
    // Longer than the driver of the source takes to time out.
    const { world, source, program, request } = place({ archiveClientContext: { messageTimeoutNs: 8e9 } });
    source.descriptor(request().correlationId, 0);
    source.ok(request(), 5);
    const publications = () =>
      world.labelsOf(AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID).filter((label) => label.includes('10.0.0.1:8011'));
    assert.equal(publications().length, 1);
    world.until(() => source.hasSentAll);
    source.aeron.close();
    program.kill();
    world.until(() => {
      world.client.pollForRecordingSignals();
      return world.signals.some(({ signal }) => signal === REPLICATE_END);
    });
    world.until(() => publications().length === 0);
    world.close();
  });
});
