import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MIB, resolveOptions } from '../../../src/agrona/internal.ts';
import { describe as describeFindings } from '../../../src/cli/doctor/describe.ts';
import { examine, findUnchecked } from '../../../src/cli/doctor/examine.ts';
import type { Facts } from '../../../src/cli/doctor/facts.ts';
import { checkComponents } from '../../../src/cli/doctor/running-checks.ts';
import { DRIVER_OPTIONS, driverFilesLength } from '../../../src/driver/internal.ts';
import type { MemberView } from '../../../src/observe/mod.ts';
import { SocketAddress } from '../../../src/platform/mod.ts';
import * as Seen from '../../console/observations.ts';
import * as Views from '../../observe/views.ts';
import { HEALTHY, newModule } from './healthy-facts.ts';

type Changes = { readonly [Part in keyof Facts]?: Partial<Facts[Part]> };

/** What is found on a machine that is healthy but for some facts: 'severity: what -> advice'. */
function findings({ machine, options, addresses, running, space }: Changes): string[] {
  const facts: Facts = {
    machine: { ...HEALTHY.machine, ...machine },
    options: { ...HEALTHY.options, ...options },
    addresses: { ...HEALTHY.addresses, ...addresses },
    running: { ...HEALTHY.running, ...running },
    space: { ...HEALTHY.space, ...space },
  };
  return examine(facts).map(({ severity, what, advice }) => `${severity}: ${what} -> ${advice}`);
}

function assertFound(changes: Changes, ...expected: readonly RegExp[]): void {
  const found = findings(changes);
  assert.equal(found.length, expected.length, found.join('\n'));
  expected.forEach((pattern, i) => {
    assert.match(found[i]!, pattern);
  });
}

const IN_CONTAINER = { ...HEALTHY.machine, isContainer: true };

