import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import { describe, it } from 'node:test';
import { readAddresses } from '../../../src/cli/doctor/addresses.ts';
import { lookUp } from '../../../src/cli/doctor/look-up.ts';
import { readMachine } from '../../../src/cli/doctor/machine.ts';
import { readOptions } from '../../../src/cli/doctor/options.ts';
import { readPaths } from '../../../src/cli/doctor/paths.ts';
import { readRunning } from '../../../src/cli/doctor/running.ts';
import { readSpace } from '../../../src/cli/doctor/space.ts';
import { withProperties } from '../../../src/launch/internal.ts';
import { derivedPlatform, SocketAddress } from '../../../src/platform/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { archive, member, observation } from '../../console/observations.ts';
import { counter, driver, service, stream } from '../../observe/views.ts';
import { DriverPlace } from '../driver-place.ts';
import { Shell } from '../shell.ts';

const LOOPBACK = SocketAddress.of('127.0.0.1', 0);
const ARCHIVE = {
  'aeron.archive.control.channel': 'aeron:udp?endpoint=own:8010',
  'aeron.archive.replication.channel': 'aeron:udp?endpoint=own:0',
};
const MEMBER = {
  'aeron.cluster.members': '0,own:9001,own:9002,own:9003,own:0,own:8010|1,other:1,other:2,other:3,other:4,other:5',
  'aeron.cluster.ingress.channel': 'aeron:udp',
  'aeron.cluster.replication.channel': 'aeron:udp?endpoint=own:0',
};

/** A simulated machine with some files and properties. */
function machine(files: Readonly<Record<string, string>> = {}, properties: Readonly<Record<string, string>> = {}) {
  const world = new SimulatedWorld({ seed: 1 });
  const platform = withProperties(
    world.host('own').process('doctor').platform,
    new Map(Object.entries(properties).map(([name, value]) => [name, { value, origin: name }])),
  );
  const write = (contents: typeof files) => {
    for (const [path, content] of Object.entries(contents)) {
      platform.files.makeDirectories(path.slice(0, path.lastIndexOf('/')) || '/');
      platform.files.writeWhole(path, Buffer.from(`${content}\n`));
    }
  };
  write(files);
  return { platform, write, pass: (ms: number) => world.run(ms * 1e6) };
}

