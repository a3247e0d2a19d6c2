import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { derivedPlatform, SocketAddress, StandInNotes, type UdpSocketOptions } from '../../src/platform/mod.ts';
import {
  type HostOptions,
  type LinkFaults,
  Prng,
  SimulatedWorld,
  type TraceEvent,
  type WorldOptions,
} from '../../src/platform/simulated/mod.ts';
import { Trace } from '../../src/platform/simulated/trace.ts';
import { ONE_MS_NS, receiveNumbers, sendNumber, throwsCode, twoHosts } from './simulated-fixture.ts';

const at = (host: string, port = 4000) => SocketAddress.of(host, port);
const times = <T>(length: number, make: (index: number) => T) => Array.from({ length }, (_, index) => make(index));
const distinct = (values: number[]) => [...new Set(values)].sort((a, b) => a - b);

function start(world: SimulatedWorld, name: string, options: HostOptions = {}) {
  const host = world.host(name, options);
  const running = host.process('p', { variables: { OWN: 'process' } });
  const { platform } = running;
  const open = (bind: SocketAddress, more: Partial<UdpSocketOptions> = {}) =>
    platform.network.openUdp({ bind, ...more });
  return { world, host, running, platform, network: platform.network, open };
}

function oneHost(options: HostOptions = {}, worldOptions: Partial<WorldOptions> = {}) {
  return start(new SimulatedWorld({ seed: 1, ...worldOptions }), 'a', options);
}

