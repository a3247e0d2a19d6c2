import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as agrona from '../../src/agrona/internal.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const {
  AtomicBuffer,
  BroadcastReceiver,
  BroadcastTransmitter,
  ControlledMessageAction,
  CountersManager,
  DistinctErrorLog,
  ManyToOneRingBuffer,
} = agrona;
const counting = (length: number) => Uint8Array.from({ length }, (_, i) => 1 + (i % 251));
const newCounters = (count: number) =>
  new CountersManager(
    AtomicBuffer.allocate(count * 512),
    AtomicBuffer.allocate(count * 128),
    new agrona.CachedEpochClock(),
  );

describe('a buffer', () => {
  it('copies exactly the range, whichever way is the fastest for its length and alignment', () => {
    for (const length of [0, 1, 8, 31, 32, 33, 95, 127, 128, 1536, 1537]) {
      for (const [from, rest, to] of [
        [0, 0, 8],
        [0, 9, 0],
        [16, 9, 32],
        [1, 9, 8],
        [8, 9, 4],
      ] as const) {
        const source = AtomicBuffer.copyOf(counting(from + length + rest));
        const expected = new Uint8Array(to + length + 64);
        expected.set(source.copyBytes(from, length), to);
        const [put, got] = [AtomicBuffer.allocate(expected.length), AtomicBuffer.allocate(expected.length)];
        put.putBytes(to, source, from, length);
        source.getBytes(from, got, to, length);
        assert.deepEqual([put.u8, got.u8], [expected, expected]);
      }
    }
  });

  it('reaches its last word but no memory around it, and none after it is released', () => {
    const { buffer: arrayBuffer } = counting(64);
    const buffer = AtomicBuffer.over({ arrayBuffer, byteOffset: 16, length: 24, address: 0 }, 8);
    buffer.putInt16(12, -2);
    buffer.putInt8(14, 3);
    assert.deepEqual(
      [buffer.capacity, buffer.getInt16(12), buffer.getUint16(12), buffer.getInt32Volatile(12)],
      [16, -2, 0xfffe, 0x2803fffe],
    );
    assert.throws(() => buffer.slice(8, 9), /not aligned$/);
    assert.throws(() => new AtomicBuffer(arrayBuffer, -8, 8), { code: 'OUT_OF_BOUNDS' });
    buffer.release();
    assert.deepEqual([buffer.u8.length, buffer.i32.length, buffer.i64.length, buffer.f64.length], [0, 0, 0, 0]);
    assert.throws(() => buffer.copyBytes(0, 1), /may have been released/);
  });

  it('holds a ring of 8 bytes to 1 GiB, or a broadcast of 16 bytes to 1 GiB', () => {
    const checks = [
      [8, (capacity: number) => agrona.RingBufferDescriptor.checkCapacity(capacity + 768, 8)],
      [16, (capacity: number) => agrona.BroadcastBufferDescriptor.checkCapacity(capacity + 128)],
    ] as const;
    for (const [min, check] of checks) {
      assert.deepEqual([check(min), check(2 ** 30)], [min, 2 ** 30]);
      assert.throws(() => check(min / 2), { code: 'INVALID_CAPACITY' });
      assert.throws(() => check(2 ** 31), { code: 'INVALID_CAPACITY' });
    }
    assert.deepEqual(
      [8, 16].map((capacity) => new ManyToOneRingBuffer(AtomicBuffer.allocate(capacity + 768)).maxMsgLength),
      [0, 8],
    );
  });
});

