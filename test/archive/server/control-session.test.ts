import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AgentTerminationError, type SessionProxy } from '../../../src/agrona/mod.ts';
import {
  ControlResponseCode,
  ControlResponsePoller,
  RecordingSignal,
  RecordingSignalPoller,
} from '../../../src/archive/client/mod.ts';
import { ChallengeDecoder, PingDecoder } from '../../../src/archive/codecs/mod.ts';
import { ControlResponseProxy } from '../../../src/archive/server/sessions/control-response-proxy.ts';
import {
  ControlSession,
  MAKES_ROOM_MESSAGE,
  REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE,
  SESSION_CLOSED_MESSAGE,
} from '../../../src/archive/server/sessions/control-session.ts';
import { addControlSessionCounter } from '../../../src/archive/server/sessions/control-session-counter.ts';
import { FileWorker } from '../../../src/archive/server/sessions/file-worker.ts';
import { Publication, RegistrationError } from '../../../src/client/mod.ts';
import { ErrorCode } from '../../../src/protocol/mod.ts';
import { assertFields, Calls, ManualClock, newCounters, orThrow, Pipe } from '../fakes.ts';

const { OK, ERROR, RECORDING_UNKNOWN, SUBSCRIPTION_UNKNOWN } = ControlResponseCode;
const { BACK_PRESSURED } = Publication;
const SUBSCRIPTION = { registrationId: 1, streamId: 2, channel: 'aeron:ipc' } as never;

/** Session 7, which was requested with correlation id 3. Its timeout is 500 ms. */
function newSession(livenessMs = 100_000, invalidVersionMessage?: string) {
  const [calls, events, clock, counters] = [new Calls(), new Calls(), new ManualClock(), newCounters()];
  const pipe = Object.assign(new Pipe(), { registrationId: 55, revoke: calls.to('revoke') });
  const counter = counters.newCounter('session');
  const driver = { publication: pipe as unknown, counter: counter as unknown, isAdmitted: true };
  const authenticator = {
    onConnectedSession: (proxy: SessionProxy): unknown => proxy.authenticate(Uint8Array.of(9)),
    onChallengedSession: (_proxy: SessionProxy): unknown => undefined,
    onChallengeResponse: calls.to('response'),
  };
  const session = new ControlSession(
    {
      aeron: {
        ...calls.methods('asyncRemovePublication', 'asyncRemoveCounter'),
        asyncAddExclusivePublication: calls.to('add', () => 55),
        getExclusivePublication: () => orThrow(driver.publication),
        getCounter: () => driver.counter,
        countersReader: counters,
      },
      clock,
      authenticator,
      controlResponseProxy: new ControlResponseProxy(),
      nameLimit: { isAdmitted: () => driver.isAdmitted, settle: () => calls.note('settle') },
      connectTimeoutMs: 500,
      sessionLivenessCheckIntervalMs: livenessMs,
      eventLog: { log: events.note },
    } as never,
    {
      sessionId: 7,
      correlationId: 3,
      image: { sourceIdentity: '10.0.0.1:4000' } as never,
      responseChannel: 'aeron:ipc',
      responseStreamId: 20,
      counterRegistrationId: 56,
      invalidVersionMessage,
      onClose: (_, reason) => calls.note('closed', reason),
    },
  );
  /** Lets time pass, and returns the work count and the state after one duty cycle. */
  const after = (ms: number) => {
    clock.ms += ms;
    return `${session.doWork()} ${session.state}`;
  };
  const received = () => {
    const poller = new ControlResponsePoller(pipe as never);
    const all: unknown[] = [];
    while (poller.poll() > 0) {
      all.push(
        poller.recordingId >= 0
          ? 'signal'
          : [poller.correlationId, poller.code, poller.relevantId, poller.errorMessage],
      );
    }
    return all;
  };
  const reason = () => {
    session.close();
    return calls.take().at(-1)![1];
  };
  return { session, calls, events, clock, counters, counter, pipe, driver, authenticator, after, received, reason };
}

function activeSession(livenessMs?: number) {
  const place = newSession(livenessMs);
  [0, 0, 0].forEach(place.after);
  assert(place.session.tryActivate());
  place.received();
  place.calls.take();
  return place;
}

