import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/internal.ts';
import { LogBufferDescriptor, readLogParameters } from '../../src/protocol/internal.ts';
import { Event, MS, SECOND, TERM_LENGTH } from './command-client.ts';
import {
  decodeFrame,
  heartbeat,
  INITIAL_TERM_ID,
  PEER,
  responseSetup,
  SESSION_ID,
  STREAM_ID,
  setup,
  setupRequest,
  status,
  WINDOW,
} from './frames.ts';
import {
  DYNAMIC,
  INCOMING,
  IPC,
  MANUAL,
  MULTICAST,
  OUTGOING,
  SPY,
  SteppedDriver,
  startingAt,
} from './stepped-driver.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const UNTETHERED = 'untethered-window-limit-timeout=1s|untethered-linger-timeout=2s|untethered-resting-timeout=3s';
const GIVEN_TIMEOUTS = {
  untetheredWindowLimitTimeoutNs: SECOND,
  untetheredLingerTimeoutNs: 2 * SECOND,
  untetheredRestingTimeoutNs: 3 * SECOND,
};
const PUBLICATION = {
  type: LogBufferDescriptor.LOG_BUFFER_TYPE_CONCURRENT_PUBLICATION,
  initialTermId: INITIAL_TERM_ID,
  mtuLength: 1408,
  termLength: TERM_LENGTH,
  pageSize: 4096,
  publicationWindowLength: WINDOW,
  receiverWindowLength: 0,
  socketSndbufLength: 0,
  socketRcvbufLength: 128 * KIB,
  osDefaultSocketSndbufLength: 208 * KIB,
  osDefaultSocketRcvbufLength: 208 * KIB,
  osMaxSocketSndbufLength: 16 * MIB,
  osMaxSocketRcvbufLength: 16 * MIB,
  maxResend: 16,
  entityTag: -1,
  responseCorrelationId: -1,
  lingerTimeoutNs: 5 * SECOND,
  untetheredWindowLimitTimeoutNs: 5 * SECOND,
  untetheredLingerTimeoutNs: 5 * SECOND,
  untetheredRestingTimeoutNs: 10 * SECOND,
  group: false,
  isResponse: false,
  rejoin: false,
  reliable: false,
  sparse: true,
  signalEos: true,
  spiesSimulateConnection: false,
  tether: false,
};
const IMAGE = {
  ...PUBLICATION,
  type: LogBufferDescriptor.LOG_BUFFER_TYPE_PUBLICATION_IMAGE,
  publicationWindowLength: 0,
  receiverWindowLength: WINDOW,
  maxResend: 0,
  entityTag: 0,
  responseCorrelationId: 0,
  lingerTimeoutNs: 0,
  rejoin: true,
  reliable: true,
  signalEos: false,
  tether: true,
};

