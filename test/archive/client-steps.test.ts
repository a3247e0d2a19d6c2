import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  AeronArchive,
  type AeronArchiveOptions,
  ControlResponseCode,
  localArchiveOptions,
  RecordingSignal,
  ReplayMerge,
  type ReplayMergeParameters,
  SourceLocation,
} from '../../src/archive/client/mod.ts';
import { recordings } from '../../src/archive/client/recordings.ts';
import { ControlResponseProxy } from '../../src/archive/server/sessions/control-response-proxy.ts';
import { logMessage } from '../../src/archive/server/sessions/message-events.ts';
import { Publication } from '../../src/client/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { assertFields, Calls, ManualClock, optionsOfAeron, Pipe } from './fakes.ts';
import { throwsCode } from './server/throws-code.ts';

const { OK, ERROR, RECORDING_UNKNOWN, SUBSCRIPTION_UNKNOWN } = ControlResponseCode;
const { BACK_PRESSURED } = Publication;
const IPC = 'aeron:ipc';
const RESPONSE_CHANNEL = 'aeron:udp?control-mode=response';
const { environment } = new SimulatedWorld({ seed: 1 }).host('a').process('client').platform;

/** A client that begins to connect, with a timeout of 500 ms. The test plays its driver, and its archive with session 7. */
function connecting(options: AeronArchiveOptions = {}) {
  const [calls, clock, proxy] = [new Calls(), new ManualClock(), new ControlResponseProxy()];
  const requests = new Pipe();
  const responses = Object.assign(new Pipe(), { registrationId: 6, tryResolveChannelEndpointPort: () => IPC });
  const driver = {
    sessionId: undefined as unknown,
    subscription: undefined as unknown,
    publication: undefined as unknown,
    lastId: 0,
    onUnavailable: () => {},
  };
  const aeron = {
    ...calls.methods(
      'asyncAddExclusivePublication',
      'asyncAddPublication',
      'asyncRemovePublication',
      'asyncRemoveSubscription',
      'close',
    ),
    asyncAddSubscription: (channel: string, streamId: number, _onAvailable: unknown, onUnavailable: () => void) => {
      calls.note('asyncAddSubscription', channel, streamId);
      driver.onUnavailable = onUnavailable;
    },
    asyncNextSessionId: () => 0,
    getNextSessionId: () => driver.sessionId,
    getSubscription: () => driver.subscription,
    getExclusivePublication: () => driver.publication,
    getPublication: () => driver.publication,
    nextCorrelationId: () => ++driver.lastId,
    isClosed: false,
  };
  const pending = AeronArchive.asyncConnect({
    aeron: aeron as never,
    platform: { clock, environment } as never,
    idleStrategy: {} as never,
    controlRequestChannel: IPC,
    controlResponseChannel: IPC,
    messageTimeoutNs: 500e6,
    ...options,
  });
  const to = responses as never;
  const archive = {
    answer: (value: number | bigint, code: ControlResponseCode = OK, id = driver.lastId) =>
      proxy.sendResponse(to, 7, id, value, code, code === ERROR ? 'no' : ''),
    challenge: () => proxy.sendChallenge(to, 7, driver.lastId, Uint8Array.of(1)),
    signal: (recordingId = 4, session = 7) =>
      proxy.sendSignal(to, session, 1, recordingId, 2, 64, RecordingSignal.STOP),
    entry: (id = driver.lastId, session = 7) =>
      proxy.sendSubscriptionDescriptor(to, session, id, { registrationId: 2, streamId: 33, channel: IPC } as never),
  };
  /** The requests since the last look, as the event log of an archive shows them, without their ids. */
  const sent = (pipe = requests) => {
    const lines: string[] = [];
    const log = (name: string, { buffer }: { buffer: string }) =>
      lines.push(`${name.slice(7)} ${buffer}`.replace(/ controlSessionId=7| correlationId=\S+/g, ''));
    pipe.messages.splice(0).forEach((message) => void logMessage({ isEnabled: () => true, log } as never, message, 0));
    return lines;
  };
  const reach = () => {
    Object.assign(driver, { sessionId: 9, subscription: responses, publication: requests });
    pending.poll();
  };
  return { calls, clock, requests, responses, driver, aeron, pending, ...archive, sent, reach };
}

