import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import {
  RecordingEventsAdapter,
  RecordingEventsPoller,
  RecordingPos,
  RecordingSignal,
  SourceLocation,
} from '../../../src/archive/client/mod.ts';
import { readRecordingDescriptor } from '../../../src/archive/client/recording-descriptor.ts';
import { CatalogEntry, crc32c, type GivenArchiveOptions } from '../../../src/archive/server/mod.ts';
import { RecordingEventsProxy } from '../../../src/archive/server/recording/recording-events-proxy.ts';
import { addRecordingPositionCounter } from '../../../src/archive/server/recording/recording-position-counter.ts';
import { Recordings } from '../../../src/archive/server/recording/recordings.ts';
import { Publication } from '../../../src/client/mod.ts';
import { assertFields, Calls, newCounters, orThrow, Pipe } from '../fakes.ts';
import { archiveParts } from './archive-parts.ts';
import { newRecording, payloadOf, Stream } from './recorded.ts';
import { throwsCode } from './throws-code.ts';

const { START, STOP, EXTEND } = RecordingSignal;
const CHANNEL = 'aeron:ipc?mtu=1408';
const CLOSE = ['close'];
const signal = (what: RecordingSignal, position: number, recordingId = 0) => [
  'sendSignal',
  3,
  recordingId,
  1,
  position,
  what,
];

/** The recordings of an archive whose driver and publishers a test plays. */
function newRecordings(options: GivenArchiveOptions = {}) {
  const parts = archiveParts(options);
  const { calls, context, manager, client, catalog } = parts;
  const driver = { subscribes: true as boolean | Error, counts: true as boolean | Error, isDeleting: false };
  const subscriptions: Array<{ channel: string; streamId: number; onImage: (image: unknown) => void; close: unknown }> =
    [];
  const positions: Array<ReturnType<typeof manager.newCounter>> = [];
  Object.assign(context.aeron, calls.methods('asyncRemoveSubscription', 'asyncRemoveCounter'), {
    asyncAddSubscription: (channel: string, streamId: number, onImage: () => void) =>
      subscriptions.push({ channel, streamId, onImage, close: calls.to('close') }),
    getSubscription: (id: number) => (orThrow(driver.subscribes) ? subscriptions[id - 1] : undefined),
    asyncAddCounter: (typeId: number, label: string, key: Uint8Array) =>
      positions.push(manager.newCounter(label, typeId, key)),
    getCounter: (id: number) => (orThrow(driver.counts) ? positions[id - 1] : undefined),
  });
  const [pipe, checksumBuffer] = [new Pipe(), AtomicBuffer.allocate(64)];
  const recordings = new Recordings({
    context: context as never,
    recordingEventsProxy: new RecordingEventsProxy(pipe as never),
    checksumBuffer,
    isExtensionPrevented: () => driver.isDeleting,
  });
  const request = {
    session: client,
    correlationId: 3,
    streamId: 33,
    sourceLocation: SourceLocation.LOCAL,
    isAutoStop: false,
  };
  const cycle = (...expected: unknown[][]) => {
    const workCount = recordings.doWork() + recordings.recorder.doWork();
    calls.were(...expected);
    return workCount;
  };
  const start = (isAutoStop = false) => {
    recordings.start({ ...request, isAutoStop }, CHANNEL);
    cycle(['sendOk', 3, subscriptions.length]);
  };
  /** Lets a publisher join at position 64. Each poll takes one of its `waiting` frames of 64 bytes. */
  const join = (fields: object = {}) => {
    const [stream, subscription] = [new Stream(64), subscriptions.at(-1)!];
    const image = {
      ...{
        joinPosition: 64,
        initialTermId: 7,
        termBufferLength: 65_536,
        mtuLength: 1408,
        sessionId: 9,
        sourceIdentity: 'there',
      },
      ...{ subscription, isClosed: false, isEndOfStream: false, waiting: 0, limit: 0, ...fields },
      blockPoll: (handler: (term: AtomicBuffer, offset: number, length: number) => void, limit: number): number => {
        image.limit = limit;
        if (image.waiting === 0) {
          return 0;
        }
        image.waiting--;
        stream.add(payloadOf(32, 1));
        handler(stream.term, stream.position - 64, 64);
        return 64;
      },
    };
    subscription.onImage(image);
    return image;
  };
  const descriptor = () => {
    const entry = new CatalogEntry();
    catalog.wrap(0, entry);
    return readRecordingDescriptor(entry.descriptor);
  };
  return {
    ...parts,
    driver,
    subscriptions,
    positions,
    pipe,
    checksumBuffer,
    recordings,
    request,
    cycle,
    start,
    join,
    descriptor,
  };
}