describe('a control session that is being opened', () => {
  it('waits for its turn, its publication, its counter and its client, and shows itself in the counter', () => {
    const { session, calls, counters, counter, pipe, driver, after, events } = newSession();
    Object.assign(driver, { isAdmitted: false, publication: undefined, counter: undefined });
    pipe.isConnected = false;
    assert.equal(after(0), '0 INIT');
    calls.were();
    driver.isAdmitted = true;
    assert.equal(after(0), '0 INIT');
    calls.were(['add', 'aeron:ipc', 20]);
    Object.assign(driver, { isAdmitted: false, publication: pipe });
    assert.equal(after(0), '0 INIT');
    calls.were(['settle']);
    driver.counter = counter;
    assert.deepEqual([500, 500].map(after), ['1 CONNECTING', '0 CONNECTING']);
    events.were([
      'CONTROL_SESSION_STATE_CHANGE',
      { oldState: 'INIT', newState: 'CONNECTING', controlSessionId: 7, reason: 'connecting' },
    ]);
    assert.deepEqual(
      [counter.get(), counters.getCounterReferenceId(counter.id), session.host, session.isWaiting],
      [7, 55, '10.0.0.1', true],
    );
    assert.deepEqual([after(1), session.isWaiting], ['0 DONE', false]);
    session.close();
    calls.were(['revoke'], ['closed', 'failed to establish initial connection: state=CONNECTING']);
    assert(counter.isClosed);
  });

  it('takes back what it has asked of a driver that does not answer in time', () => {
    const { session, calls, driver, after } = newSession();
    Object.assign(driver, { publication: undefined, counter: undefined });
    assert.equal(session.authenticate(new Uint8Array(0)), false);
    session.sendSignal(1, 2, 3, 4, RecordingSignal.START);
    assert.deepEqual([500, 1].map(after), ['0 INIT', '0 DONE']);
    session.close();
    calls.were(
      ['add', 'aeron:ipc', 20],
      ['asyncRemovePublication', 55],
      ['asyncRemoveCounter', 56],
      ['closed', 'failed to establish initial connection: state=INIT'],
    );
  });

  it('asks the driver again only after a temporary refusal', () => {
    const { calls, driver, after, reason } = newSession();
    driver.publication = new RegistrationError(55, ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, 'later');
    assert.equal(after(0), '0 INIT');
    driver.publication = new RegistrationError(55, ErrorCode.INVALID_CHANNEL, 'never');
    assert.throws(() => after(0), /never/);
    calls.were(['add', 'aeron:ipc', 20], ['settle'], ['add', 'aeron:ipc', 20], ['settle']);
    assert.match(`${reason()}`, /^failed with exception: .*never/);
  });

  it('repeats its welcome after 200 ms, and has no timeout once the client has got it', () => {
    const { session, pipe, after, received } = newSession();
    pipe.result = BACK_PRESSURED;
    assert.deepEqual([0, 0, 0, 200].map(after), ['1 CONNECTING', '1 CONNECTED', '1 CONNECTED', '0 CONNECTED']);
    assert.equal(session.tryActivate(), false);
    pipe.result = 64;
    assert.deepEqual([1, 1000].map(after), ['1 AUTHENTICATED', '1 AUTHENTICATED']);
    assert.deepEqual(
      [received(), session.isWaiting, session.encodedPrincipal],
      [
        [
          [3, OK, 7, ''],
          [3, OK, 7, ''],
        ],
        false,
        Uint8Array.of(9),
      ],
    );
    pipe.result = BACK_PRESSURED;
    session.sendError(4, 'unauthorised');
    pipe.result = 64;
    assert.deepEqual([201, 1000].map(after), ['1 AUTHENTICATED', '1 AUTHENTICATED']);
  });

  it('takes a response only to a challenge, of any length, and tells a rejected client so', () => {
    const { session, calls, pipe, authenticator, after, received } = newSession();
    const encodedChallenge = new Uint8Array(8161).fill(4);
    authenticator.onConnectedSession = (proxy) => proxy.challenge(encodedChallenge);
    session.onChallengeResponse(4, Uint8Array.of(1));
    calls.were();
    assert.deepEqual([0, 0, 0, 0].map(after).slice(2), ['1 CHALLENGED', '1 CHALLENGED']);
    const poller = new ControlResponsePoller(pipe as never);
    poller.poll();
    assertFields(poller, {
      templateId: ChallengeDecoder.TEMPLATE_ID,
      controlSessionId: 7,
      correlationId: 3,
      encodedChallenge,
      wasChallenged: true,
    });
    poller.poll();
    assert.equal(poller.wasChallenged, false);
    calls.take();
    session.onChallengeResponse(5, Uint8Array.of(2));
    calls.were(['response', 7, Uint8Array.of(2), 1000]);
    authenticator.onChallengedSession = (proxy) => proxy.reject();
    assert.deepEqual([0, 201, 300].map(after), ['1 REJECTED', '1 REJECTED', '0 DONE']);
    assert.deepEqual(received(), [[5, ERROR, 10, 'authentication rejected']]);
  });

  it('tells a client of another version why it is refused', () => {
    const { after, received } = newSession(100, 'too old');
    [0, 0, 0].forEach(after);
    assert.deepEqual(received(), [[3, ERROR, 7, 'too old']]);
  });
});