describe('a simulated link', () => {
  const linkWith = (faults: Partial<LinkFaults>) => twoHosts(1, faults).world.link('a', 'b');

  it('takes 50 us and has no faults by default, and again after a reset', () => {
    const { world } = twoHosts(1);
    const clean = {
      latencyNs: 50_000,
      jitterNs: 0,
      loss: 0,
      duplicate: 0,
      reorder: 0,
      reorderDelayNs: ONE_MS_NS,
      damage: 0,
      refuse: 0,
      bandwidth: 0,
      queueLength: 2 ** 20,
      isDown: false,
    };
    world.setLinks({ loss: 1 });
    world.link('a', 'b').reset();
    assert.deepEqual(
      [world.link('a', 'b'), world.link('b', 'a'), world.link('a', 'a')].map(({ faults }) => faults),
      [clean, { ...clean, loss: 1 }, { ...clean, latencyNs: 0 }],
    );
    for (const use of [() => world.link('a', 'x'), () => world.link('x', 'a'), () => world.move('x', [])]) {
      assert.throws(use, { code: 'UNKNOWN_HOST' });
    }
  });

  for (const faults of [{ jitterNs: 1 }, { reorder: 1, reorderDelayNs: 1 }, { duplicate: 1, reorderDelayNs: 1 }]) {
    it(`adds from nothing to the maximum delay with ${JSON.stringify(faults)}`, () => {
      const link = linkWith({ latencyNs: 100, ...faults });
      assert.deepEqual(
        distinct(times(40, (i) => link.transmit(i * 1000, 1).arrivalsNs.at(-1)! - i * 1000)),
        [100, 101],
      );
    });
  }

  it('counts 28 bytes of headers towards its bandwidth and its queue, and says why a datagram is lost', () => {
    const link = linkWith({ latencyNs: 0, bandwidth: 100, queueLength: 200 });
    const arrives = (timeNs: number) => ({ lostTo: undefined, arrivalsNs: [timeNs] });
    const lost = (lostTo: string) => ({ lostTo, arrivalsNs: [] });
    assert.deepEqual(
      [72, 73, 72].map((length) => link.transmit(5e9, length)),
      [arrives(6e9), lost('queue'), arrives(7e9)],
    );
    assert.deepEqual(
      [linkWith({ loss: 1 }).transmit(0, 1), linkWith({ isDown: true }).transmit(0, 1)],
      [lost('loss'), lost('down')],
    );
  });

  it('damages exactly one bit, in half of the cases within the first 40 bytes', () => {
    const link = linkWith({ damage: 1 });
    assert.deepEqual(distinct(times(80, () => link.carry(new Uint8Array(1))[0]!)), [1, 2, 4, 8, 16, 32, 64, 128]);
    const early = times(100, () => link.carry(new Uint8Array(4000)).subarray(0, 40).some(Boolean)).filter(
      Boolean,
    ).length;
    assert(early > 30 && early < 70, `${early}`);
  });

  it('delivers what was sent, however much is in flight, unless it damages it', () => {
    const { world, a, b } = twoHosts(1);
    const memory = a.platform.allocate(60_000);
    for (let value = 1; value <= 6; value++) {
      new Float64Array(memory.arrayBuffer)[0] = value;
      a.socket.send(memory, 0, memory.length, b.address);
    }
    world.setLinks({ damage: 1 });
    sendNumber(a.platform, a.socket, b.address, 7);
    world.advance(ONE_MS_NS);
    const numbers = receiveNumbers(b.platform, b.socket);
    assert.notEqual(numbers.pop(), 7);
    assert.deepEqual(numbers, [1, 2, 3, 4, 5, 6]);
  });

  it('keeps the order when its latency ends, and then delivers at once', () => {
    const { world, a, b } = twoHosts(1);
    const link = world.link('a', 'b');
    sendNumber(a.platform, a.socket, b.address, 1);
    link.set({ latencyNs: 0 });
    sendNumber(a.platform, a.socket, b.address, 2);
    assert.equal(link.inFlight, 2);
    world.advance(50_000);
    sendNumber(a.platform, a.socket, b.address, 3);
    assert.deepEqual([receiveNumbers(b.platform, b.socket), link.inFlight], [[1, 2, 3], 0]);
  });

  it('reports a closed port after a round trip, unless the way back is cut or the host is down', () => {
    const { world, a, b } = twoHosts(1);
    a.socket.connect(b.address);
    const isRefused = () => {
      sendNumber(a.platform, a.socket, b.address, 1);
      world.advance(99_999);
      assert.equal(a.socket.takeRefusal(), false);
      world.advance(1);
      return a.socket.takeRefusal();
    };
    const steps = [
      () => {},
      () => b.socket.close(),
      () => world.partitionOneWay(['b'], ['a']),
      () => world.heal(),
      () => b.host.crash(),
      () => b.host.process('b'),
      () => world.move('b', ['10.0.0.9']),
    ];
    const refusals = steps.map((step) => {
      step();
      return isRefused();
    });
    assert.deepEqual(refusals, [false, true, false, true, false, true, false]);
  });

  it('counts and traces what happens to each datagram', () => {
    const events: string[] = [];
    const { world, platform, open } = oneHost(
      { addresses: ['10.0.0.1'] },
      { onTrace: ({ kind, host }) => events.push(`${kind} ${host}`) },
    );
    start(world, 'b', { addresses: ['10.0.0.2'] }).open(at('10.0.0.2'), { receiveBufferLength: 8 });
    const socket = open(at('10.0.0.1'));
    events.length = 0;
    const sent = [at('10.0.0.2'), at('10.0.0.2'), at('10.0.0.2', 1), at('239.0.0.1'), at('10.0.0.3')].map((to) =>
      sendNumber(platform, socket, to, 1),
    );
    world.partition(['b'], ['a']);
    sendNumber(platform, socket, at('10.0.0.2'), 1);
    world.advance(ONE_MS_NS);
    assert(sent.every(Boolean));
    assert.deepEqual(events, [
      ...times(5, () => 'send a'),
      'unheard a',
      'send a',
      'lose by down a',
      'deliver b',
      'overflowed b',
      'unheard b',
    ]);
    assert.deepEqual(world.networkCounts, { sent: 6, delivered: 1, lost: 1, overflowed: 1, unheard: 2 });
  });
});

