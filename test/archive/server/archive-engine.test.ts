import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { resolveOptions } from '../../../src/agrona/internal.ts';
import { AERON_ARCHIVE_OPTIONS, ArchiveProxy, PROTOCOL_SEMANTIC_VERSION } from '../../../src/archive/client/mod.ts';
import { RecordingState } from '../../../src/archive/codecs/mod.ts';
import { archiveClientOptions } from '../../../src/archive/server/archive-options.ts';
import {
  ARCHIVE_OPTIONS,
  ArchiveEngine,
  ArchiveMarkFile,
  checkArchiveOptions,
  type GivenArchiveOptions,
} from '../../../src/archive/server/mod.ts';
import { RegistrationError } from '../../../src/client/mod.ts';
import { ErrorCode } from '../../../src/protocol/mod.ts';
import { assertFields, Calls, newCounters, optionsOfAeron, orThrow, Pipe } from '../fakes.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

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

  it('say what holds without them, unless that is nothing or they must be set', () => {
    const silent = [ARCHIVE_OPTIONS, AERON_ARCHIVE_OPTIONS].map((table) =>
      Object.entries(table)
        .filter(
          ([name, option]) =>
            (option.defaultText ?? option.default) === undefined && !/^(recorder|replayer)/.test(name),
        )
        .map(([name]) => name),
    );
    assert.deepEqual(silent, [
      ['mediaDriverAgentInvoker', 'controlChannel', 'replicationChannel', 'authenticatorSupplierName'],
      [
        'controlRequestChannel',
        'controlResponseChannel',
        'recordingEventsChannel',
        'recordingSignalConsumer',
        'errorHandler',
        'agentInvoker',
      ],
    ]);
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
        resolveOptions({ ...AERON_ARCHIVE_OPTIONS, ...ARCHIVE_OPTIONS }, { [name]: value } as never, {});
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
      [{ mediaDriverAgentInvoker: {} }, /needs threadingMode INVOKER/],
      [{ aeron: {} }, /useConductorAgentInvoker/],
      [{ controlChannelEnabled: false }, /controlResponseChannel must be set/],
    ] as const) {
      assert.throws(() => checkArchiveOptions(optionsOf(given as never)), { code: 'CONFIGURATION', message });
    }
  });

  it('let replications share the Aeron client, and get responses on the host of the control channel', () => {
    const aeron = {} as never;
    assert.deepEqual(archiveClientOptions(optionsOf({}), aeron, 5n), {
      clientName: 'archive archiveId=5',
      controlResponseChannel: 'aeron:udp?endpoint=here:0',
      aeron,
      ownsAeronClient: false,
    });
    throwsCode(() => archiveClientOptions(optionsOf({ controlChannel: EVENTS }), aeron, 5n), 'CONFIGURATION');
  });
});

/** A machine with an Aeron client whose driver grants everything at once. */
function newMachine() {
  const [disk, calls, counters] = [new WatchedDisk(), new Calls(), newCounters()];
  const { platform, errorHandler } = disk;
  const streams: Array<Pipe & { name: string; onUnavailable?: ((image: unknown) => void) | undefined }> = [];
  const addStream = (channel: string, streamId: number, _onAvailable?: unknown, onUnavailable?: () => void) => {
    const pipe = new Pipe();
    pipe.image = { subscription: pipe, correlationId: 99, sourceIdentity: 'there', asyncReject: calls.to('reject') };
    return streams.push(
      Object.assign(pipe, {
        name: `${streamId} ${channel}`,
        registrationId: 1,
        revoke: () => pipe.close(),
        onUnavailable,
      }),
    );
  };
  const closeHandlers = new Set<() => void>();
  const aeron = {
    ...{ context: { platform, aeronDirectoryName: '/driver' }, clientId: 5, isClosed: false, countersReader: counters },
    conductorAgentInvoker: { invoke: (): number => 0 },
    asyncAddCounter: (typeId: number, label: string, key: Uint8Array) => counters.newCounter(label, typeId, key),
    getCounter: (counter: unknown) => counter,
    asyncAddSubscription: addStream,
    asyncAddExclusivePublication: addStream,
    getSubscription: (id: number): unknown => streams[id - 1],
    getExclusivePublication: (id: number) => streams[id - 1],
    asyncRemoveSubscription: (id: number) => streams[id - 1]!.close(),
    addCloseHandler: (handler: () => void) => closeHandlers.add(handler),
    removeCloseHandler: () => closeHandlers.clear(),
  };
  const launch = (options: GivenArchiveOptions = {}) =>
    ArchiveEngine.launch({
      ...CHANNELS,
      aeron: aeron as never,
      archiveDir: DIR,
      catalogCapacity: 2048,
      fileIoMaxLength: K64,
      threadingMode: 'INVOKER',
      errorHandler,
      ...options,
    });
  const shown = () => {
    const all = new Map<number, { label: string; value: number }>();
    counters.forEachMetaData(
      (id, typeId, _key, label) => void all.set(typeId, { label, value: counters.getCounterValue(id) }),
    );
    return all;
  };
  const openStreams = () => streams.filter(({ isClosed }) => !isClosed).map(({ name }) => name);
  /** Runs some duty cycles after the time has passed. */
  const run = (archive: ArchiveEngine, ms = 0) => {
    ms > 0 && platform.park(ms * 1e6);
    [1, 2, 3, 4].forEach(() => void archive.invoker.invoke());
  };
  const connect = (archive: ArchiveEngine, channel = 'aeron:ipc') => {
    const proxy = new ArchiveProxy(streams.find(({ isClosed }) => !isClosed) as never);
    proxy.tryConnect(channel, 20, PROTOCOL_SEMANTIC_VERSION, new Uint8Array(0), '', 3);
    run(archive);
    const responses = streams.at(-1)!;
    return { proxy, responses, id: responses.messages.shift()!.getInt64(8) };
  };
  const header = () => ArchiveMarkFile.headerIn('', disk.bytesOf('archive-mark.dat'));
  return { disk, platform, calls, streams, closeHandlers, aeron, launch, shown, openStreams, run, connect, header };
}

