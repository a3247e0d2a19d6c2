import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DestinationByIdMessageFlyweight, LogBufferDescriptor, VERSION_INFO } from '../../src/protocol/internal.ts';
import { Event, MS, SECOND, TERM_LENGTH } from './command-client.ts';
import {
  data,
  encodeFrame,
  endOfStream,
  heartbeat,
  lastStatus,
  nak,
  PEER,
  rejection,
  responseSetup,
  revocation,
  roundTrip,
  SESSION_ID,
  STREAM_ID,
  setup,
  setupRequest,
  status,
  WINDOW,
} from './frames.ts';
import { DYNAMIC, IPC, MANUAL, OUTGOING, SPY, SteppedDriver, startingAt } from './stepped-driver.ts';

const OTHER = { peer: '10.0.0.3:4000', receiverId: 8n };

describe('a driver that sends a stream', () => {
  it('sends its setup at once, after 2 ms, after a quarter of its age, and at last every 100 ms', () => {
    const driver = new SteppedDriver();
    const start = 2 * TERM_LENGTH + 64;
    driver.publish(`${OUTGOING}|${startingAt(start)}|mtu=2048`);
    const expected = [setup(start, { mtu: 2048 })];
    assert.deepEqual(driver.sent(), expected);
    assert.deepEqual(driver.values('pub-pos', 'pub-lmt', 'snd-pos', 'snd-lmt'), [start, start, start, start]);
    assert.deepEqual(
      driver.around(2 * MS, () => driver.sent()),
      [[], expected],
    );
    driver.pass(28 * MS - 1);
    driver.sent();
    assert.deepEqual(
      driver.around(10 * MS, () => driver.sent()),
      [[], expected],
    );
    driver.pass(SECOND);
    driver.sent();
    assert.deepEqual(
      driver.around(100 * MS, () => driver.sent()),
      [[], expected],
    );
  });

  it('repeats heartbeats half as often among many publications', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    for (let streamId = 1; streamId < 50; streamId++) {
      driver.publish(OUTGOING, 5000 + streamId);
    }
    publisher.offer(512);
    driver.sent();
    const count = (): number => driver.sent(heartbeat(0).type).length;
    assert.deepEqual([...driver.around(100 * MS, count), ...driver.around(200 * MS, count)], [0, 1, 0, 1]);
  });

  it('sends a heartbeat when it is connected and 100 ms after the last frame, and counts what it sends', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(OUTGOING);
    driver.sent();
    assert.deepEqual([publisher.isConnected, publisher.limit], [false, 0]);
    driver.receive(status(0));
    assert.deepEqual([publisher.isConnected, publisher.limit, driver.sent()], [true, WINDOW, [heartbeat(0)]]);
    assert.deepEqual(
      driver.around(driver.untilMultipleOf(100 * MS), () => driver.sent()),
      [[], [heartbeat(0)]],
    );
    driver.pass(50 * MS);
    publisher.offer(512, 3);
    assert.deepEqual(driver.sent(), [data(0, 512, { bytes: 1024 }), data(1024, 512)]);
    assert.deepEqual(
      driver.around(100 * MS, () => driver.sent()),
      [[], [heartbeat(1536)]],
    );
    assert.deepEqual(driver.values('pub-pos', 'pub-lmt', 'snd-pos', 'snd-lmt', 'snd-bpe'), [
      1536,
      1536 + WINDOW,
      1536,
      WINDOW,
      0,
    ]);
    driver.assertCounts({ BYTES_SENT: 1536 + 3 * 32, HEARTBEATS_SENT: 3, STATUS_MESSAGES_RECEIVED: 1, SHORT_SENDS: 0 });
  });

  it('answers a request for its setup once when it has a receiver, and not after its end', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    driver.pass(SECOND);
    driver.receive(setupRequest());
    driver.pass(SECOND);
    assert.deepEqual(driver.sent('SETUP'), [setup(0)]);
    publisher.close();
    driver.receive(setupRequest());
    driver.pass(SECOND);
    assert.deepEqual(driver.sent(), [endOfStream(0)]);
  });

  it('looks for no receivers after its publisher has gone', () => {
    const driver = new SteppedDriver();
    driver.publish(OUTGOING).close();
    driver.sent();
    driver.pass(SECOND);
    assert.deepEqual(driver.sent(), []);
  });

  it('counts each stop at the window once, also when only a part of the next frame would fit', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(OUTGOING, status(0, { window: 1024 }));
    publisher.offer(1024, 3);
    assert.deepEqual(driver.values('snd-pos', 'snd-bpe'), [1024, 1]);
    driver.receive(status(1024, { window: 1536 }));
    assert.deepEqual(driver.values('snd-pos', 'snd-bpe'), [2048, 2]);
    driver.receive(status(2048));
    assert.deepEqual(driver.values('snd-pos', 'snd-bpe'), [3072, 2]);
    driver.assertCounts({ SENDER_FLOW_CONTROL_LIMITS: 2 });
  });

  it('continues with the first datagram that the system did not accept, and reads feedback meanwhile', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    publisher.offer(64);
    driver.socket.room = 2;
    publisher.append(1024, 3);
    driver.socket.inbox.push(status(64));
    driver.cycle();
    driver.assertCounts({ SHORT_SENDS: 1, BYTES_SENT: 32 + 64 + 2048, STATUS_MESSAGES_RECEIVED: 2 });
    driver.socket.room = 1;
    driver.settle();
    driver.pass(SECOND);
    assert.deepEqual(driver.sent(), [data(0, 64), data(64, 1024), data(1088, 1024), data(2112, 1024)]);
    driver.assertCounts({ SHORT_SENDS: 2, BYTES_SENT: 32 + 64 + 3072 });
  });

  it('reports that it cannot send once for each outage, and loses no data', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    for (const outage of [1, 2]) {
      driver.socket.sendError = new Error('no route');
      publisher.offer(64);
      driver.assertCounts({ ERRORS: outage });
      driver.socket.sendError = undefined;
      driver.settle();
    }
    assert.deepEqual(driver.sent(), [data(0, 64), data(64, 64)]);
    assert.deepEqual(driver.errors, [`SEND_FAILED: WARN - failed to send datagram to ${PEER}, cause: no route`]);
  });

  it('reads feedback after the configured number of busy duty cycles, or after half a status message interval', () => {
    const driver = new SteppedDriver({ networkPublicationMaxMessagesPerSend: 1, sendToStatusMessagePollRatio: 3 });
    driver.connect().append(1024, 20);
    const readsAfter = (ns: number) => {
      driver.world.advance(ns);
      driver.socket.inbox.push(status(0));
      driver.cycle();
      return driver.socket.inbox.length === 0;
    };
    assert.deepEqual([0, 0, 0, 0, 0, 0, 100 * MS, 1].map(readsAfter), [
      false,
      false,
      true,
      false,
      false,
      true,
      false,
      true,
    ]);
    assert.deepEqual(driver.sent().length, 8);
  });

  it('counts feedback as work only when a publication waits for it', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(OUTGOING, status(0, { window: 64 }));
    const workFor = (frame = status(0, { window: 64 })) => {
      driver.socket.inbox.push(frame);
      return driver.cycle();
    };
    assert.deepEqual(workFor(), 0);
    publisher.append(64);
    assert.deepEqual(driver.cycle(), 64);
    assert.deepEqual([workFor(status(64)), workFor(), workFor(setupRequest())], [36, 0, 36]);
  });

  it('counts a new limit as work only when half of the window was used', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    const extraWork = [15, 16].map((count) => {
      publisher.append(1024, count);
      return driver.cycle() - count * 1024;
    });
    assert.deepEqual(extraWork, [0, 1]);
  });

  it('does not take the payload of a message for a frame when a NAK points into it', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    publisher.offer(1024);
    driver.sent();
    for (const fields of [{ termId: 8 }, { termOffset: 0 }, { sessionId: 9 }]) {
      publisher.termAt(0).putBytes(64, encodeFrame(data(64, 64, fields)), 0, 64);
      driver.receive(nak(64, 64));
    }
    assert.deepEqual(driver.sent(), []);
  });

  it('follows its spies only with ssc=true, and only while it has no receiver', () => {
    const driver = new SteppedDriver();
    const publishers = [driver.connect(`${OUTGOING}|ssc=true`, status(0, { window: 0 }))];
    const spies = [driver.join(SPY)];
    publishers.push(driver.publishExclusively(OUTGOING));
    spies.push(driver.image());
    for (const [i, publisher] of publishers.entries()) {
      publisher.offer(64);
      spies[i]!.readTo(64);
    }
    assert.deepEqual(driver.values('snd-pos'), [0, 0]);
    driver.receive(lastStatus(0, { window: 0 }));
    assert.deepEqual(
      [driver.values('snd-pos', 'snd-lmt'), publishers.map(({ isConnected }) => isConnected)],
      [
        [64, 0, 64, 0],
        [true, false],
      ],
    );
  });

  it('lets its publications take turns in being the first', () => {
    const driver = new SteppedDriver({ networkPublicationMaxMessagesPerSend: 1 });
    const publishers = [1, 2, 3].map((streamId) => driver.publish(`${OUTGOING}|session-id=${SESSION_ID}`, streamId));
    driver.receive(...[1, 2, 3].map((streamId) => status(0, { streamId })));
    driver.sent();
    for (const publisher of publishers) {
      publisher.append(1024, 3);
    }
    const turns = publishers.map(() => {
      driver.cycle();
      return driver
        .sent()
        .map(({ streamId }) => streamId)
        .join('');
    });
    assert.deepEqual(turns.sort(), ['123', '231', '312']);
  });

  it('accepts status messages within half a term of its position', () => {
    const driver = new SteppedDriver();
    driver.publish(`${OUTGOING}|${startingAt(TERM_LENGTH)}`);
    const rejections = [-WINDOW - 32, -WINDOW, WINDOW, WINDOW + 32].map((distance) => {
      driver.receive(status(TERM_LENGTH + distance));
      return driver.count('STATUS_MESSAGES_REJECTED');
    });
    assert.deepEqual(rejections, [1, 1, 1, 2]);
  });

  it('ignores feedback for other streams, from other addresses, and from before the start of the stream', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(OUTGOING);
    driver.receive(
      status(0, { streamId: 9 }),
      nak(0, 32, { sessionId: 9 }),
      status(-32),
      roundTrip(1),
      responseSetup(3),
    );
    driver.receive(
      status(0, OTHER),
      status(0, OTHER),
      status(0, { peer: '10.0.0.2:4001' }),
      nak(0, 32, { termOffset: TERM_LENGTH }),
    );
    assert.deepEqual([publisher.isConnected, driver.sent()], [false, [setup(0)]]);
    driver.assertCounts({
      STATUS_MESSAGES_RECEIVED: 2,
      STATUS_MESSAGES_REJECTED: 1,
      NAK_MESSAGES_RECEIVED: 0,
      INVALID_PACKETS: 1,
    });
    driver.receive(roundTrip(5, { flags: 0x80 }));
    assert.deepEqual(driver.sent(), [roundTrip(5)]);
  });

  it('stops its publishers 5 s after the last status message of its last receiver', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(DYNAMIC);
    publisher.offer(64);
    driver.receive(status(0, OTHER), status(0, { receiverId: 9n }));
    driver.pass(SECOND);
    driver.receive(lastStatus(0), status(0, { receiverId: 9n }), lastStatus(0, { receiverId: 10n }));
    assert.deepEqual(
      driver.around(5 * SECOND - 1, () => [publisher.isConnected, publisher.limit]),
      [
        [true, 64 + WINDOW],
        [false, 64],
      ],
    );
    driver.receive(status(0), status(0, OTHER), lastStatus(0));
    assert(publisher.isConnected);
    driver.receive(lastStatus(0, OTHER));
    assert(!publisher.isConnected);
  });

  it('is disconnected when the port of its receiver has been closed for 10 ms without a status message', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    driver.client.identify(VERSION_INFO);
    const refuseAfter = (ns: number) => {
      driver.socket.isRefused = true;
      driver.pass(ns);
      return publisher.isConnected;
    };
    refuseAfter(1);
    driver.receive(status(0));
    assert.deepEqual([SECOND, 10 * MS - 1, 1].map(refuseAfter), [true, true, false]);
  });

  for (const [who, prepare] of Object.entries<(driver: SteppedDriver) => void>({
    'a Go client': () => {},
    'a Java client': ({ client }) => client.identify('version=1.47.4 commit=b1f3e6a2c4'),
    'a client that shares it with a Go client': (driver) => {
      driver.client.identify(VERSION_INFO);
      driver.newClient().addPublication(OUTGOING, STREAM_ID);
      driver.settle();
    },
  })) {
    it(`stays connected for the connection timeout although the port is closed, for ${who}`, () => {
      const driver = new SteppedDriver();
      const publisher = driver.connect();
      prepare(driver);
      const connected = [1, SECOND, 3.9 * SECOND, 0.2 * SECOND].map((ns) => {
        driver.socket.isRefused = true;
        driver.pass(ns);
        return publisher.isConnected;
      });
      assert.deepEqual(connected, [true, true, true, false]);
    });
  }

  it('keeps one term for retransmissions, and cleans what is older', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect();
    for (let position = WINDOW; position <= 4 * TERM_LENGTH; position += WINDOW) {
      publisher.offer(1024, 32);
      driver.receive(status(position));
      assert.deepEqual(publisher.limit, position + WINDOW);
    }
    assert.deepEqual(
      [-1024, -4, 0].map((offset) => publisher.wordAt(3 * TERM_LENGTH + offset)),
      [0, 0, 1024],
    );
    driver.sent();
    const oldest = 4 * TERM_LENGTH - WINDOW - TERM_LENGTH / 8;
    driver.receive(nak(oldest - 1024, 1024), nak(oldest + 32, 1024), nak(4 * TERM_LENGTH, 1024), nak(oldest, 1024));
    assert.deepEqual(driver.sent(), [data(oldest, 1024)]);
    driver.receive(lastStatus(4 * TERM_LENGTH));
    assert.deepEqual(publisher.wordAt(3 * TERM_LENGTH), 1024);
  });

  it('retransmits after the delay, ignores the same NAK while it lingers, and counts and logs both', () => {
    const driver = new SteppedDriver(
      { retransmitUnicastDelayNs: MS, networkPublicationMaxMessagesPerSend: 1 },
      { events: 'RESEND,NAK_RECEIVED' },
    );
    driver.connect().offer(1024, 4);
    driver.sent();
    driver.receive(nak(1024, 2048));
    assert.deepEqual(
      driver.around(MS, () => driver.sent()),
      [[], [data(1024, 1024), data(2048, 1024)]],
    );
    const range = 'sessionId=1001 streamId=10 termId=7 termOffset=1024';
    assert.deepEqual(driver.logged(), [
      `NAK_RECEIVED address=10.0.0.2 port=4000 ${range} nakLength=2048 channel="${OUTGOING}"`,
      `RESEND ${range} resendLength=2048 channel="${OUTGOING}"`,
    ]);
    driver.around(10 * MS, () => driver.receive(nak(1024, 1024)));
    assert.deepEqual(
      driver.around(MS, () => driver.sent()),
      [[], [data(1024, 1024)]],
    );
    driver.receive(nak(0, 32));
    driver.pass(2 * MS);
    driver.assertCounts({ NAK_MESSAGES_RECEIVED: 4, RETRANSMITS_SENT: 2, RETRANSMITTED_BYTES: 3072 });
    assert.deepEqual(driver.values('snd-naks-received'), [4]);
  });

  it('repairs no more losses of a group at a time than max-resend, and nothing that it has not sent', () => {
    const driver = new SteppedDriver();
    driver.connect(`${DYNAMIC}|max-resend=2`, status(0, { window: 3072 })).offer(1024, 4);
    driver.sent();
    driver.receive(nak(3072, 1024), nak(0, 1024), nak(1024, 1024), nak(2048, 1024));
    assert.deepEqual(driver.sent(), [data(0, 1024), data(1024, 1024)]);
    driver.assertCounts({ RETRANSMIT_OVERFLOW: 1 });
  });

  it('writes the send time only into first fragments that have space for it', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(`${OUTGOING}|channel-snd-ts-offset=56`);
    publisher.offer(96, 1, { flags: 0x40 });
    publisher.offer(96, 1, { flags: 0x80 });
    publisher.offer(64);
    assert.deepEqual(
      [88, 96 + 88, 192 + 88].map((offset) => publisher.termAt(0).getBigInt64(offset)),
      [-1n, driver.platform.clock.epochTimeNs(), 0n],
    );
  });

  it('does not write the send time of a short message into the next one of its datagram', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(`${OUTGOING}|channel-snd-ts-offset=32`);
    publisher.offer(64, 2);
    assert.deepEqual([driver.sent(), publisher.wordAt(64)], [[data(0, 64, { bytes: 128 })], 64]);
  });

  it('lingers after its last publisher has gone, and then frees everything', () => {
    const driver = new SteppedDriver();
    const mapped = driver.count('BYTES_CURRENTLY_MAPPED');
    const channel = `${DYNAMIC}|fc=min|linger=2s|session-id=${SESSION_ID}`;
    const publisher = driver.connect(channel, status(0, { window: 1024 }));
    driver.publish(channel).close();
    driver.assertCounts({ BYTES_CURRENTLY_MAPPED: mapped + 3 * TERM_LENGTH + 4096 });
    publisher.offer(1024, 2);
    assert.deepEqual(publisher.endPosition, LogBufferDescriptor.NO_END_OF_STREAM);
    publisher.close();
    driver.pass(1, 3 * SECOND);
    assert.deepEqual(
      [publisher.endPosition, publisher.limit, driver.sent()],
      [2048, 2048, [data(0, 1024), heartbeat(1024)]],
    );
    driver.receive(status(1024));
    driver.pass(SECOND);
    assert.deepEqual(driver.sent(), [data(1024, 1024), endOfStream(2048)]);
    driver.receive(lastStatus(2048));
    assert.match(driver.refusal(driver.client.addPublication(channel, STREAM_ID)), /clashing sessionId=1001/);
    assert.deepEqual(
      driver.around(2 * SECOND, () => publisher.exists),
      [true, false],
    );
    assert.deepEqual(driver.held(), []);
    driver.assertCounts({ BYTES_CURRENTLY_MAPPED: mapped });
    driver.publish(channel);
  });

  it('forgets a stream that has ended, and keeps the others of its socket', () => {
    const driver = new SteppedDriver();
    const first = driver.connect();
    const second = driver.publishExclusively(OUTGOING);
    first.close();
    driver.receive(lastStatus(0));
    driver.pass(1, 1);
    driver.sent();
    driver.receive(status(0, { sessionId: SESSION_ID + 1 }), nak(0, 32));
    assert.deepEqual([first.exists, second.isConnected], [false, true]);
    driver.pass(SECOND);
    assert.deepEqual(
      driver.sent().map(({ sessionId }) => sessionId),
      [SESSION_ID + 1, SESSION_ID + 1],
    );
    driver.assertCounts({ NAK_MESSAGES_RECEIVED: 0, ERRORS: 0 });
  });

  it('ends a revoked stream for all of its publishers and spies, and keeps it until the last publisher has gone', () => {
    const driver = new SteppedDriver();
    const [first, second] = [driver.connect(), driver.publish(OUTGOING)];
    const spy = driver.join(SPY);
    first.close({ revoke: true });
    driver.pass(SECOND);
    driver.receive(setupRequest());
    assert.deepEqual(
      [second.isConnected, second.limit, second.endPosition, driver.lost(), driver.sent()],
      [false, 0, 0, [spy.subscription], [revocation(0)]],
    );
    driver.pass(60 * SECOND);
    assert(second.exists);
    second.close();
    driver.pass(1);
    assert.deepEqual(driver.held(), []);
    driver.assertCounts({ PUBLICATIONS_REVOKED: 1 });
  });

  it('lets spies join at the position of the sender, as long as it has something left for other spies', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(OUTGOING, status(0, { window: 1024 }));
    publisher.offer(1024, 2);
    const first = driver.join(SPY);
    publisher.close();
    const second = driver.join(SPY);
    assert.deepEqual([first.position, second.position, first.event.sourceIdentity], [1024, 1024, IPC]);
    driver.receive(status(1024));
    driver.subscribe(SPY);
    first.readTo(2048);
    driver.pass(1);
    assert.deepEqual([driver.gained(), driver.lost()], [[], []]);
    driver.unsubscribe(second.subscription);
    driver.pass(1);
    assert.deepEqual(driver.lost(), [first.subscription]);
  });
});

