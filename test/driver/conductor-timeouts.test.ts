import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CorrelatedMessageFlyweight, LogBufferDescriptor } from '../../src/protocol/internal.ts';
import { Event, MS, SECOND, TERM_LENGTH } from './command-client.ts';
import {
  data,
  endOfStream,
  heartbeat,
  PEER,
  SESSION_ID,
  STREAM_ID,
  setup,
  setupRequest,
  status,
  WINDOW,
} from './frames.ts';
import { INCOMING, IPC, MANUAL, OUTGOING, SPY, SteppedDriver, startingAt } from './stepped-driver.ts';

describe('the counter of a subscriber position', () => {
  /** Returns the whole seconds until a new counter gets its id. */
  function secondsUntilReuse(driver: SteppedDriver, id: unknown): number {
    for (let seconds = 0; ; seconds++) {
      const add = () => driver.answer(driver.client.addCounter(1001, '')).counterId;
      if (Array.from({ length: 20 }, add).includes(id as number)) {
        return seconds;
      }
      driver.client.keepAlive();
      driver.pass(SECOND);
    }
  }

  const ends: Record<string, (driver: SteppedDriver) => unknown> = {
    'an IPC stream': (driver) => {
      const { id } = driver.publish(IPC);
      const reader = driver.join(IPC);
      driver.answer(driver.client.removePublication(id));
      return reader.event.subscriberPositionId;
    },
    'a network stream': (driver) => driver.accept().event.subscriberPositionId,
  };
  for (const [stream, end] of Object.entries(ends)) {
    it(`is not reused while its client may be paused, after the end of ${stream}`, () => {
      const driver = new SteppedDriver({ imageLivenessTimeoutNs: SECOND });
      const id = end(driver);
      while (driver.values('sub-pos').length > 0) {
        driver.client.keepAlive();
        driver.pass(100 * MS);
      }
      assert.equal(secondsUntilReuse(driver, id), 10);
    });
  }

  it('is reused after the usual time when its client has removed the subscription', () => {
    const driver = new SteppedDriver();
    driver.publish(IPC);
    const { event } = driver.join(IPC);
    driver.unsubscribe(event.subscriptionRegistrationId as number);
    assert.equal(secondsUntilReuse(driver, event.subscriberPositionId), 1);
  });
});