describe('an active control session', () => {
  it('keeps the order of responses that had to wait, and shortens long errors to ASCII', () => {
    const { session, pipe, after, received } = activeSession();
    pipe.result = BACK_PRESSURED;
    session.sendSignal(1, 2, 3, 4, RecordingSignal.START);
    pipe.result = 64;
    session.sendOk(11);
    session.sendError(12, 'é'.repeat(5000));
    session.sendRecordingUnknown(13, 8);
    session.sendSubscriptionUnknown(14);
    assert.deepEqual([received(), after(500), after(501), session.isWaiting], [[], '5 ACTIVE', '0 ACTIVE', false]);
    assert.deepEqual(received(), [
      'signal',
      [11, OK, 0, ''],
      [12, ERROR, 0, '?'.repeat(4096)],
      [13, RECORDING_UNKNOWN, 8, ''],
      [14, SUBSCRIPTION_UNKNOWN, 0, ''],
    ]);
  });

  it('ends when nothing could be sent for its timeout, which each message that is sent starts again', () => {
    type Place = ReturnType<typeof activeSession>;
    const respond = ({ session }: Place) => session.sendOk(1);
    const list = ({ session }: Place) => session.sendSubscriptionDescriptor(1, SUBSCRIPTION);
    const cycle = ({ after }: Place) => after(0);
    for (const [blocked, sent] of [
      [respond, cycle],
      [list, list],
      [list, respond],
    ] as const) {
      const place = activeSession();
      const { pipe, after, reason } = place;
      pipe.result = BACK_PRESSURED;
      blocked(place);
      pipe.result = 64;
      sent(place);
      assert.equal(after(501), '0 ACTIVE');
      pipe.result = BACK_PRESSURED;
      blocked(place);
      assert.deepEqual([500, 1].map(after), ['0 ACTIVE', '0 DONE']);
      assert.equal(reason(), 'failed to send response for more than connectTimeoutMs=500');
    }
  });

  it('times out when only a part of its responses could be sent', () => {
    const { session, pipe, after } = activeSession();
    pipe.result = BACK_PRESSURED;
    session.sendOk(1);
    session.sendSignal(1, 2, 3, 4, RecordingSignal.START);
    Object.assign(pipe, { result: 64, tryClaim: () => BACK_PRESSURED });
    assert.deepEqual([400, 500, 1].map(after), ['1 ACTIVE', '0 ACTIVE', '0 DONE']);
  });

  it('pings its client at intervals, and ends when that fails for its timeout', () => {
    const { pipe, after } = activeSession(100);
    assert.deepEqual([100, 1, 100, 1].map(after), ['0 ACTIVE', '1 ACTIVE', '0 ACTIVE', '1 ACTIVE']);
    assert.deepEqual(
      pipe.messages.map((ping) => [ping.capacity, ping.u8[2], ping.getInt64(8)]),
      new Array(2).fill([16, PingDecoder.TEMPLATE_ID, 7]),
    );
    pipe.result = BACK_PRESSURED;
    after(101);
    pipe.result = 64;
    after(101);
    pipe.result = BACK_PRESSURED;
    assert.deepEqual([501, 500, 1].map(after), ['1 ACTIVE', '1 ACTIVE', '0 DONE']);
  });

  it('lets 8192 responses wait, and then ends with its listing and sends nothing more', () => {
    const { session, calls, pipe } = activeSession();
    assert.equal(session.hasActiveListing, false);
    session.activeListing = calls.methods('abort') as never;
    pipe.result = BACK_PRESSURED;
    for (let i = 0; i < 8192; i++) {
      session.sendOk(i);
    }
    assert.deepEqual([session.isDone, session.hasActiveListing], [false, true]);
    session.sendOk(1);
    session.abort('again');
    calls.were(['abort', 'more than 8192 responses are waiting for the client']);
  });

  it('ends at once when its publication can never send, which concerns the operator unless the client has left', () => {
    const reasons = [Publication.NOT_CONNECTED, Publication.CLOSED, Publication.MAX_POSITION_EXCEEDED].map((result) => {
      const { session, pipe, reason } = activeSession();
      pipe.result = result;
      assert.deepEqual([session.sendSubscriptionDescriptor(1, SUBSCRIPTION), session.isDone], [false, true]);
      return reason();
    });
    assert.deepEqual(reasons, [
      undefined,
      'control response publication is closed',
      'control response publication is at max position',
    ]);
    const { pipe, after } = activeSession();
    pipe.isConnected = false;
    assert.equal(after(0), '1 DONE');
    for (const message of [SESSION_CLOSED_MESSAGE, MAKES_ROOM_MESSAGE, `${REQUEST_IMAGE_NOT_AVAILABLE_MESSAGE} : 7`]) {
      const { session, reason } = activeSession();
      session.abort(message);
      assert.equal(reason(), undefined);
    }
  });

  it('is read by pollers that are empty before and after each message', () => {
    const { session, pipe } = activeSession();
    const common = {
      isPollComplete: false,
      templateId: -1,
      correlationId: -1,
      relevantId: -1,
      version: 0,
      code: ControlResponseCode.NULL_VAL,
      errorMessage: '',
      recordingId: -1,
      recordingSignal: RecordingSignal.NULL_VAL,
    };
    for (const [poller, own, ofSignal] of [
      [
        new ControlResponsePoller(pipe as never),
        { controlSessionId: -1, subscriptionId: -1, position: -1 },
        { controlSessionId: 7, subscriptionId: 3, position: 4 },
      ],
      [
        new RecordingSignalPoller(7, pipe as never),
        { recordingSubscriptionId: -1, recordingPosition: -1 },
        { recordingSubscriptionId: 3, recordingPosition: 4 },
      ],
    ] as const) {
      const empty = { ...common, ...own, subscription: pipe };
      assertFields(poller, empty);
      session.sendError(5, 'no', 6);
      session.sendSignal(1, 2, 3, 4, RecordingSignal.STOP);
      poller.poll();
      assertFields(poller, {
        isPollComplete: true,
        templateId: 1,
        correlationId: 5,
        relevantId: 6,
        version: 0x010c00,
        code: ERROR,
        errorMessage: 'no',
      });
      poller.poll();
      assertFields(poller, {
        ...common,
        ...ofSignal,
        isPollComplete: true,
        templateId: 24,
        correlationId: 1,
        recordingId: 2,
        recordingSignal: RecordingSignal.STOP,
      });
      for (let i = 0; i < 11; i++) {
        new ControlResponseProxy().sendPing(pipe as never, 7);
      }
      assert.deepEqual([poller.poll(), poller.poll()], [10, 1]);
      assertFields(poller, empty);
    }
  });

  it('has a counter with both ids in its key, whose label always ends with the archive', () => {
    const calls = new Calls();
    const image = { sourceIdentity: 'here', sessionId: 4 } as never;
    for (const clientInfo of ['', 'x'.repeat(400)]) {
      addControlSessionCounter(calls.methods('asyncAddCounter') as never, 5n, 7, { clientInfo, image });
    }
    const key = new Uint8Array(BigInt64Array.of(5n, 7n).buffer);
    calls.were(
      ...['sourceIdentity=here sessionId=4', 'x'.repeat(349)].map((text) => [
        'asyncAddCounter',
        113,
        `control-session: ${text} - archiveId=5`,
        key,
      ]),
    );
  });
});

