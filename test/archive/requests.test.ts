import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { ArchiveError, SourceLocation } from '../../src/archive/client/mod.ts';
import {
  ExtendRecordingRequestEncoder,
  MessageHeaderEncoder,
  ReplicateRequestEncoder,
  StartRecordingRequestEncoder,
  TaggedReplicateRequestEncoder,
} from '../../src/archive/codecs/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { ArchiveWorld, IPC, messagesOf, REPLAY_STREAM_ID, STREAM_ID } from './archive-world.ts';

const { LOCAL } = SourceLocation;

/** Sends a request that the client has no method for, and waits until the archive has read it. */
function send(world: ArchiveWorld, encode: (...start: [AtomicBuffer, number, MessageHeaderEncoder]) => unknown): void {
  const buffer = AtomicBuffer.allocate(256);
  encode(buffer, 0, new MessageHeaderEncoder());
  world.until(() => world.client.archiveProxy.publication.offer(buffer) > 0);
  world.client.listRecordings(0, 1, () => {}).block();
}

describe('An archive', () => {
  it('records, extends and replicates with the requests of older clients', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const id = client.controlSessionId;
    const recorded = world.record(1);
    send(world, (...start) =>
      new ExtendRecordingRequestEncoder()
        .wrapAndApplyHeader(...start)
        .controlSessionId(id)
        .recordingId(0)
        .streamId(STREAM_ID)
        .sourceLocation(LOCAL)
        .channel(IPC),
    );
    const publication = world.addPublication(world.continuing(recorded));
    world.publish(publication, 1, 1);
    world.awaitRecorded(0, publication.position);
    client.stopRecording(IPC, STREAM_ID).block();
    world.awaitStopped(0, publication.position);

    for (const [index, encoder] of [new ReplicateRequestEncoder(), new TaggedReplicateRequestEncoder()].entries()) {
      send(world, (...start) =>
        encoder
          .wrapAndApplyHeader(...start)
          .controlSessionId(id)
          .srcRecordingId(0)
          .dstRecordingId(-1)
          .srcControlStreamId(10)
          .srcControlChannel(world.archive.archive.options.controlChannel!)
          .liveDestination(''),
      );
      world.until(() => client.listRecording(index + 1, () => {}).block() === 1);
      world.until(() => client.getStopPosition(index + 1).block() === publication.position);
      assert.deepEqual(world.replay(index + 1, 2), messagesOf(2));
    }

    send(world, (...start) =>
      new StartRecordingRequestEncoder()
        .wrapAndApplyHeader(...start)
        .controlSessionId(id)
        .streamId(50)
        .sourceLocation(LOCAL)
        .channel(IPC),
    );
    assert.equal(world.recordingOf(world.addPublication(IPC, 50).sessionId, 50), 3);
  });

  it('reports a request of another schema, and continues', () => {
    const world = new ArchiveWorld({ errorHandler() {} });
    send(world, (buffer, offset, header) => header.wrap(buffer, offset).schemaId(9));
    assert.match(world.archive.errors().join(), /expected schemaId=101, actual=9/);
  });

  it('neither extends nor replays into files that are being deleted', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const { recordingId } = world.record(100, 0, 4000);
    const boundingLimitCounterId = world.driver.counters.findAllocated(
      (id) => world.driver.counters.getCounterValue(id) > 2 ** 20,
    );
    const truncation = client.truncateRecording(recordingId, 0);
    for (const request of [
      client.extendRecording(recordingId, IPC, STREAM_ID, LOCAL),
      client.startReplay(recordingId, IPC, REPLAY_STREAM_ID, { boundingLimitCounterId }),
    ]) {
      assert.throws(() => request.block(), /outstanding delete/);
    }
    truncation.block();
  });

  it('forgets the replay tokens of a session that has closed', () => {
    const world = new ArchiveWorld({ errorHandler() {} });
    const { recordingId } = world.record(1);
    const other = world.connect();
    const poller = other.controlResponsePoller;
    other.archiveProxy.requestReplayToken(recordingId, 777, other.controlSessionId);
    let replayToken: bigint | undefined;
    world.until(() => {
      poller.subscription.poll((buffer, offset) => {
        replayToken ??= buffer.getInt64(offset + 16) === 777 ? buffer.getBigInt64(offset + 24) : undefined;
      }, 10);
      return replayToken !== undefined;
    });
    other.close();
    world.until(() => world.counterOf(AeronCounters.ARCHIVE_CONTROL_SESSIONS_TYPE_ID) === 1);
    world.client.archiveProxy.replay(
      recordingId,
      'aeron:udp?control-mode=response',
      REPLAY_STREAM_ID,
      { replayToken },
      778,
      0,
    );
    world.until(() => world.archive.errors().length > 0);
    assert.match(world.archive.errors().join(), /Unknown session or token/);
  });

  it("uses upstream's error numbers", () => {
    const names = `GENERIC ACTIVE_LISTING ACTIVE_RECORDING ACTIVE_SUBSCRIPTION UNKNOWN_SUBSCRIPTION UNKNOWN_RECORDING
      UNKNOWN_REPLAY MAX_REPLAYS MAX_RECORDINGS INVALID_EXTENSION AUTHENTICATION_REJECTED STORAGE_SPACE UNKNOWN_REPLICATION
      UNAUTHORISED_ACTION REPLICATION_CONNECTION_FAILURE EMPTY_RECORDING INVALID_POSITION UNKNOWN_CODE_VALUE`.split(
      /\s+/,
    );
    assert.deepEqual(
      names.map((_, number) => new ArchiveError('', number).code),
      names,
    );
  });
});

describe('A client of an archive', () => {
  it('records a publication that it adds, replays it, and refuses to add it twice', () => {
    const world = new ArchiveWorld();
    const { client } = world;
    const publication = client.addRecordedPublication(IPC, STREAM_ID).block();
    world.until(() => publication.offer(world.message(0)) > 0);
    const recordingId = client.awaitRecorded(publication).block();
    assert.deepEqual(world.receive(client.replay(recordingId, IPC, REPLAY_STREAM_ID).block(), 1), messagesOf(1));
    assert.throws(() => client.addRecordedPublication(IPC, STREAM_ID).block(), { code: 'ALREADY_ADDED' });
  });

  it('iterates over more recordings than one page holds', async () => {
    const world = new ArchiveWorld();
    const ids = Array.from({ length: 34 }, () => world.record(1).recordingId);
    world.client.purgeRecording(ids.splice(5, 1)[0]!).block();
    const listed: number[] = [];
    const listing = (async () => {
      for await (const { recordingId } of world.client.recordings()) {
        listed.push(recordingId);
      }
    })();
    await world.world.settleUntil(() => false, 1e9);
    assert.deepEqual(listed, ids);
    await listing;
  });

  it('closes its Aeron client only if it owns it', () => {
    const world = new ArchiveWorld();
    for (const ownsAeronClient of [false, true]) {
      const aeron = world.newAeron();
      world.connect({ aeron, ownsAeronClient }).close();
      assert.equal(aeron.isClosed, ownsAeronClient);
      world.until(() => world.counterOf(AeronCounters.ARCHIVE_CONTROL_SESSIONS_TYPE_ID) === 1);
    }
  });
});
