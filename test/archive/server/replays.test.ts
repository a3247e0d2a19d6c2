import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { REPLAY_ALL_AND_STOP } from '../../../src/archive/client/mod.ts';
import { crc32c, RecordingReader } from '../../../src/archive/server/mod.ts';
import { type ReplayRequest, Replays } from '../../../src/archive/server/replay/replays.ts';
import { Publication, RegistrationError } from '../../../src/client/mod.ts';
import { ChannelUri, ErrorCode } from '../../../src/protocol/mod.ts';
import { orThrow } from '../fakes.ts';
import { archiveParts } from './archive-parts.ts';
import { payloadOf } from './recorded.ts';
import { throwsCode } from './throws-code.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const NAME = '0-0.rec';
/** The id of the first replay: its number, and the session id of its publication, -2. */
const ID = 0x1_ffff_fffe;
const ANSWER = ['sendOk', 3, ID];

/** The replays of an archive whose recording 0 has messages of these lengths. */
function newReplays(lengths = [32, 32, 32], options: Parameters<WatchedDisk['record']>[1] = {}) {
  const parts = archiveParts();
  const { calls, catalog, context, disk, addSession, client, runSessions } = parts;
  const recording = disk.record(lengths, options);
  catalog.addNewRecording(recording);
  const publication = {
    ...calls.methods('close', 'revoke'),
    ...{ sessionId: -2, streamId: 34, termBufferLength: 65_536, isConnected: true, availableWindow: 1, result: 64 },
    offerBlock: (buffer: AtomicBuffer, offset: number, length: number): number => {
      assert.deepEqual([offset, buffer.getInt32(12), buffer.getInt32(16)], [0, -2, 34]);
      calls.note('block', buffer.getInt32(8), length);
      return publication.result;
    },
    appendPadding: calls.to('padding', (): number => publication.result),
  };
  const state = { added: publication as unknown, channels: [] as string[], isDeleting: false };
  const live = { position: -1, isClosed: false, get: (): number => live.position };
  Object.assign(context.aeron, calls.methods('asyncRemovePublication'), {
    asyncAddExclusivePublication: (channel: string, streamId: number) =>
      state.channels.push(`${channel}|stream=${streamId}`),
    getExclusivePublication: () => orThrow(state.added),
  });
  const replays = new Replays({
    context: context as never,
    liveRecording: () => (live.position < 0 ? undefined : live),
    isDeletingBeyondEnd: () => state.isDeleting,
    addSession,
  });
  const start = (request: Partial<ReplayRequest> = {}) => {
    replays.start({
      session: client,
      correlationId: 3,
      recordingId: 0,
      position: -1,
      length: -1,
      fileIoMaxLength: -1,
      streamId: 34,
      channel: ChannelUri.parse('aeron:ipc'),
      limitCounterId: undefined,
      ...request,
    });
    return runSessions();
  };
  const cycle = (workCount: number, ...expected: unknown[][]) =>
    assert.deepEqual([replays.replayer.doWork(), calls.take()], [workCount, expected]);
  const activeAt = (position: number) => {
    catalog.setStopPosition(0, -1);
    live.position = position;
  };
  /** Runs the replay to its failure, and returns the code and the reason that its client gets. */
  const failure = () => {
    [1, 2, 3].forEach(() => void replays.replayer.doWork());
    const [error, last] = calls.take().slice(-2);
    assert.deepEqual([last, disk.errors, disk.opened.size], [['revoke'], [error![2]], 2]);
    return `${error![3]}: ${error![2]}`.split(', recordingId')[0]!;
  };
  return { ...parts, recording, publication, state, live, replays, start, cycle, activeAt, failure };
}