describe('the log of a stream', () => {
  it('has the parameters of the channel of its publication, and the defaults for all others', () => {
    const driver = new SteppedDriver();
    for (const [channel, expected] of [
      [OUTGOING, {}],
      [IPC, { socketRcvbufLength: 0 }],
      [
        `${MANUAL}|${UNTETHERED}|tags=1,2|linger=4s|eos=false|ssc=true|sparse=false|max-resend=3`,
        {
          ...GIVEN_TIMEOUTS,
          group: true,
          entityTag: 2,
          lingerTimeoutNs: 4 * SECOND,
          signalEos: false,
          spiesSimulateConnection: true,
          sparse: false,
          maxResend: 3,
        },
      ],
      [
        `${MULTICAST}|term-length=128k|mtu=2k|pub-wnd=4k|so-sndbuf=8k|so-rcvbuf=16k`,
        {
          group: true,
          termLength: 128 * KIB,
          mtuLength: 2 * KIB,
          publicationWindowLength: 4 * KIB,
          socketSndbufLength: 8 * KIB,
          socketRcvbufLength: 16 * KIB,
        },
      ],
      [
        'aeron:udp?control-mode=response|response-correlation-id=prototype|term-length=1m',
        { isResponse: true, responseCorrelationId: -2 },
      ],
    ] as const) {
      const { id, log } = driver.publish(channel);
      assert.deepEqual(readLogParameters(log.metaData), { ...PUBLICATION, ...expected, correlationId: id });
    }
  });

  it('takes the defaults for its medium from the options of the driver', () => {
    const driver = new SteppedDriver({
      ipcTermBufferLength: 2 * TERM_LENGTH,
      ipcMtuLength: 2048,
      mtuLength: 1024,
      ipcPublicationTermWindowLength: 4096,
      publicationTermWindowLength: MIB,
      untetheredLingerTimeoutNs: 9,
    });
    const type = LogBufferDescriptor.LOG_BUFFER_TYPE_EXCLUSIVE_PUBLICATION;
    for (const [channel, expected] of [
      [OUTGOING, { mtuLength: 1024 }],
      [IPC, { mtuLength: 2048, termLength: 2 * TERM_LENGTH, publicationWindowLength: 4096, socketRcvbufLength: 0 }],
    ] as const) {
      const { id, log } = driver.publishExclusively(channel);
      assert.deepEqual(readLogParameters(log.metaData), {
        ...PUBLICATION,
        ...expected,
        type,
        untetheredLingerTimeoutNs: 9,
        correlationId: id,
      });
    }
  });

  for (const [params, termLength, expected] of [
    ['', TERM_LENGTH, {}],
    ['|sparse=false', 2 * TERM_LENGTH, { receiverWindowLength: TERM_LENGTH }],
    [
      `|${UNTETHERED}|sparse=false|reliable=false|rejoin=false|tether=false|group=true|rcv-wnd=4k|so-sndbuf=8k`,
      TERM_LENGTH,
      {
        ...GIVEN_TIMEOUTS,
        sparse: false,
        reliable: false,
        rejoin: false,
        tether: false,
        group: true,
        receiverWindowLength: 4096,
        socketSndbufLength: 8192,
      },
    ],
  ] as const) {
    it(`has the parameters of its sender and of ${INCOMING}${params}`, () => {
      const { id, log } = new SteppedDriver().accept(INCOMING + params, setup(0, { termLength, mtu: 2048 }));
      assert.deepEqual(readLogParameters(log.metaData), {
        ...IMAGE,
        ...expected,
        termLength,
        mtuLength: 2048,
        correlationId: id,
      });
    });
  }

  it('is sparse as its oldest subscription says', () => {
    const driver = new SteppedDriver();
    driver.subscribe(`${INCOMING}|sparse=false`);
    driver.subscribe(INCOMING);
    driver.receive(setup(0));
    assert.deepEqual(
      readLogParameters(driver.client.mapLog(driver.told(Event.ON_AVAILABLE_IMAGE)[0]!).metaData).sparse,
      false,
    );
  });

  it('starts empty, with a default header for its publishers', () => {
    const driver = new SteppedDriver();
    for (const [i, channel] of [`${IPC}?`, `${OUTGOING}|`].entries()) {
      const publisher = driver.publish(channel + startingAt(64));
      const header = AtomicBuffer.allocate(32);
      LogBufferDescriptor.applyDefaultHeader(publisher.log.metaData, header, 0);
      assert.deepEqual(
        decodeFrame(Buffer.from(header.copyBytes(0, 32)), PEER),
        heartbeat(64, { sessionId: SESSION_ID + i }),
      );
      assert.deepEqual([publisher.wordAt(64), publisher.limit], [0, 64]);
    }
  });
});