describe('a ring buffer of 128 bytes', () => {
  /** Returns a ring to which empty messages were written, of which some were read. */
  function ringWith(written: number, read: number) {
    const ring = new ManyToOneRingBuffer(AtomicBuffer.allocate(128 + 768));
    for (let i = 0; i < written; i++) {
      ring.commit(ring.tryClaim(1, 0));
    }
    ring.read(() => {}, read);
    return ring;
  }

  it('wraps a message around only when there is room for all of it at the start', () => {
    const outcomes = [ringWith(16, 2), ringWith(16, 3), ringWith(15, 1), ringWith(15, 2), ringWith(15, 3)].map(
      (ring) => [ring.tryClaim(1, 16), ring.producerPosition()],
    );
    assert.deepEqual(outcomes, [
      [-2, 128],
      [8, 152],
      [-2, 120],
      [-2, 128],
      [8, 152],
    ]);
  });

  it('sees the room that the consumer has made since a producer last looked', () => {
    const ring = ringWith(16, 16);
    for (let i = 0; i < 14; i++) {
      ring.commit(ring.tryClaim(1, 0));
    }
    ring.read(() => {}, 3);
    assert.deepEqual([ring.tryClaim(1, 16), ring.size()], [8, 128]);
  });

  for (const read of ['read', 'controlledRead'] as const) {
    it(`gives ${read} the messages up to the limit, and never reads its trailer`, () => {
      const ring = ringWith(10, 10);
      ring.buffer.putInt32(128, 8);
      for (const length of [1, 2, 3, 4]) {
        ring.write(length, counting(4), 0, length);
      }
      const messages: string[] = [];
      const handler: agrona.ControlledMessageHandler = (type, buffer, index, length) => {
        messages.push(`${type}: ${buffer.copyBytes(index, length)}`);
        return type === 2 ? ControlledMessageAction.COMMIT : ControlledMessageAction.CONTINUE;
      };
      assert.deepEqual(
        [1, 9, 9].map((limit) => ring[read](handler, limit)),
        [1, 2, 1],
      );
      assert.deepEqual(messages, ['1: 1', '2: 1,2', '3: 1,2,3', '4: 1,2,3,4']);
    });
  }
});

describe('a broadcast of 128 bytes', () => {
  it('announces all that it overwrites, and pads only when a message does not fit', () => {
    for (const [lastLength, counters] of [
      [0, [128n, 128n, 120n]],
      [1, [144n, 144n, 128n]],
    ] as const) {
      const buffer = AtomicBuffer.allocate(256);
      const [transmitter, slow] = [new BroadcastTransmitter(buffer), new BroadcastReceiver(buffer)];
      const copying = new agrona.CopyBroadcastReceiver(new BroadcastReceiver(buffer), 16);
      for (const length of [16, 16, 16, 16, 16, lastLength]) {
        assert.equal(slow.validate(), true);
        transmitter.transmit(1, counting(16), 0, length);
        assert.equal(
          copying.receive((_type, _buffer, _index, received) => assert.equal(received, length)),
          1,
        );
      }
      assert.throws(() => transmitter.transmit(1, counting(1), 0, 2), { code: 'OUT_OF_BOUNDS' });
      assert.deepEqual([[...buffer.i64.subarray(16, 19)], slow.validate()], [counters, false]);
      buffer.putInt32(Number(counters[2]) % 128, 129 - (Number(counters[2]) % 128));
      assert.throws(() => new BroadcastReceiver(buffer).receiveNext(), { code: 'MALFORMED_RECORD' });
    }
  });
});

describe('counters', () => {
  it('exist only as far as both buffers have room', () => {
    const sizes = [
      [2, 3],
      [3, 2],
    ] as const;
    assert.deepEqual(
      sizes.map(
        ([a, b]) =>
          new agrona.CountersReader(AtomicBuffer.allocate(a * 512), AtomicBuffer.allocate(b * 128)).maxCounterId,
      ),
      [1, 1],
    );
    const counters = newCounters(2);
    const uses = [
      'getCounterValueBigInt',
      'getCounterRegistrationId',
      'getCounterRegistrationIdBigInt',
      'getCounterOwnerId',
      'getCounterReferenceId',
      'getCounterTypeId',
      'getFreeForReuseDeadline',
      'getCounterLabel',
      'keyBuffer',
      'setCounterRegistrationId',
      'setCounterOwnerId',
      'setCounterReferenceId',
      'setCounterLabel',
      'setCounterKey',
      'appendToLabel',
    ] as const;
    for (const use of uses) {
      assert.throws(() => counters[use](2, 1 as never), { code: 'UNKNOWN_COUNTER' }, use);
    }
  });

  it('are each used again once, with nothing of their previous owner', () => {
    const counters = newCounters(2);
    for (const id of [counters.allocate('a', 5), counters.allocate('b', 5)]) {
      counters.setCounterOwnerId(id, 1);
      counters.setCounterReferenceId(id, 2);
      counters.setCounterRegistrationId(id, 3n);
      assert.equal(counters.getCounterRegistrationIdBigInt(id), 3n);
      counters.free(id);
    }
    assert.deepEqual(
      [counters.allocate(''), counters.allocate('d'), counters.available(), counters.valuesBuffer.u8.some(Boolean)],
      [0, 1, 0, false],
    );
    counters.setCounterKey(1, counting(200));
    const seen: unknown[] = [];
    counters.forEachMetaData((id, typeId, key, label) => seen.push([id, typeId, key.u8, label]));
    assert.deepEqual(seen, [
      [0, 0, new Uint8Array(112), ''],
      [1, 0, counting(112), 'd'],
    ]);
  });

  it('show the longest duty cycle, and how many were longer than the threshold', () => {
    const counters = newCounters(2);
    const [longest, exceeded] = [counters.newCounter(''), counters.newCounter('')];
    const tracker = new agrona.DutyCycleTracker(longest, exceeded, 10);
    tracker.update(100);
    const values = [101, 111, 131, 142].map((nowNs) => {
      tracker.measureAndUpdate(nowNs);
      return [longest.get(), exceeded.get()];
    });
    assert.deepEqual(values, [
      [1, 0],
      [10, 0],
      [20, 1],
      [20, 2],
    ]);
    assert.deepEqual([longest.proposeMaxRelease(20), longest.isClosed], [false, false]);
  });
});