describe('the IP stack of a simulated host', () => {
  const addresses = ['10.0.0.1', 'fd00::1', '10.1.16.1/20', 'fd01::1/16'];

  it('has a loopback, and an interface for each pair of addresses', () => {
    const expected = [
      ['lo', 1, '127.0.0.1', 8],
      ['lo', 1, '::1', 128],
      ['eth0', 2, '10.0.0.1', 24],
      ['eth0', 2, 'fd00::1', 64],
      ['eth1', 3, '10.1.16.1', 20],
      ['eth1', 3, 'fd01::1', 16],
    ] as const;
    assert.deepEqual(
      oneHost({ addresses }).network.interfaces(),
      expected.map(([name, index, host, prefixLength]) => ({
        name,
        index,
        address: at(host, 0),
        prefixLength,
        isUp: true,
        isLoopback: name === 'lo',
        supportsMulticast: name !== 'lo',
      })),
    );
  });

  it('sends from its address in the subnet of the receiver, or else from its first one', () => {
    const { network } = oneHost({ addresses });
    const sources = {
      '10.1.31.255': '10.1.16.1',
      '10.1.15.1': '10.0.0.1',
      '10.1.48.1': '10.0.0.1',
      '11.1.16.1': '10.0.0.1',
      'fd01:9::5': 'fd01::1',
      'fd02::1': 'fd00::1',
      '0.0.0.0': '127.0.0.1',
      '::': '::1',
    };
    for (const [to, from] of Object.entries(sources)) {
      assert.deepEqual(network.sourceTowards(at(to)), at(from, 0), to);
    }
    assert.equal(oneHost().network.sourceTowards(at('10.0.0.1')), undefined);
  });

  it('lets two sockets have one port when their addresses do not overlap, or both agree', () => {
    const cases = [
      ['10.0.0.1', '10.1.16.1', false],
      ['0.0.0.0', 'fd00::1', false],
      ['10.0.0.1', '10.0.0.1', true],
      ['0.0.0.0', '10.0.0.1', true],
      ['::', '10.0.0.1', true],
    ] as const;
    const { host, open } = oneHost({ addresses });
    for (const [one, other, overlap] of cases) {
      for (const [first, second] of [
        [one, other],
        [other, one],
      ] as const) {
        const socket = open(at(first), { reuseAddress: true });
        if (overlap) {
          throwsCode('EADDRINUSE', () => open(at(second)));
        }
        const later = open(at(second), { reuseAddress: overlap });
        const counts = [socket, later].map((each) => {
          each.close();
          return host.network.socketCount;
        });
        assert.deepEqual(counts, [1, 0]);
      }
    }
  });

  it('delivers to the socket with the most specific address', () => {
    const { platform, open } = oneHost({ addresses });
    const sockets = ['10.0.0.1', '::', '0.0.0.0', '127.0.0.1'].map((host) => open(at(host), { reuseAddress: true }));
    for (const [index, to] of ['10.0.0.1', 'fd00::1', '10.1.16.1', '127.0.0.1'].entries()) {
      sendNumber(platform, sockets[1]!, at(to), index);
    }
    assert.deepEqual(
      sockets.map((socket) => receiveNumbers(platform, socket)),
      [[0], [1], [2], [3]],
    );
    throwsCode('EINVAL', () => sendNumber(platform, sockets[3]!, at('10.0.0.2'), 1));
    for (const to of ['10.0.0.1', '0.0.0.0', '239.0.0.1']) {
      assert(sendNumber(platform, sockets[3]!, at(to), 1));
    }
  });

  it('sends multicast on the interface of the socket, or else on the first one', () => {
    const { world, platform, open } = oneHost({ addresses });
    const multicastGroup = at('239.0.0.1');
    const members = ['10.0.0.2', '10.1.17.2/20', '10.0.1.2/16'].map((address) =>
      start(world, address, { addresses: [address] }).open(multicastGroup, { multicastGroup }),
    );
    members.push(open(multicastGroup, { multicastGroup }));
    sendNumber(platform, open(at('0.0.0.0', 0)), multicastGroup, 1);
    sendNumber(platform, open(at('10.1.16.1', 0)), multicastGroup, 2);
    world.advance(ONE_MS_NS);
    assert.deepEqual(
      members.map((socket) => receiveNumbers(platform, socket)),
      [[1], [2], [], [1]],
    );
  });

  it('gives out the ports and buffers of Linux, and uses descriptors again', () => {
    const { platform, network, open } = oneHost();
    const taken = open(at('127.0.0.1', 32_769));
    const sockets = [undefined, 0, 1, 2 ** 30].map((length) =>
      open(at('127.0.0.1', 0), { receiveBufferLength: length, sendBufferLength: 5 }),
    );
    assert.deepEqual(
      sockets.map((each) => [each.descriptor, each.localAddress.port, each.receiveBufferLength, each.sendBufferLength]),
      [
        [1, 32_768, 212_992, 5],
        [2, 32_770, 212_992, 5],
        [3, 32_771, 1, 5],
        [4, 32_772, 2 ** 24, 5],
      ],
    );
    sockets[1]!.close();
    assert.deepEqual(
      [1, 2].map((descriptor) => network.sendFrom(descriptor, 4, platform.allocate(8), 0, 8, taken.localAddress)),
      [true, false],
    );
    assert.equal(open(at('::1')).descriptor, 2);
    assert.equal(oneHost({ maxSocketBufferLength: 99 }).open(at('::1')).sendBufferLength, 99);
  });

  it('has the limits of the native platform', () => {
    const { platform, network, open } = oneHost();
    const socket = open(at('127.0.0.1'), { receiveBufferLength: 65_508 });
    const memory = platform.allocate(70_000);
    const send = (offset: number, length: number) => socket.send(memory, offset, length, socket.localAddress);
    for (const [offset, length] of [
      [-1, 1],
      [0, -1],
      [69_999, 2],
    ] as const) {
      throwsCode('EINVAL', () => send(offset, length));
      throwsCode('EINVAL', () =>
        socket.sendBatch(memory, Float64Array.of(offset), Int32Array.of(length), 1, at('127.0.0.1')),
      );
    }
    throwsCode('EMSGSIZE', () => send(0, 65_508));
    for (let round = 0; round < 5; round++) {
      assert(send(0, 65_507) && send(70_000, 0) && send(0, 0));
      assert.equal(
        socket.receive(network.createReceiveBatch(1024, 1)),
        2,
        'an empty datagram takes one byte of the buffer',
      );
    }
    assert.equal(network.createReceiveBatch(1, 65_536).memory.length, 65_536);
    for (const use of [
      () => network.createReceiveBatch(1025, 1),
      () => network.createReceiveBatch(1, 65_537),
      () => network.createReceiveBatch(1.5, 2),
      () => platform.allocate(-1),
      () => platform.allocate(0.5),
    ]) {
      throwsCode('EINVAL', use);
    }
  });

  it('resolves a name after 1 ms, or after the time that is set for it', () => {
    const { world, network } = oneHost({ addresses: ['10.0.0.1'] });
    world.setName('slow', ['10.0.0.7'], ONE_MS_NS + 1);
    const lookUps = ['a', 'slow', 'localhost'].map((name) => network.lookUp(name));
    world.move('a', ['10.0.0.5']);
    const answers = [ONE_MS_NS - 1, 1, 1].map((durationNs) => {
      world.advance(durationNs);
      return lookUps.map((lookUp) => lookUp.addresses()?.join());
    });
    const local = '127.0.0.1:0,[::1]:0';
    assert.deepEqual(answers, [
      [undefined, undefined, local],
      ['10.0.0.5:0', undefined, local],
      ['10.0.0.5:0', '10.0.0.7:0', local],
    ]);
  });
});

