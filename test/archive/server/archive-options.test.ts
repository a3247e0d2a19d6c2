import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { resolveOptions } from '../../../src/agrona/internal.ts';
import { AERON_ARCHIVE_OPTIONS } from '../../../src/archive/client/mod.ts';
import { ARCHIVE_OPTIONS, checkArchiveOptions, type GivenArchiveOptions } from '../../../src/archive/server/mod.ts';
import { assertFields } from '../fakes.ts';
import { throwsCode } from './throws-code.ts';

const CHANNELS = { controlChannel: 'aeron:udp?endpoint=here:8010', replicationChannel: 'aeron:udp?endpoint=here:0' };
const LOCAL = 'aeron:ipc?term-length=64k';
const EVENTS = 'aeron:udp?control-mode=dynamic|control=localhost:8030';
const [K64, MIB, GIB] = [2 ** 16, 2 ** 20, 2 ** 30];
const optionsOf = (given: GivenArchiveOptions) => resolveOptions(ARCHIVE_OPTIONS, { ...CHANNELS, ...given }, {});

describe('the options of an archive and its clients', () => {
  /** Each option with its property after 'aeron.archive.', and its default. */
  const shared = {
    controlTermBufferSparse: ['control.term.buffer.sparse', true],
    controlTermBufferLength: ['control.term.buffer.length', K64],
    controlMtuLength: ['control.mtu.length', 1408],
    recordingEventsStreamId: ['recording.events.stream.id', 30],
    aeronDirectoryName: ['aeron.dir'],
  };
  const ofArchive = {
    ...shared,
    archiveDir: ['dir', 'aeron-archive'],
    markFileDir: ['mark.file.dir'],
    deleteArchiveOnStart: ['dir.delete.on.start', false],
    allowUnsecured: ['aeron.allow.unsecured', false], // Not in upstream.
    archiveId: ['id', -1n],
    controlChannelEnabled: ['control.channel.enabled', true],
    controlChannel: ['control.channel'],
    controlStreamId: ['control.stream.id', 10],
    localControlChannel: ['local.control.channel', LOCAL],
    localControlStreamId: ['local.control.stream.id', 10],
    recordingEventsEnabled: ['recording.events.enabled', false],
    recordingEventsChannel: ['recording.events.channel', EVENTS],
    replicationChannel: ['replication.channel'],
    segmentFileLength: ['segment.file.length', 128 * MIB],
    fileSyncLevel: ['file.sync.level', 0],
    catalogFileSyncLevel: ['catalog.file.sync.level', 0],
    catalogCapacity: ['catalog.capacity', MIB],
    fileIoMaxLength: ['file.io.max.length', MIB],
    recordChecksum: ['record.checksum'],
    replayChecksum: ['replay.checksum'],
    recordHashes: ['record.hashes', false],
    lowStorageSpaceThreshold: ['low.storage.space.threshold', 128 * MIB],
    maxConcurrentRecordings: ['max.concurrent.recordings', 20],
    maxConcurrentReplays: ['max.concurrent.replays', 20],
    connectTimeoutNs: ['connect.timeout', 5e9],
    sessionLivenessCheckIntervalNs: ['session.liveness.check.interval', 1e9],
    replayLingerTimeoutNs: ['replay.linger.timeout', 5e9],
    conductorCycleThresholdNs: ['conductor.cycle.threshold', 1e8],
    threadingMode: ['threading.mode', 'SHARED'],
    idleStrategyName: ['idle.strategy', 'backoff'],
    recorderCycleThresholdNs: ['recorder.cycle.threshold'],
    replayerCycleThresholdNs: ['replayer.cycle.threshold'],
    recorderIdleStrategyName: ['recorder.idle.strategy'],
    replayerIdleStrategyName: ['replayer.idle.strategy'],
    authenticatorModule: ['authenticator.module'],
    authenticatorSupplierName: ['authenticator.supplier'],
    authorisationServiceName: ['authorisation.service.supplier', 'ALLOW_ALL'],
    errorBufferLength: ['error.buffer.length', MIB],
  };
  const ofClient = {
    ...shared,
    controlRequestChannel: ['control.channel'],
    controlRequestStreamId: ['control.stream.id', 10],
    controlResponseChannel: ['control.response.channel'],
    controlResponseStreamId: ['control.response.stream.id', 20],
    recordingEventsChannel: ['recording.events.channel'],
    messageTimeoutNs: ['message.timeout', 10e9],
    messageRetryAttempts: ['message.retry.attempts', 3],
    clientName: ['client.name', ''],
  };

  it("have upstream's properties and defaults", () => {
    for (const [table, expected] of [
      [ARCHIVE_OPTIONS, ofArchive],
      [AERON_ARCHIVE_OPTIONS, ofClient],
    ] as const) {
      const found = Object.entries(table)
        .filter(([, { property }]) => property !== undefined)
        .map(([name, option]) => [
          name,
          [option.property!.replace('aeron.archive.', ''), option.default].filter((value) => value !== undefined),
        ]);
      assert.deepEqual(Object.fromEntries(found), expected);
    }
    assert.deepEqual(
      (['SHARED', 'DEDICATED'] as const).map(
        (mode) => ARCHIVE_OPTIONS.threadingMode.whyWithoutEffect(mode) !== undefined,
      ),
      [false, true],
    );
  });

  it('are accepted up to their limits', () => {
    const lengths = [
      [K64, GIB],
      [K64 / 2, 2 * GIB, 3 * K64],
    ] as const;
    for (const [name, accepted, refused] of [
      ['controlTermBufferLength', ...lengths],
      ['segmentFileLength', ...lengths],
      ['fileIoMaxLength', ...lengths],
      ['controlMtuLength', [32, 65_504], [0, 48, K64]],
      ['fileSyncLevel', [0, 2], [-1, 3]],
      ['catalogCapacity', [32, 2 * GIB - 1], [31, 2 * GIB]],
      ['maxConcurrentRecordings', [0], [-1]],
      ['maxConcurrentReplays', [0], [-1]],
      ['errorBufferLength', [MIB, 2 * GIB - 8193], [MIB - 1, 2 * GIB - 8192]],
      ['messageTimeoutNs', [1], [0]],
      ['messageRetryAttempts', [1], [0]],
      ['clientName', ['a'], ['a'.repeat(999)]],
    ] as const) {
      const resolve = (value: unknown) =>
        resolveOptions({ ...AERON_ARCHIVE_OPTIONS, ...ARCHIVE_OPTIONS }, { [name]: value }, {});
      accepted.forEach((value) => void assertFields(resolve(value), { [name]: value }));
      refused.forEach((value) => void throwsCode(() => resolve(value), 'CONFIGURATION'));
    }
  });

  it('must fit each other', () => {
    for (const [given, message] of [
      [{ fileSyncLevel: 1 }, /catalogFileSyncLevel 0 < fileSyncLevel 1/],
      [{ controlChannel: undefined }, /or set controlChannelEnabled to false/],
      [{ controlChannel: LOCAL }, /must be UDP/],
      [{ localControlChannel: EVENTS }, /must be IPC/],
      [{ replicationChannel: undefined }, /replicationChannel/],
      [{ controlChannelEnabled: false }, /controlResponseChannel must be set/],
    ] as const) {
      assert.throws(() => checkArchiveOptions(optionsOf(given)), { code: 'CONFIGURATION', message });
    }
  });
});
