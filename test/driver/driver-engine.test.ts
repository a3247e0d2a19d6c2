import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { renderLocalNetwork, renderOptionTable, resolveOptions } from '../../src/agrona/internal.ts';
import {
  DRIVER_OPTIONS,
  type DriverEngine,
  driverFilesLength,
  type GivenDriverOptions,
  validateOptions,
  validateSocketBufferLengths,
} from '../../src/driver/internal.ts';
import { StandInNotes } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { Event, MS, SECOND, TERM_LENGTH } from './command-client.ts';
import { data, decodeFrame, heartbeat, lastStatus, nak, roundTrip, setup, status } from './frames.ts';
import { INCOMING, IPC, MANUAL, MULTICAST, OUTGOING, SteppedDriver } from './stepped-driver.ts';

const MIB = 1024 * 1024;
const resolve = (given: GivenDriverOptions = {}) => resolveOptions(DRIVER_OPTIONS, given);

describe('the options of a driver', () => {
  it('have the names, limits and defaults that the documentation lists', () => {
    const page = readFileSync(new URL('../../../docs/reference/configuration.md', import.meta.url), 'utf8');
    const table = page.split(/^## /m).find((section) => section.startsWith('Media driver'))!;
    assert.deepEqual(renderOptionTable(DRIVER_OPTIONS).trim().split('\n'), table.trim().split('\n').slice(2));
    const [local, withoutEffect] = page
      .split('## Options without effect')
      .map((part) => part.match(/^\| Media driver \|.*/gm)!);
    assert.deepEqual(renderLocalNetwork('Media driver', DRIVER_OPTIONS), local);
    for (const [, name, , property] of withoutEffect!.map((row) => row.split('`'))) {
      assert.deepEqual(DRIVER_OPTIONS[name as keyof typeof DRIVER_OPTIONS].property, property);
    }
    const modes = ['INVOKER', 'SHARED', 'SHARED_NETWORK', 'DEDICATED'] as const;
    assert.deepEqual(
      modes.filter((mode) => DRIVER_OPTIONS.threadingMode.whyWithoutEffect(mode)),
      ['SHARED_NETWORK', 'DEDICATED'],
    );
  });

  it('refuse lengths that do not have the required form', () => {
    for (const [name, accepted, refused] of [
      ['filePageSize', 8192, 12288],
      ['publicationTermBufferLength', 2 * MIB, 3 * MIB],
      ['ipcTermBufferLength', 2 * MIB, 3 * MIB],
      ['conductorBufferLength', 2 * MIB + 768, 2 * MIB],
      ['toClientsBufferLength', 2 * MIB + 128, 2 * MIB],
      ['counterValuesBufferLength', MIB + 128, MIB + 64],
      ['mtuLength', 96, 80],
      ['ipcMtuLength', 96, 80],
    ] as const) {
      assert.deepEqual(resolve({ [name]: accepted })[name], accepted);
      assert.throws(() => resolve({ [name]: refused }), /must be a (power|multiple)/, name);
    }
  });

  it('are accepted up to the limits that other options set', () => {
    const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('driver');
    for (const [name, accepted, refused] of [
      ['initialWindowLength', 1408, 1407],
      ['publicationUnblockTimeoutNs', 10 * SECOND + 1, 10 * SECOND],
      ['clientLivenessTimeoutNs', SECOND + 1, SECOND],
      ['untetheredWindowLimitTimeoutNs', SECOND + 1, SECOND],
      ['untetheredRestingTimeoutNs', SECOND + 1, SECOND],
      ['untetheredLingerTimeoutNs', SECOND + 1, 0],
      ['publicationReservedSessionIdLow', 1000, 1001],
      ['publicationReservedSessionIdHigh', 2 ** 31 - 2, 2 ** 31 - 1],
      ['sharedIdleStrategy', 'spin', 'rest'],
      ['sharedIdleStrategyInitArgs', '1-2-1us-1ms', '5us'],
    ] as const) {
      validateOptions(resolve({ [name]: accepted }), platform);
      assert.throws(() => validateOptions(resolve({ [name]: refused }), platform), { code: 'CONFIGURATION' }, name);
    }
  });

  it('need socket buffers for a datagram and a window, and cause a warning when the system allows less', () => {
    const system = {
      osDefaultSocketSndbufLength: 1408,
      osMaxSocketSndbufLength: 2000,
      osDefaultSocketRcvbufLength: 131072,
      osMaxSocketRcvbufLength: MIB,
    };
    const warnings = (given: GivenDriverOptions) => {
      const lines: string[] = [];
      validateSocketBufferLengths(resolve(given), system, (line) => lines.push(line.replace(/.* allow /, '')));
      return lines;
    };
    assert.deepEqual(
      [warnings({ socketRcvbufLength: 0 }), warnings({ socketSndbufLength: 2000, socketRcvbufLength: MIB })],
      [[], []],
    );
    assert.deepEqual(warnings({ socketSndbufLength: 2001, socketRcvbufLength: MIB + 1 }), [
      'aeron.socket.so_sndbuf attempted=2001, actual=2000',
      'aeron.socket.so_rcvbuf attempted=1048577, actual=1048576',
    ]);
    assert.throws(() => warnings({ mtuLength: 1440 }), /SO_SNDBUF=1408/);
    assert.throws(() => new SteppedDriver({ socketRcvbufLength: 131071 }), /SO_RCVBUF=131071/);
  });

  it('determine the length of its files, which have fewer counters on a small file system', () => {
    // The length of cnc.dat of the Java driver, and the loss report.
    const usual = 48_238_592 + MIB;
    assert.deepEqual(
      [256 * MIB, 256 * MIB - 1].map((space) => driverFilesLength(resolve(), space)),
      [usual, usual - 35 * MIB],
    );
    const driver = new SteppedDriver({ lossReportBufferLength: MIB + 1 });
    driver.assertCounts({ BYTES_CURRENTLY_MAPPED: usual - 35 * MIB + 4096 });
  });
});

describe('the thread of a driver', () => {
  /** Returns how long the thread sleeps when it has been idle for a while. */
  function sleepMs(driver: SteppedDriver, ...args: Parameters<DriverEngine['newIdleStrategy']>): number {
    const strategy = driver.engine.newIdleStrategy(...args);
    for (let i = 0; i < 100; i++) {
      strategy.idle(0);
    }
    return driver.network.lastWaitNs / MS;
  }
  const never = () => Number.POSITIVE_INFINITY;
  /** For this long after a response of the driver, its clients poll for the next one. */
  const SETTLING_NS = 20 * MS;

  it('wakes every millisecond until its clients have had time to act on a response', () => {
    const driver = new SteppedDriver();
    driver.subscribe(INCOMING);
    const sleeps = () => [sleepMs(driver), sleepMs(driver, 1, never)];
    assert.deepEqual(driver.around(SETTLING_NS - 1, sleeps), [
      [1, 1],
      [25, 25],
    ]);
  });

  it('sleeps for 25 ms without streams, but not beyond the deadline of its clients or while a name is looked up', () => {
    const driver = new SteppedDriver();
    driver.subscribe(INCOMING);
    driver.pass(SETTLING_NS);
    assert.deepEqual(
      [sleepMs(driver), sleepMs(driver, 1), sleepMs(driver, 1, () => driver.nowNs + 7 * MS)],
      [25, 4, 7],
    );
    driver.client.addPublication('aeron:udp?endpoint=a:1');
    driver.settle();
    assert.deepEqual(sleepMs(driver), 1);
  });

  for (const channel of [IPC, OUTGOING, INCOMING]) {
    it(`sleeps for long with a stream on ${channel} only when it runs all clients itself`, () => {
      const driver = new SteppedDriver();
      assert(channel === INCOMING ? driver.accept() : driver.publish(channel));
      driver.pass(SETTLING_NS);
      assert.deepEqual([sleepMs(driver), sleepMs(driver, 1, never)], [1, 25]);
    });
  }

  it('does not sleep for long while it misses data or retransmits', () => {
    const driver = new SteppedDriver();
    driver.connect().offer(64);
    driver.subscribe(INCOMING);
    driver.receiveAt(1, setup(0));
    driver.pass(SETTLING_NS);
    const connectedMs = sleepMs(driver, 1, never);
    const sleeps = (
      [
        [1, heartbeat(64)],
        [1, data(0, 64)],
        [0, nak(0, 64)],
      ] as const
    ).map(([socket, frame]) => {
      driver.receiveAt(socket, frame);
      return sleepMs(driver, 1, never);
    });
    driver.pass(11 * MS);
    assert.deepEqual([connectedMs, ...sleeps, sleepMs(driver, 1, never)], [25, 1, 25, 1, 25]);
  });

  it('follows the arguments of its idle strategy, unless it runs all clients itself', () => {
    const driver = new SteppedDriver({ sharedIdleStrategyInitArgs: '1-1-1us-500us' });
    assert.deepEqual(sleepMs(driver), 0.5);
    driver.subscribe(IPC);
    driver.pass(SETTLING_NS);
    assert.deepEqual([sleepMs(driver), sleepMs(driver, 1, never)], [0.5, 25]);
  });

  it('reads the waiting commands in one duty cycle, and wakes its clients when it has done something', () => {
    let rings = 0;
    const driver = new SteppedDriver(
      {},
      { platform: { doorbell: () => ({ ring: () => rings++, listen: () => ({ cancel: () => {} }) }) } },
    );
    driver.client.addSubscription(IPC);
    driver.client.addSubscription(IPC);
    assert.deepEqual([driver.cycle(), driver.cycle(), driver.cycle(), rings], [2, 0, 0, 1]);
  });

  it('does not rest while it allocates or removes a log', () => {
    const driver = new SteppedDriver();
    const id = driver.client.addPublication(`${IPC}?sparse=false`);
    assert.deepEqual([driver.cycle(), driver.cycle(), driver.cycle()], [2, 1, 1]);
    driver.answer(driver.client.removePublication(id));
    driver.pass(1);
    driver.world.advance(1);
    assert.deepEqual([driver.cycle(), driver.cycle(), driver.held()], [2, 0, []]);
  });

  it('asks the system which sockets are readable when it has several, unless it has just sent data', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    const asks = () => {
      driver.network.lastWaitNs = -1;
      driver.cycle();
      return driver.network.lastWaitNs === 0;
    };
    const subscription = driver.subscribe(INCOMING);
    assert.deepEqual([asks(), asks()], [true, true]);
    publisher.append(64);
    assert.deepEqual([asks(), asks()], [false, true]);
    driver.unsubscribe(subscription);
    assert.deepEqual(asks(), false);
  });

  it('writes its heartbeat in each timer interval, and at once when the clock was set forward', () => {
    const driver = new SteppedDriver({ timerIntervalNs: SECOND });
    const startMs = driver.platform.clock.epochTimeMs();
    const heartbeatMs = () => driver.client.toDriver.consumerHeartbeatTime() - startMs;
    assert.deepEqual(
      [...driver.around(SECOND, heartbeatMs), ...driver.around(SECOND, heartbeatMs)],
      [0, 1000, 1000, 2000],
    );
    driver.host.setClockOffset(60_000);
    driver.pass(2 * MS);
    assert.deepEqual(heartbeatMs(), 62_002);
  });

  it('has ending streams from an unread command until the receivers have confirmed the end', () => {
    const driver = new SteppedDriver();
    const { id } = driver.connect();
    const steps = [
      () => {},
      () => driver.client.removePublication(id),
      () => driver.settle(),
      () => driver.receive(lastStatus(0)),
    ];
    assert.deepEqual(
      steps.map((step) => {
        step();
        return driver.engine.hasEndingStreams;
      }),
      [false, true, true, false],
    );
  });

  it('closes all sockets and removes all logs at its end, also those that wait for their removal', () => {
    const driver = new SteppedDriver();
    driver.accept();
    driver.destination(Event.ADD_RCV_DESTINATION, driver.subscribe(MANUAL), MULTICAST);
    driver.subscribe(MANUAL);
    driver.publish(OUTGOING);
    driver.publish(IPC).close();
    driver.publish(IPC).close();
    driver.publish(IPC);
    driver.pass(1);
    driver.world.advance(1);
    driver.cycle();
    driver.engine.close();
    assert.deepEqual(
      [
        driver.held().filter((name) => !/^\w+-(pos|lmt|hwm|bpe|naks)/.test(name)),
        driver.network.pollerCount,
        driver.count('ERRORS'),
      ],
      [[], 0, 0],
    );
  });

  it('notes for its stand-in what keeps streams alive, and sends none of that itself', () => {
    const standIn = new StandInNotes();
    const driver = new SteppedDriver({}, { platform: { standIn } });
    const noted = () => {
      const frames: unknown[] = [];
      standIn.read(({ bytes, to }) => frames.push(decodeFrame(Buffer.from(bytes), to.key)));
      return frames;
    };
    const image = driver.accept();
    const publisher = driver.publish(OUTGOING);
    assert.deepEqual([noted(), driver.sent('DATA')], [[status(0), heartbeat(0)], []]);
    driver.receiveAt(1, status(0));
    assert.deepEqual([noted().slice(2), driver.sent('DATA')], [[heartbeat(0)], [heartbeat(0)]]);
    publisher.offer(1024, 15);
    assert.deepEqual(noted().at(-1), heartbeat(0));
    publisher.offer(1024);
    assert.deepEqual(noted().at(-1), heartbeat(TERM_LENGTH / 4));
    driver.pass(100 * MS);
    const all = [heartbeat(TERM_LENGTH / 4), status(0)];
    driver.answer(image.reject('no'));
    // The interval grows by 50 us for each datagram.
    assert.deepEqual(driver.around(100 * MS + 100_000 - 1, noted), [all, all.slice(0, 1)]);
    driver.assertCounts({ SHORT_SENDS: 0 });
    driver.engine.close();
    assert.deepEqual([noted(), standIn.beats > 0], [[], true]);
  });
});