describe('aeron doctor reads', () => {
  it('the limits of a container, and defaults where the system has no files for them', (context) => {
    const shell = new Shell(context);
    const read = (name: string, memory: number, files = {}, properties = {}) => {
      const { platform } = machine(files, properties);
      let ns = 0;
      shell.replace(process, { constrainedMemory: () => memory });
      // The first readings of the clock are disturbed.
      const clock = Object.assign(Object.create(platform.clock), { nanoTime: () => (ns += ns < 50_000 ? 5_000 : 700) });
      const { socketBuffers, maxOpenFiles, ...facts } = readMachine(derivedPlatform(platform, { name, clock }));
      assert(socketBuffers.osMaxSocketRcvbufLength > 0);
      assert((maxOpenFiles ?? 0) >= 20);
      return facts;
    };
    const common = { cores: os.availableParallelism(), clockReadNs: 700 };
    const files = {
      '/.dockerenv': '',
      '/proc/self/cgroup': '1:cpu:/a\n0::/b',
      '/sys/devices/system/clocksource/clocksource0/current_clocksource': 'hpet',
      '/sys/devices/system/clocksource/clocksource0/available_clocksource': 'tsc hpet ',
      '/proc/sys/net/ipv4/ip_local_port_range': '32768\t60999',
      '/proc/sys/net/ipv4/ip_local_reserved_ports': '40000',
    };
    assert.deepEqual(read('linux-x64', 999, files), {
      ...common,
      system: 'linux',
      isContainer: true,
      memoryLimit: 999,
      clockSource: { current: 'hpet', available: ['tsc', 'hpet'] },
      temporaryPorts: { first: 32_768, last: 60_999, reserved: '40000' },
    });
    const bare = {
      ...common,
      system: 'darwin',
      isContainer: false,
      memoryLimit: undefined,
      clockSource: undefined,
      temporaryPorts: undefined,
    };
    assert.deepEqual(read('darwin-arm64', 0), bare);
    assert.deepEqual(read('linux-x64', os.totalmem(), {}, { KUBERNETES_SERVICE_HOST: 'a' }), {
      ...bare,
      system: 'linux',
      isContainer: true,
    });
  });

  it('the options of the components that are configured', () => {
    const read = (properties: Record<string, string>) => {
      const facts = readOptions(machine({}, properties).platform);
      return [
        facts.driver?.mtuLength,
        facts.archive?.idleStrategyName,
        facts.consensusModule?.members.length,
        facts.refusals.length,
        facts.busyThreads,
        facts.warnings,
      ];
    };
    assert.deepEqual(read({}), [1408, undefined, undefined, 0, [], []]);
    assert.deepEqual(read({ ...ARCHIVE, ...MEMBER, 'aeron.mtu.length': '4k', 'aeron.archive.idle.strategy': 'spin' }), [
      4096,
      'spin',
      2,
      0,
      ['aeron.archive.idle.strategy=spin'],
      [],
    ]);
    assert.deepEqual(
      read({ 'aeron.publication.unblock.timeout': '1s', 'aeron.archive.dir': '/a', 'aeron.cluster.members': '0' }),
      [undefined, undefined, undefined, 3, [], []],
    );
  });

  it('the hosts of all members, and tries each fixed port of its own unless its driver runs', async (context) => {
    const { platform } = machine({}, { ...ARCHIVE, ...MEMBER });
    new Shell(context).replace(platform.network, {
      lookUp: (host: string) => ({ addresses: () => (host === 'own' ? [LOOPBACK] : []) }),
    });
    platform.network.openUdp({ bind: LOOPBACK.withPort(9002) });
    for (const isRunning of [false, false, true]) {
      const { hosts, endpoints, paths } = await readAddresses(platform, readOptions(platform), [], isRunning);
      assert.deepEqual(hosts, [
        { host: 'own', isOwn: true, address: LOOPBACK, lookUpMs: 0 },
        { host: 'other', isOwn: false, address: undefined, lookUpMs: 0 },
      ]);
      assert.deepEqual(
        endpoints.map(({ endpoint, port }) => [endpoint, port]),
        [8010, 9001, 9002, 9003].map((port) => [`own:${port}`, port]),
      );
      assert.match(
        endpoints.flatMap(({ refusal }) => (refusal ? `${refusal.code} ${refusal.message}` : [])).join('\n'),
        isRunning ? /^$/ : /^EADDRINUSE .*9002.*$/,
      );
      assert.deepEqual(paths, []);
    }
  });

  it('how long a name takes, up to five seconds', async (context) => {
    const shell = new Shell(context);
    for (const [answerMs, expected] of [
      [1_200, { address: LOOPBACK, lookUpMs: 1_200 }],
      [9_000, { address: undefined, lookUpMs: 5_000 }],
    ] as const) {
      const { platform, pass } = machine();
      pass(7);
      const dueMs = platform.clock.epochTimeMs() + answerMs;
      shell.replace(platform.network, {
        lookUp: () => ({
          addresses: () => {
            pass(100);
            return platform.clock.epochTimeMs() < dueMs ? undefined : [LOOPBACK];
          },
        }),
      });
      assert.deepEqual(await lookUp(platform, 'a'), expected);
    }
  });

  it('the length of datagrams on each path', {
    skip: process.platform !== 'linux' && 'only Linux reveals the MTU',
  }, async (context) => {
    const { platform } = machine();
    new Shell(context).replace(platform.network, { lookUp: () => ({ addresses: () => [LOOPBACK] }) });
    const publications = ['aeron:ipc', 'aeron:udp?mtu=8k|endpoint=b:1', 'aeron:udp?endpoint=c:1'].map((channel) =>
      stream({ channel }),
    );
    const paths = await readPaths(platform, [{ host: 'a', address: LOOPBACK }], [driver(0, { publications })], 1408);
    assert.deepEqual(
      paths.map(({ host, family, datagramLength }) => [host, family, datagramLength]),
      [
        ['a', 4, 1408],
        ['b', 4, 8192],
        ['c', 4, 1408],
      ],
    );
    assert(paths.every(({ mtu }) => mtu >= 1280));
  });

  it('files, busy threads and lost datagrams of the processes that it may inspect', async () => {
    const threads = (...times: string[]) =>
      Object.fromEntries(times.map((time, id) => [`/proc/100/task/${id}/schedstat`, time]));
    const { platform, write, pass } = machine({
      '/proc/100/maps': '7f00 /node0/aeron/cnc.dat',
      '/proc/101/maps': '7f00 /usr/lib/libc.so',
      '/proc/100/limits': 'Max open files   1024   4096   files',
      '/proc/100/fd/0': '',
      '/proc/100/fd/1': '',
      '/proc/100/net/udp': ' 1: 0100007F:2328 00000000:0000 07 30',
      '/proc/100/net/udp6': ' 1: 00000001:2328 00000000:0000 07 12',
      ...threads('1000 0 1', '1000 0 1'),
    });
    pass(1_000);
    setImmediate(() => {
      pass(500);
      write(threads('400001000 75000000 1', '400001000 74999999 1', '900000000 0 1'));
    });
    const counters = [9000, 9000, 9001].map((port) =>
      counter(AeronCounters.DRIVER_LOCAL_SOCKET_ADDRESS_STATUS_TYPE_ID, 1, `rcv-local-sockaddr: 5 [::1]:${port}`),
    );
    const seen = observation({
      drivers: [driver(0, { counters })],
      archives: [archive({ pid: 7, isAlive: false })],
      members: [member(1, { services: [service()] })],
    });
    assert.deepEqual(await readRunning(platform, seen), {
      observation: seen,
      processes: [{ pid: 100, directory: '/node0/aeron', openFiles: 2, maxOpenFiles: 1024, busyThreads: 1 }],
      unseen: [101, 200],
      lossySockets: [{ directory: '/node0/aeron', address: '[::1]:9000', lostDatagrams: 42 }],
    });
  });

  it('the space for a launch, of sparse logs, and of what dead drivers have left', (context) => {
    const shell = new Shell(context);
    const place = new DriverPlace();
    context.after(() => place.remove());
    shell.write('publications/1.logbuffer');
    shell.write('images/2.logbuffer');
    const platform = derivedPlatform(nativePlatform(), { name: 'linux-x64' });
    shell.replace(platform.environment, { sharedMemoryDirectory: place.home, temporaryDirectory: place.home });
    shell.replace(platform.files, { usableSpace: () => 10_000, totalSpace: () => 50_000 });
    shell.replace(platform.processes, { isAlive: () => false });
    fs.truncateSync(`${shell.home}/images/2.logbuffer`, 5_000_000);
    const fresh = `${place.home}/new/aeron`;
    const { directory } = place;
    const { forLaunch, logs, remains } = readSpace(platform, fresh, [driver(0, { directory: shell.home })]);
    assert.deepEqual([forLaunch?.totalLength, forLaunch?.freeLength], [50_000, 10_000]);
    const used = 512 * fs.statSync(`${shell.home}/images/2.logbuffer`).blocks;
    assert.deepEqual(logs, [{ directory: shell.home, length: 5_000_000, availableLength: 10_000 + used }]);
    assert.deepEqual(
      remains.map((each) => each.directory),
      [directory],
    );
    assert.deepEqual(readSpace(derivedPlatform(platform, { name: 'darwin-arm64' }), directory, []), {
      forLaunch: { directory, totalLength: 50_000, freeLength: 10_000 + remains[0]!.length, isInMemory: undefined },
      logs: [],
      remains: [],
    });
    shell.replace(platform.processes, { isAlive: () => true });
    assert.deepEqual(readSpace(platform, fresh, []).remains, [], 'the driver may be suspended');
  });
});