describe('aeron doctor reports', () => {
  it('nothing on a healthy machine', () => {
    assert.deepEqual(findings({}), []);
    assert.deepEqual(findUnchecked(HEALTHY), []);
  });

  it('a service that has blocked its member recently', () => {
    const found = (lastMs: number) => {
      const slowHandlers = [{ handler: "command 'rebuild'", slowRuns: 1, longestMs: 3100, lastMs }];
      const services = [{ serviceId: 0, directory: '/c', errors: [], slowHandlers }];
      const members = [
        { memberId: 1, isAlive: true, directory: '/c', services, errors: [] },
      ] as unknown as MemberView[];
      const observation = { ...HEALTHY.running.observation, timeMs: Date.UTC(2026), members };
      return checkComponents({ ...HEALTHY, running: { ...HEALTHY.running, observation } }).map(({ what }) => what);
    };
    assert.match(
      found(Date.UTC(2026) - 1000).join(),
      /^Service 0 has taken up to 3\.1 s for command 'rebuild' on member 1: /,
    );
    assert.deepEqual(found(Date.UTC(2025)), []);
  });

  it('errors before warnings', () => {
    assertFound(
      { options: { warnings: ['w'], refusals: ['r'] } },
      /^error: r -> undefined$/,
      /^warning: w -> undefined$/,
    );
  });

  it('shared memory that is too small', () => {
    const forLaunch = (totalLength: number, freeLength = totalLength) => ({
      forLaunch: { directory: '/dev/shm/aeron', totalLength, freeLength, isInMemory: true },
    });
    assertFound(
      { machine: IN_CONTAINER, space: forLaunch(64 * MIB) },
      /^warning: logs can grow to 201326592 bytes, and have \d+: .* -> docker run --shm-size=256m \.\.\.$/,
    );
    assertFound(
      { space: forLaunch(1024 * MIB, 20 * MIB) },
      /^error: a driver needs 49\.3 MB for its files, and there are 21\.0 MB .* -> sudo mount -o remount,size=2g \/dev\/shm$/,
    );
  });

  it('a memory limit that a single log can reach', () => {
    assertFound(
      { machine: { memoryLimit: 256 * MIB } },
      /^warning: the limit of memory is 268 MB, .* -> docker run --memory=512m \.\.\.$/,
    );
  });

  it('an Aeron directory on a disk, with the advice for this system', () => {
    const forLaunch = { ...HEALTHY.space.forLaunch!, directory: '/tmp/aeron' };
    assertFound(
      { space: { forLaunch: { ...forLaunch, isInMemory: false } } },
      /^warning: \/tmp\/aeron is on a disk.* -> -Daeron\.dir=\/dev\/shm\/aeron$/,
    );
    assertFound({ space: { forLaunch: { ...forLaunch, isInMemory: undefined } } });
  });

  it('logs of a running driver that can outgrow their file system', () => {
    const logs = [{ directory: '/dev/shm/a', length: 100 * MIB, availableLength: 50 * MIB }];
    assertFound(
      { space: { logs } },
      /^warning: logs can grow to 104857600 bytes, and have 52428800: .*\/dev\/shm\/a -> /,
    );
  });

  it('large files of dead drivers', () => {
    const remains = (length: number) => ({ remains: [{ directory: '/dev/shm/a', length, totalLength: 64 * MIB }] });
    assertFound({ space: remains(13 * MIB) }, /^warning: .* left 13\.6 MB in a directory -> rm -r \/dev\/shm\/a$/);
    assertFound({ space: remains(6 * MIB) });
  });

  it('socket buffers that the system does not allow, with the warning of the driver', () => {
    const options = { driver: resolveOptions(DRIVER_OPTIONS, { socketRcvbufLength: '2m' }) };
    const what =
      'Could not set desired SO_RCVBUF, adjust OS to allow aeron.socket.so_rcvbuf attempted=2097152, actual=212992';
    assert.deepEqual(findings({ options }), [`warning: ${what} -> sudo sysctl -w net.core.rmem_max=4194304`]);
    assertFound({ options, machine: { system: 'darwin' } }, /-> sudo sysctl -w kern\.ipc\.maxsockbuf=8388608$/);
  });

  it('a receiver window that is longer than the socket buffer', () => {
    const driver = resolveOptions(DRIVER_OPTIONS, { initialWindowLength: '256k' });
    assertFound(
      { options: { driver } },
      /^error: initialWindowLength=262144 > .* -> -Daeron\.socket\.so_rcvbuf=262144$/,
    );
  });

  it('timeouts that contradict each other', () => {
    const driver = resolveOptions(DRIVER_OPTIONS, { imageLivenessTimeoutNs: '200ms' });
    assertFound(
      { options: { driver, consensusModule: newModule({ leaderHeartbeatTimeoutNs: '1s' }) } },
      /^warning: imageLivenessTimeoutNs=200ms is less than 3 x 100ms \(heartbeats of publications\): .* -> -Daeron\.image\.liveness\.timeout=300ms$/,
      /^warning: leaderHeartbeatTimeoutNs=1s is less than 10 x 200ms \(leaderHeartbeatIntervalNs\): .* -> -Daeron\.cluster\.leader\.heartbeat\.timeout=2s$/,
    );
  });

  it('more threads with busy idle strategies than cores', () => {
    const busyThreads = ['aeron.shared.idle.strategy=spin'];
    assertFound({ options: { busyThreads } });
    assertFound({ options: { busyThreads }, machine: { cores: 1 } }, / -> -Daeron\.shared\.idle\.strategy=backoff$/);
    const processes = [{ pid: 7, directory: '/a', openFiles: 5, maxOpenFiles: 1024, busyThreads: 4 }];
    assertFound(
      { running: { processes } },
      /^warning: threads that never sleep \(4 in process 7\) .* has 4 for everything -> top -H -p 7 /,
    );
  });

  it('host names that cannot be resolved, or only slowly', () => {
    const [own, other] = HEALTHY.addresses.hosts;
    const unknown = { address: undefined };
    assertFound(
      { addresses: { hosts: [own!, { ...other!, ...unknown }] } },
      /^warning: this machine knows no address of 'host1', and cannot reach/,
    );
    assertFound(
      { addresses: { hosts: [{ ...own!, ...unknown }] } },
      /^error: this machine knows no address of 'host0' -> /,
    );
    assertFound(
      { addresses: { hosts: [{ ...own!, lookUpMs: 3000 }] } },
      /^warning: it took 3000 ms to look up 'host0'/,
    );
  });

  it('a member whose own name resolves to the loopback address, if others are on other machines', () => {
    const [own, other] = HEALTHY.addresses.hosts;
    const local = { ...own!, address: SocketAddress.of('127.0.1.1', 0) };
    assertFound(
      { addresses: { hosts: [local, other!] } },
      /^error: 'host0' is 127\.0\.1\.1 on this machine, .* -> grep -n "host0" \/etc\/hosts/,
    );
    assertFound({ addresses: { hosts: [local] } });
  });

  it('ports that are in use, and endpoints with addresses of other machines', () => {
    const refused = (code: string) => ({
      endpoints: [{ endpoint: 'host0:9002', port: 9002, refusal: { code, message: 'cannot bind' } }],
    });
    assertFound(
      { addresses: refused('EADDRINUSE') },
      /^error: endpoint host0:9002: cannot bind -> sudo ss -lunp 'sport = :9002'/,
    );
    assertFound({ addresses: refused('EADDRINUSE'), machine: { system: 'darwin' } }, /-> sudo lsof -nP -iUDP:9002 /);
    assertFound({ addresses: refused('EADDRNOTAVAIL') }, / -> ip address /);
  });

  it('network paths with a smaller MTU than the datagrams', () => {
    const path = { host: 'host1', family: 4, datagramLength: 1408, mtu: 1436 } as const;
    assertFound({ addresses: { paths: [path] } });
    assertFound(
      {
        addresses: {
          paths: [
            { ...path, mtu: 1435 },
            { ...path, host: 'fd00::2', family: 6, mtu: 1420 },
          ],
        },
      },
      /^warning: .*\(host1: 1408, MTU 1435; fd00::2: 1408, MTU 1420\) -> -Daeron\.mtu\.length=1344 /,
    );
  });

  it('configured ports in the ephemeral range of the system', () => {
    const endpoints = [40_000, 40_005, 9002].map((port) => ({ endpoint: `host0:${port}`, port, refusal: undefined }));
    const temporaryPorts = { first: 32_768, last: 60_999, reserved: '40000-40003' };
    assertFound(
      { addresses: { endpoints }, machine: { temporaryPorts } },
      /^warning: .* may give away 40005 before.* -> sudo sysctl -w net\.ipv4\.ip_local_reserved_ports=40000-40003,40005$/,
    );
    assertFound({ addresses: { endpoints }, machine: { temporaryPorts: undefined } });
  });

  it('a limit of open files that is too low, for new and running processes', () => {
    assertFound(
      { machine: { maxOpenFiles: 100 } },
      /^warning: a process may have 100 files open.* -> ulimit -n 65536$/,
    );
    const processes = [{ pid: 7, directory: '/a', openFiles: 900, maxOpenFiles: 1024, busyThreads: 0 }];
    assertFound(
      { running: { processes } },
      /^warning: process 7 of \/a has 900 .* -> sudo prlimit --pid 7 --nofile=4096$/,
    );
  });

  it('a clock that is slow to read', () => {
    assertFound({ machine: { clockReadNs: 900 } }, /^note: .* from the clock source tsc/);
    const clockSource = { current: 'hpet', available: ['tsc', 'hpet'] };
    assertFound(
      { machine: { clockReadNs: 900, clockSource } },
      /^warning: .* from the clock source hpet takes 900 ns.* -> echo tsc /,
    );
    assertFound(
      { machine: { clockReadNs: 900, clockSource: undefined } },
      /^warning: reading the time takes 900 ns.* -> sudo dmesg/,
    );
  });

  it('sockets that drop datagrams', () => {
    const socket = { directory: '/dev/shm/a', address: '10.0.0.1:9002', lostDatagrams: 5000 };
    assertFound(
      { running: { lossySockets: [socket] } },
      /^warning: the socket 10\.0\.0\.1:9002 .* has lost 5000 datagrams/,
    );
    assertFound({ running: { lossySockets: [{ ...socket, lostDatagrams: 20 }] } });
  });

  it('a driver that was killed, but not one that was closed', () => {
    const driver = Views.driver(0, { directory: '/dev/shm/a', isAlive: false });
    const { observation } = HEALTHY.running;
    const killed = { ...observation, drivers: [{ ...driver, heartbeatMs: 1_700_000_000_000 }] };
    assertFound({ running: { observation: { ...observation, drivers: [driver] } } });
    assertFound(
      { running: { observation: killed } },
      /^error: The process of the media driver in \/dev\/shm\/a was killed .* -> Start it again/,
    );
  });

  it('a node process that was killed, or does not run its duty cycles', () => {
    const view = {
      pid: 7,
      isAlive: false,
      heartbeatMs: 1_700_000_000_000,
      directory: '/a',
      driverDirectory: '/a',
      errors: [],
    };
    const findIn = (member: object, expected: RegExp) => {
      const members = [{ ...view, memberId: 2, services: [], errors: [], ...member } as unknown as MemberView];
      const observation = { ...HEALTHY.running.observation, drivers: [Views.driver(0, view)], members };
      assertFound({ running: { observation } }, expected);
    };
    findIn({}, /^error: Member 2 is not running: it was killed.* -> Start member 2/);
    findIn({ standsStill: true }, /^error: Member 2 is suspended or blocked: .*`kill -CONT 7`/);
  });

  it('only notes about a member that has shut down, so that a check before its start passes', () => {
    const members = [Seen.member(0, { isAlive: false, heartbeatMs: undefined, errors: [Views.logged('EIO')] })];
    assertFound(
      { running: { observation: Seen.observation({ members }) } },
      /^note: Member 0 cannot write/,
      /^note: Member 0 is not running/,
      /^note: An error/,
    );
  });

  it('a member whose clock is wrong', () => {
    const { observation } = HEALTHY.running;
    const find = (clockDifferenceMs: number, ...expected: RegExp[]) => {
      const member = {
        memberId: 2,
        isAlive: true,
        services: [],
        errors: [],
        clockDifferenceMs,
      } as unknown as MemberView;
      assertFound({ running: { observation: { ...observation, members: [member] } } }, ...expected);
    };
    find(-40);
    find(
      -5_400_000,
      /^warning: The clock of member 2 is 1\.5 hours slow, compared with most other members\. -> .*timedatectl/,
    );
  });

  it('a jump of the clocks that waits for confirmation, once for a cluster', () => {
    const { observation } = HEALTHY.running;
    const member = { clusterId: 0, directory: '/c', isAlive: true, services: [], errors: [], clockJumpMs: 172_800_000 };
    const members = [0, 1].map((memberId) => ({ ...member, memberId }) as unknown as MemberView);
    assertFound(
      { running: { observation: { ...observation, members } } },
      /^warning: The clocks of most members have jumped 48\.0 hours .* -> .*`aeron cluster-tool <members> confirm-time`/,
    );
  });

  it('files that cannot be read, and a service that has ended while its member runs', () => {
    const driver = Views.driver(0, { directory: '/dev/shm/a' });
    const service = { serviceId: 0, directory: '/data/cluster', isAlive: false, errors: [] };
    const member = {
      memberId: 2,
      directory: '/data/cluster',
      driverDirectory: '/dev/shm/a',
      isAlive: true,
      services: [service],
      errors: [],
    };
    const { observation } = HEALTHY.running;
    const problems = [{ directory: '/x', reason: 'no component has its files here' }];
    assertFound(
      {
        running: {
          observation: { ...observation, problems, drivers: [driver], members: [member as unknown as MemberView] },
        },
      },
      /^error: \/x: no component has its files here -> undefined$/,
      /^error: The process of service 0 of member 2 in \/data\/cluster has exited/,
    );
  });
});

