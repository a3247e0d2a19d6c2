import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { describe, it } from 'node:test';
import { AeronError, AtomicBuffer } from '../../src/agrona/internal.ts';
import { LogBufferDescriptor, readLogParameters, readLossReport } from '../../src/protocol/internal.ts';
import { DIRECTORY, Event, MS, SECOND, TERM_LENGTH } from './command-client.ts';
import {
  data,
  decodeFrame,
  endOfStream,
  heartbeat,
  lastStatus,
  nak,
  PEER,
  padding,
  RECEIVER_ID,
  rejection,
  revocation,
  roundTrip,
  SESSION_ID,
  STREAM_ID,
  setup,
  setupRequest,
  status,
  WINDOW,
} from './frames.ts';
import { INCOMING, IPC, MANUAL, MULTICAST, OUTGOING, SPY, SteppedDriver } from './stepped-driver.ts';

const SECOND_PEER = { peer: '10.0.0.3:4000' };
const SECOND_PORT = 'aeron:udp?endpoint=10.0.0.1:5001';
const ANY_STREAM = { sessionId: 0, streamId: 0 };

describe('a driver that receives a stream', () => {
  it('reports its position at once, every 200 ms, and when more than a quarter of the window was read', () => {
    const driver = new SteppedDriver();
    const start = 4 * TERM_LENGTH + 1024;
    driver.subscribe(INCOMING);
    driver.receive(setup(start));
    const image = driver.image();
    assert.deepEqual(
      [driver.sent(), driver.values('rcv-hwm', 'rcv-pos', 'sub-pos')],
      [[status(start)], [start, start, start]],
    );
    assert.deepEqual(
      driver.around(driver.untilMultipleOf(200 * MS), () => driver.sent()),
      [[], [status(start)]],
    );
    driver.receive(data(start, 8192), data(start + 8192, 32), heartbeat(start));
    assert.deepEqual([image.readTo(start + 8192), driver.sent()], [0, []]);
    assert.deepEqual([image.readTo(start + 8224), driver.sent()], [1, [status(start + 8224)]]);
    assert.deepEqual([image.wordAt(start), driver.values('rcv-hwm', 'rcv-pos')], [8192, [start + 8224, start + 8224]]);
    driver.assertCounts({
      BYTES_RECEIVED: 40 + 8224 + 32,
      STATUS_MESSAGES_SENT: 3,
      HEARTBEATS_RECEIVED: 1,
      SHORT_SENDS: 0,
    });
  });

  it('accepts frames up to the limits of its window, and counts the others', () => {
    const driver = new SteppedDriver();
    driver.subscribe(INCOMING);
    const [start, longest] = [2 * TERM_LENGTH, TERM_LENGTH / 8];
    const end = start + WINDOW;
    const cases = [
      [data(start - 32, 32), start, 1, 0],
      [heartbeat(start - TERM_LENGTH), start, 1, 0],
      [heartbeat(start - TERM_LENGTH - 32), start, 2, 0],
      [data(end - 64, 64), end, 2, 0],
      [data(end - 32, 64), start, 2, 1],
      [heartbeat(end + longest), end + longest, 2, 1],
      [heartbeat(end + longest + 32), start, 2, 2],
      [padding(end - 32, 2 * longest + 32), end + 2 * longest, 2, 2],
      [padding(end - 32, 2 * longest + 64), start, 2, 3],
    ] as const;
    for (const [sessionId, [frame, ...expected]] of cases.entries()) {
      driver.receive(setup(start, { sessionId }), { ...frame, sessionId });
      assert.deepEqual(
        [
          driver.values('rcv-hwm').at(-1),
          driver.count('FLOW_CONTROL_UNDER_RUNS'),
          driver.count('FLOW_CONTROL_OVER_RUNS'),
        ],
        expected,
        `case ${sessionId}`,
      );
    }
  });

  it('writes the receive time into a message that has just enough space for it', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(`${INCOMING}|channel-rcv-ts-offset=0`);
    driver.receive(data(0, 40, { bytes: 64 }), data(64, 39, { bytes: 64 }));
    assert.deepEqual(
      [32, 96].map((offset) => image.termAt(0).getBigInt64(offset)),
      [driver.platform.clock.epochTimeNs(), 0n],
    );
  });

  it('cleans across the end of a term in two steps, and lets new subscribers join at the slowest one', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(INCOMING, setup(TERM_LENGTH - 8192));
    for (let position = TERM_LENGTH - 8192; position < 2 * TERM_LENGTH + 24576; position += 16384) {
      driver.receive(data(position, 8192), data(position + 8192, 8192));
      const late = driver.join(INCOMING);
      assert.deepEqual(late.position, position);
      driver.unsubscribe(late.subscription);
      image.readTo(position + 16384);
    }
    assert.deepEqual(
      [-8192, 0, 16384, 24576].map((offset) => image.wordAt(TERM_LENGTH + offset)),
      [0, 0, 0, 8192],
    );
  });

  it('does not confirm the end of a stream of which it misses a part', () => {
    const driver = new SteppedDriver();
    const { subscription } = driver.accept();
    driver.receive(endOfStream(64));
    driver.unsubscribe(subscription);
    driver.pass(201 * MS);
    assert.deepEqual(driver.sent('SM'), [status(0)]);
  });

  it('cleans what its subscribers have read a term ago', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(INCOMING, setup(WINDOW));
    for (let position = WINDOW; position < 2 * TERM_LENGTH + WINDOW; position += WINDOW / 2) {
      driver.receive(data(position, WINDOW / 2));
      image.readTo(position + WINDOW / 2);
    }
    assert.deepEqual(
      [1, 1.5, 2, 2.5, 3].map((windows) => image.wordAt(windows * WINDOW)),
      [0, 0, 0, 0, WINDOW / 2],
    );
  });

  // The median of the backoff of RFC 5401, for 10 ms and 10 receivers.
  const groupDelayNs = Math.trunc((10 * MS * Math.log((10 * Math.E + 1) / 2)) / Math.log(10 * Math.E));
  for (const [what, options, params, flags, delayNs, retryNs] of [
    ['by default', {}, '', 0, 1000, 100_000],
    ['as its options say', { nakUnicastDelayNs: 5000, nakUnicastRetryDelayRatio: 3 }, '', 0, 5000, 15_000],
    ['at the earliest', { nakUnicastDelayNs: 0 }, '', 0, 1000, 100_000],
    ['as its channel says', {}, '|nak-delay=2us', 0, 2000, 200_000],
    ['with a very short nak-delay', {}, '|nak-delay=10ns', 0, 10, 100_000],
    ['when the sender announces a group', {}, '', 0x40, groupDelayNs, groupDelayNs],
    ['with group=true', {}, '|group=true', 0, groupDelayNs, groupDelayNs],
    ['with group=false', {}, '|group=false', 0x40, 1000, 100_000],
  ] as const) {
    it(`asks for lost data after ${delayNs} ns, and again after ${retryNs} ns, ${what}`, () => {
      const driver = new SteppedDriver(options);
      driver.accept(INCOMING + params, setup(TERM_LENGTH + 64, { flags }));
      driver.receive(data(TERM_LENGTH + 192, 64));
      for (const ns of [delayNs, retryNs]) {
        assert.deepEqual(
          driver.around(ns - 1, () => driver.sent()),
          [[], [nak(TERM_LENGTH + 64, 128)]],
        );
      }
      assert.deepEqual([driver.count('NAK_MESSAGES_SENT'), ...driver.values('rcv-naks-sent')], [2, 2]);
    });
  }

  it('logs its NAKs, and reports each lost byte once: of a gap that grows, of the next gap, and in the next term', () => {
    const driver = new SteppedDriver({}, { events: 'NAK_SENT' });
    driver.accept(INCOMING, setup(TERM_LENGTH - 256));
    const firstMs = driver.platform.clock.epochTimeMs() + 1;
    for (const frames of [
      [heartbeat(TERM_LENGTH - 192)],
      [],
      [heartbeat(TERM_LENGTH - 128)],
      [data(TERM_LENGTH - 256, 192), heartbeat(TERM_LENGTH + 32)],
      [data(TERM_LENGTH - 64, 64)],
    ]) {
      driver.receive(...frames);
      driver.pass(MS);
    }
    const report = readLossReport(AtomicBuffer.over(driver.platform.files.map(`${DIRECTORY}/loss-report.dat`)));
    assert.deepEqual(report, [
      {
        count: 4,
        bytes: 224,
        firstMs,
        lastMs: firstMs + 4,
        sessionId: SESSION_ID,
        streamId: STREAM_ID,
        channel: INCOMING,
        source: PEER,
      },
    ]);
    assert.deepEqual(driver.logged().slice(4), [
      `NAK_SENT address=10.0.0.2 port=4000 sessionId=1001 streamId=10 termId=8 termOffset=0 nakLength=32 channel="${INCOMING}"`,
    ]);
  });

  it('fills the gap of an unreliable stream at once, with padding of that stream', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(`${INCOMING}|reliable=false`, setup(TERM_LENGTH));
    driver.receive(data(TERM_LENGTH + 128, 64));
    assert.deepEqual(
      decodeFrame(Buffer.from(image.termAt(TERM_LENGTH).copyBytes(0, 32)), PEER),
      padding(TERM_LENGTH, 128),
    );
    assert.deepEqual(
      [driver.sent(), driver.values('rcv-pos'), driver.count('LOSS_GAP_FILLS')],
      [[], [TERM_LENGTH + 192], 1],
    );
  });

  it('confirms the end for five intervals, lingers for 10 s, and frees everything with the subscription', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(`${INCOMING}|cc=cubic`);
    assert.deepEqual(image.endPosition, LogBufferDescriptor.NO_END_OF_STREAM);
    driver.pass(MS);
    driver.receive(data(0, 64), endOfStream(64));
    assert.deepEqual([image.endPosition, driver.sent().at(-1)?.flags], [64, 0x40]);
    const late = driver.join(INCOMING);
    assert.deepEqual(late.position, 0);
    driver.unsubscribe(late.subscription);
    image.readTo(64);
    driver.unsubscribe(driver.subscribe(INCOMING));
    assert.deepEqual(driver.around(SECOND, driver.lost), [[], [image.subscription]]);
    driver.sent();
    driver.receive(endOfStream(64));
    assert.deepEqual(
      driver.around(10 * SECOND, () => image.exists),
      [true, false],
    );
    assert.deepEqual([driver.gained(), driver.sent(), driver.values('sub-pos')], [[], [], []]);
    driver.unsubscribe(image.subscription);
    assert.deepEqual(driver.held(), []);
  });

  for (const rejoin of [true, false]) {
    it(`ends an image after 10 s without new data when it was read, and follows rejoin=${rejoin}`, () => {
      const driver = new SteppedDriver();
      const image = driver.accept(`${INCOMING}|rejoin=${rejoin}`, setup(64));
      driver.pass(SECOND);
      driver.receive(data(64, 64));
      driver.pass(10 * SECOND);
      driver.receive(setup(64), data(0, 64));
      assert.deepEqual(driver.sent(), [status(64), status(64)]);
      driver.pass(1, 2 * SECOND);
      driver.receive(setup(128), data(128, 64));
      assert.deepEqual([driver.sent(), driver.lost(), driver.gained()], [[], [], []]);
      image.readTo(128);
      driver.pass(1);
      driver.receive(setup(128));
      assert.deepEqual([driver.lost(), driver.gained()], [[image.subscription], rejoin ? [image.subscription] : []]);
    });
  }

  it('ends a revoked image without waiting for subscribers or lost data', () => {
    const driver = new SteppedDriver();
    const image = driver.accept();
    driver.receive(data(0, 64), revocation(128), revocation(128));
    driver.pass(MS, MS);
    assert.deepEqual([driver.lost(), driver.sent('NAK'), image.endPosition], [[image.subscription], [], 128]);
    driver.assertCounts({ PUBLICATION_IMAGES_REVOKED: 1 });
  });

  it('tells the sender when the last subscription has gone, and closes the socket after that', () => {
    const driver = new SteppedDriver();
    driver.unsubscribe(driver.accept().subscription);
    assert.deepEqual(driver.sent(), [lastStatus(0)]);
    assert.deepEqual(
      driver.around(SECOND, () => driver.network.sockets.length),
      [1, 0],
    );
    driver.pass(1);
    assert.deepEqual(driver.held(), []);
  });

  it('no longer announces the end of an image when the same session has a new one', () => {
    const driver = new SteppedDriver();
    const { subscription } = driver.accept();
    driver.receive(setup(0, { sessionId: 5 }));
    driver.unsubscribe(subscription);
    driver.subscribe(INCOMING);
    driver.subscribe(INCOMING, 11);
    driver.receive(setup(64), setup(0, { sessionId: 5, streamId: 11 }));
    driver.sent();
    driver.pass(201 * MS);
    assert.deepEqual(
      new Set(driver.sent()),
      new Set([status(64), lastStatus(0, { sessionId: 5 }), status(0, { sessionId: 5, streamId: 11 })]),
    );
    driver.pass(SECOND, 1);
    driver.receive(data(64, 64));
    assert.deepEqual(driver.values('rcv-pos'), [128, 0]);
  });

  it('keeps each session for as long as a subscription wants it', () => {
    const driver = new SteppedDriver();
    const [all, one, two, twoAgain] = ['', '|session-id=1', '|session-id=2', '|session-id=2', '|session-id=4'].map(
      (params) => driver.subscribe(INCOMING + params),
    );
    const setups = [1, 2, 3].map((sessionId) => setup(0, { sessionId }));
    driver.receive(...setups);
    assert.deepEqual(driver.gained(), [all, one, all, two, twoAgain, all]);
    driver.sent();
    const ended = [one, two, all, twoAgain].map((subscription) => {
      driver.unsubscribe(subscription!);
      return driver
        .sent()
        .map(({ sessionId }) => sessionId)
        .sort();
    });
    assert.deepEqual(ended, [[], [], [1, 3], [2]]);
    driver.receive(...[1, 2, 3, 4].map((sessionId) => heartbeat(0, { sessionId })));
    assert.deepEqual(driver.sent(), [setupRequest({ sessionId: 4 })]);
    const again = driver.subscribe(INCOMING);
    driver.receive(...setups);
    assert.deepEqual(driver.gained(), [again, again, again]);
  });

  it('asks each unknown session for its setup once per second, and at once for a new subscription', () => {
    const driver = new SteppedDriver();
    const [first] = [1, 2].map((id) => driver.subscribe(`${INCOMING}|session-id=${id}`));
    const all = driver.subscribe(INCOMING);
    const asked = () => {
      driver.receive(...[1, 2, 3].map((sessionId) => heartbeat(0, { sessionId })));
      return driver.sent().map(({ sessionId }) => sessionId);
    };
    assert.deepEqual(asked(), [1, 2, 3]);
    driver.pass(1);
    driver.unsubscribe(first!);
    assert.deepEqual(asked(), [1]);
    assert.deepEqual([...driver.around(SECOND - 1, asked), ...driver.around(0, asked)], [[], [2, 3], [], [1]]);
    driver.unsubscribe(all);
    driver.subscribe(INCOMING);
    assert.deepEqual(asked(), [1, 3]);
  });

  it('asks 1024 unknown sessions at a time, and reports each flood once', () => {
    const driver = new SteppedDriver();
    driver.subscribe(INCOMING);
    for (const flood of [1, 2]) {
      driver.socket.inbox.push(...Array.from({ length: 1026 }, (_, sessionId) => heartbeat(0, { sessionId })));
      driver.settle();
      assert.deepEqual([driver.sent().length, driver.count('ERRORS')], [1024, flood]);
      driver.pass(2 * SECOND);
    }
  });

  it('asks a control address for setups every second while it has a subscription', () => {
    const driver = new SteppedDriver();
    const subscription = driver.subscribe(`${INCOMING}|control=${PEER}|session-id=${SESSION_ID}`);
    assert.deepEqual(driver.sent(), [setupRequest(ANY_STREAM), setupRequest()]);
    driver.unsubscribe(driver.subscribe(SECOND_PORT));
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(
        driver.around(SECOND, () => driver.sent()),
        [[], [setupRequest(ANY_STREAM)]],
      );
    }
    driver.receive(setup(0));
    driver.pass(500 * MS);
    driver.unsubscribe(subscription);
    driver.sent();
    driver.pass(600 * MS);
    assert.deepEqual(driver.sent(), [lastStatus(0)]);
  });

  it('counts images that are being created against the limit of sessions, but not requests for setups', () => {
    const driver = new SteppedDriver({ streamSessionLimit: 2 });
    driver.subscribe(INCOMING);
    driver.receive(heartbeat(0, { sessionId: 9 }));
    driver.socket.inbox.push(...[1, 1, 2, 3].map((sessionId) => setup(0, { sessionId })));
    driver.settle();
    assert.deepEqual(
      driver.told(Event.ON_AVAILABLE_IMAGE).map(({ sessionId }) => sessionId),
      [1, 2],
    );
    driver.assertCounts({ ERRORS: 1 });
  });

  it('accepts a stream that it has refused as soon as it fits into the limits', () => {
    const driver = new SteppedDriver({ imageTermLengthLimit: TERM_LENGTH, imagesLengthLimit: 3 * TERM_LENGTH + 4096 });
    driver.publish(IPC);
    driver.subscribe(`${INCOMING}|rcv-wnd=1408`);
    driver.receive(
      setup(0, { termLength: 2 * TERM_LENGTH }),
      setup(0, { mtu: 1440 }),
      setup(-TERM_LENGTH),
      setup(0),
      setup(0, { sessionId: 2 }),
    );
    assert.deepEqual(
      driver.errors.map((error) => error.split(':')[0]),
      ['IMAGE_LIMIT', 'CONFIGURATION', 'IMAGE_LIMIT'],
    );
    assert.deepEqual(
      [driver.image().event.sessionId, driver.sent(), driver.count('INVALID_PACKETS')],
      [SESSION_ID, [status(0, { window: 1408 })], 1],
    );
    driver.receive(endOfStream(0));
    driver.pass(2 * SECOND, 11 * SECOND);
    driver.receive(setup(0, { sessionId: 2 }));
    assert.deepEqual(driver.image().event.sessionId, 2);
  });

  it('creates no image for a subscription that is removed while the setup arrives', () => {
    const driver = new SteppedDriver();
    const subscription = driver.subscribe(INCOMING);
    driver.socket.inbox.push(setup(0));
    driver.unsubscribe(subscription);
    assert.deepEqual([driver.gained(), driver.held(), driver.errors], [[], [], []]);
  });

  it('sends the reason of a rejection instead of status messages', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(`${INCOMING}|gtag=5`);
    const reason = 'x'.repeat(1023);
    assert.match(driver.refusal(image.reject(`${reason}x`)), /^GENERIC_ERROR.*1023 bytes or less/);
    driver.answer(image.reject(reason));
    for (let i = 0; i < 2; i++) {
      assert.deepEqual(
        driver.around(driver.untilMultipleOf(200 * MS), () => driver.sent()),
        [[], [rejection(reason, { groupTag: 5n })]],
      );
    }
    driver.assertCounts({ IMAGES_REJECTED: 1, ERROR_FRAMES_SENT: 2 });
  });

  it('measures the round-trip time without the time that the sender took, and answers measurements', () => {
    const driver = new SteppedDriver({ cubicMeasureRtt: true });
    driver.accept(`${INCOMING}|cc=cubic`);
    assert.deepEqual(driver.values('rcv-cc-cubic-rtt', 'rcv-cc-cubic-wnd'), [0, 14080]);
    assert.deepEqual(
      driver.around(400_000, () => driver.sent('RTT')),
      [[], [roundTrip(driver.nowNs, { flags: 0x80 })]],
    );
    driver.pass(300_000);
    driver.receive(roundTrip(driver.nowNs - 300_000, { delta: 50_000n }), roundTrip(driver.nowNs), roundTrip(-1));
    assert.deepEqual(driver.values('rcv-cc-cubic-rtt'), [250_000]);
    assert.deepEqual(
      driver.around(MS, () => driver.sent('RTT').length),
      [0, 1],
    );
    driver.receive(
      ...[RECEIVER_ID, 0n, 9n].map((receiverId, i) => roundTrip(i, { flags: 0x80, receiverId })),
      roundTrip(3, { flags: 0x80, sessionId: 9 }),
    );
    assert.deepEqual(driver.sent(), [roundTrip(0), roundTrip(1)]);
  });

  it('tells the sender at once when congestion control changes the window', () => {
    const driver = new SteppedDriver();
    driver.accept(`${INCOMING}|cc=cubic`);
    driver.receive(data(64, 64), data(0, 64));
    assert.deepEqual(driver.sent(), [status(0, { window: 8 * 1408 })]);
    // The window grows every 100 us, along 10 + 0.4 * (seconds - cbrt(5))^3 packets.
    const windows = [SECOND, 3 * SECOND, 2 * SECOND].map((ns) => {
      driver.pass(ns);
      return driver.sent().at(-1)!.window;
    });
    assert.deepEqual(windows, [10 * 1408, 14 * 1408, 23 * 1408]);
  });

  it('counts feedback that it cannot send, and reports each outage and each error of its socket', () => {
    const driver = new SteppedDriver();
    driver.accept();
    for (const error of [new Error('no route'), new Error('no route'), undefined, new Error('no route')]) {
      driver.socket.sendError = error;
      driver.pass(SECOND);
    }
    driver.assertCounts({ SHORT_SENDS: 3, ERRORS: 2 });
    driver.socket.receiveError = new AeronError('EIO', 'broken');
    driver.receive(data(0, 64));
    driver.assertCounts({ ERRORS: 3, BYTES_RECEIVED: 40 });
  });

  it('counts all invalid frames, and reports each kind once', () => {
    const driver = new SteppedDriver();
    driver.accept();
    const frames = [data(0, 64, { bytes: 4 }), data(TERM_LENGTH - 32, 64)];
    driver.receive(...frames, ...frames);
    driver.assertCounts({ INVALID_PACKETS: 4, ERRORS: 2 });
  });

  it('answers a group at its control address, and counts senders whose datagrams travel further than its own', () => {
    const driver = new SteppedDriver({ socketMulticastTtl: 4 });
    driver.subscribe(MULTICAST);
    driver.receive(heartbeat(0), setup(0, { ttl: 4 }));
    const group = { peer: '224.0.1.2:7000' };
    assert.deepEqual(driver.sent(), [setupRequest(group), status(0, group)]);
    assert(readLogParameters(driver.image().log.metaData).group);
    driver.receive(setup(0, { ttl: 5, sessionId: 2 }));
    driver.assertCounts({ POSSIBLE_TTL_ASYMMETRY: 1 });
  });
});

