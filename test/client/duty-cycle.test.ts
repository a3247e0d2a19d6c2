import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { describe, it } from 'node:test';
import { type AeronError, AtomicBuffer } from '../../src/agrona/mod.ts';
import {
  Aeron,
  type AeronOptions,
  EventLoopIdle,
  messages,
  RegistrationError,
  send,
  Wait,
} from '../../src/client/internal.ts';
import { LogRegistry } from '../../src/client/log-registry.ts';
import { PendingCommands } from '../../src/client/pending-commands.ts';
import { ErrorCode, ControlProtocolEvents as Events, SubscriptionReadyFlyweight } from '../../src/protocol/internal.ts';
import { FakeDriver } from './fake-driver.ts';
import { ManualPlatform, MS, manualBell, outcomeOf, partOf, SECOND } from './manual-platform.ts';
import { payload, Stream } from './stream.ts';

const IPC = 'aeron:ipc';

/** A client and a driver whose duty cycles the test runs. */
function connected(options: AeronOptions = {}, time = new ManualPlatform()) {
  const driver = new FakeDriver(time.platform, '/driver');
  const errors: AeronError[] = [];
  const aeron = Aeron.connectBlocking({
    platform: time.platform,
    aeronDirectoryName: '/driver',
    useConductorAgentInvoker: true,
    errorHandler: (error) => errors.push(error as AeronError),
    ...options,
  });
  const cycle = (afterNs = 0) => {
    time.nowNs += afterNs;
    driver.doWork();
    return aeron.conductorAgentInvoker!.invoke();
  };
  const answered = (id = 0) => {
    for (let events = 0; events < 5; events++) {
      cycle();
    }
    return id;
  };
  const publish = () => aeron.getExclusivePublication(answered(aeron.asyncAddExclusivePublication(IPC, 7)))!;
  const subscribe = (channel = IPC) => aeron.getSubscription(answered(aeron.asyncAddSubscription(channel, 7)))!;
  return { time, driver, aeron, errors, cycle, answered, publish, subscribe };
}