describe('the destinations of a publication', () => {
  const peersOf = (driver: SteppedDriver) =>
    driver
      .sent('DATA')
      .filter(({ frameLength }) => frameLength > 0)
      .map(({ peer }) => peer);

  it('take turns in being the first, and are removed by name, by address and by id', () => {
    const driver = new SteppedDriver();
    driver.world.setName('b', ['10.0.0.2']);
    const publisher = driver.publish(MANUAL);
    const ids = ['b:1', 'b:2', 'b:3'].map((to) =>
      driver.destination(Event.ADD_DESTINATION, publisher.id, `aeron:udp?endpoint=${to}`),
    );
    driver.receive(status(0));
    const ports = () => {
      publisher.offer(64);
      return peersOf(driver)
        .map((peer) => peer.at(-1))
        .join('');
    };
    assert.deepEqual([ports(), ports(), ports()].sort(), ['123', '231', '312']);
    const counts = ['b:9', 'unknown:1', 'b:1', '10.0.0.2:3'].flatMap((to) => {
      driver.destination(Event.REMOVE_DESTINATION, publisher.id, `aeron:udp?endpoint=${to}`);
      return driver.values('mdc-num-dest');
    });
    assert.deepEqual([counts, ports()], [[3, 3, 2, 1], '2']);
    driver.answer(
      driver.client.command(Event.REMOVE_DESTINATION_BY_ID, DestinationByIdMessageFlyweight.encode, {
        resourceRegistrationId: publisher.id,
        destinationRegistrationId: ids[1]!,
      }),
    );
    assert.deepEqual([driver.values('mdc-num-dest'), ports()], [[0], '']);
  });

  it('are recognised by receiver id and port when they reject the stream from another address', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(MANUAL);
    const ids = ['10.0.0.3:4001', PEER, OTHER.peer].map((to) =>
      driver.destination(Event.ADD_DESTINATION, publisher.id, `aeron:udp?endpoint=${to}`),
    );
    const frame = rejection('no', { ...OTHER, peer: '10.0.0.9:4000', groupTag: 5n });
    driver.receive(status(0), status(0, OTHER), frame, frame);
    assert.deepEqual(
      driver.told(Event.ON_PUBLICATION_ERROR).map((event) => ({ ...event, sourceAddress: `${event.sourceAddress}` })),
      [
        {
          type: Event.ON_PUBLICATION_ERROR,
          registrationId: publisher.id,
          destinationRegistrationId: ids[2],
          sessionId: SESSION_ID,
          streamId: STREAM_ID,
          receiverId: 8n,
          groupTag: 5n,
          sourceAddress: frame.peer,
          errorCode: 13,
          errorMessage: 'no',
        },
      ],
    );
    driver.assertCounts({ ERROR_FRAMES_RECEIVED: 2, ERRORS: 1 });
  });

  it('all get a datagram again that the system did not accept for one of them', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(DYNAMIC);
    driver.receive(status(0, OTHER));
    driver.socket.room = 1;
    publisher.offer(64);
    driver.sent();
    driver.socket.room = 9;
    driver.settle();
    assert.deepEqual(peersOf(driver).sort(), [PEER, OTHER.peer]);
  });

  it('that have joined by themselves are dropped after 5 s of silence', () => {
    const driver = new SteppedDriver();
    const publisher = driver.connect(DYNAMIC);
    const rest = [status(0, { peer: '10.0.0.2:4001' }), status(0, OTHER)];
    driver.receive(...rest);
    driver.pass(SECOND);
    driver.receive(...rest);
    const observed = driver.around(4 * SECOND, () => {
      publisher.offer(64);
      return [...driver.values('mdc-num-dest'), ...peersOf(driver).sort()];
    });
    assert.deepEqual(observed, [
      [3, PEER, '10.0.0.2:4001', OTHER.peer],
      [2, '10.0.0.2:4001', OTHER.peer],
    ]);
  });

  for (const [multicastFlowControlStrategy, limit] of [
    ['max', 3072],
    ['io.aeron.driver.MinMulticastFlowControl', 1024],
    ['aeron_tagged_flow_control_strategy_supplier', 2048],
  ] as const) {
    it(`limit the sender as ${multicastFlowControlStrategy} says`, () => {
      const driver = new SteppedDriver({ multicastFlowControlStrategy, flowControlGroupTag: 5n });
      driver.connect(DYNAMIC, status(0, { window: 1024 }));
      driver.receive(
        status(0, { window: 2048, receiverId: 2n, groupTag: 5n }),
        status(0, { window: 3072, receiverId: 3n }),
      );
      assert.deepEqual(driver.values('snd-lmt'), [limit]);
    });
  }

  it('are counted and logged as they join and leave flow control, which connects the publication', () => {
    const driver = new SteppedDriver({}, { events: 'FLOW_CONTROL_RECEIVER_ADDED,FLOW_CONTROL_RECEIVER_REMOVED' });
    const channel = `${DYNAMIC}|fc=tagged,g:5/2,t:1s`;
    const [first, second] = [
      { receiverId: 1n, groupTag: 5n },
      { receiverId: 2n, groupTag: 5n },
    ];
    const publisher = driver.connect(channel, status(0, first));
    const state = () => [publisher.isConnected, ...driver.values('fc-receivers', 'snd-lmt')];
    assert.deepEqual(state(), [false, 1, 0]);
    driver.receive(status(0, second));
    assert.deepEqual(state(), [true, 2, WINDOW]);
    driver.pass(MS);
    driver.receive(rejection('no', first), status(0, second));
    assert.deepEqual(driver.around(SECOND, state), [
      [false, 1, WINDOW],
      [false, 0, WINDOW],
    ]);
    const line = (what: string, id: number, count: number) =>
      `FLOW_CONTROL_RECEIVER_${what} receiverId=${id} sessionId=1001 streamId=10 channel="${channel}" receiverCount=${count}`;
    assert.deepEqual(driver.logged(), [
      line('ADDED', 1, 1),
      line('ADDED', 2, 2),
      line('REMOVED', 1, 1),
      line('REMOVED', 2, 0),
    ]);
  });

  it('hold the sender back from their request for a setup until they join or time out, if they are of the group', () => {
    const driver = new SteppedDriver();
    const tagged = { groupTag: 5n, window: 1024 };
    driver.connect(`${DYNAMIC}|fc=tagged,g:5,t:1s`, status(0, tagged));
    const limitAfter = (request: object, position: number) => {
      driver.pass(200 * MS);
      driver.receive(setupRequest({ ...OTHER, ...request }));
      driver.pass(MS);
      driver.receive(status(position, tagged));
      return driver.values('snd-lmt')[0];
    };
    assert.deepEqual([limitAfter({}, 1024), limitAfter(tagged, 2048)], [2048, 2048]);
    assert.deepEqual(
      driver.around(SECOND - MS, () => driver.values('snd-lmt')),
      [[2048], [3072]],
    );
    driver.receive(status(2048, tagged));
    assert.deepEqual([limitAfter({}, 3072), limitAfter(tagged, 4096)], [4096, 4096]);
    driver.receive(status(4096, { ...OTHER, ...tagged }));
    assert.deepEqual(driver.values('snd-lmt'), [5120]);
  });
});