describe('the limits of aeron doctor', () => {
  const { driver, consensusModule } = HEALTHY.options;
  const forLaunch = HEALTHY.space.forLaunch!;
  const filesLength = driverFilesLength(driver!, forLaunch.totalLength);
  const withDriver = (name: string) => (value: number) => ({ options: { driver: { ...driver!, [name]: value } } });
  const withModule = (name: string) => (value: number) => ({
    options: { consensusModule: { ...consensusModule!, [name]: value } },
  });
  const withPort = (port: number) => ({
    machine: { temporaryPorts: { first: 100, last: 200, reserved: '150-160' } },
    addresses: { endpoints: [{ endpoint: '', port, refusal: undefined }] },
  });
  const withRemains = (totalLength: number) => (length: number) => ({
    space: { remains: [1, length - 1].map((part) => ({ directory: '/a', length: part, totalLength })) },
  });
  const withProcesses = (...all: object[]) => ({
    running: {
      processes: all.map((given, pid) => ({
        pid,
        directory: '/a',
        openFiles: 0,
        maxOpenFiles: 100,
        busyThreads: 0,
        ...given,
      })),
    },
  });
  const withService = (given: object) => ({
    running: { observation: Seen.observation({ members: [Seen.member(0, { services: [Views.service(given)] })] }) },
  });

  // Each row has the last value without a finding, and the direction in which the first warning follows.
  const limits: ReadonlyArray<
    readonly [what: string, last: number, step: 1 | -1, changes: (value: number) => Changes, warning: RegExp]
  > = [
    [
      'the connection timeout',
      600e6,
      -1,
      withDriver('publicationConnectionTimeoutNs'),
      /: publications lose .*=600ms$/,
    ],
    ['the timeout of images', 300e6, -1, withDriver('imageLivenessTimeoutNs'), /: subscribers lose .*=300ms$/],
    ['the timeout of clients', 1_500e6, -1, withDriver('clientLivenessTimeoutNs'), /: the driver closes .*=1500ms$/],
    ['the timeout of the leader', 2e9, -1, withModule('leaderHeartbeatTimeoutNs'), /: followers replace .*=2s$/],
    ['the timeout of elections', 300e6, -1, withModule('electionTimeoutNs'), /: elections may .*=300ms$/],
    ['the timeout of sessions', 3e9, -1, withModule('sessionTimeoutNs'), /: clients lose .*=3s$/],
    ['the send buffer', 212_992, 1, withDriver('socketSndbufLength'), /wmem_max=212993$/],
    ['open files', 256, -1, (maxOpenFiles) => ({ machine: { maxOpenFiles } }), /255 files/],
    [
      'the clock',
      499,
      1,
      (clockReadNs) => ({ machine: { clockReadNs, clockSource: undefined } }),
      /500 ns.* -> sudo dmesg/,
    ],
    ['memory', filesLength + 320 * MIB, -1, (memoryLimit) => ({ machine: { memoryLimit } }), /limit of memory/],
    [
      'space for a long log of the cluster',
      filesLength + 384 * MIB,
      -1,
      (freeLength) => ({
        options: { consensusModule: { ...consensusModule!, logChannel: 'aeron:udp?term-length=128m' } },
        space: { forLaunch: { ...forLaunch, directory: '/mnt/a', freeLength } },
      }),
      /-> df -h \/mnt /,
    ],
    [
      'running logs',
      MIB,
      1,
      (length) => ({ space: { logs: [{ directory: '/dev/shm/a', length, availableLength: MIB }] } }),
      /size=4m /,
    ],
    ['remains on a small file system', 99, 1, withRemains(1_000), /100 B in 2 directories/],
    ['remains on a large one', 256 * MIB - 1, 1, withRemains(1e12), /268 MB/],
    [
      'the lookup of a name',
      999,
      1,
      (lookUpMs) => ({ addresses: { hosts: [{ ...HEALTHY.addresses.hosts[0]!, lookUpMs }] } }),
      /-> cat \/etc\/resolv/,
    ],
    [
      'the MTU with encryption',
      1468,
      -1,
      (mtu) => ({ addresses: { paths: [{ host: 'a', family: 4, datagramLength: 1408, isEncrypted: true, mtu }] } }),
      /length=1376 /,
    ],
    [
      'the MTU of IPv6',
      1456,
      -1,
      (mtu) => ({ addresses: { paths: [{ host: 'a', family: 6, datagramLength: 1408, mtu }] } }),
      /length=1376 /,
    ],
    ['ports below the ephemeral ones', 99, 1, withPort, /away 100 /],
    ['ports above them', 201, -1, withPort, /away 200 /],
    ['reserved ports', 160, 1, withPort, /away 161 /],
    ['the files of a process', 80, 1, (openFiles) => withProcesses({ openFiles }), /81 files/],
    ['busy threads', 2, 1, (busyThreads) => withProcesses({}, { busyThreads: 1 }, { busyThreads }), /top -H -p 1,2 /],
    [
      'cores',
      2,
      -1,
      (cores) => ({ machine: { cores }, options: { busyThreads: ['a=spin'] } }),
      /a=spin: threads that never sleep/,
    ],
    [
      'lost datagrams',
      999,
      1,
      (lostDatagrams) => ({ running: { lossySockets: [{ directory: '/a', address: 'a:1', lostDatagrams }] } }),
      /-> sudo sysctl/,
    ],
    [
      'the age of a slow run',
      600_000,
      -1,
      (ms) => withService({ slowHandlers: [{ handler: 'a', slowRuns: 1, longestMs: 1, lastMs: Seen.NOW_MS - ms }] }),
      /Make it smaller/,
    ],
  ];
  for (const [what, last, step, changes, warning] of limits) {
    it(`allow ${last} for ${what}`, () => {
      assertFound(changes(last));
      assertFound(changes(last + step), new RegExp(`^warning: .*${warning.source}`));
    });
  }

  it('are errors where a driver would not start', () => {
    assertFound({ space: { forLaunch: { ...forLaunch, freeLength: filesLength } } }, /^warning: /);
    assertFound({ space: { forLaunch: { ...forLaunch, freeLength: filesLength - 1 } } }, /^error: /);
    assertFound(withDriver('socketSndbufLength')(1407), /^error: .* -> -Daeron\.socket\.so_sndbuf=1408$/);
    assertFound({ options: { driver: undefined } });
    assertFound({ space: { forLaunch: undefined } });
  });

  it('do not apply to a service that is busy now', () => {
    assertFound(withService({ busyWith: { handler: 'a', forMs: 2_000 } }), /^warning: Service 0 has been busy with a /);
  });
});

