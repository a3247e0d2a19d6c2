import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AuthenticatorSupplier } from '../../src/agrona/mod.ts';
import {
  type ArchiveError,
  ArchiveErrorCode,
  type RecordingDescriptor,
  RecordingSignal,
  type ReplicationParams,
  SourceLocation,
} from '../../src/archive/client/mod.ts';
import type { GivenArchiveOptions } from '../../src/archive/server/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { SimulatedMediaDriver } from '../../src/simulation/internal.ts';
import { ArchiveWorld, IPC, messagesOf, refusedWith, STREAM_ID } from './archive-world.ts';
import { SimulatedArchive } from './simulated-archive.ts';

const SOURCE = 'aeron:udp?endpoint=10.0.0.1:8010';
const COPY = 'aeron:udp?endpoint=10.0.0.2:8010';
const RESPONSE_CHANNEL = 'aeron:udp?control-mode=response|control=10.0.0.1:8020';
const signalName = (signal: number) => Object.entries(RecordingSignal).find(([, value]) => value === signal)![0];

/** The world's archive is the source, and `client` talks to that of a second machine. */
function twoArchives(options: GivenArchiveOptions = {}) {
  const world = new ArchiveWorld({ controlChannel: SOURCE, ...options });
  const host = world.world.host('b', { addresses: ['10.0.0.2'] });
  const driver = SimulatedMediaDriver.launch(host);
  const archive = SimulatedArchive.launch(host, {
    controlChannel: COPY,
    replicationChannel: 'aeron:udp?endpoint=10.0.0.2:0',
    archiveClientContext: { messageTimeoutNs: 2e9 },
  });
  const client = world.connect({
    controlRequestChannel: COPY,
    controlResponseChannel: 'aeron:udp?endpoint=10.0.0.1:0',
  });
  const start = (params: ReplicationParams = {}, recordingId = 0, source = SOURCE) =>
    client.replicate(recordingId, 10, source, params).block();
  /** Waits for the end of a replication. Returns its error, and its signals with their positions. */
  const endOf = (replicationId: number) => {
    const isOwn = ({ correlationId }: { correlationId: unknown }) => correlationId === replicationId;
    world.until(() => {
      client.pollForRecordingSignals();
      return world.signals.some((event) => isOwn(event) && event.signal === RecordingSignal.REPLICATE_END);
    });
    const errors = (world.clientErrors as ArchiveError[]).filter(isOwn);
    return [
      ...errors.map(({ errorCode, message }) => `error ${errorCode}: ${message.replace(/^.*?error: /, '')}`),
      ...world.signals
        .filter((event) => isOwn(event) && event.signal !== RecordingSignal.REPLICATE_END)
        .filter(({ signal }) => signal !== RecordingSignal.STOP)
        .map(({ signal, position }) => `${signalName(signal)} ${position}`),
    ];
  };
  const replicate = (...words: Parameters<typeof start>) => endOf(start(...words));
  const descriptorOf = (recordingId: number, of = client) => {
    let found: RecordingDescriptor | undefined;
    world.until(() => of.getStopPosition(recordingId).block() >= 0);
    of.listRecording(recordingId, (descriptor) => {
      found = descriptor;
    }).block();
    const { controlSessionId, correlationId, stopTimestamp, recordingId: _, ...rest } = found!;
    return rest;
  };
  /** Starts a recording that stays active. */
  const follow = (params: ReplicationParams = {}) => {
    world.client.startRecording(IPC, STREAM_ID, SourceLocation.LOCAL).block();
    const publication = world.addPublication();
    world.publish(publication, 10);
    world.recordingOf(publication.sessionId);
    const replicationId = start(params);
    world.until(() => client.listRecording(0, () => {}).block() === 1);
    world.until(() => client.getRecordingPosition(0).block() === 640);
    return { publication, replicationId };
  };
  return { world, driver, archive, client, start, endOf, replicate, descriptorOf, follow };
}

