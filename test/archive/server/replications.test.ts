import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  AeronArchive,
  type AeronArchiveOptions,
  ArchiveTimeoutError,
  RecordingSignal,
  SourceLocation,
} from '../../../src/archive/client/mod.ts';
import { CatalogEntry } from '../../../src/archive/server/mod.ts';
import type { ReplicationRequest } from '../../../src/archive/server/replication/replication-session.ts';
import { Replications } from '../../../src/archive/server/replication/replications.ts';
import { assertFields, orThrow } from '../fakes.ts';
import { archiveParts } from './archive-parts.ts';
import { newRecording } from './recorded.ts';
import { throwsCode } from './throws-code.ts';

const { REPLICATE, SYNC, MERGE, REPLICATE_END } = RecordingSignal;
const CHANNEL = 'aeron:udp?endpoint=here:0';
const LIVE = { liveDestination: 'aeron:udp?endpoint=live:1' };
const STOP_REPLAY = ['stopReplay', 9n, 11, 12];
const signal = (what: RecordingSignal, position: number, subscriptionId = 6) => [
  'sendSignal',
  50,
  0,
  subscriptionId,
  position,
  what,
];
const END = [['close source'], signal(REPLICATE_END, -1)];

/** Replication 50 copies recording 4, from position 64, of a source archive that the test plays. */
function newReplication(request: Partial<ReplicationRequest> = {}, stopPosition = -1) {
  const parts = archiveParts({ replicationChannel: CHANNEL });
  const { calls, context, addSession, client, runSessions, clock } = parts;
  Object.assign(context.aeron, { nextCorrelationId: () => 11 });
  const image = {
    position: 64,
    isClosed: false,
    isEndOfStream: false,
    termBufferLength: 65_536,
    activeTransportCount: 1,
  };
  const state = {
    image: image as unknown,
    error: undefined as string | undefined,
    positions: [] as Array<number | Error>,
    options: {} as AeronArchiveOptions,
    hasSpace: true,
  };
  const subscription = {
    ...calls.methods('asyncAddDestination', 'asyncRemoveDestination'),
    registrationId: 6,
    resolvedEndpoint: () => 'here:99',
    imageBySessionId: () => state.image,
  };
  const recording = { state: 'ACTIVE', registrationId: 6, subscription: subscription as unknown };
  const source = {
    state: 'CONNECTED',
    controlSessionId: 12,
    context: { messageTimeoutNs: 300e6 },
    controlResponsePoller: { subscription: { isConnected: true } },
    archiveProxy: { publication: { isConnected: true }, stopReplay: calls.to('stopReplay') },
    close: calls.to('close source'),
    pollForErrorResponse: () => state.error,
    listRecording: (_id: number, consumer: (descriptor: unknown) => void) =>
      answer(consumer({ ...newRecording(64), stopPosition, stopTimestamp: 5000 })),
    getRecordingPosition: () => answer(orThrow(state.positions.shift())),
    startReplay: calls.to('startReplay', () => answer(9n)),
  };
  const connecting = { state: 'FIRST', poll: (): unknown => source, close: calls.to('close connecting') };
  let nextId = 50;
  const replications = new Replications({
    context,
    recordings: {
      checkSpace: () => assert(state.hasSpace, 'no space'),
      session: (id: number) => (id === 1 ? {} : undefined),
      extend: calls.to('extend', () => recording),
      end: () => calls.note('end'),
    },
    addSession,
    newSessionId: () => nextId++,
    archiveClientOptions: { clientName: 'copy', controlResponseChannel: 'usual' },
  } as never);
  const start = (more: Partial<ReplicationRequest> = {}) =>
    replications.start(3, client, {
      ...{ srcRecordingId: 4, dstRecordingId: -1, stopPosition: -1, channelTagId: -1n, subscriptionTagId: -1n },
      ...{ fileIoMaxLength: 0, replicationSessionId: -1, srcControlStreamId: 15, srcControlChannel: 'source' },
      ...{ liveDestination: '', replicationChannel: '', encodedCredentials: new Uint8Array(0), srcResponseChannel: '' },
      ...request,
      ...more,
    });
  /** Lets time pass, and returns the work count and the calls of one duty cycle. */
  const after = (ms = 0) => {
    const { asyncConnect } = AeronArchive;
    AeronArchive.asyncConnect = (options) => {
      state.options = options;
      return connecting as never;
    };
    try {
      clock.ms += ms;
      return [runSessions(), ...calls.take()];
    } finally {
      AeronArchive.asyncConnect = asyncConnect;
    }
  };
  const failure = (ms = 0) => `${after(ms).find((call) => Array.isArray(call) && call[0] === 'sendError')}`;
  const extended = (channel: string) => [
    'extend',
    0,
    { session: client, correlationId: 50, streamId: 33, sourceLocation: SourceLocation.REMOTE, isAutoStop: true },
    channel,
  ];
  start();
  calls.were(['sendOk', 3, 50]);
  return {
    ...parts,
    image,
    state,
    subscription,
    recording,
    source,
    connecting,
    replications,
    start,
    after,
    failure,
    extended,
  };
}