describe('a simulated process', () => {
  it('has the environment of its host, and prints to the world', () => {
    const seen: unknown[] = [];
    const { world, platform, running } = oneHost(
      { variables: { OWN: 'host', SHARED: 'host' } },
      { seed: 7, onPrint: (...given) => seen.push(given), onTrace: ({ kind }) => seen.push(kind) },
    );
    const { get, originOf, print, warn, ...names } = platform.environment;
    print('hello');
    warn('careful');
    assert.deepEqual(seen, ['start', 'print', ['a', 'p: hello'], 'warn']);
    assert.deepEqual(
      [
        get('OWN'),
        get('SHARED'),
        originOf('OWN'),
        platform.name,
        platform.doorbell('x'),
        platform.processes.pid,
        world.seed,
      ],
      ['process', 'host', 'OWN', 'simulated', undefined, running.pid, 7],
    );
    assert.deepEqual(names, {
      userName: 'sim',
      hostName: 'a',
      temporaryDirectory: '/tmp',
      sharedMemoryDirectory: '/dev/shm',
      currentDirectory: '/simulated',
    });
    assert(platform.clock.nanoTime() > 0);
    world.advance(1e12);
    assert.equal(platform.clock.epochTimeMs(), Date.UTC(2026, 0) + 1e6);
  });

  it('gets memory at addresses of its own', () => {
    const { platform } = oneHost();
    const blocks = [
      platform.allocate(0),
      platform.allocate(4097),
      platform.files.createMapped('m', 9000),
      platform.allocate(1),
    ];
    assert(
      blocks.every(
        (block, i) =>
          block.address % 4096 === 0 &&
          block.byteOffset === 0 &&
          block.address + block.length < (blocks[i + 1]?.address ?? Infinity),
      ),
    );
  });

  it('keeps all parts of its platform when one is replaced', () => {
    const { world, platform } = oneHost();
    const original = { ...platform, standIn: new StandInNotes() };
    const { allocate, park, doorbell, ...parts } = derivedPlatform(original, {});
    for (const [name, part] of Object.entries(original)) {
      assert(typeof part === 'function' || Reflect.get(parts, name) === part, name);
    }
    park(ONE_MS_NS);
    assert.deepEqual(
      [allocate(3).length, doorbell('x'), world.now, derivedPlatform(platform, { name: 'other' }).name],
      [3, undefined, ONE_MS_NS, 'other'],
    );
  });

  it('can use nothing when it is dead', () => {
    const { platform, network, running, open } = oneHost();
    const [socket, poller, lookUp, batch, memory] = [
      open(at('::1')),
      network.createPoller(),
      network.lookUp('a'),
      network.createReceiveBatch(1, 1),
      platform.allocate(1),
    ];
    const on = network.interfaces()[0]!;
    running.kill();
    const uses = {
      run: () => running.run(() => 0),
      park: () => platform.park(1),
      clock: () => platform.clock.nanoTime(),
      allocate: () => platform.allocate(1),
      schedule: () => platform.scheduler.soon(() => {}),
      isAlive: () => platform.processes.isAlive(1),
      lookUp: () => network.lookUp('a'),
      addresses: () => lookUp.addresses(),
      sourceTowards: () => network.sourceTowards(at('::1')),
      interfaces: () => network.interfaces(),
      openUdp: () => open(at('::1')),
      send: () => socket.send(memory, 0, 1, at('::1')),
      sendBatch: () => socket.sendBatch(memory, Float64Array.of(0), Int32Array.of(1), 1, at('::1')),
      receive: () => socket.receive(batch),
      connect: () => socket.connect(at('::1')),
      joinGroup: () => socket.joinGroup(at('ff02::1'), on),
      leaveGroup: () => socket.leaveGroup(at('ff02::1'), on),
      add: () => poller.add(socket),
      remove: () => poller.remove(socket),
      wait: () => poller.wait(0),
    };
    for (const [operation, use] of Object.entries(uses)) {
      assert.throws(use, { code: 'DEAD_PROCESS', operation });
    }
  });

  it('waits for a socket exactly until a datagram arrives', () => {
    const { world, a, b } = twoHosts(1);
    const poller = b.platform.network.createPoller();
    poller.add(b.socket);
    sendNumber(a.platform, a.socket, b.address, 1);
    let turns = 0;
    a.running.run(() => ++turns);
    assert.deepEqual(
      [0, 1, 1e9, 1e9].map((timeoutNs) => [poller.wait(timeoutNs), world.now, turns]),
      [
        [0, 0, 0],
        [0, 10_000, 1],
        [1, 50_000, 5],
        [1, 50_000, 5],
      ],
    );
    poller.close();
    assert.equal(poller.isReadable(b.socket), false);
  });

  it('runs callbacks while one of its duty cycles parks, but only afterwards when its main code does', () => {
    const { world, platform, running } = oneHost();
    const timesNs: number[] = [];
    const park = () => {
      platform.scheduler.soon(() => timesNs.push(world.now));
      platform.park(ONE_MS_NS);
      return 0;
    };
    park();
    world.advance(0);
    running.run(park);
    world.step();
    assert.deepEqual(timesNs, [ONE_MS_NS, ONE_MS_NS + 10_000]);
  });

  it('keeps its lock when another one closes the file, until it is killed after its last operation', () => {
    const { host, platform, running } = oneHost();
    const { files } = host.process('other').platform;
    running.killAfter(2);
    assert(platform.files.open('f', 'w+').tryLock());
    files.open('f', 'r').close();
    assert.equal(files.open('f', 'r').tryLock(), false);
    throwsCode('DEAD_PROCESS', () => platform.files.exists('f'));
    assert.equal(files.open('f', 'r').tryLock(), true);
  });

  it('is ended by the error of a callback, which the code that lets time pass gets once', () => {
    for (const how of ['advance', 'park']) {
      const { world, a, b } = twoHosts(1);
      const pass = () => (how === 'park' ? b.platform.park(ONE_MS_NS) : world.advance(ONE_MS_NS));
      a.platform.scheduler.soon(() => assert.fail('broken'));
      assert.throws(pass, /broken/);
      pass();
      assert.deepEqual([a.running.isAlive, b.running.isAlive], [false, true]);
      world.after(5, () => b.running.kill());
      throwsCode('DEAD_PROCESS', () => b.platform.park(ONE_MS_NS));
    }
  });
});