describe('the worker of recordings or replays', () => {
  function newWorker() {
    const [calls, manager] = [new Calls(), newCounters()];
    const counters = {
      totalBytes: manager.newCounter(''),
      totalTimeNs: manager.newCounter(''),
      maxTimeNs: manager.newCounter(''),
    };
    const worker = new FileWorker(
      'worker',
      (error) => calls.note((error as Error).message),
      counters,
      () => calls.note('end'),
    );
    const add = (work: number | Error) => {
      const session = {
        isDone: false,
        doWork: () => orThrow(work) as number,
        abort: () => {},
        close: () => orThrow(new Error(`closed ${work}`)),
      };
      worker.addSession(session);
      return session;
    };
    return { calls, worker, add, values: () => Object.values(counters).map((counter) => counter.get()) };
  }

  it('runs each session until it is done, and closes each once, whatever the others throw', () => {
    const { calls, worker, add } = newWorker();
    [1, 10, 100, new Error('broken')]
      .map(add)
      .forEach((session, i) => void Object.assign(session, { isDone: i % 3 === 0 }));
    assert.deepEqual([worker.doWork(), worker.doWork(), worker.roleName], [111, 110, 'worker']);
    calls.were(['broken'], ['end'], ['closed Error: broken'], ['end'], ['closed 1']);
    worker.onClose();
    add(new AgentTerminationError('lost'));
    worker.onClose();
    assert.deepEqual(calls.take().flat().sort(), ['closed 10', 'closed 100', 'end', 'end']);
    assert.throws(() => worker.doWork(), /lost/);
  });

  it('counts bytes, time, and the longest time', () => {
    const { worker, add, values } = newWorker();
    add(1);
    worker.doWork();
    assert.deepEqual(values(), [0, 0, 0]);
    [5, 9, 2].forEach((timeNs) => void worker.onTransferred(100, timeNs));
    worker.doWork();
    assert.deepEqual(values(), [300, 16, 9]);
  });
});