describe('an IPC stream', () => {
  it('moves its limit in steps of an eighth of the window, and keeps its position when the last subscriber goes', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(`${IPC}?${startingAt(TERM_LENGTH)}`);
    const slow = driver.join(IPC);
    const fast = driver.join(IPC);
    publisher.offer(1024, 10);
    fast.readTo(TERM_LENGTH + 8192);
    const steps = [4064, 4096].map((length) => [slow.readTo(TERM_LENGTH + length), publisher.limit - TERM_LENGTH]);
    assert.deepEqual(
      [steps, publisher.isConnected, driver.values('pub-pos')],
      [
        [
          [0, WINDOW],
          [1, WINDOW + 4096],
        ],
        true,
        [TERM_LENGTH + 10240],
      ],
    );
    assert.deepEqual(
      [0, 8, 4092, 4096].map((offset) => publisher.wordAt(TERM_LENGTH + offset)),
      [0, 0, 0, 1024],
    );
    const late = driver.join(IPC);
    assert.deepEqual(late.position, TERM_LENGTH + 4096);
    const connected = [fast, late, slow].map(({ subscription }) => {
      driver.unsubscribe(subscription);
      return publisher.isConnected;
    });
    assert.deepEqual(
      [connected, publisher.limit, publisher.wordAt(TERM_LENGTH + 8188)],
      [[true, true, false], TERM_LENGTH + 8192, 0],
    );
    assert.deepEqual([driver.join(IPC).position, publisher.limit], [TERM_LENGTH + 8192, TERM_LENGTH + 8192 + WINDOW]);
  });

  it('accepts subscribers after its end until it was read, and then frees its counters and its session id', () => {
    const driver = new SteppedDriver();
    const channel = `${IPC}?session-id=3`;
    const publisher = driver.publish(channel);
    const first = driver.join(IPC);
    publisher.offer(64);
    publisher.close();
    const second = driver.join(IPC);
    first.readTo(64);
    driver.pass(1);
    assert.deepEqual([driver.lost(), publisher.limit, publisher.endPosition], [[], 64, 64]);
    second.readTo(64);
    driver.subscribe(IPC);
    driver.pass(1);
    assert.deepEqual([driver.gained(), driver.lost()], [[], [first.subscription, second.subscription]]);
    driver.pass(1);
    driver.unsubscribe(first.subscription);
    assert.deepEqual(driver.held(), []);
    driver.publish(channel);
  });

  it('ends at the end of the term when its publisher has died after it claimed more than was left', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(`${IPC}?${startingAt(TERM_LENGTH - 64)}`);
    const image = driver.join(IPC);
    LogBufferDescriptor.getAndAddRawTail(publisher.log.metaData, 0, 128);
    publisher.close();
    driver.pass(1);
    assert.deepEqual([publisher.endPosition, image.wordAt(TERM_LENGTH - 64)], [TERM_LENGTH, 64]);
  });

  it('is cleaned across the end of a term, and opens its window again for the next subscriber', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(`${IPC}?${startingAt(TERM_LENGTH - 4096)}`);
    const image = driver.join(IPC);
    publisher.offer(1024, 9);
    image.readTo(TERM_LENGTH + 4096);
    driver.unsubscribe(image.subscription);
    assert.deepEqual(
      [-4, 0, 4092, 4096].map((offset) => publisher.wordAt(TERM_LENGTH + offset)),
      [0, 0, 0, 1024],
    );
    driver.join(IPC);
    assert.deepEqual(publisher.limit, TERM_LENGTH + 4096 + WINDOW);
  });

  it('that is revoked ends for its other publishers too', () => {
    const driver = new SteppedDriver();
    const [first, second] = [driver.publish(IPC), driver.publish(IPC)];
    driver.join(IPC);
    first.offer(64);
    first.close({ revoke: true });
    driver.pass(1, 1);
    driver.subscribe(IPC);
    assert.deepEqual(
      [second.isConnected, second.limit, second.endPosition, second.exists, driver.gained()],
      [false, 64, 64, true, []],
    );
    driver.assertCounts({ PUBLICATIONS_REVOKED: 1 });
  });

  it('that is rejected tells its publisher, and has no subscribers for 10 s', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(IPC);
    const image = driver.join(IPC);
    driver.answer(image.reject('no'));
    assert.deepEqual(
      driver.told(Event.ON_PUBLICATION_ERROR).map((event) => ({ ...event, sourceAddress: `${event.sourceAddress}` })),
      [
        {
          type: Event.ON_PUBLICATION_ERROR,
          registrationId: publisher.id,
          destinationRegistrationId: -1,
          sessionId: SESSION_ID,
          streamId: STREAM_ID,
          receiverId: -1n,
          groupTag: -1n,
          sourceAddress: '127.0.0.1:0',
          errorCode: 13,
          errorMessage: 'no',
        },
      ],
    );
    assert.deepEqual([publisher.isConnected, publisher.limit, driver.values('sub-pos')], [false, 0, []]);
    const late = driver.subscribe(IPC);
    assert.deepEqual(driver.around(10 * SECOND, driver.gained), [[], [image.subscription, late]]);
  });

  it('is not connected while its only subscriber rests', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(IPC);
    const fast = driver.join(IPC);
    const slow = driver.join(`${IPC}?tether=false`);
    publisher.offer(1024, 32);
    fast.readTo(WINDOW);
    driver.unsubscribe(fast.subscription);
    driver.pass(5 * SECOND, 5 * SECOND);
    assert(!publisher.isConnected);
    driver.unsubscribe(slow.subscription);
    driver.pass(10 * SECOND);
    assert.deepEqual([driver.gained(), driver.values('sub-pos')], [[], []]);
  });
});