describe('The commands of a client', () => {
  it('reach the driver with all their fields, and are refused after the client has closed', () => {
    const { aeron, driver } = connected();
    const { clientId } = aeron;
    const counter = { typeId: 1001, label: 'x'.repeat(380), key: new Uint8Array(112).fill(3) };
    const commands = [
      [() => aeron.asyncAddPublication(IPC, 1), 'getPublication', { channel: IPC, streamId: 1 }],
      [() => aeron.asyncAddExclusivePublication(IPC, 2), 'getExclusivePublication', { channel: IPC, streamId: 2 }],
      [
        () => aeron.asyncAddSubscription(IPC, 3),
        'getSubscription',
        { channel: IPC, streamId: 3, registrationCorrelationId: -1 },
      ],
      [() => aeron.asyncAddCounter(1001, counter.label, counter.key), 'getCounter', counter],
      [
        () => aeron.asyncAddStaticCounter(1001, counter.label, 9n),
        'getCounter',
        { ...counter, key: Uint8Array.of(), registrationId: 9n },
      ],
      [() => aeron.asyncNextSessionId(4), 'getNextSessionId', { streamId: 4 }],
    ] as const;
    for (const [ask, get, fields] of commands) {
      const correlationId = ask();
      assert.deepEqual([aeron[get](correlationId), aeron.hasActiveCommands], [undefined, true]);
      driver.doWork();
      assert.deepEqual(driver.commands.at(-1)!.message, { clientId, correlationId, ...fields });
      assert(aeron[get](correlationId), 'the answer is found without a duty cycle');
    }
    assert.throws(() => aeron.asyncAddStaticCounter(2 ** 31, '', 1n), /typeId/);
    const id = aeron.asyncNextSessionId(1);
    driver.doWork();
    assert.equal(aeron.isCommandActive(id), false);
    aeron.asyncNextSessionId(1);
    aeron[Symbol.dispose]();
    driver.doWork();
    assert.deepEqual(
      [driver.commands.at(-1), aeron.hasActiveCommands],
      [{ type: Events.CLIENT_CLOSE, message: { clientId, correlationId: -1 } }, false],
    );
    for (const [ask, get] of commands) {
      assert.throws(ask, { code: 'CLIENT_CLOSED' });
      assert.throws(() => aeron[get](1), { code: 'CLIENT_CLOSED' });
    }
  });

  it('give resources that describe their stream, and are forgotten when they are closed', () => {
    const time = new ManualPlatform();
    time.doorbell = manualBell().bell;
    const { aeron, driver, answered, subscribe } = connected({}, time);
    const subscription = subscribe();
    assert.deepEqual(...partOf(subscription, { isClosed: false, doorbell: time.doorbell }));
    const id = answered(aeron.asyncAddPublication(IPC, 7));
    const [publication, image] = [aeron.getPublication(id)!, subscription.images[0]!];
    assert.deepEqual(
      ...partOf(publication, {
        channel: IPC,
        streamId: 7,
        sessionId: 100,
        registrationId: id,
        originalRegistrationId: id,
        channelStatusId: -1,
        positionLimit: 32768,
        isClosed: false,
        isRevokedOnClose: false,
      }),
    );
    assert.deepEqual(
      ...partOf(image, {
        subscription,
        sessionId: 100,
        correlationId: id,
        sourceIdentity: IPC,
        mtuLength: 1408,
        isClosed: false,
      }),
    );
    assert.deepEqual(
      [publication.positionLimitId, image.subscriberPositionId].map((counter) =>
        driver.counters.getCounterLabel(counter),
      ),
      ['pub-lmt', 'sub-pos'],
    );
    assert.equal(subscription.doorbell, undefined, 'a local publisher does not ring');
    image.asyncReject('why');
    answered();
    assert.deepEqual(
      ...partOf(driver.commands.at(-1)!.message, { imageCorrelationId: id, position: 0, reason: 'why' }),
    );
    publication.close();
    subscription[Symbol.dispose]();
    assert.deepEqual(
      [aeron.getPublication(id), aeron.getSubscription(subscription.registrationId), subscription.images],
      [undefined, undefined, []],
    );
    for (const call of [
      () => publication.asyncRemoveDestination(IPC),
      () => publication.asyncRemoveDestinationById(1),
      () => subscription.asyncRemoveDestination(IPC),
    ]) {
      assert.throws(call, { code: 'CLOSED' });
    }
  });

  it('leave nothing when they are withdrawn, and do not revoke a stream', () => {
    const { aeron, driver, answered } = connected();
    const id = aeron.asyncAddSubscription(IPC, 1);
    aeron.asyncRemoveSubscription(id);
    aeron.asyncRemovePublication(aeron.asyncAddPublication(IPC, 2));
    assert.deepEqual(
      [aeron.getSubscription(answered(id)), driver.commands.at(-1)!.message['revoke']],
      [undefined, false],
    );
  });

  it('tell a subscription the counter of its channel, whose failure concerns no other channel', () => {
    const { driver, errors, answered, subscribe } = connected();
    const manual = 'aeron:udp?endpoint=a:0|control-mode=manual';
    assert.equal(subscribe(manual).tryResolveChannelEndpointPort(), manual);
    const status = driver.counters.newCounter('status');
    status.set(2);
    driver.intercept = ({ message: { correlationId } }) => {
      const buffer = AtomicBuffer.allocate(16);
      SubscriptionReadyFlyweight.encode(buffer, 0, { correlationId, channelStatusCounterId: status.id });
      driver.transmit(Events.ON_SUBSCRIPTION_READY, buffer.u8);
      return true;
    };
    assert.equal(subscribe().channelStatus, 2);
    driver.error(status.id, ErrorCode.CHANNEL_ENDPOINT_ERROR, 'down');
    answered();
    assert.deepEqual(
      errors.map((error) => Reflect.get(error, 'statusIndicatorId')),
      [status.id],
    );
  });

  it('fail with the code of the system only when the driver has no better one', () => {
    assert.deepEqual(
      [ErrorCode.GENERIC_ERROR, ErrorCode.INVALID_CHANNEL].map(
        (code) => new RegistrationError(1, code, 'bind (EADDRINUSE)').code,
      ),
      ['EADDRINUSE', 'INVALID_CHANNEL'],
    );
  });

  it('keep the latest 1024 errors that nobody has asked for', () => {
    const pending = new PendingCommands();
    for (let id = 0; id <= 1024; id++) {
      pending.fail(id, id);
    }
    assert.deepEqual(
      [0, 1, 1, 1024].map((id) => pending.takeFailure(id)),
      [undefined, 1, undefined, 1024],
    );
  });

  it('are awaited for driverTimeoutMs, and only meanwhile does a client with an invoker use the event loop', async () => {
    const { aeron, driver, time } = connected({ driverTimeoutMs: 100, idleSleepDurationNs: 0 });
    driver.intercept = () => true;
    time.run();
    assert.deepEqual(time.scheduled, []);
    const outcome = outcomeOf(aeron.addPublication(IPC, 1));
    await time.turn(100 * MS);
    assert(aeron.hasActiveCommands);
    await time.turn(1);
    assert.deepEqual([outcome.error?.code, time.scheduled], ['DRIVER_TIMEOUT', []]);
  });
});

