import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, CachedNanoClock } from '../../src/agrona/internal.ts';
import * as protocol from '../../src/protocol/internal.ts';

const {
  ChannelUri,
  ChannelUriStringBuilder,
  DataHeaderFlyweight: Data,
  FrameDescriptor: Frame,
  FrameRefusal,
  HeaderFlyweight: Header,
  LogBufferDescriptor: Log,
  ResolutionEntryFlyweight: Resolution,
} = protocol;

describe('a channel', () => {
  const ipc = () => new ChannelUriStringBuilder().media('ipc');

  it('keeps every known parameter when it is built again', () => {
    const channel =
      'aeron:udp?tags=1,2|endpoint=a:1|interface=b|control=c:2|control-mode=manual|mtu=2k|term-length=64k|init-term-id=3|' +
      'term-id=3|term-offset=65536|session-id=4|ttl=5|reliable=true|linger=6s|alias=d|cc=cubic|fc=min|gtag=7|sparse=true|' +
      'eos=false|tether=false|group=true|rejoin=false|ssc=true|so-sndbuf=8k|so-rcvbuf=9k|rcv-wnd=10k|media-rcv-ts-offset=8|' +
      'channel-rcv-ts-offset=16|channel-snd-ts-offset=reserved|response-endpoint=e:3|response-correlation-id=11|nak-delay=12us|' +
      'untethered-window-limit-timeout=13s|untethered-linger-timeout=14s|untethered-resting-timeout=15s|max-resend=0|stream-id=16|pub-wnd=17k';
    const builder = new ChannelUriStringBuilder(channel);
    assert.equal(builder.validate().build(), channel);
    assert.throws(() => builder.clear().build(), /media is mandatory/);
    assert.equal(ipc().tags(5).build(), 'aeron:ipc?tags=5');
  });

  it('is built with values up to their limits, and with none beyond', () => {
    for (const [name, min, max, step] of [
      ['mtu', 32, 65_504, 32],
      ['streamId', -(2 ** 31), 2 ** 31 - 1, 1],
      ['termOffset', 0, 2 ** 30, 32],
    ] as const) {
      ipc()[name](min)[name](max);
      assert.throws(() => ipc()[name](min - step), { code: 'INVALID_CHANNEL' });
      assert.throws(() => ipc()[name](max + step), { code: 'INVALID_CHANNEL' });
    }
    assert.throws(() => ipc().sessionId('1e3'), { code: 'INVALID_CHANNEL' });
    for (const target of [ipc(), ChannelUri.parse('aeron:ipc')]) {
      target.initialPosition(0, 1, 65_536);
      for (const position of [-32, 16, 0.5]) {
        assert.throws(() => target.initialPosition(position, 1, 65_536), /initial position/);
      }
    }
    for (const left of ['initialTermId', 'termId', 'termOffset'] as const) {
      assert.throws(() => ipc().initialPosition(0, 1, 65_536)[left](undefined).validate(), /all or none/);
    }
  });

  it('for responses has terms of at most 16 MiB, and does not decide whether they are sparse', () => {
    const limited = ['sparse=false', 'term-length=16m', 'term-length=32m'].map((parameter) => {
      const uri = ChannelUri.parse(`aeron:udp?${parameter}`);
      protocol.limitResponseChannel(uri);
      return `${uri}`;
    });
    assert.deepEqual(limited, ['aeron:udp', 'aeron:udp?term-length=16m', 'aeron:udp?term-length=16777216']);
  });

  it('has an endpoint that is recognised as multicast, or as lacking brackets', () => {
    const groups = ['224.0.0.1:1', '239.255.255.255:1', '[FF02::1]:1'];
    assert.deepEqual(
      [...groups, '223.224.0.1:1', '240.0.0.1:1', '[fe80::1]:1', 'ffm:1'].filter(protocol.isMulticastEndpoint),
      groups,
    );
    assert.deepEqual(['::1:5', '::1', '[::1]:5', '10.0.0.1:5', '10.0.0.1', 'x:y:5'].map(protocol.withMissingBrackets), [
      '[::1]:5',
      '[::1]:port',
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('with a name waits while eight others are looked up, for at most 30 s', () => {
    const clock = new CachedNanoClock();
    const limit = new protocol.NameLimit(clock);
    const admitted = [0, 30e9 - 1, 30e9].map((nowNs) => {
      clock.update(nowNs);
      return [...'0123456789'].filter((source) => limit.isAdmitted({}, 'aeron:udp?endpoint=a:1', source)).length;
    });
    assert.deepEqual(admitted, [8, 0, 8]);
  });
});

describe('a frame', () => {
  it('has the same fields for those who read a term and those who read a datagram', () => {
    const buffer = AtomicBuffer.allocate(128);
    buffer.u8.fill(9);
    Data.encode(buffer, 64, 40, 0, 1, 64, 5, 6, 7);
    Frame.putFrameFlags(buffer, 64, 0xd0);
    Data.putReservedValue(buffer, 64, -8n);
    assert.deepEqual(
      [
        Frame.frameVersion,
        Frame.frameFlags,
        Frame.frameType,
        Frame.frameSessionId,
        Frame.frameTermId,
        Data.isRevoked,
        Data.reservedValue,
      ].map((read) => read(buffer, 64)),
      [0, 0xd0, 1, 5, 7, true, -8n],
    );
    Header.putFlags(buffer, 64, 0xe0);
    assert.equal(Data.isRevoked(buffer, 64), false);
    assert.deepEqual([...Data.createDefaultHeader(5, 6, 7).i32], [0, 0x1c000, 0, 5, 6, 7, 0, 0]);
    protocol.ResponseSetupFlyweight.encode(buffer, 32, 5, 6, 7);
    assert.deepEqual([...buffer.i32.subarray(8, 13)], [20, 0xb0000, 5, 6, 7]);
    assert.deepEqual([2 ** 16, 2 ** 30].map(Frame.computeMaxMessageLength), [2 ** 13, 2 ** 24]);
  });

  it('is accepted with the most extreme values that the protocol allows', () => {
    const buffer = AtomicBuffer.allocate(2048);
    const frames: [length: number, encode: () => unknown][] = [
      [8, () => Header.encodeHeader(buffer, 0, 8, 0, Header.HDR_TYPE_RES)],
      [32, () => Data.encode(buffer, 0, 32, 0, Header.HDR_TYPE_PAD, 0, 1, 1, 1)],
      [32, () => Data.encode(buffer, 0, 32, 0, Header.HDR_TYPE_DATA, 0, 1, 1, 1)],
      [40, () => protocol.SetupFlyweight.encode(buffer, 0, 0, 0, 1, 1, 1, 1, 65_536, 32, 0)],
      [1063, () => protocol.ErrorFlyweight.encode(buffer, 0, 1, 1, 1n, undefined, 1, 'x'.repeat(1024))],
    ];
    for (const [length, encode] of frames) {
      encode();
      assert.deepEqual([protocol.validateFrame(buffer, 0, length), Header.flags(buffer, 0)], [FrameRefusal.NONE, 0]);
    }
    const reasons = [
      'accepted',
      'too short',
      'of a wrong version',
      'of an unknown type',
      'of an impossible frame length',
      'not aligned to 32 bytes',
      'with fields out of their limits',
    ];
    assert.deepEqual(
      Object.values(FrameRefusal).map((refusal) => protocol.describeRefusal(refusal, buffer, 0, 8)),
      reasons.map((reason) => `ERR frame of 8 bytes is ${reason}`),
    );
    protocol.NakFlyweight.encode(buffer, 0, 1, 1, 1, 0, 0);
    assert(protocol.NakFlyweight.isValid(buffer, 0, 65_536));
    protocol.StatusMessageFlyweight.encode(buffer, 0, 0, 1, 1, 1, 0, 0, 1n, undefined);
    assert(protocol.StatusMessageFlyweight.isValid(buffer, 0, 65_536));
  });

  it('resolves names of 1 to 512 bytes, in entries of a known type', () => {
    const buffer = AtomicBuffer.allocate(1024);
    const entry = { flags: 0x80, udpPort: 0x102, ageInMs: 3, address: Uint8Array.of(4, 5, 6, 7), name: 'ab' };
    assert.deepEqual(
      [...buffer.copyBytes(0, Resolution.encode(buffer, 0, entry))],
      [1, 0x80, 2, 1, 3, 0, 0, 0, 4, 5, 6, 7, 2, 0, 97, 98],
    );
    const lengths = [0, 512, 513].map((nameLength) => {
      buffer.putInt16(12, nameLength);
      return Resolution.entryLength(buffer, 0, 1024);
    });
    assert.deepEqual(lengths, [0, 528, 0]);
    assert.equal(
      Resolution.encode(buffer, 0, { ...entry, address: new Uint8Array(16).fill(1), name: 'x'.repeat(512) }),
      544,
    );
    assert.equal(buffer.getInt8(0), 2);
    buffer.putInt8(0, 3);
    assert.equal(Resolution.decode(buffer, 0, 1024), undefined);
  });
});

describe('a term of 256 bytes', () => {
  function termWith(...frames: [offset: number, length: number, type?: number][]) {
    const term = AtomicBuffer.allocate(256);
    for (const [offset, length, type = Header.HDR_TYPE_DATA] of frames) {
      Header.encodeHeader(term, offset, length, 0, type);
    }
    return term;
  }

  it('is sent up to the first padding, and never beyond its end', () => {
    const scan = (term: AtomicBuffer, offset: number, limit: number) => [
      protocol.TermScanner.scanForAvailability(term, offset, limit),
      protocol.TermScanner.padding(),
    ];
    const padded = termWith([0, 64], [64, 96, Header.HDR_TYPE_PAD], [96, 32], [160, 96]);
    assert.deepEqual(
      [scan(padded, 0, 95), scan(padded, 0, 1000), scan(padded, 160, 1000)],
      [
        [64, 0],
        [96, 64],
        [96, 0],
      ],
    );
    assert.deepEqual(
      [scan(termWith([160, 97]), 160, 1000), scan(termWith([0, 2 ** 31 - 1]), 0, 1000)],
      [
        [0, 0],
        [0, 0],
      ],
    );
    assert.deepEqual(
      [63, 64].map((limit) => protocol.TermBlockScanner.scan(padded, 0, limit)),
      [0, 64],
    );
    assert.equal(protocol.TermBlockScanner.scan(padded, 64, 64), 64);
    assert.equal(protocol.TermGapScanner.scanForGap(padded, 1, 0, 256, { onGap: () => assert.fail() }), 256);
  });

  it('has a gap filled only when nothing has arrived in it', () => {
    const metaData = AtomicBuffer.allocate(4096);
    Log.storeDefaultFrameHeader(metaData, Data.createDefaultHeader(5, 6, 7));
    assert.equal(metaData.getInt32(268), 32);
    const terms = [32, 64, 128, 160].map((offset) => termWith([offset, 32]));
    assert.deepEqual(
      terms.map((term) => protocol.TermGapFiller.tryFillGap(metaData, term, 9, 64, 96)),
      [true, false, false, true],
    );
    assert.deepEqual([...terms[0]!.i32.subarray(16, 24)], [96, 0xc000, 64, 5, 6, 9, 0, 0]);
  });
});

describe('a log', () => {
  it('receives exactly the bytes of a short or long packet', () => {
    const packet = AtomicBuffer.copyOf(Uint8Array.from({ length: 1024 }, (_, i) => 1 + (i % 251)));
    for (const length of [32, 384, 416]) {
      const term = AtomicBuffer.allocate(length + 64);
      protocol.TermRebuilder.insert(term, 32, packet, 64, length);
      assert.deepEqual(
        Buffer.from(term.u8),
        Buffer.concat([Buffer.alloc(32), packet.copyBytes(64, length), Buffer.alloc(32)]),
      );
    }
  });

  it('stores each parameter without changing another one', () => {
    const empty = protocol.readLogParameters(AtomicBuffer.allocate(4096));
    for (const [name, zero] of Object.entries(empty)) {
      const metaData = AtomicBuffer.allocate(4096);
      const parameters = { ...empty, [name]: zero === false ? true : name === 'type' ? 2 : -2 };
      protocol.writeLogParameters(metaData, parameters);
      assert.deepEqual(protocol.readLogParameters(metaData), parameters);
    }
  });

  it('shows whether it is connected or revoked at the offsets of upstream', () => {
    const metaData = AtomicBuffer.allocate(4096);
    for (const value of [1, 0]) {
      Log.putIsConnected(metaData, value === 1);
      Log.putIsPublicationRevoked(metaData, value === 1);
      Log.putActiveTransportCount(metaData, value);
      assert.deepEqual(
        [136, 140, 496].map((offset) => metaData.getInt32(offset)),
        [value, value, value],
      );
      assert.equal(Log.isPublicationRevoked(metaData), value === 1);
    }
    Log.putEndOfStreamPosition(metaData, 7 * 2 ** 31 + 32);
    assert.equal(protocol.positionVolatile(metaData, 128 / 8), 7 * 2 ** 31 + 32);
  });
});

describe('a loss report', () => {
  it('takes a record that just fits, and a reader leaves out one that is cut off', () => {
    for (const [channel, source, length] of [
      ['', '', 48],
      ['abcd', 'efg', 55],
      ['abcde', 'f', 57],
    ] as const) {
      const write = (buffer: AtomicBuffer) => new protocol.LossReport(buffer).createEntry(1, 2, 3, 4, channel, source);
      const buffer = AtomicBuffer.allocate(length);
      assert.equal(write(AtomicBuffer.allocate(length - 1)), undefined);
      write(buffer)!.recordObservation(5, 7);
      assert.deepEqual([...buffer.i32.subarray(0, 11)], [2, 0, 6, 0, 2, 0, 7, 0, 3, 4, channel.length]);
      assert.deepEqual(protocol.readLossReport(buffer), [
        { count: 2, bytes: 6, firstMs: 2, lastMs: 7, sessionId: 3, streamId: 4, channel, source },
      ]);
      for (let cut = 0; cut < length; cut++) {
        assert.deepEqual(protocol.readLossReport(buffer.slice(0, cut)), []);
      }
    }
  });
});