describe('an untethered subscriber', () => {
  for (const channel of [`${IPC}?alias=a`, SPY, INCOMING]) {
    it(`of ${channel} that lags by three quarters of the window is dropped, rests, and rejoins`, () => {
      const driver = new SteppedDriver(
        {
          untetheredWindowLimitTimeoutNs: SECOND,
          untetheredLingerTimeoutNs: 2 * SECOND,
          untetheredRestingTimeoutNs: 3 * SECOND,
        },
        { events: 'UNTETHERED_SUBSCRIPTION_STATE_CHANGE' },
      );
      const publisher = channel === INCOMING ? undefined : channel === SPY ? driver.connect() : driver.publish(IPC);
      const fast = publisher === undefined ? driver.accept() : driver.join(channel);
      const [slow, fastEnough] = [driver.join(`${channel}|tether=false`), driver.join(`${channel}|tether=false`)];
      const end = (WINDOW * 3) / 4;
      driver.pass(SECOND);
      if (publisher === undefined) {
        driver.receive(data(0, end));
      } else {
        publisher.offer(1024, end / 1024);
      }
      fast.readTo(end);
      fastEnough.readTo(32);
      assert.deepEqual(driver.around(SECOND - 1, driver.lost), [[], [slow.subscription]]);
      fastEnough.readTo(end);
      const change = (from: string, to: string) => [
        `UNTETHERED_SUBSCRIPTION_STATE_CHANGE oldState=${from} newState=${to} subscriptionId=${slow.subscription} streamId=10 sessionId=1001`,
      ];
      assert.deepEqual(
        driver.around(2 * SECOND - 1, () => driver.logged()),
        [change('ACTIVE', 'LINGER'), change('LINGER', 'RESTING')],
      );
      assert.deepEqual(
        driver.around(3 * SECOND - 1, () => driver.told(Event.ON_AVAILABLE_IMAGE)),
        [[], [slow.event]],
      );
      assert.deepEqual([slow.position, driver.logged()], [end, change('RESTING', 'ACTIVE')]);
    });
  }
});

describe('a message that is never finished', () => {
  for (const channel of [IPC, OUTGOING]) {
    it(`on ${channel} is skipped after 15 s, but in an exclusive publication only when that is closed`, () => {
      const driver = new SteppedDriver();
      const publishers = [driver.publish(channel), driver.publishExclusively(channel)];
      driver.subscribe(IPC);
      for (const publisher of publishers) {
        publisher.offer(64, 1, { frameLength: -64 });
      }
      const lengths = () => publishers.map((publisher) => publisher.wordAt(0));
      assert.deepEqual(driver.around(15 * SECOND, lengths), [
        [-64, -64],
        [64, -64],
      ]);
      publishers[1]!.close();
      driver.pass(1);
      assert.deepEqual([lengths(), driver.count('UNBLOCKED_PUBLICATIONS')], [[64, 64], 2]);
    });
  }

  it('gets its whole timeout after the stream was idle', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(`${IPC}?${startingAt(TERM_LENGTH)}`);
    publisher.offer(64);
    driver.join(IPC).readTo(TERM_LENGTH + 64);
    driver.pass(1, 60 * SECOND);
    publisher.offer(64, 1, { frameLength: -64 });
    assert.deepEqual(
      driver.around(15 * SECOND, () => publisher.wordAt(TERM_LENGTH + 64)),
      [-64, 64],
    );
  });

  it('in the buffer of commands is skipped after 10 s', () => {
    const driver = new SteppedDriver();
    for (const count of [0, 1]) {
      driver.client.toDriver.tryClaim(Event.CLIENT_KEEPALIVE, 16);
      const id = driver.client.addSubscription(IPC);
      assert.deepEqual(
        driver.around(10 * SECOND, () => driver.count('UNBLOCKED_COMMANDS')),
        [count, count + 1],
      );
      driver.answer(id);
      driver.pass(1, 60 * SECOND);
    }
  });
});