describe('an error log', () => {
  const newLog = (length: number) => new DistinctErrorLog(AtomicBuffer.allocate(length), new agrona.CachedEpochClock());
  const chain = (depth: number, last: unknown): unknown =>
    depth === 0 ? last : Object.assign(new Error(`${depth}`, { cause: chain(depth - 1, last) }), { stack: '' });
  const texts = (buffer: agrona.AtomicBuffer) => {
    const found: string[] = [];
    agrona.ErrorLogReader.read(buffer, (count, _first, _last, text) => found.push(`${count} ${text}`));
    return found;
  };

  it('has eight causes of an error, and tells kinds apart by them', () => {
    assert.equal(
      agrona.formatError(chain(9, 'x')),
      [...'987654321'].map((depth) => `Error: ${depth}`).join('\nCaused by: '),
    );
    const full = newLog(0);
    const isNewKind = [chain(8, 'x'), chain(8, 'y'), chain(8, 1), chain(9, 'x'), chain(9, 1)].map(
      (error) => !full.record(error),
    );
    assert.deepEqual(isNewKind, [true, false, true, true, false]);
  });

  it('keeps its last quarter for new kinds, and is read as far as it is there', () => {
    const log = newLog(160);
    for (const error of ['aa', 'bb', 'cc', 'dd', 55]) {
      log.record(error);
    }
    assert.deepEqual(texts(log.buffer), [
      '1 thrown value: aa',
      '1 thrown value: bb',
      '2 thrown value: cc',
      '1 thrown value: 55',
    ]);
    assert.deepEqual(
      [63, 64, 70].map((length) => texts(log.buffer.slice(0, length))[1]),
      [undefined, '1 ', '1 thrown'],
    );
    assert.deepEqual(
      [23, 24].map((length) => agrona.ErrorLogReader.hasErrors(log.buffer.slice(0, length))),
      [false, true],
    );
  });

  it('keeps 16 KiB of a text', () => {
    const log = newLog(30_000);
    log.record('x'.repeat(20_000));
    assert.equal(texts(log.buffer)[0]!.length, '1 '.length + 16_384);
  });
});

describe('times', () => {
  it('of a thread with the driver count at most half a second of each pause', () => {
    const world = new SimulatedWorld({ seed: 1 });
    const { platform } = world.host('a').process('p');
    const { clock } = agrona.livedTime(platform);
    const startNs = platform.clock.nanoTime();
    const lived = [3e9, 5e8, 5e8 + 1, 7].map((pauseNs) => {
      world.advance(pauseNs);
      return clock.nanoTime() - startNs;
    });
    assert.deepEqual(lived, [5e8, 10e8, 15e8, 15e8 + 7]);
    assert.deepEqual(
      [agrona.machineClock(clock), agrona.machineClock(platform.clock), clock.epochTimeNs()],
      [platform.clock, platform.clock, platform.clock.epochTimeNs()],
    );
  });

  it('are printed with two digits each, or as numbers when they are impossible', () => {
    assert.equal(agrona.dateAndTime(new Date(2026, 0, 2, 3, 4, 5).getTime()), '2026-01-02 03:04:05');
    assert.deepEqual(
      [agrona.dateAndTime, agrona.timeOfDay, agrona.utcDateTime].map((format) => format(9e15)),
      Array(3).fill('9000000000000000'),
    );
  });

  it('of a cached clock begin at 0, and have the units of their texts', () => {
    const clock = new agrona.CachedNanoClock();
    for (const unit of [agrona.SECOND_NS, agrona.MILLISECOND_NS, agrona.MICROSECOND_NS]) {
      clock.advance(unit);
    }
    assert.equal(agrona.formatDuration(clock.nanoTime()), '1001001us');
  });
});