function connected(options: AeronArchiveOptions = {}) {
  const place = connecting(options);
  const { reach, answer, pending, calls, sent, clock } = place;
  reach();
  answer(7);
  pending.poll();
  answer(5);
  const client = pending.poll()!;
  calls.take();
  sent();
  /** Asserts that a request waits for exactly the timeout from now. */
  const timesOut = (request: { poll(): boolean }, message: RegExp) => {
    clock.ms += 500;
    assert.equal(request.poll(), false);
    clock.ms += 1e-6;
    assert.throws(() => request.poll(), { code: 'ARCHIVE_TIMEOUT', message });
    clock.ms = Math.ceil(clock.ms);
  };
  const list = (count: number, consumer: (entry: unknown) => unknown = () => {}) =>
    client.listRecordingSubscriptions(0, count, '', 0, false, consumer);
  return { ...place, client, timesOut, list };
}

describe('a connection to an archive that is being opened', () => {
  it('names the step at which it waits', () => {
    const { pending, driver, requests, responses, answer, challenge, calls, sent } = connecting();
    requests.isConnected = responses.isConnected = false;
    const set = (target: object, fields: object) => () => Object.assign(target, fields);
    const [block, unblock] = [set(requests, { result: BACK_PRESSURED }), set(requests, { result: 64 })];
    for (const [state, ...events] of [
      ['AWAIT_SESSION_ID', set(driver, { sessionId: 9 })],
      ['AWAIT_SUBSCRIPTION', set(driver, { subscription: responses })],
      ['ADD_PUBLICATION', set(driver, { publication: requests })],
      ['AWAIT_PUBLICATION_CONNECTED', set(requests, { isConnected: true }), block],
      ['SEND_CONNECT_REQUEST', unblock],
      ['AWAIT_SUBSCRIPTION_CONNECTED', set(responses, { isConnected: true }), () => answer(7, OK, 99)],
      ['AWAIT_CONNECT_RESPONSE', challenge, block],
      ['SEND_CHALLENGE_RESPONSE', unblock],
      ['AWAIT_CHALLENGE_RESPONSE', () => answer(7), block],
      ['SEND_ARCHIVE_ID_REQUEST', unblock],
      ['AWAIT_ARCHIVE_ID_RESPONSE', () => answer(5)],
    ] as const) {
      assert.deepEqual([pending.poll(), pending.state], [undefined, state]);
      events.forEach((event) => void event());
    }
    const client = pending.poll()!;
    pending.close();
    const channel = 'aeron:ipc?term-length=65536|mtu=1408|sparse=true|session-id=9';
    calls.were(['asyncAddSubscription', channel, 20], ['asyncAddExclusivePublication', channel, 10]);
    assertFields(client.context, { controlRequestChannel: channel, controlResponseChannel: channel });
    assertFields(client, {
      state: 'CONNECTED',
      isClosed: false,
      controlSessionId: 7,
      archiveId: 5n,
      lastCorrelationId: -1,
    });
    assert.deepEqual(
      [pending.state, driver.lastId, sent().slice(1), requests.isClosed],
      ['DONE', 3, ['KEEP_ALIVE'], false],
    );
    driver.onUnavailable();
    assert.equal(client.state, 'DISCONNECTED');
  });

  it('asks archives for their id since version 1.11.0', () => {
    assert.deepEqual(
      [0x010aff, 0x010b00].map((version) => {
        const { reach, answer, responses, pending } = connecting();
        reach();
        answer(7);
        responses.messages[0]!.putInt32(36, version);
        pending.poll();
        return pending.state;
      }),
      ['DONE', 'AWAIT_ARCHIVE_ID_RESPONSE'],
    );
  });

  it('closes its session, its streams and an Aeron client that it owns, however it ends early', () => {
    const ends: Array<(place: ReturnType<typeof connecting>) => unknown> = [
      ({ pending }) => pending[Symbol.dispose](),
      ({ pending }) => {
        const steps = pending[Symbol.iterator]();
        steps.next();
        steps.return(undefined as never);
      },
      ({ pending, answer }) => assert.throws(() => answer(13, ERROR) && pending.poll(), { errorCode: 13 }),
      ({ pending, answer }) =>
        assert.throws(() => answer(0, RECORDING_UNKNOWN) && pending.poll(), /unexpected response/),
      ({ pending, clock }) =>
        assert.throws(() => Object.assign(clock, { ms: 1500.000001 }) && pending.poll(), /within 500ms/),
    ];
    for (const end of ends) {
      const place = connecting({ ownsAeronClient: true });
      const { reach, answer, pending, calls, sent, requests, responses, clock } = place;
      reach();
      answer(7);
      clock.ms += 500;
      pending.poll();
      end(place);
      assert.deepEqual(
        [sent().at(-1), requests.isClosed, responses.isClosed, calls.take().at(-1)],
        ['CLOSE_SESSION', true, true, ['close']],
      );
    }
  });

  it('keeps the reason of a refusal although the archive has left, also for a caller that awaits it', async () => {
    const { reach, answer, pending, calls, requests } = connecting({
      ownsAeronClient: true,
      controlResponseChannel: RESPONSE_CHANNEL,
    });
    reach();
    assert.match(calls.take().join(), /sparse=true\|response-correlation-id=6,10$/);
    answer(10, ERROR);
    requests.result = Publication.NOT_CONNECTED;
    await assert.rejects(pending.promise(), { code: 'AUTHENTICATION_REJECTED' });
    calls.were(['close']);
  });

  it('connects an Aeron client with its name and its directory when it is given none, and closes that one', () => {
    const { aeron, calls, clock } = connecting();
    const platform = {
      clock,
      environment: { get: (name: string) => (name === 'AERON_DIR' ? '/driver' : undefined) },
    } as never;
    const options = {
      platform,
      controlRequestChannel: IPC,
      controlResponseChannel: IPC,
      errorHandler: assert.ifError,
      agentInvoker: { invoke: () => 100 } as never,
      idleStrategy: { reset: () => {}, idle: (workCount: number) => assert.fail(`idle after ${workCount}`) } as never,
    };
    const given = optionsOfAeron({ ...aeron, conductorAgentInvoker: { invoke: () => 10 } }, () =>
      assert.throws(() => AeronArchive.connectBlocking(options), /idle after 110/),
    );
    calls.were(['close']);
    assertFields(given, {
      platform,
      aeronDirectoryName: '/driver',
      clientName: 'archive-client',
      errorHandler: assert.ifError,
    });
    assert.throws(() => given.subscriberErrorHandler!(new Error('thrown')), /thrown/);
  });

  it('uses the local control channel for a component on the same driver, and nothing but IPC', () => {
    const optionsOf = (given: AeronArchiveOptions) =>
      localArchiveOptions(
        given,
        { environment },
        { responseStreamOffset: 100, requestAlias: 'to', responseAlias: 'from' },
      );
    assert.deepEqual(optionsOf({}), {
      controlRequestChannel: 'aeron:ipc?term-length=64k|alias=to',
      controlResponseChannel: 'aeron:ipc?term-length=64k|alias=from',
      controlRequestStreamId: 10,
      controlResponseStreamId: 120,
    });
    throwsCode(() => optionsOf({ controlResponseChannel: RESPONSE_CHANNEL }), 'CONFIGURATION');
  });
});

