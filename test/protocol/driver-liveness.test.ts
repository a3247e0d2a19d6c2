import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, ManyToOneRingBuffer } from '../../src/agrona/internal.ts';
import { SocketAddress, StandInNotes } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import {
  CncFile,
  CncFileDescriptor,
  CommonContext,
  DataHeaderFlyweight as Data,
  HeaderFlyweight as Header,
  LogBuffers,
  NakFlyweight,
  StandIn,
  TerminateDriverFlyweight,
} from '../../src/protocol/internal.ts';

const DIRECTORY = '/tmp';
const PATH = '/tmp/cnc.dat';
const START_MS = 1_000_000;

/** A driver that has created its file, and another process. The file has no seal when the driver is one of upstream's. */
function machine({ isOfUpstream = false } = {}) {
  const world = new SimulatedWorld({ seed: 1, startEpochMs: START_MS });
  const host = world.host('a');
  const driver = host.process('driver');
  const { platform } = host.process('other');
  const cnc = CncFile.create(driver.platform, DIRECTORY, {
    toDriverBufferLength: 1024 + 768,
    toClientsBufferLength: 1024 + 128,
    countersMetaDataBufferLength: 512,
    countersValuesBufferLength: 128,
    errorLogBufferLength: 384,
    clientLivenessTimeoutNs: 1,
    startTimestampMs: START_MS,
    pid: driver.pid,
    filePageSize: 4096,
  });
  const patch = (offset: number, value: number) => {
    const file = platform.files.open(PATH, 'r+');
    file.write(new Uint8Array(Int32Array.of(value).buffer), 0, 4, offset);
    file.close();
  };
  if (isOfUpstream) {
    patch(124, 0);
  }
  /** A deleted file keeps its space while it is open or mapped. */
  const assertReleased = () => {
    cnc.close();
    platform.files.removeTree(DIRECTORY);
    assert.equal(platform.files.usableSpace('/'), platform.files.totalSpace('/'));
  };
  const log: string[] = [];
  const isActive = () => CommonContext.isDriverActive(platform, DIRECTORY, 10, (text) => log.push(text));
  return {
    world,
    host,
    driver,
    platform,
    cnc,
    toDriver: new ManyToOneRingBuffer(cnc.toDriverBuffer),
    patch,
    assertReleased,
    isActive,
    log,
  };
}

describe('a driver without a lock, with a timeout of 10 ms', () => {
  for (const [ageMs, beatsAgain, expected, waitMs] of [
    [10, false, true, 0],
    [11, false, false, 0],
    [-10, false, true, 0],
    [-11, false, false, 10],
    [-11, true, true, 3],
  ] as const) {
    it(`is ${expected ? 'alive' : 'dead'} with a heartbeat of age ${ageMs} ms${beatsAgain ? ', when another follows' : ''}`, () => {
      const { world, cnc, toDriver, isActive, assertReleased } = machine({ isOfUpstream: true });
      cnc.signalReady();
      toDriver.setConsumerHeartbeatTime(START_MS - ageMs);
      world.after(3e6, () => beatsAgain && toDriver.setConsumerHeartbeatTime(START_MS));
      assert.deepEqual([isActive(), world.now / 1e6], [expected, waitMs]);
      assertReleased();
    });
  }

  it('gets that time to finish its file, even when its process cannot be seen', () => {
    const { world, driver, isActive, assertReleased } = machine({ isOfUpstream: true });
    assert.throws(isActive, { code: 'DRIVER_TIMEOUT' });
    assert.equal(world.now, 11e6);
    driver.kill();
    assert.deepEqual([isActive(), world.now], [false, 22e6]);
    assertReleased();
  });
});