describe('The duty cycle of a client', () => {
  it('has the documented defaults, and takes the properties of upstream', () => {
    const variables = {
      AERON_DRIVER_TIMEOUT: '7',
      AERON_CLIENT_IDLE_SLEEP_DURATION: '2',
      AERON_CLIENT_RESOURCE_LINGER_DURATION: '3',
      AERON_CLIENT_CLOSE_LINGER_DURATION: '4',
      AERON_PRE_TOUCH_MAPPED_MEMORY: 'true',
      AERON_CLIENT_NAME: 'shop',
    };
    const valuesOf = ({ aeron: { context } }: { aeron: Aeron }) => [
      context.driverTimeoutMs,
      context.idleSleepDurationNs,
      context.resourceLingerDurationNs,
      context.closeLingerDurationNs,
      context.preTouchMappedMemory,
      context.clientName,
    ];
    assert.deepEqual(valuesOf(connected()), [10_000, 16 * MS, 3 * SECOND, 0, false, '']);
    assert.deepEqual(valuesOf(connected({}, new ManualPlatform(variables))), [7, 2, 3, 4, true, 'shop']);
    assert.equal(connected({ timeouts: 'local-network' }).aeron.context.idleSleepDurationNs, MS);
  });

  it('keeps the process alive only while a command is awaited', () => {
    const { aeron, driver, time } = connected({ useConductorAgentInvoker: false });
    assert.deepEqual([time.runUntilAsleep(), time.scheduled, aeron.conductorAgentInvoker], [2, ['16 ms'], undefined]);
    outcomeOf(aeron.nextSessionId(1));
    assert.deepEqual([time.runUntilAsleep(), time.scheduled], [101, ['1 ms, alive']]);
    driver.doWork();
    time.run(MS);
    assert.deepEqual([time.runUntilAsleep(), time.scheduled], [1, ['16 ms']]);
    aeron.addAvailableCounterHandler(() => outcomeOf(aeron.nextSessionId(1)));
    driver.counterReady(99, 1);
    time.run(16 * MS);
    assert.deepEqual(time.scheduled, ['soon']);
    aeron.close();
    assert.deepEqual(time.scheduled, []);
  });

  it('runs a driver of the same thread while it waits for it', async () => {
    const time = new ManualPlatform();
    let driver: FakeDriver | undefined;
    const invoke = () => (driver ??= new FakeDriver(time.platform, '/driver')).doWork();
    const aeron = Aeron.connectBlocking({
      platform: time.platform,
      aeronDirectoryName: '/driver',
      useConductorAgentInvoker: true,
      driverAgentInvoker: { invoke } as never,
    });
    const outcome = outcomeOf(aeron.nextSessionId(1));
    await time.turn();
    assert.deepEqual(outcome, { value: 100 });
  });

  it('looks for a driver every 16 ms, and leaves no file of it mapped', () => {
    const time = new ManualPlatform();
    const options = { platform: time.platform, aeronDirectoryName: '/driver', driverTimeoutMs: 32 };
    outcomeOf(Aeron.connect(options));
    assert.deepEqual(time.scheduled, ['16 ms, alive']);
    new FakeDriver(time.platform, '/driver').cnc.close();
    time.nowNs += 32 * MS;
    Aeron.connectBlocking(options).close();
    assert.throws(() => Aeron.connectBlocking({ ...options, keepAliveIntervalNs: 10 * SECOND }), {
      code: 'CONFIGURATION',
    });
    time.nowNs += MS;
    assert.throws(() => Aeron.connectBlocking(options), /heartbeat is 81 ms old/);
    assert.deepEqual(time.openFiles, []);
  });

  it('sends a heartbeat when more than half a second has passed, and checks that every 16 ms', () => {
    const { aeron, driver, time, cycle, subscribe } = connected();
    subscribe();
    for (const _ of ['first', 'second']) {
      assert.deepEqual(
        [cycle(500 * MS), cycle(16 * MS), cycle(1), driver.heartbeatOf(aeron.clientId)!.get()],
        [0, 0, 1, time.nowMs],
      );
    }
  });

  for (const [code, lastMs] of [
    ['DRIVER_TIMEOUT', 1],
    ['CONDUCTOR_SERVICE_TIMEOUT', 10_001],
  ] as const) {
    it(`survives exactly ten seconds, and closes its resources at once with ${code}`, async () => {
      const { aeron, driver, time, errors, cycle, publish } = connected({
        idleSleepDurationNs: 0,
        keepAliveIntervalNs: 1,
      });
      const publication = publish();
      cycle(SECOND);
      driver.isBeating = false;
      driver.intercept = () => true;
      cycle(10 * SECOND);
      const outcome = outcomeOf(aeron.nextSessionId(1));
      assert.deepEqual(
        [cycle(lastMs * MS), publication.isClosed, aeron.hasActiveCommands, errors.map((error) => error.code)],
        [1, true, false, [code]],
      );
      assert.throws(() => aeron.isCommandActive(1), { code: 'CLIENT_CLOSED', cause: errors[0] });
      await time.turn();
      assert.deepEqual([outcome.error, aeron.isClosed], [errors[0], true]);
    });
  }

  it('does not run within its own handlers', () => {
    const { aeron, driver, cycle } = connected();
    const seen: unknown[] = [];
    aeron.addAvailableCounterHandler((counters, _, id) => seen.push([id, counters === aeron.countersReader, cycle()]));
    driver.counterReady(98, 1);
    driver.counterReady(99, 2);
    assert.deepEqual(
      [cycle(), seen],
      [
        2,
        [
          [1, true, 0],
          [2, true, 0],
        ],
      ],
    );
  });

  it('reads a burst of events in batches', () => {
    const { driver, cycle } = connected();
    for (let id = 0; id < 300; id++) {
      driver.counterReady(1000 + id, id);
    }
    assert.deepEqual([cycle(), cycle(), cycle()], [256, 44, 0]);
  });

  it('hands over a subscription before it calls the handler of its first image', () => {
    const { aeron, driver, cycle, publish } = connected();
    publish();
    let imageCount = 0;
    const id = aeron.asyncAddSubscription(IPC, 7, () => imageCount++);
    driver.doWork();
    assert.deepEqual([aeron.getSubscription(id)?.registrationId, imageCount], [id, 0]);
    cycle();
    assert.equal(imageCount, 1);
  });

  it('reports its open counters as unavailable when it closes, and no errors after that', async () => {
    const gone: number[] = [];
    const { aeron, time, errors, answered } = connected({
      unavailableCounterHandler: (_, __, id) => gone.push(id),
      closeHandler: () => Promise.reject(new Error('late')),
    });
    const [closed, open] = ['a', 'b'].map((label) => aeron.getCounter(answered(aeron.asyncAddCounter(1001, label)))!);
    closed![Symbol.dispose]();
    aeron.close();
    await time.turn();
    assert.deepEqual([gone, errors], [[open!.id], []]);
  });

  it('unmaps a shared log a second after its last user has closed', () => {
    const { cycle, answered, publish, subscribe } = connected({
      idleSleepDurationNs: 0,
      keepAliveIntervalNs: 9 * SECOND,
    });
    const publication = publish();
    subscribe().close();
    answered();
    assert.equal(cycle(2 * SECOND), 0);
    const other = publish();
    publication.close();
    answered();
    cycle(MS);
    other.close();
    answered();
    assert.deepEqual(
      [cycle(999 * MS), publication.logBuffers.isClosed, cycle(1), publication.logBuffers.isClosed, cycle(1)],
      [0, false, 1, true, 0],
    );
  });

  it('touches the pages of new logs on request, until that has failed', () => {
    for (const preTouch of [true, false]) {
      const time = new ManualPlatform();
      const { log } = new Stream({ platform: time.platform });
      const touched: number[][] = [];
      const populate = (...range: number[]) => assert(touched.push(range) < 2, 'no memory');
      const files = Object.create(time.platform.files, {
        map: { value: (path: string) => Object.assign(time.platform.files.map(path), { populate }) },
      });
      const registry = new LogRegistry({ ...time.platform, files }, preTouch);
      const logs = [1, 2, 3].map((id) => registry.acquire(id, log.path));
      assert.deepEqual(
        [touched, time.warnings.length],
        preTouch ? [new Array(2).fill([0, log.memory.length]), 1] : [[], 0],
      );
      registry.release(1, SECOND);
      assert.notEqual(registry.acquire(1, log.path), logs[0], 'a mapping that is about to end is not used again');
      registry.close();
      assert.deepEqual(time.openFiles, [log.path]);
    }
  });
});