describe('a request for a replay', () => {
  it('is refused for a range that the recording does not have', () => {
    const { start, activeAt, state, catalog, recording } = newReplays([32, 32], { startPosition: 64 });
    const refused = (request: Partial<ReplayRequest>, errorCode: number, message: RegExp) =>
      assert.throws(() => start(request), { errorCode, message });
    refused({ recordingId: 1 }, 5, /unknown recording/);
    refused({ position: 65 }, 0, /not a multiple/);
    refused({ position: 32 }, 16, /less than recording start/);
    refused({ position: 192 }, 16, /must be less than the limit position=192/);
    refused({ length: -3 }, 0, /must be positive/);
    refused({ fileIoMaxLength: 1 }, 0, /fileIoMaxLength=1 < mtuLength/);
    refused({ limitCounterId: 999 }, 0, /unable to create replay limit counter/);
    refused({ recordingId: catalog.addNewRecording({ ...recording, mtuLength: 65_568 }) }, 0, /replayBufferCapacity/);
    state.isDeleting = true;
    assert.equal(start({ position: 64, length: 0 }), 1);
    activeAt(128);
    refused({ position: 160 }, 16, /limit position=128/);
    refused({ position: 128, length: REPLAY_ALL_AND_STOP }, 15, /must be non-zero/);
    refused({}, 0, /outstanding delete operation/);
  });

  it('gets a publication that continues the recorded stream, and may choose how that ends', () => {
    const { start, state } = newReplays();
    start({ position: 64, channel: ChannelUri.parse('aeron:ipc?mtu=8192|term-length=1m') });
    start({ channel: ChannelUri.parse('aeron:ipc?eos=false|sparse=true|linger=5') });
    const common = ['init-term-id=7', 'mtu=1408', 'stream=34', 'term-id=7', 'term-length=64k'];
    assert.deepEqual(
      state.channels.map((channel) => new Set(channel.slice(10).split('|'))),
      [
        new Set([...common, 'term-offset=64', 'linger=77ns']),
        new Set([...common, 'term-offset=0', 'linger=5ns', 'eos=false', 'sparse=true']),
      ],
    );
  });

  it('waits for the driver, asks again after a temporary refusal, and frees its place after another one', () => {
    const { start, state, runSessions, calls, sessions, disk } = newReplays();
    state.added = undefined;
    assert.deepEqual([start(), runSessions(), state.channels.length], [0, 0, 1]);
    state.added = new RegistrationError(1, ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, 'later');
    assert.equal(runSessions(), 0);
    state.added = new RegistrationError(2, ErrorCode.INVALID_CHANNEL, 'never');
    runSessions();
    calls.were(['sendError', 3, `failed to create replay publication: ${state.added}`]);
    assert.deepEqual([state.channels.length, sessions.length, disk.errors.length], [2, 0, 1]);
    state.added = undefined;
    start();
    start();
    throwsCode(start, 'MAX_REPLAYS');
    sessions[0]!.abort('closing');
    assert.equal(runSessions(), 0);
    calls.were(['asyncRemovePublication', 3]);
  });

  it('may use a token of its recording until the timeout, or the end of its session', () => {
    const { replays, client, clock } = newReplays([]);
    const other = {} as never;
    const [token, ofOther] = [replays.newToken(0, client), replays.newToken(0, other)];
    replays.removeTokensOf(other);
    clock.ms += 499;
    replays.checkTokens(clock.ms);
    assert.equal(replays.sessionOfToken(token, 0), client);
    assert.throws(() => replays.sessionOfToken(token, 1), /Unknown session/);
    assert.throws(() => replays.sessionOfToken(ofOther, 0), /Unknown session/);
    clock.ms++;
    assert.throws(() => replays.sessionOfToken(token, 0), /token timeout/);
    replays.checkTokens(clock.ms);
    Array.from({ length: 8192 }, () => replays.newToken(0, client));
    assert.throws(() => replays.newToken(0, client), /more than 8192 replay tokens/);
  });

  it('gets a random token that is neither -1 nor in use', () => {
    const { replays, client, disk } = newReplays([]);
    const halves = [-1, -1, 1, -2, 1, -2, 3, 4];
    disk.platform.random.nextInt32 = () => halves.shift()!;
    assert.deepEqual([replays.newToken(0, client), replays.newToken(0, client)], [0x1_ffff_fffen, 0x3_0000_0004n]);
  });
});