describe('the output of aeron doctor', () => {
  it('lists the processes that could not be examined', () => {
    const running = { ...HEALTHY.running, unseen: [7, 8] };
    assert.match(
      findUnchecked({ ...HEALTHY, running })[0]!,
      /processes 7, 8 were not checked\. They belong to other users/,
    );
    const machine = { ...HEALTHY.machine, system: 'darwin' } as const;
    assert.match(findUnchecked({ ...HEALTHY, machine, running })[0]!, /macOS does not tell/);
  });

  it('has one line when nothing is wrong', () => {
    assert.equal(describeFindings([], []), 'Nothing is wrong.\n');
  });

  it('has a paragraph for each finding, with the command to run in a line of its own', () => {
    const findings = [
      { severity: 'error', what: 'a', advice: 'b' } as const,
      { severity: 'warning', what: 'c' } as const,
    ];
    assert.equal(describeFindings(findings, ['d']), 'error: a\n    b\n\nwarning: c\n\nd\n');
  });
});

describe('aeron doctor without Unix tools', () => {
  it('advises PowerShell commands, or none', () => {
    const hosts = [{ host: 'a', address: undefined, isOwn: true, lookUpMs: 1 }];
    const machine = { system: 'other', clockReadNs: 1e6 } as const;
    assertFound({ machine, addresses: { hosts } }, /-> Add-Content \$env:\S+hosts "<address> a"/, /-> undefined$/);
  });
});