describe('a silent client', () => {
  function start() {
    const driver = new SteppedDriver();
    const silent = driver.newClient();
    driver.answer(silent.addCounter(1001, 'mine'));
    const timeoutsAfter = (ms: number) => {
      driver.pass(ms * MS);
      return driver.count('CLIENT_TIMEOUTS');
    };
    return { driver, silent, timeoutsAfter };
  }

  it('times out after 10 s, and all clients are told which counters have gone', () => {
    const { driver, silent, timeoutsAfter } = start();
    const counters = driver.told(Event.ON_COUNTER_READY);
    assert.deepEqual([10_000, 2].map(timeoutsAfter), [0, 1]);
    assert.deepEqual(driver.client.poll(), [
      { type: Event.ON_CLIENT_TIMEOUT, clientId: silent.clientId },
      ...counters.map((event) => ({ ...event, type: Event.ON_UNAVAILABLE_COUNTER })),
    ]);
    assert.deepEqual([counters.length, driver.values('client-heartbeat', 'mine')], [2, []]);
  });

  for (const [stepMs, leftMs] of [
    [500, 4500],
    [501, 10_000],
    [-60_000, 10_000],
  ] as const) {
    it(`has ${leftMs} ms left when the clock is moved by ${stepMs} ms after 5 s`, () => {
      const { driver, timeoutsAfter } = start();
      driver.pass(4000 * MS);
      driver.host.setClockOffset(stepMs);
      assert.deepEqual([1000, leftMs, 2].map(timeoutsAfter), [0, 0, 1]);
    });
  }

  it('that has closed is not kept alive by a late keepalive', () => {
    const { driver, silent, timeoutsAfter } = start();
    silent.closeClient();
    silent.command(Event.CLIENT_KEEPALIVE, CorrelatedMessageFlyweight.encode, {});
    driver.settle();
    assert.deepEqual([timeoutsAfter(2), driver.held()], [0, []]);
  });
});