describe('the channels of clients', () => {
  const position = (termId: number, termOffset: number) => `init-term-id=7|term-id=${termId}|term-offset=${termOffset}`;

  it('are accepted for publications up to each limit, and refused beyond it without a trace', () => {
    const driver = new SteppedDriver();
    for (const [accepted, refused, message] of [
      ['mtu=64', 'mtu=32', /must be above 32/],
      ['mtu=96', 'mtu=80', /not a multiple/],
      ['mtu=8192', 'mtu=8224', /max message length/],
      ['term-length=512k|mtu=65504', 'term-length=512k|mtu=65536', /at most 65504/],
      ['term-length=64k', 'term-length=32k', /term-length=32k/],
      ['so-sndbuf=1408', 'so-sndbuf=1407', /mtu=1408 so-sndbuf=1407 channel=/],
      ['so-rcvbuf=0', 'so-rcvbuf=-1', /so-rcvbuf/],
      ['so-rcvbuf=2147483647', 'so-rcvbuf=2g', /so-rcvbuf/],
      ['pub-wnd=1408', 'pub-wnd=1407', /less than the mtu/],
      ['pub-wnd=32768', 'pub-wnd=32769', /half the term-length/],
      ['max-resend=1', 'max-resend=0', /max-resend=0/],
      ['max-resend=256', 'max-resend=257', /max-resend=257/],
      ['ttl=0', 'ttl=-1', /0 to 255/],
      ['ttl=255', 'ttl=256', /0 to 255/],
      ['eos=true', 'eos=yes', /one of true, false/],
      ['stream-id=10', 'stream-id=11', /does not match/],
      ['session-id=2147483646', 'session-id=2147483648', /32-bit/],
      ['tags=1,-2', 'tags=2,-1', /reserved/],
      ['tags=3,4', 'tags=5,x', /must be a number/],
      ['response-correlation-id=-1', 'response-correlation-id=-2', /greater than or equal/],
      ['response-correlation-id=-1', 'response-correlation-id=x', /greater than or equal/],
      ['response-correlation-id=-1', 'response-correlation-id=9999', /unable to find response subscription/],
      ['fc=min,rrwm:1', 'fc=min,rrwm:0', /at least 1/],
      ['fc=min,g:/0', 'fc=min,g:/-1', /at least 0/],
      ['fc=min,g:/2147483647', 'fc=min,g:/2147483648', /group min size/],
      ['fc=tagged,g:9223372036854775807', 'fc=tagged,g:9223372036854775808', /64-bit/],
      ['fc=max', 'fc=fast', /there are max, min, tagged$/],
      ['gtag=9223372036854775807', 'gtag=9223372036854775808', /valid long/],
      ['channel-snd-ts-offset=2147483646', 'channel-snd-ts-offset=2147483648', /valid integer/],
      ['endpoint=10.0.0.2:65535', 'endpoint=10.0.0.2:65536', /0 to 65535/],
      ['interface=10.0.0.1:65535', 'interface=10.0.0.1:65536', /0 to 65535/],
      [position(7, 0), position(7, -32), /out of range/],
      [position(7, 32), position(7, 16), /multiple/],
      [position(7, TERM_LENGTH), position(7, TERM_LENGTH + 32), /> term-length/],
      [position(8, 0), position(6, 0), /difference/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addPublication(`${MANUAL}|${refused}`, STREAM_ID)), message);
      assert.deepEqual(driver.held(), [], refused);
      driver.publish(`${MANUAL}|linger=0|${accepted}`).close();
      driver.pass(1, 1);
    }
  });

  it('are refused for subscriptions without a trace', () => {
    const driver = new SteppedDriver({ socketRcvbufLength: 0, publicationTermBufferLength: MIB });
    for (const [params, message] of [
      ['term-id=1', /complete set/],
      ['term-offset=0', /complete set/],
      ['init-term-id=1', /complete set/],
      ['term-id=1|term-offset=0', /complete set/],
      ['init-term-id=1|term-id=1', /complete set/],
      [position(7, 2 ** 30 + 32), /out of range/],
      ['tether=no', /one of true, false/],
      ['cc=fast', /unknown congestion control/],
      ['control=10.0.0.2:0', /control has port=0/],
      ['rcv-wnd=4097|so-rcvbuf=4k', /rcv-wnd=4097 so-rcvbuf=4096 channel=/],
      ['rcv-wnd=209k', /so-rcvbuf=212992 \(OS default\) channel=/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addSubscription(`${INCOMING}|${params}`)), message);
      assert.deepEqual(driver.held(), [], params);
    }
    driver.subscribe(`${INCOMING}|rcv-wnd=208k|${position(7, 2 ** 30)}`);
  });

  it('share a publication only when they agree with it', () => {
    const driver = new SteppedDriver();
    const first = driver.publish(`${OUTGOING}|so-sndbuf=2k`);
    for (const [params, message] of [
      ['mtu=2k', /different 'mtu': existing=1408 requested=2048/],
      ['mtu=4k', /so-sndbuf=2048 existingChannel=/],
      ['session-id=3', /different 'session-id'/],
      [position(7, 32), /different 'term-offset'/],
      ['ssc=true', /different spiesSimulateConnection/],
      ['so-sndbuf=4k', /so-sndbuf=4096 does not match existing value of 2048/],
      ['so-rcvbuf=4k', /so-rcvbuf=4096 does not match existing value of 131072/],
      ['channel-snd-ts-offset=0', /option conflicts/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addPublication(`${OUTGOING}|${params}`, STREAM_ID)), message);
    }
    const second = driver.publish(`${OUTGOING}|so-sndbuf=2k|mtu=1408|${position(7, 0)}`);
    assert.deepEqual(second.event, { ...first.event, correlationId: second.id });
  });

  for (const channel of [IPC, OUTGOING]) {
    it(`share no publication on ${channel} that is exclusive, closed, or of another stream or channel`, () => {
      const driver = new SteppedDriver();
      driver.publish(MANUAL);
      driver.publish(channel).close();
      const publishers = [
        driver.publishExclusively(channel),
        driver.publish(channel, 11),
        driver.publish(channel),
        driver.publishExclusively(channel),
      ];
      assert.deepEqual(
        publishers.map(({ event }) => event.registrationId),
        publishers.map(({ id }) => id),
      );
    });
  }

  it('share the images of a subscription only when they agree with it', () => {
    const driver = new SteppedDriver();
    driver.subscribe(`${INCOMING}|rcv-wnd=4k|so-rcvbuf=4k|tags=1`);
    const channel = `${INCOMING}|rcv-wnd=4k`;
    for (const [other, message] of [
      [INCOMING, /so-rcvbuf=4096 existingChannel=/],
      [`${channel}|so-sndbuf=4k`, /existing value of OS default/],
      [`${channel}|channel-rcv-ts-offset=0`, /subscription: channel-rcv-ts-offset=0/],
      [`${channel}|reliable=false|tags=1`, /subscription: reliable=false/],
      [`${channel}|rejoin=false`, /subscription: rejoin=false/],
      [`${channel}|control-mode=response`, /subscription: isResponse=true/],
      [`${channel}|tags=2`, /channel error/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addSubscription(other, STREAM_ID)), message);
    }
    driver.subscribe(`${channel}|reliable=false`, 11);
    driver.subscribe(`${channel}|reliable=false|session-id=3`);
    driver.subscribe('aeron:udp?tags=1|rcv-wnd=4k');
    assert.deepEqual(driver.network.sockets.length, 1);
  });

  it('refer to the socket, the session and the lengths of a publication by its tags', () => {
    const driver = new SteppedDriver();
    const first = driver.publish(`${OUTGOING}|tags=1,2|mtu=2k|term-length=128k`);
    const { event, log } = driver.publish('aeron:udp?tags=1|session-id=tag:2', 11);
    assert.deepEqual(
      [event.channelStatusCounterId, event.sessionId, log.termLength, readLogParameters(log.metaData).mtuLength],
      [first.event.channelStatusCounterId, SESSION_ID, 128 * KIB, 2048],
    );
    driver.publish(`${OUTGOING}|session-id=tag:2|mtu=2k|term-length=128k`, 12);
    for (const [channel, message] of [
      [`${OUTGOING}|session-id=tag:2|mtu=1k`, /mtu=1024 does not match/],
      [`${OUTGOING}|session-id=tag:2|term-length=64k`, /term-length=65536 does not match/],
      [`${OUTGOING}|session-id=tag:3`, /must reference a network publication/],
      [`${IPC}?session-id=tag:2`, /must reference an IPC publication/],
      [`${IPC}?tags=1,2`, /already in use/],
      ['aeron:udp?tags=9', /must have explicit control/],
      ['aeron:udp?tags=1|endpoint=0.0.0.0:9', /mismatched endpoint/],
      [`${MANUAL}|tags=1`, /mismatched control-mode/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addPublication(channel)), message);
    }
    driver.publish(`${OUTGOING}|tags=5`, 13);
    driver.publish(`${DYNAMIC}|tags=6`);
    assert.deepEqual([driver.network.sockets.length, driver.join('aeron-spy:aeron:udp?tags=1').id], [3, first.id]);
  });

  it('that name a socket by its tag share the session ids of that socket, and give theirs back', () => {
    const driver = new SteppedDriver();
    driver.publish(`${OUTGOING}|tags=1|session-id=4`);
    for (let i = 0; i < 2; i++) {
      driver.publishExclusively('aeron:udp?tags=1|session-id=5').close();
      driver.pass(1, 6 * SECOND);
    }
    assert.match(
      driver.refusal(driver.client.addExclusivePublication('aeron:udp?tags=1|session-id=4', STREAM_ID)),
      /clashing/,
    );
  });

  it('of spies match only their own channel, stream and session', () => {
    const driver = new SteppedDriver();
    driver.publish(OUTGOING);
    driver.publish(IPC);
    for (const channel of [`aeron-spy:${INCOMING}`, `${SPY}|session-id=3`, 'aeron-spy:aeron:udp?tags=1', INCOMING]) {
      driver.subscribe(channel);
    }
    driver.subscribe(SPY, 11);
    const matching = driver.subscribe(`${SPY}|session-id=${SESSION_ID}`);
    assert.deepEqual(driver.gained(), [matching]);
  });

  it('of destinations have no parameters that belong to the whole stream', () => {
    const driver = new SteppedDriver();
    const [publication, subscription] = [driver.publish(MANUAL).id, driver.subscribe(MANUAL)];
    const refusal = (command: number, id: number, channel: string) =>
      driver.refusal(driver.client.destination(command, id, channel));
    for (const params of [
      'mtu=1k',
      'rcv-wnd=4k',
      'so-rcvbuf=4k',
      'so-sndbuf=4k',
      'response-correlation-id=1',
      'control-mode=response',
      'eos=no',
    ]) {
      assert.match(refusal(Event.ADD_DESTINATION, publication, `${OUTGOING}|${params}`), /^INVALID_CHANNEL/);
      assert.match(refusal(Event.ADD_RCV_DESTINATION, subscription, `${INCOMING}|${params}`), /^INVALID_CHANNEL/);
    }
    for (const channel of [SPY, `${IPC}?endpoint=${PEER}`, MANUAL, 'aeron:udp?endpoint=10.0.0.2:0']) {
      assert.match(refusal(Event.ADD_DESTINATION, publication, channel), /^INVALID_CHANNEL/);
    }
    assert.match(
      refusal(Event.REMOVE_RCV_DESTINATION, driver.subscribe(INCOMING), INCOMING),
      /^INVALID_CHANNEL.*manual control/,
    );
    assert.match(refusal(Event.REMOVE_RCV_DESTINATION, publication, INCOMING), /^UNKNOWN_SUBSCRIPTION/);
  });
});