/** A request whose answer is there already. */
function* answer<T>(value: T): Generator<never, T> {
  yield* [];
  return value;
}

const change = (oldState: string, newState: string, position = -1, reason = '', dstRecordingId = 0) => [
  'REPLICATION_SESSION_STATE_CHANGE',
  { oldState, newState, replicationId: 50, srcRecordingId: 4, dstRecordingId, position, reason },
];

describe('the steps of a replication', () => {
  it('add an empty recording, extend it with a replay to the end of the source, and are logged', () => {
    const { after, image, events, extended, recording, subscription, catalog, replications, client } = newReplication(
      { fileIoMaxLength: 1408, stopPosition: 640, replicationSessionId: 8 },
      192,
    );
    recording.subscription = undefined;
    assert.deepEqual(after(), [0, signal(REPLICATE, 64, -1), extended(`${CHANNEL}|rejoin=false|session-id=8`)]);
    const entry = new CatalogEntry();
    catalog.wrap(0, entry);
    assert.deepEqual([entry.descriptor.stopPosition(), entry.descriptor.stopTimestamp()], [64, 1000]);
    recording.subscription = subscription;
    assert.deepEqual(after(), [
      0,
      [
        'startReplay',
        4,
        'aeron:udp?endpoint=here:99|session-id=8',
        33,
        { position: 64, length: 576, fileIoMaxLength: 1408, subscriptionRegistrationId: 6 },
      ],
    ]);
    image.position = 192;
    assert.deepEqual(after(), [1, signal(SYNC, 192), ['end'], ...END]);
    events.were(
      change('CONNECT', 'REPLICATE_DESCRIPTOR', -1, 'connected to the Archive', -1),
      change('REPLICATE_DESCRIPTOR', 'EXTEND'),
      change('EXTEND', 'REPLAY'),
      change('REPLAY', 'REPLICATE', 64),
      [
        'REPLICATION_SESSION_DONE',
        {
          controlSessionId: 7,
          replicationId: 50,
          srcRecordingId: 4,
          replayPosition: 64,
          srcStopPosition: 192,
          dstRecordingId: 0,
          dstStopPosition: 640,
          position: 192,
          isClosed: false,
          isEndOfStream: false,
          isSynced: true,
        },
      ],
      change('REPLICATE', 'DONE', 192),
    );
    throwsCode(() => replications.stop(4, 50, client), 'UNKNOWN_REPLICATION');
  });

  it('end without SYNC at the requested position, with the replay, or with their recording', () => {
    for (const fields of [{ position: 128 }, { isClosed: true }, { isEndOfStream: true }, undefined]) {
      const { after, image, recording } = newReplication({ stopPosition: 128 });
      after();
      Object.assign(fields ? image : recording, fields ?? { state: 'STOPPED' });
      assert.deepEqual(after(), [1, ['end'], ...(fields ? [] : [STOP_REPLAY]), ...END]);
    }
  });

  it('add the live stream within a quarter of a term, and drop the replay when both have caught up', () => {
    const { after, image, state, events, extended } = newReplication({ ...LIVE, replicationSessionId: 8 });
    state.positions = [128, 128 + 16_385, 128 + 16_384, 128, 129, 128];
    assert.deepEqual(after().slice(2), [
      extended('aeron:udp?rejoin=false|session-id=-5|tags=50,50|control-mode=manual'),
      ['asyncAddDestination', CHANNEL],
      [
        'startReplay',
        4,
        'aeron:udp?endpoint=here:99|linger=0|eos=false|session-id=-5',
        33,
        { position: 64, subscriptionRegistrationId: 6 },
      ],
    ]);
    image.position = 128;
    assert.deepEqual([after(), after(), after()], [[1], [1, ['asyncAddDestination', LIVE.liveDestination]], [1]]);
    image.activeTransportCount = 2;
    assert.deepEqual(
      [after(), after()],
      [
        [1],
        [
          1,
          ['asyncRemoveDestination', CHANNEL],
          signal(MERGE, 128, -1),
          STOP_REPLAY,
          ['close source'],
          signal(REPLICATE_END, -1, -1),
        ],
      ],
    );
    assert.deepEqual(events.take().slice(2), [
      change('SRC_RECORDING_POSITION', 'EXTEND'),
      change('EXTEND', 'REPLAY'),
      change('REPLAY', 'CATCHUP', 64),
      change('CATCHUP', 'ATTEMPT_LIVE_JOIN', 128, 'image position (128)'),
      change('ATTEMPT_LIVE_JOIN', 'DONE', 128),
    ]);
  });

  it('merge only with an active source and an open image, and ask three times for a position', () => {
    const late = new ArchiveTimeoutError('late');
    const inactive = 'sendError,50,cannot live merge without active source recording,0';
    const closed = 'sendError,50,replication image closed unexpectedly,0';
    assert.equal(newReplication(LIVE, 192).failure(), inactive);
    for (const [positions, isClosed, expected] of [
      [[64, -1, 64], false, inactive],
      [[128], true, closed],
      [[64], true, closed],
      [[64, late, late, 64], false, 'undefined'],
      [[64, late, late, late, 64], false, 'sendError,50,late,0'],
    ] as const) {
      const { failure, state, image, disk } = newReplication(LIVE);
      state.positions = [...positions];
      image.isClosed = isClosed;
      assert.deepEqual([failure(), disk.errors], [expected, []]);
    }
  });

  it('give the subscription the tag that the request has, and their id as the other one', () => {
    assert.match(newReplication({ channelTagId: 1n }).after().join(), /tags=1,50/);
    assert.match(newReplication({ subscriptionTagId: 2n }).after().join(), /tags=50,2/);
  });

  it('wait for the image as long as for a message', () => {
    const { after, failure, state } = newReplication();
    state.image = undefined;
    after();
    assert.deepEqual(after(299), [0]);
    assert.match(failure(1), /failed get replay image for sessionId=9 .* within 300 ms/);
  });

  it('look for errors of the source after each 100 ms, while it can be heard', () => {
    const { after, failure, state, source, events } = newReplication();
    after();
    state.error = 'gone';
    assert.deepEqual(after(100), [0]);
    source.state = 'DISCONNECTED';
    assert.deepEqual(after(1), [0]);
    source.state = 'CONNECTED';
    assert.deepEqual(
      [failure(), events.take().at(-1)],
      ['sendError,50,gone,0', change('REPLICATE', 'DONE', 64, 'gone')],
    );
  });

  it('report unforeseen errors to the operator too, and close all the same', () => {
    const { after, state, source, disk } = newReplication();
    after();
    state.options.errorHandler!(new Error('strange'));
    source.archiveProxy.stopReplay = () => assert.fail('closed');
    assert.deepEqual(
      [after(), disk.errors],
      [
        [0, ['sendError', 50, 'strange', 0], ['end'], ...END],
        ['strange', 'closed'],
      ],
    );
  });

  it('connect with the channels and credentials of their request, and can be stopped meanwhile', () => {
    const encodedCredentials = Uint8Array.of(1);
    const { after, state, connecting, replications, client, events, start } = newReplication({
      encodedCredentials,
      srcResponseChannel: 'back',
    });
    connecting.poll = () => void Object.assign(connecting, { state: 'SECOND' });
    assert.deepEqual([after(), after()], [[1], [0]]);
    assertFields(state.options, {
      controlRequestChannel: 'source',
      controlRequestStreamId: 15,
      controlResponseChannel: 'back',
      clientName: 'copy replicationSessionId=50',
    });
    const supplier = state.options.credentialsSupplier!;
    assert.deepEqual(
      [supplier.encodedCredentials(), supplier.onChallenge(encodedCredentials).length],
      [encodedCredentials, 0],
    );
    replications.stop(4, 50, client);
    throwsCode(() => replications.stop(4, 50, client), 'UNKNOWN_REPLICATION');
    assert.deepEqual(after(), [0, ['sendOk', 4], ['close connecting'], ['sendSignal', 50, -1, -1, -1, REPLICATE_END]]);
    events.were(change('CONNECT', 'DONE', -1, 'stop replication', -1));
    start({ encodedCredentials: new Uint8Array(0), srcResponseChannel: '' });
    after();
    assertFields(state.options, { controlResponseChannel: 'usual', credentialsSupplier: undefined });
  });

  it('do not begin for an active recording, without space, with short reads, or beside 128 others', () => {
    const { start, catalog, state, after, client, replications } = newReplication({ fileIoMaxLength: 1 });
    assert.match(after().join(), /^1,sendError,50,Replication fileIoMaxLength \(1\) is less/);
    for (const stopPosition of [-1, 0]) {
      throwsCode(
        () => start({ dstRecordingId: catalog.addNewRecording({ ...newRecording(), stopPosition }) }),
        'ACTIVE_RECORDING',
      );
    }
    Array.from({ length: 128 }, () => start());
    assert.throws(start, /max concurrent replications reached 128/);
    replications.stop(4, 51, client);
    state.hasSpace = false;
    assert.throws(start, /no space/);
  });
});