describe('a subscription with several destinations', () => {
  function start(second = SECOND_PORT) {
    const driver = new SteppedDriver();
    const subscription = driver.subscribe(MANUAL);
    driver.destination(Event.ADD_RCV_DESTINATION, subscription, INCOMING);
    driver.receive(setup(TERM_LENGTH), heartbeat(TERM_LENGTH));
    driver.sent();
    driver.destination(Event.ADD_RCV_DESTINATION, subscription, second);
    return { driver, subscription, image: driver.image() };
  }

  it('sends feedback to each source that was heard within 5 s, and counts those heard within 10 s', () => {
    const { driver, image } = start();
    const stateAfter = (ns: number) => {
      driver.receive(heartbeat(TERM_LENGTH));
      driver.pass(ns);
      return [
        image.transportCount,
        ...driver
          .sent()
          .map(({ peer }) => peer)
          .sort(),
      ];
    };
    for (const [frame, isHeard] of [
      [data(WINDOW - 32, 32), false],
      [data(WINDOW, 32), true],
      [setup(TERM_LENGTH), true],
    ] as const) {
      driver.receiveAt(1, { ...frame, ...SECOND_PEER });
      const expected = isHeard
        ? [
            [2, PEER, SECOND_PEER.peer],
            [2, PEER],
            [2, PEER],
            [1, PEER],
          ]
        : Array(4).fill([1, PEER]);
      assert.deepEqual([4 * SECOND, SECOND, 4 * SECOND, SECOND].map(stateAfter), expected);
    }
  });

  for (const [channel, peer] of [
    [`${SECOND_PORT}|control=10.0.0.3:9`, '10.0.0.3:9'],
    [MULTICAST, '224.0.1.2:7000'],
  ] as const) {
    it(`sends feedback to ${peer} before anything has come from there, and nothing after the removal`, () => {
      const { driver, subscription } = start(channel);
      driver.sent();
      driver.pass(201 * MS);
      assert.deepEqual(new Set(driver.sent()), new Set([status(TERM_LENGTH), status(TERM_LENGTH, { peer })]));
      driver.destination(Event.REMOVE_RCV_DESTINATION, subscription, channel);
      driver.destination(Event.ADD_RCV_DESTINATION, subscription, SECOND_PORT);
      driver.pass(2 * SECOND);
      assert.deepEqual(driver.sent(), [status(TERM_LENGTH)]);
    });
  }

  it('keeps asking the other control addresses when one moves or is removed', () => {
    const driver = new SteppedDriver();
    driver.world.setName('b', ['10.0.0.2']);
    const subscription = driver.subscribe(MANUAL);
    const moving = `${INCOMING}|control=b:1`;
    driver.destination(Event.ADD_RCV_DESTINATION, subscription, moving);
    driver.destination(Event.ADD_RCV_DESTINATION, subscription, `${SECOND_PORT}|control=10.0.0.2:2`);
    driver.subscribe('aeron:udp?control=10.0.0.2:3');
    driver.world.setName('b', ['10.0.0.3']);
    driver.pass(6 * SECOND, MS);
    const asked = () => {
      driver.sent();
      driver.pass(2 * SECOND);
      return driver.sent().map(({ peer }) => peer);
    };
    assert.deepEqual(asked(), ['10.0.0.3:1', '10.0.0.2:2', '10.0.0.2:3']);
    driver.destination(Event.REMOVE_RCV_DESTINATION, subscription, moving);
    assert.deepEqual(asked(), ['10.0.0.2:2', '10.0.0.2:3']);
  });

  it('ends at the highest position when all sources have ended', () => {
    const { driver, image } = start();
    driver.receive(endOfStream(TERM_LENGTH + 128));
    assert.deepEqual(image.endPosition, LogBufferDescriptor.NO_END_OF_STREAM);
    driver.receiveAt(1, endOfStream(TERM_LENGTH + 64, SECOND_PEER));
    assert.deepEqual(image.endPosition, TERM_LENGTH + 128);
  });

  it('does not wait for a destination that was removed, and frees the socket and the counter of each', () => {
    const { driver, subscription, image } = start();
    driver.receiveAt(1, heartbeat(TERM_LENGTH, SECOND_PEER));
    driver.pass(SECOND);
    const state = () => [image.transportCount, driver.values('rcv-local-sockaddr'), driver.network.sockets.length];
    driver.destination(Event.REMOVE_RCV_DESTINATION, subscription, MULTICAST);
    assert.deepEqual(state(), [2, [1, 1], 2]);
    driver.destination(Event.REMOVE_RCV_DESTINATION, subscription, INCOMING);
    assert.match(
      driver.refusal(driver.client.destination(Event.ADD_RCV_DESTINATION, subscription, SECOND_PORT)),
      /channel error/,
    );
    assert.deepEqual(state(), [1, [1], 1]);
    assert.match(driver.held().join('\n'), /^rcv-local-sockaddr: \d+ 10.0.0.1:5001$/m);
    driver.receive(endOfStream(TERM_LENGTH, SECOND_PEER));
    assert.deepEqual(image.endPosition, TERM_LENGTH);
    driver.unsubscribe(subscription);
    driver.pass(2 * SECOND, 1);
    assert.deepEqual([driver.held(), driver.count('SHORT_SENDS')], [[], 0]);
  });

  it('gets and loses the images of local destinations one by one', () => {
    const driver = new SteppedDriver();
    const subscription = driver.subscribe(MANUAL);
    const publishers = [driver.publish(IPC), driver.publish(OUTGOING)];
    for (const [i, channel] of [IPC, SPY].entries()) {
      driver.destination(Event.ADD_RCV_DESTINATION, subscription, channel);
      assert.deepEqual(driver.image().id, publishers[i]!.id);
    }
    for (const [i, channel] of [IPC, SPY].entries()) {
      driver.destination(Event.REMOVE_RCV_DESTINATION, subscription, channel);
      const type = Event.ON_UNAVAILABLE_IMAGE;
      assert.deepEqual(driver.told(type), [
        {
          type,
          correlationId: publishers[i]!.id,
          subscriptionRegistrationId: subscription,
          streamId: STREAM_ID,
          channel,
        },
      ]);
      assert.match(
        driver.refusal(driver.client.destination(Event.REMOVE_RCV_DESTINATION, subscription, channel)),
        /^UNKNOWN_SUBSCRIPTION/,
      );
    }
    assert.deepEqual(driver.values('sub-pos'), []);
  });
});
