import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { ArchiveError, ArchiveErrorCode, ArchiveProxy, SourceLocation } from '../../../src/archive/client/mod.ts';
import * as Codecs from '../../../src/archive/codecs/mod.ts';
import { ControlRequests } from '../../../src/archive/server/control/control-requests.ts';
import {
  type ConnectRequest,
  ControlSessionAdapter,
} from '../../../src/archive/server/control/control-session-adapter.ts';
import { readInteger, writeInteger } from '../../../src/archive/server/wire-integer.ts';
import { Publication } from '../../../src/client/mod.ts';
import { ChannelUri } from '../../../src/protocol/mod.ts';
import { assertFields, Calls, orThrow, Pipe } from '../fakes.ts';

const { REMOTE } = SourceLocation;
const IPC = 'aeron:ipc';
const HUGE = 2n ** 60n;
/** The correlation id and the control session of all requests. */
const IDS = [3, 7] as const;
const SESSION = 'the session';

/** A proxy whose requests reach the adapter of an archive. The parts of that archive only note what they are asked. */
function newArchive(isLogged = false) {
  const [calls, events, pipe, remote] = [new Calls(), new Calls(), new Pipe(), new Pipe()];
  const sessions: Array<{ sessionId: number; host: string; isWaiting: boolean }> = [];
  const state = { result: 88 as unknown, isAuthorised: true, isActive: true };
  const plain = (value: unknown): unknown => {
    if (sessions.includes(value as never)) {
      return SESSION;
    }
    if (value?.constructor === Object) {
      return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
    }
    return value instanceof ChannelUri ? `${value}` : value;
  };
  const part = (name: string) =>
    new Proxy(
      {},
      {
        get:
          (_, method: string) =>
          (...args: unknown[]) => {
            calls.note(`${name}.${method}`, ...args.map(plain));
            return orThrow(state.result);
          },
      },
    );
  const parts = ['administration', 'listings', 'recordings', 'replays', 'replications', 'segments'].map((name) => [
    name,
    part(name),
  ]);
  const adapter = new ControlSessionAdapter({
    controlSubscription: remote,
    localControlSubscription: pipe,
    requests: new ControlRequests({ archiveId: 5n, ...Object.fromEntries(parts) }),
    authorisationService: { isAuthorised: () => state.isAuthorised },
    errorHandler: (error: Error) => calls.note('error', error.message),
    eventLog: {
      isEnabled: () => isLogged,
      log: (name: string, { buffer }: { buffer: string }) => events.note(`${name} ${buffer}`),
    },
    connect: ({ image, ...request }: ConnectRequest) => {
      calls.note('connect', request);
      const sessionId = 7 + sessions.length;
      const methods = calls.methods('sendOk', 'sendError', 'sendRecordingUnknown', 'onChallengeResponse');
      const session = {
        ...methods,
        sessionId,
        image,
        host: '',
        isWaiting: false,
        tryActivate: () => state.isActive,
        abort: (reason: string) => calls.note('abort', sessionId, reason.split(' :')[0]),
      };
      sessions.push(session);
      return session;
    },
  } as never);
  pipe.image = { correlationId: 99, sessionId: 1, subscription: pipe };
  remote.image = { correlationId: 98, sessionId: 2, sourceIdentity: 'far', subscription: remote };
  const proxy = new ArchiveProxy(pipe as never);
  const connect = () => assert(proxy.tryConnect(IPC, 20, 65_536, Uint8Array.of(1, 2), 'me', 3) && adapter.poll() === 1);
  connect();
  const connected = [calls.take(), events.take()];
  const carriedOut = (...expected: unknown[][]) => {
    adapter.poll();
    calls.were(...expected);
  };
  return { calls, events, pipe, remote, sessions, state, adapter, proxy, connect, connected, carriedOut };
}