describe('a duty cycle that may sleep for 5 ms', () => {
  type Hosts = ReturnType<typeof twoHosts>;
  const cases: [when: string, prepare: (hosts: Hosts) => unknown, turnsUs: number[]][] = [
    ['nothing happens', () => {}, [5000]],
    ['another host works', ({ b }) => b.running.run(() => 1), [5000]],
    ['a datagram arrives', ({ a, b }) => sendNumber(b.platform, b.socket, a.address, 1), [1050]],
    ['a datagram is refused', ({ a }) => sendNumber(a.platform, a.socket, at('10.0.0.2', 1), 1), [1000, 1100]],
    ['another one is added', ({ a }) => a.running.run(() => 0), [1000]],
    ['another one is stopped', ({ b }) => b.running.run(() => assert.fail()).stop(), [5000]],
    ['a test uses its platform', ({ a }) => a.platform.clock.nanoTime(), [1000]],
    ['a callback runs', ({ a }) => a.platform.scheduler.after(2, () => {}), [1000, 3000]],
    ['a script runs', ({ world }) => world.after(2e6, () => {}), [3000]],
    ['a script is cancelled', ({ world }) => world.after(2e6, () => {}).cancel(), [5000]],
    ['its process is resumed', ({ a }) => a.running.resume(), [1000]],
    ['the world is told to run', ({ world }) => world.run(1), [1000]],
    ['a callback parks', ({ a }) => a.platform.scheduler.after(1, () => a.platform.park(1e6)), [1000, 2000, 3000]],
    ['a test parks', ({ a }) => a.platform.park(1e6), [1000, 2000]],
    ['a sync ends', ({ a }) => a.platform.files.open('f', 'w+').beginSync(true), [1000, 1300]],
  ];
  for (const [when, prepare, expected] of cases) {
    it(`has its next turns at ${expected.join(', ')} us when ${when}`, () => {
      const hosts = twoHosts(1);
      const { world, a } = hosts;
      a.host.disk('/').set({ syncLatencyNs: 300_000 });
      const turnsUs: number[] = [];
      const originNs = a.platform.clock.nanoTime();
      const look = () => {
        turnsUs.push((a.platform.clock.nanoTime() - originNs) / 1000);
        return 0;
      };
      a.running.run(look, () => 5 * ONE_MS_NS);
      assert.equal(world.step(), 0);
      prepare(hosts);
      while (world.now <= 5 * ONE_MS_NS) {
        world.step();
      }
      assert.deepEqual(turnsUs, [0, ...expected]);
    });
  }
});