describe('the sockets of channels', () => {
  it('have room for two windows, for many senders at a known port, and for destinations that are off', () => {
    const driver = new SteppedDriver();
    for (const channel of [OUTGOING, DYNAMIC, `${MANUAL}|so-sndbuf=8k|so-rcvbuf=10m`]) {
      driver.publish(channel);
    }
    driver.destination(Event.ADD_RCV_DESTINATION, driver.subscribe(`${MANUAL}|so-rcvbuf=3m|so-sndbuf=4k`), INCOMING);
    assert.deepEqual(
      driver.network.sockets.map(({ options, peer }) => [options.receiveBufferLength, options.sendBufferLength, peer]),
      [
        [256 * KIB, 0, PEER],
        [4 * MIB, 16 * MIB, undefined],
        [16 * MIB, 8 * KIB, undefined],
        [6 * MIB, 4 * KIB, undefined],
      ],
    );
  });

  it('join their groups with the time to live of the channel or the driver, and are all closed again', () => {
    const driver = new SteppedDriver({ socketMulticastTtl: 3 });
    const publisher = driver.publish(`${MULTICAST}|ttl=255`);
    const subscription = driver.subscribe(MULTICAST);
    assert.deepEqual(
      driver.network.sockets.map(({ options, peer }) => [
        options.bind.key,
        options.multicastGroup?.host,
        options.multicastInterface?.address.host,
        options.multicastTtl,
        peer,
      ]),
      [
        ['0.0.0.0:7000', '224.0.1.2', '10.0.0.1', 255, undefined],
        ['0.0.0.0:0', undefined, '10.0.0.1', 255, undefined],
        ['0.0.0.0:7000', '224.0.1.1', '10.0.0.1', 3, undefined],
      ],
    );
    assert.deepEqual(driver.sent(), [setup(0, { peer: '224.0.1.1:7000', flags: 0x40, ttl: 255 })]);
    assert(driver.held().includes(`snd-channel: ${MULTICAST}|ttl=255 0.0.0.0:7000`));
    driver.receive(status(0));
    assert(publisher.isConnected);
    publisher.close();
    driver.unsubscribe(subscription);
    driver.pass(1, 6 * SECOND);
    assert.deepEqual(driver.held(), []);
  });

  it('are found by their tags when their addresses are equal, also after one has closed', () => {
    const driver = new SteppedDriver();
    const first = driver.publish(`${OUTGOING}|tags=1`);
    const second = driver.publish(`${OUTGOING}|tags=2`);
    const again = driver.publish('aeron:udp?tags=1');
    assert.equal(again.log.path, first.log.path);
    first.close();
    again.close();
    driver.pass(1, 6 * SECOND, 6 * SECOND, 1);
    assert.equal(driver.network.sockets.length, 1);
    for (const channel of ['aeron:udp?tags=2', OUTGOING]) {
      assert.equal(driver.publish(channel).log.path, second.log.path);
    }
  });

  it('are shared by the subscriptions of a group that have the same tag', () => {
    const driver = new SteppedDriver();
    for (const tag of [1, 2, 1, 2]) {
      driver.subscribe(`${MULTICAST}|tags=${tag}`);
    }
    assert.equal(driver.values('rcv-channel').length, 2);
  });

  it('take their ports from the configured ranges, and give them back', () => {
    const driver = new SteppedDriver({ senderWildcardPortRange: '100 100', receiverWildcardPortRange: '65535 65535' });
    const anyPort = 'aeron:udp?endpoint=10.0.0.1:0';
    driver.publish(OUTGOING);
    driver.publish('aeron:udp?control=10.0.0.1:0|control-mode=dynamic');
    const manual = driver.subscribe(MANUAL);
    driver.destination(Event.ADD_RCV_DESTINATION, manual, anyPort);
    assert.match(driver.refusal(driver.client.addSubscription(anyPort)), /no available ports/);
    driver.destination(Event.REMOVE_RCV_DESTINATION, manual, anyPort);
    driver.subscribe(anyPort);
    assert.deepEqual(driver.held().slice(-2), ['10.0.0.1:100', '10.0.0.1:65535']);
  });

  it('keep their ports when another channel with that port fails or closes', () => {
    const driver = new SteppedDriver({ receiverWildcardPortRange: '5000 5000' });
    driver.subscribe(`${INCOMING}|tags=1`);
    assert.match(driver.refusal(driver.client.addSubscription(`${INCOMING}|tags=2`)), /channel error/);
    driver.unsubscribe(driver.subscribe('aeron:udp?endpoint=127.0.0.1:5000'));
    assert.match(driver.refusal(driver.client.addSubscription('aeron:udp?endpoint=10.0.0.1:0')), /no available ports/);
  });
});