describe('a connected client of an archive', () => {
  it('closes its session once, and its streams or the Aeron client that it owns', async () => {
    for (const ownsAeronClient of [false, true]) {
      const { client, calls, sent, requests, responses, driver } = connected({ ownsAeronClient });
      const waiting = client.getStopPosition(4);
      await client[ownsAeronClient ? Symbol.asyncDispose : Symbol.dispose]();
      assert(client.isClosed);
      client.close();
      driver.onUnavailable();
      responses.isConnected = false;
      assert.throws(() => waiting.poll(), /not connected/);
      assert.deepEqual(
        [client.state, sent().slice(1), requests.isClosed, responses.isClosed, calls.take().length],
        ['CLOSED', ['CLOSE_SESSION'], !ownsAeronClient, !ownsAeronClient, Number(ownsAeronClient)],
      );
      for (const name of ['pollForErrorResponse', 'checkForErrorResponse', 'pollForRecordingSignals'] as const) {
        assert.throws(() => client[name](), /client is closed/);
      }
      assert.throws(() => client.getStopPosition(4).result, /client is closed/);
      await assert.rejects(client.recordingSignals().next(), /client is closed/);
    }
  });

  it('notices a lost connection whenever it polls, and reports a close that fails', () => {
    const polls: Array<(place: ReturnType<typeof connected>) => unknown> = [
      ({ client }) => assert.equal(client.pollForErrorResponse(), 'not connected'),
      ({ client }) => assert.throws(() => client.checkForErrorResponse(), /not connected/),
      ({ client }) => assert.throws(() => client.stopAllReplays(4).poll(), /not connected/),
      ({ list }) => assert.throws(() => [list(1), list(1)][1]!.poll(), /not connected/),
    ];
    for (const poll of polls) {
      const place = connected();
      place.responses.isConnected = false;
      poll(place);
      assert.equal(place.client.state, 'DISCONNECTED');
    }
    const errors: unknown[] = [];
    const { client, requests } = connected({ errorHandler: (error) => errors.push(error) });
    requests.result = Publication.CLOSED;
    client.close();
    assert.match(errors.join(), /has been closed/);
  });

  it('waits for its timeout to send, and again for an answer, an entry, or another listing', () => {
    const { client, requests, timesOut, list, entry, clock } = connected();
    requests.result = BACK_PRESSURED;
    timesOut(client.stopRecording(2), /^failed to send stop recording request - correlationId=3 /);
    timesOut(list(1), /^failed to send list recording subscriptions/);
    requests.result = 64;
    timesOut(client.getStopPosition(4), /^awaiting response/);
    const listing = list(2);
    clock.ms += 400;
    entry();
    listing.poll();
    timesOut(listing, /^awaiting response/);
    timesOut(list(1), /^waiting for another listing/);
  });

  it('lists only its own entries, and begins the next listing when a cancelled one has ended', () => {
    const { list, entry, answer, calls, sent } = connected();
    assert.equal(list(0).result, 0);
    for (const end of [() => entry(), () => answer(0, SUBSCRIPTION_UNKNOWN)]) {
      const cancelled = list(2, calls.note);
      cancelled.cancel();
      throwsCode(() => cancelled.result, 'CANCELLED');
      const next = list(3, (found) => calls.note({ ...(found as object), correlationId: 0 }));
      entry();
      assert.deepEqual([next.poll(), next.poll(), sent().length], [false, false, 1]);
      end();
      assert.deepEqual([next.poll(), next.poll(), sent().length], [false, false, 1]);
      entry(99);
      entry(undefined, 8);
      entry();
      answer(0, SUBSCRIPTION_UNKNOWN);
      assert.deepEqual([next.poll(), next.result], [true, 1]);
      calls.were([{ controlSessionId: 7, correlationId: 0, subscriptionId: 2, streamId: 33, strippedChannel: IPC }]);
    }
  });

  it('passes late errors on, one at a time to a caller that polls for them, and counts signals', () => {
    const errors: unknown[] = [];
    const { client, answer, signal, list, entry } = connected({
      errorHandler: (error) => errors.push(error),
      recordingSignalConsumer: ({ recordingId }) => assert(recordingId > 0, 'refused'),
    });
    const late = () => {
      const request = client.getStopPosition(4);
      answer(0, ERROR, 99);
      answer(0, RECORDING_UNKNOWN);
      assert.throws(() => request.poll(), /unexpected response code/);
    };
    late();
    answer(0, ERROR);
    answer(0, ERROR);
    assert.deepEqual(
      [1, 2, 3].map(() => client.pollForErrorResponse()),
      ['no', 'no', undefined],
    );
    late();
    const listing = list(1);
    entry();
    listing.poll();
    answer(0, ERROR);
    Array.from({ length: 11 }, () => signal());
    signal(4, 8);
    assert.deepEqual([[1, 2, 3].map(() => client.pollForRecordingSignals()), errors.length], [[0, 10, 1], 3]);
    signal(0);
    assert.throws(() => client.pollForRecordingSignals(), /refused/);
    assert.equal(client.pollForRecordingSignals(), 0);
  });

  it('tells an agent how much work a request has done, and cancels it with its procedure or its signal', async () => {
    const { client, requests, signal, answer } = connected();
    requests.result = BACK_PRESSURED;
    const request = client.getStopPosition(4);
    const steps = request[Symbol.iterator]();
    assert.equal(steps.next().value, 0);
    requests.result = 64;
    [1, 2].forEach((id) => void signal(id));
    assert.deepEqual([[1, 2, 3].map(() => steps.next().value), request.isDone], [[1, 2, 0], false]);
    steps.return(0);
    throwsCode(() => request.poll(), 'CANCELLED');
    const aborted = client.getStopPosition(4);
    answer(64);
    await assert.rejects(aborted.promise({ signal: AbortSignal.abort() }), { name: 'AbortError' });
    throwsCode(() => aborted.result, 'CANCELLED');
  });

  it('has numbers beyond 32 bits and booleans as results, and stops no recording by itself unless it is told to', () => {
    const { client, answer, sent } = connected();
    const resultOf = (request: { poll(): boolean; result: unknown }, ...response: Parameters<typeof answer>) =>
      answer(...response) && request.poll() && request.result;
    assert.equal(resultOf(client.startRecording(IPC, 33, SourceLocation.LOCAL), 2 ** 32 + 5), 2 ** 32 + 5);
    assert.equal(resultOf(client.extendRecording(4, IPC, 33, SourceLocation.LOCAL), -1), -1);
    assert.deepEqual(
      sent()
        .join()
        .match(/autoStop=\w+/g),
      ['autoStop=FALSE', 'autoStop=FALSE'],
    );
    assert.deepEqual(
      [0, 1].map((value) => resultOf(client.tryStopRecordingByIdentity(4), value)),
      [false, true],
    );
    assert.deepEqual(
      [resultOf(client.tryStopRecording(2), 0), resultOf(client.tryStopRecording(2), 4, ERROR)],
      [true, false],
    );
    throwsCode(() => resultOf(client.tryStopRecording(2), 13, ERROR), 'UNAUTHORISED_ACTION');
    assertFields(AeronArchive, { NULL_POSITION: -1, NULL_LENGTH: -1, NULL_TIMESTAMP: -1 });
  });

  it('records a publication that it adds, and closes one that is shared or refused', () => {
    for (const [isOriginal, code, error] of [
      [true, OK],
      [true, ERROR, 'GENERIC'],
      [false, OK, 'ALREADY_ADDED'],
    ] as const) {
      const { client, driver, answer, sent } = connected();
      const publication = Object.assign(new Pipe(), { isOriginal, channel: IPC, streamId: 33, sessionId: 8 });
      driver.publication = publication;
      const request = client.addRecordedPublication(IPC, 33);
      answer(0, code);
      error === undefined
        ? assert.equal(request.poll() && request.result, publication)
        : throwsCode(() => request.poll(), error);
      assert.deepEqual(
        [publication.isClosed, sent()],
        [
          error !== undefined,
          isOriginal
            ? ['START_RECORDING2 streamId=33 sourceLocation=LOCAL autoStop=FALSE channel=aeron:ipc?session-id=8']
            : [],
        ],
      );
    }
  });

  it('asks each millisecond how far a publication is recorded, until that stands still for the timeout', () => {
    for (const [answers, outcome] of [
      [[-1, -1, -1], /nothing is recorded/],
      [[-1, 4, 0, 64, 64, 64], /it is at 64/],
      [[4, 64, 128], /^4$/],
    ] as const) {
      const { client, answer, sent, clock } = connected();
      const request = client.awaitRecorded({ sessionId: 8, streamId: 33, position: 128 } as never);
      assert.deepEqual(sent(), ['FIND_LAST_MATCHING_RECORD minRecordingId=0 sessionId=8 streamId=33 channel=aeron:']);
      for (const value of answers.slice(0, -1)) {
        answer(value);
        assert.deepEqual([request.poll(), sent().length], [false, value === 4 ? 1 : 0]);
        clock.ms += 1;
        assert.deepEqual([request.poll(), sent().length], [false, value === 4 ? 0 : 1]);
        clock.ms += 499;
      }
      answer(answers.at(-1)!);
      answers[0] === 4
        ? assert.match(`${request.poll() && request.result}`, outcome)
        : assert.throws(() => request.poll(), outcome);
    }
  });

  it('reports a message that is cut short, and a consumer that polls', () => {
    const place = connected({ recordingSignalConsumer: (): unknown => place.client.pollForErrorResponse() });
    const { client, signal, responses } = place;
    signal();
    throwsCode(() => client.pollForRecordingSignals(), 'REENTRANT');
    signal();
    responses.messages.push(responses.messages.pop()!.slice(0, 12));
    assert.throws(() => client.pollForRecordingSignals(), /a message of the archive is damaged/);
  });

  it('has pollers for its responses, whose listing is complete only in the poll that ends it', () => {
    const { client, entry, responses, calls } = connected();
    const poller = client.recordingSubscriptionDescriptorPoller;
    assertFields(poller, { subscription: responses, isDispatchComplete: false, remainingSubscriptionCount: 0 });
    assert.equal(client.controlResponsePoller.subscription, responses);
    poller.reset(9, 11, ({ correlationId }) => calls.note(correlationId));
    Array.from({ length: 11 }, () => entry(9));
    assert.deepEqual(
      [1, 2, 3].map(() => `${poller.poll()} ${poller.isDispatchComplete}`),
      ['10 false', '1 true', '0 false'],
    );
    calls.were(...new Array(11).fill([9]));
  });

  it('subscribes to the session of a replay', () => {
    const { client, answer, calls, sent } = connected();
    const request = client.replay(4, IPC, 34, { position: 64 });
    answer(0x1_ffff_fffen);
    assert.deepEqual(
      [request.poll(), sent()],
      [true, ['REPLAY recordingId=4 position=64 length=-1 replayStreamId=34 replayChannel=aeron:ipc']],
    );
    calls.were(['asyncAddSubscription', 'aeron:ipc?session-id=-2', 34]);
    throwsCode(() => client.startReplay(4, RESPONSE_CHANNEL, 34).poll(), 'CONFIGURATION');
  });

  it('requests a replay on a response channel with a token, through a publication that it closes afterwards', () => {
    for (const isConnected of [true, false]) {
      const { client, answer, calls, driver, timesOut } = connected();
      const subscription = Object.assign(new Pipe(), { registrationId: 8, isConnected });
      const publication = Object.assign(new Pipe(), { positionLimit: 0 });
      Object.assign(driver, { subscription, publication });
      const request = client.replay(4, RESPONSE_CHANNEL, 34);
      answer(77);
      assert.deepEqual([request.poll(), publication.messages], [false, []]);
      calls.were(
        ['asyncAddSubscription', RESPONSE_CHANNEL, 34],
        [
          'asyncAddExclusivePublication',
          'aeron:ipc?term-length=64k|mtu=1408|sparse=true|response-correlation-id=8|ssc=false',
          10,
        ],
      );
      publication.positionLimit = 1;
      request.poll();
      assert.equal(publication.messages[0]!.getInt64(56), 77);
      answer(9);
      request.poll() || timesOut(request, /^awaiting the replay/);
      assert.deepEqual([publication.isClosed, subscription.isClosed], [true, !isConnected]);
    }
  });

  it('lets 4096 signals wait for a loop over them, which its abort signal ends', async () => {
    for (const [count, expected] of [
      [4096, { name: 'AbortError' }],
      [4097, { code: 'TOO_MANY_SIGNALS' }],
    ] as const) {
      const [{ client, signal, responses }, controller] = [connected(), new AbortController()];
      const signals = client.recordingSignals({ signal: controller.signal });
      signal();
      const [message] = responses.messages;
      assert.deepEqual((await signals.next()).value, {
        controlSessionId: 7,
        correlationId: 1,
        recordingId: 4,
        subscriptionId: 2,
        position: 64,
        signal: RecordingSignal.STOP,
      });
      for (let i = 0; i < count; i++) {
        responses.messages.push(message!);
        client.pollForRecordingSignals();
      }
      await assert.rejects(
        signals
          .next()
          .then(() => controller.abort())
          .then(() => signals.next()),
        expected,
      );
    }
  });

  it('iterates over recordings in pages of 32, until a page is short or its signal is aborted', async () => {
    const [calls, controller] = [new Calls(), new AbortController()];
    const { signal } = controller;
    const ids = Array.from({ length: 40 }, (_, i) => 2 * i);
    const iterate = () =>
      recordings(
        (from, count, consumer) => {
          ids
            .filter((id) => id >= from)
            .slice(0, count)
            .forEach((recordingId) => void consumer({ recordingId } as never));
          return { promise: calls.to(`${count} from ${from}`) } as never;
        },
        { signal },
      );
    const seen: number[] = [];
    for await (const { recordingId } of iterate()) {
      assert(seen.push(recordingId) <= ids.length);
    }
    assert.deepEqual(seen, ids);
    calls.were(['32 from 0', { signal }], ['32 from 63', { signal }]);
    const aborted = iterate();
    await aborted.next();
    controller.abort();
    await assert.rejects(aborted.next(), { name: 'AbortError' });
  });
});