const recording = (isAutoStop: boolean) => ({
  session: SESSION,
  correlationId: 3,
  streamId: 33,
  sourceLocation: REMOTE,
  isAutoStop,
});
const REPLAY = {
  session: SESSION,
  correlationId: 3,
  recordingId: 4,
  streamId: 33,
  channel: IPC,
  limitCounterId: undefined,
};
const RANGE = { position: 64, length: 128, fileIoMaxLength: 4096 };
const COPY = {
  srcRecordingId: 4,
  srcControlStreamId: 10,
  srcControlChannel: IPC,
  dstRecordingId: -1,
  stopPosition: -1,
  channelTagId: -1n,
  subscriptionTagId: -1n,
  fileIoMaxLength: -1,
  replicationSessionId: -1,
  liveDestination: '',
  replicationChannel: '',
  encodedCredentials: new Uint8Array(0),
  srcResponseChannel: '',
};
const COPY_PARAMS = {
  dstRecordingId: 5,
  stopPosition: 64,
  channelTagId: 1n,
  subscriptionTagId: 2n,
  fileIoMaxLength: 4096,
  replicationSessionId: 6,
  replicationChannel: 'to',
  encodedCredentials: Uint8Array.of(1),
  srcResponseChannel: 'back',
};

describe('a request of an archive proxy', () => {
  const table: ReadonlyArray<readonly [keyof ArchiveProxy, unknown[], ...unknown[][]]> = [
    ['keepAlive', []],
    ['archiveId', [], ['sendOk', 3, 5n]],
    ['tryChallengeResponse', [Uint8Array.of(6)], ['onChallengeResponse', 3, Uint8Array.of(6)]],
    ['requestReplayToken', [4], ['replays.newToken', 4, SESSION], ['sendOk', 3, 88]],
    ['startRecording', [IPC, 33, REMOTE, true], ['recordings.start', recording(true), IPC]],
    ['extendRecording', [IPC, 33, REMOTE, false, 4], ['recordings.extend', 4, recording(false), IPC]],
    ['stopRecording', [IPC, 33], ['recordings.stop', 3, 33, IPC, SESSION]],
    ['replay', [4, IPC, 33, {}], ['replays.start', { ...REPLAY, position: -1, length: -1, fileIoMaxLength: -1 }]],
    [
      'replay',
      [4, IPC, 33, { ...RANGE, length: 2 ** 62, replayToken: 5n }],
      ['replays.start', { ...REPLAY, ...RANGE, length: Number.MAX_SAFE_INTEGER }],
    ],
    [
      'replay',
      [4, IPC, 33, { ...RANGE, boundingLimitCounterId: 6 }],
      ['replays.start', { ...REPLAY, ...RANGE, limitCounterId: 6 }],
    ],
    ['stopReplay', [4n], ['replays.stop', 3, 4, SESSION]],
    ['stopAllReplays', [4], ['replays.stopAll', 4], ['sendOk', 3]],
    ['listRecordingsForUri', [4, 5, 'ipc', 33], ['listings.listForUri', 3, 4, 5, 33, 'ipc', SESSION]],
    [
      'listRecordingSubscriptions',
      [4, 5, 'ipc', 33, true],
      ['listings.listSubscriptions', 3, 4, 5, 33, 'ipc', SESSION],
    ],
    [
      'listRecordingSubscriptions',
      [4, 5, 'ipc', 33, false],
      ['listings.listSubscriptions', 3, 4, 5, undefined, 'ipc', SESSION],
    ],
    ['findLastMatchingRecording', [4, 'ipc', 33, 6], ['listings.findLast', 3, 4, 6, 33, 'ipc', SESSION]],
    [
      'replicate',
      [4, 10, IPC, { liveDestination: 'live' }],
      ['replications.start', 3, SESSION, { ...COPY, liveDestination: 'live' }],
    ],
    ['replicate', [4, 10, IPC, COPY_PARAMS], ['replications.start', 3, SESSION, { ...COPY, ...COPY_PARAMS }]],
    ...(
      [
        ['stopRecordingSubscription', 'recordings.stopSubscription'],
        ['stopRecordingByIdentity', 'recordings.stopByIdentity'],
        ['getStartPosition', 'administration.startPosition'],
        ['getStopPosition', 'administration.stopPosition'],
        ['getRecordingPosition', 'administration.recordingPosition'],
        ['getMaxRecordedPosition', 'administration.maxRecordedPosition'],
        ['truncateRecording', 'administration.truncate', 64],
        ['purgeRecording', 'administration.purge'],
        ['listRecordings', 'listings.list', 5],
        ['listRecording', 'listings.listById'],
        ['updateChannel', 'listings.updateChannel', IPC],
        ['detachSegments', 'segments.detach', 64],
        ['deleteDetachedSegments', 'segments.deleteDetached'],
        ['purgeSegments', 'segments.purge', 64],
        ['attachSegments', 'segments.attach'],
        ['migrateSegments', 'segments.migrate', 5],
        ['stopReplication', 'replications.stop'],
      ] as const
    ).map(([name, handler, ...more]): [keyof ArchiveProxy, unknown[], unknown[]] => [
      name,
      [4, ...more],
      [handler, 3, 4, ...more, SESSION],
    ]),
  ];

  it('reaches the part of the archive that carries it out, with all of its arguments', () => {
    const { proxy, carriedOut, events } = newArchive();
    for (const [name, args, ...expected] of table) {
      assert.equal((proxy[name] as (...all: unknown[]) => boolean)(...args, ...IDS), true);
      carriedOut(...expected);
    }
    events.were();
  });

  it('is logged with the names of its values, and without credentials', () => {
    const { proxy, adapter, events, connected } = newArchive(true);
    assert.deepEqual(connected, [
      [
        [
          'connect',
          {
            correlationId: 3,
            responseChannel: IPC,
            responseStreamId: 20,
            version: 65_536,
            encodedCredentials: Uint8Array.of(1, 2),
            clientInfo: 'me',
          },
        ],
      ],
      [
        [
          'CMD_IN_AUTH_CONNECT correlationId=3 responseStreamId=20 version=65536 responseChannel=aeron:ipc encodedCredentialsLength=2 clientInfo=me',
        ],
      ],
    ]);
    proxy.startRecording(IPC, 33, REMOTE, true, ...IDS);
    adapter.poll();
    events.were([
      'CMD_IN_START_RECORDING2 controlSessionId=7 correlationId=3 streamId=33 sourceLocation=REMOTE autoStop=TRUE channel=aeron:ipc',
    ]);
  });

  it('may be one that only older clients send', () => {
    const { pipe, carriedOut } = newArchive();
    const start = () => {
      pipe.messages.push(AtomicBuffer.allocate(128));
      return [pipe.messages[0]!, 0, new Codecs.MessageHeaderEncoder()] as const;
    };
    new Codecs.StartRecordingRequestEncoder()
      .wrapAndApplyHeader(...start())
      .controlSessionId(7)
      .correlationId(3)
      .streamId(33)
      .sourceLocation(REMOTE)
      .channel(IPC);
    carriedOut(['recordings.start', recording(false), IPC]);
    new Codecs.ExtendRecordingRequestEncoder()
      .wrapAndApplyHeader(...start())
      .controlSessionId(7)
      .correlationId(3)
      .recordingId(4)
      .streamId(33)
      .sourceLocation(REMOTE)
      .channel(IPC);
    carriedOut(['recordings.extend', 4, recording(false), IPC]);
    for (const tags of [undefined, { channelTagId: 1n, subscriptionTagId: 2n }]) {
      const encoder =
        tags === undefined
          ? new Codecs.ReplicateRequestEncoder().wrapAndApplyHeader(...start())
          : new Codecs.TaggedReplicateRequestEncoder()
              .wrapAndApplyHeader(...start())
              .channelTagId(1n)
              .subscriptionTagId(2n);
      encoder
        .controlSessionId(7)
        .correlationId(3)
        .srcRecordingId(4)
        .dstRecordingId(5)
        .srcControlStreamId(10)
        .srcControlChannel(IPC)
        .liveDestination('live');
      carriedOut(['replications.start', 3, SESSION, { ...COPY, ...tags, dstRecordingId: 5, liveDestination: 'live' }]);
    }
  });

  it('is carried out by the session of its replay token, for the response channel of its sender', () => {
    const { proxy, remote, sessions, state, carriedOut } = newArchive();
    const channel = 'aeron:udp?control-mode=response';
    state.result = sessions[0];
    new ArchiveProxy(remote as never).replay(4, channel, 33, { ...RANGE, replayToken: 5n }, 3, 0);
    carriedOut(
      ['replays.sessionOfToken', 5n, 4],
      ['replays.start', { ...REPLAY, ...RANGE, channel: `${channel}|response-correlation-id=98` }],
    );
    proxy.replay(4, channel, 33, RANGE, ...IDS);
    carriedOut(['replays.start', { ...REPLAY, ...RANGE, channel }]);
  });

  it('is refused when its id or its position is too large to exist', () => {
    const { calls, proxy, pipe, adapter, carriedOut } = newArchive();
    const unknown = (code: number) => ['sendError', 3, `unknown id: ${HUGE}`, code];
    for (const [name, expected] of [
      ['purgeRecording', unknown(5)],
      ['stopRecordingSubscription', unknown(4)],
      ['stopReplication', unknown(12)],
      ['listRecording', ['sendRecordingUnknown', 3, HUGE]],
    ] as const) {
      proxy[name](4, ...IDS);
      pipe.messages[0]!.putBigInt64(24, HUGE);
      carriedOut([...expected]);
    }
    proxy.truncateRecording(4, 0, ...IDS);
    pipe.messages[0]!.putBigInt64(32, HUGE);
    adapter.poll();
    assert.match(calls.take().join(), /^sendError,3,invalid id or position: .*,16$/);
  });

  it('may have any 64 bits as its correlation id', () => {
    const buffer = AtomicBuffer.allocate(16);
    for (const value of [-2, 2 ** 32 + 5, -(2 ** 40), 2 ** 53 - 1, 2n ** 53n, -HUGE]) {
      writeInteger(buffer, 8, value);
      assert.deepEqual([buffer.getBigInt64(8), readInteger(buffer, 8)], [BigInt(value), value]);
    }
  });

  it('fails for its client, and for the operator too when that was not foreseen', () => {
    const { proxy, state, carriedOut } = newArchive();
    const purge = ['administration.purge', 3, 4, SESSION];
    state.result = new ArchiveError('busy', 2);
    proxy.purgeRecording(4, ...IDS);
    carriedOut(purge, ['sendError', 3, 'busy', 2]);
    state.result = new Error('broken');
    proxy.purgeRecording(4, ...IDS);
    carriedOut(purge, ['error', 'broken'], ['sendError', 3, 'broken']);
  });

  it('is not carried out for a session that is inactive, not authorised, of another client, or gone', () => {
    const { calls, proxy, remote, state, adapter, sessions } = newArchive();
    const outcome = (sender = proxy) => {
      sender.archiveId(...IDS);
      adapter.poll();
      return calls.take().join('\n');
    };
    assert.match(
      outcome(new ArchiveProxy(remote as never)),
      /^error,.*unauthorised archive action=68 controlSessionId=7 source=far$/,
    );
    state.isActive = false;
    assert.equal(outcome(), '');
    state.isAuthorised = false;
    assert.match(outcome(), /^error,.*unauthorised.*\nsendError,3,unauthorised action,13$/);
    adapter.removeSession(sessions[0] as never);
    assert.match(outcome(), /^error,.*control request for unknown session: controlSessionId=7 templateId=68$/);
  });

  it('is reported when it has another schema, or credentials that are longer than itself', () => {
    const { proxy, pipe, carriedOut } = newArchive();
    proxy.keepAlive(...IDS);
    pipe.messages[0]!.u8[4] = 9;
    proxy.tryChallengeResponse(new Uint8Array(0), ...IDS);
    pipe.messages[1]!.putInt32(24, 29);
    carriedOut(
      ['error', 'expected schemaId=101, actual=9'],
      ['error', 'data of 29 bytes exceeds its message of 28 bytes'],
    );
  });

  it('is offered three times, and throws when it can never be sent, except while the client connects', () => {
    const pipe = Object.assign(new Pipe(), { result: Publication.BACK_PRESSURED as number });
    const proxy = new ArchiveProxy(pipe as never);
    assert.deepEqual([proxy.keepAlive(...IDS), pipe.attempts], [false, 3]);
    for (const [result, message] of [
      [Publication.NOT_CONNECTED, /no longer available/],
      [Publication.CLOSED, /has been closed/],
      [Publication.MAX_POSITION_EXCEEDED, /max position/],
    ] as const) {
      pipe.result = result;
      assert.throws(() => proxy.keepAlive(...IDS), { message, code: 'GENERIC', errorCode: 0, correlationId: -1 });
      assert.equal(proxy.tryChallengeResponse(new Uint8Array(0), ...IDS), false);
    }
    assert.throws(
      () => proxy.replicate(4, 10, IPC, { liveDestination: 'live', replicationSessionId: 1 }, ...IDS),
      /not both/,
    );
  });

  it("is refused with upstream's numbers, whose names are the codes of the errors", () => {
    const names = `GENERIC ACTIVE_LISTING ACTIVE_RECORDING ACTIVE_SUBSCRIPTION UNKNOWN_SUBSCRIPTION UNKNOWN_RECORDING
      UNKNOWN_REPLAY MAX_REPLAYS MAX_RECORDINGS INVALID_EXTENSION AUTHENTICATION_REJECTED STORAGE_SPACE UNKNOWN_REPLICATION
      UNAUTHORISED_ACTION REPLICATION_CONNECTION_FAILURE EMPTY_RECORDING INVALID_POSITION`.split(/\s+/);
    assertFields(ArchiveErrorCode, Object.fromEntries(names.map((name, number) => [name, number])));
    [...names, 'UNKNOWN_CODE_VALUE'].forEach(
      (name, number) => void assert.equal(new ArchiveError('', number).code, name),
    );
  });
});