describe('a replay', () => {
  it('waits for its subscriber and for room, and is counted and logged', () => {
    const { start, cycle, publication, counters, events, clock, disk } = newReplays();
    Object.assign(publication, { isConnected: false, availableWindow: 0 });
    start({ position: 64, fileIoMaxLength: 0 });
    cycle(0, ANSWER);
    clock.ms += 500;
    cycle(0);
    publication.isConnected = true;
    cycle(1);
    Object.assign(publication, { availableWindow: 1, result: Publication.BACK_PRESSURED });
    cycle(0, ['block', 64, 128]);
    assert.equal(counters.replaySessions.get(), 1);
    publication.result = 192;
    cycle(1, ['block', 64, 128], ['close']);
    const { replaySessions, totalReadBytes, totalReadTimeNs, maxReadTimeNs } = counters;
    assert.deepEqual(
      [replaySessions, totalReadBytes, totalReadTimeNs, maxReadTimeNs].map((counter) => counter.get()),
      [0, 256, 10, 5],
    );
    const change = (oldState: string, newState: string, position: number, reason = '') => [
      'REPLAY_SESSION_STATE_CHANGE',
      { oldState, newState, sessionId: ID, recordingId: 0, position, reason },
    ];
    events.were(
      change('INIT', 'REPLAY', 64),
      change('REPLAY', 'INACTIVE', 192, 'position (192) past limit (192)'),
      change('INACTIVE', 'DONE', 192),
    );
    assert.equal(disk.opened.size, 2);
  });

  it('sends whole frames, as many as one read holds and as begin within its length', () => {
    const { start, cycle } = newReplays([0, 1344, 1, 1376, 32, 32]);
    start({ fileIoMaxLength: 1408, length: 2881 });
    cycle(2, ANSWER, ['block', 0, 1408]);
    cycle(1, ['block', 1408, 64]);
    cycle(1, ['block', 1472, 1408]);
    cycle(1, ['block', 2880, 64], ['close']);
  });

  it('sends padding after the frames before it, unless it ends there', () => {
    const startPosition = 65_536 - 96;
    const block = ['block', startPosition, 64];
    const { start, cycle, publication } = newReplays([32, 32], { startPosition });
    publication.result = Publication.BACK_PRESSURED;
    start({ length: 1000 });
    cycle(1, ANSWER, block);
    publication.result = 64;
    cycle(2, block, ['padding', 0]);
    cycle(1, ['block', 0, 64], ['close']);
    start({ length: 64 });
    cycle(2, ['sendOk', 3, ID + 2 ** 32], block, ['close']);
    start({ position: startPosition + 64, length: 32 });
    cycle(2, ['sendOk', 3, ID + 2 ** 33], ['padding', 0], ['close']);
  });

  it('follows an active recording from its end until it stops, or stops where it is now', () => {
    const { start, cycle, activeAt, live, disk } = newReplays();
    activeAt(128);
    start({ position: 64, length: REPLAY_ALL_AND_STOP });
    cycle(2, ANSWER, ['block', 64, 64], ['close']);
    start({ position: 128 });
    assert.deepEqual(
      disk.during(() => cycle(1, ['sendOk', 3, ID + 2 ** 32]), /read/),
      [],
    );
    live.position = 192;
    cycle(1, ['block', 128, 64]);
    cycle(0);
    live.isClosed = true;
    cycle(0, ['close']);
  });

  it('follows a counter until it is freed, also when another one takes its place', () => {
    for (const isReused of [false, true]) {
      const { start, cycle, manager } = newReplays();
      const counter = manager.newCounter('limit');
      start({ limitCounterId: counter.id });
      cycle(1, ANSWER);
      counter.set(64);
      cycle(1, ['block', 0, 64]);
      manager.setCounterValue(counter.id, 128);
      isReused ? manager.setCounterRegistrationId(counter.id, 9) : manager.free(counter.id);
      isReused ? cycle(0, ['close']) : cycle(1, ['block', 64, 64], ['close']);
    }
  });

  it('ends at once when its recording is empty', () => {
    const { start, cycle } = newReplays([]);
    start();
    cycle(1, ANSWER, ['close']);
  });

  it('is revoked without an error when it is stopped or has lost its subscriber', () => {
    const ends: Array<(place: ReturnType<typeof newReplays>) => unknown> = [
      ({ replays, client, calls }) => [replays.stop(4, ID, client), calls.were(['sendOk', 4])],
      ({ replays }) => replays.stopAll(0),
      ({ replays }) => replays.stopAll(-1),
      ({ publication }) => Object.assign(publication, { isConnected: false }),
      ({ publication }) => Object.assign(publication, { availableWindow: 1, result: Publication.CLOSED }),
      ({ publication }) => Object.assign(publication, { availableWindow: 1, result: Publication.NOT_CONNECTED }),
    ];
    for (const end of ends) {
      const place = newReplays();
      const { start, cycle, replays, publication } = place;
      publication.availableWindow = 0;
      start();
      replays.stopAll(1);
      cycle(1, ANSWER);
      assert.deepEqual([replays.of(0).length, replays.of(1)], [1, []]);
      end(place);
      cycle(0, ...(publication.result < 0 ? [['block', 0, 192]] : []), ['revoke']);
      assert.deepEqual(replays.of(0), []);
    }
  });

  it('closes its files when the archive closes', () => {
    const { start, cycle, replays, publication, disk } = newReplays([32], { recordHashes: true });
    publication.isConnected = false;
    start();
    cycle(0, ANSWER);
    replays.replayer.onClose();
    assert.equal(disk.opened.size, 2);
  });

  it('waits for the file of an active recording until the timeout', () => {
    const { start, cycle, activeAt, disk, clock, failure, events } = newReplays([]);
    disk.files.remove(`${DIR}/${NAME}`);
    activeAt(0);
    start();
    clock.ms += 500;
    cycle(0);
    clock.ms++;
    assert.equal(failure(), '0: recording segment file not created');
    assert.deepEqual(events.take()[0], [
      'REPLAY_SESSION_ERROR',
      { sessionId: ID, recordingId: 0, errorMessage: disk.errors[0] },
    ]);
  });

  const at = (position: number) => `${position} (segmentFilePosition=0, segmentOffset=${position})`;
  const damages: Array<[string, (disk: WatchedDisk) => unknown, number?]> = [
    ['0: recording segment file is missing', ({ files }) => files.remove(`${DIR}/${NAME}`)],
    ['0: the disk refuses', (disk) => Object.assign(disk, { refuses: /read/ })],
    [`16: replayPosition=${at(32)} does not point to a valid frame`, () => {}, 32],
    [`0: unexpected end of recording at position=${at(0)}`, (disk) => disk.erase(NAME, 0, 32)],
    [`0: unexpected end of recording at position=${at(64)}`, (disk) => disk.put(NAME, 64, 2 ** 31 - 1)],
    [`0: unexpected end of recording at position=${at(128)}`, (disk) => disk.cut(NAME, 128 + 16)],
    [`0: frame of 64 bytes is incomplete in the 32 bytes read at position=${at(64)}`, (disk) => disk.cut(NAME, 96)],
    [
      `0: padding of 65504 bytes is longer than its term at position=${at(64)}`,
      (disk) => disk.put(NAME, 64, 65_504, 0),
    ],
    [`0: CRC checksum mismatch at position=${at(128)}`, (disk) => disk.put(NAME, 188, 0)],
  ];
  for (const [expected, damage, position = -1] of damages) {
    it(`fails with error ${expected}`, () => {
      const { start, disk, failure, context } = newReplays(undefined, { checksum: crc32c() });
      Object.assign(context, { replayChecksum: crc32c() });
      damage(disk);
      start({ position });
      assert.equal(failure(), expected);
    });
  }

  it('compares its data with the hashes although its limit comes before their end', () => {
    const { start, disk, failure, manager } = newReplays(undefined, { recordHashes: true });
    const counter = manager.newCounter('limit');
    counter.set(64);
    disk.put(NAME, 40, 0);
    start({ limitCounterId: counter.id });
    assert.match(failure(), /is not what was recorded/);
  });
});