describe('blocking syncs of several processes', () => {
  it('delay each other by a second at most, and none seems to be shorter than it is', () => {
    const world = new SimulatedWorld({ seed: 1 });
    const durationsMs: number[] = [];
    const counts = times(5, (index) => {
      const host = world.host(`h${index}`, { addresses: [`10.0.0.${index + 1}`] });
      const running = host.process('syncs');
      const { clock, files } = running.platform;
      const file = files.open('/f', 'w+');
      host.disk('/').set({ syncLatencyNs: 1000 * ONE_MS_NS });
      const count = { syncs: 0 };
      running.run(() => {
        for (let i = 0; i < 3; i++) {
          const startNs = clock.nanoTime();
          file.sync(true);
          durationsMs.push(Math.round((clock.nanoTime() - startNs) / ONE_MS_NS));
          count.syncs++;
        }
        return 1;
      });
      return count;
    });
    world.run(30_000 * ONE_MS_NS);
    assert.deepEqual([Math.min(...durationsMs), Math.max(...durationsMs)], [1000, 2000]);
    for (const { syncs } of counts) {
      assert(syncs >= 15 && syncs <= 36, `${syncs} syncs in 30 s`);
    }
  });
});

describe('a simulated world', () => {
  it('runs scripts by their times, and those of one time in the order in which they were added', () => {
    const { world } = oneHost();
    const random = world.random('times');
    const scripts = times(200, (index) => ({ index, timeNs: random.below(30) }));
    const order: unknown[] = [];
    for (const { index, timeNs } of scripts) {
      world.after(timeNs, () => order.push({ index, timeNs: world.now }));
    }
    world.advance(30);
    assert.deepEqual(
      order,
      scripts.toSorted((a, b) => a.timeNs - b.timeNs),
    );
  });

  it('invokes duty cycles in every order, but none that was stopped in the same round', () => {
    const { world, running } = oneHost();
    const names: string[] = [];
    const cycles = ['a', 'b', 'c'].map((name) => running.run(() => names.push(name)));
    assert.equal(new Set(times(60, () => `${world.step()} ${names.splice(0)}`)).size, 6);
    const stopAll = () => cycles.map((cycle) => cycle.stop()).length;
    stopAll();
    cycles.push(running.run(stopAll), running.run(stopAll));
    assert.equal(world.step(), 5);
  });

  it('lets promises continue right after the callback that settles them, until its time is over', async () => {
    const { world, platform, running } = oneHost();
    running.run(() => 1);
    const timesNs: number[] = [];
    void (async () => {
      await Promise.resolve();
      await new Promise<void>((resolve) => platform.scheduler.after(0.1, resolve));
      timesNs.push(world.now);
      await new Promise<void>((resolve) => world.after(200_000, resolve));
      timesNs.push(world.now);
    })();
    assert.equal(await world.settleUntil(() => timesNs.length === 2, 1e7), true);
    assert.equal(await world.settleUntil(() => false, 15_000), false);
    assert.deepEqual([...timesNs, world.now], [100_000, 300_000, 315_000]);
  });

  it('wakes sleeping duty cycles once per millisecond while it waits for promises, also beside a busy host', async () => {
    const { world, a, b } = twoHosts(1);
    const turnsNs: number[] = [];
    const look = () => {
      turnsNs.push(world.now);
      return 0;
    };
    a.running.run(look, () => 1e9);
    b.running.run(() => 1);
    await world.settleUntil(() => false, 3 * ONE_MS_NS);
    assert.deepEqual(turnsNs, [0, ONE_MS_NS, 2 * ONE_MS_NS]);
    assert.equal(
      world.runUntil(() => false, 1),
      false,
    );
  });

  it('has a trace whose hash depends on every part of an event, but not on the address of its bytes', () => {
    const event: TraceEvent = { timeNs: 2, kind: 'ab', host: 'cd', detail: 'ef', bytes: new Uint8Array(23) };
    const hashOf = (change: Partial<TraceEvent>) => {
      const changed = { ...event, ...change };
      const heard: TraceEvent[] = [];
      const trace = new Trace((each) => heard.push(each));
      trace.record(changed.timeNs, changed.kind, changed.host, changed.detail, changed.bytes);
      assert.deepEqual(heard, [changed]);
      assert.match(trace.hash, /^[0-9a-f]{16}$/);
      return trace.hash;
    };
    const changes = [
      {},
      { timeNs: 3 },
      { timeNs: 2 + 2 ** 32 },
      { kind: 'xb' },
      { host: 'cx' },
      { detail: 'fe' },
      { kind: 'abc', host: 'd' },
      { bytes: undefined },
      { bytes: new Uint8Array(0) },
      ...times(23, (i) => ({ bytes: event.bytes!.with(i, 1) })),
    ];
    assert.equal(new Set(changes.map(hashOf)).size, changes.length);
    assert.deepEqual(
      times(4, (i) => hashOf({ bytes: new Uint8Array(23 + i).subarray(i) })),
      times(4, () => hashOf({})),
    );
  });
});