describe('a recording of an image', () => {
  it('is shown in the catalog, in counters and in the event log from its start to its stop', () => {
    const { start, join, cycle, driver, positions, manager, counters, descriptor, clock, events, disk, recordings } =
      newRecordings();
    start();
    driver.counts = false;
    const image = join();
    assert.deepEqual([cycle(), cycle()], [1, 0]);
    driver.counts = true;
    assert.equal(cycle(signal(START, 64)), 2);
    const active = {
      ...newRecording(64, CHANNEL),
      controlSessionId: 0,
      correlationId: 0,
      recordingId: 0,
      stopPosition: -1,
      stopTimestamp: -1,
      sessionId: 9,
      strippedChannel: 'aeron:ipc',
      sourceIdentity: 'there',
    };
    assert.deepEqual(descriptor(), active);
    const position = positions[0]!;
    assert.deepEqual(
      [position.get(), manager.getCounterLabel(position.id), counters.recordingSessions.get()],
      [64, 'rec-pos: 0 9 33 aeron:ipc - archiveId=5', 1],
    );
    Object.assign(image, { waiting: 2, isEndOfStream: true });
    assert.deepEqual([cycle(), cycle(), position.get()], [65, 65, 192]);
    clock.ms = 2000;
    assert.equal(cycle(signal(STOP, 192)), 1);
    assert.deepEqual(descriptor(), { ...active, stopPosition: 192, stopTimestamp: 2000 });
    const { recordingSessions, totalWriteBytes, totalWriteTimeNs, maxWriteTimeNs } = counters;
    assert.deepEqual(
      [recordingSessions, totalWriteBytes, totalWriteTimeNs, maxWriteTimeNs].map((counter) => counter.get()),
      [0, 128, 10, 5],
    );
    assert.deepEqual(
      [position.isClosed, disk.opened.size, recordings.session(0), disk.errors],
      [true, 2, undefined, []],
    );
    const change = (oldState: string, newState: string, at: number, reason = '') => [
      'RECORDING_SESSION_STATE_CHANGE',
      { oldState, newState, recordingId: 0, position: at, reason },
    ];
    events.were(
      change('INIT', 'RECORDING', 64),
      change('RECORDING', 'INACTIVE', 192, 'end of stream'),
      change('INACTIVE', 'STOPPED', 192),
    );
  });

  it('announces each position once, as soon as there is room', () => {
    const { start, join, cycle, pipe } = newRecordings();
    start();
    const image = join();
    cycle(signal(START, 64));
    pipe.result = Publication.BACK_PRESSURED;
    image.waiting = 1;
    cycle();
    pipe.result = 64;
    cycle();
    image.isClosed = true;
    cycle(signal(STOP, 128));
    const [heard, messages] = [new Calls(), [...pipe.messages]];
    assert.equal(
      new RecordingEventsAdapter(heard.methods('onStart', 'onProgress', 'onStop') as never, pipe as never, 9).poll(),
      3,
    );
    heard.were(['onStart', 0, 64, 9, 33, CHANNEL, 'there'], ['onProgress', 0, 64, 128], ['onStop', 0, 64, 128]);
    pipe.messages.push(...messages.reverse());
    const poller = new RecordingEventsPoller(pipe as never);
    for (const expected of [
      [false, -1, -1, -1, -1, -1],
      [true, 103, 0, 64, 128, 128],
      [true, 102, 0, 64, 128, -1],
      [true, 101, 0, 64, 64, -1],
    ]) {
      const {
        isPollComplete,
        templateId,
        recordingId,
        recordingStartPosition,
        recordingPosition,
        recordingStopPosition,
      } = poller;
      assert.deepEqual(
        [isPollComplete, templateId, recordingId, recordingStartPosition, recordingPosition, recordingStopPosition],
        expected,
      );
      poller.poll();
    }
    assertFields(poller, { isPollComplete: false, templateId: -1 });
  });

  it('fails when its events can never be sent', () => {
    for (const [result, message, when] of [
      [Publication.CLOSED, /events publication is closed/, 'starting'],
      [Publication.MAX_POSITION_EXCEEDED, /events publication at max position/, 'recording'],
    ] as const) {
      const { start, join, cycle, pipe, disk, recordings } = newRecordings();
      start();
      const image = join();
      when === 'starting' ? recordings.doWork() : cycle(signal(START, 64));
      pipe.result = result;
      image.waiting = 1;
      recordings.recorder.doWork();
      assert.match(disk.errors[0]!, message);
      assert.equal(recordings.session(0), undefined);
    }
  });

  it('has segments as long as its terms, blocks as short as the option says, and hashes or checksums', () => {
    for (const recordChecksum of [undefined, crc32c()]) {
      const { start, join, cycle, descriptor, disk, context, checksumBuffer } = newRecordings({ recordHashes: true });
      Object.assign(context, { recordChecksum });
      start();
      const image = join({ termBufferLength: 262_144, waiting: 1 });
      cycle(signal(START, 64));
      assert.deepEqual([descriptor().segmentFileLength, image.limit], [262_144, 65_536]);
      assert.deepEqual([disk.segments.length, checksumBuffer.getInt32(0)], recordChecksum ? [1, 64] : [2, 0]);
    }
  });

  it('starts, moves and stops only with the syncs of its device', () => {
    const { start, join, cycle, disk, positions, recordings, client, catalog, calls } = newRecordings({
      fileSyncLevel: 1,
    });
    const open = disk.files.open;
    let busyPolls = Infinity;
    disk.files.open = (...args) =>
      Object.assign(open(...args), {
        beginSync: () => {
          busyPolls = Infinity;
        },
        isSyncing: () => busyPolls-- > 0,
      });
    const synced = (...expected: unknown[][]) => {
      assert.equal(cycle(), 0);
      busyPolls = 0;
      cycle(...expected);
      return positions[0]!.get();
    };
    start();
    const image = join({ waiting: 1 });
    cycle();
    assert.deepEqual([synced(signal(START, 64)), synced()], [64, 128]);
    image.waiting = 1;
    cycle();
    recordings.stopByIdentity(4, 0, client);
    calls.take();
    assert.equal(synced(signal(STOP, 192), CLOSE), 192);
    start();
    join({ waiting: 1 });
    cycle();
    synced(['sendSignal', 3, 1, 2, 64, START]);
    busyPolls = 2;
    recordings.recorder.onClose();
    assert.equal(catalog.stopPosition(1), 128);
  });

  it('tells its client why it could not begin, between the signals of its start and its stop', () => {
    const { start, join, cycle, driver, disk, pipe } = newRecordings();
    start(true);
    join();
    driver.counts = new AeronError('STORAGE_SPACE', 'full');
    cycle(signal(START, 64), ['sendError', 3, 'full', 11], signal(STOP, 64), CLOSE, ['asyncRemoveCounter', 1]);
    assert.deepEqual([disk.errors, pipe.messages], [['full'], []]);
  });

  it('reports a sync that fails while it opens its file, or while the archive closes', () => {
    for (const step of ['doWork', 'onClose'] as const) {
      const { start, join, cycle, disk, recordings, calls } = newRecordings({ fileSyncLevel: 1 });
      const open = disk.files.open;
      let isSyncing: boolean | Error = true;
      disk.files.open = (...args) => Object.assign(open(...args), { isSyncing: () => orThrow(isSyncing) });
      start();
      join();
      cycle();
      isSyncing = new Error('lost');
      recordings.recorder[step]();
      assert.deepEqual(calls.take().slice(-2), [['sendError', 3, 'lost', 0], signal(STOP, 64)]);
    }
  });

  it('stops when the disk fails, and reports each error to the operator', () => {
    const { start, join, cycle, disk } = newRecordings();
    start();
    const image = join();
    cycle(signal(START, 64));
    disk.refuses = /write|truncate/;
    image.waiting = 1;
    assert.equal(cycle(['sendError', 3, 'the disk refuses', 0], signal(STOP, 64)), 2);
    assert.deepEqual([disk.errors.length, disk.opened.size], [3, 2]);
  });

  it('has a counter that clients find by recording, session and archive, whatever the lengths of its texts', () => {
    const counters = newCounters();
    counters.allocate('of another type', 1);
    const aeron = {
      asyncAddCounter: (typeId: number, label: string, key: Uint8Array) => counters.allocate(label, typeId, key),
    };
    for (const [archiveId, text] of [
      [-5n, 'abc'],
      [6n, 'x'.repeat(400)],
      [7n, ''],
    ] as const) {
      addRecordingPositionCounter(aeron as never, {
        archiveId,
        recordingId: 4,
        sessionId: 9,
        streamId: 33,
        strippedChannel: text,
        sourceIdentity: text,
      });
    }
    const { findCounterIdByRecording, findCounterIdBySession, getRecordingId, getSourceIdentity, isActive } =
      RecordingPos;
    assert.deepEqual(
      [undefined, -5n, 6n, 7n, 8n].map((id) => [
        findCounterIdByRecording(counters, 4, id),
        findCounterIdBySession(counters, 9, id),
      ]),
      [1, 1, 2, 3, -1].map((id) => [id, id]),
    );
    assert.deepEqual(
      [findCounterIdByRecording(counters, 0), findCounterIdBySession(counters, 0), isActive(counters, 1, 5)],
      [-1, -1, false],
    );
    assert.equal(counters.getCounterLabel(2), `rec-pos: 4 9 33 ${'x'.repeat(350)} - archiveId=6`);
    counters.free(3);
    const none = [-1, undefined, false];
    assert.deepEqual(
      [-1, 0, 1, 2, 3].map((id) => [
        getRecordingId(counters, id),
        getSourceIdentity(counters, id),
        isActive(counters, id, 4),
      ]),
      [none, none, [4, 'abc', true], [4, 'x'.repeat(88), true], none],
    );
    for (const [length, expected] of [
      [-1, 0],
      [999, 88],
    ] as const) {
      counters.setCounterKey(2, new Uint8Array(Int32Array.of(4, 0, 9, length).buffer));
      assert.equal(getSourceIdentity(counters, 2)!.length, expected);
    }
  });
});