describe('a driver that loses frames on purpose', () => {
  const FIXED = 'term-id=7|term-offset=1024|length=1024';
  const GAPS = 'term-id=7|gap-radix=4000|gap-length=1024|total-gaps=2';
  const all = Array.from({ length: 16 }, (_, i) => i * 1024);

  it('does not send the configured ranges until they are requested', () => {
    const driver = new SteppedDriver({ sendDataFixedLossArgs: FIXED, sendDataMultiGapLossArgs: GAPS });
    const publisher = driver.connect();
    driver.socket.room = 2;
    publisher.offer(1024, 4);
    assert.deepEqual(driver.values('snd-pos'), [3072]);
    driver.socket.room = 99;
    publisher.offer(1024, 12);
    driver.receive(nak(1024, 1024), roundTrip(1, { flags: 0x80 }));
    const positions = [...all.filter((position) => ![1024, 4096, 8192].includes(position)), 1024];
    assert.deepEqual(driver.sent(), [...positions.map((position) => data(position, 1024)), roundTrip(1)]);
  });

  it('does not receive the configured ranges', () => {
    const driver = new SteppedDriver({ receiveDataFixedLossArgs: FIXED, receiveDataMultiGapLossArgs: GAPS });
    const image = driver.accept();
    driver.receive(...all.map((position) => data(position, 1024)));
    assert.deepEqual(
      all.filter((position) => image.wordAt(position) === 0),
      [1024, 4096, 8192],
    );
  });

  for (const kind of ['sendData', 'sendControl', 'receiveData', 'receiveControl']) {
    it(`loses other frames with another ${kind}LossSeed`, () => {
      const [first, second] = [1, 2].map((seed) => {
        const driver = new SteppedDriver({ [`${kind}LossRate`]: 0.5, [`${kind}LossSeed`]: seed });
        assert(kind.startsWith('send') ? driver.publish(OUTGOING) : driver.subscribe(INCOMING));
        driver.receive(...all.flatMap((timestamp) => [setup(0), roundTrip(timestamp, { flags: 0x80 })]));
        return driver.sent('RTT');
      });
      assert.notDeepEqual(first, second);
    });
  }
});