describe('an archive with the Aeron client of its caller', () => {
  it('shows itself in counters, streams and its mark file, and leaves none of that when it closes', () => {
    const { launch, shown, openStreams, header, disk, closeHandlers, connect, run, platform } = newMachine();
    const archive = launch({ archiveDir: `${DIR}//`, recordingEventsEnabled: true, controlStreamId: 11 });
    assertFields(archive, { archiveDir: DIR, archiveId: 5n, aeronDirectoryName: '/driver', isClosed: false });
    assert.deepEqual(
      [archive.options.controlStreamId, archive.invoker.agent.roleName, disk.bytesOf('archive.catalog').capacity],
      [11, 'archive-conductor', 2048],
    );
    assert.deepEqual(openStreams(), [`10 ${LOCAL}`, `11 ${CHANNELS.controlChannel}|sparse=true`, `30 ${EVENTS}`]);
    assert.deepEqual(
      [...shown().keys()].sort(),
      Array.from({ length: 12 }, (_, i) => 101 + i),
    );
    assert.equal(
      shown().get(104)!.label,
      'archive-conductor work cycle time exceeded count: threshold=100ms INVOKER - archiveId=5',
    );
    const nowMs = platform.clock.epochTimeMs();
    assert.deepEqual(header(), {
      ...{
        schemaVersion: 2,
        version: 0x030100,
        activityTimestamp: nowMs,
        startTimestamp: nowMs,
        pid: platform.processes.pid,
      },
      ...{
        controlStreamId: 11,
        localControlStreamId: 10,
        eventsStreamId: 30,
        headerLength: 8192,
        errorBufferLength: MIB,
        archiveId: 5n,
      },
      ...{
        controlChannel: CHANNELS.controlChannel,
        localControlChannel: LOCAL,
        eventsChannel: EVENTS,
        aeronDirectory: '/driver',
      },
    });
    run(archive, 2000);
    assert.deepEqual(
      [Math.round(shown().get(103)!.value / 1e6), shown().get(104)!.value, header().activityTimestamp],
      [2000, 1, platform.clock.epochTimeMs()],
    );
    const { proxy, id } = connect(archive);
    proxy.startRecording('aeron:ipc', 33, 0, false, 4, id);
    run(archive);
    assert.equal(openStreams().at(-1), '33 aeron:ipc');
    archive[Symbol.dispose]();
    assert.deepEqual(
      [
        archive.isClosed,
        archive.failure,
        shown().size,
        openStreams(),
        disk.opened.size,
        closeHandlers.size,
        header().activityTimestamp,
        disk.errors,
      ],
      [true, undefined, 0, [], 0, 0, -1, []],
    );
  });

  it('finishes the deletions of the archive before it, or deletes everything when it is told to', () => {
    const { launch, disk, platform } = newMachine();
    const catalog = disk.catalog();
    [RecordingState.DELETED, RecordingState.INVALID].forEach(
      (state) => void catalog.changeState(catalog.addNewRecording(newRecording()), state),
    );
    catalog.close();
    ['0-0.rec', '1-0.rec', '2-0.rec.del'].forEach((name) => void disk.create(name));
    launch().close();
    assert.deepEqual(disk.segments, ['1-0.rec']);
    launch({ deleteArchiveOnStart: true, markFileDir: 'marks' });
    assert.deepEqual(
      [disk.segments, disk.files.list(`${platform.environment.currentDirectory}/marks`)],
      [[], ['archive-mark.dat']],
    );
  });

  it('takes options from the environment, checks them, and runs its client and its driver while it waits for them', () => {
    const { launch, aeron, platform } = newMachine();
    throwsCode(() => launch({ fileSyncLevel: 1 }), 'CONFIGURATION');
    platform.environment.get = (name) => (name === 'AERON_ARCHIVE_ID' ? '8' : undefined);
    const workCounts: number[] = [];
    const idleStrategy = { idle: (workCount: number) => workCounts.push(workCount), reset: () => {} } as never;
    aeron.conductorAgentInvoker.invoke = () => 10;
    aeron.getCounter = (counter) => (workCounts.length > 0 ? counter : undefined);
    launch({ idleStrategy }).close();
    assert.deepEqual(workCounts.splice(0), [10]);
    const archive = launch({ idleStrategy, mediaDriverAgentInvoker: { invoke: () => 100 } as never });
    assert.deepEqual([archive.archiveId, workCounts], [8n, [110]]);
    archive.run(() => workCounts.length === 3);
    assert.equal(workCounts.length, 3);
  });

  it('recovers its catalog with its checksum and its sync level, and passes the errors on to the next archive', () => {
    const { launch, disk, calls } = newMachine();
    const catalog = disk.catalog();
    catalog.addNewRecording({ ...disk.record([32]), stopPosition: -1 });
    catalog.close();
    const syncs = disk.during(
      () => launch({ recordChecksum: 'CRC-32', catalogFileSyncLevel: 1 }).close(),
      /sync journal/,
    );
    assert.equal(syncs.length, 2);
    assert.match(disk.errors.join(), /cut at position 0.*checksum of a frame is wrong/);
    launch({ logger: calls.note });
    assert.match(calls.take().join(), /archive-.*error\.log/);
  });

  it('neither extends nor replays into files that are being deleted', () => {
    const { launch, disk, connect, run } = newMachine();
    const catalog = disk.catalog();
    catalog.addNewRecording(disk.record([65_504, 65_504, 32]));
    catalog.close();
    const archive = launch();
    const { proxy, responses, id } = connect(archive);
    run(archive, 1);
    proxy.truncateRecording(0, 0, 4, id);
    proxy.extendRecording(LOCAL, 33, 0, false, 0, 5, id);
    // The counter of the longest duty cycle serves as a limit beyond the end.
    proxy.replay(0, LOCAL, 34, { boundingLimitCounterId: 1 }, 6, id);
    run(archive);
    assert.equal(responses.messages.filter(({ u8 }) => Buffer.from(u8).includes('outstanding delete')).length, 2);
  });

  it('forgets the replay tokens of a session that has ended, and ends its replays when it closes', () => {
    const { launch, disk, connect, run, streams, shown } = newMachine();
    const catalog = disk.catalog();
    catalog.addNewRecording(disk.record([32]));
    catalog.close();
    const archive = launch();
    const { proxy, responses, id } = connect(archive);
    proxy.requestReplayToken(0, 4, id);
    proxy.replay(0, LOCAL, 34, {}, 5, id);
    // Two requests, a publication, and the start of the replay.
    assert.equal(archive.invoker.invoke(), 4);
    proxy.closeSession(id);
    run(archive);
    proxy.replay(
      0,
      'aeron:udp?control-mode=response',
      34,
      { replayToken: responses.messages[0]!.getBigInt64(24) },
      6,
      id,
    );
    run(archive);
    assert.match(disk.errors.join(), /^Unknown session or token/);
    assert.equal(shown().get(112)!.value, 1);
    archive.close();
    assert.deepEqual([streams.at(-1)!.isClosed, disk.opened.size], [true, 0]);
  });

  it('connects a client of its own otherwise, with its name, its directory and its driver', () => {
    for (const [archiveId, clientName] of [
      [-1n, 'archive'],
      [6n, 'archive archiveId=6'],
    ] as const) {
      const { launch, aeron, platform, calls, disk } = newMachine();
      const driverAgentInvoker = { invoke: () => 0 } as never;
      const options = {
        aeron: undefined,
        platform,
        archiveId,
        aeronDirectoryName: '/driver',
        mediaDriverAgentInvoker: driverAgentInvoker,
      };
      const given = optionsOfAeron({ ...aeron, ...calls.methods('close') }, () => {
        throwsCode(() => launch({ ...options, archiveId: 7n, controlChannel: EVENTS }), 'CONFIGURATION');
        launch(options).close();
      });
      calls.were(['close'], ['close']);
      assertFields(given, {
        platform,
        clientName,
        aeronDirectoryName: '/driver',
        driverAgentInvoker,
        useConductorAgentInvoker: true,
      });
      assert.throws(() => given.subscriberErrorHandler!(new Error('thrown')), /thrown/);
      assert.deepEqual([typeof given.errorHandler, disk.errors], ['function', []]);
    }
  });

  it('waits 15 seconds for its id, which does not concern an archive with another one', () => {
    const { launch, platform } = newMachine();
    launch();
    const startMs = platform.clock.epochTimeMs();
    const idleStrategy = { idle: () => platform.park(1.01e9), reset: () => {} } as never;
    throwsCode(() => launch({ archiveDir: '/second', idleStrategy }), 'ACTIVE_ARCHIVE');
    assert.equal(Math.floor((platform.clock.epochTimeMs() - startMs) / 1000), 15);
    assert.equal(launch({ archiveDir: '/second', archiveId: 6n }).archiveId, 6n);
  });

  it('runs its client and its driver between its own steps, and ends when one of them does', () => {
    for (const end of ['driver', 'client', 'handler']) {
      const { launch, aeron, closeHandlers, openStreams, streams } = newMachine();
      const driver = { invoke: () => 100, isClosed: false };
      const archive = launch({ mediaDriverAgentInvoker: driver as never });
      aeron.conductorAgentInvoker.invoke = () => 10;
      new ArchiveProxy(streams[1] as never).tryConnect(LOCAL, 20, 0, new Uint8Array(0), '', 3);
      assert.deepEqual([archive.invoker.invoke(), archive.invoker.invoke()], [322, 311]);
      driver.isClosed = end === 'driver';
      aeron.conductorAgentInvoker.invoke = () => {
        end === 'handler'
          ? closeHandlers.forEach((handler) => void handler())
          : Object.assign(aeron, { isClosed: true });
        return 0;
      };
      archive.invoker.invoke();
      assert.deepEqual(
        [archive.failure?.message, openStreams().length],
        end === 'driver' ? ['unexpected driver close', 0] : ['unexpected Aeron close', 2],
      );
    }
  });

  it('gives sessions ascending ids and its own channel parameters, and rejects the image of one that times out', () => {
    const { launch, connect, run, shown, streams, calls, disk } = newMachine();
    const archive = launch({ controlMtuLength: 2048 });
    const [first, second] = [connect(archive), connect(archive, 'aeron:udp?control-mode=response')];
    assert.deepEqual(
      [second.id - first.id, shown().get(102)!.value, first.responses.name.slice(13).split('|').sort()],
      [1, 2, ['mtu=2k', 'sparse=true', 'term-length=64k']],
    );
    assert.match(second.responses.name, /response-correlation-id=99/);
    first.proxy.keepAlive(4, first.id);
    first.responses.result = -2;
    [1001, 4990].forEach((ms) => void run(archive, ms));
    calls.were();
    run(archive, 20);
    calls.were(['reject', 'failed to send response for more than connectTimeoutMs=5000']);
    first.proxy.keepAlive(5, first.id);
    streams[0]!.onUnavailable!(streams[0]!.image);
    run(archive);
    assert.deepEqual([shown().get(102)!.value, shown().get(101)!.value], [0, 2]);
    assert.match(disk.errors.join(), /terminated: failed to send.*unknown session/);
  });

  it('verifies 64 KiB per second while it is idle, and closes that file too', () => {
    const { launch, run, disk } = newMachine();
    const catalog = disk.catalog({ recordHashes: true });
    catalog.addNewRecording(disk.record([65_504, 32], { recordHashes: true }));
    catalog.close();
    const archive = launch({ recordHashes: true });
    assert.deepEqual(
      [0, 998, 2].map((ms) => disk.during(() => run(archive, ms), /read .*sums/).length),
      [1, 0, 1],
    );
    disk.refuses = /sync/;
    archive.close();
    assert.deepEqual([disk.opened.size, disk.errors], [0, ['the disk refuses']]);
  });

  it('names the option whose channel the driver refuses, and can be launched again at once', () => {
    const { launch, aeron, shown, openStreams, disk, header } = newMachine();
    const { getSubscription } = aeron;
    const cause = new RegistrationError(1, ErrorCode.INVALID_CHANNEL, 'no');
    aeron.getSubscription = (id) => orThrow(id === 2 ? cause : getSubscription(id));
    assert.throws(launch, { message: /^controlChannel=\S+ \(aeron.archive.control.channel\)/, cause });
    throwsCode(() => launch({ controlChannel: EVENTS, recordingEventsEnabled: true }), 'CONFIGURATION');
    assert.deepEqual([shown().size, openStreams(), disk.opened.size, header().activityTimestamp], [0, [], 0, -1]);
    assert.equal(launch().archiveId, 5n);
  });
});