describe('a subscription for recordings', () => {
  it('is answered when the driver has added or refused it, or when it is stopped before that', () => {
    const { recordings, request, driver, cycle, client, disk, start, calls } = newRecordings({
      maxConcurrentRecordings: 1,
    });
    driver.subscribes = false;
    recordings.start(request, CHANNEL);
    assert.deepEqual([cycle(), recordings.activeSubscriptions()], [0, []]);
    driver.subscribes = new Error('refused');
    assert.deepEqual([cycle(['sendError', 3, 'refused']), disk.errors], [1, ['refused']]);
    recordings.start(request, CHANNEL);
    recordings.stop(4, 33, 'aeron:ipc', client);
    cycle(['asyncRemoveSubscription', 2], ['sendOk', 3, 2], ['sendOk', 4]);
    driver.subscribes = true;
    start();
    recordings.close();
    calls.were(CLOSE);
  });

  it('is a spy only for a local publisher on UDP, and exists once for each stream', () => {
    const { recordings, request, subscriptions } = newRecordings({ maxConcurrentRecordings: 9 });
    recordings.start(request, 'aeron:udp?endpoint=a:1');
    recordings.start({ ...request, sourceLocation: SourceLocation.REMOTE }, 'aeron:udp?endpoint=a:2');
    recordings.start(request, CHANNEL);
    assert.deepEqual(
      subscriptions.map(({ channel }) => channel),
      ['aeron-spy:aeron:udp?endpoint=a:1', 'aeron:udp?endpoint=a:2', 'aeron:ipc'],
    );
    throwsCode(() => recordings.start(request, 'aeron:ipc?alias=x'), 'ACTIVE_SUBSCRIPTION');
  });

  it('is stopped by its id, ignores later images, and closes after its recordings', () => {
    const { recordings, start, join, cycle, client } = newRecordings();
    start();
    join();
    cycle(signal(START, 64));
    throwsCode(() => recordings.stopSubscription(4, 2, client), 'UNKNOWN_SUBSCRIPTION');
    recordings.stopSubscription(4, 1, client);
    join();
    cycle(['sendOk', 4], signal(STOP, 64), CLOSE);
    throwsCode(() => recordings.stop(4, 33, CHANNEL, client), 'UNKNOWN_SUBSCRIPTION');
  });

  it('counts with each of its recordings, and ends with the last one after one was stopped by its id', () => {
    const { recordings, start, join, cycle, client } = newRecordings();
    start();
    join();
    join();
    cycle(signal(START, 64, 1), signal(START, 64));
    throwsCode(start, 'MAX_RECORDINGS');
    throwsCode(() => recordings.stopByIdentity(4, 2, client), 'UNKNOWN_RECORDING');
    recordings.stopByIdentity(4, 0, client);
    cycle(['sendOk', 4, 1], signal(STOP, 64));
    start();
    recordings.stopByIdentity(4, 1, client);
    cycle(['sendOk', 4, 0], signal(STOP, 64, 1), CLOSE);
    assert.equal(recordings.activeSubscriptions().length, 1);
  });

  it('ends when a recording cannot be added, unless it has another one', () => {
    for (const hasOther of [false, true]) {
      const { start, join, cycle, disk } = newRecordings();
      start();
      if (hasOther) {
        join();
        cycle(signal(START, 64));
      }
      disk.refuses = /write/;
      join();
      cycle(['sendError', 3, 'the disk refuses', undefined], ...(hasOther ? [] : [CLOSE]));
      assert.deepEqual(disk.errors, ['the disk refuses']);
    }
  });

  it('counts as a recording before its first image, and after its last one towards a limit of 1024', () => {
    const { recordings, request, driver, join, context, catalog } = newRecordings({ maxConcurrentRecordings: 1 });
    Object.assign(context.aeron, { asyncAddCounter: () => 0 });
    Object.assign(catalog, { addNewRecording: () => 0, recordingStopped: () => {} });
    driver.counts = new Error('ends each recording at once');
    const start = (streamId: number) => recordings.start({ ...request, streamId }, CHANNEL);
    start(0);
    assert.throws(() => start(1), /max concurrent recordings/);
    for (let count = 1; count <= 1024; count++) {
      join();
      recordings.doWork();
      recordings.recorder.doWork();
      count < 1024 ? start(count) : assert.throws(() => start(count), /there are 1024 subscriptions without/);
    }
  });

  it('is answered before the signal of an image that has come first', () => {
    const { recordings, request, driver, join, cycle } = newRecordings();
    driver.subscribes = false;
    recordings.start(request, CHANNEL);
    join();
    cycle();
    driver.subscribes = true;
    cycle(['sendOk', 3, 1], signal(START, 64));
  });

  it('needs more free space than the threshold', () => {
    const { start, disk } = newRecordings({ lowStorageSpaceThreshold: 100 });
    disk.files.usableSpace = () => 100;
    throwsCode(start, 'STORAGE_SPACE');
    disk.files.usableSpace = () => 101;
    start();
  });

  it('extends a recording with the first image that fits, and refuses the others', () => {
    const { recordings, request, catalog, disk, driver, join, cycle, calls, descriptor } = newRecordings();
    catalog.addNewRecording(disk.record([32]));
    const extend = (streamId = 33, recordingId = 0) =>
      recordings.extend(recordingId, { ...request, streamId }, CHANNEL);
    const refusalOf = (fields: object) => {
      join(fields);
      recordings.doWork();
      return calls.take().join();
    };
    assert.throws(() => extend(34), { errorCode: 5 });
    assert.throws(() => extend(33, 1), { errorCode: 5 });
    extend();
    cycle(['sendOk', 3, 1]);
    for (const name of ['joinPosition', 'initialTermId', 'termBufferLength', 'mtuLength']) {
      assert.match(refusalOf({ [name]: 32 }), new RegExp(`image.${name}=32 != .*,9$`));
    }
    driver.isDeleting = true;
    assert.throws(extend, /outstanding delete/);
    assert.match(refusalOf({}), /outstanding delete.*,0$/);
    driver.isDeleting = false;
    join();
    cycle(signal(EXTEND, 64));
    assertFields(descriptor(), {
      controlSessionId: 7,
      correlationId: 3,
      sessionId: 9,
      startPosition: 0,
      stopPosition: -1,
    });
    throwsCode(extend, 'ACTIVE_RECORDING');
    assert.match(refusalOf({}), /cannot extend active.*,2$/);
  });
});