describe('a request to replicate a recording', () => {
  it('makes a copy with the same descriptor, from the start of the source', () => {
    const { world, replicate, descriptorOf } = twoArchives();
    world.record(10, 0, 0, world.continuing(world.record(2)));
    assert.deepEqual(replicate({}, 1), ['REPLICATE 128', 'EXTEND 128', 'SYNC 768']);
    assert.deepEqual(descriptorOf(0), descriptorOf(1, world.client));
  });

  it('ends at its stop position, continues from there, and copies nothing when the copy is complete', () => {
    const { world, client, replicate, descriptorOf } = twoArchives();
    world.record(10);
    assert.deepEqual(replicate({ stopPosition: 128 }), ['REPLICATE 0', 'EXTEND 0']);
    assert.equal(descriptorOf(0).stopPosition, 128);
    assert.deepEqual(replicate({ dstRecordingId: 0, stopPosition: 320 }), ['EXTEND 128']);
    assert.equal(descriptorOf(0).stopPosition, 320);
    assert.deepEqual(replicate({ dstRecordingId: 0 }), ['EXTEND 320', 'SYNC 640']);
    assert.equal(descriptorOf(0).stopPosition, 640);
    assert.deepEqual(replicate({ dstRecordingId: 0 }), ['SYNC 640']);
    const replayed = world.addSubscription('aeron:udp?endpoint=10.0.0.1:9999', 5);
    client.startReplay(0, replayed.channel, 5).block();
    assert.deepEqual(world.receive(replayed, 10), messagesOf(10));
  });

  it('copies nothing when the copy has reached its stop position already', () => {
    const { world, replicate, descriptorOf } = twoArchives();
    world.record(10);
    replicate({ stopPosition: 320 });
    descriptorOf(0);
    assert.deepEqual(replicate({ dstRecordingId: 0, stopPosition: 320 }), ['EXTEND 320']);
    assert.equal(descriptorOf(0).stopPosition, 320);
    assert.match(
      replicate({ dstRecordingId: 0, stopPosition: 128 }).join(),
      /^error 0: replay length must be positive/,
    );
    assert.equal(descriptorOf(0).stopPosition, 320);
  });

  it('copies an empty recording, and gives an empty copy the descriptor of another source', () => {
    const { world, replicate, descriptorOf } = twoArchives();
    world.record(10, 0, 0, world.continuing(world.record(2)));
    world.client.truncateRecording(0, 0).block();
    assert.deepEqual(replicate(), ['REPLICATE 0', 'SYNC 0']);
    assert.deepEqual(replicate({ dstRecordingId: 0 }, 1), ['EXTEND 128', 'SYNC 768']);
    assert.deepEqual(descriptorOf(0), descriptorOf(1, world.client));
  });

  it('follows an active recording until that stops', () => {
    const { world, follow, endOf, descriptorOf } = twoArchives();
    const { publication, replicationId } = follow();
    world.publish(publication, 5, 10);
    world.awaitRecorded(0, 960);
    world.client.stopRecording(IPC, STREAM_ID).block();
    assert.deepEqual(endOf(replicationId), ['REPLICATE 0', 'EXTEND 0']);
    assert.equal(descriptorOf(0).stopPosition, 960);
  });

  it('ends, and ends the replay of the source, when it is stopped or its recording is', () => {
    for (const isRecordingStopped of [false, true]) {
      const { world, client, follow, endOf, start, descriptorOf } = twoArchives();
      const { replicationId } = follow();
      assert.throws(() => start({ dstRecordingId: 0 }), refusedWith(ArchiveErrorCode.ACTIVE_RECORDING));
      const stop = isRecordingStopped ? client.tryStopRecordingByIdentity(0) : client.tryStopReplication(replicationId);
      assert.equal(stop.block(), true);
      assert.deepEqual(endOf(replicationId), ['REPLICATE 0', 'EXTEND 0']);
      assert.equal(descriptorOf(0).stopPosition, 640);
      world.until(() => world.counterOf(AeronCounters.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID) === 0, 1e8);
      world.until(() => world.labelsOf(AeronCounters.ARCHIVE_CONTROL_SESSION_TYPE_ID).length === 1, 1e8);
      assert.throws(
        () => client.stopReplication(replicationId).block(),
        refusedWith(ArchiveErrorCode.UNKNOWN_REPLICATION),
      );
    }
  });

  it('uses the channel, the session id and the tags that it names', () => {
    const { world, driver, follow } = twoArchives();
    const replicationChannel = 'aeron:udp?endpoint=10.0.0.2:7777';
    const { replicationId } = follow({ replicationChannel, replicationSessionId: 4711, subscriptionTagId: 42n });
    const replays = world.labelsOf(AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID);
    assert.match(replays.join('\n'), / 4711 33 aeron:udp\?.*endpoint=10\.0\.0\.2:7777/);
    const labels: string[] = [];
    driver.counters.forEachMetaData((_id, _type, _key, label) => void labels.push(label));
    assert.match(labels.join('\n'), new RegExp(`sub-pos: \\d+ 4711 33 .*tags=${replicationId},42`));
    assert.match(
      world.labelsOf(AeronCounters.ARCHIVE_CONTROL_SESSION_TYPE_ID).join('\n'),
      new RegExp(`replicationSessionId=${replicationId}\\b`),
    );
  });

  it('works through response channels, but not together with a live stream or tags', () => {
    const { world, start, replicate } = twoArchives();
    world.record(10);
    const params = { replicationChannel: RESPONSE_CHANNEL, srcResponseChannel: RESPONSE_CHANNEL };
    assert.deepEqual(replicate(params), ['REPLICATE 0', 'EXTEND 0', 'SYNC 640']);
    for (const [more, message] of [
      [{ liveDestination: 'aeron:udp?endpoint=10.0.0.2:0' }, /live destinations/],
      [{ channelTagId: 1n }, /tagged replication/],
      [{ subscriptionTagId: 1n }, /tagged replication/],
    ] as const) {
      assert.throws(() => start({ ...params, ...more }), refusedWith(ArchiveErrorCode.GENERIC, message));
    }
  });

  it('shows its credentials to the source', () => {
    const refused = new Set<number>();
    const authenticatorSupplier: AuthenticatorSupplier = () => ({
      onConnectRequest: (sessionId, credentials) => void (credentials[0] === 1 && refused.add(sessionId)),
      onChallengeResponse: () => {},
      onConnectedSession: (session) =>
        void (refused.has(session.sessionId) ? session.reject() : session.authenticate(new Uint8Array(0))),
      onChallengedSession: () => {},
    });
    const { world, replicate } = twoArchives({ authenticatorSupplier });
    world.record(10);
    const [error, ...signals] = replicate({ encodedCredentials: Uint8Array.of(1) });
    assert.match(error!, new RegExp(`^error ${ArchiveErrorCode.REPLICATION_CONNECTION_FAILURE}: .*rejected`));
    assert.deepEqual(signals, []);
    assert.equal(replicate({ encodedCredentials: Uint8Array.of(2) }).at(-1), 'SYNC 640');
  });

  it('fails with the reason when a recording is unknown, or a read could not hold a frame', () => {
    const { world, archive, start, replicate } = twoArchives();
    world.record(10);
    assert.throws(() => start({ dstRecordingId: 3 }), refusedWith(ArchiveErrorCode.UNKNOWN_RECORDING, /destination/));
    assert.deepEqual(replicate({}, 3), [`error ${ArchiveErrorCode.UNKNOWN_RECORDING}: unknown src recording id 3`]);
    assert.match(replicate({ fileIoMaxLength: 1407 }).join(), /^error 0: .*\(1407\) is less than the .*\(1408\)$/);
    assert.equal(replicate({ fileIoMaxLength: 1408 }).at(-1), 'SYNC 640');
    assert.deepEqual(archive.errors(), []);
  });
});