describe('the steps of a replay merge', () => {
  const [REPLAY, LIVE] = ['aeron:udp?endpoint=here:0', 'aeron:udp?endpoint=live:1'];
  const ASK = 'MAX_RECORDED_POSITION recordingId=4';

  function newMerge(parameters: Partial<ReplayMergeParameters> = {}) {
    const place = connected({ messageTimeoutNs: 100e9 });
    const { calls, clock, answer, sent } = place;
    const image = { position: 64, termBufferLength: 65_536, activeTransportCount: 1, isClosed: false, poll: () => 3 };
    const state = { endpoint: 'here:99' as unknown, image: image as unknown };
    const subscription = {
      asyncAddDestination: calls.to('add'),
      asyncRemoveDestination: calls.to('remove'),
      channel: 'aeron:udp?control-mode=manual',
      streamId: 33,
      resolvedEndpoint: () => state.endpoint,
      imageBySessionId: () => state.image,
    };
    const merge = new ReplayMerge({
      subscription: subscription as never,
      archive: place.client,
      replayChannel: REPLAY,
      replayDestination: REPLAY,
      liveDestination: LIVE,
      recordingId: 4,
      startPosition: 64,
      ...parameters,
    });
    calls.were(['add', parameters.replayDestination ?? REPLAY]);
    /** Lets time pass and the archive answer. Returns the work count, the state, and what the merge has asked for. */
    const after = (ms: number, value?: number) => {
      clock.ms += ms;
      value === undefined || answer(value);
      return [merge.doWork(), merge.state, ...calls.take().flat(), ...sent()].join(' ');
    };
    const catchUp = () => [undefined, undefined, 128, undefined, 9, undefined].map((value) => after(0, value));
    return { ...place, image, state, merge, after, catchUp };
  }

  it('may each take the whole timeout, add the live stream within a quarter of a term, and drop the replay at its end', () => {
    const { merge, after, state, image } = newMerge();
    Object.assign(state, { endpoint: undefined, image: undefined });
    assert.deepEqual([after(5000), merge.poll(() => {}, 1)], ['0 RESOLVE_REPLAY_PORT', 0]);
    assertFields(merge, { isMerged: false, hasFailed: false, isLiveAdded: false, image: undefined });
    state.endpoint = 'here:99';
    assert.deepEqual(
      [after(1), after(5001), after(5001, 128), after(5000), after(1, 9), after(5000)],
      [
        '1 GET_RECORDING_POSITION',
        `0 GET_RECORDING_POSITION ${ASK}`,
        '1 REPLAY',
        `0 REPLAY REPLAY recordingId=4 position=64 length=${2 ** 53 - 1} replayStreamId=33 replayChannel=aeron:udp?endpoint=here:99|linger=0|eos=false`,
        '1 CATCHUP',
        '0 CATCHUP',
      ],
    );
    state.image = image;
    assert.equal(after(1), '0 CATCHUP');
    image.position = 96;
    assert.equal(after(5001), '0 CATCHUP');
    let target = 128;
    for (const [distance, activeTransportCount, ms, expected] of [
      [16_385, 2, 0, '1 CATCHUP'],
      [16_384, 1, 5001, `1 CATCHUP add ${LIVE}`],
      [0, 1, 0, '1 CATCHUP'],
      [1, 2, 0, '1 CATCHUP'],
      [0, 2, 5001, `1 MERGED remove ${REPLAY} STOP_REPLAY replaySessionId=9`],
    ] as const) {
      Object.assign(image, { position: target, activeTransportCount });
      target += distance;
      assert.deepEqual(
        [after(5001), after(0), after(ms, target)],
        ['1 ATTEMPT_LIVE_JOIN', `0 ATTEMPT_LIVE_JOIN ${ASK}`, expected],
      );
    }
    assertFields(merge, { isMerged: true, hasFailed: false, isLiveAdded: true, image });
    assert.deepEqual(
      [after(9000), merge.poll(() => {}, 1), ReplayMerge.liveAddWindow(2 ** 30)],
      ['0 MERGED', 3, 2 ** 25],
    );
    merge.close();
    assert.equal(after(0), '0 CLOSED');
  });

  it('ask for the position at intervals that double up to 500 ms, and start again with the replay', () => {
    const { after, image } = newMerge({ replayDestination: 'aeron:udp?endpoint=here:5' });
    const asksAfter = (state: string, ms: number) =>
      assert.deepEqual([after(0, -1), after(ms - 1), after(1)], [`1 ${state}`, `0 ${state}`, `0 ${state} ${ASK}`]);
    after(0);
    [16, 32, 64, 128, 256, 500, 500].forEach((ms) => void asksAfter('GET_RECORDING_POSITION', ms));
    assert.match(
      [after(0, image.position), after(0), after(0, 9), after(0), after(0)].join(),
      new RegExp(`endpoint=here:5.*${ASK}$`),
    );
    asksAfter('ATTEMPT_LIVE_JOIN', 16);
  });

  it('fail without progress, when the replay ends, and at an error of the archive, for which they look each 100 ms', () => {
    const failures: Array<[RegExp, (place: ReturnType<typeof newMerge>) => unknown]> = [
      [/no progress .* 5000 ms: state=CATCHUP, activeTransportCount=1/, ({ after }) => after(5000)],
      [/the replay has ended at position 64/, ({ image }) => Object.assign(image, { isClosed: true })],
      [/: no$/, ({ after, answer }) => [after(101), answer(0, ERROR, 99), after(100)]],
    ];
    for (const [message, cause] of failures) {
      const place = newMerge();
      const { merge, after } = place;
      place.catchUp();
      cause(place);
      assert.throws(() => after(1), message);
      assert.deepEqual([after(0), merge.hasFailed], ['0 FAILED', true]);
      merge[Symbol.dispose]();
      assert.equal(after(0), `0 CLOSED remove ${REPLAY} STOP_REPLAY replaySessionId=9`);
    }
    const { after, state } = newMerge({ mergeProgressTimeoutMs: 9 });
    state.endpoint = undefined;
    assert.throws(() => after(10), /activeTransportCount=0/);
  });

  it('leave the answer to their last request to the client when they are closed', () => {
    for (const answers of [[undefined], [undefined, 128, undefined]]) {
      const { merge, after, answer, client } = newMerge();
      [undefined, ...answers].forEach((value) => void after(0, value));
      merge.close();
      answer(0, ERROR);
      assert.deepEqual([after(0), client.pollForErrorResponse()], [`0 CLOSED remove ${REPLAY}`, 'no']);
    }
  });
});