describe('response channels', () => {
  const RESPONSES = `aeron:udp?control-mode=response|control=${PEER}`;

  it('give a requester only the session that the server announces', () => {
    const driver = new SteppedDriver();
    driver.unsubscribe(driver.subscribe(RESPONSES));
    assert.deepEqual(driver.held(), []);
    const subscription = driver.subscribe(RESPONSES);
    driver.unsubscribe(driver.subscribe(RESPONSES, 11));
    driver.sent();
    driver.publish(`${OUTGOING}|response-correlation-id=${subscription}`);
    driver.receive(setup(0, { sessionId: 5 }));
    driver.receiveAt(1, responseSetup(5), responseSetup(5));
    assert.deepEqual(driver.sent(), [
      setup(0, { flags: 0x80 }),
      setupRequest({ sessionId: 5 }),
      setupRequest({ sessionId: 5 }),
    ]);
    driver.receive(setup(0, { sessionId: 4 }), setup(0, { sessionId: 5 }));
    const { event, log } = driver.image();
    assert.deepEqual([event.sessionId, readLogParameters(log.metaData).isResponse], [5, true]);
    driver.unsubscribe(subscription);
    driver.receiveAt(1, responseSetup(5));
    driver.pass(2 * SECOND, 1);
    assert.deepEqual(driver.values('rcv-'), []);
  });

  it('with a session id of their own receive that session, and close their socket at their end', () => {
    const driver = new SteppedDriver();
    driver.unsubscribe(driver.subscribe(`${RESPONSES}|session-id=5`));
    assert.deepEqual(driver.held(), []);
    assert.deepEqual(driver.accept(`${RESPONSES}|session-id=5`, setup(0, { sessionId: 5 })).event.sessionId, 5);
  });

  it('are announced by a server until the requester has connected, and send only to that', () => {
    const driver = new SteppedDriver();
    const image = driver.accept(INCOMING, setup(0, { flags: 0x80 }));
    const channel = 'aeron:udp?control-mode=response|control=10.0.0.1:6000|session-id=5|term-length=128k';
    driver.publish(`${channel}|response-correlation-id=${image.id}`);
    assert.deepEqual(driver.sent(), [responseSetup(5), status(0)]);
    const requester = { sessionId: 5, peer: '10.0.0.2:4001' };
    driver.receiveAt(1, setupRequest(requester));
    driver.pass(201 * MS);
    assert.deepEqual(driver.sent(), [
      setup(0, { ...requester, termLength: 2 * TERM_LENGTH }),
      responseSetup(5),
      status(0),
    ]);
    driver.receiveAt(1, status(0, requester));
    driver.pass(201 * MS);
    assert.deepEqual(driver.sent('RESPONSE_SETUP'), []);
    driver.publish(`${channel}|response-correlation-id=${image.id}`);
    assert.deepEqual(driver.sent('RESPONSE_SETUP'), [responseSetup(5)]);

    driver.receive(setup(0, { sessionId: 2 }));
    for (const [id, message] of [
      [-1, /no response-correlation-id/],
      [999, /not found/],
      [driver.image().id, /did not request/],
    ] as const) {
      assert.match(driver.refusal(driver.client.addPublication(`${channel}|response-correlation-id=${id}`)), message);
    }
  });

  it('keep the responses of two requesters over IPC apart', () => {
    const driver = new SteppedDriver();
    const responses = `${IPC}?control-mode=response`;
    const subscriptions = [driver.subscribe(responses), driver.subscribe(responses)];
    for (const subscription of subscriptions.reverse()) {
      const request = driver.publish(`${IPC}?response-correlation-id=${subscription}`, 11);
      const response = driver.publish(`${responses}|response-correlation-id=${request.id}`);
      const image = driver.image();
      assert.deepEqual([image.id, image.subscription], [response.id, subscription]);
    }
  });
});