describe('the files of a driver', () => {
  it('mean that it is dead when they are damaged, but not when they have another version', () => {
    const { cnc, patch, isActive, log, assertReleased } = machine();
    cnc.signalReady();
    const answers = [0, 8, 4, -8, 392].map((errorLogLength) => {
      patch(20, errorLogLength);
      return `${isActive()} ${log.pop()?.split(':')[0]}`;
    });
    assert.deepEqual(answers, ['true INFO', 'true INFO', 'false WARNING', 'false WARNING', 'false WARNING']);
    patch(0, CncFileDescriptor.CNC_VERSION + 0x10000);
    assert.throws(isActive, { code: 'CNC_VERSION' });
    assertReleased();
  });

  it('take a request to terminate, from a client with a new id', () => {
    const { platform, cnc, toDriver, assertReleased } = machine();
    cnc.signalReady();
    toDriver.nextCorrelationId();
    CommonContext.requestDriverTermination(platform, DIRECTORY);
    const requests: unknown[] = [];
    toDriver.read((...message) => requests.push(TerminateDriverFlyweight.decode(...message)));
    assert.deepEqual(requests, [{ clientId: 1, correlationId: -1, token: new Uint8Array(0) }]);
    assertReleased();
  });

  it('cannot be used after they are closed, and logs take no space before they are written', () => {
    const { platform, cnc, assertReleased } = machine();
    const usable = platform.files.usableSpace('/');
    const log = LogBuffers.create(platform, '/tmp/log', 65_536, 4096);
    assert.deepEqual([log.path, platform.files.usableSpace('/')], ['/tmp/log', usable]);
    log.close();
    assertReleased();
    assert.deepEqual(
      [
        cnc.toDriverBuffer,
        cnc.toClientsBuffer,
        cnc.countersMetaDataBuffer,
        cnc.countersValuesBuffer,
        cnc.errorLogBuffer,
      ].map(({ capacity }) => capacity),
      [0, 0, 0, 0, 0],
    );
    assert.equal(cnc.isClosed, true);
    assert.throws(() => cnc.version, { code: 'OUT_OF_BOUNDS' });
    assert.throws(() => log.memory.arrayBuffer, { code: 'EBADF' });
  });

  it('have room for names of clients of 100 characters', () => {
    assert.deepEqual(
      [100, 101].map((length) => CommonContext.checkClientName('x'.repeat(length))),
      [undefined, 'has 101 characters of at most 100'],
    );
  });
});