describe('the name of a peer', () => {
  const NAMED = 'aeron:udp?endpoint=b:4000';
  const CONTROLLED = `${INCOMING}|control=b:4000`;
  const MOVED = '10.0.0.3:4000';
  const USES = [
    ['publication', (driver: SteppedDriver) => driver.publish(NAMED), status(0), status(0, { peer: '10.0.0.2:9' })],
    [
      'destination of a publication',
      (driver: SteppedDriver) => driver.destination(Event.ADD_DESTINATION, driver.publish(MANUAL).id, NAMED),
      status(0),
      status(0, { receiverId: 9n }),
    ],
    [
      'subscription',
      (driver: SteppedDriver) => driver.subscribe(CONTROLLED),
      endOfStream(0),
      heartbeat(0, { streamId: 9 }),
    ],
    [
      'destination of a subscription',
      (driver: SteppedDriver) => driver.destination(Event.ADD_RCV_DESTINATION, driver.subscribe(MANUAL), CONTROLLED),
      setup(0),
      setup(0, { streamId: 9 }),
    ],
  ] as const;

  function start(reResolutionCheckIntervalNs: number) {
    const driver = new SteppedDriver({ reResolutionCheckIntervalNs }, { events: 'NAME_RESOLUTION_RESOLVE' });
    driver.world.setName('b', ['10.0.0.2']);
    return { driver, lookUps: () => driver.network.lookUps.splice(0).length };
  }

  for (const [what, use, answer, noise] of USES) {
    it(`of a ${what} is looked up after each 5 s of silence, and followed when it has moved`, () => {
      const { driver, lookUps } = start(1);
      const lookUpsAfter = (ns: number) => {
        driver.pass(ns);
        return lookUps();
      };
      use(driver);
      driver.receive(answer);
      driver.pass(SECOND);
      driver.receive(noise);
      lookUps();
      assert.deepEqual([4 * SECOND, 2, 5 * SECOND].map(lookUpsAfter), [0, 1, 0]);
      driver.assertCounts({ RESOLUTION_CHANGES: 0 });
      driver.world.setName('b', ['10.0.0.3', '10.0.0.2']);
      assert.deepEqual([2, MS].map(lookUpsAfter), [1, 0]);
      driver.sent();
      driver.pass(6 * SECOND, MS);
      assert.deepEqual(new Set(driver.sent().map(({ peer }) => peer)), new Set([MOVED]));
      driver.assertCounts({ RESOLUTION_CHANGES: 1, ERRORS: 0 });
    });
  }

  for (const [intervalNs, expected] of [
    [20 * SECOND, [0, 4]],
    [0, [0, 0]],
  ] as const) {
    it(`is checked as a reResolutionCheckIntervalNs of ${intervalNs} says`, () => {
      const { driver, lookUps } = start(intervalNs);
      for (const [, use] of USES.slice(0, 3)) {
        use(driver);
      }
      driver.destination(Event.ADD_RCV_DESTINATION, driver.subscribe(MANUAL), 'aeron:udp?control=b:4000');
      lookUps();
      assert.deepEqual(driver.around(20 * SECOND - driver.world.now, lookUps), expected);
      assert.deepEqual(driver.around(20 * SECOND, lookUps), expected);
    });
  }

  it('keeps the address of a receiver that answers, as long as it still resolves to it', () => {
    const { driver, lookUps } = start(1);
    driver.connect(NAMED, setupRequest());
    driver.world.setName('b', ['10.0.0.3', '10.0.0.2']);
    lookUps();
    const counts = [50 * SECOND, 10 * SECOND - MS].map((ns) => {
      driver.socket.inbox.push(status(0));
      driver.pass(ns, MS);
      return lookUps();
    });
    driver.publish(NAMED, 11);
    assert.deepEqual([counts, driver.socket.peer], [[1, 1], PEER]);
  });

  it('of a destination is followed although another machine answers at its old address', () => {
    const { driver } = start(1);
    driver.destination(Event.ADD_DESTINATION, driver.publish(MANUAL).id, NAMED);
    driver.world.setName('b', ['10.0.0.3']);
    for (let second = 0; second < 8; second++) {
      driver.sent();
      driver.receive(status(0));
      driver.pass(SECOND, MS);
    }
    assert.deepEqual(new Set(driver.sent().map(({ peer }) => peer)), new Set([MOVED]));
  });

  it('that has moved is no longer heard from its old address', () => {
    const { driver } = start(1);
    const publisher = driver.connect(NAMED);
    driver.world.setName('b', ['10.0.0.3']);
    driver.pass(6 * SECOND, MS);
    driver.receive(status(0));
    assert.deepEqual([publisher.isConnected, driver.socket.peer], [false, MOVED]);
  });

  it('resolves to IPv4 if it can, and each lookup is logged and timed', () => {
    const { driver } = start(SECOND);
    driver.world.setName('b', ['fd00::2', '10.0.0.2']);
    driver.publish(NAMED);
    driver.destination(Event.ADD_DESTINATION, driver.publish(MANUAL).id, NAMED);
    const line = (ns: number, isAgain: boolean, address: string) =>
      `NAME_RESOLUTION_RESOLVE resolverName="system" durationNs=${ns} name="b" isReResolution=${isAgain} address=${address}`;
    assert.deepEqual(driver.logged(), Array(2).fill(line(MS, false, '10.0.0.2')));
    driver.world.setName('b', [], 6 * SECOND);
    driver.pass(6 * SECOND, 6 * SECOND);
    assert.deepEqual(driver.logged(), Array(2).fill(line(6 * SECOND, true, '"null"')));
    driver.assertCounts({ NAME_RESOLVER_MAX_TIME: 6 * SECOND, NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED: 2, ERRORS: 2 });
  });
});