describe('the adapter of control sessions', () => {
  it('reads ten requests of each channel in a duty cycle', () => {
    const { adapter, pipe, remote } = newArchive();
    for (const sender of [pipe, remote].map((each) => new ArchiveProxy(each as never))) {
      Array.from({ length: 11 }, () => sender.closeSession(0));
    }
    assert.deepEqual([adapter.poll(), adapter.poll(), adapter.poll()], [20, 2, 0]);
  });

  it('ends a session when its own client closes it or is gone', () => {
    const { adapter, proxy, pipe, remote, carriedOut } = newArchive();
    new ArchiveProxy(remote as never).closeSession(7);
    adapter.onUnavailableImage(remote.image as never);
    carriedOut();
    adapter.onUnavailableImage(pipe.image as never);
    proxy.closeSession(7);
    carriedOut(['abort', 7, 'control request publication image unavailable'], ['abort', 7, 'session closed']);
  });

  it('makes room at the cost of the oldest waiting session of the host that has most', () => {
    const { adapter, calls, connect, sessions } = newArchive();
    assert.equal(adapter.makeRoom(), false);
    for (const [host, closed] of [
      ['a', 8],
      ['b', 8],
      ['b', 9],
    ] as const) {
      connect();
      Object.assign(sessions.at(-1)!, { host, isWaiting: true });
      calls.take();
      assert.equal(adapter.makeRoom(), true);
      calls.were(['abort', closed, 'closed to make room for another client']);
    }
  });
});