describe('an idle strategy', () => {
  function parksOf(
    make: (platform: { park(durationNs: number): void }) => agrona.IdleStrategy,
    count: number,
  ): number[] {
    const parks: number[] = [];
    const strategy = make({ park: (durationNs) => parks.push(durationNs) });
    for (const workCount of [1, 1, ...Array(count).fill(0)]) {
      strategy.idle(workCount);
    }
    return parks;
  }

  it('has the same defaults by each of its names in Java and C', () => {
    const strategies: [names: string[], java: string, idles: number, parks: number[]][] = [
      [['noop', 'aeron_idle_strategy_noop'], 'NoOp', 40, []],
      [['spin', 'busy_spin', 'aeron_idle_strategy_busy_spinning'], 'BusySpin', 40, []],
      [['yield', 'yielding', 'aeron_idle_strategy_yielding'], 'Yielding', 1, [0]],
      [['sleep-ns', 'sleeping', 'aeron_idle_strategy_sleeping'], 'Sleeping', 1, [1000]],
      [['sleep-ms'], 'SleepingMillis', 1, [1e6]],
      [['backoff', 'aeron_idle_strategy_backoff'], 'Backoff', 32, [...Array(20).fill(0), 1000, 2000]],
    ];
    for (const [names, java, idles, parks] of strategies) {
      for (const name of [...names, `org.agrona.concurrent.${java}IdleStrategy`]) {
        assert.deepEqual(
          parksOf((platform) => agrona.createIdleStrategy(name, platform), idles),
          parks,
          name,
        );
      }
    }
    assert.deepEqual(
      parksOf((platform) => new agrona.SleepingMillisIdleStrategy(platform), 1),
      [1e6],
    );
  });

  it('takes the phases of a backoff from a text, with sleeps of at least 1 ns', () => {
    const parks = (initArgs: string) =>
      parksOf((platform) => agrona.createIdleStrategy('backoff', platform, { initArgs }), 9);
    assert.deepEqual(parks('3-2-1ns-5ns'), [0, 0, 1, 2, 4, 5]);
    assert.throws(() => parks('3-2-0-5'), /minParkPeriodNs/);
  });

  it('yields after a datagram only when it has done more than 4096 of work since its last sleep', () => {
    const calls: string[] = [];
    const poller = { wait: () => calls.push('wait') } as never;
    const strategy = new agrona.SocketWaitIdleStrategy({ park: () => calls.push('yield') }, poller, {
      maxSpins: 0,
      maxYields: 0,
    });
    for (const workCount of [4096, 0, 4096, 1, 0, 4096, 0]) {
      strategy.idle(workCount);
    }
    assert.deepEqual(calls, ['wait', 'wait', 'yield', 'wait']);
  });

  it('of a loop is reset and called once per step of a blocking procedure, which does not keep the thread awake afterwards', () => {
    const calls: unknown[] = [];
    const loop = new agrona.AgentLoop({
      alias: 'test',
      idle: (workCount) => calls.push(workCount),
      reset: () => calls.push('reset'),
    });
    const answers = [undefined, undefined, 'done'];
    assert.equal(
      agrona.block(
        agrona.until(() => answers.shift()),
        loop.idleStrategy,
      ),
      'done',
    );
    loop.idleStrategy.idle(1);
    assert.deepEqual([calls, loop.nextDeadlineNs()], [['reset', 0, 0], Infinity]);
  });
});

describe('security by default', () => {
  it('has no credentials, and accepts each client without a principal', () => {
    const principals: Uint8Array[] = [];
    const session = {
      sessionId: 1,
      challenge: () => assert.fail(),
      reject: () => assert.fail(),
      authenticate: (principal: Uint8Array) => principals.push(principal) > 0,
    };
    const credentials = new agrona.NullCredentialsSupplier().encodedCredentials();
    const authenticator = agrona.DEFAULT_AUTHENTICATOR;
    authenticator.onConnectRequest(1, credentials, 0);
    authenticator.onConnectedSession(session, 0);
    authenticator.onChallengeResponse(1, credentials, 0);
    authenticator.onChallengedSession(session, 0);
    assert.deepEqual(
      [credentials, ...principals].map(({ length }) => length),
      [0, 0, 0],
    );
    assert.deepEqual(
      [agrona.ALLOW_ALL, agrona.DENY_ALL].map((service) => service.isAuthorised(1, 2, undefined, undefined)),
      [true, false],
    );
  });
});