describe('the random numbers of a simulation', () => {
  it('are unrelated for neighbouring seeds and labels: each bit of the first one is set half of the time', () => {
    for (const make of [(i: number) => Prng.seeded(i).fork('x'), (i: number) => Prng.seeded(1).fork(`${i}`)]) {
      const numbers = times(400, (i) => make(i).below(2 ** 32));
      const counts = times(32, (bit) => numbers.filter((number) => (number >>> bit) & 1).length);
      assert(
        counts.every((count) => count > 150 && count < 250),
        `${counts}`,
      );
    }
  });

  it('are fractions of 53 bits, which stay below 1', (test) => {
    const random = Prng.seeded(1);
    const words = [0, 0, 0, 64, -1, -1];
    test.mock.method(random, 'nextInt32', () => words.shift()!);
    assert.deepEqual(
      times(3, () => random.nextDouble()),
      [0, 2 ** -53, 1 - 2 ** -53],
    );
  });

  it('are not drawn for certain outcomes or for forks', () => {
    const random = Prng.seeded(1);
    random.fork('x').nextInt32();
    assert.deepEqual(
      [random.chance(0), random.chance(1), random.nextInt32()],
      [false, true, Prng.seeded(1).nextInt32()],
    );
    const hits = times(1000, () => random.chance(0.2)).filter(Boolean).length;
    assert(hits > 150 && hits < 250, `${hits}`);
  });
});