describe('a reader of a recording', () => {
  function newReader() {
    const disk = new WatchedDisk();
    const recording = disk.record([1, 2, 3], { startPosition: 64 });
    const open = (position?: number, length?: number, stopPosition = recording.stopPosition) =>
      new RecordingReader(disk.files, DIR, { ...recording, stopPosition }, position, length);
    const read = (...range: Parameters<typeof open>) => {
      const [reader, lengths] = [open(...range), [] as number[]];
      const count = reader.poll((_buffer, _offset, length) => lengths.push(length), 9);
      assert.deepEqual([count, reader.isDone, disk.opened.size], [lengths.length, true, 0]);
      return lengths;
    };
    return { disk, open, read };
  }

  it('reads the frames that begin in its range, and then closes its file', () => {
    const { disk, open, read } = newReader();
    assert.deepEqual(
      [read(), read(128, -1), read(128, 1), read(64, 128), read(256), read(-1, 999, 192), read(-1, -1, -1)],
      [[1, 2, 3], [2, 3], [2], [1, 2], [], [1, 2], [1, 2, 3]],
    );
    disk.cut(NAME, 224);
    assert.deepEqual(read(), [1, 2]);
    const reader = open();
    assert.deepEqual(
      [reader.poll(() => {}, 1), reader.replayPosition, reader.termOffset, reader.isDone],
      [1, 128, 128, false],
    );
  });

  it('passes the payloads on, across terms and segments, with one read for each term', () => {
    const disk = new WatchedDisk();
    const recording = disk.record([32, 65_440, 32, 32], { startPosition: 65_536, segmentFileLength: 65_536 });
    const reader = new RecordingReader(disk.files, DIR, { ...recording, segmentFileLength: 65_536 });
    const read = () =>
      assert.equal(
        reader.poll(
          (buffer, offset, length) =>
            assert.deepEqual(buffer.copyBytes(offset, length), payloadOf(length, reader.replayPosition / 32)),
          9,
        ),
        4,
      );
    assert.deepEqual(disk.during(read, /read/), ['read 0-65536.rec 0+65536', 'read 0-131072.rec 0+65536']);
  });

  it('refuses a position at which no frame begins, and a missing file', () => {
    const { disk, read } = newReader();
    [32, 96, 288].forEach((position) => void throwsCode(() => read(position), 'INVALID_POSITION'));
    disk.erase(NAME, 64, 96);
    assert.deepEqual(read(), []);
    disk.files.remove(`${DIR}/${NAME}`);
    throwsCode(read, 'MISSING_SEGMENT');
  });
});