describe('the stand-in for a busy thread', () => {
  const [SESSION, STREAM, WORD] = [5, 108, 0x04030201];
  const HEARTBEAT = [...Data.createDefaultHeader(SESSION, STREAM, 9).i32];

  function busyThread() {
    const { world, platform, cnc, toDriver } = machine();
    const open = () => platform.network.openUdp({ bind: SocketAddress.of('127.0.0.1', 0) });
    const [sender, receiver] = [open(), open()];
    const notes = new StandInNotes();
    notes.note(true, () =>
      notes.add(
        sender,
        { arrayBuffer: Int32Array.from(HEARTBEAT).buffer, byteOffset: 0 },
        0,
        32,
        receiver.localAddress,
      ),
    );
    const standIn = new StandIn(platform, notes, DIRECTORY);
    const batch = platform.network.createReceiveBatch(8, 2048);
    /** Returns the words of the datagrams that the last look has sent. */
    const look = (count = 1) => {
      let length = 0;
      for (let i = 0; i < count; i++) {
        standIn.look();
        length = receiver.receive(batch);
      }
      return Array.from({ length }, (_, i) => [
        ...new Int32Array(batch.memory.arrayBuffer, i * 2048, batch.lengths[i]! / 4),
      ]);
    };
    const nak = (sessionId: number, position: number, { length = 28, type = Header.HDR_TYPE_NAK } = {}) => {
      const memory = platform.allocate(28);
      NakFlyweight.encode(AtomicBuffer.over(memory), 0, sessionId, STREAM, 0, position, 64);
      AtomicBuffer.over(memory).putInt16(6, type);
      receiver.send(memory, 0, length, batch.source(1));
    };
    const say = () => notes.say(SESSION, STREAM, new Uint8Array(new Int32Array(8).fill(WORD).buffer), 32);
    return { world, cnc, toDriver, notes, standIn, batch, sender, look, nak, say };
  }

  const message = (sessionId: number, position: number) => [
    64,
    0x1c000,
    position,
    sessionId,
    STREAM,
    0,
    0,
    0,
    ...Array(8).fill(WORD),
  ];
  const setup = (sessionId: number, position: number) => [
    40,
    0x50000,
    position,
    sessionId,
    STREAM,
    0,
    0,
    65_536,
    1408,
    0,
  ];

  it('repeats its heartbeats after 150 ms, every 100 ms, for one minute, each time that it is busy', () => {
    const { notes, look, batch, sender } = busyThread();
    for (let round = 0; round < 2; round++) {
      assert.deepEqual([look(), look(), look(), look(), look()], [[], [], [HEARTBEAT], [], [HEARTBEAT]]);
      assert.deepEqual([look(1196), look(2)], [[HEARTBEAT], []]);
      notes.beat();
      assert.deepEqual(look(), []);
    }
    assert.deepEqual(batch.source(0), sender.localAddress);
  });

  it('looks every 100 ms while the thread beats, and every 50 ms while it is busy, until it is ended', (test) => {
    const { notes, standIn } = busyThread();
    const rests: number[] = [];
    const beatsDuring = [true, true, false, false, true, true];
    test.mock.method(notes, 'rest', (durationMs: number) => {
      if (beatsDuring[rests.length]) {
        notes.beat();
      }
      return rests.push(durationMs) < beatsDuring.length;
    });
    const look = test.mock.method(standIn, 'look');
    standIn.run();
    assert.deepEqual([rests, look.mock.callCount()], [[100, 100, 100, 50, 50, 100], 5]);
  });

  it('shows clients that the driver is alive, unless it has not begun or has ended', () => {
    const { cnc, toDriver, look } = busyThread();
    look(3);
    cnc.signalReady();
    const times = [0, 1, -1].map((heartbeatMs) => {
      toDriver.setConsumerHeartbeatTime(heartbeatMs);
      look(2);
      return toDriver.consumerHeartbeatTime();
    });
    assert.deepEqual(times, [0, START_MS, -1]);
  });

  it('sends the message of a component in a stream of its own, which is a new one each time that the thread is busy', () => {
    const { notes, look, say, batch } = busyThread();
    say();
    const sessions = new Set([SESSION]);
    const sources = new Set<string>();
    for (let round = 0; round < 2; round++) {
      notes.beat();
      const first = look(4);
      const id = first[1]![3]!;
      assert.deepEqual(
        [first, look(2)],
        [
          [HEARTBEAT, message(id, 0), setup(id, 64)],
          [HEARTBEAT, message(id, 0), message(id, 64), setup(id, 128)],
        ],
      );
      sessions.add(id);
      sources.add(batch.source(1).key);
    }
    assert.deepEqual([sessions.size, sources.size], [3, 1]);
  });

  it('sends one datagram of lost messages again, once, and only for a valid NAK of that stream', () => {
    const { look, say, nak } = busyThread();
    say();
    const id = look(3)[1]![3]!;
    nak(id + 1, 0);
    nak(id, -64);
    nak(id, 64);
    nak(id, 0, { length: 27 });
    nak(id, 0, { type: Header.HDR_TYPE_RSP_SETUP });
    assert.equal(look(2).length, 4);
    for (let i = 0; i < 70; i++) {
      nak(id + 1, 0);
    }
    nak(id, 64);
    assert.deepEqual(look(2), [
      HEARTBEAT,
      [...message(id, 64), ...message(id, 128)],
      ...[0, 64, 128].map((position) => message(id, position)),
      setup(id, 192),
    ]);
    assert.equal(look(60).length, 6, 'a heartbeat, the last four messages and a setup');
    nak(id, 0);
    assert.deepEqual(look(2)[1], Array.from({ length: 1408 / 64 }, (_, i) => message(id, i * 64)).flat());
  });
});