describe('A subscription with several images', () => {
  for (const poll of ['poll', 'controlledPoll'] as const) {
    it(`shares the limit of ${poll} among them, and begins with each in turn`, () => {
      const { publish, subscribe } = connected();
      const subscription = subscribe();
      const publications = [publish(), publish(), publish()];
      for (const expected of ['00112', '11220', '22001', '00112', '11220']) {
        let order = '';
        for (const publication of [...publications, ...publications]) {
          publication.offer(payload(1));
        }
        const count = subscription[poll]((_buffer, _offset, _length, header) => {
          order += header.sessionId - 100;
          return 'CONTINUE';
        }, 5);
        assert.deepEqual(
          [count, order, subscription[poll === 'poll' ? 'blockPoll' : 'rawPoll'](() => {}, 1024)],
          [5, expected, 64],
        );
      }
    });
  }
});

describe('Waiting on the event loop', () => {
  it('lets the event loop run after 64 messages that were sent or received at once', async () => {
    const { time, publish, subscribe } = connected();
    const [subscription, publication] = [subscribe(), publish()];
    const received = messages(subscription);
    for (const [step, expected] of [
      [() => send(publication, 'a'), 63],
      [() => received.next(), 64],
    ] as const) {
      let count = 0;
      time.run();
      const loop = async () => {
        for (; count < 100; count++) {
          await step();
        }
      };
      void loop();
      await time.turn();
      assert.equal(count, expected);
      await time.turn();
      assert.equal(count, 100);
    }
  });

  it('sends at once again when no earlier message waits, also at the end of a term', async () => {
    const time = new ManualPlatform();
    const { bell, ring } = manualBell();
    time.doorbell = bell;
    const { driver, publish, subscribe } = connected({}, time);
    const publication = publish();
    const first = outcomeOf(send(publication, 'first'));
    for (let turn = 0; turn < 53; turn++) {
      await time.turn();
    }
    const subscription = subscribe();
    const second = outcomeOf(send(publication, 'second'));
    await time.turn();
    ring();
    await time.turn();
    assert.deepEqual([first, second], [{ value: 64 }, { value: 128 }]);
    const signal = AbortSignal.abort();
    await assert.rejects(send(publication, 'third', { signal }));
    await assert.rejects(messages(subscription, { signal }).next());
    for (let count = 0; count < 8; count++) {
      subscription.poll(() => {}, 100);
      driver.doWork();
      void send(publication, new Uint8Array(8000));
    }
    assert.equal(publication.position, 65536 + 8192);
  });

  it('leaves no listener on a signal, and no call after an abort', async () => {
    const time = new ManualPlatform();
    const controller = new AbortController();
    const wait = new Wait(time.platform, controller.signal);
    const done = [wait.until(Promise.resolve(1)), wait.next()].map(outcomeOf<unknown>);
    await time.turn();
    assert.deepEqual([done, getEventListeners(controller.signal, 'abort')], [[{ value: 1 }, { value: undefined }], []]);
    const begin = () => [wait.until(new Promise(() => {})), wait.next()].map(outcomeOf);
    const before = begin();
    controller.abort('stop');
    assert.deepEqual(getEventListeners(controller.signal, 'abort'), []);
    const after = begin();
    assert.deepEqual(time.scheduled, []);
    await time.turn();
    assert.deepEqual([...before, ...after], new Array(4).fill({ error: 'stop' }));
  });

  it('ignores the doorbell after eight rings in vain, unless there was a quiet time between them', () => {
    const time = new ManualPlatform();
    const { bell, ring, listeners } = manualBell();
    const idle = new EventLoopIdle(time.platform.scheduler);
    const look = () => {
      call = idle.next(look, bell);
    };
    let call = idle.next(look, undefined);
    const after = (ms: number, rings: number) => {
      time.run(ms * MS);
      for (let count = 0; count < rings; count++) {
        time.runUntilAsleep();
        ring();
      }
      time.runUntilAsleep();
      return `${time.scheduled} ${idle.isSleepingLonger}`;
    };
    assert.deepEqual(
      [after(0, 7), after(16, 7), after(0, 1), after(1, 1), after(2, 0)],
      ['16 ms, alive false', '16 ms, alive false', '1 ms, alive false', '2 ms, alive true', '16 ms, alive false'],
    );
    call.cancel();
    look();
    assert.deepEqual([listeners.size, after(0, 1)], [1, '4 ms, alive true']);
    idle.listenAgain();
    assert.equal(idle.isSleepingLonger, false);
  });
});
